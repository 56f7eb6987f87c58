/** The markets' part of the simulator: model, invariants, traders, scenarios and planted bugs. */

import type { ModuleSim, SimulatedModule } from "../../../../chaos/module_sim.ts";
import type { MutationCase } from "../../../../chaos/modules/mutation_hooks.ts";
import { compareMarkets, versionsOfSeed } from "./comparison.ts";
import { floodGenesis, startFloodWorkload } from "./flood_workload.ts";
import { MarketsModuleModel } from "./module_model.ts";
import { createReceiptRules } from "./receipt_rules.ts";
import { legacyOperations, scripts } from "./scripts.ts";
import { startMarketWorkload, tradersGenesis, upgradeOf } from "./workload.ts";

const OPERATIONS_PER_CASE = 2_000;

export const sim: ModuleSim = {
  genesis: (keys) => (keys.scenario.markets?.flood === true ? floodGenesis : tradersGenesis)(keys),
  createModel: (context) => context.genesis.markets && new MarketsModuleModel(context.genesis.markets, context),
  createReceiptRules,
  upgradeOf,
  startWorkload: (context) => (context.scenario.markets?.flood === true ? startFloodWorkload : startMarketWorkload)(context),
  directory: import.meta.dirname,
  legacyOperations,
  scripts,
  mutationCase,
};

function mutationCase(index: number, modules: readonly SimulatedModule[]): MutationCase {
  const seed = index + 1;
  const replay = ["exchange/scripts/markets.ts", "--seed", String(seed), "--operations", String(OPERATIONS_PER_CASE)];
  return {
    name: { index, name: `markets seed ${seed}`, replay },
    run() {
      const { difference } = compareMarkets({ seed, operations: OPERATIONS_PER_CASE, versions: versionsOfSeed(seed), modules });
      return difference === undefined ? undefined : { invariant: "model", kind: "difference", detail: difference };
    },
  };
}
