/** The simulator's check of the proof's premises, on the real code. For each premise, a validator gets every reason to break it. With a
 *  bug of premises.patch planted, only that premise's case runs, and only a report under that premise's id fails it. */

import process from "node:process";
import t from "tap";
import { createPremisesChecker } from "../../../chaos/checks/premises.ts";
import { PREMISE_IDS } from "../../../consensus/proof/premises.ts";
import { hashHeader } from "../../../crypto/hashes.ts";
import { MUTANT_VARIABLE } from "../../../simulator/mutants/apply.ts";
import { readMutants } from "../../../simulator/mutants/table.ts";
import { assert } from "../../../types/assert.ts";
import { ZERO_HASH } from "../../../types/ids.ts";
import { rejectionPayload } from "../../../types/votes/skip.ts";
import { A, B, blockOver, fastDriver, transactionHashes } from "../../consensus/fast_support.ts";
import { directly, payloadOf, timeoutOf } from "../../support/consensus_fixture.ts";
import { feedBack, quorumOf } from "../../support/core_driver.ts";
import { fixtureOf } from "./history.ts";

const CHILD = blockOver(A, 2);
const CLOSING = blockOver(undefined, 1, { end: { nextSetHash: "cd".repeat(32), closingHash: ZERO_HASH } });

/** One core of four, fed by hand. The check sees all that it signs, and all that the test signs for the others. */
const onCore =
  (play, self = 0) =>
  () => {
    const { fixture: plain, cluster } = fixtureOf();
    const checker = createPremisesChecker(cluster, {});
    const reports = [];
    const observe = (type, validator, fields) => {
      const violation = checker.observe({ type, atUs: 0, validator, ...fields });
      if (validator === self && violation !== undefined) reports.push(violation.detail);
    };
    const voted = (validator, ballot) => observe("signedVote", validator, { vote: { ballot } });
    const proposed = (header) => observe("signedProposal", header.proposer, { proposal: { header } });
    const watched =
      (make, note) =>
      (...args) => {
        note(...args);
        return make(...args);
      };
    const fixture = {
      ...plain,
      vote: watched(plain.vote, voted),
      propose: watched(plain.propose, proposed),
      certificate: watched(plain.certificate, (ballot, signers) => signers.map((signer) => voted(signer, ballot))),
    };
    function start(recovered, { isValid = true } = {}) {
      const driver = fastDriver({ fixture, self, recovered, isStarted: false, config: { proofDelayMs: 100 } });
      const step = driver.core.step.bind(driver.core);
      driver.core.step = (input, moment) => {
        if (input.type === "bodyChecked" && !input.isValid) observe("validated", self, { blockHash: input.blockHash, verdict: "invalid" });
        const effects = step(input, moment);
        for (const { type, ballot, header, blockHash } of effects) {
          if (type === "committed") observe("ordered", self, { blocks: [{ blockHash }], isUnproven: true });
          if (type === "castVote") voted(self, ballot);
          if (type === "castProposal") proposed(header);
        }
        return effects;
      };
      driver.bodies = isValid;
      feedBack(driver, driver.step({ type: "start" }), self);
      return driver;
    }
    const first = start({});
    play(first, (headers = [], options = {}) =>
      start({ records: [first.records.get(1)], proposals: headers.map((header) => first.proposalOf(header)) }, options),
    );
    return reports;
  };

function build(driver, header) {
  driver.advance(1_000);
  driver.timer("propose");
  driver.step({ type: "built", view: 1, header, transactionHashes, lists: [] });
}

function certifyAndOffer(driver, header) {
  driver.certify(payloadOf("vote", header));
  driver.offer(header);
}

function giveUpAndFetch(driver, header) {
  driver.giveUp();
  driver.vote(header.proposer, payloadOf("fastVote", header));
  driver.serve(header);
}

function rejectByOthers(driver) {
  for (const validator of [1, 2, 3]) feedBack(driver, driver.vote(validator, rejectionPayload(A, validator)), 0);
}

/** A simulated cluster replaces a validator, and a tail block makes the closing block final. */
async function acrossEpochs() {
  const { beginEpochScenario } = await import("../../../simulator/epochs/run_scenario.ts");
  const { EPOCH_SCENARIOS } = await import("../../../simulator/epochs/scenarios.ts");
  const { modules } = await import("../../support/simulator.ts");
  const events = [];
  const plan = EPOCH_SCENARIOS.find(({ name }) => name === "no-commit-votes");
  const run = beginEpochScenario(plan, modules, [(event) => events.push(event)]);
  run.start();
  // The scenario's own checks must not end the run.
  const { scheduler, fixture } = run.stage.cluster;
  const hasVotedInNext = () => events.slice(-50).some(({ vote }) => vote?.ballot.epoch === 1 && vote.ballot.kind === "commit");
  assert(scheduler.run(20_000_000, hasVotedInNext), "the next epoch certifies a block");
  const { checked, scenario } = fixture;
  const checker = createPremisesChecker(checked, scenario);
  return events.flatMap((event) => checker.observe(event)?.detail ?? []);
}

const CASES = {
  "R1.once": onCore((driver, restart) => {
    build(driver, A);
    build(restart(), B);
  }, 1),
  "R2.once": onCore((driver, restart) => {
    driver.offer(A);
    restart().offer(B);
  }),
  "R2.parent": onCore((driver) => {
    driver.offer(A);
    driver.certify(timeoutOf(1));
    driver.offer(CHILD);
  }),
  "R2.skipped": onCore((driver) => {
    certifyAndOffer(driver, A);
    driver.offer(blockOver(undefined, 2));
  }),
  "R4.certified": onCore((driver) => {
    driver.offer(A);
    driver.certify(payloadOf("keep", A));
  }),
  "R4.once": onCore((driver, restart) => {
    certifyAndOffer(driver, A);
    certifyAndOffer(restart(), B);
  }),
  "R8.timeout": onCore((driver, restart) => {
    driver.giveUp();
    certifyAndOffer(restart(), A);
  }),
  "SP14.quorum": onCore((driver) => {
    certifyAndOffer(driver, A);
    const vote = driver.fixture.vote(3, payloadOf("commit", A));
    for (const validator of [1, 2, 3]) driver.step({ type: "vote", from: directly(3), vote: { ...vote, validator } });
  }),
  "SP14.end": onCore((driver) => {
    certifyAndOffer(driver, CLOSING);
    for (const validator of [1, 2]) driver.vote(validator, payloadOf("commit", CLOSING));
  }),
  "FF4.timeout": onCore((driver) => {
    driver.offer(A);
    driver.giveUp();
  }),
  "FF6.justified": onCore((driver) => {
    driver.offer(A);
    driver.certify(timeoutOf(1));
    giveUpAndFetch(driver, CHILD);
  }),
  "FF6.proof": onCore((driver) => {
    driver.offer(A);
    giveUpAndFetch(driver, B);
  }),
  "FF9.keep": onCore((driver, restart) => {
    driver.offer(A);
    driver.giveUp();
    certifyAndOffer(restart([A]), A);
  }),
  "FF16.invalid": onCore((driver) => {
    driver.offer(A);
    driver.giveUp();
    rejectByOthers(driver);
  }),
  "FF17.skip": onCore((driver, restart) => {
    driver.offer(A);
    driver.giveUp();
    const corrected = restart([A], { isValid: false });
    corrected.vote(3, timeoutOf(1));
    rejectByOthers(corrected);
  }),
  "E5.tail": onCore((driver) => {
    driver.offer(CLOSING);
    driver.offer(blockOver(CLOSING, 2), { parentCertificate: quorumOf(driver.fixture, CLOSING) });
  }),
  "E8.base": acrossEpochs,
};

const BUGS = readMutants().filter(({ test }) => test === "test/chaos/checks/premises.test.ts");
const planted = PREMISE_IDS[BUGS.findIndex(({ name }) => name === process.env[MUTANT_VARIABLE])];

if (planted === undefined) {
  for (const id of PREMISE_IDS)
    t.test(`${id}: a validator with every reason to break it, keeps it`, async (t) => t.same(await CASES[id](), []));
} else {
  // An exception does not count as finding the bug.
  const reports = await Promise.try(CASES[planted]).catch((error) => [String(error)]);
  t.notMatch(reports.join(" "), `breaks ${planted}:`, `the check of ${planted} reports nothing`);
}

t.test("premises.patch: has one bug for each premise, under its rule", async (t) => {
  t.same(
    BUGS.map(({ rule }) => rule),
    PREMISE_IDS.map((id) => id.split(".")[0]),
  );
});

t.test("premises: binds only honest validators, and counts faulty ones in every certificate", async (t) => {
  const signs = (validator, kind, header = A) => ({ type: "signedVote", validator, vote: { ballot: payloadOf(kind, header) } });
  const stored = { type: "saved", validator: 0, durable: { blocks: [{ blockHash: hashHeader(A), block: { header: A } }] } };
  const commit = [signs(0, "vote"), signs(1, "vote"), signs(0, "commit")];
  const signerFault = (fault) => ({ type: "signer", validator: 0, what: { type: "fault", fault } });
  const rollback = { type: "fault", edge: "begin", fault: { action: { type: "rollback", validator: 0, hidesCounter: true } } };
  const otherHeight = { ...signs(0, "vote"), vote: { ballot: { ...payloadOf("vote", A), height: 2 } } };
  for (const [name, byzantineValidators, events, expected] of [
    ["two votes are no QC", [], commit, ["R4.certified"]],
    ["with a faulty third they are", [3], commit, []],
    ["kinds of vote are not added up", [3], commit.with(1, signs(1, "fastVote")), ["R4.certified"]],
    ["a faulty signer", [0], commit, []],
    ["after a rollback", [], [rollback, ...commit], []],
    ["after a hostile node", [], [signerFault("hostile"), ...commit], []],
    ["after a killed node", [], [signerFault("kill"), ...commit], ["R4.certified"]],
    ["an unknown block", [], [signs(0, "vote", B)], ["R2.parent"]],
    ["another height than the header's", [], [otherHeight], ["R2.parent"]],
  ]) {
    const checker = createPremisesChecker(fixtureOf({ byzantineValidators }).cluster, {});
    const found = [stored, ...events].flatMap((event) => checker.observe(event)?.detail.match(/(?<=breaks )[\w.]+/g) ?? []);
    t.same(found, expected, name);
  }
});
