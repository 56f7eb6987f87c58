/** What a simulated witness sends next. Like the real one it keeps nothing, and decides from its node's state and its provider's log. */

import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import { FREE_NONCE_MIN } from "../../../../types/sealing/key_holder.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { custody } from "../api.ts";
import { encodeEntries, type LogEntry } from "../wire/log.ts";
import { REPORT_ENTRIES_MAX, type Witness } from "../wire/terms.ts";
import type { Deployment } from "../wire/typed_data.ts";
import { reportSequenceOf, signatureSequenceOf, voidSequenceOf, voteOn } from "../wire/votes.ts";
import { hashesOf, signatureOf, voidSignatureOf } from "./contract.ts";
import { messageOf, openOf, stateOf, voidsOf } from "./reads.ts";

export interface Message {
  readonly slots: readonly Operation[];
  /** Undefined: it is not free. */
  readonly nonce: number | undefined;
}

/** `seen` is the finalized log according to the witness's provider. The report starts `overlap` entries early, as from a node that is behind.
 *  It is also made if the module's hash is another one, which the module must refuse. The log began in the contract `first`. */
export function reportOf(
  ledger: Ledger,
  { account }: Witness,
  seen: readonly LogEntry[],
  { first, overlap = 0 }: { readonly first: Deployment; readonly overlap?: number },
): Message | undefined {
  const state = stateOf(ledger);
  if (state === undefined) return undefined;
  const count = Math.max(0, state.count - overlap);
  const last = Math.min(seen.length, count + REPORT_ENTRIES_MAX);
  if (last <= state.count) return undefined;
  const hashes = hashesOf(first, seen.slice(0, last));
  const votes = rowsOf(ledger, custody, "votes").find(({ witness }) => witness === account);
  if (voteOn(votes, last) === hashes[last]) return undefined;
  const slots = slotsOf(custody, "report", { count, logHash: hashes[count] as string, entries: encodeEntries(seen.slice(count, last)) });
  return { slots, nonce: last > (votes?.highest ?? 0) ? FREE_NONCE_MIN + reportSequenceOf(last) : undefined };
}

export function signaturesOf(ledger: Ledger, { account, address }: Witness): readonly Message[] {
  const round = stateOf(ledger)?.round ?? 0;
  return openOf(ledger, account).map((record) => ({
    slots: slotsOf(custody, "sign", { id: record.id, round, signature: signatureOf(address, messageOf(record)) }),
    nonce: FREE_NONCE_MIN + signatureSequenceOf(record.number),
  }));
}

/** It signs the void of each withdrawal that is cancelled. */
export function voidSignaturesOf(ledger: Ledger, { account, address }: Witness): readonly Message[] {
  const round = stateOf(ledger)?.round ?? 0;
  const unsigned = voidsOf(ledger).filter(
    ({ isCancelled, signatures }) => isCancelled && signatures.every(({ witness }) => witness !== account),
  );
  return unsigned.map(({ id, number }) => ({
    slots: slotsOf(custody, "signVoid", { id, round, signature: voidSignatureOf(address, id) }),
    nonce: FREE_NONCE_MIN + voidSequenceOf(number),
  }));
}
