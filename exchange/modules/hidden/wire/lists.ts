/** The lists that stand in `bytes` fields of the hidden module. Integers are little-endian, in two's complement. */

import { concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Factors } from "./terms.ts";

export const POINT_BYTES = 32;
export const INTEGER_BYTES = 8;
export const POSITION_BYTES = 32 + 2 * INTEGER_BYTES;

/** Views of the whole parts of this size. */
export const partsOf = (bytes: Uint8Array, size: number): Uint8Array[] =>
  Array.from({ length: Math.floor(bytes.length / size) }, (_, index) => bytes.subarray(index * size, (index + 1) * size));

export function encodeIntegers(values: readonly (number | bigint)[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(values.length * INTEGER_BYTES));
  for (const [index, value] of values.entries()) view.setBigInt64(index * INTEGER_BYTES, BigInt(value), true);
  return new Uint8Array(view.buffer);
}

export const decodeIntegers = (bytes: Uint8Array): bigint[] =>
  partsOf(bytes, INTEGER_BYTES).map((part) => new DataView(part.buffer, part.byteOffset).getBigInt64(0, true));

/** HO7: the size factors of all levels, then their cash factors. */
export const encodeFactors = (factors: readonly Factors[]): Uint8Array =>
  encodeIntegers([...factors.map(({ size }) => size), ...factors.map(({ cash }) => cash)]);

export function decodeFactors(bytes: Uint8Array): Factors[] {
  const values = decodeIntegers(bytes);
  const levels = values.length / 2;
  return values.slice(0, levels).map((size, level) => ({ size, cash: values[levels + level] as bigint }));
}

/** PM4: an opened position, negative if short, and the scaled base units for each lot at which it changes hands. */
export interface TakenPosition {
  readonly owner: AccountId;
  readonly lots: number;
  readonly price: number;
}

export const encodePositions = (positions: readonly TakenPosition[]): Uint8Array =>
  concatBytes(positions.flatMap(({ owner, lots, price }) => [fromHex(owner), encodeIntegers([lots, price])]));

/** Undefined unless the bytes are whole positions with safe integers. */
export function decodePositions(bytes: Uint8Array): TakenPosition[] | undefined {
  const positions = partsOf(bytes, POSITION_BYTES).map((part) => {
    const [lots = 0, price = 0] = decodeIntegers(part.subarray(32)).map(Number);
    return { owner: toHex<AccountId>(part.subarray(0, 32)), lots, price };
  });
  const areSafe = positions.every(({ lots, price }) => Number.isSafeInteger(lots) && Number.isSafeInteger(price));
  return areSafe && bytes.length % POSITION_BYTES === 0 ? positions : undefined;
}

/** What the positions add to the taker's account. */
export const changeOf = (positions: readonly TakenPosition[]): Factors => ({
  size: positions.reduce((sum, { lots }) => sum + BigInt(lots), 0n),
  cash: positions.reduce((sum, { lots, price }) => sum - BigInt(lots) * BigInt(price), 0n),
});
