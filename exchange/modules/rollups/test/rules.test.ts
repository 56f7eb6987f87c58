/** Rollups on the real ledger. The fixture also checks every block against the models (OR14). */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { concatBytes, toHex } from "../../../../types/bytes.ts";
import { buildTransaction } from "../../../../types/transactions/transaction.ts";
import { rollups } from "../api.ts";
import { CALL_PROOF_BYTES } from "../crypto/calls_root.ts";
import { isInboxOf } from "../crypto/inbox_hash.ts";
import { cellKey, exitBytes, outboxKey, proveExit } from "../crypto/keys.ts";
import { readTree, rootOfTree, writeTree } from "../crypto/tree.ts";
import { encodeTree } from "../crypto/witness.ts";
import { isFinalRootTrue, nextClaim } from "../replica/moves.ts";
import { step } from "../replica/step.ts";
import { bankInput } from "../sim/bank_program.ts";
import { falseRoots, frozenRoots } from "../sim/false_roots.ts";
import { ASSET, Fixture, FUEL, NOTHING, signer, TERMS } from "./fixture.ts";

const USER = signer("user");
const ANY_ROOT = "7".repeat(64);
const outcomesOf = (resolved) => resolved.map(({ outcome, step, isTimeout }) => [outcome, isTimeout ? "timeout" : step]);

/** Seven steps: init; a deposit and two calls; a withdrawal and two calls. */
function busyFixture() {
  const fixture = new Fixture();
  fixture.send("alice", "deposit", { amount: 500n });
  fixture.post({ calls: fixture.calls(USER, 2) });
  fixture.send("alice", "withdraw", { input: bankInput(200) });
  fixture.post({ calls: fixture.calls(USER, 2) });
  return fixture;
}

t.test("OR1: create checks the terms, burns its fees, and runs init first as the creator", async (t) => {
  const fixture = new Fixture();
  const { chain } = fixture;
  const good = { ...TERMS, sequencer: chain.account("sequencer"), fuel: FUEL, input: NOTHING };
  const changes = [{ code: ANY_ROOT }, { bond: 999n }, { periodMs: 4_999 }, { forceMs: 0 }, { fuelPerSecond: 999_999 }, { fuel: 49_999 }];
  t.same(
    changes.map((change) => fixture.do("other", "create", { ...good, ...change })),
    ["codeNotFound", "badTerms", "badTerms", "badTerms", "badTerms", "badFuel"],
  );
  t.same(fixture.gains("creator", "other"), [-(3n * 3n + 100n * 2n), 0n]);
  t.match(fixture.view, { batches: 1, steps: 1, queued: 1, taken: 1, finalBatches: 0 });
  t.equal(toHex(readTree(fixture.replica.last.tree, cellKey(Uint8Array.of(255))).subarray(0, 32)), chain.account("creator"));
  t.equal(chain.queries.stateOf({ rollup: 2 }), undefined);
});

t.test("OR2: a batch has its number, whole calls, a time within the window, and fuel within the rate", async (t) => {
  const fixture = new Fixture();
  const one = fixture.calls(USER, 1);
  const heavy = fixture.calls(USER, 1, { fuel: 10_000_000 });
  const refused = [
    [{ calls: one, rollup: 2 }, "rollupNotFound"],
    [{ calls: one, batch: 0 }, "wrongBatch"],
    [{}, "badBatch"],
    [{ calls: one.subarray(1) }, "badBatch"],
    [{ calls: one, inbox: 1 }, "badBatch"],
    [{ calls: one, timeMs: fixture.view.timeMs - 1 }, "badTime"],
    [{ calls: one, timeMs: fixture.chain.timeMs + 100 }, "badTime"],
    [{ calls: new Uint8Array(256) }, "badFuel"],
    [{ calls: concatBytes([heavy, heavy]) }, "rateExceeded"],
  ];
  for (const [fields, result] of refused) t.equal(fixture.post(fields), result);
  fixture.wait(5_000);
  t.equal(fixture.post({ calls: one, timeMs: fixture.chain.timeMs - TERMS.forceMs }), "badTime");
  t.equal(fixture.post({ calls: concatBytes([heavy, heavy]) }), "ok");
  fixture.send("alice", "touch", { fuel: 1_000_000 });
  t.equal(fixture.post(), "rateExceeded", "inbox entries draw on the bucket too");
  fixture.wait(500);
  t.equal(fixture.post(), "ok");
});

t.test("OR2: small batches cannot outrun a verifier, which needs a proof for each", async (t) => {
  const fixture = new Fixture();
  const { chain } = fixture;
  const sequencer = chain.account("sequencer");
  chain.as("creator").create({ ...TERMS, sequencer, fuelPerSecond: 100_000_000, fuel: FUEL, input: NOTHING });
  const calls = fixture.calls(USER, 1);
  const batches = Array.from({ length: 500 }, (_, at) => ({ rollup: 2, batch: 1 + at, timeMs: chain.timeMs, inbox: 0, calls }));
  for (let from = 0; from < batches.length; from += 100)
    chain.send(
      "sequencer",
      batches.slice(from, from + 100).flatMap((input) => slotsOf(rollups, "batch", input)),
    );
  t.equal(chain.queries.stateOf({ rollup: 2 }).batches, 400);
});

t.test("OR3: the record of a batch vouches for its inbox entries, also after earlier ones are freed", async (t) => {
  const fixture = busyFixture();
  fixture.finalize();
  for (const amount of [1n, 2n, 3n]) fixture.send("alice", "deposit", { amount });
  fixture.post({ inbox: 0, calls: fixture.calls(USER, 1) });
  fixture.post({ inbox: 2 });
  const { tables, queries } = fixture.chain;
  const [none, two] = [3, 4].map((batch) => tables.batches.get({ rollup: 1, batch }));
  const { entries } = queries.inboxOfBatch({ rollup: 1, batch: 4 });
  t.match(entries, [{ amount: 1n }, { amount: 2n }]);
  t.same([isInboxOf(none, []), isInboxOf(two, entries)], [true, true]);
  const forged = [[], entries.slice(1), entries.toReversed(), entries.with(0, { ...entries[0], amount: 9n })];
  t.same(
    forged.filter((each) => isInboxOf(two, each)),
    [],
  );
  t.equal(queries.inboxOfBatch({ rollup: 1, batch: 2 }), undefined);
});

t.test("OR3: a forced batch has its block's time, so no forceMs is too short for an exit", async (t) => {
  const fixture = new Fixture();
  const { chain } = fixture;
  fixture.must("creator", "create", { ...TERMS, sequencer: chain.account("sequencer"), forceMs: 1, fuel: FUEL, input: NOTHING });
  fixture.send("alice", "touch", { rollup: 2 });
  const { timeMs } = chain;
  fixture.wait(100);
  t.equal(fixture.post({ rollup: 2, batch: 1, inbox: 1, timeMs }, "alice"), "ok");
  t.match(chain.events, [{ name: "batched", fields: { timeMs: chain.timeMs, isForced: true } }]);
});

t.test("OR3: overdue inbox entries come before any call, and only then may anybody post them", async (t) => {
  const fixture = new Fixture();
  t.same(
    [fixture.send("alice", "init"), fixture.send("alice", "a b"), fixture.send("alice", "touch", { fuel: 10_000_001 })],
    ["badMethod", "badMethod", "badFuel"],
  );
  t.equal(fixture.send("alice", "deposit", { amount: 2_000_000n }), "insufficientFunds");
  fixture.send("alice", "deposit", { amount: 50n });
  fixture.send("alice", "deposit", { amount: 60n, fuel: 50_001 });
  t.same(fixture.gains("alice"), [-(110n + 2n * 3n + 201n * 2n)]);
  t.equal(fixture.post({}, "alice"), "notSequencer");
  t.equal(fixture.post({ inbox: 0, calls: fixture.calls(USER, 1) }), "ok");
  fixture.chain.advance(60_000);
  t.equal(fixture.view.overdue, 0, "a halt makes nothing overdue");
  fixture.wait(2_000);
  t.equal(fixture.view.overdue, 2);
  t.equal(fixture.post({ inbox: 1, calls: fixture.calls(USER, 1) }), "inboxOverdue");
  t.equal(fixture.post({ calls: fixture.calls(USER, 1) }, "alice"), "notSequencer");
  t.equal(fixture.post({}, "alice"), "ok");
  t.match(fixture.view, { taken: 3, forced: 1, overdue: 0, escrows: [{ asset: ASSET, held: 110n }] });
});

t.test("OR6: claims are independent, and one becomes final only after its period and if it reaches further", async (t) => {
  const fixture = busyFixture();
  t.same(
    [0, 4].map((batches) => fixture.do("liar", "claim", { batches, root: ANY_ROOT })),
    ["badClaim", "badClaim"],
  );
  fixture.must("other", "claim", { batches: 2, root: fixture.replica.rootAt(4) });
  const claim = fixture.claim("claimant");
  t.equal(nextClaim(fixture.view, { account: fixture.chain.account("claimant"), replica: fixture.replica }, 9), undefined);
  fixture.wait(TERMS.periodMs - 2);
  t.equal(fixture.do("anybody", "confirm", { claim }), "claimPending");
  t.equal(fixture.do("liar", "dispute", { claim, step: 7, root: ANY_ROOT }), "periodOver");
  fixture.must("anybody", "confirm", { claim });
  fixture.must("anybody", "confirm", { claim: 1 });
  t.match(fixture.chain.events, [{ name: "confirmed", fields: { isFinal: false } }]);
  t.equal(fixture.do("anybody", "confirm", { claim }), "claimNotFound");
  t.match(fixture.view, { finalBatches: 3, finalSteps: 7, finalRoot: fixture.replica.rootAt(7) });
  t.same(fixture.gains("claimant", "other"), [0n, 0n]);
});

t.test("OR7, OR8: whichever step is wrong, bisection finds it, and the party that has the true roots wins", async (t) => {
  const fixture = busyFixture();
  const { replica } = fixture;
  for (let wrong = 0; wrong < 7; wrong++) {
    const lie = falseRoots(replica, wrong);
    fixture.claim("liar", lie);
    t.same(outcomesOf(fixture.play({ verifier: replica, liar: lie })), [["refuted", wrong]]);
  }
  fixture.claim("claimant");
  for (let wrong = 0; wrong < 7; wrong++) {
    fixture.play({ griefer: falseRoots(replica, wrong), claimant: replica }, "prove");
    fixture.must("claimant", "prove", fixture.movesOf("claimant")[0].input);
    t.match(fixture.chain.events, [{ fields: { outcome: "defended", step: wrong } }]);
  }
  t.same(fixture.gains("claimant", "griefer", "liar", "verifier"), [7n * 50n - 1_600n, -700n, -7n * 1_600n, 7n * 800n]);
  t.match(fixture.view, { refuted: 7, claims: [{ claim: 8, disputes: 0 }] });
});

t.test("OR7: each side has one period on its clock, and a halt takes at most 2 s of it", async (t) => {
  const fixture = busyFixture();
  const lie = falseRoots(fixture.replica, 5);
  const claim = fixture.claim("liar", lie);
  const key = { claim, challenger: fixture.chain.account("verifier") };
  const move = (name, roots) => fixture.do(name, fixture.movesOf(name, roots)[0].operation, fixture.movesOf(name, roots)[0].input);
  move("verifier");
  fixture.chain.advance(3 * TERMS.periodMs);
  fixture.wait(4_000);
  t.equal(move("liar", lie), "ok");
  fixture.wait(9_000);
  t.equal(move("verifier"), "ok");
  const [late] = fixture.movesOf("liar", lie);
  fixture.wait(3_997);
  t.equal(fixture.do("anybody", "settle", key), "clockRunning");
  t.equal(fixture.do("liar", late.operation, late.input), "clockRunOut");
  t.equal(fixture.do("anybody", "confirm", { claim }), "claimPending");
  t.same(outcomesOf(fixture.play({ verifier: fixture.replica })), [["refuted", "timeout"]]);

  fixture.claim("claimant");
  move("griefer", lie);
  move("claimant");
  fixture.wait(TERMS.periodMs);
  t.same(outcomesOf(fixture.play({ anybody: fixture.replica })), [["defended", "timeout"]]);
  t.equal(fixture.view.finalSteps, 7);
});

t.test("OR8: a dispute that the liar wins against itself confirms nothing, and other challengers are refunded", async (t) => {
  const fixture = busyFixture();
  const { replica } = fixture;
  const lie = falseRoots(replica, 6);
  const claim = fixture.claim("liar", lie);
  for (const name of ["verifier", "second"]) fixture.must(name, "dispute", fixture.movesOf(name)[0].input);
  fixture.must("liar", "dispute", { claim, step: 7, root: ANY_ROOT });
  const own = { claim, challenger: fixture.chain.account("liar") };
  for (const step of [3, 1]) {
    fixture.must("liar", "bisect", { ...own, step, root: lie.rootAt(step) });
    fixture.must("liar", "choose", { claim, step, root: ANY_ROOT });
  }
  fixture.must("liar", "prove", { ...own, step: 0, ...replica.proveStep(0) });
  t.match(fixture.chain.events, [{ fields: { outcome: "defended" } }]);
  t.equal(fixture.do("liar", "confirm", { claim }), "claimPending");
  t.same(outcomesOf(fixture.play({ liar: lie, verifier: replica })), [["refuted", 6]]);
  t.same(outcomesOf(fixture.play({ second: replica })), [["refunded", 0]]);
  t.same(fixture.gains("liar", "verifier", "second"), [-1_650n, 800n, 0n]);
});

t.test("OR8: a wrong entry is refused, and a witness that is incomplete, damaged or of another tree loses", async (t) => {
  const fixture = busyFixture();
  const { replica, chain } = fixture;
  const { batch, proof } = replica.proveStep(6);
  const [call, data] = [proof.subarray(0, CALL_PROOF_BYTES), proof.subarray(0, 256)];
  const richer = writeTree(undefined, cellKey(Uint8Array.of(9)), Uint8Array.of(1));
  const after = rootOfTree(step(replica.machine, richer, data, replica.last.timeMs).tree);
  const invented = { ...falseRoots(replica, 6), rootAt: (steps) => (steps === 7 ? after : replica.rootAt(steps)) };
  const frozen = frozenRoots(replica, 6);
  const attempts = [
    [frozen, frozen.proveStep(6).proof],
    [frozen, proof.subarray(0, -1)],
    [invented, concatBytes([call, encodeTree(richer)])],
  ];
  for (const [lie, shown] of attempts) {
    const key = { rollup: 1, claim: fixture.claim("liar", lie), challenger: chain.account("verifier"), step: 6, batch };
    fixture.play({ verifier: replica, liar: lie }, "prove");
    const wrong = [{ batch: 1 }, { batch: 9 }, { proof: replica.proveStep(5).proof }, { proof: NOTHING }];
    t.same(new Set(wrong.map((change) => fixture.do("liar", "prove", { ...key, proof, ...change }))), new Set(["badEntry"]));
    const slots = slotsOf(rollups, "prove", { ...key, proof: shown });
    t.equal(chain.send("liar", [...slots, ...slotsOf(rollups, "collect", {})]), "vetoed");
    t.equal(chain.send("liar", slots), "ok");
    t.match(chain.events, [{ fields: { outcome: "refuted" } }]);
  }
});

t.test("OR12, OR13: a move is accepted once, from its party and at its step, and has priority only then", async (t) => {
  const fixture = busyFixture();
  const { chain, replica } = fixture;
  const lie = falseRoots(replica, 2);
  const claim = fixture.claim("liar", lie);
  const isPriority = (name, { operation, input }) => {
    const operations = slotsOf(rollups, operation, input);
    const payload = { chainId: chain.ledger.chainId, sender: chain.account(name), nonce: 9, expiryHeight: 500, feeMax: 0n, operations };
    const bytes = buildTransaction({ payload, sign: () => new Uint8Array(64) });
    return chain.ledger.plain.priorityClaims(bytes, 0, bytes.length) !== undefined;
  };
  t.equal(fixture.do("verifier", "dispute", { claim, step: 7, root: lie.rootAt(7) }), "notDisputed");
  const turns = [
    ["verifier", replica, "notDisputed", "alreadyDisputing", undefined],
    ["liar", lie, "wrongMove", "wrongMove", "notClaimant"],
    ["verifier", replica, "wrongMove", "wrongMove", "disputeNotFound"],
  ];
  for (const [name, roots, atAnotherStep, again, fromAnother] of turns) {
    const [move] = fixture.movesOf(name, roots);
    const { operation, input } = move;
    t.equal(fixture.do(name, operation, { ...input, step: input.step + 1 }), atAnotherStep);
    if (fromAnother !== undefined) t.equal(fixture.do("other", operation, input), fromAnother);
    t.same([isPriority(name, move), fixture.do(name, operation, input)], [true, "ok"]);
    t.same([isPriority(name, move), fixture.do(name, operation, input)], [false, again]);
  }
  fixture.play({ liar: lie, verifier: replica }, "prove");
  const [last] = fixture.movesOf("liar", lie);
  t.equal(fixture.do("liar", "prove", { ...last.input, step: 3 }), "wrongMove");
  t.same([isPriority("liar", last), isPriority("verifier", last)], [true, false]);
});

t.test("OR9: without the sequencer a user exits by itself, once, and a failed deposit comes back", async (t) => {
  const fixture = new Fixture();
  fixture.send("alice", "deposit", { amount: 500n });
  fixture.send("alice", "missing", { amount: 70n });
  fixture.send("alice", "withdraw", { input: bankInput(500) });
  fixture.wait(TERMS.forceMs);
  t.equal(fixture.post({}, "alice"), "ok");
  t.equal(fixture.do("alice", "exit", { entry: 0, proof: proveExit(fixture.replica.last.tree, 0) }), "badProof");
  fixture.finalize("alice");
  const [before] = fixture.gains("alice");
  t.equal(fixture.do("anybody", "exit", { entry: 1, proof: proveExit(fixture.replica.last.tree, 0) }), "badProof");
  t.same([fixture.exit(1), fixture.exit(1), fixture.exit(2), fixture.exit(0)], ["ok", "alreadyPaid", "badProof", "ok"]);
  t.same(fixture.gains("alice", "anybody"), [before + 570n, -3n]);
  t.match(fixture.view, { exits: 2, escrows: [{ held: 0n, deposited: 570n, exited: 570n }] });
  t.same(
    [0, 2].map((entry) => fixture.chain.queries.isPaid({ rollup: 1, entry }).isPaid),
    [true, false],
  );
});

t.test("OR1: a false root that nobody disputes takes no more than its own rollup's escrow", async (t) => {
  const fixture = busyFixture();
  const thief = fixture.chain.account("thief");
  fixture.must("thief", "create", { ...TERMS, sequencer: thief, fuel: FUEL, input: NOTHING });
  fixture.send("thief", "deposit", { rollup: 2, amount: 10n });
  const tree = writeTree(undefined, outboxKey(0), exitBytes({ to: thief, asset: ASSET, amount: 11n }));
  for (const rollup of [1, 2]) fixture.must("thief", "claim", { rollup, batches: 1, root: rootOfTree(tree) });
  fixture.wait(TERMS.periodMs);
  t.same(fixture.movesOf("verifier"), [], "a verifier confirms no false claim");
  for (const rollup of [1, 2]) fixture.must("thief", "confirm", { rollup, claim: 1 });
  t.equal(fixture.do("thief", "exit", { rollup: 2, entry: 0, proof: proveExit(tree, 0) }), "escrowShort");
  t.equal(isFinalRootTrue(fixture.view, fixture.replica), false);
  t.equal(nextClaim(fixture.view, { account: thief, replica: fixture.replica }, 1), undefined, "nor claims what it could not defend");
});

t.test("OR10: records are freed once no claim needs them, and an overtaken claim can be defended until then", async (t) => {
  const fixture = busyFixture();
  const { replica, chain } = fixture;
  fixture.claim("other");
  fixture.wait(5_000);
  fixture.claim("claimant");
  fixture.wait(4_000);
  fixture.must("griefer", "dispute", { claim: 2, step: 7, root: ANY_ROOT });
  fixture.wait(1_000);
  fixture.must("anybody", "confirm", { claim: 1 });
  fixture.send("alice", "touch");
  t.match(fixture.view, { finalBatches: 3, freedBatches: 0 });
  const griefer = falseRoots(replica, 1);
  fixture.play({ claimant: replica, griefer }, "prove");
  fixture.must("claimant", "prove", fixture.movesOf("claimant")[0].input);
  fixture.wait(5_000);
  fixture.play({ claimant: replica });
  t.match(fixture.view, { freedBatches: 3, freedInbox: 3 });
  t.same([chain.tables.batches.count, chain.tables.inbox.count, chain.tables.freeing.count], [0, 1, 0]);
  replica.forget(3);
  t.equal(fixture.post(), "ok");
  fixture.finalize();
  t.equal(fixture.view.finalSteps, 8);
});

t.test("OR11: a party that has closed its account cannot keep a claim open, and collects later", async (t) => {
  const fixture = busyFixture();
  const { chain } = fixture;
  const [account, other] = ["claimant", "other"].map(chain.account);
  const claim = fixture.claim("claimant");
  const rest = operation("transfer", { asset: ASSET, account: other, amount: chain.balanceOf("claimant") });
  t.same(
    [chain.send("claimant", [rest]), chain.send("claimant", [operation("closeAccount", { asset: ASSET, account: other })])],
    ["ok", "ok"],
  );
  fixture.wait(TERMS.periodMs);
  t.equal(fixture.do("anybody", "confirm", { claim }), "ok");
  t.same(chain.tables.owed.get({ account }), { amount: TERMS.bond });
  t.equal(chain.send("other", [operation("openAccount", { asset: ASSET, account })]), "ok");
  t.same([fixture.do("claimant", "collect"), fixture.do("claimant", "collect")], ["ok", "nothingOwed"]);
  t.equal(chain.balanceOf("claimant"), TERMS.bond);
});

t.test("OR10: a backlog of records is freed over several blocks, and queries page through many claims", async (t) => {
  const fixture = new Fixture();
  const { chain } = fixture;
  const repeated = (count, name, input) => Array.from({ length: count }, () => slotsOf(rollups, name, { rollup: 1, ...input })).flat();
  for (let batch = 0; batch < 11; batch++) {
    chain.send("alice", repeated(192, "send", { asset: 0, amount: 0n, fuel: FUEL, method: "missing", input: NOTHING }));
    fixture.wait(5_000);
    fixture.post();
  }
  fixture.finalize();
  t.same([fixture.view.freedBatches, chain.tables.inbox.count > 0], [12, true]);
  for (let blocks = 0; blocks < 2; blocks++) chain.advance(1);
  t.same([fixture.view.freedInbox, chain.tables.inbox.count], [2_113, 0]);

  fixture.post({ calls: fixture.calls(USER, 1) });
  chain.send("liar", repeated(300, "claim", { batches: 13, root: ANY_ROOT }));
  const { claims, hasMore } = fixture.view;
  const rest = chain.queries.claimsOf({ rollup: 1, claim: claims.at(-1).claim + 1 }).claims;
  t.same([hasMore, claims.length, rest.length], [true, 256, 44]);
  fixture.must("verifier", "dispute", { claim: 301, step: 2_114, root: fixture.replica.rootAt(2_114) });
  t.match(chain.queries.disputesOf({ rollup: 1, claim: 301, challenger: chain.account("verifier") }).disputes, [{ turn: "prove" }]);
  t.match(chain.queries.status({}), { rollups: 1, staked: 300n * 1_600n + 100n });
  t.match(chain.queries.list({ from: 0 }).rollups, [{ rollup: 1, chainId: chain.ledger.chainId, claimed: 301 }]);
});

t.test("OR3, VM25: from revision 5, the inbox refuses a deposit for a method that never asks for it", async (t) => {
  const resultsAt = (revision) => {
    const fixture = new Fixture({ revision });
    return ["deposit", "touch"].map((method) => fixture.send("user", method, { amount: 5n }));
  };
  t.same([4, 5].map(resultsAt), [
    ["ok", "ok"],
    ["ok", "badMethod"],
  ]);
});
