/** What libp2p keeps of peers that have left. The test searches all objects that a host reaches, so it also finds a map that a new
 *  version of a library adds. */

import { TopicValidatorResult } from "@chainsafe/libp2p-gossipsub";
import t from "tap";
import { createHost } from "../../p2p/transport/host.ts";
import { transactionsTopic } from "../../p2p/wire.ts";
import { startVisitor } from "../support/hostile/visitor.ts";
import { CHAIN, hostOptions, until } from "./support.ts";

t.setTimeout(120_000);

/** These lead to everything else in the process. */
const RUNTIME_CLASSES = ["Timeout", "Socket", "Server", "TCP"];

/** The paths from `root` to strings that contain one of `names`. */
function pathsTo(root: object, names: readonly string[]): string[] {
  const paths = new Map<unknown, string>([[root, "host"]]);
  const found: string[] = [];
  for (const [value, path] of paths) {
    const fields = Object.entries(Object.getOwnPropertyDescriptors(value)).map(([name, { value: field }]) => [name, field]);
    const entries = value instanceof Map || value instanceof Set ? [...value.entries()].flat().map((each) => ["entry", each]) : [];
    for (const [name, each] of [...fields, ...entries]) {
      if (typeof each === "string" && names.some((wanted) => each.includes(wanted))) found.push(`${path}.${name}`);
      if (typeof each !== "object" || each === null || ArrayBuffer.isView(each) || paths.has(each)) continue;
      if (!RUNTIME_CLASSES.includes(Object.getPrototypeOf(each)?.constructor?.name)) paths.set(each, `${path}.${name}`);
    }
  }
  return [...new Set(found)];
}

async function startHost(t, index: number) {
  const host = await createHost(hostOptions(index), () => false);
  await host.start();
  t.teardown(() => host.stop());
  const { gossip } = host.services;
  gossip.topicValidators.set(transactionsTopic(CHAIN), () => TopicValidatorResult.Ignore);
  gossip.subscribe(transactionsTopic(CHAIN));
  async function leftOf(names: readonly string[]): Promise<string[]> {
    await until("all have left", () => host.getConnections().length === 0);
    // The deadline only ends the wait. The caller then shows what is left.
    await until("nothing is left", () => pathsTo(host, names).length === 0).catch(() => undefined);
    return pathsTo(host, names);
  }
  return { host, gossip, address: host.getMultiaddrs()[0], leftOf };
}

t.test("Z10: visitors with new keys, nothing names them, their messages or the addresses that they reported", async (t) => {
  const { host, gossip, address, leftOf } = await startHost(t, 0);
  const visitor = await startVisitor(CHAIN);
  t.teardown(() => visitor.stop());
  const identified = new Set<string>();
  host.addEventListener("peer:identify", ({ detail }) => identified.add(String(detail.peerId)));
  const names = ["11.0.0.1"];
  for (let visit = 0; visit < 4; visit++) {
    const whenKnown = async (key) => {
      await until("it has a backoff", () => identified.has(String(key)) && gossip.backoff.get(transactionsTopic(CHAIN))?.has(String(key)));
      t.ok(pathsTo(host, [String(key)]).length > 0, "the search finds a connected peer");
    };
    // Every second one leaves while its frames are still being handled.
    const key = await visitor.visit(address, visit % 2 === 0 ? whenKnown : undefined);
    names.push(String(key), String(key.toCID()));
  }
  t.same(await leftOf(names), []);
  t.same([gossip.score.deliveryRecords.records.size, gossip.score.peerIPs.size], [0, 0]);
});

t.test("Z10: a peer that we dialed, such as a standby's temporary id, is forgotten, and a failed dial leaves nothing", async (t) => {
  const { host, gossip, leftOf } = await startHost(t, 0);
  const other = await startHost(t, 1);
  await host.dial(other.address);
  await until("it subscribes", () => gossip.getSubscribers(transactionsTopic(CHAIN)).length === 1);
  await other.host.stop();
  await until("it has left", () => host.getConnections().length === 0);
  await t.rejects(host.dial(other.address));
  t.same(await leftOf([String(other.host.peerId), String(other.host.peerId.toCID())]), []);
});

t.test("Z10: a stranger never accepts our gossip stream, and no other peer waits behind it", async (t) => {
  const { host, gossip, address } = await startHost(t, 0);
  const [silent, other] = [await startHost(t, 1), await startHost(t, 2)];
  const open = gossip.createOutboundStream.bind(gossip);
  let waiting = 0;
  gossip.createOutboundStream = (peer, connection) =>
    peer.equals(silent.host.peerId) ? new Promise(() => waiting++) : open(peer, connection);
  await silent.host.dial(address);
  await until("the opening waits", () => waiting > 0);
  await other.host.dial(address);
  await until("the other has our subscription", () => other.gossip.getSubscribers(transactionsTopic(CHAIN)).length === 1);
  t.same([waiting, host.getConnections().length], [1, 2]);
});
