/** The rows of orders, fills, funding and trading fees. */

import type { Side, SubaccountId } from "../../../../types/markets/terms.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { margin } from "../../../modules/margin/api.ts";
import type { Booking } from "../../../modules/margin/wire/journal.ts";
import { originOfOrderId } from "../../../types/markets/history_routes.ts";
import type { FillEvent, GoneEvent, MarketEvent, RestedEvent } from "../../../types/markets/market_event.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import { decimalOf } from "../decimals.ts";
import type { RowContext } from "./context.ts";
import { marketsOf } from "./modules.ts";

/** The owner of the insurance funds. */
export const MARGIN_ACCOUNT = moduleAccountOf(margin.id);
const SIDES = ["buy", "sell"] as const;

export function noteTrading(context: RowContext, events: readonly MarketEvent[], bookings: readonly Booking[]): void {
  // Each side of a market is booked in the order of its fills.
  const trades = [...bookings.entries()].filter(([, { kind }]) => kind === "trade");
  const sides = Map.groupBy(trades, ([, { market, lots }]) => market * Math.sign(lots));
  const queues = new Map([...sides].map(([side, own]) => [side, own.values()]));
  let noted = 0;
  function noteBookings(count: number): void {
    for (; noted < count; noted++) noteBooking(context, bookings[noted] as Booking);
  }
  for (const event of events) {
    if (event.type === "rested") noteOrder(context, event, event.isReduced ? "reduced" : "open");
    else if (event.type === "gone") noteOrder(context, event, "ended");
    else if (event.type === "fill") {
      const booked = { buy: queues.get(event.market)?.next().value, sell: queues.get(-event.market)?.next().value };
      noteBookings(booked.buy?.[0] ?? 0);
      for (const side of SIDES) noteSide(context, event, side, booked[side]?.[1].profit);
    }
  }
  noteBookings(bookings.length);
  const fills = events.filter((event) => event.type === "fill");
  for (const [market, own] of Map.groupBy(fills, (fill) => fill.market)) noteFees(context, market, own);
}

type OrderChange = Pick<RestedEvent, "subaccount" | "market" | "id" | "side" | "price" | "size"> & Partial<Pick<GoneEvent, "why">>;

function noteOrder({ terms, batch, holderAt }: RowContext, order: OrderChange, status: string): void {
  const { owner, number } = holderAt(order.subaccount);
  const market = terms.market(order.market);
  batch.append("orders", {
    account: owner,
    subaccount: number,
    market: market.symbol,
    market_id: market.id,
    order_id: order.id,
    status,
    reason: order.why ?? null,
    side: order.side,
    price: market.price(order.price),
    size: market.size(order.size),
  });
}

interface Fill extends Pick<Booking, "market" | "lots" | "price" | "fee"> {
  readonly kind: string;
  readonly profit: number | undefined;
  readonly role?: string;
  readonly id?: number;
}

export function noteFill({ terms, batch }: RowContext, { owner, number }: SubaccountId, fill: Fill): void {
  const { id, symbol, quote, tickValue, price, size } = terms.market(fill.market);
  const lots = Math.abs(fill.lots);
  batch.append("fills", {
    account: owner,
    subaccount: number,
    market: symbol,
    market_id: id,
    kind: fill.kind,
    side: fill.lots > 0 ? "buy" : "sell",
    price: price(fill.price),
    size: size(lots),
    value: quote.format(lots * fill.price * tickValue),
    fee: quote.format(fill.fee),
    profit: fill.profit === undefined ? null : quote.format(fill.profit),
    asset: quote.symbol,
    role: fill.role ?? null,
    order_id: fill.id ?? null,
  });
}

function noteSide(context: RowContext, event: FillEvent, side: Side, profit: number | undefined): void {
  const { market, price, size, taker } = event;
  const { subaccount, id, fee, left } = side === "buy" ? event.buyer : event.seller;
  const holder = context.holderAt(subaccount);
  const lots = side === "buy" ? size : -size;
  const role = taker === "both" ? taker : taker === side ? "taker" : "maker";
  noteFill(context, holder, { market, kind: originOfOrderId(id), lots, price, fee, profit, role, id });
  if (left === 0) noteOrder(context, { subaccount, market, id, side, price, size }, "filled");
  const { base, quote, lot, tickValue } = context.terms.market(market);
  if (base === undefined) return;
  context.balances.change("spot", holder, base).traded += BigInt(lots * lot) * base.grain;
  const money = context.balances.change("spot", holder, quote);
  money.traded -= BigInt(lots * price * tickValue) * quote.grain;
  money.fees -= BigInt(fee) * quote.grain;
}

function noteBooking(context: RowContext, booking: Booking): void {
  const holder = context.holderAt(booking.slot);
  const { id, symbol, quote, size } = context.terms.market(booking.market);
  const change = context.balances.change("margin", holder, quote);
  change.traded += BigInt(booking.profit + booking.payment) * quote.grain;
  change.fees -= BigInt(booking.fee) * quote.grain;
  if (booking.kind !== "trade" && booking.lots !== 0) noteFill(context, holder, booking);
  if (booking.funding === 0) return;
  change.funding -= BigInt(booking.funding) * quote.grain;
  context.batch.append("funding", {
    account: holder.owner,
    subaccount: holder.number,
    market: symbol,
    market_id: id,
    position: size(booking.startPosition),
    amount: quote.format(-booking.funding),
    asset: quote.symbol,
  });
}

function noteFees({ ledger, terms, balances, batch, uncollected }: RowContext, market: number, fills: readonly FillEvent[]): void {
  const { symbol, base, quote, tickValue, fund } = terms.market(market);
  const ticks = fills.reduce((sum, { size, price }) => sum + BigInt(size * price), 0n);
  const paid = fills.reduce((sum, { buyer, seller }) => sum + buyer.fee + seller.fee, 0);
  const toFund = fund === undefined ? 0 : fills.reduce((sum, fill) => sum + fundShareOf(fill), 0);
  if (fund !== undefined) {
    balances.change("margin", { owner: MARGIN_ACCOUNT, number: fund }, quote).fees += BigInt(toFund) * quote.grain;
    uncollected.set(quote.id, (uncollected.get(quote.id) ?? 0) + paid - toFund);
  } else if (base !== undefined) {
    const owner = (marketsOf(ledger) as MarketsReader).parameters.venue;
    balances.change("spot", { owner, number: 0 }, quote).fees += BigInt(paid) * quote.grain;
  }
  batch.addFees({
    source: base === undefined ? "contract" : "spot",
    market: symbol,
    asset: quote.symbol,
    asset_id: quote.id,
    trades: fills.length,
    volume: decimalOf(ticks * BigInt(tickValue) * quote.grain, quote.decimals),
    paid: quote.format(paid),
    to_fund: quote.format(toFund),
    revenue: quote.format(paid - toFund),
  });
}

/** The insurance fund gets all fees of a liquidation, and a fifth of the others (X91). */
function fundShareOf({ buyer, seller }: FillEvent): number {
  const fees = buyer.fee + seller.fee;
  return originOfOrderId(buyer.id) === "liquidation" || originOfOrderId(seller.id) === "liquidation" ? fees : Math.floor(fees / 5);
}
