/** `GET /v1/openapi.json`: the description of this RPC, made when it is first asked for. */

import { once } from "node:events";
import { Worker } from "node:worker_threads";
import type { Hono } from "hono";
import type { NodeCore } from "../core.ts";

export function addOpenApiRoute(app: Hono, core: NodeCore): void {
  let making: Promise<string> | undefined;
  app.get("/v1/openapi.json", async (context) => {
    making ??= write(core);
    try {
      return context.body(await making, 200, { "content-type": "application/json" });
    } catch (error) {
      making = undefined;
      throw error;
    }
  });
}

async function write({ identity, builder }: NodeCore): Promise<string> {
  const workerData = { version: identity.version, isBuilder: builder !== undefined };
  const worker = new Worker(new URL("../../openapi/writer.ts", import.meta.url), { workerData });
  try {
    // Rejects when the thread fails.
    const [text] = (await once(worker, "message")) as [string];
    return text;
  } finally {
    await worker.terminate();
  }
}
