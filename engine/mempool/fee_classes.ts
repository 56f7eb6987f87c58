/** Eviction from a full mempool (M5). Pending transactions are grouped into fee classes by promised fee, and within a class by sender.
 *  Any transaction of a cheaper class can be evicted, starting with the heaviest sender's newest. Within the new transaction's own class
 *  only the heaviest sender is evicted from, and only while the new one's sender stays lighter. So a slot changes hands at most once per
 *  class, and the two rules cannot be played against each other.
 *
 *  A class is a power of two of the fee that the sender has shown it can pay. An entry's *weight* is its size in units of 256 bytes, and a
 *  *lane* is one sender's entries in one class. */

import { assert } from "../../types/assert.ts";
import { createSenderHeap, type PoolEntry, type SenderHeap, type SenderLane } from "./sender_heap.ts";

export interface Newcomer {
  readonly sender: string;
  readonly feeClass: number;
  readonly weight: number;
}

/** How far the pool would exceed its limits with the new transaction. At least one value is positive. */
export interface Excess {
  readonly count: number;
  readonly bytes: number;
}

export interface FeeClasses {
  /** Inserts the entry as its sender's newest. */
  insert(entry: PoolEntry, feeClass: number): void;
  remove(entry: PoolEntry): void;
  /** The entries to evict so that the new transaction fits; undefined if it may not evict enough. Changes nothing. */
  planEvictions(newcomer: Newcomer, excess: Excess): readonly PoolEntry[] | undefined;
}

interface FeeClass {
  readonly heap: SenderHeap;
  readonly lanes: Map<string, SenderLane>;
}

export function createFeeClasses(): FeeClasses {
  /** Only non-empty classes. */
  const classes = new Map<number, FeeClass>();

  function laneOf({ transaction: { sender }, firstArrival }: PoolEntry, feeClass: number): SenderLane {
    if (!classes.has(feeClass)) classes.set(feeClass, { heap: createSenderHeap(), lanes: new Map() });
    const { heap, lanes } = classes.get(feeClass) as FeeClass;
    const known = lanes.get(sender);
    if (known !== undefined) return known;
    const lane: SenderLane = { sender, feeClass, sequence: firstArrival, newest: undefined, weight: 0, position: 0 };
    lanes.set(sender, lane);
    heap.insert(lane);
    return lane;
  }

  function planEvictions({ sender, feeClass, weight }: Newcomer, excess: Excess): readonly PoolEntry[] | undefined {
    const evictions: PoolEntry[] = [];
    let { count, bytes } = excess;
    /** Returns whether there is enough space now. */
    function evict(entry: PoolEntry): boolean {
      evictions.push(entry);
      count--;
      bytes -= entry.transaction.bytes.length;
      return count <= 0 && bytes <= 0;
    }

    const cheaper = [...classes.keys()].filter((each) => each < feeClass).sort((left, right) => left - right);
    for (const each of cheaper) {
      for (const lane of (classes.get(each) as FeeClass).heap.byWeight()) {
        if (lane.sender === sender) continue;
        for (let entry = lane.newest; entry !== undefined; entry = entry.older) if (evict(entry)) return evictions;
      }
    }
    const own = classes.get(feeClass);
    const victim = own?.heap.heaviest;
    if (own === undefined || victim === undefined || victim.sender === sender) return undefined;
    const newcomerWeight = (own.lanes.get(sender)?.weight ?? 0) + weight;
    let victimWeight = victim.weight;
    for (let entry = victim.newest; entry !== undefined; entry = entry.older) {
      victimWeight -= entry.weight;
      if (victimWeight < newcomerWeight) return undefined;
      if (evict(entry)) return evictions;
    }
    return undefined;
  }

  return {
    insert(entry, feeClass) {
      const lane = laneOf(entry, feeClass);
      entry.lane = lane;
      entry.older = lane.newest;
      entry.newer = undefined;
      if (lane.newest !== undefined) lane.newest.newer = entry;
      lane.newest = entry;
      lane.weight += entry.weight;
      classes.get(feeClass)?.heap.update(lane);
    },
    remove(entry) {
      const { lane } = entry;
      assert(lane !== undefined, "what is removed stands in a fee class");
      const feeClass = classes.get(lane.feeClass);
      assert(feeClass !== undefined, "a class is held while it holds something");
      if (entry.older !== undefined) entry.older.newer = entry.newer;
      else if (entry.newer !== undefined) lane.sequence = entry.newer.firstArrival;
      if (entry.newer === undefined) lane.newest = entry.older;
      else entry.newer.older = entry.older;
      entry.lane = undefined;
      lane.weight -= entry.weight;
      if (lane.newest !== undefined) return feeClass.heap.update(lane);
      feeClass.heap.remove(lane);
      feeClass.lanes.delete(lane.sender);
      if (feeClass.lanes.size === 0) classes.delete(lane.feeClass);
    },
    planEvictions,
  };
}
