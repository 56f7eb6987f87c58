/** `t`: the types from which operations, tables, events and RPC routes are declared. */

export type { InferShape, ObjectSchema, Shape } from "./composites.ts";
export { type Field, type FieldKind, fieldOfKind } from "./fields.ts";
export { type Infer, type JsonSchema, Mismatch, type Scalar, type Schema } from "./schema.ts";
export { select } from "./select.ts";
/** The field types from which tables, operations and events are declared. */
export * as t from "./t.ts";
