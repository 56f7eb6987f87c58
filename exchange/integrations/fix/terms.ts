/** Turns the fields of a new or replacing order into terms. It rounds nothing, and ignores no instruction (FX9). */

import { ClientError } from "../../../client/index.ts";
import { asInput } from "../../../client/modules/assets.ts";
import type { OrderMode } from "../../../types/markets/market_operation.ts";
import { formatSize, type MarketInfo, parseSize } from "../../client/catalog.ts";
import { previewOrder } from "../../client/market_preview.ts";
import { notPerpetual, notSent } from "../../client/markets/orders.ts";
import { subaccountFor } from "../../modules/margin/client/subaccounts.ts";
import { termsFor } from "../../modules/margin/client/terms.ts";
import type { Placement, Terms } from "../orders/terms.ts";
import type { Venue } from "../orders/venue.ts";
import { type Fields, parseTime } from "./message.ts";
import type { Order, Request } from "./order.ts";

/** Each would change what is traded, when, or at what price. */
const UNSUPPORTED = (
  "StopPx MinQty MaxFloor MaxShow CashOrderQty OrderPercent EffectiveTime ExpireDate PegOffsetValue DiscretionInst " +
  "DiscretionOffsetValue TargetStrategy ParticipationRate PriceType QtyType Price2 OrderQty2 StrikePrice PutOrCall MaturityDate " +
  "MaturityMonthYear SymbolSfx NoAllocs NoStipulations"
).split(" ");
/** By TimeInForce (59): Day, GoodTillCancel, ImmediateOrCancel, FillOrKill, GoodTillDate. */
const MODES: Readonly<Record<string, OrderMode>> = { 0: "limit", 1: "limit", 3: "immediateOrCancel", 4: "fillOrKill", 6: "limit" };
/** ExecInst (18): ParticipateDontInitiate and DoNotIncrease. */
const [POST_ONLY, REDUCE_ONLY] = ["6", "E"];
const DAY_MS = 86_400_000;

/** Also sets the request's `units`. Throws ClientError "notSent" for an order that cannot be placed. */
export async function prepare(venue: Venue, order: Order, request: Request): Promise<Terms> {
  const { fields } = request.data;
  const { placement: old } = order;
  const { price, size, ...terms } = readTerms(request);
  const market = await marketOf(venue, old?.market ?? fields.Symbol ?? "", { isSealed: terms.mode !== "postOnly" });
  if (market.series !== undefined) throw notSent("unknownSymbol", `${notPerpetual(market)}.`);
  if (terms.isReduceOnly && !market.isContract) throw unsupported("ExecInst E (reduce-only) is only for perpetuals.");
  if (terms.mode === "fillOrKill" && market.isContract) throw unsupported("A perpetual has no FillOrKill. Use ImmediateOrCancel.");
  if (market.isContract === undefined && fields.Currency !== undefined && fields.Currency === market.quote.symbol)
    throw unsupported(`OrderQty counts in ${market.base.symbol}. Leave Currency out.`);
  const [subaccount, book, proven] = await Promise.all([
    subaccountOf(venue, { account: fields.Account, market, old }),
    price === undefined ? venue.bestPrices(market.market) : undefined,
    price === undefined ? venue.provenPrice(market) : undefined,
  ]);
  if (proven === undefined && book?.[terms.side === "buy" ? "asks" : "bids"].length === 0)
    throw notSent("other", "The book is empty on the other side.");
  const lots = asInput(() => parseSize(market, size));
  const { filledLots } = order;
  // FX16: OrderQty includes what is filled, so the missing lots could trade twice.
  if (order.mayLackFills) throw notSent("historyGap", "The order's filled size is not known. Cancel it, and place a new one.");
  if (lots <= filledLots) throw notSent("other", `OrderQty must exceed what is filled, ${formatSize(market, filledLots)}.`);
  const rest = { side: terms.side, size: formatSize(market, lots - filledLots), price, book, proven };
  const { ticks } = asInput(() => previewOrder(termsFor(market, { reduceOnly: terms.isReduceOnly }), rest));
  const { base, quote, lot, tickValue } = market;
  request.data.units = { base, quote, lot, tickValue };
  return { ...terms, market: market.market, subaccount, price: ticks, size: lots };
}

function readTerms({ data: { fields }, sentMs }: Request) {
  const { Side, OrdType, OrderQty, Price, TimeInForce = "0", ExpireTime } = fields;
  const other = UNSUPPORTED.find((name) => name in fields);
  if (other !== undefined) throw unsupported(`${other} is not supported.`);
  if (Side !== "1" && Side !== "2") throw unsupported("Side must be 1 (buy) or 2 (sell).");
  if (OrdType !== "1" && OrdType !== "2") throw unsupported("OrdType must be 1 (market) or 2 (limit).");
  if (OrderQty === undefined) throw notSent("other", "OrderQty (38) is required.");
  if ((OrdType === "2") !== (Price !== undefined)) throw notSent("other", "A limit order needs a Price (44), and a market order has none.");
  if ((TimeInForce === "6") !== (ExpireTime !== undefined)) throw notSent("other", "ExpireTime (126) and TimeInForce 6 go together.");
  const { mode, isReduceOnly } = modeOf(fields);
  const endOfDayMs = (Math.floor(sentMs / DAY_MS) + 1) * DAY_MS;
  const isDay = TimeInForce === "0" && OrdType === "2";
  // 0 would mean that the order never expires.
  const tillMs = ExpireTime === undefined ? (isDay ? endOfDayMs : 0) : Math.max(1, parseTime(ExpireTime));
  const side = Side === "1" ? ("buy" as const) : ("sell" as const);
  return { side, mode, isReduceOnly, tillMs, size: decimalOf(OrderQty), price: Price === undefined ? undefined : decimalOf(Price) };
}

function modeOf({ OrdType, TimeInForce = "0", ExecInst }: Fields): { readonly mode: OrderMode; readonly isReduceOnly: boolean } {
  const instructions = ExecInst?.split(" ") ?? [];
  if (instructions.some((each) => each !== POST_ONLY && each !== REDUCE_ONLY))
    throw unsupported("ExecInst may have only 6 (post-only) and E (reduce-only).");
  const timed = MODES[TimeInForce];
  if (timed === undefined) throw unsupported("TimeInForce must be 0 (day), 1 (GTC), 3 (IOC), 4 (FOK) or 6 (GTD).");
  const mode = OrdType === "1" && timed === "limit" ? "immediateOrCancel" : timed;
  const isPostOnly = instructions.includes(POST_ONLY);
  if (isPostOnly && mode !== "limit") throw unsupported("Only a limit order that can rest may be post-only.");
  return { mode: isPostOnly ? "postOnly" : mode, isReduceOnly: instructions.includes(REDUCE_ONLY) };
}

async function marketOf(venue: Venue, ...asked: Parameters<Venue["market"]>): Promise<MarketInfo> {
  try {
    return await venue.market(...asked);
  } catch (error) {
    throw error instanceof ClientError && error.reason === "badInput" ? notSent("unknownSymbol", error.message) : error;
  }
}

/** X10: an agent's orders go to the subaccount that it serves, whatever they name. */
async function subaccountOf(
  venue: Venue,
  { account, market, old }: { readonly account: string | undefined; readonly market: MarketInfo; readonly old: Placement | undefined },
): Promise<number> {
  const served = await venue.served();
  if ((served?.owner ?? venue.signer) !== venue.owner)
    throw notSent("unknownAccount", `The gateway's key no longer trades for ${venue.owner}.`);
  const fixed = old?.subaccount ?? served?.number;
  if (account === undefined) return fixed ?? (market.isContract ? subaccountFor(market) : 0);
  if (!/^\d{1,5}$/.test(account) || Number(account) >= 2 ** 16)
    throw notSent("unknownAccount", "Account (1) must be the number of a subaccount, from 0 to 65535.");
  if (fixed !== undefined && fixed !== Number(account)) throw notSent("unknownAccount", `Account (1) can only be ${fixed} here.`);
  return Number(account);
}

const unsupported = (text: string): ClientError => notSent("unsupported", text);

/** FIX allows "007.", ".5" and "1.50000000". */
function decimalOf(text: string): string {
  const [whole = "", fraction = ""] = text.split(".");
  const digits = fraction.replace(/0+$/, "");
  return `${whole.replace(/^0+/, "") || "0"}${digits === "" ? "" : `.${digits}`}`;
}
