/** Listeners after the process has run out of files. The program runs on this test's runtime, under a low limit of its own. */

import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../command/runtimes.ts";

t.setTimeout(300_000);

t.test("LI3: a connection comes while no file is free, and the listeners serve the next one", async (t) => {
  const program = [process.execPath, ...scriptArgs(OWN_RUNTIME, "test/command/full_files_program.ts", [])];
  const options = { cwd: PROJECT_ROOT, timeout: 240_000 };
  const { stdout } = await promisify(execFile)("sh", ["-c", 'ulimit -n 1024 && exec "$@"', "sh", ...program], options);
  t.equal(stdout, "rpc,metrics,peers");
});
