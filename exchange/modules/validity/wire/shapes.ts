/** The sizes of the validity rollup's circuits, and the numbers that they hold (ZK5, ZK6). */

import { isFirstVersion } from "../../../../types/modules/version_numbers.ts";

/** The order of Vesta, and so the field of the circuit. */
export const MODULUS = 0x40000000000000000000000000000000224698fc094cf91b992d30ed00000001n;

export const ID_BITS = 16;
export const AMOUNT_BITS = 48;
export const BALANCE_BITS = 64;
export const TRANSFERS_PER_ELEMENT = 3;
export const ID_MAX = 2 ** ID_BITS - 1;
export const AMOUNT_LIMIT = 1n << BigInt(AMOUNT_BITS);
export const BALANCE_LIMIT = 1n << BigInt(BALANCE_BITS);
export const SALT_BYTES = 16;
export const ELEMENT_BYTES = 32;

/** Of the circuit, and of the protocol between wallet and operator. Each came with the module's version of that number. */
export const VERSIONS = [1, 2] as const;
export type Version = (typeof VERSIONS)[number];
export const LATEST_VERSION: Version = 2;

export const circuitVersionOf = (moduleVersion: number): Version => (isFirstVersion(moduleVersion) ? 1 : LATEST_VERSION);

export interface Shape {
  /** The accounts that one batch can name. */
  readonly places: number;
  /** In one transfer batch. */
  readonly transfers: number;
  /** The circuit has at most 2^rowsLog2 rows, and its commitments use as many generators (ZK1). */
  readonly rowsLog2: number;
  /** ZK20: so many consecutive ids form a group, from version 2 on. */
  readonly groupSize: number;
}

export const SHAPE_NAMES = ["full", "small"] as const;
export type ShapeName = (typeof SHAPE_NAMES)[number];

export const SHAPES: Readonly<Record<ShapeName, Shape>> = {
  full: { places: 64, transfers: 32, rowsLog2: 15, groupSize: 8 },
  small: { places: 4, transfers: 5, rowsLog2: 9, groupSize: 2 },
};

/** What selects a verification key. */
export interface Circuit {
  readonly shape: ShapeName;
  readonly version: Version;
}

/** A job names its circuit by the position in this list. */
export const CIRCUITS: readonly Circuit[] = VERSIONS.flatMap((version) => SHAPE_NAMES.map((shape) => ({ shape, version })));

/** ZK2: the commitments to 15 columns, the permutation and 7 parts of the quotient, and those of the opening. */
export const proofPointsOf = ({ rowsLog2 }: Shape): number => 23 + 2 * rowsLog2 + 2;
/** ZK2: 43 polynomials at two points, one more evaluation, and two scalars of the opening. */
export const PROOF_SCALARS = 2 * 43 + 3;
export const proofBytesOf = (shape: Shape): number => ELEMENT_BYTES * (2 * proofPointsOf(shape) + PROOF_SCALARS);
