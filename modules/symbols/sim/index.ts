/** The symbols' part of the simulator: parameters with which the module activates. The auditor runs the handlers on its
 *  own model of the kernel; an independent model of the rules is in the module's test. */

import { type Script, type ScriptContext, scriptActorsOf, send } from "../../../chaos/combined/script.ts";
import type { ModuleSim } from "../../../chaos/module_sim.ts";
import { isCombined } from "../../../chaos/modules/declared.ts";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import { SECOND_ASSET } from "../../../chaos/workload/genesis.ts";
import { symbols } from "../api.ts";

export const sim: ModuleSim = {
  parameters: { registrar: "1".repeat(64), assets: "1=USD" },
  parametersOf: (keys) =>
    isCombined(keys.scenario) ? { registrar: scriptActorsOf(keys, symbols.name)[0].account, assets: "1=USD" } : undefined,
  scripts: (context) => [nameAsset(context)],
};

function* nameAsset({ actors: [registrar] }: ScriptContext): Script {
  yield send(registrar, slotsOf(symbols, "nameAsset", { asset: SECOND_ASSET, symbol: "GOLD" }));
}
