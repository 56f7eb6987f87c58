/** E29: parts of snapshots go out at one rate for all who ask, first come first served. A request waits for its turn before anything is read for it. */

import { PIECE_BYTES } from "../../types/sync/pieces.ts";
import { NetworkError } from "../errors.ts";

/** Resolves when it is the turn of `peer`, to how many of these parts it may be sent. Rejects with NetworkError "refused" while too many wait. */
export type AwaitTurn = (peer: string, parts: number) => Promise<number>;

/** Small requests count as so many, which bounds requests as well as bytes. */
const PARTS_MIN = 4;
/** What was not asked for within so long can be made up for: a reader is not always on time for its turn. */
const SAVED_MS_MAX = 250;
/** Whatever the others ask for, the last who waits is served within four seconds, before its request is late. */
const TURN_MS_MAX = 500;
const READERS_MAX = 4;
const WAITING_PER_READER_MAX = 2;

/** Shares of the time: up to the first a validator serves at its whole rate, from the second on at `BUSY_RATE` of it. */
const [CALM_SHARE, BUSY_SHARE] = [0.2, 0.4];
/** Not nothing: a chain under full load has to be able to replace a validator. */
const BUSY_RATE = 1 / 8;

/** Finality comes first: of its rate a validator gives less, the busier it is. */
export function rateWhenBusy(bytesPerSecond: number, busyShare: number): number {
  const room = Math.min(1, Math.max(0, (BUSY_SHARE - busyShare) / (BUSY_SHARE - CALM_SHARE)));
  return bytesPerSecond * BUSY_RATE ** (1 - room);
}

export function createPartTurns(options: {
  readonly bytesPerSecond: () => number;
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}): AwaitTurn {
  const waiting: string[] = [];
  let freeFromMs = Number.NEGATIVE_INFINITY;
  return async (peer, parts) => {
    const own = waiting.filter((each) => each === peer).length;
    if (own >= WAITING_PER_READER_MAX || new Set([...waiting, peer]).size > READERS_MAX) {
      throw new NetworkError({ code: "refused", detail: "too many wait for parts of a snapshot", cause: undefined });
    }
    const nowMs = options.nowMs();
    const turnMs = Math.max(nowMs - SAVED_MS_MAX, freeFromMs);
    const partMs = (PIECE_BYTES * 1_000) / options.bytesPerSecond();
    const granted = Math.min(parts, Math.max(PARTS_MIN, Math.floor(TURN_MS_MAX / partMs)));
    freeFromMs = turnMs + Math.max(granted, PARTS_MIN) * partMs;
    waiting.push(peer);
    await options.sleep(Math.max(0, turnMs - nowMs));
    waiting.splice(waiting.indexOf(peer), 1);
    return granted;
  };
}
