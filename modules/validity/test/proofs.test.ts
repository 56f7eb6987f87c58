/** Real proofs: the pinned keys are those of the circuit, and nothing but a true statement with its own proof passes. */

import t from "tap";
import { exampleOf } from "../../../crypto/validity/example.ts";
import { COORDINATE_MODULUS, decodeProof, encodeProof } from "../../../crypto/validity/proof_codec.ts";
import { encodeJob, inputsOf } from "../../../crypto/validity/statement.ts";
import { OWN_RUNTIME } from "../../../node/command/runtimes.ts";
import { createStream } from "../../../simulator/trace/streams.ts";
import { bytesOfElement, numberOfBytes, reduce } from "../../../types/validity/elements.ts";
import { MODULUS, SHAPE_NAMES, SHAPES } from "../../../types/validity/shapes.ts";
import { findLibrary } from "../node/kimchi/library.ts";
import { startProver } from "../node/kimchi/prover.ts";
import { createVerifier, pinnedOf } from "../node/kimchi/verifier.ts";
import { CHEATS, honestBatch } from "../sim/batches.ts";
import { derivationOf } from "./derivation.ts";
import { DERIVATIONS } from "./pinned_derivations.ts";
import { openWorld } from "./world.ts";

t.setTimeout(400_000);

const skip = findLibrary() === undefined && "o1js is not installed";
const onNodeOnly = skip || (OWN_RUNTIME !== "node" && "it runs on Node");
const verifyJob = skip ? undefined : await createVerifier();
const verify = (job) => verifyJob(encodeJob(job));
const storedOf = (shape) => ({ shape, inputs: exampleOf(shape).inputs, proof: pinnedOf(shape).proof });

t.test("ZK1, ZK7: the small circuit has the pinned key, proves honest batches, and no cheat", { skip }, async (t) => {
  const prover = startProver("small");
  t.teardown(() => prover.stop());
  t.same(await prover.key, pinnedOf("small").key);
  const world = openWorld({ verifyProof: verifyJob, isModelled: false });
  for (const named of [world.people.slice(0, 2), undefined]) {
    const batch = honestBatch(world.means(named));
    t.equal(world.settle(batch), "badProof", "a token is no proof");
    t.equal(world.settle(batch, { proof: await prover.prove(batch) }), "ok");
  }
  world.send(world.people[0], "deposit", { amount: 100n });
  for (const name of ["negativeAmount", "overdraft", "payeeOutside", "otherTransfers", "otherKey", "freeWithdrawal", "widePayee"]) {
    const means = world.means();
    const { places, secrets } = CHEATS[name](means, ...means.owners);
    const stated = places.map((place) => ({ ...place, account: means.owners[place.id - 1].account }));
    await t.rejects(prover.prove({ inputs: inputsOf(means.scope, stated), secrets }), /do not satisfy/, name);
  }
  await prover.stop();
  await t.rejects(prover.prove(exampleOf("small")), /the prover has ended/);
});

t.test("ZK2: changing any point, scalar or input gives a plain refusal", { skip: onNodeOnly }, async (t) => {
  const stored = storedOf("small");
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
  t.same([points.length, scalars.length, stored.inputs.length], [43, 89, 29]);
  t.same([jobs.filter(verify).length, verify(stored)], [0, true]);
  t.same(
    [[], [0], [1, 2, 3], [9]].map((bytes) => verifyJob(Uint8Array.from(bytes))),
    [false, false, false, false],
  );
});

t.test("ZK1: the stored proof of 2,048 transfers holds, and for no other statement", { skip }, async (t) => {
  const stored = storedOf("full");
  t.same([stored, { ...stored, inputs: stored.inputs.with(-2, 1n) }].map(verify), [true, false]);
});

t.test("ZK1: each pinned key was derived from the present constraints", async (t) => {
  for (const shape of SHAPE_NAMES) t.equal(derivationOf(shape, pinnedOf(shape).key), DERIVATIONS[shape], "run pin_keys.ts");
});
