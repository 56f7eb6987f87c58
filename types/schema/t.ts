/** The members of `t`. It is a module namespace and not an object, so that a bundler drops the members that a program does not use. */

// Values that exist in JSON only.
export { either, json, list, nullable, object, optional, record, union } from "./composites.ts";
// Fields, which also have a binary encoding of a fixed size.
export { account, bool, bytes, enumeration as enum, hash, indexed, text, trailingBytes, u8, u16, u32, u64, u128 } from "./fields.ts";
export { hex, id, integer, literal, matching, number, signedAmount, string } from "./scalars.ts";
