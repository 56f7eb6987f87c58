/** Wraps a process scenario as a scenario without faults, so that it gets the clients and all checkers. */

import { type LoadedChoice, withChosen } from "../../../chaos/modules/choice.ts";
import { scenario } from "../../../chaos/scenario/build.ts";
import type { FinalityChoice } from "../../../command/finality_option.ts";
import type { RevisionChoice } from "../../../command/revision_option.ts";
import { assert } from "../../../types/assert.ts";
import type { ChaosRun } from "../../control/chaos_run.ts";
import type { RegionsChoice } from "../../options/regions.ts";
import { inRegions } from "../in_regions.ts";
import { type ProcessPlan, planProcesses } from "../plan.ts";
import type { ProcessScenario } from "./scenario.ts";

export function planProcessScenario(
  { name, validators }: Pick<ProcessScenario, "name" | "validators">,
  choice: LoadedChoice & FinalityChoice & RevisionChoice & RegionsChoice & { readonly seed?: number | undefined },
  chaos: Partial<ChaosRun> = {},
): ProcessPlan {
  const plain = scenario(name, {
    validators,
    finality: choice.finality ?? "standard",
    ...(choice.revision !== undefined && { revision: choice.revision }),
    ...(choice.seed !== undefined && { seed: choice.seed }),
    protocol: { deltaMsMin: 100, deltaMsMax: 2_000 },
    workload: { perSecond: 20, mix: { transfer: 1 } },
    phases: { settleMsMax: 60_000 },
  }).build();
  const planned = planProcesses(withChosen(inRegions(plain, choice), choice), choice.modules);
  assert(planned.ok, "real processes can do without faults");
  return { ...planned.plan, chaos: { ...planned.plan.chaos, ...chaos } };
}
