/** Every bound, interval and deadline of the network in one table. `p2p/PROTOCOLS.md` lists what happens at each queue's bound.
 *  Nothing here has a default elsewhere: `createNetwork` takes the table as an option, tests pass smaller ones. */

import { assert } from "../types/assert.ts";
import { FRAME_BYTES_MAX, RESPONSE_BYTES_MAX, VALIDATORS_MAX } from "../types/limits.ts";
import { BATCH_BODY_BYTES_MAX, batchCodec } from "../types/transactions/batch.ts";

export interface NetworkLimits {
  /** Limits on all connections, and on those that have not finished the encryption (Z9) or do not belong to a validator. */
  readonly connectionsMax: number;
  readonly pendingHandshakesMax: number;
  readonly strangersMax: number;
  /** Accepted sockets at each address that we listen on, in whatever state they are. */
  readonly inboundSocketsMax: number;
  /** Builders with a direct link. Registered builders do not count against the limit on strangers. */
  readonly builderLinksMax: number;
  /** New connections accepted per second and address. */
  readonly inboundConnectionsPerSecond: number;
  /** Streams that one connection may open and pings that it may send, together, each second; twice as many at once. */
  readonly strangerOpeningsPerSecond: number;
  readonly validatorOpeningsPerSecond: number;
  /** Writes that may wait on a connection whose peer does not read. */
  readonly unreadWritesMax: number;
  readonly handshakeDeadlineMs: number;
  readonly dialDeadlineMs: number;
  /** Back-off between dials of one peer: doubles from the minimum to the maximum, with jitter. */
  readonly dialRetryMsMin: number;
  readonly dialRetryMsMax: number;
  /** Of two validators, the one with the lower index dials at once, and the other waits this long. */
  readonly dialYieldMs: number;
  /** CN2: the pause between two dials of an own node. */
  readonly ownNodeRetryMs: number;
  /** Peer exchange: a validator sends a peer one list of addresses in the first interval, and dials changed addresses of one validator
   *  once in the second. */
  readonly addressIntervalMs: number;
  readonly addressChangeMs: number;
  /** An unreachable peer is reported after the first interval, and again after each repeat interval. */
  readonly unreachableMs: number;
  readonly unreachableRepeatMs: number;
  /** `noPeers` is reported when it has lasted longer than dialing takes at an ordinary start, and repeated while it lasts. */
  readonly noPeersMs: number;
  readonly noPeersRepeatMs: number;
  /** A connection is renewed after this many noise frames in one direction (the cipher's nonce ends at 2^32). */
  readonly connectionFramesMax: number;

  /** Limit on each peer's outbound queue for direct streams. */
  readonly queueBytesMax: number;
  readonly queueFramesMax: number;
  /** Limit on each peer's separate queue of transaction batches. */
  readonly batchQueueBytesMax: number;
  /** SP6: how long a proposal waits for a batch that it names, how many hashes of batches are kept, and how many bytes a second are made
   *  from one validator's runs. */
  readonly batchWaitMs: number;
  readonly namedHashesMax: number;
  readonly expandedBytesPerSecond: number;
  /** Largest single write to a stream, unless one frame is larger. */
  readonly writeBytesMax: number;
  /** libp2p's own write and read buffer of a stream. */
  readonly streamBufferBytesMax: number;
  /** Bytes in flight per stream: enough for 8 MiB a second over 250 ms. On a slow connection everything else queues behind them, even if
   *  they are no longer wanted. */
  readonly streamWindowBytesMax: number;
  /** A peer that reads nothing for this long is disconnected. */
  readonly stuckMs: number;
  /** A peer that sends nothing for this long is considered dead. */
  readonly linkSilenceMs: number;
  /** If two processes prove one validator's key, the linked one has this long to answer a ping before the other replaces it. */
  readonly takeoverMs: number;
  /** Frames per second accepted from a validator whose score is below `scoreMin`; a frame counts once for each begun `throttledFrameBytes`. */
  readonly throttledFramesPerSecond: number;
  readonly throttledFrameBytes: number;
  /** VC3: its proposals, votes and certificates have the same rate again, granted at once for this interval. */
  readonly throttledRefillMs: number;
  /** Bytes read per validator and per kind of decryption message: about what one core can verify. Decoded, they take six times the
   *  memory. */
  readonly openingBytesPerSecond: number;
  readonly openingBytesAtOnce: number;

  /** A refused builder retries its link after this delay. The next limit is the attempts per second that a validator accepts from one
   *  builder. */
  readonly builderRetryMs: number;
  readonly builderAttemptsPerSecond: number;
  /** Registered accounts whose new connections and links are rate-limited, each at the rate of attempts. */
  readonly pacedAccountsMax: number;
  /** Frames and bytes per second accepted from one builder's link, control frames included. The burst is one second's worth of frames and
   *  two of bytes. */
  readonly builderFramesPerSecond: number;
  readonly builderBytesPerSecond: number;
  /** Transaction bytes per second that a validator forwards for one builder. The burst is one second's worth. */
  readonly builderPassedBytesPerSecond: number;
  /** A forwarded transaction is not forwarded again for this long. The next limit is the minimum number remembered. */
  readonly passedForMs: number;
  readonly passedTransactionsMax: number;
  /** Requests a second of a builder with a link. */
  readonly builderRequestsPerSecond: number;

  /** Our status is checked this often and sent if it changed. It is resent after `statusRepeatMs` in any case. */
  readonly statusIntervalMs: number;
  readonly statusRepeatMs: number;
  /** A link must be missing this long before messages are gossiped around it, and be back for the linger time before that stops. */
  readonly gapDelayMs: number;
  readonly gapLingerMs: number;

  /** Transaction bytes per second that a full node sends: less than peers accept from a stranger by gossip, or over a builder's link
   *  beside its bids. */
  readonly fullNodeTransactionBytesPerSecond: number;
  /** CN4: transaction bytes per second of all other full nodes together that a full node passes on to its validators. */
  readonly carriedBytesPerSecond: number;
  /** Gossip of transactions: the pause between two messages adapts between these bounds. */
  readonly transactionFlushMsMin: number;
  readonly transactionFlushMsMax: number;
  /** A batch this large leaves without waiting. */
  readonly transactionBatchBytes: number;
  readonly transactionQueueBytesMax: number;
  readonly transactionQueueCountMax: number;
  readonly gossipBufferBytesMax: number;
  /** A peer is disconnected if its gossip stream cannot be opened for this long. */
  readonly gossipStreamMissingMs: number;
  readonly gossipBytesPerSecondValidator: number;
  readonly gossipBytesPerSecondStranger: number;
  /** GR1, GR2: equal bytes are handed over again after the first interval, and count as new after the second. */
  readonly gossipRepeatMs: number;
  readonly gossipSeenMs: number;
  /** At least so many of the newest messages are remembered, and at most twice as many. */
  readonly gossipSeenMax: number;
  /** Hashes of direct frames remembered to detect duplicates, which arrive by gossip or, at a builder, from another validator. */
  readonly recentFramesMax: number;

  /** Limits on requests in flight: ours, and those of peers. Each validator has one slot beyond the totals (VC1). */
  readonly requestsOutMax: number;
  readonly requestsOutPerPeerMax: number;
  readonly requestsInMax: number;
  readonly requestsInPerPeerMax: number;
  /** Time allowed to read a request, compute the response, and start writing it. */
  readonly serveDeadlineMs: number;
  /** The minimum transfer rate. Both sides extend their deadlines by the time that the transferred bytes take at this rate. */
  readonly responseBytesPerSecondMin: number;
  readonly responseBytesMax: number;
  readonly strangerResponseBytesMax: number;
  readonly strangerRequestsPerSecond: number;
  /** Requests of full nodes and builders above their rate are refused, and retried later. More refusals per second than this (burst:
   *  twice as many) count as a flood, which no honest node causes. */
  readonly refusedRequestsPerSecond: number;
  readonly strangerBytesPerSecond: number;
  /** Rate at which we serve snapshot parts, to all peers together (E29). */
  readonly validatorPartBytesPerSecond: number;
  readonly fullNodePartBytesPerSecond: number;

  /** Scores: 0 is neutral, penalties subtract, and a score decays by half each half-life. */
  readonly scoreMin: number;
  readonly scoreHalfLifeMs: number;
  readonly banMs: number;
  /** Scores and bans remembered for disconnected peers. */
  readonly scoresMax: number;
  readonly bansMax: number;
}

const KIB = 1024;
const MIB = 1024 * KIB;

export const NETWORK_LIMITS: NetworkLimits = {
  connectionsMax: 2 * VALIDATORS_MAX + 160,
  pendingHandshakesMax: 64,
  strangersMax: 64,
  inboundSocketsMax: 512,
  builderLinksMax: 32,
  inboundConnectionsPerSecond: 50,
  strangerOpeningsPerSecond: 200,
  validatorOpeningsPerSecond: 2_000,
  unreadWritesMax: 16_384,
  handshakeDeadlineMs: 5_000,
  dialDeadlineMs: 5_000,
  dialRetryMsMin: 50,
  dialRetryMsMax: 5_000,
  dialYieldMs: 400,
  ownNodeRetryMs: 500,
  addressIntervalMs: 1_000,
  addressChangeMs: 60_000,
  unreachableMs: 10_000,
  unreachableRepeatMs: 60_000,
  noPeersMs: 2_000,
  noPeersRepeatMs: 10_000,
  connectionFramesMax: 2 ** 31,

  queueBytesMax: 8 * MIB,
  queueFramesMax: 4_096,
  batchQueueBytesMax: 4 * MIB,
  batchWaitMs: 50,
  namedHashesMax: 131_072,
  expandedBytesPerSecond: 8 * MIB,
  writeBytesMax: 256 * KIB,
  streamBufferBytesMax: 4 * MIB,
  streamWindowBytesMax: 2 * MIB,
  stuckMs: 5_000,
  linkSilenceMs: 15_000,
  takeoverMs: 2_000,
  throttledFramesPerSecond: 50,
  throttledFrameBytes: 32 * KIB,
  throttledRefillMs: 3_000,
  openingBytesPerSecond: 256 * KIB,
  openingBytesAtOnce: 1_280 * KIB,

  builderRetryMs: 1_000,
  builderAttemptsPerSecond: 2,
  pacedAccountsMax: 1_024,
  builderFramesPerSecond: 500,
  builderBytesPerSecond: 4 * MIB,
  builderPassedBytesPerSecond: MIB,
  passedForMs: 1_000,
  passedTransactionsMax: 16_384,
  builderRequestsPerSecond: 50,

  statusIntervalMs: 1_000,
  statusRepeatMs: 5_000,
  gapDelayMs: 1_000,
  gapLingerMs: 5_000,

  fullNodeTransactionBytesPerSecond: MIB,
  carriedBytesPerSecond: 32 * KIB,
  transactionFlushMsMin: 4,
  transactionFlushMsMax: 20,
  transactionBatchBytes: BATCH_BODY_BYTES_MAX,
  transactionQueueBytesMax: 8 * MIB,
  transactionQueueCountMax: 16_384,
  gossipBufferBytesMax: 8 * MIB,
  gossipStreamMissingMs: 5_000,
  gossipBytesPerSecondValidator: 64 * MIB,
  gossipBytesPerSecondStranger: 2 * MIB,
  gossipRepeatMs: 250,
  gossipSeenMs: 30_000,
  gossipSeenMax: 131_072,
  recentFramesMax: 1_024,

  requestsOutMax: 64,
  requestsOutPerPeerMax: 8,
  requestsInMax: 32,
  requestsInPerPeerMax: 8,
  serveDeadlineMs: 10_000,
  responseBytesPerSecondMin: 64 * KIB,
  responseBytesMax: RESPONSE_BYTES_MAX,
  strangerResponseBytesMax: RESPONSE_BYTES_MAX,
  strangerRequestsPerSecond: 5,
  refusedRequestsPerSecond: 20,
  strangerBytesPerSecond: 4 * MIB,
  validatorPartBytesPerSecond: 16 * MIB,
  fullNodePartBytesPerSecond: 64 * MIB,

  scoreMin: -100,
  scoreHalfLifeMs: 60_000,
  banMs: 300_000,
  scoresMax: 1_024,
  bansMax: 1_024,
};

/** Checks relations between the figures of a table, so that a bad one fails at start. */
export function assertLimits(limits: NetworkLimits): void {
  assert(limits.queueBytesMax > FRAME_BYTES_MAX, "a queue holds at least one frame of every size");
  assert(limits.streamBufferBytesMax > limits.writeBytesMax + FRAME_BYTES_MAX, "one write fits the stream's buffer");
  assert(limits.streamWindowBytesMax <= limits.streamBufferBytesMax, "a paused stream can buffer a full window");
  assert(limits.transactionFlushMsMin <= limits.transactionFlushMsMax, "the flush interval has a range");
  assert(limits.transactionBatchBytes <= BATCH_BODY_BYTES_MAX, "what leaves together fits a batch");
  assert(limits.batchQueueBytesMax > batchCodec.bytesMax, "a queue holds at least one batch of every size");
  assert(limits.statusRepeatMs * 2 < limits.linkSilenceMs, "a live peer sends at least two statuses per silence timeout");
  assert(limits.takeoverMs < limits.linkSilenceMs, "a takeover is faster than the silence timeout");
  assert(limits.responseBytesMax <= RESPONSE_BYTES_MAX, "responses stay within the protocol's bound");
  assert(limits.scoreMin < 0, "a neutral peer is above the bound");
  assert(limits.builderBytesPerSecond > FRAME_BYTES_MAX, "a builder may send a frame of every size");
  assert(limits.openingBytesAtOnce > FRAME_BYTES_MAX, "openings of every size can be read");
  const sentBytesPerSecond = limits.fullNodeTransactionBytesPerSecond + limits.carriedBytesPerSecond;
  assert(sentBytesPerSecond < limits.gossipBytesPerSecondStranger, "an honest full node is no flood");
  assert(limits.builderAttemptsPerSecond * limits.builderRetryMs > 1_000, "an honest builder's attempts stay within their rate");
  assert(limits.strangerOpeningsPerSecond > limits.builderRequestsPerSecond, "an honest builder opens its streams within their rate");
  assert(limits.connectionFramesMax < 2 ** 32, "a connection is renewed before its nonces end");
}

assert(NETWORK_LIMITS.strangerResponseBytesMax >= RESPONSE_BYTES_MAX, "a full node can fetch whatever range a validator serves");
