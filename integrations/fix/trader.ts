/** Sends the orders' requests to the chain, and reads the chain's events back. Successes are reported from events, in the chain's order.
 *  A failure is reported once the events of its block are, so that it has the order's true status. */

import { setTimeout as pause } from "node:timers/promises";
import { ClientError, type Receipt } from "../../client/index.ts";
import type { MarketChange } from "../../client/market_answers.ts";
import { cancelOrder } from "../../client/market_operations.ts";
import { notSent } from "../../client/markets/orders.ts";
import { fromHex, toHex } from "../../types/bytes.ts";
import { isLive, type Order, type Placement, type Refusal, type Request } from "./order.ts";
import type { Orders } from "./orders.ts";
import type { Store } from "./store.ts";
import { prepare } from "./terms.ts";
import type { Venue } from "./venue.ts";

export interface TraderOptions {
  readonly venue: Venue;
  readonly store: Store;
  readonly orders: Orders;
  /** Runs a change in a transaction of the store, and then sends what is due. Throws once `signal` has aborted. */
  readonly commit: (change: () => void) => void;
  readonly fail: (error: unknown) => void;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
}

/** FX7. */
const REQUEST_AGE_MS_MAX = 30_000;
/** Below the SDK's own limit, so that no order grows old in its queue. */
const PLACING_MAX = 32;
/** A priority transaction has at most 128 slots (MK20). */
const CANCELS_MAX = 64;
const RETRY_MS = 1_000;
/** Each cancel that fails costs a fee. */
const CANCEL_RETRY_MS = 5_000;
/** Reading so many blocks again after a crash is cheaper than a sync for each. */
const UNSAVED_BLOCKS_MAX = 256;

/** An order, and the version of it that a cancel names. */
interface Cancel {
  readonly order: Order;
  readonly placement: Placement;
}

export class Trader {
  readonly #options: TraderOptions;
  /** By OrderID. */
  readonly #placing = new Set<number>();
  /** By the id on the chain, so that the cancel of a replacement does not wait for that of the old order. */
  readonly #cancelling = new Set<number>();
  #height: number;
  #nextBlock = Promise.withResolvers<void>();

  constructor(options: TraderOptions) {
    this.#options = options;
    this.#height = options.store.counters.height;
  }

  /** FX2: reads on from the last stored block. It ends only by throwing, or when the gateway stops. */
  async follow(): Promise<void> {
    const { venue, store, orders, commit, signal } = this.#options;
    const types = ["fill", "rested", "gone"] as const;
    let events: MarketChange[] = [];
    const onHeight = (height: number): void => {
      if (signal.aborted) return;
      if ((events.length > 0 && orders.live.size > 0) || height >= store.counters.height + UNSAVED_BLOCKS_MAX)
        commit(() => {
          orders.applyBlock(events);
          store.counters.height = height;
        });
      events = [];
      this.#height = height;
      this.#nextBlock.resolve();
      this.#nextBlock = Promise.withResolvers();
    };
    for await (const event of venue.watch({ from: this.#height + 1, account: venue.owner, types, onHeight, signal }))
      if (event.type === "fill" || event.type === "rested" || event.type === "gone") events.push(event);
  }

  /** Starts all that is due. Call it after each change. */
  advance(): void {
    const due: Cancel[] = [];
    for (const order of this.#options.orders.live.values()) {
      const { request, placement } = order;
      // FX6: a replacement can be stuck for hundreds of blocks, so the cancel does not wait for it.
      const isDue = order.mustCancel || request?.type === "cancel";
      if (isDue && placement !== undefined && !this.#cancelling.has(placement.id)) due.push({ order, placement });
      if (request !== undefined && request.type !== "cancel" && !this.#placing.has(order.id) && this.#placing.size < PLACING_MAX)
        this.#start(this.#placing, [order.id], () => this.#place(order, request));
    }
    for (let at = 0; at < due.length; at += CANCELS_MAX) {
      const cancels = due.slice(at, at + CANCELS_MAX);
      const ids = cancels.map(({ placement }) => placement.id);
      this.#start(this.#cancelling, ids, () => this.#cancel(cancels));
    }
  }

  #start(busy: Set<number>, ids: readonly number[], task: () => Promise<void>): void {
    for (const id of ids) busy.add(id);
    // A task may commit at once, which must not happen within `advance`.
    Promise.resolve()
      .then(task)
      .then(() => {
        for (const id of ids) busy.delete(id);
        if (!this.#options.signal.aborted) this.advance();
      })
      .catch(this.#options.fail);
  }

  async #place(order: Order, request: Request): Promise<void> {
    const { venue, orders, commit, signal } = this.#options;
    const { signed } = request;
    // FX1: what was signed once is never signed again.
    const outcome = await this.#outcomeOf(
      signed === undefined ? this.#signAndSend(order, request) : venue.resume(fromHex(signed.bytes), { prove: false, signal }),
    );
    if (order.request === request) commit(() => ("reason" in outcome ? orders.refuse(order, outcome) : orders.accept(order, Date.now())));
  }

  async #signAndSend(order: Order, request: Request): Promise<Receipt> {
    const { venue, store, commit, signal } = this.#options;
    // The counter is stored with the signed bytes.
    const id = store.nextId();
    const { operations, placement, canTake } = await prepare(venue, { order, request, id });
    requireWanted(order, request);
    const onSigned = ({ bytes }: { readonly bytes: Uint8Array }): void => {
      // A slow node may have taken long over the draft.
      requireWanted(order, request);
      commit(() => {
        request.signed = { bytes: toHex(bytes), placement: { ...placement, id } };
        store.saveOrder(order);
      });
    };
    // Undefined seals it if the chain can.
    return venue.send(operations, { sealed: canTake ? undefined : false, prove: false, onSigned, signal });
  }

  /** A cancel can safely be signed twice, so its bytes are not stored. */
  async #cancel(cancels: readonly Cancel[]): Promise<void> {
    const { venue, orders, commit, log, signal } = this.#options;
    const asked = new Set(cancels.map(({ order }) => order.request));
    const operations = cancels.map(({ placement: { market, subaccount, id } }) => cancelOrder({ market, subaccount, id }));
    const outcome = await this.#outcomeOf(venue.send(operations, { urgent: true, prove: false, signal }));
    const open = cancels.flatMap(({ order, placement }) => (isLive(order) && order.placement?.id === placement.id ? [order] : []));
    if (open.length === 0) return;
    const refusal = "reason" in outcome ? outcome : { reason: "other", text: "The order is still open." };
    commit(() => {
      for (const order of open) if (order.request?.type === "cancel" && asked.has(order.request)) orders.refuse(order, refusal);
    });
    if (!open.some(({ mustCancel }) => mustCancel)) return;
    log(`${open.length} orders are still open after a cancel, which will be repeated: ${refusal.text}`);
    await pause(CANCEL_RETRY_MS, undefined, { signal });
  }

  /** Waits, however long it takes, until the transaction is executed and its block reported, or can no longer be executed. */
  async #outcomeOf(first: Promise<Receipt>): Promise<Receipt | Refusal> {
    const { venue, signal } = this.#options;
    for (let sending = first; ; ) {
      const result = await sending.catch((error: unknown) => (error instanceof ClientError ? error : Promise.reject(error)));
      signal.throwIfAborted();
      const receipt = result instanceof ClientError ? result.receipt : result;
      while (receipt !== undefined && this.#height < receipt.height) await this.#nextBlock.promise;
      if (!(result instanceof ClientError)) return result;
      const { transaction, mayHappenUntil, reason, message } = result;
      if (transaction === undefined || mayHappenUntil === "never") return { reason, text: message };
      if (this.#height > mayHappenUntil) return { reason: "other", text: "The transaction expired before a block included it." };
      await pause(RETRY_MS, undefined, { signal });
      sending = venue.resume(transaction, { prove: false, signal });
    }
  }
}

/** FX6, FX7. Throws ClientError "notSent". */
function requireWanted(order: Order, request: Request): void {
  if (order.request !== request) throw notSent("other", "The order has ended.");
  if (order.mustCancel) throw notSent("other", "The order's session ended before the request was sent.");
  if (Date.now() - request.sentMs > REQUEST_AGE_MS_MAX)
    throw notSent("stale", `The request is older than ${REQUEST_AGE_MS_MAX / 1_000} s, and was not sent.`);
}
