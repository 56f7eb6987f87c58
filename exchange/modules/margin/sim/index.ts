/** Margin's part of the simulator: traders, the model with its invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import type { MutationCase } from "../../../../chaos/modules/mutation_hooks.ts";
import type { TestOracle, TestOracleContext } from "../../../../chaos/workload/module_model.ts";
import { isScripted, scriptedGenesisOf } from "../../venue/sim/scripted_run.ts";
import { MARGIN_LIMITS } from "../limits.ts";
import { createAnnouncementInvariant } from "./announcement_invariant.ts";
import { compareMargin } from "./comparison.ts";
import { Outcomes } from "./outcomes/index.ts";
import { startScripted } from "./scripted_run.ts";
import { scripts } from "./scripts.ts";
import { withSegregation } from "./segregation.ts";
import { createInvariantOracle, MarginTestOracle, USERS_OF_STORE } from "./test_oracle.ts";
import { marginGenesis, PARAMETERS, parametersOf, startMarginWorkload } from "./workload.ts";

const OPERATIONS_PER_CASE = 6_000;

export const sim: ModuleSim = {
  parameters: PARAMETERS,
  parametersOf,
  extendSeed: withSegregation,
  genesis: (keys) => (isScripted(keys) ? { ...marginGenesis(keys), ...scriptedGenesisOf(keys) } : marginGenesis(keys)),
  startWorkload: (context) => (isScripted(context) ? startScripted(context) : startMarginWorkload(context)),
  createTestOracle(context) {
    const model = createModelOracle(context);
    const announcements = createAnnouncementInvariant(context);
    const outcomes = new Outcomes();
    return {
      follow: (block, result) =>
        model?.follow(block, result) ?? announcements.follow(block, result) ?? outcomes.follow({ ledger: context.ledger, block, result }),
    };
  },
  directory: import.meta.dirname,
  scripts,
  mutationCase,
};

function createModelOracle(context: TestOracleContext): TestOracle | undefined {
  const { ledger, openLedger, used } = context;
  // The options module cannot run on the model's store. Its own test oracle has both models.
  if (used.includes("options")) return undefined;
  if (USERS_OF_STORE.some((name) => used.includes(name))) return createInvariantOracle(context);
  const testOracle = new MarginTestOracle(openLedger, MARGIN_LIMITS);
  return { follow: (block, result) => testOracle.follow(ledger, block, result) };
}

function mutationCase(index: number): MutationCase {
  const seed = index + 1;
  const replay = ["exchange/scripts/margin.ts", "--seed", String(seed), "--operations", String(OPERATIONS_PER_CASE)];
  return {
    name: { index, name: `margin seed ${seed}`, replay },
    run() {
      const { difference } = compareMargin({ seed, operations: OPERATIONS_PER_CASE });
      return difference === undefined ? undefined : { invariant: "model", kind: "difference", detail: difference };
    },
  };
}
