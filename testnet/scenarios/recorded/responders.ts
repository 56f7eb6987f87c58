/** Finds out which validators have responded to a recorded call, so that a violation can name the one that it read from. A call is the
 *  user's own function, so only its use of `fetch` can tell. Requests that go through the user's own server are not seen. */

import { AsyncLocalStorage } from "node:async_hooks";

const observers = new AsyncLocalStorage<(url: string) => void>();
let isInstalled = false;

/** Runs `act`, and reports the URL of each of its requests that gets a response. */
export function observeResponses<Result>(act: () => Result, onResponse: (url: string) => void): Result {
  if (!isInstalled) install();
  return observers.run(onResponse, act);
}

/** The wrapper stays, since several scenarios may run at once. Outside a call it does nothing. */
function install(): void {
  isInstalled = true;
  const plain = globalThis.fetch;
  globalThis.fetch = (...given) => {
    const onResponse = observers.getStore();
    if (onResponse === undefined) return plain(...given);
    return plain(...given).then((response) => {
      onResponse(response.url);
      return response;
    });
  };
}
