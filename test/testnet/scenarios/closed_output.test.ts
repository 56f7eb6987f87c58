/** A chaos run whose reader goes away, as with `| head`: it ends in order, and leaves nothing. */

import { spawn } from "node:child_process";
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import t from "tap";
import { INTERRUPTED_EXIT_CODE } from "../../../command/run.ts";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../command/runtimes.ts";

t.setTimeout(120_000);

t.test("TN7: chaos: nobody reads any more, no process and no file is left", async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "ss-"));
  t.teardown(() => rm(directory, { recursive: true, force: true }));
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/chaos.ts", ["--scenario", "halves"]);
  const { NODE_OPTIONS: _, ...own } = process.env;
  const child = spawn(command, args, {
    cwd: PROJECT_ROOT,
    env: { ...own, ...env, TMPDIR: directory },
    stdio: ["ignore", "pipe", "ignore"],
  });
  child.stdout.once("data", () => child.stdout.destroy());
  const exitCode = await new Promise((resolve) => child.once("exit", resolve));
  t.equal(exitCode, INTERRUPTED_EXIT_CODE);
  t.same(await readdir(join(directory, `sealstone-testnets-${userInfo().uid}`)), []);
});
