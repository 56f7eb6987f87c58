/** What is made of the files that users write: configurations, genesis templates, genesis files and scenarios. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { chainIdOf } from "../../crypto/hashes.ts";
import { readConfig } from "../../node/config/config.ts";
import { genesisToJson, readGenesis } from "../../node/config/genesis_file.ts";
import { runCommandLine } from "../../node/operator/command_line.ts";
import { readScenarioFile } from "../../simulator/scenario/read_file.ts";
import { parseTwinsScenario } from "../../simulator/twins/scenario.ts";
import { MODULES } from "../support/modules.ts";
import { said } from "./local_nodes.ts";

const readJson = (file: string): unknown => JSON.parse(readFileSync(file, "utf8"));

/** By the folder in which such files lie. */
const READERS = {
  configurations: (file: string) => readConfig(file),
  async templates(file: string, directory: string) {
    const out = join(directory, "made.json");
    const validators = [0, 1, 2, 3].map((index) => join(directory, `validator${index}.json`));
    const { code, text } = await said(() =>
      runCommandLine(["genesis", "--out", out, "--name", "n", "--template", file, ...validators], { modules: MODULES }),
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
