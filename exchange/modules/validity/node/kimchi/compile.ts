/** ZK1: compiles the circuit with o1js, and proves. It blocks its thread for seconds and changes the loaded backend, so it runs in a
 *  process of its own, once. */

import { createRequire } from "node:module";
import { assert } from "../../../../../types/assert.ts";
import { type Arithmetic, type CircuitValues, constrain, inputCountOf, secretCountOf } from "../../crypto/circuit.ts";
import { encodeProof } from "../../crypto/proof_codec.ts";
import { type Circuit, SHAPES } from "../../wire/shapes.ts";
import { encodeKey, loadBackend, type NativeProof, partsOfProof, type VerifierIndex } from "./backend.ts";
import type { Library } from "./library.ts";

export interface Compiled {
  readonly key: Uint8Array;
  /** Rejects if the values do not satisfy the circuit. */
  prove(values: CircuitValues): Promise<Uint8Array>;
}

interface Field {
  add(other: Field): Field;
  sub(other: Field): Field;
  mul(other: Field): Field;
  div(other: Field): Field;
  seal(): Field;
  equals(other: bigint): { not(): { toField(): Field } };
  assertEquals(other: Field): void;
}

/** What we use of o1js. */
interface O1js {
  setBackend(name: "native"): void;
  Field(value: bigint): Field;
  readonly Provable: { Array(type: unknown, length: number): unknown };
  readonly Poseidon: { update(state: readonly Field[], inputs: readonly Field[]): readonly [Field, Field, Field] };
  readonly Gadgets: { rangeCheckN(bits: number, value: Field): void };
  readonly Experimental: {
    ZkFunction(config: object): {
      compile(): Promise<unknown>;
      prove(inputs: readonly Field[], secrets: readonly Field[]): Promise<unknown>;
    };
  };
}

export async function compile(library: Library, circuit: Circuit): Promise<Compiled> {
  const shape = SHAPES[circuit.shape];
  const o1js: O1js = createRequire(import.meta.url)(library.o1js);
  o1js.setBackend("native");
  const backend = loadBackend(library);
  const { caml_fp_srs_create_parallel: createSrs, caml_pasta_fp_plonk_proof_create: createProof } = backend;
  const { caml_pasta_fp_plonk_verifier_index_create: createIndex } = backend;
  const last: { index?: VerifierIndex; proof?: NativeProof } = {};
  // o1js always asks for 2^16 generators, and hands out neither key nor proof in a form that the backend reads again.
  backend.caml_fp_srs_create_parallel = () => createSrs(2 ** shape.rowsLog2);
  backend.caml_pasta_fp_plonk_verifier_index_create = (index) => (last.index = createIndex(index));
  backend.caml_pasta_fp_plonk_proof_create = (...parts) => (last.proof = createProof(...parts));
  const program = o1js.Experimental.ZkFunction({
    name: "validity",
    publicInputType: o1js.Provable.Array(o1js.Field, inputCountOf(circuit)),
    privateInputTypes: [o1js.Provable.Array(o1js.Field, secretCountOf(shape))],
    main: (inputs: readonly Field[], secrets: readonly Field[]) => constrain(arithmeticOf(o1js), circuit, { inputs, secrets }),
  });
  await program.compile();
  assert(last.index !== undefined, "compiling makes a verifier index");
  assert(last.index.domain.log_size_of_group === shape.rowsLog2, `the circuit has 2^${last.index.domain.log_size_of_group} rows`);
  return {
    key: encodeKey(backend, circuit, last.index),
    async prove({ inputs, secrets }) {
      const [known, hidden] = [inputs.map((value) => o1js.Field(value)), secrets.map((value) => o1js.Field(value))];
      await program.prove(known, hidden);
      assert(last.proof !== undefined, "proving makes a proof");
      return encodeProof(partsOfProof(last.proof));
    },
  };
}

function arithmeticOf({ Field, Poseidon, Gadgets }: O1js): Arithmetic<Field> {
  const hashPair: Arithmetic<Field>["hashPair"] = (purpose, inputs) => {
    const [first, second] = Poseidon.update([Field(0n), Field(0n), Field(purpose)], inputs);
    return [first, second];
  };
  return {
    constant: (value) => Field(value),
    // Sealed, since o1js would otherwise keep a long sum as one expression and spend rows on it at each use.
    add: (left, right) => left.add(right).seal(),
    subtract: (left, right) => left.sub(right).seal(),
    multiply: (left, right) => left.mul(right),
    divide: (dividend, divisor) => dividend.div(divisor),
    isNonzero: (value) => value.equals(0n).not().toField(),
    hash: (purpose, inputs) => hashPair(purpose, inputs)[0],
    hashPair,
    requireEqual: (left, right) => left.assertEquals(right),
    requireWidth: (value, bits) => Gadgets.rangeCheckN(bits, value),
  };
}
