/** A chaos run that throws, on one real validator. */

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import t from "tap";
import { scenario } from "../../../chaos/scenario/build.ts";
import { OWN_RUNTIME } from "../../../command/runtimes.ts";
import { planProcesses } from "../../../testnet/scenarios/plan.ts";
import { runProcesses } from "../../../testnet/scenarios/process_run.ts";
import { modules } from "../../support/simulator.ts";

t.setTimeout(120_000);

t.test("TN7: runProcesses: after a throw, nothing asks the validators for their status any more", async (t) => {
  const directory = await mkdtemp(join(tmpdir(), "ss-"));
  process.env.TMPDIR = directory;
  const ending = new AbortController();
  t.teardown(() => {
    ending.abort();
    return rm(directory, { recursive: true, force: true });
  });
  const { plan } = planProcesses(scenario("quiet", { validators: 1 }).build(), modules);
  const failure = new Error("the output is closed");
  const event = ({ type }) => {
    if (type === "healed") throw failure;
  };
  let looks = 0;
  const running = runProcesses({
    name: "failed",
    plan,
    modules,
    runtime: OWN_RUNTIME,
    output: { say() {}, live() {}, event },
    onLook: () => looks++,
    signal: ending.signal,
    healNow: AbortSignal.abort(),
  });
  await t.rejects(running, failure);
  const before = looks;
  await pause(1_000);
  t.ok(looks <= before + 1, `only a request that was under way ends, but ${looks - before} did`);
});
