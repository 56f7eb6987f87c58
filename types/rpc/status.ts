/** Routes that report on the node itself: its status, its health and its metrics. */

import type { ChainId } from "../ids.ts";
import { type Infer, t } from "../schema/index.ts";
import { equivocations } from "./equivocation.ts";
import { defineRoute } from "./route.ts";
import { blockHash, builtBy, count, documentedAs, height, LIST_MAX, validator, validators } from "./values.ts";

const BUCKETS_MAX = 4_096;

export const durations = t
  .object({
    count,
    sumMs: t.number,
    p50Ms: t.optional(t.number),
    p99Ms: t.optional(t.number),
    histogram: t.object({
      boundsMs: t.list(t.number, BUCKETS_MAX).describe("upper bounds of the buckets, ascending"),
      counts: t.list(count, BUCKETS_MAX).describe("for each bucket, not cumulative"),
    }),
  })
  .named("Durations");

const pool = t.object({ transactions: count, bytes: count });
const marketsPlan = t.object({ fromHeight: count.describe("0: from genesis"), parametersHash: t.hash });
const reportedMarkets = t.either(t.literal("none"), marketsPlan);

const peer = t.object({
  peer: t.string.describe("libp2p peer id"),
  validator: t.optional(validator),
  builder: t.optional(t.account),
  isLinked: t.bool.describe("whether a direct link to it works"),
  addresses: t.list(t.string, LIST_MAX).describe("empty for a closed node"),
  score: t.number.describe("0 is neutral; far below that the peer is banned for a time"),
  roundTripMs: t.optional(t.number),
  clockAheadMs: t.optional(t.number).describe("how far a validator's clock is ahead of this node's; negative: behind"),
  markets: t.optional(reportedMarkets),
  queuedBytes: count,
  status: t.optional(t.object({ epoch: count, view: count, finalHeight: height, finalHash: blockHash, oldestHeight: height })),
});

const leaderTime = t.object({
  validator,
  delayMs: t.optional(t.number).describe("smoothed time from when its proposal is due to the QC; absent: not measured yet"),
  isSlow: t.bool.describe("whether it has lately used up its time budget, and loses turns"),
  hasEquivocated: t.optional(t.bool).describe("true: the node has found it double-signing, in this epoch and since its start"),
});

const unreachable = t.object({
  validator: t.nullable(validator).describe("null: it joins with the next validator set"),
  key: t.optional(t.hash).describe("its Ed25519 public key, on a chain with members"),
  forMs: t.number,
  reason: t.string.describe("what the last attempt met at each address"),
});

const ownNode = t.object({ address: t.string, isConnected: t.bool, reason: t.optional(t.string).describe("why the last dial failed") });
const closed = t.object({
  ownNodes: t.list(ownNode, LIST_MAX),
  refusedCount: count.describe("handshakes of nodes that it does not admit"),
});

export const sealingStatus = t.object({
  phase: t.literal("dealing", "answering", "revealing", "live").describe("of the distributed key generation"),
  detail: t.string,
  isKeyProven: t.bool.describe("whether a certified header names the key"),
  round: count,
  missing: validators,
  barred: validators,
  revealed: validators,
  isWhole: t.bool.describe("whether every validator has its share"),
  ownShare: t.literal("none", "held", "lost"),
  keyId: t.optional(t.hash),
  pool,
  unopenedBlocks: count.describe("final blocks that wait to be decrypted"),
  unopened: t.list(t.object({ height, positionCount: count, openedCount: count, waitingFor: t.optional(validators) }), LIST_MAX),
  finality: durations,
  opening: durations,
});

const fastFinality = t.object({
  blocks: count.describe("final blocks with transactions, except those from catch-up"),
  fastBlocks: count.describe("those of them that were final in two message delays"),
});

export const buildersStatus = t.object({
  links: count.describe("builders with a working link"),
  bidsReceived: count,
  bidToProposal: durations,
  blocksByBuilders: count,
  blocksBySelf: count.describe("blocks that their proposers built"),
  paid: t.u128,
  lastBlock: t.nullable(t.object({ height, ...builtBy })),
});

const sharedChecks = t.object({
  isTrusting: t.bool.describe("false: it has found a forgery, and checks every signature until its operator resets that"),
  checked: count.describe("signatures in other validators' batches that it checked"),
  attested: count.describe("those that it took on attestations"),
  attestationCount: count.describe("attestations that it received"),
});

export const signerStatus = t.object({
  role: t
    .literal("active", "standby", "waiting", "unreachable")
    .describe("waiting: it holds the lease and catches up; unreachable: it has no connection to its signer"),
  node: t.nullable(t.string).describe("this node's name at the signer; null: not connected"),
  holder: t.nullable(t.string).describe("the name of the node with the lease; null: none is known"),
  why: t.nullable(t.string).describe("why this node can neither sign nor take over; null: it can"),
});

const votingState = t.literal("voting", "silent", "unknown");
export type VotingState = Infer<typeof votingState>;

const voting = t.object({
  state: votingState.describe("whether the prepare votes of this node's validator reach quorums; unknown: too few recent blocks"),
  why: t.nullable(t.string).describe("why it is not voting; null: it is"),
  validators: t.list(votingState, LIST_MAX).describe("the same for each validator, as this node sees it; empty: it gets no votes"),
});
export type Voting = Infer<typeof voting>;

const historyGap = t.object({ history: t.string, fromHeight: height, toHeight: height });
export type HistoryGap = Infer<typeof historyGap>;

export const statusRoute = defineRoute({
  method: "GET",
  path: "/v1/status",
  summary: "The state of this node. Totals count from its start",
  response: t
    .object({
      chainId: t.id<ChainId>(),
      name: t.string.describe("of the chain"),
      application: t.string,
      runtime: t.string,
      validator: t.nullable(validator).describe("this node's validator index; null: it is no validator"),
      epoch: count,
      validators: count.describe("size of the validator set"),
      height: height.describe("the highest final block"),
      view: count,
      leader: validator,
      finalHeight: height.describe("the highest final block that is executed"),
      finalHash: blockHash,
      executedHeight: height.describe("the same as `finalHeight`"),
      stateRoot: t.hash,
      oldestHeight: height.describe("the lowest block that this node has"),
      historyGaps: t.optional(t.list(historyGap, LIST_MAX)).describe("heights of stored blocks that a history lacks; absent: none"),
      joining: t
        .nullable(t.object({ phase: t.literal("loading"), height, partsLoaded: count, parts: count }))
        .describe("progress of state sync; null: none is running"),
      peers: t.list(peer, LIST_MAX),
      unreachable: t.list(unreachable, LIST_MAX),
      whyNotLinked: t.nullable(t.string).describe("why a validator or candidate lacks links to a quorum; null: it has them"),
      closed: t.optional(closed).describe("only on a closed node"),
      whyNoOwnNodes: t.optional(t.string).describe("only on a closed node that reaches none of its own nodes"),
      pool,
      isCatchingUp: t.bool,
      hasDiverged: t.bool.describe("whether its state differs from a certified one"),
      hasStoppedSigning: t.bool,
      voting: t.optional(voting).describe("absent on a full node, and on a standby whose validator has an active node"),
      signer: t.optional(signerStatus).describe("only on a node with a remote signer"),
      waitingFor: t.string.describe("what finality waits for, for programs"),
      whyNotFinal: t.nullable(t.string).describe("the same for people; null: nothing waits"),
      revision: t.optional(t.u32).describe("the revision of the rules at `executedHeight`; absent means 0"),
      leaders: t.optional(t.list(leaderTime, LIST_MAX)).describe("what this node has measured of each validator as leader"),
      equivocations: t.optional(equivocations).describe("for each leader with `hasEquivocated`, two messages that prove it; absent: none"),
      fastFromHeight: t.optional(height).describe("fast finality is on from this height, 0 for genesis; absent: it is off"),
      finality: durations,
      fastFinality: t.optional(fastFinality).describe("only once fast finality is on; counted since the node started"),
      sealing: t.nullable(sealingStatus).describe("null: the chain takes no sealed transactions"),
      builders: t.nullable(buildersStatus).describe("null: the chain takes no builders"),
      sharedChecks: t.optional(sharedChecks).describe("only on a node that shares signature checks"),
      markets: t.nullable(marketsPlan).describe("null: this node knows of no markets, now or later"),
      hasDynamicFees: t.optional(t.bool).describe("true: a fee follows from the prices and weights of /v1/fees; absent otherwise"),
      hasOrderLinks: t.optional(t.bool).describe("true: the node serves /v1/orders; absent otherwise"),
      otherMarkets: t
        .list(t.object({ validator, markets: reportedMarkets }), LIST_MAX)
        .describe("connected validators that are configured with other markets"),
      modules: t.optional(t.list(t.string, LIST_MAX)).describe("the modules that genesis or an upgrade plan has activated, by name"),
      applicationModule: t.optional(t.string).describe("the one of `modules` that the file of `--application` defines"),
      memoryBytes: count,
      cpuMs: t.number,
      uptimeMs: t.number,
      version: t.string,
    })
    .named("Status"),
});

export const notAlive = t.object({ status: t.literal("hung"), reason: t.string });

export const healthRoute = defineRoute({
  method: "GET",
  path: "/health",
  summary: "Whether the process is alive",
  response: t.object({ status: t.literal("alive") }),
  otherResponses: { 503: { description: "the node's main thread has not run for 10 seconds", schema: notAlive } },
});

export const notReady = t.object({ status: t.literal("notReady"), reason: t.string });

export const readyRoute = defineRoute({
  method: "GET",
  path: "/ready",
  summary: "Whether the node has the newest blocks",
  response: t.object({ status: t.literal("ready"), height }),
  otherResponses: {
    503: { description: "the node is behind, has no peers or lacks its signer, or no block becomes final", schema: notReady },
  },
});

export const notVoting = t.object({ status: t.literal("notVoting"), reason: t.string });

export const votingRoute = defineRoute({
  method: "GET",
  path: "/voting",
  summary: "Whether the node is ready and, if it is a validator, its prepare votes reach quorums. Any other node is `following`",
  response: t.object({ status: t.enum("voting", "following") }),
  otherResponses: { 503: { description: "the node is not ready, or quorums cannot rely on it", schema: notVoting } },
});

export const notRestartable = t.object({ status: t.literal("needed"), reason: t.string });

export const restartableRoute = defineRoute({
  method: "GET",
  path: "/restartable",
  summary: "Whether the chain goes on without this node",
  response: t.object({ status: t.literal("restartable") }),
  otherResponses: {
    503: { description: "the other validators that vote steadily and reach each other are no quorum", schema: notRestartable },
  },
});

export const metricsRoute = defineRoute({
  method: "GET",
  path: "/metrics",
  summary: "Metrics in the text format of Prometheus",
  contentType: "text/plain",
  response: t.string,
});

export const openApiRoute = defineRoute({
  method: "GET",
  path: "/v1/openapi.json",
  summary: "This document, in OpenAPI 3.1",
  response: documentedAs(t.json, { type: "object" }),
});
