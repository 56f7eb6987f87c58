/** Reads the trace events of all validators in time order, also while they are still being written. */

import { closeSync, existsSync, fstatSync, openSync, readSync } from "node:fs";
import { join } from "node:path";
import type { TraceEvent, TraceEventType } from "../../chaos/trace/events.ts";
import { hasStoppedRecording, listTraceFiles, retireTraceFile, type TraceFile } from "./trace_files.ts";
import { eventFromText } from "./trace_text.ts";

export interface TraceReader {
  /** Adds a trace event from another source. */
  add(event: TraceEvent): void;
  /** Yields all unread trace events up to this time. */
  read(untilUs: number): Generator<TraceEvent>;
  /** True if the backlog is too large to leave until the end of the run. */
  readonly isBehind: boolean;
  /** False if a validator reached its limit and stopped recording. */
  readonly isWhole: boolean;
}

/** Well below the limit at which a validator stops recording. */
const FILES_WAITING_MAX = 4;

export interface TraceReaderOptions {
  /** Defaults to all types. */
  readonly types?: readonly TraceEventType[];
  /** Retires each file once it is read and a newer one exists. Only one reader may do that. */
  readonly removesFiles: boolean;
  /** Called before a file is retired, so that other readers of these directories can read it to its end. */
  readonly beforeRetiring?: (() => void) | undefined;
}

/** One directory for each validator, by index. */
export function createTraceReader(directories: readonly string[], options: TraceReaderOptions): TraceReader {
  const added: TraceEvent[] = [];
  const sources: readonly Source[] = [
    { peek: () => added[0], take: () => added.shift() as TraceEvent },
    ...directories.map((directory, validator) => createSource({ directory, validator, ...options })),
  ];
  return {
    add(event) {
      const place = added.findLastIndex(({ atUs }) => atUs <= event.atUs);
      added.splice(place + 1, 0, event);
    },
    *read(untilUs) {
      for (;;) {
        let next: Source | undefined;
        let atUs = untilUs;
        for (const source of sources) {
          const event = source.peek();
          if (event === undefined || event.atUs > atUs || (next !== undefined && event.atUs === atUs)) continue;
          next = source;
          atUs = event.atUs;
        }
        if (next === undefined) return;
        yield next.take();
      }
    },
    get isBehind() {
      return directories.some((directory) => listTraceFiles(directory).length > FILES_WAITING_MAX);
    },
    get isWhole() {
      return !directories.some(hasStoppedRecording);
    },
  };
}

interface Source {
  /** Undefined if all available trace events are read. */
  peek(): TraceEvent | undefined;
  take(): TraceEvent;
}

type SourceOptions = TraceReaderOptions & { readonly directory: string; readonly validator: number };

function createSource({ directory, validator, types, removesFiles, beforeRetiring }: SourceOptions): Source {
  const beginnings = types?.map((type) => `{"type":"${type}"`);
  let file: TraceFile | undefined;
  let offset = 0;
  let lines: readonly string[] = [];
  let nextLine = 0;
  /** Of the last event. `file` can be ahead of it, since a starting validator's file is empty at first. */
  let life: number | undefined;
  const waiting: TraceEvent[] = [];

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
      if (file !== undefined && removesFiles) {
        beforeRetiring?.();
        retireTraceFile(directory, file);
      }
      file = next;
      offset = 0;
    }
  }

  function nextFile(): TraceFile | undefined {
    const files = listTraceFiles(directory);
    const current = file;
    if (current === undefined) return files[0];
    return files.find(({ life, number }) => life > current.life || (life === current.life && number > current.number));
  }

  function peek(): TraceEvent | undefined {
    if (waiting.length > 0) return waiting[0];
    if (nextLine >= lines.length && !load()) return undefined;
    const event = eventFromText(lines[nextLine++] as string);
    // A killed process cannot record its own stop, so the reader adds that trace event.
    if (life !== undefined && file?.life !== life) waiting.push({ type: "stopped", atUs: event.atUs, validator, why: "crash" });
    life = file?.life;
    waiting.push(event);
    return waiting[0];
  }

  return { peek, take: () => waiting.shift() as TraceEvent };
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
