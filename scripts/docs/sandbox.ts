/** What keeps a page apart from other pages and from the user's own testnets: a temporary directory, which also holds the testnet
 *  registry, and free ports in place of those that the page shows. */

import { randomInt } from "node:crypto";
import { mkdirSync, mkdtempSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import process from "node:process";
import { DEFAULT_URL } from "../../client/testnet.ts";
import { CommandFailure } from "../../command/failure.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { canBind } from "../../testnet/network/ports.ts";
import { openTerminal, quote, type Terminal, waitUntil } from "./terminal.ts";

export interface Sandbox {
  /** The port that stands for DEFAULT_PORT. */
  readonly defaultPort: number;
  /** Opens a terminal in a new, empty project. */
  open(): Terminal;
  /** Stops the testnets that are still up. */
  close(): Promise<void>;
}

const DEFAULT_PORT = Number(new URL(DEFAULT_URL).port);
/** A replaced port stands for this many, so that each node of a network can have the next one. */
const PORTS_IN_RANGE = 10;
const RANGE_STEP = 2 * PORTS_IN_RANGE;
/** Below the ports that testnets pick, so that none takes a port before the page listens on it. */
const PORTS = { min: 12_000, max: 20_000 } as const;
const ATTEMPTS_MAX = 100;
const DOWN = `node ${quote(join(PROJECT_ROOT, "scripts", "testnet.ts"))} down`;

/** `folder` must have a short path, because a testnet's control socket lies below it. */
export async function createSandbox(folder: string, variables: Readonly<Record<string, string>>): Promise<Sandbox> {
  const temporary = mkdtempSync(join(folder, "t"));
  const defaultPort = await choosePortRange();
  // The pinned prebuild stays, or each command of a page would hash the sources to find it.
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(SEALSTONE_(?!PREBUILD$)|INIT_CWD$|npm_(config_(prefix|local_prefix|global)|package_|lifecycle_))/i.test(name),
  );
  const env = { ...Object.fromEntries(inherited), ...variables, TMPDIR: temporary, SEALSTONE_PORT: String(defaultPort) };
  function open(): Terminal {
    const scratch = mkdtempSync(join(folder, "page-"));
    const cwd = join(scratch, "project");
    mkdirSync(cwd);
    return openTerminal({ cwd, scratch, env });
  }
  async function close(): Promise<void> {
    const terminal = open();
    const each = `for path in ${quote(temporary)}/sealstone-testnets-*/*/; do [ -d "$path" ] || continue`;
    const job = terminal.shell(`${each}; ${DOWN} --name "$(basename "$path")" || true; done\n`, { isDetached: false });
    await waitUntil(() => job.exitCode !== undefined);
    await terminal.close();
  }
  return { defaultPort, open, close };
}

/** Maps each port that a page shows to a free one, and returns the function that replaces them in a text. */
export async function portReplacer(shown: readonly number[], { defaultPort }: Sandbox): Promise<(text: string) => string> {
  const replacements = new Map<string, string>();
  for (const first of new Set([DEFAULT_PORT, ...shown])) {
    const free = first === DEFAULT_PORT ? defaultPort : await choosePortRange();
    for (let offset = 0; offset < PORTS_IN_RANGE; offset++) replacements.set(String(first + offset), String(free + offset));
  }
  return (text) => text.replace(/(?<![\w.])\d{4,5}\b/g, (number) => replacements.get(number) ?? number);
}

export async function choosePortRange(): Promise<number> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const first = PORTS.min + RANGE_STEP * randomInt((PORTS.max - PORTS.min) / RANGE_STEP);
    if (!(await holdPort(first + PORTS_IN_RANGE))) continue;
    const areFree = await Promise.all(Array.from({ length: PORTS_IN_RANGE }, (_, offset) => canBind(first + offset)));
    if (areFree.every(Boolean)) return first;
  }
  throw new CommandFailure("environment", `no ${PORTS_IN_RANGE} free ports in a row between ${PORTS.min} and ${PORTS.max}`);
}

/** Reserves a range by listening on the port after it until this process ends. Its page may not listen yet, and the gate runs pages in
 *  several processes. */
function holdPort(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => {
      server.unref();
      resolve(true);
    });
  });
}
