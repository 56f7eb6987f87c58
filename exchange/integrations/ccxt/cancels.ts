/** Cancels orders and triggers, at once or by the chain's timer. CL44: a node may lag, so no read keeps a cancel from being
 *  sent. A read after the cancel includes its block. */

import { hasWarning } from "../../../client/exposure.ts";
import { ClientError, show } from "../../../client/modules/errors.ts";
import type { Receipt } from "../../../client/modules/interface.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import { isActiveVersion } from "../../../types/modules/version_numbers.ts";
import { cancelAfter, cancelAllOrders as cancelAllOperation } from "../../client/market_operations.ts";
import { URGENT } from "../../client/markets/cancel.ts";
import { cancelAllTriggersOf, cancelTriggerOf } from "../../modules/margin/client/planner.ts";
import { originOfOrderId } from "../../types/markets/history_routes.ts";
import { ALL_MARKETS, isCancellableId } from "../../types/markets/markets.ts";
import type { Found } from "../orders/lookup.ts";
import { isLive } from "../orders/order.ts";
import { isUndecided } from "../orders/outcome.ts";
import { type KnownOrder, type OrderName, withSubaccount } from "../orders/sent_orders.ts";
import { cancelOperationOf, type Operations } from "../orders/terms.ts";
import { accountsOfType } from "./account.ts";
import { type Connection, countOf } from "./connection.ts";
import { Refusal } from "./errors.ts";
import { type Params, type Structure, timeOf } from "./library.ts";
import { idsNamedBy, idTextOf, isGiven } from "./order_request.ts";
import { findNamed, listOpen, orderOf, STATUSES, triggerFilterIn } from "./order_status.ts";

/** The results of a cancel that had nothing to cancel. */
const NOTHING_OPEN = ["orderNotFound", "triggerNotFound", "subaccountNotFound", "noMarginAccount"];

export async function cancelOrder(connection: Connection, id: string, symbol?: string, params: Params = {}): Promise<Structure> {
  const find = () => findNamed(connection, { id, symbol, params });
  const seen = await find().catch(unlessUnknown);
  if (seen?.state === "open") return orderOf(connection, await cancelFound(connection, await requireOpen(connection, seen)));
  const terms = seen?.terms ?? (await guessNamed(connection, { id, symbol, params }));
  const height = terms && (await cancelUnlisted(connection, terms).catch((error) => rethrow(error, seen === undefined ? [] : [seen])));
  if (height === undefined) return orderOf(connection, await cancelFound(connection, await requireOpen(connection, await find())));
  // The side of a guessed order stays unknown if the node cannot tell it.
  return orderOf(connection, await afterCancel(connection, { terms: terms as KnownOrder, state: "open" }, height));
}

type Named = OrderName & Pick<KnownOrder, "market">;

/** The first of the orders that the arguments may name. Undefined if the id is malformed. */
async function guessNamed(connection: Connection, { id, symbol, params }: Parameters<typeof findNamed>[1]): Promise<Named | undefined> {
  const [name] = idsNamedBy(id, params);
  const market = await connection.filter(symbol);
  const account = await connection.account(market ?? "spot", params);
  const number = (market ?? connection.listing.markets[0])?.market ?? 1;
  return name && { ...name, account, market: number };
}

/** The block that has cancelled it. Undefined if the chain has refused the cancel, or can have no such order. */
async function cancelUnlisted(connection: Connection, { account, market, id, isTrigger }: Named): Promise<number | undefined> {
  if (!isCancellableId(id)) return undefined;
  const operation = (isTrigger ? cancelTriggerOf : cancelOperationOf)({ subaccount: account.number, market, id });
  try {
    return (await sendCancel(connection, [operation])).height;
  } catch (error) {
    if (error instanceof ClientError && (error.type === "executed" || error.reason === "moduleInactive")) return undefined;
    throw error;
  }
}

/** For a read before a cancel, which may fail or find nothing. */
function unlessUnknown(error: unknown): undefined {
  if (error instanceof ClientError ? error.type === "read" : error instanceof Refusal && error.kind === "OrderNotFound") return undefined;
  throw error;
}

/** CL23: while an order has no result, a cancel without one is CancelPending too. */
function rethrow(error: unknown, listed: readonly Found[]): never {
  const pending = listed.find(({ state }) => state === "pending");
  throw pending !== undefined && error instanceof ClientError && isUndecided(error) ? pendingRefusal(pending) : error;
}

const pendingRefusal = ({ terms }: Found): Refusal =>
  new Refusal("CancelPending", `order ${idTextOf(terms)} has no result yet, and may still arrive. Try again.`);

/** Cancels what `fetchOpenOrders` lists for the same arguments. */
export async function cancelAllOrders(connection: Connection, symbol?: string, params: Params = {}): Promise<Structure[]> {
  requireKnown("cancelAllOrders", params, ["trigger", "stop", "subaccount"]);
  const market = await connection.filter(symbol);
  const served = new Set<number>();
  async function cancelIn(account: SubaccountId): Promise<Found[]> {
    if (served.has(account.number)) return [];
    served.add(account.number);
    return await cancelAllOf(connection, account, { market, params });
  }
  const cancelInEach = async (accounts: readonly SubaccountId[] = []) => (await Promise.all(accounts.map(cancelIn))).flat();
  const usual = market === undefined ? (["spot", "swap"] as const) : [market];
  const early = await Promise.all([
    ...usual.map((each) => connection.account(each, params).then(cancelIn)),
    market === undefined ? connection.accounts(market, params).catch(unlessUnknown).then(cancelInEach) : [],
  ]);
  // X461: only a list that includes those cancels is complete.
  const all = [...early.flat(), ...(market === undefined ? await cancelInEach(await connection.accounts(market, params, {})) : [])];
  const pending = all.filter(({ state }) => state === "pending").map(({ terms }) => idTextOf(terms));
  if (pending.length > 0)
    throw new Refusal("CancelPending", `has cancelled the open orders, but ${pending.join(", ")} may still arrive. Cancel again.`);
  return Promise.all(all.map((found) => orderOf(connection, found)));
}

/** X18: sets the chain's timer for both subaccounts, or for that of `params.type`. A `timeout` of 0 clears it. */
export async function cancelAllOrdersAfter(connection: Connection, timeout: number, params: Params = {}): Promise<Structure> {
  const { exchange, markets, prove } = connection;
  requireKnown("cancelAllOrdersAfter", params, ["type", "subaccount"]);
  const afterMs = countOf(timeout, "timeout");
  if (afterMs === undefined) throw new Refusal("ArgumentsRequired", "needs a `timeout` in ms, or 0 to clear the timer.");
  if (!(await connection.rules()).timer) throw new Refusal("NotSupported", "has cancelAllOrdersAfter from revision 1 of the chain on.");
  const named = isGiven(params.type) ? await accountsOfType(connection, params.type, params) : await connection.accounts(undefined, params);
  const held = await Promise.all(named.map((account) => markets.subaccount(account)));
  const subaccounts = named.flatMap(({ number }, at) => (held[at] === undefined ? [] : number));
  if (subaccounts.length === 0) throw new Refusal("InsufficientFunds", "has no subaccount for the timer yet. Deposit first.");
  const timeMs = afterMs === 0 ? undefined : Math.max(...held.map((each) => each?.timeMs ?? 0)) + afterMs;
  await Promise.all(
    subaccounts.map((subaccount) => markets.send([cancelAfter({ subaccount, timeMs: timeMs ?? 0 })], { urgent: true, prove })),
  );
  return { ...timeOf(exchange, timeMs), info: { subaccounts } };
}

/** A filter that was ignored would cancel more than the bot means. */
function requireKnown(method: string, params: Params, known: readonly string[]): void {
  const unknown = Object.keys(params).find((key) => isGiven(params[key]) && !known.includes(key));
  if (unknown !== undefined)
    throw new Refusal("NotSupported", `has no parameter ${show(unknown)} for ${method}. It has ${known.join(", ")}.`);
}

async function cancelAllOf(connection: Connection, account: SubaccountId, wanted: Parameters<typeof listOpen>[2]): Promise<Found[]> {
  const { lookup } = connection;
  // X65: the order of a liquidation cannot be cancelled.
  const list = async () => (await listOpen(connection, account, wanted)).filter(({ terms }) => originOfOrderId(terms.id) !== "liquidation");
  const before = (await list().catch(unlessUnknown)) ?? [];
  let denial: ClientError | undefined;
  const height = await sendMassCancel(connection, account, wanted).catch((error) => {
    if (!(error instanceof ClientError) || error.reason !== "noRight") rethrow(error, before);
    denial = error;
    return undefined;
  });
  // An order may have been filled since it was listed, which the node says once it has indexed the block.
  if (height !== undefined && before.length > 0) await lookup.awaitIndex(account, height);
  const after = new Map((await list()).map((found) => [idTextOf(found.terms), found]));
  const resting = [...after.values()].filter(({ terms, state }) => !terms.isTrigger && state === "open");
  // CL42: a new tick has passed the symbol on, so the cancel has named the wrong market.
  const moved = resting.find(({ terms }) => terms.market > (wanted.market?.market ?? terms.market));
  if (moved !== undefined) return cancelAllOf(connection, account, { ...wanted, market: await connection.marketAt(moved.terms.market) });
  // X10: an agent for one market may not cancel in all, but it may cancel each of its triggers.
  if (denial !== undefined && resting.length > 0) throw denial;
  async function end(found: Found): Promise<Found | undefined> {
    if (!found.terms.isTrigger && found.state === "open") return afterCancel(connection, found, 0);
    // The lookup waits for the node's index only if it knows the trigger.
    if (found.state === "open") lookup.sent.remember(found.terms);
    const now = after.get(idTextOf(found.terms)) ?? (await lookup.find(found.terms));
    return now?.state === "open" ? cancelFound(connection, now).catch(unlessNothingOpen) : now;
  }
  // The mass cancel has ended the orders that the first list missed, but not such triggers.
  const listed = new Set(before.map(({ terms }) => idTextOf(terms)));
  const missed = [...after.values()].filter(({ terms, state }) => (terms.isTrigger || state === "pending") && !listed.has(idTextOf(terms)));
  return (await Promise.all([...before, ...missed].map(end))).flatMap((found) => found ?? []);
}

/** Of the orders, or of the triggers if only those are wanted. Returns its block, unless there was nothing to cancel. */
async function sendMassCancel(
  connection: Connection,
  account: SubaccountId,
  wanted: Parameters<typeof listOpen>[2],
): Promise<number | undefined> {
  const scope = { subaccount: account.number, market: wanted.market?.market ?? ALL_MARKETS };
  const marginVersion = triggerFilterIn(wanted.params) === true ? await connection.margin.version(URGENT) : undefined;
  if (marginVersion !== undefined && !isActiveVersion(marginVersion)) return undefined;
  const operation = marginVersion === undefined ? cancelAllOperation(scope) : cancelAllTriggersOf(scope, { marginVersion });
  return (await sendCancel(connection, [operation]).catch(unlessNothingOpen))?.height;
}

function unlessNothingOpen(error: unknown): undefined {
  if (error instanceof ClientError && NOTHING_OPEN.includes(error.reason)) return undefined;
  throw error;
}

async function cancelFound(connection: Connection, found: Found): Promise<Found> {
  try {
    const { height } = await sendCancel(connection, [cancelOperationOf(withSubaccount(found.terms))]);
    return await afterCancel(connection, found, height);
  } catch (error) {
    return cancelFound(connection, await requireOpen(connection, await findMovedTrigger(connection, found.terms, error)));
  }
}

/** CL23: the chain does not find a trigger that has just fired or moved to a new tick's market, although it may still trade. Returns
 *  it if it is open in that way, and otherwise throws `error`. */
export async function findMovedTrigger({ lookup }: Connection, terms: KnownOrder, error: unknown): Promise<Found> {
  if (!(error instanceof ClientError) || error.reason !== "triggerNotFound" || hasWarning(error.message)) throw error;
  // The lookup waits for the node's index only if it knows the trigger.
  lookup.sent.remember(terms);
  const now = await lookup.find(terms);
  if (now?.state === "open" && (now.terms.firedId !== terms.firedId || now.terms.market > terms.market)) return now;
  throw error;
}

/** The cancel is final, so a read that fails or lags changes only how much is known of the order's trades. */
async function afterCancel(connection: Connection, found: Found, height: number): Promise<Found> {
  const after = await connection.lookup.find(found.terms, height).catch(() => undefined);
  return after !== undefined && !isLive(after) ? after : { ...found, state: "canceled", why: "cancelled" };
}

export async function requireOpen(connection: Connection, found: Found): Promise<Found> {
  const id = idTextOf(found.terms);
  // CL23: OrderNotFound would say that the order is gone.
  if (found.state === "pending") throw pendingRefusal(found);
  if (found.state !== "open") throw new Refusal("OrderNotFound", `order ${id} is not open: it is ${STATUSES[found.state]}.`);
  // No operation can name a quote or a liquidation's order, nor before revision 1 that of a trigger.
  const origin = originOfOrderId(found.terms.firedId ?? found.terms.id);
  if (origin !== "order" && !(origin === "trigger" && (await connection.rules()).restingTriggers))
    throw new Refusal("OperationRejected", `cannot change order ${id} by its id, and it may still trade. Use \`cancelAllOrders\`.`);
  return found;
}

const sendCancel = ({ markets, prove }: Connection, operations: Operations): Promise<Receipt> =>
  markets.send(operations, { urgent: true, prove });
