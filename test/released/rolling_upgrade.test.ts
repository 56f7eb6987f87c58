/** The chaos scenario `release_upgrade` on real processes: four validators of the previous release become today's one after the other, under load. */

import t from "tap";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { GATE_ENVIRONMENT } from "../../scripts/gate/environment.ts";
import { runProcess } from "../../scripts/gate/processes.ts";
import { PREVIOUS_RELEASE } from "../../scripts/previous_release.ts";
import { checkOut, skipWithout, temporaryDirectory } from "./releases.ts";

t.setTimeout(1_500_000);

for (const finality of ["standard", "fast"]) {
  t.test(
    `${finality} finality: validators of the previous release run beside today's`,
    { skip: skipWithout(PREVIOUS_RELEASE) },
    async (t) => {
      const words = ["--scenario", "release_upgrade", "--from", checkOut(t, PREVIOUS_RELEASE), "--finality", finality, "--json"];
      const { command, args, env: own } = commandLineOf(OWN_RUNTIME, "scripts/chaos.ts", words);
      const env = { ...GATE_ENVIRONMENT, ...own, TMPDIR: temporaryDirectory(t) };
      const { exitCode, stdout, stderr } = await runProcess({ command, args, cwd: PROJECT_ROOT, env, deadlineMs: 480_000 });
      if (!t.equal(exitCode, 0, "the exit code", { stderr })) return;
      const events = stdout.split("\n").flatMap((line) => (line === "" ? [] : [JSON.parse(line)]));
      const ended = events.filter(({ type, edge }) => type === "fault" && edge === "end").map(({ fault }) => fault);
      t.same(ended, ["upgrade V0", "upgrade V1", "upgrade V2", "upgrade V3"]);
      t.hasStrict(events.at(-1), { type: "summary", ok: true, driver: "process", scenarios: [{ name: "release_upgrade", ok: true }] });
    },
  );
}
