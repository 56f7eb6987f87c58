/** The state of the markets: six tables, a record beside them, and the history of all heights (X5, X59). Its root is hash_tree_root of Container { assets, markets,
 *  subaccounts, holdings, orders, agents, meta }; all but meta are lists of ByteVector[128], with the depths of MARKET_DEPTHS. */

import { type HashPair, recordRoot } from "../../../ledger/proofs/state_root.ts";
import type { HashBatch } from "../../../ledger/tables/hash_batch.ts";
import { HistoryList } from "../../../ledger/tables/merkle_list.ts";
import { MetaRecord } from "../../../ledger/tables/meta_record.ts";
import { ZERO_ROOTS } from "../../../ledger/tables/pair_hasher.ts";
import { ID_WORDS, idWords } from "../../../ledger/tables/record_layout.ts";
import { RecordStore } from "../../../ledger/tables/record_store.ts";
import { type RecordTable, recordOffset } from "../../../ledger/tables/record_table.ts";
import type { UndoLog } from "../../../ledger/tables/undo_log.ts";
import type { MarketCosts } from "../../../ledger/transactions/transaction_cost.ts";
import type { ChainParameters } from "../../../types/genesis.ts";
import type { MarketParameters } from "../../../types/markets/markets.ts";
import { Arrivals } from "./arrivals.ts";
import { FeeSchedule } from "./fee_schedule.ts";
import { hashMarketParameters } from "./genesis_markets.ts";
import { HoldingStore } from "./holding_store.ts";
import { AGENT, MARKET, MARKET_ASSET, MARKETS_META, SUBACCOUNT } from "./market_layout.ts";
import { MARKET_DEPTHS, type MarketLimits } from "./market_limits.ts";
import { OrderBook } from "./order_book.ts";
import { OrderStore } from "./order_store.ts";

export interface MarketsOptions {
  readonly parameters: MarketParameters;
  readonly limits: MarketLimits;
  readonly batch: HashBatch;
  readonly undo: UndoLog;
  readonly seed: Uint8Array;
  /** Heights that ended before there were markets. */
  readonly heightsBefore: number;
}

export class MarketsState {
  readonly parameters: MarketParameters;
  readonly limits: MarketLimits;
  readonly fees: FeeSchedule;
  readonly meta: MetaRecord;
  readonly assets: RecordStore;
  readonly markets: RecordStore;
  readonly subaccounts: RecordStore;
  readonly holdings: HoldingStore;
  readonly orders: OrderStore;
  readonly agents: RecordStore;
  readonly arrivals: Arrivals;
  /** X6: as it was before the block, while transactions run. */
  readonly book = new OrderBook();
  readonly history: HistoryList;
  readonly #hashPair: HashPair;

  constructor({ parameters, limits, batch, undo, seed, heightsBefore }: MarketsOptions) {
    this.parameters = parameters;
    this.limits = limits;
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
    this.orders = new OrderStore(options, { markets: this.markets, holdings: this.holdings, feePpmMax: this.fees.ppmMax });
    this.agents = new RecordStore(options, { depth: MARKET_DEPTHS.agents, keyWords: AGENT.keyWords, freeHead: MARKETS_META.freeAgent });
    this.arrivals = new Arrivals(undo);
    this.#hashPair = (left, right) => batch.hashPair(left, right);
    this.history = new HistoryList(heightsBefore, this.#hashPair);
  }

  get tables(): readonly RecordTable[] {
    const { assets, markets, subaccounts, holdings, orders, agents } = this;
    return [assets, markets, subaccounts, holdings.records, orders.records, agents].map(({ table }) => table);
  }

  /** Slot of the venue's subaccount 0, which takes the fees: opened first, and never closed. */
  get venueSubaccount(): number {
    return 1;
  }

  /** Call once, for markets that begin: opens the venue's subaccount. */
  begin(): void {
    const key = new Uint32Array(SUBACCOUNT.keyWords);
    key.set(idWords(this.parameters.venue));
    this.subaccounts.add(key);
  }

  /** X12: a deposit that comes back, where accounts cost one; else a fee. */
  costsOf({ accountDeposit, feeAsset }: Pick<ChainParameters, "accountDeposit" | "feeAsset">): MarketCosts {
    const slot = this.assets.find(Uint32Array.of(feeAsset));
    return {
      subaccount: accountDeposit > 0n ? accountDeposit : this.parameters.subaccountFee,
      grain: slot === 0 ? 0n : 10n ** BigInt(this.assets.get(slot, MARKET_ASSET.grainDigits)),
    };
  }

  isVenue(words: Uint32Array, at: number): boolean {
    const venue = this.subaccounts.table.words(this.venueSubaccount);
    const from = recordOffset(this.venueSubaccount);
    for (let word = 0; word < ID_WORDS; word++) if (words[at + word] !== venue[from + word]) return false;
    return true;
  }

  /** Hashes what changed. */
  root(): Uint8Array {
    return rootOfMarkets(
      this.tables.map((table) => table.root()),
      recordRoot(this.meta.bytes, this.#hashPair),
      this.#hashPair,
    );
  }

  /** Builds what stands beside loaded tables; false when they are not sound. */
  rebuild(): boolean {
    const { assets, markets, subaccounts, holdings, orders, agents } = this;
    return [assets, markets, subaccounts, holdings.records, agents].every((store) => store.rebuild()) && orders.rebuild();
  }
}

/** Of the container, from the roots of its six tables and of the record beside them. */
export function rootOfMarkets(tables: readonly Uint8Array[], meta: Uint8Array, hashPair: HashPair): Uint8Array {
  let level = [...tables, meta, ZERO_ROOTS[0] as Uint8Array];
  while (level.length > 1) {
    level = level.flatMap((node, index) => (index % 2 === 0 ? [hashPair(node, level[index + 1] as Uint8Array)] : []));
  }
  return level[0] as Uint8Array;
}
