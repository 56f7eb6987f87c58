/** Installs one optional peer with the runtime's package manager, without install scripts. It is installed in a temporary folder and then
 *  renamed, so a running node never sees half of it, and several installations may run at once. */

import { spawn } from "node:child_process";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { CommandFailure, messageOf } from "../command/failure.ts";
import { findNpm } from "../command/npm.ts";
import { OWN_RUNTIME } from "../command/paths.ts";
import { homeOf, isInstalled, isPinned, PEERS_VARIABLE, type Peer, peersFolder, projectOf } from "../command/peers.ts";
import { END_SIGNALS } from "../command/run.ts";

const DEADLINE_MS = 30 * 60_000;
/** These override the settings of npm that would install elsewhere, or leave out native code. */
const NPM_OPTIONS = ["--global=false", "--dry-run=false", "--include=optional", "--install-strategy=hoisted"];

/** Throws CommandFailure "environment", and then leaves nothing behind. */
export async function installPeer(peer: Peer): Promise<void> {
  const title = `${peer.name}@${peer.version}`;
  const staging = newStagingFolder();
  try {
    writeFileSync(join(staging, "package.json"), `${JSON.stringify({ private: true, dependencies: { [peer.name]: peer.version } })}\n`);
    // A project may name its registry there.
    const settings = join(projectOf(), ".npmrc");
    if (existsSync(settings)) symlinkSync(settings, join(staging, ".npmrc"));
    await runInstaller(staging);
    rmSync(join(staging, ".npmrc"), { force: true });
    if (!isPinned(peer, join(staging, "node_modules", peer.name)))
      throw new Error(`the registry gave no ${peer.native ?? peer.name} ${peer.version}; it may not exist for this system`);
    moveIntoPlace(peer, staging);
  } catch (cause) {
    throw new CommandFailure("environment", `${title} was not installed: ${messageOf(cause)}`, { cause });
  } finally {
    rmSync(staging, { recursive: true, force: true, maxRetries: 5 });
  }
}

function newStagingFolder(): string {
  const folder = peersFolder();
  try {
    if (mkdirSync(folder, { recursive: true }) !== undefined) writeFileSync(join(folder, ".gitignore"), "*\n");
    const staging = mkdtempSync(join(folder, ".installing-"));
    // The user who installs is often not the one who runs the node.
    chmodSync(staging, 0o755);
    return staging;
  } catch (cause) {
    const advice = `run this as the owner of the installation, or name another folder in ${PEERS_VARIABLE}, also for the nodes`;
    throw new CommandFailure("environment", `${folder} cannot be written (${messageOf(cause)}); ${advice}`, { cause });
  }
}

function moveIntoPlace(peer: Peer, staging: string): void {
  // What is there is damaged, unless another installation has just finished.
  if (existsSync(homeOf(peer)) && !isInstalled(peer)) rmSync(homeOf(peer), { recursive: true, force: true });
  try {
    renameSync(staging, homeOf(peer));
  } catch (error) {
    if (!isInstalled(peer)) throw error;
  }
}

async function runInstaller(folder: string): Promise<void> {
  const [command = "", ...args] = installerOf(folder);
  // Its output goes to standard error, since ours may be JSON.
  const child = spawn(command, args, { cwd: folder, stdio: ["ignore", 2, 2], timeout: DEADLINE_MS });
  const stop = (): void => void child.kill();
  for (const signal of END_SIGNALS) process.on(signal, stop);
  try {
    const exitCode = await new Promise((resolve, reject) => child.once("exit", resolve).once("error", reject));
    if (child.killed) throw new Error("the installation was interrupted, or took too long");
    if (exitCode !== 0) throw new Error("the package manager failed with the message above; is the npm registry reachable?");
  } finally {
    for (const signal of END_SIGNALS) process.off(signal, stop);
  }
}

function installerOf(folder: string): readonly string[] {
  if (OWN_RUNTIME === "deno") {
    // Without a configuration of its own, Deno would use that of a folder above. It runs no install scripts unless it is told to.
    writeFileSync(join(folder, "deno.json"), '{ "nodeModulesDir": "auto" }\n');
    return [process.execPath, "install", "--quiet"];
  }
  const npm = findNpm();
  if (npm === undefined) throw new Error("npm is not on the PATH");
  const program = npm.endsWith(".js") ? [process.execPath, npm] : [npm];
  return [...program, "install", "--prefix", folder, "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error", ...NPM_OPTIONS];
}
