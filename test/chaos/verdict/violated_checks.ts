/** Prints the names of the checks that a built-in scenario violates, as JSON. The arguments are the scenario, and the checks
 *  until whose violation it goes on. A test starts it with a bug planted. */

import process from "node:process";
import { loadChoice } from "../../../chaos/modules/choice.ts";
import { findScenario } from "../../../chaos/scenario/library.ts";
import { MODULES } from "../../../modules/index.ts";
import { runScenario } from "../../../simulator/run.ts";

const { modules } = await loadChoice(MODULES, {});
const { scenario } = findScenario(process.argv[2], modules);
// A chain that a bug has halted needs no minute to show that.
const phases = { ...scenario.phases, settleMsMax: Math.min(scenario.phases.settleMsMax, 10_000) };
const { checks } = runScenario({ ...scenario, phases }, { modules, goesOnUntil: process.argv.slice(3) });
console.log(JSON.stringify(checks.filter(({ outcome }) => outcome === "violated").map(({ name }) => name)));
