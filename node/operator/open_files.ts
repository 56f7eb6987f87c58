/** Divides the process's limit of open files between the store and the listeners, so that no number of clients or peers leaves the store without files (Z4). */

import { readFileSync } from "node:fs";
import process from "node:process";
import { systemCodeOf } from "../../command/failure.ts";
import { OWN_RUNTIME } from "../../command/paths.ts";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { RESERVED_FILES, RPC_LIMITS } from "../limits.ts";

export interface SocketBudget {
  readonly rpcConnectionsMax: number;
  /** For each address in `listen`. */
  readonly inboundSocketsMax: number;
  /** For the log; undefined when the limit restricts nothing. */
  readonly warning: string | undefined;
}

const HOW_TO_RAISE = "`ulimit -n`, or LimitNOFILE of systemd";

/** The budget of this process. */
export const socketBudget = (listen: readonly string[]): SocketBudget => budgetOf({ limit: openFilesLimit(), listeners: listen.length });

const wantedFiles = (listeners: number): number =>
  RESERVED_FILES + RPC_LIMITS.connectionsMax + listeners * NETWORK_LIMITS.inboundSocketsMax;

/** What this process may open beyond its budget. */
export const spareFiles = (listen: readonly string[]): number =>
  Math.max(0, (openFilesLimit() ?? Number.POSITIVE_INFINITY) - wantedFiles(listen.length));

/** Peers get up to half of what the reserve leaves, and the RPC gets the rest. */
export function budgetOf({ limit, listeners }: { readonly limit: number | undefined; readonly listeners: number }): SocketBudget {
  const wanted = wantedFiles(listeners);
  if (limit === undefined || limit >= wanted)
    return { rpcConnectionsMax: RPC_LIMITS.connectionsMax, inboundSocketsMax: NETWORK_LIMITS.inboundSocketsMax, warning: undefined };
  const spare = Math.max(limit - RESERVED_FILES, Math.floor(limit / 4));
  const inboundSocketsMax = Math.max(1, Math.min(NETWORK_LIMITS.inboundSocketsMax, Math.floor(spare / 2 / Math.max(1, listeners))));
  const rpcConnectionsMax = Math.min(RPC_LIMITS.connectionsMax, spare - listeners * inboundSocketsMax);
  const effect = `it accepts ${rpcConnectionsMax} RPC connections, and ${inboundSocketsMax} of peers at each address`;
  const warning = `this process may open only ${limit} files, so ${effect}; raise the limit to ${wanted} or more (${HOW_TO_RAISE})`;
  return { rpcConnectionsMax, inboundSocketsMax, warning };
}

/** What to do about an error that a limit of open files caused, however it is wrapped; undefined for any other error. */
export function openFilesHint(error: unknown): string | undefined {
  for (let cause = error; cause instanceof Error; cause = cause.cause) {
    const code = systemCodeOf(cause);
    if (code === "ENFILE") return "the machine has reached its limit of open files: raise it (sysctl fs.file-max)";
    if (code === "EMFILE")
      return `this process has reached its limit of open files (${openFilesLimit() ?? "unknown"}, EMFILE): raise it (${HOW_TO_RAISE})`;
  }
  return undefined;
}

let known: { readonly limit: number | undefined } | undefined;

/** The soft limit, which Node and Deno raise to the hard one when they start. Undefined: there is none, or the system does not tell it.
 *  It is read once, because reading it takes a file. */
export function openFilesLimit(): number | undefined {
  known ??= { limit: limitOfProc() ?? limitOfLibc() ?? limitOfReport() };
  return known.limit;
}

function limitOfProc(): number | undefined {
  try {
    const digits = /^Max open files +(\d+)/m.exec(readFileSync("/proc/self/limits", "utf8"))?.[1];
    return digits === undefined ? undefined : Number(digits);
  } catch {
    // Only Linux has this file, and Deno lets a program read it only with all permissions.
    return undefined;
  }
}

interface ForeignFunctions {
  dlopen(library: string, symbols: object): { readonly symbols: { getrlimit(resource: number, limits: BigUint64Array): number } };
}

const LINUX_RLIMIT_NOFILE = 7;

/** For Deno on Linux. It takes the unlimited `--allow-ffi`, which a node has anyway (Z5). */
function limitOfLibc(): number | undefined {
  if (OWN_RUNTIME !== "deno" || process.platform !== "linux") return undefined;
  const { Deno } = globalThis as unknown as { readonly Deno: ForeignFunctions };
  const softAndHard = new BigUint64Array(2);
  try {
    const { getrlimit } = Deno.dlopen("libc.so.6", { getrlimit: { parameters: ["i32", "buffer"], result: "i32" } }).symbols;
    return getrlimit(LINUX_RLIMIT_NOFILE, softAndHard) === 0 ? Number(softAndHard[0]) : undefined;
  } catch {
    // The permission is missing, or no file is free for the library.
    return undefined;
  }
}

/** Node's diagnostic report has the limit on every system; Deno's does not. */
function limitOfReport(): number | undefined {
  const report = process.report.getReport() as { readonly userLimits?: { readonly open_files?: { readonly soft?: unknown } } };
  const soft = report.userLimits?.open_files?.soft;
  return typeof soft === "number" ? soft : undefined;
}
