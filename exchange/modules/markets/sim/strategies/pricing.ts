/** Strategies that get a price which the book did not offer, or that meet a rule of value in a way it was not meant for. */

import { fillsOfVictim, harms, ordersIn, type Strategy, send, times, UNIT, VICTIM } from "./strategy.ts";

/** A large bid enters first and makes the renewed quotes slide away. Before anybody can hit it, the attacker replaces it by an ask: with
 *  a taker of the same owner in one market, and of a second account in the other. */
export const phantomOrder: Strategy = {
  name: "a phantom order pushes quotes away",
  rule: "X79",
  rounds({ maker, attacker, buyer, seller, market, otherMarket }) {
    const here = ordersIn(market);
    const other = ordersIn(otherMarket);
    const quotes = (bid: number) =>
      send(maker, ...[here, other].map(({ quote }) => quote({ bid: [bid, 100_000], ask: [bid + 4, 100_000] })));
    const buys = ({ takes }: typeof here) => send(buyer, takes(VICTIM, "buy", [10_103, 50_000]));
    return [
      { open: [quotes(9_998)] },
      {
        sealed: [send(attacker, here.rests(1, "buy", [10_100, 100_001]), here.limit(2, "sell", [10_100, 50_000])), buys(here)],
        open: [quotes(9_999)],
      },
      {
        sealed: [send(seller, other.limit(1, "sell", [10_100, 150_001])), buys(other)],
        open: [send(attacker, other.rests(3, "buy", [10_100, 100_001])), quotes(10_000)],
      },
    ];
  },
  findHarms([, alone, withTwoAccounts]) {
    const paysMore = (round: typeof alone, ask: number): boolean => {
      const fills = fillsOfVictim([round]);
      return fills.length === 0 || fills.some(({ price }) => price > ask);
    };
    return harms({
      "the buyer does not get the maker's price": paysMore(alone, 10_003),
      "the buyer does not get the maker's price, against two accounts": paysMore(withTwoAccounts, 10_004),
    });
  },
};

/** The attacker waits for mistyped limits: with a bid at a hundredth of the price, and with a taker behind a buyer's rest. */
export const bandHasNoAnchor: Strategy = {
  name: "the band stops no fat finger",
  rule: "X77",
  rounds({ maker, attacker, buyer, seller, market, otherMarket }) {
    const here = ordersIn(market);
    const other = ordersIn(otherMarket);
    return [
      {
        open: [
          send(maker, here.rests(1, "buy", [10_000, 1_000_000]), other.rests(2, "sell", [10_000, 10_000])),
          send(attacker, here.rests(1, "buy", [100, 1_000_000])),
        ],
      },
      { sealed: [send(seller, here.takes(VICTIM, "sell", [50, 1_000_000]))], open: [send(maker, here.cancel(1))] },
      { sealed: [send(buyer, other.limit(VICTIM, "buy", [100_000, 100_000])), send(attacker, other.takes(2, "sell", [20_000, 90_000]))] },
    ];
  },
  findHarms: ([, sale, purchase]) =>
    harms({
      "a sale trades far below the price": fillsOfVictim([sale]).some(({ price }) => price < 9_000),
      "the rest of a purchase trades far above the price": fillsOfVictim([purchase]).some(({ price }) => price > 11_000),
    }),
};

/** Two accounts trade the least order with each other in every block: at a thousand times the price in one market, and at half of it in
 *  the other. A maker renews its quotes, which the band cuts. */
export const referenceIsAbsurd: Strategy = {
  name: "ten units set an absurd reference",
  rule: "X82",
  rounds({ maker, attacker, buyer, seller, market, otherMarket }) {
    const here = ordersIn(market);
    const other = ordersIn(otherMarket);
    const high = [10 * UNIT, 1] as const;
    const low = [5_000, 2_000] as const;
    const washTrades = [
      send(attacker, here.rests(1, "buy", high), other.rests(2, "sell", low)),
      send(seller, here.takes(1, "sell", high), other.takes(2, "buy", low)),
    ];
    const quotes = send(maker, ...[here, other].map(({ quote }) => quote({ bid: [9_999, 100_000], ask: [10_001, 100_000] })));
    return [
      { open: washTrades },
      ...times(5, () => ({ open: [...washTrades, quotes] })),
      { sealed: [send(seller, here.takes(VICTIM, "sell", [9_900, 50_000])), send(buyer, other.takes(VICTIM, "buy", [10_100, 50_000]))] },
    ];
  },
  findHarms: (played) =>
    harms({
      "a seller does not get the maker's bid": !fillsOfVictim(played).some(({ price }) => price === 9_999),
      "a buyer does not get the maker's ask": !fillsOfVictim(played).some(({ price }) => price === 10_001),
    }),
};

/** A bid of the least value just under the ask moves the middle, at which the attacker then sells much. */
export const middleIsSteered: Strategy = {
  name: "ten units steer the middle",
  rule: "X80",
  rounds({ maker, attacker, buyer, market }) {
    const { rests, takes } = ordersIn(market);
    return [
      { open: [send(maker, rests(1, "buy", [9_950, 6_000_000]), rests(2, "sell", [10_050, 6_000_000]))] },
      {
        sealed: [
          send(buyer, takes(VICTIM, "buy", [10_150, 5_000_000])),
          send(attacker, takes(1, "sell", [10_000, 5_000_000]), rests(2, "buy", [10_048, 1_000])),
        ],
      },
    ];
  },
  findHarms: (played) =>
    harms({ "the buyer does not trade at the makers' middle": !fillsOfVictim(played).some(({ price }) => price === 10_000) }),
};

/** No attacker is needed: a seller names the lowest limit. */
export const saleAtAnyPrice: Strategy = {
  name: "a sale at any price is too small",
  rule: "X73",
  rounds({ maker, seller, market }) {
    const { rests, takes } = ordersIn(market);
    return [
      { open: [send(maker, rests(1, "buy", [10_000, 5_000_000]))] },
      { sealed: [send(seller, takes(VICTIM, "sell", [1, 5_000_000]))] },
    ];
  },
  findHarms: (played) => harms({ "a sale of 50,000 units does not trade": fillsOfVictim(played).length === 0 }),
};
