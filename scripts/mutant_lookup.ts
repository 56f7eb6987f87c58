/** Prints the planted bug with the given name as JSON, or `null`. `simulator/mutants/preload.ts` runs this for the bugs of modules. */

import process from "node:process";
import { MODULES } from "../modules/index.ts";
import { loadModules } from "../simulator/module_sim.ts";
import { findMutant } from "../simulator/mutants/table.ts";

process.stdout.write(JSON.stringify(findMutant(process.argv[2] ?? "", await loadModules(MODULES)) ?? null));
