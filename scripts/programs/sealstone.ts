/** The small commands of `sealstone` as a program. From the sources, most of a command's time goes into loading them. */

import { runCommand } from "../../command/run.ts";

await runCommand({ name: "sealstone", run: async (args) => (await import("../../cli/program.ts")).runProgram(args) });
