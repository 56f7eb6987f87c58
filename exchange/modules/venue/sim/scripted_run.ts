/** For a corpus scenario in which one script takes the place of the random clients of margin and its layers. */

import { type Script, type ScriptContext, scriptActorsOf, startScripts } from "../../../../chaos/combined/script.ts";
import type { WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import type { ModuleGenesis } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { peopleOf } from "./people.ts";

const NAME = "scripted run";

/** Only the name says so, which leaves the format of scenarios as it is. */
export const isScripted = ({ scenario }: WorkloadKeys): boolean => scenario.name.includes("_scripted_");

/** The script's announcement comes due in a halt of the chain. */
export const isDueInHalt = ({ scenario }: WorkloadKeys): boolean => scenario.name.includes("_scripted_halt");

/** The script's actors, and the venue's keys and guardian. */
export const scriptedGenesisOf = (keys: WorkloadKeys): ModuleGenesis => ({
  spenders: scriptActorsOf(keys, NAME),
  feePayers: peopleOf(keys),
});

/** The run fails unless the script reaches its end. */
export function startScript(context: WorkloadContext, script: (context: ScriptContext) => Script): ModuleWorkload {
  const { scenario } = context;
  let isOver = false;
  function* run(own: ScriptContext): Script {
    yield* script({ ...own, scenario });
    isOver = true;
  }
  // CM6: the simulator starts scripts only for a combined scenario.
  const combined = { ...scenario, ...(scenario.modules && { modules: { ...scenario.modules, isCombined: true } }) };
  startScripts({ ...context, scenario: combined }, [{ name: NAME, scripts: (own) => [run(own)] }]);
  return { outstanding: () => (isOver ? [] : [`end of the script of ${scenario.name}`]) };
}
