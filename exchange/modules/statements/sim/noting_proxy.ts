/** An address for the agent of a chaos scenario. It passes requests on to a validator, and first shows each transaction to the auditor,
 *  which accepts none in a block that it has not seen submitted. */

import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import type { RealNodes } from "../../../../chaos/workload/module_workload.ts";
import { transactionBatchCodec } from "../../../../types/message.ts";
import { submitBatchRoute } from "../../../../types/rpc/transactions.ts";

/** Returns its URL. It closes when the run ends. */
export async function startNotingProxy({ urls, signal, noteSubmitted }: RealNodes): Promise<string> {
  async function forward(request: IncomingMessage): Promise<{ readonly status: number; readonly bytes: Uint8Array }> {
    const { method = "GET", url = "/" } = request;
    const body = method === "POST" ? new Uint8Array(await buffer(request)) : null;
    if (body !== null && /^\/v1\/transactions(\?|$)/.test(url)) noteSubmitted(body);
    const batch = body !== null && url.startsWith(submitBatchRoute.path) ? transactionBatchCodec.decode(body) : undefined;
    for (const bytes of batch?.ok === true ? batch.value : []) noteSubmitted(bytes);
    const headers = { "content-type": request.headers["content-type"] ?? "application/json" };
    const response = await fetch(`${urls()[0]}${url}`, { method, body, headers, signal });
    return { status: response.status, bytes: await response.bytes() };
  }
  const server = createServer((request, response) => {
    forward(request).then(
      ({ status, bytes }) => response.writeHead(status, { "content-type": "application/json" }).end(bytes),
      () => response.destroy(),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  server.unref();
  signal.addEventListener("abort", () => server.close().closeAllConnections(), { once: true });
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
