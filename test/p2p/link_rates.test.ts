/** What is read of a peer in a second. The nodes' clock stands still unless a test moves it. */

import { multiaddr } from "@multiformats/multiaddr";
import t from "tap";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { shakeHandsAsDialer } from "../../p2p/peers/handshake.ts";
import { PENALTY_WEIGHTS } from "../../p2p/peers/scores.ts";
import { createHost } from "../../p2p/transport/host.ts";
import { BUILDER_PROTOCOL, HANDSHAKE_PROTOCOL } from "../../p2p/wire.ts";
import { type BlockHash, Epoch, ValidatorIndex, View } from "../../types/ids.ts";
import { encodeMessage, type Message } from "../../types/message.ts";
import type { SeedsMessage } from "../../types/sealing/decryption_message.ts";
import { areLinked, hostOptions, startCluster, startNode, stopAll, type TestNode, until, validatorsOf, voteMessage } from "./support.ts";

const blockHash = "44".repeat(32) as BlockHash;
const list: Message = {
  type: "list",
  list: { epoch: Epoch.ZERO, view: View.of(3), sequence: 1, validator: ValidatorIndex.of(0), entries: [], signature: new Uint8Array(64) },
};

t.test(
  "createNetwork: decryption results beyond a validator's rate are not read and cost nothing; all else passes, and they do again later",
  async (t) => {
    let nowMs = 0;
    const nodes = await startCluster(2, { nowMs: () => nowMs });
    t.teardown(() => stopAll(nodes));
    const [first, second] = nodes as [TestNode, TestNode];
    await until("linked", () => areLinked(nodes));
    const seed = { type: "seed", seed: new Uint8Array(32) } as const;
    const large: SeedsMessage = {
      type: "seeds",
      blockHash,
      openings: Array.from({ length: 2_048 }, (_, position) => ({ position, opening: seed })),
    };
    const shares: Message = { type: "shares", blockHash, shares: large.openings.map(({ position }) => ({ position, share: seed.seed })) };
    const bytes = encodeMessage(large).length;
    const read = (type: Message["type"]): number => second.messages.filter(({ message }) => message.type === type).length;
    const flood = async (round: number): Promise<void> => {
      for (let count = 0; count < 30; count++) first.network.broadcast(large);
      first.network.broadcast(shares);
      first.network.broadcast(list);
      first.network.broadcast(voteMessage(0, round));
      await until("the vote behind them", () => read("vote") === round);
    };
    await flood(1);
    t.equal(read("seeds"), Math.floor(NETWORK_LIMITS.openingBytesAtOnce / bytes));
    nowMs += 1_000;
    await flood(2);
    t.equal(read("seeds"), Math.floor((NETWORK_LIMITS.openingBytesAtOnce + NETWORK_LIMITS.openingBytesPerSecond) / bytes));
    t.same([read("shares"), read("list")], [2, 2]);
    t.equal(second.network.peers[0]?.score, 0);
    await until("the report", () => second.events.some(({ code, detail }) => code === "frameDropped" && detail.includes("not read")));
  },
);

t.test("penalize: of a throttled validator large frames count by their bytes", async (t) => {
  const nodes = await startCluster(2, { nowMs: () => 0 });
  const [first, second] = nodes as [TestNode, TestNode];
  t.teardown(() => stopAll(nodes));
  await until("linked", () => areLinked(nodes));
  const validator = { type: "validator", validator: ValidatorIndex.of(1), peer: second.network.self } as const;
  for (let count = 0; count < 5; count++) first.network.penalize(validator, "malformedMessage");
  const transactions = [new Uint8Array(3.5 * NETWORK_LIMITS.throttledFrameBytes)];
  for (let count = 0; count < 20; count++) second.network.broadcast({ type: "transactions", transactions });
  second.network.broadcast(voteMessage(1, 1));
  await until("the vote behind them", () => first.messages.some(({ message }) => message.type === "vote"));
  t.equal(
    first.messages.filter(({ message }) => message.type === "transactions").length,
    Math.floor(NETWORK_LIMITS.throttledFramesPerSecond / 4),
  );
});

t.test("links: a validator that has left the set may try for a link now and then; more often is a flood", async (t) => {
  const numbers = { numberOf: () => undefined, end: 2 };
  const node = await startNode({ validators: validatorsOf(2), self: ValidatorIndex.of(0), numbers, nowMs: () => 0 });
  t.teardown(() => stopAll([node]));
  const host = await createHost(hostOptions(1), () => false);
  await host.start();
  t.teardown(() => host.stop());
  const connection = await host.dial(multiaddr(node.network.addresses[0] ?? ""));
  const context = {
    ...hostOptions(1),
    session: new Uint8Array(16).fill(1),
    ownNodeKey: host.peerId.publicKey?.raw ?? new Uint8Array(),
    remoteNodeKey: connection.remotePeer.publicKey?.raw ?? new Uint8Array(),
    check: () => undefined,
  };
  t.ok((await shakeHandsAsDialer(await connection.newStream(HANDSHAKE_PROTOCOL), context, AbortSignal.timeout(10_000))).ok);
  const attempt = async (): Promise<void> => {
    const stream = await connection.newStream(BUILDER_PROTOCOL).catch(() => undefined);
    await until("refused", () => stream?.status !== "open");
  };
  for (let count = 0; count < 2 * NETWORK_LIMITS.builderAttemptsPerSecond; count++) await attempt();
  t.equal(node.network.peers[0]?.score, 0);
  await attempt();
  t.equal(node.network.peers[0]?.score, -PENALTY_WEIGHTS.flood);
});
