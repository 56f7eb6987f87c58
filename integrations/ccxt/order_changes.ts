/** Creates, edits and cancels orders and triggers. Nothing is deposited: a bot trades with what its subaccount holds. */

import { formatPrice, formatSize, type MarketInfo, parsePrice } from "../../client/catalog.ts";
import { cancelAllOrders as cancelAllOperation, cancelOrder as cancelOperation, placeOrder } from "../../client/market_operations.ts";
import { previewOrder, priceBeyond } from "../../client/market_preview.ts";
import { ClientError, show } from "../../client/modules/errors.ts";
import type { Receipt } from "../../client/modules/interface.ts";
import { InputError } from "../../client/units.ts";
import { termsFor, triggerOf } from "../../modules/margin/client/terms.ts";
import { ALL_MARKETS, ORDER_ID_MAX, SENT_ORDER_ID_FIRST, type SubaccountId } from "../../types/markets/markets.ts";
import { type Connection, typeOf } from "./connection.ts";
import { isUndecided, Refusal } from "./errors.ts";
import type { ErrorName, Params, Structure } from "./library.ts";
import type { Terms } from "./order_memory.ts";
import {
  chainIdOf,
  type Decimal,
  idTextOf,
  isGiven,
  type OrderRequest,
  readOrder,
  TIME_IN_FORCE,
  TRIGGER_PRICES,
} from "./order_request.ts";
import { awaitIndex, FIRED_ID_FIRST, type Found, find, findNamed, listOpen, orderOf } from "./order_status.ts";

const CANCEL_ALL_PARAMS = ["trigger", "stop", "subaccount"];
const HINTS: Readonly<Record<string, string>> = {
  paused: " The guards have paused the subaccount. Its owner can end that with `sealstone guard resume`.",
  lossLimit: " Its fill would have passed the subaccount's loss limit. See `sealstone guard`.",
};

type Operations = Parameters<Connection["markets"]["send"]>[0];

interface Placing {
  readonly market: MarketInfo;
  readonly account: SubaccountId;
  readonly request: OrderRequest;
}

interface Prepared {
  readonly terms: Terms;
  readonly operations: Operations;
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
  const request = readOrder({ type, side, amount, price, params });
  const market = await connection.market(symbol);
  const account = await connection.account(typeOf(market), params);
  const found = await send(connection, await prepare(connection, { market, account, request }));
  const refusal = refusalOf(found);
  const advice = HINTS[found.why ?? ""] ?? "";
  if (refusal !== undefined) throw new Refusal(refusal, `order ${idTextOf(found.terms)} ended without a trade (${found.why}).${advice}`);
  return orderOf(connection, found);
}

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
  const { terms, operations } = await prepare(connection, { market, account: old.account, request });
  const prepared = { terms, operations: [cancelOf(connection, old, openSize), ...operations] };
  return orderOf(connection, await send(connection, prepared, { isSameId: idTextOf(terms) === idTextOf(old) }));
}

/** X70: the chain does not report the flag, but a position's `buys` and `sells` count only the orders without it. A guess could open a
 *  position. The orders are read twice, since they may change between the reads. */
async function inferReduceOnly(connection: Connection, old: Terms): Promise<boolean> {
  const { account, market, side, id } = old;
  const readOrders = async () =>
    (await connection.markets.subaccount(account))?.orders.filter((each) => each.market === market && each.side === side) ?? [];
  const [before, health, after] = [await readOrders(), await connection.health(account), await readOrders()];
  const plainSize = health?.positions.find((each) => each.market === market)?.[side === "buy" ? "buys" : "sells"] ?? 0;
  if (plainSize < (after.find((each) => each.id === id)?.size ?? 0)) return true;
  if ([before, after].every((orders) => orders.reduce((sum, { size }) => sum + size, 0) === plainSize)) return false;
  throw new Refusal("ArgumentsRequired", `cannot tell whether order ${id} is reduce-only. Pass \`reduceOnly\` as true or false.`);
}

/** What an edit leaves as it was, unless `params` says otherwise. */
function keptParamsOf(market: MarketInfo, old: Terms, { type, params }: { readonly type: string; readonly params: Params }): Params {
  const { trigger, side, mode, slippagePpm, isReduceOnly: reduceOnly } = old;
  const hasMode = isGiven(params.timeInForce) || isGiven(params.postOnly) || String(type).toLowerCase() !== "limit";
  if (trigger === undefined) return { reduceOnly, timeInForce: hasMode || mode === undefined ? undefined : TIME_IN_FORCE[mode] };
  const triggerDirection = (trigger.kind === "stop") === (side === "buy") ? "ascending" : "descending";
  const triggerPrice = TRIGGER_PRICES.some((key) => isGiven(params[key])) ? undefined : formatPrice(market, trigger.price);
  return { reduceOnly, triggerDirection, triggerPrice, slippage: slippagePpm ? slippagePpm / 1_000_000 : undefined };
}

export async function cancelOrder(connection: Connection, id: string, symbol?: string, params: Params = {}): Promise<Structure> {
  const found = requireOpen(await findNamed(connection, { id, symbol, params }));
  const { height } = await sendCancel(connection, found.terms, [cancelOf(connection, found.terms)]);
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
  const isForced = ({ id }: Terms): boolean => id >= SENT_ORDER_ID_FIRST && id < FIRED_ID_FIRST;
  const listed = (await listOpen(connection, account, wanted)).filter(({ terms }) => !isForced(terms));
  const first = listed.find(({ terms, state }) => !terms.isTrigger && state === "open");
  const all = cancelAllOperation({ subaccount: account.number, market: wanted.market?.market ?? ALL_MARKETS });
  // An order may have been filled since it was listed, which the node says once it has indexed the block.
  if (first !== undefined) await awaitIndex(connection, account, (await sendCancel(connection, first.terms, [all])).height);
  const ended = listed.map(async (found): Promise<Found[]> => {
    if (found.state === "pending") return [found];
    try {
      if (found.terms.isTrigger) await sendCancel(connection, found.terms, [cancelOf(connection, found.terms)]);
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
  const after = await find(connection, found.terms, height).catch(() => undefined);
  return after !== undefined && after.state !== "open" ? after : { ...found, state: "canceled", why: "cancelled" };
}

function requireOpen(found: Found): Found {
  const id = idTextOf(found.terms);
  // CL23: OrderNotFound would say that the order is gone.
  if (found.state === "pending") throw new Refusal("CancelPending", `order ${id} has no result yet, and may still arrive. Try again.`);
  if (found.state !== "open") throw new Refusal("OrderNotFound", `order ${id} is not open: it is ${found.state}.`);
  // Quotes and the orders that the chain sends have ids that no operation can name.
  if (found.why === "fired" || found.terms.id >= ORDER_ID_MAX)
    throw new Refusal("OperationRejected", `cannot change order ${id} by its id, and it may still trade. Use \`cancelAllOrders\`.`);
  return found;
}

function cancelOf({ margin }: Connection, { account, market, id, isTrigger }: Terms, openSize?: number): Operations[number] {
  const name = { subaccount: account.number, market, id };
  return isTrigger ? margin.module.operations.cancelTrigger(name) : cancelOperation({ ...name, openSize });
}

async function sendCancel(connection: Connection, terms: Terms, operations: Operations): Promise<Receipt> {
  const context = await contextOf(connection, terms);
  return context.send(operations, { urgent: true, prove: connection.prove });
}

/** Each explains the result codes in its own terms. */
async function contextOf(connection: Connection, { market }: Terms) {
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
  return { ...name, market: market.market, side, type, mode, isReduceOnly, slippagePpm, clientOrderId, sentMs: Date.now() };
}

async function prepareOrder(connection: Connection, placing: Placing): Promise<Prepared> {
  const { market, account, request } = placing;
  const { side, mode, isReduceOnly, slippagePpm } = request;
  const { size, price } = roundedOf(connection, placing);
  const [book] = await Promise.all([
    connection.client.read((rpc) => rpc.book({ market: market.market, depth: 1 })),
    isReduceOnly ? requirePosition(connection, placing) : undefined,
  ]);
  const { ticks, lots } = previewOrder(termsFor(market, { reduceOnly: isReduceOnly }), { side, size, price, slippagePpm, book });
  const terms = { ...commonTermsOf(placing), price: ticks, size: lots };
  const order = { subaccount: account.number, market: market.market, id: terms.id, side, mode, price: ticks, size: lots };
  return { terms, operations: [placeOrder(isReduceOnly ? { ...order, isReduceOnly } : order)] };
}

/** The chain would answer "freeTooLow". */
async function requirePosition(connection: Connection, { market, account, request: { side } }: Placing): Promise<void> {
  const { size = 0 } = (await connection.health(account))?.positions.find((each) => each.market === market.market) ?? {};
  if (side === "buy" ? size >= 0 : size <= 0)
    throw new Refusal("InvalidOrder", `needs a ${side === "buy" ? "short" : "long"} position for a reduce-only order to ${side}.`);
}

async function prepareTrigger(connection: Connection, placing: Placing, { kind }: NonNullable<OrderRequest["trigger"]>): Promise<Prepared> {
  const { market, account, request } = placing;
  const { side, slippagePpm, isReduceOnly: reduceOnly } = request;
  const { size, price, triggerPrice } = roundedOf(connection, placing);
  const { stored } = await connection.margin.contract(market.market);
  const ticks = parsePrice(market, triggerPrice);
  if (stored.mark === 0) throw new Refusal("MarketClosed", `${market.symbol} has no mark yet.`);
  if ((kind === "stop") === (side === "sell") ? stored.mark <= ticks : stored.mark >= ticks)
    throw new Refusal("OrderImmediatelyFillable", `the mark, ${formatPrice(market, stored.mark)}, has already reached ${triggerPrice}.`);
  const limit = price ?? (slippagePpm === undefined ? undefined : formatPrice(market, priceBeyond(side, ticks, slippagePpm)));
  const fields = triggerOf(market, { kind, side, size, triggerPrice, limit, reduceOnly }, { position: 0, mark: stored.mark });
  const terms = { ...commonTermsOf(placing), price: fields.limit, size: fields.size, trigger: { kind, price: ticks } };
  return { terms, operations: [connection.margin.module.operations.placeTrigger({ ...fields, id: terms.id, subaccount: account.number })] };
}

/** CL23: throws only if the order can never take effect. */
async function send(connection: Connection, { terms, operations }: Prepared, { isSameId } = { isSameId: false }): Promise<Found> {
  const { memory, prove } = connection;
  const context = await contextOf(connection, terms);
  const release = memory.reserve(terms);
  try {
    const sealed = terms.mode === "postOnly" || terms.isTrigger ? false : undefined;
    memory.remember({ ...terms, height: (await context.send(operations, { sealed, prove })).height });
  } catch (error) {
    if (!(error instanceof ClientError) || !isUndecided(error)) throw error;
    memory.addPending({ terms, retry: (options) => error.retry(options), isSameId });
    return { terms, state: "pending" };
  } finally {
    release();
  }
  return (await find(connection, terms).catch(() => undefined)) ?? { terms, state: "open" };
}

/** Other exchanges refuse these orders, and so bots expect an error. */
function refusalOf({ state, why, outcome, terms }: Found): ErrorName | undefined {
  if (state !== "canceled" || outcome?.filledSize !== 0) return undefined;
  if (why === "wouldTake") return "OrderImmediatelyFillable";
  if (why === "paused" || why === "lossLimit") return "PermissionDenied";
  if (why === "money") return "InsufficientFunds";
  return terms.mode === "fillOrKill" ? "OrderNotFillable" : undefined;
}
