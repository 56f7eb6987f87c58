/** The state of the markets: six tables and a meta record (X5). Its root is hash_tree_root of Container { assets, markets, subaccounts, holdings,
 *  orders, agents, meta }. All but meta are lists of ByteVector[128], with the depths of MARKET_DEPTHS. */

import type { Callee } from "../../../../ledger/modules/callbacks.ts";
import type { HashBatch } from "../../../../ledger/tables/hash_batch.ts";
import { MetaRecord } from "../../../../ledger/tables/meta_record.ts";
import { ID_WORDS, idWords } from "../../../../ledger/tables/record_layout.ts";
import { RecordStore } from "../../../../ledger/tables/record_store.ts";
import { type RecordTable, recordOffset } from "../../../../ledger/tables/record_table.ts";
import type { TableSize } from "../../../../ledger/tables/table_sizes.ts";
import type { UndoLog } from "../../../../ledger/tables/undo_log.ts";
import type { NonceStore } from "../../../../ledger/transactions/nonce_store.ts";
import { type BlockShare, UNBOUNDED_BLOCK } from "../../../../ledger/work/interface.ts";
import type { MarketParameters } from "../../../../types/markets/parameters.ts";
import { defersCancels, followsRevisions, recordsFirstHeight } from "../../../../types/markets/versions.ts";
import { type Changes, changesOf } from "../../../../types/revisions.ts";
import { isCancellableId, type MarketHalt, ORDER_ID_MAX } from "../../../types/markets/markets.ts";
import { LISTENER_WORK, MARKET_DEPTHS, type MarketLimits } from "../limits.ts";
import { AgentGrants } from "./agent_grants.ts";
import { AgentIndex } from "./agent_index.ts";
import { Arrivals } from "./arrivals.ts";
import { bestPricesOf } from "./best_prices.ts";
import { Clearings } from "./clearings.ts";
import { deadlineOf, heightIn } from "./dead_mans_switch.ts";
import { EventLog } from "./event_log.ts";
import { FeeSchedule } from "./fee_schedule.ts";
import { hashMarketParameters } from "./genesis_markets.ts";
import { HoldingStore } from "./holding_store.ts";
import { AGENT, MARKET, MARKET_ASSET, MARKETS_META, SUBACCOUNT } from "./market_layout.ts";
import { MassCancels } from "./mass_cancels.ts";
import { OrderBook } from "./order_book.ts";
import { OrderStore } from "./order_store.ts";
import { QuoteNumbers } from "./quote_numbers.ts";
import type { Clearing, FillListener, Governor } from "./service.ts";

export interface MarketsOptions {
  readonly parameters: MarketParameters;
  readonly limits: MarketLimits;
  readonly batch: HashBatch;
  readonly undo: UndoLog;
  readonly seed: Uint8Array;
  /** RV2: the ledger's state, or on a shard the revision of its last block. */
  readonly chain: { readonly revision: number; readonly nonces?: NonceStore };
}

/** SH2: what the hub's operations need of the other shards. `at` is the first word of an operation in the transaction reader. */
export interface OtherShards {
  shardOf(at: number): number;
  /** Appends an operation to a shard's queue. The shard supplies its result. */
  forward(shard: number, subaccount: number, at: number): void;
  /** X134: whether the shard had so many holdings after the last block that a new one needs its like on the hub. */
  needsHubHoldings(shard: number): boolean;
  /** Passes on a `cancelAll` for all markets that the hub has accepted. */
  cancelEverywhere(subaccount: number, at: number): void;
  /** Passes on the state and the auctions of a market on another shard. */
  noteMarket(market: number): void;
  /** Whether a subaccount has funds on another shard, or on its way to any. */
  hasFundsOf(subaccount: number): boolean;
  /** MK20: whether a cancel would end an order on another shard. Only between blocks. */
  wouldCancel(subaccount: number, at: number, scansMax: number): boolean;
}

export class MarketsState {
  readonly parameters: MarketParameters;
  readonly limits: MarketLimits;
  readonly fees: FeeSchedule;
  readonly meta: MetaRecord;
  readonly undo: UndoLog;
  readonly assets: RecordStore;
  readonly markets: RecordStore;
  readonly subaccounts: RecordStore;
  readonly holdings: HoldingStore;
  readonly orders: OrderStore;
  readonly agents: RecordStore;
  readonly agentIndex: AgentIndex;
  readonly agentGrants: AgentGrants;
  readonly arrivals: Arrivals;
  readonly massCancels: MassCancels;
  /** X140: the block's work, or a shard's part of it. */
  budget: BlockShare = UNBOUNDED_BLOCK;
  readonly quoteNumbers: QuoteNumbers;
  /** X47: the markets that the last block halted. It is for the node's log, and no part of the state. */
  readonly halts: MarketHalt[] = [];
  readonly clearings: Clearings;
  /** The events of the running block. */
  readonly log: EventLog;
  /** X6: while transactions run, the book stays as it was before the block. */
  readonly book = new OrderBook();
  /** X72: the version of the rules. The plan that the state holds decides it. */
  version: number;
  /** True from the first market's step to the end of the block. */
  isMatching = false;
  /** While `isMatching`, `uncrossedAskOf` before the block for each market that it has changed. The book lacks a maker's replaced quotes
   *  until their own market's step (X547). */
  readonly previousAsks = new Map<number, number>();
  /** X254: whether this block is the first after a halt of the chain. */
  isAfterHalt = false;
  /** X500: the length of the halt that this block has ended; 0 in any other block. */
  haltMs = 0;
  /** X64: true while the governor runs an operation of the venue. */
  isGovernorActing = false;
  /** X132: what is left of `freeOrderWorkMax` in this block or dry run. */
  freeOrderWork = 0;
  /** X120: looked up before each block and each dry run. */
  listener: Callee<FillListener> | undefined;
  /** Set on the hub once the markets are started. */
  hub: OtherShards | undefined;
  readonly #chain: MarketsOptions["chain"];

  constructor({ parameters, limits, batch, undo, seed, chain }: MarketsOptions) {
    this.#chain = chain;
    this.parameters = parameters;
    this.limits = limits;
    this.undo = undo;
    this.version = limits.versionFirst;
    this.fees = new FeeSchedule(parameters.feeLevels);
    this.meta = new MetaRecord(undo, hashMarketParameters(parameters));
    const options = { batch, undo, seed, meta: this.meta };
    this.assets = new RecordStore(options, {
      depth: MARKET_DEPTHS.assets,
      keyWords: MARKET_ASSET.keyWords,
      freeHead: MARKETS_META.freeAsset,
    });
    this.markets = new RecordStore(options, { depth: MARKET_DEPTHS.markets, keyWords: MARKET.keyWords, freeHead: MARKETS_META.freeMarket });
    this.subaccounts = new RecordStore(options, {
      depth: MARKET_DEPTHS.subaccounts,
      keyWords: SUBACCOUNT.keyWords,
      freeHead: MARKETS_META.freeSubaccount,
      keptWords: SUBACCOUNT.keyWords,
    });
    this.holdings = new HoldingStore(options, this.subaccounts);
    this.clearings = new Clearings(this);
    this.orders = new OrderStore(options, {
      markets: this.markets,
      holdings: this.holdings,
      clearings: this.clearings,
      fees: this.fees,
    });
    this.log = new EventLog(this.orders.records.table);
    this.agents = new RecordStore(options, { depth: MARKET_DEPTHS.agents, keyWords: AGENT.keyWords, freeHead: MARKETS_META.freeAgent });
    this.agentGrants = new AgentGrants({ agents: this.agents, subaccounts: this.subaccounts, senders: chain.nonces });
    this.agentIndex = new AgentIndex(this);
    this.arrivals = new Arrivals(undo);
    this.massCancels = new MassCancels(this, undo);
    this.quoteNumbers = new QuoteNumbers({ holdings: this.holdings.records, subaccounts: this.subaccounts });
  }

  get tables(): readonly RecordTable[] {
    const { assets, markets, subaccounts, holdings, orders, agents } = this;
    return [assets, markets, subaccounts, holdings.records, orders.records, agents].map(({ table }) => table);
  }

  get revision(): number {
    return this.#chain.revision;
  }

  /** RV2: the same on the hub and on every shard. */
  get changes(): Changes {
    return changesOf(this.#chain.revision);
  }

  /** X76, X132: whether `cancelAll` may be deferred. */
  get hasDeferredCancels(): boolean {
    return defersCancels(this.version) || this.changes.boundedTrading;
  }

  /** Whether an order can be reduced and keep its sequence number (X238). */
  get hasReductions(): boolean {
    return followsRevisions(this.version) && this.changes.reductionsKeepPriority;
  }

  /** X253: what the fill listener adds to the work of a trade. The number may be that of no market. */
  listenerWorkIn(market: number): number {
    if (this.listener === undefined || !this.changes.pricedOrders || market === 0 || market > this.markets.count) return 0;
    return this.isContract(market) ? LISTENER_WORK.contract : LISTENER_WORK.spot;
  }

  /** X236: whether `cancel` may name this id. */
  mayCancelId(id: number): boolean {
    return id < ORDER_ID_MAX || (followsRevisions(this.version) && this.changes.restingTriggers && isCancellableId(id));
  }

  /** Whether the table of holdings is so full that a new one costs a fee (X134). */
  get hasHoldingFees(): boolean {
    return this.holdings.records.count >= this.limits.freeHoldingsMax && this.changes.holdingFees;
  }

  /** SH1: the hub included. */
  get shardCount(): number {
    return 1 + this.meta.get(MARKETS_META.otherShards);
  }

  /** Undefined on a chain with one shard, and on every shard but the hub. */
  get others(): OtherShards | undefined {
    return this.meta.get(MARKETS_META.otherShards) === 0 ? undefined : this.hub;
  }

  /** X1: what all shards hold of the asset in this slot. */
  heldEverywhere(slot: number): number {
    return this.assets.getInteger(slot, MARKET_ASSET.held) + this.assets.getInteger(slot, MARKET_ASSET.away);
  }

  /** Slot of the venue's subaccount 0 in the parameters: opened first, and never closed. */
  get venueSubaccount(): number {
    return 1;
  }

  /** Slot of the subaccount that takes the spot fees (X330). */
  get feeSubaccount(): number {
    return this.meta.get(MARKETS_META.feeSubaccount) || this.venueSubaccount;
  }

  /** Whether a subaccount can neither be closed nor claimed by a module. */
  isVenues(subaccount: number): boolean {
    return subaccount === this.venueSubaccount || subaccount === this.feeSubaccount;
  }

  /** Opens the venue's subaccount. Call once, when the markets are activated. */
  openVenue(height = 0): void {
    const key = new Uint32Array(SUBACCOUNT.keyWords);
    key.set(idWords(this.parameters.venue));
    this.noteOpening(this.subaccounts.add(key), height);
  }

  /** X78: events from this height on mean this subaccount by its slot. No event has the height 0, which stands for "unknown". */
  noteOpening(subaccount: number, height: number): void {
    if (recordsFirstHeight(this.version)) this.subaccounts.setInteger(subaccount, SUBACCOUNT.fromHeight, Math.max(1, height));
  }

  isContract(market: number): boolean {
    return this.markets.get(market, MARKET.base) === this.markets.get(market, MARKET.quote);
  }

  /** Undefined for a spot market. */
  clearingOf(market: number): Clearing | undefined {
    return this.clearings.of(market);
  }

  /** The code that keeps a subaccount from placing orders in a market, or `ok`. */
  mayOrder(subaccount: number, market: number): number {
    return this.clearings.mayOrder(subaccount, market);
  }

  /** Runs after the last transaction of a block, before any market trades. */
  beforeTrading(): void {
    this.clearings.beforeTrading(bestPricesOf(this.book, this.orders));
  }

  /** X12: a subaccount costs a refundable deposit where accounts cost one, and a fee otherwise. */
  subaccountCost({ accountDeposit }: { readonly accountDeposit: bigint }): bigint {
    return accountDeposit > 0n ? accountDeposit : this.parameters.subaccountFee;
  }

  /** X26: on a successor chain, a dead man's switch fires after the heights that were left of it. */
  rebaseHeights(lastHeight: number): void {
    const { subaccounts } = this;
    for (let slot = 1; slot < subaccounts.table.count; slot++) {
      const height = heightIn(deadlineOf(subaccounts, slot));
      if (height !== 0) subaccounts.setInteger(slot, SUBACCOUNT.cancelAfter, Math.max(1, height - lastHeight));
      if (subaccounts.getInteger(slot, SUBACCOUNT.fromHeight) !== 0) subaccounts.setInteger(slot, SUBACCOUNT.fromHeight, 1);
    }
  }

  tableSizes(): readonly TableSize[] {
    const { markets, subaccounts, holdings, orders, limits } = this;
    return [
      { table: "markets", count: markets.count, countMax: limits.marketsMax },
      { table: "subaccounts", count: subaccounts.count, countMax: limits.subaccountsMax },
      { table: "holdings", count: holdings.records.count, countMax: limits.holdingsMax },
      { table: "orders", count: orders.records.count, countMax: limits.ordersMax },
    ];
  }

  /** X13, X64: whether the sender at word `at` may send the venue's operations. */
  isVenue(words: Uint32Array, at: number): boolean {
    if (this.isGovernorActing) return true;
    const governor = this.clearings.declared?.calleeOf<Governor>("governor");
    if (governor !== undefined) return governor.ask((callbacks) => callbacks.isApproved(words, at));
    const venue = this.subaccounts.table.words(this.venueSubaccount);
    const from = recordOffset(this.venueSubaccount);
    for (let word = 0; word < ID_WORDS; word++) if (words[at + word] !== venue[from + word]) return false;
    return true;
  }

  /** Rebuilds the indexes of loaded tables. Returns false if the tables are inconsistent. */
  rebuild(): boolean {
    const { assets, markets, subaccounts, holdings, orders, agents } = this;
    return [assets, markets, subaccounts, holdings.records, agents].every((store) => store.rebuild()) && orders.rebuild();
  }
}
