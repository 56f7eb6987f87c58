/** KN2: `chaos --kernel` runs itself again as the first process of new network, mount and PID namespaces. Every link, rule, mount and
 *  process is made in there, so the kernel removes it when that process ends. The outer process only passes on signals and the exit code. */

import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { CommandFailure } from "../../command/failure.ts";
import { moduleFile } from "../../command/module_file.ts";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE } from "../../command/run.ts";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../command/runtimes.ts";
import { registryPath } from "../../command/testnet_registry.ts";
import { assert } from "../../types/assert.ts";
import { RESOLVERS } from "./addresses.ts";
import { OWN_NAMESPACES, requireKernel } from "./requirements.ts";
import { runTool, toolPath } from "./tools.ts";

const INSIDE_VARIABLE = "SEALSTONE_IN_OWN_NAMESPACES";
/** The socket of the host's name cache, through which glibc would ask the host's resolvers. */
const NAME_CACHE = "/var/run/nscd";

/** The variable alone does not count: every child inherits it. */
export const isInOwnNamespaces = (): boolean => process.pid === 1 && process.env[INSIDE_VARIABLE] === "1";

/** A directory in memory that only these namespaces see. Its name is no testnet's. */
export const scratchPath = (): string => join(registryPath(), "kernel.files");

/** Runs `script` (relative to the project) there, and resolves to its exit code. Throws CommandFailure "environment". */
export function runInOwnNamespaces(script: string, args: readonly string[]): Promise<number> {
  requireKernel();
  const flags = OWN_RUNTIME === "node" ? process.execArgv : [];
  const program = [process.execPath, ...flags, ...scriptArgs(OWN_RUNTIME, join(PROJECT_ROOT, moduleFile(script)), args)];
  // Detached, so that Ctrl-C reaches no `nft` or `mount` in the middle of its work.
  const child = spawn("setpriv", ["--pdeathsig", "KILL", "unshare", ...OWN_NAMESPACES, ...program], {
    stdio: ["pipe", "inherit", "inherit"],
    env: { ...process.env, PATH: toolPath(), [INSIDE_VARIABLE]: "1" },
    detached: true,
  });
  // The kernel discards a signal to a first process that has no handler yet. A line waits in the pipe.
  for (const signal of END_SIGNALS) process.on(signal, () => child.stdin.write(`${signal}\n`));
  // Writing fails once the child has exited, and its exit is reported below.
  child.stdin.on("error", () => undefined);
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("exit", (code, signal) => {
      if (code === null) reject(new CommandFailure("environment", `--kernel: the run was ended by ${signal}`));
      else resolve(code);
    });
  });
}

/** Prepares the new namespaces. `onSignal` is called for each signal that asks the outer process to end. */
export function enterOwnNamespaces(onSignal: () => void): void {
  assert(isInOwnNamespaces(), "KN2: nothing is mounted or linked in the host's namespaces");
  // The pipe closes if the outer process was killed before `setpriv` could ask for its signal.
  createInterface({ input: process.stdin })
    .on("line", onSignal)
    .on("close", () => process.exit(INTERRUPTED_EXIT_CODE));
  runTool(["ip", "link", "set", "lo", "up"]);
  mkdirSync(registryPath(), { recursive: true, mode: 0o700 });
  mountMemory(registryPath());
  mkdirSync(scratchPath());
  if (existsSync(NAME_CACHE)) mountMemory(NAME_CACHE);
  cover("resolv.conf", RESOLVERS.map((address) => `nameserver ${address}\n`).join(""));
  if (existsSync("/etc/nsswitch.conf"))
    cover("nsswitch.conf", readFileSync("/etc/nsswitch.conf", "utf8").replace(/^hosts:.*$/m, "hosts: files dns"));
}

const mountMemory = (path: string): void => void runTool(["mount", "-n", "-t", "tmpfs", "-o", "mode=700", "sealstone", path]);

/** Hides a file of /etc from these namespaces, behind one with this text. */
function cover(name: string, text: string): void {
  writeFileSync(join(scratchPath(), name), text);
  runTool(["mount", "-n", "--bind", join(scratchPath(), name), join("/etc", name)]);
}
