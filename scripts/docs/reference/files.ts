/** The pages about the files that operators write: a node's configuration, and the genesis with its template. */

import * as z from "zod";
import { configSchema } from "../../../node/config/config.ts";
import { genesisSchema } from "../../../node/config/genesis_file.ts";
import { type Field, fieldsOf, type JsonSchemaNode, literalOf, typeOf } from "./json_schema.ts";
import { code, pageOf, prose, requireDescriptions, sentence, table } from "./markdown.ts";

const CONFIGURATION = `A validator, full node or builder reads one JSON file, given with \`--config\`. Unknown keys are errors. Paths are
  relative to the file, or begin with \`~/\`. The file holds no secrets. \`sealstone validator --config FILE --check\` validates it without
  starting the node. [Set up a network](../operate/network.md) shows a complete one.`;
const GENESIS = `The genesis is the JSON file from which all nodes of a chain start. Its hash is the chain id, so it cannot change later.
  \`sealstone genesis\` makes it from a template and the validators' public keys. [Genesis](genesis-template.md) shows how to write a
  template.`;
const GENESIS_VALUES = `The defaults below are those of a template. A genesis file states its values, so that a later release reads the
  same chain from it. An amount is a decimal string or an integer, in the smallest unit of its asset. Accounts and keys are lower-case hex.
  Names that end in \`Ms\` are milliseconds.`;

/** The smallest template in which every optional part has its defaults. */
const TEMPLATE = { markets: { venue: "0".repeat(64) }, members: {} };

export const fieldsOfFile = (schema: z.ZodType): Field[] =>
  fieldsOf(z.toJSONSchema(schema, { io: "input", unrepresentable: "any" }) as JsonSchemaNode);

export function configurationPage(): string {
  const inGenesis = new Set(fieldsOfFile(genesisSchema).map(({ path }) => path));
  const fields = fieldsOfFile(configSchema).filter(({ path }) => !(path.includes(".") && inGenesis.has(path)));
  const defaultOf = ({ schema, isRequired }: Field): string => {
    if (schema.default !== undefined && schema.properties === undefined) return literalOf(schema.default);
    return isRequired ? "required" : "";
  };
  const noteOf = (key: string): string =>
    inGenesis.has(key) ? `It also takes the keys of [${code(key)} in the genesis](genesis.md#${key.toLowerCase()}).` : "";
  return pageOf("Configuration", "node/config/config.ts", [prose(CONFIGURATION), ...sectionsOf(fields, { defaultOf, noteOf })]);
}

export function genesisPage(templateSchema: z.ZodType): string {
  const ofTemplate = new Map(fieldsOfFile(templateSchema).map((field) => [field.path, field]));
  const ofGenesis = new Map(fieldsOfFile(genesisSchema).map((field) => [field.path, field]));
  const fields = [...new Map([...ofGenesis, ...ofTemplate]).values()].map((field) => combined(field, ofGenesis.get(field.path)));
  const defaults: unknown = templateSchema.parse(TEMPLATE);
  const defaultOf = ({ path }: Field): string => {
    const inTemplate = ofTemplate.get(path);
    if (inTemplate === undefined) return path.includes(".") ? "" : "not in a template";
    if (inTemplate.isRequired) return "required";
    const value = path.split(".").reduce((parent, key) => (parent as Readonly<Record<string, unknown>> | undefined)?.[key], defaults);
    if (Array.isArray(value) && value.length > 0) return value.map((item) => code(`(${Object.values(item).join(", ")})`)).join(" ");
    return value === undefined || inTemplate.schema.properties !== undefined ? "" : literalOf(value);
  };
  const noteOf = (key: string): string => {
    if (!ofTemplate.has(key)) return "A template does not have it.";
    const item = ofTemplate.get(key)?.schema.items?.description;
    return item === undefined ? "" : `An entry of a template: ${item}`;
  };
  const parts = [prose(GENESIS), prose(GENESIS_VALUES), ...sectionsOf(fields, { defaultOf, noteOf })];
  return pageOf("Genesis file", "node/config/genesis_file.ts and genesis_template.ts", parts);
}

/** The key as people write it, in a template, and how it differs in a genesis. */
function combined(field: Field, inGenesis: Field | undefined): Field {
  const [own, other] = [field.schema.description, inGenesis?.schema.description];
  const differs = own !== undefined && other !== undefined && own !== other;
  const description = differs ? `${own} In a genesis: ${other}` : (own ?? other ?? "");
  return { ...field, schema: { ...field.schema, description } };
}

/** One table of the plain keys, then a section for each key that has keys of its own. */
export function sectionsOf(
  fields: readonly Field[],
  { defaultOf, noteOf }: { readonly defaultOf: (field: Field) => string; readonly noteOf: (key: string) => string },
): string[] {
  requireDescriptions(
    "keys",
    fields.map(({ path, schema }) => [path, schema.description]),
  );
  const tableOf = (rows: readonly Field[], prefix = ""): string =>
    table(
      ["Key", "Type", "Default", "Description"],
      rows.map((field) => {
        const key = field.path.slice(prefix.length).replace(/^(\[\])?\./, "");
        return [code(key), typeOf(field.schema), defaultOf(field), sentence(field.schema.description ?? "")];
      }),
    );
  const groups = [...Map.groupBy(fields, ({ path }) => path.split(/[.[]/)[0] ?? "")];
  const plain = groups.flatMap(([, group]) => (group.length === 1 ? group : []));
  const nested = groups.flatMap(([key, [own, ...inner]]) => {
    if (own === undefined || inner.length === 0) return [];
    const kind = own.schema.type === "array" ? "It is a list of objects." : "";
    const need = defaultOf(own) === "required" ? "It is required." : "";
    return [`## ${key}`, prose([sentence(own.schema.description ?? ""), kind, need, noteOf(key)].join(" ")), tableOf(inner, key)];
  });
  return ["## Top-level keys", tableOf(plain), ...nested];
}
