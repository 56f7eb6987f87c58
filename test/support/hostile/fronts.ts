/** The listeners that stand in front of a node, in one process: a gateway, and a testnet's control socket and dashboard. `fronts.ts RPC_PORT SOCKET` prints their
 *  ports as a line of JSON, and runs until its standard input ends. */

import { once } from "node:events";
import type { AddressInfo } from "node:net";
import process from "node:process";
import { serve } from "@hono/node-server";
import { WebSocketServer } from "ws";
import { createGateway } from "../../../client/gateway.ts";
import { openControl } from "../../../testnet/control/wire.ts";
import { openDashboard } from "../../../testnet/dashboard/server.ts";
import type { ChainId } from "../../../types/ids.ts";

interface DenoServer {
  serve(options: object, answer: (request: Request) => Promise<Response>): { readonly addr: { readonly port: number } };
}

const [rpcPort, path = ""] = process.argv.slice(2);
const rpc = `http://127.0.0.1:${Number(rpcPort)}`;
const { chainId } = (await (await fetch(`${rpc}/v1/genesis`)).json()) as { readonly chainId: ChainId };
const token = crypto.randomUUID();

/** Served in the way that docs/reference/gateway.md names for each runtime. */
async function serveGateway(): Promise<number> {
  const { fetch, passLink } = createGateway({ nodes: [rpc], chainId });
  const { Deno } = globalThis as unknown as { readonly Deno?: DenoServer };
  if (Deno !== undefined) return Deno.serve({ hostname: "127.0.0.1", port: 0, onListen: () => undefined }, fetch).addr.port;
  const server = serve({ fetch, hostname: "127.0.0.1", port: 0 });
  const links = new WebSocketServer({ noServer: true, path: "/v1/orders", maxPayload: 2 ** 18 });
  server.on("upgrade", (request, socket, head) => links.handleUpgrade(request, socket, head, (link) => passLink(link, request.url)));
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
}

await openControl({ path, token, onCommand: async (command) => command, faults: () => [] });
const { address } = await openDashboard({ validators: 1, rpcOf: () => rpc, control: { token, strategies: [], perform: async () => ({}) } });
process.stdout.write(`${JSON.stringify({ gateway: await serveGateway(), dashboard: Number(new URL(address).port), token })}\n`);
process.stdin.on("end", () => process.exit(0)).resume();
