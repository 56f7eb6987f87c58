/** Flattens a JSON Schema into one row for each field. */

import { code } from "./markdown.ts";

export interface JsonSchemaNode {
  readonly type?: string | readonly string[];
  readonly description?: string;
  readonly properties?: Readonly<Record<string, JsonSchemaNode>>;
  readonly required?: readonly string[];
  readonly items?: JsonSchemaNode;
  readonly anyOf?: readonly JsonSchemaNode[];
  readonly oneOf?: readonly JsonSchemaNode[];
  readonly enum?: readonly unknown[];
  readonly const?: unknown;
  readonly default?: unknown;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly pattern?: string;
  readonly $ref?: string;
}

export interface Field {
  /** As in `peers[].addresses`. */
  readonly path: string;
  readonly schema: JsonSchemaNode;
  readonly isRequired: boolean;
}

/** A larger bound only reflects the width of an integer. */
const MAXIMUM_SHOWN = 2 ** 32 - 2;

const alternativesOf = ({ anyOf, oneOf }: JsonSchemaNode): readonly JsonSchemaNode[] | undefined => anyOf ?? oneOf;

/** Depth first. The fields of alternatives are merged, and a field is required only if every object among them requires it. */
export function fieldsOf(schema: JsonSchemaNode, prefix = ""): Field[] {
  const alternatives = alternativesOf(schema);
  if (alternatives !== undefined) return merged(alternatives.map((each) => fieldsOf(each, prefix)).filter((fields) => fields.length > 0));
  if (schema.items !== undefined) return fieldsOf(schema.items, `${prefix}[]`);
  return Object.entries(schema.properties ?? {}).flatMap(([name, each]) => {
    const path = prefix === "" ? name : `${prefix}.${name}`;
    return [{ path, schema: each, isRequired: schema.required?.includes(name) === true }, ...fieldsOf(each, path)];
  });
}

function merged(alternatives: readonly (readonly Field[])[]): Field[] {
  return [...Map.groupBy(alternatives.flat(), ({ path }) => path)].map(([path, fields]) => {
    const descriptions = new Set(fields.flatMap(({ schema }) => schema.description ?? []));
    const schema = { anyOf: fields.map((field) => field.schema), description: [...descriptions].join("; ") };
    const isRequired = fields.length === alternatives.length && fields.every((field) => field.isRequired);
    return fields.length === 1 ? { ...(fields[0] as Field), isRequired } : { path, schema, isRequired };
  });
}

/** The type in words. A named schema links to the heading of its name. */
export function typeOf(schema: JsonSchemaNode): string {
  const { type, items, pattern = "", $ref } = schema;
  const alternatives = alternativesOf(schema);
  const name = $ref?.split("/").at(-1);
  if (name !== undefined) return `[${name}](#${name.toLowerCase()})`;
  if (alternatives !== undefined) return [...new Set(alternatives.map(typeOf))].join(" or ");
  if (schema.const !== undefined || schema.enum !== undefined) return (schema.enum ?? [schema.const]).map(literalOf).join(" or ");
  if (type === "array") return items === undefined ? "list" : `list of ${typeOf(items)}`;
  if (type === "integer" || type === "number") return type + rangeOf(schema);
  if (/^\^\(0\|\[1-9\][^.]*\)\$$/.test(pattern)) return "amount";
  if (/^\^\(*(\?:)?\[0-9a-f\]/.test(pattern)) return "hex";
  return [type ?? "any"].flat().join(" or ");
}

function rangeOf({ minimum = 0, maximum = Number.POSITIVE_INFINITY }: JsonSchemaNode): string {
  if (maximum <= MAXIMUM_SHOWN) return `, ${minimum} to ${maximum}`;
  return minimum > 0 ? `, ${minimum} or more` : "";
}

export const literalOf = (value: unknown): string =>
  code(JSON.stringify(value, (_, each: unknown) => (typeof each === "bigint" ? String(each) : each)));
