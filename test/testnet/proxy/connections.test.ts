/** The connections of a live testnet: the relay on its thread, and what is in force there. */

import { connect, createServer, type Socket } from "node:net";
import t from "tap";
import { type Connections, createConnections } from "../../../testnet/proxy/connections.ts";

const WAYS = [{ from: [0], to: [1, 2] }];

async function until(condition: () => boolean): Promise<void> {
  for (let tries = 0; !condition(); tries++) {
    if (tries > 1_000) throw new Error("it does not come to that");
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

/** One end dials port `from` has for `to`; returns what the other end hears. */
async function open(
  connections: Connections,
): Promise<{ readonly dialer: Socket; readonly heard: () => string; readonly close: () => void }> {
  let heard = "";
  const server = createServer((socket) => {
    socket.on("error", () => undefined);
    socket.on("data", (chunk) => {
      heard += chunk.toString();
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const address = server.address();
  if (address === null || typeof address === "string") throw new Error("it listens on a port");
  const dialer = connect(await connections.route({ from: 0, to: 1 }, address.port), "127.0.0.1");
  dialer.on("error", () => undefined);
  return { dialer, heard: () => heard, close: () => void server.close() };
}

t.test("createConnections: frozen until the heal, listed meanwhile, and reset", async (t) => {
  const connections = createConnections(() => 7);
  const { dialer, heard, close } = await open(connections);
  t.teardown(() => {
    dialer.destroy();
    close();
    connections.close();
  });
  dialer.write("a");
  await until(() => heard() === "a");
  connections.perform({ type: "connections", act: "freeze", label: "freeze 0:1,2", ways: WAYS });
  t.match(connections.all, [{ label: "freeze 0:1,2", sinceMs: 7 }]);
  t.same([connections.isOpen(0, 2), connections.isOpen(2, 0)], [false, true]);
  t.match(connections.stalls, [{ action: { type: "stall", from: [0], to: [1] } }, { action: { to: [2] } }]);
  // The thread takes orders in turn: once it has answered, it knows of the freeze.
  await connections.route({ from: 5, to: 6 }, 1);
  dialer.write("b");
  while ((await connections.count("freeze 0:1,2")) === 0) await new Promise((resolve) => setTimeout(resolve, 5));
  t.equal(heard(), "a");
  t.same(connections.heal(), ["freeze 0:1,2"]);
  await until(() => heard() === "ab");
  t.same(connections.all, []);
  connections.perform({ type: "connections", act: "reset", label: "reset", ways: WAYS });
  await until(() => dialer.destroyed);
  connections.perform({ type: "connections", act: "reset", label: "again", ways: WAYS });
  t.same([await connections.count("reset"), await connections.count("again")], [1, 0], "CF1: only an open connection counts");
});
