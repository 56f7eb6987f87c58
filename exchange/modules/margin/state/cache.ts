/** The reading half of the `Store`: the tables as objects in memory, built after a start and read again after a rollback. */

import type { WordTable } from "../../../../ledger/modules/interface.ts";
import type { MarketAsset } from "../../../../types/markets/terms.ts";
import type { MarginLimits } from "../limits.ts";
import { NO_CONTRACT_STATE } from "../wire/contract_state.ts";
import type { CollateralRules } from "./collateral.ts";
import type { MarginContext } from "./context.ts";
import { Keys } from "./keys.ts";
import { Pool } from "./pool.ts";
import { Account, Contract, type Position, type SeriesRules, type Trigger } from "./records.ts";
import { SeriesList } from "./series.ts";
import type { SideTables } from "./side_tables.ts";
import { loadPosition, reloadPosition, Undone } from "./undone.ts";
import { firesOnFall } from "./valuation.ts";
import { WatchList } from "./watch_list.ts";

interface LaterRules {
  readonly series: SeriesRules | undefined;
  readonly collateral: CollateralRules | undefined;
}

export abstract class Cache {
  /** A plan replaces this, `keys` and `sideTables` (X242). */
  context: MarginContext;
  readonly limits: MarginLimits;
  /** By the slot of the subaccount. */
  readonly accounts: (Account | undefined)[] = [];
  readonly pools = new Map<number, Pool>();
  /** X44: by the slot of the subaccount, what its standing offer still takes. */
  readonly offers = new Map<number, number>();
  readonly watch: WatchList = new WatchList(this);
  readonly series = new SeriesList();
  collateral: CollateralRules | undefined;
  /** The perpetuals, by market. */
  contracts: readonly Contract[] = [];
  keys: Keys;
  abstract sideTables: SideTables;
  protected readonly undone = new Undone();
  protected readonly value = new Uint32Array(32);
  readonly #byMarket = new Map<number, Contract>();
  #isBuilt = false;
  /** Set when a plan has begun or was dropped: the rules of the later modules with which the next `sync` reads their part again. */
  #laterRules: LaterRules | undefined;

  constructor(context: MarginContext, limits: MarginLimits) {
    this.context = context;
    this.limits = limits;
    this.keys = new Keys(context);
  }

  /** X420: undefined under portfolio margin, and 0 if the venue began with segregated margin. */
  get lastDayMs(): number | undefined {
    return this.context.markets.marginTerms.lastDayMs();
  }

  get isSegregated(): boolean {
    return this.lastDayMs !== undefined;
  }

  /** X425: what still needs portfolio margin is being ended, or has ended. */
  get isPastLastDay(): boolean {
    return this.context.block.timeMs >= (this.lastDayMs ?? Number.POSITIVE_INFINITY);
  }

  contract(market: number): Contract | undefined {
    return this.#byMarket.get(market);
  }

  /** A perpetual or a series. */
  cleared(market: number): Contract | undefined {
    return this.#byMarket.get(market) ?? this.series.get(market);
  }

  /** X93: reads the series, and again the accounts that hold them or are vaults. Margin is built before the module that lists them. */
  addSeries(rules: SeriesRules): void {
    const { series } = this;
    this.sync();
    series.rules = rules;
    for (const market of rules.markets()) series.load(market);
    for (const slot of [...series.unread, ...rules.vaultSlots()]) this.reloadAccount(slot);
    series.unread.clear();
  }

  /** Serves the handlers that a plan has just created, and the earlier ones again if it is dropped. Reading a million accounts anew
   *  would stop the chain for over ten seconds (X242). */
  continueWith(context: MarginContext, openTables: () => SideTables): void {
    const before = { context: this.context, keys: this.keys, sideTables: this.sideTables };
    const rules = this.#laterRules ?? { series: this.series.rules, collateral: this.collateral };
    const undo = (): void => {
      Object.assign(this, before);
      this.#laterRules = rules;
    };
    context.undo.saveAction({ undo }, 0, 0);
    this.context = context;
    this.keys = new Keys(context);
    this.sideTables = openTables();
    // The plan creates the later modules after this one, and they register again.
    this.#laterRules = { series: undefined, collateral: rules.collateral };
  }

  /** Reads again what rollbacks have taken back. */
  sync(): void {
    if (!this.undone.isEmpty) this.#reloadUndone();
    if (this.#laterRules !== undefined) this.#reloadWith(this.#laterRules);
  }

  #reloadWith(rules: LaterRules): void {
    const { series } = this;
    this.#laterRules = undefined;
    if (this.collateral !== rules.collateral) {
      this.collateral = rules.collateral;
      for (const account of this.accounts) if (account?.collateral !== undefined) this.#reloadBalance(account);
    }
    const holders = new Set(series.all.flatMap((each) => Array.from(each.holders, ({ account }) => account.slot)));
    series.rules = undefined;
    for (const { market } of series.all) series.load(market);
    for (const slot of holders) this.reloadAccount(slot);
    if (rules.series !== undefined) this.addSeries(rules.series);
    this.watch.notePrices();
  }

  #reloadUndone(): void {
    const { pools, contracts, accounts, balances, positions } = this.undone;
    for (const asset of pools) this.loadPool(asset);
    for (const market of contracts) this.loadContract(market);
    for (const slot of accounts) this.reloadAccount(slot);
    for (const slot of balances) if (!accounts.has(slot)) this.#reloadBalance(this.accounts[slot] as Account);
    for (const [slot, markets] of positions)
      if (!accounts.has(slot)) for (const market of markets) reloadPosition(this, this.keys, this.accounts[slot] as Account, market);
    this.undone.clear();
  }

  /** Reads all tables, unless it has them already. */
  rebuild(): void {
    if (this.#isBuilt) return void this.sync();
    this.#isBuilt = true;
    const { pools, marks, accounts } = this.context.tables;
    for (let entry = pools.next(0); entry !== 0; entry = pools.next(entry)) this.loadPool(this.keys.firstWordOf(pools, entry));
    for (let entry = marks.next(0); entry !== 0; entry = marks.next(entry)) this.loadContract(this.keys.firstWordOf(marks, entry));
    // In the order of the slots, so that accounts that are valued one after the other lie close in memory.
    const entries = new Map<number, number>();
    for (let entry = accounts.next(0); entry !== 0; entry = accounts.next(entry)) {
      accounts.readValue(entry, this.value, 0);
      entries.set(Account.slotIn(this.value), entry);
    }
    for (const slot of Uint32Array.from(entries.keys()).sort()) this.#loadAccount(entries.get(slot) as number);
    this.watch.notePrices();
    this.watch.refresh();
  }

  protected place(account: Account): void {
    while (this.accounts.length < account.slot) this.accounts.push(undefined);
    this.accounts[account.slot] = account;
  }

  protected detach(trigger: Trigger): void {
    const contract = this.contract(trigger.market);
    contract?.triggers.delete(trigger);
    contract?.pendingExits.delete(trigger);
  }

  protected attach(account: Account, trigger: Trigger): void {
    const contract = this.contract(trigger.market) as Contract;
    account.triggers = [...account.triggers, trigger].sort((left, right) => left.id - right.id);
    contract.triggers.add(trigger);
    if (trigger.pendingSize > 0) contract.pendingExits.add(trigger);
    this.watch.noteAccount(account.slot);
    if (firesOnFall(trigger)) contract.quietAbove = Math.max(contract.quietAbove, trigger.triggerPrice);
    else contract.quietBelow = Math.min(contract.quietBelow, trigger.triggerPrice);
  }

  protected loadPool(asset: number): void {
    const { tables, markets } = this.context;
    const entry = tables.pools.find(Uint32Array.of(asset), 0);
    this.collateral?.loadPrices(asset);
    if (entry === 0) return void this.pools.delete(asset);
    const pool = this.pools.get(asset) ?? new Pool(markets.asset(asset) as MarketAsset);
    this.pools.set(asset, pool);
    this.#read(tables.pools, pool, entry);
  }

  protected loadContract(market: number): void {
    const { tables, markets, bank } = this.context;
    const listing = tables.listings.get({ market });
    const count = this.#byMarket.size;
    if (listing === undefined) {
      this.#byMarket.delete(market);
      this.series.load(market);
    } else {
      const pool = this.pools.get(listing.asset) as Pool;
      const contract =
        this.contract(market) ?? new Contract({ market, pool, listing, fundSlot: markets.subaccountOf(bank.account, listing.fund) });
      for (const each of [contract, ...this.series.of(contract)]) each.listing = listing;
      contract.state = tables.contractStates.get({ market }) ?? NO_CONTRACT_STATE;
      contract.isIsolated = markets.marginTerms.isIsolated(market);
      this.#byMarket.set(market, contract);
      this.#read(tables.marks, contract, tables.marks.find(Uint32Array.of(market), 0));
    }
    if (this.#byMarket.size !== count) this.contracts = [...this.#byMarket.values()].sort((left, right) => left.market - right.market);
  }

  #read(table: WordTable, row: Pool | Contract | Account | Position, entry: number): void {
    table.readValue(entry, this.value, 0);
    row.entry = entry;
    row.isPending = false;
    row.read(this.value);
  }

  #reloadBalance(account: Account): void {
    this.#read(this.context.tables.accounts, account, account.entry);
    this.sideTables.readAccount(account);
    account.collateral = this.collateral?.read(account.slot);
    this.watch.noteAccount(account.slot);
  }

  protected reloadAccount(slot: number): void {
    const { tables, markets } = this.context;
    for (const position of this.accounts[slot]?.positions ?? []) position.contract.holders.delete(position);
    for (const trigger of this.accounts[slot]?.triggers ?? []) this.detach(trigger);
    if (slot < this.accounts.length) this.accounts[slot] = undefined;
    this.offers.delete(slot);
    this.series.holders.delete(slot);
    this.watch.noteAccount(slot);
    const id = markets.subaccountAt(slot);
    const entry = id === undefined ? 0 : tables.accounts.find(this.keys.wordsOf({ owner: id.owner, subaccount: id.number }), 0);
    if (entry !== 0) this.#loadAccount(entry);
  }

  #loadAccount(entry: number): void {
    const { accounts, positions, triggers, offers } = this.context.tables;
    accounts.readValue(entry, this.value, 0);
    const account = new Account(Account.slotIn(this.value), this.pools.get(Account.assetIn(this.value)) as Pool);
    account.entry = entry;
    this.#reloadBalance(account);
    this.place(account);
    account.positions = this.keys.entriesBelow(positions, account).flatMap(([at, market]) => loadPosition(this, account, { at, market }));
    this.series.noteHolder(account);
    account.isVault = this.series.rules?.isVault(account.slot) ?? false;
    for (const [, id] of this.keys.entriesBelow(triggers, account)) {
      this.attach(account, this.sideTables.readTrigger(account, id));
    }
    if (offers.find(this.keys.below(account, 0), 0) !== 0) this.offers.set(account.slot, offers.get(this.keys.of(account))?.grains ?? 0);
  }
}
