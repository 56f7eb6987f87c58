/** Custody's part of the simulator: witnesses and customers beside a model of the EVM side, the module's model, and seeded runs in which
 *  the EVM side fails. */

import type { ModuleSim } from "../../../simulator/module_sim.ts";
import { namesModule } from "../../../simulator/modules/named.ts";
import type { MutationCase } from "../../../simulator/mutants/protocol.ts";
import { custody } from "../api.ts";
import { parametersOf } from "../wire/parameters.ts";
import { model } from "./model.ts";
import { testOracleOf } from "./test_oracle.ts";
import { castOf, settingsOf, startCustodyWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parametersOf: (keys) => parametersOf(settingsOf(keys)),
  genesis(keys) {
    if (!namesModule(keys.scenario, custody.name)) return undefined;
    const { customers, witnesses, liar } = castOf(keys);
    return { feePayers: [...customers, ...witnesses.slice(liar)] };
  },
  startWorkload: (context) => (namesModule(context.scenario, custody.name) ? startCustodyWorkload(context) : undefined),
  createTestOracle: ({ ledger, openLedger }) => testOracleOf(ledger, openLedger(model)),
  mutationCase,
};

function mutationCase(index: number): MutationCase {
  const seed = index + 1;
  return {
    name: { index, name: `custody seed ${seed}`, replay: ["modules/custody/test/random_runs.test.ts", String(seed)] },
    async run() {
      const { runSeed } = await import("./random_run.ts");
      try {
        runSeed(seed);
        return undefined;
      } catch (error) {
        return { invariant: "custody", kind: "safety", detail: String(error) };
      }
    },
  };
}
