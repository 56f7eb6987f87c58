/** The inner-product argument of Bulletproofs (Bünz et al. 2018, §3), with the transcript and layout of zkcrypto/bulletproofs: L and R of
 *  each round, then a and b. It shows P = ⟨a, G⟩ + ⟨b, H′⟩ + ⟨a, b⟩·Q, where H′ is H with a factor on each point. */

import { asciiBytes, concatBytes } from "../../../../types/bytes.ts";
import type { Transcript } from "./merlin.ts";
import { encodePoint, type Point, type Product, sumOf } from "./points.ts";
import type { ProofReader } from "./proof_reader.ts";
import { encodeScalar, innerProduct, invert, reduce } from "./scalars.ts";

/** As many of each, a power of two. */
export interface Generators {
  readonly left: readonly Point[];
  readonly right: readonly Point[];
}

/** The generators are never folded. Each keeps the factor that folding would give it, so a round is two sums of products. */
export function proveInnerProduct(
  transcript: Transcript,
  given: {
    readonly generators: Generators;
    readonly rightFactors: readonly bigint[];
    readonly productBase: Point;
    readonly left: readonly bigint[];
    readonly right: readonly bigint[];
  },
): Uint8Array {
  const { generators, productBase } = given;
  let { left, right, rightFactors } = given;
  let leftFactors = left.map(() => 1n);
  const parts: Uint8Array[] = [];
  begin(transcript, left.length);
  for (let half = left.length / 2; half >= 1; half /= 2) {
    const lower: Product[] = [[productBase, innerProduct(left.slice(0, half), right.slice(half))]];
    const upper: Product[] = [[productBase, innerProduct(left.slice(half), right.slice(0, half))]];
    for (const [index, point] of generators.left.entries()) {
      const opposite = (index % (2 * half)) ^ half;
      const isUpper = (index & half) !== 0;
      (isUpper ? lower : upper).push([point, at(left, opposite) * at(leftFactors, index)]);
      (isUpper ? upper : lower).push([generators.right[index] as Point, at(right, opposite) * at(rightFactors, index)]);
    }
    const [first, second] = [encodePoint(sumOf(lower)), encodePoint(sumOf(upper))];
    parts.push(first, second);
    transcript.append("L", first);
    transcript.append("R", second);
    const challenge = transcript.challenge("u");
    const inverse = invert(challenge);
    left = fold(left, [challenge, inverse]);
    right = fold(right, [inverse, challenge]);
    leftFactors = leftFactors.map((factor, index) => reduce(factor * ((index & half) === 0 ? inverse : challenge)));
    rightFactors = rightFactors.map((factor, index) => reduce(factor * ((index & half) === 0 ? challenge : inverse)));
  }
  return concatBytes([...parts, encodeScalar(at(left, 0)), encodeScalar(at(right, 0))]);
}

/** The argument holds if P + Σ rounds = ⟨left, G⟩ + ⟨right, H′⟩ + product·Q. */
export interface InnerProductEquation {
  readonly rounds: readonly Product[];
  readonly left: readonly bigint[];
  readonly right: readonly bigint[];
  readonly product: bigint;
}

export function readInnerProduct(transcript: Transcript, reader: ProofReader, length: number): InnerProductEquation {
  begin(transcript, length);
  const rounds: Product[] = [];
  let factors = [1n];
  while (factors.length < length) {
    const [first, second] = [reader.point("L"), reader.point("R")];
    const challenge = transcript.challenge("u");
    const inverse = invert(challenge);
    rounds.push([first, challenge * challenge], [second, inverse * inverse]);
    factors = factors.flatMap((factor) => [reduce(factor * inverse), reduce(factor * challenge)]);
  }
  const [left, right] = [reader.scalar("a"), reader.scalar("b")];
  return {
    rounds,
    left: factors.map((factor) => left * factor),
    // The factors in reverse order are their inverses.
    right: factors.toReversed().map((factor) => right * factor),
    product: left * right,
  };
}

function begin(transcript: Transcript, length: number): void {
  transcript.append("dom-sep", asciiBytes("ipp v1"));
  transcript.appendCount("n", length);
}

function fold(values: readonly bigint[], [lower, upper]: readonly [bigint, bigint]): bigint[] {
  const half = values.length / 2;
  return values.slice(0, half).map((value, index) => reduce(value * lower + at(values, half + index) * upper));
}

const at = (values: readonly bigint[], index: number): bigint => values[index] as bigint;
