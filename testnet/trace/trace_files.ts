/** The files of a validator's trace events, named `<life>.<number>` and bounded in size and number. A reader removes what it has read
 *  during the run. If nobody does, the validator stops recording at the limit. */

import { closeSync, existsSync, mkdirSync, openSync, readdirSync, writeFileSync, writeSync } from "node:fs";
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

/** In the order in which they were written. */
export function listTraceFiles(directory: string): readonly TraceFile[] {
  const names = existsSync(directory) ? readdirSync(directory) : [];
  const files = names.flatMap((name): readonly TraceFile[] => {
    const [, life, number] = /^(\d+)\.(\d+)$/.exec(name) ?? [];
    return life === undefined || number === undefined ? [] : [{ name, life: Number(life), number: Number(number) }];
  });
  return files.sort((left, right) => left.life - right.life || left.number - right.number);
}

export const hasStoppedRecording = (directory: string): boolean => existsSync(join(directory, FULL));

export interface TraceWriter {
  /** Counts the starts of this validator from 1. */
  readonly life: number;
  /** Writes synchronously, so the line survives a kill of the process. */
  write(line: string): void;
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
  };
}
