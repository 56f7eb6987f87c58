/** The recorded duration of each test file and check, and which files belong to the long gate. Every run appends its timings to an
 *  ignored file, and `npm test -- --record` merges them into durations.tsv. */

import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { CommandFailure } from "../../node/command/failure.ts";
import { PROJECT_ROOT } from "../../node/command/paths.ts";

export type Gate = "quick" | "long";

export interface Duration {
  readonly seconds: number;
  /** Only in the row of a test file on Node. */
  readonly isLong: boolean;
}

/** By the name of a task: `node FILE`, `deno FILE` or `check NAME`. */
export type Durations = ReadonlyMap<string, Duration>;

/** What runs leave behind for later ones. Not in node_modules, which `npm ci` removes. */
export const GATE_FOLDER = join(PROJECT_ROOT, ".sealstone", "gate");
/** A file that takes longer than this when it is first recorded goes to the long gate. */
const QUICK_SECONDS_MAX = 2;

const TABLE = join(PROJECT_ROOT, "scripts", "gate", "durations.tsv");
const TIMINGS = join(GATE_FOLDER, "timings.tsv");
const HEADER = "# Task, seconds on two cores, and `long` for a file of the long gate. `npm test -- --record` rewrites the seconds.\n";
const ROW = /^(?<name>(?:node|deno|check) [^\t]+)\t(?<seconds>\d+(?:\.\d+)?)(?<long>\tlong)?$/;

export const readDurations = (): Durations => parseDurations(readFileSync(TABLE, "utf8"), TABLE);

/** Of two rows with one name, the later one counts. `path` is for the error message. */
export function parseDurations(text: string, path: string): Durations {
  const rows = text.split(/\r?\n/).flatMap((line, index): [string, Duration][] => {
    if (line === "" || line.startsWith("#")) return [];
    const { name, seconds, long } = ROW.exec(line)?.groups ?? {};
    if (name === undefined)
      throw new CommandFailure("environment", `${path}:${index + 1} is not a task, a tab and seconds; repair or remove it`);
    return [[name, { seconds: Number(seconds), isLong: long !== undefined }]];
  });
  return new Map(rows);
}

export function formatDurations(durations: Durations): string {
  const rows = [...durations].map(([name, { seconds, isLong }]) => `${name}\t${seconds.toFixed(1)}${isLong ? "\tlong" : ""}\n`);
  return HEADER + rows.sort().join("");
}

/** A recorded file keeps its gate, so that a run on a busy machine takes nothing out of `npm test`. Tasks that no longer exist go. */
export function mergeDurations(given: {
  readonly table: Durations;
  readonly timings: Durations;
  readonly names: readonly string[];
}): Durations {
  const rows = given.names.flatMap((name): [string, Duration][] => {
    const recorded = given.table.get(name);
    const seconds = (given.timings.get(name) ?? recorded)?.seconds;
    if (seconds === undefined) return [];
    return [[name, { seconds, isLong: recorded?.isLong ?? (name.startsWith("node ") && seconds > QUICK_SECONDS_MAX) }]];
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
  const [table, timings] = [readDurations(), parseDurations(readFileSync(TIMINGS, "utf8"), TIMINGS)];
  const merged = mergeDurations({ table, timings, names });
  writeFileSync(TABLE, formatDurations(merged));
  rmSync(TIMINGS);
  const moved = [...merged].filter(([name, { isLong }]) => isLong && !table.has(name));
  return [
    ...moved.map(([name, { seconds }]) => `new in the long gate: ${name}, ${seconds} s`),
    `recorded ${names.filter((name) => timings.has(name)).length} durations in scripts/gate/durations.tsv`,
  ];
}
