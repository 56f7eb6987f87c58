/** TH12: lets a thread see, without a call, that the main thread's event loop turns. The watcher counts its own ticks and the main thread
 *  resets the count, so no clocks are compared, and a pause of the whole process is no silence. */

const TICK_MS = 500;

export const createHeartbeat = (): Int32Array => new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));

/** On the main thread. Returns the function that ends it. */
export function beat(heartbeat: Int32Array): () => void {
  const timer = setInterval(() => Atomics.store(heartbeat, 0, 0), TICK_MS).unref();
  return () => clearInterval(timer);
}

/** On the other thread, until it ends. The function returns for how many ms the main thread has been silent. */
export function watchHeartbeat(heartbeat: Int32Array): () => number {
  setInterval(() => Atomics.add(heartbeat, 0, 1), TICK_MS).unref();
  return () => Atomics.load(heartbeat, 0) * TICK_MS;
}
