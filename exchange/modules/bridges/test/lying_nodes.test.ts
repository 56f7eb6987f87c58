/** The relayer and a sender beside nodes that lie or are of the wrong chain. The clients are mocks, whose `read` stands for a proof. */

import t from "tap";
import { blockHeaderCodec } from "../../../../types/blocks/block.ts";
import { certificateCodec } from "../../../../types/votes/vote.ts";
import { createClaimPayer } from "../client/relayer/claims.ts";
import { keepForkFees } from "../client/relayer/fee_reserve.ts";
import { fetchRelay } from "../client/relayer/relays.ts";
import { createTargetReader } from "../client/relayer/target.ts";
import { createResults } from "../client/results.ts";
import { PACKET_RESULTS } from "../wire/packet.ts";
import { openPair } from "./fixture.ts";

const { signal } = new AbortController();
const dimensions = (value) => ({ transaction: value, gas: value, sealed: 0, blob: 0 });
const quoteOf = (floor, target = 0) => ({ floors: dimensions(floor), prices: dimensions(floor), targets: dimensions(target), weights: [] });
const recordAt = (received) => ({ epoch: 0, height: 5, received, settled: 0 });

/** `chain.word` is the node's word for `received`, and `chain.received` the truth. */
function openTarget(chain) {
  const raw = { bridges: { get: async () => ({ ok: true, value: recordAt(chain.word), height: 9 }) } };
  const client = { read: async () => ({ record: recordAt(chain.received), proofs: chain.proofs++ }) };
  const reader = createTargetReader({ target: { bridge: "venue", raw, client }, signal });
  const read = (nowMs = 0) => reader.read(nowMs).then((record) => record.received ?? `pause ${record}`);
  return { expect: (received) => reader.expect({ received }, 9), read };
}

t.test("BR50: a node that hides a relay does not have it sent again, and an honest one costs no proof", async (t) => {
  const chain = { word: 3, received: 3, proofs: 0 };
  const { expect, read } = openTarget(chain);
  expect(3);
  t.same([await read(), chain.proofs], [3, 0]);
  chain.received = 7;
  expect(7);
  t.same([await read(), await read(), chain.proofs], [7, 7, 2]);
});

t.test("BR50: relays without effect are paid for ever more rarely", async (t) => {
  const chain = { word: 3, received: 3, proofs: 0 };
  const { expect, read } = openTarget(chain);
  const pauses = [];
  for (let round = 0; round < 11; round++) {
    expect(7);
    pauses.push(await read());
    t.equal(await read(), 3);
  }
  t.same([pauses[0], pauses[1], pauses[10]], ["pause 100", "pause 200", "pause 30000"]);
  expect(3);
  await read();
  expect(7);
  t.equal(await read(), "pause 100", "one that has an effect ends that");
});

t.test("BR50: a node that claims that all has arrived holds the relayer back for 10 s", async (t) => {
  const { read } = openTarget({ word: 99, received: 3, proofs: 0 });
  t.same([await read(0), await read(9_999), await read(10_000)], [99, 99, 3]);
});

t.test("BR50: claims that a node invents are paid for ever more rarely", async (t) => {
  let [nowMs, claim] = [0, 0];
  const sent = [];
  const raw = { claimsOf: async () => ({ ok: true, value: { claims: [{ claim: claim++, isDue: true }] } }), operations: { claim: Object } };
  const client = {
    chain: async () => ({ genesis: { parameters: { feePerTransaction: 0, feePerOperation: 0 } } }),
    read: async () => ({ available: 0n, ...quoteOf(0) }),
    send: async (_, { prove }) => ({ height: sent.push(nowMs), results: [prove ? "claimNotFound" : "ok"] }),
  };
  const pay = createClaimPayer({ target: { bridge: "venue", raw, client }, signal, report: () => t.fail("nothing was paid") });
  for (; nowMs < 120_000; nowMs += 500) await pay(nowMs, Number.POSITIVE_INFINITY);
  t.same([sent.length, sent.at(-1) - sent.at(-2)], [12, 30_000]);
});

t.test("BR75: a relayer keeps the fees of two forks at the highest prices, also if its node names none", async (t) => {
  const relays = (available, quote) => {
    const chain = async () => ({ genesis: { parameters: { feePerTransaction: 1, feePerOperation: 1 } } });
    const target = { client: { chain, read: async () => ({ available, ...quote }) } };
    return keepForkFees({ target, signal }, "relay").then(
      () => "ok",
      ({ reason }) => reason,
    );
  };
  for (const [quote, needed] of [
    [quoteOf(0), 2n * 2_049n + 8_193n],
    [quoteOf(3), 3n * (2n * 2_049n + 8_193n)],
    [quoteOf(1, 100), 2n * 1_024n * 2_049n + 8_193n],
  ])
    t.same([await relays(needed, quote), await relays(needed - 1n, quote)], ["ok", "feesReserved"]);
});

t.test("BR50: a node that alters or withholds packets or results is passed over before any fee", async (t) => {
  const { home, peer, send } = openPair();
  for (const amount of [10n, 20n, 30n]) send(home, "alice", "bob", amount);
  const finality = home.finality([home.header({ timeMs: Date.now() })]);
  const proofsOf = (from, countMax) => home.relayEvidence(from, { finality, countMax }).proofs;
  const certified = { header: blockHeaderCodec.encode(finality.headers[0]), certificate: certificateCodec.encode(finality.certificate) };
  const record = { ...peer.record, activeMs: Date.now(), headerMs: Date.now() };
  async function stepOn(proofs, isPatient = true) {
    const call = async () => ({ ok: true, value: { ...certified, ...proofs } });
    const client = { read: (request) => request(undefined, call, { verifyStateRoot: async () => ({ ok: true }) }) };
    const answer = await fetchRelay({ source: { bridge: "venue", client }, signal, knownHeaders: new Map() }, { record, isPatient });
    return answer.ok ? answer.value.step : answer.reason;
  }
  const [all, some] = [proofsOf(0), proofsOf(0, 2)];
  t.same([await stepOn(all, false), await stepOn(some, false)], ["relay", "relay"]);
  t.equal(await stepOn({ ...all, packets: all.packets.toReversed() }), "wrongRoot");
  t.equal(await stepOn({ ...some, next: all.record }), "wrongRoot");
  t.equal(await stepOn({ ...all, results: Uint8Array.of(0) }), "wrongRoot");
  const fast = { ...finality.certificate, ballot: { ...finality.certificate.ballot, kind: "fastVote" } };
  t.equal(await stepOn({ ...all, certificate: certificateCodec.encode(fast) }), "notCommit", "FF14");
  for (const withheld of [proofsOf(0, 0), proofsOf(1)]) t.same([await stepOn(withheld), await stepOn(withheld, false)], ["wait", "stale"]);
});

t.test("BR48: a result counts only on the chain that the bridge leads to", { timeout: 10_000 }, async (t) => {
  const endOf = (chainId, record, entries) => ({
    bridge: "venue",
    client: { chain: async () => ({ chainId }), read: async () => ({ record, ...entries }) },
  });
  const pageOf = (result) => new Map([[0, { codes: Uint8Array.of(PACKET_RESULTS.indexOf(result)) }]]);
  const tickets = new Map([[0, { packet: 0, transaction: "hash" }]]);
  const here = endOf("home", { peerChain: "peer", settled: 1 }, { tickets, outcomes: pageOf("expired") });
  const resultBeside = async (chainId) => {
    const peer = endOf(chainId, { received: 1 }, { results: pageOf("delivered") });
    return (await createResults({ here, peer })({ hash: "hash", height: 1 }, {})).result;
  };
  t.same([await resultBeside("peer"), await resultBeside("third")], ["delivered", "expired"]);
});
