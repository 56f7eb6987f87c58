/** Merges the durable data of all steps of one turn into the single write that their effects wait for (R9). */

import type { Durable, ReplicaEffect, Step } from "../../engine/replica/interface.ts";
import type { SafetyRecord } from "../../types/votes/safety_record.ts";

/** EL6: a node that is further behind cannot vote for new blocks, so its write may wait for more results, for so long. */
const BEHIND_BLOCKS_MAX = 8;
export const DELAY_MS_MAX = 50;

/** The steps since the last write. */
export class DurableBatch {
  readonly #durables: Durable[] = [];
  readonly #effects: ReplicaEffect[] = [];
  #blocksBehind = 0;
  #dueMs: number | undefined;

  get isEmpty(): boolean {
    return this.#durables.length === 0;
  }

  /** Returns the effects that wait for no write. */
  add({ durable, effects, blocksBehind = 0 }: Step): readonly ReplicaEffect[] {
    this.#blocksBehind = blocksBehind;
    if (durable !== undefined) this.#durables.push(durable);
    if (this.isEmpty) return effects;
    this.#effects.push(...effects);
    return [];
  }

  /** EL6: whether the write should wait for more steps. If so, ask again after them, and after `DELAY_MS_MAX` at the latest. */
  shouldWait(nowMs: number): boolean {
    if (this.isEmpty || this.#blocksBehind === 0) return false;
    if (this.#blocksBehind > BEHIND_BLOCKS_MAX) this.#dueMs ??= nowMs + DELAY_MS_MAX;
    return nowMs < (this.#dueMs ?? nowMs);
  }

  take(): Step {
    this.#dueMs = undefined;
    return { durable: mergeDurable(this.#durables.splice(0)), effects: this.#effects.splice(0) };
  }
}

/** Merges in order. Of several records for one (epoch, view) only the last is kept, since it includes the earlier ones. */
export function mergeDurable(parts: readonly Durable[]): Durable | undefined {
  const [first] = parts;
  if (first === undefined || parts.length === 1) return first;
  const records = new Map<string, SafetyRecord>();
  for (const part of parts) {
    for (const record of part.records) records.set(`${record.epoch}/${record.view}`, record);
  }
  const stop = parts.findLast((part) => part.stop !== undefined)?.stop;
  const boundaries = parts.flatMap((part) => part.boundaries ?? []);
  const beaten = parts.flatMap((part) => part.beaten ?? []);
  return {
    records: [...records.values()],
    blocks: parts.flatMap((part) => part.blocks),
    finality: parts.flatMap((part) => part.finality),
    operations: parts.flatMap((part) => part.operations),
    evidence: parts.flatMap((part) => part.evidence),
    ...(stop === undefined ? {} : { stop }),
    ...(boundaries.length === 0 ? {} : { boundaries }),
    ...(beaten.length === 0 ? {} : { beaten }),
  };
}
