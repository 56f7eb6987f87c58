/** OM9: finds what became of orders and triggers in the node's state and indexes, whichever program has placed them. */

import { pause } from "../../../client/events.ts";
import { isUnavailable, type RpcFailure } from "../../../client/http.ts";
import type { Client } from "../../../client/modules/client.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import type { OrderStatus, SubaccountAnswer } from "../../client/market_answers.ts";
import { orUndefined } from "../../client/markets/context.ts";
import { readMarkets } from "../../client/terms.ts";
import { MarginContext } from "../../modules/margin/client/context.ts";
import type { Output } from "../../modules/margin/client/views.ts";
import { marginFillsRoute, triggerHistoryRoute } from "../../modules/margin/wire/history_routes.ts";
import { HISTORY_PAGE_MAX, originOfOrderId, TRIGGERED_ORDER_ID_FIRST } from "../../types/markets/history_routes.ts";
import { sumAttempts } from "./attempts.ts";
import type { State } from "./order.ts";
import type { KnownOrder, OrderName, SentOrders } from "./sent_orders.ts";
import { findEndEvent, findPlacedTerms, findUpdate, sumFiredFills, type TriggerEnd } from "./trigger_events.ts";

export interface Found {
  readonly terms: KnownOrder;
  readonly state: State;
  readonly why?: string | undefined;
  /** Undefined if the node has no events of it. */
  readonly outcome?: Pick<OrderStatus, "filledSize" | "openSize" | "averagePrice" | "fees" | "placedMs" | "timeMs"> | undefined;
}

export interface LookupOptions {
  readonly client: Client;
  readonly sent: SentOrders;
  /** How long a read follows the pending orders that it concerns. */
  readonly settleMs: number;
}

type Resting = SubaccountAnswer["orders"][number];
type Waiting = Output<"health">["triggers"][number];
type TriggerTerms = Omit<Waiting, "market" | "id">;

const INDEX_POLLING = { countMax: 40, pauseMs: 50 };
const TRIGGER_PAGES_MAX = 10;

/** The methods throw ClientError. */
export class Lookup {
  readonly client: Client;
  readonly sent: SentOrders;
  readonly #margin: MarginContext;
  readonly #settleMs: number;

  constructor({ client, sent, settleMs }: LookupOptions) {
    this.client = client;
    this.sent = sent;
    this.#margin = new MarginContext(client);
    this.#settleMs = settleMs;
  }

  /** Undefined if neither this program nor the node knows it. `minHeight` is a block that has changed it. */
  async find(name: OrderName, minHeight = 0): Promise<Found | undefined> {
    const isNamed = ({ id, isTrigger }: OrderName): boolean => id === name.id && isTrigger === name.isTrigger;
    const [pending] = await this.sent.settle(name.account, isNamed, this.#settleMs);
    if (pending !== undefined) return { terms: pending, state: "pending" };
    const known = this.sent.known(name);
    if (known?.rejection !== undefined) return { terms: known, state: "rejected", why: known.rejection };
    return name.isTrigger ? this.#findTrigger(name, minHeight) : this.#findOrder(name, Math.max(minHeight, known?.height ?? 0));
  }

  /** Orders, triggers, and what is pending. */
  async listOpen(
    account: SubaccountId,
    wanted: { readonly hasTriggers: boolean; readonly isWanted: (order: Pick<KnownOrder, "market" | "isTrigger">) => boolean },
  ): Promise<readonly Found[]> {
    const { hasTriggers, isWanted } = wanted;
    const pending = await this.sent.settle(account, isWanted, this.#settleMs);
    // The triggers are read first, so that one which fires in between is in both responses, and never in neither.
    const health = hasTriggers ? await this.health(account) : undefined;
    const held = await this.#margin.subaccount(account);
    const triggers = (health?.triggers ?? []).filter(({ market }) => isWanted({ market, isTrigger: true }));
    const isAttempt = (id: number): boolean => triggers.some(({ orderId }) => orderId === id);
    const resting = (held?.orders ?? []).filter(({ id, market }) => isWanted({ market, isTrigger: false }) && !isAttempt(id));
    const inBook = await Promise.all(resting.map((order) => this.#foundOfResting(account, order)));
    const isInBook = (id: number): boolean => inBook.some(({ terms }) => terms.isTrigger && terms.id === id);
    // A new trigger may also have taken the id of one that has fired, so only another read tells which still wait.
    const later = triggers.some(({ id }) => isInBook(id)) ? ((await this.health(account))?.triggers ?? []) : triggers;
    const waiting = triggers.filter(({ id }) => !isInBook(id) || later.some((each) => each.id === id));
    const open = [...inBook, ...(await Promise.all(waiting.map((trigger) => this.#foundOfWaiting(account, trigger))))];
    const isListed = ({ id, isTrigger }: OrderName): boolean => open.some(({ terms }) => terms.id === id && terms.isTrigger === isTrigger);
    return [...open, ...pending.flatMap((terms): Found[] => (isListed(terms) ? [] : [{ terms, state: "pending" }]))];
  }

  /** Undefined if the subaccount is no margin account, or the chain has no perpetuals. */
  async health({ owner, number }: SubaccountId): Promise<Output<"health"> | undefined> {
    try {
      return await this.#margin.health({ owner, subaccount: number });
    } catch (error) {
      if (error instanceof ClientError && error.reason === "moduleInactive") return undefined;
      throw error;
    }
  }

  /** False if the node has not indexed this block in time, or does not say. */
  async awaitIndex({ owner }: SubaccountId, height: number): Promise<boolean> {
    const read = () => readMarkets(this.client, (rpc) => rpc.fills({ account: owner, count: 1 }));
    return (await poll(async () => (await read()).toHeight >= height || undefined).catch(() => undefined)) === true;
  }

  /** The trigger that has sent this order, at `toMs` or earlier. */
  triggerOf(account: SubaccountId, firedId: number, toMs?: number): Promise<TriggerEnd | undefined> {
    return this.#endedTrigger(account, ({ orderId }) => orderId === firedId, toMs);
  }

  /** The id of the trigger whose order has traded at this time. A persistent one may still wait, or have ended later. */
  async triggerIdOf(account: SubaccountId, firedId: number, timeMs: number): Promise<number | undefined> {
    const trigger =
      (await this.triggerOf(account, firedId, timeMs)) ??
      (await this.health(account))?.triggers.find(({ orderId }) => orderId === firedId) ??
      (await this.triggerOf(account, firedId));
    return trigger?.id;
  }

  /** The newest that fits among the subaccount's last 2,000 triggers that have ended up to `toMs`. The events stand in for a
   *  history that the node lacks, or that begins late. */
  async #endedTrigger({ owner, number }: SubaccountId, fits: (end: TriggerEnd) => boolean, toMs?: number) {
    const findEvent = () => findEndEvent(this.#margin, { owner, number }, fits);
    let before: string | undefined;
    for (let count = 0; count < TRIGGER_PAGES_MAX; count++) {
      const query = { id: owner, subaccount: number, toMs, before, count: HISTORY_PAGE_MAX };
      const page = await this.client.read((rpc) => rpc.call(triggerHistoryRoute, query)).catch(unlessUnavailable);
      if (page === undefined) return findEvent();
      const found = page.triggers.find(fits);
      if (found !== undefined) return found;
      if (page.next === null) return page.knownFromMs === 0 ? undefined : findEvent();
      before = page.next;
    }
    return undefined;
  }

  /** With the result of its order, if it has fired. Undefined if nobody knows its terms. */
  async foundOfEnd(account: SubaccountId, end: TriggerEnd, minHeight = 0): Promise<Found | undefined> {
    const { id, market, why, orderId } = end;
    const placed = end.terms ?? (await findPlacedTerms(this.#margin, account, end));
    const stored = placed && { ...this.#termsOfTrigger(account, { ...placed, id, market }), sentMs: placed.placedMs };
    const known = stored ?? this.sent.known({ account, isTrigger: true, id });
    if (known === undefined || orderId === null) return known && { terms: known, state: "canceled", why };
    const terms = { ...known, firedId: orderId };
    if (end.sequence !== undefined) return this.#foundOfFills(terms, end.height);
    if (known.persists) return this.#foundOfPersistent(known, { ...end, orderId }, placed?.placedMs);
    const outcome = await this.#statusOf({ account, id: orderId }, Math.max(minHeight, end.height));
    if (outcome === undefined) throw notIndexed(terms);
    if (outcome.status === "open") return { terms, state: "open", why: "fired", outcome };
    // X70: the chain cuts a reduce-only order when it accepts it, but the order of a trigger only as it trades.
    const isCut = outcome.status === "gone" && outcome.filledSize > 0 && terms.isReduceOnly && (await this.#hasClosed(terms, outcome));
    return isCut ? { terms, state: "filled", outcome: { ...outcome, openSize: 0 } } : foundOf(terms, outcome);
  }

  async #foundOfWaiting(account: SubaccountId, trigger: Waiting): Promise<Found> {
    const { orderId, hasFired, size: openSize } = trigger;
    const terms = this.#termsOfTrigger(account, trigger);
    if (orderId === undefined || hasFired !== true) return { terms, state: "open" };
    const placed = await findPlacedTerms(this.#margin, account, { sequence: orderId - TRIGGERED_ORDER_ID_FIRST });
    const sums = await sumAttempts(this.#margin, terms, { orderId, fromMs: placed?.placedMs, toMs: undefined });
    return { terms, state: "open", outcome: { ...sums, openSize } };
  }

  /** OM11: a persistent trigger ends as `fired` only when it has filled. */
  async #foundOfPersistent(known: KnownOrder, end: TriggerEnd & { readonly orderId: number }, fromMs: number | undefined): Promise<Found> {
    const { why, orderId, height } = end;
    const last = await this.#statusOf({ account: known.account, id: orderId }, why === "fired" ? height : 0);
    if (last === undefined && why === "fired") throw notIndexed(known);
    if (last === undefined) return { terms: known, state: "canceled", why };
    const terms = { ...known, firedId: orderId };
    const all = await sumAttempts(this.#margin, known, { orderId, fromMs, toMs: last.timeMs });
    const sums = last.filledSize === known.size && all.filledSize <= last.filledSize ? last : all;
    if (why === "fired") return { terms, state: "filled", outcome: { ...sums, openSize: 0 } };
    // The size of an amended trigger is what was open then, so earlier fills must not be taken from it.
    const ending = { sequence: orderId - TRIGGERED_ORDER_ID_FIRST, change: "ended" } as const;
    const ended = sums.filledSize > 0 && !known.followsPosition ? await findUpdate(this.#margin, known.account, ending) : undefined;
    const openSize = ended?.size ?? Math.max(0, (known.size ?? 0) - sums.filledSize);
    return { terms, state: "canceled", why, outcome: { ...sums, openSize } };
  }

  /** For a trigger that fired at `height`, whose order the node has not indexed. */
  async #foundOfFills(terms: KnownOrder, height: number): Promise<Found> {
    const held = await this.#margin.subaccount(terms.account);
    if (!(await this.awaitIndex(terms.account, Math.max(height, held?.height ?? 0)))) throw notIndexed(terms);
    const restingSize = held?.orders.find(({ id }) => id === terms.firedId)?.size;
    const outcome = await sumFiredFills(this.client, terms, { height, restingSize });
    return outcome.status === "open" ? { terms, state: "open", why: "fired", outcome } : foundOf(terms, outcome);
  }

  async #findOrder(name: OrderName, minHeight: number): Promise<Found | undefined> {
    const status = this.#statusOf(name, minHeight);
    const outcome = await status.catch(unlessUnavailable);
    const known = this.sent.known(name);
    if (outcome !== undefined && (outcome.status !== "open" || known !== undefined))
      return foundOf(known?.market === outcome.market ? known : { ...name, market: outcome.market, side: outcome.side }, outcome);
    const resting = (await this.#margin.subaccount(name.account))?.orders.find(({ id }) => id === name.id);
    // Without its events, only the book has the size.
    if (resting !== undefined && outcome === undefined) return this.#foundOfResting(name.account, resting);
    if (resting !== undefined) return { terms: this.#termsOfResting(name.account, resting), state: "open", outcome };
    if (outcome !== undefined) return foundOf({ ...name, market: outcome.market, side: outcome.side }, outcome);
    // The order is not in the book, and only a history can say whether it ever was.
    if (known === undefined) return status.then(() => undefined);
    throw notIndexed(name);
  }

  async #findTrigger(name: OrderName, minHeight: number): Promise<Found | undefined> {
    const { account, id } = name;
    const health = await this.health(account);
    const waiting = health?.triggers.find((each) => each.id === id);
    if (waiting !== undefined) return this.#foundOfWaiting(account, waiting);
    const known = this.sent.known(name);
    if (health === undefined && known === undefined) return undefined;
    const read = () => this.#endedTrigger(account, (end) => end.id === id && end.height >= (known?.height ?? 0));
    const end = await (known === undefined ? read() : poll(read));
    if (end === undefined && known === undefined) return undefined;
    const found = end && (await this.foundOfEnd(account, end, minHeight));
    if (found === undefined) throw notIndexed(name);
    return found;
  }

  /** Whether the last fill of a trigger's order has left no position. */
  async #hasClosed({ account, market, firedId }: KnownOrder, { timeMs: toMs, placedMs: fromMs }: OrderStatus): Promise<boolean> {
    for (let before: string | undefined; ;) {
      const query = { id: account.owner, subaccount: account.number, market, fromMs, toMs, before, count: HISTORY_PAGE_MAX };
      const { fills, next } = await this.client.read((rpc) => rpc.call(marginFillsRoute, query));
      const last = fills.find(({ id }) => id === firedId);
      if (last !== undefined || next === null) return last !== undefined && Math.abs(last.startPosition) === last.size;
      before = next;
    }
  }

  /** Undefined if the node has no event of the order from `minHeight` on. */
  #statusOf({ account, id }: Omit<OrderName, "isTrigger">, minHeight: number): Promise<OrderStatus | undefined> {
    const read = () => readMarkets(this.client, async (rpc) => orUndefined(await rpc.order({ ...account, id })));
    return minHeight === 0 ? read() : poll(() => read().then((outcome) => ((outcome?.height ?? 0) >= minHeight ? outcome : undefined)));
  }

  async #foundOfResting(account: SubaccountId, order: Resting): Promise<Found> {
    const end = originOfOrderId(order.id) === "trigger" ? await this.triggerOf(account, order.id) : undefined;
    // A stop-limit that rests keeps the id of its trigger.
    const fired = end?.terms?.rests ? await this.foundOfEnd(account, end) : undefined;
    if (fired?.state === "open") return fired;
    const terms = this.#termsOfResting(account, order);
    const isUntouched = terms.height !== undefined && terms.size === order.size;
    const outcome = isUntouched ? undefined : await this.#statusOf(terms, 0).catch(unlessUnavailable);
    if (outcome?.status === "open" && outcome.openSize === order.size) return { terms, state: "open", outcome };
    // The index is a moment behind or ahead of the book.
    const size = outcome?.status === "open" ? outcome.filledSize + outcome.openSize : (terms.size ?? order.size);
    const sizes = { filledSize: Math.max(0, size - order.size), openSize: order.size };
    const times = { placedMs: order.placedMs, timeMs: undefined };
    return { terms, state: "open", outcome: { ...sizes, ...times, averagePrice: outcome?.averagePrice, fees: outcome?.fees ?? 0 } };
  }

  /** It is remembered, so that its terms are still known when it has ended. */
  #termsOfResting(account: SubaccountId, order: Resting): KnownOrder {
    const { id, market, side, price, tillMs, isPostOnly, isReduceOnly } = order;
    const name = { account, isTrigger: false, id };
    const known = this.sent.known(name);
    const isSame = known?.market === market && known.side === side && known.rejection === undefined;
    // The node reports a flag only if it is set.
    const mode = isPostOnly ? "postOnly" : undefined;
    const reported = { type: "limit", mode, isReduceOnly, sentMs: order.placedMs } as const;
    const terms: KnownOrder = { ...reported, ...(isSame ? known : {}), ...name, market, side, price, tillMs };
    this.sent.remember(terms);
    return terms;
  }

  #termsOfTrigger(account: SubaccountId, stored: TriggerTerms & Pick<KnownOrder, "id" | "market">): KnownOrder {
    const { id, market, side, kind, triggerPrice, limit: price, size, isReduceOnly, rests, persists, followsPosition } = stored;
    const name = { account, isTrigger: true, id };
    const trigger = { kind, price: triggerPrice };
    const mode = rests ? "limit" : "immediateOrCancel";
    return {
      type: "limit",
      ...this.sent.known(name),
      ...name,
      market,
      side,
      price,
      size,
      isReduceOnly,
      mode,
      trigger,
      persists,
      followsPosition,
      entryId: stored.isExit ? (stored.entryId ?? 0) : undefined,
    };
  }
}

export function foundOf(terms: KnownOrder, outcome: NonNullable<Found["outcome"]> & Pick<OrderStatus, "status" | "why">): Found {
  const { status, why } = outcome;
  return { terms, state: status !== "gone" ? status : why === "time" ? "expired" : "canceled", why, outcome };
}

/** The node indexes events a moment after their block. Undefined if `read` finds nothing within two seconds. */
async function poll<Value>(read: () => Promise<Value | undefined>): Promise<Value | undefined> {
  for (let count = 1; ; count++) {
    const value = await read();
    if (value !== undefined || count === INDEX_POLLING.countMax) return value;
    await pause(INDEX_POLLING.pauseMs, undefined);
  }
}

/** Returning nothing would say that the order never was. */
function notIndexed({ isTrigger, id }: OrderName): ClientError {
  const advice = "Try again.";
  const message = `${isTrigger ? "trigger" : "order"} ${id} has ended, but the node does not say how. ${advice}`;
  return new ClientError(message, { type: "read", reason: "notIndexed", advice });
}

/** For a read of a history that the address does not serve, where the caller has another source. */
function unlessUnavailable(error: unknown): undefined {
  if (error instanceof ClientError && isUnavailable({ ok: false, failure: error.cause as RpcFailure | undefined })) return undefined;
  throw error;
}
