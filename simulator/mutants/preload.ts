/** Plants the bug that SEALSTONE_MUTANT names into any command, and into the validators and other scripts that it starts:
 *  `SEALSTONE_MUTANT=NAME node --import ./simulator/mutants/preload.ts scripts/simulate.ts --seed 7` (Deno: `deno run -A --preload …`).
 *  It announces the bug on stderr. A command in which the bug was never in force exits with code 2, and not with 0 (PB6). */

import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import process from "node:process";
import { isMainThread } from "node:worker_threads";
import { OWN_RUNTIME, preloadInScripts } from "../../command/runtimes.ts";
import { LOADED_VARIABLE, MUTANT_VARIABLE } from "../mutant_variable.ts";
import { applyMutant } from "./apply.ts";
import { filesOf, type Mutant } from "./mutant.ts";
import { findMutant } from "./table.ts";

const ENVIRONMENT_EXIT_CODE = 2;

function refuse(message: string): never {
  process.stderr.write(`mutants: ${message}\n`);
  process.exit(ENVIRONMENT_EXIT_CODE);
}

function plant(name: string | undefined): void {
  const mutant = name === undefined ? undefined : findMutant(name);
  if (mutant === undefined) return refuse(`${MUTANT_VARIABLE}=${name ?? ""} names no planted bug; npm run mutants -- --list shows them`);
  const inherited = process.env[LOADED_VARIABLE];
  const list = inherited ?? createList();
  try {
    // A process may outlive the command that started it, and so the list.
    applyMutant(mutant, (file) => (existsSync(list) ? appendFileSync(list, `${file}\n`) : undefined));
  } catch (error) {
    if (inherited === undefined) rmSync(dirname(list), { recursive: true });
    refuse(error instanceof Error ? error.message : String(error));
  }
  // A prebuild has the files' original text.
  const env = { [MUTANT_VARIABLE]: mutant.name, [LOADED_VARIABLE]: list, SEALSTONE_SOURCES: "1" };
  Object.assign(process.env, env);
  preloadInScripts(import.meta.url, env);
  // Node plants the bug in each worker thread too. Deno does not, so its nodes keep ledger, history and admission on the main thread.
  if (OWN_RUNTIME === "deno" && inherited !== undefined) process.env.SEALSTONE_CORES = "1";
  if (!isMainThread || inherited !== undefined) return;
  process.stderr.write(`mutants: ${mutant.name} is planted (${mutant.rule}): ${mutant.what}\n`);
  process.on("exit", (code) => conclude(mutant, list, code));
}

function createList(): string {
  const list = join(mkdtempSync(join(tmpdir(), "sealstone-mutant-")), "loaded");
  writeFileSync(list, "");
  return list;
}

function conclude(mutant: Mutant, list: string, code: number): void {
  const loaded = readFileSync(list, "utf8").split("\n");
  rmSync(dirname(list), { recursive: true, force: true });
  const missing = filesOf(mutant).filter((file) => !loaded.includes(file));
  for (const file of missing) process.stderr.write(`mutants: ${file} was never loaded, so ${mutant.name} had no effect\n`);
  if (missing.length > 0 && code === 0) process.exitCode = ENVIRONMENT_EXIT_CODE;
}

plant(process.env[MUTANT_VARIABLE]);
