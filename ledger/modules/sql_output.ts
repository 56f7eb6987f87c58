/** Fits the values of SQL rows to a declared output or reply. SQL has one type for integers and booleans, and NULL for a missing value. */

import type { Named, QueryDeclaration, Values } from "../../types/modules/declaration.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { type Shape, t } from "../../types/schema/index.ts";

/** The handlers themselves are wrapped, since a client that proves a query runs them too (PQ1). */
export function withFittedOutputs(respond: Named<(input: never, context: never) => unknown>, queries: Named<QueryDeclaration>): object {
  const entries = Object.entries(respond).map(([name, handler]) => [
    name,
    (input: never, context: never) => fittedOutput(queries[name]?.output, handler(input, context)),
  ]);
  return Object.fromEntries(entries);
}

/** A schema may be of another copy of the package, so this reads its JSON Schema. What does not fit stays, for the caller's check. */
export function fittedOutput<Output>(shape: Shape | undefined, output: Output): Output {
  if (shape === undefined || !isRecord(output)) return output;
  if (!jsonSchemas.has(shape)) jsonSchemas.set(shape, t.object(shape).jsonSchema);
  return fitted(jsonSchemas.get(shape), output) as Output;
}

const jsonSchemas = new WeakMap<Shape, unknown>();
const AMOUNT_PATTERN = t.u128.jsonSchema.pattern;

function fitted(schema: unknown, value: unknown): unknown {
  if (!isRecord(schema) || value === null) return value;
  const { type, pattern, items, properties, required, anyOf } = schema;
  if (isNullable(schema)) return fitted((anyOf as readonly unknown[])[0], value);
  if (type === "boolean" && (value === 0 || value === 1)) return value === 1;
  if (type === "string" && pattern === AMOUNT_PATTERN && Number.isSafeInteger(value)) return BigInt(value as number);
  if (Array.isArray(value)) return value.map((each) => fitted(items, each));
  if (!isRecord(properties) || !isRecord(value) || !Array.isArray(required)) return value;
  const isMissing = (name: string): boolean => value[name] === null && !required.includes(name) && !isNullable(properties[name]);
  const kept = Object.keys(value).filter((name) => !isMissing(name));
  return Object.fromEntries(kept.map((name) => [name, fitted(properties[name], value[name])])) as Values;
}

const isNullable = (schema: unknown): boolean => isRecord(schema) && Array.isArray(schema.anyOf) && schema.anyOf[1]?.type === "null";
