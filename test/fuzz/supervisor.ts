/** Runs the fuzzer in a process of its own, with a cap on its heap and a deadline for each case. A loop or an allocation without end is then a failure
 *  that names its case, like any other. */

import { spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { OWN_RUNTIME } from "../../command/runtimes.ts";
import { MUTANT_VARIABLE } from "../../simulator/mutants/apply.ts";
import type { Case } from "./target.ts";

export interface FuzzPlan {
  readonly seed: number;
  /** Rounds over all targets begin until this time has passed; 0 makes one round. */
  readonly seconds: number;
  /** Only targets whose names contain this text. */
  readonly target: string;
  /** Replays this case alone; `target` is then a whole name. */
  readonly index: number | undefined;
}

export interface Failure extends Case {
  readonly reason: string;
}

export interface TargetReport {
  readonly name: string;
  readonly cases: number;
  readonly accepted: number;
  readonly failure: Failure | undefined;
}

export interface FuzzReport {
  /** Empty when the process hung or died. */
  readonly targets: readonly TargetReport[];
  readonly failures: readonly Failure[];
}

export interface Supervision {
  readonly worker: string;
  /** A case that is still running after this long, or up to twice as long, counts as hung. */
  readonly caseDeadlineMs: number;
}

/** The slowest case takes well under a second; the rest is for a busy machine. */
const SUPERVISION: Supervision = { worker: fileURLToPath(new URL("worker.ts", import.meta.url)), caseDeadlineMs: 30_000 };
const MUTANT_PRELOAD = fileURLToPath(new URL("../../simulator/mutants/preload.ts", import.meta.url));
const HEAP_FLAG = "--max-old-space-size=512";

export function replayCommand({ seed, target, index }: Case): string {
  return `${OWN_RUNTIME === "deno" ? "deno task fuzz" : "npm run fuzz --"} --seed ${seed} --target ${target} --case ${index}`;
}

/** Rejects when the process ends before its first case. */
export async function fuzz(plan: FuzzPlan, { worker, caseDeadlineMs }: Supervision = SUPERVISION): Promise<FuzzReport> {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-fuzz-"));
  const progress = join(directory, "progress");
  writeFileSync(progress, "");
  const flags = OWN_RUNTIME === "deno" ? ["run", "-A", `--v8-flags=${HEAP_FLAG}`] : [HEAP_FLAG];
  // A planted bug has to reach the process that runs the decoders.
  if ((process.env[MUTANT_VARIABLE] ?? "") !== "") flags.push(OWN_RUNTIME === "deno" ? "--preload" : "--import", MUTANT_PRELOAD);
  const child = spawn(process.execPath, [...flags, worker, JSON.stringify(plan), progress], { stdio: ["ignore", "pipe", "pipe"] });
  const cleanUp = (): void => {
    child.kill("SIGKILL");
    rmSync(directory, { recursive: true, force: true });
  };
  process.once("exit", cleanUp);
  let [seen, isHung] = ["", false];
  const watchdog = setInterval(() => {
    const current = readFileSync(progress, "utf8");
    isHung ||= current !== "" && current === seen;
    if (isHung) child.kill("SIGKILL");
    seen = current;
  }, caseDeadlineMs);
  try {
    const closed = new Promise((resolve, reject) => child.once("close", resolve).once("error", reject));
    const [output, errors, exitCode] = await Promise.all([text(child.stdout), text(child.stderr), closed]);
    if (exitCode === 0) return JSON.parse(output) as FuzzReport;
    const last = readFileSync(progress, "utf8");
    if (last === "") throw new Error(`The fuzzer could not prepare its samples:\n${errors}`);
    const reason = isHung
      ? `The case was not done after ${caseDeadlineMs} ms.`
      : `The process ended in this case:\n${errors.slice(0, 2_000)}`;
    return { targets: [], failures: [{ ...(JSON.parse(last) as Case), reason }] };
  } finally {
    clearInterval(watchdog);
    process.off("exit", cleanUp);
    cleanUp();
  }
}
