/** Real networks on loopback: what honest nodes get, and what others do not get. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Connection } from "@libp2p/interface";
import { multiaddr } from "@multiformats/multiaddr";
import t from "tap";
import { signEd25519 } from "../../crypto/ed25519_sodium.ts";
import { createGossipStreams } from "../../p2p/gossip/gossip_streams.ts";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { isLowPriority } from "../../p2p/links/link_roles.ts";
import { createTurnEnd } from "../../p2p/links/turn_end.ts";
import { type HandshakeContext, type HandshakeOutcome, shakeHandsAsDialer } from "../../p2p/peers/handshake.ts";
import { createHost, type Host } from "../../p2p/transport/host.ts";
import { corkSocketPerTurn, cutFramesQuietly, frameCountOf } from "../../p2p/transport/internals.ts";
import { CONSENSUS_PROTOCOL, HANDSHAKE_PROTOCOL, transactionsTopic } from "../../p2p/wire.ts";
import { type BlockHash, Height, ValidatorIndex } from "../../types/ids.ts";
import type { Message } from "../../types/message.ts";
import { proposal } from "../conformance/samples.ts";
import { certificateMessage, hasCertificate } from "./builder_support.ts";
import {
  addressesOf,
  areLinked,
  CHAIN,
  hostOptions,
  OTHER_CHAIN,
  startCluster,
  startNode,
  statusAt,
  stopAll,
  type TestNode,
  until,
  validatorSeed,
  validatorsOf,
  voteMessage,
} from "./support.ts";

const hasVote = (node: TestNode, validator: number, view: number): boolean =>
  node.messages.some(({ message }) => message.type === "vote" && message.vote.validator === validator && message.vote.ballot.view === view);
const hasTransaction = (node: TestNode, mark: number): boolean =>
  node.messages.some(({ message }) => message.type === "transactions" && message.transactions.some(([first]) => first === mark));

t.test("createNetwork: four validators, frames, gossip, requests and status reach everybody", async (t) => {
  const nodes = await startCluster(4);
  t.teardown(() => stopAll(nodes));
  await until("all linked", () => areLinked(nodes));
  for (const [index, node] of nodes.entries()) node.network.broadcast(voteMessage(index, 7));
  await until("all votes", () => nodes.every((node, self) => nodes.every((_, other) => other === self || hasVote(node, other, 7))));
  const [first, second] = nodes as [TestNode, TestNode];
  for (const { from, message } of first.messages) {
    if (message.type === "vote") t.match(from, { type: "validator", validator: message.vote.validator }, "authenticated by the handshake");
  }
  first.network.send(ValidatorIndex.of(1), voteMessage(0, 8));
  await until("the single vote", () => hasVote(second, 0, 8));
  t.notOk(
    nodes.slice(2).some((node) => hasVote(node, 0, 8)),
    "a frame for one validator reaches no other",
  );
  await until("gossip has formed", () => {
    second.network.publishTransactions([Uint8Array.of(9, Math.random() * 255)]);
    return nodes.every((node) => node === second || hasTransaction(node, 9));
  });
  second.height = 5;
  const response = await first.network.request(
    second.network.self,
    { type: "status" },
    { deadlineMs: 5_000, signal: new AbortController().signal },
  );
  t.same(response, { type: "status", status: statusAt(5) });
  await until("status of the changed height", () => first.statuses.get(second.network.self)?.finalHeight === 5);
  t.equal(first.network.peers.length, 3);
  t.ok(first.network.peers.every(({ score, status, roundTripMs }) => score === 0 && status !== undefined && roundTripMs !== undefined));
});

t.test("D7: createNetwork: transactions between two validators, large ones too, arrive whole and from their author", async (t) => {
  const validators = validatorsOf(2);
  const server = await startNode({ validators, self: ValidatorIndex.of(0) });
  const client = await startNode({ validators, self: ValidatorIndex.of(1), peers: [addressesOf(server, 0)] });
  t.teardown(() => stopAll([client, server]));
  await until("linked", () => areLinked([client, server]));
  const sizes = [1, 300, 100_000, 40_000, 40_000];
  client.network.publishTransactions(sizes.map((size, index) => new Uint8Array(size).fill(index + 1)));
  const received = (): readonly (readonly [string, number, number | undefined])[] =>
    server.messages.flatMap(({ from, message }) =>
      message.type === "transactions" ? message.transactions.map((bytes) => [from.type, bytes.length, bytes.at(-1)] as const) : [],
    );
  await until("all of them", () => received().length === sizes.length);
  t.same(
    received(),
    sizes.map((size, index) => ["validator", size, index + 1]),
  );
});

t.test("createNetwork: /ws between two nodes, frames and requests arrive", async (t) => {
  const validators = validatorsOf(2);
  const listen = ["/ip4/127.0.0.1/tcp/0/ws"];
  const server = await startNode({ validators, self: ValidatorIndex.of(0), listen });
  const client = await startNode({ validators, self: ValidatorIndex.of(1), listen, peers: [addressesOf(server, 0)] });
  t.teardown(() => stopAll([client, server]));
  await until("linked", () => areLinked([client, server]));
  t.match(server.network.addresses[0], /\/ws\/p2p\//);
  client.network.broadcast(voteMessage(1, 3));
  await until("the vote", () => hasVote(server, 1, 3));
  for (let round = 0; round < 5; round++) {
    const signal = new AbortController().signal;
    const response = await client.network.request(server.network.self, { type: "status" }, { deadlineMs: 5_000, signal });
    t.equal(response.type, "status");
  }
});

t.test("createNetwork: a port that is taken, a NetworkError with code start", async (t) => {
  const node = await startNode({ validators: validatorsOf(2), self: ValidatorIndex.of(0) });
  t.teardown(() => stopAll([node]));
  const listen = node.network.addresses.map((address) => address.replace(/\/p2p\/.*/, ""));
  await t.rejects(startNode({ validators: validatorsOf(2), self: ValidatorIndex.of(1), listen }), { name: "NetworkError", code: "start" });
});

t.test("createNetwork: a full node, no consensus stream, but gossip, requests and proposals' topic", async (t) => {
  const nodes = await startCluster(2);
  const [first, second] = nodes as [TestNode, TestNode];
  const observer = await startNode({
    validators: validatorsOf(2),
    self: undefined,
    listen: [],
    peers: nodes.map((node, index) => addressesOf(node, index)),
  });
  t.teardown(() => stopAll([observer, ...nodes]));
  await until("all connected", () => areLinked(nodes) && observer.network.peers.length === 2);
  first.height = 3;
  await until("status by asking", () => observer.statuses.get(first.network.self)?.finalHeight === 3);
  await until("its transactions reach validators", () => {
    observer.network.publishTransactions([Uint8Array.of(1, Math.random() * 255)]);
    return hasTransaction(first, 1) && hasTransaction(second, 1);
  });
  const certificate = {
    type: "certificate",
    certificate: { ballot: { ...votePayload(4) }, signers: new Uint8Array(16), signature: new Uint8Array(96) },
  } as const;
  await until("a certificate by gossip", () => {
    first.network.broadcast(certificate);
    return observer.messages.some(({ message }) => message.type === "certificate");
  });
  first.network.broadcast(voteMessage(0, 77));
  await until("the vote at the validator", () => hasVote(second, 0, 77));
  t.notOk(hasVote(observer, 0, 77), "votes are for validators");
  t.ok(observer.messages.every(({ from }) => from.type === "relay"));
});

t.test("gossip: a full node's transactions, passed on only once they were found valid", async (t) => {
  const nodes = await startCluster(2);
  const [first, second] = nodes as [TestNode, TestNode];
  first.validate = async ([bytes]) => {
    await sleep(20);
    return bytes?.[0] !== 66;
  };
  const observer = await startNode({ validators: validatorsOf(2), self: undefined, listen: [], peers: [addressesOf(first, 0)] });
  t.teardown(() => stopAll([observer, ...nodes]));
  await until("all connected", () => areLinked(nodes) && observer.network.peers.length === 1);
  for (const mark of [66, 67]) {
    await until("they reach the validator that the full node knows", () => {
      observer.network.publishTransactions([Uint8Array.of(mark, Math.random() * 255)]);
      return hasTransaction(first, mark);
    });
  }
  await until("what is right reaches the other one", () => {
    observer.network.publishTransactions([Uint8Array.of(67, Math.random() * 255)]);
    return hasTransaction(second, 67);
  });
  t.notOk(hasTransaction(second, 66), "what is wrong does not");
});

function votePayload(view: number) {
  const message = voteMessage(0, view);
  if (message.type !== "vote") throw new Error("not a vote");
  return message.vote.ballot;
}

t.test("handshake: wrong chain, wrong set and wrong key, refused with an event and never linked", async (t) => {
  const validators = validatorsOf(3);
  const node = await startNode({ validators, self: ValidatorIndex.of(0) });
  const peers = [addressesOf(node, 0)];
  const self = ValidatorIndex.of(1);
  const impostors = [
    { refusal: "wrongChain", node: await startNode({ validators, self, peers, chainId: OTHER_CHAIN }) },
    { refusal: "wrongValidatorSet", node: await startNode({ validators: validatorsOf(4), self, peers }) },
    {
      refusal: "wrongProof",
      node: await startNode({ validators, self, peers, signHandshake: (message) => signEd25519(validatorSeed(2), message) }),
    },
  ];
  t.teardown(() => stopAll([node, ...impostors.map((impostor) => impostor.node)]));
  for (const { refusal } of impostors) {
    await until(refusal, () => node.events.some(({ code, detail }) => code === "peerRefused" && detail.startsWith(refusal)));
  }
  t.equal(node.network.peers.length, 0);
  t.equal(node.links.size, 0);
});

t.test("handshake: another validator answers than was dialed, refused, and soon dialed again: it may be a newcomer", async (t) => {
  const validators = validatorsOf(3);
  const node = await startNode({ validators, self: ValidatorIndex.of(0) });
  const limits = { ...NETWORK_LIMITS, dialRetryMsMax: 600_000 };
  const confused = await startNode({ validators, self: ValidatorIndex.of(2), peers: [addressesOf(node, 1)], limits });
  t.teardown(() => stopAll([node, confused]));
  await until("two refusals", () => confused.events.filter(({ detail }) => detail.startsWith("unexpectedValidator")).length >= 2);
  t.equal(confused.network.peers.length, 0);
});

async function rawHost(onTeardown: (stop: () => Promise<void>) => void, index: number): Promise<Host> {
  const host = await createHost(hostOptions(index), () => false);
  await host.start();
  onTeardown(async () => await host.stop());
  return host;
}

/** The dialer's side of a handshake as validator 1, changed at will. */
async function shakeHands(host: Host, connection: Connection, overrides: Partial<HandshakeContext>): Promise<HandshakeOutcome> {
  const context = {
    ...hostOptions(1),
    session: new Uint8Array(16).fill(1),
    ownNodeKey: host.peerId.publicKey?.raw ?? new Uint8Array(),
    remoteNodeKey: connection.remotePeer.publicKey?.raw ?? new Uint8Array(),
    check: () => undefined,
    ...overrides,
  };
  return await shakeHandsAsDialer(await connection.newStream(HANDSHAKE_PROTOCOL), context, AbortSignal.timeout(10_000));
}

t.test("handshake: a proof replayed on a new connection, refused", async (t) => {
  const node = await startNode({ validators: validatorsOf(2), self: ValidatorIndex.of(0) });
  t.teardown(() => stopAll([node]));
  const host = await rawHost((stop) => t.teardown(stop), 1);
  const proofs: Uint8Array[] = [];
  const shake = async (signHandshake: HandshakeContext["signHandshake"]) => {
    const connection = await host.dial(multiaddr(node.network.addresses[0] ?? ""));
    const outcome = await shakeHands(host, connection, { signHandshake });
    await connection.close();
    return outcome;
  };
  const honest = await shake((message) => {
    const proof = signEd25519(validatorSeed(1), message);
    proofs.push(proof);
    return proof;
  });
  t.ok(honest.ok);
  await until("the first connection is gone", () => node.gone.length === 1);
  const [recorded] = proofs as [Uint8Array];
  t.same(await shake(() => recorded), { ok: false, refusal: "wrongProof", isOurs: false });
  t.ok(node.events.some(({ code, detail }) => code === "peerRefused" && detail.startsWith("wrongProof")));
});

t.test("handshake: the connection ends half-way, as when two dial each other at once, and nobody is blamed", async (t) => {
  const node = await startNode({ validators: validatorsOf(2), self: ValidatorIndex.of(0) });
  t.teardown(() => stopAll([node]));
  const host = await rawHost((stop) => t.teardown(stop), 1);
  const address = multiaddr(node.network.addresses[0] ?? "");
  for (const end of ["close", "abort"] as const) {
    const connection = await host.dial(address);
    const signHandshake = (): Uint8Array => {
      // Where its proof would follow.
      if (end === "close") void connection.close();
      else connection.abort(new Error("replaced"));
      return new Uint8Array(64);
    };
    await t.rejects(shakeHands(host, connection, { signHandshake }));
    await until("it is gone", () => connection.status === "closed" || connection.status === "aborted");
  }
  t.ok((await shakeHands(host, await host.dial(address), {})).ok);
  await until("the peer is there", () => node.network.peers.length === 1);
  t.equal(node.network.peers[0]?.score, 0);
});

t.test("consensus stream of a stranger: reset, reported, and banned when it goes on", async (t) => {
  const node = await startNode({ validators: validatorsOf(2), self: ValidatorIndex.of(0) });
  t.teardown(() => stopAll([node]));
  const host = await rawHost((stop) => t.teardown(stop), 1);
  const address = multiaddr(node.network.addresses[0] ?? "");
  const isBanned = () => node.events.some(({ code }) => code === "peerBanned");
  const first = await host.dial(address);
  t.ok((await shakeHands(host, first, { self: undefined, signHandshake: undefined })).ok, "accepted as a full node");
  const stream = await first.newStream(CONSENSUS_PROTOCOL);
  await until("the reset", () => stream.status !== "open");
  t.ok(node.events.some(({ code, detail }) => code === "peerRefused" && detail === "consensus stream of a stranger"));
  t.equal(first.status, "open", "once is forgiven: the connection may still be used for requests");
  for (let attempt = 0; attempt < 10 && !isBanned(); attempt++) {
    const again = await first.newStream(CONSENSUS_PROTOCOL).catch(() => undefined);
    await until("the next reset", () => again === undefined || again.status !== "open");
  }
  t.ok(isBanned());
  await until("the connection is closed", () => first.status !== "open");
  await t.rejects(
    host.dial(address).then((connection) => connection.newStream(HANDSHAKE_PROTOCOL)),
    "a banned peer is not let in",
  );
});

t.test("penalize: a validator far below the bound is throttled, not disconnected; a full node is banned", async (t) => {
  const nodes = await startCluster(2);
  const [first, second] = nodes as [TestNode, TestNode];
  const observer = await startNode({ validators: validatorsOf(2), self: undefined, listen: [], peers: [addressesOf(first, 0)] });
  t.teardown(() => stopAll([observer, ...nodes]));
  await until("all connected", () => areLinked(nodes) && first.network.peers.length === 2);
  const validator = { type: "validator", validator: ValidatorIndex.of(1), peer: second.network.self } as const;
  for (let count = 0; count < 5; count++) first.network.penalize(validator, "malformedMessage");
  t.ok(
    first.events.some(({ code, detail, peer }) => code === "peerBanned" && detail.includes("throttled") && peer === second.network.self),
  );
  for (let view = 1; view <= 10 * NETWORK_LIMITS.throttledFramesPerSecond; view++) second.network.broadcast(voteMessage(1, view));
  await until("some of its votes", () => hasVote(first, 1, 1));
  t.equal(first.links.get(1), true);
  const bounds = { deadlineMs: 5_000, signal: new AbortController().signal };
  await t.rejects(second.network.request(first.network.self, { type: "status" }, bounds), { code: "refused" });
  t.ok(first.messages.length < 5 * NETWORK_LIMITS.throttledFramesPerSecond, "most of the flood is not read");
  for (let count = 0; count < 3; count++) first.network.penalize({ type: "relay", peer: observer.network.self }, "malformedMessage");
  await until("the full node is gone", () => first.gone.includes(observer.network.self));
});

t.test("V3: a CC reaches a validator before the next frame, and also when none follows", async (t) => {
  const nodes = await startCluster(2);
  t.teardown(() => stopAll(nodes));
  await until("linked", () => areLinked(nodes));
  const [first, second] = nodes as [TestNode, TestNode];
  const certify = (kind: "vote" | "commit", view: number): Message => {
    const { certificate } = certificateMessage(view) as Extract<Message, { type: "certificate" }>;
    const block = { height: Height.of(1), blockHash: "ab".repeat(32) as BlockHash };
    return { type: "certificate", certificate: { ...certificate, ballot: { ...certificate.ballot, ...block, kind } } };
  };
  t.ok(isLowPriority("peerValidator", certify("commit", 1)));
  t.notOk(isLowPriority("peerValidator", certify("vote", 1)));
  t.notOk(isLowPriority("peerBuilder", certify("commit", 1)));
  first.network.broadcast(certify("commit", 1));
  first.network.broadcast(voteMessage(0, 2));
  await until("the vote", () => hasVote(second, 0, 2));
  t.ok(hasCertificate(second, 1));
  first.network.broadcast(certify("commit", 2));
  await until("the last CC", () => hasCertificate(second, 2));
});

t.test("V9: a proposal leaves before the turn ends, and takes along what waits", async (t) => {
  const nodes = await startCluster(2);
  t.teardown(() => stopAll(nodes));
  await until("linked", () => areLinked(nodes));
  const [{ network }, second] = nodes as [TestNode, TestNode];
  const queued = (): number | undefined => network.peers[0]?.queuedBytes;
  network.broadcast(voteMessage(0, 2));
  t.ok((queued() ?? 0) > 0, "a vote waits");
  network.broadcast({ type: "proposal", proposal });
  t.equal(queued(), 0);
  await until("both", () => hasVote(second, 0, 2) && second.messages.some(({ message }) => message.type === "proposal"));
});

t.test("internals: the pinned libp2p has every field that the optimisations touch", async (t) => {
  const left = await rawHost((stop) => t.teardown(stop), 1);
  const right = await rawHost((stop) => t.teardown(stop), 2);
  await right.handle("/test/echo", (stream) => {
    stream.addEventListener("message", ({ data }) => stream.send(data));
  });
  const connection = await left.dial(right.getMultiaddrs());
  t.ok(corkSocketPerTurn(connection, createTurnEnd()), "the socket of a TCP connection can be corked");
  t.doesNotThrow(() => createGossipStreams(left.services.gossip), "gossipsub can send to chosen peers");
  t.ok(cutFramesQuietly((connection as unknown as { muxer: { maConn: object } }).muxer.maConn), "frames of noise can be cut here");
  const stream = await connection.newStream("/test/echo");
  t.ok(Object.hasOwn(stream, "sendWindowUpdate"), "window updates are guarded");
  let received = 0;
  stream.addEventListener("message", ({ data }) => {
    received += data.byteLength;
  });
  const bytes = 3 * 1024 * 1024;
  const piece = new Uint8Array(32 * 1024);
  for (let sent = 0; sent < bytes; sent += piece.length) {
    if (!stream.send(piece)) await stream.onDrain();
  }
  await until("all bytes come back through guarded windows", () => received === bytes);
  const frames = frameCountOf(connection);
  t.ok(frames !== undefined && frames.sent >= bytes / 65_536 && frames.received >= bytes / 65_536, "noise frames are counted");
  t.throws(() => createGossipStreams({}));
  t.ok(transactionsTopic(CHAIN).includes(CHAIN.slice(0, 16)));
});

t.test("internals: a stream is opened as its connection ends, a rejection and no uncaught error", async (t) => {
  const left = await rawHost((stop) => t.teardown(stop), 1);
  const right = await rawHost((stop) => t.teardown(stop), 2);
  for (let round = 0; round < 3; round++) {
    const connection = await left.dial(right.getMultiaddrs());
    // yamux's first ping comes back; only with a known round trip does it widen the window of a stream that is over already.
    await new Promise((resolve) => setTimeout(resolve, 100));
    const opening = connection.newStream(HANDSHAKE_PROTOCOL);
    connection.abort(new Error("gone"));
    await t.rejects(opening);
  }
});
