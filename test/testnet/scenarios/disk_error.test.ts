/** The scenario `disk_error` on real processes (V10, V14). */

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../command/runtimes.ts";
import { GATE_ENVIRONMENT } from "../../../scripts/gate/environment.ts";
import { runProcess } from "../../../scripts/gate/processes.ts";

t.setTimeout(600_000);

t.test("V10, V14: disk_error holds on real processes, and each of its faults has an effect", async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "ss-"));
  t.teardown(() => rm(directory, { recursive: true, force: true }));
  const { command, args, env } = commandLineOf(OWN_RUNTIME, "scripts/chaos.ts", ["--scenario", "disk_error", "--json"]);
  const variables = { ...GATE_ENVIRONMENT, ...env, TMPDIR: directory };
  const { exitCode, stdout, stderr } = await runProcess({ command, args, cwd: PROJECT_ROOT, env: variables, deadlineMs: 540_000 });
  const [{ violations, verdict }] = JSON.parse(stdout.trim().split("\n").at(-1)).scenarios;
  t.same(violations, [], `no violation, such as ${violations[0]?.detail.slice(0, 200).replaceAll("\n", " ") ?? "a second signature"}`);
  t.equal(exitCode, 0, "it passes", { stderr });
  const [first, , reads, second] = verdict.faults.map(({ count }) => count);
  t.same([first, reads > 0, second], [1, true, 1], "a fault with `once` fails one sync");
});
