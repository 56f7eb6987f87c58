/** Applies the chain's events to the orders, a block at a time (OM2), and the ends of triggers from the node's index (OM6). */

import { pause } from "../../client/events.ts";
import type { MarketChange } from "../../client/market_answers.ts";
import { ClientError } from "../../client/modules/errors.ts";
import type { EndedTrigger } from "../../modules/margin/wire/history_routes.ts";
import { originOfOrderId } from "../../types/markets/history_routes.ts";
import type { Order } from "./order.ts";
import type { Orders } from "./orders.ts";
import { type Gone, type ReductionEnd, reductionEndOf } from "./reductions.ts";
import type { OrderStore } from "./store.ts";
import { isWaitingTrigger, type TriggerTerms } from "./terms.ts";
import type { Venue } from "./venue.ts";

export interface FollowerOptions<Data> {
  readonly venue: Venue;
  readonly store: OrderStore<Data>;
  readonly orders: Orders<Data>;
  /** Writes a change, and has it committed soon. Throws once `signal` has aborted. */
  readonly commit: (change: () => void) => void;
  readonly fail: (error: unknown) => void;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
}

/** Reading so many blocks again after a crash is cheaper than a sync for each. */
const UNSAVED_BLOCKS_MAX = 256;
/** A trigger that ends without firing has no event on the order link. */
const TRIGGER_POLL_MS = 1_000;
/** The index is a moment behind its block. */
const INDEX_PAUSE_MS = 10;
/** With pauses that double, so many reads take about 2.5 s. */
const FILL_READS_MAX = 8;

export class Follower<Data> {
  readonly #options: FollowerOptions<Data>;
  /** The last block that is applied. */
  height: number;
  #nextBlock = Promise.withResolvers<void>();
  /** The last block whose events are applied. `height` follows once the ends of its triggers are too. */
  #eventsHeight = 0;
  #isFailureLogged = false;

  constructor(options: FollowerOptions<Data>) {
    this.#options = options;
    this.height = options.store.counters.height;
  }

  /** Reads on from the last stored block. It ends only by throwing, or when `signal` aborts. */
  async follow(): Promise<void> {
    const { venue, store, fail, signal } = this.#options;
    this.height = store.counters.height;
    this.#eventsHeight = this.height;
    this.#pollTriggers().catch(fail);
    let events: MarketChange[] = [];
    let applying = Promise.resolve();
    const onHeight = (height: number): void => {
      const own = events;
      events = [];
      applying = applying.then(() => this.#applyBlock(height, own));
      applying.catch(fail);
    };
    const types = ["fill", "rested", "gone"] as const;
    for await (const event of venue.watch({ from: this.height + 1, account: venue.owner, types, onHeight, signal })) {
      // While a block waits for the index, no further events are read.
      await applying;
      if (event.type === "fill" || event.type === "rested" || event.type === "gone") events.push(event);
    }
  }

  async reach(height: number): Promise<void> {
    while (this.height < height) await this.#nextBlock.promise;
  }

  /** Applies the ends of triggers, at least those up to this height. It waits out a node that does not answer. */
  async readTriggers(height: number, { readsWaiting = false } = {}): Promise<void> {
    const { orders, log, signal } = this.#options;
    for (let pauseMs = INDEX_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, TRIGGER_POLL_MS)) {
      try {
        const bySubaccount = Map.groupBy(
          orders.triggers,
          (order) => (order.placement ?? order.request?.signed?.placement)?.subaccount ?? 0,
        );
        const needed = readsWaiting ? Math.max(height, await this.#readWaiting(bySubaccount)) : height;
        const heights = await Promise.all([...bySubaccount].map(([subaccount, own]) => this.#readEnds(subaccount, own)));
        this.#isFailureLogged = false;
        if (heights.every((toHeight) => toHeight >= needed)) return;
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        if (!this.#isFailureLogged) log(`the history of triggers cannot be read, and is asked for again: ${error.message}`);
        this.#isFailureLogged = true;
      }
      await pause(pauseMs, signal);
      signal.throwIfAborted();
    }
  }

  async #applyBlock(height: number, events: readonly MarketChange[]): Promise<void> {
    const { store, orders, commit, signal } = this.#options;
    if (signal.aborted) return;
    const isUnknown = ({ id }: { readonly id: number }): boolean => originOfOrderId(id) === "trigger" && orders.ofChainId(id) === undefined;
    const steps = orders.triggers.size > 0 ? events.flatMap((event) => orders.stepsOf(event)) : [];
    if (steps.some(isUnknown)) await this.readTriggers(height, { readsWaiting: true });
    const reductionEnds = new Map<MarketChange, ReductionEnd | undefined>();
    for (const event of events)
      if (event.type === "gone" && event.why === "money") reductionEnds.set(event, await this.#reductionEndOf(event));
    if ((events.length > 0 && orders.live.size > 0) || height >= store.counters.height + UNSAVED_BLOCKS_MAX)
      commit(() => {
        orders.applyBlock(events, reductionEnds);
        store.counters.height = height;
      });
    this.#eventsHeight = height;
    if (steps.some(({ id }) => orders.persistentOf(id) !== undefined)) await this.readTriggers(height);
    this.height = height;
    this.#nextBlock.resolve();
    this.#nextBlock = Promise.withResolvers();
  }

  /** OM10. Undefined for any other order, and if the node's history does not tell in time. */
  async #reductionEndOf(gone: Gone): Promise<ReductionEnd | undefined> {
    const { venue, orders, signal } = this.#options;
    const order = signal.aborted || gone.owner !== venue.owner ? undefined : orders.ofChainId(gone.id);
    const signed = order?.request?.signed?.placement;
    const placement = signed?.id === gone.id ? signed : order?.placement;
    if (placement?.isReduceOnly !== true) return undefined;
    const query = { subaccount: placement.subaccount, market: placement.market, toMs: gone.timeMs };
    for (let reads = 0; reads < FILL_READS_MAX && !signal.aborted; reads++) {
      const page = await venue.marginFills(query).catch((error) => (error instanceof ClientError ? undefined : Promise.reject(error)));
      if (page !== undefined && page.toHeight >= gone.height) return reductionEndOf(gone, page);
      await pause(INDEX_PAUSE_MS * 2 ** reads, signal);
    }
    return undefined;
  }

  async #pollTriggers(): Promise<void> {
    const { signal } = this.#options;
    while (!signal.aborted) {
      await this.readTriggers(0, { readsWaiting: true });
      await pause(TRIGGER_POLL_MS, signal);
    }
  }

  /** OM11: notes the ids under which the persistent triggers trade, and the triggers that have moved. Returns a height
   *  by which those that it misses have ended. */
  async #readWaiting(bySubaccount: ReadonlyMap<number, readonly Order<Data>[]>): Promise<number> {
    const { venue } = this.#options;
    let isMissing = false;
    for (const [subaccount, own] of bySubaccount) {
      const versions = own.flatMap((order) =>
        [order.placement, order.request?.signed?.placement].flatMap((each) => (each?.persists ? { order, id: each.id } : [])),
      );
      const waiting = await venue.waitingTriggers(subaccount);
      for (const order of own)
        this.#noteMove(
          order,
          waiting.find(({ id }) => id === order.placement?.id),
        );
      for (const { order, id } of versions) {
        const orderId = waiting.find((each) => each.id === id)?.orderId;
        if (orderId === undefined) isMissing = true;
        else this.#noteOrderId(order, orderId);
      }
    }
    return isMissing ? venue.height() : 0;
  }

  #noteMove(order: Order<Data>, terms: TriggerTerms | undefined): void {
    const { orders, commit } = this.#options;
    if (terms !== undefined && terms.market > (order.placement?.market ?? terms.market))
      commit(() => orders.applyTriggerMove(order, terms));
  }

  #noteOrderId(order: Order<Data>, orderId: number): void {
    const { store, orders, commit, signal } = this.#options;
    signal.throwIfAborted();
    if (orders.ofChainId(orderId) === undefined) commit(() => store.noteChainId(orderId, order));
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
      if (ofAccepted?.terms) this.#noteMove(order, { ...ofAccepted.terms, market: ofAccepted.market });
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
    const { orders } = this.#options;
    if (!orders.triggers.has(order)) return;
    if (isSigned) orders.accept(order, end.terms?.placedMs ?? end.timeMs);
    // OM11, OM12: its own fills and those of its sibling come first.
    const followsFills = order.placement?.persists || (order.placement?.entryId !== undefined && end.why !== "fired");
    if (!followsFills || end.height <= this.#eventsHeight) orders.applyTriggerEnd(order, end);
  }
}
