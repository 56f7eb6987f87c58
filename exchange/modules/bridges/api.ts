/** The declaration of the bridges module (SPEC.md).
 *
 *  Amounts are smallest units. Packets and claims are numbered from 0 for each bridge. `asset` is always this chain's number. */

import { blockHeaderCodec } from "../../../types/blocks/block_header.ts";
import { ZERO_HASH } from "../../../types/ids.ts";
import { markets } from "../../../types/markets/declaration.ts";
import { defineModule, type Values } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";
import { certificateCodec } from "../../../types/votes/vote.ts";
import { venue } from "../../types/venue/venue.ts";
import { CALL_BYTES_MAX, PACKET_BYTES_MAX, PACKET_RESULTS, packetFields } from "./wire/packet.ts";
import * as terms from "./wire/terms.ts";

const name = t.text(terms.BRIDGE_NAME_BYTES_MAX);
const bridge = t.indexed(name);
const result = t.enum(...PACKET_RESULTS);
const evidence = { bridge: name, evidence: t.trailingBytes(terms.EVIDENCE_BYTES_MAX) };

/** The peer's chain id, and one of its validator sets with the time of a header that this set has certified. */
const checkpoint = { peerChain: t.hash, checkpointEpoch: t.u64, checkpointSetHash: t.hash, checkpointMs: t.u64 };

const record = {
  ...checkpoint,
  /** The peer's newest validator set, and when a trusted set was last known to be active. */
  epoch: t.u64,
  setHash: t.hash,
  activeMs: t.u64,
  /** The highest header of a relay; `height` is 0 before the first. */
  height: t.u64,
  headerEpoch: t.u64,
  headerMs: t.u64,
  headerHash: t.hash,
  isClosing: t.bool,
  /** When it was frozen, and when the last pause began; 0: never. See `bridgeStateOf`. */
  frozenMs: t.u64,
  pausedMs: t.u64,
  /** Our packets from `settled` up to `sent` wait in the outbox, and take so many `records`. `sentHead` is the hash over all of them. */
  sent: t.u64,
  settled: t.u64,
  records: t.u32,
  sentHead: t.hash,
  /** The peer's packets below `received` have run, and it has settled those below `acknowledged`. `resultsHash` is the SHA-256 of the
   *  results between them. */
  received: t.u64,
  acknowledged: t.u64,
  receivedHead: t.hash,
  resultsHash: t.hash,
  /** The number of the next claim; the open ones; and those of them that are no refunds. */
  nextClaim: t.u64,
  openClaims: t.u32,
  heldClaims: t.u32,
  routeCount: t.u32,
};

/** BR7: the bucket holds `size` at most, and gains `ratePerSecond`. */
const limit = { size: t.u128, ratePerSecond: t.u128 };
const pairing = { isHome: t.bool, decimals: t.u8, homeAsset: t.u32, amountMin: t.u128 };
const route = {
  ...pairing,
  /** On the source chain the escrow, and on the peer the vouchers in circulation. */
  held: t.u128,
  /** What was sent and has no proven result yet, and what is set aside for claims. */
  leaving: t.u128,
  claimed: t.u128,
  /** Running totals modulo 2^128: of outgoing packets whose delivery is proven, and of incoming ones that were delivered. */
  deliveredTotal: t.u128,
  receivedTotal: t.u128,
  ...limit,
  /** What the bucket held in the second `levelSecond`. */
  level: t.u128,
  levelSecond: t.u64,
  /** The higher limit that applies from `raiseMs` on; 0: none waits. */
  raiseMs: t.u64,
  nextSize: t.u128,
  nextRatePerSecond: t.u128,
};

/** `dueMs` is in dispute time. `packet` is the peer's, or ours for a refund. */
const claim = { to: t.account, asset: t.u32, amount: t.u128, dueMs: t.u64, packet: t.u64, isRefund: t.bool };
const page = { key: { bridge: name, page: t.u64 }, value: { codes: t.bytes(terms.PAGE_RESULTS) }, depth: 11 };
const tokens = { bridge: name, asset: t.u32, amount: t.u128, validMs: t.u32 };
const moved = {
  bridge,
  packet: t.indexed(t.u64),
  kind: packetFields.kind,
  sender: t.indexed(t.account),
  to: t.indexed(t.account),
  asset: t.u32,
  amount: t.u128,
};

/** BR34: a plan thaws the bridge `thaw`, unless that is empty. It voids the held claims from `voidFrom` up to `voidTo`. */
const thaw = {
  thaw: name,
  stoppedMs: t.u64,
  ...checkpoint,
  received: t.u64,
  acknowledged: t.u64,
  receivedHead: t.hash,
  voidFrom: t.u64,
  voidTo: t.u64,
};

/** The parameters of a plan that thaws nothing. */
export const NO_THAW: Values<typeof thaw> = {
  thaw: "",
  stoppedMs: 0,
  peerChain: ZERO_HASH,
  checkpointEpoch: 0,
  checkpointSetHash: ZERO_HASH,
  checkpointMs: 0,
  received: 0,
  acknowledged: 0,
  receivedHead: ZERO_HASH,
  voidFrom: 0,
  voidTo: 0,
};

/** In the fee asset, a packet costs `packetFee` for each record and `gasFee` for each unit of its gas limit. */
const prices = { packetFee: t.u64, gasFee: t.u64, holdMs: t.u32 };
const range = { bridge: name, from: t.u64 };

/** The module of bridges in its own units. `bridges` of the SDK wraps it in symbols and decimals. */
export const bridges = defineModule({
  id: 16,
  name: "bridges",
  version: 1,
  maturity: "beta",
  // A packet's ticket names its transaction.
  alone: ["limit", "pause", "send", "call", "pledge", "relay", "advance", "fork"],
  gas: { limit: 2_048, send: 32, call: 64, pledge: 128, claim: 16, relay: 8_192, advance: 1_024, fork: 2_048 },
  needs: [markets, venue],
  parameters: { ...prices, ...thaw },
  tables: {
    bridges: { key: { bridge: name }, value: record, depth: 9, ordered: true },
    /** BR8: the peer's replaced sets with their closing blocks. Each counts in forks until the dispute time `untilMs`. */
    replaced: {
      key: { bridge: name, epoch: t.u64 },
      value: { setHash: t.hash, height: t.u64, headerMs: t.u64, headerHash: t.hash, untilMs: t.u64 },
      depth: 17,
      ordered: true,
    },
    /** `previous` is the head of the packets before this one. */
    outbox: { key: { bridge: name, packet: t.u64 }, value: { ...packetFields, asset: t.u32, previous: t.hash }, depth: 19 },
    calls: { key: { bridge: name, packet: t.u64 }, value: { operations: t.bytes(CALL_BYTES_MAX) }, depth: 22 },
    /** The results of at least the last 4,096 packets: of the peer's, and the proven ones of ours. See `pageOf` and `resultIn`. */
    results: page,
    outcomes: page,
    routes: { key: { bridge: name, asset: t.u32 }, value: route, depth: 15, ordered: true },
    vouchers: { key: { bridge: name, homeAsset: t.u32 }, value: { asset: t.u32 }, depth: 14 },
    origins: { key: { asset: t.u32 }, value: { bridge: name }, depth: 14 },
    claims: { key: { bridge: name, claim: t.u64 }, value: claim, depth: 24, ordered: true },
    /** Dispute time as of the block at `timeMs`, and the gas limits of that block's calls. */
    clock: { key: {}, value: { disputeMs: t.u64, timeMs: t.u64, callGas: t.u32 }, depth: 4 },
    /** BR35: `slot` is the packet's number modulo TICKETS. `transaction` is zero for a packet that a hook or a call has sent. */
    tickets: { key: { bridge: name, slot: t.u32 }, value: { packet: t.u64, transaction: t.hash }, depth: 19 },
  },
  rows: {
    bridges: "operator",
    replaced: "operator",
    outbox: { deposit: true },
    calls: { deposit: true },
    // The three rings have a fixed size for each bridge.
    results: { follows: "bridges" },
    outcomes: { follows: "bridges" },
    routes: "operator",
    vouchers: "operator",
    origins: "operator",
    claims: { follows: "outbox" },
    tickets: { follows: "bridges" },
  },
  operations: {
    open: { bridge: name, ...checkpoint },
    /** On the source chain `asset` and `homeAsset` are the same. On the peer `asset` is a free number, under which the voucher is
     *  registered. */
    route: { bridge: name, asset: t.u32, ...pairing, ...limit },
    limit: { bridge: name, asset: t.u32, ...limit },
    pause: { bridge: name },
    send: { ...tokens, to: t.account },
    /** `operations` are slots (`encodeCallOperations`). With an `amount` of 0 it carries no tokens. */
    call: { ...tokens, gas: t.u16, operations: t.trailingBytes(CALL_BYTES_MAX) },
    /** `market` is the peer's spot market of the voucher, and `amount` a whole number of its lots. */
    pledge: { ...tokens, market: t.u32, subaccount: t.u16 },
    claim: { bridge: name, claim: t.u64 },
    relay: evidence,
    advance: evidence,
    fork: evidence,
  },
  events: {
    opened: { bridge, ...checkpoint },
    routed: { bridge, asset: t.indexed(t.u32), ...pairing, ...limit },
    limitSet: { bridge, asset: t.indexed(t.u32), ...limit, fromMs: t.u64 },
    /** `to` of a call is the remote account, and of a pledge the sender. */
    sent: { ...moved, deadlineMs: t.u64 },
    /** If an operation has failed, `slot` is its first slot and `code` its result. */
    received: { ...moved, result, slot: t.u8, code: t.u8 },
    settled: { ...moved, result },
    /** The encoded header that a relay or an advance has shown. `certificate` is over it or over a descendant. */
    accepted: {
      bridge,
      height: t.u64,
      headerHash: t.hash,
      header: t.bytes(blockHeaderCodec.bytesMax),
      certificate: t.bytes(certificateCodec.bytesMax),
    },
    advanced: { bridge, epoch: t.u64, setHash: t.hash },
    claimOpened: { bridge, claim: t.u64, ...claim, to: t.indexed(t.account) },
    claimPaid: { bridge, claim: t.u64, to: t.indexed(t.account), asset: t.u32, amount: t.u128 },
    frozen: { bridge, height: t.u64, headerHash: t.hash, otherHeight: t.u64, otherHash: t.hash },
    paused: { bridge, untilMs: t.u64 },
    thawed: { bridge, ...checkpoint, received: t.u64, voidFrom: t.u64, voidTo: t.u64, voided: t.u32 },
  },
  queries: {
    status: {
      input: {},
      output: {
        timeMs: t.u64,
        disputeMs: t.u64,
        ...prices,
        bridges: t.list(t.object({ bridge: name, state: t.enum(...terms.BRIDGE_STATES), stoppedMs: t.u64, ...record }), terms.BRIDGES_MAX),
      },
    },
    /** With each bucket as it is now. */
    routesOf: { input: { bridge: name }, output: { routes: t.list(t.object({ asset: t.u32, ...route }), terms.BRIDGE_ROUTES_MAX) } },
    /** The packets in the outbox from the number `from` on, up to 64 KiB. `bytes` is the encoded packet. */
    packetsOf: {
      input: range,
      output: {
        packets: t.list(
          t.object({ packet: t.u64, ...packetFields, asset: t.u32, previous: t.hash, bytes: t.hex(PACKET_BYTES_MAX) }),
          terms.LISTED_MAX,
        ),
      },
    },
    /** The open claims from the number `from` on. Held claims fall due in that order, unless a limit is 0. */
    claimsOf: { input: range, output: { claims: t.list(t.object({ claim: t.u64, ...claim, isDue: t.bool }), terms.LISTED_MAX) } },
  },
  errors: {
    notApproved: "Announce this operation with the venue's keys. It runs by itself after the delay.",
    badName: `Name the bridge with a small letter, then at most ${terms.BRIDGE_NAME_BYTES_MAX - 1} small letters, digits or hyphens.`,
    bridgeExists: "A bridge has this name already, and its peer cannot be changed. Choose another name.",
    bridgeNotFound: "No bridge has this name. See the list of bridges.",
    noRoom: `A chain has at most ${terms.BRIDGES_MAX} bridges, with ${terms.BRIDGE_ROUTES_MAX} routes each.`,
    badCheckpoint: "Name another chain than this one, and a checkpoint of it that is not in the future and less than ten days old.",
    routeExists: "This bridge has a route for this asset already.",
    routeNotFound: "This bridge has no route for this asset. See its routes.",
    badRoute: "At home, name one asset twice, with its decimals. On the peer, name a free asset number. The minimum is at least 1.",
    bridgeUnproven: "The bridge sends nothing before its first relay. Open its other end, and start a relayer.",
    bridgeFrozen: "The bridge is paused, frozen or expired. An upgrade plan thaws it. Before revision 5, a pause ends within a day.",
    bridgeFull: "Too many packets wait for their results, or too many claims are open. Try again when a relayer has caught up.",
    belowMinimum: "Send at least the route's minimum amount.",
    badDeadline: "Give the packet from 1 ms to a day to arrive.",
    badCall: `Send 1 to ${terms.CALL_OPERATIONS_MAX} operations, with a gas limit from the number of their slots to ${terms.CALL_GAS_MAX}.`,
    notHome: "Pledge an asset whose home is this chain.",
    claimNotFound: "No open claim has this number. It has been paid or voided.",
    claimNotDue: "This claim is still held, or its route's limit is 0. Try again when it is due.",
    pausedRecently: "Before revision 5, a bridge can be paused once a week.",
    badEvidence: "The evidence is malformed, is for another chain, or has not the parts that this operation takes.",
    wrongSet: "These are not the peer's newest validators. Submit the peer's epoch boundaries with `advance`, and use a newer header.",
    badHeader: "Show a header that is linked to its certificate, is no tail block and is not older than the checkpoint.",
    headerAhead: "The header's time is more than 10 s ahead of this chain. Try again later, and check the clocks.",
    badCertificate: "The certificate is no valid commit certificate of these validators over this header.",
    badProof: "The proofs do not lead to the header's state root. Take them all from one state, and of the same version of the module.",
    otherPeer: "The other end of this bridge names another chain as its peer.",
    badResults: "The peer's results do not fit the packets that this end has sent. One of the chains has forked or was restarted.",
    packetGap: "Packets run in order. Begin with the first one that this end has not received.",
    tooManySets: "The peer has changed its validators too often within the hold. Try again later.",
    noFork: "These headers can all be final on one chain.",
  },
});

export type BridgeRecord = Values<typeof record>;
export type RouteRecord = Values<typeof route>;
