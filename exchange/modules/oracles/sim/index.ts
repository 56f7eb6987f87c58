/** The oracles' part of the simulator: reporters, a model with invariants, and planted bugs. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import type { FeedPrice } from "../wire/feeds.ts";
import { parametersOf, reportersOf, startReporters } from "./reporters.ts";
import { scripts } from "./scripts.ts";
import { createTestOracle } from "./test_oracle.ts";

export const sim: ModuleSim = {
  parametersOf,
  genesis: (keys) => (namesModule(keys.scenario, "oracles") ? { feePayers: reportersOf(keys) } : undefined),
  startWorkload(context) {
    const { scenario } = context;
    // Margin's workload starts the reporters itself, with the prices that it trades at.
    const isOwn = namesModule(scenario, "oracles") && !namesModule(scenario, "margin");
    return isOwn ? startReporters(context, (atUs) => pricesAt(scenario.seed, atUs)) : undefined;
  },
  createTestOracle,
  scripts,
};

/** Prices move a little each second, and every four seconds they may jump. */
function pricesAt(seed: number, atUs: number): readonly FeedPrice[] {
  const second = Math.floor(atUs / 1_000_000);
  return [1, 2].map((feed) => {
    const level = createStream(seed, `level/${feed}/${second >> 2}`).pick([8_000, 10_000, 10_000, 12_000]);
    return { feed, price: level + createStream(seed, `noise/${feed}/${second}`).below(200) };
  });
}
