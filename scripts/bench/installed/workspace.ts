/** Installs a checkout's package, and uses it as a user does: by its command and its exports, in an empty folder. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import type * as Sdk from "../../../client/index.ts";
import { CommandFailure } from "../../../command/failure.ts";
import { findRuntime, PROJECT_ROOT } from "../../../command/runtimes.ts";
import type { application } from "../../../examples/names.ts";
import { choosePortRange } from "../../docs/sandbox.ts";
import { createProject, DEADLINE_MS } from "../../package/project.ts";
import type { Checkout } from "../checkout.ts";
import { runChild } from "../child.ts";
import { inDirectory } from "../harness.ts";

export interface Context {
  /** Of each window. */
  readonly seconds: number;
  readonly warmUpMsMax: number;
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

/** A folder with programs that run in it. */
export interface Folder extends AsyncDisposable {
  readonly path: string;
  readonly env: NodeJS.ProcessEnv;
  /** Resolves to the lines of standard output, and rejects unless the program exits with 0. */
  run(command: string, args: readonly string[]): Promise<readonly string[]>;
}

export interface Workspace extends Folder {
  readonly name: string;
  readonly installed: Checkout;
  readonly sdk: typeof Sdk;
  /** Runs the command with the words of `line`. */
  sealstone(line: string): Promise<readonly string[]>;
  /** The address of this workspace's testnet, which its commands use. Disposing of the workspace stops that testnet. */
  readonly url: string;
}

export function ownCheckout(): Checkout {
  const git = (...args: string[]): string => execFileSync("git", args, { cwd: PROJECT_ROOT, encoding: "utf8" }).trim();
  const isCommitted = existsSync(join(PROJECT_ROOT, ".git")) && git("status", "--porcelain") === "";
  return { name: "this checkout", root: PROJECT_ROOT, ...(isCommitted && { commit: git("rev-parse", "HEAD") }) };
}

/** Runs `work` with a project in which the checkout's package is installed. `cache` keeps the project of a commit for later runs. */
export function withInstalled<Result>(
  checkout: Checkout,
  { cache, say }: { readonly cache?: string | undefined; readonly say: Context["say"] },
  work: (installed: Checkout) => Promise<Result>,
): Promise<Result> {
  const { name, root, commit } = checkout;
  const kept = cache === undefined || commit === undefined ? undefined : join(cache, `${commit}-installed`);
  if (kept !== undefined && existsSync(kept)) return work({ ...checkout, root: kept });
  if (cache !== undefined) mkdirSync(cache, { recursive: true });
  return inDirectory(async (directory) => {
    say(`packing and installing ${name}`);
    const project = createProject(join(directory, "project"));
    await project.run(nodePath(), ["scripts/package.ts", "--for-install"], root);
    await project.install(root, []);
    if (kept !== undefined) renameSync(project.folder, kept);
    return work({ ...checkout, root: kept ?? project.folder });
  }, cache);
}

/** Its programs keep their temporary files and their state in it, so they never find a testnet of the user. */
export function openFolder({ signal }: Pick<Context, "signal">, more: NodeJS.ProcessEnv = {}): Folder {
  const path = mkdtempSync(join(tmpdir(), "sealstone-bench-"));
  const inherited = Object.entries(process.env).filter(([name]) => !/^(SEALSTONE|NODE)_/.test(name));
  const PATH = [join(path, "node_modules", ".bin"), dirname(nodePath()), process.env.PATH].join(delimiter);
  const env = { ...Object.fromEntries(inherited), PATH, INIT_CWD: path, TMPDIR: path, XDG_STATE_HOME: path, ...more };
  return {
    path,
    env,
    async run(command, args) {
      const { exitCode, output, errors } = await runChild({ command, args, cwd: path, env, signal, deadlineMs: DEADLINE_MS });
      signal.throwIfAborted();
      if (exitCode !== 0) throw new Error(`${command} ${args.join(" ")} ended with exit code ${exitCode}: ${errors.join("\n")}`);
      return output;
    },
    [Symbol.asyncDispose]: async () => rmSync(path, { recursive: true, force: true }),
  };
}

export async function openWorkspace(installed: Checkout, context: Pick<Context, "signal">): Promise<Workspace> {
  const { name, root } = installed;
  const sdk: typeof Sdk = await import(pathToFileURL(createRequire(join(root, "package.json")).resolve("sealstone")).href);
  const port = await choosePortRange();
  const folder = openFolder(context, { SEALSTONE_PORT: `${port}` });
  symlinkSync(join(root, "node_modules"), join(folder.path, "node_modules"));
  writeFileSync(join(folder.path, "package.json"), JSON.stringify({ type: "module" }));
  return {
    ...folder,
    name,
    installed,
    sdk,
    url: `http://127.0.0.1:${port}`,
    sealstone: (line) => folder.run("sealstone", line.split(" ")),
    async [Symbol.asyncDispose]() {
      // This has to run after Ctrl-C too, and fails if no testnet is up.
      const down = { command: "sealstone", args: ["testnet", "down"], cwd: folder.path, env: folder.env };
      await runChild({ ...down, signal: new AbortController().signal, deadlineMs: DEADLINE_MS });
      await folder[Symbol.asyncDispose]();
    },
  };
}

/** The user and system time of a shell command, with that of the processes that it waits for. */
export async function processorMsOf(script: string, run: (command: string, args: string[]) => Promise<string | readonly string[]>) {
  // The last line of `times` is that of the shell's children, as in "0m1.204s 0m0.130s".
  const line = [await run("bash", ["-c", `${script} && times`])].flat().join("\n").trim().split("\n").at(-1) ?? "";
  const parts = [...line.matchAll(/(\d+)m(\d+)[.,](\d{3})s/g)];
  return parts.reduce((sum, [, minutes, seconds, ms]) => sum + 60_000 * Number(minutes) + Number(`${seconds}${ms}`), 0);
}

/** Writes the name service of `init` to app/names.ts, and imports it. */
export async function initApplication({ path, sealstone }: Workspace): Promise<typeof application> {
  await sealstone("init app");
  return (await import(pathToFileURL(join(path, "app", "names.ts")).href)).application;
}

/** A client for each of the testnet's first accounts, with the chain id as in production. */
export async function clientsOf({ sdk, url }: Workspace, length: number) {
  const { chainId } = await sdk.createClient({ url }).chain();
  return Array.from({ length }, (_, index) => sdk.createClient({ url, chainId, account: sdk.testnetAccount(index) }));
}

function nodePath(): string {
  const node = findRuntime("node");
  if (node === undefined) throw new CommandFailure("environment", "this benchmark installs the package, which needs Node and npm");
  return node.executable;
}
