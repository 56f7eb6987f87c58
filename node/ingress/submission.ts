/** Describes a client's transaction to admission control: its client, its work and its offer (W1, W3, W6). */

import type { Application, ParsedTransaction, TransactionFees } from "../../types/application.ts";
import { feeClassOf } from "../../types/sealing/envelope.ts";
import { SEALED_ADMISSION_LIMITS } from "../limits.ts";
import type { AdmissionLimits } from "./admission_control.ts";
import type { Submission } from "./client_queue.ts";
import { workOf } from "./pooled_backlog.ts";

/** `offer` = offered fee / fee at the lowest prices, if that is at least 2 and the sender can pay it, and otherwise 1. Returns undefined
 *  for the validators' own messages, which are exempt. */
export function submissionOf(
  prechecks: Pick<Application, "check"> & { feesOf(transaction: ParsedTransaction): TransactionFees },
  transaction: ParsedTransaction,
  {
    connection,
    address,
    openLimits,
  }: { readonly connection: string; readonly address: string | undefined; readonly openLimits: AdmissionLimits },
): Submission | undefined {
  const { sender, bytes, sealed, keygen, readinessProof } = transaction;
  if (keygen !== undefined || readinessProof !== undefined) return undefined;
  const size = { count: 1, bytes: bytes.length };
  if (sealed !== undefined)
    return { client: sender, address, work: workOf(SEALED_ADMISSION_LIMITS, size), offer: 2 ** feeClassOf(sealed), isSealed: true };
  const terms = prechecks.feesOf(transaction);
  const { fee, offered, atFloors = fee } = terms;
  const mayOutbid = atFloors > 0n && offered >= 2n * atFloors;
  const mayBePricedOut = terms.atFloors !== undefined && offered >= atFloors;
  const checked = mayOutbid || mayBePricedOut ? prechecks.check(transaction, offered - fee) : undefined;
  return {
    client: sender === "" ? connection : sender,
    address,
    work: workOf(openLimits, size),
    offer: mayOutbid && checked?.ok === true ? Number(offered / atFloors) : 1,
    isPricedOut: checked?.ok === false && checked.refusal.uncovered === "prices",
  };
}
