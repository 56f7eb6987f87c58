/** `GET /metrics`. The library behind it is loaded at the first scrape. */

import { metricsRoute } from "../../../types/rpc/status.ts";
import type { HostedModule } from "../../modules/interface.ts";
import type { NodeCore } from "../core.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import { prefetcherOf } from "../http/serve_polled.ts";

export function serveMetrics(core: NodeCore, modules: readonly HostedModule[]): ServedRoute {
  let loading: ReturnType<typeof load> | undefined;
  async function load() {
    const { addLaterMetrics, createRegistry } = await import("../metrics/metrics.ts");
    const registry = createRegistry(core, modules);
    const standIns = new Set(modules.filter(({ isStandIn }) => isStandIn === true));
    return () => {
      for (const hosted of standIns) if (hosted.isStandIn !== true && standIns.delete(hosted)) addLaterMetrics(registry, hosted, core);
      return registry;
    };
  }
  const prefetched = prefetcherOf(core);
  return serve(metricsRoute, async (_, context) => {
    loading ??= load();
    const registry = (await loading)();
    return context.body(await prefetched(() => registry.metrics()), 200, { "content-type": registry.contentType });
  });
}
