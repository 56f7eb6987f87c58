/** The chaos scenario `release_upgrade` on real processes: four validators of an earlier release become today's one after the other, under load. */

import t from "tap";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { GATE_ENVIRONMENT } from "../../scripts/gate/environment.ts";
import { runProcess } from "../../scripts/gate/processes.ts";
import { PREVIOUS_RELEASE } from "../../scripts/previous_release.ts";
import { checkOut, skipWithout, temporaryDirectory } from "./releases.ts";

t.setTimeout(1_500_000);

for (const [version, release, finality] of [
  ["0.7.0", PREVIOUS_RELEASE, "standard"],
  ["0.7.0", PREVIOUS_RELEASE, "fast"],
  ["0.8.0", "35f8b371b", "standard"],
]) {
  t.test(`${finality} finality: validators of release ${version} run beside today's`, { skip: skipWithout(release) }, async (t) => {
    const words = ["--scenario", "release_upgrade", "--from", checkOut(t, release), "--finality", finality, "--json"];
    const { command, args, env: own } = commandLineOf(OWN_RUNTIME, "scripts/chaos.ts", words);
    const env = { ...GATE_ENVIRONMENT, ...own, TMPDIR: temporaryDirectory(t) };
    const { exitCode, stdout, stderr } = await runProcess({ command, args, cwd: PROJECT_ROOT, env, deadlineMs: 480_000 });
    if (!t.equal(exitCode, 0, "the exit code", { stderr })) return;
    const events = stdout.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
    const ended = events.filter(({ type, edge }) => type === "fault" && edge === "end").map(({ fault }) => fault);
    t.same(ended, ["upgrade V0", "upgrade V1", "upgrade V2", "upgrade V3"]);
    t.hasStrict(events.at(-1), { type: "summary", ok: true, driver: "process", scenarios: [{ name: "release_upgrade", ok: true }] });
  });
}
