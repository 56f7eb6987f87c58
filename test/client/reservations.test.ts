/** A payee's check of a reservation, on a real validator. */

import t from "tap";
import { createClient, generateSeed, pend, post, rekey, reserve, verifyReservation } from "../../client/index.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { FEE_ASSET } from "../../testnet/network/parameters.ts";
import { rekey as rekeyModule } from "../../types/modules/rekey.ts";
import { startShopChain } from "../support/shop_chain.ts";

t.setTimeout(300_000);

t.test("L8: verifyReservation gives the terms of a reservation for this account, and refuses all else", async (t) => {
  const { node, accounts } = await startShopChain(t, {
    plan: { name: "genesis", sequence: 0, height: 0, modules: [plannedModuleOf(rekeyModule)] },
  });
  const [payer, payee] = accounts.map((account) => createClient({ url: node.rpcUrl, account }));
  const terms = { to: payee.account, asset: FEE_ASSET, amount: 5n, timeToLiveMs: 600_000 };
  const operations = [reserve(terms), pend(terms), reserve({ ...terms, amount: 2n ** 100n }), reserve({ ...terms, timeToLiveMs: 0 })];
  const earliestMs = Date.now();
  const { hash, nonce } = (await payer.send(operations, { sealed: false, atomic: false }).catch((error) => error)).receipt;

  const hold = await verifyReservation(payee, { hash });
  t.hasStrict(hold, { payer: payer.account, nonce, index: 0, asset: FEE_ASSET, amount: 5n });
  t.ok(hold.expiresAtMs > earliestMs + 500_000 && hold.expiresAtMs < Date.now() + 700_000);
  await t.rejects(verifyReservation(payee, { hash, index: 3 }), /names no expiry/, "rent would end it at a time that it does not show");
  await t.rejects(verifyReservation(payee, { hash, index: 1 }), /is no `reserve`/);
  await t.rejects(verifyReservation(payee, { hash, index: 2 }), /has failed/);
  await t.rejects(verifyReservation(payee, { hash, index: 99 }), /is no `reserve`/);
  await t.rejects(verifyReservation(payer, { hash }), /not for this client's account/);
  await t.rejects(verifyReservation(payee, { hash: "7" }), { reason: "badInput" });
  t.same((await payee.send([post(hold)], { sealed: false })).results, ["ok"]);
  await t.rejects(verifyReservation(payee, { hash }), /has been posted or voided/);

  const { signer } = await payer.use(rekey).rekey.change({ to: generateSeed() });
  const later = await createClient({ url: node.rpcUrl, account: signer }).send([reserve(terms)], { sealed: false });
  const afterChange = await verifyReservation(payee, { hash: later.hash });
  t.equal(afterChange.payer, payer.account, "AK1: the account, and not its new key");
  t.same((await payee.send([post(afterChange)], { sealed: false })).results, ["ok"]);
});

t.test("L8: verifyReservation also works on a chain without rekey", async (t) => {
  const { node, accounts } = await startShopChain(t);
  const [payer, payee] = accounts.map((account) => createClient({ url: node.rpcUrl, account }));
  const { hash } = await payer.send([reserve({ to: payee.account, asset: FEE_ASSET, amount: 5n, timeToLiveMs: 60_000 })], {
    sealed: false,
  });
  t.equal((await verifyReservation(payee, { hash })).payer, payer.account);
  const sealed = await payer.send([reserve({ to: payee.account, asset: FEE_ASSET, amount: 5n, timeToLiveMs: 60_000 })], { sealed: true });
  await t.rejects(verifyReservation(payee, { hash: sealed.hash }), /sealed: false/);
});

t.test("L8: verifyReservation refuses a reservation that has ended, also if the node shows another or an older proof", async (t) => {
  const { node, accounts } = await startShopChain(t);
  const [payer, payee] = accounts.map((account) => createClient({ url: node.rpcUrl, account }));
  const terms = { to: payee.account, asset: FEE_ASSET, amount: 5n, timeToLiveMs: 600_000 };
  const { hash, nonce } = await payer.send([reserve(terms), reserve(terms), reserve({ ...terms, timeToLiveMs: 1 })], { sealed: false });
  const proofOf = async (index) => {
    const query = `asset=${FEE_ASSET}&pendingNonce=${nonce}&pendingIndex=${index}`;
    return (await (await fetch(`${node.rpcUrl}/v1/accounts/${payer.account}?${query}`)).json()).pendingProof;
  };
  const hold = await verifyReservation(payee, { hash });
  const before = await proofOf(0);
  await payer.send([post(hold)], { sealed: false });
  await t.rejects(verifyReservation(payee, { hash }), /has been posted or voided/, "the payer has posted it");
  await t.rejects(verifyReservation(payee, { hash, index: 2 }), /has expired/);
  t.equal((await verifyReservation(payee, { hash, index: 1 })).index, 1);

  for (const lie of [async () => before, () => proofOf(1), async () => undefined]) {
    const lying = async (url, init) => {
      const response = await fetch(url, init);
      return String(url).includes("pendingNonce") ? Response.json({ ...(await response.json()), pendingProof: await lie() }) : response;
    };
    const client = createClient({ url: node.rpcUrl, account: accounts[1], fetch: lying });
    await t.rejects(verifyReservation(client, { hash }), /state could not be proven/);
  }
});
