/** Recorded calls as JSON, with all that a handler can tell apart: bigints, bytes, undefined, errors, and the functions and getters of its
 *  context. */

/** A string, boolean, null or finite number stands for itself. */
export type Packed =
  | string
  | boolean
  | number
  | null
  | readonly ["undefined" | "function" | "getter"]
  | readonly ["bigint" | "number", string]
  | readonly ["bytes", readonly number[]]
  | readonly ["error", name: string, message: string, code: Packed]
  | readonly ["list", readonly Packed[]]
  | readonly ["object", readonly (readonly [string, Packed])[]];

export function pack(value: unknown): Packed {
  if (value === undefined) return ["undefined"];
  if (typeof value === "function") return ["function"];
  if (typeof value === "bigint") return ["bigint", String(value)];
  if (typeof value === "number" && !Number.isFinite(value)) return ["number", String(value)];
  if (typeof value !== "object" || value === null) return value as Packed;
  if (value instanceof Uint8Array) return ["bytes", [...value]];
  if (value instanceof Error) return ["error", value.name, value.message, pack((value as { readonly code?: unknown }).code)];
  if (Array.isArray(value)) return ["list", value.map(pack)];
  const properties = Object.entries(Object.getOwnPropertyDescriptors(value));
  return ["object", properties.map(([name, property]) => [name, property.get === undefined ? pack(property.value) : GETTER])];
}

/** Functions and getters come back empty: a replay answers for them. */
export function unpack(packed: Packed): unknown {
  if (typeof packed !== "object" || packed === null) return packed;
  switch (packed[0]) {
    case "undefined":
    case "getter":
      return undefined;
    case "function":
      return () => undefined;
    case "bigint":
      return BigInt(packed[1]);
    case "number":
      return Number(packed[1]);
    case "bytes":
      return Uint8Array.from(packed[1]);
    case "error":
      return Object.assign(new (ERRORS.get(packed[1]) ?? Error)(packed[2]), { name: packed[1], code: unpack(packed[3]) });
    case "list":
      return packed[1].map(unpack);
    case "object":
      return Object.defineProperties({}, Object.fromEntries(packed[1].map(([name, value]) => [name, propertyOf(value)])));
  }
}

const GETTER: Packed = ["getter"];
const ERRORS = new Map([TypeError, RangeError].map((type) => [type.name, type]));

const propertyOf = (packed: Packed): PropertyDescriptor =>
  Array.isArray(packed) && packed[0] === "getter"
    ? { get: () => undefined, enumerable: true }
    : { value: unpack(packed), enumerable: true, writable: true, configurable: true };
