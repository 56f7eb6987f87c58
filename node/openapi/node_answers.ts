/** Answers about the node itself: where it stands, what it waits for, whether it can be asked. */

import * as z from "zod";
import { amount, builder, count, durations, failure, flag, hash, height, hex, ms, paid, sentence, validator } from "./values.ts";

const marketsPlan = z.object({ fromHeight: count("0: from genesis"), parametersHash: hash("equal on all nodes of a chain") });
const toldMarkets = z
  .union([marketsPlan, z.enum(["none", "olderRelease"])])
  .meta({ description: "what a validator says of its markets; olderRelease: it cannot be asked" });

const peer = z.object({
  peer: sentence("its libp2p id"),
  validator: validator().optional(),
  builder: hash("account of a builder").optional(),
  isLinked: flag("has it a direct link that works?"),
  addresses: z.array(z.string()),
  score: z.number().meta({ description: "0 is neutral; far below it is banned for a time" }),
  roundTripMs: ms("there and back").optional(),
  clockAheadMs: ms("by how much its clock is ahead").optional(),
  markets: toldMarkets.optional(),
  queuedBytes: count("waiting to be sent"),
  status: z
    .object({
      ...{ epoch: count("of the validator set"), view: count("its view"), finalHeight: height(), finalHash: hash("of that block") },
      oldestHeight: height("the lowest that it has"),
    })
    .optional(),
});

const sealing = z.object({
  phase: z.enum(["dealing", "answering", "revealing", "live"]),
  detail: sentence("in words"),
  isKeyProven: flag("can the key be shown with its certificate?"),
  round: count("of making the key"),
  ...{ missing: z.array(validator()), barred: z.array(validator()), revealed: z.array(validator()) },
  isWhole: flag("has every validator its share?"),
  ownShare: z.enum(["none", "held", "lost"]),
  keyId: hash("of the key").optional(),
  pool: z.object({ transactions: count("that wait"), bytes: count("their size") }),
  unopenedBlocks: count("final blocks that wait to be opened"),
  unopened: z.array(
    z.object({
      ...{ height: height(), positionCount: count("sealed transactions"), openedCount: count("open ones") },
      waitingFor: z.array(validator()).optional(),
    }),
  ),
  ...{ finality: durations, opening: durations },
});

const builders = z.object({
  links: count("builders with a link"),
  ...{ bidsReceived: count("since the start"), bidToProposal: durations },
  ...{ blocksByBuilders: count("since the start"), blocksBySelf: count("of proposers, since the start"), paid },
  lastBlock: z.object({ height: height(), builder, paid: amount("what was paid") }).nullable(),
});

export const statusAnswer = z
  .object({
    ...{ chainId: hash("hash of the genesis"), name: sentence("of the chain"), application: z.string(), runtime: z.string() },
    validator: validator().nullable().meta({ description: "null: it is none" }),
    ...{ epoch: count("of the validator set"), validators: count("seats in it") },
    height: height("the highest block whose place is final"),
    ...{ view: count("current view"), leader: validator() },
    finalHeight: height("the highest final block that is executed"),
    ...{ finalHash: hash("of that block"), executedHeight: height("the same"), stateRoot: hash("after it") },
    oldestHeight: height("the lowest block here"),
    joining: z
      .object({
        phase: z.literal("loading"),
        height: height("of the snapshot"),
        partsLoaded: count("parts of it that are here"),
        parts: count("all of them, and the blocks before it"),
      })
      .nullable()
      .meta({ description: "how far a snapshot of the peers is loaded; null: none is" }),
    peers: z.array(peer),
    unreachable: z.array(
      z.object({
        validator: validator().nullable().meta({ description: "its seat; null: it is about to get one" }),
        key: hash("its Ed25519 public key, on a chain with members").optional(),
        ...{ forMs: ms("since"), reason: sentence("at each address") },
      }),
    ),
    whyNotLinked: sentence("why a validator or a candidate lacks links with a quorum, and what to do; null: it lacks none").nullable(),
    pool: z.object({ transactions: count("that wait"), bytes: count("their size") }),
    ...{ isCatchingUp: flag("does it fetch blocks that it missed?"), hasDiverged: flag("does its state differ from a certified one?") },
    hasStoppedSigning: flag("for safety"),
    waitingFor: sentence("what finality waits for, for programs"),
    whyNotFinal: sentence("the same for people; null: nothing waits").nullable(),
    finality: durations,
    sealing: sealing.nullable().meta({ description: "null: the chain takes no sealed transactions" }),
    builders: builders.nullable().meta({ description: "null: the chain takes none" }),
    markets: marketsPlan.nullable().meta({ description: "null: this node knows of none, now or later" }),
    otherMarkets: z
      .array(z.object({ validator: validator(), markets: toldMarkets }))
      .meta({ description: "connected validators that are configured with other markets than this node" }),
    ...{ memoryBytes: count("of the process"), cpuMs: ms("processor time"), uptimeMs: ms("since the start"), version: z.string() },
  })
  .meta({ id: "Status" });

export const sealingAnswer = z
  .object({
    status: z.literal("live"),
    ...{ keyId: hash("of the key"), suite: count("number of the sealing suite"), threshold: count("shares that open") },
    ...{ publicKey: hex("key to seal to"), shareKeys: z.array(hex("of a validator")), activationHeight: height("from here on") },
    ...{ header: hex("header that names the key"), certificate: hex("commit certificate over it") },
  })
  .meta({ id: "SealingKey" });

export const generatingAnswer = z.object({
  status: z.literal("generating"),
  detail: sentence("how far it is"),
  ...{ phase: z.string(), round: count("of making the key"), missing: z.array(validator()) },
  error: failure.shape.error,
});

const times = z.record(z.string(), z.number()).meta({ description: "ms after the start of the height, by validator" });

const view = {
  ...{ view: count("view"), startMs: ms("after the start of the height") },
  proposal: z.object({ leader: validator(), height: height(), atMs: ms("after the start of the height") }).nullable(),
  ...{ votesMs: times, commitVotesMs: times, timeoutsMs: times },
  certifiedMs: ms("until it had the votes of a quorum").nullable(),
  finalMs: ms("until it had the commit votes of a quorum").nullable(),
  executed: z
    .object({
      ...{ atMs: ms("after the start of the height"), transactionCount: count("with a receipt, without those of a bundle") },
      ...{ sealedCount: count("sealed ones among them"), isBuilt: flag("did a builder build it?") },
    })
    .nullable()
    .meta({ description: "null: its block is not final, or not executed here" }),
};

export const latestViewsAnswer = z
  .object({
    timeMs: ms("of this answer, since 1970"),
    finalHeight: height("the highest final block that is executed"),
    quietMs: ms("since a block was executed here last; null: none was since the start").nullable(),
    whyNotFinal: sentence("what finality waits for; null: nothing waits").nullable(),
    weights: z.array(count("weight")).meta({ description: "of the validators; more than two thirds of all are a quorum" }),
    views: z
      .array(z.object({ ...view, startTimeMs: ms("of the view's start, since 1970"), why: sentence("what became of the view") }))
      .meta({ description: "ascending; times of each count from its own start" }),
  })
  .meta({ id: "LatestViews" });

export const viewsAnswer = z
  .object({
    height: height(),
    startTimeMs: ms("since 1970").nullable(),
    tookMs: ms("until it was final; null: it is not").nullable(),
    why: z.array(z.string()).meta({ description: "a sentence for each view" }),
    views: z.array(z.object(view)),
  })
  .meta({ id: "Views" });

export const healthAnswer = z.object({ status: z.literal("alive") });
export const readyAnswer = z.object({ status: z.literal("ready"), height: height() });
export const notReadyAnswer = z.object({ status: z.literal("notReady"), reason: z.string() });
