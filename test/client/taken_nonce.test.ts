/** The search for the transaction that has used a nonce. The node is a list, and only its responses move the clock. */

import t from "tap";
import { signOpen, testnetAccount, transfer } from "../../client/index.ts";
import { findNonceUse } from "../../client/taken_nonce.ts";

const account = testnetAccount(0);
const operations = [transfer({ to: testnetAccount(1).id, asset: 0, amount: 1n })];

/** The account has used the nonces below `count`, each in the block of that number. Reading a transaction takes `readMs`. */
function openNode(t, { count, chainId, readMs }) {
  let nowMs = 0;
  t.capture(performance, "now", () => nowMs);
  // The search checks no signature.
  const unsigned = { id: account.id, sign: () => new Uint8Array(64) };
  const terms = { chainId, account: unsigned, operations, finalHeight: 0, expiryHeight: 100, feeMax: 1n };
  const all = Array.from({ length: count }, (_, nonce) => signOpen({ ...terms, nonce }).transaction);
  const heightOf = (hash) => all.findIndex((each) => each.hash === hash);
  const reads = [];
  const rpc = {
    async history({ before = count, count: pageCount }) {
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

t.test("CL26, L3: the search for an unused nonce ends where the window had not reached it", async (t) => {
  const { reads, find } = openNode(t, { count: 400, chainId: "cd".repeat(32), readMs: 0 });
  t.equal(await find(400), undefined);
  t.equal(Math.min(...reads), 144);
});
