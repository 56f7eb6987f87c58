/** MK42: our free transactions, such as decryption shares of hidden sums, are pooled and gossiped like a client's until they are final.
 *  None is made before the block that asks for it has a checked CC, which the same step stores at the latest. */

import type { KeyHolder } from "../../../types/sealing/key_holder.ts";
import { armTimer, type Context } from "../context.ts";

/** At the start, and whenever blocks were executed or proven. */
export function advanceDuties(context: Context): void {
  const { sealing, application, blocks, pool, outbox } = context;
  dropLateTransactions(context);
  if (sealing === undefined) return;
  const { keygen, suite, sign, self } = sealing;
  const { secretShare } = keygen;
  const validator = self === undefined ? undefined : context.epochContext.validators.set.validators[self]?.ed25519PublicKey;
  if (secretShare === undefined || sign === undefined || validator === undefined || blocks.hasDiverged) return;
  const holder: KeyHolder = { validator, shareOf: (points) => suite.sharePoints({ secretShare, points }) };
  const due = application.query("dueTransactions", holder);
  const provenHeight = blocks.execution.proven.height;
  const transactions: Uint8Array[] = [];
  for (const { nonce, height, make } of due) {
    if (height > provenHeight || pool.hasNonce({ sender: validator, nonce })) continue;
    const bytes = make(sign);
    const parsed = bytes && context.parse(bytes);
    if (parsed?.ok !== true || blocks.recentlyFinal.has(parsed.transaction.hash) || context.batches.has(parsed.transaction.hash)) continue;
    if (!pool.add(parsed.transaction).ok) continue;
    context.freeWaiting.add(parsed.transaction.hash);
    context.republisher.note(parsed.transaction.hash, context.nowMs);
    transactions.push(parsed.transaction.bytes);
  }
  if (transactions.length > 0) {
    context.batches.trim();
    outbox.effects.push({ type: "gossipTransactions", transactions });
    armTimer(context, "republish", context.config.republishMs);
  }
  if (due.some(({ height }) => height > provenHeight)) context.feed({ type: "prove" });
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
