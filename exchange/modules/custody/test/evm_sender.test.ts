/** CU80: the sender against a mock pool, which replaces a transaction for 10% more in both fees, and has its own words for a refusal. */

import t from "tap";
import { createBatchSender, GWEI } from "../commands/evm/sender.ts";
import { skip } from "./evm_fixture.ts";

const TO = { evmChainId: 1, contract: `0x${"c".repeat(40)}` };
const { signal } = new AbortController();
const hex = (value) => `0x${value.toString(16)}`;

function openPool(change = {}, options = {}) {
  const pool = { words: "no", tip: GWEI, base: 10n * GWEI, balance: 10n ** 20n, takes: () => true, mines: () => true, ...change };
  const signed = [];
  const mined = [];
  let held: object | undefined;
  const refuse = () => Promise.reject({ code: -32000, message: pool.words });
  const outbids = (offer) =>
    ["maxFeePerGas", "maxPriorityFeePerGas"].every((fee) => offer[fee] > held[fee] && 10n * offer[fee] >= 11n * held[fee]);
  const methods = {
    eth_getTransactionCount: () => hex(mined.length),
    eth_maxPriorityFeePerGas: () => hex(pool.tip),
    eth_getBlockByNumber: () => ({ baseFeePerGas: hex(pool.base) }),
    eth_getBalance: () => hex(pool.balance),
    eth_estimateGas: ({ data }) => (data === "reverts" ? refuse() : hex(200_000)),
    eth_sendRawTransaction() {
      const offer = signed.at(-1);
      if (!pool.takes(offer) || offer.gas * offer.maxFeePerGas > pool.balance || (held !== undefined && !outbids(offer))) return refuse();
      held = pool.mines(offer) ? undefined : offer;
      if (held === undefined) mined.push(offer);
      return "0x";
    },
  };
  const evm = { request: async ({ method, params }) => methods[method](...params) };
  const signer = { address: TO.contract, signTransaction: async (offer) => hex(4_096 + signed.push(offer)) };
  const sender = createBatchSender({ evm, signer, minedMsMax: 40, ...options });
  const send = (calls = ["call"]) => sender.send(TO, calls, signal);
  async function passes(count: number): Promise<void> {
    for (let pass = 0; pass < count && mined.length === 0; pass++) await Promise.allSettled([send()]);
  }
  return Object.assign(pool, { signed, mined, send, passes });
}

t.test("CU80: a stuck transaction is replaced whatever the node's words, also if the suggested tip falls or is 0", { skip }, async (t) => {
  for (const words of ["could not replace existing tx", "ReplacementNotAllowed", "Gas price below configured minimum", "reverted"])
    for (const rule of ["takes", "mines"])
      for (const tip of [0n, 2n * GWEI]) {
        const pool = openPool({ words, tip, [rule]: (offer) => offer.maxPriorityFeePerGas > 3n * GWEI });
        await pool.passes(1);
        pool.tip /= 2n;
        await pool.passes(5);
        t.equal(pool.mined.length, 1, `${words}, ${rule}, ${tip}`);
      }
});

t.test(
  "CU80: after an outage the offer fits the balance and the node's own cap, and then returns to the usual one",
  { skip },
  async (t) => {
    for (const [passes, after] of [
      [1, { takes: () => true, balance: 280_000n * 30n * GWEI }],
      [3, { takes: (offer) => offer.maxFeePerGas < 30n * GWEI }],
    ]) {
      const pool = openPool({ takes: () => false });
      await pool.passes(30);
      t.ok(pool.signed.every((offer) => offer.maxFeePerGas <= 20n * 21n * GWEI));
      await Object.assign(pool, after).passes(passes);
      await pool.send();
      t.match(pool.mined, [{ nonce: 0 }, { nonce: 1, maxFeePerGas: 21n * GWEI }]);
    }
    await t.rejects(openPool({ balance: 1n }).send(), { code: "fundsTooLow" });
  },
);

t.test("CU80: no offer exceeds the cap, and nothing is sent while gas costs more", { skip }, async (t) => {
  const pool = openPool({ base: 41n * GWEI, takes: () => false }, { gasPriceMaxOn: () => 40n * GWEI });
  await t.rejects(pool.send(), /Gas costs 41 gwei, and the cap is 40/);
  pool.base = 10n * GWEI;
  await pool.passes(4);
  t.same(
    pool.signed.map((offer) => offer.maxFeePerGas / GWEI),
    [21n, 31n, 40n, 40n],
  );
});

t.test("CU44: a call that fails in unknown words, or that the pool rejects, holds up no other", { skip }, async (t) => {
  const pool = openPool({ words: "VM execution error.", takes: ({ data }) => data !== "rejected" });
  t.same((await pool.send(["reverts", "rejected", "call"])).map(Boolean), [true, true, false]);
  t.match(pool.mined, [{ data: "call", nonce: 0 }]);
});
