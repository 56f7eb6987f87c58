/** The JSON Schema of scenario files, for editors. It is derived from the reader's declaration, and `scenario.schema.json` is its
 *  checked-in copy. It describes each value by itself; only the reader compares values and checks the range of a duration with a unit. */

import * as z from "zod";
import { layOutJson } from "../../node/config/json_layout.ts";
import { SCHEMA_WITHOUT_FILES } from "./schema.ts";

export function scenarioJsonSchema(): string {
  const schema = z.toJSONSchema(SCHEMA_WITHOUT_FILES, {
    io: "input",
    target: "draft-7",
    override({ zodSchema, jsonSchema }) {
      // zod takes every preprocessed field for optional, so ask the field itself.
      if (!(zodSchema instanceof z.ZodObject)) return;
      const required = Object.keys(zodSchema.shape).filter((key) => !z.object({ [key]: zodSchema.shape[key] }).safeParse({}).success);
      if (required.length > 0) jsonSchema.required = required;
    },
  });
  const file = JSON.parse(JSON.stringify({ title: "Sealstone scenario", ...schema }, forEditors)) as FileSchema;
  // A further cluster has the keys of the top level, so it refers to them.
  const ofCluster = file.properties.clusters.items.properties;
  for (const key of Object.keys(ofCluster)) ofCluster[key] = { $ref: `#/properties/${key}` };
  return `${layOutJson(file)}\n`;
}

interface FileSchema {
  readonly properties: { readonly clusters: { readonly items: { readonly properties: Record<string, unknown> } } };
}

/** Editors complete the values of an `enum`, so it keeps only the suggested spelling of each name. A pattern accepts the others. */
function forEditors(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || !("suggested" in value)) return value;
  const { suggested, enum: all, ...rest } = value as { readonly suggested: readonly string[]; readonly enum: readonly string[] };
  const others = all.filter((name) => !suggested.includes(name));
  return others.length === 0 ? { ...rest, enum: all } : { ...rest, anyOf: [{ enum: suggested }, { pattern: `^(${others.join("|")})$` }] };
}
