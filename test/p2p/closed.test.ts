/** Closed nodes, as real networks on loopback. */

import { multiaddr } from "@multiformats/multiaddr";
import t, { type Test } from "tap";
import { signEd25519 } from "../../crypto/ed25519_sodium.ts";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import type { NetworkOptions } from "../../p2p/options.ts";
import { createHost } from "../../p2p/transport/host.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import {
  addressesOf,
  builderAccount,
  hostOptions,
  startBuilder,
  startNode,
  type TestNode,
  until,
  unusedAddresses,
  validatorSeed,
  validatorsOf,
} from "./support.ts";

t.setTimeout(120_000);

const limits = { ...NETWORK_LIMITS, addressChangeMs: 50 };
const [V0, V1, V2] = [0, 1, 2].map(ValidatorIndex.of);

async function start(t: Test, options: Partial<NetworkOptions>): Promise<TestNode> {
  const node = await startNode({ validators: validatorsOf(3), limits, ...options });
  t.teardown(() => node.network.stop());
  return node;
}

const wasRefused = ({ events }: TestNode): boolean => events.some(({ detail }) => detail === "full, refused by the peer");
const isConnected = ({ network }: TestNode): boolean => network.closed?.ownNodes[0]?.isConnected === true;
const transactionsAt = ({ messages }: TestNode): number => messages.filter(({ message }) => message.type === "transactions").length;

t.test("CN1: a stranger is refused before anything is signed, and a builder is admitted while it is registered", async (t) => {
  let signed = 0;
  const signHandshake = (message: Uint8Array): Uint8Array => {
    signed++;
    return signEd25519(validatorSeed(0), message);
  };
  const closed = await start(t, { validators: validatorsOf(1), self: V0, closed: { ownNodes: [] }, signHandshake });
  const stranger = await start(t, { validators: validatorsOf(1), peers: [addressesOf(closed, 0)] });
  const builder = await startBuilder(0, [closed], { limits });
  t.teardown(() => builder.network.stop());
  await until("both are refused", () => wasRefused(stranger) && wasRefused(builder));
  t.same([signed, closed.events.filter(({ code }) => code === "peerUp")], [0, []]);
  t.ok(Number(closed.network.closed?.refusedCount) >= 2);
  closed.builders.add(builderAccount(0));
  await until("the builder has a link", () => closed.network.peers[0]?.isLinked === true);
  closed.builders.clear();
  await until("the builder is dropped", () => closed.network.peers.length === 0);
});

t.test("CN1: a validator with a number is admitted only while its key is", async (t) => {
  const keys = validatorsOf(3).set.validators.map(({ ed25519PublicKey }) => ed25519PublicKey);
  const numbers = { end: 3, numberOf: (key: string) => ValidatorIndex.of(keys.indexOf(key)) };
  const admitted = new Set<string | undefined>();
  const closed = await start(t, { self: V0, numbers, closed: { ownNodes: [], isValidatorKey: (key) => admitted.has(key) } });
  const other = await start(t, { self: V1, numbers, peers: [addressesOf(closed, 0)] });
  await until("it is refused", () => wasRefused(other));
  admitted.add(keys[1]);
  await until("it is linked", () => closed.links.get(1) === true);
  admitted.clear();
  await until("it is dropped", () => closed.links.get(1) === false);
  t.equal(closed.network.peers.length, 0);
});

t.test("CN1: connections without a handshake make room for a validator", async (t) => {
  const closed = await start(t, {
    self: V0,
    closed: { ownNodes: [] },
    limits: { ...limits, connectionsMax: 3, handshakeDeadlineMs: 100_000 },
  });
  for (const index of [7, 8, 9]) {
    const host = await createHost(hostOptions(index), () => false);
    t.teardown(() => host.stop());
    await host.start();
    await host.dial(multiaddr(closed.network.addresses[0] ?? ""));
  }
  await start(t, { self: V1, peers: [addressesOf(closed, 0)] });
  await until("the validator is linked", () => closed.links.get(1) === true);
  t.equal(closed.network.peers.length, 1);
});

t.test("CN2: an own node is dialed until it is up and after its restart, needs no slot at either end, and is never banned", async (t) => {
  const listen = await unusedAddresses();
  const crowded = { ...limits, strangersMax: 0 };
  const closed = await start(t, { self: V0, closed: { ownNodes: listen }, limits: crowded });
  await until("a dial has failed", () => closed.network.closed?.ownNodes[0]?.reason !== undefined);
  const first = await start(t, { listen, limits: crowded });
  await until("it is connected", () => isConnected(closed));
  for (let count = 0; count < 9; count++) closed.network.penalize({ type: "relay", peer: first.network.self }, "malformedMessage");
  t.match(closed.network.peers, [{ peer: first.network.self, validator: undefined }]);
  await first.network.stop();
  const second = await start(t, { listen, limits: crowded });
  await until("its next process is connected", () => closed.network.peers[0]?.peer === second.network.self);
});

t.test("CN3: a closed validator's address is in no record, no identify message and no list of peers", async (t) => {
  const exchanging = { exchangesAddresses: true };
  const hub = await start(t, { self: V1, ...exchanging });
  const fullNode = await start(t, {});
  const common = { peers: [addressesOf(hub, 1)], ...exchanging };
  const closed = await start(t, { self: V0, closed: { ownNodes: fullNode.network.addresses }, ...common });
  // It cannot be dialed, so only a published address of validator 0 could link the two.
  const spoke = await start(t, { self: V2, listen: [], ...common });
  await until("all know the hub", () => hub.links.size === 2 && isConnected(closed) && fullNode.network.peers.length === 1);
  await until("the hub shows the open one", () => hub.network.peers.some(({ addresses }) => addresses.length > 0));
  const shown = [hub, fullNode].map(({ network }) => network.peers.find(({ validator }) => validator === 0)?.addresses);
  t.same(shown, [[], []]);
  const host = await createHost(hostOptions(9), () => false);
  t.teardown(() => host.stop());
  await host.start();
  const identified = new Promise((resolve) => host.addEventListener("peer:identify", ({ detail }) => resolve(detail.listenAddrs)));
  await host.dial(multiaddr(closed.network.addresses[0] ?? ""));
  t.same(await identified, []);
  await spoke.network.stop();
  const dialable = await start(t, { self: V2, ...common });
  await until("it has learned of validator 2, and dialed it", () => dialable.links.get(0) === true);
  t.equal(spoke.links.get(0), undefined);
});

t.test("CN4: a full node carries other full nodes' valid transactions to its closed validator, within a rate", async (t) => {
  const fullNode = await start(t, { limits: { ...limits, carriedBytesPerSecond: 1 }, nowMs: () => 0 });
  const closed = await start(t, { self: V0, closed: { ownNodes: fullNode.network.addresses } });
  const outer = await start(t, { contacts: fullNode.network.addresses });
  let counter = 0;
  const sendUntil = (what: string, from: TestNode, isDone: () => boolean) =>
    until(what, () => {
      from.network.publishTransactions([new TextEncoder().encode(`transaction ${counter++}`)]);
      return isDone();
    });
  await sendUntil("the validator's arrive outside", closed, () => transactionsAt(outer) > 0);
  fullNode.validate = async () => false;
  const fromOuter = () => fullNode.messages.filter(({ from }) => from.type === "relay" && from.peer === outer.network.self).length;
  await sendUntil("invalid ones have reached the full node", outer, () => fromOuter() > 3);
  t.equal(transactionsAt(closed), 0);
  fullNode.validate = async () => true;
  await sendUntil("valid ones reach the validator", outer, () => transactionsAt(closed) > 0);
  const before = fromOuter();
  await sendUntil("more have reached the full node", outer, () => fromOuter() > before + 5);
  t.equal(transactionsAt(closed), 1, "the first message has used up the budget");
});
