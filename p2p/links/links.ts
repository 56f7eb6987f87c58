/** Manages the direct links of all peers: creates them, opens and accepts their streams, and ends those of builders.
 *
 *  Between two validators a link lives as long as the connection. If it breaks, the connection is closed and the dial loop reconnects.
 *  A builder opens its direction first, and retries every `builderRetryMs` until the validator opens the other. The validator does so if
 *  `isBuilder` is true, a slot is free, and no other peer has a link under the same account. So of two processes with one account the
 *  older link stays, and the second process takes over when it ends. Refused attempts are not penalized within the rate limit, which also
 *  bounds how often an account's links begin. If the account stops being a builder, the link ends and the connection stays. */

import { setTimeout } from "node:timers";
import type { Connection, Stream } from "@libp2p/interface";
import { assert, unreachable } from "../../types/assert.ts";
import type { HashColumn } from "../../types/collections/hash_column.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { Message } from "../../types/message.ts";
import type { PeerKey, PenaltyReason, Sender } from "../../types/sender.ts";
import { batchCodec } from "../../types/transactions/batch.ts";
import { describeError } from "../errors.ts";
import type { NetworkEvent, NetworkHandlers } from "../interface.ts";
import type { NetworkLimits } from "../limits.ts";
import type { AccountPace } from "../peers/account_pace.ts";
import { describeIdentity } from "../peers/handshake.ts";
import type { Peer, PeerTable } from "../peers/peer_table.ts";
import type { FrameCost } from "../peers/throttle.ts";
import { createDeadline } from "../requests/stream_io.ts";
import { BATCH_PROTOCOL, BUILDER_PROTOCOL, CONSENSUS_PROTOCOL, type LinkStatus, lengthPrefixed } from "../wire.ts";
import { createDirectLink, type DirectLink, type LinkBreak } from "./direct_link.ts";
import { createLinkRates } from "./link_rates.ts";
import { isCarried, isLowPriority } from "./link_roles.ts";
import { createProposalRuns } from "./proposal_runs.ts";
import type { TurnEnd } from "./turn_end.ts";

export interface Links {
  /** Called once the peer has passed the handshake and is in the table. Opens our direction of the link if we are the initiator. */
  onPeer(peer: Peer): void;
  /** libp2p's handler of inbound consensus streams. Never rejects. */
  accept(stream: Stream, connection: Connection): Promise<void>;
  /** Queues a message, whose frame is `body`, for every link that carries its kind, but those with the validators in `except`. */
  broadcast(message: Message, body: Uint8Array, except?: ReadonlySet<number>): void;
  /** SP6: a batch of ours has been queued for the links. */
  noteBatch(hashes: HashColumn): void;
  tick(nowMs: number): void;
}

export interface LinksOptions {
  readonly limits: NetworkLimits;
  readonly nowMs: () => number;
  readonly turnEnd: TurnEnd;
  readonly peers: PeerTable;
  readonly handlers: Pick<NetworkHandlers, "isBuilder" | "onValidatorLink" | "onDuplicateNode">;
  /** Rate-limits new links per builder account, however many peers prove that account. */
  readonly pace: AccountPace;
  readonly peerOf: (connection: Connection) => Promise<Peer | undefined>;
  /** False for a frame that is beyond what a throttled peer may send. */
  readonly isRead: (peer: Peer, cost: FrameCost) => boolean;
  /** A frame of `types/message.ts`: type byte and encoding. */
  readonly onFrame: (peer: Peer, body: Uint8Array) => void;
  /** Transactions that came as a batch. */
  readonly onTransactions: (peer: Peer, transactions: readonly Uint8Array[]) => void;
  readonly onStatus: (peer: Peer, status: LinkStatus) => void;
  readonly onUp: (peer: Peer) => void;
  readonly penalize: (sender: Sender, reason: PenaltyReason) => void;
  readonly report: (code: NetworkEvent["code"], detail: string, peer: PeerKey) => void;
  /** Ends the peer's connection. */
  readonly drop: (peer: Peer, detail: string) => void;
}

/** A builder's attempts to link with one validator. */
interface Attempt {
  /** The link of the attempt in progress. */
  link: DirectLink | undefined;
  sinceMs: number;
}

export function createLinks(options: LinksOptions): Links {
  const { limits, nowMs, peers, handlers, penalize, report, drop } = options;
  /** Only at a builder: the validators that it has no link with. */
  const attempts = new Map<Peer, Attempt>();
  const verdictOf = createLinkRates(limits);
  /** Frames that were not read since the last tick. */
  const skipped = new Map<PeerKey, number>();
  const runs = createProposalRuns({
    limits,
    nowMs,
    after: (ms, act) => void setTimeout(act, ms).unref(),
    ask: (to, request) => peers.ofValidator(to)?.link?.queueFrame("wholeRequest", lengthPrefixed(request)),
    sendWhole: (to, whole) => peers.ofValidator(to)?.link?.queueFrame("proposal", lengthPrefixed(whole)),
    onWhole: (from, whole) => withPeer(from, (peer) => options.onFrame(peer, whole)),
    onMalformed: (from) => withPeer(from, (peer) => refuseMalformed(peer, "malformed runs of a proposal")),
  });

  function withPeer(validator: ValidatorIndex, act: (peer: Peer) => void): void {
    const peer = peers.ofValidator(validator);
    if (peer !== undefined) act(peer);
  }

  function refuseMalformed(peer: Peer, detail: string): void {
    penalize(peer.sender, "malformedMessage");
    drop(peer, detail);
  }

  function broadcast(message: Message, body: Uint8Array, except?: ReadonlySet<number>): void {
    const frame = lengthPrefixed(body);
    const shortened = message.type === "proposal" ? runs.shorten(message.proposal, () => body) : undefined;
    const short = shortened && lengthPrefixed(shortened);
    for (const { link, linkRole, identity } of peers.all) {
      if (link === undefined || linkRole === undefined || !isCarried(linkRole, message.type)) continue;
      if (identity.validator !== undefined && except?.has(identity.validator) === true) continue;
      const takesRuns = linkRole === "peerValidator" && identity.validator !== undefined && runs.takesRuns(identity.validator);
      if (short !== undefined && takesRuns) link.queueFrame(message.type, short);
      else if (isLowPriority(linkRole, message)) link.queueAlong(message.type, frame);
      else link.queueFrame(message.type, frame);
    }
  }

  function createLink(peer: Peer): DirectLink {
    const link = createDirectLink({
      limits,
      turnEnd: options.turnEnd,
      nowMs,
      owner: {
        isAllowed: (body) => isAllowed(peer, body),
        onFrame: (body) => options.onFrame(peer, body),
        onBatch(batch) {
          const decoded = batchCodec.decode(alone(batch));
          if (!decoded.ok) return refuseMalformed(peer, `batch does not decode: ${decoded.reason}`);
          if (!options.isRead(peer, { bytes: 1, isConsensus: false })) return;
          options.onTransactions(peer, decoded.value);
          if (peer.sender.type === "validator") runs.noteTransactions(peer.sender.validator, decoded.value);
        },
        onRuns(body) {
          if (peer.linkRole !== "peerValidator" || peer.sender.type !== "validator") refuseMalformed(peer, "runs are for validators");
          else if (options.isRead(peer, { bytes: body.length, isConsensus: true })) runs.onFrame(peer.sender.validator, body);
        },
        onStatus: (status) => options.onStatus(peer, status),
        onDuplicate: (address) => {
          if (peer.sender.type === "validator") handlers.onDuplicateNode({ type: "rival", address, by: peer.sender.validator });
        },
        onUp: () => onUp(peer, link),
        onMalformed: (failure) => refuseMalformed(peer, `malformed frame: ${failure}`),
        onBroken: (failure) => onBroken(peer, link, failure),
      },
    });
    return link;
  }

  function isAllowed(peer: Peer, body: Uint8Array): boolean {
    const result = verdictOf(peer, body, nowMs());
    if (result === "flood") penalize(peer.sender, "flood");
    if (result === "skip") skipped.set(peer.key, (skipped.get(peer.key) ?? 0) + 1);
    return result === "read";
  }

  function onUp(peer: Peer, link: DirectLink): void {
    if (peer.isAnnounced || peers.get(peer.key) !== peer) return;
    attempts.delete(peer);
    peer.link = link;
    peer.isAnnounced = true;
    options.onUp(peer);
    if (peer.linkRole === "peerBuilder") report("builderUp", `builder ${peer.identity.builder}`, peer.key);
    else if (peer.sender.type === "validator") handlers.onValidatorLink(peer.sender.validator, true);
  }

  /** For a builder, a closed stream only means that it is not registered now. The connection stays useful. */
  function onBroken(peer: Peer, link: DirectLink, { isStreamOver, detail }: LinkBreak): void {
    if (peer.linkRole !== "toValidator" || !isStreamOver) return drop(peer, detail);
    discard(link, detail);
    if (peer.link === link) unlink(peer);
    if (peers.get(peer.key) === peer) attempts.set(peer, { link: undefined, sinceMs: nowMs() });
  }

  function unlink(peer: Peer): void {
    const wasAnnounced = peer.isAnnounced;
    peer.link = undefined;
    peer.links = undefined;
    peer.isAnnounced = false;
    if (wasAnnounced && peer.sender.type === "validator") handlers.onValidatorLink(peer.sender.validator, false);
  }

  /** Opens our direction of a link. A failure closes the connection. */
  async function open(peer: Peer, link: DirectLink): Promise<void> {
    const deadline = createDeadline(limits.handshakeDeadlineMs, "opening the consensus stream");
    const isValidator = peer.linkRole === "peerValidator";
    try {
      const stream = await peer.connection.newStream(isValidator ? CONSENSUS_PROTOCOL : BUILDER_PROTOCOL, { signal: deadline.signal });
      if (peer.link !== link) return refuse(stream, "the link has ended");
      link.attachOutbound(stream);
      if (isValidator) await openBatches(peer, link, deadline.signal);
    } catch (error) {
      if (peer.link !== link) return;
      if (isValidator && error instanceof Error && error.name === "UnsupportedProtocolError") report("peerRefused", tooOld(peer), peer.key);
      drop(peer, `no consensus stream: ${describeError(error)}`);
    } finally {
      deadline.clear();
    }
  }

  /** Without this stream, transactions share the consensus stream. */
  async function openBatches(peer: Peer, link: DirectLink, signal: AbortSignal): Promise<void> {
    const stream = await peer.connection.newStream(BATCH_PROTOCOL, { signal }).catch(() => undefined);
    if (stream !== undefined) link.batches.attach(stream);
  }

  /** Opens a builder's direction of a link. A failure schedules another attempt. */
  async function attempt(peer: Peer): Promise<void> {
    const link = createLink(peer);
    attempts.set(peer, { link, sinceMs: nowMs() });
    const deadline = createDeadline(limits.handshakeDeadlineMs, "opening the consensus stream");
    const isOver: LinkBreak = { isStreamOver: true, detail: "refused" };
    try {
      const stream = await peer.connection.newStream(BUILDER_PROTOCOL, { signal: deadline.signal });
      if (!isUnderWay(peer, link)) return refuse(stream, "the attempt is over");
      link.attachOutbound(stream);
      // A stream that was reset before we attached listeners emits no more events.
      if (stream.status !== "open") onBroken(peer, link, isOver);
    } catch {
      if (isUnderWay(peer, link)) onBroken(peer, link, isOver);
    } finally {
      deadline.clear();
    }
  }

  const isUnderWay = (peer: Peer, link: DirectLink): boolean => attempts.get(peer)?.link === link || peer.link === link;

  function refuse(stream: Stream, detail: string): void {
    stream.abort(new Error(detail));
  }

  /** Returns why the link is refused, or counts it against the rate limit. */
  function refusalOf(peer: Peer): string | undefined {
    const { builder } = peer.identity;
    assert(builder !== undefined, "only a builder's peer has this role");
    if (peer.link !== undefined) return "there is a link";
    if (peers.get(peer.key) !== peer) return "the connection was replaced";
    if (!handlers.isBuilder(builder)) return "no registered builder";
    let count = 0;
    for (const other of peers.all) {
      if (other.linkRole !== "peerBuilder" || other.link === undefined) continue;
      if (other.identity.builder === builder) return "another peer has the account's link";
      count++;
    }
    if (count >= limits.builderLinksMax) return "all builders' links are taken";
    return options.pace.take(builder) ? undefined : "the account's links begin too often";
  }

  function countAttempt(peer: Peer): void {
    if (!peer.attemptLimiter.take(1, nowMs())) penalize(peer.sender, "flood");
  }

  function acceptBuilder(peer: Peer, stream: Stream): void {
    const refusal = refusalOf(peer);
    if (refusal !== undefined) {
      refuse(stream, refusal);
      return countAttempt(peer);
    }
    const link = createLink(peer);
    peer.link = link;
    link.attachInbound(stream);
    void open(peer, link);
  }

  function acceptValidator(peer: Peer, stream: Stream): void {
    const link = attempts.get(peer)?.link;
    // The stream belongs to an attempt that we gave up, or that was aborted.
    if (link === undefined) refuse(stream, "no link is being opened");
    else link.attachInbound(stream);
  }

  function endIfUnregistered(peer: Peer): void {
    const { link } = peer;
    const { builder } = peer.identity;
    if (link === undefined || builder === undefined || handlers.isBuilder(builder)) return;
    discard(link, "no registered builder any more");
    unlink(peer);
    report("builderDown", `builder ${builder} is not registered any more`, peer.key);
  }

  function tickAttempts(atMs: number): void {
    for (const [peer, { link, sinceMs }] of attempts) {
      if (peers.get(peer.key) !== peer) attempts.delete(peer);
      else if (link === undefined && atMs - sinceMs >= limits.builderRetryMs) void attempt(peer);
      else if (link !== undefined && atMs - sinceMs > limits.handshakeDeadlineMs) {
        onBroken(peer, link, { isStreamOver: true, detail: "the validator did not answer" });
      }
    }
  }

  return {
    onPeer(peer) {
      switch (peer.linkRole) {
        case "peerValidator":
          peer.link ??= createLink(peer);
          return void open(peer, peer.link);
        case "toValidator":
          return void attempt(peer);
        case "peerBuilder":
        case undefined:
          return;
        default:
          return unreachable(peer.linkRole);
      }
    },
    async accept(stream, connection) {
      const peer = await options.peerOf(connection);
      if (stream.protocol === BATCH_PROTOCOL && peer?.linkRole === "peerValidator") return peer.link?.attachInboundBatches(stream);
      if (stream.protocol === BATCH_PROTOCOL) return refuse(stream, "batches are for validators");
      if (peer?.linkRole === "peerBuilder") return acceptBuilder(peer, stream);
      if (peer?.linkRole === "toValidator") return acceptValidator(peer, stream);
      if (peer?.link !== undefined) return peer.link.attachInbound(stream);
      const key = connection.remotePeer.toString() as PeerKey;
      refuse(stream, "consensus streams are for validators and builders");
      // A genesis validator that left the active set while it was offline (E11).
      if (peer?.identity.key !== undefined) return countAttempt(peer);
      report("peerRefused", "consensus stream of a stranger", key);
      penalize({ type: "relay", peer: key }, "malformedMessage");
    },
    broadcast,
    noteBatch: (hashes) => runs.noteBatch("self", hashes),
    tick(atMs) {
      for (const peer of [...peers.all]) if (peer.linkRole === "peerBuilder") endIfUnregistered(peer);
      tickAttempts(atMs);
      for (const [key, count] of skipped) report("frameDropped", `${count} frames of shares and seeds not read: too many bytes`, key);
      skipped.clear();
    },
  };
}

const tooOld = ({ identity }: Peer): string =>
  `${describeIdentity(identity)} runs a release that is too old for this one. Upgrade it, or first roll the whole network to release 0.7.0`;

/** Transactions are views into their batch and may be pending for long, so they must not keep the rest of the received chunk alive. */
const alone = (batch: Uint8Array): Uint8Array => (batch.buffer.byteLength > 2 * batch.length ? new Uint8Array(batch) : batch);

/** Stops the link's callbacks and resets its streams, so that the peer notices. */
function discard(link: DirectLink, detail: string): void {
  link.close();
  link.abort(new Error(detail));
}
