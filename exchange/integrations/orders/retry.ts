/** Waits out a node that does not answer, or whose index is a moment behind its block. */

import { pause } from "../../../client/events.ts";
import { ClientError } from "../../../client/modules/errors.ts";

export const INDEX_PAUSE_MS = 10;
const PAUSE_MS_MAX = 1_000;

/** Repeats `read` while it gives undefined or throws ClientError, and logs the first failure. Throws once `signal` has aborted. */
export async function readUntilAnswered<Value>(
  subject: string,
  read: () => Promise<Value | undefined>,
  { log, signal }: { readonly log: (line: string) => void; readonly signal: AbortSignal },
): Promise<Value> {
  let isLogged = false;
  for (let pauseMs = INDEX_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS_MAX)) {
    signal.throwIfAborted();
    try {
      const value = await read();
      if (value !== undefined) return value;
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      if (!isLogged) log(`${subject} cannot be read, and is asked for again: ${error.message}`);
      isLogged = true;
    }
    await pause(pauseMs, signal);
  }
}
