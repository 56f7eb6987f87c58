/** The module's tables as objects in memory. The tables stay the state: `flush` writes every edit to them, and whatever a rollback takes
 *  back is read from them again. So call `sync` before any use, `edit` before any change, and `flush` before an undo scope begins or ends. */

import type { ValuesOf, WordTable } from "../../../../ledger/modules/interface.ts";
import type { Undoable } from "../../../../ledger/tables/undo_log.ts";
import { MARKET_STATES } from "../../../../types/markets/terms.ts";
import type { MarginLimits } from "../limits.ts";
import { hasContractStates, storesProducts } from "../versions.ts";
import type { ContractState } from "../wire/contract_state.ts";
import { Cache } from "./cache.ts";
import type { MarginContext } from "./context.ts";
import { Journal } from "./journal.ts";
import type { AccountKey } from "./keys.ts";
import { Pool } from "./pool.ts";
import { Account, type Contract, type Listing, MODE, Position, STATUS, type Trigger } from "./records.ts";
import type { Row } from "./row.ts";
import type { RowEditor, SideTables } from "./side_tables.ts";
import { KIND } from "./undone.ts";

export type { AccountKey };

export class Store extends Cache implements Undoable {
  /** MC1: the scaled base units that the flushed edits since the last check have created. */
  imbalance = 0;
  /** The last prices of the contracts that this block has settled and removed, by market. Later modules' hooks read them. */
  readonly settledPrices = new Map<number, Contract["price"]>();
  readonly journal: Journal;
  sideTables: SideTables;
  readonly #pending: (Pool | Contract | Account | Position)[] = [];

  constructor(context: MarginContext, limits: MarginLimits, openTables: (store: RowEditor) => SideTables) {
    super(context, limits);
    this.journal = new Journal(context.undo);
    this.sideTables = openTables(this);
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
    return this.keys.of(account);
  }

  /** Sets `isActive` and `canFundTrade` of all contracts. The state of a market can change with any operation. */
  updateActivity(): void {
    const { markets, block } = this.context;
    const note = (contract: Contract): void => {
      const hasMark = contract.status === STATUS.live || contract.isMarkedByIndex?.(block.timeMs) === true;
      contract.isActive = hasMark && markets.stateOf(contract.market) === MARKET_STATES.open;
      contract.canFundTrade = contract.isActive && contract.hasStaleVolatility?.(block.timeMs) !== true;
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

  editTriggers(account: Account): void {
    this.context.undo.saveAction(this, KIND.account, account.slot);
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
    this.undone.add(kind, id);
    this.#pending.length = 0;
    this.imbalance = 0;
  }

  openPool(asset: number): Pool {
    if (!this.pools.has(asset)) {
      this.context.undo.saveAction(this, KIND.pool, asset);
      this.context.tables.pools.insert(Uint32Array.of(asset), 0);
      this.loadPool(asset);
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
    this.loadContract(market);
    this.watch.notePrices();
    return this.contract(market) as Contract;
  }

  /** Version 1 lacks the table, so its contracts keep the state in which all is 0. */
  changeState(contract: Contract, changed: Partial<ContractState>): void {
    const { api, tables } = this.context;
    const isSame = Object.entries(changed).every(([name, value]) => contract.state[name as keyof ContractState] === value);
    if (isSame || !hasContractStates(api.version)) return;
    this.editContract(contract);
    contract.state = { ...contract.state, ...changed };
    tables.contractStates.put({ market: contract.market }, contract.state);
  }

  removeContract({ market }: Contract): void {
    const { tables, undo } = this.context;
    this.flush();
    undo.saveAction(this, KIND.contract, market);
    tables.listings.delete({ market });
    tables.marks.delete({ market });
    if (tables.contractStates.has({ market })) tables.contractStates.delete({ market });
    this.loadContract(market);
    this.watch.notePrices();
  }

  addAccount({ owner, subaccount }: AccountKey, { slot, pool, mode }: Pick<Account, "slot" | "pool" | "mode">): Account {
    const { accounts } = this.context.tables;
    const account = new Account(slot, pool);
    this.context.undo.saveAction(this, KIND.account, slot);
    this.editAccount(account);
    account.mode = mode;
    account.entry = accounts.insert(this.keys.wordsOf({ owner, subaccount }), 0);
    this.place(account);
    return account;
  }

  /** It has no money, positions or triggers. */
  removeAccount(account: Account): void {
    // That also has a rollback read the whole account again.
    this.setOffer(account, 0);
    this.sideTables.setPendingProfit(account, 0);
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
    position.entry = this.context.tables.positions.insert(this.keys.below(account, contract.market), 0);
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
    if (this.offers.has(account.slot)) this.#keepOfferedProduct(position);
    if (contract.rules !== undefined) this.series.noteHolder(account);
  }

  removeIfEmpty(position: Position): void {
    if (position.size !== 0 || position.hasOrders) return;
    if (!position.account.isFund || position.contract.rules !== undefined) this.removePosition(position);
  }

  /** Returns the trigger as it is stored. */
  addTrigger(account: Account, trigger: Trigger): Trigger {
    this.editTriggers(account);
    this.attach(account, trigger);
    return this.sideTables.putTrigger(account, trigger);
  }

  /** Replaces the trigger's object, and returns the new one. */
  changeTrigger(trigger: Trigger, changed: Partial<Trigger>): Trigger {
    const account = this.accounts[trigger.slot] as Account;
    account.triggers = account.triggers.filter((other) => other !== trigger);
    this.detach(trigger);
    return this.addTrigger(account, { ...trigger, ...changed });
  }

  removeTrigger(account: Account, trigger: Trigger): void {
    this.editTriggers(account);
    this.sideTables.deleteTrigger(account, trigger);
    account.triggers = account.triggers.filter((other) => other !== trigger);
    this.detach(trigger);
    this.watch.noteAccount(account.slot);
  }

  /** 0 removes the offer. */
  setOffer(account: Account, grains: number): void {
    const { tables, undo } = this.context;
    undo.saveAction(this, KIND.account, account.slot);
    if (grains === 0) {
      tables.offers.delete(this.keyOf(account));
      if (this.offers.delete(account.slot) && storesProducts(this.context.api.version)) tables.offerProducts.delete(this.keyOf(account));
    } else {
      tables.offers.put(this.keyOf(account), { grains });
      this.offers.set(account.slot, grains);
    }
  }

  /** Stores the product of a removed position, so that the offer still covers it while the account holds nothing (X424). */
  #keepOfferedProduct({ account, contract: { isCovered, perpetual, fundSlot, rules } }: Position): void {
    const { api, tables } = this.context;
    if (!storesProducts(api.version)) return;
    if (isCovered || !perpetual.isIsolated) tables.offerProducts.delete(this.keyOf(account));
    else tables.offerProducts.put(this.keyOf(account), { fundSlot, isSeries: rules !== undefined });
  }

  #note(row: Pool | Contract | Account | Position, kind: number, id: number): void {
    this.context.undo.saveAction(this, kind, id);
    row.isPending = true;
    this.#pending.push(row);
  }

  #save(table: WordTable, row: Row): void {
    row.isPending = false;
    if (row.entry === 0) return;
    if (row instanceof Account) this.sideTables.writeAccount(row, this.value);
    else row.write(this.value);
    table.writeValue(row.entry, this.value, 0);
  }
}
