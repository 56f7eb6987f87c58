/** TN32 Several clusters are ordinary testnets in one process. This is all that they know of each other. */

import { randomBytes } from "node:crypto";

/** One cluster's view of the group. */
export interface ClusterGroup {
  readonly index: number;
  /** Lets the dashboards of all clusters take commands from the same user. */
  readonly dashboardToken: string;
  /** Resolves with every cluster's value, by index, once all have given theirs for this topic. It never resolves if a cluster has failed
   *  before, so the caller also waits for the end of the testnet. */
  gather<Value>(topic: string, own: Value): Promise<readonly Value[]>;
}

/** By cluster. A single cluster has no group. */
export function createClusterGroups(count = 1): readonly (ClusterGroup | undefined)[] {
  if (count === 1) return [undefined];
  const dashboardToken = randomBytes(32).toString("hex");
  const topics = new Map<string, readonly PromiseWithResolvers<unknown>[]>();
  return Array.from({ length: count }, (_, index) => ({
    index,
    dashboardToken,
    gather<Value>(topic: string, own: Value) {
      const values = topics.get(topic) ?? Array.from({ length: count }, () => Promise.withResolvers<unknown>());
      topics.set(topic, values);
      // Boxed, so that a value that is a promise is passed on and not awaited.
      values[index]?.resolve([own]);
      return Promise.all(values.map(({ promise }) => promise)).then((boxes) => (boxes as (readonly [Value])[]).map(([value]) => value));
    },
  }));
}
