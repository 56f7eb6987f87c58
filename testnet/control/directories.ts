/** The directories of live testnets, one per name, in the user's own part of the temporary directory. There any terminal finds the
 *  control socket, and `down` finds the remains of a testnet that crashed.
 *
 *  TN9: a process is ended only if its command line names the testnet's directory, since its pid may have been reused. */

import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import * as z from "zod";
import { CommandFailure, messageOf, systemCodeOf } from "../../command/failure.ts";
import { isPrivateDirectory, registryPath } from "../../command/testnet_registry.ts";
import { readTextFileSync } from "../../node/config/text_file.ts";
import { FILE_BYTES_MAX } from "../../types/file_limits.ts";
import { CLUSTERS_MAX } from "../clusters/options.ts";
import { runningMs } from "../processes/running_time.ts";

export interface TestnetDirectory {
  readonly name: string;
  readonly path: string;
  readonly socket: string;
  /** Keys, genesis, stores and the validators' logs. */
  readonly network: string;
  /** The log of the host process. */
  readonly log: string;
}

const stateSchema = z.object({
  /** The pid of the host process. */
  pid: z.int().positive(),
  token: z.string().min(1),
  validators: z.int().positive(),
  /** The pids of the validators that were started. */
  processes: z.array(z.int().positive()),
});

/** The state file, through which other terminals find the testnet. */
export type TestnetState = z.output<typeof stateSchema>;

const NAME = /^[a-z0-9][a-z0-9-]{0,31}$/;
/** The longest socket path that every system allows. */
const SOCKET_BYTES_MAX = 100;
/** A testnet that has written no state file within this time has failed to start. */
const BEGIN_MS_MAX = 30_000;
const GONE_MS_MAX = 10_000;
const LOOK_INTERVAL_MS = 50;

/** A name that no other testnet has. A process id would not do: threads share theirs, and containers repeat them. */
export const randomNameOf = (prefix: string): string => `${prefix}-${randomBytes(5).toString("hex")}`;

/** TN34: a cluster after the first has the directory NAME.INDEX, which is no testnet's name. Throws CommandFailure "usage" for an invalid
 *  name. */
export function testnetDirectoryOf(name: string, cluster = 0): TestnetDirectory {
  if (!NAME.test(name)) {
    throw new CommandFailure(
      "usage",
      `--name must be up to 32 small letters, digits and hyphens, such as "demo", not ${JSON.stringify(name)}`,
    );
  }
  const own = cluster === 0 ? name : `${name}.${cluster}`;
  const path = join(rootDirectory(), own);
  return { name: own, path, socket: join(path, "control"), network: join(path, "network"), log: join(path, "log") };
}

/** Creates the directory of a new testnet. Throws CommandFailure if one of that name exists, running or not. */
export function claimDirectory(directory: TestnetDirectory): void {
  if (Buffer.byteLength(directory.socket) > SOCKET_BYTES_MAX) {
    throw new CommandFailure("environment", `${directory.socket} is too long for a socket; set TMPDIR to a shorter directory`);
  }
  try {
    mkdirSync(directory.path, { mode: 0o700 });
  } catch (error) {
    if (systemCodeOf(error) !== "EEXIST") throw new CommandFailure("environment", `${directory.path} cannot be made: ${messageOf(error)}`);
    throw new CommandFailure(
      "usage",
      `there is a testnet "${directory.name}" already, running or left behind: "status --name ${directory.name}" says which, "down --name ${directory.name}" ends it; or choose another --name`,
    );
  }
}

/** `claimDirectory` for a cluster. Whoever has claimed cluster 0 also owns what an earlier testnet of that name has left of the others. */
export async function claimCluster(name: string, cluster: number): Promise<void> {
  const directory = testnetDirectoryOf(name, cluster);
  if (cluster > 0) await clear(directory);
  claimDirectory(directory);
}

/** The names of all testnet directories, sorted. */
export function findNames(): readonly string[] {
  return readdirSync(rootDirectory())
    .filter((name) => NAME.test(name))
    .sort();
}

/** The directories of a testnet's clusters, in order. Cluster 0 is always among them. */
export function findClusters(name: string): readonly TestnetDirectory[] {
  const all = Array.from({ length: CLUSTERS_MAX }, (_, cluster) => testnetDirectoryOf(name, cluster));
  return all.filter(({ path }, cluster) => cluster === 0 || existsSync(path));
}

/** `clear` for all clusters of a testnet. */
export async function clearClusters(name: string): Promise<number> {
  let count = 0;
  for (const directory of findClusters(name).toReversed()) count += await clear(directory);
  return count;
}

export function writeState(directory: TestnetDirectory, state: TestnetState): void {
  const path = join(directory.path, "state.json");
  writeFileSync(`${path}.new`, JSON.stringify(state), { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/** Undefined if the state file is missing or unreadable. */
export function readState(directory: TestnetDirectory): TestnetState | undefined {
  try {
    return stateSchema.safeParse(JSON.parse(readTextFileSync(join(directory.path, "state.json"), "the state", FILE_BYTES_MAX))).data;
  } catch {
    // The file is missing or truncated. The rest of the directory can still be removed.
    return undefined;
  }
}

/** Whether the testnet was created a moment ago and has not written its state yet. */
export function isBeginning(directory: TestnetDirectory): boolean {
  return readState(directory) === undefined && existsSync(directory.path) && Date.now() - statSync(directory.path).mtimeMs < BEGIN_MS_MAX;
}

/** TN9: the testnet's processes that still run. */
export function findProcesses(directory: TestnetDirectory): readonly number[] {
  const state = readState(directory);
  return state === undefined ? [] : [state.pid, ...state.processes].filter((pid) => commandLineOfProcess(pid).includes(directory.path));
}

/** Ends the testnet's remaining processes and removes its files. Returns the number of processes. */
export async function clear(directory: TestnetDirectory): Promise<number> {
  const found = findProcesses(directory);
  for (const pid of found) endProcess(pid);
  const untilMs = runningMs() + GONE_MS_MAX;
  while (findProcesses(directory).length > 0) {
    if (runningMs() > untilMs) {
      throw new CommandFailure("environment", `processes ${findProcesses(directory).join(", ")} of "${directory.name}" do not end`);
    }
    await new Promise((resolve) => setTimeout(resolve, LOOK_INTERVAL_MS));
  }
  removeDirectory(directory);
  return found.length;
}

export function removeDirectory(directory: TestnetDirectory): void {
  rmSync(directory.path, { recursive: true, force: true, maxRetries: 5 });
}

/** The user's own directory for testnets. One that another user created in advance is refused. */
function rootDirectory(): string {
  const path = registryPath();
  mkdirSync(path, { recursive: true, mode: 0o700 });
  if (isPrivateDirectory(path)) return path;
  throw new CommandFailure("environment", `${path} must be a directory that belongs to you alone (mode 0700); remove it, or set TMPDIR`);
}

function endProcess(pid: number): void {
  try {
    process.kill(pid, "SIGKILL");
  } catch (error) {
    // The process may have exited in the meantime.
    if (systemCodeOf(error) !== "ESRCH") throw error;
  }
}

/** Empty if there is no such process. */
function commandLineOfProcess(pid: number): string {
  try {
    if (process.platform === "linux") return readFileSync(`/proc/${pid}/cmdline`, "utf8").replaceAll("\0", " ");
    return execFileSync("ps", ["-ww", "-o", "args=", "-p", String(pid)], { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });
  } catch {
    // The process has exited.
    return "";
  }
}
