/** Reads the facts of all validators in time order, also while they are still being written. */

import { closeSync, existsSync, fstatSync, openSync, readSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Fact, FactType } from "../../simulator/trace/facts.ts";
import { type FactFile, hasStoppedRecording, listFactFiles } from "./fact_files.ts";
import { factFromText } from "./fact_text.ts";

export interface FactReader {
  /** Adds a fact from another source. */
  add(fact: Fact): void;
  /** Yields all unread facts up to this time. */
  read(untilUs: number): Generator<Fact>;
  /** True if the backlog is too large to leave until the end of the run. */
  readonly isBehind: boolean;
  /** False if a validator reached its limit and stopped recording. */
  readonly isWhole: boolean;
}

/** Well below the limit at which a validator stops recording. */
const FILES_WAITING_MAX = 4;

export interface FactReaderOptions {
  /** Defaults to all types. */
  readonly types?: readonly FactType[];
  /** Removes each file once it is read and a newer one exists. Only one reader does that, and all others must read before it. */
  readonly removesFiles: boolean;
}

/** One directory for each validator, by index. */
export function createFactReader(directories: readonly string[], options: FactReaderOptions): FactReader {
  const added: Fact[] = [];
  const sources: readonly Source[] = [
    { peek: () => added[0], take: () => added.shift() as Fact },
    ...directories.map((directory, validator) => createSource({ directory, validator, ...options })),
  ];
  return {
    add(fact) {
      const place = added.findLastIndex(({ atUs }) => atUs <= fact.atUs);
      added.splice(place + 1, 0, fact);
    },
    *read(untilUs) {
      for (;;) {
        let next: Source | undefined;
        let atUs = untilUs;
        for (const source of sources) {
          const fact = source.peek();
          if (fact === undefined || fact.atUs > atUs || (next !== undefined && fact.atUs === atUs)) continue;
          next = source;
          atUs = fact.atUs;
        }
        if (next === undefined) return;
        yield next.take();
      }
    },
    get isBehind() {
      return directories.some((directory) => listFactFiles(directory).length > FILES_WAITING_MAX);
    },
    get isWhole() {
      return !directories.some(hasStoppedRecording);
    },
  };
}

interface Source {
  /** Undefined if all available facts are read. */
  peek(): Fact | undefined;
  take(): Fact;
}

type SourceOptions = FactReaderOptions & { readonly directory: string; readonly validator: number };

function createSource({ directory, validator, types, removesFiles }: SourceOptions): Source {
  const beginnings = types?.map((type) => `{"type":"${type}"`);
  let file: FactFile | undefined;
  let offset = 0;
  let lines: readonly string[] = [];
  let nextLine = 0;
  const waiting: Fact[] = [];

  /** Returns false if there is nothing new. */
  function load(): boolean {
    for (;;) {
      const next = nextFile();
      if (file !== undefined) {
        const { text, bytes } = readLines(join(directory, file.name), offset);
        offset += bytes;
        const all = text === "" ? [] : text.slice(0, -1).split("\n");
        lines = beginnings === undefined ? all : all.filter((line) => beginnings.some((beginning) => line.startsWith(beginning)));
        nextLine = 0;
        if (lines.length > 0) return true;
        if (bytes > 0) continue;
      }
      if (next === undefined) return false;
      // A newer file existed before this read, so this one is complete.
      if (file !== undefined && removesFiles) rmSync(join(directory, file.name));
      file = next;
      offset = 0;
    }
  }

  function nextFile(): FactFile | undefined {
    const files = listFactFiles(directory);
    const current = file;
    if (current === undefined) return files[0];
    return files.find(({ life, number }) => life > current.life || (life === current.life && number > current.number));
  }

  function peek(): Fact | undefined {
    if (waiting.length > 0) return waiting[0];
    const life = file?.life;
    if (nextLine >= lines.length && !load()) return undefined;
    const fact = factFromText(lines[nextLine++] as string);
    // A killed process cannot record its own stop, so the reader adds that fact.
    if (life !== undefined && file?.life !== life) waiting.push({ type: "stopped", atUs: fact.atUs, validator, why: "crash" });
    waiting.push(fact);
    return waiting[0];
  }

  return { peek, take: () => waiting.shift() as Fact };
}

/** Reads complete lines from `offset`, or none if the file is gone. A line that a killed process left unfinished is never returned. */
function readLines(path: string, offset: number): { readonly text: string; readonly bytes: number } {
  if (!existsSync(path)) return { text: "", bytes: 0 };
  const file = openSync(path, "r");
  try {
    const buffer = new Uint8Array(fstatSync(file).size - offset);
    const length = buffer.length === 0 ? 0 : readSync(file, buffer, 0, buffer.length, offset);
    const bytes = buffer.subarray(0, length).lastIndexOf(LINE_FEED) + 1;
    return { text: new TextDecoder().decode(buffer.subarray(0, bytes)), bytes };
  } finally {
    closeSync(file);
  }
}

const LINE_FEED = 10;
