/** A witness's reports and signatures. CU5: they go as free transactions where they can, so the witness needs no account. Both calls keep
 *  nothing, and may be repeated after a crash. */

import { ClientError, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { ModuleOperation } from "../../../../client/modules/interface.ts";
import { accountOf } from "../../../../client/modules/session.ts";
import { encodeOperations } from "../../../../client/modules/transactions.ts";
import { signOpen } from "../../../../client/open.ts";
import { signWith } from "../../../../client/signer.ts";
import { assert } from "../../../../types/assert.ts";
import { tryFromHex } from "../../../../types/bytes.ts";
import { Height } from "../../../../types/ids.ts";
import { FREE_NONCE_MIN } from "../../../../types/sealing/key_holder.ts";
import { logHashesOf } from "../crypto/hashes.ts";
import { isStopped } from "../wire/books.ts";
import { ENTRY_KINDS, encodeEntries, type LogEntry, type LogHead } from "../wire/log.ts";
import { AMOUNT_LIMIT, REPORT_ENTRIES_MAX, SIGNATURE_BYTES } from "../wire/terms.ts";
import { reportSequenceOf, signatureSequenceOf, voteOn } from "../wire/votes.ts";
import { type CustodyContext, hashOf, refusal, stateOf, UNREAD } from "./context.ts";

/** The entries that follow the contract's log at `count`, where its hash is `logHash`. */
export interface LogReport extends LogHead {
  readonly entries: readonly LogEntry[];
}

export interface PostedSignature {
  readonly id: string;
  /** That of the withdrawal as it was read. */
  readonly round: number;
  /** 65 bytes, or their hex. */
  readonly signature: Uint8Array | string;
}

export interface WitnessOptions {
  /** Pays a fee to change an earlier vote or signature. Default: true. */
  readonly mayPay?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
}

/** sent: it was free, and the chain has it or no longer needs it. changed: the same, for a fee, in place of an earlier one. known: nothing was
 *  sent, since the chain has it or does not need it. differs: it would replace an earlier one, and `mayPay` is false. */
export type WitnessOutcome = "sent" | "changed" | "known" | "differs";

/** What an operation would do in the state after `height`. */
type Need = { readonly type: "known" | "change" } | { readonly type: "free"; readonly sequence: number; readonly height: Height };

const EXPIRES_AFTER = 300;
const POLL_MS = 500;

export async function report(context: CustodyContext, given: LogReport, options: WitnessOptions = {}): Promise<WitnessOutcome> {
  const { count, logHash, entries } = checkedReport(given);
  const witness = accountOf(context.session, undefined);
  const chain = [logHash, ...logHashesOf(logHash, entries)];
  const last = count + entries.length;
  const operation = context.raw.operations.report({ count, logHash, entries: encodeEntries(entries) });
  return send(context, operation, options, async (signal) => {
    const state = await stateOf(context, { signal });
    if (!state.witnesses.some(({ account }) => account === witness)) throw refusal("notWitness");
    if (count > state.count) throw refusal("reportAhead");
    if (state.count <= last && chain[state.count - count] !== state.logHash) throw refusal("logMismatch");
    if (state.count >= last) return { type: "known" };
    if (isStopped(state)) throw refusal("creditsStopped");
    const { value: votes, height } = orThrow(await context.raw.votes.get({ witness }, { signal, minHeight: state.height }), UNREAD);
    if (voteOn(votes, last) === chain.at(-1)) return { type: "known" };
    return last > (votes?.highest ?? 0) ? { type: "free", sequence: reportSequenceOf(last), height } : { type: "change" };
  });
}

export async function sign(context: CustodyContext, given: PostedSignature, options: WitnessOptions = {}): Promise<WitnessOutcome> {
  const [id, witness] = [hashOf(given.id, "id"), accountOf(context.session, undefined)];
  const signature = signatureBytesOf(given);
  return send(context, context.raw.operations.sign({ id, round: given.round, signature }), options, async (signal) => {
    const { value, height } = orThrow(await context.raw.withdrawal({ id }, { signal }), UNREAD);
    if (value === undefined) return { type: "known" };
    if (value.round !== given.round) throw refusal("staleRound");
    const posted = value.signatures.find((each) => each.witness === witness)?.signature;
    if (posted === undefined) return { type: "free", sequence: signatureSequenceOf(value.number), height };
    return { type: posted.every((byte, at) => byte === signature[at]) ? "known" : "change" };
  });
}

/** Sends the operation for free if `needOf` says that it is, and waits until the chain has it or no longer needs it. */
export async function send(
  context: CustodyContext,
  operation: ModuleOperation,
  { mayPay = true, signal }: WitnessOptions,
  needOf: (signal: AbortSignal | undefined) => Promise<Need>,
): Promise<WitnessOutcome> {
  const need = await needOf(signal);
  if (need.type === "known") return "known";
  if (need.type !== "free") {
    if (!mayPay) return "differs";
    await context.client.send([operation], { sealed: false, prove: false, signal }).catch((error: unknown) => {
      // The others have completed the quorum first, or the withdrawal was paid meanwhile.
      if (!(error instanceof ClientError && ["nothingNew", "withdrawalNotFound"].includes(error.reason))) throw error;
    });
    return "changed";
  }
  const transaction = await signFree(context, operation, need);
  const done = new AbortController();
  const either = signal === undefined ? done.signal : AbortSignal.any([signal, done.signal]);
  const isStillNeeded = async (): Promise<boolean> => (await needOf(either)).type === "free";
  // Other witnesses may complete the quorum first. The transaction then ceases to be free, and never gets a result.
  const overtaken = async (): Promise<void> => {
    do await pause(POLL_MS, either);
    while (await isStillNeeded());
  };
  const executed = context.client.resume(transaction, { prove: false, signal: either }).catch(async (error: unknown) => {
    if (await isStillNeeded()) throw error;
  });
  try {
    await Promise.race([executed, overtaken()]);
  } finally {
    done.abort();
  }
  return "sent";
}

async function signFree({ client, session }: CustodyContext, operation: ModuleOperation, need: Extract<Need, { type: "free" }>) {
  assert(session.signer !== undefined, "the witness's account was read from the signer");
  const { slots: operations } = orThrow(encodeOperations([operation], { isAtomic: false }), { what: "It was not sent", type: "notSent" });
  const { chainId } = await client.chain();
  const terms = { chainId, nonce: FREE_NONCE_MIN + need.sequence, expiryHeight: Height.plus(need.height, EXPIRES_AFTER), feeMax: 0n };
  const signed = await signWith(session.signer, (account) => signOpen({ ...terms, account, operations }));
  if (!signed.ok) throw inputError(`The transaction could not be built (${signed.reason}).`);
  return signed.transaction;
}

export function signatureBytesOf(given: PostedSignature): Uint8Array {
  const signature = typeof given.signature === "string" ? tryFromHex(given.signature.replace(/^0x/, "").toLowerCase()) : given.signature;
  if (signature?.length !== SIGNATURE_BYTES) throw refusal("badSignature");
  return signature;
}

function checkedReport({ count, logHash, entries }: LogReport): LogReport {
  if (!Number.isSafeInteger(count) || count < 0) throw inputError(`\`count\` must be a whole number from 0, not ${show(count)}.`);
  if (!Array.isArray(entries) || entries.length === 0 || entries.length > REPORT_ENTRIES_MAX) throw refusal("badEntries");
  const checked = entries.map(({ kind, subject, amount, address }: LogEntry) => {
    if (!Object.hasOwn(ENTRY_KINDS, kind))
      throw inputError(`An entry's \`kind\` is one of ${Object.keys(ENTRY_KINDS).join(", ")}, not ${show(kind)}.`);
    if (typeof amount !== "bigint" || BigInt.asUintN(256, amount) !== amount)
      throw inputError(`An entry's \`amount\` is a bigint from 0 and below 2^256, not ${show(amount)}.`);
    const fits =
      address === undefined ? kind === "deposit" || kind === "payment" : /^0x[0-9a-f]{40}$/i.test(address) && amount < AMOUNT_LIMIT;
    if (!fits) throw inputError("An entry of the second contract has an `address` of 20 bytes, and an `amount` below 2^96.");
    return { kind, subject: hashOf(subject, "subject"), amount, address };
  });
  return { count, logHash: hashOf(logHash, "logHash"), entries: checked };
}

/** It also ends on abort. */
const pause = (ms: number, signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    const finish = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", finish);
      resolve();
    };
    const timer = setTimeout(finish, ms);
    signal.addEventListener("abort", finish);
  });
