/** Scenarios in which a single rule gets the chain across an epoch boundary, because everything else that could help is lost or a node
 *  lies. */

import type { Fixture } from "../../chaos/workload/fixture.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import type { Durable } from "../../engine/replica/interface.ts";
import { TRANSACTION_KINDS } from "../../types/application.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { TimestampMs, ZERO_HASH } from "../../types/ids.ts";
import { Signers } from "../../types/votes/validator_set.ts";
import type { VotePayload } from "../../types/votes/vote.ts";
import type { Passing } from "../cluster/hooks.ts";
import { signVote } from "../cluster/signing.ts";
import { FIRST_REQUEST_ID } from "../cluster/state_sync.ts";
import type { EpochScenario, Stage } from "./scenario.ts";
import { guardVotes, onFinal, proposeInstead, replaceFirst } from "./staging.ts";

function payloadOf({ message }: Passing): VotePayload | undefined {
  if (message.type === "vote") return message.vote.ballot;
  return message.type === "certificate" ? message.certificate.ballot : undefined;
}

/** Drops what `isLost` names from the first closing block on, on its way to nodes that are still in the first epoch. */
function fromClosing(
  { cluster, hooks, epochOf }: Stage,
  isLost: (passing: Passing, sinceMs: number, closing: BlockHeader) => boolean,
): void {
  let first: { readonly closing: BlockHeader; readonly atUs: number } | undefined;
  hooks.filter = (passing) => {
    const { message, to } = passing;
    const { nowUs } = cluster.scheduler;
    if (message.type === "proposal" && message.proposal.header.end !== undefined)
      first ??= { closing: message.proposal.header, atUs: nowUs };
    return first === undefined || epochOf(to) !== 0 || !isLost(passing, (nowUs - first.atUs) / 1_000, first.closing);
  };
}

/** E3: the ready height. It is the height of the newcomer's readiness proof. With sealing it is 16 above the height that settles the new
 *  shares, for which all must execute the proof. */
function readyHeightsIn({ cluster }: Stage, node: number, { blocks, finality }: Durable): readonly number[] {
  const custody = cluster.nodes[node]?.keygen?.custody;
  if (custody !== undefined) return finality.flatMap(({ height }) => (custody.isPausedAt(height) ? [height + 16] : []));
  const answering = blocks.filter(({ block }) => block.transactions.some(([kind]) => kind === TRANSACTION_KINDS.readinessProof));
  return answering.map(({ block }) => block.header.height);
}

/** Two nodes do not see the ready height finalized, and the first leader that could close the epoch keeps naming its parent's executed
 *  height. */
function nameLess(stage: Stage): void {
  const headers = new Map<string, BlockHeader>();
  const lagging = new Set<string>();
  let [readyHeight, isHeldBack, isFinal] = [Number.POSITIVE_INFINITY, true, false];
  let leader: number | undefined;
  stage.onSave((node, durable) => {
    for (const { blockHash, block } of durable.blocks) headers.set(blockHash, block.header);
    readyHeight = Math.min(readyHeight, ...readyHeightsIn(stage, node, durable));
  });
  stage.hooks.filter = (passing) => {
    const ballot = payloadOf(passing);
    return !isHeldBack || passing.to >= 2 || ballot?.kind !== "commit" || ballot.height < readyHeight;
  };
  proposeInstead(stage, (node, built) => {
    const { end, ...plain } = built.header;
    const parent = headers.get(plain.parentHash);
    if (end?.closingHash !== ZERO_HASH || parent === undefined || (leader ?? node) !== node) return undefined;
    leader = node;
    stage.after(600, () => {
      isHeldBack = false;
    });
    const header = { ...plain, executedHeight: parent.executedHeight, executedRoot: parent.executedRoot };
    lagging.add(hashHeader(header));
    return { ...built, header };
  });
  onFinal(stage, (_, header) => {
    isFinal ||= lagging.has(hashHeader(header));
  });
  stage.expect("A block that names less than R and no next set becomes final, however far its voters have executed.", () => isFinal);
}

/** Forges a second closing block for the same epoch, signed by a quorum of its keys. */
function otherEnd(fixture: Fixture, proof: BoundaryProof): BoundaryProof {
  const closing = { ...proof.closing, timeMs: TimestampMs.of(proof.closing.timeMs + 1) };
  const { epoch, view, height } = closing;
  const ballot = { kind: "commit", epoch, view, height, blockHash: hashHeader(closing) } as const;
  const votes = [0, 1, 2].map((node) => signVote(fixture, node, ballot));
  const signers = Signers.of(votes.map(({ validator }) => validator));
  const signature = fixture.bls.aggregate(votes.map((vote) => vote.signature)) as Uint8Array;
  return { closing, nextSet: proof.nextSet, certificate: { ballot, signers, signature }, tail: undefined };
}

/** The departed member sends the conflicting proof to everybody, and to `syncingNode` as a response once that node has begun to load a
 *  snapshot. */
function showOtherEnd({ cluster, hooks, onEvent, expect }: Stage, syncingNode: number): void {
  let show: (() => void) | undefined;
  let [isShown, hasLoaded] = [false, false];
  hooks.filter = ({ from, to, message }) => {
    if (isShown || message.type !== "response" || message.requestId < FIRST_REQUEST_ID) return true;
    const { response } = message;
    if (response.type === "parts") show?.();
    if (from !== 0 || response.type !== "boundaries" || response.proofs[0] === undefined) return true;
    const proof = otherEnd(cluster.fixture, response.proofs[0]);
    show = () => {
      isShown = true;
      cluster.transmit(0, to, { ...message, response: { type: "boundaries", proofs: [proof] } });
      for (const active of [1, 2, 3, 4]) cluster.transmit(0, active, { type: "boundary", proof });
    };
    return false;
  };
  onEvent((event) => {
    hasLoaded ||= event.type === "started" && event.validator === syncingNode && event.restoredHeight !== undefined;
  });
  expect("Whoever has seen two ends of one epoch begins with no snapshot.", () => isShown && !hasLoaded);
}

const ONE_REPLACED = { seats: 4, nodes: 5, epochs: 1, withinMs: 12_000 } as const;

export const BOUNDARY_SCENARIOS: readonly EpochScenario[] = [
  {
    name: "leader-names-less",
    about: "(g) Only two of four have executed the ready height, and a leader keeps naming less.",
    ...ONE_REPLACED,
    play(stage) {
      replaceFirst(stage);
      nameLess(stage);
    },
  },
  {
    name: "leader-names-less-sealed",
    about: "(g) The same on a chain with sealed transactions, where the ready height lies 16 above the settled shares.",
    ...ONE_REPLACED,
    withinMs: 20_000,
    sealing: {},
    play(stage) {
      replaceFirst(stage);
      nameLess(stage);
    },
  },
  {
    name: "set-of-the-leader",
    about: "A leader names a next set of its own choice in each of its blocks.",
    ...ONE_REPLACED,
    liars: [3],
    play(stage) {
      replaceFirst(stage);
      const end = { nextSetHash: stage.cluster.fixture.validators.hash, closingHash: ZERO_HASH } as const;
      proposeInstead(stage, (node, built) => (node === 3 ? { ...built, header: { ...built.header, end } } : undefined));
    },
  },
  {
    name: "views-come-again",
    about: "The views of tail blocks come again in the next epoch, and the signers of real nodes sign in both.",
    ...ONE_REPLACED,
    play(stage) {
      replaceFirst(stage);
      guardVotes(stage);
      fromClosing(stage, (passing, _, { height }) => payloadOf(passing)?.kind === "commit" && payloadOf(passing)?.height === height);
    },
  },
  {
    name: "has-to-be-told",
    about: "A member misses the end of its epoch, and receives nothing of the next one except replies to its own messages.",
    ...ONE_REPLACED,
    play(stage) {
      replaceFirst(stage);
      fromClosing(
        stage,
        ({ to, message: { type } }, sinceMs) => to === 3 && (sinceMs < 600 || (type !== "boundary" && type !== "response")),
      );
    },
  },
  {
    name: "has-to-ask",
    about: "A newcomer misses the end of the epoch, and receives only votes of the next one and responses.",
    ...ONE_REPLACED,
    play(stage) {
      replaceFirst(stage);
      fromClosing(stage, ({ to, message: { type } }, sinceMs) => to === 4 && (sinceMs < 600 || (type !== "vote" && type !== "response")));
    },
  },
  {
    name: "leaver-gone",
    about: "(a) The leaving member has the only proof, another one fails, and the first stops permanently as early as it may.",
    ...ONE_REPLACED,
    lost: 2,
    play(stage) {
      replaceFirst(stage);
      fromClosing(stage, (passing, sinceMs) => {
        const { from, to, message } = passing;
        if (message.type === "boundary") return sinceMs < 600;
        return to !== 0 && (payloadOf(passing)?.kind === "commit" || (from === 0 && message.type === "status"));
      });
      onFinal(stage, (node, { epoch, end }) => {
        if (node === 0 && end !== undefined) stage.after(0, () => stage.crash(3));
        if (node === 0 && epoch === 1) stage.after(0, () => stage.crash(0));
      });
    },
  },
  {
    name: "three-become-four",
    about: "A set of three, which tolerates no failure, gets a fourth validator.",
    ...ONE_REPLACED,
    seats: 3,
    nodes: 4,
    play: ({ after, join }) => after(300, () => join(3)),
  },
  {
    name: "old-keys",
    about:
      "(l) The keys of an ended epoch end it elsewhere: running nodes go on, and a newcomer that sees both ends gives its snapshot up.",
    ...ONE_REPLACED,
    nodes: 6,
    snapshotBlocks: 16,
    joiningLead: 32,
    play(stage) {
      replaceFirst(stage);
      stage.after(1, () => stage.crash(5));
      stage.after(2_500, () => stage.start(5));
      showOtherEnd(stage, 5);
    },
  },
];
