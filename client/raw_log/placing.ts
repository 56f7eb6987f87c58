/** CL87: gives packs to one node, and proves the blocks in which it reports them. Packs that wait together share their requests, which
 *  cost more than their bytes. */

import type { BlockHeader } from "../../types/blocks/block.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { WAIT_MS_MAX } from "../../types/rpc/transactions.ts";
import { transactionBatchCodec } from "../../types/transactions/transaction_list.ts";
import { createJoiner } from "../joiner.ts";
import { OFFSET_BYTES, VERSION_BYTES } from "../submissions.ts";
import { LATE, type LogNode, type Refusal, unanswered } from "./nodes.ts";

export interface HashedPack {
  readonly bytes: Uint8Array;
  readonly hash: TransactionHash;
}

/** The header of a block that is proven to hold the pack. */
type Placed = { readonly ok: true; readonly header: BlockHeader } | Refusal;

/** A pack is not sent once `signal` is aborted. */
export type Place = (pack: HashedPack, signal: AbortSignal) => Promise<Placed>;

interface Upload extends HashedPack {
  readonly size: number;
  readonly isPrompt: true;
  readonly signal: AbortSignal;
}

/** More requests at once would all miss their deadline on a slow link. */
const UPLOADS_MAX = 4;

/** `holdMs` is how long the node may keep a pack waiting. */
export function createPlace(node: LogNode, holdMs: number): Place {
  const waitMs = Math.min(holdMs, WAIT_MS_MAX);

  /** Resolves when the node has responded, with a function that gives the result of each pack. */
  async function send(uploads: readonly Upload[]): Promise<(hash: TransactionHash) => Placed | Promise<Placed>> {
    const packs = uploads.filter(({ signal }) => !signal.aborted);
    if (packs.length === 0) return () => LATE;
    const answer = await node.rpc.submitMany(packs.map(({ bytes }) => bytes));
    if (!answer.ok) return () => unanswered(answer);
    const refusals = new Map<TransactionHash, Refusal>();
    for (const [index, { hash }] of packs.entries()) {
      const outcome = answer.value[index];
      if (outcome?.type === "refused")
        refusals.set(hash, { ok: false, reason: outcome.refusal.code, pauseMs: outcome.refusal.retryAfterMs });
    }
    const accepted = packs.map(({ hash }) => hash).filter((hash) => !refusals.has(hash));
    const found = awaitBlocks(node, accepted, waitMs);
    return (hash) => refusals.get(hash) ?? found.then((results) => results.get(hash) ?? LATE);
  }

  const join = createJoiner({ sizeMax: transactionBatchCodec.bytesMax - VERSION_BYTES, underWayMax: UPLOADS_MAX, send });
  return async ({ bytes, hash }, signal) => (await join({ bytes, hash, signal, size: OFFSET_BYTES + bytes.length, isPrompt: true }))(hash);
}

/** It asks for the first pack that has no result yet. That pack's block usually holds the others too. */
async function awaitBlocks(node: LogNode, hashes: readonly TransactionHash[], waitMs: number): Promise<Map<TransactionHash, Placed>> {
  const results = new Map<TransactionHash, Placed>();
  for (const hash of hashes) {
    if (results.has(hash)) continue;
    const block = await blockOf(node, hash, waitMs);
    for (const each of hashes) if (!results.has(each) && (!block.ok || block.value.includes(each))) results.set(each, block);
  }
  return results;
}

async function blockOf(node: LogNode, hash: TransactionHash, waitMs: number) {
  const status = await node.rpc.transaction(hash, { waitMs });
  if (!status.ok) return unanswered(status);
  if (!("height" in status.value)) return { ok: false, reason: "notFinal" } as const;
  const block = await node.block(status.value.height);
  return !block.ok || block.value.includes(hash) ? block : ({ ok: false, reason: "otherBody" } as const);
}
