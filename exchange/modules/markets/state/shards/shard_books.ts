/** SH1, SH3: the markets of one shard beside the hub, through a block. They are the markets' own tables, executor and matching, without
 *  accounts, agents and other modules. A shard reads nothing but its tables and its requests. */

import { readInteger, writeInteger } from "../../../../../ledger/bank/amounts.ts";
import { recordOffset } from "../../../../../ledger/tables/record_table.ts";
import { assert } from "../../../../../types/assert.ts";
import { MARKET_CODES as CODES } from "../../../../../types/markets/codes.ts";
import { MARKET_OPERATION_KINDS as KINDS } from "../../../../../types/markets/market_operation.ts";
import { OPERATION_CODES } from "../../../../../types/transactions/result_codes.ts";
import { EVENT, GONE_REASONS, MARKET_EVENT_TYPES } from "../../../../types/markets/market_event.ts";
import { ENTRY_WORK } from "../../limits.ts";
import { isSwitchDue } from "../dead_mans_switch.ts";
import { MarketBlock } from "../market_block.ts";
import { FIELD, MARKET, MARKETS_META, MIRRORED_WORDS, STATUS, SUBACCOUNT } from "../market_layout.ts";
import type { MarketsState } from "../markets_state.ts";
import { ALL_ORDERS } from "../mass_cancels.ts";
import { OrderExecutor } from "../order_executor.ts";
import {
  bytesOf,
  type Credit,
  ENTRY,
  ENTRY_KINDS,
  FAILURE,
  MARKET_ENTRY,
  MEMBER,
  type Queue,
  Rows,
  type ShardCalls,
  TRANSFER,
  wordsOf,
} from "./messages.ts";
import { addFree, adoptMarket, hasFunds, learnAssets, releaseMarket, type Side } from "./moving.ts";
import { ShardBudget } from "./shard_work.ts";

const { ok } = OPERATION_CODES;

export class ShardBooks implements Side, Pick<ShardCalls, "run" | "match" | "release" | "adopt"> {
  readonly state: MarketsState;
  readonly block: MarketBlock;
  readonly #shard: number;
  readonly #orders: OrderExecutor;
  /** The operation that runs, and its subaccount. The hub has checked the rights. */
  readonly #reader = { words: new Uint32Array(FIELD.words), isSealed: false };
  readonly #party = { subaccount: 0, authorize: (): number => ok };
  /** By a subaccount's slot on the hub, its slot here. */
  readonly #slots = new Map<number, number>();
  readonly #failures = new Rows(FAILURE.words);
  #credits: (Credit & { readonly source: number })[] = [];
  #isInBlock = false;
  readonly #budget = new ShardBudget();

  /** `state` is complete: it is new, or was loaded. */
  constructor(state: MarketsState, shard: number) {
    const { subaccounts, undo } = state;
    this.state = state;
    state.budget = this.#budget;
    this.block = new MarketBlock(state);
    this.#shard = shard;
    this.#orders = new OrderExecutor({ state, undo, reader: this.#reader, party: this.#party });
    for (let slot = 1; slot < subaccounts.table.count; slot++)
      if (subaccounts.get(slot, SUBACCOUNT.status) === STATUS.open) this.#slots.set(this.hubSlotOf(slot), slot);
  }

  /** 0: the subaccount has not joined. */
  slotOf(onHub: number): number {
    return this.#slots.get(onHub) ?? 0;
  }

  hubSlotOf(slot: number): number {
    return this.state.subaccounts.get(slot, SUBACCOUNT.hubSlot);
  }

  run(queue: Queue): undefined {
    this.#begin(queue);
    this.#learnMembers(queue.members);
    const entries = wordsOf(queue.entries);
    for (let at = 0; at < entries.length;) {
      const run = entries[at + ENTRY.run] as number;
      const count = Math.max(1, (run >>> 16) - (run & 0xffff));
      this.#budget.release(ENTRY_WORK * count);
      this.#runChain(entries, at, count);
      at += count * ENTRY.words;
    }
  }

  match({
    members,
    closed,
    sequenceNumber,
    lastMs,
    isAfterHalt,
    matchingWork,
    feeSubaccount,
    ...context
  }: Parameters<ShardCalls["match"]>[0]): ReturnType<ShardCalls["match"]> {
    const { state, block } = this;
    const { subaccounts, meta, markets } = state;
    this.#begin(context);
    this.#learnMembers(members);
    for (const onHub of closed) {
      const slot = this.slotOf(onHub);
      if (subaccounts.get(slot, SUBACCOUNT.status) === STATUS.open) subaccounts.end(slot);
      this.#slots.delete(onHub);
    }
    meta.words[MARKETS_META.feeSubaccount] = this.slotOf(feeSubaccount);
    writeInteger(meta.words, MARKETS_META.sequenceNumber, sequenceNumber);
    // What its entries have brought and not used is a part of their slots, which the block keeps.
    this.#budget.balance = Math.min(this.#budget.balance, context.work) + matchingWork;
    state.isAfterHalt = isAfterHalt;
    block.reserveAuctions(lastMs, (work) => this.#budget.take(work));
    block.match();
    const credits = this.#credits;
    this.#credits = [];
    const changed = [...markets.table.dirty.items.subarray(0, markets.table.dirty.count)].filter((market) => market !== 0);
    return {
      events: this.#withHubSlots(block.takeEvents()),
      failures: this.#failures.take(),
      credits: credits.map(({ source: _, ...credit }) => credit),
      emptied: this.#emptiedOf(credits.map(({ source }) => source)),
      holdsFees: feeSubaccount !== 0 && this.#emptiedOf([state.feeSubaccount]).length === 0,
      markets: changed.map((market) => [market, ...MIRRORED_WORDS.map((word) => markets.get(market, word))]),
      halts: state.halts,
      workLeft: Math.floor(this.#budget.balance),
      sequenceNumber: readInteger(meta.words, MARKETS_META.sequenceNumber),
      orders: state.orders.records.count,
      holdings: state.holdings.records.count,
    };
  }

  release({ market }: { readonly market: number }): ReturnType<ShardCalls["release"]> {
    const handover = releaseMarket(this, market);
    this.state.markets.set(market, MARKET.away, 1);
    const emptied = this.#emptiedOf(handover.owners.map(({ subaccount }) => this.slotOf(subaccount)));
    return { ...handover, events: this.#withHubSlots(handover.events), emptied };
  }

  adopt({ members, ...handover }: Parameters<ShardCalls["adopt"]>[0]): ReturnType<ShardCalls["adopt"]> {
    this.#learnMembers(members);
    const { events, ended } = adoptMarket(this, handover);
    return { events: this.#withHubSlots(events), ended };
  }

  /** Credits what has arrived, checks the block (X7), and frees what has ended. */
  close({ members, assets, credits }: Parameters<ShardCalls["close"]>[0]): void {
    this.#learnMembers(members);
    learnAssets(this.state, assets);
    for (const credit of credits) addFree(this.state, this.slotOf(credit.subaccount), credit);
    this.block.close();
    this.#isInBlock = false;
  }

  #begin({ height, timeMs, work, feeLevels }: Pick<Queue, "height" | "timeMs" | "work" | "feeLevels">): void {
    if (this.#isInBlock) return;
    this.#isInBlock = true;
    this.#budget.balance = work;
    this.state.fees.beginBlock(feeLevels);
    this.block.begin({ height, timeMs });
    this.#orders.beginBlock({ height, timeMs });
    this.#orders.forget();
  }

  /** L6: all or none. */
  #runChain(entries: Uint32Array, from: number, count: number): void {
    const { undo } = this.state;
    const creditsBefore = this.#credits.length;
    if (count > 1) undo.open();
    for (let index = 0; index < count; index++) {
      const code = this.#execute(entries, from + index * ENTRY.words);
      if (code === ok) continue;
      if (count > 1) undo.rollBack();
      this.#credits.length = creditsBefore;
      this.#orders.forget();
      const run = entries[from + ENTRY.run] as number;
      assert(run !== 0, "SH2: what the hub has answered for does not fail on a shard");
      const at = this.#failures.add();
      this.#failures.words.set([entries[from + ENTRY.position] as number, run, (run & 0xffff) + index, code], at);
      return;
    }
    if (count > 1) undo.close();
  }

  #execute(entries: Uint32Array, at: number): number {
    const { words } = this.#reader;
    for (let word = 0; word < FIELD.words; word++) words[word] = entries[at + ENTRY.slot + word] as number;
    const kind = (words[0] as number) & 0xff;
    if (kind === ENTRY_KINDS.market) return this.#setMarket(words);
    this.#reader.isSealed = entries[at + ENTRY.isSealed] === 1;
    this.#party.subaccount = this.slotOf(entries[at + ENTRY.subaccount] as number);
    assert(this.#party.subaccount !== 0, "SH8: a subaccount joins a shard before its first operation there");
    if (kind === KINDS.quote) return this.#orders.quote(0);
    if (kind === KINDS.place) return this.#orders.place(0);
    if (kind === KINDS.cancel) return this.#orders.cancel(0);
    return kind === KINDS.cancelAll ? this.#orders.cancelAll(0) : this.#debit(words);
  }

  #setMarket(words: Uint32Array): number {
    const market = words[MARKET_ENTRY.market] as number;
    for (const [index, word] of MIRRORED_WORDS.entries()) this.state.markets.set(market, word, words[MARKET_ENTRY.shown + index] as number);
    this.#orders.forget();
    return ok;
  }

  /** Takes the funds of a transfer out of the source's holding on this shard (SH4). */
  #debit(words: Uint32Array): number {
    const { holdings, massCancels } = this.state;
    const source = this.#party.subaccount;
    const asset = words[TRANSFER.asset] as number;
    const asked = readInteger(words, TRANSFER.grains);
    const isUpTo = words[TRANSFER.isUpTo] === 1;
    if (!massCancels.flush(source) && !isUpTo) return CODES.cancelTooCostly;
    const holding = holdings.find(source, asset);
    const grains = holding === 0 ? 0 : Math.min(asked, holdings.free(holding));
    if (grains < asked && !isUpTo) return CODES.freeTooLow;
    if (grains === 0) return ok;
    addFree(this.state, source, { asset, grains: -grains });
    this.#credits.push({ source, to: words[TRANSFER.to] as number, subaccount: words[TRANSFER.target] as number, asset, grains });
    return ok;
  }

  /** SH8: adds the subaccounts that are new here, and updates the terms of the others. */
  #learnMembers(members: Uint8Array): void {
    const { subaccounts, massCancels } = this.state;
    const rows = wordsOf(members);
    for (let at = 0; at < rows.length; at += MEMBER.words) {
      const onHub = rows[at + MEMBER.subaccount] as number;
      const slot = this.slotOf(onHub) || this.#join(onHub, rows.slice(at + MEMBER.key, at + MEMBER.key + SUBACCOUNT.keyWords));
      const before = subaccounts.getInteger(slot, SUBACCOUNT.cancelAfter);
      const cancelAfter = readInteger(rows, at + MEMBER.cancelAfter);
      // X26: the hub may have had capacity to fire the switch when this shard had none.
      if (isSwitchDue(before, this.block.context) && cancelAfter !== before) massCancels.endOrDefer(slot, ALL_ORDERS, GONE_REASONS.silence);
      subaccounts.setInteger(slot, SUBACCOUNT.cancelAfter, cancelAfter);
      subaccounts.setInteger(slot, SUBACCOUNT.orderUnitsMax, readInteger(rows, at + MEMBER.orderUnitsMax));
      this.#orders.forget();
    }
  }

  #join(onHub: number, key: Uint32Array): number {
    const { subaccounts } = this.state;
    // It was closed and opened again in this block.
    const former = subaccounts.find(key);
    if (former !== 0) subaccounts.end(former);
    const slot = subaccounts.add(key);
    subaccounts.prepare(slot).set([onHub, this.#shard], recordOffset(slot) + SUBACCOUNT.hubSlot);
    this.#slots.set(onHub, slot);
    return slot;
  }

  #emptiedOf(slots: readonly number[]): readonly number[] {
    return [...new Set(slots)].filter((slot) => !hasFunds(this.state, slot)).map((slot) => this.hubSlotOf(slot));
  }

  /** SH3: the events of a chain name a subaccount by its slot on the hub. */
  #withHubSlots(events: Uint8Array): Uint8Array {
    const words = wordsOf(events);
    for (let at = 0; at < words.length; at += EVENT.words) {
      const type = (words[at + EVENT.head] as number) & 0xff;
      if (type === MARKET_EVENT_TYPES.market) continue;
      words[at + EVENT.subaccount] = this.hubSlotOf(words[at + EVENT.subaccount] as number);
      if (type === MARKET_EVENT_TYPES.fill) words[at + EVENT.seller] = this.hubSlotOf(words[at + EVENT.seller] as number);
    }
    return bytesOf(words);
  }
}
