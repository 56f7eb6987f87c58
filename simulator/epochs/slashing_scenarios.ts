/** Scenarios about slashing, lost and duplicated stores, bonds and absence (E14, E21 to E24). */

import { changeOf } from "../../chaos/workload/key_change.ts";
import { TRANSACTION_KINDS } from "../../types/application.ts";
import { keyProofBytes } from "../../types/members/member_request.ts";
import { FEE_ACCOUNT, MEMBER_BOND_ACCOUNT } from "../../types/transactions/transaction.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";
import type { SignedVote } from "../../types/votes/vote.ts";
import type { EpochScenario, Stage } from "./scenario.ts";
import {
  balanceOf,
  demand,
  doubleVoteOf,
  memberOf,
  newDisk,
  nodeOf,
  reportViolation,
  restart,
  rotate,
  type Script,
  scripted,
  signsIn,
} from "./slashing.ts";

const BOND = 1_000_000n;
const isInStep = (stage: Stage, node: number) => (): boolean =>
  nodeOf(stage, node).status.finalHeight + 2 >= nodeOf(stage, 0).status.finalHeight;

const slashedReturns: Script = function* (stage, seen) {
  let hasWitness = false;
  stage.onEvent((event) => {
    if (hasWitness || event.type !== "signedVote" || event.validator !== 1 || event.vote.ballot.kind !== "vote") return;
    stage.cluster.transmit(1, 2, { type: "vote", vote: doubleVoteOf(stage, seen, 1).second });
  });
  stage.onSave((node, { evidence }, edge) => {
    if (hasWitness || evidence.length === 0 || edge === "before") return;
    hasWitness = true;
    stage.after(0, () => stage.crash(node));
    stage.after(500, () => stage.start(node));
  });
  yield () => stage.epochOf(0) === 1;
  demand(stage, "slashing does not wait for the epoch to be old.", stage.cluster.scheduler.nowUs < 3_000_000);
  rotate(stage, { member: 1, node: 5 });
  yield 1_500;
  demand(stage, "no keys are taken from jail.", memberOf(stage, 1)?.keys.ed25519PublicKey === stage.accountOf(1));
  rotate(stage, { member: 1, node: 5 });
  yield signsIn(seen, 5, 2);
};

const slashedRotates: Script = function* (stage, seen) {
  const shown = { evidence: doubleVoteOf(stage, seen, 1), set: seen.sets[0] as ValidatorSet };
  stage.ask(1, { type: "bond", amount: BOND / 2n });
  reportViolation(stage, { ...shown, by: 5, to: 0 });
  reportViolation(stage, { ...shown, by: 4, to: 0, evidence: { ...shown.evidence, second: shown.evidence.first } });
  yield 50;
  reportViolation(stage, { ...shown, by: 4, to: 0 });
  yield 400;
  demand(stage, "evidence from non-members and false accusers is ignored.", memberOf(stage, 1)?.convictedMs === 0);
  stage.ask(1, { type: "unbond", amount: BOND / 2n });
  rotate(stage, { member: 1, node: 5 });
  yield signsIn(seen, 5, 1);
  for (const by of [0, 2, 3]) reportViolation(stage, { ...shown, by, to: by });
  yield () => stage.epochOf(0) === 2;
  stage.expect(
    "the fine is 5 % of bond and unbonding.",
    () => balanceOf(stage, MEMBER_BOND_ACCOUNT) === 5_425_000n && balanceOf(stage, FEE_ACCOUNT) >= 75_000n,
  );
};

const VOTE_LIFETIME_MS = 800;

const slashedAndExpelled: Script = function* (stage, seen) {
  reportViolation(stage, { evidence: doubleVoteOf(stage, seen, 1), set: seen.sets[0] as ValidatorSet, by: 0, to: 0 });
  stage.expel(1);
  yield () => memberOf(stage, 1)?.isAdmitted === false;
  yield VOTE_LIFETIME_MS;
  // A new vote drops the expired ones from the table.
  stage.ask(1, { type: "approve", member: stage.accountOf(1), isExpulsion: true });
  rotate(stage, { member: 1, node: 5 });
  yield () => memberOf(stage, 1)?.keys.ed25519PublicKey === stage.accountOf(5);
  yield 1_000;
  demand(stage, "an expelled member gets no new keys into the set.", stage.epochOf(0) === 0);
  stage.join(4);
  yield signsIn(seen, 4, 1);
  yield 1_000;
  demand(stage, "an expelled member needs new admission votes.", memberOf(stage, 1)?.isAdmitted === false);
  for (const voter of [0, 2, 3]) stage.ask(voter, { type: "approve", member: stage.accountOf(1), isExpulsion: false });
  yield signsIn(seen, 5, 2);
};

const oneViewTwice: Script = function* (stage, seen) {
  let closingHeight: number | undefined;
  stage.hooks.filter = ({ message }) => {
    if (message.type === "proposal" && message.proposal.header.end !== undefined) closingHeight ??= message.proposal.header.height;
    return message.type !== "vote" || message.vote.ballot.kind !== "commit" || message.vote.ballot.height !== closingHeight;
  };
  stage.leave(4);
  const votes = seen.votes[1] as SignedVote[];
  const again = (old: SignedVote) => votes.find(({ ballot }) => ballot.epoch > old.ballot.epoch && ballot.view === old.ballot.view);
  yield () => votes.some(again);
  const old = votes.find(again) as SignedVote;
  const fresh = again(old) as SignedVote;
  const redated = (vote: SignedVote, { ballot: { epoch } }: SignedVote): SignedVote => ({ ...vote, ballot: { ...vote.ballot, epoch } });
  const pairs = [
    [old, fresh],
    [fresh, old],
    [old, redated(fresh, old)],
    [redated(old, fresh), fresh],
  ] as const;
  // Each node checks a false reporter's report only once.
  for (const [to, [first, second]] of pairs.entries()) {
    for (const set of seen.sets) reportViolation(stage, { by: 2 + set.epoch, to, set, evidence: { type: "doubleVote", first, second } });
  }
  rotate(stage, { member: 0, node: 0 });
};

const lostDisk: Script = function* (stage, seen) {
  for (const [epoch, isRestored] of [
    [1, false],
    [2, true],
  ] as const) {
    restart(stage, 2, newDisk(stage, 2, { isRestored }));
    yield isInStep(stage, 2);
    rotate(stage, { member: 2, node: 2 });
    yield signsIn(seen, 2, epoch);
  }
  // From here on nothing is finalized without node 2.
  stage.crash(1);
  restart(stage, 2);
};

const twoHomes: Script = function* (stage, seen) {
  const [first, second] = [nodeOf(stage, 2).disk, newDisk(stage, 2, { isRestored: false })];
  rotate(stage, { member: 2, node: 2 });
  yield signsIn(seen, 2, 1);
  restart(stage, 2, second);
  yield 1_000;
  yield isInStep(stage, 2);
  rotate(stage, { member: 2, node: 2 });
  stage.hooks.intercept = (node, effect) => node === 2 && effect.type === "signVote" && effect.ballot.epoch === 2;
  // The second machine has signed nothing that peers could report to the first.
  yield () => stage.epochOf(2) === 2;
  stage.hooks.intercept = undefined;
  restart(stage, 2, first);
  yield () => stage.epochOf(2) === 2;
  // The readiness proof is withheld, so the node restarts while the next set waits.
  let hasAnswered = false;
  stage.hooks.intercept = (node, effect) => {
    const isResponse =
      node === 2 && effect.type === "gossipTransactions" && effect.transactions.some(([kind]) => kind === TRANSACTION_KINDS.readinessProof);
    hasAnswered ||= isResponse;
    return isResponse;
  };
  rotate(stage, { member: 2, node: 2 });
  yield () => hasAnswered;
  yield 400;
  stage.hooks.intercept = undefined;
  restart(stage, 2);
  yield signsIn(seen, 2, 3);
};

const bonded: Script = function* (stage, seen) {
  stage.join(4);
  yield () => memberOf(stage, 4) !== undefined;
  for (const [node, units] of [
    [0, 99n],
    [1, 1n],
    [4, 2n],
  ] as const)
    stage.ask(node, { type: "bond", amount: units * BOND });
  yield signsIn(seen, 4, 1);
  demand(stage, "weights follow bonds, below a third.", seen.sets[1]?.validators.map(({ weight }) => weight).join() === "2,2,1,1,2");
  const before = balanceOf(stage, stage.accountOf(2));
  stage.ask(2, { type: "unbond", amount: BOND });
  yield () => stage.epochOf(0) === 2;
  demand(stage, "a bond stays while its validator is active.", balanceOf(stage, stage.accountOf(2)) <= before);
  yield () => balanceOf(stage, stage.accountOf(2)) > before;
  stage.ask(2, { type: "bond", amount: BOND });
};

const absentReturns: Script = function* (stage, seen) {
  stage.hooks.configure = (config) => ({ ...config, consensus: { ...config.consensus, deltaMsMax: 50, heartbeatMs: 20 } });
  for (const node of [0, 1, 2, 4]) restart(stage, node);
  stage.crash(3);
  yield () => memberOf(stage, 3)?.lostTurns !== 0;
  const { view, finalHeight } = nodeOf(stage, 0).status;
  stage.hooks.filter = ({ message }) => message.type !== "proposal";
  yield () => nodeOf(stage, 0).status.view > view + 45;
  stage.hooks.filter = undefined;
  yield () => stage.epochOf(0) === 1;
  demand(stage, "a halt makes nobody absent.", nodeOf(stage, 0).status.finalHeight >= finalHeight + ABSENCE_HEIGHTS);
  demand(stage, "the absent member is no longer active.", memberOf(stage, 3)?.isSeated === false);
  stage.start(3);
  yield signsIn(seen, 3, 2);
};

const ABSENCE_HEIGHTS = 40;

/** If the validator became active with a BLS key that its node lacks, two of four could not vote. */
const strangeBlsKey: Script = function* (stage) {
  const { fixture } = stage.cluster;
  const own = changeOf(fixture, 2, stage.accountOf(2));
  const secretKey = fixture.bls.deriveSecretKey(new Uint8Array(32).fill(7));
  const keys = { ...own.keys, blsPublicKey: fixture.bls.publicKeyOf(secretKey), blsPossession: fixture.bls.provePossession(secretKey) };
  const message = keyProofBytes({ chainId: fixture.chainId, owner: stage.accountOf(2), store: own.store });
  stage.ask(2, { ...own, keys, proof: { ...own.proof, bls: fixture.bls.sign(secretKey, message) } });
  yield () => memberOf(stage, 2)?.store === own.store;
  yield 1_500;
  demand(stage, "no active validator has a BLS key that its node lacks.", stage.epochOf(0) === 0);
  rotate(stage, { member: 2, node: 2 });
  yield () => stage.epochOf(0) === 1;
  stage.crash(3);
};

export const SLASHING_SCENARIOS: readonly EpochScenario[] = [
  {
    name: "traitor-returns",
    about: "The only witness of a double vote crashes; the offender is slashed all the same, and comes back with new keys.",
    seats: 5,
    nodes: 6,
    epochs: 2,
    liars: [1],
    transferMs: 200,
    parameters: { epochMsMin: 3_000, jailMs: 1_500 },
    play: scripted(slashedReturns, [1]),
  },
  {
    name: "traitor-rotates",
    about: "A Byzantine validator unbonds and changes its keys before three validators submit the evidence.",
    seats: 5,
    nodes: 6,
    epochs: 2,
    parameters: { bondMin: BOND },
    play: scripted(slashedRotates, [1]),
  },
  {
    name: "expelled-for-good",
    about: "One of four is slashed and expelled, and the votes expire before a successor comes. Only new votes bring it back.",
    seats: 4,
    nodes: 6,
    epochs: 2,
    transferMs: 200,
    parameters: { voiceMs: VOTE_LIFETIME_MS, jailMs: 300 },
    play: scripted(slashedAndExpelled, [1]),
  },
  {
    name: "framed-by-epochs",
    about: "(f) A validator votes in one view of two epochs, and the pair is shown as evidence, also with a false epoch.",
    seats: 5,
    nodes: 5,
    epochs: 2,
    play: scripted(oneViewTwice),
  },
  {
    name: "lost-disk",
    about: "A validator goes on with an empty store, and then with a restored one, each named by its owner.",
    seats: 4,
    nodes: 4,
    epochs: 2,
    lost: 1,
    play: scripted(lostDisk),
  },
  {
    name: "two-homes",
    about: "Two machines with one key file take turns on its link, around the rotations from one to the other.",
    seats: 4,
    nodes: 4,
    epochs: 3,
    play: scripted(twoHomes),
  },
  {
    name: "strange-bls-key",
    about: "An owner names a BLS key that its node lacks, and nothing else that is new; the node does not prove readiness for it.",
    seats: 4,
    nodes: 4,
    epochs: 1,
    lost: 1,
    transferMs: 200,
    parameters: { answerMs: 500, absentMs: 500 },
    play: scripted(strangeBlsKey),
  },
  {
    name: "bonded",
    about: "A member bonds to become a validator, another bonds a hundredfold, and a third unbonds and bonds again.",
    seats: 4,
    nodes: 5,
    epochs: 3,
    parameters: { bondMin: BOND, evidenceMs: 300 },
    play: scripted(bonded),
  },
  {
    name: "absent-returns",
    about: "A validator is down through a halt and long after it, is removed from the set, and reports back by itself.",
    seats: 5,
    nodes: 5,
    epochs: 2,
    transferMs: 200,
    parameters: { absenceHeights: ABSENCE_HEIGHTS, answerMs: 300, absentMs: 1_000 },
    play: scripted(absentReturns),
  },
];
