/** Fast blocks, fast votes and the fast certificate, on one hand-fed core. */

import t from "tap";
import { validateEvidence } from "../../crypto/evidence.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import { ZERO_HASH } from "../../types/ids.ts";
import { provesFinality, thresholdsOf } from "../../types/votes/fast_finality.ts";
import { safetyRecordCodec } from "../../types/votes/safety_record.ts";
import { createFixture, directly, headerOver, payloadOf, RELAY, timeoutOf } from "../support/consensus_fixture.ts";
import { of } from "../support/core_driver.ts";
import { A, B, blockOver, fastDriver, payloadsIn, SEVEN } from "./fast_support.ts";

const FAST_A = payloadOf("fastVote", A);
const finalKinds = (effects) => of(effects, "finalize").map(({ certificate }) => certificate.ballot.kind);
const headOf = (header) => ({ ...header, blockHash: hashHeader(header) });

t.test("FF3: thresholdsOf: an FC is a quorum for up to 6 equal validators and for 9, and more elsewhere", async (t) => {
  const fastOf = (weights) => thresholdsOf(createFixture(weights).validators).fast;
  t.same(
    [1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 21].map((count) => fastOf(Array(count).fill(1))),
    [1, 2, 3, 3, 4, 5, 6, 7, 7, 9, 19],
  );
  t.equal(fastOf([10, 10, 10, 2]), 30);
  const { certificate, validators } = createFixture(SEVEN);
  const proves = (kind, count) => provesFinality(certificate(payloadOf(kind, A), [...Array(count).keys()]), validators);
  t.same([proves("fastVote", 6), proves("commit", 5)], [true, true]);
  t.same([proves("fastVote", 5), proves("commit", 4), proves("vote", 7), proves("keep", 7)], [false, false, false, false]);
});

t.test("FF1: a block that misses one condition, gets an ordinary vote", async (t) => {
  const parent = blockOver(undefined, 41, { height: 40, executedHeight: 30 });
  function voteFor(header, options = {}) {
    const driver = fastDriver({ recovered: { finalHead: headOf(parent) }, config: { newRulesFromHeight: 1 }, ...options });
    const certify = (ballot) => driver.fixture.certificate(ballot, [1, 2, 3]);
    const timeoutCertificates = header.view === 43 ? [certify(timeoutOf(42))] : [];
    return payloadsIn(driver.offer(header, { parentCertificate: certify(payloadOf("vote", parent)), timeoutCertificates })).join();
  }
  const child = (change = {}, view = 42) => blockOver(parent, view, { executedHeight: 31, ...change });
  t.equal(voteFor(child({ timeMs: parent.timeMs + 2_000 }), { fastFromHeight: 31 }), "fastVote");
  const cases = {
    "switched off": voteFor(child(), { fastFromHeight: undefined }),
    "below the plan's height": voteFor(child(), { fastFromHeight: 32 }),
    empty: voteFor(headerOver(parent, 42, { count: 4, change: { executedHeight: 31 } })),
    closing: voteFor(child({ end: { nextSetHash: "cd".repeat(32), closingHash: ZERO_HASH } })),
    "skips a view": voteFor(child({}, 43)),
    "other rules": voteFor(child({ rules: 2 })),
    "long after its parent": voteFor(child({ timeMs: parent.timeMs + 2_001 })),
    "reaches a multiple of 16": voteFor(child({ executedHeight: 32 })),
  };
  for (const [name, kind] of Object.entries(cases)) t.equal(kind, "vote", name);
});

t.test("FF1: a substitute leader's block, is fast only over an FC and where F = Q", async (t) => {
  function voteOver(kind, count) {
    // Validator 1 loses view 1, so validator 2 takes its next turn.
    const chain = [blockOver(undefined, 2, {}, count)];
    for (let view = 3; view <= count; view++) chain.push(blockOver(chain.at(-1), view, { executedHeight: 1 }, count));
    const parent = chain.at(-1);
    const driver = fastDriver({ weights: Array(count).fill(1), recovered: { finalHead: headOf(parent), recentFinalHeaders: chain } });
    const parentCertificate = driver.fixture.certificate(payloadOf(kind, parent), [...Array(count).keys()]);
    return payloadsIn(driver.offer(blockOver(parent, count + 1, { executedHeight: 1, proposer: 2 }), { parentCertificate })).join();
  }
  t.same(
    [voteOver("fastVote", 4), voteOver("vote", 4), voteOver("keep", 4), voteOver("fastVote", 7)],
    ["fastVote", "vote", "vote", "vote"],
  );
});

t.test("FF2, FF3, FF9: three fast votes of four, make the block final without a commit vote; kinds are not added up", async (t) => {
  const driver = fastDriver();
  driver.offer(A);
  driver.vote(1, FAST_A);
  driver.vote(2, payloadOf("vote", A));
  t.equal(driver.core.view, 1);
  t.same(finalKinds(driver.vote(3, FAST_A)), ["fastVote"]);
  t.same(payloadsIn(driver.effects), ["fastVote A"]);
  t.equal(of(driver.effects, "broadcastCertificate").length, 1);
  t.equal(driver.core.view, 2);
});

t.test("FF3, FF9: with seven, a fast QC causes a commit vote, and the FC or the CC decides", async (t) => {
  const endings = [
    ["a sixth vote", "fastVote", (driver) => driver.vote(5, FAST_A)],
    ["a relayed sixth vote", "fastVote", (driver) => driver.vote(5, FAST_A, RELAY)],
    ["a peer's FC", "fastVote", (driver) => driver.certify(FAST_A, [1, 2, 3, 4, 5, 6])],
    ["a CC", "commit", (driver) => driver.certify(payloadOf("commit", A), [1, 2, 3, 4, 5])],
  ];
  for (const [name, kind, end] of endings) {
    const driver = fastDriver({ weights: SEVEN });
    driver.offer(A);
    for (const validator of [1, 2, 3, 4]) driver.vote(validator, FAST_A);
    const forged = { ...driver.fixture.vote(5, FAST_A), validator: 6 };
    driver.step({ type: "vote", from: directly(6), vote: forged });
    driver.certificate({ ...driver.fixture.certificate(FAST_A, [1, 2, 3, 4, 5, 6]), signature: forged.signature });
    driver.step({ type: "synced", headers: [A], certificate: driver.fixture.certificate(FAST_A, [1, 2, 3, 4, 5]) });
    t.same([payloadsIn(driver.effects), driver.core.status.finalHeight], [["fastVote A", "commit A"], 0], name);
    t.same(finalKinds(end(driver)), [kind], name);
    t.equal(of(driver.effects, "broadcastCertificate").length, 2, name);
  }
});

t.test("FF3: the FC of the final head, justifies a proposal after a restart and after catch-up", async (t) => {
  const certificate = createFixture([1, 1, 1, 1]).certificate(FAST_A, [0, 1, 3]);
  const restarted = fastDriver({ self: 2, recovered: { finalHead: headOf(A), finalCertificate: certificate } });
  const synced = fastDriver({ self: 2 });
  synced.step({ type: "synced", headers: [A], certificate });
  synced.step({ type: "bodyChecked", blockHash: hashHeader(A), isValid: true });
  for (const driver of [restarted, synced]) {
    t.equal(driver.core.status.waitingFor, "idle");
    t.equal(of(driver.step({ type: "work", isAvailable: true }), "build")[0]?.parentHash, hashHeader(A));
  }
});

t.test("FF10: an entry by an FC, is written with the next vote; one by a smaller QC, at once", async (t) => {
  const driver = fastDriver();
  driver.offer(A);
  t.same(of(driver.certify(FAST_A, [1, 2, 3]), "persistRecord"), []);
  t.equal(driver.core.view, 2);
  driver.offer(blockOver(A, 2), { parentCertificate: driver.fixture.certificate(FAST_A, [1, 2, 3]) });
  t.match(driver.records.get(2), { isVoteFast: true, admittedBy: { ballot: FAST_A } });
  const seven = fastDriver({ weights: SEVEN });
  seven.certify(FAST_A, [1, 2, 3, 4, 5]);
  t.same(seven.records.get(2)?.admittedBy?.ballot, FAST_A);
});

t.test("FF10, R17: a restart amid catch-up, begins above the stored FC, and resumes signing only beyond that view", async (t) => {
  const chain = [A];
  for (let view = 2; view <= 10; view++) chain.push(blockOver(chain.at(-1), view));
  const fixture = createFixture([1, 1, 1, 1]);
  const certificate = fixture.certificate(payloadOf("fastVote", chain[9]), [1, 2, 3]);
  const lost = fixture.vote(0, payloadOf("fastVote", blockOver(chain[9], 11)));
  const stored = { finalHead: headOf(chain[2]), recentFinalHeaders: chain.slice(0, 3), finalCertificate: certificate };
  const recovered = { ...stored, records: [], stop: { kind: "fastVote", view: 11 } };
  const driver = fastDriver({ fixture, mustObserve: true, resumesSigning: true, recovered });
  t.equal(driver.core.view, 11);
  const held = { votes: [lost], proposals: [], certificates: [certificate] };
  for (const validator of [1, 2, 3]) driver.step({ type: "signatures", from: directly(validator), held });
  t.equal(driver.core.status.resumesAbove, 12);
  driver.step({ type: "synced", headers: chain.slice(3), certificate });
  driver.step({ type: "work", isAvailable: true });
  driver.giveUp();
  t.same(payloadsIn(driver.effects), []);
});

t.test("FF4, FF10: a restart after a fast vote, repeats it, and gives up with a keep", async (t) => {
  const before = fastDriver();
  before.offer(A);
  const stored = safetyRecordCodec.encode(before.records.get(1));
  t.equal(stored[0], 2);
  const driver = fastDriver({ recovered: { records: [safetyRecordCodec.decode(stored).value], proposals: [before.proposalOf(A)] } });
  driver.giveUp();
  t.same(payloadsIn(driver.effects), ["fastVote A", "keep A"]);
  t.same(payloadsIn(fastDriver({ recovered: { records: [...driver.records.values()] } }).effects), ["fastVote A", "keep A"]);
});

t.test("FF10, R17: a vote payload of our key, stops our signing unless the record allows for it", async (t) => {
  function stops(ballot, { hasGivenUp }) {
    const driver = fastDriver();
    driver.offer(A);
    if (hasGivenUp) driver.giveUp();
    driver.vote(0, ballot, RELAY);
    return driver.core.status.hasStoppedSigning;
  }
  const payloads = [FAST_A, payloadOf("vote", A), payloadOf("keep", B), timeoutOf(1)];
  t.same(
    payloads.map((ballot) => stops(ballot, { hasGivenUp: false })),
    [false, true, true, true],
  );
  t.same(
    payloads.map((ballot) => stops(ballot, { hasGivenUp: true })),
    [false, true, false, true],
  );
});

t.test("FF10, R16: the report for a validator, has its fast vote, its keep and a KC with its signature", async (t) => {
  const driver = fastDriver();
  driver.vote(2, FAST_A);
  driver.vote(2, payloadOf("keep", A));
  driver.certify(payloadOf("keep", A));
  const [{ held }] = of(driver.step({ type: "signaturesRequest", by: 2 }), "sendSignatures");
  t.same(
    [...held.votes, ...held.certificates].map(({ ballot }) => ballot.kind),
    ["fastVote", "keep", "keep"],
  );
});

t.test("FF11: two vote payloads of one validator in either order, are evidence exactly if they contradict", async (t) => {
  const cases = [
    [FAST_A, payloadOf("fastVote", B), true],
    [FAST_A, payloadOf("vote", B), true],
    [FAST_A, timeoutOf(1), true],
    [payloadOf("commit", A), payloadOf("keep", A), true],
    [FAST_A, payloadOf("commit", A), false],
    [FAST_A, payloadOf("keep", B), false],
    [payloadOf("keep", A), payloadOf("keep", B), false],
    [payloadOf("keep", A), timeoutOf(1), false],
  ];
  for (const [one, other, isEvidence] of cases) {
    for (const pair of [
      [one, other],
      [other, one],
    ]) {
      const driver = fastDriver();
      driver.vote(1, FAST_A);
      driver.vote(2, payloadOf("fastVote", B));
      for (const ballot of pair) driver.vote(3, ballot);
      const accused = of(driver.effects, "persistEvidence").map(({ evidence }) => validateEvidence(evidence, driver.fixture.options(0)));
      t.same(accused, isEvidence ? [3] : [], pair.map(({ kind }) => kind).join(" and "));
    }
  }
});

t.test("FF3, FF14: an FC above a block that reaches a multiple of 16, waits for that block's CC, for at most Δ", async (t) => {
  const head = blockOver(undefined, 40, { height: 40, executedHeight: 31 });
  const ordinary = blockOver(head, 41, { executedHeight: 32 });
  const fast = blockOver(ordinary, 42, { executedHeight: 32 });
  const [served, starved] = [0, 1].map(() => {
    const driver = fastDriver({ recovered: { finalHead: headOf(head) } });
    const over = (parent) => ({ parentCertificate: driver.fixture.certificate(payloadOf("vote", parent), [1, 2, 3]) });
    driver.offer(ordinary, over(head));
    driver.offer(fast, over(ordinary));
    const effects = driver.certify(payloadOf("fastVote", fast));
    t.same([finalKinds(effects), of(effects, "behind"), driver.core.view], [[], [], 43]);
    t.equal(of(effects, "setTimer").find(({ timer }) => timer === "propose")?.afterMs, driver.core.deltaMs);
    return driver;
  });
  t.same(finalKinds([1, 2].flatMap((validator) => served.vote(validator, payloadOf("commit", ordinary)))), ["commit", "fastVote"]);
  starved.advance(starved.core.deltaMs);
  t.same(finalKinds(starved.timer("propose")), ["fastVote"]);
});
