/** Stories in which the set changes while members are down. */

import { demand, nodeOf, rotate, type Script, scripted, signsIn } from "./conduct.ts";
import type { EpochStory, Stage } from "./story.ts";

const SLEEPER = 3;

/** `last`: what the third boundary does to the sleeper's seat. */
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
    const keys = seen.sets.map(({ validators }) => validators.some((seat) => seat.ed25519PublicKey === stage.accountOf(SLEEPER)));
    demand(stage, "the sleeper's key has a seat until the third boundary.", keys.join() === "true,true,true,false");
    stage.start(SLEEPER);
    stage.expect("the sleeper votes in none of the epochs that it has missed.", signsIn(seen, SLEEPER, 0));
  };

/** E15 counts seats: seven bear two that are down, six only one. */
const leaveTwoDown: Script = function* (stage) {
  for (const node of [5, 6]) stage.crash(node);
  stage.leave(4);
  yield () => stage.epochOf(0) === 1;
  const { finalHeight } = nodeOf(stage, 0).status;
  yield 3_000;
  demand(stage, "four of six seats make nothing final.", nodeOf(stage, 0).status.finalHeight === finalHeight);
  stage.start(5);
};

/** E18: the next set is not ready before a quorum of it has confirmed its shares. */
const leaveTwoDownSealed: Script = function* (stage) {
  yield () => nodeOf(stage, 0).keygen?.live !== undefined;
  for (const node of [5, 6]) stage.crash(node);
  stage.leave(4);
  yield () => nodeOf(stage, 0).keygen?.status.handover?.phase === "answering";
  yield () => nodeOf(stage, 0).keygen?.status.handover === undefined;
  demand(stage, "the old set goes on.", stage.epochOf(0) === 0);
  stage.start(5);
};

const QUICK = { transferMs: 200, parameters: { epochMsMin: 1, answerMs: 600, absentMs: 600 } } as const;

export const DOWNTIME_STORIES: readonly EpochStory[] = [
  {
    name: "sleeper-unseated",
    about: "(i) A member sleeps over three boundaries, the last of which takes its seat.",
    ...{ seats: 5, nodes: 5, epochs: 3, transferMs: 200, parameters: { epochMsMin: 1 } },
    play: scripted(sleepThrough((stage) => stage.expel(SLEEPER))),
  },
  {
    name: "sleeper-rotated",
    about: "(i) A member sleeps over three boundaries, the last of which gives its seat to other keys.",
    ...{ seats: 4, nodes: 5, epochs: 3, transferMs: 200, parameters: { epochMsMin: 1 } },
    play: scripted(sleepThrough((stage) => rotate(stage, { member: SLEEPER, node: 4 }))),
  },
  {
    name: "leave-while-two-are-down",
    about: "One of seven leaves while two are down: the next set has no quorum, and goes on when one of them is back.",
    ...{ seats: 7, nodes: 7, epochs: 1, lost: 1, ...QUICK, play: scripted(leaveTwoDown) },
  },
  {
    name: "leave-while-two-are-down-sealed",
    about: "The same with sealed transactions: the old set stays until one of them is back.",
    ...{ seats: 7, nodes: 7, epochs: 1, lost: 1, ...QUICK, sealing: { everyMs: 400 }, play: scripted(leaveTwoDownSealed) },
  },
];
