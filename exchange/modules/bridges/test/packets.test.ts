/** Opening, tokens, deadlines, limits and claims, between two ledgers with signed headers. */

import t from "tap";
import { closeAccount, linked, openAccount, transfer } from "../../../../client/operations.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { IDLE_CHAIN } from "../../margin/sim/fixture.ts";
import { bridges } from "../api.ts";
import { pageOf, resultIn } from "../wire/packet.ts";
import { OUTBOX_RECORDS, RAISE_MS, TRUST_MS, VALID_MS_MAX } from "../wire/terms.ts";
import { BRIDGE, Chain, COIN, checkBacking, HOLD_MS, idOf, op, openPair, PARAMETERS, relay, USD, VOUCHER } from "./fixture.ts";

const START = 10n ** 18n;
const TERMS = { asset: COIN, isHome: true, decimals: 6, homeAsset: COIN, amountMin: 10n, size: 1_000n, ratePerSecond: 0n };

t.test("BR1: only the venue opens an end, once, and it sends nothing before a relay from a peer that names it", async (t) => {
  const [home, peer, third] = ["home", "peer", "third"].map((name) => new Chain(name));
  const open = (changes, sender = "venue") => home.send(sender, op("open", { ...peer.checkpoint, ...changes }));
  t.equal(open({}, "alice"), "notApproved");
  t.equal(open({ bridge: "Venue" }), "badName");
  t.equal(open({ peerChain: home.ledger.chainId }), "badCheckpoint");
  t.equal(open({ checkpointMs: home.timeMs - TRUST_MS }), "badCheckpoint");
  t.equal(open({ checkpointMs: home.timeMs + 11_000 }), "badCheckpoint");
  t.equal(open(), "ok");
  t.equal(open(third.checkpoint), "bridgeExists");
  home.must(["venue", op("route", TERMS)]);
  t.equal(home.send("alice", op("send", { asset: COIN, amount: 10n, to: idOf("bob") })), "bridgeUnproven");
  peer.must(["venue", op("open", third.checkpoint)]);
  t.equal(relay(peer, home), "otherPeer");
  third.must(["venue", op("open", home.checkpoint)]);
  t.equal(relay(third, home), "badEvidence");
  t.equal(home.record.state, "unproven");
});

t.test("BR6, MK29: tokens go there and back, and the source chain's escrow grows only with a proven delivery", async (t) => {
  const { home, peer, send, settle } = openPair();
  t.equal(send(home, "alice", "bob", 1_000n), "ok");
  t.equal(home.has("alice", USD), START - 3n, "BR2: the sender pays the venue");
  t.equal(home.has("venue", USD), START + 3n);
  t.equal(relay(home, peer), "ok");
  t.equal(peer.has("bob", VOUCHER), 1_000n);
  t.match(home.route(COIN), { held: 0n, leaving: 1_000n });
  t.equal(send(peer, "bob", "carol", 1_001n), "insufficientFunds");
  t.equal(send(peer, "bob", "carol", 400n), "ok");
  t.equal(relay(peer, home), "ok", "BR4: the result comes first, so the escrow covers the packet");
  t.equal(home.has("carol", COIN), START + 400n);
  settle();
  t.match(home.route(COIN), { held: 600n, leaving: 0n });
  t.same([home.resultsOf("settled"), peer.resultsOf("settled")], [["delivered"], ["delivered"]]);
  t.equal(home.module.tables.outbox.count + peer.module.tables.outbox.count, 0);
});

t.test("BR6: routes and amounts that cannot work are refused, or fail and are refunded", async (t) => {
  const { home, peer, send, settle } = openPair();
  const route = (chain, changes) => chain.send("venue", op("route", { ...TERMS, ...changes }));
  t.equal(home.send("alice", op("route", TERMS)), "notApproved");
  t.equal(route(home, {}), "routeExists");
  t.equal(route(peer, { asset: 9, isHome: false }), "routeExists");
  t.equal(route(peer, { asset: USD, homeAsset: USD, isHome: false }), "badRoute", "a voucher is a new asset");
  t.equal(route(peer, { asset: 9, homeAsset: USD, isHome: false, decimals: 200 }), "badRoute");
  t.equal(route(home, { asset: USD, homeAsset: USD, decimals: 2 }), "badRoute");
  t.equal(send(home, "alice", "bob", 9n), "belowMinimum");
  t.equal(send(home, "alice", "bob", 10n, { asset: USD }), "routeNotFound");
  t.equal(send(home, "alice", "bob", 10n, { validMs: VALID_MS_MAX + 1 }), "badDeadline");
  t.equal(send(home, "alice", "bob", 10n, { bridge: "other" }), "bridgeNotFound");
  t.equal(route(home, { asset: USD, homeAsset: USD }), "ok");
  t.equal(route(peer, { asset: USD, homeAsset: USD }), "ok", "both ends think that they are home");
  t.equal(route(home, { asset: 8, homeAsset: COIN, isHome: false, decimals: 2 }), "ok");
  t.equal(route(peer, {}), "ok", "the ends disagree about the decimals");
  send(home, "alice", "bob", 50n, { asset: USD });
  send(home, "alice", "stranger", 50n);
  send(home, "alice", "bob", 50n, { to: peer.module.account });
  send(home, "alice", "bob", 50n);
  send(peer, "alice", "bob", 50n, { asset: COIN });
  settle();
  t.same(home.resultsOf("settled"), ["noRoute", "noAccount", "noAccount", "delivered"]);
  t.same(peer.resultsOf("settled"), ["noRoute"]);
  t.same([home.has("alice", COIN), home.has("alice", USD), peer.has("alice", COIN)], [START - 50n, START - 12n, START]);
});

t.test("BR4: a relay that is repeated, overlaps or is older pays nothing twice, and a gap fails", async (t) => {
  const pair = openPair();
  const { home, peer, send } = pair;
  send(home, "alice", "bob", 10n);
  const early = home.relayEvidence(0);
  for (const amount of [200n, 3_000n]) send(home, "alice", "bob", amount);
  send(home, "alice", "stranger", 40_000n);
  t.equal(peer.submit("relay", home.relayEvidence(1)), "packetGap");
  for (const evidence of [home.relayEvidence(0, { countMax: 2 }), early, early, home.relayEvidence(1), home.relayEvidence(0)])
    t.equal(peer.submit("relay", evidence), "ok");
  t.equal(peer.has("bob", VOUCHER), 3_210n);
  const results = peer.relayEvidence(0);
  for (let times = 0; times < 2; times++) t.equal(home.submit("relay", results), "ok");
  t.equal(home.has("alice", COIN), START - 3_210n, "one refund");
  t.equal(resultIn(home.module.tables.outcomes.get({ bridge: BRIDGE, page: 0 }).codes, 3), "noAccount");
  checkBacking(pair);
});

t.test("BR5: the receiver's time decides, and only a proven failure refunds", async (t) => {
  const { home, peer, settle } = openPair();
  const both = [100n, 20n].map((amount, index) => op("send", { asset: COIN, amount, to: idOf("bob"), validMs: 5_000 + index }));
  home.must(["alice", both[0], both[1]]);
  const evidence = home.relayEvidence(0);
  peer.reach(home.timeMs + 4_999);
  const before = peer.relayEvidence(0);
  home.run([], 3_600_000);
  t.equal(home.submit("relay", before), "ok");
  t.equal(home.has("alice", COIN), START - 120n, "long after both deadlines nothing is refunded");
  t.equal(peer.submit("relay", evidence), "ok");
  settle();
  t.same(home.resultsOf("settled"), ["expired", "delivered"]);
  t.same([home.has("alice", COIN), peer.has("bob", VOUCHER)], [START - 20n, 20n]);
});

t.test("BR2: a full outbox refuses, and the ring keeps every result that the sender lacks", async (t) => {
  const { home, peer, send, settle } = openPair({ home: { revision: 0 }, peer: { revision: 0 } });
  const batch = Array.from({ length: 256 }, (_, index) => op("send", { asset: COIN, amount: 10n, to: idOf(index ? "bob" : "stranger") }));
  send(home, "alice", "bob", 10n);
  settle();
  home.must(...Array.from({ length: OUTBOX_RECORDS / 256 }, () => ["alice", batch.flat()]));
  t.equal(send(home, "alice", "bob", 10n), "bridgeFull");
  while (peer.record.received < home.record.sent) t.equal(relay(home, peer), "ok");
  t.equal(relay(peer, home), "ok");
  t.equal(home.has("alice", COIN), START - 10n * BigInt(1 + OUTBOX_RECORDS - 16));
  home.must(["alice", batch.flat()]);
  settle();
  t.equal(peer.has("bob", VOUCHER), START - home.has("alice", COIN));
  t.equal(peer.module.tables.results.get({ bridge: BRIDGE, page: 0 }), undefined);
  t.ok(peer.module.tables.results.has({ bridge: BRIDGE, page: pageOf(home.record.sent - OUTBOX_RECORDS) }));
});

t.test("BR7: what does not fit the bucket is a claim, which anybody has paid after a hold that a halt does not use up", async (t) => {
  const { home, peer, send, settle } = openPair({ size: 1_000n });
  for (const amount of [700n, 400n, 300n]) send(home, "alice", "bob", amount);
  settle();
  t.same(home.resultsOf("settled"), ["delivered", "claim", "delivered"]);
  t.equal(peer.has("bob", VOUCHER), 1_000n);
  peer.run([], 100 * HOLD_MS);
  t.equal(peer.send("carol", op("claim", { claim: 0 })), "claimNotDue");
  peer.dispute(HOLD_MS - 2_000);
  t.match(peer.read("claimsOf").claims, [{ amount: 400n, isDue: true }]);
  t.equal(peer.send("carol", op("claim", { claim: 0 })), "ok");
  t.equal(peer.send("carol", op("claim", { claim: 0 })), "claimNotFound");
  t.equal(peer.has("bob", VOUCHER), 1_400n);
  send(peer, "bob", "stranger", 100n);
  send(peer, "bob", "alice", 250n);
  t.equal(peer.route(VOUCHER).level, 0n);
  settle();
  t.equal(peer.route(VOUCHER).level, 250n, "a proven delivery refills it, and a refund does not");
});

t.test("BR7: time refills the bucket, a lower limit applies at once, and a higher one after 48 hours", async (t) => {
  const { home } = openPair({ size: 1_000n, ratePerSecond: 5n, home: { chain: IDLE_CHAIN } });
  const limit = (sender, size, ratePerSecond) => home.send(sender, op("limit", { asset: COIN, size, ratePerSecond }));
  t.equal(limit("alice", 1n, 1n), "notApproved");
  t.equal(limit("guardian", 100n, 6n), "notApproved");
  t.equal(limit("guardian", 100n, 5n), "ok");
  t.equal(limit("venue", 9_000n, 2n), "ok");
  home.run([], RAISE_MS - 1);
  t.match(home.route(COIN), { size: 100n, ratePerSecond: 2n, level: 100n });
  home.run([], 10_001);
  t.match(home.route(COIN), { size: 9_000n, level: 120n });
});

t.test("BR33: a refund to a closed account is a claim that is due at once", async (t) => {
  const pair = openPair();
  const { home, send, settle } = pair;
  send(home, "alice", "stranger", 500n);
  home.must(["alice", [closeAccount({ asset: COIN, to: idOf("bob") })]]);
  settle();
  t.equal(home.send("bob", op("claim", { claim: 0 })), "payeeNotFound");
  t.equal(home.send("bob", [openAccount({ account: idOf("alice"), asset: COIN })], op("claim", { claim: 0 })), "ok");
  t.equal(home.has("alice", COIN), 500n);
  t.match(home.record, { openClaims: 0, heldClaims: 0 });
  checkBacking(pair);
});

t.test("BR35, MK31: a packet names its transaction and asks for a header; one that is rolled back leaves nothing", async (t) => {
  const { home } = openPair();
  const sending = op("send", { asset: COIN, amount: 10n, to: idOf("bob") });
  t.not(home.send("alice", linked([...sending, transfer({ to: idOf("stranger"), asset: USD, amount: 1n })])), "ok");
  t.equal(home.record.sent, 0);
  t.equal(home.run().result.isHeaderRequested, undefined);
  const { result } = home.must(["alice", sending]);
  t.equal(result.isHeaderRequested, true);
  t.same(home.module.tables.tickets.get({ bridge: BRIDGE, slot: 0 }), { packet: 0, transaction: result.receipts[0].hash });
});

t.test("bridges: a plan activates them on a running chain, and a ledger from any snapshot keeps the root", async (t) => {
  const chain = new Chain("late", { hasBridges: false });
  t.equal(chain.send("venue", op("pause")), "moduleInactive");
  chain.upgrade(plannedModuleOf(bridges, PARAMETERS));
  t.equal(chain.send("venue", op("open", new Chain("peer").checkpoint)), "ok");
  const { home, peer, send, settle } = openPair({ size: 100n });
  const steps = [
    () => send(home, "alice", "bob", 500n),
    () => relay(home, peer),
    () => peer.dispute(HOLD_MS),
    () => peer.must(["bob", op("claim", { claim: 0 })]),
    settle,
  ];
  for (const step of steps) {
    for (const each of [home, peer]) each.addTwin();
    step();
  }
  t.same(
    peer.twins.map(({ root }) => root),
    steps.map(() => peer.ledger.root),
  );
  t.equal(peer.has("bob", VOUCHER), 500n);
});
