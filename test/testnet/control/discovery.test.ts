/** Which port a testnet takes, and which node a command asks when it is given none. */

import { chmodSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import process from "node:process";
import t, { type Test } from "tap";
import { DEFAULT_URL } from "../../../client/testnet.ts";
import { defaultNodeUrl, publishAddress, registryPath } from "../../../node/command/testnet_registry.ts";
import { claimDirectory, testnetDirectoryOf } from "../../../testnet/control/directories.ts";
import { choosePorts, isNodeAt } from "../../../testnet/dashboard/ports.ts";
import { openDashboard } from "../../../testnet/dashboard/server.ts";
import { chooseFreePorts } from "../../../testnet/ports.ts";
import { useOwnRegistry } from "../own_registry.ts";

useOwnRegistry(t);
t.beforeEach(() => void delete process.env.SEALSTONE_PORT);

/** Above the highest pid of any system. */
const DEAD_PID = 2 ** 30;

function register(name: string, text: string): string {
  const { path } = testnetDirectoryOf(name);
  claimDirectory(testnetDirectoryOf(name));
  writeFileSync(join(path, "address.json"), text);
  return path;
}

async function serve(t: Test, status: number, body: string): Promise<number> {
  const server = createServer((_, response) => response.writeHead(status, { connection: "close" }).end(body));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.teardown(() => server.close());
  return (server.address() as AddressInfo).port;
}

t.test("TN21: commands ask the testnet on the default port, or else the oldest that runs, or else the default port", async (t) => {
  t.equal(defaultNodeUrl(), DEFAULT_URL);
  register("crashed", JSON.stringify({ port: 9_001, pid: DEAD_PID, sinceMs: 1 }));
  register("torn", '{"port":90');
  t.equal(defaultNodeUrl(), DEFAULT_URL);
  publishAddress(register("a-young", ""), 9_002);
  t.equal(defaultNodeUrl(), "http://127.0.0.1:9002");
  register("b-old", JSON.stringify({ port: 9_003, pid: process.pid, sinceMs: 2 }));
  t.equal(defaultNodeUrl(), "http://127.0.0.1:9003");
  process.env.SEALSTONE_PORT = "9002";
  t.equal(defaultNodeUrl(), "http://127.0.0.1:9002");
  process.env.SEALSTONE_PORT = "9004";
  chmodSync(registryPath(), 0o777);
  t.equal(defaultNodeUrl(), "http://127.0.0.1:9004", "a registry that others can write to is ignored");
  process.env.SEALSTONE_PORT = "http";
  t.throws(defaultNodeUrl, { code: "usage", message: /^SEALSTONE_PORT must be a whole number/ });
});

t.test("choosePorts: the default port has neighbours and the released dashboard port as an alias, a named one has neither", async (t) => {
  t.match(choosePorts(undefined), { tried: { 0: 8_080, 1: 8_081, 10: 0 }, alias: 4_780 });
  t.strictSame(choosePorts(9_000), { tried: [9_000] });
  process.env.SEALSTONE_PORT = "65535";
  t.strictSame(choosePorts(undefined), { tried: [65_535, 0] });
});

t.test("openDashboard: a taken port is skipped, or is an error if it is the only one; the alias serves too", async (t) => {
  const taken = await serve(t, 200, "");
  const nodes = { validators: 1, rpcOf: () => undefined };
  const refusal = { code: "environment", message: `port ${taken} is taken; choose another with --port, or any free one with --port 0` };
  await t.rejects(openDashboard({ ...nodes, ports: { tried: [taken] } }), refusal);
  const [alias = 0] = await chooseFreePorts(1);
  const dashboard = await openDashboard({ ...nodes, ports: { tried: [taken, 0], alias } });
  t.teardown(() => dashboard.close());
  for (const address of [dashboard.address, `http://127.0.0.1:${alias}/`])
    t.match(await (await fetch(`${address}site.json`)).json(), { nodes: ["nodes/0"] });
  (await openDashboard({ ...nodes, ports: { tried: [0], alias: taken } })).close();
});

t.test("TN21: isNodeAt: a web server is no node, but a node that is busy is one", async (t) => {
  t.equal(await isNodeAt(await serve(t, 200, "<html>")), false);
  t.equal(await isNodeAt(await serve(t, 404, "{}")), false);
  t.equal(await isNodeAt(await serve(t, 503, '{"error":{"code":"busy"}}')), true);
});
