/** Merges the durable data of all steps of one turn into the single write that their effects wait for (R9). */

import type { Durable } from "../../engine/replica/interface.ts";
import type { SafetyRecord } from "../../types/votes/safety_record.ts";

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
    shares: parts.flatMap((part) => part.shares),
    ...(stop === undefined ? {} : { stop }),
    ...(boundaries.length === 0 ? {} : { boundaries }),
    ...(beaten.length === 0 ? {} : { beaten }),
  };
}
