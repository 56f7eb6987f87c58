/** Creates, edits and cancels orders and triggers. Nothing is deposited: a bot trades with what its subaccount holds. */

import { formatPrice, formatSize, type MarketInfo, parsePrice } from "../../client/catalog.ts";
import { cancelAllOrders as cancelAllOperation } from "../../client/market_operations.ts";
import { previewOrder, priceBeyond } from "../../client/market_preview.ts";
import { ClientError, show } from "../../client/modules/errors.ts";
import type { Receipt } from "../../client/modules/interface.ts";
import { InputError } from "../../client/units.ts";
import { termsFor, triggerOf } from "../../modules/margin/client/terms.ts";
import { originOfOrderId } from "../../types/markets/history_routes.ts";
import { ALL_MARKETS, ORDER_ID_MAX, type SubaccountId } from "../../types/markets/markets.ts";
import { chainIdOf } from "../orders/ids.ts";
import type { Found } from "../orders/lookup.ts";
import type { KnownOrder, Sending } from "../orders/sent_orders.ts";
import { amendOperationsOf, cancelOperationOf, type Operations, placeOperationOf, type Terms } from "../orders/terms.ts";
import { type Connection, typeOf } from "./connection.ts";
import { Refusal } from "./errors.ts";
import type { ErrorName, Params, Structure } from "./library.ts";
import {
  type Decimal,
  idTextOf,
  isGiven,
  type OrderArguments,
  type OrderRequest,
  readOrder,
  TIME_IN_FORCE,
  TRIGGER_PRICES,
} from "./order_request.ts";
import { findNamed, listOpen, orderOf, STATUSES } from "./order_status.ts";

const CANCEL_ALL_PARAMS = ["trigger", "stop", "subaccount"];
/** As many as the SDK sends at once. */
const ORDERS_MAX = 64;
const HINTS: Readonly<Record<string, string>> = {
  paused: " The guards have paused the subaccount. Its owner can end that with `sealstone guard resume`.",
  lossLimit: " Its fill would have passed the subaccount's loss limit. See `sealstone guard`.",
};

interface Placing {
  readonly market: MarketInfo;
  readonly account: SubaccountId;
  readonly request: OrderRequest;
}

/** An order of which all terms are known. */
type Prepared = KnownOrder & Omit<Terms, "subaccount">;

interface ListedOrder extends Omit<OrderArguments, "params"> {
  readonly symbol: string;
  readonly params?: Params | undefined;
}

export async function createOrder(
  connection: Connection,
  symbol: string,
  type: string,
  side: string,
  amount: Decimal,
  price?: Decimal,
  params: Params = {},
): Promise<Structure> {
  const found = await send(connection, placingOf(await prepareListed(connection, { symbol, type, side, amount, price, params })));
  const refusal = refusalOf(found);
  const advice = HINTS[found.why ?? ""] ?? "";
  if (refusal !== undefined) throw new Refusal(refusal, `order ${idTextOf(found.terms)} ended without a trade (${found.why}).${advice}`);
  return orderOf(connection, found);
}

/** Sends none unless all are valid. Each is a transaction of its own, so one that the chain refuses is returned as rejected (CL23). */
export async function createOrders(connection: Connection, orders: readonly ListedOrder[], params: Params = {}): Promise<Structure[]> {
  if (!Array.isArray(orders as unknown) || orders.length > ORDERS_MAX || orders.some((each) => typeof each !== "object" || each === null))
    throw new Refusal("BadRequest", `needs a list of at most ${ORDERS_MAX} orders, such as [{ symbol, type, side, amount, price }].`);
  const all = await Promise.all(orders.map((each) => prepareListed(connection, { ...each, params: { ...params, ...each.params } })));
  async function place(terms: Prepared): Promise<Found> {
    try {
      return await send(connection, placingOf(terms));
    } catch (error) {
      if (error instanceof ClientError) return { terms, state: "rejected", why: error.message };
      throw error;
    }
  }
  return Promise.all(all.map(async (terms) => orderOf(connection, await place(terms))));
}

async function prepareListed(connection: Connection, { symbol, params = {}, ...given }: ListedOrder): Promise<Prepared> {
  const request = readOrder({ ...given, params });
  const market = await connection.market(symbol);
  return prepare(connection, { market, account: await connection.account(typeOf(market), params), request });
}

/** The order layer names a subaccount by its number. */
const withSubaccount = <Order extends KnownOrder>(order: Order) => ({ ...order, subaccount: order.account.number });

const placingOf = (order: Prepared) => ({ order, operations: [placeOperationOf(withSubaccount(order))], isSameId: false });

/** Cancels and places in one transaction, which fails as a whole if the order has traded since it was read. */
export async function editOrder(
  connection: Connection,
  id: string,
  symbol: string,
  type: string,
  side: string,
  amount?: Decimal,
  price?: Decimal,
  params: Params = {},
): Promise<Structure> {
  const market = await connection.market(symbol);
  const { terms: old, outcome } = requireOpen(await findNamed(connection, { id, symbol, params }));
  const openSize = outcome?.openSize ?? old.size;
  const isUnknown = market.isContract && old.isReduceOnly === undefined && !isGiven(params.reduceOnly);
  const isReduceOnly = isUnknown ? await inferReduceOnly(connection, old) : old.isReduceOnly;
  const request = readOrder({
    type,
    side,
    amount: amount ?? (openSize === undefined ? undefined : formatSize(market, openSize)),
    price: price ?? (old.price === undefined ? undefined : formatPrice(market, old.price)),
    params: {
      ...keptParamsOf(market, { ...old, isReduceOnly }, { type, params }),
      ...Object.fromEntries(Object.entries(params).filter(([, each]) => isGiven(each))),
    },
  });
  const order = await prepare(connection, { market, account: old.account, request });
  const operations = amendOperationsOf({ ...withSubaccount(old), size: openSize ?? 0 }, withSubaccount(order));
  return orderOf(connection, await send(connection, { order, operations, isSameId: idTextOf(order) === idTextOf(old) }));
}

/** X70: a node of an earlier release does not report the flag, but a position's `buys` and `sells` count only the orders without it. A
 *  guess could open a position. The orders are read twice, since they may change between the reads. */
async function inferReduceOnly(connection: Connection, old: KnownOrder): Promise<boolean> {
  const { account, market, side, id } = old;
  const readOrders = async () =>
    (await connection.markets.subaccount(account))?.orders.filter(
      (each) => each.market === market && each.side === side && !each.isReduceOnly,
    ) ?? [];
  const [before, health, after] = [await readOrders(), await connection.lookup.health(account), await readOrders()];
  const plainSize = health?.positions.find((each) => each.market === market)?.[side === "buy" ? "buys" : "sells"] ?? 0;
  if (plainSize < (after.find((each) => each.id === id)?.size ?? 0)) return true;
  if ([before, after].every((orders) => orders.reduce((sum, { size }) => sum + size, 0) === plainSize)) return false;
  throw new Refusal("ArgumentsRequired", `cannot tell whether order ${id} is reduce-only. Pass \`reduceOnly\` as true or false.`);
}

/** What an edit leaves as it was, unless `params` says otherwise. */
function keptParamsOf(market: MarketInfo, old: KnownOrder, { type, params }: { readonly type: string; readonly params: Params }): Params {
  const { trigger, side, mode, slippagePpm, isReduceOnly: reduceOnly } = old;
  const hasMode = isGiven(params.timeInForce) || isGiven(params.postOnly) || String(type).toLowerCase() !== "limit";
  if (trigger === undefined) return { reduceOnly, timeInForce: hasMode || mode === undefined ? undefined : TIME_IN_FORCE[mode] };
  const triggerDirection = (trigger.kind === "stop") === (side === "buy") ? "ascending" : "descending";
  const triggerPrice = TRIGGER_PRICES.some((key) => isGiven(params[key])) ? undefined : formatPrice(market, trigger.price);
  return { reduceOnly, triggerDirection, triggerPrice, slippage: slippagePpm ? slippagePpm / 1_000_000 : undefined };
}

export async function cancelOrder(connection: Connection, id: string, symbol?: string, params: Params = {}): Promise<Structure> {
  const found = requireOpen(await findNamed(connection, { id, symbol, params }));
  const { height } = await sendCancel(connection, found.terms, [cancelOperationOf(withSubaccount(found.terms))]);
  return orderOf(connection, await afterCancel(connection, found, height));
}

/** Cancels what `fetchOpenOrders` lists for the same arguments. A filter that was ignored would cancel more than the bot means. */
export async function cancelAllOrders(connection: Connection, symbol?: string, params: Params = {}): Promise<Structure[]> {
  const unknown = Object.keys(params).find((key) => isGiven(params[key]) && !CANCEL_ALL_PARAMS.includes(key));
  if (unknown !== undefined)
    throw new Refusal("NotSupported", `has no parameter ${show(unknown)} for cancelAllOrders. It has ${CANCEL_ALL_PARAMS.join(", ")}.`);
  const market = await connection.filter(symbol);
  const accounts = await connection.accounts(market, params);
  const all = (await Promise.all(accounts.map((account) => cancelAllOf(connection, account, { market, params })))).flat();
  const pending = all.filter(({ state }) => state === "pending").map(({ terms }) => idTextOf(terms));
  if (pending.length > 0)
    throw new Refusal("CancelPending", `has cancelled the open orders, but ${pending.join(", ")} may still arrive. Cancel again.`);
  return Promise.all(all.map((found) => orderOf(connection, found)));
}

async function cancelAllOf(connection: Connection, account: SubaccountId, wanted: Parameters<typeof listOpen>[2]): Promise<Found[]> {
  // X65: the order of a liquidation cannot be cancelled.
  const isForced = ({ id }: KnownOrder): boolean => originOfOrderId(id) === "liquidation";
  const listed = (await listOpen(connection, account, wanted)).filter(({ terms }) => !isForced(terms));
  const first = listed.find(({ terms, state }) => !terms.isTrigger && state === "open");
  const all = cancelAllOperation({ subaccount: account.number, market: wanted.market?.market ?? ALL_MARKETS });
  // An order may have been filled since it was listed, which the node says once it has indexed the block.
  if (first !== undefined) await connection.lookup.awaitIndex(account, (await sendCancel(connection, first.terms, [all])).height);
  const ended = listed.map(async (found): Promise<Found[]> => {
    if (found.state === "pending") return [found];
    try {
      if (found.terms.isTrigger) await sendCancel(connection, found.terms, [cancelOperationOf(withSubaccount(found.terms))]);
    } catch (error) {
      if (error instanceof ClientError && error.reason === "triggerNotFound") return [];
      throw error;
    }
    return [await afterCancel(connection, found, 0)];
  });
  return (await Promise.all(ended)).flat();
}

/** The cancel is final, so a read that fails or lags changes only how much is known of the order's trades. */
async function afterCancel(connection: Connection, found: Found, height: number): Promise<Found> {
  const after = await connection.lookup.find(found.terms, height).catch(() => undefined);
  return after !== undefined && after.state !== "open" ? after : { ...found, state: "canceled", why: "cancelled" };
}

function requireOpen(found: Found): Found {
  const id = idTextOf(found.terms);
  // CL23: OrderNotFound would say that the order is gone.
  if (found.state === "pending") throw new Refusal("CancelPending", `order ${id} has no result yet, and may still arrive. Try again.`);
  if (found.state !== "open") throw new Refusal("OrderNotFound", `order ${id} is not open: it is ${STATUSES[found.state]}.`);
  // Quotes and the orders that the chain sends have ids that no operation can name.
  if (found.why === "fired" || found.terms.id >= ORDER_ID_MAX)
    throw new Refusal("OperationRejected", `cannot change order ${id} by its id, and it may still trade. Use \`cancelAllOrders\`.`);
  return found;
}

async function sendCancel(connection: Connection, terms: KnownOrder, operations: Operations): Promise<Receipt> {
  const context = await contextOf(connection, terms);
  return context.send(operations, { urgent: true, prove: connection.prove });
}

/** Each explains the result codes in its own terms. */
async function contextOf(connection: Connection, { market }: KnownOrder) {
  return (await connection.marketAt(market)).isContract ? connection.margin : connection.markets;
}

async function prepare(connection: Connection, placing: Placing): Promise<Prepared> {
  const { market, request } = placing;
  if (!market.isContract && (request.trigger !== undefined || request.isReduceOnly))
    throw new Refusal("NotSupported", "has trigger prices and `reduceOnly` only for perpetuals.");
  if (market.isContract && request.mode === "fillOrKill") throw new Refusal("InvalidOrder", "has no FOK for perpetuals. Use IOC.");
  try {
    const { trigger } = request;
    return await (trigger === undefined ? prepareOrder(connection, placing) : prepareTrigger(connection, placing, trigger));
  } catch (error) {
    throw error instanceof InputError ? new Refusal("InvalidOrder", `${error.message.replace(" (--price)", "")}.`) : error;
  }
}

/** As on every exchange of CCXT, the amount is cut to whole lots and the price is rounded to the nearest tick. */
function roundedOf(connection: Connection, { market, request: { amount, price, trigger } }: Placing) {
  const { exchange } = connection;
  const symbol = connection.symbolOf(market);
  const round = (value: Decimal | undefined) => (value === undefined ? undefined : exchange.priceToPrecision(symbol, value));
  return { size: exchange.amountToPrecision(symbol, amount), price: round(price), triggerPrice: round(trigger?.price) ?? "" };
}

function commonTermsOf({ market, account, request }: Placing) {
  const { side, type, mode, isReduceOnly, slippagePpm, clientOrderId, trigger } = request;
  const isTrigger = trigger !== undefined;
  const name = { account, isTrigger, id: chainIdOf(clientOrderId, { isTrigger }) };
  return { ...name, market: market.market, side, type, mode, isReduceOnly, slippagePpm, clientId: clientOrderId, sentMs: Date.now() };
}

async function prepareOrder(connection: Connection, placing: Placing): Promise<Prepared> {
  const { market, request } = placing;
  const { side, isReduceOnly, slippagePpm } = request;
  const { size, price } = roundedOf(connection, placing);
  const [book] = await Promise.all([
    connection.client.read((rpc) => rpc.book({ market: market.market, depth: 1 })),
    isReduceOnly ? requirePosition(connection, placing) : undefined,
  ]);
  const { ticks, lots } = previewOrder(termsFor(market, { reduceOnly: isReduceOnly }), { side, size, price, slippagePpm, book });
  return { ...commonTermsOf(placing), price: ticks, size: lots };
}

/** The chain would answer "freeTooLow". */
async function requirePosition(connection: Connection, { market, account, request: { side } }: Placing): Promise<void> {
  const { size = 0 } = (await connection.lookup.health(account))?.positions.find((each) => each.market === market.market) ?? {};
  if (side === "buy" ? size >= 0 : size <= 0)
    throw new Refusal("InvalidOrder", `needs a ${side === "buy" ? "short" : "long"} position for a reduce-only order to ${side}.`);
}

async function prepareTrigger(connection: Connection, placing: Placing, { kind }: NonNullable<OrderRequest["trigger"]>): Promise<Prepared> {
  const { market, request } = placing;
  const { side, slippagePpm, isReduceOnly: reduceOnly } = request;
  const { size, price, triggerPrice } = roundedOf(connection, placing);
  const { stored } = await connection.margin.contract(market.market);
  const ticks = parsePrice(market, triggerPrice);
  if (stored.mark === 0) throw new Refusal("MarketClosed", `${market.symbol} has no mark yet.`);
  if ((kind === "stop") === (side === "sell") ? stored.mark <= ticks : stored.mark >= ticks)
    throw new Refusal("OrderImmediatelyFillable", `the mark, ${formatPrice(market, stored.mark)}, has already reached ${triggerPrice}.`);
  const limit = price ?? (slippagePpm === undefined ? undefined : formatPrice(market, priceBeyond(side, ticks, slippagePpm)));
  const fields = triggerOf(market, { kind, side, size, triggerPrice, limit, reduceOnly }, { position: 0, mark: stored.mark });
  return { ...commonTermsOf(placing), price: fields.limit, size: fields.size, trigger: { kind, price: ticks } };
}

/** CL23: throws only if the order can never take effect. */
async function send(connection: Connection, sending: Omit<Sending, "prove">): Promise<Found> {
  const { lookup, prove } = connection;
  const { order: terms } = sending;
  const state = await lookup.sent.send(await contextOf(connection, terms), { ...sending, prove });
  return (state === "open" && (await lookup.find(terms).catch(() => undefined))) || { terms, state };
}

/** Other exchanges refuse these orders, and so bots expect an error. */
function refusalOf({ state, why, outcome, terms }: Found): ErrorName | undefined {
  if (state !== "canceled" || outcome?.filledSize !== 0) return undefined;
  if (why === "wouldTake") return "OrderImmediatelyFillable";
  if (why === "paused" || why === "lossLimit") return "PermissionDenied";
  if (why === "money") return "InsufficientFunds";
  return terms.mode === "fillOrKill" ? "OrderNotFillable" : undefined;
}
