/** What a client reads before its calls, against a node in this process. The clock stands still, so that no memory ends by itself. */

import t from "tap";
import { signOpen, testnetAccount, transfer } from "../../client/index.ts";
import { releaseNonce } from "../../client/nonces.ts";
import { margin } from "../../exchange/modules/margin/api.ts";
import { FAST, openVenue } from "../../exchange/test/integrations/ccxt/local_venue.ts";
import { LATEST_REVISION } from "../../types/revisions.ts";

t.setTimeout(120_000);

const PAYMENT = { to: testnetAccount(0).id, amount: 1n, ...FAST };

/** `reads` gives the accounts that were asked for since its last call. */
function openClient(t, index) {
  const { clientOf, faults, fetch, fixture } = openVenue(t, { revision: LATEST_REVISION, version: margin.version });
  let nowMs = performance.now();
  t.capture(performance, "now", () => nowMs);
  const asked = [];
  faults.answer = (url) => void (url.includes("/v1/accounts/") && asked.push(url.includes(PAYMENT.to) ? "payee" : "own"));
  /** Another program with the same key, whose nonces this one does not track. */
  async function useNonce(nonce) {
    const { chainId, height } = fixture.ledger;
    const terms = { chainId, finalHeight: height, expiryHeight: height + 100, nonce, feeMax: 1_000_000n };
    const operations = [transfer({ to: PAYMENT.to, asset: fixture.genesis.parameters.feeAsset, amount: 1n })];
    const { transaction } = signOpen({ ...terms, account: testnetAccount(index), operations });
    releaseNonce(testnetAccount(index).id, nonce);
    const headers = { "content-type": "application/octet-stream" };
    t.equal((await fetch("http://node.invalid/v1/transactions", { method: "POST", headers, body: transaction.bytes })).status, 202);
  }
  return { useNonce, client: clientOf(index), reads: () => asked.splice(0), pause: (ms) => (nowMs += ms) };
}

t.test("CL65: a call reads no account, until payments may have spent what is remembered", async (t) => {
  const { client, reads } = openClient(t, 1);
  const large = { ...PAYMENT, amount: 6n * 10n ** 14n };
  await client.pay({ ...PAYMENT, open: true });
  t.same(reads(), ["payee", "own"]);
  await client.pay({ ...PAYMENT, open: true });
  await client.pay(large);
  t.match(await client.use(margin).margin.cancelTrigger({ subaccount: 1, market: 1, id: 1 }, FAST), { type: "executed" });
  t.same(reads(), []);
  await t.rejects(client.pay(large), { reason: "insufficientFunds" });
  t.same(reads(), ["own"]);
});

t.test("CL65: a counted nonce leaves the next one to another program, and one that was read skips none", async (t) => {
  const { client, pause } = openClient(t, 2);
  const nonces = [];
  for (let count = 0; count < 3; count++) nonces.push((await client.pay(PAYMENT)).nonce);
  t.same([nonces[0], nonces[1] - nonces[0] > 1, nonces[2] - nonces[1] > 1], [0, true, true]);
  pause(1_001);
  t.equal((await client.pay(PAYMENT)).nonce, nonces[2] + 1, "after a pause it is read");
});

t.test("CL26: once a key is known to be shared, a nonce that was read leaves the next one to the other program too", async (t) => {
  const { client, pause, useNonce } = openClient(t, 3);
  let { nonce } = await client.pay(PAYMENT);
  for (let round = 0; round < 3; round++) {
    const other = nonce + 1;
    await useNonce(other);
    pause(1_001);
    ({ nonce } = await client.pay(PAYMENT));
    t.ok(nonce > other + 1);
  }
});
