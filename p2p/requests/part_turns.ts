/** Serves snapshot parts at one rate shared by all peers, first come first served (E29). A request waits for its turn before anything is
 *  read from disk. */

import { CHUNK_BYTES } from "../../types/sync/chunks.ts";
import { NetworkError } from "../errors.ts";

/** Resolves when it is the turn of `peer`, to how many of these parts it may be sent. Rejects with NetworkError "refused" while too many wait. */
export type AwaitTurn = (peer: string, parts: number) => Promise<number>;

/** A smaller request counts as this many parts, which bounds requests as well as bytes. */
const PARTS_MIN = 4;
/** Up to this much unused time can be made up for later, since a reader is not always on time for its turn. */
const SAVED_MS_MAX = 250;
/** Whatever others request, the last in the queue is served within four seconds, before its request counts as late. */
const TURN_MS_MAX = 500;
const READERS_MAX = 4;
const WAITING_PER_READER_MAX = 2;

/** A validator serves at its full rate while it is busy for at most this share of the time. */
const CALM_SHARE = 0.2;
/** From this share of busy time on, it serves at `BUSY_RATE` × its full rate. */
const BUSY_SHARE = 0.4;
/** Above zero, because a chain under full load must still be able to replace a validator. */
const BUSY_RATE = 1 / 8;

/** Finality comes first: the busier a validator is, the lower its serving rate. */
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
    const partMs = (CHUNK_BYTES * 1_000) / options.bytesPerSecond();
    const granted = Math.min(parts, Math.max(PARTS_MIN, Math.floor(TURN_MS_MAX / partMs)));
    freeFromMs = turnMs + Math.max(granted, PARTS_MIN) * partMs;
    waiting.push(peer);
    await options.sleep(Math.max(0, turnMs - nowMs));
    waiting.splice(waiting.indexOf(peer), 1);
    return granted;
  };
}
