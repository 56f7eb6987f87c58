/** The registry of this user's testnets: one directory for each, under the temporary directory. Commands read it to find the node that
 *  they ask when they are given none. */

import { lstatSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { TimestampMs } from "../types/ids.ts";
import { integerOf } from "./options.ts";

interface PublishedAddress {
  readonly port: number;
  /** The process that serves the port. */
  readonly pid: number;
  readonly sinceMs: number;
}

const DEFAULT_PORT = 8080;
const ADDRESS_FILE = "address.json";
const PROBE_DEADLINE_MS = 2_000;

/** The time of every development chain's genesis. The first block takes its time from the clock, however old the genesis is. */
export const DEV_GENESIS_TIME_MS = TimestampMs.of(Date.UTC(2025, 0, 1));

export const registryPath = (): string => join(tmpdir(), `sealstone-testnets-${userInfo().uid}`);

/** False for a directory that another user could have filled. Throws if the path does not exist. */
export function isPrivateDirectory(path: string): boolean {
  const found = lstatSync(path);
  return found.isDirectory() && (process.platform === "win32" || (found.uid === userInfo().uid && (found.mode & 0o077) === 0));
}

/** The port that `testnet up` tries first, and that commands ask while no testnet runs. Throws CommandFailure "usage". */
export function defaultPort(): number {
  // Kubernetes sets this variable to tcp://HOST:PORT in every pod if a service is called "sealstone".
  const text = process.env.SEALSTONE_PORT?.replace(/^tcp:\/\/.*/, "") || undefined;
  return integerOf(text, { name: "SEALSTONE_PORT", min: 1, max: 65_535, fallback: DEFAULT_PORT });
}

export const loopbackUrl = (port: number): string => `http://127.0.0.1:${port}`;

/** Lets commands find the testnet in `directory`, which this process serves at `port`. */
export function publishAddress(directory: string, port: number): void {
  const path = join(directory, ADDRESS_FILE);
  const address: PublishedAddress = { port, pid: process.pid, sinceMs: Date.now() };
  writeFileSync(`${path}.new`, JSON.stringify(address), { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/** TN21: the default port if a node listens there, or else the testnet that has run longest. Throws CommandFailure "usage". */
export async function defaultNodeUrl(): Promise<string> {
  const port = defaultPort();
  const ports = publishedPorts();
  const [oldest = port] = ports;
  return loopbackUrl(oldest === port || ports.includes(port) || (await isNodeAt(port)) ? port : oldest);
}

/** The addresses of the other clusters of the testnet at `url`, in their order. Empty if no testnet of this user is there. */
export function peerUrlsOf(url: string): readonly string[] {
  const { hostname, port } = URL.parse(url) ?? {};
  const addresses = readAddresses();
  const own = hostname === "127.0.0.1" || hostname === "localhost" ? addresses.find((each) => String(each.port) === port) : undefined;
  // One process serves all clusters of a testnet.
  return addresses.filter((each) => each !== own && each.pid === own?.pid).map((each) => loopbackUrl(each.port));
}

/** False if a real node has the default port. Commands must not turn to the testnet at `port` while that node restarts. */
export async function mayPublish(port: number): Promise<boolean> {
  return [port, ...publishedPorts()].includes(defaultPort()) || !(await isNodeAt(defaultPort()));
}

/** Whether the program that holds this port may be a node. One that is busy or slow counts as one. */
export async function isNodeAt(port: number): Promise<boolean> {
  try {
    const response = await fetch(`${loopbackUrl(port)}/v1/status`, { signal: AbortSignal.timeout(PROBE_DEADLINE_MS), redirect: "error" });
    return (response.status === 503 ? "error" : "finalHeight") in Object(await response.json());
  } catch (error) {
    return Object(error).name === "TimeoutError";
  }
}

/** The ports of the testnets that run, the oldest first. */
const publishedPorts = (): readonly number[] =>
  readAddresses()
    .sort((left, right) => left.sinceMs - right.sinceMs)
    .map(({ port }) => port);

function readAddresses(): PublishedAddress[] {
  try {
    const root = registryPath();
    return isPrivateDirectory(root)
      ? readdirSync(root)
          .sort()
          .flatMap((name) => readAddress(join(root, name, ADDRESS_FILE)) ?? [])
      : [];
  } catch {
    // No testnet has run on this machine, or the user has no account entry, as in some containers.
    return [];
  }
}

function readAddress(path: string): PublishedAddress | undefined {
  try {
    const address = JSON.parse(readFileSync(path, "utf8")) as PublishedAddress;
    // Signal 0 only tests that the process exists.
    process.kill(address.pid, 0);
    return address;
  } catch {
    // The testnet publishes no address, or it has crashed.
    return undefined;
  }
}
