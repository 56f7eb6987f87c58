/** Distributed key generation in the replica: our due message is pooled and gossiped like a client's transaction until it is final. When
 *  the key changes, transactions sealed to the old one are dropped and their senders notified. */

import { hashTransaction } from "../../../crypto/hashes.ts";
import type { ParsedTransaction, Refusal } from "../../../types/application.ts";
import type { TransactionHash, ValidatorIndex } from "../../../types/ids.ts";
import type { SignedKeygenMessage } from "../../../types/sealing/keygen.ts";
import { SEALED_REFUSALS } from "../../mempool/refusals.ts";
import type { KeygenResult } from "../../sealing/keygen/interface.ts";
import { armTimer, type Context } from "../context.ts";
import { isHolder } from "../lease/lease.ts";
import { requestSignature } from "../lease/requests.ts";
import { keepDropped } from "./list_flow.ts";

/** Messages of one validator that may wait in the pool: of this phase and of the next, before we have reached it ourselves. */
const WAITING_PER_VALIDATOR_MAX = 4;

/** At the start and after every executed block. */
export function submitDueMessage(context: Context): void {
  if (context.lease !== undefined && !isHolder(context.lease)) return;
  const due = context.sealing?.keygen.due();
  if (due === undefined) return;
  const { unsigned } = due;
  if (unsigned !== undefined) {
    const request = { kind: "keygen", session: unsigned.session, message: due.message.message } as const;
    const onAnswer = (signature: Uint8Array | undefined): void => {
      if (signature === undefined) return;
      unsigned.complete(signature);
      submitDueMessage(context);
    };
    return requestSignature(context, { subject: "keygen", request, onAnswer });
  }
  const hash = hashTransaction(due.bytes);
  if (context.pool.has(hash)) return;
  const parsed = context.parse(due.bytes);
  if (!parsed.ok || noteWaiting(context, parsed.transaction, due.message) !== undefined) return;
  if (!context.pool.add(parsed.transaction).ok) return;
  context.batches.trim();
  context.outbox.effects.push({ type: "gossipTransactions", transactions: [due.bytes] });
  context.republisher.note(hash, context.nowMs);
  armTimer(context, "republish", context.config.republishMs);
}

/** After every executed block. */
export function dropReplacedKey(context: Context): void {
  const { sealing, outbox } = context;
  const keyId = sealing?.keygen.live?.key.keyId;
  if (sealing === undefined || keyId === undefined || keyId === sealing.pooledKeyId) return;
  const dropped = sealing.pooledKeyId === undefined ? [] : sealing.pool.dropKey(sealing.pooledKeyId);
  sealing.pooledKeyId = keyId;
  for (const transaction of dropped) {
    keepDropped(context, transaction);
    outbox.effects.push({ type: "dropped", hash: transaction.hash, refusal: SEALED_REFUSALS.sealingKeyReplaced });
  }
}

/** Changes nothing; undefined says that the message may count. */
export function findKeygenError({ sealing }: Context, message: SignedKeygenMessage): Refusal | undefined {
  if (sealing === undefined) return refusalFor("keygenOff");
  const result = sealing.keygen.check(message);
  if (result === "counted") return undefined;
  // Responses to complaints follow the deals, so an early one may still count; a late one never will.
  const isEarly =
    result === "wrongPhase" && message.author === undefined && sealing.keygen.live === undefined && message.message.body.kind !== "deal";
  return isEarly ? undefined : refusalFor(result);
}

/** Undefined if the message is pooled. A message for a phase that we have not reached yet waits. */
export function refusalOfKeygen(context: Context, transaction: ParsedTransaction, message: SignedKeygenMessage): Refusal | undefined {
  return findKeygenError(context, message) ?? noteWaiting(context, transaction, message);
}

/** E17: true for a handover message of an attempt or phase that its author may have reached before us. Only current and next validators
 *  are believed. */
export function mayCountLater({ sealing, epochs }: Context, signed: SignedKeygenMessage): boolean {
  const { author, message } = signed;
  if (author === undefined || sealing === undefined || epochs === undefined) return false;
  const { validators: present, next } = epochs.machine;
  if (message.epoch !== present.set.epoch + 1 || !EARLY_RESULTS.has(sealing.keygen.check(signed))) return false;
  return [...present.set.validators, ...(next?.set.validators ?? [])].some(({ ed25519PublicKey }) => ed25519PublicKey === author.key);
}

const EARLY_RESULTS: ReadonlySet<KeygenResult> = new Set(["wrongSession", "wrongRound", "wrongPhase"]);

/** Keeps an early message outside the pool, where it would look like pending work. */
export function keepIfEarly(context: Context, transaction: ParsedTransaction): void {
  const { keygen } = transaction;
  if (keygen?.author !== undefined && mayCountLater(context, keygen)) context.sealing?.earlyMessages.set(keygen.author.key, transaction);
}

/** After every executed block. */
export function poolEarlyMessages(context: Context): void {
  const early = context.sealing?.earlyMessages;
  for (const [key, transaction] of early ?? []) {
    const message = transaction.keygen as SignedKeygenMessage;
    if (mayCountLater(context, message)) continue;
    early?.delete(key);
    if (refusalOfKeygen(context, transaction, message) === undefined) context.pool.add(transaction);
    context.batches.trim();
  }
}

/** The pooled messages that would count in the next block. */
export function countingMessages({ sealing, pool }: Context): readonly TransactionHash[] {
  if (sealing === undefined) return [];
  const waiting = [...sealing.keygenWaiting.values()].flatMap((hashes) => [...hashes]);
  return waiting.filter((hash) => {
    const message = pool.get(hash)?.keygen;
    return message !== undefined && sealing.keygen.check(message) === "counted";
  });
}

/** After every executed block: a message that cannot count any more would wait for ever, and look like work. */
export function dropLateMessages(context: Context): void {
  const keygenWaiting = context.sealing?.keygenWaiting ?? new Map<ValidatorIndex, Set<TransactionHash>>();
  for (const [validator, waiting] of keygenWaiting) {
    for (const hash of waiting) {
      const message = context.pool.get(hash)?.keygen;
      const error = message === undefined ? undefined : findKeygenError(context, message);
      if (message !== undefined && error === undefined) continue;
      waiting.delete(hash);
      context.pool.remove([hash]);
      if (error !== undefined) context.outbox.effects.push({ type: "dropped", hash, refusal: error });
    }
    if (waiting.size === 0) keygenWaiting.delete(validator);
  }
}

function noteWaiting(context: Context, transaction: ParsedTransaction, message: SignedKeygenMessage): Refusal | undefined {
  const { sealing } = context;
  if (sealing === undefined) return refusalFor("keygenOff");
  const waiting = sealing.keygenWaiting.get(message.message.validator) ?? new Set<TransactionHash>();
  for (const hash of waiting) if (!context.pool.has(hash)) waiting.delete(hash);
  if (waiting.size >= WAITING_PER_VALIDATOR_MAX && !waiting.has(transaction.hash)) return refusalFor("overLimit");
  sealing.keygenWaiting.set(message.message.validator, waiting.add(transaction.hash));
  return undefined;
}

const refusalFor = (reason: string): Refusal => ({
  code: `keygen.${reason}`,
  canRetry: false,
  advice: "Key generation messages are made by validators for the phase that the chain is in; nothing is to be sent again.",
});
