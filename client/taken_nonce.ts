/** CL26: proves that another transaction has used a nonce. Only then may the operations be signed with a new one: a node that merely claims
 *  it still has the bytes, and could have the operations run twice. */

import "./codecs.ts";

import { hashTransaction } from "../crypto/hashes.ts";
import { type BoundedMap, createBoundedMap } from "../types/collections/bounded_map.ts";
import type { AccountId, TransactionHash } from "../types/ids.ts";
import { sealedEnvelopeCodec } from "../types/sealing/envelope.ts";
import { FREE_NONCE_MIN } from "../types/sealing/key_holder.ts";
import { TRANSACTION_CODES } from "../types/transactions/result_codes.ts";
import { signedTransactionCodec } from "../types/transactions/transaction.ts";
import type { FollowResult } from "./follow.ts";
import type { LightClient } from "./light_client.ts";
import { NONCE_WINDOW } from "./nonces.ts";
import type { Rpc } from "./rpc.ts";

export interface NonceQuery {
  readonly rpc: Pick<Rpc, "history" | "transactionBytes">;
  readonly light: Pick<LightClient, "receipt">;
  readonly sender: AccountId;
  /** The key that signs for it, if it has changed. */
  readonly key?: AccountId | undefined;
  readonly nonce: number;
  /** Every version of the sender's own transaction. */
  readonly own: readonly TransactionHash[];
  readonly signal: AbortSignal | undefined;
}

const NONCE_TAKEN: readonly unknown[] = ["nonceConflict", "nonceReplayed", "nonceTooOld"];
/** The other transaction must be executed, indexed and certified, which on an idle chain takes a heartbeat. */
const SEARCH = { withinMs: 5_000, pauseMs: 100, pageCount: 100, readsAtOnce: 8 } as const;
/** The key and nonce of transactions that were read, so that a retry goes on where the last search ended. Their hash vouches for them. */
const signedWith = createBoundedMap<TransactionHash, { readonly key: AccountId; readonly nonce: number }>(8_192);
/** For a key and nonce, the cursor above which the history cannot have that nonce. It is one node's word, so each node has its own. */
const cursorsOf = new WeakMap<NonceQuery["rpc"], BoundedMap<string, string>>();

/** L4: a receipt with such a code has used its nonce. */
export const hasRun = (code: number | undefined): boolean => code === TRANSACTION_CODES.ok || code === TRANSACTION_CODES.operationsFailed;

/** Whether a node says that the nonce was not free. */
export function isNonceRefused(result: FollowResult): boolean {
  if (result.type === "executed") return NONCE_TAKEN.includes(result.status.codeName);
  if (result.type === "dropped") return NONCE_TAKEN.includes(result.refusal.code);
  return result.type === "failed" && result.failure.type === "refused" && NONCE_TAKEN.includes(result.failure.code);
}

/** False if there is no proof in time, or the node has no history of accounts. */
export const isNonceTaken = async (query: NonceQuery): Promise<boolean> => (await findNonceUse(query)) !== undefined;

/** The proven height of the block in which a transaction that is not among `own` has used the nonce. */
export async function findNonceUse(query: NonceQuery): Promise<number | undefined> {
  const { light, signal } = query;
  const endMs = performance.now() + SEARCH.withinMs;
  const isOver = (): boolean => performance.now() >= endMs || signal?.aborted === true;
  const asked = new Set<TransactionHash>();
  let other: TransactionHash | undefined;
  // Each round begins with the newest page that may have the transaction, which may just have appeared, and goes twice as far back.
  for (let pagesMax = 1; !isOver(); pagesMax *= 2) {
    const found = other ?? (await searchHistory(query, { pagesMax, asked, isOver }));
    if (found === "noHistory") return undefined;
    other = found;
    const receipt = other === undefined ? undefined : await light.receipt(other);
    if (receipt?.ok === true) return hasRun(receipt.value.codes?.code) ? receipt.value.height : undefined;
    if (receipt !== undefined && receipt.reason !== "notCertified" && receipt.reason !== "notFinal") return undefined;
    await new Promise((resolve) => setTimeout(resolve, SEARCH.pauseMs));
  }
  return undefined;
}

async function searchHistory(
  query: NonceQuery,
  { pagesMax, asked, isOver }: { readonly pagesMax: number; readonly asked: Set<TransactionHash>; isOver(): boolean },
): Promise<TransactionHash | "noHistory" | undefined> {
  const { rpc, sender, key = sender, nonce, own, signal } = query;
  const cursors = cursorsOf.get(rpc) ?? createBoundedMap<string, string>(NONCE_WINDOW);
  cursorsOf.set(rpc, cursors);
  /** Returns the nonce of each transaction that the key has signed. */
  async function noncesOf(hashes: readonly TransactionHash[]): Promise<(number | undefined)[]> {
    const unread = hashes.filter((hash) => !signedWith.has(hash) && !asked.has(hash));
    for (const hash of unread) asked.add(hash);
    await Promise.all(unread.map((hash) => readNonce(hash, query)));
    return hashes.map((hash) => signedWith.get(hash)).map((signed) => (signed?.key === key ? signed.nonce : undefined));
  }
  // L3: the window has passed the nonce, so no newer transaction has it. A free nonce does not move the window (MK41).
  const isPast = (used: number | undefined): boolean => used !== undefined && used >= nonce + NONCE_WINDOW && used < FREE_NONCE_MIN;
  let before = cursors.get(`${key} ${nonce}`);
  for (let pages = 0; pages < pagesMax && !isOver(); pages++) {
    const page = await rpc.history({ account: sender, before, count: SEARCH.pageCount }, { signal });
    if (!page.ok) return pages === 0 ? "noHistory" : undefined;
    const hashes = page.value.transactions.flatMap(({ hash, sender: from, code }) =>
      from === sender && hasRun(code) && !own.includes(hash) ? [hash] : [],
    );
    for (let at = 0; at < hashes.length && !isOver(); at += SEARCH.readsAtOnce) {
      const some = hashes.slice(at, at + SEARCH.readsAtOnce);
      const nonces = await noncesOf(some);
      if (nonces.includes(nonce)) return some[nonces.indexOf(nonce)];
      // L3: the window had not reached the nonce yet, so no older transaction has it.
      if (nonces.some((used) => used !== undefined && used <= nonce - NONCE_WINDOW)) return undefined;
      // A busy program sends faster than all its transactions can be read, so such a page is left out for good.
      if (nonces.some(isPast) && (await noncesOf(hashes.slice(-1))).some(isPast)) {
        if (page.value.next !== undefined) cursors.set(`${key} ${nonce}`, page.value.next);
        break;
      }
    }
    before = page.value.next;
    if (before === undefined) break;
  }
  return undefined;
}

async function readNonce(hash: TransactionHash, { rpc, signal }: NonceQuery): Promise<void> {
  const shown = await rpc.transactionBytes(hash, { signal });
  if (!shown.ok || hashTransaction(shown.value) !== hash) return;
  const [open, sealed] = [signedTransactionCodec.decode(shown.value), sealedEnvelopeCodec.decode(shown.value)];
  const fields = open.ok ? open.value.payload : sealed.ok ? sealed.value : undefined;
  if (fields !== undefined) signedWith.set(hash, { key: fields.sender, nonce: fields.nonce });
}
