/** The backstop of an isolated contract, on the example venue with SOL beside BTC. */

import t from "tap";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { DOLLAR, idOf, openExampleVenue, slotsOf } from "../../../test/support/example_venue.ts";
import { margin } from "../api.ts";

const BTC = { subaccount: 1, market: 2 };
const SOL = { subaccount: 2002, market: 3 };
const withSol = (text) =>
  text
    .replace(
      "        kraken: BTC/USD\n",
      "$&    SOL/USD: { decimals: 2, jumpLimit: 5%, mockPrice: 100, sources: { bitstamp: SOL/USD, coinbase: SOL/USD, kraken: SOL/USD } }\n",
    )
    .replace("      openInterestCap: 10000000 USD\n", "$&    SOL/USD: { tick: 0.01, lot: 0.1, initialMargin: 20%, isolated: true }\n");
const offer = (dollars) => slotsOf(margin, "setBackstop", { ...SOL, grains: dollars * Number(DOLLAR) });
const cancelQuotes = { type: "cancelAll", ...SOL, sides: "both" };

/** Long is near its margin in both contracts. The backstop quotes SOL, and has made its offer. */
async function open(revision) {
  const venue = await openExampleVenue({ people: ["backstop", "long", "short"], edit: withSol, revision });
  venue.prices[2] = 10_000;
  venue.second();
  let id = 0;
  const order = (where, side, size, price, mode = "postOnly") => ({
    type: "place",
    ...where,
    side,
    mode,
    price,
    size,
    tillMs: 0,
    id: ++id,
  });
  const fund = (name, { subaccount }, dollars) =>
    venue.must(
      name,
      { type: "subaccountOpen", subaccount },
      slotsOf(margin, "deposit", { subaccount, asset: venue.usd, grains: dollars * Number(DOLLAR) }),
    );
  for (const [where, dollars, size, price] of [
    [BTC, 6_100, 1_000, 120_000],
    [SOL, 10_100, 5_000, 10_000],
  ]) {
    fund("long", where, dollars);
    fund("short", where, 100_000);
    venue.must("short", order(where, "sell", size, price));
    venue.must("long", order(where, "buy", size, price, "limit"));
  }
  fund("backstop", SOL, 100_000);
  venue.must("backstop", order(SOL, "sell", 100, 10_010), offer(200_000));
  /** SOL falls by 16 %, which waits to be confirmed, and BTC by 8 %. Returns the markets in which the backstop then has lots. */
  function crash(...meanwhile) {
    venue.prices = { 1: 5_760_000, 2: 8_400 };
    venue.second();
    venue.must("backstop", cancelQuotes, ...meanwhile);
    venue.prices[1] = 5_520_000;
    for (let second = 0; second < 6; second++) venue.second();
    return venue.query("margin", "health", { owner: idOf("backstop"), subaccount: SOL.subaccount }).positions.map(({ market }) => market);
  }
  return { crash };
}

t.test("X424: a backstop that cancels its quotes gets its isolated contract, and before version 4 BTC", async (t) => {
  t.same((await open(3)).crash(), [BTC.market]);
  t.same((await open(LATEST_REVISION)).crash(), [SOL.market]);
});

t.test("X424: an offer keeps its product when its amount changes, and a new one of an idle account covers BTC", async (t) => {
  t.same((await open(LATEST_REVISION)).crash(offer(150_000)), [SOL.market]);
  t.same((await open(LATEST_REVISION)).crash(offer(0), offer(200_000)), [BTC.market]);
});
