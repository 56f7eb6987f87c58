/** Peer exchange between real networks on loopback. */

import { multiaddr } from "@multiformats/multiaddr";
import t from "tap";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { addressRecordsCodec } from "../../p2p/peers/address_record.ts";
import { shakeHandsAsDialer } from "../../p2p/peers/handshake.ts";
import { createMessageReader, writeMessage } from "../../p2p/requests/stream_io.ts";
import { createHost } from "../../p2p/transport/host.ts";
import { ADDRESSES_PROTOCOL, CONSENSUS_PROTOCOL, HANDSHAKE_PROTOCOL } from "../../p2p/wire.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { addressesOf, areLinked, hostOptions, startCluster, startNode, stopAll, type TestNode, until, validatorsOf } from "./support.ts";

const EXCHANGING = { exchangesAddresses: true };

t.test("PX1: each validator lists only its neighbour, and all become linked", async (t) => {
  const nodes = await startCluster(4, EXCHANGING, (self, other) => other === self - 1);
  t.teardown(() => stopAll(nodes));
  await until("all are linked", () => areLinked(nodes));
  t.same(new Set(nodes.flatMap(({ network }) => network.peers.map(({ score }) => score))), new Set([0]));
});

t.test("PX5: an earlier release and a full node keep their one peer, while the other validators find each other", async (t) => {
  const validators = validatorsOf(4);
  const hub = await startNode({ validators, self: ValidatorIndex.of(1), ...EXCHANGING });
  const common = { validators, peers: [addressesOf(hub, 1)], ...EXCHANGING };
  const older = await startNode({ ...common, self: ValidatorIndex.of(3), exchangesAddresses: false });
  const fullNode = await startNode({ ...common, self: undefined });
  const spokes = [await startNode({ ...common, self: ValidatorIndex.of(0) }), await startNode({ ...common, self: ValidatorIndex.of(2) })];
  t.teardown(() => stopAll([hub, older, fullNode, ...spokes]));
  await until("0 and 2 are linked", () => spokes[0]?.links.get(2) === true && older.links.get(1) === true);
  for (const { network } of [older, fullNode]) t.match(network.peers, { length: 1, 0: { validator: 1, score: 0 } });
  t.same([hub.gone, hub.network.peers.map(({ score }) => score)], [[], [0, 0, 0, 0]]);
});

/** Connects as validator 1 or as a full node. The result sends a message, and says whether it was acknowledged. */
async function connect(test: typeof t, node: TestNode, self: ValidatorIndex | undefined) {
  const options = { ...hostOptions(self ?? 9), self };
  const host = await createHost(options, () => false);
  await host.start();
  test.teardown(() => host.stop());
  await host.handle(CONSENSUS_PROTOCOL, () => undefined);
  const connection = await host.dial(multiaddr(node.network.addresses[0] ?? ""));
  const keys = { ownNodeKey: host.peerId.publicKey?.raw, remoteNodeKey: connection.remotePeer.publicKey?.raw };
  const context = { ...options, ...keys, session: new Uint8Array(16).fill(1), check: () => undefined };
  const signal = AbortSignal.timeout(60_000);
  test.ok((await shakeHandsAsDialer(await connection.newStream(HANDSHAKE_PROTOCOL), context, signal)).ok);
  return async (bytes: Uint8Array): Promise<boolean> => {
    try {
      const stream = await connection.newStream(ADDRESSES_PROTOCOL);
      const reader = createMessageReader(stream, 1);
      await writeMessage(stream, bytes, { signal });
      const isAcknowledged = (await reader.next(signal)) !== undefined;
      await stream.close();
      await reader.next(signal);
      return isAcknowledged;
    } catch {
      // The node has reset the stream.
      return false;
    }
  };
}

t.test("PX1, PX4, PX5: forged and malformed lists are penalized; lists of a full node and above the rate are refused", async (t) => {
  const limits = { ...NETWORK_LIMITS, addressIntervalMs: 3_600_000 };
  const node = await startNode({ validators: validatorsOf(2), self: ValidatorIndex.of(0), exchangesAddresses: true, limits });
  t.teardown(() => stopAll([node]));
  const empty = addressRecordsCodec.encode([]);
  t.equal(await (await connect(t, node, undefined))(empty), false, "a full node");
  const send = await connect(t, node, ValidatorIndex.of(1));
  const score = (): number => node.network.peers.find(({ validator }) => validator === 1)?.score ?? Number.NaN;
  t.same([await send(empty), await send(empty), score()], [true, true, 0]);
  const forged = { validator: ValidatorIndex.of(1), sequence: 1, addresses: [], signature: new Uint8Array(64) };
  t.same([await send(addressRecordsCodec.encode([forged])), score() < 0], [false, true], "forged");
  const before = score();
  t.same([await send(Uint8Array.of(9)), score() < before], [false, true], "malformed");
  t.equal(await send(empty), false, "the fifth list within an interval");
});
