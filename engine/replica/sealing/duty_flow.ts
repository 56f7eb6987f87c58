/** MK42: our free transactions, such as decryption shares of hidden sums, are pooled and gossiped like a client's until they are final.
 *  None is made before the block that asks for it has a checked CC, which the same step stores at the latest. */

import type { ParsedTransaction } from "../../../types/application.ts";
import { signedTransactionCodec, transactionPayloadCodec } from "../../../types/transactions/transaction.ts";
import { armTimer, type Context, isEpochClosing } from "../context.ts";
import { requestSignature } from "../lease/requests.ts";
import type { UnsignedDuty } from "../ledger/messages.ts";

/** At the start, and whenever blocks were executed or proven. */
export function advanceDuties(context: Context): void {
  const { sealing, blocks, pool } = context;
  if (sealing === undefined) return;
  const { secretShare } = sealing.keygen;
  const validator = holderOf(context);
  if (secretShare === undefined || validator === undefined) return;
  const { duties: asking } = sealing;
  asking.isDueAgain = asking.isAsked;
  if (asking.isAsked) return;
  asking.isAsked = true;
  const provenHeight = blocks.execution.proven.height;
  const knownNonces = [...pool.noncesOf(validator), ...noncesWithSigner(context)];
  context.ledger.ask({ type: "duties", validator, secretShare, provenHeight, knownNonces }, ({ duties, isAnyUnproven }) => {
    asking.isAsked = false;
    // EL4: the lease or the epoch may have ended since the request.
    const isCurrent = holderOf(context) === validator && sealing.keygen.secretShare === secretShare;
    if (isCurrent)
      publish(
        context,
        duties.flatMap((duty) => signDuty(context, duty)),
      );
    if (isAnyUnproven) context.feed({ type: "prove" });
    if (asking.isDueAgain) advanceDuties(context);
  });
}

/** Our validator key. Undefined while we may send no duty. */
function holderOf(context: Context): string | undefined {
  const self = context.sealing?.self;
  if (self === undefined || context.blocks.hasDiverged || isEpochClosing(context)) return undefined;
  return context.epochContext.validators.set.validators[self]?.ed25519PublicKey;
}

const SUBJECT = "free ";

const noncesWithSigner = ({ lease }: Context): readonly number[] =>
  [...(lease?.pending.keys() ?? [])].flatMap((subject) => (subject.startsWith(SUBJECT) ? [Number(subject.slice(SUBJECT.length))] : []));

/** Returns the transaction if it was signed at once. RS8: a remote signer's signature comes later. */
function signDuty(context: Context, { nonce, bytes, signingBytes }: UnsignedDuty): readonly Uint8Array[] {
  const subject = `${SUBJECT}${nonce}`;
  const decoded = signedTransactionCodec.decode(bytes);
  if (!decoded.ok) return [];
  const { payload } = decoded.value;
  const sign = context.sealing?.sign;
  if (sign !== undefined) return [signedTransactionCodec.encode({ payload, signature: sign(signingBytes) })];
  requestSignature(context, {
    subject,
    request: { kind: "free", payload: transactionPayloadCodec.encode(payload) },
    onAnswer(signature) {
      if (signature !== undefined) publish(context, [signedTransactionCodec.encode({ payload, signature })]);
    },
  });
  return [];
}

/** Pools and gossips those that are still free when their prechecks come. */
function publish(context: Context, signed: readonly Uint8Array[]): void {
  const parsed = signed.map((bytes) => context.parse(bytes)).flatMap((each) => (each.ok ? [each.transaction] : []));
  if (parsed.length === 0) return;
  context.entrance.enter(parsed, "self", () => {
    const transactions = parsed.filter((transaction) => admit(context, transaction)).map(({ bytes }) => bytes);
    if (transactions.length === 0) return;
    context.batches.trim();
    context.outbox.effects.push({ type: "gossipTransactions", transactions });
    armTimer(context, "republish", context.config.republishMs);
  });
}

function admit(context: Context, transaction: ParsedTransaction): boolean {
  const { hash } = transaction;
  if (context.blocks.recentlyFinal.has(hash) || context.batches.has(hash) || !context.pool.add(transaction).ok) return false;
  context.recheck.volatile.add(transaction);
  context.republisher.note(hash, context.nowMs);
  return true;
}
