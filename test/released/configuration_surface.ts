/** What is made of the files that users write: configurations, genesis templates, genesis files and scenarios. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { readScenarioFile } from "../../chaos/scenario/read_file.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { venueTemplateSchema } from "../../exchange/venue_file/template_markets.ts";
import { configSchema, readConfig } from "../../node/config/config.ts";
import { genesisSchema, genesisToJson, readGenesis } from "../../node/config/genesis_file.ts";
import { runCommandLine } from "../../node/operator/command_line.ts";
import { parseTwinsScenario } from "../../simulator/twins/scenario.ts";
import { said } from "../support/local_nodes.ts";
import { MODULES } from "../support/modules.ts";
import type { Listing } from "./comparison.ts";

const readJson = (file: string): unknown => JSON.parse(readFileSync(file, "utf8"));

/** By the folder in which such files lie. */
const READERS = {
  configurations: (file: string) => readConfig(file),
  async templates(file: string, directory: string) {
    const out = join(directory, "made.json");
    const validators = [0, 1, 2, 3].map((index) => join(directory, `validator${index}.json`));
    // UP17: the revision that the template's release gave it.
    const revision = /"name": ?"revision"/.test(readFileSync(file, "utf8")) ? "1" : "0";
    const { code, text } = await said(() =>
      runCommandLine(["genesis", "--out", out, "--name", "n", "--template", file, "--revision", revision, ...validators], {
        modules: MODULES,
      }),
    );
    return code === 0 ? { chainId: chainIdOf(await readGenesis(out)), genesis: readJson(out) } : text;
  },
  async genesis(file: string) {
    const genesis = await readGenesis(file);
    return { chainId: chainIdOf(genesis), genesis: genesisToJson(genesis) };
  },
  scenarios: readScenarioFile,
  twins: (file: string) => parseTwinsScenario(readJson(file)),
} as const;

export type Kind = keyof typeof READERS;
export const KINDS = Object.keys(READERS) as Kind[];

/** By the name of each file, as JSON in which paths begin with DIRECTORY. */
export async function readExamples(directory: string, kind: Kind): Promise<Record<string, unknown>> {
  const results: Record<string, unknown> = {};
  for (const name of readdirSync(join(directory, kind)).sort()) results[name] = await READERS[kind](join(directory, kind, name), directory);
  const text = JSON.stringify(results, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
  return JSON.parse(text.replaceAll(directory, "DIRECTORY"));
}

/** The keys and the values of enumerations that each kind of file may have, under headings such as "configuration.rpc". */
export function listKeys(): Listing {
  const ofZod = (schema: z.ZodType) => z.toJSONSchema(schema, { io: "input", unrepresentable: "any" });
  const roots = {
    configuration: ofZod(configSchema),
    template: ofZod(venueTemplateSchema),
    genesis: ofZod(genesisSchema),
    scenario: readJson(join(import.meta.dirname, "..", "..", "chaos", "scenario", "scenario.schema.json")),
  };
  const listing: Record<string, string[]> = {};
  function walk(root, schema, path: string): void {
    const { $ref, anyOf = [], oneOf = [], allOf = [], items, properties = {} } = schema;
    const names = [...Object.keys(properties), ...(schema.enum ?? ("const" in schema ? [schema.const] : [])).map((value) => `=${value}`)];
    if (names.length > 0) listing[path] = [...new Set([...(listing[path] ?? []), ...names])];
    const referred = $ref?.split("/").reduce((within, key) => (key === "#" ? root : within[key]), root);
    for (const each of [referred ?? [], anyOf, oneOf, allOf, items ?? []].flat()) walk(root, each, path);
    for (const [name, field] of Object.entries(properties)) walk(root, field, `${path}.${name}`);
  }
  for (const [name, root] of Object.entries(roots)) walk(root, root, name);
  return listing;
}
