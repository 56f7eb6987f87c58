/** The queue in front of the machine: bounds, drop rules, order; and how the durable of several steps becomes one write. */

import * as fc from "fast-check";
import t from "tap";
import type { Durable, ReplicaInput } from "../../../engine/replica/interface.ts";
import { mergeDurable } from "../../../node/driver/durable_batch.ts";
import { createInputQueue } from "../../../node/driver/input_queue.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import type { BoundaryProof } from "../../../types/blocks/boundary.ts";
import {
  type AccountId,
  type BlockHash,
  type BodyRoot,
  Epoch,
  Height,
  type TransactionHash,
  ValidatorIndex,
  View,
} from "../../../types/ids.ts";
import type { KeyId } from "../../../types/sealing/sealing.ts";
import type { PeerKey, Sender } from "../../../types/sender.ts";
import { emptySafetyRecord } from "../../../types/votes/safety_record.ts";
import { timeoutPayload } from "../../../types/votes/vote.ts";
import { boundaries } from "../../conformance/epoch_samples.ts";
import { holds } from "../../support/property.ts";

const relay = (name: string): Sender => ({ type: "relay", peer: name as PeerKey });
const peer = relay("p");
const vote = (view: number, from: Sender = peer): ReplicaInput => ({
  type: "vote",
  from,
  vote: { ballot: timeoutPayload(Epoch.ZERO, View.of(view)), validator: ValidatorIndex.of(1), signature: new Uint8Array(96) },
});
const certificate = (view: number, from: Sender = peer): ReplicaInput => ({
  type: "certificate",
  from,
  certificate: { ballot: timeoutPayload(Epoch.ZERO, View.of(view)), signers: new Uint8Array(16), signature: new Uint8Array(96) },
});
const transactions = (bytes: number, source: "client" | "peer", sender: Sender = peer): ReplicaInput => {
  const transaction: ParsedTransaction = {
    hash: `${bytes}` as TransactionHash,
    bytes: new Uint8Array(bytes),
    sender: "",
    nonce: 0,
    expiryHeight: Height.of(1),
    operationCount: 1,
  };
  return {
    type: "transactions",
    source: source === "client" ? { type: "client" } : { type: "peer", sender },
    transactions: [transaction],
  };
};
const shares = (count: number): ReplicaInput => ({
  type: "sealing",
  from: { type: "validator", validator: ValidatorIndex.of(1), peer: "p" as PeerKey },
  message: {
    type: "shares",
    blockHash: "" as BlockHash,
    shares: Array.from({ length: count }, (_, position) => ({ position, share: new Uint8Array(32) })),
  },
});
const bid = (sequence: number, bundleBytes = 0): ReplicaInput => ({
  type: "bid",
  from: peer,
  offered: {
    bid: {
      height: Height.of(5),
      parentHash: "" as BlockHash,
      builder: "" as AccountId,
      sequence,
      value: 1n,
      expiryView: View.of(9),
      keyId: "" as KeyId,
      bundle: new Uint8Array(bundleBytes),
      tailRoot: "" as BodyRoot,
      tailCount: 0,
      tailBytes: 0,
      gas: 0,
      signature: new Uint8Array(64),
    },
    tailHashes: [],
  },
});
const timer: ReplicaInput = { type: "timer", timer: "view" };
const status = (height: number, from = "p"): ReplicaInput => ({
  type: "peerStatus",
  peer: from as PeerKey,
  status: { epoch: Epoch.ZERO, view: View.ZERO, finalHeight: Height.of(height), finalHash: "" as BlockHash, oldestHeight: Height.ZERO },
});

function filled(limits: { peerInputsMax: number; peerBytesMax: number; isFollower?: () => boolean }, inputs: readonly ReplicaInput[]) {
  const queue = createInputQueue(limits);
  for (const input of inputs) queue.push({ input, ticket: undefined });
  return { dropped: queue.droppedCount, left: queue.takeAll().map(({ input }) => input) };
}

t.test("T6: createInputQueue: bids are stepped before what could make the leader propose, and all else in order", async (t) => {
  const inputs = [timer, vote(2), bid(1), certificate(3), bid(2)];
  t.same(filled({ peerInputsMax: 100, peerBytesMax: 100 }, inputs).left, [bid(1), bid(2), timer, vote(2), certificate(3)]);
});

t.test("V12: createInputQueue: a follower steps transactions, then each view's proposal and certificates, then the rest", async (t) => {
  const proposal = (view: number, epoch = 0) =>
    ({ type: "proposal", from: peer, proposal: { header: { epoch, view }, transactionHashes: [], lists: [] } }) as unknown as ReplicaInput;
  const [batch, boundary] = [transactions(5, "peer"), { type: "boundary" } as ReplicaInput];
  const inputs = [timer, certificate(1), proposal(1, 1), certificate(2), proposal(2), status(3), batch, proposal(1), boundary];
  const limits = { peerInputsMax: 100, peerBytesMax: 100 };
  const ordered = [batch, boundary, proposal(1), certificate(1), proposal(2), certificate(2), proposal(1, 1), timer, status(3)];
  t.strictSame(filled({ ...limits, isFollower: () => true }, inputs).left, ordered);
  t.strictSame(filled(limits, inputs).left, inputs, "a validator keeps the order of arrival");
});

t.test("createInputQueue: too many inputs, transactions give way, then certificates, and votes last", async (t) => {
  const inputs = [certificate(1), vote(2), transactions(5, "peer"), certificate(3), vote(4)];
  const leftOf = (peerInputsMax: number) => filled({ peerInputsMax, peerBytesMax: 100 }, inputs).left;
  t.same(leftOf(4), [inputs[0], inputs[1], inputs[3], inputs[4]]);
  t.same(leftOf(3), [inputs[1], inputs[3], inputs[4]]);
  t.same(leftOf(1), [inputs[4]], "and of votes the oldest");
});

t.test("createInputQueue: too many bytes, no vote and no certificate is lost, whoever sent them", async (t) => {
  const small = [1, 2, 3].flatMap((view) => [vote(view, relay("a")), certificate(view, relay("b"))]);
  const large = Array.from({ length: 20 }, () => transactions(30, "peer"));
  const { left, dropped } = filled({ peerInputsMax: 100, peerBytesMax: 100 }, [...small, ...large]);
  t.same(left, [...small, ...large.slice(-3)]);
  t.equal(dropped, 17);
});

t.test("createInputQueue: one peer's flood of any kind, takes nothing from the others", async (t) => {
  const others = ["a", "b", "c"].flatMap((name) => [
    vote(1, relay(name)),
    certificate(1, relay(name)),
    transactions(20, "peer", relay(name)),
  ]);
  const floods = {
    votes: (index: number) => vote(index),
    certificates: (index: number) => certificate(index),
    transactions: () => transactions(25, "peer"),
    lists: () => shares(1),
  };
  for (const [name, flood] of Object.entries(floods)) {
    const inputs = [...others, ...Array.from({ length: 100 }, (_, index) => flood(index))];
    const { left } = filled({ peerInputsMax: 15, peerBytesMax: 100 }, inputs);
    t.same(left.slice(0, others.length), others, name);
    t.ok(left.length > others.length && left.length <= 15, `${name}: the flooding peer keeps a share as well`);
  }
});

t.test("createInputQueue: any inputs of any peers, bounds hold and nobody loses within an equal share", async (t) => {
  const peers = ["a", "b", "c", "d"];
  const limits = { peerInputsMax: 12, peerBytesMax: 400 };
  const kinds = [(from: Sender) => vote(1, from), (from: Sender) => certificate(1, from), (from: Sender) => transactions(40, "peer", from)];
  const push = fc.record({ peer: fc.constantFrom(...peers), kind: fc.constantFrom(...kinds) });
  await holds(
    t,
    fc.property(fc.array(push, { maxLength: 80 }), (pushes) => {
      const inputs = pushes.map(({ peer, kind }) => ({ peer, input: kind(relay(peer)) }));
      const { left } = filled(
        limits,
        inputs.map(({ input }) => input),
      );
      const bytes = left.filter(({ type }) => type === "transactions").length * 40;
      if (left.length > limits.peerInputsMax || bytes > limits.peerBytesMax) return false;
      const survivors = new Set(left);
      const isInOrder = inputs.filter(({ input }) => survivors.has(input)).every(({ input }, index) => input === left[index]);
      return (
        isInOrder &&
        peers.every((peer) => {
          const own = inputs.filter((each) => each.peer === peer).map(({ input }) => input);
          const ownBytes = own.filter(({ type }) => type === "transactions").length * 40;
          const isModest = own.length <= limits.peerInputsMax / peers.length && ownBytes <= limits.peerBytesMax / peers.length;
          return !isModest || own.every((input) => survivors.has(input));
        })
      );
    }),
    500,
  );
});

t.test("createInputQueue: messages of the sealed lane, give way after transactions and count in bytes", async (t) => {
  const inputs = [shares(1), transactions(5, "peer"), shares(2)];
  t.same(filled({ peerInputsMax: 2, peerBytesMax: 1_000 }, inputs).left, [inputs[0], inputs[2]]);
  t.same(filled({ peerInputsMax: 1, peerBytesMax: 1_000 }, inputs).left, [inputs[2]]);
  t.same(filled({ peerInputsMax: 9, peerBytesMax: 64 }, inputs).left, [inputs[2]], "32 bytes a share");
});

t.test("createInputQueue: bids, leave before anything else and count in bytes", async (t) => {
  const inputs = [vote(1), bid(1), bid(2), vote(2), certificate(3)];
  t.same(filled({ peerInputsMax: 4, peerBytesMax: 1_000 }, inputs).left, [inputs[2], inputs[0], inputs[3], inputs[4]]);
  t.same(filled({ peerInputsMax: 3, peerBytesMax: 1_000 }, inputs).left, [inputs[0], inputs[3], inputs[4]]);
  const large = [vote(1), bid(1, 600), vote(2), bid(2, 600)];
  t.same(filled({ peerInputsMax: 9, peerBytesMax: 1_000 }, large).left, [large[3], large[0], large[2]]);
});

t.test("createInputQueue: own inputs, timers and clients' transactions, are never dropped or counted", async (t) => {
  const own = [timer, vote(1, { type: "self" }), transactions(500, "client"), { type: "requestFailed", requestId: 1 } as const, timer];
  const { left, dropped } = filled({ peerInputsMax: 1, peerBytesMax: 1 }, own);
  t.same(left, own);
  t.equal(dropped, 0);
});

t.test("createInputQueue: batches of peers beyond the bytes, the oldest leave", async (t) => {
  const inputs = [transactions(60, "peer"), transactions(30, "peer"), transactions(40, "peer")];
  t.same(filled({ peerInputsMax: 10, peerBytesMax: 100 }, inputs).left, [inputs[1], inputs[2]]);
});

t.test("createInputQueue: a flood of votes, keeps its bound", async (t) => {
  const queue = createInputQueue({ peerInputsMax: 100, peerBytesMax: 100 });
  for (let count = 0; count < 20_000; count++) queue.push({ input: vote(count), ticket: undefined });
  t.equal(queue.length, 100);
  t.equal(queue.droppedCount, 19_900);
  t.same(queue.takeAll()[0]?.input, vote(19_900), "the newest stay");
});

t.test("createInputQueue: a newer status of a peer, replaces its older one only", async (t) => {
  const inputs = [status(1), status(1, "q"), status(2)];
  t.same(filled({ peerInputsMax: 1, peerBytesMax: 1 }, inputs).left, [inputs[1], inputs[2]]);
});

t.test("createInputQueue: takeAll, empties the share of peers too", async (t) => {
  const queue = createInputQueue({ peerInputsMax: 2, peerBytesMax: 100 });
  for (let round = 0; round < 3; round++) {
    queue.push({ input: vote(1), ticket: undefined });
    queue.push({ input: transactions(90, "peer"), ticket: undefined });
    t.equal(queue.takeAll().length, 2);
  }
  t.equal(queue.droppedCount, 0);
});

t.test("createInputQueue: pushFirst, goes before what waits", async (t) => {
  const queue = createInputQueue({ peerInputsMax: 2, peerBytesMax: 100 });
  queue.push({ input: timer, ticket: undefined });
  queue.pushFirst([{ type: "start" }]);
  t.same(
    queue.takeAll().map(({ input }) => input.type),
    ["start", "timer"],
  );
});

t.test("mergeDurable: several records of one view, keeps the last; order of everything else stays", async (t) => {
  const empty: Durable = { records: [], blocks: [], finality: [], operations: [], evidence: [] };
  const record = emptySafetyRecord(Epoch.ZERO, View.of(3));
  const later = { ...record, hasTimedOut: true };
  const other = emptySafetyRecord(Epoch.ZERO, View.of(4));
  const block = (blockHash: string) => ({ blockHash: blockHash as BlockHash, block: undefined as never });
  const merged = mergeDurable([
    { ...empty, records: [record, other], blocks: [block("a")] },
    { ...empty, records: [later], blocks: [block("b"), block("c")] },
  ]);
  t.same(merged?.records, [later, other]);
  t.same(
    merged?.blocks.map(({ blockHash }) => blockHash),
    ["a", "b", "c"],
  );
  t.equal(mergeDurable([]), undefined);
});

t.test("E7: mergeDurable: two epochs that end in one turn, both proofs are kept", async (t) => {
  const empty: Durable = { records: [], blocks: [], finality: [], operations: [], evidence: [] };
  const [first, second] = boundaries as readonly [BoundaryProof, BoundaryProof];
  t.same(mergeDurable([{ ...empty, boundaries: [first] }, empty, { ...empty, boundaries: [second] }])?.boundaries, [first, second]);
  t.notOk("boundaries" in (mergeDurable([empty, empty]) ?? {}));
});
