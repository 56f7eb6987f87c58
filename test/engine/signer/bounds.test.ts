/** What a node can have signed in advance. */

import t from "tap";
import { ballotOf, certified, certify, createHarness, GENESIS, holding, proposal, vote } from "./fixture.ts";
import { REQUESTS } from "./samples.ts";

function anchoredAtTen(state = undefined) {
  const signer = holding(state, { requiresProofs: true });
  signer.show(certified("vote", 10));
  return signer;
}

const listOf = (view: number) => ({ kind: "list", list: { ...REQUESTS.list.list, view } });

t.test("RS16, RS17: each kind is signed up to its bound, and beyond it only without requireProofs", async (t) => {
  const rows = [
    ...["vote", "fastVote", "timeout", "keep"].map((kind) => [kind, (view) => vote(kind, view), 14]),
    ["commit", (view) => vote("commit", view), 10],
    ["proposal", proposal, 14],
    ["list", listOf, 74],
  ];
  for (const [name, requestOf, viewMax] of rows) {
    const signer = anchoredAtTen();
    t.same([signer.ask(requestOf(viewMax)), signer.ask(requestOf(viewMax + 1))], ["signed", "beyondWindow"], name);
    t.equal(holding(signer.state).ask(requestOf(viewMax + 1)), "signed", `${name}, for an older node`);
  }
});

t.test("RS16: a commit vote needs a valid certificate, which the next grant carries", async (t) => {
  const signer = anchoredAtTen();
  signer.show({ type: "certificate", certificate: certify(ballotOf("vote", 11), GENESIS, [1, 2]) });
  t.equal(signer.ask(vote("commit", 11)), "beyondWindow");
  signer.show(certified("vote", 11));
  t.equal(signer.ask(vote("commit", 11)), "signed");
  t.same(createHarness(signer.state).report(1)[1].grant.proofs, [certified("vote", 11)]);
});

t.test("RS16: an entry from before requireProofs is repeated, and still binds", async (t) => {
  const earlier = holding();
  earlier.ask(vote("commit", 30));
  const signer = anchoredAtTen(earlier.state);
  t.same([signer.ask(vote("commit", 30)), signer.ask(vote("timeout", 30))], ["signed", "conflict"]);
});

t.test("RS16: without fastVotes, a fast vote is refused and leaves the timeout possible", async (t) => {
  const signer = holding(undefined, { refusesFastVotes: true });
  t.same([signer.ask(vote("fastVote", 1)), signer.ask(vote("timeout", 1))], ["malformed", "signed"]);
});

t.test("RS17: the highest address record that a node can get is outbid a millisecond later", async (t) => {
  let wallMs = 1_000;
  const signer = holding(undefined, { wallMs: () => wallMs });
  const ask = (sequence: number) => signer.ask({ ...REQUESTS.addresses, sequence });
  t.same([ask(86_401_000), ask(86_401_001)], ["signed", "beyondWindow"]);
  wallMs++;
  t.equal(ask(86_401_001), "signed");
});

t.test("RS18: a node cannot claim that the record was lost", async (t) => {
  const signer = holding();
  signer.send({ type: "stop", lease: 1, stop: { kind: "store", view: 0 } });
  t.equal(signer.ask(vote("vote", 1)), "signed");
});
