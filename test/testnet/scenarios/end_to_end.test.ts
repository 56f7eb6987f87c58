/** Scenarios on real processes. On each runtime everybody is killed at once; on one of them all connections break, and on the other two conspire. They
 *  have a temporary directory of their own, to see that nothing is left. */

import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import t from "tap";
import { findRuntime, OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../../command/runtimes.ts";
import { GATE_ENVIRONMENT } from "../../../scripts/gate/environment.ts";
import { runProcess } from "../../../scripts/gate/processes.ts";

t.setTimeout(240_000);

const directory = await mkdtemp(join(tmpdir(), "ss-"));
t.teardown(() => rm(directory, { recursive: true, force: true }));

async function chaos(...words: readonly string[]) {
  const runtime = findRuntime(OWN_RUNTIME);
  if (runtime === undefined) throw new Error(`${OWN_RUNTIME} runs this test`);
  const args = scriptArgs(runtime.name, "scripts/chaos.ts", [...words, "--json"]);
  const env = { ...GATE_ENVIRONMENT, TMPDIR: directory };
  const { exitCode, stdout, stderr } = await runProcess({ command: runtime.executable, args, cwd: PROJECT_ROOT, env, deadlineMs: 200_000 });
  const events = stdout.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line) as { readonly type: string }]));
  return { exitCode, events, stderr };
}

const CASES = {
  node: [{ name: "broken_connections", faults: 2, guilty: [] }],
  deno: [{ name: "too_many_traitors", faults: 1, guilty: [{ validator: 1 }, { validator: 2 }] }],
} as const;

t.test("chaos: scenarios on real processes, each comes to what it must, every transaction is answered, and nothing is left", async (t) => {
  const cases = [{ name: "all_killed", faults: 4, guilty: [] }, ...CASES[OWN_RUNTIME]];
  const { exitCode, events, stderr } = await chaos(...cases.flatMap(({ name }) => ["--scenario", name]));
  t.equal(exitCode, 0, stderr);
  const edges = events.filter(({ type }) => type === "fault").length;
  t.equal(edges, 2 * cases.reduce((sum, { faults }) => sum + faults, 0), "each fault begins and ends");
  const scenarios = cases.map(({ name }) => ({ name, ok: true, violations: [] }));
  t.match(events.at(-1), { type: "summary", ok: true, driver: "process", scenarios });
  t.match(
    events.filter(({ type }) => type === "judged"),
    cases.map(({ guilty }) => ({ guilty })),
  );
  t.same(await readdir(join(directory, `sealstone-testnets-${userInfo().uid}`)), []);
});

t.test("chaos: a scenario that real processes cannot run, exit code 1 before anything starts", async (t) => {
  const { exitCode, events, stderr } = await chaos("--scenario", "clocks_apart");
  t.match(
    { exitCode, events, stderr },
    { exitCode: 1, events: { length: 0 }, stderr: /clockDrift exists only in the simulator.*Nothing was started/s },
  );
});
