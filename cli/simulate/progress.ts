/** The progress of many runs: a bar on a terminal, and an occasional line anywhere else. */

import { counted } from "../../chaos/report/words.ts";
import { formatDuration } from "../../command/duration.ts";
import type { Output, TextStream } from "../../command/output.ts";
import type { Sweep } from "../../simulator/sweep.ts";

export interface ProgressPlan {
  readonly count: number;
  /** Takes the place of `count`. */
  readonly lastsMs: number | undefined;
  readonly json: boolean;
  readonly stdout: TextStream;
  readonly stderr: TextStream;
  readonly nowMs: () => number;
}

export interface Progress {
  readonly sweeps: readonly Pick<Sweep, "runs" | "failures">[];
  /** Of the newest run that was reported. */
  readonly name: string;
  readonly done: number;
  readonly threads: number;
}

const LINE_EVERY_MS = 5_000;
const BAR_EVERY_MS = 100;
const BAR_COLUMNS = 24;

export function createProgress(plan: ProgressPlan, output: Output): (progress: Progress) => void {
  // Lines of JSON on the same terminal would run into the bar.
  const hasBar = plan.json ? plan.stderr.isTTY === true && plan.stdout.isTTY !== true : plan.stdout.isTTY === true;
  const startedMs = plan.nowMs();
  let shownMs = startedMs;
  return (progress) => {
    if (plan.count === 1 || plan.nowMs() - shownMs < (hasBar ? BAR_EVERY_MS : LINE_EVERY_MS)) return;
    shownMs = plan.nowMs();
    const runs = progress.sweeps.reduce((sum, sweep) => sum + sweep.runs, 0);
    if (hasBar) output.live(describeBar(plan, progress, shownMs - startedMs));
    else output.say(`${runs} runs, ${failedIn(progress)} failed, now at ${progress.name}`);
  };
}

export function describeBar({ count, lastsMs }: ProgressPlan, progress: Progress, elapsedMs: number): string {
  const { done, threads } = progress;
  const share = Math.min(1, lastsMs === undefined ? done / count : elapsedMs / lastsMs);
  const bar = "#".repeat(Math.floor(share * BAR_COLUMNS)).padEnd(BAR_COLUMNS, "-");
  const left = formatDuration(1_000 * Math.ceil((elapsedMs / share - elapsedMs) / 1_000));
  const runs = lastsMs === undefined ? `${done} of ${count} runs` : counted(done, "run");
  return `[${bar}] ${runs}, ${failedIn(progress)} failed, ${counted(threads, "core")}, ${left} left`;
}

const failedIn = ({ sweeps }: Progress): number => sweeps.reduce((sum, { failures }) => sum + failures.length, 0);
