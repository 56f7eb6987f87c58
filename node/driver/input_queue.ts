/** Inputs that wait for the machine: one list in order of arrival, bounded for what peers send.
 *
 *  Never dropped: our own inputs (start, timers, signed votes and proposals, transactions of clients) and what we asked for
 *  (responses, failures, a peer's leaving); each of these is bounded where it is made. A newer status of a peer, or what it
 *  asks and tells of signatures (R16), replaces its older one.
 *
 *  Where peers' inputs exceed their bound, in number or in bytes, the peer that has most of it waiting loses one: the oldest of its bids, else
 *  of its transactions, its messages of the sealed lane, its proposals, its certificates, and of its votes last. So nobody pushes out what
 *  others sent as long as they have no more than an equal share; and too many bytes never cost a vote or a certificate, which hold none to speak of.
 *  All but bids are repeated or fetched by the protocol; without a bid its proposer builds the block itself. */

import type { ReplicaInput } from "../../engine/replica/interface.ts";
import { unreachable } from "../../types/assert.ts";
import type { OfferedBid } from "../../types/blocks/bid.ts";
import type { Proposal } from "../../types/blocks/block.ts";
import { type InclusionList, LIST_ENTRY_BYTES } from "../../types/sealing/inclusion_list.ts";
import { openingBytesOf, type SealingMessage } from "../../types/sealing/opening_message.ts";
import { SEALING_SIZES } from "../../types/sealing/sealing.ts";
import type { PeerKey, Sender } from "../../types/sender.ts";
import type { TimerTicket } from "./timers.ts";

/** How a peer's inputs leave when its share is the largest, first to last. */
const DROP_ORDER = ["bid", "transactions", "sealing", "proposal", "certificate", "vote"] as const;
type DroppableType = (typeof DROP_ORDER)[number];

export interface InputQueueLimits {
  /** Peers' proposals, votes, certificates, bids, sealing messages and batches of transactions that may wait. */
  readonly peerInputsMax: number;
  /** What these hold besides votes and certificates, in bytes. */
  readonly peerBytesMax: number;
}

/** `ticket` is set for timers: which setting of the timer expired. */
export interface QueuedInput {
  readonly input: ReplicaInput;
  readonly ticket: TimerTicket | undefined;
}

export interface InputQueue {
  /** An input for the next turn, from any part of the node. */
  submit(input: ReplicaInput): void;
  push(queued: QueuedInput): void;
  /** Puts inputs that result from the step just done before everything that waits. */
  pushFirst(inputs: readonly ReplicaInput[]): void;
  /** Empties the queue. */
  takeAll(): QueuedInput[];
  /** Whoever takes from the queue hears of each push from now on. */
  onPush(wake: () => void): void;
  /** Nobody takes from it any more: what is pushed is ignored. */
  close(): void;
  readonly length: number;
  readonly droppedCount: number;
}

interface Droppable {
  readonly queued: QueuedInput;
  readonly bytes: number;
}

/** What waits of one peer; each kind oldest first. */
interface Share {
  inputs: number;
  bytes: number;
  readonly byType: Map<DroppableType, Set<Droppable>>;
}

/** `onDropped` hears of each input that had to make room. */
export function createInputQueue(limits: InputQueueLimits, onDropped?: (input: ReplicaInput) => void): InputQueue {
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

  /** Takes one input that holds some of it from the peer that has most of `resource`. */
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
      const taken = [...first, ...waiting];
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

/** Of these one of each peer waits at most. */
function newestOnly(input: ReplicaInput): string | undefined {
  if (input.type === "peerStatus") return `status ${input.peer}`;
  if (input.type === "validatorLinks") return "links";
  if (input.type === "signaturesAsked") return `asked ${input.by}`;
  return input.type === "signatures" && input.from.type !== "self" ? `told ${input.from.peer}` : undefined;
}

/** The peer that an input may be taken from; undefined: it is never dropped. */
function originOf(input: ReplicaInput): { readonly type: DroppableType; readonly peer: PeerKey } | undefined {
  switch (input.type) {
    case "vote":
    case "certificate":
    case "proposal":
    case "sealing":
    case "bid":
      return ofPeer(input.type, input.from);
    case "transactions":
      return input.source.type === "client" ? undefined : ofPeer(input.type, input.source.sender);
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
      return message.openings.reduce((total, { opening }) => total + openingBytesOf(opening), 0);
    case "proofs":
      return message.batches.reduce((total, { shares }) => total + SEALING_SIZES.proof + SEALING_SIZES.point * shares.length, 0);
    case "openingRequest":
    case "proofRequest":
      return 2 * message.positions.length;
    default:
      return unreachable(message);
  }
}
