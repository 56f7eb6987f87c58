/** The native backend of o1js, and the order in which our proofs and keys list its values (ZK1, ZK2). The backend's interface is not
 *  public, which is why its version is pinned exactly. */

import { createRequire } from "node:module";
import { concatBytes } from "../../../../../types/bytes.ts";
import { inputCountOf } from "../../crypto/circuit.ts";
import { elementAt, encodeProof, type Point, type ProofParts, pointsIn } from "../../crypto/proof_codec.ts";
import { bytesOfElement } from "../../wire/elements.ts";
import { type Circuit, SHAPES, type Shape } from "../../wire/shapes.ts";
import type { Library } from "./library.ts";

export interface NativePoint extends Point {
  readonly infinity: boolean;
}

export interface Commitment {
  readonly unshifted: readonly NativePoint[];
}

/** A polynomial at the two points of evaluation. */
export interface Evaluation {
  readonly zeta: readonly Uint8Array[];
  readonly zetaOmega: readonly Uint8Array[];
}

const SELECTORS = ["generic", "poseidon", "completeAdd", "mul", "emul", "endomulScalar"] as const;
const GATE_COMMITMENTS = ["generic", "psm", "complete_add", "mul", "emul", "endomul_scalar"] as const;
const COLUMNS = 15;
const PERMUTED = 7;
const QUOTIENT_PARTS = 7;
const KEY_COMMITMENTS = PERMUTED + COLUMNS + GATE_COMMITMENTS.length;
const ZERO_KNOWLEDGE_ROWS = 3;

export interface NativeProof {
  readonly commitments: { readonly w_comm: readonly Commitment[]; readonly z_comm: Commitment; readonly t_comm: Commitment };
  readonly proof: Readonly<
    Record<"lr_0" | "lr_1", readonly NativePoint[]> & Record<"delta" | "sg", NativePoint> & Record<"z1" | "z2", Uint8Array>
  >;
  readonly evals: Readonly<
    Record<"w" | "s" | "coefficients", readonly Evaluation[]> & Record<"z" | `${(typeof SELECTORS)[number]}Selector`, Evaluation>
  >;
  readonly ft_eval1: Uint8Array;
}

export interface VerifierIndex {
  readonly domain: { readonly log_size_of_group: number; readonly group_gen: Uint8Array };
  readonly srs: object;
  readonly evals: Readonly<
    Record<"sigma_comm" | "coefficients_comm", readonly Commitment[]> & Record<`${(typeof GATE_COMMITMENTS)[number]}_comm`, Commitment>
  >;
}

type Constructor<T> = new (...parts: readonly unknown[]) => T;

export interface Backend {
  caml_fp_srs_create_parallel(size: number): object;
  caml_fp_srs_lagrange_commitment(srs: object, domainSize: number, index: number): Commitment;
  caml_fp_srs_set_lagrange_basis(srs: object, domainSize: number, basis: readonly Commitment[]): void;
  caml_pasta_fp_plonk_verifier_index_shifts(rowsLog2: number): object;
  caml_pasta_fp_plonk_verifier_index_create(index: object): VerifierIndex;
  caml_pasta_fp_plonk_proof_create(...parts: readonly unknown[]): NativeProof;
  caml_pasta_fp_plonk_proof_verify(index: VerifierIndex, proof: NativeProof): boolean;
  readonly WasmFpPolyComm: Constructor<Commitment>;
  readonly WasmFpProverCommitments: Constructor<object>;
  readonly WasmFpOpeningProof: Constructor<object>;
  readonly WasmFpProverProof: Constructor<NativeProof>;
  readonly WasmVecVecFp: Constructor<object>;
}

export const loadBackend = ({ backend }: Library): Backend => createRequire(import.meta.url)(backend);

/** It leaves out the evaluations of the public inputs, which a verifier computes. */
export function partsOfProof({ commitments, proof, evals, ft_eval1 }: NativeProof): ProofParts {
  const committed = [...commitments.w_comm, commitments.z_comm, commitments.t_comm].flatMap(({ unshifted }) => unshifted);
  const evaluations = [...evals.w, evals.z, ...evals.s, ...evals.coefficients, ...SELECTORS.map((name) => evals[`${name}Selector`])];
  return {
    points: [...committed, ...proof.lr_0, ...proof.lr_1, proof.delta, proof.sg],
    scalars: [...evaluations.flatMap(({ zeta, zetaOmega }) => [...zeta, ...zetaOmega]), ft_eval1, proof.z1, proof.z2],
  };
}

export function nativeProofOf(backend: Backend, shape: Shape, parts: ProofParts, inputs: readonly bigint[]): NativeProof {
  const [points, scalars] = [parts.points.map(nativePointOf), [...parts.scalars]];
  const commitment = (chunks = 1) => new backend.WasmFpPolyComm(points.splice(0, chunks));
  const evaluation = (): Evaluation => ({ zeta: scalars.splice(0, 1), zetaOmega: scalars.splice(0, 1) });
  const commitments = new backend.WasmFpProverCommitments(times(COLUMNS, commitment), commitment(), commitment(QUOTIENT_PARTS));
  const evals = {
    w: times(COLUMNS, evaluation),
    z: evaluation(),
    s: times(PERMUTED - 1, evaluation),
    coefficients: times(COLUMNS, evaluation),
    ...Object.fromEntries(SELECTORS.map((name) => [`${name}Selector`, evaluation()])),
    lookupSorted: times(5, () => undefined),
  };
  const [left, right, [delta, sg], [ft, z1, z2]] = [points.splice(0, shape.rowsLog2), points.splice(0, shape.rowsLog2), points, scalars];
  const opening = new backend.WasmFpOpeningProof(left, right, delta, z1, z2, sg);
  const flatInputs = concatBytes(inputs.map(bytesOfElement));
  return new backend.WasmFpProverProof(commitments, opening, evals, ft, flatInputs, new backend.WasmVecVecFp(0), []);
}

/** A key is the circuit's commitments, those of the Lagrange polynomials of its public inputs, and the generator of its domain. */
export function encodeKey(backend: Backend, circuit: Circuit, { evals, srs, domain }: VerifierIndex): Uint8Array {
  const gates = [...evals.sigma_comm, ...evals.coefficients_comm, ...GATE_COMMITMENTS.map((name) => evals[`${name}_comm`])];
  const basis = Array.from({ length: inputCountOf(circuit) }, (_, at) =>
    backend.caml_fp_srs_lagrange_commitment(srs, 2 ** SHAPES[circuit.shape].rowsLog2, at),
  );
  return encodeProof({ points: [...gates, ...basis].flatMap(({ unshifted }) => unshifted), scalars: [domain.group_gen] });
}

/** It hashes the generators to the curve, which takes a second for the full shape. Or it takes them from `larger`, an index of the same
 *  shape with at least as many inputs. */
export function verifierIndexOf(backend: Backend, circuit: Circuit, key: Uint8Array, larger?: VerifierIndex): VerifierIndex {
  const shape = SHAPES[circuit.shape];
  const [size, count] = [2 ** shape.rowsLog2, KEY_COMMITMENTS + inputCountOf(circuit)];
  const commitments = pointsIn(key, count).map((point) => new backend.WasmFpPolyComm([nativePointOf(point)]));
  const evals = {
    sigma_comm: commitments.splice(0, PERMUTED),
    coefficients_comm: commitments.splice(0, COLUMNS),
    ...Object.fromEntries(GATE_COMMITMENTS.map((name) => [`${name}_comm`, commitments.shift()])),
  } as unknown as VerifierIndex["evals"];
  const srs = larger?.srs ?? backend.caml_fp_srs_create_parallel(size);
  // A verifier reads only this start of the basis, and would otherwise compute all of it.
  if (larger === undefined) backend.caml_fp_srs_set_lagrange_basis(srs, size, commitments);
  const index = {
    domain: { log_size_of_group: shape.rowsLog2, group_gen: elementAt(key, 2 * count) },
    max_poly_size: size,
    public_: inputCountOf(circuit),
    prev_challenges: 0,
    srs,
    evals,
    shifts: backend.caml_pasta_fp_plonk_verifier_index_shifts(shape.rowsLog2),
    zk_rows: ZERO_KNOWLEDGE_ROWS,
  };
  return index;
}

const nativePointOf = ({ x, y }: Point): NativePoint => ({ x, y, infinity: false });
const times = <T>(count: number, make: () => T): T[] => Array.from({ length: count }, () => make());
