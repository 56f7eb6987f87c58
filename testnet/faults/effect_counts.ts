/** CF1 A node counts the effects of the faults that it applies itself. Each count is a file in its directory, written at each effect, so
 *  a kill loses none. */

import { closeSync, constants, existsSync, mkdirSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { CountingFeed, FaultFeed } from "./in_force.ts";

/** The id of a fault in force, or a kind of a builder's bids. */
export type CountName = number | "bids" | "unheldBids";

export interface EffectCounter {
  count(name: CountName, more?: number): void;
  /** Closes the files. The next effect opens its file again. */
  close(): void;
}

const FOLDER = "effects";

/** `directory` is the node's own. A count goes on from what the node's earlier processes left. */
export function createEffectCounter(directory: string): EffectCounter {
  const open = new Map<CountName, { readonly file: number; count: number }>();
  function openCount(name: CountName) {
    mkdirSync(join(directory, FOLDER), { recursive: true, mode: 0o700 });
    const count = readEffectCount(directory, name);
    return { count, file: openSync(join(directory, FOLDER, String(name)), constants.O_WRONLY | constants.O_CREAT, 0o600) };
  }
  return {
    count(name, more = 1) {
      const own = open.get(name) ?? openCount(name);
      open.set(name, own);
      own.count += more;
      // A count never gets shorter, so one write replaces it. Deno ignores the position of a string, so these are bytes.
      const digits = new TextEncoder().encode(String(own.count));
      writeSync(own.file, digits, 0, digits.length, 0);
    },
    close() {
      for (const { file } of open.values()) closeSync(file);
      open.clear();
    },
  };
}

export function withEffectCounts(feed: FaultFeed, directory: string): CountingFeed {
  const counter = createEffectCounter(directory);
  feed.follow(counter.close);
  return { follow: (onFaults) => feed.follow(onFaults), countEffect: counter.count };
}

export function readEffectCount(directory: string, name: CountName): number {
  const path = join(directory, FOLDER, String(name));
  return existsSync(path) ? Number(readFileSync(path, "utf8")) : 0;
}
