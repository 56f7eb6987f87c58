/** SP16: the processor time of each thread of a process, from Linux's /proc. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { systemCodeOf } from "../../command/failure.ts";

/** `v8` are the compiler's and the garbage collector's threads. `workers` are all others: signature threads, and the runtime's for files. */
export type ThreadKind = "main" | "workers" | "v8";

/** By thread id: microseconds on a core since the thread began. */
export type ThreadTimes = ReadonlyMap<string, { readonly kind: ThreadKind; readonly name: string; readonly us: number }>;

/** Microseconds for each kind of thread, and for the one thread that took the most. */
export type ThreadUsage = Readonly<Record<ThreadKind | "busiest", number>>;

const V8_THREAD = /V8|DelayedTask/;
const GONE: ReadonlySet<string | undefined> = new Set(["ENOENT", "ESRCH"]);

/** Undefined on a system that does not show these times. `proc` is where /proc is mounted. */
export function readThreadTimes(pid: number, proc = "/proc"): ThreadTimes | undefined {
  const tasks = join(proc, String(pid), "task");
  const times = new Map<string, { readonly kind: ThreadKind; readonly name: string; readonly us: number }>();
  for (const id of unlessGone(() => readdirSync(tasks)) ?? []) {
    const [schedstat, name] = ["schedstat", "comm"].map((file) => unlessGone(() => readFileSync(join(tasks, id, file), "utf8")));
    // A thread may end while the others are read.
    if (schedstat === undefined || name === undefined) continue;
    const kind = id === String(pid) ? "main" : V8_THREAD.test(name) ? "v8" : "workers";
    times.set(id, { kind, name: name.trim(), us: Number.parseInt(schedstat, 10) / 1_000 });
  }
  // A kernel without scheduler statistics shows zeros.
  return (times.get(String(pid))?.us ?? 0) > 0 ? times : undefined;
}

/** A thread that began in between counts whole, and one that ended does not count. */
export function usageBetween({ from, to }: { readonly from: ThreadTimes; readonly to: ThreadTimes }): ThreadUsage {
  const usage = { main: 0, workers: 0, v8: 0, busiest: 0 };
  for (const [id, { kind, us }] of to) {
    const usedUs = us - (from.get(id)?.us ?? 0);
    usage[kind] += usedUs;
    usage.busiest = Math.max(usage.busiest, usedUs);
  }
  return usage;
}

function unlessGone<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch (error) {
    if (GONE.has(systemCodeOf(error))) return undefined;
    throw error;
  }
}
