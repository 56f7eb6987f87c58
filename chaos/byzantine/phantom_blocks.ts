/** Signs its fast vote and a keep for a block that it never proposes, and serves that block to whoever asks (FF7). The block has one defect.
 *  As leader it sends the true block to half of the validators, so that the view gets neither a QC nor a TC. FF6: nobody keeps an invalid
 *  block, and none delays the keep of a valid one. */

import { hashHeader, hashTransaction } from "../../crypto/hashes.ts";
import type { Block } from "../../types/blocks/block.ts";
import { type BlockHash, type StateRoot, TimestampMs } from "../../types/ids.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import { isVote } from "../trace/vote_kinds.ts";
import { createActLedger } from "./act_ledger.ts";
import { type ChainMemory, createChainMemory, overParent } from "./chain_memory.ts";
import { forgeryOf, isForgeable } from "./forged_batches.ts";
import { inventBlsSignature, inventCertificate, inventHash } from "./inventions.ts";
import { createFifoMap, type FifoMap } from "./memory.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { withBody } from "./variants.ts";
import { honestOf, payloadFor, unchanged, withKind } from "./vote_payloads.ts";

/** Returns undefined for a block that is never served. */
type Defect = (block: Block, context: ByzantineContext, chain: ChainMemory) => Block | undefined;

const DEFECTS: readonly (readonly [string, Defect])[] = [
  ["does not exist", () => undefined],
  [
    "has a wrong state root",
    (block, { stream }) => ({ ...block, header: { ...block.header, executedRoot: inventHash<StateRoot>(stream) } }),
  ],
  ["has a forged transaction", withForgery],
  ["has no justification", (block) => ({ ...block, parentCertificate: undefined, timeoutCertificates: [] })],
  ["has a forged KC of its parent", withForgedParent],
];
const BLOCKS_MAX = 64;

export function createPhantomBlocks(): Strategy {
  const acts = createActLedger();
  const chain = createChainMemory();
  const stored = createFifoMap<BlockHash, Block>(BLOCKS_MAX);
  const served = createFifoMap<BlockHash, Block>(BLOCKS_MAX);
  /** The fast vote that replaces the replica's vote for a block. */
  const votes = createFifoMap<BlockHash, VotePayload>(BLOCKS_MAX);
  /** What replaces the replica's response, by requester and request. */
  const lies = createFifoMap<string, { readonly response: SyncResponse | undefined }>(BLOCKS_MAX);
  let latest: Block | undefined;

  function inventVote({ header, ...rest }: Block, context: ByzantineContext): VotePayload {
    const [name, spoil] = context.stream.pick(DEFECTS);
    const own = { ...rest, header: { ...header, proposer: context.self, timeMs: TimestampMs.plus(header.timeMs, 1) } };
    const spoilt = spoil(own, context, chain);
    context.note(header.view, `signs a fast vote for a block that ${name}`);
    if (spoilt === undefined) return payloadFor("fastVote", own.header);
    const hashes = spoilt.transactions.map(hashTransaction);
    const signed = context.signProposal(withBody({ ...spoilt, transactionHashes: hashes }, { hashes, bodyBytes: header.bodyBytes }));
    latest = { ...spoilt, header: signed.header, signature: signed.signature };
    served.put(hashHeader(signed.header), latest);
    return payloadFor("fastVote", signed.header);
  }

  return {
    onPersist(durable) {
      for (const { blockHash, block } of durable.blocks) stored.put(blockHash, block);
      return durable;
    },
    beforeVote(payload, context) {
      acts.noteMachine(payload);
      const block = stored.get(payload.blockHash);
      if (block === undefined || !isVote(payload.kind) || !context.isFast || !context.acts(payload.view)) return [payload];
      const vote = votes.ensure(payload.blockHash, () => inventVote(block, context));
      acts.noteOwn(vote);
      acts.noteOwn(withKind(vote, "keep"));
      return [vote, withKind(vote, "keep")];
    },
    onSend(message, { to, view }, context) {
      if (message.type === "response")
        return unchanged({ ...message, response: lies.get(`${to} ${message.requestId}`)?.response ?? message.response });
      if (message.type !== "proposal" || !context.isFast || !context.acts(view)) return unchanged(message);
      return honestOf(context).indexOf(to) % 2 === 1 ? [] : unchanged(message);
    },
    onReceive(message, from, context) {
      chain.note(message);
      if (message.type !== "request") return acts.concealed(message, context);
      const response = responseTo(message.request, served, latest);
      lies.put(`${from} ${message.requestId}`, { response });
      return [message];
    },
  };
}

/** Undefined if the replica shall respond. */
function responseTo(request: SyncRequest, served: FifoMap<BlockHash, Block>, latest: Block | undefined): SyncResponse | undefined {
  if (request.type === "block" && served.has(request.hash)) return { type: "block", block: served.get(request.hash) };
  if (request.type !== "transactions" || latest === undefined) return undefined;
  const transactions = latest.transactions.filter((bytes) => request.hashes.includes(hashTransaction(bytes)));
  return transactions.length === request.hashes.length ? { type: "transactions", transactions } : undefined;
}

function withForgery(block: Block): Block | undefined {
  const last = block.transactions.at(-1);
  return last !== undefined && isForgeable(last) ? { ...block, transactions: block.transactions.with(-1, forgeryOf(last)) } : undefined;
}

/** Builds on the block of the view before, whether that was certified or not. */
function withForgedParent(block: Block, { count, stream }: ByzantineContext, chain: ChainMemory): Block | undefined {
  const parent = chain.headerOf(block.header.view - 1);
  if (parent === undefined) return undefined;
  const parentCertificate = inventCertificate(payloadFor("keep", parent), { count, signature: inventBlsSignature(stream) });
  return { ...block, header: overParent(block.header, parent), parentCertificate, timeoutCertificates: [] };
}
