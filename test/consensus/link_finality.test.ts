/** SP14 at one consensus core, validator 0. */

import t from "tap";
import { PROVEN_HEIGHTS_APART, UNPROVEN_MAX } from "../../consensus/link_finality.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { Height } from "../../types/ids.ts";
import { directly, headerOver, payloadOf, RELAY, SELF } from "../support/consensus_fixture.ts";
import { createDriver, of } from "../support/core_driver.ts";
import { hashNamed } from "../support/named_hash.ts";

const PROOF_DELAY_MS = 100;

/** A core that is shown certified blocks with one transaction each. */
function startChain() {
  const driver = createDriver({ config: { proofDelayMs: PROOF_DELAY_MS } });
  const { fixture } = driver;
  let tip: BlockHeader | undefined;

  function certified(transactionHashes = [hashNamed(`${tip?.height}`)]): BlockHeader {
    const view = (tip?.view ?? 0) + 1;
    const header = headerOver(tip, view, { count: 4, transactionHashes });
    const justification = tip === undefined ? {} : { parentCertificate: fixture.certificate(payloadOf("vote", tip), [1, 2, 3]) };
    driver.propose(header, { justification, transactionHashes, ...(header.proposer === 0 ? { from: SELF } : {}) });
    driver.certify(payloadOf("vote", header));
    tip = header;
    return header;
  }

  /** Our commit vote and those of validators 1 and 2. The last has a wrong signature if `isWrong`. */
  function commit(header: BlockHeader, { isWrong = false } = {}) {
    const payload = payloadOf("commit", header);
    driver.vote(0, payload, SELF);
    driver.vote(1, payload);
    const { signature } = fixture.vote(isWrong ? 1 : 2, payload);
    return driver.step({ type: "vote", from: directly(2), vote: { ...fixture.vote(2, payload), signature } });
  }

  function pause() {
    driver.advance(PROOF_DELAY_MS);
    return driver.timer("proof");
  }

  return { driver, certified, commit, pause };
}

const finalized = (effects) => of(effects, "finalize").flatMap(({ blocks }) => blocks.map(({ header }) => header.height));
const shown = (effects) => of(effects, "broadcastCertificate").filter(({ certificate }) => certificate.ballot.kind === "commit");

t.test("SP14: commit votes over their own links make a block final, and are checked when the chain pauses", async (t) => {
  const { driver, certified, commit, pause } = startChain();
  for (const height of [1, 2]) t.match(of(commit(certified()), "committed"), [{ header: { height } }]);
  t.match(driver.core.status, { finalHeight: 2, waitingFor: "idle" });
  t.same([finalized(driver.timer("proof")), shown(driver.effects)], [[], []], "an early timer checks nothing");
  const effects = pause();
  t.same(finalized(effects), [1, 2]);
  t.match(shown(effects), { length: 1, 0: { certificate: { ballot: { height: 2 } } } }, "one CC proves both");
});

t.test("SP14: every fourth height is checked without a pause", async (t) => {
  const { driver, certified, commit } = startChain();
  for (let height = 1; height <= PROVEN_HEIGHTS_APART; height++) commit(certified());
  t.same(finalized(driver.timer("proof")), [1, 2, 3, 4]);
});

t.test("SP14: a request proves the height that it names and no higher one; a peer's CC is not checked meanwhile", async (t) => {
  const { driver, certified, commit } = startChain();
  const headers = [1, 2, 3].map(() => {
    const header = certified();
    commit(header);
    return header;
  });
  t.same(finalized(driver.certify(payloadOf("commit", headers[0]))), []);
  t.same(finalized(driver.step({ type: "prove", height: Height.of(2) })), [1, 2]);
  t.same(finalized(driver.step({ type: "prove" })), [3]);
});

t.test(
  "SP14, R11: a wrong signature is blamed and nothing is shown, until a further vote, a peer or a descendant proves the block",
  async (t) => {
    const proofs = {
      vote: ({ driver }, header) => driver.vote(3, payloadOf("commit", header)),
      peer: ({ driver }, header) => driver.certify(payloadOf("commit", header)),
      descendant: ({ certified, commit }) => commit(certified([])),
    };
    for (const [name, prove] of Object.entries(proofs)) {
      const chain = startChain();
      const header = chain.certified();
      t.equal(of(chain.commit(header, { isWrong: true }), "committed").length, 1);
      const effects = chain.pause();
      t.match(of(effects, "penalize"), [{ sender: { validator: 2 }, reason: "invalidSignature" }]);
      t.same([finalized(effects), shown(effects)], [[], []]);
      t.equal(finalized(prove(chain, header))[0], 1, name);
    }
  },
);

t.test("SP14: a wrong signature for the newest block leaves the proof of its parent", async (t) => {
  const { certified, commit, pause } = startChain();
  commit(certified());
  commit(certified(), { isWrong: true });
  t.same(finalized(pause()), [1]);
});

t.test("SP14: votes, relayed commit votes and those of an empty block are checked first", async (t) => {
  const empty = startChain();
  t.same(finalized(empty.commit(empty.certified([]), { isWrong: true })), []);
  t.same(of(empty.driver.effects, "committed"), []);

  const { driver, certified } = startChain();
  const payload = payloadOf("commit", certified());
  const { signature } = driver.fixture.vote(1, payload);
  for (const validator of [1, 2, 3]) {
    for (const from of [RELAY, directly(1)])
      driver.step({ type: "vote", from, vote: { ...driver.fixture.vote(validator, payload), signature } });
  }
  t.same(of(driver.effects, "committed"), [], "a vote in another's name does not count");

  const voting = startChain().driver;
  const transactionHashes = [hashNamed("a")];
  const header = headerOver(undefined, 1, { count: 4, transactionHashes });
  voting.propose(header, { transactionHashes });
  for (const validator of [1, 2, 3]) {
    const vote = { ...voting.fixture.vote(validator, payloadOf("vote", header)), signature };
    voting.step({ type: "vote", from: directly(validator), vote });
  }
  t.match([voting.core.view, of(voting.effects, "committed").length], [1, 0]);
});

t.test("SP14: no more than eight blocks are unproven", async (t) => {
  const { driver, certified, commit } = startChain();
  for (let height = 1; height <= UNPROVEN_MAX + 1; height++) commit(certified(), { isWrong: true });
  t.equal(of(driver.effects, "committed").length, UNPROVEN_MAX);
  t.same(finalized(driver.effects), []);
});
