/** Claims the greatest height so that it is asked first, then responds with exactly one defect: a fabricated block under a real CC,
 *  headers that lead to it but do not form a chain, other bodies, a QC instead of the CC, or a block other than the requested one. R7,
 *  failure 7: every condition on a response is checked. */

import { hashHeader } from "../../crypto/hashes.ts";
import type { Block, BlockHeader } from "../../types/blocks/block.ts";
import { type BlockHash, Height, TimestampMs } from "../../types/ids.ts";
import type { PeerStatus, SyncResponse } from "../../types/sync/sync.ts";
import type { Certificate } from "../../types/votes/vote.ts";
import type { Stream } from "../trace/streams.ts";
import { inventBlsSignature, inventHash } from "./inventions.ts";
import { createFifoMap, createSample, type FifoMap, type Sample } from "./memory.ts";
import { poisoned } from "./poisoned_blocks.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { honestOf, unchanged } from "./vote_payloads.ts";

/** Blocks and QCs seen so far, used to corrupt responses. */
interface Seen {
  readonly blocks: Sample<Block>;
  readonly quorums: FifoMap<BlockHash, Certificate>;
}

interface Answer {
  readonly response: SyncResponse;
  readonly what: string;
}

/** Far enough ahead to be asked at once, and before anybody who tells the truth. */
const LEAD_MIN = 16;
const LEAD_MAX = 64;
const QUORUMS_MAX = 256;

export function createNearlyTrueAnswers(): Strategy {
  const seen: Seen = { blocks: createSample({ earlyMax: 8, lateMax: 24 }), quorums: createFifoMap(QUORUMS_MAX) };
  return {
    onSend(message, { to }, context) {
      const { view } = context.status;
      if (message.type === "status") {
        if (!context.acts(view)) return unchanged(message);
        context.note(view, `claims a great height towards ${to}`);
        return unchanged({ type: "status", status: greatStatus(message.status, context.stream) });
      }
      if (message.type !== "response") return unchanged(message);
      const answer = context.acts(view) ? nearly(message.response, seen, context) : undefined;
      keep(message.response, seen.blocks);
      if (answer === undefined) return unchanged(message);
      context.note(view, `answers ${to} with ${answer.what}`);
      return unchanged({ ...message, response: answer.response });
    },
    onReceive(message) {
      const quorum = message.type === "proposal" ? message.proposal.parentCertificate : undefined;
      if (quorum !== undefined) seen.quorums.put(quorum.ballot.blockHash, quorum);
      if (message.type === "response") keep(message.response, seen.blocks);
      return [message];
    },
    onView(view, context) {
      const honest = honestOf(context);
      if (honest.length === 0 || !context.acts(view)) return;
      const to = context.stream.pick(honest);
      context.note(view, `claims a great height towards ${to} out of turn`);
      context.send(to, { type: "status", status: greatStatus(statusOf(context), context.stream) }, 0);
    },
  };
}

function statusOf({ status }: ByzantineContext): PeerStatus {
  const { epoch, view, executedHeight, executedHash } = status;
  return { epoch, view, finalHeight: executedHeight, finalHash: executedHash, oldestHeight: Height.ZERO };
}

function keep(response: SyncResponse, blocks: Sample<Block>): void {
  if (response.type === "block" && response.block !== undefined) blocks.add(response.block);
  if (response.type === "blocks") for (const block of response.blocks.slice(-4)) blocks.add(block);
}

function greatStatus(status: PeerStatus, stream: Stream): PeerStatus {
  const finalHeight = Height.plus(status.finalHeight, stream.between(LEAD_MIN, LEAD_MAX));
  return { ...status, finalHeight, finalHash: inventHash<BlockHash>(stream), oldestHeight: Height.ZERO };
}

/** Returns undefined if there is nothing to corrupt, and the true response is sent. */
function nearly(response: SyncResponse, { blocks, quorums }: Seen, context: ByzantineContext): Answer | undefined {
  if (response.type === "headers") return nearlyHeaders(response, quorums, context.stream);
  if (response.type === "blocks") return nearlyBlocks(response, blocks, context.stream);
  if (response.type === "block" && response.block !== undefined) return nearlyBlock(response.block, blocks, context.stream);
  // Withholds the transactions, so that the peer falls back to requesting the body by block hash.
  if (response.type !== "transactions" || response.transactions.length === 0) return undefined;
  return { response: { ...response, transactions: [] }, what: "no transactions" };
}

function nearlyHeaders(page: Extract<SyncResponse, { type: "headers" }>, quorums: Seen["quorums"], stream: Stream): Answer | undefined {
  const { headers, certificate } = page;
  const last = headers.at(-1);
  if (last === undefined) return undefined;
  switch (stream.below(certificate === undefined ? 2 : 4)) {
    case 0: {
      const madeUp = { ...last, timeMs: TimestampMs.plus(last.timeMs, 1) };
      return { response: { ...page, headers: headers.with(-1, madeUp) }, what: "a made-up header in place of the certified one" };
    }
    case 1: {
      const [first, ...others] = headers;
      if (first === undefined || others.length === 0) return undefined;
      const lowest = { ...first, timeMs: TimestampMs.plus(first.timeMs, 1) };
      return { response: { ...page, headers: [lowest, ...others] }, what: "headers that are no chain" };
    }
    case 2: {
      const forged = certificate === undefined ? undefined : { ...certificate, signature: inventBlsSignature(stream) };
      return { response: { ...page, certificate: forged }, what: "a CC that nobody signed" };
    }
    default: {
      const end = headers.findLastIndex((header) => quorums.has(hashHeader(header)));
      if (end < 0) return undefined;
      const proof = quorums.get(hashHeader(headers[end] as BlockHeader));
      return { response: { ...page, headers: headers.slice(0, end + 1), certificate: proof }, what: "a QC in place of a CC" };
    }
  }
}

/** A block's hash covers its body, but not the proposer's signature or the parent's certificate. A node that does not check those must
 *  not get others blamed by serving them. */
function nearlyBlocks(answer: Extract<SyncResponse, { type: "blocks" }>, seen: Sample<Block>, stream: Stream): Answer | undefined {
  const { blocks } = answer;
  if (blocks.length === 0) return undefined;
  if (stream.chance(0.5)) {
    const unsigned = blocks.map((block) => poisoned(block, stream));
    return { response: { ...answer, blocks: unsigned }, what: "blocks under made-up signatures" };
  }
  const spoilt = blocks.map((block) => withOtherBody(block, seen, stream) ?? block);
  return { response: { ...answer, blocks: spoilt }, what: "other bodies under their headers" };
}

function nearlyBlock(block: Block, seen: Sample<Block>, stream: Stream): Answer | undefined {
  const other = seen.pick(stream);
  const isOther = other !== undefined && hashHeader(other.header) !== hashHeader(block.header);
  if (isOther && stream.chance(0.5)) return { response: { type: "block", block: other }, what: "another block" };
  const spoilt = withOtherBody(block, seen, stream);
  return spoilt === undefined ? undefined : { response: { type: "block", block: spoilt }, what: "another body" };
}

/** Replaces one transaction with another valid one that the header does not name. The count stays, or the codec would reject the block. */
function withOtherBody(block: Block, seen: Sample<Block>, stream: Stream): Block | undefined {
  const { transactions } = block;
  const own = new Set(transactions);
  const other = seen.pick(stream)?.transactions.find((transaction) => !own.has(transaction));
  return other === undefined || transactions.length === 0 ? undefined : { ...block, transactions: transactions.with(-1, other) };
}
