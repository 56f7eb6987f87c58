/** What a simulated witness sends next. Like the real one it keeps nothing, and decides from its node's state and its provider's log. */

import type { Ledger } from "../../../ledger/ledger.ts";
import { rowsOf } from "../../../simulator/modules/reading.ts";
import { slotsOf } from "../../../simulator/modules/slots.ts";
import { FREE_NONCE_MIN } from "../../../types/sealing/key_holder.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { custody } from "../api.ts";
import { encodeEntries, type LogEntry } from "../wire/log.ts";
import { addressOf, REPORT_ENTRIES_MAX, type Witness } from "../wire/terms.ts";
import { reportSequenceOf, signatureSequenceOf, voteOn } from "../wire/votes.ts";
import { hashesOf, signatureOf } from "./contract.ts";
import { messageOf, openOf, stateOf } from "./reads.ts";

export interface Message {
  readonly slots: readonly Operation[];
  /** Undefined: it is not free. */
  readonly nonce: number | undefined;
}

/** `seen` is the finalized log according to the witness's provider. The report starts `overlap` entries early, as from a node that is behind.
 *  It is also made if the module's hash is another one, which the module must refuse. */
export function reportOf(ledger: Ledger, { account }: Witness, seen: readonly LogEntry[], overlap = 0): Message | undefined {
  const state = stateOf(ledger);
  if (state === undefined) return undefined;
  const count = Math.max(0, state.count - overlap);
  const last = Math.min(seen.length, count + REPORT_ENTRIES_MAX);
  if (last <= state.count) return undefined;
  const hashes = hashesOf({ evmChainId: state.evmChainId, contract: addressOf(state.contract) }, seen.slice(0, last));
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
