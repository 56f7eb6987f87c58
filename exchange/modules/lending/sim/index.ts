/** Lending's part of the simulator: lenders and debtors, the model with its invariants, scenarios and planted bugs. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import type { MutationCase } from "../../../../chaos/modules/mutation_hooks.ts";
import { LENDING_LIMITS } from "../limits.ts";
import { compareLending, STEPS_OF_SEED } from "./comparison.ts";
import { scripts } from "./scripts.ts";
import { LendingTestOracle } from "./test_oracle.ts";
import { lendingGenesis, PARAMETERS, startLendingWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  parameters: PARAMETERS,
  genesis: lendingGenesis,
  startWorkload: startLendingWorkload,
  createTestOracle: ({ ledger }) => new LendingTestOracle({ ledger, limits: LENDING_LIMITS }),
  directory: import.meta.dirname,
  scripts,
  mutationCase,
};

function mutationCase(index: number): MutationCase {
  const seed = index + 1;
  const replay = ["exchange/scripts/margin.ts", "--lending", "--seed", String(seed), "--operations", String(STEPS_OF_SEED)];
  return {
    name: { index, name: `lending seed ${seed}`, replay },
    run() {
      const { difference } = compareLending({ seed, steps: STEPS_OF_SEED });
      return difference === undefined ? undefined : { invariant: "model", kind: "difference", detail: difference };
    },
  };
}
