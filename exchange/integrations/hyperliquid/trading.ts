/** The actions that place, change and cancel orders. Each gives one status for each entry, after the block's matching (HG8). */

import { ClientError } from "../../../client/modules/errors.ts";
import { hasTriggerOptions } from "../../modules/margin/versions.ts";
import { HISTORY_GAP, isLive, type Order, type Refusal, termsOf } from "../orders/order.ts";
import type { Submitted } from "../orders/orders.ts";
import { isLostByReversal, REVERSAL_ADVICE } from "../orders/reversals.ts";
import { cancelOperationOf, type Rules, type Terms } from "../orders/terms.ts";
import type { ActionOf, WireOrder } from "./actions.ts";
import { AGES_MS, type Context, orLate, subaccountOf } from "./context.ts";
import type { MarginState } from "./leverage.ts";
import type { Listed } from "./listing.ts";
import { averageOf, priceOf, sizeOf } from "./numbers.ts";
import { ERRORS, errorTextOf, withAsset } from "./order_errors.ts";
import { isOrderOfOthers, nameOfOid } from "./order_info.ts";
import { termsOfWire } from "./order_terms.ts";
import { findOrder, keepLateOid } from "./order_versions.ts";
import { Refused } from "./requests.ts";
import type { Data } from "./store.ts";
import { hasOidPerChange } from "./versions.ts";

export type Status = string | { readonly error: string } | { readonly resting: object } | { readonly filled: object };

/** One action, from its arrival. */
export interface Run extends Context {
  readonly sentMs: number;
}

/** What the checks of an action's orders have read. `margin` is undefined if none of them needs it. */
interface Checks {
  readonly rules: Pick<Rules, "restingTriggers" | "marginVersion">;
  readonly margin: MarginState | undefined;
}

const LATE: Refusal = {
  reason: "pending",
  text: "The chain has not answered yet. The request stays under way; ask for the order's status.",
};
const READS_MAX = 3;

export async function place(run: Run, { orders: wires, grouping }: ActionOf<"order">): Promise<readonly Status[]> {
  const { listing, manager } = run;
  const entries = wires.map((wire) => ({ wire, market: listing.tradedAs(wire.a) }));
  const checks = await checksInTime(run, wires);
  const isBracket = grouping === "normalTpsl" && wires.length > 1;
  if (losesTrigger(run, wires, { ...checks, isBracket }))
    return entries.map(({ market }) => ({ error: withAsset(market, REVERSAL_ADVICE) }));
  if (isBracket) return placeBracket(run, wires, checks);
  /** By market, the results of the action's orders so far that may open a position at once. */
  const opening = new Map<number, Promise<unknown>>();
  return Promise.all(
    entries.map(({ wire, market }) => {
      const terms = judge(run, wire, { ...checks, market });
      if (typeof terms === "string") return { error: terms };
      const send = () => statusOf(run, market, manager.orders.place(askedOf(run, wire, terms)));
      if (terms.trigger !== undefined) return send();
      const earlier = opening.get(market.market);
      // HG9: transactions are executed in any order, and an exit that overtook its entry would be refused.
      if (terms.isReduceOnly) return earlier === undefined ? send() : earlier.then(send);
      const status = send();
      if (terms.mode !== "postOnly") opening.set(market.market, Promise.allSettled([earlier, status]));
      return status;
    }),
  );
}

/** OM18. An order that is repeated must get its own error (HG7). */
function losesTrigger(run: Run, wires: readonly WireOrder[], { rules, margin, isBracket }: Checks & { isBracket: boolean }): boolean {
  if (margin === undefined) return false;
  const batch = wires.flatMap((wire) => {
    const market = run.listing.tradedAs(wire.a);
    const terms = termsOfWire(market, wire, { subaccount: subaccountOf(run, market), rules });
    return typeof terms === "string" ? [] : terms;
  });
  // X264: the chain keeps the exits that it links, which are one of each kind.
  if (isBracket && hasTriggerOptions(rules.marginVersion ?? 1) && batch[1]?.trigger?.kind !== batch[2]?.trigger?.kind) return false;
  if (!batch.some((each) => isLostByReversal(each, batch, margin.health?.positions))) return false;
  return !wires.flatMap(({ c }) => (c ? (findOrder(run, c) ?? []) : [])).some(holdsCloid);
}

async function placeBracket(run: Run, wires: readonly WireOrder[], checks: Checks): Promise<readonly Status[]> {
  const [entry, ...exits] = wires as [WireOrder, ...WireOrder[]];
  const market = run.listing.tradedAs(entry.a);
  const isExit = ({ a, b, r, t }: WireOrder): boolean => a === entry.a && b !== entry.b && r && "trigger" in t;
  if ("trigger" in entry.t || exits.length > 2 || !exits.every(isExit))
    throw new Refused("A normalTpsl group is an order and up to two reduce-only triggers on the other side of its market.");
  const cloids = wires.flatMap(({ c }) => c?.toLowerCase() ?? []);
  if (new Set(cloids).size < cloids.length) throw new Refused("The orders of a group need different cloids.");
  const all = wires.map((wire) => judge(run, wire, { ...checks, market, hasEntry: true }));
  const error = all.find((terms) => typeof terms === "string");
  if (error !== undefined) return wires.map(() => ({ error }));
  const [first, ...rest] = wires.map((wire, at) => askedOf(run, wire, all[at] as Terms));
  const statuses = await Promise.all(
    run.manager.orders.placeBracket(first as (typeof rest)[0], rest).map((each) => statusOf(run, market, each)),
  );
  const failure = statuses.find(isError);
  return statuses.map((status, at) => (at === 0 ? status : (failure ?? "waitingForTrigger")));
}

export async function modify(run: Run, changes: ActionOf<"batchModify">["modifies"]): Promise<readonly Status[]> {
  const entries = changes.map(({ oid, order: wire }) => {
    const market = run.listing.tradedAs(wire.a);
    return { oid, wire, market, knownLots: findOwn(run, market, oid)?.filledLots ?? 0 };
  });
  const checks = await checksInTime(
    run,
    entries.map(({ wire }) => wire),
  );
  return Promise.all(
    entries.map(async ({ oid, wire, market, knownLots }) => {
      const refuse = (text: string): Status => ({ error: withAsset(market, text) });
      const order = findOwn(run, market, oid);
      // OM5: an order has one request at a time, and a client may send the next before it has the result.
      while (order?.request !== undefined) if (!(await nextUpdate(run))) return { error: errorTextOf(market, LATE) };
      const old = order !== undefined && isLive(order) ? termsOf(order) : undefined;
      if (order === undefined || old === undefined) return refuse(`Cannot modify canceled or filled order. ${ERRORS.notFound}`);
      if ((old.side === "buy") !== wire.b) return refuse("A change cannot move an order to the other side.");
      // The client chose its size before this fill, and would trade those lots twice.
      if (order.filledLots !== knownLots) return { error: errorTextOf(market, { reason: "openSizeDiffers", text: "" }) };
      const terms = judge(run, wire, { ...checks, market, replaced: order });
      if (typeof terms === "string") return { error: terms };
      // The client's size is what shall be open, and the layer's includes what has traded.
      const before = { filledLots: order.filledLots, filledValue: order.filledValue };
      const asked = askedOf(run, wire, { ...terms, size: terms.size + order.filledLots });
      const data = hasOidPerChange(run.version) ? { oid: run.store.nextId() } : order.data;
      return statusOf(run, market, run.manager.orders.replace(order, { ...asked, data }), before);
    }),
  );
}

export async function cancel(
  run: Run,
  names: readonly { readonly asset: number; readonly oid: number | string }[],
): Promise<readonly Status[]> {
  const entries = names.map(({ asset, oid }) => ({ oid, market: run.listing.ofAsset(asset) }));
  function resultOf({ market, oid }: (typeof entries)[number], after?: Promise<unknown>): Promise<Refusal | undefined> {
    const order = findOwn(run, market, oid);
    if (order !== undefined) return cancelOwn(run, order);
    return Promise.resolve(after).then(() => cancelForeign(run, market, oid).catch(refusalOf));
  }
  // X264: an entry ends with its exits, whose own cancels would then fail. So the action's triggers go first.
  const ofTriggers = entries.map((entry) =>
    typeof entry.oid === "number" && nameOfOid(entry.oid).isTrigger ? resultOf(entry) : undefined,
  );
  const triggersEnded = Promise.allSettled(ofTriggers);
  return Promise.all(
    entries.map(async (entry, at) => {
      const refusal = await inTime(run, ofTriggers[at] ?? resultOf(entry, triggersEnded));
      return refusal === undefined ? "success" : { error: errorTextOf(entry.market, refusal) };
    }),
  );
}

/** HG13: the cancel is sent whatever a node shows, since that node may be behind. Throws ClientError. */
async function cancelForeign(run: Run, listed: Listed, oid: number | string): Promise<Refusal | undefined> {
  const { chain, listing, venueOf, signal } = run;
  const name = typeof oid === "number" ? nameOfOid(oid) : undefined;
  if (name === undefined || !(name.isTrigger ? listed.isContract : isOrderOfOthers(run, name.id)))
    return { reason: "orderNotFound", text: "" };
  const { id, isTrigger } = name;
  // These reads only find the market after a new tick.
  const reading = Promise.all([isTrigger ? chain.health.within(0) : undefined, chain.catalog.within(AGES_MS.terms)]);
  const [health] = await orLate(
    reading.catch(() => []),
    AGES_MS.terms,
    [],
  );
  const waiting = health?.triggers.find((each) => each.id === id && isSameCoin(run, listed, each.market));
  const { market } = waiting ?? listing.tradedAs(listed.asset);
  const subaccount = subaccountOf(run, listed);
  // Only the id of a trigger matters to its cancel.
  const trigger = isTrigger ? ({ kind: "stop", price: 0 } as const) : undefined;
  await venueOf(subaccount).send([cancelOperationOf({ market, subaccount, id, trigger })], { prove: false, urgent: true, signal });
  return undefined;
}

/** A cancel waits for a change that is under way, however long that takes, since the client wants the order gone. */
async function cancelOwn(run: Run, order: Order<Data>): Promise<Refusal | undefined> {
  const { orders } = run.manager;
  const refusal = await orders.cancel(order, { data: {} }).result;
  if (refusal?.reason !== "pending") return refusal;
  orders.abandon([order]);
  while (isLive(order) && (await nextUpdate(run)));
  if (isLive(order)) return LATE;
  return order.state === "canceled" ? undefined : { reason: "tooLate", text: "" };
}

export const isError = (status: Status): status is { readonly error: string } => typeof status === "object" && "error" in status;

/** The result, or `LATE` once the action's time is over. */
export const inTime = (run: Run, result: Promise<Refusal | undefined>): Promise<Refusal | undefined> => orLate(result, restMsOf(run), LATE);

const restMsOf = ({ sentMs, waitMs }: Run): number => Math.max(0, sentMs + waitMs - Date.now());

function refusalOf(error: unknown): Refusal {
  if (error instanceof ClientError) return { reason: error.reason, text: error.message };
  throw error;
}

/** Resolves at the next change of any order, with false if the action's time is over first. */
async function nextUpdate(run: Run): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const onUpdate = (): void => resolve(true);
  run.events.once("orders", onUpdate);
  try {
    return await orLate(promise, restMsOf(run), false);
  } finally {
    run.events.off("orders", onUpdate);
  }
}

function findOwn(context: Context, market: Listed, oid: number | string): Order<Data> | undefined {
  const order = findOrder(context, oid);
  const terms = order && termsOf(order);
  return terms !== undefined && (isSameCoin(context, market, terms.market) || mayHaveMoved(context, market, terms)) ? order : undefined;
}

/** HG5: a new tick moves a trigger before the listing has its new market, or has given the name to that one. */
function mayHaveMoved({ listing }: Context, from: Listed, { market, trigger }: Terms): boolean {
  const { base } = listing.ofMarket(market) ?? from;
  return trigger !== undefined && from.isContract === true && market > from.market && base.symbol === from.base.symbol;
}

/** HG5: a market and its successor count as one. */
function isSameCoin({ listing }: Context, market: Listed, number: number | undefined): boolean {
  const other = number === undefined ? undefined : listing.ofMarket(number);
  return other !== undefined && listing.tradedAs(other.asset).market === listing.tradedAs(market.asset).market;
}

/** HG7: a cloid is free again once its order has ended without a trade. */
const holdsCloid = (order: Order<Data>): boolean => isLive(order) || order.filledLots > 0 || order.mayLackFills === true;

function askedOf({ manager, store, sentMs }: Run, { c }: WireOrder, terms: Terms) {
  const clientId = c?.toLowerCase();
  const holder = clientId === undefined ? undefined : manager.orders.named(clientId);
  if (holder !== undefined && !holdsCloid(holder)) store.forgetName(clientId as string);
  return { terms, clientId, data: {}, sentMs };
}

/** HG8: a client that has given up must not find its order unknown, and have it placed afterwards. Throws Refused. */
async function checksInTime(run: Run, wires: readonly WireOrder[]): Promise<Checks> {
  const checks = await orLate(readChecks(run, wires), restMsOf(run), undefined);
  if (checks === undefined) throw new Refused("The Sealstone node has not answered in time. Nothing was sent.");
  return checks;
}

/** An ordinary order reads nothing, or only what is shared. */
async function readChecks(context: Context, wires: readonly WireOrder[]): Promise<Checks> {
  const { chain, listing, leverages, events, venueOf, subaccounts } = context;
  const perps = wires.filter(({ a }) => listing.ofAsset(a).isContract);
  const hasTriggers = perps.some(({ t }) => "trigger" in t);
  const rules = hasTriggers ? await venueOf(subaccounts.perp).rules() : { restingTriggers: false };
  if (!hasTriggers && !(leverages.isChosen && perps.some(({ r }) => !r))) return { rules, margin: undefined };
  // A fill during the read would count neither as an order nor as a position.
  for (let reads = 1; ; reads++) {
    let hasFilled = false;
    const onFill = (): void => {
      hasFilled = true;
    };
    events.once("fill", onFill);
    const reading = Promise.all([chain.health.within(hasTriggers ? 0 : AGES_MS.terms), chain.contracts.within(AGES_MS.terms)]);
    const [health, contracts] = await reading.finally(() => events.off("fill", onFill));
    if (!hasFilled || reads === READS_MAX) return { rules, margin: { health, contracts } };
  }
}

/** The order's terms, or the text of its error. */
function judge(
  context: Context,
  wire: WireOrder,
  given: Checks & { market: Listed; replaced?: Order<Data>; hasEntry?: true },
): Terms | string {
  const { market, rules, margin, replaced, hasEntry } = given;
  const terms = termsOfWire(market, wire, { subaccount: subaccountOf(context, market), rules });
  if (typeof terms === "string") return withAsset(market, terms);
  if (margin === undefined || !market.isContract) return terms;
  // HG7: the first order may have used the margin or the position, and any other error would say that it was never placed.
  const holder = wire.c && replaced === undefined ? findOrder(context, wire.c) : undefined;
  if (holder !== undefined && holdsCloid(holder)) return errorTextOf(market, { reason: "duplicate", text: "" });
  const live = context.manager.orders.live.values();
  if (!terms.isReduceOnly) return context.leverages.covers(margin, terms, { live, replaced }) ? terms : withAsset(market, ERRORS.margin);
  if (terms.trigger === undefined || hasEntry) return terms;
  // HG12: the chain would accept it, and a bot that has lost its position would never notice.
  const position = margin.health?.positions.find((each) => each.market === terms.market)?.size ?? 0;
  const opens = (other: Terms | undefined): boolean => other?.market === terms.market && other.side !== terms.side && !other.isReduceOnly;
  return (wire.b ? position < 0 : position > 0) || Array.from(live, termsOf).some(opens) ? terms : withAsset(market, ERRORS.reduceOnly);
}

/** `before` is what the order had traded before this request. */
async function statusOf(
  run: Run,
  market: Listed,
  { order, result }: Submitted<Data>,
  before = { filledLots: 0, filledValue: 0 },
): Promise<Status> {
  const oid = order.request?.data.oid ?? order.id;
  const refusal = await inTime(run, result);
  const ids = { oid, ...(order.clientId !== undefined && { cloid: order.clientId }) };
  const terms = termsOf(order);
  // HG20: as for an undecided order, an error would make the bot send it again.
  const isUndecided = order.state === "unknown" && refusal === HISTORY_GAP;
  if (refusal === LATE || isUndecided) {
    keepLateOid(run.store, order, oid);
    await run.store.committed();
  } else if (refusal !== undefined) return { error: errorTextOf(market, refusal, { terms }) };
  if (isUndecided || isLive(order) || terms?.trigger !== undefined) return { resting: ids };
  const count = order.filledLots - before.filledLots;
  if (count > 0)
    return {
      filled: {
        totalSz: sizeOf(market, count),
        avgPx: averageOf(market, { ticks: order.filledValue - before.filledValue, count }),
        ...ids,
      },
    };
  // The client's own cancel has followed at once.
  if (order.why === "cancelled") return { resting: ids };
  const bbo = order.why === "wouldTake" ? await orLate(readBbo(run, market), restMsOf(run), "unknown") : undefined;
  return { error: errorTextOf(market, { reason: order.why ?? "other", text: "The order has ended without a trade." }, { terms, bbo }) };
}

async function readBbo(context: Context, market: Listed): Promise<string> {
  const book = await context.venueOf(subaccountOf(context, market)).bestPrices(market.market).catch(refusalOf);
  return "bids" in book ? [book.bids, book.asks].map(([best]) => priceOf(market, best?.price ?? 0)).join("@") : "unknown";
}
