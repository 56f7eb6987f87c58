/** R3: to whom a certificate is forwarded. Validator 0 is under test among 16 of weight 1, of which 11 are a quorum. */

import t from "tap";
import { directly, headerOver, payloadOf, RELAY, SELF, timeoutOf } from "../support/consensus_fixture.ts";
import { createDriver, of } from "../support/core_driver.ts";

const COUNT = 16;
const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, index) => from + index);
const first = headerOver(undefined, 1, { count: COUNT });
const [VOTE, COMMIT] = [payloadOf("vote", first), payloadOf("commit", first)];
/** Half the usual delay, which is 200 ms before any sample. */
const WAIT_MS = 100;

const driverOf = (count: number) => createDriver({ weights: new Array(count).fill(1) });

function recipientsOf(effects, count = COUNT): number[][] {
  return of(effects, "broadcastCertificate").map(({ except }) => range(1, count).filter((validator) => except?.has(validator) !== true));
}

/** Validators 0 to 10 vote. Returns the driver and the effects of the last vote. */
function certifyByVotes() {
  const driver = driverOf(COUNT);
  driver.propose(first);
  driver.vote(0, VOTE, SELF);
  return { driver, effects: range(1, 11).flatMap((validator) => driver.vote(validator, VOTE)) };
}

function sentAfter(driver, ms: number): number[] {
  driver.advance(ms);
  return of(driver.timer("propose"), "sendCertificate").map(({ to }) => to);
}

t.test("R3: a voter's QC goes to six at once, and after U/2 once to those that have sent no vote", async (t) => {
  const { driver, effects } = certifyByVotes();
  t.same(recipientsOf(effects), [[2, 4, 7, 9, 12, 14]], "validator 2 is also the next leader");
  t.match(of(effects, "setTimer"), [{ timer: "propose", afterMs: WAIT_MS }]);
  t.same(sentAfter(driver, WAIT_MS - 1), []);
  t.same(sentAfter(driver, 1), [11, 13, 15]);
  t.same(sentAfter(driver, WAIT_MS), []);
});

t.test("R3: the next leader gets the QC at once, also if it is not among the six", async (t) => {
  const driver = createDriver({ self: 5, weights: new Array(COUNT).fill(1) });
  driver.propose(first);
  const [{ except }] = of(driver.certify(VOTE, range(1, 12)), "broadcastCertificate");
  t.same(
    range(0, COUNT).filter((validator) => !except.has(validator)),
    [1, 2, 3, 5, 7, 9, 12, 14],
  );
});

t.test("R3: a late vote or certificate over a validator's own link saves its copy; anything else does not", async (t) => {
  const { driver } = certifyByVotes();
  driver.vote(11, VOTE);
  driver.certificate(driver.fixture.certificate(VOTE, range(1, 12)), directly(13));
  driver.vote(15, VOTE, RELAY);
  driver.vote(15, timeoutOf(1));
  t.same(sentAfter(driver, WAIT_MS), [15]);
});

t.test("R3: a CC is still sent to the silent after its block is final", async (t) => {
  const { driver } = certifyByVotes();
  for (const validator of range(11, COUNT)) driver.vote(validator, VOTE);
  driver.vote(0, COMMIT, SELF);
  const effects = range(1, 11).flatMap((validator) => driver.vote(validator, COMMIT));
  t.equal(of(effects, "finalize").length, 1);
  driver.vote(11, COMMIT);
  t.same(sentAfter(driver, WAIT_MS), [13, 15]);
});

t.test("R3: a validator that has not signed the payload broadcasts the certificate in place of its vote", async (t) => {
  for (const payload of [VOTE, COMMIT]) t.same(recipientsOf(driverOf(COUNT).certify(payload, range(1, 12))), [range(1, COUNT)]);
});

t.test("R3: a TC goes to all, also from a validator that has timed out", async (t) => {
  const driver = driverOf(COUNT);
  driver.advance(60_000);
  t.match(of(driver.timer("view"), "castVote"), [{ ballot: { kind: "timeout" } }]);
  t.same(recipientsOf(driver.certify(timeoutOf(1), range(1, 12))), [range(1, COUNT)]);
});

t.test("R3: among seven validators every certificate goes to all", async (t) => {
  const driver = driverOf(7);
  const header = headerOver(undefined, 1, { count: 7 });
  driver.propose(header);
  t.same(recipientsOf(driver.certify(payloadOf("vote", header), range(1, 6)), 7), [range(1, 7)]);
});
