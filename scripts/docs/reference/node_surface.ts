/** The routes and metrics that a node with every feature registers. Only declarations are read, so a placeholder stands for its state. */

import { MODULES } from "../../../modules/index.ts";
import { loadNodeParts } from "../../../node/modules/host.ts";
import type { HostedModule } from "../../../node/modules/interface.ts";
import type { ModuleService } from "../../../node/modules/service.ts";
import { servedRoutes } from "../../../node/rpc/app.ts";
import type { NodeCore } from "../../../node/rpc/core.ts";
import { allRoutesOf } from "../../../node/rpc/http/serve.ts";
import { createRegistry } from "../../../node/rpc/metrics/metrics.ts";
import type { Route } from "../../../types/rpc/route.ts";

export interface Metric {
  readonly name: string;
  readonly help: string;
  /** Undefined for the node's own histograms. */
  readonly type?: string;
  readonly labelNames?: readonly string[];
}

/** Has every property and can be called, so each optional feature counts as present. As a list it is empty. */
const PRESENT: unknown = new Proxy(() => undefined, {
  get(_, key) {
    if (key === Symbol.toPrimitive) return () => 0;
    if (key === Symbol.iterator || (key in Array.prototype && key !== "constructor")) return Reflect.get([], key).bind?.([]) ?? 0;
    return PRESENT;
  },
  apply: () => PRESENT,
});

async function hostedModules(): Promise<HostedModule[]> {
  return (await loadNodeParts(MODULES)).map(({ api, node }) => ({ name: api.name, node, service: PRESENT as ModuleService }));
}

export async function declaredRoutes(): Promise<Route[]> {
  return allRoutesOf(servedRoutes({ core: PRESENT as NodeCore, modules: await hostedModules() })).map(({ route }) => route);
}

export async function declaredMetrics(): Promise<readonly Metric[]> {
  return createRegistry(PRESENT as NodeCore, await hostedModules()).getMetricsAsArray() as unknown as readonly Metric[];
}
