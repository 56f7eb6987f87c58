/** Follows a gateway's triggers before version 3 of margin, where they have no events on the order link (OM15). Experimental. */

import { pause } from "../../../client/events.ts";
import { hasTriggerEvents } from "../../modules/margin/versions.ts";
import type { EndedTrigger } from "../../modules/margin/wire/history_routes.ts";
import { originOfOrderId } from "../../types/markets/history_routes.ts";
import { type Order, openLotsOf, subaccountOf } from "./order.ts";
import type { Orders, Step } from "./orders.ts";
import { readUntilAnswered } from "./retry.ts";
import { isWaitingTrigger, type Placement } from "./terms.ts";
import { restateTrigger } from "./trigger_changes.ts";
import type { TriggerState, Venue } from "./venue.ts";

interface PollingOptions<Data> {
  readonly venue: Venue;
  readonly orders: Orders<Data>;
  /** The last block whose events are applied. */
  readonly eventsHeight: () => number;
  readonly commit: (change: () => void) => void;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
}

type BySubaccount<Data> = ReadonlyMap<number, readonly Order<Data>[]>;

const POLL_MS = 1_000;
const POLLS_PER_VERSION_READ = 5;

export class PolledTriggers<Data> {
  /** As last read. */
  marginVersion: number;
  readonly #options: PollingOptions<Data>;
  /** For a trigger that has moved, the height of the state that gave its size. */
  readonly #sizeHeights = new WeakMap<Order<Data>, number>();
  /** For an exit's version, its size in the last poll, and the height of the first poll with that size. */
  readonly #polledSizes = new WeakMap<Placement, { readonly size: number; readonly height: number }>();

  constructor(options: PollingOptions<Data>, marginVersion: number) {
    this.#options = options;
    this.marginVersion = marginVersion;
  }

  /** Resolves once the chain has events of triggers. Throws once `signal` has aborted. */
  async pollUntilUpgrade(): Promise<void> {
    const { venue, signal } = this.#options;
    for (let polls = 1; !hasTriggerEvents(this.marginVersion); polls++) {
      await this.read(0, { readsWaiting: true });
      await pause(POLL_MS, signal);
      if (polls % POLLS_PER_VERSION_READ !== 0) continue;
      const { version } = await readUntilAnswered("the version of margin", () => venue.marginVersion(), this.#options);
      this.marginVersion = Math.max(this.marginVersion, version);
    }
  }

  /** Applies the ends of triggers, at least those up to this height. */
  async read(height: number, { readsWaiting = false } = {}): Promise<void> {
    const readOnce = async (): Promise<true | undefined> => {
      const bySubaccount = Map.groupBy(this.#options.orders.triggers, (order) => subaccountOf(order) ?? 0);
      const needed = readsWaiting ? Math.max(height, await this.#readWaiting(bySubaccount)) : height;
      const heights = await Promise.all([...bySubaccount].map(([subaccount, own]) => this.#readEnds(subaccount, own)));
      return heights.every((toHeight) => toHeight >= needed) || undefined;
    };
    await readUntilAnswered("the history of triggers", readOnce, this.#options);
  }

  /** Finds the triggers that have sent the block's orders. */
  async beforeBlock(height: number, steps: readonly Step[]): Promise<void> {
    const isUnknown = ({ id }: Step): boolean => originOfOrderId(id) === "trigger" && this.#options.orders.ofChainId(id) === undefined;
    if (steps.some(isUnknown)) await this.read(height, { readsWaiting: true });
  }

  /** Call it within the block's `write`, before its events are applied. */
  noteAttempts(steps: readonly Step[]): void {
    const { orders } = this.#options;
    for (const { id, event } of steps) {
      const order = orders.persistentOf(id);
      if (order !== undefined && order.placement === undefined) orders.accept(order, event.timeMs);
      if (event.type !== "fill" || order === undefined) continue;
      // A state that was read ahead of the events allows for this fill already.
      if (order.placement !== undefined && event.height <= (this.#sizeHeights.get(order) ?? 0))
        order.placement = { ...order.placement, size: event.size + order.placement.size };
      if (order.request?.signed === undefined) continue;
      // The chain does not refuse a replacement that this fill overtakes, so its whole size will be open.
      const { signed } = order.request;
      order.request.signed = { ...signed, placement: { ...signed.placement, size: signed.placement.size + event.size } };
    }
  }

  /** Ends the persistent triggers that have traded in the block for the last time. */
  async afterBlock(height: number, steps: readonly Step[]): Promise<void> {
    if (steps.some(({ id }) => this.#options.orders.persistentOf(id) !== undefined)) await this.read(height);
  }

  /** Whether a trigger among these versions waits, although a node may have forgotten their transaction. */
  async isPlaced(versions: readonly Placement[]): Promise<boolean> {
    const { venue, eventsHeight } = this.#options;
    const trigger = versions.find(isWaitingTrigger);
    if (trigger === undefined) return false;
    const read = () => venue.waitingTriggers(trigger.subaccount, eventsHeight());
    const { height, triggers } = await readUntilAnswered("the list of triggers", read, this.#options);
    if (triggers.some(({ id }) => id === trigger.id)) return true;
    // This accepts one that has ended already.
    await this.read(height);
    return false;
  }

  /** Notes the ids under which the persistent triggers trade, and the triggers that have moved. Returns a height by which those that it
   *  misses have ended. */
  async #readWaiting(bySubaccount: BySubaccount<Data>): Promise<number> {
    const { venue } = this.#options;
    let endedHeight = 0;
    for (const [subaccount, own] of bySubaccount) {
      const versions = own.flatMap((order) =>
        [order.placement, order.request?.signed?.placement].flatMap((each) => (each?.persists ? { order, id: each.id } : [])),
      );
      const { height, triggers } = await venue.waitingTriggers(subaccount, this.#options.eventsHeight());
      const withId = (id: number | undefined) => triggers.find((each) => each.id === id);
      for (const order of own) if (this.#noteMove(order, withId(order.placement?.id))) this.#sizeHeights.set(order, height);
      for (const order of own) this.#noteCut(order, withId(order.placement?.id), height);
      for (const { order, id } of versions) {
        const orderId = withId(id)?.orderId;
        if (orderId === undefined) endedHeight = Math.max(endedHeight, height);
        else this.#noteOrderId(order, orderId);
      }
    }
    return endedHeight;
  }

  /** Returns whether it has moved. */
  #noteMove(order: Order<Data>, state: TriggerState | undefined): boolean {
    const { orders, commit } = this.#options;
    const hasMoved = state !== undefined && orders.triggers.has(order) && state.market > (order.placement?.market ?? state.market);
    if (hasMoved) commit(() => restateTrigger(orders, order, state, Date.now()));
    return hasMoved;
  }

  /** X264: the chain cuts an exit when its entry ends or its sibling fills. A size counts once it has held across the applied events. */
  #noteCut(order: Order<Data>, state: TriggerState | undefined, height: number): void {
    const { orders, commit, eventsHeight } = this.#options;
    const { placement } = order;
    if (state === undefined || placement?.entryId === undefined || order.request !== undefined || !orders.triggers.has(order)) return;
    const last = this.#polledSizes.get(placement);
    const since = last?.size === state.size ? last : { size: state.size, height };
    this.#polledSizes.set(placement, since);
    const isCurrent = since.height <= eventsHeight() && eventsHeight() <= height && !orders.isRebuilding;
    if (isCurrent && !state.followsPosition && state.size < openLotsOf(order))
      commit(() => restateTrigger(orders, order, state, Date.now()));
  }

  #noteOrderId(order: Order<Data>, orderId: number): void {
    const { orders, commit, signal } = this.#options;
    signal.throwIfAborted();
    if (orders.ofChainId(orderId) === undefined) commit(() => orders.noteOrderId(order, orderId));
  }

  /** Returns the height up to which the index is read. */
  async #readEnds(subaccount: number, own: readonly Order<Data>[]): Promise<number> {
    const { venue, commit } = this.#options;
    const asked = own.map((order) => ({ order, placement: order.placement }));
    const aboveHeight = Math.min(...own.map(({ waitedHeight, request }) => waitedHeight ?? request?.signed?.height ?? 0));
    const { ends, toHeight } = await venue.endedTriggers(subaccount, aboveHeight);
    for (const { order, placement } of asked) {
      const endOf = (version: typeof placement) =>
        version && isWaitingTrigger(version) ? ends.find(({ id, market }) => id === version.id && market >= version.market) : undefined;
      const signed = order.request?.signed?.placement;
      const [ofSigned, ofAccepted] = [endOf(signed), endOf(order.placement)];
      if (ofAccepted?.terms) this.#noteMove(order, { ...ofAccepted, ...ofAccepted.terms, subaccount, orderId: undefined });
      for (const each of [ofSigned, ofAccepted]) if (each?.terms?.persists && each.orderId !== null) this.#noteOrderId(order, each.orderId);
      // OM5: while a replacement is under way, a cancel may be its first half.
      const isReplaced = signed !== undefined && ofAccepted?.why === "cancelled";
      const end = ofSigned ?? (isReplaced ? undefined : ofAccepted);
      if (end !== undefined) commit(() => this.#applyEnd(order, end, { isSigned: end === ofSigned }));
      else if (signed === undefined && order.placement === placement) order.waitedHeight = Math.max(order.waitedHeight ?? 0, toHeight);
    }
    return toHeight;
  }

  #applyEnd(order: Order<Data>, end: EndedTrigger, { isSigned }: { readonly isSigned: boolean }): void {
    const { orders, eventsHeight } = this.#options;
    // OM14: an order that is ahead of the events cannot be compared with the state.
    if (!orders.triggers.has(order) || (orders.isRebuilding && end.height > eventsHeight() + 1)) return;
    if (isSigned) orders.accept(order, end.terms?.placedMs ?? end.timeMs);
    // OM11, OM12: its own fills and those of its sibling come first.
    const followsFills = order.placement?.persists || (order.placement?.entryId !== undefined && end.why !== "fired");
    if (!followsFills || end.height <= eventsHeight()) orders.applyTriggerEnd(order, end);
  }
}
