/** Two processes with one validator's key, a process that died without a word, and a validator that is too old. */

import { multiaddr } from "@multiformats/multiaddr";
import type { Test } from "tap";
import t from "tap";
import { shakeHandsAsDialer } from "../../p2p/peers/handshake.ts";
import { createHost } from "../../p2p/transport/host.ts";
import { CONSENSUS_PROTOCOL, HANDSHAKE_PROTOCOL } from "../../p2p/wire.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import type { Message } from "../../types/message.ts";
import { addressesOf, areLinked, hostOptions, startCluster, startNode, stopAll, type TestNode, until, validatorsOf } from "./support.ts";

/** Validator 1 as a bare host that passes the handshake and takes a link on `protocol`. It then says nothing, not even to a ping. */
async function connectSilently(t: Test, node: TestNode, protocol: string) {
  const options = hostOptions(1);
  const host = await createHost(options, () => false);
  await host.start();
  t.teardown(() => host.stop());
  await host.handle(protocol, () => undefined);
  const connection = await host.dial(multiaddr(node.network.addresses[0] ?? ""));
  const keys = {
    ownNodeKey: host.peerId.publicKey?.raw ?? new Uint8Array(),
    remoteNodeKey: connection.remotePeer.publicKey?.raw ?? new Uint8Array(),
  };
  const context = { ...options, ...keys, session: new Uint8Array(16), check: () => undefined };
  t.ok((await shakeHandsAsDialer(await connection.newStream(HANDSHAKE_PROTOCOL), context, AbortSignal.timeout(10_000))).ok);
  return connection;
}

t.test("two processes with one key: who is linked stays, whatever the peer ids, and both hear where the other one is", async (t) => {
  const nodes = await startCluster(3);
  const [first, second, third] = nodes as [TestNode, TestNode, TestNode];
  t.teardown(() => stopAll(nodes));
  await until("all linked", () => areLinked(nodes));
  const peers = [addressesOf(first, 0), addressesOf(third, 2)];
  for (const change of [{}, { nodeSeed: new Uint8Array(32).fill(7) }, { nodeSeed: new Uint8Array(32).fill(8) }]) {
    const copy = await startNode({ validators: validatorsOf(3), self: ValidatorIndex.of(1), peers, ...change });
    second.duplicates.length = 0;
    await until("both refuse the copy", () => new Set(copy.duplicates.map(({ by }) => by)).size === 2);
    t.match(copy.duplicates[0], { type: "refused", address: /^\/ip4\/127\.0\.0\.1\/tcp\// });
    await until("the first one hears of it", () => second.duplicates.length > 0);
    t.match(second.duplicates[0], { type: "rival", address: /^\/ip4\/127\.0\.0\.1\/tcp\// });
    await copy.network.stop();
    t.ok(areLinked(nodes), "and keeps its links");
  }
});

t.test("two processes with one key: one that does not live any more, though its connection does, is replaced", async (t) => {
  const validators = validatorsOf(2);
  const node = await startNode({ validators, self: ValidatorIndex.of(0) });
  t.teardown(() => stopAll([node]));
  await (await connectSilently(t, node, CONSENSUS_PROTOCOL)).newStream(CONSENSUS_PROTOCOL);
  await until("the link is up", () => node.links.get(1) === true);
  const restarted = await startNode({ validators, self: ValidatorIndex.of(1), peers: [addressesOf(node, 0)] });
  t.teardown(() => stopAll([restarted]));
  await until("it is linked", () => restarted.links.get(0) === true);
  t.same(restarted.duplicates, [], "and nobody told it that it is a second one");
});

t.test("R16, SP11: signatures and attestations are sent to validators", async (t) => {
  const nodes = await startCluster(2);
  const [first, second] = nodes as [TestNode, TestNode];
  t.teardown(() => stopAll(nodes));
  await until("all linked", () => areLinked(nodes));
  const reported: Message = { type: "signatures", held: { votes: [], proposals: [], certificates: [] } };
  first.network.send(ValidatorIndex.of(1), reported);
  first.network.broadcast({ type: "signaturesRequest" });
  const attestation = { type: "attestation", epoch: 3, batchId: "ab".repeat(32) } as Message;
  first.network.broadcast(attestation);
  await until("all messages", () => second.messages.length === 3);
  t.same(
    second.messages.map(({ message }) => message),
    [reported, { type: "signaturesRequest" }, attestation],
  );
});

t.test("a validator that offers only an earlier version of the link is refused, and the log says what to do", async (t) => {
  const node = await startNode({ validators: validatorsOf(2), self: ValidatorIndex.of(0) });
  t.teardown(() => stopAll([node]));
  for (const protocol of ["/sealstone/consensus/1", "/sealstone/consensus/2"]) {
    node.events.length = 0;
    const connection = await connectSilently(t, node, protocol);
    await until("it is disconnected", () => connection.status !== "open");
    const refusals = node.events.filter(({ code }) => code === "peerRefused");
    t.match(refusals, [{ detail: /^validator 1 runs a release that is too old .* Upgrade it, or first roll/ }], protocol);
    t.not(node.links.get(1), true);
  }
});
