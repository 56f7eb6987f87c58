/** Models whose rules depend on another module, each on a chain that has both. */

import t from "tap";
import { guardEventsOf } from "../../../exchange/modules/guards/sim/events.ts";
import { programIdOf } from "../../../exchange/modules/programs/crypto/program_ids.ts";
import { runTogether } from "./small_chain.ts";

const MARGIN = ["venue", "oracles", "margin"];

t.test("VM10, VM11, X130: a program asks margin, trades and is paused, in the models of programs and guards too", async (t) => {
  const paused = [];
  const observer = () => ({ follow: (_, result) => void paused.push(...guardEventsOf(result).filter(({ why }) => why === "loss")) });
  const { detail } = runTogether([...MARGIN, "guards", "programs"], {
    faultsMs: 3_000,
    testOracles: ["guards", "programs", "margin"],
    observer,
  });
  t.equal(detail, undefined);
  t.ok(paused.some(({ owner }) => owner === programIdOf("trader")));
});

t.test("SH14, FE14: the model of fees counts the busiest shard, and the venue's model leaves prices as they are", async (t) => {
  const { detail, results } = runTogether(["venue", "fees", "shards", "programs"], { faultsMs: 2_000, testOracles: ["fees", "venue"] });
  t.equal(detail, undefined);
  t.ok(results["shards.transfer"].ok > 0);
});

t.test("X119, CS12: a dividend leaves out margin's money and reaches idle accounts, in the models of settlement and rent", async (t) => {
  const { detail, results } = runTogether([...MARGIN, "settlement", "rent"], { faultsMs: 5_000, testOracles: ["settlement", "rent"] });
  t.equal(detail, undefined);
  t.ok(results["settlement.dividend"].ok > 1);
  t.ok(results["rent.evict"].ok > 0);
});
