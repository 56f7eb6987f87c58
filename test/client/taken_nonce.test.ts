/** The search for the transaction that has used a nonce. The node is a list, and only its responses move the clock. */

import t from "tap";
import { signOpen, testnetAccount, transfer } from "../../client/index.ts";
import { findNonceUse } from "../../client/taken_nonce.ts";
import { FREE_NONCE_MIN } from "../../types/sealing/key_holder.ts";

const account = testnetAccount(0);
const operations = [transfer({ to: testnetAccount(1).id, asset: 0, amount: 1n })];

/** The account has used the nonces below `count`, each in the block of that number. Reading a transaction takes `readMs`.
 *  `usedAt` gives how many of them the history has at a time. */
function openNode(t, { count, chainId, readMs, usedAt = (_nowMs) => count, nonceAt = (at) => at }) {
  let nowMs = 0;
  t.capture(performance, "now", () => nowMs);
  // The search checks no signature.
  const unsigned = { id: account.id, sign: () => new Uint8Array(64) };
  const terms = { chainId, account: unsigned, operations, finalHeight: 0, expiryHeight: 100, feeMax: 1n };
  const all = Array.from({ length: count }, (_, at) => signOpen({ ...terms, nonce: nonceAt(at) }).transaction);
  const heightOf = (hash) => all.findIndex((each) => each.hash === hash);
  const reads = [];
  const rpc = {
    async history({ before = Math.min(count, usedAt(nowMs)), count: pageCount }) {
      nowMs += 300;
      const from = Math.max(0, before - pageCount);
      const transactions = all.slice(from, before).map(({ hash }) => ({ hash, sender: account.id, code: 0 }));
      return { ok: true, value: { transactions: transactions.reverse(), next: from === 0 ? undefined : from } };
    },
    async transactionBytes(hash) {
      nowMs += readMs;
      reads.push(heightOf(hash));
      return { ok: true, value: all[heightOf(hash)].bytes };
    },
  };
  const light = { receipt: async (hash) => ({ ok: true, value: { height: heightOf(hash), codes: { code: 0 } } }) };
  return { all, reads, find: (nonce, own = []) => findNonceUse({ rpc, light, sender: account.id, nonce, own, signal: undefined }) };
}

t.test(
  "CL26: retries at a distant node go on where the last ended, beyond the first page, and never find the own transaction",
  async (t) => {
    const { all, reads, find } = openNode(t, { count: 150, chainId: "ab".repeat(32), readMs: 100 });
    let height: number | undefined;
    for (let retry = 0; retry < 6 && height === undefined; retry++) height = await find(3);
    t.strictSame([height, new Set(reads).size], [3, reads.length]);
    t.equal(await find(3, [all[3].hash]), undefined);
  },
);

t.test("CL26, L3: the search ends although another program sends faster than its transactions can be read", async (t) => {
  // The program sends 200 transactions a second, and the search reads 80.
  const usedAt = (nowMs) => 1_000 + Math.floor(nowMs / 5);
  const { find } = openNode(t, { count: 8_000, chainId: "ef".repeat(32), readMs: 12.5, usedAt });
  let height: number | undefined;
  for (let retry = 0; retry < 4 && height === undefined; retry++) height = await find(3);
  t.equal(height, 3);
});

t.test("CL26, MK41: the nonces of free transactions do not move the window, so the search reads on among them", async (t) => {
  const nonceAt = (at) => (at === 3 ? at : FREE_NONCE_MIN + at);
  t.equal(await openNode(t, { count: 60, chainId: "01".repeat(32), readMs: 0, nonceAt }).find(3), 3);
});

t.test("CL26, L3: the search for an unused nonce ends where the window had not reached it", async (t) => {
  const { reads, find } = openNode(t, { count: 400, chainId: "cd".repeat(32), readMs: 0 });
  t.equal(await find(400), undefined);
  t.equal(Math.min(...reads), 144);
});
