/** ZK6, ZK7: the values of the circuit for a batch. The chain builds the public inputs itself, and never takes them from a prover. */

import { sha512 } from "@noble/hashes/sha2.js";
import { asciiBytes, concatBytes, fromHex } from "../../../../types/bytes.ts";
import type { ChainId } from "../../../../types/ids.ts";
import type { AccountRecord } from "../api.ts";
import { commitsBalances, settlesWhenRetired } from "../versions.ts";
import type { Place } from "../wire/batch.ts";
import { bytesOfElement, elementOfHex, numberOfBytes, reduce } from "../wire/elements.ts";
import { CIRCUITS, type Circuit, ELEMENT_BYTES, SHAPES, type Shape } from "../wire/shapes.ts";
import { commitmentOf, EMPTY_TRANSFER_BATCH, paddedTransfers, type TransferBatchSecrets, tagOf, transferBatchHashOf } from "./accounts.ts";
import { type CircuitValues, inputCountOf, type PlaceInputs, PURPOSES, placeInputsOf } from "./circuit.ts";
import { poseidonPair } from "./poseidon.ts";

export interface RollupScope extends Circuit {
  readonly chainId: ChainId;
  readonly rollup: number;
  readonly isRetired: boolean;
}

/** A place with its account before the batch. */
export interface StatedPlace extends Place {
  readonly account: Pick<AccountRecord, "tag" | "value" | "salt">;
}

export interface PlaceSecrets {
  readonly key: bigint;
  readonly sheet?: TransferBatchSecrets | undefined;
}

/** What a verifier needs. */
export interface Job extends Circuit {
  readonly inputs: CircuitValues["inputs"];
  readonly proof: Uint8Array;
}

const unusedPlaces = new Map<number, PlaceInputs<bigint>>();

export function inputsOf(scope: RollupScope, places: readonly StatedPlace[]): readonly bigint[] {
  const [{ chainId, rollup, shape, version }, unused] = [scope, unusedPlaceOf(scope)];
  const all = Array.from({ length: SHAPES[shape].places }, (_, at) => (places[at] === undefined ? unused : inputsAt(places[at], unused)));
  const retired = settlesWhenRetired(version) ? [scope.isRetired ? 1n : 0n] : [];
  const inputs = [...all.flatMap((place) => placeInputsOf(scope).map((name) => place[name])), ...retired];
  const hashed = [BigInt(rollup), ...inputs].map(bytesOfElement);
  return [...inputs, reduce(numberOfBytes(sha512(concatBytes([asciiBytes(`sls/validity-z/${version}`), fromHex(chainId), ...hashed]))))];
}

/** In the order of `secretCountOf`. */
export function secretsOf(shape: Shape, places: readonly PlaceSecrets[]): readonly bigint[] {
  return Array.from({ length: shape.places }, (_, at) => {
    const { key = 0n, sheet = EMPTY_TRANSFER_BATCH } = places[at] ?? {};
    return [key, sheet.salt, ...paddedTransfers(shape, sheet.transfers).flatMap(({ payee, amount }) => [payee, amount])].map(reduce);
  }).flat();
}

export const encodeJob = (job: Job): Uint8Array =>
  concatBytes([Uint8Array.of(numberOf(job)), ...job.inputs.map(bytesOfElement), job.proof]);

/** Undefined if it names no circuit, or is too short for its inputs. */
export function decodeJob(bytes: Uint8Array): Job | undefined {
  const circuit = CIRCUITS[bytes[0] ?? -1];
  const count = circuit === undefined ? 0 : inputCountOf(circuit);
  const offsetOf = (index: number): number => 1 + ELEMENT_BYTES * index;
  if (circuit === undefined || bytes.length < offsetOf(count)) return undefined;
  const inputs = Array.from({ length: count }, (_, index) => numberOfBytes(bytes.subarray(offsetOf(index), offsetOf(index + 1))));
  return { ...circuit, inputs, proof: bytes.subarray(offsetOf(count)) };
}

const numberOf = ({ shape, version }: Circuit): number => CIRCUITS.findIndex((each) => each.shape === shape && each.version === version);

/** Id, key, salts and balances are 0. */
function unusedPlaceOf(circuit: Circuit): PlaceInputs<bigint> {
  const known = unusedPlaces.get(numberOf(circuit));
  if (known !== undefined) return known;
  const [tag, sheet] = [elementOfHex(tagOf(0n)), elementOfHex(transferBatchHashOf(SHAPES[circuit.shape], EMPTY_TRANSFER_BATCH))];
  const [mask, blinding] = poseidonPair(PURPOSES.mask, [0n, 0n]);
  const [newValue, commitment] = [commitsBalances(circuit.version) ? mask : 0n, elementOfHex(commitmentOf({ balance: 0n, blinding }))];
  const place = { id: 0n, tag, oldValue: 0n, oldSalt: 0n, newValue, newSalt: 0n, sheet, isMasked: 0n, commitment };
  unusedPlaces.set(numberOf(circuit), place);
  return place;
}

function inputsAt(place: StatedPlace, unused: PlaceInputs<bigint>): PlaceInputs<bigint> {
  const { id, account, value, salt, commitment, absorbed, sheet } = place;
  return {
    id: BigInt(id),
    tag: elementOfHex(account.tag),
    oldValue: reduce(elementOfHex(account.value) + absorbed - (sheet?.withdrawal ?? 0n)),
    oldSalt: account.salt,
    newValue: elementOfHex(value),
    newSalt: salt,
    sheet: sheet === undefined ? unused.sheet : elementOfHex(sheet.hash),
    isMasked: account.salt === 0n ? 0n : 1n,
    commitment: commitment === undefined ? 0n : elementOfHex(commitment),
  };
}
