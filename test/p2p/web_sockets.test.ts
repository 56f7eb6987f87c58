/** The transport for `/ws` against peers that break the protocol, hang, or are dropped. An error that nobody handles fails the file. */

import { once } from "node:events";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { multiaddr } from "@multiformats/multiaddr";
import t, { type Test } from "tap";
import { WebSocket, WebSocketServer } from "ws";
import { NETWORK_LIMITS, type NetworkLimits } from "../../p2p/limits.ts";
import { GUARDED_OPTIONS, GuardedSocket } from "../../p2p/transport/guarded_socket.ts";
import { createHost, type Host } from "../../p2p/transport/host.ts";
import { frame, upgradeTo } from "../support/hostile/requests.ts";
import { connectRaw } from "../support/raw_client.ts";
import { hostOptions, until } from "./support.ts";

t.setTimeout(120_000);

/** No deadline ends a connection unless a test sets one. */
async function startHost(t: Test, index: number, change: Partial<NetworkLimits> = {}): Promise<{ host: Host; port: number }> {
  const limits = { ...NETWORK_LIMITS, handshakeDeadlineMs: 100_000, ...change };
  const host = await createHost({ ...hostOptions(index), listen: ["/ip4/127.0.0.1/tcp/0/ws"], limits }, () => false);
  await host.start();
  t.teardown(() => host.stop());
  return { host, port: Number(/tcp\/(\d+)/.exec(String(host.getMultiaddrs()[0]))?.[1]) };
}

t.test("Z2: an invalid or oversized frame before any handshake, that connection ends with its close code", async (t) => {
  const { port } = await startHost(t, 0);
  const cases = [[Uint8Array.of(0x82, 0), 1002] as const, [frame(0x82, new Uint8Array(1), 2 ** 20), 1009] as const];
  for (const [bytes, code] of cases) {
    const client = await connectRaw(t, port, upgradeTo("/"));
    await client.untilText(/^HTTP\/1\.1 101 /);
    client.socket.write(bytes);
    await client.untilEnded();
    t.equal(Buffer.from((await client.untilText(/./)).slice(-2), "latin1").readUInt16BE(), code);
  }
});

t.test("Z3: clients that are silent or slow before the upgrade, each is closed after the deadline", async (t) => {
  const { port } = await startHost(t, 0, { handshakeDeadlineMs: 200 });
  for (const first of ["", "GET / HTTP/1.1\r\n"]) await t.resolves((await connectRaw(t, port, first)).untilEnded());
});

t.test("Z3: more sockets than the limit, the last one is closed", async (t) => {
  const { port } = await startHost(t, 0, { inboundSocketsMax: 2 });
  const clients = [await connectRaw(t, port), await connectRaw(t, port), await connectRaw(t, port)];
  await clients[2]?.untilEnded();
  t.strictSame(
    clients.map(({ isEnded }) => isEnded),
    [false, false, true],
  );
});

t.test("Z2: a peer that accepts and hangs, the dial fails and closes its socket", async (t) => {
  const { host } = await startHost(t, 0);
  const server = createServer().listen(0, "127.0.0.1");
  t.teardown(() => void server.close());
  await once(server, "listening");
  const deadline = new AbortController();
  const dialed = host.dial(multiaddr(`/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}/ws`), { signal: deadline.signal });
  const [socket] = (await once(server, "connection")) as [Socket];
  t.teardown(() => void socket.destroy());
  socket.on("error", () => socket.destroy()).resume();
  deadline.abort();
  await t.rejects(dialed);
  await until("the dialer has closed its socket", () => socket.destroyed);
});

t.test("Z2: either side aborts a connection, the other side loses it", async (t) => {
  const [{ host: listener }, { host: dialer }] = [await startHost(t, 0), await startHost(t, 1)];
  for (const [side, other] of [[listener, dialer] as const, [dialer, listener] as const]) {
    await dialer.dial(listener.getMultiaddrs());
    await until("both have it", () => listener.getConnections().length === 1);
    side.getConnections()[0]?.abort(new Error("dropped"));
    await t.resolves(until("the other side has none", () => other.getConnections().length === 0));
  }
});

t.test("Z2: GuardedSocket, many pings at once get fewer pongs, and the newest is answered", async (t) => {
  const server = new WebSocketServer({ ...GUARDED_OPTIONS, WebSocket: GuardedSocket, host: "127.0.0.1", port: 0 });
  await once(server, "listening");
  const client = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`);
  t.teardown(() => void [client.terminate(), server.close()]);
  const pongs: string[] = [];
  client.on("pong", (data) => pongs.push(String(data)));
  await once(client, "open");
  for (let ping = 1; ping <= 1_000; ping++) client.ping(String(ping));
  await until("the last ping is answered", () => pongs.at(-1) === "1000");
  t.ok(pongs.length < 1_000, `${pongs.length} pongs`);
});

t.test("Z11: GuardedSocket, a message in very many fragments, or among many pongs, ends the connection", async (t) => {
  const server = new WebSocketServer({ ...GUARDED_OPTIONS, WebSocket: GuardedSocket, host: "127.0.0.1", port: 0 });
  server.on("connection", (socket) => socket.on("message", () => socket.send("whole")));
  t.teardown(() => void server.close());
  await once(server, "listening");
  for (const [fragments, pongs, outcome] of [
    [1_024, 64, "whole"],
    [1_025, 0, "closed"],
    [2, 65, "closed"],
  ] as const) {
    const client = new WebSocket(`ws://127.0.0.1:${(server.address() as AddressInfo).port}`).on("error", () => undefined);
    await once(client, "open");
    const result = new Promise((resolve) => client.on("message", () => resolve("whole")).on("close", () => resolve("closed")));
    for (let fragment = 1; fragment < fragments; fragment++) client.send("x", { fin: false });
    for (let pong = 0; pong < pongs; pong++) client.pong();
    client.send("x");
    t.equal(await result, outcome);
    client.terminate();
  }
});
