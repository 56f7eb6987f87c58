/** The state of lending and of margin in BigInt, read from the tables as any client can. It shares no code with the module. */

import * as reading from "../../../../chaos/modules/reading.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ActiveModule } from "../../../../ledger/modules/interface.ts";
import type { ExecutionResult } from "../../../../types/application.ts";
import type { Market } from "../../../../types/markets/terms.ts";
import { type Changes, changesOf } from "../../../../types/revisions.ts";
import { type ContractRows, type Holder, Holdings, type SeriesRow } from "../../margin/sim/invariants.ts";
import { marginOf } from "../../margin/sim/tables.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { lending } from "../api.ts";

export type Row<Name extends keyof typeof lending.tables> = reading.RowOf<typeof lending, Name>;
export type LendingEvent = reading.EventOf<typeof lending>;
export type Listing = Row<"listings"> & { readonly spot: Market };

export const sum = (values: readonly (bigint | number)[]): bigint => values.reduce<bigint>((total, each) => total + BigInt(each), 0n);
const ascending = (values: bigint[]): bigint[] => values.sort((left, right) => Number(left - right));
export const min = (...values: bigint[]): bigint => ascending(values)[0] as bigint;
export const max = (...values: bigint[]): bigint => ascending(values).at(-1) as bigint;
/** For a dividend from 0 on. */
export const ceilDiv = (dividend: bigint, divisor: bigint): bigint => (dividend + divisor - 1n) / divisor;

export const eventsOf = ({ moduleEvents }: Pick<ExecutionResult, "moduleEvents">): LendingEvent[] =>
  reading.eventsOf(lending, moduleEvents);

/** Its `equityOf` counts collateral. A model changes the rows of a `copy`. */
export class Books extends Holdings {
  listings: readonly Listing[] = [];
  holdings: readonly Row<"holdings">[] = [];
  reserves: readonly Row<"reserves">[] = [];
  shares: readonly Row<"shares">[] = [];
  /** In the order in which they are paid. */
  redemptions: readonly Row<"redemptions">[] = [];
  units: ReadonlyMap<number, number> = new Map();
  changes: Changes = changesOf(0);
  /** By slot, the maintenance margin of the positions of a holder with series. The model of options checks that. */
  portfolioMargins: ReadonlyMap<number, bigint> = new Map();

  /** Undefined until a plan has activated the module. */
  static of(ledger: Ledger): Books | undefined {
    const module = reading.activeOf(ledger, lending);
    const markets = marketsOf(ledger);
    if (module === undefined || markets === undefined) return undefined;
    const read = <Name extends keyof typeof lending.tables>(name: Name) => reading.rowsOf(ledger, lending, name);
    const books = new Books().readAll(marginOf(ledger) as ActiveModule);
    books.series = reading.rowsIn(reading.activeOf(ledger, { name: "options" })?.tables.series) as unknown as SeriesRow[];
    books.listings = read("listings").map((row) => ({ ...row, spot: markets.market(row.market) as Market }));
    books.holdings = read("holdings");
    books.reserves = read("reserves");
    books.shares = read("shares");
    books.redemptions = read("redemptions").sort((left, right) => left.sequence - right.sequence);
    books.units = new Map(markets.assets().map(({ asset, unit }) => [asset, unit]));
    books.changes = changesOf(ledger.modules.revision);
    const holders = books.reserves.flatMap(({ asset }) => books.borrowersIn(asset));
    const portfolios = holders.filter(({ positions }) => positions.some(({ market }) => !books.contracts.has(market)));
    books.portfolioMargins = new Map(portfolios.map((holder) => [holder.slot, portfolioMarginOf(ledger, holder, books.debtOf(holder))]));
    return books;
  }

  /** These accounts at the marks of `prices`, and at these values of collateral. */
  copy(prices: Books = this, listings = prices.listings): Books {
    const { holdings, reserves, shares, redemptions, units, pools } = this;
    const { contracts, series, changes, portfolioMargins } = prices;
    const rows = { holdings, reserves, shares, redemptions, units, pools };
    const books = Object.assign(new Books(), rows, { contracts, series, changes, portfolioMargins, listings });
    for (const [name, holder] of this.holders) books.holders.set(name, holder);
    return books;
  }

  at(slot: number): Holder {
    return [...this.holders.values()].find((holder) => holder.slot === slot) as Holder;
  }

  listing(market: number): Listing {
    return this.listings.find((listing) => listing.market === market) as Listing;
  }

  reserve(asset: number): Row<"reserves"> {
    return this.reserves.find((reserve) => reserve.asset === asset) as Row<"reserves">;
  }

  unit(asset: number): bigint {
    return BigInt(this.units.get(asset) ?? 0);
  }

  isPool({ slot }: Pick<Holder, "slot">): boolean {
    return this.reserves.some((reserve) => reserve.slot === slot);
  }

  holdingsOf({ slot }: Pick<Holder, "slot">): readonly Row<"holdings">[] {
    return this.holdings.filter((holding) => holding.slot === slot);
  }

  collateralOf(holder: Pick<Holder, "slot">, isMeant: (listing: Listing) => boolean = () => true): bigint {
    const holdings = this.holdingsOf(holder).filter(({ market }) => isMeant(this.listing(market)));
    return sum(holdings.map(({ market, lots }) => BigInt(lots) * BigInt(this.listing(market).lotValue)));
  }

  override equityOf(holder: Holder): bigint {
    return super.equityOf(holder) + this.collateralOf(holder);
  }

  /** X114: a pool may owe. */
  protected override coverOf(holder: Holder): bigint | undefined {
    return this.isPool(holder) ? undefined : this.collateralOf(holder);
  }

  debtOf(holder: Holder): bigint {
    return max(0n, -super.equityOf(holder));
  }

  /** X36: the maintenance margin of its positions. */
  marginOf({ slot, asset, positions }: Holder): bigint {
    const ofPerpetual = ({ market, size }: Holder["positions"][number]): bigint => {
      const { mark, tickValue, initialPpm } = this.contracts.get(market) as ContractRows;
      const value = max(size, -size) * BigInt(mark) * BigInt(tickValue);
      return size === 0n ? 0n : max(5n * this.unit(asset), ceilDiv(value * BigInt(initialPpm >> 1), 1_000_000n));
    };
    return this.portfolioMargins.get(slot) ?? sum(positions.map(ofPerpetual));
  }

  /** X402: what the account's cash lacks to twice the maintenance margin of its positions, as far as its collateral goes. */
  loanOf(holder: Holder): bigint {
    if (!this.changes.boundedPools) return this.debtOf(holder);
    return min(this.collateralOf(holder), max(0n, 2n * this.marginOf(holder) - super.equityOf(holder)));
  }

  /** The accounts with collateral, by slot. */
  borrowersIn(asset: number): Holder[] {
    const slots = new Set(this.holdings.map(({ slot }) => slot));
    const holders = [...this.holders.values()].filter((each) => slots.has(each.slot) && each.asset === asset && !this.isPool(each));
    return holders.sort((left, right) => left.slot - right.slot);
  }

  debtsIn(asset: number): bigint {
    return sum(this.borrowersIn(asset).map((holder) => this.debtOf(holder)));
  }

  loansIn(asset: number): bigint {
    return sum(this.borrowersIn(asset).map((holder) => this.loanOf(holder)));
  }

  /** X403: the pool's cash less all debts. It is below 0 in a pool that is overdrawn. */
  unlentIn(asset: number): bigint {
    return this.poolIn(asset).cash - this.debtsIn(asset);
  }

  /** The account with the pool's money. */
  poolIn(asset: number): Holder {
    return this.at(this.reserve(asset).slot);
  }

  addCash({ owner, subaccount }: Holder, grains: bigint): void {
    const holder = this.holders.get(`${owner}/${subaccount}`) as Holder;
    this.holders.set(`${owner}/${subaccount}`, { ...holder, cash: holder.cash + grains });
  }

  addLots(slot: number, market: number, added: number): void {
    const isIt = (holding: Row<"holdings">): boolean => holding.slot === slot && holding.market === market;
    const lots = (this.holdings.find(isIt)?.lots ?? 0) + added;
    const holdings = [...this.holdings.filter((each) => !isIt(each)), ...(lots === 0 ? [] : [{ slot, market, lots, paidIn: 0 }])];
    this.holdings = holdings.sort((left, right) => left.slot - right.slot || left.market - right.market);
  }
}

function portfolioMarginOf(ledger: Ledger, { owner, subaccount }: Holder, debt: bigint): bigint {
  const answer = (marginOf(ledger) as ActiveModule).query("health", { owner, subaccount });
  return BigInt(answer.ok ? (answer.output?.maintenance as number) : 0) - ceilDiv(debt, 20n);
}
