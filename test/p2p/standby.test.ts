/** A standby's warm connections, on real networks. It dials through a line that counts connections, so no test needs a stopwatch. */

import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import t, { type Test } from "tap";
import { signEd25519 } from "../../crypto/ed25519_sodium.ts";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { openWarmHost } from "../../p2p/standby/warm_host.ts";
import { createHost } from "../../p2p/transport/host.ts";
import { handshakeSigningBytes } from "../../types/signer/link_proofs.ts";
import { addressesOf, CHAIN, hostOptions, nodeSeed, startNode, until, validatorSeed, validatorsOf, voteMessage } from "./support.ts";

t.setTimeout(300_000);
const validators = validatorsOf(2);
const WAIT_MS = 60_000;
/** No deadline ends a connection on a slow machine. */
const limits = { ...NETWORK_LIMITS, handshakeDeadlineMs: WAIT_MS, dialDeadlineMs: WAIT_MS, linkSilenceMs: 3_600_000 };

async function start(t: Test, options: object) {
  const node = await startNode({ validators, limits, stopMsMax: 100, ...options });
  t.teardown(() => node.network.stop());
  return node;
}

/** A line to validator 1. While it is frozen, it passes nothing on and closes nothing. */
async function lineTo(t: Test, [address]: readonly string[]) {
  const line = { dials: 0, closed: 0, isFrozen: false, peers: [] };
  const sockets: Socket[] = [];
  function pass(from: Socket, to: Socket): void {
    sockets.push(from);
    from.on("data", (bytes) => line.isFrozen || to.write(bytes));
    from.on("close", () => line.isFrozen || to.destroy()).on("error", () => undefined);
  }
  const server = createServer((near) => {
    const far = connect(Number(address.split("/")[4]), "127.0.0.1");
    line.dials++;
    far.on("close", () => line.closed++);
    pass(near, far);
    pass(far, near);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  t.teardown(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  line.peers = [{ validator: 1, addresses: [`/ip4/127.0.0.1/tcp/${server.address().port}`] }];
  return line;
}

async function standBy(t: Test, { peers }, changes = {}) {
  const own = { self: 0, nodeSeed: nodeSeed(9), limits, peers, stopMsMax: 100, ...changes };
  const warm = await openWarmHost({ ...hostOptions(0), ...own });
  t.teardown(() => warm.stop());
  return { warm, takeOver: () => start(t, { ...own, warm, hurriesForMs: WAIT_MS }) };
}

for (const closed of [undefined, { ownNodes: [] }]) {
  t.test(`SB1, SB3: ${closed ? "a closed" : "an open"} peer replaces a frozen node on the standby's one connection`, async (t) => {
    const peer = await start(t, { self: 1, closed });
    const oldLine = await lineTo(t, peer.network.addresses);
    await start(t, { self: 0, peers: oldLine.peers });
    const line = await lineTo(t, peer.network.addresses);
    const { warm, takeOver } = await standBy(t, line);
    await until("both nodes are connected", () => peer.links.get(0) === true && warm.connected.length === 1, WAIT_MS);
    t.equal(peer.network.peers.length, 1, "a warm connection is no peer");
    oldLine.isFrozen = true;
    const standby = await takeOver();
    await until("the standby is linked", () => standby.links.get(1) === true, WAIT_MS);
    t.equal(line.dials, 1);
    standby.network.broadcast(voteMessage(0, 7));
    await until("its vote arrives", () => peer.messages.length === 1, WAIT_MS);
    const follower = await start(t, { self: undefined, peers: [addressesOf(standby, 0)] });
    await until("it listens, and answers a full node", () => follower.statuses.size === 1, WAIT_MS);
  });
}

t.test("SB2: a renewed connection outlasts the handshake's deadline, and a silent one is closed", async (t) => {
  const peer = await start(t, { self: 1, limits: { ...limits, handshakeDeadlineMs: 4_000, statusRepeatMs: 1_000, linkSilenceMs: 5_000 } });
  const lines = [await lineTo(t, peer.network.addresses), await lineTo(t, peer.network.addresses)];
  for (const [index, line] of lines.entries()) {
    const { warm } = await standBy(t, line, { nodeSeed: nodeSeed(8 + index), limits: { ...limits, statusRepeatMs: 1_000 } });
    await until("it is connected", () => warm.connected.length === 1, WAIT_MS);
    line.closed = 0;
  }
  lines[1].isFrozen = true;
  await until("the younger, silent one is closed", () => lines[1].closed > 0, WAIT_MS);
  t.equal(lines[0].closed, 0);
});

t.test("SB1: no connection is kept with a peer that lacks the protocol", async (t) => {
  const older = await createHost(hostOptions(1), () => false);
  await older.start();
  t.teardown(() => older.stop());
  const line = await lineTo(t, older.ownAddresses());
  const { warm } = await standBy(t, line);
  await until("the standby has given a connection up", () => line.closed > 0, WAIT_MS);
  t.same(warm.connected, []);
});

t.test("SB4: a node that answers pings but gets no more signatures loses its link", async (t) => {
  const peer = await start(t, { self: 1, limits: { ...limits, takeoverMs: 300 } });
  const peers = [addressesOf(peer, 1)];
  let isShutOut = false;
  const domain = { chainId: CHAIN, epoch: validators.set.epoch, validatorSetHash: validators.hash, validator: 0 };
  const signRemotely = async (request) => signEd25519(validatorSeed(0), handshakeSigningBytes({ ...request, ...domain }));
  const remote = { self: 0, peers, signHandshake: undefined };
  await start(t, { ...remote, signRemotely: async (request) => (isShutOut ? undefined : signRemotely(request)) });
  await until("the first node is linked", () => peer.links.get(0) === true, WAIT_MS);
  isShutOut = true;
  const honest = await start(t, { ...remote, signRemotely, nodeSeed: nodeSeed(9) });
  await until("the second node is linked", () => honest.links.get(1) === true, WAIT_MS);
  t.same(
    peer.network.peers.map((each) => each.peer),
    [honest.network.self],
  );
});
