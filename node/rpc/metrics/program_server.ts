/** Serves the metrics of a program that runs beside the nodes, such as a reporter or a gateway. */

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { Registry } from "prom-client";
import { keepAccepting } from "../../../command/accepting.ts";
import { CommandFailure, messageOf } from "../../../command/failure.ts";
import { whyForeignHost } from "../http/host_check.ts";
import { type MetricKinds, metricKindsOf } from "./metric_kinds.ts";

export interface Listening {
  readonly host: string;
  readonly port: number;
}

export interface MetricsServer {
  readonly port: number;
  close(): void;
}

export type AddMetrics = (kinds: MetricKinds) => void;

/** Serves `GET /metrics`. Throws CommandFailure "environment" if it cannot listen. */
export async function serveProgramMetrics(add: AddMetrics, { host, port }: Listening): Promise<MetricsServer> {
  const registry = new Registry();
  add(metricKindsOf(registry));
  const server = createServer((request, response) => {
    const foreign = whyForeignHost(request, host);
    if (foreign !== undefined) response.writeHead(403, { connection: "close" }).end(`${foreign}\n`);
    else if (request.url?.split("?")[0] !== "/metrics") response.writeHead(404).end();
    else void registry.metrics().then((text) => response.writeHead(200, { "content-type": registry.contentType }).end(text));
  });
  server.maxConnections = 32;
  try {
    await once(server.listen({ host, port }), "listening");
  } catch (cause) {
    throw new CommandFailure("environment", `the metrics cannot be served: ${messageOf(cause)}`, { cause });
  }
  keepAccepting(server);
  return { port: (server.address() as AddressInfo).port, close: () => server.close().closeAllConnections() };
}
