/** OR6 claims and their confirmation, and OR10 the freeing of records that no claim can need. */

import type { RollupRecord } from "../api.ts";
import { type Context, entriesFrom, type Input, nowOf, payStake, takeStake } from "./context.ts";

/** In one block, of all rollups together. */
const FREED_RECORDS_MAX = 2_048;
/** OR17: for freeing one record, and for each turn of a rollup. */
const [RECORD_WORK, TURN_WORK] = [16, 64];

export function claim(context: Context, { rollup, batches, root }: Input<"claim">) {
  const { tables, emit } = context;
  const record = tables.rollups.get({ rollup });
  if (record === undefined) return "rollupNotFound";
  if (batches <= record.finalBatches || batches > record.batches) return "badClaim";
  takeStake(context, record.bond);
  const steps = tables.batches.get({ rollup, batch: batches })?.firstStep ?? record.steps;
  const key = { rollup, claim: record.claimed + 1 };
  const made = { claimant: context.sender.id, batches, steps, root, endsMs: nowOf(context) + record.periodMs };
  const from = { fromBatches: record.finalBatches, fromSteps: record.finalSteps, fromRoot: record.finalRoot };
  tables.claims.put(key, { ...made, ...from, disputes: 0 });
  tables.rollups.put({ rollup }, { ...record, claimed: key.claim });
  emit.claimed({ ...key, ...made });
  return "ok";
}

export function confirm(context: Context, key: Input<"confirm">) {
  const { tables, emit } = context;
  const { rollup } = key;
  const [record, open] = [tables.rollups.get({ rollup }), tables.claims.get(key)];
  if (record === undefined || open === undefined) return "claimNotFound";
  if (nowOf(context) < open.endsMs || open.disputes > 0) return "claimPending";
  const isFinal = open.batches > record.finalBatches;
  const final = isFinal ? { finalBatches: open.batches, finalSteps: open.steps, finalRoot: open.root } : {};
  removeClaim(context, key, { ...record, ...final, confirmed: record.confirmed + 1 });
  payStake(context, open.claimant, record.bond);
  emit.confirmed({ ...open, ...key, isFinal });
  return "ok";
}

/** `record` is the rollup's next one. */
export function removeClaim({ tables }: Context, key: Input<"confirm">, record: RollupRecord): void {
  tables.claims.delete(key);
  tables.rollups.put({ rollup: key.rollup }, record);
  tables.freeing.put({ rollup: key.rollup }, { isDue: true });
}

/** OR10. The oldest open claim begins lowest, since the final root never goes back. */
export function freeRecords({ tables, work }: Context): void {
  let left = FREED_RECORDS_MAX;
  const takeTurn = (charged: number): boolean => {
    if (left === 0 || !work.canStep) return false;
    work.charge(charged);
    left--;
    return true;
  };
  while (tables.freeing.count > 0 && takeTurn(TURN_WORK)) {
    const key = tables.freeing.list({ limit: 1 }).entries[0]?.key;
    const record = key && tables.rollups.get(key);
    if (key === undefined || record === undefined) return;
    const batches = entriesFrom(tables.claims, { ...key, claim: 0 }, 1)[0]?.value.fromBatches ?? record.finalBatches;
    const entries = tables.batches.get({ ...key, batch: batches })?.firstInbox ?? record.taken;
    let { freedBatches, freedInbox } = record;
    while (freedBatches < batches && takeTurn(RECORD_WORK)) tables.batches.delete({ ...key, batch: freedBatches++ });
    while (freedInbox < entries && takeTurn(RECORD_WORK)) tables.inbox.delete({ ...key, entry: freedInbox++ });
    tables.rollups.put(key, { ...record, freedBatches, freedInbox });
    if (freedBatches === batches && freedInbox === entries) tables.freeing.delete(key);
  }
}
