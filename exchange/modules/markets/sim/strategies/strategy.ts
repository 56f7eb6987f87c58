/** A strategy is a script by which a trader games the markets, with a check of the harm that it does. Each one plays in two markets of
 *  its own, with four accounts. There a lot costs a hundredth of a unit at a price of 10,000 ticks. */

import type { AccountId } from "../../../../../types/ids.ts";
import { encodeMarketOperation, type MarketOperation, type OrderMode } from "../../../../../types/markets/market_operation.ts";
import type { MarketParameters } from "../../../../../types/markets/parameters.ts";
import type { Book, Side } from "../../../../../types/markets/terms.ts";
import { OPERATION_FLAG_LINKED, type Operation } from "../../../../../types/transactions/transaction.ts";
import type { FillEvent, GoneReason, MarketEvent } from "../../../../types/markets/market_event.ts";
import type { MarketsReader } from "../../../../types/markets/markets.ts";
import type { MarketLimits } from "../../limits.ts";
import type { Sending } from "../compared_chain.ts";

export interface Strategy {
  readonly name: string;
  /** The rule that defeats it. */
  readonly rule: string;
  rounds(setting: Setting): readonly Round[];
  /** One sentence for each harm that was done. */
  findHarms(played: readonly PlayedRound[], setting: Setting, markets: MarketsReader): readonly string[];
}

export const ROLES = ["maker", "attacker", "buyer", "seller"] as const;

export interface Setting extends Readonly<Record<(typeof ROLES)[number], AccountId>> {
  readonly version: number;
  readonly parameters: MarketParameters;
  readonly base: number;
  readonly quote: number;
  readonly market: number;
  readonly otherMarket: number;
}

/** Transactions that are meant for one block. */
export interface Round {
  readonly sealed?: readonly Sending[];
  readonly open?: readonly Sending[];
}

export interface PlayedRound {
  readonly height: number;
  /** The names of the operations' codes: of the sealed transactions, then of the open ones. */
  readonly codes: readonly (readonly string[])[];
  readonly events: readonly MarketEvent[];
  /** Of `market`, after the block. */
  readonly book: Book;
  /** The prices of `market` that the block's part of a node's stream names. */
  readonly streamedPrices: ReadonlySet<number>;
}

/** Scaled base units of the quote asset. */
export const UNIT = 1_000_000;
const LOT = 1_000;
/** What each account deposits of either asset, in scaled base units. */
const DEPOSIT = 80_000 * UNIT;
/** The id of the order that a strategy aims at. */
export const VICTIM = 900;

/** The limits that the strategies are sized to exhaust. */
export const STRATEGY_LIMITS = {
  ordersMax: 64,
  ordersCrowded: 48,
  marketTradesMax: 8,
  blockScansMax: 16,
  auctionTradesMax: 8,
} as const satisfies Partial<MarketLimits>;

export const send = (sender: AccountId, ...operations: readonly (MarketOperation | Operation)[]): Sending => ({
  sender,
  operations: operations.map((each) => ("type" in each ? encodeMarketOperation(each) : each)),
});

export const linked = (operation: MarketOperation): Operation => ({ ...encodeMarketOperation(operation), flags: OPERATION_FLAG_LINKED });

/** The venue's operations that open a strategy's markets. */
export const listingOf = ({ market, otherMarket, base, quote }: Omit<Setting, "version">): readonly MarketOperation[] =>
  [market, otherMarket].map((number) => ({ type: "marketOpen", market: number, base, quote, lot: LOT, tickValue: 1 }));

/** Gives each account a subaccount 0 with money. */
export function fundingOf(setting: Omit<Setting, "version">): Round {
  const deposits = [setting.base, setting.quote].map((asset) => ({ type: "deposit", subaccount: 0, asset, grains: DEPOSIT }) as const);
  return { open: ROLES.map((role) => send(setting[role], { type: "subaccountOpen", subaccount: 0 }, ...deposits)) };
}

type Place = Extract<MarketOperation, { type: "place" }>;
type Quote = Extract<MarketOperation, { type: "quote" }>;
type PriceAndSize = readonly [price: number, size: number];

/** Orders of subaccount 0 in one market. */
export function ordersIn(market: number) {
  const place =
    (mode: OrderMode) =>
    (id: number, side: Side, [price, size]: PriceAndSize): Place => ({
      type: "place",
      subaccount: 0,
      market,
      side,
      mode,
      price,
      size,
      tillMs: 0,
      id,
    });
  return {
    limit: place("limit"),
    rests: place("postOnly"),
    takes: place("immediateOrCancel"),
    cancel: (id: number): MarketOperation => ({ type: "cancel", subaccount: 0, market, id, openSize: 0 }),
    quote({
      bid = [0, 0],
      ask = [0, 0],
      number = 0,
    }: {
      readonly bid?: PriceAndSize;
      readonly ask?: PriceAndSize;
      readonly number?: number;
    }): Quote {
      return {
        type: "quote",
        subaccount: 0,
        market,
        layer: 0,
        bid: bid[0],
        bidSize: bid[1],
        ask: ask[0],
        askSize: ask[1],
        tillMs: 0,
        number,
      };
    },
  };
}

export const grainsOf = (lots: number): number => lots * LOT;

export const times = <T>(count: number, make: (index: number) => T): T[] => Array.from({ length: count }, (_, index) => make(index));

/** The trades of the victim's orders. */
export const fillsOfVictim = (played: readonly (PlayedRound | undefined)[]): readonly FillEvent[] =>
  played
    .flatMap((round) => round?.events ?? [])
    .filter((event): event is FillEvent => event.type === "fill" && [event.buyer.id, event.seller.id].includes(VICTIM));

/** Why the victim's orders ended. They have the ids from VICTIM on, and no quotes. */
export const endsOfVictim = (played: readonly (PlayedRound | undefined)[]): readonly GoneReason[] =>
  played
    .flatMap((round) => round?.events ?? [])
    .flatMap((event) => (event.type === "gone" && event.id >= VICTIM && event.id < 2 * VICTIM ? [event.why] : []));

/** The sentences whose condition holds. */
export const harms = (conditions: Readonly<Record<string, boolean | undefined>>): readonly string[] =>
  Object.keys(conditions).filter((harm) => conditions[harm] === true);
