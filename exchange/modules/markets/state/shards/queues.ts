/** SH2, SH8: what the hub has for the other shards in the block under way. All of it is under the undo log, and nothing is posted while a
 *  scope is open, so no shard ever sees what the hub takes back. */

import { copyWords, writeInteger } from "../../../../../ledger/bank/amounts.ts";
import { recordOffset } from "../../../../../ledger/tables/record_table.ts";
import type { Undoable } from "../../../../../ledger/tables/undo_log.ts";
import { SHARDS_MAX } from "../../../../../types/markets/root_limits.ts";
import { FIELD, SUBACCOUNT } from "../market_layout.ts";
import type { MarketsState } from "../markets_state.ts";
import { type Credit, ENTRY, MEMBER, Rows } from "./messages.ts";

const ACTION_ENTRY = 1;
const ACTION_MEMBER = 2;
const ACTION_TRANSFER = 3;
/** In a subaccount's word `shards`, bit n says that shard n knows it, and this many bits higher that it has funds there. */
const FUNDED_SHIFT = 16;

export class ShardQueues implements Undoable {
  /** By shard. */
  readonly entries = Array.from({ length: SHARDS_MAX }, () => new Rows(ENTRY.words));
  readonly members = Array.from({ length: SHARDS_MAX }, () => new Rows(MEMBER.words));
  /** SH4: the transfers that the hub has accepted. Those from another shard may still fail. */
  readonly transfers: (Credit & { readonly from: number })[] = [];
  /** How many of them go to each shard, and to each subaccount. */
  readonly arriving = new Uint32Array(SHARDS_MAX);
  readonly #awaited = new Map<number, number>();
  readonly #state: MarketsState;

  constructor(state: MarketsState) {
    this.#state = state;
  }

  /** Returns the first word of a new entry's slot in `entries[shard].words`. `subaccount` 0: the entry concerns none. */
  append(shard: number, subaccount: number, head: { readonly position: number; readonly run: number; readonly isSealed: boolean }): number {
    if (subaccount !== 0) this.join(shard, subaccount);
    const rows = this.entries[shard] as Rows;
    const at = rows.add();
    const { words } = rows;
    words[at + ENTRY.isSealed] = head.isSealed ? 1 : 0;
    words[at + ENTRY.subaccount] = subaccount;
    words[at + ENTRY.position] = head.position;
    words[at + ENTRY.run] = head.run;
    this.#state.undo.saveAction(this, ACTION_ENTRY, shard);
    return at + ENTRY.slot;
  }

  /** Appends an entry whose slot has these words and is zero behind them. */
  appendWords(shard: number, subaccount: number, head: Parameters<ShardQueues["append"]>[2], slot: ArrayLike<number>): void {
    const at = this.append(shard, subaccount, head);
    (this.entries[shard] as Rows).words.fill(0, at, at + FIELD.words).set(slot, at);
  }

  /** Makes a subaccount known to a shard, unless it is. */
  join(shard: number, subaccount: number): void {
    if (((this.joinedOf(subaccount) >>> shard) & 1) === 1) return;
    this.#setBit(subaccount, shard, true);
    this.sendTerms(shard, subaccount);
  }

  sendTerms(shard: number, subaccount: number): void {
    const { subaccounts, undo } = this.#state;
    const rows = this.members[shard] as Rows;
    const at = rows.add();
    rows.words[at + MEMBER.subaccount] = subaccount;
    copyWords(rows.words, at + MEMBER.key, subaccounts.table.words(subaccount), recordOffset(subaccount), SUBACCOUNT.keyWords);
    writeInteger(rows.words, at + MEMBER.orderUnitsMax, subaccounts.getInteger(subaccount, SUBACCOUNT.orderUnitsMax));
    writeInteger(rows.words, at + MEMBER.cancelAfter, subaccounts.getInteger(subaccount, SUBACCOUNT.cancelAfter));
    undo.saveAction(this, ACTION_MEMBER, shard);
  }

  /** By bit, the shards that know a subaccount. */
  joinedOf(subaccount: number): number {
    return this.#state.subaccounts.get(subaccount, SUBACCOUNT.shards) & 0xffff;
  }

  /** By bit, the shards on which it has funds, and so may have orders. The venue earns fees on all. */
  fundedOf(subaccount: number): number {
    const { subaccounts, venueSubaccount, shardCount } = this.#state;
    return subaccount === venueSubaccount ? 2 ** shardCount - 2 : subaccounts.get(subaccount, SUBACCOUNT.shards) >>> FUNDED_SHIFT;
  }

  setFunded(shard: number, subaccount: number, { isFunded }: { readonly isFunded: boolean }): void {
    this.#setBit(subaccount, FUNDED_SHIFT + shard, isFunded);
  }

  isAwaited(subaccount: number): boolean {
    return (this.#awaited.get(subaccount) ?? 0) > 0;
  }

  addTransfer(transfer: Credit & { readonly from: number }): void {
    this.transfers.push(transfer);
    this.#count(transfer, 1);
    this.#state.undo.saveAction(this, ACTION_TRANSFER, 0);
  }

  clearTransfers(): void {
    this.transfers.length = 0;
    this.arriving.fill(0);
    this.#awaited.clear();
  }

  undo(action: number, shard: number): void {
    if (action === ACTION_TRANSFER) this.#count(this.transfers.pop() as Credit, -1);
    else ((action === ACTION_ENTRY ? this.entries : this.members)[shard] as Rows).count--;
  }

  #count({ to, subaccount }: Credit, more: number): void {
    this.arriving[to] = (this.arriving[to] as number) + more;
    this.#awaited.set(subaccount, (this.#awaited.get(subaccount) ?? 0) + more);
  }

  #setBit(subaccount: number, bit: number, isSet: boolean): void {
    const { subaccounts } = this.#state;
    const bits = subaccounts.get(subaccount, SUBACCOUNT.shards);
    if (((bits >>> bit) & 1) !== Number(isSet)) subaccounts.set(subaccount, SUBACCOUNT.shards, bits ^ (1 << bit));
  }
}
