/** Many nodes on one address: gossipsub's default score for addresses would silently drop everything here. It counts those that left within the last hour, too. */

import t from "tap";
import { Epoch, ValidatorIndex, View } from "../../types/ids.ts";
import { timeoutPayload } from "../../types/votes/vote.ts";
import { addressesOf, areLinked, startCluster, startNode, stopAll, type TestNode, until, validatorsOf } from "./support.ts";

t.test("gossip: twelve nodes on one address, every transaction reaches everybody", async (t) => {
  const nodes = await startCluster(12);
  t.teardown(() => stopAll(nodes));
  await until("all linked", () => areLinked(nodes), 30_000);
  const marks = (node: TestNode) =>
    new Set(node.messages.flatMap(({ message }) => (message.type === "transactions" ? message.transactions.map(([mark]) => mark) : [])));
  const hasAll = (node: TestNode, self: number) => nodes.every((_, other) => other === self || marks(node).has(other));
  let round = 0;
  let publishedMs = 0;
  await until("all of all", () => {
    // Gossip streams form a moment after the links; what was published before that is not repeated by itself.
    if (Date.now() - publishedMs > 1_000) {
      publishedMs = Date.now();
      round++;
      for (const [index, node] of nodes.entries()) node.network.publishTransactions([Uint8Array.of(index, round)]);
    }
    return nodes.every(hasAll);
  });
  t.ok(nodes.every((node) => node.network.peers.every(({ score }) => score === 0)));
});

t.test("gossip: the twentieth full node from one address, gets certificates like the first", async (t) => {
  const validators = validatorsOf(2);
  const validator = await startNode({ validators, self: ValidatorIndex.of(0), isLocalCluster: false });
  t.teardown(() => stopAll([validator]));
  let view = 0;
  const certify = () => {
    const ballot = timeoutPayload(Epoch.ZERO, View.of(++view));
    validator.network.broadcast({
      type: "certificate",
      certificate: { ballot, signers: new Uint8Array(16), signature: new Uint8Array(96) },
    });
  };
  for (let count = 1; count <= 20; count += 5) {
    const observers = await Promise.all(
      Array.from({ length: 5 }, () =>
        startNode({ validators, self: undefined, listen: [], isLocalCluster: false, peers: [addressesOf(validator, 0)] }),
      ),
    );
    await until(`full nodes ${count} to ${count + 4} hear it`, () => {
      certify();
      return observers.every(({ messages }) => messages.length > 0);
    });
    await stopAll(observers);
  }
});
