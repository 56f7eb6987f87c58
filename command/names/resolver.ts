/** The resolver for all host names that a program connects to.
 *  NR4 One open lookup for each name. NR5 The last good addresses. NR7 Who uses it. */

import dns, { type LookupAddress } from "node:dns";
import type { LookupFunction } from "node:net";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";
import { OWN_RUNTIME } from "../paths.ts";
import { guardFetch } from "./guarded_fetch.ts";
import { type Ask, createHelpers, NAMES_MAX, needsLookup } from "./helpers.ts";

/** Well within the deadlines of a dial and of the signer's handshake. */
const FALLBACK_MS = 500;

const runtimeLookup = dns.lookup;
const runtimeFetch = globalThis.fetch;
const askOnce = withOneOpenLookup(createHelpers());
const resolve = withLastGood(askOnce);

/** The `lookup` option of `net.connect` and of all that is built on it. */
export const lookUpName: LookupFunction = (name, options, callback) => {
  if (!needsLookup(name)) return runtimeLookup(name, options, callback);
  const { family, hints, order = dns.getDefaultResultOrder(), all } = options;
  // The callback runs outside the promise, so that what it throws is no rejection.
  resolve({ name, family, hints, order }).then(
    (addresses) => {
      const { address, family } = addresses[0] as LookupAddress;
      queueMicrotask(() => (all === true ? callback(null, [...addresses]) : callback(null, address, family)));
    },
    (error: Error) => queueMicrotask(() => callback(copyOf(error), "")),
  );
};

/** NR7: makes it the default of this thread, for `fetch`, `WebSocket` and all libraries. Deno never calls `dns.lookup` (NR8). */
export function useResolver(): void {
  if (OWN_RUNTIME === "deno") {
    globalThis.fetch = guardFetch(runtimeFetch, askOnce);
    return;
  }
  dns.lookup = new Proxy(runtimeLookup, {
    apply(target, self, given: unknown[]) {
      const [name, options] = given;
      const isSocketCall = typeof name === "string" && typeof options === "object" && options !== null && given.length === 3;
      return Reflect.apply(isSocketCall ? lookUpName : target, self, given);
    },
  });
}

/** NR4. The helpers bound the number of open lookups. */
export function withOneOpenLookup(ask: Ask): Ask {
  const open = new Map<string, Promise<LookupAddress[]>>();
  return (question) => {
    const key = JSON.stringify(question);
    const lookup = open.get(key) ?? ask(question).finally(() => open.delete(key));
    open.set(key, lookup);
    return lookup;
  };
}

/** NR5. A result that comes too late for its caller serves the next one. */
export function withLastGood(ask: Ask): Ask {
  const lastGood = createBoundedMap<string, LookupAddress[]>(NAMES_MAX);
  return (question) => {
    const key = JSON.stringify(question);
    const known = lastGood.get(key);
    const { promise, resolve, reject } = Promise.withResolvers<LookupAddress[]>();
    const timer = known && setTimeout(() => resolve(known), FALLBACK_MS);
    function onAddresses(addresses: LookupAddress[]): void {
      lastGood.set(key, addresses);
      resolve(addresses);
    }
    // "No such name" is no exception: the system also says so when it could not ask a name server.
    const onError = (error: Error): void => (known === undefined ? reject(error) : resolve(known));
    void ask(question)
      .then(onAddresses, onError)
      .then(() => clearTimeout(timer));
    return promise;
  };
}

/** libp2p writes into an error's message, so callers must not share one. */
const copyOf = (error: Error): Error => Object.assign(new Error(error.message), error);
