/** TN46: the option `--regions`, and the relay's delays on a clock that jumps to each timer. */

import { once } from "node:events";
import { connect, createServer } from "node:net";
import { buffer } from "node:stream/consumers";
import t, { type Test } from "tap";
import { listedFullNodes, reachOf } from "../../../testnet/guests/guest_routes.ts";
import { parseOptions } from "../../../testnet/options/options.ts";
import { describeRegions, oneWayMsOf, topologyOf } from "../../../testnet/options/regions.ts";
import { openLines, WINDOW_BYTES } from "../../../testnet/proxy/delay_line.ts";
import { closeSocket, createRelay } from "../../../testnet/proxy/relay.ts";
import { layoutOf } from "../../../testnet/signers/layout.ts";

t.setTimeout(120_000);

const REGIONS = ["eu", "us", "asia"];
const PAIR = { from: 0, to: 1 };

async function dialEcho(t: Test, jitter: number) {
  let nowMs = 0;
  const clock = {
    nowMs: () => nowMs,
    after(ms: number, act: () => void) {
      const dueMs = nowMs + Math.ceil(ms);
      setImmediate(() => {
        nowMs = Math.max(nowMs, dueMs);
        act();
      });
    },
  };
  const server = createServer({ allowHalfOpen: true }, (socket) => socket.on("error", () => undefined).pipe(socket)).listen(0, "127.0.0.1");
  await once(server, "listening");
  const relay = createRelay(clock);
  const socket = connect(await relay.route(PAIR, server.address().port, { outMs: 100, backMs: 130, jitter }), "127.0.0.1");
  t.teardown(() => {
    socket.destroy();
    relay.close();
    server.close();
  });
  return { socket, relay, clock };
}

t.test("TN46: the first echo takes two round trips, and a later one takes one, also after a heal", async (t) => {
  const { socket, relay, clock } = await dialEcho(t, 0);
  for (const expectedMs of [460, 690]) {
    socket.write("x");
    await once(socket, "data");
    t.equal(clock.nowMs(), expectedMs);
    relay.stall([PAIR]);
    relay.stall([]);
  }
});

t.test("TN46: with jitter, more than a window arrives whole, in order, and before the end", async (t) => {
  const { socket } = await dialEcho(t, 1);
  const sent = new Uint8Array(3 * WINDOW_BYTES).map((_, index) => index % 251);
  socket.end(sent);
  t.ok((await buffer(socket)).equals(sent));
  const { out } = openLines({ outMs: 1, backMs: 1, jitter: 0 }, { nowMs: () => 0, after: () => undefined });
  out.carry(WINDOW_BYTES, () => t.fail("no time has passed"));
  t.ok(out.isFull);
});

t.test("TN46: validators take the regions in turn, with their signers, standbys and full nodes", async (t) => {
  const topology = topologyOf(REGIONS, 4);
  t.equal(describeRegions(REGIONS, 4), "Validators in eu (0, 3), us (1), asia (2), with round trips of up to 230 ms");
  const layout = layoutOf({ hasStandby: true, validators: [2] }, { directory: "", validators: 4, builders: 1 });
  t.match(layout, [{ signer: { beside: 2 }, nodes: [{ index: 2 }, { beside: 2 }] }]);
  // This route returns the delay in place of a port.
  const reach = reachOf(async (_pair, _port, beside) => oneWayMsOf(topology, beside));
  const addresses = [1, 2, 3, 4].map((port) => `/ip4/127.0.0.1/tcp/${port}`);
  const delaysOf = async (kind: "v" | "f") =>
    (await listedFullNodes({ kind, position: 2 }, addresses, reach)).map((each) => each.split("/")[4]).join();
  t.strictSame([await delaysOf("v"), await delaysOf("f")], ["1,115,115,75", "115,115,75"]);
});

t.test("TN46: --regions takes any case, and refuses unknown regions and those without a validator", async (t) => {
  const parse = (list: string) => parseOptions(["--regions", list], "node", []);
  t.strictSame(parse("EU, us,asia").options.regions, REGIONS);
  for (const list of ["", "eu,", "mars"]) t.throws(() => parse(list), /is none of eu, us, asia, sa, au/);
  t.throws(() => parse("eu,us,asia,sa,au"), /5 regions, more than the validators \(4\)/);
});

t.test("TN46: a reset that arrives together with the end closes the socket", async (t) => {
  const server = createServer((peer) => peer.on("error", () => undefined).resume()).listen(0, "127.0.0.1");
  t.teardown(() => void server.close());
  await once(server, "listening");
  const socket = connect(server.address().port, "127.0.0.1");
  await once(socket, "connect");
  closeSocket(socket, false);
  closeSocket(socket, true);
  t.same(await once(socket, "close"), [false]);
});
