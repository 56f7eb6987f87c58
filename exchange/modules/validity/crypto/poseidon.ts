/** The Poseidon sponge of Kimchi, so that nodes and wallets hash as the circuit does without loading o1js. It has three elements, 55 full
 *  rounds and the power 7. Its constants are derived from their published names, and a test compares the results with o1js. */

import { invert } from "@noble/curves/abstract/modular.js";
import { sha256 } from "../../../../crypto/hashes.ts";
import { asciiBytes, toHex } from "../../../../types/bytes.ts";
import { reduce } from "../wire/elements.ts";
import { MODULUS } from "../wire/shapes.ts";

type Row = readonly [bigint, bigint, bigint];

const ROUNDS = 55;

let constants: { readonly matrix: readonly [Row, Row, Row]; readonly rounds: readonly Row[] } | undefined;

/** `purpose` stands in the capacity element. Each purpose must have inputs of one length, since they are padded with zero. */
export const poseidon = (purpose: bigint, inputs: readonly bigint[]): bigint => poseidonPair(purpose, inputs)[0];

/** Both elements of the sponge's rate. The first is `poseidon`, and neither tells anything of the other. */
export function poseidonPair(purpose: bigint, inputs: readonly bigint[]): readonly [bigint, bigint] {
  let state: Row = [0n, 0n, purpose];
  for (let at = 0; at < inputs.length; at += 2) {
    state = permute([state[0] + (inputs[at] ?? 0n), state[1] + (inputs[at + 1] ?? 0n), state[2]]);
  }
  return [state[0], state[1]];
}

export const inverseOf = (element: bigint): bigint => invert(reduce(element), MODULUS);

function permute(start: Row): Row {
  constants ??= deriveConstants();
  const [first, second, third] = constants.matrix;
  let state = start;
  for (const round of constants.rounds) {
    const powers: Row = [seventhPower(state[0]), seventhPower(state[1]), seventhPower(state[2])];
    state = [mix(first, powers, round[0]), mix(second, powers, round[1]), mix(third, powers, round[2])];
  }
  return state;
}

const mix = (row: Row, state: Row, constant: bigint): bigint =>
  (row[0] * state[0] + row[1] * state[1] + row[2] * state[2] + constant) % MODULUS;

function seventhPower(value: bigint): bigint {
  const cube = (value * value * value) % MODULUS;
  return (cube * cube * value) % MODULUS;
}

const threeOf = <T>(make: (index: number) => T): readonly [T, T, T] => [make(0), make(1), make(2)];

function deriveConstants(): NonNullable<typeof constants> {
  return {
    matrix: threeOf((row) => threeOf((column) => inverseOf(named("MDSx", row) - named("MDSy", column)))),
    rounds: Array.from({ length: ROUNDS }, (_, round) => threeOf((index) => named("RoundConstants", 3 * round + index))),
  };
}

function named(name: string, index: number): bigint {
  for (let attempt = 0; ; attempt++) {
    const value = BigInt(`0x${toHex(sha256(asciiBytes(`CodaRescuePasta_p_kimchi${name}${index}_${attempt}`)))}`);
    if (value < MODULUS) return value;
  }
}
