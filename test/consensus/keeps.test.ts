/** How a view with fast votes and no QC ends, on one hand-fed core. */

import t from "tap";
import { isNoFcProofValid } from "../../crypto/evidence.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import { CONFIG, directly, GENESIS_HASH, GENESIS_TIME, headerOver, payloadOf, RELAY, timeoutOf } from "../support/consensus_fixture.ts";
import { of } from "../support/core_driver.ts";
import { A, B, blockOver, fastDriver, payloadsIn, SEVEN } from "./fast_support.ts";

const [FAST_A, FAST_B, KEEP_A, KEEP_B] = ["fastVote", "keep"].flatMap((kind) => [payloadOf(kind, A), payloadOf(kind, B)]);
const asked = (effects) => of(effects, "fetchVotedBlock").map(({ from }) => from.peer);

t.test("FF4: the leader's keep, makes us give up; a later QC then gets no commit vote", async (t) => {
  const driver = fastDriver({ weights: SEVEN });
  driver.offer(A);
  t.same(payloadsIn(driver.vote(2, KEEP_A)), []);
  t.same(payloadsIn(driver.vote(1, KEEP_A)), ["keep A"]);
  t.same(driver.core.status.awaitedVotes, { kind: "keep", view: 1, from: [1, 2] });
  t.same(payloadsIn(driver.certify(FAST_A, [1, 2, 3, 4, 5])), []);
});

t.test("FF6, FF7: a block that only fast votes name, is asked of its voters in turn after giving up, and kept", async (t) => {
  const driver = fastDriver();
  driver.vote(1, FAST_A);
  driver.vote(2, FAST_A, RELAY);
  driver.vote(2, FAST_A);
  t.same([asked(driver.effects), payloadsIn(driver.serve(A))], [[], []]);
  t.same(asked(driver.giveUp()), ["peer 1"]);
  t.same(asked(driver.timer("propose")), []);
  driver.advance(CONFIG.resendMs);
  t.same(asked(driver.timer("propose")), ["peer 2"], "the voter, although a relayer came first");
  t.same(payloadsIn(driver.serve(A)), ["keep A"]);
  driver.advance(CONFIG.resendMs);
  t.same(payloadsIn(driver.timer("resend")), ["timeout", "keep A"]);
});

t.test("FF6: a fetched block that fails a check of R2, or is not fast, gets no keep", async (t) => {
  function keepsOf(header, { change = {}, bodies = true, fastFromHeight = 0, parentCertificate = undefined } = {}) {
    const driver = fastDriver({ fastFromHeight });
    driver.offer(A);
    const kept = driver.fixture.certificate(KEEP_A, [1, 2, 3]);
    driver.certify(timeoutOf(1));
    driver.vote(3, payloadOf("fastVote", header));
    driver.giveUp();
    driver.bodies = bodies;
    return payloadsIn(driver.serve(header, { parentCertificate: { ...kept, ...parentCertificate }, ...change }));
  }
  const child = blockOver(A, 2);
  t.same(keepsOf(child), ["keep"]);
  const cases = {
    "invalid body": keepsOf(child, { bodies: false }),
    "not signed": keepsOf(child, { change: { signature: new Uint8Array(64) } }),
    "other transactions": keepsOf(child, { change: { transactionHashes: ["cd".repeat(32)] } }),
    "no justification": keepsOf(child, { change: { parentCertificate: undefined } }),
    "forged justification": keepsOf(child, { parentCertificate: { signature: new Uint8Array(96) } }),
    "not by the leader": keepsOf(blockOver(A, 2, { proposer: 3 })),
    empty: keepsOf(headerOver(A, 2, { count: 4 })),
    "below the plan's height": keepsOf(child, { fastFromHeight: 1 }),
  };
  for (const [name, keeps] of Object.entries(cases)) t.same(keeps, [], name);
});

t.test("FF7: a block whose leader sent us a wrong list for it, is still taken from a voter", async (t) => {
  const driver = fastDriver();
  t.same(payloadsIn(driver.propose(A, { transactionHashes: [] })), ["timeout"]);
  driver.vote(2, FAST_A);
  t.same(payloadsIn(driver.serve(A)), ["keep A"]);
});

t.test("FF6, R14: a block a day ahead of our clock, is kept once held as long as it is after its parent", async (t) => {
  const driver = fastDriver();
  const early = blockOver(undefined, 1, { timeMs: GENESIS_TIME + 1_500 });
  driver.wallAheadMs = -86_400_000;
  driver.vote(1, payloadOf("fastVote", early));
  driver.giveUp();
  t.same(payloadsIn(driver.serve(early)), []);
  driver.advance(1_499);
  const waiting = driver.timer("propose");
  t.same([payloadsIn(waiting), of(waiting, "setTimer").find(({ timer }) => timer === "propose")?.afterMs], [[], 1]);
  driver.advance(1);
  t.same(payloadsIn(driver.timer("propose")), ["keep"]);
});

t.test("FF5, FF6: another block than ours, is kept only behind a stored proof that ours cannot be fast-finalized", async (t) => {
  const driver = fastDriver();
  const { fixture } = driver;
  driver.offer(A);
  driver.vote(2, FAST_B);
  driver.giveUp();
  driver.serve(B);
  // None of these adds to the proposer and validator 2: the proposer again, a keep, an ordinary vote, a forgery.
  driver.vote(1, timeoutOf(1));
  driver.vote(3, KEEP_B);
  driver.vote(3, payloadOf("vote", B));
  driver.step({ type: "vote", from: directly(3), vote: { ...fixture.vote(2, timeoutOf(1)), validator: 3 } });
  t.same(payloadsIn(driver.effects), ["fastVote A", "keep A"]);
  const effects = driver.vote(3, timeoutOf(1)).filter(({ type }) => type !== "setTimer");
  t.same([effects.map(({ type }) => type), payloadsIn(effects)], [["persistNoFcProof", "castVote"], ["keep B"]]);

  const { proof } = effects[0];
  const votes = proof.votes.filter(({ validator }) => validator !== 1);
  const isValid = (change) => isNoFcProofValid({ ...proof, votes, ...change }, fixture.options(0));
  t.same([isValid({}), isValid({ votes: proof.votes, headers: [] })], [true, true]);
  const wrong = {
    "too little weight": { headers: [] },
    "a signer twice": { votes: [votes[0], votes[0]] },
    "one header twice": { headers: [proof.headers[0], proof.headers[0]] },
    "another block's header first": { headers: proof.headers.toReversed() },
    "a keep": { votes: [votes[0], fixture.vote(3, KEEP_B)] },
    "a vote for the block": { votes: [votes[0], fixture.vote(3, FAST_A)] },
    "another view": { votes: [votes[0], fixture.vote(3, timeoutOf(2))] },
    "a forgery": { votes: [votes[0], { ...votes[0], validator: 3 }] },
  };
  for (const [name, change] of Object.entries(wrong)) t.equal(isValid(change), false, name);
});

t.test("FF8: a KC, makes the next leader build on the block at once, with the same Δ (LT2) and nothing final", async (t) => {
  const driver = fastDriver({ self: 2 });
  const { deltaMs } = driver.core;
  driver.offer(A);
  const effects = [0, 1, 3].flatMap((validator) => driver.vote(validator, KEEP_A));
  t.match(of(effects, "enteredView"), [{ view: 2, by: "KC" }]);
  t.same([of(effects, "build")[0]?.parentHash, driver.core.deltaMs, driver.core.status.finalHeight], [hashHeader(A), deltaMs, 0]);
  const built = driver.step({ type: "built", view: 2, header: headerOver(A, 2, { count: 4 }), transactionHashes: [], lists: [] });
  t.same(of(built, "castProposal")[0]?.justification.parentCertificate.ballot, KEEP_A);
});

t.test("FF8: a KC, causes no commit vote, and does not let its view be skipped", async (t) => {
  const driver = fastDriver();
  driver.offer(A);
  t.same(payloadsIn(driver.certify(KEEP_A)), []);
  const kept = driver.fixture.certificate(KEEP_A, [1, 2, 3]);
  for (const timeoutCertificates of [[], [kept]]) t.same(payloadsIn(driver.offer(blockOver(undefined, 2), { timeoutCertificates })), []);
  t.same(payloadsIn(driver.offer(blockOver(A, 2), { parentCertificate: kept })), ["fastVote"]);
});

t.test("FF8: a leader with several certificates of a view, prefers the QC to the TC, and that to a KC", async (t) => {
  function parentAfter(payloads) {
    const driver = fastDriver({ self: 2 });
    driver.offer(A);
    for (const payload of payloads) driver.certify(payload, [0, 1, 3]);
    driver.step({ type: "ancestors", proposals: [driver.proposalOf(B)] });
    return of(driver.step({ type: "work", isAvailable: true }), "build")[0]?.parentHash;
  }
  t.equal(parentAfter([timeoutOf(1), KEEP_A]), GENESIS_HASH);
  t.equal(parentAfter([timeoutOf(1), KEEP_A, payloadOf("vote", B)]), hashHeader(B));
});

t.test("FF12: keeps for blocks that no verified fast vote names, are not held", async (t) => {
  const driver = fastDriver();
  for (let index = 1; index <= 20; index++) {
    const block = blockOver(undefined, 1, { timeMs: GENESIS_TIME + index });
    driver.step({ type: "vote", from: directly(2), vote: { ...driver.fixture.vote(3, payloadOf("fastVote", block)), validator: 2 } });
    driver.vote(3, payloadOf("keep", block));
  }
  t.equal(driver.core.status.votesHeld, 0);
  for (const payload of [FAST_A, FAST_B, KEEP_A, KEEP_A, KEEP_B]) driver.vote(3, payload);
  t.equal(driver.core.status.votesHeld, 2);
});

t.test("FF7: a block whose only vote came from a relayer that stays silent, is asked of the other validators", async (t) => {
  const driver = fastDriver();
  driver.vote(2, FAST_A, RELAY);
  driver.vote(3, timeoutOf(1));
  driver.giveUp();
  for (let turn = 0; turn < 3; turn++) {
    driver.advance(CONFIG.resendMs);
    driver.timer("propose");
  }
  t.same([...new Set(asked(driver.effects))], [RELAY.peer, "peer 3"]);
});

t.test(
  "FF7: the first round asks one peer every Δ/2, also for a held block without a validation result, and later rounds are slower",
  async (t) => {
    const driver = fastDriver();
    for (const validator of [1, 2]) driver.vote(validator, FAST_A);
    const askedAfter = (ms) => {
      driver.advance(ms);
      return asked(driver.timer("propose"));
    };
    const waitMs = driver.core.deltaMs / 2;
    t.same(asked(driver.giveUp()), ["peer 1"]);
    driver.bodies = undefined;
    driver.serve(A);
    t.same([waitMs, waitMs, waitMs, CONFIG.resendMs].map(askedAfter), [["peer 2"], ["peer 1"], [], ["peer 2"]]);
  },
);

t.test("FF12: keeps that overtake their fast vote, count when it comes; one of each validator waits, and no forged one", async (t) => {
  const viewAfter = (send) => {
    const driver = fastDriver();
    for (const validator of [1, 2]) driver.vote(validator, KEEP_A, RELAY);
    send(driver);
    t.equal(driver.core.view, 1);
    driver.vote(1, FAST_A);
    return driver.core.view;
  };
  const forged = (driver) => ({ type: "vote", from: RELAY, vote: { ...driver.fixture.vote(2, KEEP_B), validator: 3 } });
  const views = {
    early: viewAfter((driver) => driver.vote(3, KEEP_A)),
    second: viewAfter((driver) => [KEEP_B, KEEP_A].map((payload) => driver.vote(3, payload))),
    afterForged: viewAfter((driver) => [driver.step(forged(driver)), driver.vote(3, KEEP_A, RELAY)]),
  };
  t.same(views, { early: 2, second: 1, afterForged: 2 });
});
