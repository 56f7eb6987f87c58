/** A full node that loads a snapshot: its gossip, and the size and window of its responses. Real networks on loopback. */

import t from "tap";
import { createHost } from "../../p2p/transport/host.ts";
import { widenWindow } from "../../p2p/transport/internals.ts";
import type { ChunkName } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { fromHex, toHex } from "../../types/bytes.ts";
import { certificateMessage } from "./builder_support.ts";
import {
  addressesOf,
  areLinked,
  hostOptions,
  startCluster,
  startNode,
  statusAt,
  stopAll,
  type TestNode,
  until,
  validatorsOf,
} from "./support.ts";

const sendersOf = (node: TestNode, mark: number): readonly string[] =>
  node.messages
    .filter(({ message }) => message.type === "transactions" && message.transactions.some(([first]) => first === mark))
    .map(({ from }) => from.type);

/** Gossip knows a message by its content, so each certificate is of another view. */
const VIEWS = 100_000;
const hasCertificate = (node: TestNode, mark: number): boolean =>
  node.messages.some(({ message }) => message.type === "certificate" && Math.floor(message.certificate.ballot.view / VIEWS) === mark);

t.test("E30: a full node that wants no gossip gets none, validators keep to their links, and it can listen again", async (t) => {
  const nodes = await startCluster(2);
  const [first, second] = nodes as [TestNode, TestNode];
  const peers = nodes.map((node, index) => addressesOf(node, index));
  const observer = await startNode({ validators: validatorsOf(2), self: undefined, listen: [], peers });
  t.teardown(() => stopAll([observer, ...nodes]));
  await until("all connected", () => areLinked(nodes) && observer.network.peers.length === 2);
  let count = 0;
  const untilSpread = (what: string, mark: number, isTrue: () => boolean): Promise<void> =>
    until(what, () => {
      first.network.publishTransactions([Uint8Array.of(mark, ++count, count >> 8)]);
      first.network.broadcast(certificateMessage(mark * VIEWS + count));
      return isTrue();
    });
  await untilSpread("it listens", 1, () => sendersOf(observer, 1).length > 0);
  observer.wantsGossip = false;
  // The validator's status comes over the same connection, behind what was sent before.
  for (let mark = 10; mark < 60; mark++) {
    await untilSpread("the link carries them", mark, () => sendersOf(second, mark).includes("validator"));
    first.height = mark;
    await until("a later status", () => observer.statuses.get(first.network.self)?.finalHeight === mark);
    if (sendersOf(observer, mark).length === 0) break;
  }
  await untilSpread("and goes on to", 3, () => sendersOf(second, 3).length > 0);
  observer.network.publishTransactions([Uint8Array.of(4)]);
  await until("it can still send", () => sendersOf(first, 4).length > 0);
  t.same([sendersOf(observer, 3), hasCertificate(observer, 3), sendersOf(second, 3)[0]], [[], false, "validator"]);
  observer.wantsGossip = true;
  await untilSpread("it listens again", 5, () => sendersOf(observer, 5).length > 0 && hasCertificate(observer, 5));
});

t.test("E29: a calm validator answers with all pages that were asked for, a busy one with the first sixteen", async (t) => {
  const [server] = (await startCluster(1)) as [TestNode];
  const reader = await startNode({ validators: validatorsOf(1), self: undefined, listen: [], peers: [addressesOf(server, 0)] });
  t.teardown(() => stopAll([reader, server]));
  server.respond = async (_from, request) =>
    request.type === "parts"
      ? { type: "parts", parts: request.names.map((name) => fromHex(name)) }
      : { type: "status", status: statusAt(0) };
  await until("connected", () => reader.network.peers.length === 1 && server.network.peers.length === 1);
  const names = Array.from({ length: 64 }, (_, page) => toHex<ChunkName>(new Uint8Array(32).fill(page)));
  for (const [busyShare, count] of [
    [0, 64],
    [1, 16],
  ] as const) {
    server.busyShare = busyShare;
    const answer = await reader.network.request(
      server.network.self,
      { type: "parts", names },
      { deadlineMs: 15_000, signal: new AbortController().signal },
    );
    t.same(answer.type === "parts" && answer.parts.map((part) => toHex(part)), names.slice(0, count));
  }
});

t.test("widenWindow: the peer sends as much without a word from us, and without it no more than the first window", async (t) => {
  const [left, right] = await Promise.all([0, 1].map((index) => createHost(hostOptions(index), () => false)));
  assert(left !== undefined && right !== undefined, "two hosts");
  t.teardown(() => Promise.all([left.stop(), right.stop()]));
  const taken: number[] = [];
  await right.handle("/test/answer", (stream) => {
    stream.addEventListener("message", () => taken.push((stream as unknown as { sendWindowCapacity: number }).sendWindowCapacity));
  });
  await Promise.all([left.start(), right.start()]);
  const connection = await left.dial(right.getMultiaddrs());
  for (const [index, bytes] of [0, 2 ** 21].entries()) {
    const stream = await connection.newStream("/test/answer");
    t.ok(widenWindow(stream, bytes), "the pinned yamux has these fields");
    stream.send(Uint8Array.of(1));
    await until("the question has come", () => taken.length > index);
  }
  t.same(
    taken.map((bytes) => Math.round(bytes / 1_024)),
    [256, 2_048],
  );
});
