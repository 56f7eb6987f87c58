/** What the manual promises shareholders, on the example venue, which lists its assets as users do. ACME stands for shares. */

import t from "tap";
import { openAccount, transfer } from "../../../../client/operations.ts";
import { rent } from "../../../../modules/rent/api.ts";
import { encodeAccountKeys } from "../../../../types/rent/leaf.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { deposit, openSubaccount, placeOrder } from "../../../client/market_operations.ts";
import { DAY_MS, DOLLAR, idOf, openExampleVenue, slotsOf } from "../../../test/support/example_venue.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { settlement } from "../api.ts";

const ETHER = 10n ** 18n;
const withAcme = (text) =>
  text
    .replace("  ETH: { decimals: 18 }\n", "$&  ACME: { decimals: 0 }\n")
    .replace("    ETH/USD: { tick", "    ACME/USD: { tick: 0.01, lot: 1 }\n$&");

/** Ann and Bob have 1,000 ACME each. */
async function open(revision) {
  const venue = await openExampleVenue({ people: ["ann", "bob"], modules: ["rent", "settlement"], edit: withAcme, revision });
  const acme = venue.eth + 1;
  for (const to of ["ann", "bob"].map(idOf))
    venue.must("issuer", openAccount({ account: to, asset: acme }), transfer({ to, asset: acme, amount: 1_000n }));
  const announce = (terms) =>
    venue.send("issuer", slotsOf(settlement, "dividend", { asset: acme, recordMs: venue.timeMs + 2 * DAY_MS, isPartial: false, ...terms }));
  function payOut() {
    for (const afterMs of [2 * DAY_MS, 1, 1, 1, 1]) venue.run([], afterMs);
  }
  return { venue, acme, announce, payOut };
}

t.test("X119, CS2: an idle shareholder gets the first dividend, and before revision 4 is evicted and misses it", async (t) => {
  for (const [revision, eviction, whole, paid] of [
    [3, "ok", "holdersOmitted", 0n],
    [LATEST_REVISION, "nothingToEvict", "ok", 100_000n * DOLLAR],
  ]) {
    const { venue, acme, announce, payOut } = await open(revision);
    for (let month = 0; month < 8; month++) {
      venue.must("ann", transfer({ to: idOf("bob"), asset: venue.usd, amount: 1n }));
      venue.run([], 30 * DAY_MS);
    }
    const accounts = encodeAccountKeys([{ account: idOf("ann"), asset: acme }]);
    const terms = { payAsset: venue.usd, amount: 200_000n * DOLLAR };
    t.same([venue.send("bob", slotsOf(rent, "evict", { accounts })), announce(terms)], [eviction, whole]);
    if (whole !== "ok") announce({ ...terms, isPartial: true });
    const before = venue.available("ann");
    payOut();
    t.equal(venue.available("ann") - before, paid);
  }
});

t.test("X53, X117: a dividend in ETH needs a lot, and ends the bids in USD; before revision 4 it counts as dollars", async (t) => {
  for (const [revision, ofOneEther, bids] of [
    [3, "dividendTooSmall", 1],
    [LATEST_REVISION, "ok", 0],
  ]) {
    const { venue, acme, announce, payOut } = await open(revision);
    const markets = marketsOf(venue.ledger);
    const { market } = markets.markets().find(({ base }) => base === acme);
    // With 1,000,000 shares, 100 ETH are about 30 ticks a share.
    venue.must("issuer", transfer({ to: idOf("ann"), asset: acme, amount: 998_000n }));
    t.equal(announce({ payAsset: venue.eth, amount: ETHER / 1_000n - 1n }), "dividendTooSmall");
    t.equal(announce({ payAsset: venue.eth, amount: ETHER }), ofOneEther);
    payOut();
    const bid = placeOrder({ market, side: "buy", price: 1_000, size: 100, id: 1 });
    venue.must("bob", openSubaccount(), deposit({ asset: venue.usd, grains: 2_000_000_000 }), bid);
    t.equal(announce({ payAsset: venue.eth, amount: 100n * ETHER }), "ok");
    payOut();
    t.equal(markets.book({ market, depth: 1 }).bids.length, bids);
  }
});
