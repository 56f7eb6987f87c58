/** Full nodes and builders beside three validators, over real networks on loopback: who gets what, and from whom. */

import t from "tap";
import { Height, ValidatorIndex } from "../../types/ids.ts";
import type { Message } from "../../types/message.ts";
import { certificateMessage, hasCertificate, hasTransaction, OWN } from "./builder_support.ts";
import { addressesOf, areLinked, startBuilder, startCluster, startNode, stopAll, type TestNode, until, validatorsOf } from "./support.ts";

const validators = validatorsOf(3);
const nodes = await startCluster(3);
const [first, second, third] = nodes as [TestNode, TestNode, TestNode];
first.builders.add(OWN);
const oneValidator = [addressesOf(first, 0)];
const narrow = await startNode({ validators, self: undefined, peers: oneValidator });
const behind = await startNode({ validators, self: undefined, listen: [], contacts: narrow.network.addresses });
const builder = await startBuilder(0, nodes, { peers: oneValidator });
const everybody = [...nodes, narrow, behind, builder];
t.teardown(() => stopAll(everybody));

let count = 0;
/** Publishes transactions that begin with `mark` until all these nodes have one. */
const reach = (from: TestNode, mark: number, to: readonly TestNode[]): Promise<void> =>
  until(`transactions marked ${mark}`, () => {
    from.network.publishTransactions([Uint8Array.of(mark, ++count, count >> 8)]);
    return to.every((node) => hasTransaction(node, mark));
  });

const sendersOf = ({ messages }: TestNode, mark: number) =>
  messages
    .filter(({ message }) => message.type === "transactions" && message.transactions.some(([each]) => each === mark))
    .map(({ from }) => from);

t.test("FN1, FN2: with one validator or behind another full node all arrives, and validators keep their batches", async (t) => {
  await until("all connected", () => areLinked(nodes) && builder.links.get(0) === true && behind.network.peers.length === 1);
  await reach(second, 1, [narrow, behind, builder]);
  // A cluster that linked slowly goes around its gaps for a while.
  await until("no gossip between validators", () => {
    second.network.publishTransactions([Uint8Array.of(2, ++count, count >> 8)]);
    return sendersOf(third, 2).at(-1)?.type === "validator";
  });
  second.network.publishTransactions([Uint8Array.of(3)]);
  second.network.broadcast(certificateMessage(3));
  const others = everybody.filter((node) => node !== second);
  await until("both at all", () => others.every((node) => hasTransaction(node, 3) && hasCertificate(node, 3)));
  await reach(narrow, 4, [...nodes, behind, builder]);
  const author = { type: "validator", validator: ValidatorIndex.of(1), peer: second.network.self };
  for (const node of [first, third]) t.same(sendersOf(node, 3), [author], "once, from its author");
  for (const node of [narrow, behind, builder]) t.equal(sendersOf(node, 3).length, 1);
});

t.test("FN3: a batch that the node rejects, and a certificate whose vote payload it has sent, are not passed on", async (t) => {
  first.validate = async ([bytes]) => bytes?.[0] !== 5;
  await reach(second, 5, [first]);
  first.network.broadcast(certificateMessage(6));
  const { certificate } = certificateMessage(6) as Extract<Message, { type: "certificate" }>;
  second.network.broadcast({ type: "certificate", certificate: { ...certificate, signers: new Uint8Array(16).fill(1) } });
  second.network.broadcast(certificateMessage(7));
  await reach(second, 7, [narrow, builder]);
  for (const node of [narrow, builder]) {
    await until("the later certificate", () => hasCertificate(node, 7));
    t.notOk(hasTransaction(node, 5));
    t.equal(node.messages.filter(({ message }) => message.type === "certificate" && message.certificate.ballot.view === 6).length, 1);
  }
});

t.test("FN4: a chain carries more than a stranger may send, and the full node that passes it on loses no score", async (t) => {
  const batches = 80;
  second.network.publishTransactions(Array.from({ length: batches }, (_, index) => new Uint8Array(40_000).fill(index).fill(8, 0, 1)));
  await until("all at the first full node", () => sendersOf(narrow, 8).length === batches);
  await reach(second, 9, [behind]);
  for (const node of everybody) t.ok(node.network.peers.every(({ score }) => score === 0));
});

t.test("FN6: a request for a header goes one hop towards the validators, and a validator's only to those", async (t) => {
  const receiversOf = (height: number) =>
    everybody.filter(({ messages }) => messages.some(({ message }) => message.type === "headerRequest" && message.height === height));
  const ways: readonly (readonly [TestNode, readonly TestNode[]])[] = [
    [behind, [narrow]],
    [narrow, [first]],
    [builder, [first]],
    [first, [second, third]],
  ];
  for (const [height, [from, to]] of ways.entries()) {
    from.network.broadcast({ type: "headerRequest", height: Height.of(height) });
    await until(`request ${height}`, () => receiversOf(height).length >= to.length);
  }
  await reach(second, 13, [behind, builder]);
  for (const [height, [, to]] of ways.entries()) t.ok(receiversOf(height).every((node) => to.includes(node)));
  for (const node of everybody) t.ok(node.network.peers.every(({ score }) => score === 0));
});

t.test("FN2: a full node connects with all validators, and from then on nobody passes their batches on", async (t) => {
  await stopAll([narrow, behind, builder]);
  const wide = await startNode({ validators, self: undefined, listen: [], peers: oneValidator });
  everybody.push(wide);
  await reach(second, 10, [wide]);
  t.same(sendersOf(wide, 10)[0], { type: "relay", peer: first.network.self });
  wide.network.renumber(nodes.map(addressesOf));
  // The node's verdict is asked for only if the network has to pass the batch on.
  for (const node of [first, third]) {
    let judged = 0;
    node.messages.length = 0;
    node.validate = async () => ++judged > 0;
    await until("a batch that is not passed on", () => {
      second.network.publishTransactions([Uint8Array.of(11, ++count, count >> 8)]);
      return sendersOf(node, 11).length > judged;
    });
  }
  await reach(second, 12, [wide]);
  t.same(sendersOf(wide, 12)[0], { type: "relay", peer: second.network.self });
});
