/** Checks the invariant everyTransactionAnswered of `auditor.ts` from the trace events `submitted`, `answered` and `dropped` and the
 *  audited chain. It parses and verifies every submission itself, so it knows which are malformed or badly signed. */

import { hashTransaction } from "../../crypto/hashes.ts";
import type { Refusal } from "../../types/application.ts";
import type { VerifyEd25519 } from "../../types/backends.ts";
import { fromHex } from "../../types/bytes.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { TRANSACTION_BYTES_MAX } from "../../types/limits.ts";
import type { TransactionPayload } from "../../types/transactions/transaction.ts";
import { sinceStart } from "../checks/violations.ts";
import type { CheckWindow } from "../checks/window.ts";
import { takenForeverBy } from "../scenario/losses.ts";
import type { Fault } from "../scenario/manifest.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { isEnvelope, type ReadEnvelope, readEnvelope } from "./envelope_bytes.ts";
import type { ModuleTransaction } from "./module_model.ts";
import { dependsOnState, isAboutNode, isAlreadyHeld, mayBeBehind } from "./refusals.ts";
import type { SealedTruth, SealedTruths } from "./sealed_truths.ts";
import { messageOf, readTransaction } from "./transaction_bytes.ts";

/** A transaction that clients submitted. */
export interface Submitted {
  readonly hash: TransactionHash;
  readonly bytes: Uint8Array;
  readonly payload: TransactionPayload | undefined;
  /** The unencrypted part of a sealed transaction. */
  readonly envelope: ReadEnvelope | undefined;
  readonly truth: SealedTruth | undefined;
  /** Undefined if the application's transactions have no expiry. */
  readonly expiryHeight: number | undefined;
  readonly isSigned: boolean;
  readonly client: number;
  readonly firstAtUs: number;
  readonly firstValidator: number;
  submissions: number;
  answers: number;
  /** Conclusive refusals by honest validators, by code. */
  readonly refusals: Map<string, { readonly canRetry: boolean; readonly validator: number }>;
  /** A validator refused it because another sealing key was live there, for example before it learned of a new key. */
  metOtherKey?: boolean;
  /** FE3: a validator refused or dropped it for prices that may have fallen since. */
  metHigherPrices?: boolean;
  /** CW7: a validator that may have been catching up refused it. */
  metLaggard?: boolean;
  /** CW7: an honest validator has it, or else one has turned it away for its own reasons. */
  custody?: "held" | "turnedAway";
  /** The final height at which it was last submitted or executed. */
  seenHeight: number;
  isFinal: boolean;
}

export interface Answers {
  /** The well-formed submissions that are not forgotten, in order. */
  readonly submitted: ReadonlyMap<TransactionHash, Submitted>;
  /** Submissions that running validators have not answered. */
  unanswered(atUs: number): { readonly validator: number; readonly client: number; readonly atUs: number } | undefined;
  noteSubmitted(event: TraceEventOf<"submitted">): void;
  /** A transaction of a final block. Undefined if no client has submitted it. */
  findFinal(hash: TransactionHash, bytes: Uint8Array): Submitted | undefined;
  /** Returns a message if an honest validator must not have given this answer. */
  noteAnswered(event: TraceEventOf<"answered">): string | undefined;
  noteDropped(event: TraceEventOf<"dropped">): void;
  noteKey(event: TraceEventOf<"keyLive">): void;
  /** Records that the transaction took effect within a bundle. */
  noteFinal(hash: TransactionHash): void;
  noteUp(validator: number): void;
  noteDown(validator: number): void;
  /** A paused validator is up but does not answer, and one that a fault has taken forever owes no answer (SC18). */
  noteFault(fault: Fault, cluster: { readonly weights: readonly number[] }): void;
  noteHealed(): void;
  /** CF17: forgets the submissions below the window for which `isSettled` holds. */
  forgetOld(isSettled: (entry: Submitted) => boolean): void;
}

/** A submission this close to the end of the run may still be waiting for its response. */
export const RESPONSE_WITHIN_US = 5_000_000;

export function createResponses(options: {
  readonly isLedger: boolean;
  readonly readModuleTransaction: (bytes: Uint8Array) => ModuleTransaction | undefined;
  /** The validator's height or sealing key may have changed between a response and its report. */
  readonly answersAreLate?: boolean;
  /** On real processes a bridge's and a user's clients record nothing. Their transactions become known when they are final. */
  readonly hasOutsideClients?: boolean;
  readonly pricesMove?: boolean;
  readonly isHonest: (validator: number) => boolean;
  /** Whether the validator lacks final blocks now. */
  readonly isBehind?: (validator: number) => boolean;
  readonly verify: VerifyEd25519;
  readonly truths?: SealedTruths | undefined;
  readonly window?: CheckWindow | undefined;
}): Answers {
  const { isLedger, isHonest, verify, truths, window, answersAreLate = false } = options;
  const submitted = new Map<TransactionHash, Submitted>();
  /** A client that submits a forgotten transaction again still has its bytes. */
  const forgotten = new WeakMap<Uint8Array, Submitted>();
  /** By validator: the submissions that it has not answered, with their times. */
  const owed = new Map<number, Map<string, number>>();
  const paused = new Set<number>();
  const taken = new Set<number>();
  /** By validator: the id of its live sealing key, and also of the previous key if answers are late. */
  const keyIds = new Map<number, readonly string[]>();

  /** During a key change, wrongSealingKey is a correct response whatever else the envelope holds. */
  const isOfOtherKey = ({ envelope }: Submitted, { validator, code }: { readonly validator: number; readonly code: string }): boolean =>
    code === "wrongSealingKey" && (keyIds.get(validator) ?? []).some((keyId) => keyId !== envelope?.keyId);

  /** Returns whether the refusal may be right whatever else the transaction holds. */
  function noteRefusal(entry: Submitted, validator: number, { code, canRetry }: Refusal): boolean {
    if (isAboutNode({ code, canRetry })) {
      entry.custody ??= "turnedAway";
      return true;
    }
    entry.refusals.set(code, { canRetry, validator });
    if (isAlreadyHeld({ code })) entry.custody = "held";
    if (mayBeBehind({ code }) && (answersAreLate || options.isBehind?.(validator) === true)) entry.metLaggard = true;
    const isOfPrices = options.pricesMove === true && code === "feeTooLow";
    if (isOfPrices) entry.metHigherPrices = true;
    return isOfPrices || (answersAreLate && dependsOnState({ code }));
  }

  function read(event: TraceEventOf<"submitted">): Submitted | undefined {
    const { bytes, client, atUs, validator } = event;
    if (bytes.length === 0 || bytes.length > TRANSACTION_BYTES_MAX) return undefined;
    const envelope = isLedger && truths !== undefined && isEnvelope(bytes) ? readEnvelope(bytes) : undefined;
    const request = options.readModuleTransaction(bytes);
    const transaction = isLedger && envelope === undefined ? (request ?? readTransaction(bytes)) : undefined;
    if (isLedger && transaction === undefined && envelope === undefined) return undefined;
    const isSigned =
      envelope === undefined
        ? transaction === undefined ||
          verify(fromHex(transaction.payload.sender), request?.message ?? messageOf(bytes), transaction.signature)
        : verify(fromHex(envelope.sender), envelope.message, envelope.signature);
    const first = { client, firstAtUs: atUs, firstValidator: validator, submissions: 0, answers: 0, seenHeight: window?.height ?? 0 };
    const hash = event.hash ?? hashTransaction(bytes);
    const payload = transaction?.payload;
    const expiryHeight = envelope?.expiryHeight ?? payload?.expiryHeight;
    const truth = envelope === undefined ? undefined : truths?.of(hash, envelope);
    return { ...first, hash, bytes, payload, envelope, truth, expiryHeight, isSigned, refusals: new Map(), isFinal: false };
  }

  return {
    submitted,
    findFinal(hash, bytes) {
      const known = submitted.get(hash);
      if (known !== undefined) known.seenHeight = window?.height ?? 0;
      // A Byzantine leader may order a forgotten transaction. Its signature still shows that a client made it.
      if (known !== undefined || (options.hasOutsideClients !== true && window?.hasMoved !== true)) return known;
      const entry = read({ type: "submitted", atUs: 0, validator: 0, client: 0, bytes, hash });
      if (entry !== undefined) submitted.set(hash, entry);
      return entry;
    },
    unanswered(atUs) {
      for (const [validator, waiting] of owed) {
        for (const [name, sinceUs] of waiting) {
          if (sinceUs + RESPONSE_WITHIN_US < atUs) return { validator, client: Number(name.split("/")[0]), atUs: sinceUs };
        }
      }
      return undefined;
    },
    noteSubmitted(event) {
      const known = event.hash === undefined ? undefined : submitted.get(event.hash);
      const entry = known ?? forgotten.get(event.bytes) ?? read(event);
      if (entry !== undefined) {
        entry.submissions += 1;
        entry.seenHeight = window?.height ?? 0;
        if (known === undefined) submitted.set(entry.hash, entry);
      }
      const { validator, client, atUs } = event;
      // A real client notes UNREACHABLE at its deadline, so until then a missing answer is only late.
      if (answersAreLate || !isHonest(validator) || paused.has(validator) || taken.has(validator)) return;
      const waiting = owed.get(validator);
      const name = `${client}/${event.hash ?? "malformed"}`;
      if (waiting !== undefined && !waiting.has(name)) waiting.set(name, atUs);
    },
    noteAnswered({ validator, client, hash, refusal }) {
      owed.get(validator)?.delete(`${client}/${hash ?? "malformed"}`);
      if (!isHonest(validator)) return undefined;
      if (hash === undefined)
        return refusal === undefined ? `Validator ${validator} accepted malformed bytes of client ${client}.` : undefined;
      const entry = submitted.get(hash);
      if (entry === undefined && window?.hasMoved === true) return undefined;
      if (entry === undefined)
        return `Validator ${validator} took bytes of client ${client} for transaction ${hash}, which nobody submitted.`;
      entry.answers += 1;
      if (refusal !== undefined) {
        const isExcused = noteRefusal(entry, validator, refusal);
        if (isOfOtherKey(entry, { validator, code: refusal.code })) {
          entry.metOtherKey = true;
          return undefined;
        }
        if (isExcused) return undefined;
        const isWrong = entry.truth?.type === "refused" && entry.isSigned && !entry.truth.codes.includes(refusal.code);
        return isWrong
          ? `Validator ${validator} refused the flawed envelope ${hash} with ${refusal.code}, which is not what is wrong with it.`
          : undefined;
      }
      entry.custody = "held";
      if (entry.isSigned && entry.truth?.type === "refused") {
        return `Validator ${validator} accepted the flawed envelope ${hash}, which it has to refuse with ${entry.truth.codes.join(" or ")}.`;
      }
      return entry.isSigned
        ? undefined
        : `Validator ${validator} accepted transaction ${hash} of client ${client}, whose signature is not the sender's.`;
    },
    noteDropped({ validator, hash, refusal }) {
      const entry = isHonest(validator) ? submitted.get(hash) : undefined;
      if (entry === undefined) return;
      if (isAboutNode(refusal)) entry.custody = "turnedAway";
      noteRefusal(entry, validator, refusal);
    },
    noteKey({ validator, key }) {
      const before = (keyIds.get(validator) ?? []).filter((keyId) => keyId !== key.keyId);
      keyIds.set(validator, [...before, key.keyId].slice(answersAreLate ? -2 : -1));
    },
    noteFinal(hash) {
      const entry = submitted.get(hash);
      if (entry !== undefined) entry.isFinal = true;
    },
    noteUp(validator) {
      owed.set(validator, new Map());
      paused.delete(validator);
    },
    noteDown(validator) {
      owed.delete(validator);
    },
    noteFault(fault, cluster) {
      if (fault.action.type === "pause") paused.add(fault.action.validator);
      for (const validator of takenForeverBy(fault, cluster)) taken.add(validator);
      for (const validator of [...paused, ...taken]) owed.get(validator)?.clear();
    },
    noteHealed() {
      paused.clear();
    },
    forgetOld(isSettled) {
      for (const entry of submitted.values()) {
        if (window?.isOld(Math.max(1, entry.seenHeight)) !== true || !isSettled(entry)) continue;
        submitted.delete(entry.hash);
        truths?.forget(entry.hash);
        forgotten.set(entry.bytes, entry);
      }
    },
  };
}

/** Says why a transaction that is not final at the end of the run counts as lost, or undefined if its client has a valid outcome.
 *  `verdict` is the model's current result for it: the name of a code, "ok", or undefined without a model. */
export function lossOf(
  entry: Submitted,
  now: { readonly headHeight: number; readonly verdict: string; readonly keyId?: string | undefined },
): string | undefined {
  if (entry.isFinal || !entry.isSigned || entry.truth?.type === "refused") return undefined;
  const reported = [...entry.refusals.entries()];
  const claimed = reported.find(([code]) => code === "alreadyFinal" || code === "alreadyOrdered");
  if (claimed !== undefined) return `validator ${claimed[1].validator} answered ${claimed[0]}`;
  if (entry.expiryHeight !== undefined && entry.expiryHeight <= now.headHeight) return undefined;
  const reasons = reported.filter(([code]) => !isAlreadyHeld({ code }));
  if (reasons.length === 0 && entry.custody === "turnedAway") return undefined;
  if (reasons.length === 0) return entry.answers > 0 ? "it was accepted" : "nobody answered";
  if (now.verdict !== "ok") return undefined;
  if (
    entry.metOtherKey === true ||
    entry.metHigherPrices === true ||
    entry.metLaggard === true ||
    reasons.some(([code]) => TEMPORARY_REASONS.has(code))
  )
    return undefined;
  if (reasons.some(([code]) => KEY_REASONS.has(code)) && entry.envelope?.keyId !== now.keyId) return undefined;
  return `it was refused with ${reasons.map(([code]) => code).join(", ")}, and nothing is wrong with it`;
}

export function describeLoss(
  { hash, client, firstAtUs, firstValidator }: Submitted,
  loss: string,
  now: { readonly headHeight: number; readonly verdict: string },
): string {
  const given = `The client gave it to validator ${firstValidator} ${sinceStart(firstAtUs)}`;
  const chance = now.verdict === "ok" ? "could still be executed" : `would be refused now: ${now.verdict}`;
  return `Transaction ${hash} of client ${client} was lost: ${loss}. ${given}; at the end, at height ${now.headHeight}, it is not final and ${chance}.`;
}

/** Final refusals that were correct when given, although the transaction could be ordered now: a conflicting transaction was never
 *  ordered, the sender has since got an account or money, or the chain has since activated members. */
const TEMPORARY_REASONS: ReadonlySet<string> = new Set([
  "nonceConflict",
  "insufficientForFee",
  "unknownSender",
  "notMember",
  "membersNotYet",
]);

/** Refusals that are correct once another sealing key is in use. */
const KEY_REASONS: ReadonlySet<string> = new Set(["wrongSealingKey", "sealingKeyReplaced"]);
