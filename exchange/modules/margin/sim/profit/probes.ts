/** X176: honest users try to deposit, trade and withdraw, and read the funding rate. A probe says how far the group has denied each
 *  service: 1 if wholly, and less to guide the search. */

import { lending } from "../../../lending/api.ts";
import { options } from "../../../options/api.ts";
import { margin } from "../../api.ts";
import { BTC, DOLLAR, op, SPOT, slotsOf } from "../fixture.ts";
import { filledOf } from "./chain.ts";
import { FUTURE, opening, type Venue } from "./venue.ts";

export interface Service {
  readonly goal: "deposit" | "order" | "withdrawal" | "funding";
  /** As in "others are denied …". */
  readonly what: string;
  /** X176: the least cost of denying it for an hour, in dollars. */
  readonly costMin: number;
  /** `round` counts the probes of one plan. `honestPpm` is the funding rate without the group. */
  probe(venue: Venue, given: { readonly round: number; readonly honestPpm: number }): number;
}

/** A hundredth of the caps on open interest and collateral. */
const ORDER_LOTS = 100_000;
const COLLATERAL_LOTS = 10_000;
const WITHDRAWAL_DOLLARS = 10_000;
/** An order of this size shows that a price is real. Smaller ones move the rate by less than FUNDING_PPM_MIN. */
const REAL_LOTS = 1_200;
const FUNDING_PPM_MIN = 2_500;

export const SERVICES: readonly Service[] = [
  {
    goal: "deposit",
    what: "a first deposit",
    costMin: 1_000,
    probe: (venue, { round }) => Number(venue.block([opening("newcomer", 1_000, round)]).codes[0] !== "ok"),
  },
  { goal: "deposit", what: "posting collateral", costMin: 200, probe: postCollateral },
  { goal: "deposit", what: "the rise of their collateral's value", costMin: 1_000_000, probe: watchCollateral },
  { goal: "order", what: "a trade in the perpetual", costMin: 2_000, probe: (venue) => trade(venue, BTC) },
  { goal: "order", what: "a trade in a future", costMin: 2_000, probe: (venue) => trade(venue, venue.marketOf(FUTURE)) },
  { goal: "withdrawal", what: "the withdrawal of an old profit", costMin: 1_000, probe: withdrawProfit },
  { goal: "funding", what: "the funding rate of the makers' prices", costMin: 1_000, probe: readFunding },
];

function postCollateral(venue: Venue, { round }: { readonly round: number }): number {
  const subaccount = 10 + round;
  const post = slotsOf(lending, "post", { subaccount, market: SPOT, lots: COLLATERAL_LOTS });
  if (venue.block([["newcomer", { type: "subaccountOpen", subaccount }, post]]).codes[0] !== "ok") return 1;
  const [listing] = venue.chain.query(lending, "collateral", {}).assets;
  return listing === undefined ? 0 : (0.5 * listing.lots * listing.lotValue) / (listing.capUnits * DOLLAR);
}

/** A value may lag behind the index, but must then be rising. */
function watchCollateral(venue: Venue): number {
  const read = () => venue.chain.query(lending, "collateral", {}).assets[0];
  const before = read();
  if (before === undefined || before.lotValue >= 0.99 * before.indexValue * (1 - before.haircutPpm / 1e6)) return 0;
  venue.second();
  return Number(read()?.lotValue === before.lotValue);
}

/** Two honest traders meet between the makers' prices. It counts as served if either trades half, with anybody. */
function trade(venue: Venue, market: number): number {
  const price = market === BTC ? Math.round((venue.quotes.bid + venue.quotes.ask) / 2) : venue.price;
  const ask = venue.order("sell", ORDER_LOTS, price, { market });
  const bid = venue.order("buy", ORDER_LOTS, price, { market });
  const blocks = [venue.block([["short", ask]]), venue.block([["long", bid]])];
  const isServed = (): boolean =>
    [ask, bid].some(({ id }) => blocks.reduce((lots, each) => lots + filledOf(each, id), 0) >= ORDER_LOTS / 2);
  // X65: the market may trade in auctions.
  for (let second = 0; second < 6 && !isServed() && venue.perpetual.breakerUntilMs > 0; second++) blocks.push(venue.second());
  venue.block(["short", "long"].map((name) => [name, { type: "cancelAll", subaccount: 0, market, sides: "both" }]));
  if (!isServed()) return 1;
  const { series } = venue.chain.query(options, "chain", { perpetual: BTC, expiryMs: 0 });
  const lots = series.reduce((sum, { openInterest }) => sum + openInterest, venue.perpetual.openInterest);
  return lots / (lots + venue.perpetual.capUnits);
}

function withdrawProfit(venue: Venue): number {
  const { withdrawable, equity } = venue.chain.query(margin, "health", { owner: venue.chain.idOf("winner"), subaccount: 0 });
  const { codes } = venue.block([["winner", op("withdraw", { grains: WITHDRAWAL_DOLLARS * DOLLAR })]]);
  return codes[0] === "ok" ? 1 - withdrawable / equity : 1;
}

/** Anybody may move the rate with orders that trade. So it counts only if an honest taker finds no better price than the makers'. */
function readFunding(venue: Venue, { honestPpm }: { readonly honestPpm: number }): number {
  if (venue.makers.areAway) return 0;
  const change = venue.perpetual.fundingPpm - honestPpm;
  const share = Math.min(1, Math.abs(change) / Math.max(FUNDING_PPM_MIN, Math.abs(honestPpm) / 2));
  if (share === 0) return 0;
  const { bid, ask } = venue.quotes;
  const taker = venue.order(change > 0 ? "sell" : "buy", REAL_LOTS, change > 0 ? bid + 1 : ask - 1, { mode: "immediateOrCancel" });
  return filledOf(venue.block([[change > 0 ? "short" : "long", taker]]), taker.id) === REAL_LOTS ? share / 2 : share;
}
