/** `GET /metrics`. The library behind it is loaded at the first scrape. */

import { metricsRoute } from "../../../types/rpc/status.ts";
import type { HostedModule } from "../../modules/interface.ts";
import type { NodeCore } from "../core.ts";
import { type ServedRoute, serve } from "../http/serve.ts";
import { prefetcherOf } from "../http/serve_polled.ts";

export function serveMetrics(core: NodeCore, modules: readonly HostedModule[]): ServedRoute {
  let loading: ReturnType<typeof load> | undefined;
  const load = async () => (await import("../metrics/metrics.ts")).createRegistry(core, modules);
  const prefetched = prefetcherOf(core);
  return serve(metricsRoute, async (_, context) => {
    loading ??= load();
    const registry = await loading;
    return context.body(await prefetched(() => registry.metrics()), 200, { "content-type": registry.contentType });
  });
}
