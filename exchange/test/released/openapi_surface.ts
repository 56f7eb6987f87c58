/** Reduces an OpenAPI document to what programs rely on, whatever its schemas are called, and finds what a later document breaks of it. */

import { type Listing, missingNames } from "../../../test/released/comparison.ts";

interface Schema extends Readonly<Partial<Record<(typeof BOUNDS)[number], number>>> {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
  readonly allOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly required?: readonly string[];
}

type Content = { readonly content?: Readonly<Record<string, { readonly schema?: Schema }>> };

interface Operation {
  readonly parameters?: readonly { readonly name: string; readonly in: string; readonly required?: boolean; readonly schema: Schema }[];
  readonly requestBody?: Content;
  readonly responses: Readonly<Record<string, Content>>;
}

export interface OpenApi {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: Readonly<Record<string, Schema>> };
}

const BOUNDS = ["minimum", "maximum", "minItems", "maxItems"] as const;
const isInput = (heading: string): boolean => heading.split(" ")[2] === "takes";

/** One heading for each parameter and field, such as "GET /v1/blocks takes query.from". The variants of a union share their headings. */
export function listRoutes({ paths, components }: OpenApi): Listing {
  const listing: Record<string, string[]> = {};
  const add = (heading: string, names: readonly string[]): void => {
    listing[heading] = [...new Set([...(listing[heading] ?? []), ...names])];
  };
  function walk(schema: Schema, path: string): void {
    const { $ref, type = [], anyOf = [], oneOf = [], allOf = [], items, properties = {}, additionalProperties, required = [] } = schema;
    const values = schema.enum ?? ("const" in schema ? [schema.const] : []);
    const bounds = BOUNDS.filter((name) => isInput(path) && name in schema).map((name) => `${name}=${schema[name]}`);
    add(path, [...[type].flat().map((name) => `type=${name}`), ...values.map((value) => `value=${value}`), ...bounds]);
    if ($ref !== undefined) walk(components.schemas[$ref.replace("#/components/schemas/", "")] as Schema, path);
    for (const each of [...anyOf, ...oneOf, ...allOf]) walk(each, path);
    if (items !== undefined) walk(items, `${path}[]`);
    if (typeof additionalProperties === "object") walk(additionalProperties, `${path}.*`);
    for (const [name, field] of Object.entries(properties)) walk(field, `${path}.${name}`);
    for (const name of required) add(`${path}.${name}`, ["required"]);
  }
  const walkContent = ({ content = {} }: Content, path: string): void => {
    add(path, []);
    for (const [type, { schema = {} }] of Object.entries(content)) walk(schema, `${path}.${type}`);
  };
  for (const [path, methods] of Object.entries(paths)) {
    for (const [method, { parameters = [], requestBody = {}, responses }] of Object.entries(methods)) {
      const route = `${method.toUpperCase()} ${path}`;
      for (const { name, in: where, required, schema } of parameters) {
        add(`${route} takes ${where}`, []);
        add(`${route} takes ${where}.${name}`, required === true ? ["required"] : []);
        walk(schema, `${route} takes ${where}.${name}`);
      }
      add(`${route} takes query`, []);
      walkContent(requestBody, `${route} takes body`);
      for (const [status, response] of Object.entries(responses)) walkContent(response, `${route} gives ${status}`);
    }
  }
  return listing;
}

const isBound = (name: string): boolean => /^(min|max)/.test(name);
const boundOf = (names: readonly string[], kind: string): number[] =>
  names.filter((name) => name.startsWith(`${kind}=`)).map((name) => Number(name.slice(kind.length + 1)));

/** A request may not need more or allow less than it did. A field of a response may not become optional or get another type. */
export function brokenRoutes(recorded: Listing, present: Listing): string[] {
  const kept = Object.entries(recorded).map(([heading, names]) => [
    heading,
    isInput(heading) ? names.filter((name) => name !== "required" && !isBound(name)) : names,
  ]);
  const added = Object.entries(present).flatMap(([heading, names]) => {
    const before = recorded[heading];
    const breaks = (name: string): boolean => {
      if (!isInput(heading)) return before !== undefined && name.startsWith("type=");
      if (name === "required") return heading.replace(/\.[^.]*$/, "") in recorded;
      if (before === undefined || !isBound(name)) return false;
      const [kind = "", bound] = name.split("=");
      return !boundOf(before, kind).some((old) => (kind.startsWith("min") ? Number(bound) <= old : Number(bound) >= old));
    };
    return names.filter((name) => !before?.includes(name) && breaks(name)).map((name) => `${heading}: new ${name}`);
  });
  return [...missingNames(Object.fromEntries(kept), present), ...added];
}
