/** X41: the accounts for which something is due, without a scan of all. It is not state. After `refresh` its sets are exactly those that a
 *  full scan at the contracts' `watched` prices would find.
 *
 *  An account is valued when it has changed, or when a position's price has left its bound. The bound is the distance, in scaled base units
 *  a lot, by which price and funding together may move before the account can enter or leave a set. Bounds are rounded, but only ever too
 *  small, so rounding costs a valuation and never changes a result.
 *
 *  A crash values tens of thousands of accounts in every second. So the list keeps flat copies of the numbers that this needs, which are read
 *  in the order of memory. */

import type { Undoable } from "../../../../ledger/tables/undo_log.ts";
import { POSITION_UNITS_MIN } from "../limits.ts";
import { type Collateral, collateralValueOf, Debts, debtMaintenanceMargin, loanAt } from "./collateral.ts";
import type { MarginContext } from "./context.ts";
import { PPM, WORD } from "./numbers.ts";
import { type Account, type Contract, MODE, type Price, STATUS } from "./records.ts";
import { grown, SlotSet } from "./slot_set.ts";
import { debtOf, fundingOwedFor, hasActiveLots, maintenanceMargin, watchedEquityOf, watchedMaintenanceOf } from "./valuation.ts";

/** `first` is the entry of its first position with lots. Equity and maintenance margin are those of its last valuation.
 *  `reserve` is what its triggers need (X70). */
const ACCOUNT = { cash: 0, first: 1, equity: 2, maintenance: 3, selectedSecond: 4, reserve: 5, length: 6 } as const;
const LOTS = { size: 0, whole: 1, fraction: 2, next: 3, length: 4 } as const;
/** The lot's value and the funding sum when the bound was set, the distance, the contract's entry, and the subaccount's slot. */
const BOUND = { value: 0, funding: 1, distance: 2, contract: 3, slot: 4, length: 5 } as const;
/** The sets that an account is in. */
const ZONE = { negative: 1, belowMaintenance: 2, call: 4, topUp: 8, uncovered: 16, all: 31 } as const;
/** `isDue`: it waits for a valuation. `isChanged`: its copy is out of date. */
const FLAG = { isDue: 32, isChanged: 64, isCalled: 128, hasTopUp: 256, isScanned: 512 } as const;
const CONTRACT_ENTRIES = 512;
/** More than rounding can add to the equity and margin of one position. */
const ROUNDING_GRAINS = 4;

interface Watched {
  readonly context: Pick<MarginContext, "undo">;
  readonly accounts: readonly (Account | undefined)[];
  readonly contracts: readonly Contract[];
  readonly series: { readonly all: readonly Contract[] };
}

export class WatchList implements Undoable {
  /** The accounts with equity below 0, and below maintenance margin. Funds are in no set. */
  readonly negative = new SlotSet();
  readonly belowMaintenance = new SlotSet();
  /** X52: those whose call begins or ends, and those below h = 1.25 with a limit for top-ups. */
  readonly calls = new SlotSet();
  readonly topUps = new SlotSet();
  /** X70: those with more triggers than they cover. */
  readonly uncovered = new SlotSet();
  /** X39: of all accounts but funds. */
  readonly debts = new Debts();
  readonly #store: Watched;
  readonly #due: number[] = [];
  /** The accounts that have neither bounds nor a copy of their lots. */
  readonly scanned = new SlotSet();
  #isPriceNoted = false;
  /** What the portfolios were last valued with. */
  #inputs: readonly unknown[] = [];
  /** By slot. */
  #flags = new Uint16Array(0);
  #accounts = new Float64Array(0);
  /** By the entry of the position. A bound may outlive its position, and then costs one valuation. */
  #lots = new Float64Array(0);
  #bounds = new Float64Array(0);
  #boundsEnd = 0;
  /** By the entry of the contract: what the bounds were last compared with. */
  readonly #values = new Float64Array(CONTRACT_ENTRIES);
  readonly #fundings = new Float64Array(CONTRACT_ENTRIES);
  readonly #contracts: Contract[] = [];
  readonly #seen: { readonly price: Price; readonly ppm: number }[] = [];

  constructor(store: Watched) {
    this.#store = store;
  }

  /** This and the next three hold after `refresh`, for an account in `negative`, `belowMaintenance` or `topUps`. */
  equityAt(slot: number): number {
    return this.#accounts[ACCOUNT.length * slot + ACCOUNT.equity] as number;
  }

  maintenanceAt(slot: number): number {
    return this.#accounts[ACCOUNT.length * slot + ACCOUNT.maintenance] as number;
  }

  selectedSecondAt(slot: number): number {
    return this.#accounts[ACCOUNT.length * slot + ACCOUNT.selectedSecond] as number;
  }

  /** Call `Store.updateActivity` first. */
  hasActiveLots(slot: number): boolean {
    if (((this.#flags[slot] as number) & FLAG.isScanned) !== 0) return hasActiveLots(this.#store.accounts[slot] as Account);
    let entry = this.#accounts[ACCOUNT.length * slot + ACCOUNT.first] as number;
    while (entry !== 0 && !this.#contractOf(entry).isActive) entry = this.#lots[LOTS.length * entry + LOTS.next] as number;
    return entry !== 0;
  }

  /** Call when the account in this slot may have changed, or is gone. */
  noteAccount(slot: number): void {
    if (slot >= this.#flags.length) {
      this.#flags = grown(this.#flags, new Uint16Array(2 * slot));
      this.#accounts = grown(this.#accounts, new Float64Array(2 * slot * ACCOUNT.length));
    }
    this.#enqueue(slot, FLAG.isChanged);
  }

  /** Call when a contract is new, or its `watched` price or its rate may have changed. A rollback notes it again. Other rollbacks must
   *  not, or each failed operation could cost a valuation of all scanned accounts. */
  notePrices(): void {
    this.#store.context.undo.saveAction(this, 0, 0);
    this.#isPriceNoted = true;
  }

  undo(): void {
    this.#isPriceNoted = true;
  }

  refresh(): void {
    if (this.#isPriceNoted) this.#enqueueScanned();
    if (this.#isPriceNoted && this.#readPrices()) this.#compareBounds();
    const due = this.#due;
    for (let index = 0; index < due.length; index++) {
      const slot = due[index] as number;
      if (((this.#flags[slot] as number) & FLAG.isChanged) !== 0) this.#copy(slot);
      if (((this.#flags[slot] as number) & FLAG.isScanned) === 0) this.#value(slot);
      else this.#scan(slot);
    }
    due.length = 0;
  }

  #enqueue(slot: number, flag: number): void {
    const flags = this.#flags[slot] as number;
    if ((flags & FLAG.isDue) === 0) this.#due.push(slot);
    this.#flags[slot] = flags | flag | FLAG.isDue;
  }

  /** A second notes its prices several times. A portfolio without collateral is valued again only if one of its inputs is another. */
  #enqueueScanned(): void {
    const { accounts, contracts, series } = this.#store;
    const before = this.#inputs;
    const inputs: unknown[] = [];
    for (const { watched, listing, status } of [...contracts, ...series.all]) inputs.push(watched, listing, status === STATUS.settling);
    const isSame = inputs.length === before.length && inputs.every((input, at) => input === before[at]);
    this.#inputs = inputs;
    for (const slot of this.scanned.slots()) if (!isSame || accounts[slot]?.collateral !== undefined) this.#enqueue(slot, 0);
  }

  /** Returns whether any has changed. */
  #readPrices(): boolean {
    this.#isPriceNoted = false;
    let hasChanged = false;
    for (const contract of this.#store.contracts) {
      const { entry, watched: price, maintenancePpm: ppm } = contract;
      const seen = this.#seen[entry];
      hasChanged ||= seen?.ppm !== ppm || !isSamePrice(seen.price, price);
      // Another rate voids all bounds of the contract.
      this.#values[entry] = seen?.ppm === ppm ? price.lotValue : Number.POSITIVE_INFINITY;
      this.#fundings[entry] = price.whole + price.fraction / WORD;
      this.#contracts[entry] = contract;
      this.#seen[entry] = { price, ppm };
    }
    return hasChanged;
  }

  #compareBounds(): void {
    const values = this.#values;
    const fundings = this.#fundings;
    const bounds = this.#bounds;
    for (let at = 0, end = this.#boundsEnd; at < end; at += BOUND.length) {
      const contract = (bounds[at + BOUND.contract] as number) | 0;
      const valueMove = Math.abs((values[contract] as number) - (bounds[at + BOUND.value] as number));
      const fundingMove = Math.abs((fundings[contract] as number) - (bounds[at + BOUND.funding] as number));
      if (valueMove + fundingMove <= (bounds[at + BOUND.distance] as number)) continue;
      bounds[at + BOUND.distance] = Number.POSITIVE_INFINITY;
      this.#enqueue((bounds[at + BOUND.slot] as number) | 0, 0);
    }
  }

  /** A fund, or a slot without an account, is copied as an account without money and lots, which is in no set. So is one with
   *  covered series (X440), except that a call from before still ends. */
  #copy(slot: number): void {
    const found = this.#store.accounts[slot];
    const account = found?.mode === MODE.fund || found?.isCovered ? undefined : found;
    const scanned = account?.isScanned ? FLAG.isScanned : 0;
    const wasScanned = (this.#flags[slot] as number) & FLAG.isScanned;
    if (wasScanned !== 0) this.debts.forget(slot);
    if (scanned !== wasScanned) this.scanned.toggle(slot);
    let first = 0;
    for (const { entry, size, whole, fraction, contract } of scanned === 0 ? (account?.positions ?? []) : []) {
      if (size === 0) continue;
      if (BOUND.length * entry >= this.#boundsEnd) this.#extendTo(entry);
      const at = LOTS.length * entry;
      this.#lots[at + LOTS.size] = size;
      this.#lots[at + LOTS.whole] = whole;
      this.#lots[at + LOTS.fraction] = fraction;
      this.#lots[at + LOTS.next] = first;
      this.#bounds[BOUND.length * entry + BOUND.contract] = contract.entry;
      this.#bounds[BOUND.length * entry + BOUND.slot] = slot;
      first = entry;
    }
    const at = ACCOUNT.length * slot;
    this.#accounts[at + ACCOUNT.cash] = account?.cash ?? 0;
    this.#accounts[at + ACCOUNT.first] = first;
    this.#accounts[at + ACCOUNT.selectedSecond] = account?.selectedSecond ?? 0;
    this.#accounts[at + ACCOUNT.reserve] = account === undefined ? 0 : account.triggers.length * POSITION_UNITS_MIN * account.pool.unit;
    const terms = (found?.isCalled ? FLAG.isCalled : 0) | (account?.topUpLimit ? FLAG.hasTopUp : 0);
    this.#flags[slot] = ((this.#flags[slot] as number) & ZONE.all) | terms | scanned;
  }

  #scan(slot: number): void {
    const account = this.#store.accounts[slot] as Account;
    const at = ACCOUNT.length * slot;
    const equity = watchedEquityOf(account);
    const reserve = this.#accounts[at + ACCOUNT.reserve] as number;
    const maintenance =
      account.collateral === undefined ? portfolioMaintenanceOf(account, { equity, reserve }) : this.#noteDebt(account, equity);
    this.#accounts[at + ACCOUNT.equity] = equity;
    this.#accounts[at + ACCOUNT.maintenance] = maintenance;
    this.#setZones(slot, equity, maintenance, reserve === 0 ? 0 : Math.max(equity, 2 * maintenance) - reserve);
  }

  /** Returns the maintenance margin of an account with collateral. */
  #noteDebt(account: Account, equity: number): number {
    const value = collateralValueOf(account.collateral as Collateral, "watched");
    const maintenance = watchedMaintenanceOf(account);
    const debt = debtOf(account);
    const newDebt = Math.max(0, value - equity);
    const loan = loanAt({ value, equity, maintenance });
    this.debts.set(account.slot, { asset: account.pool.asset, debt, growth: Math.max(0, newDebt - debt), loan });
    return maintenance + debtMaintenanceMargin(newDebt);
  }

  #value(slot: number): void {
    const lots = this.#lots;
    const accounts = this.#accounts;
    const at = ACCOUNT.length * slot;
    const first = (accounts[at + ACCOUNT.first] as number) | 0;
    let equity = accounts[at + ACCOUNT.cash] as number;
    let maintenance = 0;
    let rounding = 0;
    // What a move of all prices by their whole value could change in equity − 1.5 · maintenance margin.
    let exposure = 0;
    for (let entry = first; entry !== 0; entry = (lots[LOTS.length * entry + LOTS.next] as number) | 0) {
      const contract = this.#contractOf(entry);
      const { lotValue, whole, fraction } = contract.watched;
      const own = LOTS.length * entry;
      const size = lots[own + LOTS.size] as number;
      equity +=
        size * lotValue -
        fundingOwedFor(size, whole - (lots[own + LOTS.whole] as number), fraction - (lots[own + LOTS.fraction] as number));
      maintenance += maintenanceMargin(contract, size, lotValue);
      exposure += Math.abs(size) * lotValue * (1 + contract.maintenancePpm * (1.5 / PPM));
      rounding += ROUNDING_GRAINS;
    }
    accounts[at + ACCOUNT.equity] = equity;
    accounts[at + ACCOUNT.maintenance] = maintenance;
    const reserve = accounts[at + ACCOUNT.reserve] as number;
    const cover = reserve === 0 ? Number.POSITIVE_INFINITY : Math.max(equity, 2 * maintenance) - reserve;
    const flags = this.#setZones(slot, equity, maintenance, cover);
    // An account whose figures others read is valued at every change of a price.
    const spare = (flags & (ZONE.belowMaintenance | ZONE.topUp)) !== 0 ? 0 : spareOf(flags, equity, maintenance);
    const share = (0.999 * (Math.min(spare, Math.abs(cover)) - rounding)) / exposure;
    for (let entry = first; entry !== 0; entry = (lots[LOTS.length * entry + LOTS.next] as number) | 0) this.#setBound(entry, share);
  }

  #setBound(entry: number, share: number): void {
    const bounds = this.#bounds;
    const at = BOUND.length * entry;
    const { lotValue } = this.#contractOf(entry).watched;
    const funding = this.#fundings[(bounds[at + BOUND.contract] as number) | 0] as number;
    bounds[at + BOUND.value] = lotValue;
    bounds[at + BOUND.funding] = funding;
    // The last term covers what a double loses of the funding sum.
    bounds[at + BOUND.distance] = share * lotValue - Math.abs(funding) * 2 ** -50;
  }

  /** Returns the account's new flags. */
  #setZones(slot: number, equity: number, maintenance: number, cover: number): number {
    const before = this.#flags[slot] as number;
    const isLow = 4 * equity < 5 * maintenance;
    let flags = before & (FLAG.isCalled | FLAG.hasTopUp | FLAG.isScanned);
    if (equity < 0) flags |= ZONE.negative;
    if (equity < maintenance) flags |= ZONE.belowMaintenance;
    if ((flags & FLAG.isCalled) !== 0 ? 2 * equity >= 3 * maintenance : isLow) flags |= ZONE.call;
    if (isLow && (flags & FLAG.hasTopUp) !== 0) flags |= ZONE.topUp;
    if (cover < 0) flags |= ZONE.uncovered;
    this.#flags[slot] = flags;
    const changed = before ^ flags;
    if ((changed & ZONE.negative) !== 0) this.negative.toggle(slot);
    if ((changed & ZONE.belowMaintenance) !== 0) this.belowMaintenance.toggle(slot);
    if ((changed & ZONE.call) !== 0) this.calls.toggle(slot);
    if ((changed & ZONE.topUp) !== 0) this.topUps.toggle(slot);
    if ((changed & ZONE.uncovered) !== 0) this.uncovered.toggle(slot);
    return flags;
  }

  #contractOf(entry: number): Contract {
    return this.#contracts[(this.#bounds[BOUND.length * entry + BOUND.contract] as number) | 0] as Contract;
  }

  #extendTo(entry: number): void {
    this.#boundsEnd = BOUND.length * (entry + 1);
    if (this.#boundsEnd <= this.#bounds.length) return;
    this.#bounds = grown(this.#bounds, new Float64Array(2 * this.#boundsEnd));
    this.#lots = grown(this.#lots, new Float64Array(2 * LOTS.length * (entry + 1)));
  }
}

/** From h = 1.5 on, an account that covers its triggers is in the same sets whatever its margin, so a bound on that is enough. */
function portfolioMaintenanceOf(account: Account, { equity, reserve }: Readonly<Record<"equity" | "reserve", number>>): number {
  const bound = account.rules?.maintenanceBoundOf(account) ?? Number.POSITIVE_INFINITY;
  return equity >= reserve && 2 * equity >= 3 * bound ? bound : watchedMaintenanceOf(account);
}

/** The distance of equity from the nearest level of h that matters to an account with h ≥ 1. */
function spareOf(flags: number, equity: number, maintenance: number): number {
  const isCalled = (flags & FLAG.isCalled) !== 0;
  const toCall = isCalled && (flags & FLAG.hasTopUp) === 0 ? Number.POSITIVE_INFINITY : Math.abs(equity - 1.25 * maintenance);
  const toRelease = isCalled ? Math.abs(equity - 1.5 * maintenance) : Number.POSITIVE_INFINITY;
  return Math.min(equity - maintenance, toCall, toRelease);
}

const isSamePrice = (left: Price, right: Price): boolean =>
  left.lotValue === right.lotValue && left.whole === right.whole && left.fraction === right.fraction;
