/** The page about the keys of a venue file, from its JSON Schema. */

import { sectionsOf } from "../../../../scripts/docs/reference/files.ts";
import { type Field, fieldsOf, type JsonSchemaNode } from "../../../../scripts/docs/reference/json_schema.ts";
import { code, pageOf, prose } from "../../../../scripts/docs/reference/markdown.ts";

interface Node extends JsonSchemaNode {
  readonly title?: string;
  readonly not?: unknown;
  readonly additionalProperties?: Node | boolean;
  readonly properties?: Readonly<Record<string, Node>>;
  readonly items?: Node;
}

const INTRODUCTION = `These are the keys of \`venue.yaml\`, which [The venue file](../venue/venue-file.md) explains. A \`*\` stands for a symbol,
  a pair or a name of your choice. [Changing a venue](venue-changes.md) says how each changes later.`;

export function venuePage(schemaText: string): string {
  const { properties: { modules, ...sections } = {} } = JSON.parse(schemaText) as Node;
  const byName = Object.entries(modules?.properties ?? {}).flatMap(([name, { not, properties = {} }]) => {
    const description = `Its parameters: ${Object.keys(properties).map(code).join(", ") || "none"}.`;
    return not === undefined ? [[name, { type: "object", description }] as const] : [];
  });
  const fields = fieldsOf(forReaders({ properties: { ...sections, modules: { ...modules, properties: Object.fromEntries(byName) } } }));
  const defaultOf = ({ schema: { default: value }, isRequired }: Field): string =>
    isRequired ? "required" : value === undefined || typeof value === "object" ? "" : code(`${value}`);
  const rows = fields.filter(({ path }) => !path.endsWith(".*"));
  return pageOf("Venue file", "exchange/venue_file/ and each module's commands/venue_section.ts", [
    prose(INTRODUCTION),
    ...sectionsOf(rows, { defaultOf, noteOf: () => "" }),
  ]);
}

/** The paths of the fields that have no fields of their own, those of modules included. */
export function leafFieldsOf(schemaText: string): readonly string[] {
  const fields = fieldsOf(forReaders(JSON.parse(schemaText) as Node)).filter(({ schema }) => (schema as Node).not === undefined);
  const paths = [...new Set(fields.map(({ path }) => path.replace(/\.\*$/, "")))];
  return paths.filter((path) => !paths.some((other) => other.startsWith(`${path}.`) || other.startsWith(`${path}[]`)));
}

/** Shows the keys that a user chooses as `*`, and a value's kind in place of its JSON types. */
function forReaders(node: Node): JsonSchemaNode {
  const { title, type, items, additionalProperties: each } = node;
  const properties = Object.entries(node.properties ?? (typeof each === "object" ? { "*": each } : {}));
  return {
    ...node,
    type: title?.replace(/^an? /, "") ?? [type ?? []].flat()[0] ?? "object",
    ...(items && { items: forReaders(items) }),
    ...(properties.length > 0 && { properties: Object.fromEntries(properties.map(([key, value]) => [key, forReaders(value)])) }),
  };
}
