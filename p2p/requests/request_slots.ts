/** Bounds the responses in flight in one direction. VC1: beside the slots that all peers share, each validator has one of its own, for
 *  which only its own requests wait, in order. */

import type { ValidatorIndex } from "../../types/ids.ts";

export interface Slot {
  /** Resolves when the request's turn has come; undefined if it need not wait. */
  readonly turn: Promise<void> | undefined;
  /** Call it once, also if the turn never came. */
  release(): void;
}

export interface RequestSlots {
  /** A shared slot, or else the validator's own. Undefined if the request must be refused. */
  take(validator: ValidatorIndex | undefined): Slot | undefined;
  takeOwn(validator: ValidatorIndex): Slot | undefined;
}

export function createRequestSlots(limits: { readonly sharedMax: number; readonly queuedMax: number }): RequestSlots {
  /** The first of each queue holds the slot. Keyed by validator, so that reconnecting gains nothing. */
  const queues = new Map<ValidatorIndex, (() => void)[]>();
  let sharedCount = 0;

  function takeOwn(validator: ValidatorIndex): Slot | undefined {
    const queue = queues.get(validator) ?? [];
    if (queue.length >= limits.queuedMax) return undefined;
    const { promise, resolve } = Promise.withResolvers<void>();
    queue.push(resolve);
    queues.set(validator, queue);
    return {
      turn: queue.length === 1 ? undefined : promise,
      release() {
        queue.splice(queue.indexOf(resolve), 1);
        if (queue.length === 0) queues.delete(validator);
        queue[0]?.();
      },
    };
  }

  return {
    takeOwn,
    take(validator) {
      if (sharedCount >= limits.sharedMax) return validator === undefined ? undefined : takeOwn(validator);
      sharedCount++;
      return { turn: undefined, release: () => void sharedCount-- };
    },
  };
}
