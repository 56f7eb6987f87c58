/** CL26: proves that another transaction has used a nonce. Only then may the operations be signed with a new one: a node that merely claims
 *  it still has the bytes, and could have the operations run twice. */

import "./codecs.ts";

import { hashTransaction } from "../crypto/hashes.ts";
import type { AccountId, TransactionHash } from "../types/ids.ts";
import { sealedEnvelopeCodec } from "../types/sealing/envelope.ts";
import { TRANSACTION_CODES } from "../types/transactions/result_codes.ts";
import { signedTransactionCodec } from "../types/transactions/transaction.ts";
import type { FollowResult } from "./follow.ts";
import type { LightClient } from "./light_client.ts";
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
const SEARCH = { withinMs: 5_000, pauseMs: 100, pageCount: 100, readsMax: 256 } as const;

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
  const { rpc, light, sender, signal } = query;
  const endMs = performance.now() + SEARCH.withinMs;
  const isOver = (): boolean => performance.now() >= endMs || signal?.aborted === true;
  const read = new Set<TransactionHash>();
  let other: TransactionHash | undefined;
  while (!isOver()) {
    if (other === undefined) {
      const page = await rpc.history({ account: sender, count: SEARCH.pageCount }, { signal });
      if (!page.ok) return undefined;
      for (const { hash, sender: from, code } of page.value.transactions) {
        if (other !== undefined || read.size === SEARCH.readsMax || isOver()) break;
        if (from !== sender || !hasRun(code) || read.has(hash)) continue;
        read.add(hash);
        if (await hasNonce(hash, query)) other = hash;
      }
    }
    const receipt = other === undefined ? undefined : await light.receipt(other);
    if (receipt?.ok === true) return hasRun(receipt.value.codes?.code) ? receipt.value.height : undefined;
    if (receipt !== undefined && receipt.reason !== "notCertified" && receipt.reason !== "notFinal") return undefined;
    await new Promise((resolve) => setTimeout(resolve, SEARCH.pauseMs));
  }
  return undefined;
}

async function hasNonce(hash: TransactionHash, { rpc, sender, key = sender, nonce, own, signal }: NonceQuery): Promise<boolean> {
  const shown = own.includes(hash) ? undefined : await rpc.transactionBytes(hash, { signal });
  if (shown?.ok !== true || hashTransaction(shown.value) !== hash) return false;
  const [open, sealed] = [signedTransactionCodec.decode(shown.value), sealedEnvelopeCodec.decode(shown.value)];
  const fields = open.ok ? open.value.payload : sealed.ok ? sealed.value : undefined;
  return fields?.sender === key && fields.nonce === nonce;
}
