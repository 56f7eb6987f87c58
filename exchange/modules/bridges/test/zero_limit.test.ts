/** The manual's defence against a forgery, on the example venue: a pause or a limit of 0, and a thaw that a halt makes late. */

import t from "tap";
import { draftPlan } from "../../../../cli/upgrade_draft.ts";
import { openAccount } from "../../../../client/operations.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { DAY_MS, idOf, openExampleVenue, slotsOf } from "../../../test/support/example_venue.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { activeOf, IDLE_CHAIN, signedPlanOf } from "../../margin/sim/fixture.ts";
import { venue as venueApi } from "../../venue/api.ts";
import { bridges, NO_THAW } from "../api.ts";
import { commands } from "../commands/index.ts";
import { evidenceCodec } from "../wire/evidence.ts";
import { encodePacket } from "../wire/packet.ts";
import { BRIDGE, bls, Chain, COIN, op, openPair, PARAMETERS, relay, VOUCHER } from "./fixture.ts";

t.setTimeout(120_000);

const LOOT = 1_000_000n;
const asset = { bridge: BRIDGE, asset: VOUCHER };
const ZERO_LIMIT = op("limit", { ...asset, size: 0n, ratePerSecond: 0n });
const withBridges = (text) => text.replace("\nmodules:\n", "$&  bridges: { hold: 10s }\n");

/** The peer's quorum has forged a transfer above the limit. The guardian has sent `defence`. */
async function openForged(revision, ...defence) {
  const venue = await openExampleVenue({ people: ["thief"], edit: withBridges, revision, bls });
  const peer = new Chain("peer");
  const catchUp = () => venue.run([], Math.max(1, peer.timeMs - venue.timeMs));
  const pass = (seconds) => Array.from({ length: seconds }, () => venue.run([], 1_000));
  const record = () => venue.query("bridges", "status").bridges[0];
  let announcements = 0;
  function govern(name, input) {
    venue.must("signer-1", slotsOf(venueApi, "announce", announcementOf(bridges, name, { bridge: BRIDGE, ...input })));
    venue.must("signer-2", slotsOf(venueApi, "approve", { announcement: ++announcements }));
    venue.run([], 2 * DAY_MS);
    pass(70);
  }
  catchUp();
  peer.reach(venue.timeMs);
  const terms = { decimals: 6, homeAsset: COIN, amountMin: 10n, size: 1_000n, ratePerSecond: 0n };
  govern("open", peer.checkpoint);
  govern("route", { ...terms, asset: VOUCHER, isHome: false });
  venue.must("thief", openAccount({ account: idOf("thief"), asset: VOUCHER }));
  peer.reach(venue.timeMs);
  peer.must(["venue", op("open", { ...peer.checkpoint, peerChain: venue.ledger.chainId })]);
  const transfer = { kind: "transfer", sender: idOf("thief"), to: idOf("thief"), amount: LOOT, deadlineMs: peer.timeMs + DAY_MS };
  const packet = encodePacket({ ...transfer, ...terms, isFromHome: true, gas: 0, market: 0, subaccount: 0, operations: new Uint8Array(0) });
  const evidence = peer.forgePackets({ record: record(), reach: catchUp }, [packet]);
  venue.must("thief", op("relay", { evidence: evidenceCodec.encode(evidence) }));
  venue.must("guardian", ...defence);

  function planThaw(heightsAhead) {
    const { pausedMs: stoppedMs, received, receivedHead, acknowledged } = record();
    peer.reach(venue.timeMs);
    const thaw = { thaw: BRIDGE, stoppedMs, received, receivedHead, acknowledged, voidFrom: 0, voidTo: 1, ...peer.checkpoint };
    const { ledger } = venue;
    const modules = [plannedModuleOf(bridges, { ...activeOf(ledger, bridges).parameters, ...thaw })];
    const plan = { name: "thaw", sequence: ledger.modules.upgrades.nextSequence, height: ledger.height + heightsAhead, modules };
    venue.must("signer-1", signedPlanOf(ledger, plan));
  }
  const claims = () => venue.query("bridges", "claimsOf", { bridge: BRIDGE, from: 0 }).claims;
  return { venue, pass, govern, planThaw, claims, claim: () => venue.send("thief", op("claim", { claim: 0 })) };
}

t.test("BR8, BR34: from revision 5 a pause alone holds a forged claim through a halt, and the late plan voids it", async (t) => {
  for (const revision of [4, LATEST_REVISION]) {
    const { venue, pass, planThaw, claims, claim } = await openForged(revision, op("pause"));
    planThaw(100);
    venue.run([], 3 * DAY_MS);
    t.equal(claim(), "bridgeFrozen", "in the first minute after the halt");
    pass(70);
    t.equal(claim(), revision === 4 ? "ok" : "bridgeFrozen");
    if (revision === 4) continue;
    pass(40);
    t.same([claims(), venue.available("thief", VOUCHER), venue.query("bridges", "status").bridges[0].state], [[], 0n, "unproven"]);
  }
});

t.test("BR8, BR34: a pause that finds no claim lasts until a thaw, and the next may follow at once", async (t) => {
  const { home, peer, send } = openPair({ peer: { chain: IDLE_CHAIN } });
  peer.must(["guardian", op("pause")]);
  const { stoppedMs, received, receivedHead, acknowledged } = peer.record;
  peer.run([], 2 * DAY_MS);
  home.reach(peer.timeMs);
  send(home, "alice", "bob", 50n);
  t.same([relay(home, peer), peer.has("bob", VOUCHER)], ["bridgeFrozen", 0n], "a transfer within the limit");
  const thaw = { ...PARAMETERS, ...home.checkpoint, received, receivedHead, acknowledged, thaw: BRIDGE, stoppedMs };
  peer.upgrade(plannedModuleOf(bridges, thaw));
  home.reach(peer.timeMs);
  t.same([relay(home, peer), peer.has("bob", VOUCHER)], ["ok", 50n]);
  peer.must(["guardian", op("pause")]);
  t.throws(() => peer.upgrade(plannedModuleOf(bridges, thaw)), /its stoppedMs is/, "a repeated thaw");
});

t.test("BR7, BR34: at a limit of 0 a forged claim is not paid after the pause, and the next pause voids it", async (t) => {
  for (const revision of [3, 4]) {
    const { venue, pass, planThaw, claims, claim } = await openForged(revision, op("pause"), ZERO_LIMIT);
    planThaw(100);
    venue.run([], DAY_MS);
    pass(70);
    t.same([claims()[0].isDue, claim()], revision === 3 ? [true, "ok"] : [false, "claimNotDue"]);
    if (revision === 3) continue;
    t.throws(() => pass(40), /cannot thaw "venue": it is not stopped/, "the late plan is dropped");
    venue.run([], 6 * DAY_MS);
    pass(70);
    t.equal(claim(), "claimNotDue");
    venue.must("guardian", op("pause"));
    planThaw(100);
    pass(101);
    t.same([claims(), venue.available("thief", VOUCHER)], [[], 0n]);
  }
});

t.test("BR34: a draft keeps the chain's fees, and repeats nothing of the last thaw", async (t) => {
  const prices = { packetFee: 7, gasFee: 8, holdMs: 9_000 };
  const parameters = { ...NO_THAW, ...prices, thaw: BRIDGE, stoppedMs: 5, received: 40, acknowledged: 38, voidTo: 3 };
  const active = ["markets", "venue", "bridges"].map((name) => ({ name, version: name === "bridges" ? 1 : 2, parameters }));
  const list = { modules: active, configured: [], nextSequence: 1 };
  const plan = await draftPlan({ names: ["bridges"], height: 90, modules: [{ api: bridges, ...commands }], list, choice: {} });
  t.strictSame(plan.modules[0].parameters, { ...prices, ...NO_THAW });
});

t.test("BR7: once the venue has raised the limit again, a held claim is paid", async (t) => {
  const { venue, pass, govern, claim } = await openForged(LATEST_REVISION, ZERO_LIMIT);
  govern("limit", { ...asset, size: 1n, ratePerSecond: 0n });
  t.equal(claim(), "claimNotDue");
  venue.run([], 2 * DAY_MS);
  pass(70);
  t.same([claim(), venue.available("thief", VOUCHER)], ["ok", LOOT]);
});

t.test("BR7: a transfer that arrives at a limit of 0 is refunded, since its claim could wait for ever", async (t) => {
  for (const [revision, result, lost] of [
    [3, "claim", LOOT],
    [LATEST_REVISION, "overLimit", 0n],
  ]) {
    const { home, peer, send, settle } = openPair({ peer: { revision } });
    const before = home.has("alice", COIN);
    send(home, "alice", "bob", LOOT);
    peer.must(["guardian", op("limit", { asset: VOUCHER, size: 0n, ratePerSecond: 0n })]);
    settle();
    t.same([home.resultsOf("settled"), before - home.has("alice", COIN)], [[result], lost]);
  }
});
