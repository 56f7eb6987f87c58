/** LT7: among distant validators, a leader publishes the transactions of a small block with its proposal, and the author of
 *  an inclusion list its first entries. Otherwise a faulty validator could add a round trip to every view, by giving a transaction to only
 *  one of the others. */

import type { ParsedTransaction } from "../../../types/application.ts";
import type { InclusionList } from "../../../types/sealing/inclusion_list.ts";
import { createPlainFields } from "../../../types/transactions/plain.ts";
import type { Context } from "../context.ts";
import type { Sealing } from "../sealing/sealing.ts";
import type { Contents } from "./contents.ts";

const PUSHED_BYTES_MAX = 128 * 1024;

/** Call it with the contents of a block that we have built. */
export function pushContents(context: Context, contents: Contents): void {
  const { pushedTransactionsMax = 0 } = context.config;
  if (contents.length > pushedTransactionsMax || contents.bytes > PUSHED_BYTES_MAX) return;
  const transactions = contents
    .encoded("copied")
    .filter((bytes, position) => isAdmitted(context, contents.objectAt(position)) && mayPublish(context, bytes));
  if (transactions.length > 0) context.outbox.effects.push({ type: "gossipTransactions", transactions });
}

/** Call it with each list that we make for another validator. In a view, all authors together publish no more than a leader. */
export function pushEntries(
  { config, outbox }: Context,
  sealing: Sealing,
  { view, entries }: Pick<InclusionList, "view" | "entries">,
): void {
  const countMax = Math.floor((config.pushedTransactionsMax ?? 0) / sealing.validatorCount);
  if (sealing.pushed?.view !== view) sealing.pushed = { view, ids: new Set(), bytes: 0 };
  const { pushed } = sealing;
  const transactions: Uint8Array[] = [];
  for (const { id } of entries) {
    if (pushed.ids.size >= countMax) break;
    const bytes = pushed.ids.has(id) ? undefined : sealing.pool.get(id)?.bytes;
    if (bytes === undefined || pushed.bytes + bytes.length > PUSHED_BYTES_MAX / sealing.validatorCount) continue;
    pushed.ids.add(id);
    pushed.bytes += bytes.length;
    transactions.push(bytes);
  }
  if (transactions.length > 0) outbox.effects.push({ type: "gossipTransactions", transactions });
}

/** A list can name a sealed transaction that we know only from a faulty leader's block, where no rule of the pool applies. Peers would
 *  penalize us for one that pays no fee, for example. */
function isAdmitted({ sealing }: Context, transaction: ParsedTransaction | undefined): boolean {
  if (transaction?.sealed === undefined) return true;
  return (sealing?.pool.get(transaction.hash) ?? sealing?.listed.get(transaction.hash)) !== undefined;
}

/** SP11: a plain transaction may be merely attested, and we answer for what we send. */
function mayPublish({ plain, verifyEd25519 }: Context, bytes: Uint8Array): boolean {
  const check = plain.read(bytes, 0, bytes.length, createPlainFields()) ? plain.signatureOf(bytes, 0, bytes.length) : undefined;
  return check === undefined || verifyEd25519(check.publicKey, check.message, check.signature);
}
