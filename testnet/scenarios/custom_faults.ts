/** CF41 Calls `begin` and `end` of a user's own faults. Each `begin` that has returned gets its `end`, however the run ends. */

import { createStream } from "../../chaos/trace/streams.ts";
import { escapeControls, messageOf } from "../../command/failure.ts";
import type { CustomFault, CustomFaultContext } from "../faults/definition.ts";
import type { CustomCommand } from "../faults/kinds/kind.ts";
import { untilAborted } from "./waiting.ts";

export type CustomFaults = Readonly<Record<string, CustomFault>>;

export interface CustomFaultRunner {
  /** Rejects if the user's function throws or takes too long. */
  perform(command: CustomCommand, onEffects: (count: number) => void): Promise<void>;
  /** Ends the faults that are still in force, and lets no more begin. Resolves with the messages of those that failed to end. */
  close(): Promise<readonly string[]>;
}

const CALL_MS_MAX = 60_000;

export function createCustomFaultRunner(faults: CustomFaults, seed: number): CustomFaultRunner {
  /** By slot. Each calls its fault's `end` at most once. */
  const endings = new Map<string, () => Promise<void>>();
  let isClosed = false;

  async function begin({ name, slot }: CustomCommand, onEffects: (count: number) => void): Promise<void> {
    const fault = faults[name] as CustomFault;
    const countEffect = (count = 1): void => {
      if (!Number.isSafeInteger(count) || count < 0) throw new RangeError(`countEffect takes a whole number from 0, not ${String(count)}`);
      onEffects(count);
    };
    const context = { countEffect, random: createStream(seed, `custom ${slot}`) };
    const begun = call(`begin of the fault ${name}`, (signal) => fault.begin({ ...context, signal }));
    const end = (value: unknown) => call(`end of the fault ${name}`, (signal) => fault.end({ ...context, signal }, value));
    let ended: Promise<unknown> | undefined;
    endings.set(slot, async () => {
      // This function's caller reports a failure of `begin`.
      ended ??= begun.then(end, () => undefined);
      await ended.finally(() => endings.delete(slot));
    });
    await begun;
  }

  return {
    async perform(command, onEffects) {
      if (command.edge === "end") await endings.get(command.slot)?.();
      else if (!isClosed) await begin(command, onEffects);
    },
    async close() {
      isClosed = true;
      const results = await Promise.allSettled([...endings.values()].map((end) => end()));
      return results.flatMap((result) => (result.status === "rejected" ? messageOf(result.reason) : []));
    },
  };
}

async function call(what: string, act: (signal: CustomFaultContext["signal"]) => unknown): Promise<unknown> {
  // The signal must not abort once the call has returned, or it would end what `begin` has started with it.
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), CALL_MS_MAX);
  const { signal } = timeout;
  try {
    return await untilAborted((async () => act(signal))(), signal);
  } catch (cause) {
    const how = signal.aborted ? `did not return within ${CALL_MS_MAX / 1_000} s` : `threw: ${escapeControls(messageOf(cause))}`;
    throw new Error(`${what} ${how}`, { cause });
  } finally {
    clearTimeout(timer);
  }
}
