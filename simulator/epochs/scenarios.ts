/** The epoch scenarios, grouped by subject. A letter names the schedule that a scenario was written for (README.md). */

import { hashHeader } from "../../crypto/hashes.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { Epoch, Height } from "../../types/ids.ts";
import type { Passing } from "../cluster/hooks.ts";
import { BOUNDARY_SCENARIOS } from "./boundary_scenarios.ts";
import { CANDIDATE_SCENARIOS } from "./candidate_scenarios.ts";
import { DOWNTIME_SCENARIOS } from "./downtime_scenarios.ts";
import { FRESH_KEY_SCENARIOS } from "./fresh_key_scenarios.ts";
import { LINK_SCENARIOS } from "./link_scenarios.ts";
import { PLAN_SCENARIOS } from "./plan_scenarios.ts";
import type { EpochScenario, Stage } from "./scenario.ts";
import { SEALED_SCENARIOS } from "./sealed_scenarios.ts";
import { SLASHING_SCENARIOS } from "./slashing_scenarios.ts";
import { replaceFirst } from "./staging.ts";
import { SWITCH_SCENARIOS } from "./switch_scenarios.ts";

/** Drops what `isLost` names for so long after the first closing block was proposed. */
function aroundClosing(
  { cluster, hooks, after }: Stage,
  forMs: number,
  isLost: (passing: Passing, closingHash: string, about: string | undefined) => boolean,
): void {
  let closingHash: string | undefined;
  let isOver = false;
  hooks.filter = (passing) => {
    const { message } = passing;
    if (closingHash === undefined && message.type === "proposal" && message.proposal.header.end !== undefined) {
      closingHash = cluster.nodes[passing.from]?.replica === undefined ? undefined : hashOf(message);
      after(forMs, () => {
        isOver = true;
      });
    }
    return closingHash === undefined || isOver || !isLost(passing, closingHash, hashOf(message));
  };
}

/** The block that a message of consensus is about. */
function hashOf(message: Passing["message"]): string | undefined {
  if (message.type === "vote") return message.vote.ballot.blockHash;
  if (message.type === "certificate") return message.certificate.ballot.blockHash;
  return message.type === "proposal" ? hashHeader(message.proposal.header) : undefined;
}

const isCommit = ({ message }: Passing): boolean =>
  (message.type === "vote" && message.vote.ballot.kind === "commit") ||
  (message.type === "certificate" && message.certificate.ballot.kind === "commit");

/** Matches a boundary proof, whether announced or sent in a response. */
const isOfBoundary = ({ message }: Passing): boolean =>
  message.type === "boundary" || (message.type === "response" && message.response.type === "boundaries");

/** The epoch ends by a tail block, and `late` gets nothing from the closing block on. `act` says what it gets instead, once another node knows the proof. */
function keepBehind(stage: Stage, late: number, act: (stage: Stage, late: number, proof: BoundaryProof) => void): void {
  let closing: BlockHeader | undefined;
  let isOver = false;
  stage.hooks.filter = ({ to, message }) => {
    if (message.type === "proposal" && message.proposal.header.end !== undefined) closing ??= message.proposal.header;
    if (closing === undefined || isOver) return true;
    const payload = message.type === "vote" ? message.vote.ballot : message.type === "certificate" ? message.certificate.ballot : undefined;
    if (payload?.kind !== "commit") return to !== late;
    return to === late ? payload.height < closing.height : payload.height !== closing.height;
  };
  stage.onSave((_, { boundaries }, edge) => {
    const proof = boundaries?.[0];
    if (proof === undefined || edge === "before" || isOver) return;
    isOver = true;
    act(stage, late, proof);
  });
}

/** A Byzantine peer's response to a request made before the proof arrived. No other peer gets to respond. */
function showTailAsNext({ cluster, hooks, after }: Stage, late: number, proof: BoundaryProof): void {
  const { closing, tail, certificate } = proof;
  const peer = cluster.peerOf(1);
  const asked: number[] = [];
  hooks.intercept = (node, effect) => {
    if (node === late && effect.type === "request") asked.push(effect.requestId);
    return node === late && effect.type === "request";
  };
  const finalHeight = Height.plus(closing.height, 100);
  const status = { epoch: closing.epoch, view: closing.view, finalHeight, finalHash: closing.parentHash, oldestHeight: Height.of(1) };
  cluster.inject(late, { type: "peerStatus", peer, status });
  after(1, () => cluster.inject(late, { type: "boundary", from: { type: "relay", peer }, proof }));
  after(2, () => {
    const headers = tail === undefined ? [closing] : [closing, tail];
    cluster.inject(late, {
      type: "response",
      requestId: asked[0] as number,
      from: peer,
      response: { type: "headers", headers, certificate },
    });
  });
  after(3, () => {
    hooks.intercept = undefined;
    for (const requestId of asked) cluster.inject(late, { type: "requestFailed", requestId });
  });
}

/** The newcomer can learn how the epoch ended only from responses to its own requests. */
function speakUpFirst({ cluster, hooks, after, epochOf }: Stage, newcomer: number, { closing }: BoundaryProof): void {
  const liar = 3;
  const isOpen = (passing: Passing): boolean =>
    passing.to !== newcomer || !isOfBoundary(passing) || (passing.message.type === "response" && passing.from !== liar);
  const { epoch, view, height: finalHeight, parentHash: finalHash } = closing;
  const status = { epoch: Epoch.next(epoch), view, finalHeight, finalHash, oldestHeight: Height.of(1) };
  const speakUp = (): void => {
    if (epochOf(newcomer) !== epoch) return;
    cluster.inject(newcomer, { type: "peerStatus", peer: cluster.peerOf(liar), status });
    after(1, speakUp);
  };
  hooks.filter = ({ to }) => to !== newcomer;
  after(500, () => {
    hooks.filter = isOpen;
    speakUp();
  });
}

const FOUR_OF_FIVE = { seats: 4, nodes: 5, epochs: 1 } as const;

export const EPOCH_SCENARIOS: readonly EpochScenario[] = [
  { name: "replace-one", about: "A fifth member takes the place of the first.", seats: 4, nodes: 5, epochs: 1, play: replaceFirst },
  {
    name: "third-at-once",
    about: "Two of seven validators are replaced in one boundary.",
    seats: 7,
    nodes: 9,
    epochs: 1,
    play({ after, join, leave }) {
      after(200, () => [7, 8].forEach(join));
      after(300, () => [0, 1].forEach(leave));
    },
  },
  {
    name: "one-after-the-other",
    about: "(j) Three boundaries within ten seconds, the last of which makes the first member active again.",
    seats: 4,
    nodes: 6,
    epochs: 3,
    play(stage) {
      replaceFirst(stage);
      stage.after(2_500, () => stage.join(5));
      stage.after(2_600, () => stage.leave(1));
      stage.after(5_000, () => stage.join(0));
      stage.after(5_100, () => stage.leave(2));
    },
  },
  {
    name: "split-at-boundary",
    about: "(c) Half of the old set sees the closing block become final, the other half does not.",
    ...FOUR_OF_FIVE,
    play(stage) {
      replaceFirst(stage);
      aroundClosing(stage, 1_500, (passing) => passing.to < 2 && (isCommit(passing) || isOfBoundary(passing)));
    },
  },
  {
    name: "only-the-leaver-knows",
    about: "(a) The certificate of the closing block reaches only the leaving member, which is then down for long.",
    ...FOUR_OF_FIVE,
    play(stage) {
      replaceFirst(stage);
      aroundClosing(
        stage,
        600,
        (passing, closingHash, about) => (passing.from === 0 || passing.to !== 0) && isCommit(passing) && about === closingHash,
      );
      let isCut = false;
      stage.onSave((node, { boundaries }, edge) => {
        if (node !== 0 || boundaries === undefined || edge === "before" || isCut) return;
        isCut = true;
        stage.crash(0);
        stage.after(4_000, () => stage.start(0));
      });
    },
  },
  {
    name: "no-commit-votes",
    about: "All commit votes for the closing block are lost, and a tail block makes it final.",
    ...FOUR_OF_FIVE,
    play(stage) {
      replaceFirst(stage);
      aroundClosing(stage, 1_500, (passing, closingHash, about) => isCommit(passing) && about === closingHash);
    },
  },
  {
    name: "two-proofs",
    about: "(c) One node has the certificate of the closing block, the others one of a tail block, and the newcomer gets both.",
    ...FOUR_OF_FIVE,
    play(stage) {
      replaceFirst(stage);
      aroundClosing(
        stage,
        900,
        (passing, closingHash, about) => isOfBoundary(passing) || (passing.to !== 3 && isCommit(passing) && about === closingHash),
      );
    },
  },
  {
    name: "only-the-leaver-can-tell",
    about: "The leaving member has the only proof, and the others are too few to end the epoch without it.",
    ...FOUR_OF_FIVE,
    lost: 1,
    play(stage) {
      replaceFirst(stage);
      aroundClosing(stage, 600, (passing) => isOfBoundary(passing) || (passing.to !== 0 && isCommit(passing)));
      stage.onSave((node, { boundaries }, edge) => {
        if (node === 0 && boundaries !== undefined && edge === "after") stage.crash(3);
      });
    },
  },
  {
    name: "rival-closing-blocks",
    about: "(b) One node has a QC of the closing block, the others give its view up and close the epoch with another block.",
    ...FOUR_OF_FIVE,
    play(stage) {
      replaceFirst(stage);
      aroundClosing(stage, 900, ({ from, to, message }, closingHash, about) => {
        if (about !== closingHash || message.type === "proposal") return false;
        return from === 1 || to !== 1;
      });
    },
  },
  {
    name: "hidden-proof",
    about: "(d) The new set knows how the epoch ended, and half of the old one does not get the proof for seconds.",
    ...FOUR_OF_FIVE,
    play(stage) {
      replaceFirst(stage);
      aroundClosing(stage, 3_000, (passing) => {
        const isKept = passing.to < 2 && passing.from >= 2;
        return isKept && (isCommit(passing) || isOfBoundary(passing) || passing.message.type === "status");
      });
    },
  },
  {
    name: "power-cuts",
    about: "(e) Nodes lose power just before and just after they write down how the epoch ended.",
    ...FOUR_OF_FIVE,
    play(stage) {
      replaceFirst(stage);
      const cut = new Set<number>();
      stage.onSave((node, { boundaries }, edge) => {
        if (boundaries === undefined || cut.has(node) || (edge === "before") !== node < 2) return;
        cut.add(node);
        stage.crash(node);
        stage.after(300, () => stage.start(node));
      });
    },
  },
  {
    name: "sleeper",
    about: "(i) A node outside the validator set is down across three boundaries.",
    seats: 4,
    nodes: 7,
    epochs: 3,
    play(stage) {
      const { after, join, leave, crash, start } = stage;
      replaceFirst(stage);
      after(1_000, () => crash(6));
      after(2_500, () => join(5));
      after(2_600, () => leave(1));
      after(5_000, () => join(0));
      after(5_100, () => leave(2));
      after(9_000, () => start(6));
    },
  },
  {
    name: "joins-by-snapshot",
    about: "A node is down while the validators change twice, catches up by state sync, and becomes a validator.",
    seats: 4,
    nodes: 6,
    epochs: 3,
    snapshotBlocks: 16,
    joiningLead: 32,
    stateSyncNodes: [5],
    play(stage) {
      const { after, join, leave, crash, start } = stage;
      replaceFirst(stage);
      after(50, () => crash(5));
      after(2_500, () => join(0));
      after(2_600, () => leave(1));
      after(5_000, () => start(5));
      after(6_500, () => join(5));
      after(6_600, () => leave(2));
    },
  },
  {
    name: "tail-shown-as-next",
    about: "A member gets the boundary proof while it lacks the closing block, and is then served the tail block as its successor.",
    ...FOUR_OF_FIVE,
    play(stage) {
      replaceFirst(stage);
      keepBehind(stage, 3, showTailAsNext);
    },
  },
  {
    name: "loud-liar",
    about:
      "A newcomer is cut off while a tail block ends the epoch; then one member is always first to announce itself, and never responds.",
    ...FOUR_OF_FIVE,
    withinMs: 12_000,
    play(stage) {
      replaceFirst(stage);
      keepBehind(stage, 4, speakUpFirst);
    },
  },
  {
    name: "same-proof-again",
    about: "A member that slept gets headers two by two, and again and again the proof that they lead down from.",
    ...FOUR_OF_FIVE,
    withinMs: 8_000,
    play(stage) {
      const { cluster, hooks, after, onSave, epochOf } = stage;
      const sleeper = 3;
      replaceFirst(stage);
      after(100, () => stage.crash(sleeper));
      hooks.receive = (node, input) => {
        if (node !== sleeper || input.type !== "response" || input.response.type !== "headers") return input;
        return { ...input, response: { ...input.response, headers: input.response.headers.slice(-2) } };
      };
      let proof: BoundaryProof | undefined;
      const repeat = (): void => {
        if (proof === undefined || epochOf(sleeper) !== proof.closing.epoch) return;
        cluster.inject(sleeper, { type: "boundary", from: { type: "relay", peer: cluster.peerOf(1) }, proof });
        after(1, repeat);
      };
      onSave((_, { boundaries }) => {
        proof ??= boundaries?.[0];
      });
      after(2_000, () => {
        stage.start(sleeper);
        repeat();
      });
    },
  },
  {
    name: "silent-newcomer",
    about: "An admitted candidate that does not prove readiness is passed over, and another one becomes a validator.",
    seats: 4,
    nodes: 6,
    epochs: 1,
    play({ after, join, crash, start }) {
      after(200, () => join(4));
      after(800, () => crash(4));
      after(900, () => join(5));
      after(9_000, () => start(4));
    },
  },
  {
    name: "restarts-at-every-height",
    about: "(k) Snapshots are taken at every height, and nodes restart one after the other through the boundary.",
    ...FOUR_OF_FIVE,
    snapshotBlocks: 1,
    play(stage) {
      replaceFirst(stage);
      for (let turn = 0; turn < 24; turn++) {
        stage.after(900 + 130 * turn, () => stage.crash(turn % 5, "kept"));
        stage.after(990 + 130 * turn, () => stage.start(turn % 5));
      }
    },
  },
  {
    name: "two-join",
    about: "Two members join four validators, one in each boundary, so that each set tolerates the failure of its newcomers.",
    seats: 4,
    nodes: 6,
    epochs: 2,
    play: ({ after, join }) => after(300, () => [4, 5].forEach(join)),
  },
  {
    name: "many-leave",
    about: "Three of seven want to go, and the third has to wait for the next boundary.",
    seats: 7,
    nodes: 7,
    epochs: 2,
    play: ({ after, leave }) => after(300, () => [0, 1, 2].forEach(leave)),
  },
  {
    name: "expelled",
    about: "The others expel a member, and the set does not shrink below four before another one has joined.",
    ...FOUR_OF_FIVE,
    play({ after, join, expel }) {
      after(300, () => expel(3));
      after(1_500, () => join(4));
    },
  },
  ...SLASHING_SCENARIOS,
  ...DOWNTIME_SCENARIOS,
  ...LINK_SCENARIOS,
  ...BOUNDARY_SCENARIOS,
  ...SWITCH_SCENARIOS,
  ...PLAN_SCENARIOS,
  ...SEALED_SCENARIOS,
  ...CANDIDATE_SCENARIOS,
  ...FRESH_KEY_SCENARIOS,
];
