/** The order links of a node. It submits what they bring (OL2), and sends results and events when a block is executed (OL3). It reads
 *  no certificate, so it never has one checked (SP14). */

import type { WebSocket } from "ws";
import { hashTransaction, noteHashes } from "../../crypto/hashes.ts";
import type { Refusal } from "../../types/application.ts";
import { AddressShares } from "../../types/collections/address_shares.ts";
import { hashesOf } from "../../types/collections/hash_column.ts";
import { Height } from "../../types/ids.ts";
import { ALWAYS_READ_BYTES_MAX } from "../../types/rpc/transactions.ts";
import { addressOf } from "../ingress/client_addresses.ts";
import { BatchResults } from "../ingress/client_batches.ts";
import type { OutcomeListener } from "../ingress/transaction_tracker.ts";
import type { NodeCore } from "../rpc/core.ts";
import { createEventFeeds, type EventFeeds } from "./event_feeds.ts";
import type { LinkRequest, OrderLinkHost } from "./interface.ts";
import type { OrderLinkLimits } from "./limits.ts";
import { END_REASONS, type EndReason, Link, type LinkOwner, sizeOf } from "./link.ts";
import { type OpenOrder, OpenOrders } from "./open_orders.ts";
import { createPriceFeed, type PriceFeed } from "./price_feed.ts";
import { type Naming, writeAccepted, writeHeight, writeHello } from "./records.ts";

export type LinkCore = Naming & Pick<NodeCore, "chainId" | "submit" | "closedTo" | "transaction" | "lookUp" | "acceptedAtMs" | "replica">;

interface Client extends LinkRequest {
  readonly address: string;
  nextNumber: number;
}

/** What the links of one address have brought in this turn of the event loop. */
interface Gathered {
  readonly connection: string;
  readonly transactions: Uint8Array[];
  readonly orders: OpenOrder[];
}

const TOO_MANY: Refusal = {
  code: "busy",
  canRetry: true,
  advice: "too many transactions of this link have no result yet; send the same bytes again when some have one",
  retryAfterMs: 50,
};

export class OrderLinks implements OrderLinkHost, OutcomeListener {
  readonly limits: OrderLinkLimits;
  readonly open: OpenOrders;
  readonly ends = new Map<EndReason, number>(END_REASONS.map((reason) => [reason, 0]));
  readonly #core: LinkCore;
  readonly #clients = new Map<Link, Client>();
  readonly #shares = new AddressShares<Link>();
  readonly #feeds: EventFeeds = createEventFeeds(() => this.#height);
  readonly #prices: PriceFeed;
  readonly #written = new Set<Link>();
  readonly #owner: LinkOwner;
  #gathered = new Map<string, Gathered>();
  /** The last block that the driver has reported. The replica may be ahead of it, by blocks that are not durable yet. */
  #height: Height;
  #keepAlive: ReturnType<typeof setInterval> | undefined;

  constructor(core: LinkCore, limits: OrderLinkLimits) {
    this.#core = core;
    this.limits = limits;
    this.open = new OpenOrders(core, limits);
    this.#height = core.replica.executedHeight;
    this.#prices = createPriceFeed(() => this.#height, limits.pricesMs);
    this.#owner = {
      limits,
      unsentBytes: 0,
      onTransactions: (link, transactions) => this.#gather(link, transactions),
      onWritten: (link) => {
        if (this.#written.size === 0) queueMicrotask(() => this.#flush());
        this.#written.add(link);
      },
      onDrained: () => this.#feeds.serve(),
      onEnd: (link, reason) => this.#forget(link, reason),
    };
  }

  get count(): number {
    return this.#clients.size;
  }

  get unsentBytes(): number {
    return this.#owner.unsentBytes;
  }

  hasRoomFor(connection: string, linksMax: number): boolean {
    return this.count < linksMax || this.#shares.replaceableBy(addressOf(connection)) !== undefined;
  }

  add(socket: WebSocket, request: LinkRequest, linksMax: number): void {
    const link = new Link(socket, this.#owner);
    const address = addressOf(request.connection);
    if (this.count >= linksMax) (this.#shares.replaceableBy(address) ?? link).end("replaced");
    if (link.isEnded) return;
    this.#shares.add(link, address);
    this.#clients.set(link, { ...request, address, nextNumber: 0 });
    this.#keepAlive ??= setInterval(() => this.#ping(), this.limits.keepAliveMs);
    writeHello(link, { chainId: this.#core.chainId, height: this.#height, openMax: this.limits.openMax });
    if (request.feeQuote !== undefined) this.#prices.add(link, request.feeQuote);
    if (request.feed === undefined) return;
    this.#feeds.add(link, { ...request.feed, from: request.feed.from ?? Height.next(this.#height) });
    this.#feeds.serve();
  }

  readonly onExecuted: OutcomeListener["onExecuted"] = (blocks) => {
    for (const block of blocks) {
      this.#height = block.header.height;
      this.open.noteExecuted(block);
    }
    // The driver's other effects, such as votes, come first.
    if (this.count > 0) queueMicrotask(() => this.#flush());
  };

  readonly onDropped: OutcomeListener["onDropped"] = (hash, refusal) => this.open.noteDropped(hash, refusal);

  /** Events join the message that has the block's results. */
  #flush(): void {
    this.#feeds.serve();
    for (const link of this.#written) link.flush();
    this.#written.clear();
  }

  #gather(link: Link, transactions: readonly Uint8Array[]): void {
    const client = this.#clients.get(link) as Client;
    const { connection, address } = client;
    this.#shares.noteUsed(link);
    // W2: a large message is refused unread, like a large request.
    const isLarge = transactions.reduce((sum, { length }) => sum + length, 0) > ALWAYS_READ_BYTES_MAX;
    const closed = isLarge ? this.#core.closedTo(connection) : undefined;
    for (const bytes of transactions) {
      const number = client.nextNumber;
      client.nextNumber = (number + 1) >>> 0;
      const refusal = closed ?? (this.open.hasRoomFor(link) ? undefined : TOO_MANY);
      if (refusal !== undefined) this.open.writeRefused(link, number, refusal);
      if (refusal !== undefined || link.isEnded) {
        link.noteChecked(sizeOf([bytes]));
        continue;
      }
      // The result may come before the validation result for the whole request, so the order is open from now on.
      const order = { link, number, hash: hashTransaction(bytes), seenAtMs: undefined };
      this.open.add(order);
      if (this.#gathered.size === 0) setImmediate(() => this.#submitAll());
      const gathered = this.#gathered.get(address) ?? { connection, transactions: [], orders: [] };
      this.#gathered.set(address, gathered);
      gathered.transactions.push(bytes);
      gathered.orders.push(order);
    }
  }

  #submitAll(): void {
    const all = this.#gathered;
    this.#gathered = new Map();
    for (const gathered of all.values()) void this.#submit(gathered);
  }

  /** Never rejects. */
  async #submit({ connection, transactions, orders }: Gathered): Promise<void> {
    const startMs = performance.now();
    noteHashes(transactions, hashesOf(orders));
    const results = await this.#core.submit(transactions, connection);
    for (const [index, order] of orders.entries()) {
      const { link, number, hash } = order;
      link.noteChecked(sizeOf([transactions[index] as Uint8Array]));
      const refusal = results instanceof BatchResults ? results.refusals.get(index) : results.at(index)?.refusal;
      if (refusal !== undefined) this.open.refuse(order, refusal);
      if (!this.open.isOpen(order)) continue;
      order.seenAtMs = startMs;
      if (this.#clients.get(link)?.wantsAcks === true) writeAccepted(link, number);
      // OL8: known bytes are accepted again, and may have been executed long ago.
      if (results.known?.has(index) ?? (this.#core.acceptedAtMs(hash) ?? Number.NEGATIVE_INFINITY) < startMs) this.open.lookUp(order);
    }
  }

  #ping(): void {
    const nowMs = performance.now();
    this.open.sweep(nowMs);
    for (const link of this.#clients.keys()) {
      writeHeight(link, this.#feeds.completeHeightOf(link) ?? this.#height);
      link.ping(nowMs);
    }
  }

  #forget(link: Link, reason: EndReason): void {
    this.#clients.delete(link);
    this.#shares.delete(link);
    this.#feeds.remove(link);
    this.#prices.remove(link);
    this.open.forget(link);
    this.ends.set(reason, (this.ends.get(reason) ?? 0) + 1);
    if (this.count > 0) return;
    clearInterval(this.#keepAlive);
    this.#keepAlive = undefined;
  }
}
