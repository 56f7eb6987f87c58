/** SP2, SP5: admission of plain transactions that come together, from another validator or from our own clients. They are read in place
 *  and become rows. The driver has checked their signatures, or knows them to be valid. What no batch takes goes to admission.ts. */

import type { Refusal } from "../../types/application.ts";
import { toHex } from "../../types/bytes.ts";
import { pickFrom } from "../../types/transactions/batch.ts";
import { createPlainFields } from "../../types/transactions/plain.ts";
import type { BatchAuthor, OfferedBatch } from "../mempool/batch_pool.ts";
import type { RowFields } from "../mempool/batch_rows.ts";
import { POOL_REFUSALS } from "../mempool/refusals.ts";
import { ALREADY_FINAL, admit } from "./admission.ts";
import { offerRowsToBodies, offerToBodies } from "./blocks/body_flow.ts";
import { drainFinalQueue } from "./blocks/final_flow.ts";
import { armTimer, type Context } from "./context.ts";
import { noteAttested } from "./epochs/attested.ts";
import type { ReplicaInput } from "./interface.ts";
import { priorityPositionsOf } from "./priority_flow.ts";

type BatchInput = Extract<ReplicaInput, { type: "batch" }>;

const SENDER_BYTES = 32;

export function acceptBatch(context: Context, input: BatchInput): void {
  const { source, transactions, hashes, attestedIn } = input;
  if (attestedIn !== undefined && !noteAttested(context, attestedIn)) return;
  const author = authorOf(context, input);
  const left = author === undefined ? transactions.keys() : addRows(context, author, input);
  offerRowsToBodies(context, hashes);
  const refusals = new Map<number, Refusal>();
  for (const position of left) {
    const refusal = admitAlone(context, input, position);
    if (refusal !== undefined) refusals.set(position, refusal);
  }
  // W3: the batch may complete a final block. What is reported as admitted after that would count as waiting for ever.
  if (source.type === "client") context.outbox.effects.push({ type: "batchAdmitted", requestId: source.requestId, refusals });
  drainFinalQueue(context);
  if (source.type === "peer" || refusals.size === transactions.length) return;
  const accepted = refusals.size === 0 ? { transactions, hashes } : pickFrom(input, (position) => !refusals.has(position));
  context.outbox.effects.push({ type: "gossipTransactions", ...accepted });
  armTimer(context, "republish", context.config.republishMs);
}

/** Returns the positions that did not become rows, ascending. */
function addRows(context: Context, author: BatchAuthor, input: BatchInput): readonly number[] {
  const { rows } = context.batches;
  const left = context.batches.add(author, offerOf(context, input), context.nowMs);
  if (!rows.hasSenders || !context.backlog.isAlert) return left;
  const isLeft = new Set(left);
  for (const position of input.transactions.keys()) {
    const row = rows.rowAt(input.hashes, position);
    if (!isLeft.has(position) && rows.isWaiting(row)) context.backlog.noteArrival(row, { isOwn: false });
  }
  return left;
}

/** Undefined where there are no batches: at an observer, and for a peer outside the active set. */
function authorOf({ isObserver }: Context, { source }: BatchInput): BatchAuthor | undefined {
  if (isObserver) return undefined;
  if (source.type === "client") return "self";
  return source.sender.type === "validator" ? source.sender.validator : undefined;
}

function offerOf(context: Context, input: BatchInput): OfferedBatch {
  const { plain, application, blocks } = context;
  const { source, transactions, hashes, attestedIn } = input;
  const urgent = attestedIn === undefined ? priorityPositionsOf(context, input) : undefined;
  const read = createPlainFields();
  const fields = { sender: "", nonce: 0, expiryHeight: read.expiryHeight, operationCount: 0 };
  return {
    transactions,
    hashes,
    isFit(position) {
      if (urgent?.has(position) === true) return false;
      const bytes = transactions[position] as Uint8Array;
      if (!plain.read(bytes, 0, bytes.length, read) || read.expiryHeight <= application.height) return false;
      // M5, M6: only the open pool accounts for the senders among our own clients.
      if (source.type === "client" && read.senderAt >= 0) return false;
      return !blocks.recentlyFinal.hasAt(hashes, position) && plain.check(bytes, 0, bytes.length).ok;
    },
    fieldsAt(position): RowFields {
      const bytes = transactions[position] as Uint8Array;
      plain.read(bytes, 0, bytes.length, read);
      fields.sender = read.senderAt < 0 ? "" : toHex(bytes.subarray(read.senderAt, read.senderAt + SENDER_BYTES));
      fields.nonce = read.nonce;
      fields.expiryHeight = read.expiryHeight;
      fields.operationCount = read.operationCount;
      return fields;
    },
  };
}

function admitAlone(context: Context, input: BatchInput, position: number): Refusal | undefined {
  const { source, transactions, hashes, attestedIn } = input;
  const { rows } = context.batches;
  if (rows.isWaiting(rows.rowAt(hashes, position))) return POOL_REFUSALS.duplicate;
  if (context.blocks.recentlyFinal.hasAt(hashes, position)) return ALREADY_FINAL;
  // The copy keeps nothing else of the batch in memory.
  const parsed = context.parse((transactions[position] as Uint8Array).slice());
  if (!parsed.ok) return parsed.refusal;
  offerToBodies(context, [parsed.transaction]);
  // SP11: the open pool outlasts the epoch and evicts for higher fees, so it gets only what we have checked.
  if (attestedIn !== undefined) return undefined;
  const author = authorOf(context, input);
  const refusal = admit(context, parsed.transaction, source.type === "client" ? "self" : author);
  if (refusal !== undefined) return refusal;
  if (source.type === "client") context.republisher.note(parsed.transaction.hash, context.nowMs);
  if (typeof author === "number" && !context.urgent.has(parsed.transaction.hash)) context.batches.notePooled(author, parsed.transaction);
  return undefined;
}
