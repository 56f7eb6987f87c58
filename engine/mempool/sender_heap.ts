/** Finds the sender that holds most of a fee class, from which a full mempool evicts first. A binary max-heap that tracks each sender's
 *  position, so lookup is O(1) and every change O(log senders). Ties go to the sender with the oldest transaction, so the order depends
 *  only on the pool's contents, and not on the heap's history. */

import type { ParsedTransaction } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";

/** One pending transaction: a node of the arrival list and of its lane's list. */
export interface PoolEntry {
  readonly transaction: ParsedTransaction;
  /** Its size, in units of 256 bytes. */
  readonly weight: number;
  /** How many transactions the pool had taken before it. */
  readonly arrival: number;
  /** Its `arrival` when it first began to wait, here or in a batch. Moving it between the pools does not change this (M13). */
  readonly firstArrival: number;
  /** What its sender has promised to pay for it (M6). */
  promised: bigint;
  /** Set while the entry is in a fee class. */
  lane: SenderLane | undefined;
  previous: PoolEntry | undefined;
  next: PoolEntry | undefined;
  /** Neighbours within the lane, by arrival. */
  older: PoolEntry | undefined;
  newer: PoolEntry | undefined;
}

/** One sender's pending transactions in one fee class. */
export interface SenderLane {
  readonly sender: string;
  readonly feeClass: number;
  /** The first arrival of its oldest entry; breaks ties. */
  sequence: number;
  newest: PoolEntry | undefined;
  weight: number;
  position: number;
}

export interface SenderHeap {
  readonly heaviest: SenderLane | undefined;
  /** The heaviest first. It visits only what is read. */
  byWeight(): Iterable<SenderLane>;
  insert(lane: SenderLane): void;
  remove(lane: SenderLane): void;
  /** Call after `lane.weight` changed. */
  update(lane: SenderLane): void;
}

function isHeavier(left: SenderLane, right: SenderLane): boolean {
  return left.weight !== right.weight ? left.weight > right.weight : left.sequence < right.sequence;
}

export function createSenderHeap(): SenderHeap {
  const lanes: SenderLane[] = [];

  function place(lane: SenderLane, position: number): void {
    lanes[position] = lane;
    lane.position = position;
  }

  function rise(lane: SenderLane): void {
    let position = lane.position;
    while (position > 0) {
      const parent = lanes[(position - 1) >> 1] as SenderLane;
      if (!isHeavier(lane, parent)) break;
      place(parent, position);
      position = (position - 1) >> 1;
    }
    place(lane, position);
  }

  function sink(lane: SenderLane): void {
    let position = lane.position;
    for (let child = 2 * position + 1; child < lanes.length; child = 2 * position + 1) {
      let heavier = lanes[child] as SenderLane;
      const sibling = lanes[child + 1];
      if (sibling !== undefined && isHeavier(sibling, heavier)) {
        heavier = sibling;
        child++;
      }
      if (!isHeavier(heavier, lane)) break;
      place(heavier, position);
      position = child;
    }
    place(lane, position);
  }

  return {
    get heaviest() {
      return lanes[0];
    },
    *byWeight() {
      // The children of those that were read, the heaviest last.
      const next = lanes.slice(0, 1);
      for (let lane = next.pop(); lane !== undefined; lane = next.pop()) {
        yield lane;
        for (const child of lanes.slice(2 * lane.position + 1, 2 * lane.position + 3))
          next.splice(next.findLastIndex((other) => isHeavier(child, other)) + 1, 0, child);
      }
    },
    insert(lane) {
      place(lane, lanes.length);
      rise(lane);
    },
    update(lane) {
      rise(lane);
      sink(lane);
    },
    remove(lane) {
      assert(lanes[lane.position] === lane, "a lane is removed from the heap that holds it");
      const last = lanes.pop() as SenderLane;
      if (last === lane) return;
      place(last, lane.position);
      rise(last);
      sink(last);
    },
  };
}
