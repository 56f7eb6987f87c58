/** TH9: the time that this thread has waited for others. Work that paces itself must not take that for its own. */

let totalMs = 0;

export const blockedMs = (): number => totalMs;

/** `Atomics.wait`, counted. */
export function blockOn(cells: Int32Array, index: number, value: number, timeoutMs: number): ReturnType<typeof Atomics.wait> {
  const startMs = performance.now();
  const outcome = Atomics.wait(cells, index, value, timeoutMs);
  totalMs += performance.now() - startMs;
  return outcome;
}
