/** Before the first signature after a start: what others hold of ours is heard, held against the records, and caught up with. Peers are real
 *  cores whose answers are handed over; what they hold got there by votes and certificates, as in a network. */

import t from "tap";
import { hashHeader } from "../../crypto/hashes.ts";
import type { SafetyRecord } from "../../types/votes/safety_record.ts";
import { CONFIG, directly, headerOver, payloadOf, SELF, timeoutOf } from "../support/consensus_fixture.ts";
import { type CoreDriver, createDriver, of, quorumOf, signed } from "../support/core_driver.ts";

const COUNT = { count: 4 };
const first = headerOver(undefined, 1, COUNT);
const second = headerOver(first, 2, COUNT);

const recordsOf = ({ records }: CoreDriver): readonly SafetyRecord[] => [...records.values()];

/** Hands over what each of `peers` holds of the driver's signatures. */
function observe(driver: CoreDriver, self: number, peers: readonly (readonly [number, CoreDriver])[]): readonly string[] {
  const effects = peers.flatMap(([index, peer]) => {
    const [reported] = of(peer.step({ type: "signaturesRequest", by: self as never }), "sendSignatures");
    return reported === undefined ? [] : driver.step({ type: "signatures", from: directly(index), held: reported.held });
  });
  return signed(effects);
}

t.test("R16: nothing is signed before a quorum was heard, ourselves included, and then at once", async (t) => {
  const { fixture } = createDriver();
  const driver = createDriver({ fixture, mustObserve: true });
  t.equal(of(driver.effects, "broadcastSignaturesRequest").length, 1);
  t.equal(driver.core.status.waitingFor, "start");
  driver.propose(first);
  driver.step({ type: "work", isAvailable: true });
  driver.advance(100_000);
  driver.timer("view");
  t.same(signed(driver.effects), []);
  t.equal(of(driver.timer("resend"), "broadcastSignaturesRequest").length, 1, "who did not answer is asked again");
  t.same(observe(driver, 0, [[1, createDriver({ fixture, self: 1 })]]), [], "two of four are no quorum");
  t.same(observe(driver, 0, [[2, createDriver({ fixture, self: 2 })]]), ["vote 1"], "three are: the fourth may be away for long");
  t.same(signed(driver.timer("view")), [], "and the time of waiting is not held against the leader");
});

t.test("R16: a response was lost, and the chain moves on without us, who did not answer is asked again all the same", async (t) => {
  const driver = createDriver({ mustObserve: true });
  for (let view = 1; view <= 12; view++) {
    driver.advance(CONFIG.resendMs / 3);
    driver.certify(timeoutOf(view));
  }
  t.equal(of(driver.effects, "broadcastSignaturesRequest").length, 1 + 4, "once in resendMs");
});

t.test("R16: all that start together hear each other while none has signed yet", async (t) => {
  const { fixture } = createDriver();
  const drivers = [0, 1, 2, 3].map((self) => createDriver({ fixture, self, mustObserve: true }));
  for (const [self, driver] of drivers.entries()) {
    observe(
      driver,
      self,
      [...drivers.entries()].filter(([index]) => index !== self),
    );
    t.not(driver.core.status.waitingFor, "start");
  }
});

t.test("R16: a validator that is a quorum by itself, and an observer, wait for nobody", async (t) => {
  const alone = createDriver({ weights: [1], mustObserve: true });
  t.equal(of(alone.effects, "broadcastSignaturesRequest").length, 0);
  alone.step({ type: "work", isAvailable: true });
  alone.advance(10_000);
  t.same(signed(alone.timer("view")), ["timeout 1"]);
  t.equal(of(createDriver({ isObserver: true, mustObserve: true }).effects, "broadcastSignaturesRequest").length, 0);
});

t.test("R16: a restart with whole records repeats what was signed, whatever the others hold of it", async (t) => {
  const before = createDriver();
  const { fixture } = before;
  const peers = [1, 2, 3].map((self) => [self, createDriver({ fixture, self })] as const);
  for (const driver of [before, ...peers.map(([, peer]) => peer)]) driver.propose(first);
  for (const [, peer] of peers) {
    peer.vote(0, payloadOf("vote", first), directly(0));
    peer.certify(payloadOf("vote", first), [0, 1, 2]);
    peer.vote(0, payloadOf("commit", first), directly(0));
  }
  before.certify(payloadOf("vote", first));
  const restarted = createDriver({ fixture, mustObserve: true, recovered: { records: recordsOf(before) } });
  t.same(observe(restarted, 0, peers), ["commit 1 again"]);
  t.equal(restarted.core.status.hasStoppedSigning, false);
});

t.test("R16: whatever kind of signature an old store has forgotten, a peer that holds it stops us", async (t) => {
  const proposed = headerOver(undefined, 4, COUNT);
  const justification = { timeoutCertificates: [1, 2, 3].map((view) => createDriver().fixture.certificate(timeoutOf(view), [1, 2, 3])) };
  const cases: Record<string, (peer: CoreDriver) => unknown> = {
    "a vote": (peer) => peer.vote(0, payloadOf("vote", first), directly(0)),
    "a commit vote": (peer) => peer.vote(0, payloadOf("commit", first), directly(0)),
    "a timeout": (peer) => peer.vote(0, timeoutOf(1), directly(0)),
    "a proposal": (peer) => peer.propose(proposed, { justification }),
    "a certificate": (peer) => peer.certify(timeoutOf(1), [0, 2, 3]),
    "a certificate that finality has passed": (peer) => {
      peer.propose(first);
      peer.propose(second, { justification: { parentCertificate: quorumOf(peer.fixture, first) } });
      peer.certify(payloadOf("vote", second), [0, 2, 3]);
      peer.certify(payloadOf("commit", second), [1, 2, 3]);
    },
  };
  for (const [name, show] of Object.entries(cases)) {
    const driver = createDriver({ mustObserve: true });
    const peer = createDriver({ fixture: driver.fixture, self: 3 });
    show(peer);
    driver.propose(first);
    t.same(observe(driver, 0, [[3, peer]]), [], name);
    t.match(driver.core.status, { hasStoppedSigning: true, waitingFor: "stopped" }, name);
    t.same(observe(driver, 0, [[2, createDriver({ fixture: driver.fixture, self: 2 })]]), [], `${name}: nor afterwards`);
  }
});

t.test("R16: a peer that reports a forged signature of ours is blamed, does not count as having responded, and stops nobody", async (t) => {
  const driver = createDriver({ mustObserve: true });
  const forged = { ...driver.fixture.vote(0, timeoutOf(1)), signature: driver.fixture.vote(1, timeoutOf(1)).signature };
  const certificate = { ...driver.fixture.certificate(timeoutOf(1), [0, 2, 3]), signature: forged.signature };
  for (const held of [
    { votes: [forged], proposals: [], certificates: [] },
    { votes: [], proposals: [], certificates: [certificate] },
    { votes: [], proposals: [{ view: first.view, blockHash: hashHeader(first), signature: new Uint8Array(64) }], certificates: [] },
  ]) {
    const effects = driver.step({ type: "signatures", from: directly(3), held });
    t.match(of(effects, "penalize"), [{ sender: directly(3) }]);
  }
  t.equal(driver.core.status.hasStoppedSigning, false);
  observe(driver, 0, [[1, createDriver({ fixture: driver.fixture, self: 1 })]]);
  t.equal(driver.core.status.waitingFor, "start", "the forger does not count");
});

t.test("R16: we sign only when we are final as far as the others have proved", async (t) => {
  const { fixture } = createDriver();
  const peer = createDriver({ fixture, self: 3 });
  peer.propose(first);
  peer.certify(payloadOf("vote", first));
  peer.certify(payloadOf("commit", first));
  t.equal(peer.core.status.finalHeight, 1);
  const driver = createDriver({ fixture, mustObserve: true });
  observe(driver, 0, [
    [3, peer],
    [2, createDriver({ fixture, self: 2 })],
  ]);
  const over = headerOver(first, 2, COUNT);
  t.same(signed(driver.propose(over, { justification: { parentCertificate: quorumOf(fixture, first) } })), []);
  t.equal(driver.core.status.waitingFor, "start");
  const fetched = driver.step({ type: "fetchedBlock", from: directly(1), proposal: fixture.propose(first) });
  t.equal(of(fetched, "finalize").length, 1);
  t.same(signed([...fetched, ...driver.step({ type: "work", isAvailable: false })]), ["vote 2"]);
});

t.test("R16: a proposal that catch-up brought with a spoilt signature is not reported to its proposer, who would blame us", async (t) => {
  const { fixture } = createDriver();
  const proposal = { ...fixture.propose(first), signature: new Uint8Array(64) };
  const teller = createDriver({ fixture, self: 3, recovered: { proposals: [proposal] } });
  const driver = createDriver({ fixture, self: first.proposer, mustObserve: true });
  observe(driver, first.proposer, [[3, teller]]);
  t.same(of(driver.effects, "penalize"), []);
  const whole = createDriver({ fixture, self: 3, recovered: { proposals: [fixture.propose(first)] } });
  observe(createDriver({ fixture, self: first.proposer, mustObserve: true }), first.proposer, [[3, whole]]);
  const [reported] = of(whole.effects, "sendSignatures");
  t.equal(reported?.held.proposals.length, 1, "a good one is");
});

t.test("R17: a stop is remembered, also when only a certificate in our own store shows the reason", async (t) => {
  const driver = createDriver();
  const shown = driver.certify(timeoutOf(5), [0, 1, 2]);
  const [persisted] = of(shown, "persistStop");
  t.match(persisted, { change: { type: "stopped", stop: { kind: "timeout", view: 5 } } });
  const fifth = headerOver(undefined, 5, COUNT);
  const timeoutCertificates = [1, 2, 3, 4].map((view) => driver.fixture.certificate(timeoutOf(view), [1, 2, 3]));
  const fromRecords = createDriver({ fixture: driver.fixture, recovered: { records: recordsOf(driver) } });
  t.equal(of(fromRecords.effects, "persistStop").length, 1, "found anew, and remembered from now on");
  const stop = { kind: "timeout", view: fifth.view } as const;
  const fromStop = createDriver({ fixture: driver.fixture, recovered: { stop } });
  t.equal(of(fromStop.effects, "persistStop").length, 0);
  for (const again of [driver, fromRecords, fromStop]) {
    again.propose(fifth, { justification: { timeoutCertificates } });
    again.certify(payloadOf("vote", fifth));
    t.same(signed(again.effects), []);
    t.match(again.core.status, { hasStoppedSigning: true, stop });
  }
});

/** A chain of blocks in views 1, 2, 3…, certified and final without validator 0. */
function finalize(drivers: readonly CoreDriver[], fromView: number, toView: number, parent = undefined as typeof first | undefined) {
  let last = parent;
  for (let view = fromView; view <= toView; view++) {
    const header = headerOver(last, view, COUNT);
    const parentCertificate = last === undefined ? undefined : quorumOf((drivers[0] as CoreDriver).fixture, last);
    for (const driver of drivers) {
      driver.propose(header, { justification: { parentCertificate } });
      const certified = driver.certify(payloadOf("vote", header));
      // Its own proposal, which its records lack, comes back as a block that a certificate names.
      const proposal = driver.fixture.propose(header, { parentCertificate });
      if (of(certified, "fetchBlock").length > 0) driver.step({ type: "fetchedBlock", from: directly(1), proposal });
      driver.certify(payloadOf("commit", header));
    }
    last = header;
  }
  return last;
}

t.test("R17: asked by an operator, we sign again when the chain is final beyond every view that our key can have signed in", async (t) => {
  const { fixture } = createDriver();
  const peers = [1, 2, 3].map((self) => [self, createDriver({ fixture, self })] as const);
  const all = peers.map(([, peer]) => peer);
  const tip = finalize(all, 1, 3);
  // Our key timed out in view 4, and nobody but validator 3 knows.
  peers[2]?.[1].vote(0, timeoutOf(4), directly(0));
  const stop = { kind: "store", view: first.view } as const;
  const waiting = createDriver({ fixture, mustObserve: true, recovered: { stop } });
  observe(waiting, 0, peers);
  t.equal(waiting.core.status.resumesAbove, undefined, "not by itself");

  const driver = createDriver({ fixture, mustObserve: true, resumesSigning: true, recovered: { stop } });
  observe(driver, 0, peers.slice(0, 2));
  t.equal(driver.core.status.resumesAbove, undefined, "two others are no quorum without us");
  observe(driver, 0, peers.slice(2));
  t.equal(driver.core.status.resumesAbove, 5, "they stand in view 4");
  finalize([driver], 1, 3);
  const beyond = finalize([...all, driver], 4, 5, tip);
  t.equal(driver.core.status.hasStoppedSigning, true);
  t.same(signed(driver.effects), []);
  finalize([...all, driver], 6, 6, beyond);
  t.same(of(driver.effects, "persistStop"), [{ type: "persistStop", change: { type: "resumed" } }]);
  t.equal(driver.core.status.hasStoppedSigning, false);
  driver.step({ type: "work", isAvailable: true });
  driver.advance(10_000);
  t.same(signed(driver.timer("view")), ["timeout 7"]);
});

t.test("R17: the way back takes more responses than signing does: one that was lost is asked for again", async (t) => {
  const { fixture } = createDriver();
  const peers = [1, 2, 3].map((self) => [self, createDriver({ fixture, self })] as const);
  const stop = { kind: "store", view: first.view } as const;
  const driver = createDriver({ fixture, mustObserve: true, resumesSigning: true, recovered: { stop } });
  observe(driver, 0, peers.slice(0, 2));
  driver.advance(CONFIG.resendMs);
  t.equal(of(driver.certify(timeoutOf(1)), "broadcastSignaturesRequest").length, 1);
  t.equal(driver.core.status.resumesAbove, undefined);
  observe(driver, 0, peers.slice(2));
  t.equal(driver.core.status.resumesAbove, 3);
  driver.advance(CONFIG.resendMs);
  t.equal(of(driver.certify(timeoutOf(2)), "broadcastSignaturesRequest").length, 0);
});

t.test("R17: a signature made after we began to wait shows that another process runs: no way back", async (t) => {
  const { fixture } = createDriver();
  const peers = [1, 2, 3].map((self) => [self, createDriver({ fixture, self })] as const);
  const stop = { kind: "store", view: first.view } as const;
  const driver = createDriver({ fixture, mustObserve: true, resumesSigning: true, recovered: { stop } });
  observe(driver, 0, peers);
  t.equal(driver.core.status.resumesAbove, 2);
  finalize([driver], 1, 2);
  driver.certify(timeoutOf(3), [0, 1, 2]);
  finalize([driver], 4, 5);
  t.match(driver.core.status, { hasStoppedSigning: true, resumesAbove: undefined, stop: { kind: "timeout", view: 3 } });
  t.same(signed(driver.effects), []);
  t.same(of(driver.step({ type: "vote", from: SELF, vote: fixture.vote(0, timeoutOf(6)) }), "castVote"), []);
});

t.test("R17: who was asked to sign again and had no reason to stop is stopped for good by what another process signs later", async (t) => {
  const { fixture } = createDriver();
  const peers = [1, 2, 3].map((self) => [self, createDriver({ fixture, self })] as const);
  const driver = createDriver({ fixture, mustObserve: true, resumesSigning: true });
  observe(driver, 0, peers);
  t.match(driver.core.status, { hasStoppedSigning: false, isResuming: false });
  const tip = finalize([driver], 1, 3);
  driver.certify(timeoutOf(4), [0, 1, 2]);
  const before = driver.effects.length;
  finalize([driver], 5, 7, tip);
  t.match(driver.core.status, { hasStoppedSigning: true, resumesAbove: undefined, stop: { kind: "timeout", view: 4 } });
  t.same(signed(driver.effects.slice(before)), []);
});
