/** MK8: execution is synchronous, so a handler that returns a promise has failed. */

/** True for a promise. Nobody will await it, and a rejection that nobody handles would end the process, so this handles it. */
export function discardPromise(result: unknown): boolean {
  if (typeof result !== "object" || result === null || !("then" in result) || typeof result.then !== "function") return false;
  result.then(undefined, () => undefined);
  return true;
}
