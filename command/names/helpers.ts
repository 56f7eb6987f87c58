/** Runs the system's `getaddrinfo` in helper processes. It cannot be cancelled, and in this process it would hold one of the few threads
 *  that all lookups and file operations share.
 *  NR1 The system resolves. NR2 Each lookup has a thread. NR3 A lookup ends. NR6 Without a helper. NR10 No shared thread waits. */

import { spawn } from "node:child_process";
import type { LookupAddress, LookupOptions } from "node:dns";
import { lookup as lookUpHere } from "node:dns/promises";
import { isIP, type Socket } from "node:net";
import { parse } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { OWN_RUNTIME } from "../paths.ts";

export interface Question extends Pick<LookupOptions, "family" | "hints" | "order"> {
  readonly name: string;
}

/** Resolves to at least one address, or rejects with an error like those of `dns.lookup`. */
export type Ask = (question: Question) => Promise<LookupAddress[]>;

/** An address and `localhost` ask no name server (RFC 6761), so they are not worth a helper. */
export const needsLookup = (host: string): boolean => isIP(host) === 0 && host !== "localhost";

/** Names about which something is remembered. */
export const NAMES_MAX = 1_024;
/** The C library's defaults give up on three silent name servers after 30 s. */
export const LOOKUP_MS_MAX = 60_000;
/** Deno has 32 threads for blocking calls, and its standard input takes one. */
export const LOOKUPS_PER_HELPER = 28;
/** Together they hold the 4 names (PX1) of each of 112 validators. */
const HELPERS_MAX = 16;
/** A further helper ends after this time without a lookup, and one that could not start is tried again after it. */
const REST_MS = 60_000;

/** It ends with its parent. `exit` would wait for the lookups, and SIGUSR1 would open a debugger (Z5). */
const PROGRAM = `// Sealstone's name lookups
import { lookup } from "node:dns";
import process from "node:process";
import { createInterface } from "node:readline";
const end = () => process.kill(process.pid, "SIGKILL");
const say = (message) => process.stdout.write(JSON.stringify(message) + "\\n");
process.on("SIGUSR1", end);
createInterface({ input: process.stdin }).on("close", end).on("line", (line) => {
  const { id, name, ...options } = JSON.parse(line);
  const respond = (error, addresses) => say({ id, addresses, error: error ? { ...error, message: error.message } : undefined });
  try { lookup(name, { ...options, all: true }, respond); } catch (error) { respond(error); }
});
say({ id: -1 });`;

const ARGUMENTS = {
  node: ["--disable-sigusr1", "--input-type=module", "--eval", PROGRAM],
  deno: ["eval", "--no-config", "--no-lock", PROGRAM],
} as const;
/** The runtime's options are meant for this process, and our own variables may hold secrets. */
const OWN_VARIABLE = /^(NODE_|DENO_V8_FLAGS$|SEALSTONE_)/;

interface Reply {
  readonly id: number;
  readonly addresses?: LookupAddress[];
  readonly error?: { readonly message: string };
}

interface OpenLookup {
  readonly question: Question;
  readonly settle: (result: Promise<LookupAddress[]>) => void;
}

interface Helper {
  readonly open: Map<number, OpenLookup>;
  /** A lookup has passed its deadline here and still holds its thread. */
  isRetired: boolean;
  idleTimer: ReturnType<typeof setTimeout> | undefined;
  send(line: string): void;
  kill(): void;
}

/** The first helper starts with the first lookup. An idle one keeps no process alive. */
export function createHelpers(): Ask {
  const helpers = new Set<Helper>();
  let lookupCount = 0;
  let failedAtMs = Number.NEGATIVE_INFINITY;

  function start(): Helper {
    const helper: Helper = startHelper(({ hasStarted }) => {
      helpers.delete(helper);
      if (!hasStarted) failedAtMs = performance.now();
      for (const { question, settle } of helper.open.values())
        settle(hasStarted ? fail(question, "the process that looks names up has ended") : askHere(question));
    });
    helpers.add(helper);
    return helper;
  }

  /** The last one stays, because starting a process takes the longer the more memory this one has. */
  function rest(helper: Helper): void {
    const end = (): void => {
      if ((helper.isRetired || helpers.size > 1) && helpers.delete(helper)) helper.kill();
    };
    if (helper.isRetired) end();
    else helper.idleTimer = setTimeout(end, REST_MS).unref();
  }

  function askIn(helper: Helper, question: Question): Promise<LookupAddress[]> {
    const { promise, resolve } = Promise.withResolvers<LookupAddress[]>();
    const id = lookupCount++;
    const deadline = setTimeout(() => {
      helper.isRetired = true;
      settle(fail(question, `no result within ${LOOKUP_MS_MAX} ms`));
    }, LOOKUP_MS_MAX);
    function settle(result: Promise<LookupAddress[]>): void {
      clearTimeout(deadline);
      helper.open.delete(id);
      if (helper.open.size === 0) rest(helper);
      resolve(result);
    }
    clearTimeout(helper.idleTimer);
    helper.open.set(id, { question, settle });
    helper.send(`${JSON.stringify({ id, ...question })}\n`);
    return promise;
  }

  return (question) => {
    let helper = [...helpers].find(({ open, isRetired }) => !isRetired && open.size < LOOKUPS_PER_HELPER);
    if (helper === undefined && helpers.size >= HELPERS_MAX) return fail(question, "too many names get no response");
    try {
      if (performance.now() - failedAtMs >= REST_MS) helper ??= start();
    } catch {
      // The runtime's permissions or the system refuse a process.
      failedAtMs = performance.now();
    }
    return helper === undefined ? askHere(question) : askIn(helper, question);
  };
}

/** Throws if no process starts. */
function startHelper(onEnd: (end: { readonly hasStarted: boolean }) => void): Helper {
  const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !OWN_VARIABLE.test(name)));
  // libuv gives lookups half of its threads.
  const env = { ...inherited, UV_THREADPOOL_SIZE: `${2 * LOOKUPS_PER_HELPER}`, DENO_NO_UPDATE_CHECK: "1" };
  const { execPath } = process;
  const child = spawn(execPath, ARGUMENTS[OWN_RUNTIME], { env, cwd: parse(execPath).root, stdio: ["pipe", "pipe", "ignore"] });
  // A failed start leaves the process without an id, and a broken pipe is followed by the exit.
  child.on("error", () => undefined);
  if (child.pid === undefined) throw new Error(`${execPath} did not start`);
  const open = new Map<number, OpenLookup>();
  let hasStarted = false;
  child.on("exit", () => onEnd({ hasStarted }));
  child.stdin.on("error", () => undefined);
  createInterface({ input: child.stdout })
    .on("error", () => undefined)
    .on("line", (line) => {
      const reply = replyOf(line);
      if (reply === undefined) return;
      hasStarted = true;
      const { id, addresses = [], error } = reply;
      open.get(id)?.settle(error ? Promise.reject(Object.assign(new Error(error.message), error)) : Promise.resolve(addresses));
    });
  for (const handle of [child, child.stdin as Socket, child.stdout as Socket]) handle.unref();
  return { open, isRetired: false, idleTimer: undefined, send: (line) => child.stdin.write(line), kill: () => child.kill("SIGKILL") };
}

function replyOf(line: string): Reply | undefined {
  try {
    return (JSON.parse(line) as Reply | null) ?? undefined;
  } catch {
    // The helper died within a line, or a library of the system printed it.
    return undefined;
  }
}

const askHere: Ask = async ({ name, ...options }) => lookUpHere(name, { ...options, all: true });

const fail = ({ name }: Question, reason: string): Promise<never> =>
  Promise.reject(Object.assign(new Error(`getaddrinfo EAI_AGAIN ${name}: ${reason}`), { code: "EAI_AGAIN", hostname: name }));
