/** CL75: the clients that wait for a barrier of the replica. */

import { randomInt } from "node:crypto";
import type { BarrierEnded } from "../../engine/replica/barriers/interface.ts";
import type { BarrierOutcome } from "../../types/rpc/barrier.ts";
import type { InputQueue } from "./input_queue.ts";

export interface Barriers {
  /** Resolves within `waitMs`, and never rejects. */
  readonly wait: (waitMs?: number) => Promise<BarrierOutcome>;
  noteEnded(ended: BarrierEnded): void;
  /** Ends all waits, also later ones. */
  stop(): void;
}

/** Above the default heartbeat, which a barrier awaits if a quorum needs a validator whose last vote made no block final. */
const WAIT_MS = 2_000;
/** A barrier awaits the round under way and then its own, and with an encrypted mempool also the decryption of the last block. */
const WAIT_ROUND_TRIPS = 4;

export function createBarriers(inputs: Pick<InputQueue, "submit">, distance: { readonly roundTripMs: number }): Barriers {
  /** By ascending id. */
  const waiting = new Map<number, (outcome: BarrierOutcome) => void>();
  // A peer may still hold a response for our last process, and sends it on the new link.
  let lastId = randomInt(2 ** 47);
  let isStopped = false;

  return {
    wait: (waitMs = WAIT_MS + WAIT_ROUND_TRIPS * distance.roundTripMs) =>
      new Promise((resolve) => {
        if (isStopped) return resolve("noQuorum");
        const id = ++lastId;
        const timer = setTimeout(finish, waitMs, "noQuorum");
        function finish(outcome: BarrierOutcome): void {
          clearTimeout(timer);
          waiting.delete(id);
          resolve(outcome);
        }
        waiting.set(id, finish);
        inputs.submit({ type: "barrier", id });
      }),
    noteEnded(ended) {
      for (const [id, finish] of waiting) if (id <= ended.id) finish(ended.height ?? "notOffered");
    },
    stop() {
      isStopped = true;
      for (const finish of waiting.values()) finish("noQuorum");
    },
  };
}
