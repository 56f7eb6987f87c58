/** Sends the orders' requests to the chain, and reads the chain's events back. Successes are reported from events, in the chain's order.
 *  A failure is reported once the events of its block are, so that it has the order's true status. */

import { setTimeout as pause } from "node:timers/promises";
import { ClientError, type Receipt } from "../../client/index.ts";
import type { MarketChange } from "../../client/market_answers.ts";
import { cancelOrder } from "../../client/market_operations.ts";
import { fromHex, toHex } from "../../types/bytes.ts";
import { isLive, type Order, type Refusal, type Request } from "./order.ts";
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
/** An urgent transaction has at most 128 slots (MK20). */
const CANCELS_MAX = 64;
const RETRY_MS = 1_000;
/** Each cancel that fails costs a fee. */
const CANCEL_RETRY_MS = 5_000;
/** Reading so many blocks again after a crash is cheaper than a sync for each. */
const UNSAVED_BLOCKS_MAX = 256;

export class Trader {
  readonly #options: TraderOptions;
  readonly #placing = new Set<Order>();
  readonly #cancelling = new Set<Order>();
  #height: number;
  #nextBlock = Promise.withResolvers<void>();

  constructor(options: TraderOptions) {
    this.#options = options;
    this.#height = options.store.counters.height;
  }

  /** FX2: reads on from the last stored block. It ends only by throwing, or when the gateway stops. */
  async follow(): Promise<void> {
    const { venue, store, orders, commit, signal } = this.#options;
    const types = ["block", "fill", "rested", "gone"] as const;
    let events: MarketChange[] = [];
    for await (const event of venue.watch({ from: this.#height + 1, account: venue.owner, types, signal })) {
      if (event.type === "fill" || event.type === "rested" || event.type === "gone") events.push(event);
      if (event.type !== "block") continue;
      if ((events.length > 0 && orders.live.size > 0) || event.height >= store.counters.height + UNSAVED_BLOCKS_MAX)
        commit(() => {
          orders.applyBlock(events);
          store.counters.height = event.height;
        });
      events = [];
      this.#height = event.height;
      this.#nextBlock.resolve();
      this.#nextBlock = Promise.withResolvers();
    }
  }

  /** Starts all that is due. Call it after each change. */
  advance(): void {
    const due: Order[] = [];
    for (const order of this.#options.orders.live.values()) {
      const { request } = order;
      if (request === undefined ? order.mustCancel : request.type === "cancel") {
        if (!this.#cancelling.has(order)) due.push(order);
      } else if (request !== undefined && !this.#placing.has(order) && this.#placing.size < PLACING_MAX)
        this.#start(this.#placing, [order], () => this.#place(order, request));
    }
    for (let at = 0; at < due.length; at += CANCELS_MAX) {
      const orders = due.slice(at, at + CANCELS_MAX);
      this.#start(this.#cancelling, orders, () => this.#cancel(orders));
    }
  }

  #start(busy: Set<Order>, orders: readonly Order[], task: () => Promise<void>): void {
    for (const order of orders) busy.add(order);
    // A task may commit at once, which must not happen within `advance`.
    Promise.resolve()
      .then(task)
      .then(() => {
        for (const order of orders) busy.delete(order);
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

  async #signAndSend(order: Order, request: Request): Promise<Receipt | Refusal> {
    const { venue, store, commit, signal } = this.#options;
    // The counter is stored with the signed bytes.
    const id = store.nextId();
    const { operations, placement, canTake } = await prepare(venue, { order, request, id });
    if (order.mustCancel) return { reason: "other", text: "The session ended before the request was sent." };
    if (Date.now() - request.sentMs > REQUEST_AGE_MS_MAX)
      return { reason: "stale", text: `The request is older than ${REQUEST_AGE_MS_MAX / 1_000} s, and was not sent.` };
    const onSigned = ({ bytes }: { readonly bytes: Uint8Array }): void =>
      commit(() => {
        request.signed = { bytes: toHex(bytes), placement: { ...placement, id } };
        if (isLive(order)) store.saveOrder(order);
      });
    // Undefined seals it if the chain can.
    return venue.send(operations, { sealed: canTake ? undefined : false, prove: false, onSigned, signal });
  }

  /** A cancel can safely be signed twice, so its bytes are not stored. */
  async #cancel(cancelled: readonly Order[]): Promise<void> {
    const { venue, orders, commit, log, signal } = this.#options;
    const requests = cancelled.map(({ request }) => request);
    const operations = cancelled.flatMap(({ placement }) =>
      placement === undefined ? [] : [cancelOrder({ market: placement.market, subaccount: placement.subaccount, id: placement.id })],
    );
    const outcome = await this.#outcomeOf(venue.send(operations, { urgent: true, prove: false, signal }));
    const open = cancelled.filter(isLive);
    if (open.length === 0) return;
    const refusal = "reason" in outcome ? outcome : { reason: "other", text: "The order is still open." };
    commit(() => {
      for (const [at, order] of cancelled.entries()) if (order.request === requests[at]) orders.refuse(order, refusal);
    });
    if (!open.some(({ mustCancel }) => mustCancel)) return;
    log(`${open.length} orders are still open after a cancel, which will be repeated: ${refusal.text}`);
    await pause(CANCEL_RETRY_MS, undefined, { signal });
  }

  /** Waits, however long it takes, until the transaction is executed and its block reported, or can no longer be executed. */
  async #outcomeOf(first: Promise<Receipt | Refusal>): Promise<Receipt | Refusal> {
    const { venue, signal } = this.#options;
    for (let sending = first; ; ) {
      const result = await sending.catch((error: unknown) => (error instanceof ClientError ? error : Promise.reject(error)));
      signal.throwIfAborted();
      const receipt = result instanceof ClientError ? result.receipt : result;
      while (receipt !== undefined && "height" in receipt && this.#height < receipt.height) await this.#nextBlock.promise;
      if (!(result instanceof ClientError)) return result;
      const { transaction, mayHappenUntil, reason, message } = result;
      if (transaction === undefined || mayHappenUntil === "never") return { reason, text: message };
      if (this.#height > mayHappenUntil) return { reason: "other", text: "The transaction expired before a block included it." };
      await pause(RETRY_MS, undefined, { signal });
      sending = venue.resume(transaction, { prove: false, signal });
    }
  }
}
