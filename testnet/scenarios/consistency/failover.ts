/** CF12 One client's connections to the validators. A scenario's faults reach a client only if its node dies, so these break too. */

import type { Fetch } from "../../../client/http.ts";
import type { ServingValidator } from "../../processes/cluster.ts";

export interface Failover {
  /** Names that only `fetch` resolves, since a validator that starts late has no address yet. */
  readonly url: readonly string[];
  readonly fetch: Fetch;
  /** Makes the node that responded last unreachable, until `restore` or until it is the only one. */
  cut(): void;
  restore(): void;
  /** How often a request has failed at that node, and another node has responded. */
  readonly count: number;
}

export function createFailover(nodes: {
  readonly validators: number;
  readonly first: number;
  readonly serving: () => readonly ServingValidator[];
}): Failover {
  const { validators, first, serving } = nodes;
  const originOf = (validator: number): string => `http://v${validator}.invalid`;
  let last: number | undefined;
  let unreachable: number | undefined;
  let state: "connected" | "refused" | "moved" = "connected";
  let count = 0;
  return {
    url: Array.from({ length: validators }, (_, at) => originOf((first + at) % validators)),
    async fetch(url, init) {
      const { origin } = new URL(url);
      const target = serving().find(({ validator }) => originOf(validator) === origin);
      const isCut = target !== undefined && target.validator === unreachable && serving().length > 1;
      if (isCut && state === "connected") state = "refused";
      if (target === undefined || isCut) throw new TypeError("fetch failed");
      const response = await fetch(target.rpc + url.slice(origin.length), init);
      last = target.validator;
      if (state === "refused") [state, count] = ["moved", count + 1];
      return response;
    },
    cut() {
      unreachable = last;
    },
    restore() {
      [unreachable, state] = [undefined, "connected"];
    },
    get count() {
      return count;
    },
  };
}
