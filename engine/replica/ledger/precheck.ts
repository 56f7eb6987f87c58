/** The ledger's side of prechecks. The mempools may run on another thread and never read state, so they ask here for each transaction's
 *  fee, whether it would pass alone, and its sender's funds and nonces. Replies are flat lists, which are cheap to send between threads. It
 *  changes nothing (M10, M11). */

import type { Application, ParsedTransaction, TransactionFees } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import { createPlainFields, plainReaderOf } from "../../../types/transactions/plain.ts";
import {
  type Amount,
  amountOf,
  NONCE_WORDS,
  type PrecheckRefusals,
  type PrecheckReply,
  type PrecheckRequest,
  type SenderStates,
} from "../../../types/transactions/prechecks.ts";

export function precheck(application: Application, request: PrecheckRequest): PrecheckReply {
  const plain = plainReaderOf(application);
  const { bytes, ends } = request.transactions;
  const fields = createPlainFields();
  const values: Amount[] = [];
  const refusals: [number, PrecheckRefusals][] = [];

  function parse(start: number, end: number): ParsedTransaction {
    const parsed = application.parse(bytes.subarray(start, end));
    assert(parsed.ok, "the engine has parsed the same bytes");
    return parsed.transaction;
  }

  function put({ fee, offered, atFloors = -1n }: TransactionFees, spending: bigint, hidesSpending: boolean): void {
    values.push(amountOf(fee), amountOf(offered), amountOf(atFloors), amountOf(spending), hidesSpending ? 1 : 0);
  }

  for (let position = 0, start = 0; position < ends.length; start = ends[position++] as number) {
    const end = ends[position] as number;
    // A plain transaction, the usual unencrypted kind, is read in place. Only the others are parsed into objects.
    const other = plain.read(bytes, start, end, fields) ? undefined : parse(start, end);
    if (other === undefined) put(plain.fees(bytes, start, end), plain.spending(bytes, start, end), plain.hidesSpending(bytes, start, end));
    else put(application.query("fees", other), application.query("spending", other), application.query("hidesSpending", other));
    const present = other === undefined ? plain.check(bytes, start, end) : application.check(other);
    if (present.ok) continue;
    // Execution asks less of some transactions that are ordered already than admission does, so both verdicts are reported (FE3).
    const ordered = present.refusal.code === "feeTooLow" ? application.check(other ?? parse(start, end), 0n, "ordered") : present;
    refusals.push([position, { present: present.refusal, ordered: ordered.ok ? undefined : ordered.refusal }]);
  }
  const senders = readSenders(application, request.senders);
  return { type: "prechecks", height: application.height, values, refusals, senders, ...readClaims(application, request) };
}

/** Asks the modules which transactions claim priority, as cancels do. A module may verify signatures to answer. For unverified transactions
 *  the loop ends at the first that causes this, which bounds the work that a forger can cause. */
function readClaims(
  application: Application,
  request: PrecheckRequest,
): Pick<PrecheckReply, "claims" | "askedCount" | "hookSignatureCount"> {
  const plain = plainReaderOf(application);
  const { bytes, ends } = request.transactions;
  const claims: (string | number)[] = [];
  const before = plain.hookSignatureCount?.() ?? 0;
  const count = request.claims === "none" ? 0 : ends.length;
  let hookSignatureCount = 0;
  let position = 0;
  for (let start = 0; position < count && hookSignatureCount === 0; start = ends[position++] as number) {
    const found = plain.priorityClaims?.(bytes, start, ends[position] as number);
    if (found !== undefined) for (const { group, key, rank } of found) claims.push(position, group, key, rank);
    if (request.claims === "unverified") hookSignatureCount = (plain.hookSignatureCount?.() ?? 0) - before;
  }
  return { claims, askedCount: position, hookSignatureCount };
}

export function readSenders(application: Application, senders: readonly string[]): SenderStates {
  const states: SenderStates[number][] = [];
  for (const sender of senders) {
    const state = application.query("senderState", sender);
    if ("code" in state) states.push(state);
    else {
      states.push(state.funds, state.nonceBase);
      for (let word = 0; word < NONCE_WORDS; word++) states.push(state.usedNonces[word] as number);
    }
  }
  return states;
}
