/** OR1 creating a rollup, OR2 batches, and OR3 the inbox. */

import { ZERO_HASH } from "../../../../types/ids.ts";
import type { RollupRecord } from "../api.ts";
import { callsRootOf } from "../crypto/calls_root.ts";
import { inboxHashAfter } from "../crypto/inbox_hash.ts";
import { withBound } from "../earlier/bounds.ts";
import { callAt, declaredFuelOf, type InboxEntry, isCallable, isCallFuel, keyEntryOf } from "../wire/entries.ts";
import { BATCH_ENTRIES_MAX, CALL_BYTES, FUEL_BURST_MS, FUEL_PER_SECOND_MIN, fuelDrawnBy, inboxFeeOf, stakeOf } from "../wire/terms.ts";
import { type Context, type Input, nowOf, takeFee } from "./context.ts";

const NOTHING_YET = {
  batches: 0,
  steps: 0,
  timeMs: 0,
  queued: 0,
  queuedHash: ZERO_HASH,
  taken: 0,
  takenHash: ZERO_HASH,
  finalBatches: 0,
  finalSteps: 0,
  finalRoot: ZERO_HASH,
  freedBatches: 0,
  freedInbox: 0,
  claimed: 0,
  confirmed: 0,
  refuted: 0,
  forced: 0,
  exits: 0,
};

/** OR17: hashing one call of a batch. */
const CALL_WORK = 20;

const burstOf = (fuelPerSecond: number): number => (fuelPerSecond * FUEL_BURST_MS) / 1_000;

/** OR2: what the rollup's bucket holds at this dispute time. */
export function fuelAt({ fuel, fuelMs, fuelPerSecond }: RollupRecord, nowMs: number): number {
  const gained = Math.floor((Math.min(nowMs - fuelMs, FUEL_BURST_MS) * fuelPerSecond) / 1_000);
  return Math.min(fuel + gained, burstOf(fuelPerSecond));
}

/** OR3. Entries fall due in their order. */
export const isOverdue = (context: Context, rollup: number, entry: number): boolean =>
  nowOf(context) >= (context.tables.inbox.get({ rollup, entry })?.dueMs ?? Number.POSITIVE_INFINITY);

export function create(context: Context, { fuel, input, ...terms }: Input<"create">) {
  const { tables, parameters, block, emit, changes } = context;
  // The numbers of rollups are never reused, so only admitted deployers may take one (OR16).
  if (changes.admittedDeployers) context.programs.requireDeployer(context.sender.id);
  if (!context.programs.hasCode(terms.code)) return "codeNotFound";
  if (terms.bond < parameters.bondMin || stakeOf(terms.bond) < 2n) return "badTerms";
  if (terms.periodMs < Math.max(1, parameters.periodMsMin) || terms.forceMs < 1) return "badTerms";
  if (terms.fuelPerSecond < FUEL_PER_SECOND_MIN) return "badTerms";
  if (!isCallFuel(fuel)) return "badFuel";
  takeFee(context, parameters.recordFee);
  const [rollup, sender] = [tables.rollups.count + 1, context.sender.id];
  emit.created({ ...terms, rollup, creator: sender });
  const fuels = { queuedFuel: 0n, takenFuel: 0n, fuel: burstOf(terms.fuelPerSecond), fuelMs: nowOf(context) };
  const empty = withBound(context, rollup, { ...terms, ...NOTHING_YET, ...fuels, chainId: context.chainId });
  const record = enqueueWithKey(context, rollup, empty, { sender, asset: 0, amount: 0n, fuel, method: "init", input });
  return append(
    context,
    record,
    { rollup, batch: 0, timeMs: block.timeMs, inbox: record.queued, calls: new Uint8Array() },
    { fuel: 0, isForced: false },
  );
}

export function send(context: Context, { rollup, ...call }: Input<"send">) {
  const { tables, bank } = context;
  const record = tables.rollups.get({ rollup });
  if (record === undefined) return "rollupNotFound";
  if (!isCallFuel(call.fuel)) return "badFuel";
  if (!isCallable(call.method)) return "badMethod";
  const { asset, amount } = call;
  if (amount > 0n && context.changes.paymentsAskedFor && takesNoPayment(context, record.code, call.method)) return "badMethod";
  if (amount > 0n) {
    bank.take({ asset, amount });
    const { held, deposited, exited } = tables.escrows.get({ rollup, asset }) ?? { held: 0n, deposited: 0n, exited: 0n };
    tables.escrows.put({ rollup, asset }, { held: held + amount, deposited: BigInt.asUintN(128, deposited + amount), exited });
  }
  tables.rollups.put({ rollup }, enqueueWithKey(context, rollup, record, { ...call, sender: context.sender.id }));
  return "ok";
}

/** VM25. A call of a method that does not exist fails in the rollup, which refunds it. */
function takesNoPayment({ programs }: Context, code: string, method: string): boolean {
  const program = programs.codeOf(code);
  return program?.methods.includes(method) === true && !program.payable.includes(method);
}

export function post(context: Context, input: Input<"batch">) {
  const { tables, block } = context;
  const { rollup, inbox, calls } = input;
  const record = tables.rollups.get({ rollup });
  if (record === undefined) return "rollupNotFound";
  if (input.batch !== record.batches) return "wrongBatch";
  const count = calls.length / CALL_BYTES;
  if (!Number.isInteger(count) || count + inbox === 0) return "badBatch";
  if (inbox > BATCH_ENTRIES_MAX || record.taken + inbox > record.queued) return "badBatch";
  const isForced = context.sender.id !== record.sequencer;
  if (isForced && (count > 0 || !isOverdue(context, rollup, record.taken))) return "notSequencer";
  if (count > 0 && isOverdue(context, rollup, record.taken + inbox)) return "inboxOverdue";
  const timeMs = isForced ? block.timeMs : input.timeMs;
  if (timeMs < record.timeMs || timeMs > block.timeMs || timeMs < block.timeMs - record.forceMs) return "badTime";
  context.work.charge(CALL_WORK * count);
  const fuels = Array.from({ length: count }, (_, index) => declaredFuelOf(callAt(calls, index)));
  if (!fuels.every(isCallFuel)) return "badFuel";
  return append(context, record, { ...input, timeMs }, { fuel: fuels.reduce((sum, fuel) => sum + fuel, 0), isForced });
}

/** AK13: a rollup cannot ask the kernel, so the sender's present key goes ahead of its entry. Returns the rollup's next record. */
function enqueueWithKey(context: Context, rollup: number, record: RollupRecord, call: InboxEntry): RollupRecord {
  const [{ sender }, key] = [call, context.keyOf(call.sender)];
  return enqueue(context, rollup, key === sender ? record : enqueue(context, rollup, record, keyEntryOf({ sender, key })), call);
}

/** Returns the rollup's next record. */
function enqueue(context: Context, rollup: number, record: RollupRecord, call: InboxEntry): RollupRecord {
  const { tables, parameters, emit } = context;
  // No account can pay a fee that its amount cannot hold.
  const fee = inboxFeeOf(call.fuel, parameters);
  takeFee(context, fee < 2n ** 128n ? fee : 2n ** 128n - 1n);
  const [entry, dueMs, queuedFuel] = [record.queued, nowOf(context) + record.forceMs, record.queuedFuel + BigInt(call.fuel)];
  const queuedHash = inboxHashAfter(record.queuedHash, call);
  tables.inbox.put({ rollup, entry }, { ...call, dueMs, queuedFuel, queuedHash });
  emit.queued({ ...call, rollup, entry, dueMs });
  return { ...record, queued: entry + 1, queuedFuel, queuedHash };
}

/** `fuel` is that of the signed calls. */
function append(
  context: Context,
  record: RollupRecord,
  input: Input<"batch">,
  posted: { readonly fuel: number; readonly isForced: boolean },
) {
  const { tables, emit } = context;
  const { rollup, inbox, calls, timeMs } = input;
  const [taken, nowMs, count] = [record.taken + inbox, nowOf(context), calls.length / CALL_BYTES];
  const last = tables.inbox.get({ rollup, entry: taken - 1 });
  const [takenFuel, takenHash] = [last?.queuedFuel ?? record.takenFuel, last?.queuedHash ?? record.takenHash];
  const fuel = fuelAt(record, nowMs) - fuelDrawnBy(posted.fuel + Number(takenFuel - record.takenFuel), record.fuelPerSecond);
  if (fuel < 0) return "rateExceeded";
  takeFee(context, context.parameters.recordFee);
  const hashes = { callsRoot: callsRootOf(calls), inboxHashBefore: record.takenHash, inboxHashAfter: takenHash };
  const batch = { firstStep: record.steps, firstInbox: record.taken, inbox, calls: count, timeMs, ...hashes };
  tables.batches.put({ rollup, batch: record.batches }, batch);
  const counts = { batches: record.batches + 1, steps: record.steps + inbox + count, forced: record.forced + Number(posted.isForced) };
  tables.rollups.put({ rollup }, { ...record, ...counts, timeMs, taken, takenFuel, takenHash, fuel, fuelMs: nowMs });
  emit.batched({ ...batch, rollup, batch: record.batches, isForced: posted.isForced }, calls);
  return "ok";
}
