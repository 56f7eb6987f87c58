/** ZK7: the circuit of the validity rollup, written once over any arithmetic. o1js turns it into constraints, and `isSatisfied` runs it on
 *  plain numbers. Any change of `constrain`, also of its order, changes the verification keys (ZK1). */

import { commitsBalances, settlesWhenRetired } from "../versions.ts";
import { reduce } from "../wire/elements.ts";
import { AMOUNT_BITS, BALANCE_BITS, type Circuit, ID_BITS, SHAPES, type Shape, TRANSFERS_PER_ELEMENT } from "../wire/shapes.ts";
import { inverseOf, poseidon, poseidonPair } from "./poseidon.ts";

/** Operations on elements of the field, of type F. */
export interface Arithmetic<F> {
  constant(value: bigint): F;
  add(left: F, right: F): F;
  subtract(left: F, right: F): F;
  multiply(left: F, right: F): F;
  /** Requires a divisor other than zero. */
  divide(dividend: F, divisor: F): F;
  /** 0 if the value is zero, and otherwise 1. */
  isNonzero(value: F): F;
  hash(purpose: bigint, inputs: readonly F[]): F;
  /** `hash` and a second output, for the same rows. */
  hashPair(purpose: bigint, inputs: readonly F[]): readonly [F, F];
  requireEqual(left: F, right: F): void;
  /** `bits` is a multiple of 16. */
  requireWidth(value: F, bits: number): void;
}

export interface CircuitValues<F = bigint> {
  readonly inputs: readonly F[];
  readonly secrets: readonly F[];
}

export interface TransferOf<F> {
  readonly payee: F;
  readonly amount: F;
}

const PLACE_INPUTS = ["id", "tag", "oldValue", "oldSalt", "newValue", "newSalt", "sheet", "isMasked", "commitment"] as const;
export type PlaceInputs<F> = Readonly<Record<(typeof PLACE_INPUTS)[number], F>>;

export const PURPOSES = { tag: 1n, mask: 2n, sheet: 3n, commitment: 4n } as const;

/** The public inputs of a place, in their order. */
export const placeInputsOf = ({ version }: Circuit): readonly (keyof PlaceInputs<never>)[] =>
  commitsBalances(version) ? PLACE_INPUTS : PLACE_INPUTS.slice(0, -2);

/** The inputs of each place, from version 2 on whether the rollup is retired, and last the challenge z. */
export const inputCountOf = (circuit: Circuit): number =>
  SHAPES[circuit.shape].places * placeInputsOf(circuit).length + (settlesWhenRetired(circuit.version) ? 2 : 1);
/** For each place the view key, the transfer batch's salt, and each transfer's payee and amount. */
export const secretCountOf = (shape: Shape): number => shape.places * (2 + 2 * shape.transfers);

export function constrain<F>(field: Arithmetic<F>, circuit: Circuit, values: CircuitValues<F>): void {
  const [shape, names] = [SHAPES[circuit.shape], placeInputsOf(circuit)];
  const [nextInput, nextSecret] = [readerOf(values.inputs), readerOf(values.secrets)];
  const z = values.inputs[inputCountOf(circuit) - 1] as F;
  let [paid, credited] = [field.constant(0n), field.constant(0n)];
  for (let index = 0; index < shape.places; index++) {
    const place = Object.fromEntries(names.map((name) => [name, nextInput()])) as PlaceInputs<F>;
    const [key, salt] = [nextSecret(), nextSecret()];
    const transfers = Array.from({ length: shape.transfers }, () => ({ payee: nextSecret(), amount: nextSecret() }));
    field.requireEqual(field.hash(PURPOSES.tag, [key]), place.tag);
    field.requireEqual(hashTransferBatch(field, salt, transfers), place.sheet);
    const [oldBalance, newBalance] = (commitsBalances(circuit.version) ? committedBalances : maskedBalances)(field, key, place);
    field.requireWidth(newBalance, BALANCE_BITS);
    let credit = field.subtract(newBalance, oldBalance);
    for (const { payee, amount } of transfers) {
      field.requireWidth(payee, ID_BITS);
      field.requireWidth(amount, AMOUNT_BITS);
      credit = field.add(credit, amount);
      paid = field.add(paid, field.divide(amount, field.subtract(z, payee)));
    }
    credited = field.add(credited, field.divide(credit, field.subtract(z, place.id)));
  }
  field.requireEqual(paid, credited);
  if (!settlesWhenRetired(circuit.version)) return;
  // ZK17: no amount is negative, so `paid` is zero only if all of them are.
  const isRetired = nextInput();
  field.requireEqual(field.multiply(isRetired, paid), field.constant(0n));
}

/** The old and the new balance in version 1. */
const maskedBalances = <F>(field: Arithmetic<F>, key: F, place: PlaceInputs<F>): readonly [F, F] => [
  field.subtract(place.oldValue, maskWith(field, { key, salt: place.oldSalt })),
  field.subtract(place.newValue, maskWith(field, { key, salt: place.newSalt })),
];

/** ZK15: the same from version 2 on. The chain says whether the old value has a mask, and the new one always has. The second output of
 *  that mask's hash blinds the commitment that an exit opens. */
function committedBalances<F>(field: Arithmetic<F>, key: F, place: PlaceInputs<F>): readonly [F, F] {
  const oldMask = field.multiply(place.isMasked, field.hash(PURPOSES.mask, [key, place.oldSalt]));
  const [newMask, blinding] = field.hashPair(PURPOSES.mask, [key, place.newSalt]);
  const newBalance = field.subtract(place.newValue, newMask);
  field.requireEqual(field.hash(PURPOSES.commitment, [newBalance, blinding]), place.commitment);
  return [field.subtract(place.oldValue, oldMask), newBalance];
}

/** ZK5: salt 0 means no mask. */
export const maskWith = <F>(field: Arithmetic<F>, { key, salt }: { readonly key: F; readonly salt: F }): F =>
  field.multiply(field.isNonzero(salt), field.hash(PURPOSES.mask, [key, salt]));

/** ZK6: a transfer takes 64 bits, with the payee in the highest 16. */
export function hashTransferBatch<F>(field: Arithmetic<F>, salt: F, transfers: readonly TransferOf<F>[]): F {
  const append = (high: F, low: F, bits: number): F => field.add(field.multiply(high, field.constant(1n << BigInt(bits))), low);
  const elements = [salt];
  for (let at = 0; at < transfers.length; at += TRANSFERS_PER_ELEMENT) {
    const group = transfers.slice(at, at + TRANSFERS_PER_ELEMENT);
    elements.push(group.reduce((high, { payee, amount }) => append(append(high, payee, ID_BITS), amount, AMOUNT_BITS), field.constant(0n)));
  }
  return field.hash(PURPOSES.sheet, elements);
}

/** The arithmetic of plain numbers. It calls `onBroken` for each requirement that does not hold. */
export function plainArithmetic(onBroken: () => void): Arithmetic<bigint> {
  return {
    constant: reduce,
    add: (left, right) => reduce(left + right),
    subtract: (left, right) => reduce(left - right),
    multiply: (left, right) => reduce(left * right),
    divide(dividend, divisor) {
      if (divisor === 0n) onBroken();
      return divisor === 0n || dividend === 0n ? 0n : reduce(dividend * inverseOf(divisor));
    },
    isNonzero: (value) => (value === 0n ? 0n : 1n),
    hash: poseidon,
    hashPair: poseidonPair,
    requireEqual: (left, right) => (left === right ? undefined : onBroken()),
    requireWidth: (value, bits) => (value >> BigInt(bits) === 0n ? undefined : onBroken()),
  };
}

/** Whether a proof can be made of these values. */
export function isSatisfied(circuit: Circuit, values: CircuitValues): boolean {
  let broken = 0;
  const field = plainArithmetic(() => broken++);
  constrain(field, circuit, values);
  return broken === 0;
}

function readerOf<F>(values: readonly F[]): () => F {
  let at = 0;
  return () => values[at++] as F;
}
