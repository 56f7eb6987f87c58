/** The resolver on the system's `getaddrinfo`, on both runtimes. All but `localhost` is looked up in namespaces without a route out, which
 *  needs Linux and root. */

import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { findRuntime, PROJECT_ROOT, scriptArgs } from "../../command/runtimes.ts";
import { OWN_NAMESPACES } from "../../testnet/kernel/requirements.ts";
import { toolPath } from "../../testnet/kernel/tools.ts";
import { skip } from "../testnet/kernel/run_kernel.ts";

t.setTimeout(600_000);
const run = promisify(execFile);
const env = { PATH: toolPath(), HOME: process.env.HOME, DENO_DIR: process.env.DENO_DIR, NODE_OPTIONS: process.env.NODE_OPTIONS };
const options = { cwd: PROJECT_ROOT, env: { ...env, DENO_NO_UPDATE_CHECK: "1" }, timeout: 240_000, killSignal: "SIGKILL" } as const;

for (const name of ["node", "deno"] as const) {
  const executable = findRuntime(name)?.executable;
  const missing = executable === undefined && `${name} is not installed`;

  t.test(
    `NR1, NR2, NR3, NR5, NR7, NR8: on ${name}, names resolve as the system says, beside dead ones`,
    { skip: skip || missing },
    async (t) => {
      const program = scriptArgs(name, "test/command/names_program.ts", [t.testdir()]);
      const { stdout } = await run("unshare", [...OWN_NAMESPACES, executable, ...program], options);
      const lines = stdout.trim().split("\n");
      t.strictSame(Object.assign({}, ...lines.map((line) => JSON.parse(line))), {
        helpersForLoopback: 0,
        // By the search domain first (ndots), as an absolute name, by /etc/hosts, in the order of nsswitch.conf, and not at all.
        found: ["127.0.0.2", "127.0.0.3", "127.0.0.5", "127.0.0.4", "ENOTFOUND"],
        afterKill: ["EAI_AGAIN", "127.0.0.5"],
        overdue: "getaddrinfo EAI_AGAIN dead-overdue: no result within 60000 ms",
        besideDeadNames: ["fetched", true, false, false],
        helpers: 2,
        withoutNameServer: ["127.0.0.2", false],
      });
    },
  );

  t.test(
    `NR2, NR6: on ${name}, an idle helper keeps no process alive, and a process without one resolves`,
    { skip: missing },
    async (t) => {
      const script = `import { createHelpers } from "./command/names/helpers.ts";
      for (const execPath of [process.execPath, "/no/such/runtime"]) {
        process.execPath = execPath;
        console.log((await createHelpers()({ name: "localhost", family: 4 }))[0].address);
      }`;
      const { stdout } = await run(executable, name === "node" ? ["--input-type=module", "--eval", script] : ["eval", script], options);
      t.equal(stdout, "127.0.0.1\n127.0.0.1\n");
    },
  );
}
