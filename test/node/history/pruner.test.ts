/** E33: what counts against the room that the configuration gives to history. */

import t from "tap";
import { startPruner } from "../../../node/history/pruner.ts";
import { MarketEvents } from "../../../storage/market_events.ts";
import { Height, TimestampMs } from "../../../types/ids.ts";
import { IDENTITY } from "../../storage/fixtures.ts";

t.test("E33: startPruner: the events of markets count while they are kept, beside the history of accounts", async (t) => {
  const events = MarketEvents.open({ file: `${t.testdir()}/markets.sqlite`, chainId: IDENTITY.chainId });
  const root = new Uint8Array(32);
  const block = { timeMs: TimestampMs.of(1), events: new Uint8Array(100_000), eventsRoot: root, receiptsRoot: root, names: [], trades: [] };
  events.write(Array.from({ length: 20 }, (_, index) => ({ ...block, height: Height.of(index + 1) })));
  const roomsMB: number[] = [];
  const { promise: twoSteps, resolve } = Promise.withResolvers<void>();
  const prune = async (bytesMax: number): Promise<Height> => {
    if (roomsMB.push(Math.round(bytesMax / 1e6)) === 2) resolve();
    events.forgetSome(Height.of(11));
    return Height.of(11);
  };
  const log = { info: () => undefined, warn: () => t.fail("nothing goes wrong") };
  const pruner = startPruner({ store: { prune }, historyGb: 0.25, beside: [{ bytes: 30e6 }, undefined, events], log });
  // The pruner's own timer keeps no process alive.
  const alive = setInterval(() => undefined, 1_000);
  await twoSteps;
  clearInterval(alive);
  await pruner.stop();
  events.close();
  t.same(roomsMB, [250 - 30 - 2, 250 - 30 - 1]);
});
