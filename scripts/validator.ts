/** `npm run validator -- …`: one validator, its keys, or a genesis. See `--help`. */

import { runProgram } from "../node/command/prebuild.ts";
import { ignoreStraySignals } from "../node/command/signals.ts";
import { exitIfUnsupported } from "../node/operator/platform.ts";

await exitIfUnsupported();
ignoreStraySignals();
await runProgram("scripts/programs/validator.ts", () => import("./programs/validator.ts"));
