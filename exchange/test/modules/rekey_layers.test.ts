/** An account changes its key while it has money in a hidden pool, a private rollup and an optimistic rollup. One real validator runs
 *  them all, with the SDK's wallets, a sequencer, an operator and real proofs. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import t from "tap";
import { builderRegister, createClient, generateSeed, hidden, privateTransfers, rekey, rollup } from "../../../client/index.ts";
import { formatRecoveryKey, parseRecoveryKey } from "../../../client/keys.ts";
import { OWN_RUNTIME } from "../../../command/runtimes.ts";
import { createBlstBackend } from "../../../crypto/bls_blst.ts";
import { startProver } from "../../../scripts/entries/prover.ts";
import { startSequencer } from "../../../scripts/entries/rollups.ts";
import { runSealstone } from "../../../test/support/run_sealstone.ts";
import { testnetModules } from "../../../test/support/testnet.ts";
import { startEmbedded } from "../../../testnet/embedded.ts";
import { toHex } from "../../../types/bytes.ts";
import { tasks } from "../../client/dashboard/customers/account_tasks.ts";
import { openPerpetual } from "../../modules/hidden/sim/testnet/margin.ts";
import { createWorkload } from "../../modules/hidden/sim/testnet/wallets.ts";
import { exampleCode } from "../../modules/programs/examples/index.ts";
import { findLibrary } from "../../modules/validity/node/kimchi/library.ts";

t.setTimeout(600_000);

const skip = (findLibrary() === undefined && "o1js is not installed") || (OWN_RUNTIME !== "node" && "it runs on Node");
const [OPERATOR, POOL] = ["https://operator.invalid", "GOLD-PERP"];
const QUICK = { sealed: false, prove: false };
const bls = createBlstBackend();

/** A testnet activates one module with those that it needs, so this list says that rekey needs the three. */
const needs = ["hidden", "validity", "rollups"].map((name) => ({ name }));
const modules = testnetModules.map((each) => (each.name === "rekey" ? { ...each, api: { ...each.api, needs } } : each));

async function openVenue(t, options) {
  const net = await startEmbedded({ validators: 1, module: "rekey", ...options }, modules);
  const [[url], folder, endings] = [net.urls, mkdtempSync(join(tmpdir(), "sealstone-rekey-")), []];
  t.teardown(async () => {
    await Promise.allSettled(endings.map((end) => end()));
    await net.stop();
    rmSync(folder, { recursive: true });
  });
  const toOperator = (address, init) => (address.startsWith(OPERATOR) ? operator.fetch(new Request(address, init)) : fetch(address, init));
  const connect = (account) =>
    createClient({ url, bls, account, fetch: toOperator, deadlineMs: 120_000, requestDeadlineMs: 30_000 })
      .use(rekey)
      .use(hidden)
      .use(privateTransfers)
      .use(rollup);
  const funded = net.accounts.map(({ id, seed }) => ({ account: id, seed }));
  const traffic = await createWorkload({ targets: () => [{ rpc: url }], files: { devAccounts: funded }, nowMs: Date.now, pause });
  endings.push(() => traffic.senders.stop());
  await openPerpetual(traffic, funded.slice(10, 14), () => 2_000);
  const [venue, owner, seeds] = [connect(funded[0].seed), connect(funded[5].seed), funded.map(({ seed }) => seed)];
  await venue.hidden.open({ market: POOL, lot: "0.01" });
  await venue.private.create({ asset: "USD", shape: "small" });
  const operator = await venue.private.operate({ store: new Map() });
  await operator.setUrl(OPERATOR);
  await owner.rollup.create({ code: exampleCode("vault"), args: { asset: "USD" } }, QUICK);
  return { net, url, folder, endings, connect, seeds, operator };
}

const depositEverywhere = async (client) => {
  await client.hidden.move({ pool: POOL, direction: "in", amount: "20000", prove: false });
  await client.private.deposit({ amount: "100" });
  await client.rollup.connect(1).deposit("10 USD", QUICK);
};

t.test("at the latest revision", { skip }, async (t) => {
  const prover = startProver("small");
  t.teardown(() => prover.stop());
  const { net, url, folder, endings, connect, seeds, operator } = await openVenue(t, { builders: 1 });
  const [old, bob] = [connect(seeds[1]), connect(seeds[2])];
  const { account } = old;
  await Promise.all([old, bob].map(depositEverywhere));
  const register = (client) => client.send([builderRegister({ feeRecipient: account, bond: 10n ** 10n })], QUICK);
  await register(old);
  const stopping = new AbortController();
  const running = operator.run({ prover, signal: stopping.signal, gatherMs: 100 });
  endings.push(() => Promise.all([stopping.abort(), running]));
  const replica = { url, rollup: 1, directory: join(folder, "sequencer"), batchMs: 0, claims: 0 };
  let sequencer = await startSequencer({ ...replica, seed: seeds[5] });
  endings.push(() => sequencer.stop());
  const vaultOf = (client) => client.rollup.connect(1, { sequencer: sequencer.url });
  const shares = { shares: "1000000000000" };
  const terms = { pool: POOL, size: "1", price: "2000" };
  const offerOf = (client) => client.hidden.offer({ ...terms, side: "buy", to: bob.account, validMs: 3_600_000 });
  const accept = (offer) => bob.hidden.deal({ ...terms, side: "sell", offer, prove: false });
  await old.private.pay({ to: bob.account, amount: "1" });
  t.match(await vaultOf(old).call("withdraw", shares), { nonce: 0 });
  const oldOffer = await offerOf(old);

  await t.test("AK14: SDK and site refuse a new key that could not read the private accounts", async (t) => {
    const [to, message] = [toHex(generateSeed()), /could not read your money in hidden pool 1, private rollup 1/];
    await t.rejects(old.rekey.change({ to }), { type: "notSent", reason: "oldKeyNeeded", message });
    const task = { type: "changeKey", seed: toHex(seeds[1]), to, force: false };
    t.match(await tasks.changeKey(task, { urls: [url], chainId: net.chainId }), { isDone: false, text: message, canForce: true });
    t.same(await old.rekey.keyOf(), { account, key: account });
  });

  const [oldFile, newFile] = ["old", "new"].map((name) => join(folder, name));
  writeFileSync(oldFile, toHex(seeds[1]));
  const changed = await runSealstone("rekey", "change", "--seed-file", oldFile, "--out", newFile, "--node", url, "--json");
  t.match(changed, { code: 0, json: { account, rollups: [1] } }, "AK12, AK13: the command needs no further step");
  const text = readFileSync(newFile, "utf8");
  const [owner, withoutOld] = [connect(text), connect(formatRecoveryKey({ ...parseRecoveryKey(text), earlierSeeds: [] }))];

  await t.test("AK11, AK12: a hidden account deals with the new key alone, and its next note is closed to the old one", async (t) => {
    await t.rejects(withoutOld.hidden.account(POOL), { reason: "wrongNote", message: /SEED:ACCOUNT:OLDSEED/ });
    await t.rejects(accept(oldOffer), { reason: "badSignature" });
    const { height } = await accept(await offerOf(owner));
    for (const client of [withoutOld, old]) await client.hidden.module.status({}, { minHeight: height });
    t.has(await withoutOld.hidden.account(POOL), { size: "1.00" });
    await t.rejects(old.hidden.account(POOL), { reason: "wrongNote" });
  });

  await t.test("AK11, AK12: private money pays and leaves with the new key alone", async (t) => {
    await t.rejects(withoutOld.private.balance(), { message: /SEED:ACCOUNT:OLDSEED/ });
    await t.rejects(old.private.pay({ to: bob.account, amount: "1" }), { reason: "notSigned" });
    await owner.private.withdraw({ amount: "9" });
    t.has(await owner.private.exit({ wait: true }), { stage: "exited", amount: "90" });
    t.has(await withoutOld.private.deposit({ amount: "5" }), { amount: "5", isRegistered: true });
    await withoutOld.private.pay({ to: bob.account, amount: "1" });
    await t.rejects(old.private.balance(), { message: /view key does not come from this signer/ });
  });

  await t.test("AK13: a rollup takes calls of the new key alone", async (t) => {
    await t.rejects(vaultOf(old).call("withdraw", shares), { reason: "badSignature" });
    t.match(await vaultOf(owner).call("withdraw", shares), { nonce: 1, result: { paid: "1 USD" } });
    await vaultOf(owner).deposit("1 USD", QUICK);
  });

  await t.test("AK15: the builder is unbonded, and cannot register again", async (t) => {
    const { builder } = await owner.read((rpc) => rpc.account({ account, asset: 1 }, { nonces: 0 }));
    t.type(builder.unbondingHeight, "number");
    await t.rejects(register(owner), { reason: "vetoed" });
  });

  await t.test("AK16: receipts count by the sequencer's present key", async (t) => {
    const vault = vaultOf(bob);
    await vault.call("totals");
    const [seed, sequencing] = [generateSeed(), connect(seeds[5])];
    await sequencer.stop();
    await sequencing.rekey.change({ to: seed });
    sequencer = await startSequencer({ ...replica, seed, account: sequencing.account, port: Number(new URL(sequencer.url).port) });
    t.match(await vault.call("withdraw", shares), { result: { paid: "1 USD" } });
  });
});

t.test("AK9, AK14: below revision 3 a change is refused unless it is forced, and deposits afterwards", { skip }, async (t) => {
  const { url, folder, connect, seeds } = await openVenue(t, { revision: 2 });
  const [old, clean] = [connect(seeds[1]), connect(seeds[2])];
  await depositEverywhere(old);
  const [oldFile, newFile] = ["old", "new"].map((name) => join(folder, name));
  writeFileSync(oldFile, toHex(seeds[1]));
  const change = (...more) => runSealstone("rekey", "change", "--seed-file", oldFile, "--out", newFile, "--node", url, "--json", ...more);
  t.match(await change(), { code: 1, stderr: /go on signing in hidden pool 1, private rollup 1, rollup 1\. .* --force/ });
  t.match(await change("--force"), { code: 0, json: { rollups: { length: 0 } } });
  const owner = connect(readFileSync(newFile, "utf8"));
  t.has(await owner.hidden.move({ pool: POOL, direction: "out", amount: "all", prove: false }), { amount: "20000 USD" });
  t.has(await owner.private.exit({ wait: true }), { stage: "exited", amount: "100" });

  const changed = connect((await clean.rekey.change({ to: generateSeed() })).signer);
  await t.rejects(changed.hidden.move({ pool: POOL, direction: "in", amount: "1" }), /old key/);
  await t.rejects(changed.private.deposit({ amount: "1" }), /old key/);
  await t.rejects(changed.rollup.connect(1).deposit("1 USD"), /old key/);
});
