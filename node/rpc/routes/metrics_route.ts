/** `GET /metrics`. The library behind it is loaded at the first scrape. */

import { metricsRoute } from "../../../types/rpc/status.ts";
import type { HostedModule } from "../../modules/interface.ts";
import type { NodeCore } from "../core.ts";
import { type ServedRoute, serve } from "../http/serve.ts";

export function serveMetrics(core: NodeCore, modules: readonly HostedModule[]): ServedRoute {
  let loading: ReturnType<typeof load> | undefined;
  const load = async () => (await import("../metrics/metrics.ts")).createRegistry(core, modules);
  return serve(metricsRoute, async (_, context) => {
    loading ??= load();
    const registry = await loading;
    return context.body(await registry.metrics(), 200, { "content-type": registry.contentType });
  });
}
