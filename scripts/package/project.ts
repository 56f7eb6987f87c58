/** An empty project, into which the package check installs a package as its users do. */

import { execFile } from "node:child_process";
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import { findNpm } from "../../command/npm.ts";
import { PEERS_VARIABLE } from "../../command/peers.ts";
import { findRuntime } from "../../command/runtimes.ts";
import { assert } from "../../types/assert.ts";

/** Ends a step that hangs. On a busy machine the installation takes minutes. */
export const DEADLINE_MS = 900_000;

export interface Project {
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;
  /** Resolves to the standard output. A failure has all that the program printed. */
  run(program: string, args: readonly string[], cwd?: string): Promise<string>;
  npm(args: readonly string[], cwd: string): Promise<string>;
  /** Packs the built package in `source`, and installs it with `more` arguments. Resolves to the packed file. */
  install(source: string, more: readonly string[]): Promise<string>;
}

export function createProject(folder: string): Project {
  const npm = findNpm();
  const node = findRuntime("node");
  assert(npm !== undefined && node !== undefined, "npm makes and installs the package, and brings Node along");
  mkdirSync(folder);
  writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module", allowScripts: { node: true } }));
  const env = environment(folder);
  const runNpm = (args: readonly string[], cwd: string): Promise<string> =>
    npm.endsWith(".js") ? run(node.executable, [npm, ...args], cwd) : run(npm, args, cwd);

  async function run(program: string, args: readonly string[], cwd = folder): Promise<string> {
    const running = promisify(execFile)(program, args, { cwd, env, timeout: DEADLINE_MS });
    running.child.stdin?.end();
    try {
      return (await running).stdout;
    } catch (error) {
      const { killed, stdout, message } = Object(error);
      throw new Error(`${killed ? `not done after ${DEADLINE_MS / 1_000} s: ` : ""}${message}\n${stdout}`, { cause: error });
    }
  }

  async function install(source: string, more: readonly string[]): Promise<string> {
    await runNpm(["pack", "--silent", "--ignore-scripts", "--pack-destination", folder], source);
    const packed = readdirSync(folder).find((name) => name.endsWith(".tgz"));
    assert(packed !== undefined, "npm names the package");
    await runNpm(["install", "--no-audit", "--no-fund", "--prefer-offline", `./${packed}`, ...more], folder);
    return join(folder, packed);
  }

  return { folder, env, run, npm: runNpm, install };
}

/** Leaves out the settings that npm passes to its scripts, which would affect the npm that is started here, and optional peers. */
function environment(folder: string): NodeJS.ProcessEnv {
  const own = Object.entries(process.env).filter(([name]) => !/^npm_(config_(prefix|local_prefix|global)|package_|lifecycle_)/i.test(name));
  return { ...Object.fromEntries(own), INIT_CWD: folder, [PEERS_VARIABLE]: "", NODE_PATH: "" };
}
