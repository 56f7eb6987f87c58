/** MK42: our free transactions, such as decryption shares of hidden sums, are pooled and gossiped like a client's until they are final.
 *  None is made before the block that asks for it has a checked CC, which the same step stores at the latest. */

import type { DueTransaction, KeyHolder } from "../../../types/sealing/key_holder.ts";
import { signedTransactionCodec, transactionPayloadCodec } from "../../../types/transactions/transaction.ts";
import { armTimer, type Context } from "../context.ts";
import { requestSignature } from "../lease/requests.ts";

/** At the start, and whenever blocks were executed or proven. */
export function advanceDuties(context: Context): void {
  const { sealing, application, blocks, pool } = context;
  dropLateTransactions(context);
  if (sealing === undefined) return;
  const { keygen, suite, sign, self } = sealing;
  const { secretShare } = keygen;
  const validator = self === undefined ? undefined : context.epochContext.validators.set.validators[self]?.ed25519PublicKey;
  if (secretShare === undefined || validator === undefined || blocks.hasDiverged) return;
  const holder: KeyHolder = { validator, shareOf: (points) => suite.sharePoints({ secretShare, points }) };
  const due = application.query("dueTransactions", holder);
  const provenHeight = blocks.execution.proven.height;
  const transactions: Uint8Array[] = [];
  for (const { nonce, height, make } of due) {
    if (height > provenHeight || pool.hasNonce({ sender: validator, nonce })) continue;
    if (sign === undefined) requestDuty(context, { nonce, make });
    else transactions.push(...admit(context, make(sign)));
  }
  publish(context, transactions);
  if (due.some(({ height }) => height > provenHeight)) context.feed({ type: "prove" });
}

/** RS8: the transaction is made with a blank signature, which the signer's then replaces. */
function requestDuty(context: Context, { nonce, make }: Pick<DueTransaction, "nonce" | "make">): void {
  const subject = `free ${nonce}`;
  const blank = context.lease?.pending.has(subject) === true ? undefined : make(() => new Uint8Array(64));
  const decoded = blank && signedTransactionCodec.decode(blank);
  if (decoded?.ok !== true) return;
  const { payload } = decoded.value;
  requestSignature(context, {
    subject,
    request: { kind: "free", payload: transactionPayloadCodec.encode(payload) },
    onAnswer(signature) {
      publish(context, admit(context, signature && signedTransactionCodec.encode({ payload, signature })));
      // Blocks may have been executed meanwhile.
      dropLateTransactions(context);
    },
  });
}

/** Returns the transaction if it was pooled. */
function admit(context: Context, bytes: Uint8Array | undefined): readonly Uint8Array[] {
  const parsed = bytes && context.parse(bytes);
  if (parsed?.ok !== true) return [];
  const { transaction } = parsed;
  const { hash } = transaction;
  if (context.blocks.recentlyFinal.has(hash) || context.batches.has(hash) || !context.pool.add(transaction).ok) return [];
  context.freeWaiting.add(hash);
  context.republisher.note(hash, context.nowMs);
  return [transaction.bytes];
}

function publish(context: Context, transactions: readonly Uint8Array[]): void {
  if (transactions.length === 0) return;
  context.batches.trim();
  context.outbox.effects.push({ type: "gossipTransactions", transactions });
  armTimer(context, "republish", context.config.republishMs);
}

/** A transaction that is no longer free would wait for ever, and look like work. */
function dropLateTransactions({ freeWaiting, pool, application, outbox }: Context): void {
  for (const hash of freeWaiting) {
    const transaction = pool.get(hash);
    const checked = transaction && application.check(transaction);
    if (checked?.ok === true) continue;
    freeWaiting.delete(hash);
    pool.remove([hash]);
    if (checked !== undefined) outbox.effects.push({ type: "dropped", hash, refusal: checked.refusal });
  }
}
