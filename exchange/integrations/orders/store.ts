/** What the order manager needs of its storage. */

import type { Order } from "./order.ts";

export interface Counters {
  /** The last block whose events are applied. */
  height: number;
  /** OM3: the last number of the series. */
  lastId: number;
  /** OM14: the last block whose events no node had, and whether the orders have yet to be compared with the state. */
  gapHeight?: number;
  isRebuilding?: boolean;
  /** OM15: the triggers are no longer polled. */
  hasTriggerEvents?: boolean;
}

export interface OrderStore<Data> {
  /** They are stored with each commit. */
  readonly counters: Counters;
  /** OM8: runs a change in the open transaction, and does not sync. After a throw, memory is ahead of the store, and nothing more is
   *  committed. All methods that change something must be called within it. */
  write<T>(change: () => T): T;
  /** Resolves once all that was written is durable. The calls of one turn of the event loop share a commit. */
  committed(): Promise<void>;
  nextId(): number;
  saveOrder(order: Order<Data>): void;
  /** Does nothing if an order has this client id already. An order that has ended is forgotten with its last one. */
  name(clientId: string, order: Order<Data>): void;
  noteChainId(chainId: number, order: Order<Data>): void;
  /** The oldest first. */
  liveOrders(): readonly Order<Data>[];
  order(id: number): Order<Data> | undefined;
  orderNamed(clientId: string): Order<Data> | undefined;
  orderOfChainId(chainId: number): Order<Data> | undefined;
}
