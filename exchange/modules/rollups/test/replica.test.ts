/** The tree, the step function and the replica, against the model and without a ledger. */

import { ByteVectorType, ListCompositeType } from "@chainsafe/ssz";
import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { verifyEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import { concatBytes, toHex } from "../../../../types/bytes.ts";
import { prepare } from "../../programs/vm/index.ts";
import { callsRootOf, proveCall, provenCall } from "../crypto/calls_root.ts";
import { depositsOf, exitAt, nonceOf } from "../crypto/keys.ts";
import { IncompleteWitness, readTree, rootOfTree, writeTree } from "../crypto/tree.ts";
import { decodeWitness, encodeTree, encodeWitness } from "../crypto/witness.ts";
import { decodeCheckpoint, encodeCheckpoint, FIRST_CHECKPOINT } from "../replica/checkpoint.ts";
import { Replica } from "../replica/replica.ts";
import { SavedTrees } from "../replica/saved_trees.ts";
import { entryAt, hasRoom, step } from "../replica/step.ts";
import { bankCode, bankInput } from "../sim/bank_program.ts";
import { ModelRollup, modelRoot } from "../sim/model.ts";
import { callAt, decodeCall, encodeCall, signCall } from "../wire/entries.ts";
import { LEAF_FUEL } from "../wire/terms.ts";
import { ASSET, FUEL, NOTHING, signer } from "./fixture.ts";

const MACHINE = { chainId: "c".repeat(64), rollup: 1, program: prepare(bankCode(ASSET)).program, verifyEd25519 };
const USER = signer("user");

t.test("OR5: a tree has the model's root in any order of writing, and a witness serves exactly its keys", async (t) => {
  const stream = createStream(1, "tree");
  const base = stream.bytes(32);
  // Some keys differ only in one bit, up to the last.
  const near = [0, 7, 8, 100, 254, 255].map((bit) => base.with(bit >> 3, base[bit >> 3] ^ (128 >> (bit % 8))));
  const keys = [base, ...near, ...Array.from({ length: 60 }, () => stream.bytes(32))];
  const cells = new Map(keys.map((key) => [toHex(key), stream.bytes(64)]));
  const build = () => stream.shuffled([...keys, ...keys]).reduce((tree, key) => writeTree(tree, key, cells.get(toHex(key))), undefined);
  const tree = build();
  t.same([rootOfTree(tree), rootOfTree(build())], [modelRoot(cells), modelRoot(cells)]);
  const wanted = [base, keys[20], stream.bytes(32), stream.bytes(32)];
  const witness = decodeWitness(encodeWitness(tree, wanted));
  const write = (start) => rootOfTree(wanted.reduce((each, key) => writeTree(each, key, key), start));
  t.same([witness.isWhole, rootOfTree(witness.tree), write(witness.tree)], [false, rootOfTree(tree), write(tree)]);
  t.same(readTree(witness.tree, wanted[2]), new Uint8Array(64));
  t.throws(() => readTree(witness.tree, near[5]), IncompleteWitness);
  t.throws(() => writeTree(witness.tree, near[5], NOTHING), IncompleteWitness);
});

t.test("OR5: no damaged witness has the root, and none is deeper than a key", async (t) => {
  const stream = createStream(2, "witness");
  const keys = Array.from({ length: 9 }, () => stream.bytes(32));
  const tree = keys.reduce((each, key) => writeTree(each, key, key), undefined);
  const bytes = encodeWitness(tree, keys.slice(0, 2));
  const damaged = [...bytes].flatMap((byte, at) => [bytes.with(at, byte ^ 1), bytes.with(at, byte ^ 2), bytes.subarray(0, at)]);
  const passing = [...damaged, concatBytes([bytes, Uint8Array.of(0)])]
    .map(decodeWitness)
    .filter((each) => each && rootOfTree(each.tree) === rootOfTree(tree));
  t.same(passing, []);
  t.equal(decodeWitness(new Uint8Array(48_000).fill(1)), undefined);
});

t.test("OR2: the root of calls is that of SSZ, and a proof holds only at its position", async (t) => {
  const list = new ListCompositeType(new ByteVectorType(256), 192);
  for (const count of [0, 1, 2, 3, 129, 192]) {
    const calls = createStream(count, "calls").bytes(256 * count);
    const callsRoot = callsRootOf(calls);
    t.equal(callsRoot, toHex(list.hashTreeRoot(Array.from({ length: count }, (_, at) => callAt(calls, at)))));
    if (count === 0) continue;
    const proof = proveCall(calls, count - 1);
    t.same(provenCall(proof, count - 1, { calls: count, callsRoot }), callAt(calls, count - 1));
    t.equal(provenCall(proof, count, { calls: count, callsRoot }), undefined);
  }
});

t.test("OR4: a bad call changes nothing, and a failed one only its nonce", async (t) => {
  const call = { sender: USER.account, nonce: 0, fuel: FUEL, method: "touch", input: Uint8Array.of(12) };
  const signed = (change = {}, scope = MACHINE) => signCall(scope, { ...call, ...change }, USER.sign);
  const cases = [
    [signed(), "ok", 2],
    [signed({ input: Uint8Array.of(13) }), "failed", 1],
    [signed({ method: "timer" }), "failed", 1],
    [signed({ method: "withdraw", input: bankInput(1) }), "failed", 1],
    [signed({ nonce: 1 }), "badNonce", 0],
    [signed({}, { ...MACHINE, rollup: 2 }), "badSignature", 0],
    [signed({}, { ...MACHINE, chainId: "d".repeat(64) }), "badSignature", 0],
    [signed().with(150, 1), "malformed", 0],
    [signed({ method: "inis" }).with(48, "t".charCodeAt(0)), "malformed", 0],
  ];
  for (const [bytes, outcome, leaves] of cases) {
    const result = step(MACHINE, undefined, bytes, 5);
    t.same(
      [result.outcome, Math.ceil(encodeTree(result.tree).length / 99), nonceOf(result.tree, USER.account)],
      [outcome, leaves, Math.sign(leaves)],
    );
  }
  t.match(decodeCall(signed()), call);
  t.throws(() => encodeCall({ ...call, input: new Uint8Array(115) }), /at most 114 bytes/);
  const refunded = step(MACHINE, undefined, { ...call, method: "deposit", asset: 9, amount: 5n }, 5);
  t.same([depositsOf(refunded.tree, 9), exitAt(refunded.tree, 0)], [0n, { to: USER.account, asset: 9, amount: 5n }]);
  t.match(refunded.exits, [{ entry: 0, amount: 5n }]);
});

/** A signature is good if it begins with 1. */
function sampleBatches(count) {
  const stream = createStream(3, "batches");
  const accounts = Array.from({ length: 6 }, () => toHex(stream.bytes(32)));
  const nonces = new Map();
  const draw = () => ({
    sender: stream.pick(accounts),
    fuel: FUEL,
    ...stream.pick([
      { method: "deposit", input: NOTHING },
      { method: "move", input: bankInput(stream.between(0, 30), stream.pick(accounts)) },
      { method: "withdraw", input: bankInput(stream.between(0, 30)) },
      { method: "touch", input: Uint8Array.of(stream.between(11, 14)) },
    ]),
  });
  const signed = () => {
    const [call, isGood] = [draw(), stream.chance(0.9)];
    const nonce = nonces.get(call.sender) ?? 0;
    nonces.set(call.sender, nonce + Number(isGood));
    return signCall(MACHINE, { ...call, nonce }, () => new Uint8Array(64).fill(Number(isGood)));
  };
  return Array.from({ length: count }, (_, timeMs) => ({
    timeMs,
    inbox: Array.from({ length: stream.between(1, 2) }, () => ({
      ...draw(),
      asset: stream.pick([1, 1, 2]),
      amount: stream.pick([0n, 50n]),
    })),
    calls: concatBytes(Array.from({ length: stream.between(0, 4) }, signed)),
  }));
}

t.test("OR10, OR14: a replica with few checkpoints has the model's root at every step, and each witness leads to the next", async (t) => {
  const machine = { ...MACHINE, verifyEd25519: (_key, _message, signature) => signature[0] === 1 };
  const batches = sampleBatches(80);
  const [replica, model] = [new Replica(machine, { checkpointsMax: 3 }), new ModelRollup({ ...machine, asset: ASSET })];
  const entries = batches.flatMap((data) => replica.apply(data).map((_, at) => [entryAt(data, at), data.timeMs]));
  for (const [entry, timeMs] of entries) model.step(entry, timeMs);
  const steps = createStream(4, "steps").shuffled([...entries.keys()]);
  const wrong = steps.filter((at) => {
    const [[entry, timeMs], { proof }] = [entries[at], replica.proveStep(at)];
    const { tree } = decodeWitness(proof.subarray(entry instanceof Uint8Array ? 512 : 0));
    const roots = [rootOfTree(tree), replica.rootAt(at + 1), rootOfTree(step(machine, tree, entry, timeMs).tree)];
    return roots.join() !== [model.rootAt(at), model.rootAt(at + 1), model.rootAt(at + 1)].join();
  });
  t.same(wrong, []);

  const bytes = encodeCheckpoint(replica.checkpointAt(37));
  const resumed = new Replica(machine, { from: decodeCheckpoint(bytes), load: (batch) => batches[batch] });
  for (const data of batches.slice(37)) resumed.apply(data);
  resumed.forget(50);
  const { steps: first } = resumed.first;
  t.same(
    [resumed.has(49), resumed.rootAt(first + 1), resumed.rootAt(entries.length)],
    [false, model.rootAt(first + 1), model.rootAt(entries.length)],
  );
  const pruned = concatBytes([bytes.subarray(0, 64), encodeWitness(decodeCheckpoint(bytes).tree, [])]);
  t.same([bytes.subarray(0, -1), bytes.with(-1, 9), pruned, NOTHING].map(decodeCheckpoint), [undefined, undefined, undefined, undefined]);
});

t.test("OR34: saved trees keep no more nodes than their bound, however often all leaves are rewritten", async (t) => {
  const keys = Array.from({ length: 256 }, (_, at) => sha256(Uint8Array.of(at)));
  const rewritten = (tree, some) => some.reduce((next, key) => writeTree(next, key, key), tree);
  const first = rewritten(undefined, keys);
  const keptBy = (writes) => {
    const [saved, nodes] = [new SavedTrees({ batches: 0, tree: first }, { checkpointsMax: 256, nodesMax: 2_048 }), new Set()];
    const visit = (node) => node !== undefined && !nodes.has(node) && nodes.add(node) && [node.left, node.right].map(visit);
    for (let [batches, tree] = [1, first]; batches <= 100; batches++) {
      tree = rewritten(tree, keys.slice(0, writes));
      saved.offer(batches, tree);
    }
    for (let batches = 1; batches < 100; batches += 2)
      saved.remember(batches, { tree: rewritten(saved.get(batches - 1)?.tree ?? first, keys.slice(0, writes)) });
    const trees = Array.from({ length: 101 }, (_, batches) => saved.get(batches)?.tree).filter(Boolean);
    for (const tree of trees) visit(tree);
    return { trees: trees.length, nodes: nodes.size };
  };
  const [hostile, ordinary] = [keptBy(256), keptBy(1)];
  t.same(hostile, { trees: 8, nodes: 8 * 511 }, "the first, three spaced ones, and four that were asked for");
  t.ok(ordinary.trees === 101 && ordinary.nodes < 2_048, "small changes lose no tree");
});

t.test("OR15: a bounded tree has the model's root at every step, and each witness leads to the next", async (t) => {
  const machine = { ...MACHINE, freeLeaves: 1, verifyEd25519: () => true };
  const model = new ModelRollup({ ...machine, asset: ASSET });
  const idOf = (number) => toHex(new Uint8Array(32).fill(number));
  const signed = (number, nonce, method, input) => encodeCall({ sender: idOf(number), nonce, fuel: FUEL, method, input });
  const queued = (method, fields) => ({ sender: idOf(1), asset: ASSET, amount: 0n, fuel: FUEL, method, input: NOTHING, ...fields });
  const cases = [
    ["a deposit takes the free leaf and its own", queued("deposit", { amount: 50n }), "ok"],
    ["no nonce is stored", signed(2, 0, "none", NOTHING), "stateFull"],
    ["a call that fails buys a leaf too", queued("none"), "failed"],
    ["which a nonce takes", signed(1, 0, "move", bankInput(1, idOf(1))), "ok"],
    ["old keys still change", signed(1, 1, "move", bankInput(2, idOf(1))), "ok"],
    ["a new cell does not fit", signed(1, 2, "move", bankInput(1, idOf(3))), "failed"],
    ["nor does an exit", signed(1, 3, "withdraw", bankInput(1)), "failed"],
    ["the first exit needs two leaves", queued("withdraw", { input: bankInput(5), fuel: LEAF_FUEL }), "ok"],
    ["a later one needs one", queued("withdraw", { input: bankInput(45) }), "ok"],
    ["a refund always fits", queued("deposit", { asset: 2, amount: 7n }), "failed"],
    ["and it is full again", signed(4, 0, "none", NOTHING), "stateFull"],
  ];
  let { tree } = FIRST_CHECKPOINT;
  for (const [at, [title, entry, outcome]] of cases.entries()) {
    const result = step(machine, tree, entry, 1);
    const proven = step(machine, decodeWitness(encodeWitness(tree, result.touched)).tree, entry, 1);
    model.step(entry, 1);
    tree = result.tree;
    t.same([result.outcome, rootOfTree(tree), rootOfTree(proven.tree)], [outcome, model.rootAt(at + 1), model.rootAt(at + 1)], title);
  }
  t.same(
    [0, 1, 2].map((entry) => exitAt(tree, entry).amount),
    [5n, 45n, 7n],
  );
  t.same([hasRoom(machine, tree), hasRoom({ ...machine, freeLeaves: 2 }, tree), hasRoom(MACHINE, tree)], [false, true, true]);
});
