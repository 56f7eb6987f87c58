/** Notices when a handler reads a clock or random numbers of the host (DM4). The host's functions are wrapped once and keep their behaviour; a
 *  wrapper only reports that it was called while a handler ran. `new Date(timeMs)`, `Date.UTC` and hash functions are deterministic and not reported. */

import nodeCrypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import process from "node:process";

export interface HostRead {
  readonly kind: "clock" | "random";
  /** The call as a programmer writes it, such as `Date.now()`. */
  readonly call: string;
  /** The caller's stack frame. */
  readonly site: string;
}

export type HostReadListener = (read: HostRead) => void;

let listener: HostReadListener | undefined;
let isInstalled = false;

/** Call this before an application's file is imported, so that `const { now } = Date` at its top gets the wrapper too. */
export function wrapHostFunctions(): void {
  if (isInstalled) return;
  isInstalled = true;
  const temporalNow = (globalThis as { readonly Temporal?: { readonly Now: object } }).Temporal?.Now;
  wrap("clock", "Date", Date, ["now"]);
  wrap("clock", "performance", performance, ["now"]);
  wrap("clock", "process.hrtime", process.hrtime, ["bigint"]);
  wrap("clock", "process", process, ["hrtime", "uptime"]);
  if (temporalNow !== undefined) wrap("clock", "Temporal.Now", temporalNow, TEMPORAL_CLOCKS);
  wrap("random", "Math", Math, ["random"]);
  wrap("random", "crypto", crypto, ["getRandomValues", "randomUUID"]);
  wrap("random", "crypto", nodeCrypto, ["randomBytes", "randomInt", "randomUUID", "randomFillSync"]);
  syncBuiltinESMExports();
  globalThis.Date = new Proxy(Date, {
    apply(target, self, args) {
      report("clock", "Date()");
      return Reflect.apply(target, self, args);
    },
    construct(target, args, newTarget) {
      if (args.length === 0) report("clock", "new Date()");
      return Reflect.construct(target, args, newTarget);
    },
  });
}

/** Runs `act` and reports its reads to `onRead`, or to nobody. */
export function withHostReads<Result>(onRead: HostReadListener | undefined, act: () => Result): Result {
  if (onRead !== undefined) wrapHostFunctions();
  const outer = listener;
  listener = onRead;
  try {
    return act();
  } finally {
    listener = outer;
  }
}

const TEMPORAL_CLOCKS = ["instant", "plainDateISO", "plainTimeISO", "plainDateTimeISO", "zonedDateTimeISO"];

/** Called by a proxy's trap, so the caller is the third frame. */
function report(kind: HostRead["kind"], call: string): void {
  listener?.({ kind, call, site: new Error().stack?.split("\n")[3]?.trim() ?? "" });
}

function wrap(kind: HostRead["kind"], ownerName: string, owner: object, names: readonly string[]): void {
  for (const name of names) {
    const original: unknown = Reflect.get(owner, name);
    if (typeof original !== "function") continue;
    const value = new Proxy(original, {
      apply(target, self, args) {
        report(kind, `${ownerName}.${name}()`);
        return Reflect.apply(target, self, args);
      },
    });
    Object.defineProperty(owner, name, { value, writable: true, configurable: true });
  }
}
