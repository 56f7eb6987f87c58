/** Finds what became of orders and triggers, and shows it as CCXT's order structure. */

import { formatGrains, formatPrice, formatSize, type MarketInfo } from "../../client/catalog.ts";
import type { Fill, OrderStatus, SubaccountAnswer } from "../../client/market_answers.ts";
import { orUndefined } from "../../client/markets/context.ts";
import { orThrow, show } from "../../client/modules/errors.ts";
import type { Failure } from "../../client/modules/failures.ts";
import { flagOf } from "../../modules/margin/client/context.ts";
import type { Output } from "../../modules/margin/client/views.ts";
import { SENT_ORDER_ID_FIRST, type SubaccountId } from "../../types/markets/markets.ts";
import { TRADES_PAGE_MAX } from "../../types/markets/routes.ts";
import { PAGE_COUNT_MAX } from "../../types/rpc/module_routes.ts";
import type { Connection } from "./connection.ts";
import { Refusal } from "./errors.ts";
import { type Params, type Structure, timeOf } from "./library.ts";
import type { OrderName, Terms } from "./order_memory.ts";
import { clientOrderIdIn, idsNamedBy, idTextOf, TIME_IN_FORCE } from "./order_request.ts";
import { pageOfStructures } from "./pages.ts";

export interface Found {
  readonly terms: Terms;
  /** pending: its transaction has no result yet. */
  readonly state: "pending" | "open" | "closed" | "canceled" | "rejected";
  readonly why?: string | undefined;
  /** Undefined if the node has no events of it. */
  readonly outcome?: Pick<OrderStatus, "filledSize" | "openSize" | "averagePrice" | "fees" | "placedMs" | "timeMs"> | undefined;
}

/** X70: the order of a trigger that has fired has this id plus the trigger's sequence number. */
export const FIRED_ID_FIRST = SENT_ORDER_ID_FIRST + 2 ** 32;

const STATES = { open: "open", filled: "closed", gone: "canceled" } as const;
const INDEX_POLLING = { countMax: 40, pauseMs: 50 };
const SETTLE_MS = 2_000;
const EVENT_PAGES_MAX = 20;
const FILL_PAGES_MAX = 100;

const settleMsOf = ({ exchange }: Connection): number => Math.ceil(Math.min(exchange.timeout, SETTLE_MS));

export async function fetchOrder(connection: Connection, id: string, symbol?: string, params: Params = {}): Promise<Structure> {
  return orderOf(connection, await findNamed(connection, { id, symbol, params }));
}

export async function fetchOpenOrders(connection: Connection, symbol?: string, since?: number, limit?: number, params: Params = {}) {
  const market = await connection.filter(symbol);
  const lists = await Promise.all(
    (await connection.accounts(market, params)).map((each) => listOpen(connection, each, { market, params })),
  );
  const orders = await Promise.all(lists.flat().map((found) => orderOf(connection, found)));
  return pageOfStructures(orders, since, limit);
}

/** Throws OrderNotFound. */
export async function findNamed(
  connection: Connection,
  { id, symbol, params }: { readonly id: string; readonly symbol: string | undefined; readonly params: Params },
): Promise<Found> {
  const ids = idsNamedBy(id, params);
  const market = await connection.filter(symbol);
  const names = (await connection.accounts(market, params)).flatMap((account) => ids.map((each) => ({ ...each, account })));
  const all = await Promise.all(names.map((name) => find(connection, name)));
  const fitting = all.filter((each) => each !== undefined && each.terms.market === (market?.market ?? each.terms.market));
  const found = fitting.find((each) => each?.state === "open" || each?.state === "pending") ?? fitting[0];
  if (found === undefined) throw new Refusal("OrderNotFound", `knows no order ${show(id || params.clientOrderId)}.`);
  return id ? found : { ...found, terms: { ...found.terms, clientOrderId: clientOrderIdIn(params) } };
}

/** Undefined if neither this instance nor the node knows it. `minHeight` is a block that has changed it. */
export async function find(connection: Connection, name: OrderName, minHeight = 0): Promise<Found | undefined> {
  const { memory } = connection;
  const [pending] = await memory.settle(
    name.account,
    ({ id, isTrigger }) => id === name.id && isTrigger === name.isTrigger,
    settleMsOf(connection),
  );
  if (pending !== undefined) return { terms: pending, state: "pending" };
  const known = memory.known(name);
  if (known?.rejection !== undefined) return { terms: known, state: "rejected", why: known.rejection };
  return name.isTrigger ? findTrigger(connection, name) : findOrder(connection, name, Math.max(minHeight, known?.height ?? 0));
}

async function findOrder(connection: Connection, name: OrderName, minHeight: number): Promise<Found | undefined> {
  const outcome = await outcomeOf(connection, name, minHeight);
  const known = connection.memory.known(name);
  if (outcome !== undefined && (outcome.status !== "open" || known !== undefined))
    return foundOf(known?.market === outcome.market ? known : { ...name, market: outcome.market, side: outcome.side }, outcome);
  const resting = (await connection.markets.subaccount(name.account))?.orders.find(({ id }) => id === name.id);
  if (resting !== undefined) return { terms: termsOfResting(connection, name.account, resting), state: "open", outcome };
  if (outcome !== undefined) return foundOf({ ...name, market: outcome.market, side: outcome.side }, outcome);
  if (known === undefined) return undefined;
  throw notIndexed(name);
}

const foundOf = (terms: Terms, outcome: OrderStatus): Found => ({ terms, state: STATES[outcome.status], why: outcome.why, outcome });

/** The node indexes events a moment after their block. Undefined if `read` finds nothing within two seconds. */
async function poll<Value>(read: () => Promise<Value | undefined>): Promise<Value | undefined> {
  for (let count = 1; ; count++) {
    const value = await read();
    if (value !== undefined || count === INDEX_POLLING.countMax) return value;
    await new Promise((resolve) => setTimeout(resolve, INDEX_POLLING.pauseMs));
  }
}

/** Undefined if the node has no event of the order from `minHeight` on. */
function outcomeOf({ client }: Connection, { account, id }: Omit<OrderName, "isTrigger">, minHeight: number) {
  const read = () => client.read(async (rpc) => orUndefined(await rpc.order({ ...account, id })));
  return minHeight === 0 ? read() : poll(() => read().then((outcome) => ((outcome?.height ?? 0) >= minHeight ? outcome : undefined)));
}

/** False if the node has not indexed this block in time, or does not say. */
export async function awaitIndex({ client }: Connection, { owner }: SubaccountId, height: number): Promise<boolean> {
  const read = () => client.read((rpc) => rpc.fills({ account: owner, count: 1 }));
  return (await poll(async () => (await read()).toHeight >= height || undefined).catch(() => false)) === true;
}

async function findTrigger(connection: Connection, name: OrderName): Promise<Found | undefined> {
  const { account, id } = name;
  const health = await connection.health(account);
  const waiting = health?.triggers.find((each) => each.id === id);
  if (waiting !== undefined) return { terms: termsOfTrigger(connection, account, waiting), state: "open" };
  const known = connection.memory.known(name);
  if (health === undefined && known === undefined) return undefined;
  const { events } = connection.margin.module;
  const readPlaced = () => findEvent(events.triggerPlaced, account, (fields) => fields.id === id);
  if (known === undefined && (await readPlaced()) === undefined) return undefined;
  const history = await poll(async () => {
    const placed = await readPlaced();
    if (placed === undefined || placed.height < (known?.height ?? 0)) return undefined;
    const ended = await findEvent(events.triggerEnded, account, ({ sequence }) => sequence === placed.fields.sequence);
    return ended && { placed, ended };
  });
  if (history === undefined) throw notIndexed(name);
  const { placed, ended } = history;
  const terms = { ...termsOfTrigger(connection, account, placed.fields), sentMs: placed.timeMs };
  if (ended.fields.why !== "fired") return { terms, state: "canceled", why: ended.fields.why };
  return findFired(connection, terms, { id: FIRED_ID_FIRST + ended.fields.sequence, height: ended.height });
}

/** The node does not index the order of a trigger, so its result is added up from the account's trades. */
async function findFired(connection: Connection, terms: Terms, fired: Readonly<Record<"id" | "height", number>>): Promise<Found> {
  const { account, side, size = 0 } = terms;
  const held = await connection.markets.subaccount(account);
  // X71: it waits for an auction.
  if (held?.orders.some(({ id }) => id === fired.id)) return { terms, state: "open", why: "fired" };
  const position = await positionOf(connection, terms);
  if (!(await awaitIndex(connection, account, Math.max(fired.height, held?.height ?? 0, position.height)))) throw notIndexed(terms);
  const { fills, isComplete } = await readFills(connection, account, (page) => (page.at(-1)?.height ?? 0) < fired.height);
  if (!isComplete) throw new Refusal("ExchangeError", `${idTextOf(terms)} has fired, more than ${fills.length} trades ago.`);
  const own = fills.map((fill) => ({ ...fill, ...(side === "buy" ? fill.buyer : fill.seller) })).filter(({ id }) => id === fired.id);
  const sumOf = (pick: (fill: (typeof own)[number]) => number): number => own.reduce((sum, fill) => sum + pick(fill), 0);
  const [filledSize, openSize] = [sumOf((fill) => fill.size), own[0]?.left ?? size];
  const averagePrice = filledSize === 0 ? undefined : sumOf((fill) => fill.size * fill.price) / filledSize;
  const outcome = { filledSize, openSize, averagePrice, fees: sumOf(({ fee }) => fee), placedMs: undefined, timeMs: own[0]?.timeMs };
  if (openSize === 0) return { terms, state: "closed", outcome };
  // X70: the chain cuts a reduce-only order when it accepts it, but the order of a trigger only as it trades.
  const [last] = own;
  if (terms.isReduceOnly && last !== undefined && (await lotsAfter(connection, account, { last, fills, position })) === 0)
    return { terms, state: "closed", outcome: { ...outcome, openSize: 0 } };
  return { terms, state: "canceled", why: "unfilled", outcome };
}

/** In lots, negative if short. */
async function positionOf({ margin }: Connection, { account, market }: Terms): Promise<Record<"lots" | "height", number>> {
  const answer = await margin.module.health({ owner: account.owner, subaccount: account.number });
  const { value, height } = orThrow(answer, { what: "The margin account could not be read" });
  return { lots: value?.positions.find((each) => each.market === market)?.size ?? 0, height };
}

/** The position right after the trade `last`: the present one, less all later trades, takeovers and deleveraging. */
async function lotsAfter(
  { margin }: Connection,
  account: SubaccountId,
  { last, fills, position }: { readonly last: Fill; readonly fills: readonly Fill[]; readonly position: Record<"lots" | "height", number> },
): Promise<number> {
  let { lots } = position;
  const isOwn = ({ owner, subaccount }: Fill["buyer"]): number => Number(owner === account.owner && subaccount === account.number);
  for (const { height, index, market, size, buyer, seller } of fills) {
    const isLater = height > last.height || (height === last.height && index > last.index);
    if (isLater && height <= position.height && market === last.market) lots -= size * (isOwn(buyer) - isOwn(seller));
  }
  const undo = ({ market, side, size }: Pick<Terms, "market" | "side"> & { readonly size: number }, height: number): boolean => {
    if (height > last.height && height <= position.height && market === last.market) lots -= side === "buy" ? size : -size;
    return height <= last.height;
  };
  await findEvent(margin.module.events.positionClosed, account, undo);
  await findEvent(margin.module.events.positionTaken, account, undo);
  return lots;
}

/** CL23: OrderNotFound would say that the order never was. */
const notIndexed = (name: OrderName): Refusal =>
  new Refusal("ExchangeNotAvailable", `order ${idTextOf(name)} has ended, but the node does not say how. Try again.`);

/** The owner's trades, the newest first, until `isEnough` accepts a page. It is incomplete if that takes over 10,000. */
export async function readFills(
  { client }: Connection,
  { owner }: SubaccountId,
  isEnough: (page: readonly Fill[]) => boolean | Promise<boolean>,
) {
  const fills: Fill[] = [];
  let before: string | undefined;
  for (let count = 0; count < FILL_PAGES_MAX; count++) {
    const page = await client.read((rpc) => rpc.fills({ account: owner, before, count: TRADES_PAGE_MAX }));
    fills.push(...page.fills);
    if ((await isEnough(page.fills)) || page.next === undefined) return { fills, isComplete: true };
    before = page.next;
  }
  return { fills, isComplete: false };
}

type EventsOf<Event> = (filter: {
  readonly where: { readonly owner: string };
  readonly before: string | undefined;
  readonly count: number;
}) => Promise<Failure | { readonly ok: true; readonly value: { readonly events: readonly Event[]; readonly next: string | undefined } }>;

/** The newest of the subaccount's events that fits, among the owner's latest 2,000. */
export async function findEvent<Event extends { readonly height: number; readonly fields: { readonly subaccount: number } }>(
  read: EventsOf<Event>,
  { owner, number }: SubaccountId,
  fits: (fields: Event["fields"], height: number) => boolean,
): Promise<Event | undefined> {
  let before: string | undefined;
  for (let page = 0; page < EVENT_PAGES_MAX; page++) {
    const answer = await read({ where: { owner }, before, count: PAGE_COUNT_MAX });
    const { events, next } = orThrow(answer, { what: "The triggers could not be read" }).value;
    const found = events.find(({ fields, height }) => fields.subaccount === number && fits(fields, height));
    if (found !== undefined || next === undefined) return found;
    before = next;
  }
  return undefined;
}

/** Orders, triggers, and what is pending. `params.trigger` chooses only triggers, or with false none. */
export async function listOpen(
  connection: Connection,
  account: SubaccountId,
  { market: only, params }: { readonly market: MarketInfo | undefined; readonly params: Params },
): Promise<readonly Found[]> {
  const wantsTriggers = flagOf((params.trigger ?? params.stop ?? undefined) as boolean | undefined, "trigger");
  const isWanted = ({ market, isTrigger }: Pick<Terms, "market" | "isTrigger">): boolean =>
    market === (only?.market ?? market) && isTrigger === (wantsTriggers ?? isTrigger);
  const pending = await connection.memory.settle(account, isWanted, settleMsOf(connection));
  const [held, health] = await Promise.all([
    connection.markets.subaccount(account),
    only === undefined || only.isContract ? connection.health(account) : undefined,
  ]);
  const resting = [];
  for (const order of held?.orders ?? [])
    if (isWanted({ market: order.market, isTrigger: false }) && (await connection.isOffered(order.market))) resting.push(order);
  const triggers = (health?.triggers ?? []).filter(({ market }) => isWanted({ market, isTrigger: true }));
  const open = [
    ...(await Promise.all(resting.map((order) => foundOfResting(connection, account, order)))),
    ...triggers.map((trigger): Found => ({ terms: termsOfTrigger(connection, account, trigger), state: "open" })),
  ];
  const listed = new Set(open.map(({ terms }) => idTextOf(terms)));
  return [...open, ...pending.flatMap((terms): Found[] => (listed.has(idTextOf(terms)) ? [] : [{ terms, state: "pending" }]))];
}

async function foundOfResting(connection: Connection, account: SubaccountId, order: SubaccountAnswer["orders"][number]): Promise<Found> {
  const terms = termsOfResting(connection, account, order);
  const isUntouched = terms.height !== undefined && terms.size === order.size;
  const outcome = isUntouched ? undefined : await outcomeOf(connection, terms, 0);
  if (outcome?.status === "open" && outcome.openSize === order.size) return { terms, state: "open", outcome };
  // The index is a moment behind or ahead of the book.
  const size = outcome?.status === "open" ? outcome.filledSize + outcome.openSize : (terms.size ?? order.size);
  const sizes = { filledSize: Math.max(0, size - order.size), openSize: order.size };
  const times = { placedMs: order.placedMs, timeMs: undefined };
  return { terms, state: "open", outcome: { ...sizes, ...times, averagePrice: outcome?.averagePrice, fees: outcome?.fees ?? 0 } };
}

/** It is remembered, so that its price is still known when it has ended. */
function termsOfResting({ memory }: Connection, account: SubaccountId, order: SubaccountAnswer["orders"][number]): Terms {
  const { id, market, side, price } = order;
  const name = { account, isTrigger: false, id };
  const known = memory.known(name);
  const isSame = known?.market === market && known.side === side && known.rejection === undefined;
  const terms: Terms = { type: "limit", sentMs: order.placedMs, ...(isSame ? known : {}), ...name, market, side, price };
  memory.remember(terms);
  return terms;
}

function termsOfTrigger({ memory }: Connection, account: SubaccountId, stored: Output<"health">["triggers"][number]): Terms {
  const { id, market, side, kind, triggerPrice, limit: price, size, isReduceOnly } = stored;
  const name = { account, isTrigger: true, id };
  const trigger = { kind, price: triggerPrice };
  return { type: "limit", ...memory.known(name), ...name, market, side, price, size, isReduceOnly, mode: "immediateOrCancel", trigger };
}

export async function orderOf(connection: Connection, { terms, state, why, outcome }: Found): Promise<Structure> {
  const { exchange } = connection;
  const market = await connection.marketAt(terms.market);
  const price = (ticks: number | undefined) => (ticks === undefined ? undefined : formatPrice(market, ticks));
  const size = (lots: number | undefined) => (lots === undefined ? undefined : formatSize(market, lots));
  const { trigger, mode, type } = terms;
  const { filledSize = 0, averagePrice } = outcome ?? {};
  const isFillUnknown = outcome === undefined && (state === "pending" || (state === "open" && !terms.isTrigger));
  const value = averagePrice === undefined ? 0n : BigInt(Math.round(averagePrice * filledSize)) * BigInt(market.tickValue);
  const triggerPrice = exchange.parseNumber(price(trigger?.price));
  return exchange.safeOrder({
    id: idTextOf(terms),
    clientOrderId: terms.clientOrderId,
    symbol: connection.symbolOf(market),
    ...timeOf(exchange, (terms.isTrigger ? undefined : outcome?.placedMs) ?? terms.sentMs),
    lastTradeTimestamp: state === "closed" ? outcome?.timeMs : undefined,
    lastUpdateTimestamp: outcome?.timeMs,
    type,
    side: terms.side,
    timeInForce: mode && TIME_IN_FORCE[mode],
    reduceOnly: terms.isReduceOnly,
    // The limit of a market order is only its slippage.
    price: price(type === "market" ? averagePrice : (terms.price ?? averagePrice)),
    triggerPrice,
    stopPrice: triggerPrice,
    [trigger?.kind === "takeProfit" ? "takeProfitPrice" : "stopLossPrice"]: terms.isReduceOnly ? triggerPrice : undefined,
    amount: size(outcome === undefined ? terms.size : filledSize + outcome.openSize),
    filled: isFillUnknown ? undefined : size(filledSize),
    average: price(averagePrice),
    cost: isFillUnknown ? undefined : formatGrains(market.quote, value),
    fee: outcome && { currency: market.quote.symbol, cost: exchange.parseNumber(formatGrains(market.quote, outcome.fees)) },
    status: state === "pending" ? "open" : state,
    info: { isPending: state === "pending", why, subaccount: terms.account.number },
  });
}
