/** HC1 Recognises a failed assertion, whichever library made it. */

/** `node:assert`, chai and Deno's `assert` throw the first. Jest throws the second, and Vitest the first or, from `expect.extend`, the third. */
const CLASSES = ["AssertionError", "JestAssertionError", "JestExtendError"];
const WRAPPED_MAX = 64;

/** The failed assertion that was thrown, or that the thrown error wraps as its `cause` or among its `errors`. */
export function findAssertion(thrown: unknown): object | undefined {
  const queue = [thrown];
  for (const error of queue) {
    if (typeof error !== "object" || error === null) continue;
    const { name, code, matcherResult, cause, errors } = error as Readonly<Record<string, unknown>>;
    const isNamed = CLASSES.some((each) => each === name || each === error.constructor?.name);
    if (isNamed || code === "ERR_ASSERTION" || matcherResult !== undefined) return error;
    queue.push(...[cause, ...(Array.isArray(errors) ? errors : [])].slice(0, WRAPPED_MAX - queue.length));
  }
  return undefined;
}
