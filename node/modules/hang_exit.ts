/** DM13 A testnet's validator ends itself when a call of the application never returns, and logs which call it was. Nothing can interrupt
 *  that call, so another thread does both. No other node has this thread. */

import { getEnvironmentData, setEnvironmentData, Worker } from "node:worker_threads";
import type { CallObserver } from "./observed_handlers.ts";

const KEY = "sealstone hang exit";
/** Processor time of the whole process, so a paused or starved validator is not ended. Its other threads count too. */
const PROCESSOR_MS_MAX = 10_000;
const POLL_MS = 250;
const TEXT_LENGTH_MAX = 256;

/** `state` has the number of the running call or 0, the length of its text, and then that text. */
const PROGRAM = `
const { state, processorMsMax, pollMs } = process.getBuiltinModule("node:worker_threads").workerData;
const usedMs = () => (process.cpuUsage().user + process.cpuUsage().system) / 1000;
let seen = { call: 0, usedMs: 0 };
setInterval(() => {
  const call = Atomics.load(state, 0);
  if (call === 0 || call !== seen.call) seen = { call, usedMs: usedMs() };
  if (usedMs() - seen.usedMs < processorMsMax) return;
  const what = String.fromCharCode(...state.subarray(2, 2 + state[1]));
  const msg = what + " did not return within " + processorMsMax / 1000 + " s of processor time, so this validator ends";
  process.getBuiltinModule("node:fs").writeSync(2, JSON.stringify({ level: 60, time: Date.now(), msg }) + "\\n");
  process.kill(process.pid, "SIGKILL");
}, pollMs);`;

let observer: CallObserver | undefined;

/** It holds for the applications that this thread, or a thread that it starts, loads from now on. */
export const exitOnHang = (processorMsMax = PROCESSOR_MS_MAX): void => setEnvironmentData(KEY, processorMsMax);

/** Undefined without `exitOnHang`. */
export function hangExitObserver(): CallObserver | undefined {
  const processorMsMax = getEnvironmentData(KEY);
  if (typeof processorMsMax === "number") observer ??= createObserver(processorMsMax);
  return observer;
}

function createObserver(processorMsMax: number): CallObserver {
  const state = new Int32Array(new SharedArrayBuffer((2 + TEXT_LENGTH_MAX) * Int32Array.BYTES_PER_ELEMENT));
  let calls = 0;
  return ({ what, context }, run) => {
    // Most threads that load an application never call it.
    if (calls === 0) new Worker(PROGRAM, { eval: true, execArgv: [], workerData: { state, processorMsMax, pollMs: POLL_MS } }).unref();
    const text = `At height ${context?.height}, ${what}`;
    state[1] = Math.min(text.length, TEXT_LENGTH_MAX);
    for (let at = 0; at < state[1]; at++) state[2 + at] = text.charCodeAt(at);
    calls = (calls % 2 ** 30) + 1;
    Atomics.store(state, 0, calls);
    try {
      return run();
    } finally {
      Atomics.store(state, 0, 0);
    }
  };
}
