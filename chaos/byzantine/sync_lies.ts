/** Sends wrong and unsolicited sync responses (other blocks, changed bodies, swapped proofs, nothing, far too much, another type), and
 *  claims huge heights in its status. A response is checked against its request and proven by certificates (failure 7, R7). After a bad
 *  one another peer is asked, and a claimed height is only a hint of whom to ask. */

import type { Block } from "../../types/blocks/block.ts";
import { type BlockHash, Height, type StateRoot, TimestampMs, ValidatorIndex, View } from "../../types/ids.ts";
import type { PeerStatus, SyncResponse } from "../../types/sync/sync.ts";
import type { WireMessage } from "../trace/events.ts";
import type { Stream } from "../trace/streams.ts";
import { type ChainMemory, createChainMemory } from "./chain_memory.ts";
import { inventBlsSignature, inventHash } from "./inventions.ts";
import { createSample, type Sample } from "./memory.ts";
import type { ByzantineContext, Strategy } from "./strategy.ts";
import { othersOf, unchanged } from "./vote_payloads.ts";

const UNASKED_MAX = 3;
const REQUEST_IDS_GUESSED = 64;
const REPEATED_BLOCKS_MAX = 64;
const REPEATED_CERTIFICATES_MAX = 256;
const HUGE = 2 ** 40;

export function createSyncLies(): Strategy {
  const seen = createSample<SyncResponse>({ earlyMax: 8, lateMax: 24 });
  const chain = createChainMemory();
  return {
    onSend(message, { to }, context) {
      const { view } = context.status;
      if (message.type === "status" && context.acts(view)) {
        context.note(view, `claims a false status towards ${to}`);
        return unchanged({ type: "status", status: falseStatus(message.status, context) });
      }
      if (message.type !== "response") return unchanged(message);
      seen.add(message.response);
      if (!context.acts(view)) return unchanged(message);
      const lesser = context.isFast && context.stream.chance(0.5) ? withLesserProof(message.response, chain) : undefined;
      const lie = lesser ?? lieAbout(message.response, seen, context);
      context.note(view, lie === undefined ? `answers ${to} nothing` : `answers ${to} with a wrong ${lie.type}`);
      return lie === undefined ? [] : unchanged({ ...message, response: lie });
    },
    onReceive(message) {
      chain.note(message);
      if (message.type === "response") seen.add(message.response);
      return [message];
    },
    onView(view, context) {
      const targets = othersOf(context);
      if (targets.length === 0 || !context.acts(view)) return;
      const count = context.stream.between(1, UNASKED_MAX);
      for (let index = 0; index < count; index++) context.send(context.stream.pick(targets), unasked(seen, context), 0);
      context.note(view, `sends ${count} answers that nobody asked for`);
    },
  };
}

/** FF3: the first QC or KC of the proven block, as its FC. The codec takes no other kind, so a fast QC is valid and the others are not. */
function withLesserProof(response: SyncResponse, chain: ChainMemory): SyncResponse | undefined {
  if (response.type !== "headers" && response.type !== "snapshot") return undefined;
  const lesser = response.certificate && chain.certificate("vote", response.certificate.ballot.view);
  return lesser && { ...response, certificate: { ...lesser, ballot: { ...lesser.ballot, kind: "fastVote" } } };
}

function unasked(seen: Sample<SyncResponse>, context: ByzantineContext): WireMessage {
  const { stream, status } = context;
  const truth = {
    epoch: context.status.epoch,
    view: status.view,
    finalHeight: status.executedHeight,
    finalHash: status.executedHash,
    oldestHeight: Height.ZERO,
  };
  if (stream.chance(0.4)) return { type: "status", status: falseStatus(truth, context) };
  const known = seen.pick(stream) ?? { type: "status", status: truth };
  const response = lieAbout(known, seen, context) ?? known;
  return { type: "response", requestId: stream.below(REQUEST_IDS_GUESSED), response };
}

function falseStatus(status: PeerStatus, { stream }: ByzantineContext): PeerStatus {
  const finalHash = inventHash<BlockHash>(stream);
  switch (stream.below(4)) {
    case 0:
      return { ...status, view: View.plus(status.view, HUGE), finalHeight: Height.plus(status.finalHeight, HUGE), finalHash };
    case 1:
      return { ...status, finalHeight: Height.plus(status.finalHeight, stream.between(1, 50)), finalHash };
    case 2:
      return { ...status, finalHash, oldestHeight: Height.plus(status.finalHeight, 10) };
    default:
      return { ...status, view: View.ZERO, finalHeight: Height.ZERO, oldestHeight: Height.ZERO };
  }
}

/** Returns undefined for no response. Every result passes the response codec. */
function lieAbout(response: SyncResponse, seen: Sample<SyncResponse>, context: ByzantineContext): SyncResponse | undefined {
  const { stream } = context;
  const choice = stream.below(10);
  if (choice === 0) return undefined;
  // An older response, perhaps of another type.
  if (choice === 1) return seen.pick(stream);
  switch (response.type) {
    case "status":
      return { type: "status", status: falseStatus(response.status, context) };
    case "headers":
      return wrongHeaders(response, seen, stream);
    case "blocks":
      return wrongBlocks(response, stream);
    case "boundaries":
      return response;
    case "block":
      return { type: "block", block: wrongBlock(response.block, seen, stream) };
    case "timeoutCertificates":
      return wrongCertificates(response, stream);
    case "transactions":
      return wrongTransactions(response, seen, stream);
    case "snapshot":
      return wrongSnapshot(response, stream);
    case "parts":
      return { ...response, parts: response.parts.map((part) => flipped(part, stream)) };
    case "keygen":
      return { ...response, pieces: [stream.bytes(stream.between(1, 300))] };
  }
}

type HeadersResponse = Extract<SyncResponse, { readonly type: "headers" }>;
type BlocksResponse = Extract<SyncResponse, { readonly type: "blocks" }>;

/** Seeds that decrypt nothing, unproven failures, or one decryption result too few. */
function wrongDecryptions({ openings }: BlocksResponse, stream: Stream): BlocksResponse["openings"] {
  const lie = stream.below(3);
  return openings.map((ofBlock) => {
    if (lie === 0) return ofBlock.slice(1);
    return ofBlock.map((opening) => {
      if (stream.chance(0.5)) return opening;
      const share = { validator: ValidatorIndex.of(0), share: stream.bytes(32), proof: stream.bytes(64) };
      return lie === 1 ? { type: "seed", seed: stream.bytes(32) } : { type: "failed", shares: [share] };
    });
  });
}

/** Selects blocks with their decryption results by index. */
function inOrder({ blocks, openings }: BlocksResponse, indices: readonly number[]): Pick<BlocksResponse, "blocks" | "openings"> {
  return { blocks: indices.flatMap((index) => blocks[index] ?? []), openings: indices.map((index) => openings[index] ?? []) };
}

function wrongHeaders(page: HeadersResponse, seen: Sample<SyncResponse>, stream: Stream): SyncResponse {
  const { headers, certificate } = page;
  if (headers.length === 0) return page;
  const at = stream.below(headers.length);
  switch (stream.below(6)) {
    case 0:
      return { ...page, headers: [], certificate: undefined };
    case 1:
      return { ...page, headers: headers.toReversed() };
    case 2:
      return headers.length === 1 ? page : { ...page, headers: headers.filter((_, index) => index !== at) };
    case 3:
      return {
        ...page,
        headers: headers.map((each, index) => (index === at ? { ...each, timeMs: TimestampMs.plus(each.timeMs, 1) } : each)),
      };
    case 4:
      return certificate === undefined ? page : { ...page, certificate: { ...certificate, signature: inventBlsSignature(stream) } };
    default: {
      const other = seen.pick(stream);
      return { ...page, certificate: other?.type === "headers" ? other.certificate : undefined };
    }
  }
}

function wrongBlocks(answer: BlocksResponse, stream: Stream): SyncResponse {
  const { blocks } = answer;
  if (answer.openings.some((openings) => openings.length > 0) && stream.chance(0.4))
    return { ...answer, openings: wrongDecryptions(answer, stream) };
  if (blocks.length === 0) return answer;
  switch (stream.below(5)) {
    case 0:
      return { type: "blocks", blocks: [], openings: [] };
    case 1:
      return { type: "blocks", ...inOrder(answer, [...blocks.keys()].reverse()) };
    case 2:
      return { type: "blocks", ...inOrder(answer, blocks.length > 1 ? [...blocks.keys()].slice(1) : [0, 0]) };
    case 3: {
      const repeated = Array.from({ length: REPEATED_BLOCKS_MAX }, (_, index) => index % blocks.length);
      return { type: "blocks", ...inOrder(answer, repeated) };
    }
    default: {
      const at = stream.below(blocks.length);
      return { ...answer, blocks: blocks.map((block, index) => (index === at ? changedBlock(block, stream) : block)) };
    }
  }
}

function wrongBlock(block: Block | undefined, seen: Sample<SyncResponse>, stream: Stream): Block | undefined {
  const other = seen.pick(stream);
  const known = other?.type === "block" ? other.block : other?.type === "blocks" ? other.blocks[0] : undefined;
  const model = block ?? known;
  switch (stream.below(3)) {
    case 0:
      return undefined;
    case 1:
      return known;
    default:
      return model === undefined ? undefined : changedBlock(model, stream);
  }
}

/** Another body under the same header, another header over the same body, or a justification that is not its own. */
function changedBlock(block: Block, stream: Stream): Block {
  const [first, ...rest] = block.transactions;
  switch (stream.below(3)) {
    case 0:
      if (first !== undefined && first.length > 0) return { ...block, transactions: [flipped(first, stream), ...rest] };
      return { ...block, header: { ...block.header, timeMs: TimestampMs.plus(block.header.timeMs, 1) } };
    case 1:
      return { ...block, header: { ...block.header, timeMs: TimestampMs.plus(block.header.timeMs, 1) } };
    default: {
      const { parentCertificate } = block;
      if (parentCertificate === undefined) return { ...block, signature: flipped(block.signature, stream) };
      return { ...block, parentCertificate: { ...parentCertificate, signature: inventBlsSignature(stream) } };
    }
  }
}

/** A wrong root, a wrong DKG state, a wrong manifest, or a forged CC. */
function wrongSnapshot(offer: Extract<SyncResponse, { readonly type: "snapshot" }>, stream: Stream): SyncResponse {
  const { headers, certificate, manifest } = offer;
  const [naming, ...others] = headers;
  const [keygen, ...pieces] = manifest;
  if (naming === undefined || certificate === undefined || keygen === undefined) return offer;
  switch (stream.below(4)) {
    case 0:
      return { ...offer, headers: [{ ...naming, executedRoot: inventHash<StateRoot>(stream) }, ...others] };
    case 1:
      return { ...offer, manifest: [stream.bytes(32), ...pieces] };
    case 2:
      return { ...offer, manifest: [keygen, ...pieces.map((piece) => flipped(piece, stream))] };
    default:
      return { ...offer, certificate: { ...certificate, signature: inventBlsSignature(stream) } };
  }
}

function wrongCertificates(response: Extract<SyncResponse, { readonly type: "timeoutCertificates" }>, stream: Stream): SyncResponse {
  const { certificates } = response;
  const [first] = certificates;
  if (first === undefined) return response;
  switch (stream.below(4)) {
    case 0:
      return { ...response, certificates: [] };
    case 1:
      return { ...response, certificates: Array.from({ length: REPEATED_CERTIFICATES_MAX }, () => first) };
    case 2:
      return { ...response, certificates: [...certificates].reverse().slice(1) };
    default:
      return { ...response, certificates: certificates.map((each) => ({ ...each, signature: inventBlsSignature(stream) })) };
  }
}

function wrongTransactions(
  response: Extract<SyncResponse, { readonly type: "transactions" }>,
  seen: Sample<SyncResponse>,
  stream: Stream,
): SyncResponse {
  const { transactions } = response;
  const other = seen.pick(stream);
  switch (stream.below(4)) {
    case 0:
      return { ...response, transactions: [] };
    case 1:
      return { ...response, transactions: [stream.bytes(stream.between(1, 300))] };
    case 2:
      return {
        ...response,
        transactions: other?.type === "transactions" ? [...transactions, ...other.transactions].slice(0, 256) : transactions.slice(1),
      };
    default:
      return { ...response, transactions: transactions.map((bytes) => (bytes.length === 0 ? bytes : flipped(bytes, stream))) };
  }
}

/** A copy with one bit changed. */
function flipped(bytes: Uint8Array, stream: Stream): Uint8Array {
  const copy = bytes.slice();
  const bit = stream.below(copy.length * 8);
  copy[bit >> 3] = (copy[bit >> 3] as number) ^ (1 << (bit & 7));
  return copy;
}
