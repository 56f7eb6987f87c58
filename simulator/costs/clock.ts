/** CO3 Processor time of this thread, which other processes and the compiler's threads do not add to. */

import process from "node:process";

export function threadUs(): number {
  // Linux updates a thread's figure only every few milliseconds, or when the whole process is asked for.
  const ofProcess = process.cpuUsage();
  const { user, system } = "threadCpuUsage" in process ? process.threadCpuUsage() : ofProcess;
  return user + system;
}

/** The time of `body`. Elapsed time is an upper bound, and the finer one for a run that nothing interrupts. */
export function usOf(body: () => void): number {
  const [startUs, startMs] = [threadUs(), performance.now()];
  body();
  const elapsedUs = 1_000 * (performance.now() - startMs);
  return Math.min(elapsedUs, threadUs() - startUs || elapsedUs);
}
