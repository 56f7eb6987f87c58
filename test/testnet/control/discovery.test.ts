/** Which port a testnet takes, and which node a command asks when it is given none. */

import { chmodSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import process from "node:process";
import t, { type Test } from "tap";
import { DEFAULT_URL } from "../../../client/testnet.ts";
import { defaultNodeUrl, defaultPort, isNodeAt, mayPublish, publishAddress, registryPath } from "../../../command/testnet_registry.ts";
import { claimDirectory, findNames, removeDirectory, testnetDirectoryOf } from "../../../testnet/control/directories.ts";
import { choosePorts } from "../../../testnet/dashboard/ports.ts";
import { openDashboard } from "../../../testnet/dashboard/server.ts";
import { runSealstone } from "../../support/run_sealstone.ts";
import { useOwnRegistry } from "../own_registry.ts";

useOwnRegistry(t);
t.beforeEach(() => {
  delete process.env.SEALSTONE_PORT;
  delete process.env.SEALSTONE_NODE;
  for (const name of findNames()) removeDirectory(testnetDirectoryOf(name));
});

const BUSY = '{"error":{"code":"busy"}}';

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
  t.equal(await defaultNodeUrl(), DEFAULT_URL);
  const webServer = await serve(t, 404, "");
  process.env.SEALSTONE_PORT = `${webServer}`;
  register("crashed", JSON.stringify({ port: 9_001, pid: DEAD_PID, sinceMs: 1 }));
  register("torn", '{"port":90');
  t.equal(await defaultNodeUrl(), `http://127.0.0.1:${webServer}`);
  publishAddress(register("a-young", ""), 9_002);
  t.equal(await defaultNodeUrl(), "http://127.0.0.1:9002");
  register("b-old", JSON.stringify({ port: 9_003, pid: process.pid, sinceMs: 2 }));
  t.equal(await defaultNodeUrl(), "http://127.0.0.1:9003");
  process.env.SEALSTONE_PORT = "9002";
  t.equal(await defaultNodeUrl(), "http://127.0.0.1:9002");
  process.env.SEALSTONE_PORT = `${webServer}`;
  chmodSync(registryPath(), 0o777);
  t.equal(await defaultNodeUrl(), `http://127.0.0.1:${webServer}`, "a registry that others can write to is ignored");
  chmodSync(registryPath(), 0o700);
  process.env.SEALSTONE_PORT = "http";
  await t.rejects(defaultNodeUrl(), { code: "usage", message: /^SEALSTONE_PORT must be a whole number/ });
});

t.test("TN21: a testnet on another port never takes commands away from a real node on the default port", async (t) => {
  const [node, testnet] = [await serve(t, 503, BUSY), await serve(t, 200, '{"from":"testnet"}')];
  process.env.SEALSTONE_PORT = `${node}`;
  t.equal(await mayPublish(testnet), false, "the node was there first");
  t.equal(await mayPublish(node), true, "the testnet has the default port itself");
  publishAddress(register("earlier", ""), testnet);
  t.match(await runSealstone("query", "genesis"), { stderr: `127.0.0.1:${node}/v1/genesis` }, "the node came later");
  process.env.SEALSTONE_PORT = `${await serve(t, 404, "")}`;
  t.match(await runSealstone("query", "genesis"), { json: { from: "testnet" } });
  t.equal(await mayPublish(testnet), true);
});

t.test("TN21: a second testnet is registered although the first one has the default port", async (t) => {
  const first = await serve(t, 503, BUSY);
  process.env.SEALSTONE_PORT = `${first}`;
  publishAddress(register("first", ""), first);
  t.equal(await mayPublish(9_002), true);
});

t.test("SEALSTONE_PORT: the value of Kubernetes is ignored, and a wrong one does not stop a command that has its node", async (t) => {
  process.env.SEALSTONE_PORT = "tcp://203.0.113.1:4001";
  t.equal(defaultPort(), 8_080);
  process.env.SEALSTONE_PORT = "http";
  t.match(await runSealstone("query", "genesis", "--node", `127.0.0.1:${await serve(t, 200, "{}")}`), { code: 0 });
});

t.test("choosePorts: the default port has neighbours, and a named one has none", async (t) => {
  t.match(choosePorts(undefined), { 0: 8_080, 1: 8_081, 10: 0 });
  t.strictSame(choosePorts(9_000), [9_000]);
  process.env.SEALSTONE_PORT = "65535";
  t.strictSame(choosePorts(undefined), [65_535, 0]);
});

t.test("openDashboard: a taken port is skipped, or is an error if it is the only one", async (t) => {
  const taken = await serve(t, 200, "");
  const nodes = { validators: 1, rpcOf: () => undefined };
  const refusal = { code: "environment", message: `port ${taken} is taken; choose another with --port, or any free one with --port 0` };
  await t.rejects(openDashboard({ ...nodes, ports: [taken] }), refusal);
  const dashboard = await openDashboard({ ...nodes, ports: [taken, 0] });
  t.teardown(() => dashboard.close());
  t.match(await (await fetch(`${dashboard.address}site.json`)).json(), { nodes: ["nodes/0"] });
});

t.test("TN21: isNodeAt: a web server is no node, but a node that is busy is one", async (t) => {
  t.equal(await isNodeAt(await serve(t, 200, "<html>")), false);
  t.equal(await isNodeAt(await serve(t, 200, '{"status":"ok"}')), false);
  t.equal(await isNodeAt(await serve(t, 404, "{}")), false);
  t.equal(await isNodeAt(await serve(t, 503, BUSY)), true);
});
