/** `npm run validator -- …`: one validator, its keys, or a genesis. See `--help`. */

import process from "node:process";
import { runProgram } from "../command/prebuild.ts";
import { ignoreStraySignals } from "../command/signals.ts";
import { exitIfUnsupported } from "../node/operator/platform.ts";

await exitIfUnsupported();
ignoreStraySignals();
(await import("../command/compile_cache.ts")).useCompileCache();
if (process.argv[2]?.startsWith("-") === true)
  await runProgram("scripts/programs/validator_node.ts", () => import("./programs/validator_node.ts"));
else await runProgram("scripts/programs/validator.ts", () => import("./programs/validator.ts"));
