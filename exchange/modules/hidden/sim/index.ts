/** The hidden module's part of the simulator: owners with tokens in place of proofs, the model, scenarios and planted bugs. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import type { MutationCase } from "../../../../chaos/modules/mutation_hooks.ts";
import type { Scenario } from "../../../../chaos/scenario/manifest.ts";
import { compareHidden } from "./comparison.ts";
import { openAndRetire, openMidpoint } from "./scripts.ts";
import { HiddenTestOracle } from "./test_oracle.ts";
import { stateWithTokens } from "./tokens.ts";
import { combinedParametersOf, hiddenGenesis, PARAMETERS, startHiddenWorkload } from "./workload.ts";

const SECONDS_PER_CASE = 30;

export const sim: ModuleSim = {
  parameters: PARAMETERS,
  parametersOf: combinedParametersOf,
  verifyProof: stateWithTokens.verifyProof,
  genesis: hiddenGenesis,
  startWorkload: startHiddenWorkload,
  createTestOracle: ({ ledger }) => new HiddenTestOracle(ledger),
  extendSeed: withSealing,
  directory: import.meta.dirname,
  scripts: (context) => [openMidpoint(context), openAndRetire(context)],
  mutationCase,
};

/** Pools need a sealing key, which a chain with equal weights can have. */
function withSealing(scenario: Scenario): Scenario {
  const { sealing, weights, protocol } = scenario;
  if (sealing !== undefined || protocol.prunes === true || weights.some((weight) => weight !== weights[0])) return scenario;
  const timing = { keygenWindowMs: 1_000, fewSealed: 2, openMs: 2 * protocol.resendMs, listIntervalMs: 5 };
  return {
    ...scenario,
    sealing: { ...timing, poolTransactionsMax: 1_024, perSecond: 0, mix: { valid: 1, failing: 0, refused: 0, copied: 0 } },
  };
}

function mutationCase(index: number): MutationCase {
  const seed = index + 1;
  return {
    name: {
      index,
      name: `hidden seed ${seed}`,
      replay: ["exchange/modules/hidden/test/model.test.ts", String(seed), String(SECONDS_PER_CASE)],
    },
    run() {
      const { difference } = compareHidden({ seed, seconds: SECONDS_PER_CASE });
      return difference === undefined ? undefined : { invariant: "model", kind: "difference", detail: difference };
    },
  };
}
