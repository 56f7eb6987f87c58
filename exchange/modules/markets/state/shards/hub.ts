/** SH2: the hub's side of the shards while transactions run. It tells the kernel where an operation belongs, appends those of other shards
 *  to their queues, and counts the load (SH14). */

import type { RoutedFailure, Router } from "../../../../../ledger/transactions/routing.ts";
import { concatBytes } from "../../../../../types/bytes.ts";
import { USE_SCALE } from "../../../../../types/fees/prices.ts";
import { MARKET_CODES as CODES } from "../../../../../types/markets/codes.ts";
import { MARKET_OPERATION_KINDS as KINDS } from "../../../../../types/markets/market_operation.ts";
import { HUB, SHARDS_MAX } from "../../../../../types/markets/root_limits.ts";
import { LONG_KINDS, SLOT } from "../../../../../types/modules/long_operation.ts";
import type { ShardLoad } from "../../../../types/markets/markets.ts";
import { ALL_MARKETS } from "../../../../types/markets/markets.ts";
import { shards } from "../../../../types/shards/shards.ts";
import { ENTRY_WORK } from "../../limits.ts";
import type { MarketBlock } from "../market_block.ts";
import { FIELD, MARKET, MIRRORED_WORDS } from "../market_layout.ts";
import type { MarketsState, OtherShards } from "../markets_state.ts";
import { addAway, Exchange } from "./exchange.ts";
import { bytesOf, type Credit, ENTRY_KINDS, type Rows } from "./messages.ts";
import { addFree } from "./moving.ts";
import { ShardQueues } from "./queues.ts";
import type { ShardLink, ShardSet } from "./shard_set.ts";
import { ShardWork } from "./shard_work.ts";

/** SH3: a shard gets its queue in pieces of at least so many entries, and runs them while the hub goes on. No result depends on it. */
const CHUNK_ENTRIES = 256;
/** The first word of a transfer between shards without its flags, and the bytes of its source and target. */
const TRANSFER_HEAD = (LONG_KINDS.head | (shards.id << 16) | (shards.operations.transfer.number << 24)) >>> 0;
const FROM_AT = SLOT.headPayload + shards.operations.transfer.offsets.from;
const TO_AT = SLOT.headPayload + shards.operations.transfer.offsets.to;
const CANNOT_FAIL = { position: 0, run: 0, isSealed: false } as const;

const byteOf = (words: Uint32Array, at: number, byte: number): number => ((words[at + (byte >>> 2)] as number) >>> (8 * (byte & 3))) & 0xff;

export class Hub implements Router, OtherShards {
  readonly refusal = CODES.otherShard;
  readonly set: ShardSet;
  readonly queues: ShardQueues;
  readonly exchange: Exchange;
  readonly work: ShardWork;
  lastLoad: ShardLoad = { shards: [], markets: [] };
  readonly #state: MarketsState;
  readonly #block: MarketBlock;
  readonly #reader: { readonly words: Uint32Array; readonly isSealed: boolean };
  /** The operations that the kernel is running. */
  readonly #head = { position: 0, run: 0, isSealed: false };
  readonly #shardGas = new Float64Array(SHARDS_MAX);
  #marketGas = new Float64Array(0);

  constructor(parts: {
    readonly state: MarketsState;
    readonly block: MarketBlock;
    readonly set: ShardSet;
    readonly reader: { readonly words: Uint32Array; readonly isSealed: boolean };
  }) {
    this.set = parts.set;
    this.queues = new ShardQueues(parts.state);
    this.work = new ShardWork(parts.state, parts.block);
    this.exchange = new Exchange({ ...parts, queues: this.queues, work: this.work });
    this.#state = parts.state;
    this.#block = parts.block;
    this.#reader = parts.reader;
  }

  shardOf(at: number): number {
    const { words } = this.#reader;
    const market = this.#marketOf(at);
    if (market !== 0) return this.#state.markets.get(market, MARKET.away);
    if (((words[at] as number) & 0xffff_00ff) >>> 0 !== TRANSFER_HEAD) return HUB;
    if (this.#isInCall && byteOf(words, at, TO_AT) === HUB) return HUB;
    const from = byteOf(words, at, FROM_AT);
    return from < this.#state.shardCount ? from : HUB;
  }

  enter(position: number, first: number, end: number): void {
    this.#head.position = position;
    this.#head.run = first | (end << 16);
    this.#head.isSealed = this.#reader.isSealed;
  }

  countGas(shard: number, at: number, gas: number): void {
    const market = this.#marketOf(at);
    this.#shardGas[shard] = (this.#shardGas[shard] as number) + gas;
    if (market < this.#marketGas.length) this.#marketGas[market] = (this.#marketGas[market] as number) + gas;
  }

  betweenTransactions(): void {
    for (let shard = 1; shard < this.#state.shardCount; shard++)
      if ((this.queues.entries[shard] as Rows).count >= CHUNK_ENTRIES) this.#post(this.set.linkOf(shard));
  }

  failures(): readonly RoutedFailure[] {
    return this.exchange.failures;
  }

  forward(shard: number, subaccount: number, at: number): void {
    this.#appendSlot(shard, this.queues.append(shard, subaccount, this.#head), at);
  }

  needsHubHoldings(shard: number): boolean {
    return this.set.linkOf(shard).closed.holdings >= this.#state.limits.freeHoldingsMax && this.#state.changes.holdingFees;
  }

  cancelEverywhere(subaccount: number, at: number): void {
    const funded = this.queues.fundedOf(subaccount);
    for (let shard = 1; funded >>> shard !== 0; shard++) {
      if (((funded >>> shard) & 1) === 0) continue;
      this.#appendSlot(shard, this.queues.append(shard, subaccount, CANNOT_FAIL), at);
      this.#state.budget.count(ENTRY_WORK + 1);
    }
  }

  noteMarket(market: number): void {
    const { markets } = this.#state;
    const slot = [ENTRY_KINDS.market, market, ...MIRRORED_WORDS.map((word) => markets.get(market, word))];
    this.queues.appendWords(markets.get(market, MARKET.away), 0, CANNOT_FAIL, slot);
  }

  hasFundsOf(subaccount: number): boolean {
    return this.queues.fundedOf(subaccount) !== 0 || this.queues.isAwaited(subaccount);
  }

  wouldCancel(subaccount: number, at: number, scansMax: number): boolean {
    const slot = bytesOf(this.#reader.words.subarray(at, at + FIELD.words));
    const named = this.#reader.words[at + FIELD.subject] === ALL_MARKETS ? 0xffff : 1 << this.shardOf(at);
    const asked = named & this.queues.fundedOf(subaccount);
    return this.set.links.some(
      (link) => ((asked >>> link.shard) & 1) === 1 && link.call("wouldCancel", { subaccount, slot, scansMax }).isSo,
    );
  }

  /** SH4: for a transfer that the hub has checked, the free funds of a source on the hub included. */
  transfer(source: number, credit: Credit & { readonly from: number }): void {
    const { from, to, subaccount, asset, grains } = credit;
    this.queues.addTransfer(credit);
    if (from === HUB) {
      addFree(this.#state, source, { asset, grains: -grains });
      return addAway(this.#state, asset, grains);
    }
    const slot = [ENTRY_KINDS.transfer, asset, to, subaccount, grains >>> 0, Math.floor(grains / 2 ** 32), Number(this.#isInCall)];
    this.queues.appendWords(from, source, this.#isInCall ? CANNOT_FAIL : this.#head, slot);
  }

  /** Forgets what dry runs have counted. New shards start here, since a failure in a handler would not stop the node (MK8). */
  beginBlock(): void {
    this.set.roots();
    this.#shardGas.fill(0);
    this.#marketGas = new Float64Array(this.#state.markets.count + 1);
  }

  finishBlock(): void {
    for (const link of this.set.links) if ((this.queues.entries[link.shard] as Rows).count > 0) this.#post(link);
    this.exchange.finishBlock();
    const markets = Array.from(this.#marketGas, (gas, market) => ({ market, gas: gas / USE_SCALE }));
    this.lastLoad = {
      shards: Array.from(this.#shardGas.subarray(0, this.#state.shardCount), (gas) => gas / USE_SCALE),
      markets: markets.filter(({ market, gas }) => market !== 0 && gas > 0),
    };
  }

  takeEvents(): Uint8Array {
    return concatBytes([this.#block.takeEvents(), ...this.exchange.events.splice(0)]);
  }

  /** SH15: a call has no receipt for a shard's code, so the hub answers for its transfer to the hub. */
  get #isInCall(): boolean {
    return this.#state.changes.keylessFundsReturn && this.#state.clearings.declared?.isInCall === true;
  }

  /** X75: quote numbers stay on the hub, so a shard sees 0. */
  #appendSlot(shard: number, to: number, at: number): void {
    const { words } = this.queues.entries[shard] as Rows;
    const source = this.#reader.words;
    for (let word = 0; word < FIELD.words; word++) words[to + word] = source[at + word] as number;
    const kind = (source[at] as number) & 0xff;
    if (kind === KINDS.quote || kind === KINDS.cancelAll) words[to + FIELD.last] = words[to + FIELD.last + 1] = 0;
  }

  #post(link: ShardLink): void {
    const { height, timeMs } = this.#block.context;
    const members = this.queues.members[link.shard] as Rows;
    const entries = this.queues.entries[link.shard] as Rows;
    link.post("run", {
      height,
      timeMs,
      revision: this.#state.revision,
      feeLevels: this.#state.fees.changed,
      work: this.work.ending,
      members: members.take(),
      entries: entries.take(),
    });
  }

  /** 0: the operation is no order or cancel in one market that exists. */
  #marketOf(at: number): number {
    const { words } = this.#reader;
    const kind = (words[at] as number) & 0xff;
    if (kind < KINDS.place || kind > KINDS.quote || kind === KINDS.cancelAfter) return 0;
    const market = words[at + FIELD.subject] as number;
    return market <= this.#state.markets.count ? market : 0;
  }
}
