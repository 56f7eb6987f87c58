/** Applies the chain's events to a gateway's orders, a block at a time (OM2). Where no node has them, the state stands in (OM14). */

import { firstHeightOf, pause } from "../../../client/events.ts";
import { isOfNode, type RpcFailure } from "../../../client/http.ts";
import { ClientError } from "../../../client/modules/errors.ts";
import { MARKET_EVENTS } from "../../client/events.ts";
import type { MarketChange } from "../../client/market_answers.ts";
import { hasTriggerEvents, TRIGGER_EVENTS_VERSION } from "../../modules/margin/versions.ts";
import type { TriggerChange } from "../../types/markets/trigger_change.ts";
import type { Orders } from "./orders.ts";
import { PolledTriggers } from "./polled_triggers.ts";
import { type Comparison, readComparisons } from "./reconcile.ts";
import { type Gone, type ReductionEnd, reductionEndOf } from "./reductions.ts";
import { INDEX_PAUSE_MS, readUntilAnswered } from "./retry.ts";
import type { OrderStore } from "./store.ts";
import { applyTriggerChange, noteTriggerChange } from "./trigger_changes.ts";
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

type OrderEvent = MarketChange | TriggerChange;

/** Reading so many blocks again after a crash is cheaper than a sync for each. */
const UNSAVED_BLOCKS_MAX = 256;
/** With pauses that double, so many reads take about 2.5 s. */
const FILL_READS_MAX = 8;
const FIRST_STREAM_TRIES = 3;
const REOPEN_MS = 5_000;
const BOOK_EVENTS = ["fill", "rested", "gone"] as const;

export class Follower<Data> {
  /** The last block after which the orders were those of the chain. */
  height: number;
  /** Undefined once triggers are followed by their events (OM15). */
  polled: PolledTriggers<Data> | undefined;
  readonly #options: FollowerOptions<Data>;
  #nextBlock = Promise.withResolvers<void>();
  /** The last block whose events are applied, or skipped. */
  #eventsHeight = 0;
  #hasTriggerEvents = false;
  /** Those that wait for their block. Undefined unless the state is being compared. */
  #comparisons: Comparison[] | undefined;

  constructor(options: FollowerOptions<Data>) {
    this.#options = options;
    this.height = options.store.counters.height;
  }

  /** The version that requests may use. Only events show the result of an amendment. */
  get marginVersion(): number {
    return this.polled === undefined ? TRIGGER_EVENTS_VERSION : Math.min(this.polled.marginVersion, TRIGGER_EVENTS_VERSION - 1);
  }

  /** Reads on from the last stored block. It ends only by throwing, or when `signal` aborts. */
  async follow(marginVersion: number): Promise<void> {
    const { store, orders, fail, signal } = this.#options;
    const { counters } = store;
    this.height = orders.isRebuilding ? 0 : counters.height;
    this.#eventsHeight = counters.height;
    if (hasTriggerEvents(marginVersion) && orders.triggers.size === 0) counters.hasTriggerEvents = true;
    if (!counters.hasTriggerEvents)
      this.polled = new PolledTriggers({ ...this.#options, eventsHeight: () => this.#eventsHeight }, marginVersion);
    const upgrade = new AbortController();
    if (this.polled === undefined || hasTriggerEvents(marginVersion)) upgrade.abort();
    else this.polled.pollUntilUpgrade().then(() => upgrade.abort(), fail);
    for (let isFirst = true; !signal.aborted; isFirst = false) {
      this.#hasTriggerEvents = upgrade.signal.aborted;
      if (orders.isRebuilding || (this.#hasTriggerEvents && this.polled !== undefined)) {
        this.#comparisons = await readUntilAnswered("the state of the orders", () => this.#readState(), this.#options);
        await this.#endBlock();
      }
      try {
        const ending = this.#hasTriggerEvents ? signal : AbortSignal.any([signal, upgrade.signal]);
        await (isFirst ? this.#firstStream(ending) : this.#stream(ending));
      } catch (error) {
        if (!(error instanceof ClientError)) throw error;
        const firstHeight = firstHeightOf(error.cause as RpcFailure | undefined);
        if (firstHeight > this.#eventsHeight + 1) this.#skipTo(firstHeight - 1);
        else if (isFirst) throw error;
        // The SDK waits out a node or its proxy only for a stream that has worked, and this one continues such a stream.
        else await this.#pauseAfter(error);
      }
    }
  }

  async reach(height: number): Promise<void> {
    while (this.height < height || this.#options.orders.isRebuilding) await this.#nextBlock.promise;
  }

  /** OM2: a proxy may be down at the start. One that keeps refusing the events while it passes other requests is set up wrongly. */
  async #firstStream(signal: AbortSignal): Promise<void> {
    for (let tries = 1; ; tries++) {
      try {
        return await this.#stream(signal);
      } catch (error) {
        const failure = error instanceof ClientError ? (error.cause as RpcFailure | undefined) : undefined;
        if (failure?.type !== "refused" || isOfNode(failure) || tries === FIRST_STREAM_TRIES) throw error;
      }
      await readUntilAnswered("the chain's height", () => this.#options.venue.height(), this.#options);
    }
  }

  async #stream(signal: AbortSignal): Promise<void> {
    const { venue, fail } = this.#options;
    let events: OrderEvent[] = [];
    let applying = Promise.resolve();
    const onHeight = (height: number): void => {
      const own = events;
      events = [];
      applying = applying.then(() => this.#applyBlock(height, own));
      applying.catch(fail);
    };
    // A chain with the first version of margin has no events of triggers.
    const types = this.#hasTriggerEvents ? ([...BOOK_EVENTS, "trigger"] as const) : BOOK_EVENTS;
    try {
      for await (const event of venue.watch(
        { from: this.#eventsHeight + 1, account: venue.owner, types, onHeight, signal },
        MARKET_EVENTS,
      )) {
        // While a block waits for the index, no further events are read.
        await applying;
        if (event.type === "fill" || event.type === "rested" || event.type === "gone") events.push(event);
        else if (event.type === "trigger" && event.owner === venue.owner) events.push(event);
      }
    } finally {
      await applying;
    }
  }

  /** Undefined if the node is still before the upgrade that another one has shown. */
  async #readState(): Promise<Comparison[] | undefined> {
    const { venue, orders } = this.#options;
    const { version, height } = await venue.marginVersion();
    if (this.#hasTriggerEvents && !hasTriggerEvents(version)) return undefined;
    return readComparisons(venue, orders, Math.max(this.#eventsHeight, height));
  }

  #pauseAfter({ message }: ClientError): Promise<void> {
    this.#options.log(`the events are asked for again: ${message}`);
    return pause(REOPEN_MS, this.#options.signal);
  }

  /** OM14: `height` is the last block that no node has. */
  #skipTo(height: number): void {
    const { store, orders, commit, log } = this.#options;
    const gap = `no node has the events of blocks ${this.#eventsHeight + 1} to ${height}`;
    log(`warning: ${gap}, so their fills are not reported; ${orders.live.size} orders are compared with the chain's state`);
    commit(() => Object.assign(store.counters, { height, gapHeight: height, isRebuilding: true }));
    this.#eventsHeight = height;
  }

  async #applyBlock(height: number, events: readonly OrderEvent[]): Promise<void> {
    const { store, orders, commit, signal } = this.#options;
    if (signal.aborted) return;
    const steps = events.flatMap((event) => (event.type === "trigger" ? [] : orders.stepsOf(event)));
    const polled = orders.triggers.size > 0 ? this.polled : undefined;
    if (polled !== undefined) await polled.beforeBlock(height, steps);
    const reductionEnds = new Map<MarketChange, ReductionEnd | undefined>();
    for (const event of events)
      if (event.type === "gone" && event.why === "money") reductionEnds.set(event, await this.#reductionEndOf(event));
    if ((events.length > 0 && orders.live.size > 0) || height >= store.counters.height + UNSAVED_BLOCKS_MAX)
      commit(() => {
        orders.acceptPlaced(steps);
        for (const event of events) if (event.type === "trigger") noteTriggerChange(orders, event);
        polled?.noteAttempts(steps);
        for (const event of events) {
          if (event.type === "trigger") applyTriggerChange(orders, event);
          else orders.applyEvent(event, reductionEnds.get(event));
        }
        store.counters.height = height;
      });
    this.#eventsHeight = height;
    if (polled !== undefined) await polled.afterBlock(height, steps);
    await this.#endBlock();
  }

  async #endBlock(): Promise<void> {
    if (this.#comparisons !== undefined) await this.#compare(this.#comparisons);
    if (this.#options.orders.isRebuilding) return;
    this.height = this.#eventsHeight;
    this.#nextBlock.resolve();
    this.#nextBlock = Promise.withResolvers();
  }

  /** A state is compared at its own height, or a fill before it would count twice. */
  async #compare(waiting: Comparison[]): Promise<void> {
    const { store, commit } = this.#options;
    const height = this.#eventsHeight;
    if ((waiting[0]?.height ?? 0) > height) return;
    await this.polled?.read(height);
    commit(() => {
      while (waiting[0] !== undefined && waiting[0].height <= height) waiting.shift()?.apply();
      store.counters.height = height;
      if (waiting.length > 0) return;
      Object.assign(store.counters, { isRebuilding: false, hasTriggerEvents: this.#hasTriggerEvents });
      this.#comparisons = undefined;
      if (this.#hasTriggerEvents) this.polled = undefined;
    });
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
}
