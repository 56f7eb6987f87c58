/** The testnet's command line, bound to the modules of this release. */

import { loadTestnetModules } from "../../testnet/modules/module_testnet.ts";
import * as options from "../../testnet/options/options.ts";
import { MODULES } from "./modules.ts";

export const testnetModules = await loadTestnetModules(MODULES);

export const parseOptions = (args: readonly string[], runtime: "node" | "deno") => options.parseOptions(args, runtime, testnetModules);
