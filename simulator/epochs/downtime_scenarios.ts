/** Scenarios in which the validator set changes while members are down. */

import type { EpochScenario, Stage } from "./scenario.ts";
import { demand, newDisk, nodeOf, restart, rotate, type Script, scripted, signsIn } from "./slashing.ts";

const SLEEPER = 3;

/** `last`: the change that the third boundary makes to the offline validator. */
const sleepThrough = (last: (stage: Stage) => void): Script =>
  function* (stage, seen) {
    yield signsIn(seen, SLEEPER, 0);
    stage.crash(SLEEPER);
    for (const node of [1, 2]) {
      rotate(stage, { member: node, node });
      yield signsIn(seen, node, node);
    }
    last(stage);
    yield () => stage.epochOf(0) === 3;
    const keys = seen.sets.map(({ validators }) =>
      validators.some((validatorIndex) => validatorIndex.ed25519PublicKey === stage.accountOf(SLEEPER)),
    );
    demand(stage, "the sleeper's key is active until the third boundary.", keys.join() === "true,true,true,false");
    stage.start(SLEEPER);
    stage.expect("the sleeper votes in none of the epochs that it has missed.", signsIn(seen, SLEEPER, 0));
  };

/** Seven validators tolerate two failures, six only one. Epoch rules 1 do not know who is down. */
const haltOnLeave: Script = function* (stage) {
  for (const node of [5, 6]) stage.crash(node);
  stage.leave(4);
  yield () => stage.epochOf(0) === 1;
  const { finalHeight } = nodeOf(stage, 0).status;
  yield 3_000;
  demand(stage, "four of six validators make nothing final.", nodeOf(stage, 0).status.finalHeight === finalHeight);
  stage.start(5);
};

/** E42, E43: the leave waits for a quorum of the next set, and blocks no other change meanwhile. */
const leaveTwoDown: Script = function* (stage, seen) {
  yield () => stage.cluster.fixture.sealing === undefined || nodeOf(stage, 0).keygen?.live !== undefined;
  for (const node of [5, 6]) stage.crash(node);
  stage.leave(4);
  yield* expectOldSetGoesOn(stage);
  rotate(stage, { member: 1, node: 1 });
  yield signsIn(seen, 1, 1);
  demand(stage, "the rotation comes about without the leave.", seen.sets[1]?.validators.length === 7);
  stage.start(5);
};

/** A validator whose store has stopped signing runs and is in sync, but cannot vote. */
const leaveOneStopped: Script = function* (stage) {
  stage.crash(6);
  restart(stage, 5, newDisk(stage, 5, { isRestored: true }));
  stage.leave(4);
  yield* expectOldSetGoesOn(stage);
  stage.start(6);
};

function* expectOldSetGoesOn(stage: Stage): ReturnType<Script> {
  yield 2_500;
  const { finalHeight } = nodeOf(stage, 0).status;
  yield 1_500;
  demand(stage, "the old set goes on.", stage.epochOf(0) === 0 && nodeOf(stage, 0).status.finalHeight > finalHeight);
}

/** E18: the next set is not ready before a quorum of it has confirmed its shares. */
const awaitShares: Script = function* (stage) {
  yield () => nodeOf(stage, 0).keygen?.live !== undefined;
  for (const node of [5, 6]) stage.crash(node);
  stage.leave(4);
  yield () => nodeOf(stage, 0).keygen?.status.handover?.phase === "answering";
  yield () => nodeOf(stage, 0).keygen?.status.handover === undefined;
  demand(stage, "the old set goes on.", stage.epochOf(0) === 0);
  stage.start(5);
};

const QUICK = { transferMs: 200, parameters: { epochMsMin: 1, answerMs: 600, absentMs: 600 } } as const;
const RULES_1 = { ...QUICK.parameters, epochRules2FromHeight: undefined } as const;

export const DOWNTIME_SCENARIOS: readonly EpochScenario[] = [
  {
    name: "sleeper-unseated",
    about: "(i) A member is down across three boundaries, the last of which removes it from the set.",
    seats: 5,
    nodes: 5,
    epochs: 3,
    transferMs: 200,
    parameters: { epochMsMin: 1 },
    play: scripted(sleepThrough((stage) => stage.expel(SLEEPER))),
  },
  {
    name: "sleeper-rotated",
    about: "(i) A member is down across three boundaries, the last of which rotates its keys.",
    seats: 4,
    nodes: 5,
    epochs: 3,
    transferMs: 200,
    parameters: { epochMsMin: 1 },
    play: scripted(sleepThrough((stage) => rotate(stage, { member: SLEEPER, node: 4 }))),
  },
  {
    name: "leave-while-two-are-down",
    about: "One of seven leaves while two are down: the old set goes on, and rotates a store, until one of them is back.",
    seats: 7,
    nodes: 7,
    epochs: 2,
    lost: 1,
    ...QUICK,
    play: scripted(leaveTwoDown),
  },
  {
    name: "leave-while-two-are-down-sealed",
    about: "The same with sealed transactions.",
    seats: 7,
    nodes: 7,
    epochs: 2,
    lost: 1,
    ...QUICK,
    sealing: { everyMs: 400, isKeyReplaced: true },
    play: scripted(leaveTwoDown),
  },
  {
    name: "leave-while-one-cannot-sign",
    about: "One of seven leaves while one is down and one has a restored store: the old set goes on until the first is back.",
    seats: 7,
    nodes: 7,
    epochs: 1,
    ...QUICK,
    play: scripted(leaveOneStopped),
  },
  {
    name: "leave-while-two-are-down-rules-1",
    about: "Under epoch rules 1 such a leave comes about: the next set has no quorum, and goes on when one of the two is back.",
    seats: 7,
    nodes: 7,
    epochs: 1,
    lost: 1,
    ...QUICK,
    parameters: RULES_1,
    play: scripted(haltOnLeave),
  },
  {
    name: "leave-while-two-are-down-sealed-rules-1",
    about: "The same with sealed transactions: the old set stays until one of the two is back.",
    seats: 7,
    nodes: 7,
    epochs: 1,
    lost: 1,
    ...QUICK,
    parameters: RULES_1,
    sealing: { everyMs: 400 },
    play: scripted(awaitShares),
  },
];
