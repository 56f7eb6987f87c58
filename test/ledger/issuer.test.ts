/** What docs/concepts/trust.md says of an asset's issuer, on the example venue. */

import t from "tap";
import { closeAsset, pend, transfer } from "../../client/operations.ts";
import { deposit, openSubaccount, withdraw } from "../../exchange/client/market_operations.ts";
import { idOf, openExampleVenue } from "../../exchange/test/support/example_venue.ts";
import { MARKETS_ACCOUNT } from "../../types/markets/parameters.ts";

const ETHER = 10n ** 18n;

t.test("L7: an issuer that issues all that 128 bits hold freezes nobody's money", async (t) => {
  for (const [flood, to] of [
    [transfer, idOf("ann")],
    [pend, idOf("ann")],
    [transfer, MARKETS_ACCOUNT],
  ]) {
    const venue = await openExampleVenue({ people: ["ann", "bob"] });
    const funds = [venue.usd, venue.eth].map((asset) => ({ subaccount: 0, asset, grains: 1_000_000 }));
    venue.must("ann", openSubaccount({ subaccount: 0 }), ...funds.map(deposit));
    const rest = 2n ** 128n - 1n + venue.available("issuer", venue.eth);
    venue.must("issuer", flood({ to, asset: venue.eth, amount: rest, timeToLiveMs: 0 }));
    t.equal(venue.send("issuer", transfer({ to, asset: venue.eth, amount: 1n })), "debitsOverflow", "nothing is left to issue");
    t.equal(venue.send("issuer", closeAsset({ asset: venue.eth })), "assetHeld");
    t.equal(venue.send("ann", ...funds.map(withdraw)), "ok");
    t.equal(venue.send("ann", transfer({ to: idOf("bob"), asset: venue.eth, amount: 1_000n * ETHER })), "ok");
    t.equal(venue.available("bob", venue.eth), 2_000n * ETHER);
  }
});
