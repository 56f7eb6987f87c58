/** Admission of plain transactions that come together, from another validator or from our own clients. They are read in place and become
 *  rows. The driver has checked their signatures, or knows them to be valid. What no batch takes goes to admission.ts (SP2, SP5). */

import type { ParsedTransaction, Refusal } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { pickFrom } from "../../types/transactions/batch.ts";
import { createPlainFields } from "../../types/transactions/plain.ts";
import { PRIORITY_BATCH_MAX } from "../../types/transactions/priority.ts";
import type { BatchAuthor, OfferedBatch } from "../mempool/batch_pool.ts";
import type { Batch, Row, RowFields } from "../mempool/batch_rows.ts";
import type { Precheck } from "../mempool/precheck.ts";
import type { PrecheckInput } from "../mempool/precheck_cache.ts";
import { POOL_REFUSALS } from "../mempool/refusals.ts";
import { senderNameAt } from "../mempool/sender_names.ts";
import { ALREADY_FINAL, admit } from "./admission.ts";
import { offerRowsToBodies, offerToBodies } from "./blocks/body_flow.ts";
import { drainFinalQueue } from "./blocks/final_flow.ts";
import { armTimer, type Context } from "./context.ts";
import { noteAttested } from "./epochs/attested.ts";
import type { ReplicaInput } from "./interface.ts";
import { keepOwnRowsWithin } from "./own_rows.ts";
import { priorityRowsOf } from "./priority_flow.ts";

type BatchInput = Extract<ReplicaInput, { type: "batch" }>;

/** A batch on its way into the pools. */
interface Arrival {
  readonly input: BatchInput;
  readonly author: BatchAuthor | undefined;
  /** By position: what goes to the open pool. */
  readonly objects: Map<number, ParsedTransaction>;
  readonly refusals: Map<number, Refusal>;
}

/** The rows that a batch has got, with the position and the part of the ring of each. */
interface Held {
  readonly rows: Row[];
  readonly positions: number[];
  readonly batches: Batch[];
}

export function acceptBatch(context: Context, input: BatchInput): void {
  const { transactions, hashes, attestedIn } = input;
  const { batches } = context;
  const { rows } = batches;
  if (attestedIn !== undefined && !noteAttested(context, attestedIn)) return;
  const author = authorOf(context, input);
  const arrival: Arrival = { input, author, objects: new Map(), refusals: new Map() };
  const held: Held = { rows: [], positions: [], batches: [] };
  const inputs: PrecheckInput[] = [];
  function onHeld(position: number, row: Row): void {
    held.rows.push(row);
    held.positions.push(position);
    held.batches.push(rows.batchOf(row));
    const sender = rows.senderOf(row);
    if (sender !== "") inputs.push({ bytes: transactions[position] as Uint8Array, sender, nonce: rows.nonceOf(row) });
  }
  const left = author === undefined ? transactions.keys() : batches.hold(author, offerOf(context, input), context.nowMs, onHeld);
  assert(inputs.length === 0 || inputs.length === held.rows.length, "all plain transactions of an application have senders, or none");
  // No vote waits for a precheck (M10).
  offerRowsToBodies(context, hashes);
  for (const position of left) parseAlone(context, arrival, position);
  const source = author ?? "relayed";
  const claims = attestedIn === undefined && transactions.length <= PRIORITY_BATCH_MAX ? "all" : "none";
  context.prechecks.ask(inputs, { claims, source }, (prechecks) => {
    admitRows(context, arrival, held, prechecks);
    // The open pool outlasts the epoch and evicts for higher fees, so it gets only what we have checked (SP11).
    if (attestedIn === undefined) context.entrance.enter([...arrival.objects.values()], source, () => admitObjects(context, arrival));
  });
  // The batch may complete a final block. What is reported as admitted after that would count as waiting for ever (W3).
  drainFinalQueue(context);
}

/** `prechecks` is empty for rows without senders, and undefined if the author has too much waiting for the ledger. */
function admitRows(context: Context, { objects }: Arrival, held: Held, prechecks: readonly Precheck[] | undefined): void {
  const { batches, backlog } = context;
  const { rows } = batches;
  const payable: Row[] = [];
  const hasClaims: boolean[] = [];
  const belowPrices = new Set<Row>();
  // The row may have been executed or evicted since.
  const isHeld = (row: Row, index: number): boolean => rows.isHeld(row) && rows.batchOf(row) === held.batches[index];
  held.rows.forEach((row, index) => {
    if (!isHeld(row, index)) return;
    const precheck = prechecks?.[index];
    if (precheck !== undefined) rows.prechecks.set(row, precheck);
    if (prechecks === undefined || precheck?.refusals?.ordered !== undefined) {
      rows.retire(row);
      return;
    }
    // With priority it need offer only the floors, which the open pool decides (FE6).
    if (precheck?.refusals !== undefined) belowPrices.add(row);
    payable.push(row);
    if (precheck !== undefined) hasClaims.push(precheck.claims !== undefined);
  });
  const urgent = priorityRowsOf(context, payable, hasClaims);
  const ordinary = urgent.size + belowPrices.size === 0 ? payable : payable.filter((row) => !urgent.has(row) && !belowPrices.has(row));
  const left = batches.admit(ordinary);
  if (rows.hasSenders && backlog.isAlert) for (const row of ordinary) if (rows.isWaiting(row)) backlog.noteArrival(row, { isOwn: false });
  keepOwnRowsWithin(context, 0);
  if (held.batches.some(({ holders }) => holders.length > 0)) context.blocks.work.noteWaiting(ordinary);
  if (left.length === 0 && ordinary === payable) return;
  held.rows.forEach((row, index) => {
    if (!isHeld(row, index)) return;
    const transaction = rows.moveOut(row);
    const precheck = prechecks?.[index];
    if (precheck !== undefined) context.prechecks.set(transaction, precheck);
    objects.set(held.positions[index] as number, transaction);
  });
}

function admitObjects(context: Context, { input, author, objects, refusals }: Arrival): void {
  const { source, transactions, hashes } = input;
  for (const [position, transaction] of [...objects].sort(([first], [second]) => first - second)) {
    const refusal = admit(context, transaction, source.type === "client" ? "self" : author);
    if (refusal === undefined) context.blocks.work.noteWaiting([transaction]);
    if (refusal !== undefined) refusals.set(position, refusal);
    else if (source.type === "client") context.republisher.note(transaction.hash, context.nowMs);
    else if (typeof author === "number" && !context.urgent.has(transaction.hash)) context.batches.notePooled(author, transaction);
  }
  if (source.type === "peer") return;
  context.outbox.effects.push({ type: "batchAdmitted", requestId: source.requestId, refusals });
  if (refusals.size === transactions.length) return;
  const accepted = refusals.size === 0 ? { transactions, hashes } : pickFrom(input, (position) => !refusals.has(position));
  context.outbox.effects.push({ type: "gossipTransactions", ...accepted });
  armTimer(context, "republish", context.config.republishMs);
}

/** Undefined where there are no batches: at an observer, and for a peer outside the active set. */
function authorOf({ isObserver }: Context, { source }: BatchInput): BatchAuthor | undefined {
  if (isObserver) return undefined;
  if (source.type === "client") return "self";
  return source.sender.type === "validator" ? source.sender.validator : undefined;
}

function offerOf(context: Context, input: BatchInput): OfferedBatch {
  const { plain, application, blocks, pool } = context;
  const { source, transactions, hashes } = input;
  const read = createPlainFields();
  const fields = { sender: "", nonce: 0, expiryHeight: read.expiryHeight, operationCount: 0 };
  return {
    transactions,
    hashes,
    isFit(position) {
      const bytes = transactions[position] as Uint8Array;
      if (!plain.read(bytes, 0, bytes.length, read) || read.expiryHeight <= application.height) return false;
      // Only admission.ts accounts for the senders among our own clients (M5, M6).
      if (source.type === "client" && read.senderAt >= 0) return false;
      const isPooled =
        read.senderAt >= 0 && pool.count > 0 && pool.hasNonce({ sender: senderNameAt(bytes, read.senderAt), nonce: read.nonce });
      return !blocks.recentlyFinal.hasAt(hashes, position) && !isPooled;
    },
    fieldsAt(position): RowFields {
      const bytes = transactions[position] as Uint8Array;
      plain.read(bytes, 0, bytes.length, read);
      fields.sender = read.senderAt < 0 ? "" : senderNameAt(bytes, read.senderAt);
      fields.nonce = read.nonce;
      fields.expiryHeight = read.expiryHeight;
      fields.operationCount = read.operationCount;
      return fields;
    },
  };
}

/** For a transaction that has got no row. */
function parseAlone(context: Context, { input: { transactions, hashes }, objects, refusals }: Arrival, position: number): void {
  const { rows } = context.batches;
  const row = rows.rowAt(hashes, position);
  if (rows.isWaiting(row)) return void refusals.set(position, POOL_REFUSALS.duplicate);
  if (context.blocks.recentlyFinal.hasAt(hashes, position)) return void refusals.set(position, ALREADY_FINAL);
  // The copy keeps nothing else of the batch in memory.
  const parsed = context.parse((transactions[position] as Uint8Array).slice());
  if (!parsed.ok) return void refusals.set(position, parsed.refusal);
  offerToBodies(context, [parsed.transaction]);
  objects.set(position, parsed.transaction);
}
