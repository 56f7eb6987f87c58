/** X237 and X238 for a market on another shard. A restored twin with threads must reach every root. */

import t from "tap";
import { chainIdOf } from "../../../../crypto/hashes.ts";
import { createLedger } from "../../../../ledger/ledger.ts";
import { cancelAfter, cancelOrder } from "../../../client/market_operations.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { buy, openFixture, sell } from "./fixture.ts";

function openSplit() {
  const fixture = openFixture({ hasTwin: true });
  fixture.moveNow(1, 1);
  fixture.fund(1);
  return fixture;
}

t.test("X238, SH5: a reduced order keeps its place on a shard, and after a move", async (t) => {
  const fixture = openSplit();
  fixture.must(["ann", sell(1, 1)]);
  fixture.must(["bob", sell(1, 2)]);
  fixture.must(["ann", cancelOrder({ market: 1, id: 1, keptSize: 4 })]);
  t.match(fixture.events, [{ type: "rested", id: 1, size: 4, isReduced: true }]);
  fixture.moveNow(1, 0);
  // A minute without a block counts as a halt, so the market's grace has to pass (X254).
  for (let block = 0; block < 3; block++) fixture.block([], { afterMs: 20_000 });
  fixture.must(["cat", buy(1, 3, { size: 5 })]);
  t.match(fixture.events, [
    { size: 4, seller: { id: 1 } },
    { size: 1, seller: { id: 2 } },
  ]);
});

t.test("X237, SH8: a shard fires a switch by time, and a successor chain keeps the time", async (t) => {
  const fixture = openSplit();
  const timeMs = fixture.timeMs + 100;
  fixture.must(["ann", sell(1, 1), cancelAfter({ timeMs })]);
  const { chainId, height, root: stateRoot } = fixture.ledger;
  const genesis = { ...fixture.genesis, timeMs: fixture.timeMs, balances: [], plan: undefined, origin: { chainId, height, stateRoot } };
  const next = createLedger({
    genesis,
    chainId: chainIdOf(genesis),
    modules: fixture.modules,
    readInheritance: () => fixture.ledger.snapshot(),
  });
  const asksAt = (time: number): number => {
    next.execute({ height: next.height + 1, timeMs: time, rules: 2, transactions: [], opened: [] });
    return marketsOf(next).book({ market: 1, depth: 5 }).asks.length;
  };
  t.same([asksAt(timeMs - 1), asksAt(timeMs)], [1, 0]);
  fixture.block([], { afterMs: 98 });
  t.same(fixture.events, []);
  fixture.block([["bob", buy(1, 2, { mode: "immediateOrCancel" })]]);
  t.match(fixture.events, [{ why: "silence" }, { why: "unfilled" }]);
});
