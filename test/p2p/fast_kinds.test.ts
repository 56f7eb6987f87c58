/** Forwarding of the vote kinds that earlier releases cannot decode, and of repetitions, over real networks on loopback. */

import { setTimeout as pause } from "node:timers/promises";
import t from "tap";
import { ValidatorIndex, View } from "../../types/ids.ts";
import type { Message } from "../../types/message.ts";
import type { Certificate } from "../../types/votes/vote.ts";
import { proposal } from "../conformance/samples.ts";
import { certificateMessage, hasCertificate } from "./builder_support.ts";
import { addressesOf, startCluster, startNode, stopAll, type TestNode, until, validatorsOf, voteMessage } from "./support.ts";

t.setTimeout(120_000);

function fastMessages(view: number): Message[] {
  const parent = proposal.parentCertificate as Certificate;
  return (["fastVote", "keep"] as const).flatMap((kind): Message[] => {
    const ballot = { ...parent.ballot, kind, view: View.of(view) };
    return [
      { type: "vote", vote: { ballot, validator: ValidatorIndex.of(1), signature: parent.signature } },
      { type: "certificate", certificate: { ...parent, ballot } },
      { type: "proposal", proposal: { ...proposal, parentCertificate: { ...parent, ballot } } },
    ];
  });
}

const countAt = ({ messages }: TestNode): number =>
  messages.filter(({ message }) => message.type !== "certificate" || message.certificate.ballot.kind !== "timeout").length;

t.test("FN5: fast votes and keeps are passed on, from a link and from gossip, only once fast finality is on", async (t) => {
  const validators = validatorsOf(3);
  let isOn = false;
  const relay = await startNode({ validators, self: ValidatorIndex.of(0), hasFastFinality: () => isOn });
  const peers = [addressesOf(relay, 0)];
  const author = await startNode({ validators, self: ValidatorIndex.of(1), peers });
  const fullNode = await startNode({ validators, self: undefined, listen: [], peers });
  const unlinked = await startNode({ validators, self: ValidatorIndex.of(2), peers });
  t.teardown(() => stopAll([relay, author, fullNode, unlinked]));
  let view = 0;
  /** Streams keep their order, so all that was passed on has arrived once a later TC has. */
  async function send(messages: readonly Message[]): Promise<void> {
    for (const message of messages) author.network.broadcast(message);
    const views: number[] = [];
    await until("a later TC", () => {
      views.push(++view);
      author.network.broadcast(certificateMessage(view));
      return [fullNode, unlinked].every((node) => views.some((each) => hasCertificate(node, each)));
    });
  }
  await send([]);
  await send(fastMessages(1));
  t.ok(countAt(relay) >= 6, "the node itself gets them, since it may be behind");
  t.same([countAt(fullNode), countAt(unlinked)], [0, 0]);
  isOn = true;
  await send(fastMessages(2));
  t.ok(countAt(fullNode) >= 4);
  t.equal(countAt(unlinked), 6);
});

t.test("FF12: a keep that another validator has sent directly, is handed over again when its author repeats it by gossip", async (t) => {
  const shared = { validators: validatorsOf(3), hasFastFinality: () => true };
  const relay = await startNode({ ...shared, self: ValidatorIndex.of(0) });
  const peers = [addressesOf(relay, 0)];
  const author = await startNode({ ...shared, self: ValidatorIndex.of(1), peers });
  const unlinked = await startNode({ ...shared, self: ValidatorIndex.of(2), peers });
  t.teardown(() => stopAll([relay, author, unlinked]));
  let view = 0;
  await until("a TC by gossip", () => {
    author.network.broadcast(certificateMessage(++view));
    return unlinked.messages.length > 0;
  });
  const keep = fastMessages(1).findLast(({ type }) => type === "vote") as Message;
  relay.network.send(ValidatorIndex.of(2), keep);
  await until("the direct copy", () => countAt(unlinked) === 1);
  await until("a repetition", () => {
    author.network.broadcast(keep);
    return countAt(unlinked) > 1;
  });
  t.match(unlinked.messages.at(-1), { from: { type: "relay" }, message: { vote: { ballot: { kind: "keep" } } } });
});

t.test("GR1, GR2: a resent vote passes two relays each time, and a full node's resent transactions arrive", async (t) => {
  const line = await startCluster(4, {}, (self, other) => other === self - 1);
  const [author, , , far] = line;
  const fullNode = await startNode({ validators: validatorsOf(4), self: undefined, listen: [], peers: [addressesOf(author, 0)] });
  t.teardown(() => stopAll([...line, fullNode]));
  const transactionsAt = ({ messages }: TestNode, byte = 7) => messages.filter(({ message }) => message.transactions?.at(-1)[0] === byte);
  const resentVotes = () => far.messages.filter(({ message }) => message.vote?.ballot.view === 1);
  let view = 1;
  await until("gossip goes around", () => {
    author.network.broadcast(voteMessage(0, ++view));
    fullNode.network.publishTransactions([Uint8Array.of(0, view >> 8, view)]);
    return transactionsAt(far, 0).length > 0 && far.messages.some(({ message }) => message.type === "vote");
  });
  await pause(500);
  for (let copies = 1; copies <= 3; copies++) {
    author.network.broadcast(voteMessage(0, 1));
    fullNode.network.publishTransactions([Uint8Array.of(7)]);
    await until(`copy ${copies}`, () => resentVotes().length === copies && transactionsAt(author).length === copies);
    // The shortest interval at which consensus resends.
    await pause(500);
  }
  t.same([resentVotes().length, transactionsAt(far).length], [3, 1], "none circles, and transactions are forwarded once");
});
