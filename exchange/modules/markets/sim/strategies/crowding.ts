/** Strategies that use up a limit of the chain, a block or an auction, so that others are refused. */

import { ALL_MARKETS, QUOTE_LAYERS } from "../../../../types/markets/markets.ts";
import {
  endsOfVictim,
  fillsOfVictim,
  harms,
  linked,
  ordersIn,
  STRATEGY_LIMITS,
  type Strategy,
  send,
  times,
  UNIT,
  VICTIM,
} from "./strategy.ts";

/** One lot at this price is worth the least order. */
const HUGE_PRICE = 10 * UNIT;

/** A bid of one lot at a huge price slides under the ask, and ties up a cent from then on. */
export const dustFillsTheChain: Strategy = {
  name: "dust fills the chain",
  rule: "X73",
  rounds({ maker, attacker, buyer, seller, quote: asset, market, otherMarket }) {
    const here = ordersIn(market);
    const other = ordersIn(otherMarket);
    const dustOf = (subaccount: number) =>
      send(
        attacker,
        { type: "subaccountOpen", subaccount },
        { type: "deposit", subaccount, asset, grains: 2 * QUOTE_LAYERS * HUGE_PRICE },
        ...times(QUOTE_LAYERS, (layer) => ({ ...here.quote({ bid: [HUGE_PRICE, 1] }), subaccount, layer })),
      );
    const subaccounts = STRATEGY_LIMITS.ordersMax / QUOTE_LAYERS;
    const honest = times(8, (index) => other.rests(VICTIM + index, "sell", [10_001 + index, 10_000]));
    return [
      // The first dust enters with the ask, so the book before its block says nothing of its value.
      { open: [send(maker, here.rests(1, "sell", [10_001, 100_000]), ...honest), dustOf(1)] },
      { open: times(subaccounts - 1, (index) => dustOf(2 + index)) },
      { open: [dustOf(subaccounts + 1)] },
      {
        sealed: [send(seller, here.takes(1, "sell", [9_900, 100_000]))],
        open: [send(buyer, other.rests(1, "buy", [9_000, 100_000]))],
      },
    ];
  },
  findHarms: (played) =>
    harms({
      "bids that are worth a cent rest in the book": played.some(({ book }) => book.bids.some(({ size, orders }) => size === orders)),
      "honest orders to sell are evicted": endsOfVictim(played).includes("room"),
      "a seller who would clear the dust is refused": played.at(-1)?.codes[0]?.includes("noRoom"),
      "a buyer in another market is refused": played.at(-1)?.codes[1]?.includes("noRoom"),
    }),
};

/** Small takers that stand first in the block use up the market's trades: of one lot at a huge limit, or of the least value. */
export const dustUsesUpTrades: Strategy = {
  name: "dust uses up the trades",
  rule: "X74",
  rounds({ maker, attacker, buyer, market }) {
    const { rests, takes } = ordersIn(market);
    const crowded = (terms: readonly [number, number]) => ({
      sealed: [
        send(attacker, ...times(STRATEGY_LIMITS.marketTradesMax, (id) => takes(id, "buy", terms))),
        send(buyer, takes(VICTIM, "buy", [10_100, 50_000])),
      ],
    });
    return [
      { open: [send(maker, rests(1, "sell", [10_001, 1_000_000]), rests(2, "buy", [10_000, 1_000_000]))] },
      crowded([HUGE_PRICE, 1]),
      crowded([10_001, 1_000]),
    ];
  },
  findHarms: ([, byDust, byLeastOrders]) =>
    harms({
      "orders of one lot shut a buyer out": fillsOfVictim([byDust]).length === 0,
      "orders of the least value shut a buyer out": fillsOfVictim([byLeastOrders]).length === 0,
    }),
};

/** In an opening auction nothing values an order but its own limit, so buys of one lot are accepted, and they fill first. Version 1 has no
 *  auctions. */
export const dustCrowdsAnAuction: Strategy = {
  name: "dust crowds an auction",
  rule: "X71",
  rounds({ maker, attacker, buyer, market, parameters }) {
    const { rests, takes, limit } = ordersIn(market);
    const auction = (auctionAtMs: number) => send(parameters.venue, { type: "marketSet", market, state: "open", auctionAtMs });
    const dust = times(2 * STRATEGY_LIMITS.auctionTradesMax + 2, (id) => limit(id, "buy", [HUGE_PRICE, 1]));
    return [
      { open: [auction(Number.MAX_SAFE_INTEGER)] },
      { open: [send(attacker, ...dust), send(maker, rests(1, "sell", [10_000, 100_000]))] },
      { sealed: [send(buyer, takes(VICTIM, "buy", [10_010, 50_000]))] },
      // A time that has passed: the auction runs in this block, and needs the next two as well.
      { open: [auction(1)] },
      { open: [send(maker, rests(2, "sell", [10_500, 10_000]))] },
      { open: [send(maker, rests(3, "sell", [10_600, 10_000]))] },
    ];
  },
  findHarms: (played) =>
    harms({
      "an honest order does not trade": fillsOfVictim(played).length === 0,
      "the dust moves the price": played.some(({ events }) => events.some((event) => event.type === "fill" && event.price > 10_010)),
    }),
};

/** Linked cancels that end nothing use up what a block may look through. Then the attacker takes what the maker could not cancel. */
export const cancelIsDefeated: Strategy = {
  name: "a stranger defeats a cancel",
  rule: "X76",
  rounds({ maker, attacker, market }) {
    const { rests, takes } = ordersIn(market);
    const cancelAll = { type: "cancelAll", subaccount: 0, market: ALL_MARKETS } as const;
    const parked = times(STRATEGY_LIMITS.blockScansMax / 2, (id) => rests(10 + id, "buy", [1, 10 * UNIT]));
    const looks = times(2, () => linked({ ...cancelAll, sides: "sell" }));
    return [
      { open: [send(maker, rests(VICTIM, "sell", [10_000, 100_000])), send(attacker, ...parked)] },
      {
        sealed: [send(attacker, ...looks, takes(1, "buy", [10_000, 100_000]))],
        open: [send(maker, linked({ ...cancelAll, sides: "both" }), rests(2, "sell", [10_500, 100_000]))],
      },
    ];
  },
  findHarms: (played) =>
    harms({
      "the maker's cancel is refused": played.at(-1)?.codes[1]?.[0] !== "ok",
      "a taker beats a cancel of its block": fillsOfVictim(played).length > 0,
    }),
};
