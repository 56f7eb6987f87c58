/** The replica's input queue: one list in order of arrival, bounded for inputs from peers. At a validator only bids overtake other
 *  inputs. V12 A full node or builder steps transactions first, and then proposals and certificates by view.
 *
 *  Our own inputs (start, timers, signed votes and proposals, client transactions) and the results of our requests (responses, failures,
 *  a peer's disconnection) are never dropped; each is bounded at its source. A peer's newer status, request for a header, or request or
 *  response of a barrier (CL75) or the startup double-sign check (R16) replaces the older one.
 *
 *  When peers' inputs exceed their bound, in number or in bytes, the peer with the most queued loses its oldest input of the first kind
 *  that it has: bids, transactions, sealing messages, proposals, certificates, votes. So a peer within an equal share loses nothing, and
 *  the byte limit never drops a vote or a certificate, which are tiny. The protocol repeats or fetches everything but bids, and a
 *  proposer without a bid builds the block itself. */

import type { ReplicaInput } from "../../engine/replica/interface.ts";
import { unreachable } from "../../types/assert.ts";
import type { OfferedBid } from "../../types/blocks/bid.ts";
import type { Proposal } from "../../types/blocks/block.ts";
import type { Epoch, View } from "../../types/ids.ts";
import { decryptionBytesOf, type SealingMessage } from "../../types/sealing/decryption_message.ts";
import { type InclusionList, LIST_ENTRY_BYTES } from "../../types/sealing/inclusion_list.ts";
import { SEALING_SIZES } from "../../types/sealing/sealing.ts";
import type { PeerKey, Sender } from "../../types/sender.ts";
import type { TimerTicket } from "./timers.ts";

/** The order in which inputs are dropped from the peer that has the most queued. */
const DROP_ORDER = ["bid", "transactions", "sealing", "proposal", "certificate", "vote"] as const;
type DroppableType = (typeof DROP_ORDER)[number];

export interface InputQueueLimits {
  /** The maximum number of queued proposals, votes, certificates, bids, sealing messages and transaction batches from peers. */
  readonly peerInputsMax: number;
  /** The maximum total size of those inputs in bytes, not counting votes and certificates. */
  readonly peerBytesMax: number;
}

/** For timers, `ticket` identifies which setting of the timer expired. */
export interface QueuedInput {
  readonly input: ReplicaInput;
  readonly ticket: TimerTicket | undefined;
}

export interface InputQueue {
  /** An input for the next turn, from any part of the node. */
  submit(input: ReplicaInput): void;
  push(queued: QueuedInput): void;
  /** Puts inputs that result from the last step at the front of the queue. */
  pushFirst(inputs: readonly ReplicaInput[]): void;
  /** Empties the queue. */
  takeAll(): QueuedInput[];
  /** Registers the consumer's callback for every later push. */
  onPush(wake: () => void): void;
  /** Call when the consumer has stopped. Later pushes are ignored. */
  close(): void;
  readonly length: number;
  readonly droppedCount: number;
}

interface Droppable {
  readonly queued: QueuedInput;
  readonly bytes: number;
}

/** The queued inputs of one peer, each kind oldest first. */
interface Share {
  inputs: number;
  bytes: number;
  readonly byType: Map<DroppableType, Set<Droppable>>;
}

/** `onDropped` is called for each input that is dropped because the queue is full. */
export function createInputQueue(
  limits: InputQueueLimits & { readonly isFollower?: () => boolean },
  onDropped?: (input: ReplicaInput) => void,
): InputQueue {
  let first: QueuedInput[] = [];
  const waiting = new Set<QueuedInput>();
  const shares = new Map<PeerKey, Share>();
  const newest = new Map<string, QueuedInput>();
  let peerInputs = 0;
  let peerBytes = 0;
  let droppedCount = 0;
  let wake = (): void => undefined;
  let isClosed = false;

  function shareOf(peer: PeerKey): Share {
    let share = shares.get(peer);
    if (share === undefined) {
      share = { inputs: 0, bytes: 0, byType: new Map() };
      shares.set(peer, share);
    }
    return share;
  }

  function drop(share: Share, type: DroppableType, dropped: Droppable): void {
    share.byType.get(type)?.delete(dropped);
    waiting.delete(dropped.queued);
    count(share, { inputs: -1, bytes: -dropped.bytes });
    droppedCount += 1;
    onDropped?.(dropped.queued.input);
  }

  function count(share: Share, change: { readonly inputs: number; readonly bytes: number }): void {
    share.inputs += change.inputs;
    share.bytes += change.bytes;
    peerInputs += change.inputs;
    peerBytes += change.bytes;
  }

  /** Drops one input that uses `resource` from the peer that uses the most of it. */
  function dropOne(resource: "inputs" | "bytes"): void {
    let largest: Share | undefined;
    for (const share of shares.values()) if (largest === undefined || share[resource] > largest[resource]) largest = share;
    if (largest === undefined) return;
    for (const type of DROP_ORDER) {
      for (const candidate of largest.byType.get(type) ?? []) {
        if (resource === "inputs" || candidate.bytes > 0) return drop(largest, type, candidate);
      }
    }
  }

  function pushDroppable(queued: QueuedInput, type: DroppableType, peer: PeerKey): void {
    const share = shareOf(peer);
    const added = { queued, bytes: bytesOf(queued.input) };
    const ofType = share.byType.get(type);
    if (ofType === undefined) share.byType.set(type, new Set([added]));
    else ofType.add(added);
    count(share, { inputs: 1, bytes: added.bytes });
    while (peerBytes > limits.peerBytesMax) dropOne("bytes");
    while (peerInputs > limits.peerInputsMax) dropOne("inputs");
  }

  function push(queued: QueuedInput): void {
    if (isClosed) return;
    const { input } = queued;
    const key = newestOnly(input);
    if (key !== undefined) {
      const older = newest.get(key);
      if (older !== undefined) waiting.delete(older);
      newest.set(key, queued);
    }
    waiting.add(queued);
    const origin = originOf(input);
    if (origin !== undefined) pushDroppable(queued, origin.type, origin.peer);
    wake();
  }

  return {
    submit: (input) => push({ input, ticket: undefined }),
    push,
    pushFirst(inputs) {
      first = [...inputs.map((input) => ({ input, ticket: undefined })), ...first];
    },
    takeAll() {
      const taken = [...first, ...(limits.isFollower?.() === true ? inFollowersOrder(waiting) : withBidsFirst(waiting))];
      first = [];
      for (const collection of [waiting, shares, newest]) collection.clear();
      peerInputs = 0;
      peerBytes = 0;
      return taken;
    },
    onPush(listener) {
      wake = listener;
    },
    close() {
      isClosed = true;
    },
    get length() {
      return first.length + waiting.size;
    },
    get droppedCount() {
      return droppedCount;
    },
  };
}

/** T6: a timer or a vote may make the leader propose, and a bid behind it would come too late. */
function withBidsFirst(waiting: ReadonlySet<QueuedInput>): readonly QueuedInput[] {
  const ordered: QueuedInput[] = [];
  for (const queued of waiting) if (queued.input.type === "bid") ordered.push(queued);
  for (const queued of waiting) if (queued.input.type !== "bid") ordered.push(queued);
  return ordered;
}

/** V12: a follower that lags reads several views from one validator before those of the next. In that order it would request blocks and
 *  transactions that are in this queue already. */
function inFollowersOrder(waiting: ReadonlySet<QueuedInput>): readonly QueuedInput[] {
  const needed: QueuedInput[] = [];
  const byView: { readonly queued: QueuedInput; readonly epoch: Epoch; readonly view: View; readonly rank: number }[] = [];
  const rest: QueuedInput[] = [];
  for (const queued of waiting) {
    const { input } = queued;
    if (input.type === "proposal" || input.type === "certificate") {
      const { epoch, view } = input.type === "proposal" ? input.proposal.header : input.certificate.ballot;
      byView.push({ queued, epoch, view, rank: input.type === "proposal" ? 0 : 1 });
    } else if (input.type === "transactions" || input.type === "batch" || input.type === "boundary") needed.push(queued);
    else rest.push(queued);
  }
  byView.sort((left, right) => left.epoch - right.epoch || left.view - right.view || left.rank - right.rank);
  return [...needed, ...byView.map(({ queued }) => queued), ...rest];
}

/** Returns a key for inputs of which only the newest per peer is kept. */
function newestOnly(input: ReplicaInput): string | undefined {
  if (input.type === "peerStatus") return `status ${input.peer}`;
  if (input.type === "validatorLinks") return "links";
  if (input.type === "signaturesRequest") return `signaturesRequest ${input.by}`;
  if (input.type === "headerRequest") return `header ${input.from.type === "self" ? input.isAwaited : input.from.peer}`;
  if (input.type === "barrier") return input.type;
  if ((input.type === "barrierRequest" || input.type === "barrierResponse") && input.from.type !== "self")
    return `${input.type} ${input.from.peer}`;
  return input.type === "signatures" && input.from.type !== "self" ? `signatures ${input.from.peer}` : undefined;
}

/** The peer that an input is charged to; undefined if the input is never dropped. */
function originOf(input: ReplicaInput): { readonly type: DroppableType; readonly peer: PeerKey } | undefined {
  switch (input.type) {
    case "vote":
    case "certificate":
    case "proposal":
    case "sealing":
    case "bid":
      return ofPeer(input.type, input.from);
    case "transactions":
    case "batch":
      return input.source.type === "client" ? undefined : ofPeer("transactions", input.source.sender);
    default:
      return undefined;
  }
}

const ofPeer = (type: DroppableType, from: Sender): { readonly type: DroppableType; readonly peer: PeerKey } | undefined =>
  from.type === "self" ? undefined : { type, peer: from.peer };

function bytesOf(input: ReplicaInput): number {
  if (input.type === "sealing") return sealingBytesOf(input.message);
  if (input.type === "proposal") return proposalBytesOf(input.proposal);
  if (input.type === "bid") return bidBytesOf(input.offered);
  if (input.type === "batch") return input.transactions.reduce((sum, { length }) => sum + length, 0);
  if (input.type !== "transactions") return 0;
  let bytes = 0;
  for (const transaction of input.transactions) bytes += transaction.bytes.length;
  return bytes;
}

const HASH_BYTES = 32;
const bidBytesOf = ({ bid, tailHashes }: OfferedBid): number => bid.bundle.length + HASH_BYTES * tailHashes.length;
const listBytesOf = ({ entries }: InclusionList): number => LIST_ENTRY_BYTES * entries.length;
const proposalBytesOf = ({ transactionHashes, lists, bid }: Proposal): number =>
  HASH_BYTES * transactionHashes.length + lists.reduce((total, list) => total + listBytesOf(list), 0) + (bid?.bundle.length ?? 0);

/** Roughly what the message takes on the wire. */
function sealingBytesOf(message: SealingMessage): number {
  switch (message.type) {
    case "list":
      return listBytesOf(message.list);
    case "shares":
      return SEALING_SIZES.point * message.shares.length;
    case "seeds":
      return message.openings.reduce((total, { opening }) => total + decryptionBytesOf(opening), 0);
    case "proofs":
      return message.batches.reduce((total, { shares }) => total + SEALING_SIZES.proof + SEALING_SIZES.point * shares.length, 0);
    case "openingRequest":
    case "proofRequest":
      return 2 * message.positions.length;
    default:
      return unreachable(message);
  }
}
