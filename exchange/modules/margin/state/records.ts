/** The entries of the module's tables as objects with signed numbers, and their words. The `Store` keeps both forms equal. */

import { readInteger, writeInteger } from "../../../../ledger/bank/amounts.ts";
import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import { margin } from "../api.ts";
import { NO_CONTRACT_STATE } from "../wire/contract_state.ts";
import type { TriggerOptions, TriggerProgress } from "../wire/trigger_options.ts";
import type { Collateral } from "./collateral.ts";
import { readWhole, writeSum } from "./numbers.ts";
import type { Pool } from "./pool.ts";
import { type Row, wordsOf } from "./row.ts";

/** The indices of CONTRACT_STATUSES and ACCOUNT_MODES. */
export const STATUS = { stale: 0, live: 1, grace: 2, settling: 3 } as const;
export const MODE = { cross: 0, isolated: 1, fund: 2 } as const;

export type Listing = ValuesOf<typeof margin.tables.listings.value>;
export type Trigger = ValuesOf<typeof margin.tables.triggers.value> &
  TriggerOptions &
  TriggerProgress & { readonly id: number; readonly slot: number };

/** A mark, the value of a lot at it, and the funding sum: `whole` scaled base units and `fraction` / 2^32 more. */
export interface Price {
  readonly mark: number;
  readonly lotValue: number;
  readonly whole: number;
  readonly fraction: number;
}

export const NO_PRICE: Price = { mark: 0, lotValue: 0, whole: 0, fraction: 0 };

const MARK = wordsOf(margin.tables.marks.value);
const ACCOUNT = wordsOf(margin.tables.accounts.value);
const POSITION = wordsOf(margin.tables.positions.value);
const NONE: readonly never[] = [];
/** The first value of a field that fills write doubles to; the constructor then sets it to 0. If it began as a small integer, V8 would
 *  convert every existing object at its next use, and compile the code that reads it again. */
const DOUBLE = Number.NaN;

/** A contract: its entry of `marks`, with its listing. */
export class Contract implements Row {
  readonly market: number;
  readonly pool: Pool;
  /** The slot of its fund's subaccount. */
  readonly fundSlot: number;
  /** The positions in it, also the fund's and those without lots; and its triggers. */
  readonly holders = new Set<Position>();
  readonly triggers = new Set<Trigger>();
  /** X264: those of its triggers that wait for their entry. */
  readonly pendingExits = new Set<Trigger>();
  /** X93: a series has rules of its own, and shares the terms, the fund and the floor of its perpetual. */
  rules: SeriesRules | undefined = undefined;
  perpetual: Contract = this;
  isOption = false;
  /** A series whose expiry has a ceiling. Its holders can pay at every settlement price. */
  isCovered = false;
  /** X423: of a perpetual. An account that holds it holds nothing else. */
  isIsolated = false;
  /** X152: a series that counts in the open interest of its perpetual, its part of that in scaled base units; in a perpetual, their sum. */
  isShared = false;
  counted = 0;
  seriesValue = 0;
  listing: Listing;
  /** Of a perpetual. It changes through `Store.changeState`. */
  state = NO_CONTRACT_STATE;
  entry = 0;
  isPending = false;
  status: number = STATUS.stale;
  price = NO_PRICE;
  /** The price at which the watch list values accounts: `price`, or the new one while the marks move (X45). */
  watched = NO_PRICE;
  /** X158: whether a series is stale while its mark follows a valid index. */
  isMarkedByIndex?(timeMs: number): boolean;
  hasStaleVolatility?(timeMs: number): boolean;
  /** Set by `Store.updateActivity`: it is live, or stale as in X158, and its market is open. */
  isActive = false;
  /** X158: it is active, and no option with a stale volatility, which others would trade with a fund only to its loss. */
  canFundTrade = false;
  /** X70: no trigger fires at a mark strictly between these. */
  quietAbove = 0;
  quietBelow = 0;
  fundingPpm = 0;
  dust = 0;
  /** The open interest, which equals `shorts`. */
  longs = 0;
  shorts = 0;
  /** The equity that its insurance fund keeps in any crash (X45). */
  floor = 0;
  /** The lots that liquidation orders have traded in this minute, for the circuit breaker (X65). */
  forcedLots = 0;
  validMs = 0;
  graceUntilMs = 0;
  breakerUntilMs = 0;

  constructor({ market, pool, fundSlot, listing }: Pick<Contract, "market" | "pool" | "fundSlot" | "listing">) {
    this.market = market;
    this.pool = pool;
    this.fundSlot = fundSlot;
    this.listing = listing;
  }

  /** The price of the underlying in ticks, which differs from the mark only for an option. */
  get forward(): number {
    return this.price.mark;
  }

  /** What one lot counts for in caps, shares and offers. */
  get notional(): number {
    return this.price.lotValue;
  }

  /** X152: what one lot counts for in the open interest of its underlying. */
  get weight(): number {
    return this.price.lotValue;
  }

  /** Call when the `longs` or the price of a series have changed. */
  recount(longs = this.longs): void {
    if (!this.isShared) return;
    const value = longs * this.weight;
    this.perpetual.seriesValue += value - this.counted;
    this.counted = value;
  }

  /** The maintenance rate is half the initial rate (X36). */
  get maintenancePpm(): number {
    return this.listing.initialPpm >>> 1;
  }

  read(words: Uint32Array): void {
    const mark = words[MARK.mark] as number;
    const fraction = words[MARK.fundingSum] as number;
    this.status = words[MARK.status] as number;
    this.price = { mark, lotValue: mark * this.listing.tickValue, whole: readWhole(words, MARK.fundingSum), fraction };
    this.watched = this.price;
    this.fundingPpm = (words[MARK.fundingPpm] as number) | 0;
    this.dust = words[MARK.dust] as number;
    this.longs = words[MARK.longs] as number;
    this.shorts = words[MARK.shorts] as number;
    this.floor = readInteger(words, MARK.floor);
    this.forcedLots = readInteger(words, MARK.forcedLots);
    this.validMs = readInteger(words, MARK.validMs);
    this.graceUntilMs = readInteger(words, MARK.graceUntilMs);
    this.breakerUntilMs = readInteger(words, MARK.breakerUntilMs);
  }

  write(words: Uint32Array): void {
    words[MARK.status] = this.status;
    words[MARK.mark] = this.price.mark;
    writeSum(words, MARK.fundingSum, this.price);
    words[MARK.fundingPpm] = this.fundingPpm;
    words[MARK.dust] = this.dust;
    words[MARK.longs] = this.longs;
    words[MARK.shorts] = this.shorts;
    writeInteger(words, MARK.floor, this.floor);
    writeInteger(words, MARK.forcedLots, this.forcedLots);
    writeInteger(words, MARK.validMs, this.validMs);
    writeInteger(words, MARK.graceUntilMs, this.graceUntilMs);
    writeInteger(words, MARK.breakerUntilMs, this.breakerUntilMs);
  }
}

export class Account implements Row {
  /** Of its subaccount in the markets. */
  readonly slot: number;
  readonly pool: Pool;
  /** By market, and by id. */
  positions: readonly Position[] = NONE;
  triggers: readonly Trigger[] = NONE;
  entry = 0;
  isPending = false;
  cash = DOUBLE;
  savedCash = DOUBLE;
  /** What it may withdraw without waiting (X160). */
  paidIn = 0;
  topUpLimit = 0;
  topUpSource = 0;
  /** The last second in which it was selected for liquidation (X43). This and the next two change through `SideTables`. */
  selectedSecond = 0;
  /** The profit that its next checkpoint adds to `paidIn` (X160). */
  pendingProfit = 0;
  /** The part of a fund's notional that has been on offer long enough for the whole discount (X154). */
  agedNotional = 0;
  mode: number = MODE.cross;
  isCalled = false;
  /** Set while it has lots or orders in a series. If all of those are covered, nothing is ever due for it. Otherwise it is a portfolio. */
  rules: SeriesRules | undefined = undefined;
  isCovered = false;
  /** X67: its owner only trades with it. */
  isVault = false;
  /** X38: set while it has any. */
  collateral: Collateral | undefined = undefined;

  constructor(slot: number, pool: Pool) {
    this.slot = slot;
    this.pool = pool;
    this.cash = 0;
    this.savedCash = 0;
  }

  get isPortfolio(): boolean {
    return this.rules !== undefined && !this.isCovered;
  }

  get isFund(): boolean {
    return this.mode === MODE.fund;
  }

  /** X41: no bound on the prices of its perpetuals tells when something is due, so it is valued at every change of a price. */
  get isScanned(): boolean {
    return this.isPortfolio || this.collateral !== undefined;
  }

  positionIn(contract: Contract): Position | undefined {
    const { positions } = this;
    for (let index = 0; index < positions.length; index++) {
      if ((positions[index] as Position).contract === contract) return positions[index];
    }
    return undefined;
  }

  static slotIn = (words: Uint32Array): number => words[ACCOUNT.slot] as number;
  static assetIn = (words: Uint32Array): number => words[ACCOUNT.asset] as number;

  read(words: Uint32Array): void {
    const small = words[ACCOUNT.topUpSource] as number;
    this.cash = readInteger(words, ACCOUNT.cash) - readInteger(words, ACCOUNT.debt);
    this.savedCash = this.cash;
    this.paidIn = readInteger(words, ACCOUNT.paidIn);
    this.topUpLimit = readInteger(words, ACCOUNT.topUpLimit);
    this.selectedSecond = readInteger(words, ACCOUNT.forcedSecond);
    this.topUpSource = small & 0xffff;
    this.mode = (small >>> 16) & 0xff;
    this.isCalled = small >>> 24 === 1;
  }

  write(words: Uint32Array): void {
    words[ACCOUNT.slot] = this.slot;
    words[ACCOUNT.asset] = this.pool.asset;
    writeInteger(words, ACCOUNT.cash, Math.max(0, this.cash));
    writeInteger(words, ACCOUNT.debt, Math.max(0, -this.cash));
    writeInteger(words, ACCOUNT.paidIn, this.paidIn);
    writeInteger(words, ACCOUNT.topUpLimit, this.topUpLimit);
    writeInteger(words, ACCOUNT.forcedSecond, this.selectedSecond);
    words[ACCOUNT.topUpSource] = this.topUpSource | (this.mode << 16) | (this.isCalled ? 1 << 24 : 0);
  }
}

export class Position implements Row {
  readonly account: Account;
  readonly contract: Contract;
  entry = 0;
  isPending = false;
  /** Negative if short. */
  size = 0;
  /** The contract's funding sum at the last change of the size. */
  whole = DOUBLE;
  fraction = 0;
  cost = 0;
  buys = 0;
  sells = 0;
  /** The number of its reduce-only orders, whose lots are not in `buys` and `sells`. */
  reducers = 0;
  /** Negative if it has received more. */
  fundingPaid = 0;

  constructor(account: Account, contract: Contract) {
    this.account = account;
    this.contract = contract;
    this.whole = 0;
  }

  get hasOrders(): boolean {
    return this.buys + this.sells + this.reducers > 0;
  }

  read(words: Uint32Array): void {
    this.size = (words[POSITION.long] as number) - (words[POSITION.short] as number);
    this.cost = readInteger(words, POSITION.cost);
    this.buys = readInteger(words, POSITION.buys);
    this.sells = readInteger(words, POSITION.sells);
    this.reducers = words[POSITION.reducers] as number;
    this.whole = readWhole(words, POSITION.fundingSum);
    this.fraction = words[POSITION.fundingSum] as number;
    this.fundingPaid = readInteger(words, POSITION.fundingPaid) - readInteger(words, POSITION.fundingReceived);
  }

  write(words: Uint32Array): void {
    words[POSITION.long] = Math.max(0, this.size);
    words[POSITION.short] = Math.max(0, -this.size);
    writeInteger(words, POSITION.cost, this.cost);
    writeInteger(words, POSITION.buys, this.buys);
    writeInteger(words, POSITION.sells, this.sells);
    words[POSITION.reducers] = this.reducers;
    writeSum(words, POSITION.fundingSum, this);
    writeInteger(words, POSITION.fundingPaid, Math.max(0, this.fundingPaid));
    writeInteger(words, POSITION.fundingReceived, Math.max(0, -this.fundingPaid));
  }
}

/** A change of a position that is being considered: the account buys `lots`, or sells if they are negative. */
export interface Leg {
  readonly contract: Contract;
  readonly lots: number;
  /** The open interest after it, where that differs. */
  readonly longs?: number;
}

export interface NewPrice {
  readonly contract: Contract;
  readonly price: Price;
}

/** One side of a trade. `equityAfter` counts the fee. */
export interface Fill extends Leg {
  readonly account: Account;
  readonly price: number;
  readonly equity: number;
  readonly equityAfter: number;
  readonly isForced: boolean;
  readonly isAuction: boolean;
}

/** An order that is not reduce-only. `buys` and `sells` are the position's open lots without those that it replaces. */
export interface Order {
  readonly isSell: boolean;
  readonly size: number;
  readonly buys: number;
  readonly sells: number;
}

/** What margin asks of the module that lists series. Only `save`, `commit` and `endSecond` write. */
export interface SeriesRules {
  /** The markets of all series, and the slots of all vaults. */
  markets(): readonly number[];
  vaultSlots(): readonly number[];
  isVault(slot: number): boolean;
  /** Reads a series from its record, into `known` if there is one. Undefined if the market is no series. */
  read(market: number, known: Contract | undefined): Contract | undefined;
  save(series: Contract): void;

  /** The new prices of the series that go with these of perpetuals. `commit` runs if they all hold. */
  planMoves(perpetuals: readonly NewPrice[]): { readonly moves: readonly NewPrice[]; commit(): void };
  /** Runs when the perpetuals have their status for this second. */
  endSecond(): void;

  /** Of the whole account after these legs, in place of X35 and X36. */
  maintenanceOf(account: Account, legs: readonly Leg[], prices: "price" | "watched"): number;
  /** At least its maintenance margin at the `watched` prices, and quicker to compute. */
  maintenanceBoundOf(account: Account): number;
  initialOf(account: Account, legs: readonly Leg[], orders: "withOrders" | "withoutOrders"): number;
  /** X440: the cash of an account with covered series if each expiry settles at its worst price. */
  coverOf(account: Account): number;
  /** The equity that a withdrawal must leave, beside the margin. */
  reserveOf(account: Account): number;
  /** Why an account without series cannot begin to hold one. */
  findPortfolioError(account: Account): "noRoom" | "marginTooLow" | undefined;

  /** 0, or the code of the markets that refuses an order in a series whatever its size. */
  refusalOf(account: Account, series: Contract, flags: number, price: number): number;
  /** The lots of an order that margin covers. Undefined: X35 decides, as for a perpetual. */
  coveredLots(account: Account, contract: Contract, order: Order): number | undefined;
  passesMarginTest(fill: Fill): boolean;
  capLotsOf(series: Contract): number;

  /** These three are asked only of a portfolio (X151, X98, X99). `close` deleverages `total` lots, whose other side shares `spare`. */
  removesHedge(account: Account, leg: Leg): boolean;
  maintenanceAfterLiquidation(position: Position): number;
  deleverageFund(fund: Account, floor: number, close: (position: Position, cut: Record<"total" | "spare", number>) => void): boolean;
}
