/** The recorded duration of each test file and check, and which files are long. Every run appends its timings to an ignored file, and
 *  `npm test -- --record` merges them into durations.tsv, scaled to the speed of the table. */

import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CommandFailure } from "../../command/failure.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";

export type Gate = "quick" | "long";

export interface Duration {
  readonly seconds: number;
  /** No run has recorded it: the number was typed in. */
  readonly isEstimate: boolean;
  /** Only in the row of a test file on Node. */
  readonly isLong: boolean;
}

/** By the name of a task: `node FILE`, `deno FILE` or `check NAME`. */
export type Durations = ReadonlyMap<string, Duration>;

/** What runs leave behind for later ones. Not in node_modules, which `npm ci` removes. */
export const GATE_FOLDER = join(PROJECT_ROOT, ".sealstone", "gate");
/** A file that takes longer than this when it is first recorded goes to the long gate. */
const QUICK_SECONDS_MAX = 2;
/** Rows below a second are too coarse to compare speeds, and so are fewer rows than this. */
const COMPARED_SECONDS_MIN = 1;
const COMPARED_ROWS_MIN = 5;
/** Timers do not scale with the cores. So a machine that is slower or faster by more than this factor replaces only estimates. */
const SIMILAR_SLOWDOWN_MAX = 1.5;

const TABLE = join(PROJECT_ROOT, "scripts", "gate", "durations.tsv");
const TIMINGS = join(GATE_FOLDER, "timings.tsv");
const HEADER =
  "# Task, seconds on two cores (`~` if estimated), and `long` for a slow file. `npm test -- --record` rewrites the seconds.\n";
const ROW = /^(?<name>(?:node|deno|check) [^\t]+)\t(?<estimate>~)?(?<seconds>\d+(?:\.\d+)?)(?<long>\tlong)?$/;

export const readDurations = (): Durations => parseDurations(readFileSync(TABLE, "utf8"), TABLE);

/** Of two rows with one name, the later one counts. `path` is for the error message. */
export function parseDurations(text: string, path: string): Durations {
  const rows = text.split(/\r?\n/).flatMap((line, index): [string, Duration][] => {
    if (line === "" || line.startsWith("#")) return [];
    const { name, estimate, seconds, long } = ROW.exec(line)?.groups ?? {};
    if (name === undefined)
      throw new CommandFailure("environment", `${path}:${index + 1} is not a task, a tab and seconds; repair or remove it`);
    return [[name, { seconds: Number(seconds), isEstimate: estimate !== undefined, isLong: long !== undefined }]];
  });
  return new Map(rows);
}

export function formatDurations(durations: Durations): string {
  const rows = [...durations].map(
    ([name, { seconds, isEstimate, isLong }]) => `${name}\t${isEstimate ? "~" : ""}${seconds.toFixed(1)}${isLong ? "\tlong" : ""}\n`,
  );
  return HEADER + rows.sort().join("");
}

/** How many times slower than the table the timings are: the median over the measured rows. Undefined if too few of those have run. */
export function slowdownOf({ table, timings }: { readonly table: Durations; readonly timings: Durations }): number | undefined {
  const ratios = [...timings].flatMap(([name, { seconds }]) => {
    const recorded = table.get(name);
    return recorded === undefined || recorded.isEstimate || recorded.seconds < COMPARED_SECONDS_MIN ? [] : [seconds / recorded.seconds];
  });
  return ratios.length < COMPARED_ROWS_MIN ? undefined : ratios.sort((left, right) => left - right)[Math.floor(ratios.length / 2)];
}

/** Timings are divided by `slowdown`. A recorded file keeps its mark, so that no run takes anything out of `npm test`. Tasks that no
 *  longer exist go. */
export function mergeDurations(given: {
  readonly table: Durations;
  readonly timings: Durations;
  readonly names: readonly string[];
  readonly slowdown: number;
}): Durations {
  const isSimilar = Math.max(given.slowdown, 1 / given.slowdown) <= SIMILAR_SLOWDOWN_MAX;
  const rows = given.names.flatMap((name): [string, Duration][] => {
    const recorded = given.table.get(name);
    const timing = given.timings.get(name);
    if (timing === undefined || (recorded?.isEstimate === false && !isSimilar)) return recorded === undefined ? [] : [[name, recorded]];
    const seconds = Math.round((10 * timing.seconds) / given.slowdown) / 10;
    return [[name, { seconds, isEstimate: false, isLong: recorded?.isLong ?? (name.startsWith("node ") && seconds > QUICK_SECONDS_MAX) }]];
  });
  return new Map(rows);
}

export function noteTiming(name: string, durationMs: number): void {
  mkdirSync(GATE_FOLDER, { recursive: true });
  appendFileSync(TIMINGS, `${name}\t${(durationMs / 1_000).toFixed(1)}\n`);
}

/** Merges the timings of all runs since the last call into the table. `names` are all tasks. Returns the lines to print. */
export function recordDurations(names: readonly string[]): string[] {
  if (!existsSync(TIMINGS)) return ["No run has left timings since the last --record."];
  const table = readDurations();
  const timings = parseDurations(readFileSync(TIMINGS, "utf8"), TIMINGS);
  const slowdown = slowdownOf({ table, timings });
  if (slowdown === undefined) return ["Too few measured tasks have run to tell the speed of this machine. Run `npm test` first."];
  const merged = mergeDurations({ table, timings, names, slowdown });
  writeFileSync(TABLE, formatDurations(merged));
  rmSync(TIMINGS);
  const moved = [...merged].filter(([name, { isLong }]) => isLong && !table.has(name));
  const recorded = [...merged].filter(([name, duration]) => duration !== table.get(name));
  const estimates = [...merged.values()].filter(({ isEstimate }) => isEstimate);
  return [
    ...moved.map(([name, { seconds }]) => `new in the long gate: ${name}, ${seconds} s`),
    `this machine took ${slowdown.toFixed(2)} times the recorded durations, so its timings were divided by that`,
    `recorded ${recorded.length} durations in scripts/gate/durations.tsv; ${estimates.length} are still estimates`,
  ];
}
