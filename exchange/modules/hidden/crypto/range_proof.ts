/** ZK3 Aggregated Bulletproofs (Bünz et al. 2018, §4.3, with its names) for values of different widths. With equal widths, generators,
 *  transcript and layout are those of zkcrypto/bulletproofs. Not audited, and the prover does not run in constant time. */

import { shake256 } from "@noble/hashes/sha3.js";
import { uint32Bytes } from "../../../../crypto/sealing/transcript.ts";
import { assert } from "../../../../types/assert.ts";
import { asciiBytes, concatBytes } from "../../../../types/bytes.ts";
import { type Generators, proveInnerProduct, readInnerProduct } from "./inner_product.ts";
import type { Transcript } from "./merlin.ts";
import { encodePoint, isIdentity, type Point, type Product, pointFromHash, sumOf } from "./points.ts";
import { createProofReader } from "./proof_reader.ts";
import { encodeScalar, innerProduct, invert, powersOf, reduce } from "./scalars.ts";

/** The secrets of a commitment, amount·B + blinding·Y. */
export interface Opening {
  readonly amount: bigint;
  readonly blinding: bigint;
}

/** Each commitment holds a value from 0 to 2^bits − 1. The widths add up to a power of two. The caller has put the bases into the
 *  transcript. */
export interface RangeStatement {
  readonly valueBase: Point;
  readonly blindingBase: Point;
  readonly values: readonly { readonly commitment: Point; readonly bits: number }[];
}

/** An amount out of range gives a proof that fails. `randomness` is at least 32 secret bytes. */
export function proveRange(
  transcript: Transcript,
  statement: RangeStatement,
  given: { readonly openings: readonly Opening[]; readonly randomness: Uint8Array },
): Uint8Array {
  const { valueBase, blindingBase, values } = statement;
  const { openings } = given;
  assert(openings.length === values.length, "each commitment has an opening");
  const generators = begin(transcript, statement);
  const nonce = transcript.nonces(secretsOf(openings), given.randomness);
  const parts: Uint8Array[] = [];
  const send = (label: string, bytes: Uint8Array): void => {
    transcript.append(label, bytes);
    parts.push(bytes);
  };
  const sendSum = (label: string, ...products: Product[]): void => send(label, encodePoint(sumOf(products)));

  const aL = values.flatMap(({ bits }, index) => bitsOf((openings[index] as Opening).amount, bits));
  const aR = aL.map((bit) => bit - 1n);
  const [sL, sR] = [aL.map(nonce), aL.map(nonce)];
  const [alpha, rho, tau1, tau2] = [nonce(), nonce(), nonce(), nonce()];
  sendSum("A", [blindingBase, alpha], ...paired(generators.left, aL), ...paired(generators.right, aR));
  sendSum("S", [blindingBase, rho], ...paired(generators.left, sL), ...paired(generators.right, sR));
  const [y, z] = [transcript.challenge("y"), transcript.challenge("z")];

  const { valueWeights, bitWeights } = weightsOf(statement, z);
  const yPowers = powersOf(y, aL.length);
  const l0 = aL.map((bit) => bit - z);
  const r0 = aR.map((bit, index) => reduce(at(yPowers, index) * (bit + z) + at(bitWeights, index)));
  const r1 = sR.map((mask, index) => reduce(at(yPowers, index) * mask));
  sendSum("T_1", [valueBase, innerProduct(l0, r1) + innerProduct(sL, r0)], [blindingBase, tau1]);
  sendSum("T_2", [valueBase, innerProduct(sL, r1)], [blindingBase, tau2]);
  const x = transcript.challenge("x");

  const left = l0.map((value, index) => reduce(value + at(sL, index) * x));
  const right = r0.map((value, index) => reduce(value + at(r1, index) * x));
  const blindings = openings.map(({ blinding }) => blinding);
  send("t_x", encodeScalar(innerProduct(left, right)));
  send("t_x_blinding", encodeScalar(tau2 * x * x + tau1 * x + innerProduct(valueWeights, blindings)));
  send("e_blinding", encodeScalar(alpha + rho * x));
  const productBase = sumOf([[valueBase, transcript.challenge("w")]]);
  const rightFactors = powersOf(invert(y), aL.length);
  return concatBytes([...parts, proveInnerProduct(transcript, { generators, rightFactors, productBase, left, right })]);
}

/** A malformed proof is false. The two equations are checked apart, so the result needs no randomness. */
export function verifyRange(transcript: Transcript, statement: RangeStatement, proof: Uint8Array): boolean {
  const { valueBase, blindingBase, values } = statement;
  const generators = begin(transcript, statement);
  const { length } = generators.left;
  const reader = createProofReader(transcript, proof);
  const [bitCommitment, maskCommitment] = [reader.point("A"), reader.point("S")];
  const [y, z] = [transcript.challenge("y"), transcript.challenge("z")];
  const [linear, quadratic] = [reader.point("T_1"), reader.point("T_2")];
  const x = transcript.challenge("x");
  const [tx, txBlinding, mu] = [reader.scalar("t_x"), reader.scalar("t_x_blinding"), reader.scalar("e_blinding")];
  const w = transcript.challenge("w");
  const argument = readInnerProduct(transcript, reader, length);
  if (!reader.isWellFormed()) return false;

  const { valueWeights, bitWeights } = weightsOf(statement, z);
  const delta = (z - z * z) * total(powersOf(y, length)) - z * total(bitWeights);
  const isPolynomialRight = isZeroSum([
    [valueBase, delta - tx],
    [blindingBase, -txBlinding],
    [linear, x],
    [quadratic, x * x],
    ...values.map(({ commitment }, index): Product => [commitment, at(valueWeights, index)]),
  ]);
  if (!isPolynomialRight) return false;

  const leftFactors = argument.left.map((factor) => -z - factor);
  const rightFactors = powersOf(invert(y), length).map((power, index) => z + power * (at(bitWeights, index) - at(argument.right, index)));
  return isZeroSum([
    [bitCommitment, 1n],
    [maskCommitment, x],
    [blindingBase, -mu],
    [valueBase, w * (tx - argument.product)],
    ...argument.rounds,
    ...paired(generators.left, leftFactors),
    ...paired(generators.right, rightFactors),
  ]);
}

export const secretsOf = (openings: readonly Opening[]): bigint[] => openings.flatMap(({ amount, blinding }) => [amount, blinding]);

/** Appends the statement, and returns its generators. */
function begin(transcript: Transcript, { values }: RangeStatement): Generators {
  const widths = values.map(({ bits }) => bits);
  const length = widths.reduce((sum, bits) => sum + bits, 0);
  assert(length > 0 && (length & (length - 1)) === 0, "the widths add up to a power of two");
  transcript.append("dom-sep", asciiBytes("rangeproof v1"));
  for (const bits of new Set(widths).size === 1 ? widths.slice(0, 1) : widths) transcript.appendCount("n", bits);
  transcript.appendCount("m", values.length);
  for (const { commitment } of values) transcript.append("V", encodePoint(commitment));
  return {
    left: widths.flatMap((bits, index) => generatorsOf("G", index, bits)),
    right: widths.flatMap((bits, index) => generatorsOf("H", index, bits)),
  };
}

/** Value j has the weight z^(2 + j), and its bit k has 2^k times that. */
function weightsOf({ values }: RangeStatement, z: bigint): { valueWeights: bigint[]; bitWeights: bigint[] } {
  const valueWeights = powersOf(z, values.length + 2).slice(2);
  const bitWeights = values.flatMap(({ bits }, index) => powersOf(2n, bits).map((power) => reduce(power * at(valueWeights, index))));
  return { valueWeights, bitWeights };
}

/** The statements' widths bound this cache: 732 points in all. */
const derived = new Map<string, Point[]>();

/** Each value has two sequences of generators, of which it uses as many as it has bits. */
function generatorsOf(side: "G" | "H", valueIndex: number, count: number): Point[] {
  const points = derived.get(side + valueIndex) ?? [];
  derived.set(side + valueIndex, points);
  if (points.length < count) {
    const bytes = shake256(concatBytes([asciiBytes(`GeneratorsChain${side}`), uint32Bytes(valueIndex)]), { dkLen: 64 * count });
    while (points.length < count) points.push(pointFromHash(bytes.subarray(64 * points.length)));
  }
  return points.slice(0, count);
}

const bitsOf = (value: bigint, count: number): bigint[] => Array.from({ length: count }, (_, bit) => (value >> BigInt(bit)) & 1n);
const paired = (points: readonly Point[], factors: readonly bigint[]): Product[] =>
  points.map((point, index) => [point, at(factors, index)]);
const isZeroSum = (products: readonly Product[]): boolean => isIdentity(encodePoint(sumOf(products)));
const total = (values: readonly bigint[]): bigint => values.reduce((sum, value) => sum + value, 0n);
const at = (values: readonly bigint[], index: number): bigint => values[index] as bigint;
