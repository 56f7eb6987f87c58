/** The light client, forks and thaws, against relayers that lie and against a peer whose quorum is corrupt. */

import * as fc from "fast-check";
import t from "tap";
import { openAccount, transfer } from "../../../../client/operations.ts";
import { verifyEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { chainIdOf, hashHeader, sha256 } from "../../../../crypto/hashes.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { createLedger } from "../../../../ledger/ledger.ts";
import { successorOfLedger } from "../../../../ledger/successor.ts";
import { revisionModuleOf } from "../../../../modules/revision/api.ts";
import { revisionStateOf } from "../../../../modules/revision/state/index.ts";
import { STATES } from "../../../../test/support/modules.ts";
import { priorityClaimsOf } from "../../../../test/support/priority_claims.ts";
import { concatBytes, toHex } from "../../../../types/bytes.ts";
import { ZERO_HASH } from "../../../../types/ids.ts";
import { encodeContent } from "../../../../types/sealing/envelope.ts";
import { IDLE_CHAIN } from "../../margin/sim/fixture.ts";
import { bridges } from "../api.ts";
import { remoteAccountOf } from "../crypto/packets.ts";
import { evidenceCodec } from "../wire/evidence.ts";
import { encodePacket, PACKET_RESULTS } from "../wire/packet.ts";
import { EVIDENCE_BYTES_MIN, FIRST_HEADER_AGE_MS_MAX, FLOOR_LAG_MS_MAX, PAUSE_EVERY_MS, PAUSE_MS, TRUST_MS } from "../wire/terms.ts";
import { BRIDGE, bls, COIN, HOLD_MS, idOf, op, openPair, PARAMETERS, relay, signersOf, USD, VOUCHER } from "./fixture.ts";
import { REVISED } from "./watched_end.ts";

t.setTimeout(120_000);

const START = 10n ** 18n;
const OTHER = "ab".repeat(32);
const NONE = new Uint8Array(0);
const closingOf = (chain, changes) => chain.header({ end: { nextSetHash: OTHER, closingHash: ZERO_HASH }, ...changes });

/** Vouchers that return to erin on the source chain. */
const payout = (amount, changes) =>
  encodePacket({
    kind: "transfer",
    isFromHome: false,
    decimals: 6,
    homeAsset: COIN,
    amount,
    deadlineMs: 2 ** 50,
    sender: idOf("erin"),
    to: idOf("erin"),
    market: 0,
    subaccount: 0,
    gas: 0,
    operations: NONE,
    ...changes,
  });

t.test("BR3: a header counts only with a commit certificate of a quorum of the newest set, for this chain and time", async (t) => {
  const { home, peer, send } = openPair();
  send(home, "alice", "bob", 50n);
  const shown = (headers, options) => peer.submit("relay", home.relayEvidence(0, { finality: home.finality(headers, options) }));
  const header = home.header();
  const child = (changes) => home.header({ height: header.height + 1, parentHash: hashHeader(header), ...changes });
  t.equal(shown([header], { count: 2 }), "badCertificate");
  t.equal(shown([header], { kind: "vote" }), "badCertificate");
  t.equal(shown([header], { chainId: OTHER }), "badCertificate");
  t.equal(shown([header], { signers: signersOf("thief", 0) }), "wrongSet");
  t.equal(shown([header], { signers: { ...home.signers, keys: signersOf("thief", 0).keys } }), "badCertificate");
  t.equal(shown([home.header({ timeMs: peer.timeMs + 10_002 })]), "headerAhead");
  t.equal(shown([home.header({ timeMs: peer.record.checkpointMs - 1 })]), "badHeader");
  t.equal(shown([home.header({ end: { nextSetHash: OTHER, closingHash: OTHER } })]), "badHeader", "a tail block");
  t.equal(shown([header, child({ parentHash: OTHER })]), "badHeader");
  t.equal(shown([home.header({ executedRoot: OTHER })]), "badProof");
  t.equal(peer.has("bob", VOUCHER), 0n);
  t.equal(shown([header, child()]), "ok");
  t.equal(peer.has("bob", VOUCHER), 50n);
});

t.test("BR3: nothing is accepted from a retired set, and a set that shows nothing for 10 days expires", async (t) => {
  const { home, peer, send, settle } = openPair();
  send(home, "alice", "bob", 50n);
  const old = home.relayEvidence(0);
  t.equal(peer.submit("advance", home.evidence(home.finality())), "badHeader", "no closing block");
  home.run();
  const closing = home.relayEvidence(0, { countMax: 0, finality: home.finality([home.header({ end: nextEndOf(home) })]) });
  const boundary = home.changeSet();
  t.equal(relay(home, peer), "wrongSet");
  t.equal(peer.submit("relay", closing), "ok");
  t.equal(peer.submit("relay", old), "wrongSet", "its closing block is known");
  t.equal(peer.submit("advance", boundary), "ok");
  for (const [name, evidence] of [
    ["relay", old],
    ["relay", closing],
    ["advance", boundary],
  ])
    t.equal(peer.submit(name, evidence), "wrongSet");
  t.equal(peer.has("bob", VOUCHER), 0n);
  settle();
  t.equal(peer.has("bob", VOUCHER), 50n);
  peer.reach(peer.record.activeMs + TRUST_MS - 1);
  t.equal(peer.record.state, "open");
  home.reach(peer.timeMs);
  t.equal(relay(home, peer), "bridgeFrozen");
  t.equal(peer.record.state, "expired");
});

const nextEndOf = ({ name, signers }) => ({ nextSetHash: signersOf(name, signers.set.epoch + 1).hash, closingHash: ZERO_HASH });

t.test("BR31: a relayer cannot change, drop, add or reorder packets or results, nor mix two branches", async (t) => {
  const { home, peer, send } = openPair();
  for (const amount of [10n, 20n, 30n]) send(home, "alice", "bob", amount);
  const lie = (to, evidence, changes) => to.submit("relay", { ...evidence, proofs: { ...evidence.proofs, ...changes } });
  const [all, part] = [home.relayEvidence(0), home.relayEvidence(0, { countMax: 2 })];
  const [one, two, three] = all.proofs.packets;
  for (const packets of [[two, one, three], [one, three], [one, two, two], [one, two, three, three], [one]])
    for (const evidence of [all, part]) t.equal(lie(peer, evidence, { packets }), "badProof");
  t.equal(lie(peer, home.relayEvidence(1), { first: 0 }), "badProof");
  t.equal(peer.submit("relay", all), "ok");
  const results = peer.relayEvidence(0);
  for (const codes of [[0, 3, 0], [0, 0], []]) t.equal(lie(home, results, { results: Uint8Array.from(codes) }), "badProof");
  const refusals = (codes) => ({ received: codes.length, resultsHash: toHex(sha256(Uint8Array.from(codes))) });
  const { receivedHead } = peer.record;
  for (const [codes, changes] of [
    [[3, 3, 3, 3]],
    [[3, 3, 200]],
    [[3, 3, 3], { receivedHead: OTHER }],
    [[3], { acknowledged: 2, received: 3 }],
  ]) {
    peer.forge({ receivedHead, acknowledged: 0, ...refusals(codes), ...changes });
    const proofs = {
      ...results.proofs,
      record: peer.ledger.query("frozenState").modules.prove("bridges", "bridges", { bridge: BRIDGE }).proof,
    };
    t.equal(lie(home, { ...peer.evidence(peer.finality()), proofs }, { results: Uint8Array.from(codes) }), "badResults");
  }
  t.equal(home.has("alice", COIN), START - 60n);
});

t.test("BR4: whatever bytes a corrupt peer sends, each packet gets a result, and it takes no more than the bucket", async (t) => {
  const { home, peer, send, settle } = openPair({ size: 1_000n, home: { revision: 0 } });
  send(home, "alice", "bob", 5_000n);
  settle();
  const bytes = (min, max) => fc.uint8Array({ minLength: min, maxLength: max });
  const slot = fc.tuple(fc.oneof(fc.nat(40), fc.constant(128)), fc.nat(17), fc.nat(12), fc.nat(50), bytes(58, 58), fc.nat(58));
  const slots = fc.array(
    slot.map(([kind, module, number, length, rest, kept]) => Uint8Array.of(kind, 0, module, number, length, 0, ...rest.fill(0, kept))),
    { minLength: 1, maxLength: 3 },
  );
  const packet = fc.oneof(
    bytes(0, 200),
    fc.tuple(fc.nat(115), fc.nat(255)).map(([at, byte]) => payout(20n).fill(byte, at, at + 1)),
    slots.map((each) => payout(0n, { kind: "call", gas: 3, operations: concatBytes(each) })),
    fc.constantFrom(0n, 2n ** 128n - 1n).map((amount) => payout(amount)),
  );
  home.must(["venue", [openAccount({ account: remoteAccountOf(BRIDGE, idOf("erin")), asset: USD })]]);
  for (const packets of await fc.sample(fc.array(packet, { minLength: 100, maxLength: 100 }), { seed: 1, numRuns: 8 }))
    t.equal(home.submit("relay", peer.forgePackets(home, packets)), "ok");
  t.equal(home.resultsOf("received").length, 800);
  for (const result of ["malformed", "operationFailed", "escrowTooSmall", "claim"])
    t.ok(home.resultsOf("received").includes(result), result);
  t.ok(home.has(home.module.account, COIN) >= 4_000n);
  const valid = evidenceCodec.encode(peer.relayEvidence(home.record.received));
  const changed = await fc.sample(fc.tuple(fc.nat(3_500), fc.nat(255), fc.constantFrom("relay", "advance", "fork")), {
    seed: 1,
    numRuns: 100,
  });
  const { codes } = home.run(changed.map(([at, byte, name]) => ["relayer", op(name, { evidence: valid.slice().fill(byte, at, at + 1) })]));
  t.ok(codes.every((code) => code === "ok" || code in bridges.errors));
  t.equal(home.record.state, "open");
});

t.test("FF14: evidence with an FC or KC does not decode, as in earlier releases", async (t) => {
  const evidence = openPair().peer.relayEvidence(0);
  const [{ certificate, ...rest }] = evidence.finalities;
  const decodes = (kind) => {
    const finalities = [{ ...rest, certificate: { ...certificate, ballot: { ...certificate.ballot, kind } } }];
    return evidenceCodec.decode(evidenceCodec.encode({ ...evidence, finalities })).ok;
  };
  t.same(["commit", "vote", "fastVote", "keep"].map(decodes), [true, true, false, false]);
});

t.test("BR8: each kind of fork freezes the bridge, and headers of one chain do not", async (t) => {
  const forks = {
    "one height": (peer) => [peer.header(), peer.header({ bodyRoot: OTHER })],
    "a time that is not later": (peer) => [peer.header(), peer.header({ height: 900 })],
    "above a closing block": (peer) => [closingOf(peer), peer.header({ height: 900, timeMs: peer.timeMs + 9 })],
    "against the highest header": (peer, { height }) => [peer.header({ height, executedHeight: 0, bodyRoot: OTHER })],
  };
  for (const [name, headersOf] of Object.entries(forks)) {
    const { home, peer } = openPair();
    const finalities = (options) => headersOf(peer, home.record).map((header) => peer.finality([header], options));
    t.equal(home.submit("fork", peer.evidence(...finalities({ count: 2 }))), "badCertificate");
    t.equal(home.submit("fork", peer.evidence(...finalities())), "ok");
    t.equal(home.record.state, "frozen", name);
  }
  const { home, peer } = openPair();
  const closing = closingOf(peer);
  const later = { height: closing.height + 1, timeMs: closing.timeMs + 1, parentHash: hashHeader(closing) };
  const tail = peer.header({ ...later, end: { nextSetHash: OTHER, closingHash: hashHeader(closing) } });
  const fork = (...chains) => home.submit("fork", peer.evidence(...chains.map((headers) => peer.finality(headers))));
  t.equal(fork([peer.header()], [peer.header(later)]), "noFork");
  t.equal(fork([closing], [closing, tail]), "noFork");
  t.equal(fork([closing], [tail]), "badHeader");
  t.equal(fork([closing, tail], [peer.header()]), "ok", "a tail block's certificate makes its closing block final");
});

t.test("BR8: a replaced set counts in forks for the hold, and a relay that conflicts freezes instead of paying", async (t) => {
  for (const [waitMs, result] of [
    [HOLD_MS - 2_000, "ok"],
    [HOLD_MS, "wrongSet"],
  ]) {
    const { home, peer } = openPair();
    peer.run();
    const above = peer.evidence(peer.finality([peer.header({ height: 900, timeMs: peer.timeMs + 900 })]));
    t.equal(home.submit("advance", peer.changeSet()), "ok");
    home.dispute(waitMs);
    t.equal(home.submit("fork", above), result);
  }
  const { home, peer, send } = openPair();
  send(home, "alice", "bob", 50n);
  t.equal(relay(home, peer, { finality: home.finality([home.header({ timeMs: peer.record.headerMs })]) }), "ok");
  t.same([peer.record.state, peer.has("bob", VOUCHER)], ["frozen", 0n]);
});

t.test("BR70: a header below the floor brings nothing, also on a bridge that was opened before the raise", async (t) => {
  const { home, peer, send, settle } = openPair({ home: { revision: 0, later: [{ state: revisionStateOf(1) }] } });
  send(home, "alice", "bob", 5_000n);
  const early = peer.relayEvidence(0);
  settle();
  home.upgrade(plannedModuleOf(revisionModuleOf(1), REVISED.later[0].parameters));
  // A true packet waits, so the forgery shows no more packets than the highest header.
  send(peer, "bob", "carol", 70n);
  t.equal(relay(peer, home, { countMax: 0 }), "ok");
  const forged = peer.forgePackets(home, [payout(4_000n)]);
  const old = peer.finality([peer.header({ height: 1, executedHeight: 0, timeMs: home.record.checkpointMs })]);
  const { length } = home.events;
  t.same([home.submit("relay", { ...forged, finalities: [old] }), home.submit("relay", early)], ["badHeader", "ok"]);
  t.same([home.events.length, home.record.received], [length, 0]);
  const late = peer.finality([peer.header({ height: 1, executedHeight: 0 })]);
  t.same([home.submit("relay", { ...forged, finalities: [late] }), home.record.state, home.record.received], ["ok", "frozen", 0]);
});

t.test("BR4, BR70: newer headers without packets hold up no honest relay, and the floor stays within a minute of them", async (t) => {
  const { home, peer, send } = openPair({ peer: REVISED });
  const results = [1_000, FLOOR_LAG_MS_MAX].map((waitMs) => {
    send(home, "alice", "bob", 50n);
    const honest = home.relayEvidence(peer.record.received);
    home.run([], waitMs);
    return [relay(home, peer, { countMax: 0 }), peer.submit("relay", honest), peer.has("bob", VOUCHER)];
  });
  t.same(results, [
    ["ok", "ok", 50n],
    ["ok", "badHeader", 50n],
  ]);
  t.same([relay(home, peer), peer.has("bob", VOUCHER), peer.module.tables.replaced.count], ["ok", 100n, 0]);
});

t.test("BR70: the first header of an end is at most an hour old", async (t) => {
  for (const [options, result] of [
    [{ revision: 0 }, "ok"],
    [REVISED, "badHeader"],
  ]) {
    const { home, peer } = openPair({ home: options });
    home.forge({ height: 0 });
    home.reach(peer.timeMs + FIRST_HEADER_AGE_MS_MAX + 2);
    t.equal(relay(peer, home), result);
    peer.reach(home.timeMs);
    t.equal(relay(peer, home), "ok");
  }
});

t.test("BR71: from revision 1 a fast certificate proves a fork, and still nothing else", async (t) => {
  for (const [options, result] of [
    [{ revision: 0 }, "badEvidence"],
    [REVISED, "ok"],
  ]) {
    const { home, peer } = openPair({ home: options });
    const fork = (how) => home.submit("fork", peer.evidence(peer.finality(), peer.finality([peer.header({ bodyRoot: OTHER })], how)));
    t.equal(relay(peer, home, { finality: peer.finality(undefined, { kind: "fastVote" }) }), "badEvidence");
    t.equal(fork({ kind: "keep" }), "badEvidence");
    t.not(fork({ kind: "fastVote", count: 2 }), "ok");
    t.equal(fork({ kind: "fastVote" }), result);
  }
});

t.test("BR74: from revision 1 the guardian's pause, lower limit and fork have priority while they have an effect", async (t) => {
  const [{ home, peer }, old] = [openPair({ home: REVISED }), openPair({ home: { revision: 0 } }).home];
  const limit = (size) => op("limit", { asset: COIN, size, ratePerSecond: 0n });
  const twins = peer.evidence(peer.finality(), peer.finality([peer.header({ bodyRoot: OTHER })]));
  for (const slots of [limit(5n), op("pause"), op("fork", { evidence: evidenceCodec.encode(twins) })]) {
    const isPriorityFrom = (name, { ledger } = home) => priorityClaimsOf(ledger, idOf(name), slots) !== undefined;
    t.same([isPriorityFrom("guardian"), isPriorityFrom("alice"), isPriorityFrom("guardian", old)], [true, false, false]);
    t.same([home.send("guardian", slots), isPriorityFrom("guardian")], ["ok", false]);
  }
  t.equal(priorityClaimsOf(home.ledger, idOf("guardian"), limit(6n)), undefined);
});

t.test("BR8: before revision 5, the guardian pauses a bridge for a day, once a week", async (t) => {
  const { home, peer, send } = openPair({ home: { chain: IDLE_CHAIN, revision: 4 } });
  t.equal(home.send("alice", op("pause")), "notApproved");
  t.equal(home.send("guardian", op("pause")), "ok");
  t.same([send(home, "alice", "bob", 50n), relay(peer, home)], ["bridgeFrozen", "bridgeFrozen"]);
  home.run([], PAUSE_MS);
  t.equal(send(home, "alice", "bob", 50n), "ok");
  t.equal(home.send("venue", op("pause")), "pausedRecently");
  home.run([], PAUSE_EVERY_MS - PAUSE_MS);
  t.equal(home.send("venue", op("pause")), "ok");
});

t.test("BR34: a fork costs the bucket; a plan voids its claims and lets the true packets run, once", async (t) => {
  const { home, peer, send, settle } = openPair({ size: 1_000n });
  for (let count = 0; count < 5; count++) send(home, "alice", "bob", 1_000n);
  settle();
  const { sent, sentHead } = peer.record;
  t.equal(home.submit("relay", peer.forgePackets(home, [payout(900n), payout(4_000n)])), "ok");
  const twin = peer.evidence(peer.finality([peer.header({ bodyRoot: OTHER })]), peer.finality());
  t.equal(home.submit("fork", twin), "ok");
  home.dispute(HOLD_MS);
  t.equal(home.send("erin", op("claim", { claim: 0 })), "bridgeFrozen");
  peer.forge({ sent, sentHead });
  send(peer, "bob", "carol", 70n);
  const counters = { received: 0, acknowledged: 0, receivedHead: ZERO_HASH, voidFrom: 0, voidTo: 1 };
  const thaw = { ...PARAMETERS, ...peer.checkpoint, ...counters, thaw: BRIDGE, stoppedMs: home.record.stoppedMs };
  const upgrade = (changes) => home.upgrade(plannedModuleOf(bridges, { ...thaw, ...changes }));
  t.throws(() => upgrade({ stoppedMs: 1 }), /cannot thaw "venue": its stoppedMs is/);
  t.throws(() => upgrade({ acknowledged: 1 }), /cannot thaw/);
  upgrade();
  t.equal(home.submit("fork", twin), "badHeader", "the old proof");
  t.equal(home.send("erin", op("claim", { claim: 0 })), "claimNotFound");
  for (const [from, to] of [
    [peer, home],
    [home, peer],
  ])
    t.equal(relay(from, to), "ok");
  t.same(peer.resultsOf("settled"), ["delivered"]);
  t.same([home.has("erin", COIN), home.has("carol", COIN), home.route(COIN).held], [START + 900n, START + 70n, 4_030n]);
  t.throws(() => upgrade(), /it is not stopped/);
});

t.test("BR30, MK28: evidence is padded, and stands alone in an open transaction outside a bundle", async (t) => {
  const { home, peer } = openPair();
  const evidence = evidenceCodec.encode(home.relayEvidence(0));
  t.equal(evidence.length, EVIDENCE_BYTES_MIN);
  t.equal(peer.send("relayer", op("relay", { evidence: evidence.subarray(0, -1) })), "badEvidence");
  const relaying = op("relay", { evidence });
  t.equal(peer.send("relayer", relaying, [transfer({ to: idOf("bob"), asset: USD, amount: 1n })]), "vetoed");
  const { transactions, ...block } = peer.block([["relayer", relaying]]);
  const groups = [true, false].map((isAllOrNone) => ({ transactions, isAllOrNone }));
  const [bundled, alone] = peer.ledger.query("dryRun", { ...block, payee: idOf("venue"), groups });
  t.equal(peer.ledger.describeCode(bundled.result.failed.operationCodes[0]), "vetoed");
  t.equal(alone.result.receipts[0].code, 0);
  const envelope = { chainId: peer.ledger.chainId, sender: idOf("alice"), nonce: 0, expiryHeight: 2 ** 40, fee: 0 };
  const sealed = { hash: OTHER, bytes: NONE, operationCount: relaying.length, sealed: envelope };
  const opened = [{ ok: true, message: encodeContent({ operations: relaying }) }];
  const [receipt] = peer.ledger.execute({ ...block, transactions: [sealed], opened }).receipts;
  t.equal(peer.ledger.describeCode(receipt.operationCodes[0]), "vetoed");
});

t.test("BR4: with 128 validators a relay still fits one operation", async (t) => {
  const { home, peer, send, settle } = openPair({ home: { validators: 128 } });
  send(home, "alice", "bob", 50n);
  settle();
  t.equal(peer.has("bob", VOUCHER), 50n);
});

t.test("BR34, E16: a successor chain's bridge stands still, and loses nothing once the peer thaws its end for the new chain", async (t) => {
  const { home, peer, send, settle } = openPair();
  send(home, "alice", "bob", 1_000n);
  settle();
  const last = { timeMs: home.timeMs, rules: home.genesis.parameters.rules };
  const { genesis, state } = successorOfLedger(home.ledger, { genesis: home.genesis, last });
  const backends = { bls, verifyEd25519 };
  home.ledger = createLedger({ genesis, chainId: chainIdOf(genesis), modules: STATES, backends, readInheritance: () => state });
  t.same([send(home, "alice", "bob", 50n), send(peer, "bob", "carol", 70n)], ["ok", "ok"]);
  t.same([relay(home, peer), relay(peer, home)], ["badEvidence", "otherPeer"]);
  peer.must(["venue", op("pause")]);
  const { stoppedMs, received, acknowledged, receivedHead } = peer.record;
  const thaw = { ...PARAMETERS, ...home.checkpoint, thaw: BRIDGE, stoppedMs, received, acknowledged, receivedHead };
  peer.upgrade(plannedModuleOf(bridges, thaw));
  settle();
  t.same([peer.has("bob", VOUCHER), home.has("carol", COIN), home.route(COIN).held], [980n, START + 70n, 980n]);
});

t.test("BR7: forged results decide the packets under way, whatever the limit, and take nothing from the escrow", async (t) => {
  const { home, peer, send, settle } = openPair({ size: 1_000n });
  send(home, "carol", "bob", 500n);
  settle();
  send(home, "erin", "erin", 70_000n);
  send(home, "alice", "stranger", 9_000n);
  relay(home, peer);
  const codes = Uint8Array.from(["delivered", "expired", "delivered"], (result) => PACKET_RESULTS.indexOf(result));
  peer.edits.push((tables) => tables.results.put({ bridge: BRIDGE, page: 0 }, { codes }));
  peer.forge({ resultsHash: toHex(sha256(codes.subarray(peer.record.acknowledged))) });
  t.equal(relay(peer, home), "ok");
  t.same(peer.resultsOf("received"), ["delivered", "claim", "noAccount"]);
  t.same([home.has("erin", COIN), home.has("alice", COIN), home.route(COIN).held], [START, START - 9_000n, 9_500n]);
});
