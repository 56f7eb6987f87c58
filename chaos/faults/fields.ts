/** The fields that a fault can have, as plain data. `scenario/fault_schema.ts` makes their schemas and `scenario/write_fault.ts` their
 *  text, so a declaration loads neither zod nor a driver. */

import type { MessageKind } from "../scenario/message_kinds.ts";

/** Milliseconds, or text with a unit: "150ms", "2s", "1m". */
export type Duration = number | string;

/** One duration, or a range from which each is drawn: "100ms..300ms" or [100, 300]. */
export type DurationRange = Duration | readonly [Duration, Duration];

/** A probability from 0 to 1, or a percentage: "30%". */
export type Chance = number | `${number}%`;

/** A validator's index, a list of indices, or all validators. */
export type Validators = number | readonly number[] | "all";

/** The direction of messages from `from` to `to`. */
export interface Direction {
  readonly from: readonly number[];
  readonly to: readonly number[];
}

/** The `nth` (from 0) message of this kind and view (0 where none) from one validator to another in a run. */
export interface MessageName {
  readonly from: number;
  readonly to: number;
  readonly kind: MessageKind;
  readonly view: number;
  readonly nth: number;
}

export type FieldType =
  | { readonly kind: "validator" | "validators" | "groups" | "messageKinds" | "flag" | "chance" | "bytesPerSecond" | "message" | "delays" }
  | { readonly kind: "identifier" }
  | { readonly kind: "duration" | "durationRange" | "offset"; readonly maxMs: number }
  | { readonly kind: "integer"; readonly min: number; readonly max: number }
  | { readonly kind: "choice"; readonly names: readonly string[] };

export type Presence = "required" | "defaulted" | "optional";

/** A user writes an `Input`, and the reader turns it into a `Value`. */
export interface Field<Input = unknown, Value = unknown, Is extends Presence = "required"> {
  readonly type: FieldType;
  readonly presence: Is;
  readonly default?: Value;
  /** For editors, and for the help and the manual if the field can be left out. */
  readonly about?: string;
  /** Another name for the field, which saved scenario files may have. */
  readonly formerly?: string;
  /** Never set: it only carries the type. */
  readonly input?: Input;
}

export type Fields = Readonly<Record<string, Field<unknown, unknown, Presence>>>;

export const DELAY_MS_MAX = 600_000;

const field = <Input, Value = Input>(type: FieldType): Field<Input, Value> => ({ type, presence: "required" });

export const flag: Field<boolean, boolean> = field({ kind: "flag" });
export const chance: Field<Chance, number> = field({ kind: "chance" });
/** A number, or text such as "100kB". */
export const bytesPerSecond: Field<number | string, number> = field({ kind: "bytesPerSecond" });
export const groups: Field<readonly (readonly number[])[], readonly (readonly number[])[]> = field({ kind: "groups" });
export const messageName: Field<MessageName, MessageName> = field({ kind: "message" });
export const delays: Field<readonly Duration[], readonly number[]> = field({ kind: "delays" });
export const identifier: Field<string, string> = field({ kind: "identifier" });

export const integer = (min: number, max: number): Field<number, number> => field({ kind: "integer", min, max });
export const choice = <const Name extends string>(names: readonly Name[]): Field<Name, Name> => field({ kind: "choice", names });
export const duration = (maxMs: number): Field<Duration, number> => field({ kind: "duration", maxMs });
export const durationRange = (maxMs: number): Field<DurationRange, readonly [number, number]> => field({ kind: "durationRange", maxMs });
/** Whole milliseconds, which may be negative. */
export const offset = (maxMs: number): Field<Duration, number> => field({ kind: "offset", maxMs });

export function optional<Input, Value>(required: Field<Input, Value>, about: string): Field<Input, Value, "optional"> {
  return { ...required, presence: "optional", about };
}

export function withDefault<Input, Value>(
  required: Field<Input, Value>,
  value: NoInfer<Value>,
  about?: string,
): Field<Input, Value, "defaulted"> {
  return { ...required, presence: "defaulted", default: value, ...(about !== undefined && { about }) };
}

export const formerly = <Input, Value>(name: string, required: Field<Input, Value>): Field<Input, Value> => ({
  ...required,
  formerly: name,
});

const validators = field<Validators, readonly number[] | "all">({ kind: "validators" });
const messageKinds = field<MessageKind | readonly MessageKind[], readonly MessageKind[]>({ kind: "messageKinds" });

/** The fields of a fault of one validator. */
export const oneValidator = { validator: field<number>({ kind: "validator" }) };

/** The fields of a fault of the links from each of `from` to each of `to`. It becomes one action for each direction. */
export const links = { from: validators, to: validators, bothWays: withDefault(flag, false, "Also affects the opposite direction.") };

/** The fields of a link fault that can be limited to some kinds of messages. */
export const messages = { ...links, kinds: withDefault(messageKinds, [], "Affects only these kinds of messages. Default: all.") };

export const messageChance: Field<Chance, number> = { ...chance, about: "The probability for each message: 0.3 or 30%." };

/** The fields that a user may leave out, without those that all link faults share. */
export const ownOptionsOf = (fields: Fields): readonly (readonly [string, Fields[string]])[] =>
  Object.entries(fields).filter(([name, { presence }]) => presence !== "required" && !Object.hasOwn(messages, name));
