/** Reads and changes the fields of one operation, by its declaration. A slot that is not long has the fields of a transfer. */

import { sha256 } from "../../crypto/hashes.ts";
import { unreachable } from "../../types/assert.ts";
import { asciiBytes, toHex } from "../../types/bytes.ts";
import type { AccountId } from "../../types/ids.ts";
import type { ModuleApi, Values } from "../../types/modules/declaration.ts";
import { decodePayload, encodePayload } from "../../types/modules/layout.ts";
import { decodeLongOperation, encodeLongOperation, isLongKind } from "../../types/modules/long_operation.ts";
import { type FieldKind, t } from "../../types/schema/index.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { Slots } from "./bench.ts";

export interface Input {
  readonly slots: Slots;
  readonly fields: readonly InputField[];
  with(changes: Values): Input;
}

export interface InputField {
  readonly name: string;
  readonly kind: FieldKind;
  readonly value: unknown;
}

const SLOT_FIELDS = { index: t.u16, asset: t.u32, account: t.account, amount: t.u128, reference: t.u64 };
const INTEGER_MAX = { u8: 2 ** 8 - 1, u16: 2 ** 16 - 1, u32: 2 ** 32 - 1, u64: Number.MAX_SAFE_INTEGER } as const;

export const idOf = (name: string): AccountId => toHex(sha256(asciiBytes(`costs: ${name}`)));

/** The operation without its flags. Slots that do not decode have no fields. */
export function inputOf(sent: Slots, apis: readonly ModuleApi[]): Input {
  const slots = sent.map((slot) => ({ ...slot, flags: 0 }));
  const [first] = slots;
  if (first !== undefined && !isLongKind(first.kind)) return build(SLOT_FIELDS, first, (values) => [values as unknown as Operation]);
  const long = decodeLongOperation(slots);
  const layout = long && Object.values(apis.find(({ id }) => id === long.module)?.operations ?? {})[long.operation];
  const values = layout && decodePayload(layout, long.payload);
  if (long === undefined || layout === undefined || values === undefined) return build({}, {}, () => slots);
  return build(layout.fields, values, (each) => encodeLongOperation({ ...long, payload: encodePayload(layout, each) }));
}

function build(fields: Readonly<Record<string, { readonly kind: FieldKind }>>, values: Values, encode: (values: Values) => Slots): Input {
  let slots: Slots | undefined;
  return {
    get slots() {
      slots ??= encode(values);
      return slots;
    },
    fields: Object.entries(fields).map(([name, { kind }]) => ({ name, kind, value: values[name] })),
    with: (changes) => build(fields, { ...values, ...changes }, encode),
  };
}

/** Where the input names the account `from`, the result names `to`. */
export function readdress(input: Input, { from, to }: { readonly from: AccountId; readonly to: AccountId }): Input {
  const naming = input.fields.filter(({ value }) => value === from);
  return naming.length === 0 ? input : input.with(Object.fromEntries(naming.map(({ name }) => [name, to])));
}

/** Each differs from the input in one field. */
export const mutantsOf = (input: Input): readonly Input[] =>
  input.fields.flatMap((field) =>
    extremesOf(field).flatMap((value) => (value === field.value ? [] : [input.with({ [field.name]: value })])),
  );

/** The input with a value in this field that differs for each `count`, as far as its type allows. Without a field it stays the same. */
export function vary(input: Input, name: string | undefined, count: number): Input {
  const field = input.fields.find((each) => each.name === name);
  return field === undefined || count === 0 ? input : input.with({ [field.name]: nthOf(field, count) });
}

/** Each has 1 in place of one larger number. */
export const cheaperOf = (input: Input): readonly Values[] =>
  input.fields.flatMap(({ name, value }) =>
    (typeof value === "number" || typeof value === "bigint") && value > 1 ? [{ [name]: typeof value === "bigint" ? 1n : 1 }] : [],
  );

function extremesOf(field: InputField): readonly unknown[] {
  const { kind, value } = field;
  switch (kind.type) {
    case "u8":
    case "u16":
    case "u32":
    case "u64":
      return [0, 1, nthOf(field, 1), INTEGER_MAX[kind.type]];
    case "u128":
      return [0n, 1n, 2n ** 64n];
    case "enum":
      return kind.values;
    case "text":
      return ["", "z".repeat(kind.bytesMax)];
    case "bytes":
      return [new Uint8Array(0), (value as Uint8Array).subarray(0, 1), nthOf(field, 1), new Uint8Array(kind.bytesMax).fill(1)];
    default:
      return [nthOf(field, 1)];
  }
}

function nthOf({ kind, value }: InputField, count: number): unknown {
  switch (kind.type) {
    case "u8":
    case "u16":
    case "u32":
    case "u64":
      return ((value as number) + count) % (INTEGER_MAX[kind.type] + 1);
    case "u128":
      return BigInt.asUintN(128, (value as bigint) + BigInt(count));
    case "bool":
      return value === (count % 2 === 0);
    case "enum":
      return kind.values[count % kind.values.length];
    case "account":
    case "hash":
      return idOf(`value ${count}`);
    case "text":
      return `name${count}`.slice(-kind.bytesMax);
    case "bytes": {
      const bytes = (value as Uint8Array).length < 2 ? new Uint8Array(Math.min(2, kind.bytesMax)) : (value as Uint8Array);
      return bytes.map((byte, at) => (at < 2 ? byte ^ (count >> (8 * at)) : byte));
    }
    default:
      return unreachable(kind);
  }
}
