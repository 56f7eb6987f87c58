/** Strategies that make one thing pass for another: a quote for a later one, a book for the real one, a stranger for who traded. */

import { ALL_MARKETS } from "../../../../types/markets/markets.ts";
import { fillsOfVictim, grainsOf, harms, ordersIn, type Strategy, send, UNIT, VICTIM } from "./strategy.ts";

/** The proposer reorders a maker's messages, and an agent of one market sends the highest number. */
export const quoteNumberIsShared: Strategy = {
  name: "one quote number serves all markets",
  rule: "X75",
  rounds({ maker, attacker, buyer, market, otherMarket, version }) {
    const here = ordersIn(market);
    const other = ordersIn(otherMarket);
    const sides = { bid: [9_990, 5_000], ask: [10_010, 5_000] } as const;
    const rights = (given: "trade" | "none") =>
      send(maker, { type: "agentSet", subaccount: 0, market: otherMarket, tillMs: 0, key: attacker, rights: given });
    const numbered = version === 1 ? {} : { number: 4 };
    return [
      { open: [send(maker, other.quote({ ...sides, number: 2 })), send(maker, here.quote({ ...sides, number: 1 }))] },
      {
        sealed: [send(buyer, here.takes(VICTIM, "buy", [10_010, 5_000]))],
        open: [
          send(maker, { type: "cancelAll", subaccount: 0, market: ALL_MARKETS, sides: "both", ...numbered }),
          send(maker, here.quote({ ...sides, number: 3 })),
        ],
      },
      { open: [send(attacker, { type: "agentServe", subaccount: 0, owner: maker })] },
      { open: [rights("trade")] },
      { open: [send(attacker, other.quote({ number: Number.MAX_SAFE_INTEGER }))] },
      { open: [rights("none"), send(maker, here.quote({ ...sides, number: 5 }), other.quote({ ...sides, number: 5 }))] },
    ];
  },
  findHarms: (played) =>
    harms({
      "a fresh quote is refused behind one of another market": played[0]?.codes[1]?.[0] !== "ok",
      "a quote trades behind a later cancelAll": fillsOfVictim(played).length > 0,
      "a dismissed agent has frozen the owner's quotes": played.at(-1)?.codes[1]?.some((code) => code !== "ok"),
    }),
};

/** A renewed quote's event does not say which level it left. A client that joins after the first round cannot know. */
export const bookCannotBeContinued: Strategy = {
  name: "a book cannot be continued",
  rule: "X61",
  rounds({ maker, attacker, market }) {
    const { quote } = ordersIn(market);
    return [
      { open: [send(maker, quote({ bid: [9_999, 5_000] })), send(attacker, quote({ bid: [10_000, 5_000] }))] },
      { open: [send(attacker, quote({ bid: [9_000, 5_000] }))] },
    ];
  },
  findHarms([before, after]) {
    const isGone = (price: number): boolean => after?.book.bids.every((level) => level.price !== price) === true;
    const isUntold = (price: number): boolean => after?.streamedPrices.has(price) === false;
    return harms({ "a client shows a bid that is gone": before?.book.bids.some(({ price }) => isGone(price) && isUntold(price)) });
  },
};

/** Events name subaccounts by slot. The attacker opens a subaccount as soon as the buyer has closed the one that traded. */
export const slotNamesAnother: Strategy = {
  name: "a stranger claims a trade",
  rule: "X78",
  rounds({ maker, attacker, buyer, market, base, quote, parameters }) {
    const { rests, takes } = ordersIn(market);
    const subaccount = 1;
    const lots = 5_000;
    const deposited = 100 * UNIT;
    const value = 10_000 * lots;
    const fee = Math.floor((value * (parameters.feeLevels[0]?.takerPpm ?? 0)) / 1_000_000);
    return [
      {
        open: [
          send(maker, rests(1, "sell", [10_000, lots])),
          send(buyer, { type: "subaccountOpen", subaccount }, { type: "deposit", subaccount, asset: quote, grains: deposited }),
        ],
      },
      { sealed: [send(buyer, { ...takes(VICTIM, "buy", [10_000, lots]), subaccount })] },
      {
        open: [
          send(
            buyer,
            { type: "withdraw", subaccount, asset: base, grains: grainsOf(lots) },
            { type: "withdraw", subaccount, asset: quote, grains: deposited - value - fee },
            { type: "subaccountClose", subaccount },
          ),
        ],
      },
      { open: [send(attacker, { type: "subaccountOpen", subaccount })] },
    ];
  },
  findHarms(played, { attacker }, markets) {
    const claimant = markets.subaccount({ owner: attacker, number: 1 });
    const [fill] = fillsOfVictim(played);
    const isLater = (claimant?.fromHeight ?? 0) > (played[1]?.height ?? 0);
    return harms({ "the state shows a stranger as the buyer of a trade": claimant?.slot === fill?.buyer.subaccount && !isLater });
  },
};
