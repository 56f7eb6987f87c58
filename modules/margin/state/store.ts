/** The module's tables as objects in memory. The tables stay the state: `flush` writes every edit to them, and whatever a rollback takes
 *  back is read from them again. So call `sync` before any use, `edit` before any change, and `flush` before an undo scope begins or ends. */

import type { ValuesOf, WordTable } from "../../../ledger/modules/interface.ts";
import type { Undoable } from "../../../ledger/tables/undo_log.ts";
import { MARKET_STATES, type MarketAsset } from "../../../types/markets/markets.ts";
import type { MarginLimits } from "../limits.ts";
import type { CollateralRules } from "./collateral.ts";
import type { MarginContext } from "./context.ts";
import { Journal } from "./journal.ts";
import { type AccountKey, Keys } from "./keys.ts";
import { Account, Contract, type Listing, MODE, Pool, Position, type Row, type SeriesRules, STATUS, type Trigger } from "./records.ts";
import { SeriesList } from "./series.ts";
import { KIND, loadPosition, reloadPosition, Undone } from "./undone.ts";
import { firesOnFall } from "./valuation.ts";
import { WatchList } from "./watch_list.ts";

export type { AccountKey };

export class Store implements Undoable {
  readonly context: MarginContext;
  readonly limits: MarginLimits;
  /** By the slot of the subaccount. */
  readonly accounts: (Account | undefined)[] = [];
  readonly pools = new Map<number, Pool>();
  /** X44: by the slot of the subaccount, what its standing offer still takes. */
  readonly offers = new Map<number, number>();
  readonly watch: WatchList = new WatchList(this);
  readonly series = new SeriesList();
  readonly journal: Journal;
  collateral: CollateralRules | undefined;
  /** The perpetuals, by market. */
  contracts: readonly Contract[] = [];
  /** MC1: the scaled base units that the flushed edits since the last check have created. */
  imbalance = 0;
  readonly #byMarket = new Map<number, Contract>();
  readonly #undone = new Undone();
  #isBuilt = false;
  readonly #pending: (Pool | Contract | Account | Position)[] = [];
  readonly #keys: Keys;
  readonly #value = new Uint32Array(32);

  constructor(context: MarginContext, limits: MarginLimits) {
    this.context = context;
    this.limits = limits;
    this.#keys = new Keys(context);
    this.journal = new Journal(context.undo);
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
    for (const slot of [...series.unread, ...rules.vaultSlots()]) this.#reloadAccount(slot);
    series.unread.clear();
  }

  /** Call when the record of a series has been added or removed, with the store flushed. */
  loadSeries(market: number): void {
    this.context.undo.saveAction(this, KIND.contract, market);
    this.series.load(market);
  }

  clock(): ValuesOf<MarginContext["api"]["tables"]["clock"]["value"]> {
    return this.context.tables.clock.get({}) ?? { second: 0, sequence: 0, isWaiting: false };
  }

  fundOf(contract: Contract): Account {
    return this.accounts[contract.fundSlot] as Account;
  }

  /** The accounts in these slots, in their order. */
  accountsAt(slots: Iterable<number>): Account[] {
    return Array.from(slots, (slot) => this.accounts[slot] as Account);
  }

  keyOf(account: Account): AccountKey {
    return this.#keys.of(account);
  }

  /** Sets `isActive` of all contracts. The state of a market can change with any operation. */
  updateActivity(): void {
    const { markets, block } = this.context;
    const note = (contract: Contract): void => {
      const hasMark = contract.status === STATUS.live || contract.isMarkedByIndex?.(block.timeMs) === true;
      contract.isActive = hasMark && markets.stateOf(contract.market) === MARKET_STATES.open;
    };
    this.contracts.forEach(note);
    this.series.all.forEach(note);
  }

  editPool(pool: Pool): void {
    if (!pool.isPending) this.#note(pool, KIND.pool, pool.asset);
  }

  editContract(contract: Contract): void {
    if (!contract.isPending) this.#note(contract, KIND.contract, contract.market);
  }

  editAccount(account: Account): void {
    if (!account.isPending) this.#note(account, KIND.balance, account.slot);
    this.watch.noteAccount(account.slot);
  }

  /** For its open orders. A change of its size also edits the account. */
  editPosition(position: Position): void {
    if (!position.isPending) this.#note(position, KIND.position + position.contract.market, position.account.slot);
  }

  flush(): void {
    const { accounts, positions, marks, pools } = this.context.tables;
    for (let row = this.#pending.pop(); row !== undefined; row = this.#pending.pop()) {
      if (row instanceof Position) {
        this.#save(positions, row);
      } else if (row instanceof Account) {
        this.imbalance += row.cash - row.savedCash;
        row.savedCash = row.cash;
        this.#save(accounts, row);
      } else if (row instanceof Pool) {
        this.imbalance += row.fees - row.held - row.savedBalance;
        row.savedBalance = row.fees - row.held;
        this.#save(pools, row);
      } else if (row.rules === undefined) this.#save(marks, row);
      else row.rules.save(row);
    }
  }

  /** Flushes, and checks MC1 for what changed since the last check, and MC4 for these contracts. */
  isBalanced(contracts: readonly Contract[]): boolean {
    this.flush();
    const { imbalance } = this;
    this.imbalance = 0;
    return imbalance === 0 && contracts.every(({ longs, shorts }) => longs === shorts);
  }

  undo(kind: number, id: number): void {
    this.#undone.add(kind, id);
    this.#pending.length = 0;
    this.imbalance = 0;
  }

  sync(): void {
    if (this.#undone.isEmpty) return;
    const { pools, contracts, accounts, balances, positions } = this.#undone;
    for (const asset of pools) this.#loadPool(asset);
    for (const market of contracts) this.#loadContract(market);
    for (const slot of accounts) this.#reloadAccount(slot);
    for (const slot of balances) if (!accounts.has(slot)) this.#reloadBalance(this.accounts[slot] as Account);
    for (const [slot, markets] of positions)
      if (!accounts.has(slot)) for (const market of markets) reloadPosition(this, this.#keys, this.accounts[slot] as Account, market);
    this.#undone.clear();
  }

  /** Reads all tables, unless `activate` has done so. */
  rebuild(): void {
    if (this.#isBuilt) return;
    this.#isBuilt = true;
    const { pools, marks, accounts } = this.context.tables;
    for (let entry = pools.next(0); entry !== 0; entry = pools.next(entry)) this.#loadPool(this.#keys.firstWordOf(pools, entry));
    for (let entry = marks.next(0); entry !== 0; entry = marks.next(entry)) this.#loadContract(this.#keys.firstWordOf(marks, entry));
    // In the order of the slots, so that accounts that are valued one after the other lie close in memory.
    const entries = new Map<number, number>();
    for (let entry = accounts.next(0); entry !== 0; entry = accounts.next(entry)) {
      accounts.readValue(entry, this.#value, 0);
      entries.set(Account.slotIn(this.#value), entry);
    }
    for (const slot of Uint32Array.from(entries.keys()).sort()) this.#loadAccount(entries.get(slot) as number);
    this.watch.notePrices();
    this.watch.refresh();
  }

  openPool(asset: number): Pool {
    if (!this.pools.has(asset)) {
      this.context.undo.saveAction(this, KIND.pool, asset);
      this.context.tables.pools.insert(Uint32Array.of(asset), 0);
      this.#loadPool(asset);
    }
    return this.pools.get(asset) as Pool;
  }

  /** Adds a contract, or changes its terms. */
  putListing(market: number, listing: Listing): Contract {
    const { tables, undo } = this.context;
    this.flush();
    undo.saveAction(this, KIND.contract, market);
    tables.listings.put({ market }, listing);
    tables.marks.insert(Uint32Array.of(market), 0);
    this.#loadContract(market);
    this.watch.notePrices();
    return this.contract(market) as Contract;
  }

  removeContract({ market }: Contract): void {
    const { tables, undo } = this.context;
    this.flush();
    undo.saveAction(this, KIND.contract, market);
    tables.listings.delete({ market });
    tables.marks.delete({ market });
    this.#loadContract(market);
    this.watch.notePrices();
  }

  addAccount({ owner, subaccount }: AccountKey, { slot, pool, mode }: Pick<Account, "slot" | "pool" | "mode">): Account {
    const { accounts } = this.context.tables;
    const account = new Account(slot, pool);
    this.context.undo.saveAction(this, KIND.account, slot);
    this.editAccount(account);
    account.mode = mode;
    account.entry = accounts.insert(this.#keys.wordsOf({ owner, subaccount }), 0);
    this.#place(account);
    return account;
  }

  /** It has no money, positions or triggers. */
  removeAccount(account: Account): void {
    // That also has a rollback read the whole account again.
    this.setOffer(account, 0);
    this.editAccount(account);
    this.context.tables.accounts.remove(account.entry);
    account.entry = 0;
    this.accounts[account.slot] = undefined;
  }

  freePositionsOf({ mode, positions }: Account): number {
    return (mode === MODE.isolated ? 1 : this.limits.accountPositionsMax) - positions.length;
  }

  /** X30: why the account cannot have so many more positions. */
  findRoomError(account: Account, more: number): "tooManyPositions" | "noRoom" | undefined {
    if (more === 0) return undefined;
    if (more > this.freePositionsOf(account)) return "tooManyPositions";
    return this.context.tables.positions.count + more > this.limits.positionsMax ? "noRoom" : undefined;
  }

  /** The account's position in the contract, ready to be changed. It is added if there is none. */
  openPosition(account: Account, contract: Contract): Position {
    const position = account.positionIn(contract) ?? new Position(account, contract);
    this.editPosition(position);
    if (position.entry !== 0) return position;
    position.entry = this.context.tables.positions.insert(this.#keys.below(account, contract.market), 0);
    const before = account.positions.findLastIndex((other) => other.contract.market < contract.market);
    account.positions = account.positions.toSpliced(before + 1, 0, position);
    contract.holders.add(position);
    if (contract.rules !== undefined) this.series.noteHolder(account);
    return position;
  }

  removePosition(position: Position): void {
    this.editPosition(position);
    const { account, contract } = position;
    this.context.tables.positions.remove(position.entry);
    position.entry = 0;
    account.positions = account.positions.toSpliced(account.positions.indexOf(position), 1);
    contract.holders.delete(position);
    if (contract.rules !== undefined) this.series.noteHolder(account);
  }

  removeIfEmpty(position: Position): void {
    if (position.size !== 0 || position.hasOrders) return;
    if (!position.account.isFund || position.contract.rules !== undefined) this.removePosition(position);
  }

  addTrigger(account: Account, trigger: Trigger): void {
    this.context.undo.saveAction(this, KIND.account, account.slot);
    this.context.tables.triggers.put({ ...this.keyOf(account), id: trigger.id }, trigger);
    this.#attach(account, trigger);
  }

  removeTrigger(account: Account, trigger: Trigger): void {
    const { tables, undo } = this.context;
    undo.saveAction(this, KIND.account, account.slot);
    tables.triggers.remove(tables.triggers.find(this.#keys.below(account, trigger.id), 0));
    account.triggers = account.triggers.filter((other) => other !== trigger);
    this.contract(trigger.market)?.triggers.delete(trigger);
    this.watch.noteAccount(account.slot);
  }

  /** 0 removes the offer. */
  setOffer(account: Account, grains: number): void {
    const { tables, undo } = this.context;
    undo.saveAction(this, KIND.account, account.slot);
    if (grains === 0) {
      tables.offers.delete(this.keyOf(account));
      this.offers.delete(account.slot);
    } else {
      tables.offers.put(this.keyOf(account), { grains });
      this.offers.set(account.slot, grains);
    }
  }

  #note(row: Pool | Contract | Account | Position, kind: number, id: number): void {
    this.context.undo.saveAction(this, kind, id);
    row.isPending = true;
    this.#pending.push(row);
  }

  #save(table: WordTable, row: Row): void {
    row.isPending = false;
    if (row.entry === 0) return;
    row.write(this.#value);
    table.writeValue(row.entry, this.#value, 0);
  }

  #place(account: Account): void {
    while (this.accounts.length < account.slot) this.accounts.push(undefined);
    this.accounts[account.slot] = account;
  }

  #attach(account: Account, trigger: Trigger): void {
    const contract = this.contract(trigger.market) as Contract;
    account.triggers = [...account.triggers, trigger].sort((left, right) => left.id - right.id);
    contract.triggers.add(trigger);
    this.watch.noteAccount(account.slot);
    if (firesOnFall(trigger)) contract.quietAbove = Math.max(contract.quietAbove, trigger.triggerPrice);
    else contract.quietBelow = Math.min(contract.quietBelow, trigger.triggerPrice);
  }

  #loadPool(asset: number): void {
    const { tables, markets } = this.context;
    const entry = tables.pools.find(Uint32Array.of(asset), 0);
    this.collateral?.loadPrices(asset);
    if (entry === 0) return void this.pools.delete(asset);
    const pool = this.pools.get(asset) ?? new Pool(markets.asset(asset) as MarketAsset);
    this.pools.set(asset, pool);
    this.#read(tables.pools, pool, entry);
  }

  #loadContract(market: number): void {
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
      this.#byMarket.set(market, contract);
      this.#read(tables.marks, contract, tables.marks.find(Uint32Array.of(market), 0));
    }
    if (this.#byMarket.size !== count) this.contracts = [...this.#byMarket.values()].sort((left, right) => left.market - right.market);
  }

  #read(table: WordTable, row: Pool | Contract | Account | Position, entry: number): void {
    table.readValue(entry, this.#value, 0);
    row.entry = entry;
    row.isPending = false;
    row.read(this.#value);
  }

  #reloadBalance(account: Account): void {
    this.#read(this.context.tables.accounts, account, account.entry);
    account.collateral = this.collateral?.read(account.slot);
    this.watch.noteAccount(account.slot);
  }

  #reloadAccount(slot: number): void {
    const { tables, markets } = this.context;
    for (const position of this.accounts[slot]?.positions ?? []) position.contract.holders.delete(position);
    for (const trigger of this.accounts[slot]?.triggers ?? []) this.contract(trigger.market)?.triggers.delete(trigger);
    if (slot < this.accounts.length) this.accounts[slot] = undefined;
    this.offers.delete(slot);
    this.series.holders.delete(slot);
    this.watch.noteAccount(slot);
    const id = markets.subaccountAt(slot);
    const entry = id === undefined ? 0 : tables.accounts.find(this.#keys.wordsOf({ owner: id.owner, subaccount: id.number }), 0);
    if (entry !== 0) this.#loadAccount(entry);
  }

  #loadAccount(entry: number): void {
    const { accounts, positions, triggers, offers } = this.context.tables;
    accounts.readValue(entry, this.#value, 0);
    const account = new Account(Account.slotIn(this.#value), this.pools.get(Account.assetIn(this.#value)) as Pool);
    account.entry = entry;
    this.#reloadBalance(account);
    this.#place(account);
    account.positions = this.#keys.entriesBelow(positions, account).flatMap(([at, market]) => loadPosition(this, account, { at, market }));
    this.series.noteHolder(account);
    account.isVault = this.series.rules?.isVault(account.slot) ?? false;
    for (const [, id] of this.#keys.entriesBelow(triggers, account)) {
      this.#attach(account, { ...(triggers.get({ ...this.keyOf(account), id }) as Trigger), id, slot: account.slot });
    }
    if (offers.find(this.#keys.below(account, 0), 0) !== 0) this.offers.set(account.slot, offers.get(this.keyOf(account))?.grains ?? 0);
  }
}
