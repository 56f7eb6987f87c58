/** Announced routes. Anybody can register assets before they run. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { openAccount, registerAsset } from "../../../../client/operations.ts";
import { encodePayload } from "../../../../types/modules/layout.ts";
import { changesOf, LATEST_REVISION, REVISIONS } from "../../../../types/revisions.ts";
import { venue } from "../../venue/api.ts";
import { bridges } from "../api.ts";
import { BRIDGE, Chain, COIN, idOf, op, openPair, relay, USD } from "./fixture.ts";

const TERMS = { bridge: BRIDGE, isHome: false, decimals: 6, amountMin: 1n, size: 1_000n, ratePerSecond: 0n };

function announce(asset, homeAsset) {
  const { route } = bridges.operations;
  const payload = encodePayload(route, { ...TERMS, asset, homeAsset });
  return slotsOf(venue, "announce", { module: bridges.id, operation: route.number, payload });
}

/** In one block the venue announces routes that all name `asset`, and a stranger registers it. They run in the next block. */
function race(chain, asset, homeAssets) {
  chain.must(["venue", ...homeAssets.map((each) => announce(asset, each))], ["bob", [registerAsset({ asset, decimals: 6 })]]);
  chain.run();
}

const vouchersOf = (chain) => chain.read("routesOf").routes.map(({ homeAsset, asset }) => [homeAsset, asset]);

for (const revision of REVISIONS)
  t.test(`BR6: at revision ${revision}, announced vouchers whose number is taken meanwhile`, async (t) => {
    const peer = new Chain("peer", { revision });
    peer.must(["venue", op("open", { ...peer.checkpoint, peerChain: idOf("home") })]);
    race(peer, 9, [USD, COIN, USD]);
    race(peer, 2 ** 32 - 1, [77]);
    const moved = [
      [77, 0],
      [USD, 10],
      [COIN, 11],
    ];
    t.same(vouchersOf(peer), changesOf(revision).freeVoucherNumbers ? moved : []);
    t.equal(peer.send("venue", op("route", { ...TERMS, asset: 9, homeAsset: 78 })), "badRoute", "a direct route keeps its number");
  });

t.test("BR6: a voucher that has got another number is reported and paid under that one", async (t) => {
  const { home, peer } = openPair({ peer: { revision: LATEST_REVISION } });
  home.must(["venue", op("route", { ...TERMS, isHome: true, asset: USD, homeAsset: USD })]);
  race(peer, 9, [USD]);
  t.equal(peer.events.findLast(({ name }) => name === "routed").asset, 10);
  peer.must(["carol", [9, 10].map((asset) => openAccount({ account: idOf("carol"), asset }))]);
  home.must(["alice", op("send", { asset: USD, amount: 600n, to: idOf("carol") })]);
  t.same([relay(home, peer), peer.has("carol", 9), peer.has("carol", 10)], ["ok", 0n, 600n]);
});
