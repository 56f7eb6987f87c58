/** Creates and edits orders and triggers. Nothing is deposited: a bot trades with what its subaccount holds. */

import { ClientError } from "../../../client/modules/errors.ts";
import { atTurnEnd } from "../../../client/submissions.ts";
import { InputError } from "../../../client/units.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import { formatPrice, formatSize, type MarketInfo, parsePrice, parseSize } from "../../client/catalog.ts";
import { previewOrder, priceBeyond } from "../../client/market_preview.ts";
import { provenPrice } from "../../client/markets/proven_marks.ts";
import { FOR_AMENDING } from "../../modules/margin/client/earlier_chains.ts";
import type { Placed, Terms } from "../../modules/margin/client/order_terms.ts";
import { PendingEntries } from "../../modules/margin/client/pending_entries.ts";
import { type Account, EMPTY_ACCOUNT, type Plan, planChange, planPlacement, sealingOf } from "../../modules/margin/client/planner.ts";
import { provenPlaced } from "../../modules/margin/client/proven_terms.ts";
import { termsFor, triggerOf } from "../../modules/margin/client/terms.ts";
import { hasTriggerOptions } from "../../modules/margin/versions.ts";
import { chainIdOf } from "../orders/ids.ts";
import type { Found } from "../orders/lookup.ts";
import { isLostByReversal, lotsAgainst, REVERSAL_ADVICE } from "../orders/reversals.ts";
import { groupsOf, isEntry } from "../orders/secrecy.ts";
import { type KnownOrder, type Sending, withSubaccount } from "../orders/sent_orders.ts";
import { findMovedTrigger, requireOpen } from "./cancels.ts";
import type { Connection } from "./connection.ts";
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
  TRIGGER_PREFIX,
  TRIGGER_PRICES,
} from "./order_request.ts";
import { findNamed, orderOf } from "./order_status.ts";
import { withProvenEnd } from "./proven_ends.ts";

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
  /** The order that is edited. */
  readonly old?: KnownOrder;
}

/** An order of which all terms are known. The version of margin is read only for a trigger. */
type Prepared = KnownOrder & Omit<Terms, "subaccount"> & { readonly marginVersion?: number };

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
  const { entries } = connection.lookup.sent;
  const request = readOrder({ type, side, amount, price, params });
  const place = async (): Promise<Found> =>
    request.trigger === undefined
      ? send(connection, placingOf(await prepareListed(connection, { symbol, params }, request)))
      : placeTrigger(connection, { symbol, params }, { ...request, trigger: request.trigger });
  const found = await (isEntry(request) ? entries.add(place()) : place());
  const refusal = refusalOf(found);
  const advice = HINTS[found.why ?? ""] ?? "";
  if (refusal !== undefined) throw new Refusal(refusal, `order ${idTextOf(found.terms)} ended without a trade (${found.why}).${advice}`);
  return orderOf(connection, found);
}

/** OM16: the reads for a trigger would show its market, so it waits before them. */
async function placeTrigger(
  connection: Connection,
  { symbol, params }: { readonly symbol: string; readonly params: Params },
  request: OrderRequest & { readonly trigger: NonNullable<OrderRequest["trigger"]> },
): Promise<Found> {
  const { sent } = connection.lookup;
  const earlier = endedWithTurn(sent.entries);
  const market = await connection.market(symbol);
  const placing = { market, account: await connection.account(market, params), request };
  const held = await ifValid(placing, async (): Promise<KnownOrder> => {
    const { size, price, triggerPrice } = roundedOf(connection, placing);
    const trigger = { kind: request.trigger.kind, price: parsePrice(market, triggerPrice) };
    const limit = price === undefined ? undefined : parsePrice(market, price);
    return { ...commonTermsOf(placing), size: parseSize(market, size), price: limit, trigger };
  });
  return sent.hold(held, async () => {
    await earlier;
    return send(connection, placingOf({ ...(await prepare(connection, placing)), id: held.id }));
  });
}

/** OM16: an entry may come after its trigger in one `Promise.all`. The caller must not be an entry, or it would wait for itself. */
async function endedWithTurn(entries: PendingEntries): Promise<void> {
  await new Promise<void>((resolve) => atTurnEnd(resolve));
  await entries.ended();
}

/** Sends none unless all are valid. Each succeeds or fails alone, and one that the chain refuses is returned as rejected (CL23). */
export async function createOrders(connection: Connection, orders: readonly ListedOrder[], params: Params = {}): Promise<Structure[]> {
  if (!Array.isArray(orders as unknown) || orders.length > ORDERS_MAX || orders.some((each) => typeof each !== "object" || each === null))
    throw new Refusal("BadRequest", `needs a list of at most ${ORDERS_MAX} orders, such as [{ symbol, type, side, amount, price }].`);
  const listed = orders.map((each) => ({ ...each, params: { ...params, ...each.params } }));
  const requests = listed.map(readOrder);
  const { entries } = connection.lookup.sent;
  const waitForEarlier = () => (!requests.some(isEntry) ? endedWithTurn(entries) : entries.isEmpty ? undefined : entries.ended());
  const earlier = requests.some(({ trigger }) => trigger !== undefined) ? waitForEarlier() : undefined;
  const preparing = Promise.all(listed.map((each, at) => prepareListed(connection, each, requests[at] as OrderRequest)));
  const placing = preparing.then(async (all) => {
    await refuseReversal(connection, all);
    return placeAll(connection, all, earlier);
  });
  const found = await (requests.some(isEntry) ? entries.add(placing) : placing);
  return Promise.all(found.map((each) => orderOf(connection, each)));
}

/** OM18. The read does not show the market (CL47). */
async function refuseReversal({ margin }: Connection, all: readonly Prepared[]): Promise<void> {
  const batch = all.map((each) => ({ ...each, subaccount: each.account.number }));
  const exits = batch.filter((each) => lotsAgainst(each, batch) > 0);
  const healths = await Promise.all(exits.map(({ account: { owner }, subaccount }) => margin.healthForOrder({ owner, subaccount })));
  if (exits.some((each, at) => isLostByReversal(each, batch, healths[at]?.positions)))
    throw new Refusal("InvalidOrder", `cannot place these orders together. ${REVERSAL_ADVICE}`);
}

/** OM16, OM17: the takers share ciphertexts, and a trigger travels with those of its market or waits for all. `earlier` resolves when the
 *  orders of earlier calls have ended, and is undefined if there are none. */
function placeAll(connection: Connection, all: readonly Prepared[], earlier: Promise<void> | undefined): Promise<Found[]> {
  const groups = groupsOf(earlier === undefined ? all : []);
  async function place(terms: Prepared, after?: Promise<unknown>): Promise<Found> {
    const group = terms.mode === "postOnly" ? undefined : groups.get(terms.market);
    const sendNow = () => send(connection, { ...placingOf(terms), ...(group && { group, sealed: undefined }) });
    try {
      return await (after === undefined ? sendNow() : connection.lookup.sent.hold(terms, () => after.then(sendNow)));
    } catch (error) {
      if (error instanceof ClientError) return { terms, state: "rejected", why: error.message };
      throw error;
    }
  }
  const own = new PendingEntries();
  const begun = all.map((terms) => {
    if (terms.trigger !== undefined && !groups.has(terms.market)) return undefined;
    return isEntry(terms) ? own.add(place(terms)) : place(terms);
  });
  const entriesEnded = Promise.all([earlier, own.ended()]);
  return Promise.all(all.map((terms, at) => begun[at] ?? place(terms, entriesEnded)));
}

async function prepareListed(
  connection: Connection,
  { symbol, params }: { readonly symbol: string; readonly params: Params },
  request: OrderRequest,
): Promise<Prepared> {
  const market = await (isEntry(request) ? connection.marketOfEntry(symbol) : connection.market(symbol));
  return prepare(connection, { market, account: await connection.account(market, params), request });
}

const placingOf = (order: Prepared) => sendingOf(order, planPlacement(withSubaccount(order), { marginVersion: order.marginVersion ?? 1 }));

/** OM4: a change in place takes nothing, so it is not sealed. */
const sendingOf = (order: Prepared, { operations, after, isInPlace }: Plan) => ({
  order: { ...order, ...after },
  operations,
  sealed: sealingOf(isInPlace ? [] : [after]),
  isSameId: false,
});

/** OM5: one transaction, which fails as a whole if the order has traded since it was read. */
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
  const { entries } = connection.lookup.sent;
  const editing = () => edit(connection, id, { symbol, type, side, amount, price, params });
  const isTrigger = String(id).startsWith(TRIGGER_PREFIX) || TRIGGER_PRICES.some((key) => isGiven(params[key]));
  if (!isTrigger) return entries.add(editing());
  // OM16: a new size may be that of an order on its way. Its reads would show the market, so it waits before them.
  if (isGiven(amount)) await endedWithTurn(entries);
  return editing();
}

async function edit(connection: Connection, id: string, given: ListedOrder & OrderArguments): Promise<Structure> {
  const { symbol, type, side, amount, price, params } = given;
  await connection.market(symbol);
  const { terms: named, outcome } = await requireOpen(connection, await findNamed(connection, { id, symbol, params }));
  // Once a stop-limit has fired, it is an order like any other.
  const reported = named.firedId === undefined ? named : { ...named, id: named.firedId, isTrigger: false, trigger: undefined };
  const { old, openSize } = await provenOld(connection, reported, outcome?.openSize ?? reported.size);
  // CL42: a trigger counts in the ticks of its own market, which around a new tick may not be the symbol's.
  const market = await connection.marketAt(old.market);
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
  const [order, account, { shrinking }] = await Promise.all([
    prepare(connection, { market, account: old.account, request, old }),
    market.isContract ? readAccount(connection, old) : EMPTY_ACCOUNT,
    connection.rules(),
  ]);
  const marginVersion = old.isTrigger ? await connection.margin.version(FOR_AMENDING) : (order.marginVersion ?? 1);
  const change = { old: placedOf(old, openSize), next: withSubaccount(order), keepsSize: !isGiven(amount) };
  const mustReplace = order.clientId !== undefined && chainIdOf(order.clientId, named) !== named.id;
  const hasProvenSize = connection.client.provesTerms && old.isTrigger && !old.persists && !old.followsPosition;
  const triggers = account.triggers.map((each) => (hasProvenSize && each.id === old.id ? { ...each, size: change.old.size } : each));
  const plan = planChange({ ...account, triggers }, change, { shrinking, marginVersion }, { newId: () => order.id, mustReplace });
  const sending = sendingOf(order, plan);
  const kept = { clientId: old.clientId ?? order.clientId, sentMs: old.sentMs, size: (outcome?.filledSize ?? 0) + order.size };
  const edited = { ...sending.order, ...(plan.isInPlace && kept) };
  try {
    const found = await send(connection, { ...sending, order: edited, isSameId: idTextOf(edited) === idTextOf(old) });
    return await orderOf(connection, plan.isInPlace && named.firedId !== undefined ? { ...found, terms: named } : found);
  } catch (error) {
    await findMovedTrigger(connection, named, error);
    throw new Refusal("InvalidOrder", `order ${idTextOf(named)} has fired or moved meanwhile, and is still open. Edit it again.`);
  }
}

/** CL60: an edit takes over all that the bot leaves out, so no such term may be a node's word. */
async function provenOld({ client, margin }: Connection, reported: KnownOrder, openSize: number | undefined) {
  if (!client.provesTerms) return { old: reported, openSize };
  const { size, ...terms } = await provenPlaced(margin, reported.account.owner, placedOf(reported, openSize));
  return { old: { ...reported, ...terms }, openSize: size };
}

/** An order whose price is unknown is never taken for unchanged. */
function placedOf(old: KnownOrder, size = 0): Placed {
  const { price = 0, mode = "limit", isReduceOnly = false } = old;
  return { ...withSubaccount(old), price, size, mode, isReduceOnly };
}

/** Another program may have placed the order as part of a bracket. The orders are read first, so that a fill in between counts as cover. */
async function readAccount({ lookup, markets }: Connection, { account, isTrigger }: KnownOrder): Promise<Account> {
  const { orders = [] } = (isTrigger && (await markets.subaccount(account))) || {};
  return { ...EMPTY_ACCOUNT, ...(await lookup.health(account)), orders };
}

/** X70: a node that leaves out the flag does not prove it unset, but a position's `buys` and `sells` count only the orders without it. A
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
  // That of a stop-market order is no choice of the bot's.
  const isKept = !hasMode && mode !== undefined && (trigger === undefined || old.type === "limit");
  const timeInForce = isKept ? TIME_IN_FORCE[mode] : undefined;
  if (trigger === undefined) return { reduceOnly, timeInForce };
  const triggerDirection = (trigger.kind === "stop") === (side === "buy") ? "ascending" : "descending";
  const triggerPrice = TRIGGER_PRICES.some((key) => isGiven(params[key])) ? undefined : formatPrice(market, trigger.price);
  return { reduceOnly, timeInForce, triggerDirection, triggerPrice, slippage: slippagePpm ? slippagePpm / 1_000_000 : undefined };
}

function prepare(connection: Connection, placing: Placing): Promise<Prepared> {
  const { trigger } = placing.request;
  return ifValid(placing, () => (trigger === undefined ? prepareOrder(connection, placing) : prepareTrigger(connection, placing, trigger)));
}

/** Throws Refusal if the market has no such order, or `readTerms` finds bad input. */
async function ifValid<Result>({ market, request }: Placing, readTerms: () => Promise<Result>): Promise<Result> {
  if (!market.isContract && (request.trigger !== undefined || request.isReduceOnly))
    throw new Refusal("NotSupported", "has trigger prices and `reduceOnly` only for perpetuals.");
  if (market.isContract && request.mode === "fillOrKill") throw new Refusal("InvalidOrder", "has no FOK for perpetuals. Use IOC.");
  if (request.followsPosition && (request.trigger === undefined || !request.isReduceOnly))
    throw new Refusal("InvalidOrder", "needs a reduce-only order with a trigger price for `followsPosition`.");
  try {
    return await readTerms();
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
    connection.markets.bestPrices(market.market),
    isReduceOnly ? requirePosition(connection, placing) : undefined,
  ]);
  const asked = { side, size, price, slippagePpm, book, proven: await provenPrice(connection.client, market, { price }) };
  const { ticks, lots } = previewOrder(termsFor(market, { reduceOnly: isReduceOnly }), asked);
  return { ...commonTermsOf(placing), price: ticks, size: lots };
}

/** The chain would answer "freeTooLow". */
async function requirePosition(connection: Connection, { market, account, request: { side } }: Placing): Promise<void> {
  const { size = 0 } = (await connection.lookup.health(account))?.positions.find((each) => each.market === market.market) ?? {};
  if (side === "buy" ? size >= 0 : size <= 0)
    throw new Refusal("InvalidOrder", `needs a ${side === "buy" ? "short" : "long"} position for a reduce-only order to ${side}.`);
}

async function prepareTrigger(connection: Connection, placing: Placing, { kind }: NonNullable<OrderRequest["trigger"]>): Promise<Prepared> {
  const { market, request, old } = placing;
  const { side, slippagePpm, isReduceOnly: reduceOnly } = request;
  const { size, price, triggerPrice } = roundedOf(connection, placing);
  const { stored } = await connection.margin.contract(market.market);
  const ticks = parsePrice(market, triggerPrice);
  if (stored.mark === 0) throw new Refusal("MarketClosed", `${market.symbol} has no mark yet.`);
  // The chain decides whether a trigger that has fired may keep its price.
  if (ticks !== old?.trigger?.price && ((kind === "stop") === (side === "sell") ? stored.mark <= ticks : stored.mark >= ticks))
    throw new Refusal("OrderImmediatelyFillable", `the mark, ${formatPrice(market, stored.mark)}, has already reached ${triggerPrice}.`);
  const limit = price ?? (slippagePpm === undefined ? undefined : formatPrice(market, priceBeyond(side, ticks, slippagePpm)));
  const fields = triggerOf(market, { kind, side, size, triggerPrice, limit, reduceOnly }, { position: 0, mark: undefined });
  const marginVersion = await connection.margin.version();
  if (request.followsPosition && !hasTriggerOptions(marginVersion))
    throw new Refusal("NotSupported", "has `followsPosition` from version 2 of margin on.");
  const mode = request.mode === "limit" && (await connection.rules()).restingTriggers ? "limit" : "immediateOrCancel";
  return {
    ...commonTermsOf(placing),
    mode,
    price: fields.limit,
    size: fields.size,
    trigger: { kind, price: ticks },
    persists: request.type === "market" || old?.persists === true,
    followsPosition: request.followsPosition,
    marginVersion,
  };
}

/** CL23: throws only if the order can never take effect. */
async function send(connection: Connection, sending: Omit<Sending, "prove" | "provesFailure">): Promise<Found> {
  const { client, lookup, prove } = connection;
  const provesFailure = client.provesTerms && prove !== false;
  const terms = { ...sending.order, isEndUnproven: provesFailure && !sending.order.isTrigger };
  const state = await lookup.sent.send(await connection.contextOf(terms.market), { ...sending, order: terms, prove, provesFailure });
  const accepted = lookup.sent.known(terms) ?? terms;
  const found = state === "open" ? await lookup.find(terms).catch(() => undefined) : undefined;
  // An unknown market would make the caller throw.
  if (found?.terms.market !== terms.market) return { terms, state };
  return provesFailure ? withProvenEnd(lookup, accepted, found) : found;
}

/** Other exchanges refuse these orders, and so bots expect an error. */
function refusalOf({ state, why, outcome, terms }: Found): ErrorName | undefined {
  if (state !== "canceled" || outcome?.filledSize !== 0) return undefined;
  if (why === "wouldTake") return "OrderImmediatelyFillable";
  if (why === "paused" || why === "lossLimit") return "PermissionDenied";
  if (why === "money") return "InsufficientFunds";
  return terms.mode === "fillOrKill" ? "OrderNotFillable" : undefined;
}
