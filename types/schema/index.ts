/** `t`: the types from which operations, tables, events and RPC routes are declared. */

import { json, list, nullable, object, optional, record, union } from "./composites.ts";
import { account, bool, bytes, enumeration, hash, indexed, text, u8, u16, u32, u64, u128 } from "./fields.ts";
import { hex, id, integer, literal, number, signedAmount, string } from "./scalars.ts";

export type { InferShape, ObjectSchema, Optional, Shape } from "./composites.ts";
export { type Field, type FieldKind, fieldOfKind } from "./fields.ts";
export { type Infer, type JsonSchema, Mismatch, type Scalar, type Schema } from "./schema.ts";

export const t = {
  // Fields, which have a binary encoding of a fixed size.
  bool,
  u8,
  u16,
  u32,
  u64,
  u128,
  account,
  hash,
  text,
  bytes,
  enum: enumeration,
  indexed,
  // Values that exist in JSON only.
  integer,
  number,
  signedAmount,
  id,
  hex,
  string,
  literal,
  json,
  object,
  list,
  record,
  optional,
  nullable,
  union,
} as const;
