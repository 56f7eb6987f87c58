/** The traders of a replayed crash (crash.ts): their accounts, the transactions that open their positions, and the buyers' quotes. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import { InputError } from "../../../../types/assets/units.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { margin } from "../api.ts";
import { type ChainSetting, personOf, type Sending } from "./chain.ts";
import type { ContractRows } from "./invariants.ts";

/** Every series is scaled to begin at this index, at which a lot is worth one unit. */
export const FIRST_INDEX = 100_000;
export const UNIT = 100_000;
export const CRASH_CONTRACTS_MAX = 16;

const INITIAL_PPM = 100_000;
const LEVERAGE_MAX = 9.9;
/** X36, X11: the least margin of a position, and the least order, with room for the fee. */
const UNITS_MIN = 11;
/** Caps of so many times the open interest leave the initial rate as it is (X37), and still fit X90. */
const CAP_FACTOR = 4;
const UNITS_MAX = 1_000_000_000;
const OPENINGS_OF_BLOCK = 4_000;
const [DEALER, BUYERS, BACKSTOP] = ["dealer", "buyers", "backstop"].map(personOf) as [AccountId, AccountId, AccountId];

export interface CrashMarket {
  readonly setting: ChainSetting;
  readonly traders: readonly AccountId[];
  /** Block by block. */
  readonly opening: readonly (readonly Sending[])[];
  quotesAt(contracts: readonly ContractRows[], indices: readonly number[]): readonly Sending[];
}

interface Given {
  readonly prices: readonly unknown[];
  readonly sizes: readonly number[];
  readonly accounts: number;
  readonly buyersShare: number;
  readonly hedgedShare?: number;
}

interface Trader {
  readonly owner: AccountId;
  readonly leverage: number;
  readonly positions: readonly { readonly market: number; readonly side: "buy" | "sell"; readonly size: number }[];
}

/** Throws InputError if the positions are too large for a chain. */
export function crashMarketOf(given: Given, stream: Stream): CrashMarket {
  const markets = given.prices.map((_, at) => at + 1);
  const traders = sampleTraders(given, stream);
  const lotsOf = (market: number, side: string): number =>
    traders
      .flatMap(({ positions }) => positions)
      .reduce((lots, each) => lots + (each.market === market && each.side === side ? each.size : 0), 0);
  const interests = markets.map((market) => Math.max(1_000, lotsOf(market, "buy"), lotsOf(market, "sell")));
  const total = interests.reduce((sum, each) => sum + each, 0);
  if (total > 2 * UNITS_MAX || Math.max(...interests) > UNITS_MAX)
    throw new InputError(`the positions add up to ${total} units of open interest, which is too much; use fewer accounts`);
  const interestOf = (market: number): number => interests[market - 1] as number;
  const symbols = markets.map((market) => `S${market}/USD`);
  const contracts = symbols.map((feed, at) => {
    return { feed, asset: 1, lot: "0.01", tick: "0.001", initialPpm: INITIAL_PPM, capUnits: CAP_FACTOR * interestOf(at + 1) };
  });
  const offer = Math.round(10 * given.buyersShare * total);
  const funding = markets.flatMap((market) => slotsOf(margin, "giveToFund", { market, grains: (interestOf(market) * UNIT) / 50 }));
  const backing = offer < 1_000 ? [] : slotsOf(margin, "setBackstop", { subaccount: 0, grains: offer * UNIT });
  const openings = traders.map(openingOf);
  const blocks = Array.from({ length: Math.ceil(openings.length / OPENINGS_OF_BLOCK) }, (_, block) =>
    openings.slice(block * OPENINGS_OF_BLOCK, (block + 1) * OPENINGS_OF_BLOCK),
  );
  const dealing = (share: number): Sending => ({
    sender: DEALER,
    operations: markets.map((market) => quoteOf(market, { bid: FIRST_INDEX - 1, ask: FIRST_INDEX + 1, size: share * interestOf(market) })),
  });
  return {
    setting: {
      people: [DEALER, BUYERS, BACKSTOP, ...traders.map(({ owner }) => owner)],
      assets: [{ asset: 1, decimals: 6, grainDigits: 1, unit: UNIT }],
      feeds: symbols.map((symbol) => `${symbol}:3`).join(","),
      contracts,
    },
    traders: traders.map(({ owner }) => owner),
    opening: [
      [
        { sender: DEALER, operations: [...accountWith(total), ...funding] },
        { sender: BUYERS, operations: accountWith(total) },
        { sender: BACKSTOP, operations: [...accountWith(offer + 1), ...backing] },
      ],
      [dealing(1)],
      ...blocks,
      [dealing(0)],
    ],
    quotesAt(rows, indices) {
      const operations = rows.map(({ market, breakerUntilMs }, at) => {
        const index = indices[at] as number;
        // X65: an auction collects the buyers of five seconds.
        const size = Math.ceil(given.buyersShare * interestOf(market) * (breakerUntilMs > 0 ? 5 : 1));
        return quoteOf(market, { bid: Math.floor(index * 0.995), ask: Math.ceil(index * 1.005), size });
      });
      return given.buyersShare === 0 ? [] : operations.map((each) => ({ sender: BUYERS, operations: [each] }));
    },
  };
}

function sampleTraders({ prices, sizes, accounts, hedgedShare = 0 }: Given, stream: Stream): readonly Trader[] {
  const shuffled = stream.shuffled(sizes);
  return Array.from({ length: accounts }, (_, index) => {
    const isHedged = index >= (1 - hedgedShare) * accounts;
    const count = isHedged || index % 10 === 9 ? Math.min(2, prices.length) : 1;
    const size = Math.max(UNITS_MIN, Math.round((shuffled[index % shuffled.length] as number) / count));
    const first = stream.below(prices.length);
    const positions = Array.from({ length: count }, (_, at) => {
      const isLong = isHedged ? at === index % 2 : stream.chance(0.6);
      return { market: 1 + ((first + at) % prices.length), side: isLong ? "buy" : "sell", size } as const;
    });
    return { owner: personOf(`trader ${index}`), leverage: 1 + (LEVERAGE_MAX - 1) * stream.real(), positions };
  });
}

const accountWith = (units: number): readonly Operation[] => [
  encodeMarketOperation({ type: "subaccountOpen", subaccount: 0 }),
  ...slotsOf(margin, "deposit", { subaccount: 0, asset: 1, grains: Math.ceil(units * UNIT) }),
];

function openingOf({ owner, leverage, positions }: Trader): Sending {
  const units = positions.reduce((sum, { size }) => sum + Math.max(UNITS_MIN, size / leverage), 0);
  const orders = positions.map((position, id) => {
    const price = FIRST_INDEX + (position.side === "buy" ? 1 : -1);
    return encodeMarketOperation({ type: "place", subaccount: 0, ...position, mode: "immediateOrCancel", price, tillMs: 0, id });
  });
  return { sender: owner, operations: [...accountWith(units), ...orders] };
}

function quoteOf(market: number, { bid, ask, size }: Readonly<Record<"bid" | "ask" | "size", number>>): Operation {
  const sides = { bid, bidSize: size, ask, askSize: size };
  return encodeMarketOperation({ type: "quote", subaccount: 0, market, layer: 0, ...sides, tillMs: 0, number: 0 });
}
