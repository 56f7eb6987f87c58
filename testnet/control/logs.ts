/** `testnet logs`: the last lines of the validators' logs, and with `--follow` the new ones. */

import { open } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { escapeControls, systemCodeOf } from "../../command/failure.ts";
import type { Output } from "../../command/output.ts";
import type { TestnetDirectory } from "./directories.ts";
import { readableLine } from "./log_lines.ts";

export interface LogsOptions {
  readonly directory: Pick<TestnetDirectory, "name" | "network">;
  /** A builder is named by its folder, such as "b0". */
  readonly validators: readonly (number | `b${number}`)[];
  readonly output: Pick<Output, "say" | "event">;
  /** Follows the logs for as long as this resolves to true. */
  readonly shouldFollow?: (() => Promise<boolean>) | undefined;
}

const TAIL_LINES = 20;
const TAIL_BYTES = 16 * 1_024;
/** Read at a time. A longer line is printed in parts. */
const CHUNK_BYTES = 1_024 * 1_024;
const FOLLOW_INTERVAL_MS = 200;
const LINE_FEED = 10;

export const logPathOf = ({ network }: Pick<TestnetDirectory, "network">, validator: LogsOptions["validators"][number]): string =>
  join(network, typeof validator === "number" ? `v${validator}` : validator, "log");

/** With several validators, each line begins with its validator, and the lines are in order of time. */
export async function printLogs({ directory, validators, output, shouldFollow }: LogsOptions): Promise<void> {
  const logs = validators.map((validator) => ({ validator, read: createLogReader(logPathOf(directory, validator)) }));
  async function printNewLines({ isFirst }: { readonly isFirst: boolean }): Promise<void> {
    const shown: { readonly text: string; readonly timeMs: number }[] = [];
    for (const { validator, read } of logs) {
      const lines = await read();
      if (isFirst || lines.length > 0)
        output.event({ type: "logs", name: directory.name, validator, path: logPathOf(directory, validator), lines });
      // A line of the runtime has no time, and stays behind the line before it.
      let timeMs = 0;
      for (const line of lines) {
        timeMs = Math.max(timeMs, Number(/"time":(\d+)/.exec(line)?.[1] ?? 0));
        shown.push({ text: `${logs.length > 1 ? `v${validator} ` : ""}${escapeControls(readableLine(line))}`, timeMs });
      }
    }
    for (const { text } of shown.sort((left, right) => left.timeMs - right.timeMs)) output.say(text);
  }
  await printNewLines({ isFirst: true });
  const [first = 0] = validators;
  if (shouldFollow === undefined)
    return output.say(`(all of it: ${logs.length > 1 ? join(directory.network, "v*", "log") : logPathOf(directory, first)})`);
  while (await shouldFollow()) {
    await pause(FOLLOW_INTERVAL_MS);
    await printNewLines({ isFirst: false });
  }
}

/** The first call gives the last lines, and each later call the complete lines that were added since. */
function createLogReader(path: string): () => Promise<readonly string[]> {
  let offset: number | undefined;
  return async () => {
    const file = await open(path, "r").catch((error: unknown) => {
      if (systemCodeOf(error) !== "ENOENT") throw error;
    });
    if (file === undefined) return [];
    try {
      const { size } = await file.stat();
      const isTail = offset === undefined || offset > size;
      const start = isTail ? Math.max(0, size - TAIL_BYTES) : (offset ?? 0);
      const bytes = new Uint8Array(Math.min(size - start, CHUNK_BYTES));
      const { bytesRead } = bytes.length === 0 ? { bytesRead: 0 } : await file.read(bytes, 0, bytes.length, start);
      const end = bytes.subarray(0, bytesRead).lastIndexOf(LINE_FEED) + 1 || (bytesRead === CHUNK_BYTES ? bytesRead : 0);
      offset = start + end;
      const lines = new TextDecoder().decode(bytes.subarray(0, end)).split("\n");
      const whole = (isTail && start > 0 ? lines.slice(1) : lines).filter((line) => line.trim() !== "");
      return isTail ? whole.slice(-TAIL_LINES) : whole;
    } finally {
      await file.close();
    }
  };
}
