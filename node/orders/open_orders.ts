/** The transactions that came over links and have no outcome yet. Each gets exactly one: refused, dropped or its result (OL2, OL3). */

import type { ExecutedBlock } from "../../engine/replica/interface.ts";
import type { Receipts, Refusal, TransactionReceipt } from "../../types/application.ts";
import { hashesOf } from "../../types/collections/hash_column.ts";
import { HashMap } from "../../types/collections/hash_map.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { receiptsOfBundle } from "../driver/effects.ts";
import type { LanePosition, NodeCore, TransactionStatus } from "../rpc/core.ts";
import type { OrderLinkLimits } from "./limits.ts";
import type { Link } from "./link.ts";
import { type Naming, type Result, writeRefusal, writeResult } from "./records.ts";

export interface OpenOrder {
  readonly link: Link;
  readonly number: number;
  readonly hash: TransactionHash;
  /** When it was accepted, or last looked up. Undefined while it waits for its validation result. */
  seenAtMs: number | undefined;
}

const FORGOTTEN: Refusal = {
  code: "forgotten",
  canRetry: true,
  advice: "this node no longer knows the transaction; send the same bytes again, to any node",
};
/** The most lookups of one sweep. */
const LOOKUPS_MAX = 256;

export class OpenOrders {
  count = 0;
  readonly outcomes = { executed: 0, refused: 0, dropped: 0 };
  readonly #core: Naming & Pick<NodeCore, "transaction" | "lookUp">;
  readonly #limits: OrderLinkLimits;
  /** The same bytes may come more than once, and over several links. */
  readonly #byHash: HashMap<Set<OpenOrder>>;
  readonly #byLink = new Map<Link, Set<OpenOrder>>();

  constructor(core: Naming & Pick<NodeCore, "transaction" | "lookUp">, limits: OrderLinkLimits) {
    this.#core = core;
    this.#limits = limits;
    this.#byHash = new HashMap(limits.allOpenMax + limits.linksMax * limits.openMin);
  }

  hasRoomFor(link: Link): boolean {
    const { openMax, openMin, allOpenMax } = this.#limits;
    return (this.#byLink.get(link)?.size ?? 0) < (this.count < allOpenMax ? openMax : openMin);
  }

  isOpen(order: OpenOrder): boolean {
    return this.#byLink.get(order.link)?.has(order) === true;
  }

  add(order: OpenOrder): void {
    const { link, hash } = order;
    if (this.#byHash.get(hash)?.add(order) === undefined) this.#byHash.set(hash, new Set([order]));
    if (this.#byLink.get(link)?.add(order) === undefined) this.#byLink.set(link, new Set([order]));
    this.count += 1;
  }

  /** For a transaction that was never added too. */
  writeRefused(link: Link, number: number, refusal: Refusal): void {
    this.outcomes.refused += 1;
    writeRefusal(link, "refused", number, refusal);
  }

  refuse(order: OpenOrder, refusal: Refusal): void {
    if (this.#remove(order)) this.writeRefused(order.link, order.number, refusal);
  }

  /** Reports the outcome if the transaction has had one already. */
  lookUp(order: OpenOrder): void {
    if (this.#core.lookUp === undefined) this.#noteStatus(order, this.#core.transaction(order.hash));
    else void this.#core.lookUp(order.hash).then((status) => status && this.#noteStatus(order, status));
  }

  #noteStatus(order: OpenOrder, status: TransactionStatus): void {
    if (status.status === "final" && this.#remove(order)) this.#writeResult(order, status);
    else if (status.status === "unknown") this.#drop(order, status.refusal ?? FORGOTTEN);
  }

  /** A transaction can leave the pool without a report, as during state sync. So those that wait long are looked up, in turn. */
  sweep(nowMs: number): void {
    const lookupsMax = Math.ceil(LOOKUPS_MAX / this.#byLink.size);
    for (const orders of this.#byLink.values()) {
      const old = [...orders].filter(({ seenAtMs = nowMs }) => nowMs - seenAtMs >= this.#limits.keepAliveMs);
      for (const order of old.slice(0, lookupsMax)) {
        order.seenAtMs = nowMs;
        if (orders.delete(order)) orders.add(order);
        this.lookUp(order);
      }
    }
  }

  noteDropped(hash: TransactionHash, refusal: Refusal): void {
    if (this.count > 0) for (const order of this.#byHash.get(hash) ?? []) this.#drop(order, refusal);
  }

  noteExecuted(block: ExecutedBlock): void {
    const { height, sealedCount } = block.header;
    const { builder, value: paid = 0n } = block.built ?? {};
    const settle = (receipts: Receipts, placeAt: (index: number) => LanePosition): void => {
      const hashes = hashesOf(receipts);
      for (let index = 0; index < hashes.length && this.count > 0; index++) {
        const orders = this.#byHash.takeAt(hashes, index);
        if (orders === undefined) continue;
        const { code, operationCodes } = receipts.at(index) as TransactionReceipt;
        const result = { height, code, operationCodes, place: placeAt(index) };
        for (const order of orders) if (this.#unlink(order)) this.#writeResult(order, result);
      }
    };
    if (this.count === 0) return;
    settle(block.receipts, (index) =>
      index < sealedCount
        ? { lane: "sealed", position: index, builder, paid }
        : { lane: "open", position: index - sealedCount, builder, paid },
    );
    settle(receiptsOfBundle(block), (position) => ({ lane: "bundle", position, builder, paid }));
  }

  /** The transactions stay in the pool. */
  forget(link: Link): void {
    for (const order of this.#byLink.get(link) ?? []) this.#remove(order);
    this.#byLink.delete(link);
  }

  #writeResult({ link, number }: OpenOrder, result: Result): void {
    this.outcomes.executed += 1;
    writeResult(link, number, result, this.#core);
  }

  #drop(order: OpenOrder, refusal: Refusal): void {
    if (!this.#remove(order)) return;
    this.outcomes.dropped += 1;
    writeRefusal(order.link, "dropped", order.number, refusal);
  }

  /** False if the order was not open any more. */
  #remove(order: OpenOrder): boolean {
    const same = this.#byHash.get(order.hash);
    if (same?.delete(order) === true && same.size === 0) this.#byHash.take(order.hash);
    return this.#unlink(order);
  }

  #unlink(order: OpenOrder): boolean {
    const wasOpen = this.#byLink.get(order.link)?.delete(order) === true;
    if (wasOpen) this.count -= 1;
    return wasOpen;
  }
}
