/** The JSON Schema of venue files, for editors. It is derived from the reader's declaration, and `venue.schema.json` is its checked-in
 *  copy. It describes each value by itself; only the reader compares values. */

import * as z from "zod";
import { layOutJson } from "../../node/config/json_layout.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { fileSchemaOf, knownModulesOf } from "./file_schema.ts";
import type { VenueModuleEntry } from "./venue.ts";

export async function venueJsonSchema(entries: readonly VenueModuleEntry[]): Promise<string> {
  const schema = z.toJSONSchema(fileSchemaOf(await knownModulesOf(entries)), { io: "input", target: "draft-7" });
  return `${layOutJson(JSON.parse(JSON.stringify({ title: "Sealstone venue", ...schema }, forEditors)))}\n`;
}

/** A key without a value stands for an empty object, and `orText` marks an object that has a short form. */
function forEditors(_key: string, value: unknown): unknown {
  if (!isRecord(value) || value.type !== "object") return value;
  const { orText, ...rest } = value;
  return { ...rest, type: ["object", orText === true ? "string" : "null"] };
}
