/** The checks that are not tests: format and lint, promises, tidy, types on both compilers.
 *  Each is a tool run as its own process by the runtime that runs the gate. */

import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { OWN_RUNTIME, PROJECT_ROOT, type Runtime, scriptArgs } from "../../command/runtimes.ts";
import { CANARY } from "../../simulator/mutants/canary.ts";
import { GATE_ENVIRONMENT } from "./environment.ts";
import { findNpm } from "./npm.ts";
import { type ProcessResult, runProcess } from "./processes.ts";

export type CheckGroup = "lint" | "tidy" | "types" | "simulate" | "package";

export interface Check {
  readonly name: string;
  readonly group: CheckGroup;
  readonly command: string;
  readonly args: readonly string[];
}

export interface CheckResult {
  readonly check: Check;
  readonly process: ProcessResult;
}

/** Folders whose promises typescript-eslint watches. */
const ADAPTER_FOLDERS = ["storage", "p2p", "command", "node", "client", "simulator", "testnet", "scripts", "web"];
const CHECK_DEADLINE_MS = 480_000;
/** One about messages, one about connections, one about processes, one about a changing validator set; together about a minute. */
const DRILLS = ["halves", "broken_connections", "one_key_twice", "members_partition"];

/** All checks, in the order in which they are started. Without Deno its compiler's check is left out. */
export function listChecks(deno: Runtime | undefined): Check[] {
  const tool = (name: string, group: CheckGroup, script: string, ...args: readonly string[]): Check => ({
    name,
    group,
    command: process.execPath,
    args: scriptArgs(OWN_RUNTIME, script, args),
  });
  const tsc = "node_modules/typescript/bin/tsc";
  const checks = [
    tool("biome check", "lint", "node_modules/@biomejs/biome/bin/biome", "check", "--error-on-warnings", "."),
    tool("eslint", "lint", "node_modules/eslint/bin/eslint.js", "--max-warnings", "0", ...ADAPTER_FOLDERS.filter(isInProject)),
    tool("tidy", "tidy", "scripts/tidy.ts"),
    tool("tsc", "types", tsc, "-p", "."),
    ...simulations(tool),
    ...packageCheck(tool),
    ...nestedProjects().map((folder) => tool(`tsc ${folder}`, "types", tsc, "-p", folder)),
  ];
  if (deno !== undefined) {
    const command = deno.executable;
    checks.push({ name: "deno check", group: "types", command, args: ["check", "--quiet", ...sourceFolders()] });
    checks.push({ name: "the client for JSR", group: "package", command, args: ["publish", "--dry-run", "--allow-dirty", "--quiet"] });
  }
  return checks;
}

type MakeCheck = (name: string, group: CheckGroup, script: string, ...args: readonly string[]) => Check;

/** Bounded parts of the long sweeps, which are commands of their own: seeds, the exhaustive small Twins, drills, and one planted bug that must be
 *  caught. */
function simulations(tool: MakeCheck): Check[] {
  return [
    tool("simulate 300 seeds", "simulate", "scripts/simulate.ts", "--seeds", "300"),
    tool("simulate 10 seeds whose validator sets change", "simulate", "scripts/simulate.ts", "--epochs", "--seeds", "10"),
    tool("simulate 4 seeds with real signatures and sealing", "simulate", "scripts/simulate.ts", "--seeds", "5..8", "--bls"),
    tool("twins, exhaustive and small", "simulate", "scripts/twins.ts", "--rounds", "2", "--phases", "1", "--exhaustive"),
    tool("chaos, four drills on real processes", "simulate", "scripts/chaos.ts", ...DRILLS.flatMap((name) => ["--scenario", name])),
    tool("mutants, the canary", "simulate", "scripts/mutants.ts", "--only", CANARY),
  ];
}

/** Npm makes and installs the package; with Deno alone there is none. */
function packageCheck(tool: MakeCheck): Check[] {
  return findNpm() === undefined ? [] : [tool("the package, installed and run", "package", "scripts/package.ts", "--check")];
}

export async function runCheck(check: Check): Promise<CheckResult> {
  const { command, args } = check;
  return { check, process: await runProcess({ command, args, cwd: PROJECT_ROOT, env: GATE_ENVIRONMENT, deadlineMs: CHECK_DEADLINE_MS }) };
}

function isInProject(folder: string): boolean {
  return existsSync(join(PROJECT_ROOT, folder));
}

/** Types are checked in sources only: tests need none. */
function sourceFolders(): string[] {
  const folders = readdirSync(PROJECT_ROOT, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return folders.map(({ name }) => name).filter((name) => name !== "test" && existsSync(join(PROJECT_ROOT, name, "README.md")));
}

/** Pure folders: each has a project of its own, without the types of any runtime. */
function nestedProjects(): string[] {
  const folders = readdirSync(PROJECT_ROOT, { withFileTypes: true }).filter(
    (entry) => entry.isDirectory() && entry.name !== "node_modules",
  );
  return folders.map((entry) => entry.name).filter((name) => existsSync(join(PROJECT_ROOT, name, "tsconfig.json")));
}
