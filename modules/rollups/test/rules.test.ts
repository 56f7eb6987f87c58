/** Rollups on the real ledger. The world also checks every block against the models (OR14). */

import t from "tap";
import { slotsOf } from "../../../simulator/modules/slots.ts";
import { operation } from "../../../simulator/workload/traffic.ts";
import { concatBytes, toHex } from "../../../types/bytes.ts";
import { buildTransaction } from "../../../types/transactions/transaction.ts";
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
import { ASSET, FUEL, NOTHING, signer, TERMS, World } from "./world.ts";

const USER = signer("user");
const ANY_ROOT = "7".repeat(64);
const outcomesOf = (resolved) => resolved.map(({ outcome, step, isTimeout }) => [outcome, isTimeout ? "timeout" : step]);

/** Seven steps: init; a deposit and two calls; a withdrawal and two calls. */
function busyWorld() {
  const world = new World();
  world.send("alice", "deposit", { amount: 500n });
  world.post({ calls: world.calls(USER, 2) });
  world.send("alice", "withdraw", { input: bankInput(200) });
  world.post({ calls: world.calls(USER, 2) });
  return world;
}

t.test("OR1: create checks the terms, burns its fees, and runs init first as the creator", async (t) => {
  const world = new World();
  const { chain } = world;
  const good = { ...TERMS, sequencer: chain.account("sequencer"), fuel: FUEL, input: NOTHING };
  const changes = [{ code: ANY_ROOT }, { bond: 999n }, { periodMs: 4_999 }, { forceMs: 0 }, { fuelPerSecond: 999_999 }, { fuel: 49_999 }];
  t.same(
    changes.map((change) => world.do("other", "create", { ...good, ...change })),
    ["codeNotFound", "badTerms", "badTerms", "badTerms", "badTerms", "badFuel"],
  );
  t.same(world.gains("creator", "other"), [-(3n * 3n + 100n * 2n), 0n]);
  t.match(world.view, { batches: 1, steps: 1, queued: 1, taken: 1, finalBatches: 0 });
  t.equal(toHex(readTree(world.replica.last.tree, cellKey(Uint8Array.of(255))).subarray(0, 32)), chain.account("creator"));
  t.equal(chain.queries.stateOf({ rollup: 2 }), undefined);
});

t.test("OR2: a batch has its number, whole calls, a time within the window, and fuel within the rate", async (t) => {
  const world = new World();
  const one = world.calls(USER, 1);
  const heavy = world.calls(USER, 1, { fuel: 10_000_000 });
  const refused = [
    [{ calls: one, rollup: 2 }, "rollupNotFound"],
    [{ calls: one, batch: 0 }, "wrongBatch"],
    [{}, "badBatch"],
    [{ calls: one.subarray(1) }, "badBatch"],
    [{ calls: one, inbox: 1 }, "badBatch"],
    [{ calls: one, timeMs: world.view.timeMs - 1 }, "badTime"],
    [{ calls: one, timeMs: world.chain.timeMs + 100 }, "badTime"],
    [{ calls: new Uint8Array(256) }, "badFuel"],
    [{ calls: concatBytes([heavy, heavy]) }, "rateExceeded"],
  ];
  for (const [fields, result] of refused) t.equal(world.post(fields), result);
  world.wait(5_000);
  t.equal(world.post({ calls: one, timeMs: world.chain.timeMs - TERMS.forceMs }), "badTime");
  t.equal(world.post({ calls: concatBytes([heavy, heavy]) }), "ok");
  world.send("alice", "touch", { fuel: 1_000_000 });
  t.equal(world.post(), "rateExceeded", "inbox entries draw on the bucket too");
  world.wait(500);
  t.equal(world.post(), "ok");
});

t.test("OR2: small batches cannot outrun a verifier, which needs a proof for each", async (t) => {
  const world = new World();
  const { chain } = world;
  const sequencer = chain.account("sequencer");
  chain.as("creator").create({ ...TERMS, sequencer, fuelPerSecond: 100_000_000, fuel: FUEL, input: NOTHING });
  const calls = world.calls(USER, 1);
  const batches = Array.from({ length: 500 }, (_, at) => ({ rollup: 2, batch: 1 + at, timeMs: chain.timeMs, inbox: 0, calls }));
  for (let from = 0; from < batches.length; from += 100)
    chain.send(
      "sequencer",
      batches.slice(from, from + 100).flatMap((input) => slotsOf(rollups, "batch", input)),
    );
  t.equal(chain.queries.stateOf({ rollup: 2 }).batches, 400);
});

t.test("OR3: the record of a batch vouches for its inbox entries, also after earlier ones are freed", async (t) => {
  const world = busyWorld();
  world.finalize();
  for (const amount of [1n, 2n, 3n]) world.send("alice", "deposit", { amount });
  world.post({ inbox: 0, calls: world.calls(USER, 1) });
  world.post({ inbox: 2 });
  const { tables, queries } = world.chain;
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
  const world = new World();
  const { chain } = world;
  world.must("creator", "create", { ...TERMS, sequencer: chain.account("sequencer"), forceMs: 1, fuel: FUEL, input: NOTHING });
  world.send("alice", "touch", { rollup: 2 });
  const { timeMs } = chain;
  world.wait(100);
  t.equal(world.post({ rollup: 2, batch: 1, inbox: 1, timeMs }, "alice"), "ok");
  t.match(chain.events, [{ name: "batched", fields: { timeMs: chain.timeMs, isForced: true } }]);
});

t.test("OR3: overdue inbox entries come before any call, and only then may anybody post them", async (t) => {
  const world = new World();
  t.same(
    [world.send("alice", "init"), world.send("alice", "a b"), world.send("alice", "touch", { fuel: 10_000_001 })],
    ["badMethod", "badMethod", "badFuel"],
  );
  t.equal(world.send("alice", "deposit", { amount: 2_000_000n }), "insufficientFunds");
  world.send("alice", "deposit", { amount: 50n });
  world.send("alice", "deposit", { amount: 60n, fuel: 50_001 });
  t.same(world.gains("alice"), [-(110n + 2n * 3n + 201n * 2n)]);
  t.equal(world.post({}, "alice"), "notSequencer");
  t.equal(world.post({ inbox: 0, calls: world.calls(USER, 1) }), "ok");
  world.chain.advance(60_000);
  t.equal(world.view.overdue, 0, "a halt makes nothing overdue");
  world.wait(2_000);
  t.equal(world.view.overdue, 2);
  t.equal(world.post({ inbox: 1, calls: world.calls(USER, 1) }), "inboxOverdue");
  t.equal(world.post({ calls: world.calls(USER, 1) }, "alice"), "notSequencer");
  t.equal(world.post({}, "alice"), "ok");
  t.match(world.view, { taken: 3, forced: 1, overdue: 0, escrows: [{ asset: ASSET, held: 110n }] });
});

t.test("OR6: claims are independent, and one becomes final only after its period and if it reaches further", async (t) => {
  const world = busyWorld();
  t.same(
    [0, 4].map((batches) => world.do("liar", "claim", { batches, root: ANY_ROOT })),
    ["badClaim", "badClaim"],
  );
  world.must("other", "claim", { batches: 2, root: world.replica.rootAt(4) });
  const claim = world.claim("claimant");
  t.equal(nextClaim(world.view, { account: world.chain.account("claimant"), replica: world.replica }, 9), undefined);
  world.wait(TERMS.periodMs - 2);
  t.equal(world.do("anybody", "confirm", { claim }), "claimPending");
  t.equal(world.do("liar", "dispute", { claim, step: 7, root: ANY_ROOT }), "periodOver");
  world.must("anybody", "confirm", { claim });
  world.must("anybody", "confirm", { claim: 1 });
  t.match(world.chain.events, [{ name: "confirmed", fields: { isFinal: false } }]);
  t.equal(world.do("anybody", "confirm", { claim }), "claimNotFound");
  t.match(world.view, { finalBatches: 3, finalSteps: 7, finalRoot: world.replica.rootAt(7) });
  t.same(world.gains("claimant", "other"), [0n, 0n]);
});

t.test("OR7, OR8: whichever step is wrong, bisection finds it, and the party that has the true roots wins", async (t) => {
  const world = busyWorld();
  const { replica } = world;
  for (let wrong = 0; wrong < 7; wrong++) {
    const lie = falseRoots(replica, wrong);
    world.claim("liar", lie);
    t.same(outcomesOf(world.play({ verifier: replica, liar: lie })), [["refuted", wrong]]);
  }
  world.claim("claimant");
  for (let wrong = 0; wrong < 7; wrong++) {
    world.play({ griefer: falseRoots(replica, wrong), claimant: replica }, "prove");
    world.must("claimant", "prove", world.movesOf("claimant")[0].input);
    t.match(world.chain.events, [{ fields: { outcome: "defended", step: wrong } }]);
  }
  t.same(world.gains("claimant", "griefer", "liar", "verifier"), [7n * 50n - 1_600n, -700n, -7n * 1_600n, 7n * 800n]);
  t.match(world.view, { refuted: 7, claims: [{ claim: 8, disputes: 0 }] });
});

t.test("OR7: each side has one period on its clock, and a halt takes at most 2 s of it", async (t) => {
  const world = busyWorld();
  const lie = falseRoots(world.replica, 5);
  const claim = world.claim("liar", lie);
  const key = { claim, challenger: world.chain.account("verifier") };
  const move = (name, roots) => world.do(name, world.movesOf(name, roots)[0].operation, world.movesOf(name, roots)[0].input);
  move("verifier");
  world.chain.advance(3 * TERMS.periodMs);
  world.wait(4_000);
  t.equal(move("liar", lie), "ok");
  world.wait(9_000);
  t.equal(move("verifier"), "ok");
  const [late] = world.movesOf("liar", lie);
  world.wait(3_997);
  t.equal(world.do("anybody", "settle", key), "clockRunning");
  t.equal(world.do("liar", late.operation, late.input), "clockRunOut");
  t.equal(world.do("anybody", "confirm", { claim }), "claimPending");
  t.same(outcomesOf(world.play({ verifier: world.replica })), [["refuted", "timeout"]]);

  world.claim("claimant");
  move("griefer", lie);
  move("claimant");
  world.wait(TERMS.periodMs);
  t.same(outcomesOf(world.play({ anybody: world.replica })), [["defended", "timeout"]]);
  t.equal(world.view.finalSteps, 7);
});

t.test("OR8: a dispute that the liar wins against itself confirms nothing, and other challengers are refunded", async (t) => {
  const world = busyWorld();
  const { replica } = world;
  const lie = falseRoots(replica, 6);
  const claim = world.claim("liar", lie);
  for (const name of ["verifier", "second"]) world.must(name, "dispute", world.movesOf(name)[0].input);
  world.must("liar", "dispute", { claim, step: 7, root: ANY_ROOT });
  const own = { claim, challenger: world.chain.account("liar") };
  for (const step of [3, 1]) {
    world.must("liar", "bisect", { ...own, step, root: lie.rootAt(step) });
    world.must("liar", "choose", { claim, step, root: ANY_ROOT });
  }
  world.must("liar", "prove", { ...own, step: 0, ...replica.proveStep(0) });
  t.match(world.chain.events, [{ fields: { outcome: "defended" } }]);
  t.equal(world.do("liar", "confirm", { claim }), "claimPending");
  t.same(outcomesOf(world.play({ liar: lie, verifier: replica })), [["refuted", 6]]);
  t.same(outcomesOf(world.play({ second: replica })), [["refunded", 0]]);
  t.same(world.gains("liar", "verifier", "second"), [-1_650n, 800n, 0n]);
});

t.test("OR8: a wrong entry is refused, and a witness that is incomplete, damaged or of another tree loses", async (t) => {
  const world = busyWorld();
  const { replica, chain } = world;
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
    const key = { rollup: 1, claim: world.claim("liar", lie), challenger: chain.account("verifier"), step: 6, batch };
    world.play({ verifier: replica, liar: lie }, "prove");
    const wrong = [{ batch: 1 }, { batch: 9 }, { proof: replica.proveStep(5).proof }, { proof: NOTHING }];
    t.same(new Set(wrong.map((change) => world.do("liar", "prove", { ...key, proof, ...change }))), new Set(["badEntry"]));
    const slots = slotsOf(rollups, "prove", { ...key, proof: shown });
    t.equal(chain.send("liar", [...slots, ...slotsOf(rollups, "collect", {})]), "vetoed");
    t.equal(chain.send("liar", slots), "ok");
    t.match(chain.events, [{ fields: { outcome: "refuted" } }]);
  }
});

t.test("OR12, OR13: a move is accepted once, from its party and at its step, and is urgent only then", async (t) => {
  const world = busyWorld();
  const { chain, replica } = world;
  const lie = falseRoots(replica, 2);
  const claim = world.claim("liar", lie);
  const isUrgent = (name, { operation, input }) => {
    const operations = slotsOf(rollups, operation, input);
    const payload = { chainId: chain.ledger.chainId, sender: chain.account(name), nonce: 9, expiryHeight: 500, feeMax: 0n, operations };
    const bytes = buildTransaction({ payload, sign: () => new Uint8Array(64) });
    return chain.ledger.plain.urgentClaims(bytes, 0, bytes.length) !== undefined;
  };
  t.equal(world.do("verifier", "dispute", { claim, step: 7, root: lie.rootAt(7) }), "notDisputed");
  const turns = [
    ["verifier", replica, "notDisputed", "alreadyDisputing", undefined],
    ["liar", lie, "wrongMove", "wrongMove", "notClaimant"],
    ["verifier", replica, "wrongMove", "wrongMove", "disputeNotFound"],
  ];
  for (const [name, roots, atAnotherStep, again, fromAnother] of turns) {
    const [move] = world.movesOf(name, roots);
    const { operation, input } = move;
    t.equal(world.do(name, operation, { ...input, step: input.step + 1 }), atAnotherStep);
    if (fromAnother !== undefined) t.equal(world.do("other", operation, input), fromAnother);
    t.same([isUrgent(name, move), world.do(name, operation, input)], [true, "ok"]);
    t.same([isUrgent(name, move), world.do(name, operation, input)], [false, again]);
  }
  world.play({ liar: lie, verifier: replica }, "prove");
  const [last] = world.movesOf("liar", lie);
  t.equal(world.do("liar", "prove", { ...last.input, step: 3 }), "wrongMove");
  t.same([isUrgent("liar", last), isUrgent("verifier", last)], [true, false]);
});

t.test("OR9: without the sequencer a user exits by itself, once, and a failed deposit comes back", async (t) => {
  const world = new World();
  world.send("alice", "deposit", { amount: 500n });
  world.send("alice", "missing", { amount: 70n });
  world.send("alice", "withdraw", { input: bankInput(500) });
  world.wait(TERMS.forceMs);
  t.equal(world.post({}, "alice"), "ok");
  t.equal(world.do("alice", "exit", { entry: 0, proof: proveExit(world.replica.last.tree, 0) }), "badProof");
  world.finalize("alice");
  const [before] = world.gains("alice");
  t.equal(world.do("anybody", "exit", { entry: 1, proof: proveExit(world.replica.last.tree, 0) }), "badProof");
  t.same([world.exit(1), world.exit(1), world.exit(2), world.exit(0)], ["ok", "alreadyPaid", "badProof", "ok"]);
  t.same(world.gains("alice", "anybody"), [before + 570n, -3n]);
  t.match(world.view, { exits: 2, escrows: [{ held: 0n, deposited: 570n, exited: 570n }] });
  t.same(
    [0, 2].map((entry) => world.chain.queries.isPaid({ rollup: 1, entry }).isPaid),
    [true, false],
  );
});

t.test("OR1: a false root that nobody disputes takes no more than its own rollup's escrow", async (t) => {
  const world = busyWorld();
  const thief = world.chain.account("thief");
  world.must("thief", "create", { ...TERMS, sequencer: thief, fuel: FUEL, input: NOTHING });
  world.send("thief", "deposit", { rollup: 2, amount: 10n });
  const tree = writeTree(undefined, outboxKey(0), exitBytes({ to: thief, asset: ASSET, amount: 11n }));
  for (const rollup of [1, 2]) world.must("thief", "claim", { rollup, batches: 1, root: rootOfTree(tree) });
  world.wait(TERMS.periodMs);
  t.same(world.movesOf("verifier"), [], "a verifier confirms no false claim");
  for (const rollup of [1, 2]) world.must("thief", "confirm", { rollup, claim: 1 });
  t.equal(world.do("thief", "exit", { rollup: 2, entry: 0, proof: proveExit(tree, 0) }), "escrowShort");
  t.equal(isFinalRootTrue(world.view, world.replica), false);
  t.equal(nextClaim(world.view, { account: thief, replica: world.replica }, 1), undefined, "nor claims what it could not defend");
});

t.test("OR10: records are freed once no claim needs them, and an overtaken claim can be defended until then", async (t) => {
  const world = busyWorld();
  const { replica, chain } = world;
  world.claim("other");
  world.wait(5_000);
  world.claim("claimant");
  world.wait(4_000);
  world.must("griefer", "dispute", { claim: 2, step: 7, root: ANY_ROOT });
  world.wait(1_000);
  world.must("anybody", "confirm", { claim: 1 });
  world.send("alice", "touch");
  t.match(world.view, { finalBatches: 3, freedBatches: 0 });
  const griefer = falseRoots(replica, 1);
  world.play({ claimant: replica, griefer }, "prove");
  world.must("claimant", "prove", world.movesOf("claimant")[0].input);
  world.wait(5_000);
  world.play({ claimant: replica });
  t.match(world.view, { freedBatches: 3, freedInbox: 3 });
  t.same([chain.tables.batches.count, chain.tables.inbox.count, chain.tables.freeing.count], [0, 1, 0]);
  replica.forget(3);
  t.equal(world.post(), "ok");
  world.finalize();
  t.equal(world.view.finalSteps, 8);
});

t.test("OR11: a party that has closed its account cannot keep a claim open, and collects later", async (t) => {
  const world = busyWorld();
  const { chain } = world;
  const [account, other] = ["claimant", "other"].map(chain.account);
  const claim = world.claim("claimant");
  const rest = operation("transfer", { asset: ASSET, account: other, amount: chain.balanceOf("claimant") });
  t.same(
    [chain.send("claimant", [rest]), chain.send("claimant", [operation("closeAccount", { asset: ASSET, account: other })])],
    ["ok", "ok"],
  );
  world.wait(TERMS.periodMs);
  t.equal(world.do("anybody", "confirm", { claim }), "ok");
  t.same(chain.tables.owed.get({ account }), { amount: TERMS.bond });
  t.equal(chain.send("other", [operation("openAccount", { asset: ASSET, account })]), "ok");
  t.same([world.do("claimant", "collect"), world.do("claimant", "collect")], ["ok", "nothingOwed"]);
  t.equal(chain.balanceOf("claimant"), TERMS.bond);
});

t.test("OR10: a backlog of records is freed over several blocks, and queries page through many claims", async (t) => {
  const world = new World();
  const { chain } = world;
  const repeated = (count, name, input) => Array.from({ length: count }, () => slotsOf(rollups, name, { rollup: 1, ...input })).flat();
  for (let batch = 0; batch < 11; batch++) {
    chain.send("alice", repeated(192, "send", { asset: 0, amount: 0n, fuel: FUEL, method: "missing", input: NOTHING }));
    world.wait(5_000);
    world.post();
  }
  world.finalize();
  t.same([world.view.freedBatches, chain.tables.inbox.count > 0], [12, true]);
  chain.advance(1);
  t.same([world.view.freedInbox, chain.tables.inbox.count], [2_113, 0]);

  world.post({ calls: world.calls(USER, 1) });
  chain.send("liar", repeated(300, "claim", { batches: 13, root: ANY_ROOT }));
  const { claims, hasMore } = world.view;
  const rest = chain.queries.claimsOf({ rollup: 1, claim: claims.at(-1).claim + 1 }).claims;
  t.same([hasMore, claims.length, rest.length], [true, 256, 44]);
  world.must("verifier", "dispute", { claim: 301, step: 2_114, root: world.replica.rootAt(2_114) });
  t.match(chain.queries.disputesOf({ rollup: 1, claim: 301, challenger: chain.account("verifier") }).disputes, [{ turn: "prove" }]);
  t.match(chain.queries.status({}), { rollups: 1, staked: 300n * 1_600n + 100n });
  t.match(chain.queries.list({ from: 0 }).rollups, [{ rollup: 1, chainId: chain.ledger.chainId, claimed: 301 }]);
});
