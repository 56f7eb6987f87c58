/** What a node binds and reports. The gate runs this file on both runtimes, since Deno's sockets on `::` also take IPv4. */

import { once } from "node:events";
import { connect, createServer } from "node:net";
import t, { type Test } from "tap";
import type { NetworkOptions } from "../../p2p/options.ts";
import { chooseFreePorts } from "../../testnet/network/ports.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { WITH_IPV6 } from "../support/ipv6.ts";
import { startNode, stopAll, type TestNode, until, validatorsOf } from "./support.ts";

const validators = validatorsOf(3);

async function start(t: Test, self: number, options: Partial<NetworkOptions>): Promise<TestNode> {
  const node = await startNode({ validators, self: ValidatorIndex.of(self), ...options });
  t.teardown(() => stopAll([node]));
  return node;
}

async function hold(t: Test, host: string, port: number): Promise<void> {
  const server = createServer().listen(port, host);
  t.teardown(() => void server.close());
  await once(server, "listening");
}

const detailsOf = (node: TestNode, code: string): string[] => node.events.flatMap((event) => (event.code === code ? event.detail : []));
const wildcardsOf = (port: number, suffix = ""): string[] => [`/ip4/0.0.0.0/tcp/${port}${suffix}`, `/ip6/::/tcp/${port}${suffix}`];

for (const suffix of ["", "/ws"]) {
  t.test(`LI2: both wildcards on one port${suffix}, as releases write them: peers link over both families`, WITH_IPV6, async (t) => {
    const [port] = await chooseFreePorts(1);
    const node = await start(t, 0, { listen: wildcardsOf(port, suffix) });
    const addresses = [`/ip4/127.0.0.1/tcp/${port}${suffix}`, `/ip6/::1/tcp/${port}${suffix}`];
    for (const [index, address] of addresses.entries()) {
      await start(t, index + 1, { listen: [], peers: [{ validator: ValidatorIndex.of(0), addresses: [address] }] });
      await until(`a link over ${address}`, () => node.links.get(index + 1) === true);
      t.ok(node.network.addresses.includes(`${address}/p2p/${node.network.self}`), "it publishes the address");
      t.match(detailsOf(node, "listening")[0], `${address}/p2p/${node.network.self}`);
    }
    const hosts = () => node.network.peers.flatMap((peer) => peer.addresses).map((address) => address.split("/tcp")[0]);
    await until("both have identified themselves", () => hosts().length === 2);
    t.strictSame(hosts().sort(), ["/ip4/127.0.0.1", "/ip6/::1"], "each peer has the address of its own family");
    t.strictSame(detailsOf(node, "listenFailed"), []);
  });

  t.test(`LI1: the IPv6 port${suffix} is taken: a warning, and the bound addresses in place of announce`, WITH_IPV6, async (t) => {
    const [port] = await chooseFreePorts(1);
    await hold(t, "::1", port);
    const listen = [`/ip4/127.0.0.1/tcp/${port}${suffix}`, `/ip6/::1/tcp/${port}${suffix}`];
    const node = await start(t, 0, { listen, announce: [listen[1]] });
    t.strictSame(detailsOf(node, "listening"), [`${listen[0]}/p2p/${node.network.self}`]);
    t.match(detailsOf(node, "listenFailed"), [new RegExp(`^cannot listen on ${listen[1]} \\(.*EADDRINUSE`)]);
  });
}

const ON_LINUX = { skip: WITH_IPV6.skip || (process.platform !== "linux" && "other systems bind a wildcard beside an address") };

t.test("LI2: another program has the port: with IPv6 the node warns and serves IPv4, with IPv4 it does not start", ON_LINUX, async (t) => {
  const [first, second] = await chooseFreePorts(2);
  await hold(t, "::1", first);
  const node = await start(t, 0, { listen: wildcardsOf(first) });
  t.match(detailsOf(node, "listenFailed"), [`cannot listen on /ip6/::/tcp/${first} `]);
  t.match(detailsOf(node, "listening")[0], `/ip4/127.0.0.1/tcp/${first}/`);
  await hold(t, "127.0.0.1", second);
  await t.rejects(start(t, 1, { listen: wildcardsOf(second) }), { code: "start", message: /EADDRINUSE/ });
});

t.test("LI2: one IPv4 address beside the IPv6 wildcard: no other IPv4 address takes connections", ON_LINUX, async (t) => {
  const [port] = await chooseFreePorts(1);
  const node = await start(t, 0, { listen: [`/ip4/127.0.0.1/tcp/${port}`, `/ip6/::/tcp/${port}`] });
  await t.rejects(once(connect(port, "127.0.0.2"), "connect"), { code: "ECONNREFUSED" });
  t.equal(detailsOf(node, "listenFailed").length, "Deno" in globalThis ? 1 : 0);
});
