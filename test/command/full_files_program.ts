/** Connects to each listener while the process has no free file, frees the files, and prints the listeners that serve again. */

import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { connect } from "node:net";
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { Hono } from "hono";
import { keepAccepting } from "../../command/accepting.ts";
import { startRpcServer } from "../../node/rpc/http/server.ts";
import { serveProgramMetrics } from "../../node/rpc/metrics/program_server.ts";
import { startNode, validatorsOf } from "../p2p/support.ts";

const HTTP = "GET / HTTP/1.1\r\nHost: localhost\r\n\r\n";
const address = { host: "127.0.0.1", port: 0 };
const rpc = await startRpcServer({ app: new Hono(), ...address, origins: [], connectionsMax: 8 });
const metrics = await serveProgramMetrics(() => undefined, address);
const { network } = await startNode({ validators: validatorsOf(1), self: undefined, keepAccepting });
const listeners = [
  ["rpc", Number(new URL(rpc.url).port), HTTP],
  ["metrics", metrics.port, HTTP],
  ["peers", Number(network.addresses[0].split("/")[4]), "\x13/multistream/1.0.0\n"],
] as const;

async function isServed(port: number, request: string): Promise<boolean> {
  const socket = connect(port, address.host);
  socket.write(request);
  return Promise.race([once(socket, "data").then(() => true), sleep(20_000, false)]);
}

// Deno opens files for its signals at their first use, and panics if it cannot.
process.on("SIGUSR2", () => undefined);
await Promise.all(listeners.map(([, port, request]) => isServed(port, request)));
const files = [];
try {
  for (;;) files.push(openSync("/dev/null", "r"));
} catch (error) {
  if (error.code !== "EMFILE") throw error;
}
for (const file of files.splice(0, listeners.length)) closeSync(file);
const unaccepted = listeners.map(([, port]) => connect(port, address.host).on("error", () => undefined));
await Promise.all(unaccepted.map((socket) => once(socket, "connect")));
await sleep(200);
for (const file of files) closeSync(file);
const served = await Promise.all(listeners.map(async ([name, port, request]) => ((await isServed(port, request)) ? [name] : [])));
process.stdout.write(served.flat().join(), () => process.exit(0));
