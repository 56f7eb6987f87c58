/** `GET /metrics`. The library behind it is loaded at the first scrape. */

import type { Hono } from "hono";
import type { NodeCore } from "../core.ts";

export function addMetricsRoute(app: Hono, core: NodeCore): void {
  let loading: ReturnType<typeof load> | undefined;
  const load = async () => (await import("../metrics/metrics.ts")).createRegistry(core);
  app.get("/metrics", async (context) => {
    loading ??= load();
    const registry = await loading;
    return context.body(await registry.metrics(), 200, { "content-type": registry.contentType });
  });
}
