/** `chaos --kernel` on real processes. It needs Linux and root, and is skipped without them. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import t, { type Test } from "tap";
import { KEPT_VARIABLE } from "../../../chaos/kept/option.ts";
import { INCONCLUSIVE_EXIT_CODE, type Verdict } from "../../../chaos/verdict/verdict.ts";
import { OWN_RUNTIME } from "../../../command/runtimes.ts";
import { EVERY_FAULT, hostNetwork, skip, startKernel, tracesOf } from "./run_kernel.ts";

t.setTimeout(900_000);

const NOTHING = { processes: [], mounts: [], loopDevices: [], files: [] };
/** Those of `EVERY_FAULT`. */
const UNITS = [
  ...Array(4).fill("packets dropped"),
  ...Array(2).fill("connections destroyed"),
  ...["files that lost writes", "writes refused", "queries ignored"],
];

/** The unit of each kernel fault, and whether it had an effect. */
function effectsIn(events: readonly object[]): readonly (readonly [string, boolean])[] {
  const { scenarios } = events.at(-1) as { readonly scenarios?: readonly { readonly verdict: Verdict }[] };
  return (scenarios?.[0]?.verdict.faults ?? []).map(({ unit, count }) => [unit, count > 0]);
}

/** The kernel frees a namespace some time after its last process. */
async function requireNothingLeft(t: Test, directory: string): Promise<void> {
  const isLeft = (): boolean => Object.values(tracesOf(directory)).some(({ length }) => length > 0);
  for (let looks = 0; looks < 600 && isLeft(); looks++) await pause(100);
  t.same(tracesOf(directory), NOTHING);
}

t.test("KN1, KN4, KN6, KN7: every kernel fault counts an effect, the run holds, and its reports are written", { skip }, async (t) => {
  const reports = t.testdir();
  const words = ["--scenario", EVERY_FAULT, "--junit", join(reports, "run.xml"), "--report", join(reports, "run.html")];
  const { ended, directory } = startKernel(t, words);
  const { exitCode, events, stderr } = await ended;
  t.equal(exitCode, 0, stderr);
  t.same(
    effectsIn(events),
    UNITS.map((unit) => [unit, true]),
  );
  t.match(readFileSync(join(reports, "run.xml"), "utf8"), /failures="0"/);
  t.match(readFileSync(join(reports, "run.html"), "utf8"), /--kernel/);
  await requireNothingLeft(t, directory);
});

const skipPlanted = skip || (OWN_RUNTIME !== "node" && "only Node passes a preload on to the namespaces");

t.test("KN8: with a bug in each injection the run is inconclusive, and its stores are kept", { skip: skipPlanted }, async (t) => {
  const kept = t.testdir();
  const flags = ["--import", "./test/testnet/kernel/planted.ts"];
  const { exitCode, events, stderr } = await startKernel(t, ["--scenario", EVERY_FAULT], { flags, env: { [KEPT_VARIABLE]: kept } }).ended;
  t.equal(exitCode, INCONCLUSIVE_EXIT_CODE, stderr);
  t.same(
    effectsIn(events),
    UNITS.map((unit) => [unit, false]),
  );
  t.match(readdirSync(kept, { recursive: true }).join("\n"), /v3\/data\/journal/);
});

for (const [signal, exitCode] of [
  ["SIGKILL", null],
  ["SIGINT", 130],
] as const) {
  t.test(`KN2: the host sees nothing of a run, and after ${signal} nothing of it is left`, { skip }, async (t) => {
    const before = hostNetwork();
    const { child, directory, ended, faultBegan } = startKernel(t, ["--scenario", "dead_name"]);
    await faultBegan;
    const during = tracesOf(directory);
    t.match([during.processes.length > 4, during.loopDevices.length >= 4], [true, true], "what is looked for afterwards is there");
    t.same([during.mounts, during.files, hostNetwork()], [[], [], before]);
    child.kill(signal);
    t.equal((await ended).exitCode, exitCode);
    await requireNothingLeft(t, directory);
    t.same(hostNetwork(), before);
  });
}
