/** The part of statements in the simulator: account holders, a model with invariants, scenarios and planted bugs. */

import { type Script, type ScriptContext, send } from "../../../../chaos/combined/script.ts";
import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import { statements } from "../api.ts";
import { createTestOracle } from "./test_oracle.ts";
import { holdersOf, PARAMETERS, startStatementWorkload } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  genesis: (keys) => (namesModule(keys.scenario, statements.name) ? { spenders: holdersOf(keys) } : undefined),
  startWorkload: (context) => (namesModule(context.scenario, statements.name) ? startStatementWorkload(context) : undefined),
  createTestOracle,
  scripts: (context) => [watchAndUnwatch(context)],
};

/** CM6: the account holders rarely end a watch, and in some seeds never. */
function* watchAndUnwatch({ actors: [owner] }: ScriptContext): Script {
  yield send(owner, slotsOf(statements, "watch", { asset: SECOND_ASSET }));
  yield send(owner, slotsOf(statements, "unwatch", { asset: SECOND_ASSET }));
}
