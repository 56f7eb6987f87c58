/** CU16: an account cancels its withdrawal, and witnesses post their signatures of its void. Nothing here refunds: only the contract's
 *  entry does. */

import { assert } from "../../../../types/assert.ts";
import type { SignedVoid } from "../api.ts";
import { addressBytesOf, SIGNATURE_BYTES } from "../wire/terms.ts";
import { hasPosition, voidSequenceOf } from "../wire/votes.ts";
import { booksOf, type CustodyContext } from "./context.ts";
import { type Sign, type SignError, signatureKeyOf } from "./withdrawals.ts";

type CancelError = "withdrawalNotFound" | "underRepair" | "notOwner" | "cannotVoid" | "nothingNew";

export function cancel(context: CustodyContext, id: string): "ok" | CancelError {
  const { tables, sender, emit } = context;
  const record = tables.withdrawals.get({ id });
  if (record === undefined) return tables.held.has({ id }) ? "underRepair" : "withdrawalNotFound";
  if (record.account !== sender.id) return "notOwner";
  const { canVoid, round } = booksOf(context);
  if (!canVoid) return "cannotVoid";
  const row = rowOf(context, id, round);
  if (row.isCancelled) return "nothingNew";
  tables.voids.put({ id }, { ...row, isCancelled: true });
  emit.cancelled({ account: sender.id, id });
  return "ok";
}

export function signVoid(context: CustodyContext, input: Sign): "ok" | SignError {
  const key = signatureKeyOf(context, input);
  if (typeof key === "string") return key;
  const row = rowOf(context, input.id, input.round);
  const signatures = row.signatures.slice();
  signatures.set(input.signature, key.position * SIGNATURE_BYTES);
  context.tables.voids.put({ id: input.id }, { ...row, signers: row.signers | (1 << key.position), signatures });
  return "ok";
}

/** CU5: a witness's first signature of a void in each round is free. */
export function freeVoid(context: CustodyContext, input: Sign): number | undefined {
  const key = signatureKeyOf(context, input);
  if (typeof key === "string" || hasPosition(rowOf(context, input.id, input.round).signers, key.position)) return undefined;
  return voidSequenceOf(key.number);
}

export function signedVoidOf(context: CustodyContext, id: string, round: number): SignedVoid {
  const record = context.tables.withdrawals.get({ id });
  assert(record !== undefined, "no void outlives its open record");
  const row = rowOf(context, id, round);
  const signatures = context.witnesses.flatMap(({ account, address }, position) => {
    const signature = row.signatures.slice(position * SIGNATURE_BYTES, (position + 1) * SIGNATURE_BYTES);
    return hasPosition(row.signers, position) ? [{ witness: account, address: addressBytesOf(address), signature }] : [];
  });
  return { id, number: record.number, isCancelled: row.isCancelled, signatures };
}

/** The stored row, without the signatures of earlier rounds. */
function rowOf({ tables, witnesses }: CustodyContext, id: string, round: number) {
  const stored = tables.voids.get({ id });
  if (stored?.round === round) return stored;
  return { isCancelled: stored?.isCancelled === true, round, signers: 0, signatures: new Uint8Array(witnesses.length * SIGNATURE_BYTES) };
}
