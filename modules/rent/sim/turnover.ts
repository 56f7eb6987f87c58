/** CS6: in a scenario that prunes, leaves stay cold until every rotation has taken effect and the other nodes have pruned their
 *  eviction. On real processes the successors must then serve each leaf with its proof. */

import { isDeepStrictEqual } from "node:util";
import type { ModuleWorkload, WorkloadContext } from "../../../chaos/workload/module_workload.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { ProvenLeaf } from "../../../types/rent/leaf.ts";
import { queryRouteOf } from "../../../types/rpc/module_routes.ts";
import { urlOf } from "../../../types/rpc/route.ts";
import { t } from "../../../types/schema/index.ts";
import { rent } from "../api.ts";

export interface Turnover extends Required<Omit<ModuleWorkload, "readNodes" | "untested">> {
  /** Call right after the leaves' eviction. Calls `revive` with the time from which they may be revived, which is at least `atUs`. */
  wait(leaves: readonly ProvenLeaf[], atUs: number, revive: (atUs: number) => void): void;
}

const ROUTE = queryRouteOf(rent, rent.queries.cold);
const RESPONSE = t.object({ height: t.u64, output: t.object(rent.queries.cold.output) });

export function createTurnover({ scenario, workload, askValidator }: WorkloadContext): Turnover {
  const successors = scenario.members?.changes.flatMap((change) => (change.type === "rotate" ? [change.to] : [])) ?? [];
  const inactive = new Set(successors);
  const oldestHeights = scenario.weights.map(() => 1);
  const waiting: (() => void)[] = [];
  const unserved = new Map<readonly ProvenLeaf[], string>();
  let evictedHeight = 0;
  let nowUs = 0;

  const findMissing = (): readonly string[] => [
    ...oldestHeights.flatMap((oldest, node) =>
      oldest > evictedHeight || successors.includes(node) ? [] : [`pruning of height ${evictedHeight} by validator ${node}`],
    ),
    ...[...inactive].map((node) => `first epoch of validator ${node}`),
  ];

  /** The successors take turns, and each is asked at least once. */
  async function check(leaves: readonly ProvenLeaf[], onServed: () => void): Promise<void> {
    const accounts = [...new Set(leaves.map(({ account }) => account))];
    for (let turn = 0; turn < Math.max(accounts.length, successors.length); turn++) {
      const account = accounts[turn % accounts.length] as AccountId;
      const node = successors[turn % successors.length] ?? 0;
      unserved.set(leaves, `response of validator ${node} with the right cold leaves of ${account}`);
      const served = RESPONSE.read(await askValidator?.(node, urlOf(ROUTE, { account, from: 1 })))?.output.leaves;
      const expected = leaves.filter((leaf) => leaf.account === account);
      if (!isDeepStrictEqual(served, expected)) return;
    }
    unserved.delete(leaves);
    onServed();
  }

  return {
    wait(leaves, atUs, revive) {
      if (scenario.protocol.prunes !== true) return revive(atUs);
      evictedHeight = workload.simulatedClient.finalHeight;
      const onServed = (): void => revive(Math.max(atUs, nowUs));
      waiting.push(askValidator === undefined ? onServed : () => void check(leaves, onServed));
    },
    observe(event) {
      nowUs = event.atUs;
      if (event.type === "pruned") oldestHeights[event.validator] = event.height;
      else if (event.type === "epochBegan" && event.seats.includes(event.validator)) inactive.delete(event.validator);
      else return;
      if (findMissing().length === 0) for (const proceed of waiting.splice(0)) proceed();
    },
    outstanding: () => [...(waiting.length === 0 ? [] : findMissing()), ...unserved.values()],
  };
}
