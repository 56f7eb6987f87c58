/** Describes a client's transaction to admission control: its client, its work, and its `offer`, which is a multiple of the lowest fee. A
 *  high offer may enter despite a backlog (W1, W3, W6). */

import type { Application, ParsedTransaction, TransactionFees } from "../../types/application.ts";
import { feeClassOf } from "../../types/sealing/envelope.ts";
import { SEALED_ADMISSION_LIMITS } from "../limits.ts";
import type { AdmissionLimits } from "./admission_control.ts";
import type { Submission } from "./client_queue.ts";
import { workOf } from "./pooled_backlog.ts";

/** Returns undefined for the validators' own messages, those of key generation and a new validator's proof that it is ready. They are
 *  exempt, since overload must not block a change of keys or validators. */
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
  // An encrypted transaction pays its whole fee, so its offer is its fee per unit of gas, rounded to a power of two.
  if (sealed !== undefined)
    return { client: sender, address, work: workOf(SEALED_ADMISSION_LIMITS, size), offer: 2 ** feeClassOf(sealed), isSealed: true };
  const terms = prechecks.feesOf(transaction);
  // `fee` is at the present prices, and `atFloors` at the lowest that congestion pricing allows. With fixed fees there is only `fee`.
  const { fee, offered, atFloors = fee } = terms;
  const mayOutbid = atFloors > 0n && offered >= 2n * atFloors;
  // Priced out: the offer would do at the lowest prices, but not at the present ones. An offer below even those is simply invalid.
  const mayBePricedOut = terms.atFloors !== undefined && offered >= atFloors;
  // The check asks for funds of fee + (offered − fee), or an empty account could outbid everybody. It also reports uncovered prices.
  const checked = mayOutbid || mayBePricedOut ? prechecks.check(transaction, offered - fee) : undefined;
  return {
    client: sender === "" ? connection : sender,
    address,
    work: workOf(openLimits, size),
    // offer = ⌊offered / atFloors⌋ if that is at least 2 and the sender can pay it, and otherwise 1.
    offer: mayOutbid && checked?.ok === true ? Number(offered / atFloors) : 1,
    isPricedOut: checked?.ok === false && checked.refusal.uncovered === "prices",
  };
}
