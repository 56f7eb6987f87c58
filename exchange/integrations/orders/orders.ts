/** The state of a gateway's orders. Requests and the chain's events change it, and each change is stored and reported. It sends nothing. */

import type { Side } from "../../../types/markets/terms.ts";
import type { MarketChange } from "../../client/market_answers.ts";
import type { EndedTrigger } from "../../modules/margin/wire/history_routes.ts";
import { originOfOrderId } from "../../types/markets/history_routes.ts";
import {
  type Asked,
  type Change,
  type EndReason,
  HISTORY_GAP,
  hasSameTerms,
  isLive,
  type Links,
  linksOf,
  type Order,
  openLotsOf,
  type Refusal,
  type Request,
  requestOf,
  TOO_LATE,
  type Update,
  whyNotAmendable,
} from "./order.ts";
import type { ReductionEnd } from "./reductions.ts";
import type { OrderStore } from "./store.ts";
import { isWaitingTrigger, type Placement } from "./terms.ts";

export interface OrdersOptions<Data> {
  readonly store: OrderStore<Data>;
  readonly owner: string;
  /** The number of orders that may be open or pending. */
  readonly liveMax: number;
  /** Runs within the store's transaction, before the order is saved. It may change `order.data`. */
  readonly onUpdate: (update: Update<Data>) => void;
  /** An order has something that must be sent. */
  readonly onDue: () => void;
}

export interface Submitted<Data> {
  readonly order: Order<Data>;
  /** Undefined once the request has succeeded and its block is applied. It never rejects, and stays pending if the store fails. */
  readonly result: Promise<Refusal | undefined>;
}

/** One event of the chain as it concerns one of the owner's orders. */
export interface Step {
  readonly id: number;
  readonly event: Exclude<MarketChange, { readonly type: "market" }>;
  readonly side: Side;
}

const DUPLICATE: Refusal = { reason: "duplicate", text: "This client id was used before." };

export class Orders<Data> {
  /** By id, the oldest first. */
  readonly live = new Map<number, Order<Data>>();
  /** Those with a request, or with `mustCancel`. */
  readonly due = new Set<Order<Data>>();
  /** Those of which a version, signed or accepted, is a trigger that has not fired. */
  readonly triggers = new Set<Order<Data>>();
  readonly #options: OrdersOptions<Data>;
  readonly #store: OrderStore<Data>;
  /** The live orders by the ids that events name, and those ids by order. */
  readonly #byChainId = new Map<number, Order<Data>>();
  readonly #chainIds = new WeakMap<Order<Data>, readonly number[]>();
  readonly #waiting = new WeakMap<Request<Data>, (refusal: Refusal | undefined) => void>();

  constructor(options: OrdersOptions<Data>) {
    this.#options = options;
    this.#store = options.store;
    for (const order of this.#store.liveOrders()) this.#index(order);
  }

  /** OM14: events are missing, and the state is not compared yet. */
  get isRebuilding(): boolean {
    return this.#store.counters.isRebuilding === true;
  }

  get(id: number): Order<Data> | undefined {
    return this.live.get(id) ?? this.#store.order(id);
  }

  /** A live order may be older than the client ids that the store keeps. */
  named(clientId: string): Order<Data> | undefined {
    const stored = this.#store.orderNamed(clientId);
    if (stored !== undefined) return this.live.get(stored.id) ?? stored;
    for (const order of this.live.values()) if (order.clientId === clientId) return order;
    return undefined;
  }

  /** The order that has or had this id in the markets' events. */
  ofChainId(chainId: number): Order<Data> | undefined {
    const order = this.#byChainId.get(chainId) ?? this.#store.orderOfChainId(chainId);
    return order && (this.live.get(order.id) ?? order);
  }

  /** OM11: the live order of which a version is the persistent trigger that sends orders with this id. */
  persistentOf(chainId: number): Order<Data> | undefined {
    const order = originOfOrderId(chainId) === "trigger" && !this.#byChainId.has(chainId) ? this.ofChainId(chainId) : undefined;
    return order !== undefined && isLive(order) ? order : undefined;
  }

  place(asked: Asked<Data>): Submitted<Data> {
    return this.placeBracket(asked, [])[0] as Submitted<Data>;
  }

  /** OM6: places all or none. A client id that is in use refuses them all, and its holder is returned in place of each (OM3). */
  placeBracket(entry: Asked<Data>, exits: readonly Asked<Data>[]): readonly Submitted<Data>[] {
    const all = [entry, ...exits];
    const [order] = all.flatMap(({ clientId }) => (clientId === undefined ? [] : (this.named(clientId) ?? [])));
    if (order !== undefined) return all.map(() => ({ order, result: Promise.resolve(DUPLICATE) }));
    return this.#store.write(() => {
      const ids = all.map(() => this.#store.nextId());
      const placed = all.map((asked, at) => this.#add(asked, ids[at] as number, linksOf(ids, at)));
      const { liveMax } = this.#options;
      const full = { reason: "tooManyOrders", text: `The gateway holds at most ${liveMax} orders that are open or pending.` };
      if (this.live.size > liveMax) for (const each of placed) this.refuse(each.order, full);
      return placed;
    });
  }

  replace(order: Order<Data>, asked: Asked<Data>): Submitted<Data> {
    return this.#amend(order, requestOf("replace", asked));
  }

  cancel(order: Order<Data>, asked: Omit<Asked<Data>, "terms">): Submitted<Data> {
    return this.#amend(order, requestOf("cancel", asked));
  }

  /** OM7: cancels these orders until they have ended, and the pending ones once they are placed. */
  abandon(orders: Iterable<Order<Data>>): void {
    this.#store.write(() => {
      for (const order of orders) {
        if (order.mustCancel || !isLive(order)) continue;
        order.mustCancel = true;
        this.save(order);
      }
    });
  }

  /** OM5: an accepted order has an event in its block. The end of the order that it replaces comes earlier, and is not reported. So this
   *  runs before the block's events. It and the methods below are for the manager, within the store's `write`. */
  acceptPlaced(steps: readonly Step[]): void {
    for (const { id, event } of steps) {
      const order = this.#byChainId.get(id);
      const signed = order?.request?.signed?.placement;
      if (order !== undefined && signed?.id === id && signed.id !== order.placement?.id) this.accept(order, event.timeMs);
    }
  }

  applyEvent(event: MarketChange, end: ReductionEnd | undefined): void {
    for (const step of this.stepsOf(event)) {
      const persistent = this.persistentOf(step.id);
      if (persistent !== undefined) {
        // OM11: its orders come and go, so only their fills count.
        this.applyFiring(persistent, event.timeMs);
        this.#applyFill(persistent, step);
      }
      const order = this.#byChainId.get(step.id);
      if (order?.placement === undefined || chainIdOf(order.placement) !== step.id) continue;
      if (end === undefined) this.#apply(order, order.placement, step);
      else if (end === "filled") this.#cutToFills(order, order.placement, step.event.timeMs);
      else this.#end(order, end, step.event.timeMs);
    }
  }

  /** OM6: the order's accepted trigger has fired or ended. */
  applyTriggerEnd(order: Order<Data>, { why, orderId, timeMs }: Pick<EndedTrigger, "why" | "orderId" | "timeMs">): void {
    if (this.isRebuilding && order.placement?.persists) order.mayLackFills = true;
    if (why !== "fired") return this.#end(order, why, timeMs);
    if (order.placement?.persists) return this.#cutToFills(order, order.placement, timeMs);
    order.placement = { ...(order.placement as Placement), firedId: orderId ?? undefined };
    if (orderId !== null) this.#store.noteChainId(orderId, order);
    this.#report(order, { type: "triggered" }, timeMs);
  }

  /** OM11: a persistent trigger stays one when it fires. */
  applyFiring(order: Order<Data>, timeMs: number): void {
    if (!order.placement?.persists || order.placement.hasFired) return;
    order.placement = { ...order.placement, hasFired: true };
    this.#report(order, { type: "triggered" }, timeMs);
  }

  /** The order's trigger trades under this id. */
  noteOrderId(order: Order<Data>, orderId: number): void {
    if (this.ofChainId(orderId) === undefined) this.#store.noteChainId(orderId, order);
  }

  /** Takes the terms that the chain has, and reports them if they differ. */
  restate(order: Order<Data>, placement: Placement, timeMs: number): void {
    const before = order.placement as Placement;
    if (this.isRebuilding && placement.size < before.size) order.mayLackFills = true;
    if (hasSameTerms(before, placement)) return;
    order.placement = placement;
    this.#report(order, { type: "restated", before }, timeMs);
  }

  /** OM14: the order is not open, and may have traded. Its exits stay, since they may protect a position. */
  endUnknown(order: Order<Data>): void {
    const { request } = order;
    Object.assign(order, { state: "unknown", why: "historyGap", mayLackFills: true });
    if (request?.type === "place") Object.assign(order, { placement: request.signed?.placement, data: request.data, request: undefined });
    this.#report(order, { type: "ended", why: "historyGap", request: undefined }, Date.now());
    if (request?.type === "place") this.#answer(request, HISTORY_GAP);
  }

  /** The chain has executed the order's signed request. */
  accept(order: Order<Data>, timeMs: number): void {
    const { request, clientId, data, placement: replaced } = order;
    if (request?.signed === undefined) return;
    const { placement, height } = request.signed;
    Object.assign(order, { placement, state: "open", clientId: request.clientId ?? clientId, data: request.data });
    Object.assign(order, { request: order.cancelRequest, cancelRequest: undefined });
    if (placement.trigger === undefined) this.#store.noteChainId(placement.id, order);
    else order.waitedHeight = height;
    for (const exit of this.#exitsOf(order)) {
      if (exit.placement?.entryId === undefined) continue;
      exit.placement = { ...exit.placement, entryId: placement.id };
      this.save(exit);
    }
    this.#report(order, { type: "accepted", request, previous: { clientId, data, placement: replaced } }, timeMs);
    this.#waiting.get(request)?.(undefined);
  }

  /** The order's request has failed, and can no longer be executed. */
  refuse(order: Order<Data>, refusal: Refusal): void {
    const { request } = order;
    if (request === undefined) return;
    order.request = undefined;
    if (request.type === "place") Object.assign(order, { state: "rejected", why: refusal.reason, rejectedTerms: request.terms });
    this.#report(order, { type: "refused", request, refusal }, Date.now());
    this.#answer(request, refusal);
  }

  save(order: Order<Data>): void {
    this.#store.saveOrder(order);
    this.#index(order);
    if (this.due.has(order)) this.#options.onDue();
  }

  /** In an auction the owner can be on both sides of a fill. */
  stepsOf(event: MarketChange): readonly Step[] {
    if (event.type === "market") return [];
    const parties = event.type === "fill" ? { buy: event.buyer, sell: event.seller } : { [event.side]: event };
    return (["buy", "sell"] as const).flatMap((side) => {
      const party = parties[side];
      return party?.owner === this.#options.owner ? [{ id: party.id, event, side }] : [];
    });
  }

  #add(asked: Asked<Data>, id: number, links: Links): Submitted<Data> {
    const request = requestOf("place", asked);
    const { clientId, data, sentMs } = request;
    const sums = { filledLots: 0, filledValue: 0, fees: 0 };
    const order: Order<Data> = { id, clientId, data, state: "pending", ...sums, createdMs: sentMs, updatedMs: sentMs, request, ...links };
    this.save(order);
    if (clientId !== undefined) this.#store.name(clientId, order);
    return { order, result: this.#resultOf(request) };
  }

  #amend(order: Order<Data>, request: Request<Data>): Submitted<Data> {
    const { clientId } = request;
    const isTaken = clientId !== undefined && (this.named(clientId) ?? order).id !== order.id;
    const refusal = isTaken ? DUPLICATE : whyNotAmendable(order, request.type);
    if (refusal !== undefined) return { order, result: Promise.resolve(refusal) };
    this.#store.write(() => {
      if (clientId !== undefined) this.#store.name(clientId, order);
      if (order.request === undefined) order.request = request;
      else order.cancelRequest = request;
      this.save(order);
    });
    return { order, result: this.#resultOf(request) };
  }

  #apply(order: Order<Data>, before: Placement, { event, side }: Step): void {
    const { timeMs } = event;
    if (event.type === "gone" && this.isRebuilding && event.size < openLotsOf(order)) order.mayLackFills = true;
    if (event.type === "gone") return this.#end(order, event.why ?? "cancelled", timeMs);
    const party = event.type === "fill" ? event[side === "buy" ? "buyer" : "seller"] : undefined;
    // X70, X77: the chain cuts a reduce-only order to the position, and a limit to the band.
    const size = order.filledLots + event.size + (party?.left ?? 0);
    const price = event.type === "rested" ? event.price : before.price;
    const signed = order.request?.signed?.placement;
    // OM5: an order that has shrunk rests again under its id. A trigger that rests has fired before its amendment.
    if (event.type === "rested" && signed?.id === before.id && signed.size === size && !isWaitingTrigger(signed))
      return this.accept(order, timeMs);
    this.restate(order, { ...before, size, price }, timeMs);
    this.#applyFill(order, { event, side });
  }

  #applyFill(order: Order<Data>, { event, side }: Omit<Step, "id">): void {
    if (event.type !== "fill") return;
    const party = event[side === "buy" ? "buyer" : "seller"];
    order.filledLots += event.size;
    order.filledValue += event.size * event.price;
    order.fees += party.fee;
    if (openLotsOf(order) <= 0) order.state = "filled";
    const isTaker = event.taker === side || event.taker === "both";
    const fill = { height: event.height, index: event.index, price: event.price, size: event.size, fee: party.fee, isTaker };
    this.#report(order, { type: "fill", fill }, event.timeMs);
  }

  /** A reduce-only order that has closed its position counts as filled, with the size that it has traded (OM10). */
  #cutToFills(order: Order<Data>, before: Placement, timeMs: number): void {
    if (this.isRebuilding && order.filledLots === 0) return this.endUnknown(order);
    if (this.isRebuilding) order.mayLackFills = true;
    Object.assign(order, { state: "filled", placement: { ...before, size: order.filledLots } });
    this.#report(order, { type: "restated", before }, timeMs);
  }

  #end(order: Order<Data>, reason: EndReason, timeMs: number): void {
    const why = reason === "cancelled" && order.isSiblingFilled && order.request?.type !== "cancel" ? "siblingFilled" : reason;
    Object.assign(order, { state: why === "time" ? "expired" : "canceled", why });
    const request = order.request?.type === "cancel" && order.state === "canceled" ? order.request : undefined;
    if (request !== undefined) Object.assign(order, { clientId: request.clientId ?? order.clientId, request: undefined });
    this.#report(order, { type: "ended", why, request }, timeMs);
    if (request !== undefined) this.#waiting.get(request)?.(undefined);
    if (order.filledLots === 0 && !order.mayLackFills) this.abandon(this.#exitsOf(order));
  }

  #exitsOf({ exitIds = [] }: Order<Data>): Order<Data>[] {
    return exitIds.flatMap((id) => this.live.get(id) ?? []);
  }

  /** OM12: a sibling that is larger still protects the rest. */
  #endSibling({ siblingId, filledLots }: Order<Data>): void {
    const sibling = siblingId === undefined ? undefined : this.live.get(siblingId);
    if (sibling === undefined) return;
    sibling.isSiblingFilled = true;
    if (openLotsOf(sibling) <= filledLots - (sibling.placement?.siblingLots ?? 0)) sibling.mustCancel = true;
    this.save(sibling);
  }

  /** Reports and stores a change. If the order has ended, what waited for it is too late. */
  #report(order: Order<Data>, change: Change<Data>, timeMs: number): void {
    const { onUpdate } = this.#options;
    order.updatedMs = timeMs;
    onUpdate({ ...change, order, timeMs });
    if (order.state === "filled") this.#endSibling(order);
    if (!isLive(order)) {
      const late = [order.request, order.cancelRequest].flatMap((request) => request ?? []);
      Object.assign(order, { request: undefined, cancelRequest: undefined });
      for (const request of late) {
        onUpdate({ type: "refused", request, refusal: TOO_LATE, order, timeMs });
        this.#answer(request, TOO_LATE);
      }
    }
    this.save(order);
  }

  #resultOf(request: Request<Data>): Promise<Refusal | undefined> {
    return new Promise((resolve) => this.#waiting.set(request, resolve));
  }

  /** OM8: a refusal is answered once it is durable, or a restart could still send the request. The manager reports a failed commit. */
  #answer(request: Request<Data>, refusal: Refusal): void {
    const resolve = this.#waiting.get(request);
    this.#store.committed().then(
      () => resolve?.(refusal),
      () => this.#waiting.delete(request),
    );
  }

  #index(order: Order<Data>): void {
    const versions = isLive(order) ? [order.placement, order.request?.signed?.placement].flatMap((each) => each ?? []) : [];
    const chainIds = versions.flatMap((each) => chainIdOf(each) ?? []);
    for (const id of this.#chainIds.get(order) ?? []) this.#byChainId.delete(id);
    for (const id of chainIds) this.#byChainId.set(id, order);
    this.#chainIds.set(order, chainIds);
    if (isLive(order)) this.live.set(order.id, order);
    else this.live.delete(order.id);
    this.due[isLive(order) && (order.request !== undefined || order.mustCancel) ? "add" : "delete"](order);
    this.triggers[versions.some(isWaitingTrigger) ? "add" : "delete"](order);
  }
}

/** The id in the markets' events. A trigger that waits has none. */
const chainIdOf = ({ id, trigger, firedId }: Placement): number | undefined => (trigger === undefined ? id : firedId);
