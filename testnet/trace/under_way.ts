/** Tracks the durable write in progress. If the process is killed during it, the next process finds out how much reached the disk, and
 *  records that. */

import { existsSync, ftruncateSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import type { Durable } from "../../engine/replica/interface.ts";
import type { Store } from "../../storage/interface.ts";
import { listTraceFiles } from "./trace_files.ts";
import { eventFromText } from "./trace_text.ts";

export interface UnderWay {
  begin(line: string): void;
  end(): void;
}

const FILE = "under_way";

export function openUnderWay(directory: string): UnderWay {
  const file = openSync(join(directory, FILE), "w", 0o600);
  return {
    begin(line) {
      // Writes bytes, because Deno takes no position for a string.
      const bytes = new TextEncoder().encode(line);
      writeSync(file, bytes, 0, bytes.length, 0);
    },
    end: () => ftruncateSync(file, 0),
  };
}

/** The previous process's interrupted write, as far as the store has it. Undefined if there was none, or it was recorded already. */
export function readInterrupted(directory: string, store: Store): Durable | undefined {
  const path = join(directory, FILE);
  const line = existsSync(path) ? readFileSync(path, "utf8") : "";
  const last = listTraceFiles(directory).at(-1);
  const isReported = last !== undefined && readFileSync(join(directory, last.name), "utf8").endsWith(`${withoutTime(line)}\n`);
  const event = line === "" || isReported ? undefined : parse(line);
  return event?.type === "saved" ? remainsOf(event.durable, store) : undefined;
}

/** The trace event of a finished write has another timestamp. */
const withoutTime = (line: string): string => line.slice(line.indexOf('"validator"'));

/** Undefined if the process ended before it finished the line, and so before its store wrote anything. */
function parse(line: string): TraceEvent | undefined {
  try {
    return eventFromText(line);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

function remainsOf(durable: Durable, store: Store): Durable {
  const { records, stop } = store.recovered;
  const { stop: wanted, ...rest } = durable;
  const isStopped = stop !== undefined;
  return {
    ...rest,
    records: records.filter(({ view }) => durable.records.some((record) => record.view === view)),
    blocks: durable.blocks.filter(({ blockHash }) => store.blockByHash(blockHash) !== undefined),
    finality: durable.finality.filter(({ height, blockHash }) => store.finality(height)?.blockHash === blockHash),
    operations: durable.operations.filter(({ height }) => store.operation(height) !== undefined),
    evidence: [],
    ...(durable.beaten && { beaten: durable.beaten.filter(({ ballot }) => store.beatenProof(ballot.epoch, ballot.view) !== undefined) }),
    ...(wanted !== undefined && (wanted.type === "stopped") === isStopped ? { stop: wanted } : {}),
  };
}
