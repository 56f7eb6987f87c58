/** The files of a validator's trace events, named `<life>.<number>` and bounded in size and number. A reader retires what it has read
 *  during the run. If nobody does, the validator stops recording at the limit. DB8 The newest retired files stay, for a run that fails,
 *  and so do those around a violation. */

import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";

export interface TraceFile {
  readonly name: string;
  readonly life: number;
  readonly number: number;
}

export interface TraceFilesLimits {
  readonly fileBytesMax: number;
  readonly filesMax: number;
}

/** 256 MiB: hours of a validator under a small load. */
export const TRACE_FILES_LIMITS: TraceFilesLimits = { fileBytesMax: 8 * 1024 * 1024, filesMax: 32 };

/** A file with this name marks that the validator has stopped recording. */
const FULL = "full";

/** A file with this name marks that the earliest trace events are removed. */
const CUT = "cut";
/** A file with this name lists the files in which violations lie, one on each line. */
const VIOLATIONS = "violations";
const VIOLATIONS_MAX = 4;
/** At least so much stays before the file of a violation, and after it. */
const AROUND_BYTES = 4 * 1024 * 1024;
const RETIRED_ENDING = ".read";
const RETIRED_BYTES_MAX = 24 * 1024 * 1024;

/** Those that are not retired, in the order in which they were written. */
export const listTraceFiles = (directory: string): readonly TraceFile[] => listFiles(directory, "");

/** The file no longer counts for the writer's limit. */
export function retireTraceFile(directory: string, { name }: TraceFile): void {
  renameSync(join(directory, name), join(directory, `${name}${RETIRED_ENDING}`));
  const around = listAroundViolations(directory);
  let bytes = 0;
  for (const retired of listFiles(directory, RETIRED_ENDING).toReversed()) {
    const path = join(directory, retired.name);
    bytes += statSync(path).size;
    if (bytes <= RETIRED_BYTES_MAX) continue;
    if (around.includes(retired.name)) continue;
    rmSync(path);
    writeFileSync(join(directory, CUT), "");
  }
}

/** DB8: keeps the trace around the file that the retiring reader is in, or around the newest one. */
export function markViolation(directory: string, where: "read" | "newest"): void {
  const file = listTraceFiles(directory).at(where === "read" ? 0 : -1);
  const marked = readMarks(directory);
  if (file === undefined || marked.includes(file.name) || marked.length >= VIOLATIONS_MAX) return;
  writeFileSync(join(directory, VIOLATIONS), [...marked, file.name, ""].join("\n"));
}

/** The names of the files around the marked violations, the earliest violation first. */
export function listAroundViolations(directory: string): readonly string[] {
  const marked = readMarks(directory);
  const names = marked.length === 0 ? [] : [...listFiles(directory, RETIRED_ENDING), ...listTraceFiles(directory)].map(({ name }) => name);
  const nearest = (side: readonly string[]): readonly string[] => {
    const taken: string[] = [];
    for (let bytes = 0; bytes < AROUND_BYTES && taken.length < side.length;) {
      taken.push(side[taken.length] as string);
      bytes += statSync(join(directory, taken.at(-1) as string)).size;
    }
    return taken;
  };
  return marked.flatMap((mark) => {
    const at = names.findIndex((name) => name === mark || name === `${mark}${RETIRED_ENDING}`);
    return at < 0 ? [] : [names[at] as string, ...nearest(names.slice(0, at).reverse()), ...nearest(names.slice(at + 1))];
  });
}

function readMarks(directory: string): readonly string[] {
  const path = join(directory, VIOLATIONS);
  return existsSync(path) ? readFileSync(path, "utf8").split("\n").slice(0, -1) : [];
}

export const lacksBeginning = (directory: string): boolean => existsSync(join(directory, CUT));

function listFiles(directory: string, ending: string): readonly TraceFile[] {
  const names = existsSync(directory) ? readdirSync(directory) : [];
  const files = names.flatMap((name): readonly TraceFile[] => {
    const [, life, number, rest] = /^(\d+)\.(\d+)(.*)$/.exec(name) ?? [];
    return rest !== ending ? [] : [{ name, life: Number(life), number: Number(number) }];
  });
  return files.sort((left, right) => left.life - right.life || left.number - right.number);
}

export const hasStoppedRecording = (directory: string): boolean => existsSync(join(directory, FULL));

export interface TraceWriter {
  /** Counts the starts of this validator from 1. */
  readonly life: number;
  /** Writes synchronously, so the line survives a kill of the process. */
  write(line: string): void;
  close(): void;
}

/** A writer of trace events that are checked already. It retires each file that is full. */
export function createCheckedWriter(directory: string, limits: TraceFilesLimits): Omit<TraceWriter, "life"> {
  const writer = createTraceWriter(directory, limits);
  let bytes = 0;
  return {
    write(line) {
      writer.write(line);
      bytes += line.length;
      if (bytes < limits.fileBytesMax) return;
      bytes = 0;
      for (const file of listTraceFiles(directory).slice(0, -1)) retireTraceFile(directory, file);
    },
    close: writer.close,
  };
}

export function createTraceWriter(directory: string, { fileBytesMax, filesMax }: TraceFilesLimits): TraceWriter {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const life = (listTraceFiles(directory).at(-1)?.life ?? 0) + 1;
  let number = 0;
  let bytes = 0;
  let file: number | undefined = open();

  function open(): number | undefined {
    if (hasStoppedRecording(directory)) return undefined;
    if (listTraceFiles(directory).length >= filesMax) {
      writeFileSync(join(directory, FULL), "");
      return undefined;
    }
    number++;
    bytes = 0;
    return openSync(join(directory, `${life}.${number}`), "w", 0o600);
  }

  return {
    life,
    write(line) {
      if (file === undefined) return;
      bytes += writeSync(file, `${line}\n`);
      if (bytes < fileBytesMax) return;
      closeSync(file);
      file = open();
    },
    close() {
      if (file !== undefined) closeSync(file);
      file = undefined;
    },
  };
}
