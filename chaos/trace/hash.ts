/** The trace hash folds every trace event of a run, in order, into 128 bits, so runs with equal hashes behaved the same. It follows the
 *  structure of the data, so a new trace event or field counts without a change here. It is the same on every runtime, and is not a
 *  cryptographic hash. */

import type { TraceEvent } from "./events.ts";
import { Fold } from "./fold.ts";

export interface TraceHash {
  observe(event: TraceEvent): void;
  /** 32 hex digits over all trace events so far. */
  readonly digest: string;
  /** Trace events so far. */
  readonly count: number;
}

export function createTraceHash(): TraceHash {
  const fold = new Fold();
  /** A broadcast is sent and delivered many times, so each message is folded once. */
  const messages = new WeakMap<object, readonly number[]>();
  let count = 0;

  function foldMessage(message: object): void {
    let words = messages.get(message);
    if (words === undefined) {
      const own = new Fold();
      foldValue(own, message, Object.keys);
      words = own.state();
      messages.set(message, words);
    }
    for (const word of words) fold.word(word);
  }

  return {
    observe(event) {
      count++;
      // SC8: a fault's keys come in the order of the user's file, which must not count. Sorting all keys would be slow.
      const keysOf = event.type === "fault" ? sortedKeysOf : Object.keys;
      for (const key of keysOf(event)) {
        const value = event[key as keyof TraceEvent] as unknown;
        if (key === "message") foldMessage(value as object);
        // The text of an error differs between runtimes.
        else if (key !== "error") foldValue(fold, value, keysOf);
      }
    },
    get digest() {
      return fold.digest();
    },
    get count() {
      return count;
    },
  };
}

const sortedKeysOf = (value: object): string[] => Object.keys(value).sort();

/** A list folds the same whether it is an array or a column. Fields count by position, so renaming one changes no hash. */
function foldValue(fold: Fold, value: unknown, keysOf: (value: object) => string[]): void {
  if (typeof value === "number") return fold.number(value);
  if (typeof value !== "object" || value === null) return fold.text(String(value));
  if (value instanceof Uint8Array) return fold.bytes(value);
  let count = 0;
  if (Symbol.iterator in value) {
    for (const item of value as Iterable<unknown>) {
      foldValue(fold, item, keysOf);
      count++;
    }
  } else {
    for (const key of keysOf(value)) {
      const item = value[key as keyof typeof value] as unknown;
      if (item === undefined) continue;
      foldValue(fold, item, keysOf);
      count++;
    }
  }
  fold.word(count);
}
