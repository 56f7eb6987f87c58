/** `npm run validator -- …`: one validator, its keys, or a genesis. See `--help`. */

import { runProgram } from "../command/prebuild.ts";
import { ignoreStraySignals } from "../command/signals.ts";

ignoreStraySignals();
await runProgram("scripts/programs/validator.ts", () => import("./programs/validator.ts"));
