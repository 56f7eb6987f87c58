/** `npm run testnet`: a local cluster, see docs/build/testnet.md. After a change of the sources it rebuilds the prebuild, which is faster
 *  than starting four validators without one. */

import { prebuildDirectory, runProgram } from "../command/prebuild.ts";
import { exitIfUnsupported } from "../node/operator/platform.ts";
import { providePrebuild } from "./package/prebuild.ts";

await exitIfUnsupported();
(await import("../command/compile_cache.ts")).useCompileCache();
const place = prebuildDirectory();
await providePrebuild(place);
await runProgram("scripts/programs/testnet.ts", () => import("./programs/testnet.ts"), place);
