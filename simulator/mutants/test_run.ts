/** Searches for a planted bug with one test file. The bug is found if an assertion fails with it, and none fails without it (PB5). */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { OWN_RUNTIME, PROJECT_ROOT } from "../../command/runtimes.ts";
import { MUTANT_VARIABLE } from "./apply.ts";
import type { Mutant } from "./mutant.ts";

export const PRELOAD = "./simulator/mutants/preload.ts";
/** tap names a test's folder after its file, and empties it. Runs of one file can overlap, so each gets its own root in here. */
const TAP_ROOTS = join(PROJECT_ROOT, ".tap");
const RUN_MS_MAX = 600_000;
/** A bug that makes its test hang is found by tap's timeout. On slow cores, a test that only takes long would reach the default of 30 s. */
const TAP_TIMEOUT = "120";

interface Runs {
  /** Holds each child process while it lives. */
  readonly running: Set<ChildProcess>;
  /** By case: whether it passes without a bug. */
  readonly controls: Map<string, Promise<boolean>>;
}

/** Reports wall-clock seconds. */
export async function runMutantByTest(mutant: Mutant, test: string, { running, controls }: Runs) {
  const startMs = performance.now();
  const { failed, code } = await runTest(test, mutant, running);
  const ended = { mutant, seconds: (performance.now() - startMs) / 1_000, cases: 1, stuckIn: undefined, unsound: [] };
  // PB6: a test that ends otherwise without a failed assertion has not tried the bug.
  if (failed === undefined) return { ...ended, outcome: code === 0 ? "survived" : "untested", found: undefined } as const;
  const isSound = controls.get(test) ?? runTest(test, undefined, running).then(({ code }) => code === 0);
  controls.set(test, isSound);
  if (!(await isSound)) return { ...ended, outcome: "survived", found: undefined, unsound: [test] } as const;
  const finding = { invariant: "test", kind: "difference", detail: failed };
  return { ...ended, outcome: "killed", found: { case: { index: 0, name: test, replay: [test] }, finding } } as const;
}

async function runTest(test: string, mutant: Mutant | undefined, running: Set<ChildProcess>) {
  const isDeno = OWN_RUNTIME === "deno";
  const flags = isDeno ? ["run", "-A", "--preload", "./test/support/deno_tap.ts"] : [];
  const planting = mutant === undefined ? [] : [isDeno ? "--preload" : "--import", PRELOAD];
  await mkdir(TAP_ROOTS, { recursive: true });
  const root = await mkdtemp(join(TAP_ROOTS, "m"));
  const child = spawn(process.execPath, [...flags, ...planting, test], {
    cwd: PROJECT_ROOT,
    env: { ...process.env, [MUTANT_VARIABLE]: mutant?.name ?? "", TAP_BAIL: "1", TAP_TIMEOUT, TAP_CWD: root },
    stdio: ["ignore", "pipe", "ignore"],
    timeout: RUN_MS_MAX,
  });
  running.add(child);
  const failures: string[] = [];
  createInterface({ input: child.stdout }).on("line", (line) => {
    if (/^\s*not ok /.test(line)) failures.push(line.trim());
  });
  await once(child, "close");
  running.delete(child);
  await rm(root, { recursive: true, force: true, maxRetries: 10 });
  return { code: child.exitCode, failed: failures[0] };
}
