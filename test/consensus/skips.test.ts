/** FF16, FF17: how a view ends whose fast block has turned out invalid, on one hand-fed core. */

import t from "tap";
import { arePayloadsConflicting } from "../../crypto/evidence.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import { isRejection, isSkip, rejectionPayload, skipPayload } from "../../types/votes/skip.ts";
import { CONFIG, directly, payloadOf, timeoutOf } from "../support/consensus_fixture.ts";
import { feedBack, of } from "../support/core_driver.ts";
import { A, fastDriver, SEVEN } from "./fast_support.ts";

const FAST_A = payloadOf("fastVote", A);
const SKIP = skipPayload(FAST_A);
const nameOf = (ballot) => (isRejection(ballot) ? "rejection" : isSkip(ballot) ? "skip" : ballot.kind);
const signedBy = ({ effects }) => of(effects, "castVote").flatMap(({ ballot, isResend }) => (isResend ? [] : nameOf(ballot)));

/** Validator 0 has voted for A and kept it, and restarts with this validation result for A. */
function restartedVoter({ verdict = false, ...options } = {}) {
  const before = fastDriver(options);
  before.offer(A);
  before.giveUp();
  const recovered = { records: [...before.records.values()], proposals: [before.proposalOf(A)] };
  const driver = fastDriver({ ...options, recovered, isStarted: false });
  driver.bodies = verdict === "refused" || verdict === "later" ? undefined : verdict;
  feedBack(driver, driver.step({ type: "start" }), 0);
  if (verdict === "refused") feedBack(driver, driver.step({ type: "bodyRefused", blockHash: hashHeader(A) }), 0);
  return driver;
}

function send(driver, { timeouts = [], rejections = [], skips = [] }) {
  const vote = (validator, ballot) => feedBack(driver, driver.vote(validator, ballot), 0);
  for (const validator of timeouts) vote(validator, timeoutOf(1));
  for (const validator of rejections) vote(validator, rejectionPayload(FAST_A, validator));
  for (const validator of skips) vote(validator, SKIP);
  return driver;
}

const ALL = { timeouts: [2, 3], rejections: [1, 2, 3] };
const tcOfSkips = ({ fixture }, signers = [0, 1, 2]) => ({ ...fixture.certificate(SKIP, signers), ballot: timeoutOf(1) });

t.test("FF16, FF17: a fast voter signs a skip, only if it finds its block invalid and an FC would need an equivocation", async (t) => {
  const cases = [
    ["invalid, rejected by all", {}, ALL, ["rejection", "skip"]],
    ["too much gas", { verdict: "refused" }, ALL, ["rejection", "skip"]],
    ["at revision 0", { revision: 0 }, ALL, ["rejection", "skip"]],
    ["still valid", { verdict: true }, { ...ALL, skips: [1, 2] }, []],
    ["no verdict yet", { verdict: "later" }, ALL, []],
    ["one does not reject", {}, { ...ALL, rejections: [2, 3] }, ["rejection"]],
    ["only p are against it", {}, { ...ALL, timeouts: [3] }, ["rejection"]],
    ["no-FC proof", { weights: SEVEN }, { timeouts: [3, 4, 5, 6] }, ["rejection", "skip"]],
    ["nearly a proof", { weights: SEVEN }, { timeouts: [4, 5, 6] }, ["rejection"]],
    ["proof at revision 0", { weights: SEVEN, revision: 0 }, { timeouts: [3, 4, 5, 6] }, ["rejection"]],
  ];
  for (const [name, options, others, expected] of cases) t.same(signedBy(send(restartedVoter(options), others)), expected, name);
});

t.test("FF16: a forged rejection, and one with another's index, do not count", async (t) => {
  const driver = send(restartedVoter(), { timeouts: [2, 3], rejections: [1, 2] });
  const held = driver.core.status.votesHeld;
  driver.vote(3, rejectionPayload(FAST_A, 2));
  driver.vote(3, { ...SKIP, height: 1 });
  t.equal(driver.core.status.votesHeld, held);
  driver.step({ type: "vote", from: directly(3), vote: { ...driver.fixture.vote(2, rejectionPayload(FAST_A, 3)), validator: 3 } });
  t.same([signedBy(driver), driver.core.status.awaitedVotes.rejecters], [["rejection"], [0, 1, 2]]);
});

t.test("FF16: a validator that timed out joins, only if it finds the block invalid and another rejects it", async (t) => {
  function signedAfter({ verdict, rejections, revision = 0 }) {
    const driver = fastDriver({ revision });
    driver.bodies = verdict;
    driver.giveUp();
    driver.vote(1, FAST_A);
    driver.serve(A);
    return signedBy(send(driver, { rejections }));
  }
  t.same(signedAfter({ verdict: false, rejections: [] }), ["timeout"]);
  t.same(signedAfter({ verdict: true, rejections: [1, 2, 3] }), ["timeout", "keep"]);
  t.same(signedAfter({ verdict: false, rejections: [1, 2] }), ["timeout", "rejection"]);
  t.same(signedAfter({ verdict: false, rejections: [1, 2, 3] }), ["timeout", "rejection", "skip"]);
  t.same(signedAfter({ verdict: false, rejections: [1], revision: 1 }), ["timeout", "rejection", "skip"]);
});

t.test("status: a validator that finds a kept block invalid, shows who keeps it", async (t) => {
  const driver = fastDriver();
  driver.bodies = false;
  driver.offer(A);
  for (const validator of [1, 2]) for (const kind of ["fastVote", "keep"]) driver.vote(validator, payloadOf(kind, A));
  t.same(driver.core.status.awaitedVotes, { kind: "keep", view: 1, from: [1, 2] });
});

t.test("FF17: a quorum of skips is the TC, and ours is repeated until then", async (t) => {
  const driver = send(restartedVoter(), { ...ALL, skips: [1] });
  driver.advance(CONFIG.resendMs);
  t.same(
    of(driver.timer("resend"), "castVote").map(({ ballot }) => nameOf(ballot)),
    ["fastVote", "keep", "rejection", "skip"],
  );
  send(driver, { skips: [2] });
  t.match(of(driver.effects, "enteredView").at(-1), { view: 2, by: "TC" });
  t.same(driver.records.get(2).admittedBy, tcOfSkips(driver));
});

t.test("FF17, R17: a TC of skips is ours after a fast vote, and a TC of timeouts is not", async (t) => {
  for (const [make, hasStoppedSigning] of [
    [tcOfSkips, false],
    [({ fixture }) => fixture.certificate(timeoutOf(1), [0, 1, 2]), true],
  ]) {
    const driver = fastDriver();
    driver.offer(A);
    driver.giveUp();
    driver.certificate(make(driver));
    t.match(driver.core.status, { view: 2, hasStoppedSigning });
    t.match(fastDriver({ recovered: { records: [...driver.records.values()] } }).core.status, { view: 2, hasStoppedSigning });
  }
});

t.test("FF17: skips in the form of a KC, too few, or of another view, end no view", async (t) => {
  const driver = fastDriver();
  const ofView2 = { ...driver.fixture.certificate({ ...SKIP, view: 2 }, [1, 2, 3]), ballot: timeoutOf(1) };
  for (const certificate of [driver.fixture.certificate(SKIP, [1, 2, 3]), tcOfSkips(driver, [1, 2]), ofView2])
    t.match(of(driver.certificate(certificate), "penalize"), [{ reason: "invalidCertificate" }]);
  t.equal(driver.core.view, 1);
});

t.test("FF11: a rejection and a skip are no evidence beside anything that their signer may have signed", async (t) => {
  const payloads = [rejectionPayload(FAST_A, 0), SKIP];
  for (const other of [...payloads, FAST_A, payloadOf("keep", A), payloadOf("vote", A), timeoutOf(1)])
    t.notOk(payloads.some((ballot) => arePayloadsConflicting(ballot, other)));
});
