/** Rewrites `list.jsonl`, which `chaos --list` shows. Run it after adding a built-in scenario, or changing its purpose or its drivers. */

import { writeFileSync } from "node:fs";
import { loadModules } from "../../chaos/module_sim.ts";
import { MODULES } from "../../modules/index.ts";
import { loadProcessScenarios } from "../../testnet/scenarios/process_scenarios/all.ts";
import { LIST_FILE } from "./list.ts";
import { listScenarios } from "./list_scenarios.ts";

const scenarios = listScenarios(await loadModules(MODULES), await loadProcessScenarios(MODULES));
writeFileSync(LIST_FILE, scenarios.map((scenario) => `${JSON.stringify(scenario)}\n`).join(""));
