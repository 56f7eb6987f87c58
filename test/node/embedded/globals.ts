/** Records what a library could change for the whole program, so that two records can be compared. */

import { Buffer } from "node:buffer";
import cluster from "node:cluster";
import dns from "node:dns";
import { EventEmitter } from "node:events";
import module from "node:module";
import process from "node:process";
import v8 from "node:v8";

type Globals = ReadonlyMap<string, unknown>;

/** The runtime itself changes the properties of these. */
const CHANGING = new Set(["process", "global", "globalThis", "self", "RegExp", "Deno", "localStorage", "sessionStorage"]);

export function recordGlobals(): Globals {
  // The runtimes create many globals at their first use.
  for (const key of Reflect.ownKeys(globalThis)) if (!CHANGING.has(String(key))) Reflect.get(globalThis, key);
  const found = new Map<string, unknown>();
  const add = (path: string, object: unknown): void => {
    for (const key of Reflect.ownKeys(Object(object))) {
      const descriptor = Object.getOwnPropertyDescriptor(object, key);
      found.set(`${path}.${String(key)}`, descriptor?.get ?? descriptor?.value);
    }
  };
  add("globalThis", globalThis);
  for (const name of Object.getOwnPropertyNames(globalThis).filter((each) => /^[A-Z]|^console$/.test(each) && !CHANGING.has(each))) {
    const value: unknown = Reflect.get(globalThis, name);
    add(name, value);
    add(`${name}.prototype`, Object(value).prototype);
  }
  add("env", { ...process.env });
  for (const [name, emitter] of Object.entries<EventEmitter>({ process, cluster }))
    for (const event of emitter.eventNames()) found.set(`${name} listeners of ${String(event)}`, emitter.listenerCount(event));
  add("settings", {
    title: process.title,
    umask: process.umask(),
    exitCode: process.exitCode,
    directory: process.cwd(),
    poolSize: Buffer.poolSize,
    maxListeners: EventEmitter.defaultMaxListeners,
    lookup: dns.lookup,
    v8Flags: v8.cachedDataVersionTag(),
    compileCache: module.getCompileCacheDir?.(),
  });
  return found;
}

export function changedSince(before: Globals): string[] {
  const now = recordGlobals();
  const names = new Set([...before.keys(), ...now.keys()]);
  return [...names].filter((name) => before.has(name) !== now.has(name) || !Object.is(before.get(name), now.get(name)));
}
