/** Scenarios in which candidates ask for a place in the validator set and never prove readiness (E43). Their waits are so short that three of them take turns
 *  without a gap. */

import { changeOf } from "../../chaos/workload/key_change.ts";
import type { StoreId } from "../../types/ids.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";
import type { EpochScenario, Stage } from "./scenario.ts";
import { demand, doubleVoteOf, memberOf, nodeOf, reportViolation, rotate, type Script, type Seen, scripted, signsIn } from "./slashing.ts";

const BOND = 1_000_000n;
const RESPONSE_MS = 500;
const TIMES = { epochMsMin: 1, answerMs: RESPONSE_MS, absentMs: RESPONSE_MS } as const;
const BYZANTINE = 1;

/** Each registers and bonds, after the one before it. */
function* enqueue(stage: Stage, nodes: readonly number[]): ReturnType<Script> {
  for (const node of nodes) {
    stage.ask(node, { ...changeOf(stage.cluster.fixture, node, stage.accountOf(node)), type: "register", address: "" });
    yield () => memberOf(stage, node) !== undefined;
    stage.ask(node, { type: "bond", amount: BOND });
  }
}

function* slash(stage: Stage, seen: Seen): ReturnType<Script> {
  reportViolation(stage, { by: 0, to: 0, evidence: doubleVoteOf(stage, seen, BYZANTINE), set: seen.sets[0] as ValidatorSet });
  yield () => memberOf(stage, BYZANTINE)?.convictedMs !== 0;
}

const shieldSlashed: Script = function* (stage, seen) {
  const candidates = [5, 6, 7];
  for (const node of candidates) stage.crash(node);
  yield* enqueue(stage, candidates);
  yield* slash(stage, seen);
  // The selection that was under way has to run out first.
  yield 2 * RESPONSE_MS;
  demand(stage, "silent candidates delay the removal of a slashed validator by one selection.", stage.epochOf(0) === 1);
};

const crowdOutSuccessor: Script = function* (stage, seen) {
  const candidates = [4, 5, 6];
  for (const node of candidates) stage.crash(node);
  yield* enqueue(stage, candidates);
  yield* slash(stage, seen);
  yield* enqueue(stage, [7]);
  yield signsIn(seen, 7, 1);
  demand(stage, "the successor has replaced the slashed validator.", memberOf(stage, BYZANTINE)?.isSeated === false);
};

/** Seven validators take two newcomers at a time, so each selection with the honest one has a silent one too. */
const spoilEverySelection: Script = function* (stage, seen) {
  const store = "e".repeat(32) as StoreId;
  for (const node of [1, 2, 3, 4]) stage.ask(node, changeOf(stage.cluster.fixture, node, stage.accountOf(node), store));
  yield () => memberOf(stage, 4)?.store === store;
  rotate(stage, { member: 5, node: 5 });
  yield signsIn(seen, 5, 1);
};

/** Node 5 proves readiness but does not deal, and neither does node 3. So the two others cannot generate the fresh key that the second
 *  replacement needs. */
const withholdDeal: Script = function* (stage, seen) {
  yield () => nodeOf(stage, 0).keygen?.live !== undefined;
  rotate(stage, { member: 1, node: 4 });
  yield signsIn(seen, 4, 1);
  rotate(stage, { member: 2, node: 5 });
  yield () => nodeOf(stage, 0).keygen?.status.handover !== undefined;
  rotate(stage, { member: 3, node: 6 });
  yield signsIn(seen, 6, 2);
  stage.crash(5);
};

export const CANDIDATE_SCENARIOS: readonly EpochScenario[] = [
  {
    name: "silent-candidates",
    about: "Three bonded candidates never prove readiness, and a slashed validator is removed all the same.",
    seats: 5,
    nodes: 8,
    epochs: 1,
    lost: 3,
    transferMs: 200,
    withinMs: 10_000,
    parameters: { ...TIMES, bondMin: BOND },
    play: scripted(shieldSlashed, [BYZANTINE]),
  },
  {
    name: "successor-behind-silent-candidates",
    about: "One of four is slashed, and its only possible successor is queued behind three silent candidates.",
    seats: 4,
    nodes: 8,
    epochs: 1,
    lost: 3,
    transferMs: 200,
    withinMs: 10_000,
    parameters: { ...TIMES, bondMin: BOND },
    play: scripted(crowdOutSuccessor, [BYZANTINE]),
  },
  {
    name: "newcomer-beside-silent-ones",
    about: "An honest newcomer is always selected together with a silent one, and becomes a validator all the same.",
    seats: 7,
    nodes: 7,
    epochs: 1,
    transferMs: 200,
    withinMs: 10_000,
    parameters: TIMES,
    play: scripted(spoilEverySelection),
  },
  {
    name: "candidate-withholds-its-deal",
    about: "A candidate proves readiness and then takes no part in making the fresh key; it is passed over for the next one.",
    seats: 4,
    nodes: 7,
    epochs: 2,
    lost: 1,
    transferMs: 200,
    withinMs: 15_000,
    parameters: { ...TIMES, absentMs: 2_000 },
    sealing: {
      everyMs: 400,
      isKeyReplaced: true,
      cheatOf(node, { suite, isFirst }) {
        return node === 3 || node === 5 ? { suite, isSilent: (phase) => !isFirst() && phase === "dealing" } : undefined;
      },
    },
    play: scripted(withholdDeal),
  },
];
