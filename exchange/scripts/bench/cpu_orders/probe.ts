/** SP19: runs on each thread of a measured validator. It is copied into a temporary checkout, whose sources are patched to call it, so it
 *  imports nothing of the project. It appends notes to a file in the validator's folder, and reads its orders from another. */

import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import threads from "node:worker_threads";

export interface ProbeControl {
  /** The server shape. It is read when a verifier starts. */
  readonly acceptsAll?: boolean;
  /** Executing this height takes a second longer. */
  readonly slowHeight?: number;
  /** While it is set, each thread records a profile, to a file whose path begins with this. */
  readonly profile?: string | undefined;
}

export type ProbeNote = { readonly atMs: number } & (
  | { readonly type: "checked"; readonly count: number }
  | { readonly type: "proposed"; readonly view: number; readonly namedHeight: number }
  | { readonly type: "voted"; readonly view: number }
  | { readonly type: "executed" | "slowed"; readonly height: number }
);

export const PROBE = { variable: "SEALSTONE_BENCH_PROBE", control: "probe.json", notes: "probe.ndjson", everyMs: 200, slowMs: 1_000 };

/** The same in all processes of a machine. */
export const machineMs = (): number => performance.timeOrigin + performance.now();

const folder = process.env[PROBE.variable];
const readControl = (): ProbeControl => (folder === undefined ? {} : JSON.parse(readFileSync(join(folder, PROBE.control), "utf8")));
const notes: ProbeNote[] = [];
let control = readControl();
let checkedCount = 0;
let endProfile: (() => void) | undefined;
const timer = folder === undefined ? undefined : setInterval(exchange, PROBE.everyMs, folder).unref();

/** Undefined with real checks. A verifier's own checks are not counted. */
export function acceptingVerifier(): object | undefined {
  clearInterval(timer);
  return control.acceptsAll ? { verify: (checks: readonly unknown[]) => checks.map(() => true), build: () => undefined } : undefined;
}

export function noteCheck(): void {
  checkedCount += 1;
}

export function noteProposal(header: { readonly view: number; readonly executedHeight: number }): void {
  notes.push({ type: "proposed", atMs: machineMs(), view: header.view, namedHeight: header.executedHeight });
}

export function noteVote({ kind, view }: { readonly kind: string; readonly view: number }): void {
  if (kind !== "commit") notes.push({ type: "voted", atMs: machineMs(), view });
}

/** A slow block holds its thread without computing, since all validators share the cores here. */
export function noteExecution({ height }: { readonly height: number }): void {
  if (height === control.slowHeight) {
    notes.push({ type: "slowed", atMs: machineMs(), height });
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PROBE.slowMs);
  }
  notes.push({ type: "executed", atMs: machineMs(), height });
}

function exchange(directory: string): void {
  if (checkedCount > 0) notes.push({ type: "checked", atMs: machineMs(), count: checkedCount });
  checkedCount = 0;
  if (notes.length > 0) appendFileSync(join(directory, PROBE.notes), `${JSON.stringify(notes.splice(0))}\n`);
  control = readControl();
  if (control.profile !== undefined) endProfile ??= beginProfile(control.profile);
  else {
    endProfile?.();
    endProfile = undefined;
  }
}

function beginProfile(prefix: string): () => void {
  const session = new (process.getBuiltinModule("node:inspector").Session)();
  const file = `${prefix}-${threads.isMainThread ? "main" : threads.threadName}.cpuprofile`;
  session.connect();
  session.post("Profiler.enable");
  session.post("Profiler.start");
  return () => session.post("Profiler.stop", (_, { profile }) => writeFileSync(file, JSON.stringify(profile)));
}
