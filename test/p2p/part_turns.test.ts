/** E29: how fast, and for how many, a node serves snapshots. The clock stands still here. */

import t from "tap";
import { createPartTurns, rateWhenBusy } from "../../p2p/requests/part_turns.ts";

function turnsOfOneMiB() {
  const waitsMs: number[] = [];
  const awaitTurn = createPartTurns({ bytesPerSecond: () => 2 ** 20, nowMs: () => 5_000, sleep: async (ms) => void waitsMs.push(ms) });
  return { waitsMs, awaitTurn };
}

t.test("E29: createPartTurns: all readers share one rate, and asking for nothing is not free", async (t) => {
  const { waitsMs, awaitTurn } = turnsOfOneMiB();
  const granted = await Promise.all([awaitTurn("a", 6), awaitTurn("b", 64), awaitTurn("a", 0), awaitTurn("c", 16)]);
  t.same(granted, [6, 8, 0, 8], "no turn is longer than half a second");
  t.same(waitsMs, [0, 125, 625, 875], "of a long rest, a quarter of a second is made up for");
});

t.test("E29: createPartTurns: a fifth reader or a third request of one, is refused until others have had their turn", async (t) => {
  const { awaitTurn } = turnsOfOneMiB();
  const results = await Promise.allSettled(["a", "a", "a", "b", "c", "d", "e"].map((peer) => awaitTurn(peer, 16)));
  t.same(
    results.flatMap(({ status }, index) => (status === "rejected" ? [index] : [])),
    [2, 6],
  );
  await t.resolves(awaitTurn("e", 16));
});

t.test("E29: rateWhenBusy: a calm validator gives all, a busy one an eighth and never less", async (t) => {
  t.same(
    [0, 0.2, 0.3, 0.4, 1.5].map((share) => Math.round(rateWhenBusy(800, share))),
    [800, 800, 283, 100, 100],
  );
});
