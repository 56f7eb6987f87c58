/** Real proofs: the pinned keys are those of the circuit, and nothing but a true statement with its own proof passes. */

import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { OWN_RUNTIME } from "../../../../command/runtimes.ts";
import { buildBatch } from "../crypto/batch_builder.ts";
import { exampleOf } from "../crypto/example.ts";
import { COORDINATE_MODULUS, decodeProof, encodeProof } from "../crypto/proof_codec.ts";
import { encodeJob, inputsOf } from "../crypto/statement.ts";
import { findLibrary } from "../node/kimchi/library.ts";
import { startProver } from "../node/kimchi/prover.ts";
import { createVerifier, pinnedOf } from "../node/kimchi/verifier.ts";
import { CHEATS, honestBatch, memberOf, transferBatchOf } from "../sim/batches.ts";
import { bytesOfElement, numberOfBytes, reduce } from "../wire/elements.ts";
import { CIRCUITS, MODULUS, SHAPES } from "../wire/shapes.ts";
import { derivationOf } from "./derivation.ts";
import { openFixture } from "./fixture.ts";
import { DERIVATIONS } from "./pinned_derivations.ts";

t.setTimeout(400_000);

const skip = findLibrary() === undefined && "o1js is not installed";
const onNodeOnly = skip || (OWN_RUNTIME !== "node" && "it runs on Node");
const verifyJob = skip ? undefined : await createVerifier();
const verify = (job) => verifyJob(encodeJob(job));
const storedOf = (circuit) => ({ ...circuit, inputs: exampleOf(circuit).inputs, proof: pinnedOf(circuit).proof });
const SMALL = { shape: "small", version: 2 };

t.test("ZK1, ZK7, ZK15, ZK17: the small circuit has the pinned key, proves honest batches, and no cheat", { skip }, async (t) => {
  const prover = startProver("small");
  t.teardown(() => prover.stop());
  t.same(await prover.key, pinnedOf(SMALL).key);
  const fixture = openFixture({ verifyProof: verifyJob, isModelled: false });
  for (const named of [fixture.people.slice(0, 2), undefined]) {
    const batch = honestBatch(fixture.means(named));
    t.equal(fixture.settle(batch), "badProof", "a token is no proof");
    t.equal(fixture.settle(batch, { proof: await prover.prove(batch) }), "ok");
  }
  fixture.send(fixture.people[0], "deposit", { amount: 100n });
  const ofBalances = ["negativeAmount", "overdraft", "payeeOutside", "otherTransfers", "otherKey", "freeWithdrawal", "widePayee"];
  for (const name of [...ofBalances, "richerCommitment", "otherBlinding"]) {
    const means = fixture.means();
    const { places, secrets } = CHEATS[name](means, ...means.owners);
    const stated = places.map((place) => ({ ...place, account: means.owners[place.id - 1].account }));
    await t.rejects(prover.prove({ inputs: inputsOf(means.scope, stated), secrets }), /do not satisfy/, name);
  }
  const [ada] = fixture.people;
  fixture.send(fixture.operator, "retire");
  const means = fixture.means([ada]);
  const [owner] = means.owners;
  const batchOf = (transfers) =>
    buildBatch(means.scope, [memberOf(means, owner, transferBatchOf(means, owner, transfers, { withdrawal: 5n }))]);
  await t.rejects(prover.prove(batchOf([{ payee: 1, amount: 1n }])), /do not satisfy/, "a transfer in a retired rollup");
  const withdrawing = batchOf([]);
  t.equal(fixture.settle(withdrawing, { proof: await prover.prove(withdrawing) }), "ok");
  fixture.send(ada, "exit");
  fixture.passExitDelay();
  t.equal(fixture.send(ada, "claimBalance", fixture.openingOf(ada)), "ok");
  await prover.stop();
  await t.rejects(prover.prove(exampleOf(SMALL)), /the prover has ended/);
});

t.test("ZK19: version 1 has its released key, and its prover goes on after an upgrade", { skip: onNodeOnly }, async (t) => {
  const prover = startProver("small", { version: 1 });
  t.teardown(() => prover.stop());
  t.same(await prover.key, pinnedOf({ ...SMALL, version: 1 }).key);
  const fixture = openFixture({ verifyProof: verifyJob, isModelled: false, version: 1 });
  const settle = async (batch) => fixture.settle(batch, { proof: await prover.prove(batch) });
  t.same([await settle(honestBatch(fixture.means())), fixture.upgrade(), await settle(honestBatch(fixture.means()))], ["ok", "ok", "ok"]);
});

t.test("ZK2: changing any point, scalar or input gives a plain refusal", { skip: onNodeOnly }, async (t) => {
  const stored = storedOf(SMALL);
  const { points, scalars } = decodeProof(SHAPES.small, stored.proof);
  const negated = ({ x, y }) => ({ x, y: bytesOfElement(COORDINATE_MODULUS - numberOfBytes(y)) });
  const stream = createStream(1, "damage");
  const proofs = [
    ...points.map((point, at) => ({ points: points.with(at, negated(point)), scalars })),
    ...scalars.map((scalar, at) => ({ points, scalars: scalars.with(at, bytesOfElement(reduce(numberOfBytes(scalar) + 1n))) })),
    ...[0n, 1n, MODULUS - 1n, MODULUS].map((all) => ({ points, scalars: scalars.map(() => bytesOfElement(all)) })),
    { points: points.map(() => points[0]), scalars },
    { points: points.map((_, at) => (at % 2 === 0 ? points[0] : negated(points[0]))), scalars },
  ].map(encodeProof);
  const jobs = [
    ...[...proofs, stream.bytes(stored.proof.length), stored.proof.subarray(1)].map((proof) => ({ ...stored, proof })),
    ...stored.inputs.flatMap((input, at) => [1n, MODULUS].map((added) => ({ ...stored, inputs: stored.inputs.with(at, input + added) }))),
  ];
  t.same([points.length, scalars.length, stored.inputs.length], [43, 89, 38]);
  t.same([jobs.filter(verify).length, verify(stored)], [0, true]);
  t.same(
    [[], [0], [1, 2, 3], [9]].map((bytes) => verifyJob(Uint8Array.from(bytes))),
    [false, false, false, false],
  );
});

t.test("ZK1: the stored proof of each circuit holds, and for no other statement", { skip }, async (t) => {
  for (const stored of CIRCUITS.map(storedOf))
    t.same([stored, { ...stored, inputs: stored.inputs.with(-2, 1n) }].map(verify), [true, false]);
});

t.test("ZK1: each pinned key was derived from the present constraints", async (t) => {
  for (const each of CIRCUITS)
    t.equal(derivationOf(each, pinnedOf(each).key), DERIVATIONS[`${each.shape}${each.version}`], "run pin_keys.ts");
});
