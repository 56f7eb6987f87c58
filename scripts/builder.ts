/** `npm run builder -- …`: one builder, its key, or its registration. See `--help`. */

import { runProgram } from "../command/prebuild.ts";
import { ignoreStraySignals } from "../command/signals.ts";
import { exitIfUnsupported } from "../node/operator/platform.ts";

await exitIfUnsupported();
ignoreStraySignals();
(await import("../command/compile_cache.ts")).useCompileCache();
await runProgram("scripts/programs/builder.ts", () => import("./programs/builder.ts"));
