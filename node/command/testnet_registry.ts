/** The registry of this user's testnets: one directory for each, under the temporary directory. Commands read it to find the node that
 *  they ask when they are given none. */

import { lstatSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { integerOf } from "./options.ts";

interface PublishedAddress {
  readonly port: number;
  /** The process that serves the port. */
  readonly pid: number;
  readonly sinceMs: number;
}

const DEFAULT_PORT = 8080;
const ADDRESS_FILE = "address.json";

export const registryPath = (): string => join(tmpdir(), `sealstone-testnets-${userInfo().uid}`);

/** False for a directory that another user could have filled. Throws if the path does not exist. */
export function isPrivateDirectory(path: string): boolean {
  const found = lstatSync(path);
  return found.isDirectory() && (process.platform === "win32" || (found.uid === userInfo().uid && (found.mode & 0o077) === 0));
}

/** The port that `testnet up` tries first, and that commands ask while no testnet runs. Throws CommandFailure "usage". */
export const defaultPort = (): number =>
  integerOf(process.env.SEALSTONE_PORT || undefined, { name: "SEALSTONE_PORT", min: 1, max: 65_535, fallback: DEFAULT_PORT });

export const loopbackUrl = (port: number): string => `http://127.0.0.1:${port}`;

/** Lets commands find the testnet in `directory`, which this process serves at `port`. */
export function publishAddress(directory: string, port: number): void {
  const path = join(directory, ADDRESS_FILE);
  const address: PublishedAddress = { port, pid: process.pid, sinceMs: Date.now() };
  writeFileSync(`${path}.new`, JSON.stringify(address), { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/** TN21: the testnet on the default port, or else the one that has run longest, or else whatever listens on the default port. */
export function defaultNodeUrl(): string {
  const port = defaultPort();
  const running = readAddresses().sort((left, right) => left.sinceMs - right.sinceMs);
  return loopbackUrl((running.find((each) => each.port === port) ?? running[0])?.port ?? port);
}

function readAddresses(): PublishedAddress[] {
  try {
    const root = registryPath();
    return isPrivateDirectory(root) ? readdirSync(root).flatMap((name) => readAddress(join(root, name, ADDRESS_FILE)) ?? []) : [];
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
