/** Real consensus cores in one view of the model. A core signs whatever it may at once, so each step shows it only what that step needs. */

import { hashHeader } from "../../../crypto/hashes.ts";
import { commitVote, fastVote, GAVE_UP, hasAny, keep, TIMEOUT, vote } from "../../../simulator/view_model/state.ts";
import { isQuorum } from "../../../types/votes/validator_set.ts";
import { createFixture, directly, headerOver, SELF, timeoutOf } from "../../support/consensus_fixture.ts";
import { createDriver, of } from "../../support/core_driver.ts";

const BITS = { vote, fastVote, commit: commitVote, keep, timeout: () => TIMEOUT };
const transactionHashes = ["7".repeat(64)];

/** View 1, in which a Byzantine leader has signed each block of the setup. */
export function createView(setup) {
  const fixture = createFixture(setup.weights);
  const leader = setup.proposals[0].byzantineProposer;
  const first = headerOver(undefined, 1, { count: fixture.count, transactionHashes, change: { proposer: leader } });
  const proposals = setup.proposals.map((_, block) => fixture.propose({ ...first, timeMs: first.timeMs + block }, {}, transactionHashes));
  const hashes = proposals.map(({ header }) => hashHeader(header));
  const payloadOf = (kind, block) => (kind === "timeout" ? timeoutOf(1) : { kind, epoch: 0, view: 1, height: 1, blockHash: hashes[block] });
  const honest = [...setup.weights.keys()].filter((validator) => !setup.byzantine.includes(validator));
  return { ...setup, setup, fixture, leader, proposals, hashes, honest, payloadOf };
}

/** A validator's core, or without `self` an observer's. `signed` arguments are the model's state. */
export class Core {
  /** FF12: the keeps that it cannot sign, because each fast vote for their block is its signer's second. */
  unnamed = 0;
  #view;
  #self;
  #driver;
  #options;
  /** The block of the first fast vote that each validator has shown. */
  #named = new Map();

  constructor(view, self) {
    const options = (index) => ({
      ...view.fixture.options(index),
      harness: { skipsDoubleSignCheck: true, leaderOf: () => view.leader },
    });
    this.#view = view;
    this.#self = self;
    this.#options = { fixture: { ...view.fixture, options }, self, isObserver: self === undefined, fastFromHeight: 0 };
    this.#driver = createDriver(this.#options);
  }

  effects(type) {
    return of(this.#driver.effects, type);
  }

  get ballots() {
    return this.effects("castVote").flatMap(({ ballot }) => (ballot.view === 1 ? [ballot] : []));
  }

  /** What it has signed and recorded, in the model's terms. */
  get signed() {
    const recorded = this.#driver.records.get(1)?.hasTimedOut ? GAVE_UP : 0;
    return this.ballots.reduce((bits, { kind, blockHash }) => bits | BITS[kind](this.#view.hashes.indexOf(blockHash)), recorded);
  }

  /** The kind of certificate by which it has left the view. */
  get leftBy() {
    return this.effects("enteredView").find(({ view }) => view === 2)?.by;
  }

  /** Whether it holds what a proposal needs to skip the view. */
  get maySkip() {
    return this.#driver.core.timeoutCertificates({ fromView: 1, toView: 1, countMax: 1 }).length > 0;
  }

  /** Feeds an input, then the core's own vote payloads and the blocks that it fetches. */
  feed(input) {
    const { fixture, proposals, hashes, leader } = this.#view;
    for (const { type, ballot, blockHash, from } of this.#driver.step(input)) {
      const proposal = proposals[hashes.indexOf(blockHash)];
      if (type === "castVote") this.feed({ type: "vote", from: SELF, vote: fixture.vote(this.#self, ballot) });
      if (type === "fetchVotedBlock") this.feed({ type: "votedBlock", from, proposal });
      if (type === "fetchBlock") this.feed({ type: "fetchedBlock", from: directly(leader), proposal });
    }
  }

  show(validator, ballot) {
    if (validator !== this.#self) this.feed({ type: "vote", from: directly(validator), vote: this.#view.fixture.vote(validator, ballot) });
  }

  /** Whether the block is fast for this voter depends on what it holds (FF1), for which the switch of FF15 stands in. */
  propose(block, kind) {
    if (kind === "vote") this.#options.fastFromHeight = undefined;
    this.feed({ type: "proposal", from: directly(this.#view.leader), proposal: this.#view.proposals[block] });
    this.#options.fastFromHeight = 0;
  }

  giveUp() {
    this.#driver.advance(60_000);
    this.feed({ type: "timer", timer: "view" });
  }

  /** Gives it every reason to sign `adds` that the state's signatures and the Byzantine validators can give. */
  prompt(adds, signed) {
    if (hasAny(adds, GAVE_UP)) return this.giveUp();
    for (const block of this.#view.proposals.keys()) {
      for (const kind of ["vote", "fastVote"]) if (adds === BITS[kind](block)) this.propose(block, kind);
      if (adds === commitVote(block)) for (const kind of ["vote", "fastVote", "keep"]) this.#showCertificate({ kind, block }, signed);
      if (adds === keep(block)) this.#promptKeep(block, signed);
    }
  }

  /** With as few signers as make a quorum, so that it is no FC if that can be avoided. Without a quorum the core must refuse it. */
  #showCertificate({ kind, block }, signed) {
    const { weights, byzantine, fixture, payloadOf, leader } = this.#view;
    const sum = (validators) => validators.reduce((total, validator) => total + weights[validator], 0);
    let signers = [...byzantine, ...signersOf(signed, BITS[kind](block))];
    for (const spare of signers) {
      const rest = signers.filter((signer) => signer !== spare);
      if (isQuorum(sum(rest), sum([...weights.keys()]))) signers = rest;
    }
    this.feed({ type: "certificate", from: directly(leader), certificate: fixture.certificate(payloadOf(kind, block), signers) });
  }

  /** Stops at the keep, since further vote payloads could end the view. Those that must not count come last. */
  #promptKeep(block, signed) {
    const { byzantine, leader, payloadOf, proposals } = this.#view;
    const voters = [...signersOf(signed, fastVote(block)), ...byzantine.filter((each) => (this.#named.get(each) ?? block) === block)];
    if (voters.length === 0) this.unnamed |= keep(block);
    const from = (validators, kind, named = block) => validators.map((validator) => ({ validator, kind, named }));
    // The leader's timeout or keep would be a reason to give up.
    const accomplices = byzantine.filter((each) => each !== leader || hasAny(signed[this.#self], GAVE_UP));
    const payloads = [
      ...from(voters.slice(0, 1), "fastVote"),
      ...from(signersOf(signed, TIMEOUT), "timeout"),
      ...from([...voters.filter((each) => each !== leader), leader], "fastVote"),
      ...from(accomplices, "timeout"),
      ...[...proposals.keys()].flatMap((each) => from(signersOf(signed, vote(each)), "vote", each)),
      ...[...proposals.keys()].flatMap((each) => from(signersOf(signed, keep(each)), "keep", each)),
    ];
    for (const { validator, kind, named } of voters.length === 0 ? from(byzantine, "fastVote") : payloads) {
      if (hasAny(this.signed, keep(block))) return;
      if (kind === "fastVote" && !this.#named.has(validator)) this.#named.set(validator, named);
      this.show(validator, payloadOf(kind, named));
    }
  }
}

/** What observers make of a state's vote payloads and the Byzantine ones. There is one for each block, and one for the timeouts. */
export function observedOutcome(view, signed) {
  const observe = (block, kinds) => {
    const observer = new Core(view, undefined);
    observer.propose(block, "fastVote");
    for (const kind of kinds)
      for (const validator of [...view.byzantine, ...signersOf(signed, BITS[kind](block))])
        observer.show(validator, view.payloadOf(kind, block));
    return observer;
  };
  const observers = view.proposals.map((_, block) => observe(block, ["fastVote", "keep", "vote", "commit"]));
  const blocksWhere = (holds) => [...observers.keys()].filter((block) => holds(observers[block]));
  return {
    certified: blocksWhere(({ leftBy }) => leftBy !== undefined),
    final: blocksWhere((observer) => observer.effects("finalize").length > 0),
    maySkip: [...observers, observe(0, ["timeout"])].some(({ maySkip }) => maySkip),
  };
}

const signersOf = (signed, bits) => [...signed.keys()].filter((validator) => hasAny(signed[validator], bits));
