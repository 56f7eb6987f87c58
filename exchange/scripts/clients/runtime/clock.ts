/** CT1: replaces the runtime's clocks, timers and randomness by seeded ones, so that unchanged programs run in simulated time. */

import { AsyncLocalStorage } from "node:async_hooks";
import { Buffer } from "node:buffer";
import crypto from "node:crypto";
import { syncBuiltinESMExports } from "node:module";
import process from "node:process";
import timers from "node:timers";
import promises from "node:timers/promises";
import { createStream } from "../../../../chaos/trace/streams.ts";

/** A simulated process. */
export interface Program {
  readonly name: string;
  /** Its connections meet the faults. */
  readonly isExposed: boolean;
  /** Its timers never fire, and nothing that it sends arrives. */
  isDead?: boolean;
  /** What it gave to the stand-in of its listener. */
  listener?: unknown;
  /** Each ends one of its open connections. */
  readonly connections: Set<() => void>;
}

/** The program that is running. */
export const programs = new AsyncLocalStorage<Program | undefined>();

export const newProgram = (name: string, { isExposed = false } = {}): Program => ({ name, isExposed, connections: new Set() });

export function kill(program: Program): void {
  program.listener = undefined;
  for (const end of [...program.connections]) end();
  program.isDead = true;
}

/** The time of one turn of the event loop. */
export const TURN_MS = 1 / 64;
/** Clients derive ids from the time, and remember the last one. So each seed has a period of its own, after those of lower seeds. */
export const RUN_MS_MAX = 20 * 60_000;
const FIRST_WALL_MS = Date.UTC(2027, 0, 4);

const realImmediate = setImmediate;
/** The next timer is the last. */
const queue: { readonly atMs: number; timer: Timer | undefined }[] = [];
let [nowMs, wallMs] = [0, FIRST_WALL_MS];
let isRunning = false;
let entropy = createStream(0, "entropy");

/** Runs `main` in simulated time, which stands still while the runtime reads a file. */
export function simulate<Result>(seed: number, main: () => Promise<Result>): Promise<Result> {
  [entropy, nowMs, wallMs, queue.length] = [createStream(seed, "entropy"), 0, FIRST_WALL_MS + seed * RUN_MS_MAX, 0];
  const { promise, resolve, reject } = Promise.withResolvers<Result>();
  let isDone = false;
  isRunning = true;
  function step(): void {
    if (isDone) return;
    realImmediate(step);
    if ((process as unknown as { _getActiveRequests(): unknown[] })._getActiveRequests().length > 0) return;
    for (let next = queue.pop(); next !== undefined; next = queue.pop()) {
      if (next.timer === undefined || next.timer.owner?.isDead === true) continue;
      nowMs = next.atMs;
      next.timer.fire();
      return;
    }
  }
  later(undefined, 0, () => main().then(resolve, reject));
  later(undefined, RUN_MS_MAX, () => reject(new Error(`the run has not ended after ${RUN_MS_MAX / 1_000} simulated seconds`)));
  realImmediate(step);
  return promise.finally(() => {
    [isDone, isRunning] = [true, false];
  });
}

/** Runs `act` in another program. */
export function later(owner: Program | undefined, ms: number, act: () => unknown): void {
  programs.run(owner, () => new Timer(act, { ms }));
}

export function sleep<Value = void>(ms: number, value?: Value, { signal }: { readonly signal?: AbortSignal } = {}): Promise<Value> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(new DOMException("aborted", "AbortError"));
    if (signal?.aborted === true) return abort();
    signal?.addEventListener("abort", abort, { once: true });
    TIMERS.setTimeout(() => {
      signal?.removeEventListener("abort", abort);
      resolve(value as Value);
    }, ms);
  });
}

/** It cannot be undone. Call it before the simulated code is loaded. */
export function installClock(): void {
  Object.assign(globalThis, TIMERS);
  Object.assign(timers, TIMERS);
  const nextTurn = (value: unknown) => new Promise((resolve) => TIMERS.setImmediate(resolve, value));
  Object.assign(promises, { setTimeout: sleep, setImmediate: nextTurn });
  AbortSignal.timeout = (ms) => {
    const ending = new AbortController();
    TIMERS.setTimeout(() => ending.abort(new DOMException("timed out", "TimeoutError")), ms);
    return ending.signal;
  };
  performance.now = () => nowMs;
  Date.now = () => wallMs + Math.floor(nowMs);
  Math.random = () => entropy.real();
  Object.assign(globalThis.crypto, { getRandomValues: fill });
  Object.assign(crypto, {
    randomBytes: (length: number) => fill(Buffer.alloc(length)),
    randomInt: (from: number, to?: number) => (to === undefined ? entropy.below(from) : entropy.between(from, to - 1)),
  });
  syncBuiltinESMExports();
}

function fill(view: ArrayBufferView): ArrayBufferView {
  new Uint8Array(view.buffer, view.byteOffset, view.byteLength).set(entropy.bytes(view.byteLength));
  return view;
}

interface Delay {
  readonly ms: number;
  readonly repeats?: boolean;
}

class Timer {
  readonly owner = programs.getStore();
  readonly #act: () => unknown;
  readonly #delay: Delay;
  #entry: (typeof queue)[number] | undefined;

  constructor(act: () => unknown, delay: Delay) {
    this.#act = act;
    this.#delay = delay;
    this.refresh();
  }

  fire(): void {
    if (this.#delay.repeats === true) this.refresh();
    programs.run(this.owner, this.#act);
  }

  refresh(): this {
    this.close();
    this.#entry = { atMs: nowMs + this.#delay.ms, timer: this };
    let [low, high] = [0, queue.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((queue[middle]?.atMs ?? 0) > this.#entry.atMs) low = middle + 1;
      else high = middle;
    }
    queue.splice(low, 0, this.#entry);
    return this;
  }

  close(): void {
    if (this.#entry !== undefined) this.#entry.timer = undefined;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

type Callback = (...given: unknown[]) => unknown;

const clear = (timer: Timer | undefined): void => timer?.close?.();

const TIMERS = {
  setTimeout: (act: Callback, ms = 0, ...given: unknown[]) => new Timer(() => act(...given), { ms: Math.max(1, ms || 0) }),
  setInterval: (act: Callback, ms = 0) => new Timer(act, { ms: Math.max(1, ms || 0), repeats: true }),
  // Libraries use it while they load, between runs.
  setImmediate: (act: Callback, ...given: unknown[]) =>
    !isRunning && programs.getStore() === undefined ? realImmediate(act, ...given) : new Timer(() => act(...given), { ms: TURN_MS }),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
};
