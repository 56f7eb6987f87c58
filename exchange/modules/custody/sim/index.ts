/** Custody's part of the simulator: witnesses and customers beside a model of the EVM side, the module's model, and seeded runs in which
 *  the EVM side fails. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import type { MutationCase } from "../../../../chaos/modules/mutation_hooks.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import { custody } from "../api.ts";
import { parametersOf } from "../wire/parameters.ts";
import { model } from "./model.ts";
import { scripts } from "./scripts.ts";
import { testOracleOf } from "./test_oracle.ts";
import { castOf, settingsOf, startCustodyWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parametersOf: (keys) => parametersOf(settingsOf(keys)),
  genesis(keys) {
    if (!namesModule(keys.scenario, custody.name)) return undefined;
    const { customers, witnesses, liar, venue, debtor } = castOf(keys);
    return { feePayers: [...customers, venue, debtor, ...witnesses.slice(liar)] };
  },
  startWorkload: (context) => (namesModule(context.scenario, custody.name) ? startCustodyWorkload(context) : undefined),
  createTestOracle: ({ ledger, openLedger }) => testOracleOf(ledger, openLedger(model)),
  scripts,
  mutationCase,
};

function mutationCase(index: number): MutationCase {
  const seed = Math.floor(index / 2) + 1;
  const kind = index % 2 === 0 ? "random" : "theft";
  return {
    name: { index, name: `custody ${kind} seed ${seed}`, replay: [`exchange/modules/custody/test/${kind}_runs.test.ts`, String(seed)] },
    async run() {
      const run = kind === "random" ? (await import("./random_run.ts")).runSeed : (await import("./theft_run.ts")).runTheft;
      try {
        run(seed);
        return undefined;
      } catch (error) {
        return { invariant: "custody", kind: "safety", detail: String(error) };
      }
    },
  };
}
