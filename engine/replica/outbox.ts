/** Collects what one step of the replica produces: durable writes and effects, each in order.
 *  R9: the driver writes the durable part before it performs any effect of the step, so a vote's record, its block and the
 *  CC that prunes it need only be in the same outbox as the effect that depends on them. */

import type { Durable, ReplicaEffect, Step } from "./interface.ts";

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] extends readonly (infer Item)[] ? Item[] : T[Key] };

export interface Outbox {
  readonly durable: Mutable<Durable>;
  readonly effects: ReplicaEffect[];
  /** So many of the first effects name connection ids already. The rest name validators by their index in the current epoch. */
  mappedCount: number;
  /** KG10: the cost of the DKG's work in this step. */
  keygenPoints: number;
}

export function createOutbox(): Outbox {
  return {
    durable: { records: [], blocks: [], finality: [], operations: [], evidence: [] },
    effects: [],
    mappedCount: 0,
    keygenPoints: 0,
  };
}

export function toStep({ durable, effects }: Outbox): Step {
  return { durable: isEmpty(durable) ? undefined : durable, effects };
}

function isEmpty({ records, blocks, finality, operations, evidence, stop, boundaries, beaten }: Durable): boolean {
  const count = records.length + blocks.length + finality.length + operations.length + evidence.length;
  return count + (boundaries?.length ?? 0) + (beaten?.length ?? 0) === 0 && stop === undefined;
}
