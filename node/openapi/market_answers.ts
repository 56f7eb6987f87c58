/** Answers about markets. */

import * as z from "zod";
import { GONE_REASONS } from "../../types/markets/market_event.ts";
import { AGENT_RIGHTS } from "../../types/markets/market_operation.ts";
import { MARKET_STATES } from "../../types/markets/markets.ts";
import { count, hash, height, hex, ms } from "./values.ts";

const grains = (description: string) => count(`${description}, in grains of the asset`);
const ticks = (description: string) => count(`${description}, in ticks`);
const lots = (description: string) => count(`${description}, in lots`);
const side = z.enum(["buy", "sell"]);
const state = z.enum(Object.keys(MARKET_STATES) as [string, ...string[]]).meta({ description: "who may trade" });
const why = z.enum(Object.keys(GONE_REASONS) as [string, ...string[]]).nullable();
const fee = z.int().meta({ description: "in grains of the quote asset; below zero: it was paid" });

export const marketsAnswer = z
  .object({
    height: height("of the state that this is read from"),
    markets: z.array(
      z.object({
        ...{ market: count("its number"), base: count("asset that is traded"), quote: count("asset that prices are in") },
        ...{
          lot: count("grains of the base asset in a lot"),
          tickValue: count("grains of the quote asset that a lot is worth at one tick"),
          state,
        },
        ...{
          orderValueMin: grains("least value of a new order; a sell order counts at no more than the best price in the book"),
          bandPpm: count("how far beyond the first price that it meets a taker trades, in millionths"),
        },
        ...{ bid: ticks("best price of a buyer").nullable(), ask: ticks("best price of a seller").nullable() },
      }),
    ),
    assets: z.array(
      z.object({
        asset: count("its number"),
        grainDigits: count("a grain is 10 to this power of its smallest units"),
        unit: count("grains that make about a dollar; 0: no prices are in it"),
        held: grains("in all subaccounts together"),
      }),
    ),
    feeLevels: z.array(
      z.object({
        fromUnits: count("traded in 30 days, in units of the quote asset"),
        takerPpm: z.int().meta({ description: "millionths of the value" }),
        makerPpm: z.int().meta({ description: "the same for who waited in the book; below zero: it is paid" }),
      }),
    ),
  })
  .meta({ id: "Markets" });

const levels = z
  .array(z.object({ price: ticks("price"), size: lots("of all orders at this price"), orders: count("how many") }))
  .meta({ description: "the best price first" });
export const bookAnswer = z.object({ height: height(), market: count("its number"), bids: levels, asks: levels }).meta({ id: "Book" });

export const candlesAnswer = z.object({
  market: count("its number"),
  span: z.string(),
  candles: z
    .array(
      z.object({
        ...{ startMs: ms("when it begins, since 1970"), open: ticks("first price"), high: ticks("highest"), low: ticks("lowest") },
        ...{ close: ticks("last price"), size: lots("traded"), trades: count("how many") },
      }),
    )
    .meta({ description: "the newest last; a span without a trade has none" }),
});

const openOrder = z.object({
  ...{ market: count("its number"), id: count("of the order"), side, price: ticks("price"), size: lots("open") },
  ...{ tillMs: ms("when it ends, since 1970; 0: it does not"), place: count("in the queue: at one price the lower one trades first") },
});

export const subaccountAnswer = z
  .object({
    ...{ height: height("of the state that this is read from"), owner: hash("its owner"), number: count("of the subaccount") },
    slot: count("how the ledger calls it"),
    holdings: z.array(
      z.object({
        ...{ asset: count("number of the asset"), free: grains("free"), reserved: grains("what open orders may need") },
        ...{ volume: grains("value traded in these 30 days"), volumeBefore: grains("and in the 30 days before") },
      }),
    ),
    openOrders: count("how many"),
    cancelAfter: height("above which all orders are cancelled; 0: none are"),
    quoteNumber: count("a quote needs this number or a higher one"),
    orders: z.array(openOrder),
    proof: hex("proof of the holdings").nullable(),
    header: hex("header that names the state's root").nullable(),
    certificate: hex("commit certificate over that header").nullable(),
  })
  .meta({ id: "Subaccount" });

export const agentAnswer = z
  .object({
    height: height("of the state that this is read from"),
    serves: z.object({ owner: hash("for whom its orders are"), number: count("of that subaccount") }),
    rights: z.enum(Object.keys(AGENT_RIGHTS) as [string, ...string[]]).meta({ description: "what the owner lets it do" }),
    market: count("the one in which it may; null: all").nullable(),
    tillMs: ms("when its rights end, since 1970; 0: they do not"),
  })
  .meta({ id: "Agent" });

export const orderAnswer = z
  .object({
    toHeight: height("what happened later is missing yet"),
    ...{ id: count("of the order"), status: z.enum(["open", "filled", "gone"]), why, market: count("its market"), side },
    ...{ filledSize: lots("traded"), averagePrice: z.number().nullable(), fees: fee, openSize: lots("open, or when it ended") },
    ...{
      height: height("of its last event"),
      index: count("of its last event, in that height"),
      timeMs: ms("of its last event, since 1970"),
    },
  })
  .meta({ id: "OrderOutcome" });

const party = z.object({
  ...{ owner: hash("whose order").nullable(), subaccount: count("with which").nullable(), id: count("of the order") },
  ...{ layer: count("of a quote; null: it is none").nullable(), fee, left: lots("open afterwards") },
});
const place = { height: height(), index: count("among the events of its height"), timeMs: ms("since 1970") };

const fill = z.object({
  ...{ ...place, market: count("its number"), price: ticks("price"), size: lots("traded") },
  taker: z.enum(["buy", "sell", "both"]).meta({ description: "who took; both where sealed orders met in the middle" }),
  ...{ buyer: party, seller: party },
});

export const latestFillsAnswer = z
  .object({ toHeight: height("the newest that is told; ask on from the next one"), fills: z.array(fill) })
  .meta({ id: "LatestFills" });

export const fillsAnswer = z
  .object({
    account: hash("the account"),
    toHeight: height("what was traded later is missing yet"),
    fills: z.array(fill),
    next: z.string().nullable().meta({ description: "`before` of the next page; null: there is none" }),
  })
  .meta({ id: "Fills" });

export const marketEventAnswer = z
  .object({
    event: z.looseObject({ type: z.enum(["fill", "rested", "gone", "market"]), ...place }),
    proof: hex("proof of the event"),
    header: hex("header that names the state's root"),
    certificate: hex("commit certificate over that header"),
  })
  .meta({ id: "MarketEvent" });

export const marketProofAnswer = z
  .object({
    proof: hex("what is proven, and the way from it to the state's root"),
    header: hex("header that names the state's root"),
    certificate: hex("commit certificate over that header"),
  })
  .meta({ id: "MarketProof" });
