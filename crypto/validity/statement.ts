/** ZK6, ZK7: the values of the circuit for a batch. The chain builds the public inputs itself, and never takes them from a prover. */

import { sha512 } from "@noble/hashes/sha2.js";
import { asciiBytes, concatBytes, fromHex } from "../../types/bytes.ts";
import type { ChainId } from "../../types/ids.ts";
import type { Place } from "../../types/validity/batch.ts";
import { bytesOfElement, elementOfHex, numberOfBytes, reduce } from "../../types/validity/elements.ts";
import { ELEMENT_BYTES, SHAPE_NAMES, SHAPES, type Shape, type ShapeName } from "../../types/validity/shapes.ts";
import type { AccountRecord } from "../../types/validity/validity.ts";
import { EMPTY_SHEET, paddedTransfers, type SheetSecrets, sheetHashOf, tagOf } from "./accounts.ts";
import { type CircuitValues, inputCountOf, PLACE_INPUTS, type PlaceInputs } from "./circuit.ts";

export interface RollupScope {
  readonly chainId: ChainId;
  readonly rollup: number;
  readonly shape: ShapeName;
}

/** A place with its account before the batch. */
export interface StatedPlace extends Place {
  readonly account: Pick<AccountRecord, "tag" | "value" | "salt">;
}

export interface PlaceSecrets {
  readonly key: bigint;
  readonly sheet?: SheetSecrets | undefined;
}

/** What a verifier needs. */
export interface Job {
  readonly shape: ShapeName;
  readonly inputs: CircuitValues["inputs"];
  readonly proof: Uint8Array;
}

const CHALLENGE_TAG = asciiBytes("sls/validity-z/1");
const unusedPlaces = new Map<ShapeName, PlaceInputs<bigint>>();

export function inputsOf({ chainId, rollup, shape }: RollupScope, places: readonly StatedPlace[]): readonly bigint[] {
  const unused = unusedPlaceOf(shape);
  const all = Array.from({ length: SHAPES[shape].places }, (_, at) => (places[at] === undefined ? unused : inputsAt(places[at], unused)));
  const inputs = all.flatMap((place) => PLACE_INPUTS.map((name) => place[name]));
  const hashed = [BigInt(rollup), ...inputs].map(bytesOfElement);
  return [...inputs, reduce(numberOfBytes(sha512(concatBytes([CHALLENGE_TAG, fromHex(chainId), ...hashed]))))];
}

/** In the order of `secretCountOf`. */
export function secretsOf(shape: Shape, places: readonly PlaceSecrets[]): readonly bigint[] {
  return Array.from({ length: shape.places }, (_, at) => {
    const { key = 0n, sheet = EMPTY_SHEET } = places[at] ?? {};
    return [key, sheet.salt, ...paddedTransfers(shape, sheet.transfers).flatMap(({ payee, amount }) => [payee, amount])].map(reduce);
  }).flat();
}

export const encodeJob = ({ shape, inputs, proof }: Job): Uint8Array =>
  concatBytes([Uint8Array.of(SHAPE_NAMES.indexOf(shape)), ...inputs.map(bytesOfElement), proof]);

/** Undefined if it names no shape, or is too short for its inputs. */
export function decodeJob(bytes: Uint8Array): Job | undefined {
  const shape = SHAPE_NAMES[bytes[0] ?? -1];
  const count = shape === undefined ? 0 : inputCountOf(SHAPES[shape]);
  const offsetOf = (index: number): number => 1 + ELEMENT_BYTES * index;
  if (shape === undefined || bytes.length < offsetOf(count)) return undefined;
  const inputs = Array.from({ length: count }, (_, index) => numberOfBytes(bytes.subarray(offsetOf(index), offsetOf(index + 1))));
  return { shape, inputs, proof: bytes.subarray(offsetOf(count)) };
}

function unusedPlaceOf(shape: ShapeName): PlaceInputs<bigint> {
  const known = unusedPlaces.get(shape);
  if (known !== undefined) return known;
  const [tag, sheet] = [elementOfHex(tagOf(0n)), elementOfHex(sheetHashOf(SHAPES[shape], EMPTY_SHEET))];
  const place = { id: 0n, tag, oldValue: 0n, oldSalt: 0n, newValue: 0n, newSalt: 0n, sheet };
  unusedPlaces.set(shape, place);
  return place;
}

function inputsAt({ id, account, value, salt, absorbed, sheet }: StatedPlace, unused: PlaceInputs<bigint>): PlaceInputs<bigint> {
  return {
    id: BigInt(id),
    tag: elementOfHex(account.tag),
    oldValue: reduce(elementOfHex(account.value) + absorbed - (sheet?.withdrawal ?? 0n)),
    oldSalt: account.salt,
    newValue: elementOfHex(value),
    newSalt: salt,
    sheet: sheet === undefined ? unused.sheet : elementOfHex(sheet.hash),
  };
}
