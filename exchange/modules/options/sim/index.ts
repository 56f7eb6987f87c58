/** The options module's part of the simulator: traders, the model with margin's invariants, scenarios and planted bugs.
 *  The liquidation of stale series (X158) is in margin's state and model. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import type { MutationCase } from "../../../../chaos/modules/mutation_hooks.ts";
import { MARGIN_LIMITS } from "../../margin/limits.ts";
import { createInvariantOracle, MarginTestOracle, USERS_OF_STORE } from "../../margin/sim/test_oracle.ts";
import { OPTIONS_LIMITS } from "../limits.ts";
import { compareOptions } from "./comparison.ts";
import { listWithCeiling, settleEarly } from "./scripts.ts";
import { OptionsTestOracle } from "./test_oracle.ts";
import { optionsGenesis, PARAMETERS, startOptionsWorkload } from "./workload.ts";

const OPERATIONS_PER_CASE = 6_000;

export const sim: ModuleSim = {
  parameters: PARAMETERS,
  genesis: optionsGenesis,
  startWorkload: startOptionsWorkload,
  createTestOracle(context) {
    const { ledger, openLedger, used } = context;
    const later = new OptionsTestOracle(OPTIONS_LIMITS);
    if (USERS_OF_STORE.some((name) => used.includes(name))) return createInvariantOracle(context, later);
    const testOracle = new MarginTestOracle(openLedger, MARGIN_LIMITS, later);
    return { follow: (block, result) => testOracle.follow(ledger, block, result) };
  },
  directory: import.meta.dirname,
  scripts: (context) => [settleEarly(context), listWithCeiling(context)],
  mutationCase,
};

function mutationCase(index: number): MutationCase {
  const seed = index + 1;
  const replay = ["exchange/scripts/margin.ts", "--options", "--seed", String(seed), "--operations", String(OPERATIONS_PER_CASE)];
  return {
    name: { index, name: `options seed ${seed}`, replay },
    run() {
      const { difference } = compareOptions({ seed, operations: OPERATIONS_PER_CASE });
      return difference === undefined ? undefined : { invariant: "model", kind: "difference", detail: difference };
    },
  };
}
