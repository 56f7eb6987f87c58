/** The comparison of a bridge's ends, given what their chains prove. */

import t from "tap";
import { reconcileBridge } from "../commands/agent/bridge.ts";

const RECORD = { sent: 0, settled: 0, sentHead: "0", received: 0, receivedHead: "0", headerMs: 0 };
/** The last of `states` stays. */
const endWith = (chainId, peerChain, states) => ({
  state: async () => {
    const { timeMs = 100, ...record } = states.length > 1 ? states.shift() : states[0];
    return { chainId, height: 1, timeMs, record: { ...RECORD, peerChain, ...record } };
  },
  packet: async (number) => ({ previous: `${number}`, deadlineMs: 100 }),
});

t.test("BR14: the ends of a bridge are compared by packet number, in both directions", async (t) => {
  const sent = { sent: 5, settled: 2, sentHead: "5" };
  const ran = (count, more = {}) => ({ received: count, receivedHead: `${count}`, ...more });
  const cases = [
    [[sent], [ran(5)], "reconciled", 5, []],
    [[sent], [ran(3, { timeMs: 110 })], "reconciled", 3, ["timing"]],
    [[sent], [ran(3, { timeMs: 111 })], "breaks", 3, ["missing"]],
    [[sent], [ran(6)], "breaks", 0, ["unexpected"]],
    [[sent], [ran(1)], "breaks", 0, ["unexplained"]],
    [[sent], [ran(5, { receivedHead: "forged" })], "breaks", 0, ["amount"]],
    [[sent], [ran(3, { receivedHead: "forged" })], "breaks", 0, ["amount"]],
    [[{}, { ...sent, timeMs: 200 }], [ran(5, { headerMs: 200 })], "reconciled", 5, []],
    [[{}], [{}], "inconclusive", 0, []],
    [[sent], [ran(5, { peerChain: "c" })], "unknown", 0, []],
  ];
  for (const [sender, receiver, ...wanted] of cases)
    for (const order of ["slice", "toReversed"]) {
      const ends = [endWith("a", "b", [...sender]), endWith("b", "a", [...receiver])][order]();
      const { status, counts, differences } = await reconcileBridge(...ends, { name: "venue", graceMs: 10 });
      t.same([status, counts.matched, differences.map((each) => each.class)], wanted);
    }
});
