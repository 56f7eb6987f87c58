/** The invariants of margin, computed in BigInt from the module's tables and not from the model.
 *  MC1 Cash, fees, dust and unsettled funding add up to what the module holds, and its ledger account covers that.
 *  X440 An account with covered series can pay at every settlement price. That takes the place of MC5 for it.
 *  MC4 The sizes of each contract add up to 0. MC5 No equity is below 0. X45 No fund is below its floor. */

import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ActiveModule } from "../../../../ledger/modules/interface.ts";
import type { ExecutionResult } from "../../../../types/application.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { min, SUM_SCALE, sum } from "./model/amounts.ts";
import { findProductError } from "./product_invariants.ts";
import { type Row, readRow, readTable } from "./tables.ts";

export interface Id {
  readonly owner: AccountId;
  readonly subaccount: number;
}

export interface Holder extends Id {
  readonly slot: number;
  readonly asset: number;
  readonly cash: bigint;
  readonly positions: { readonly market: number; readonly size: bigint; readonly fundingSum: bigint }[];
}

export type ContractRows = Row<"listings"> & Row<"marks">;

export type SeriesRow = Readonly<Record<"market" | "perpetual" | "mark" | "longs", number>> & {
  /** Only for a covered series: its expiry, the prices at which that can settle worst, and what a lot pays at one of them. */
  readonly covered?: { readonly expiry: string; readonly prices: readonly number[]; payoffAt(price: number): number } | undefined;
};

export const nameOf = ({ owner, subaccount }: Id): string => `${owner}/${subaccount}`;

/** What all margin accounts hold. */
export class Holdings {
  readonly holders = new Map<string, Holder>();
  contracts: ReadonlyMap<number, ContractRows> = new Map();
  pools: readonly Row<"pools">[] = [];
  /** X93: from the table of the module that lists them. */
  series: readonly SeriesRow[] = [];
  #account = "";

  /** Takes the rows of the module's tables, in place of all that it had. */
  set(module: ActiveModule, rows: { readonly [Name in "accounts" | "positions"]: readonly Row<Name>[] }): this {
    this.holders.clear();
    for (const row of rows.accounts) this.#addAccount(row);
    for (const row of rows.positions) this.#addPosition(row);
    return this.read(module, []);
  }

  readAll(module: ActiveModule): this {
    return this.set(module, { accounts: readTable(module, "accounts"), positions: readTable(module, "positions") });
  }

  /** Reads the contracts, the pools, and these accounts. */
  read(module: ActiveModule, ids: Iterable<Id>): this {
    const marks = readTable(module, "marks");
    this.#account = module.account;
    this.contracts = new Map(
      readTable(module, "listings")
        .slice(0, marks.length)
        .map((row, at) => [row.market, Object.assign(row, marks[at])]),
    );
    this.pools = readTable(module, "pools");
    for (const { owner, subaccount } of ids) {
      this.#addAccount(readRow(module, "accounts", { owner, subaccount }) as Row<"accounts">);
      for (const market of this.contracts.keys()) this.#addPosition(readRow(module, "positions", { owner, subaccount, market }));
    }
    return this;
  }

  fundOf({ fund }: ContractRows): Holder {
    return this.holders.get(`${this.#account}/${fund}`) as Holder;
  }

  equityOf(holder: Holder): bigint {
    return tally(holder, this.#emptySums()) as bigint;
  }

  /** X38: what its collateral adds to its equity. Undefined: MC5 does not apply to it. */
  protected coverOf(_holder: Holder): bigint | undefined {
    return 0n;
  }

  /** Describes the first violated invariant. */
  findError(ledger: Ledger): string | undefined {
    const money = new Map(this.pools.map(({ asset, fees, held }) => [asset, { cash: BigInt(fees - held), funding: 0n }]));
    const sums = this.#emptySums();
    for (const holder of this.holders.values()) {
      (money.get(holder.asset) as { cash: bigint }).cash += holder.cash;
      const equity = tally(holder, sums);
      if (equity === undefined) return `MC4: ${nameOf(holder)} has a position in a closed market`;
      const worst = this.#worstCashOf(holder);
      if (worst !== undefined && worst < 0n) return `X440: ${nameOf(holder)} lacks ${-worst} if its series settle at their worst prices`;
      const cover = worst === undefined ? this.coverOf(holder) : undefined;
      if (cover !== undefined && equity + cover < 0n) return `MC5: ${nameOf(holder)} has an equity of ${equity + cover}`;
    }
    for (const contract of this.#cleared()) {
      const { market, longs, floor, dust, asset } = contract;
      const lots = sums.get(market) as Sums;
      if (lots.net !== 0n || lots.longs !== BigInt(longs))
        return `MC4: the sizes in market ${market} add up to ${lots.net}, and its ${longs} long lots to ${lots.longs}`;
      if (this.equityOf(this.fundOf(contract)) < floor) return `X45: the fund of market ${market} is below its floor of ${floor}`;
      (money.get(asset) as { funding: bigint }).funding += lots.funding - BigInt(dust);
    }
    for (const [asset, { cash, funding }] of money) {
      if (cash * SUM_SCALE !== funding) return `MC1: accounts have ${cash * SUM_SCALE - funding} · 2^-32 grains of asset ${asset} too many`;
    }
    return this.#findVaultError(ledger) ?? findProductError(ledger);
  }

  /** Undefined unless the holder has covered series and is no fund. */
  #worstCashOf({ owner, cash, positions }: Holder): bigint | undefined {
    const payoffs = new Map<string, bigint[]>();
    for (const { market, size } of owner === this.#account ? [] : positions) {
      const { covered, perpetual = 0 } = this.series.find((row) => row.market === market) ?? {};
      if (covered === undefined) continue;
      const grains = size * BigInt((this.contracts.get(perpetual) as ContractRows).tickValue);
      const before = payoffs.get(covered.expiry);
      payoffs.set(
        covered.expiry,
        covered.prices.map((price, at) => (before?.[at] ?? 0n) + grains * BigInt(covered.payoffAt(price))),
      );
    }
    return payoffs.size === 0 ? undefined : cash + sum([...payoffs.values()], (each) => min(...each));
  }

  /** A series has the terms of its perpetual, and no funding. */
  #cleared(): readonly ContractRows[] {
    const series = this.series.map((row) => ({ ...(this.contracts.get(row.perpetual) as ContractRows), ...row, fundingSum: 0n, dust: 0 }));
    return [...this.contracts.values(), ...series];
  }

  #emptySums(): ReadonlyMap<number, Sums> {
    const entries = this.#cleared().map(({ market, mark, tickValue, fundingSum }) => {
      const prices = { lotValue: BigInt(mark) * BigInt(tickValue), fundingSum: BigInt.asIntN(128, fundingSum) };
      return [market, { ...prices, net: 0n, longs: 0n, funding: 0n }] as const;
    });
    return new Map(entries);
  }

  #findVaultError(ledger: Ledger): string | undefined {
    for (const { asset, held } of this.pools) {
      const grain =
        10n **
        BigInt(
          marketsOf(ledger)
            ?.assets()
            .find((each) => each.asset === asset)?.grainDigits ?? 0,
        );
      const balance = balanceOf(ledger, { account: this.#account as AccountId, asset });
      if (balance < BigInt(held) * grain)
        return `MC1: the module's account has ${balance} of asset ${asset}, and owes ${BigInt(held) * grain}`;
    }
    return undefined;
  }

  #addAccount({ owner, subaccount, slot, asset, cash, debt }: Row<"accounts">): void {
    this.holders.set(nameOf({ owner, subaccount }), { owner, subaccount, slot, asset, cash: BigInt(cash - debt), positions: [] });
  }

  #addPosition(row: Row<"positions"> | undefined): void {
    if (row === undefined) return;
    this.holders
      .get(nameOf(row))
      ?.positions.push({ market: row.market, size: BigInt(row.long - row.short), fundingSum: BigInt.asIntN(128, row.fundingSum) });
  }
}

/** A contract's prices, and sums over its positions. `funding` is what they owe, in 2^-32 scaled base units. */
interface Sums {
  readonly lotValue: bigint;
  readonly fundingSum: bigint;
  net: bigint;
  longs: bigint;
  funding: bigint;
}

/** Adds the holder's positions to the sums, and returns its equity. Undefined if one of their contracts does not exist. */
function tally({ cash, positions }: Holder, sums: ReadonlyMap<number, Sums>): bigint | undefined {
  let equity = cash;
  for (const { market, size, fundingSum } of positions) {
    const contract = sums.get(market);
    if (contract === undefined) return undefined;
    const owed = size * (contract.fundingSum - fundingSum);
    contract.funding += owed;
    contract.net += size;
    if (size > 0n) contract.longs += size;
    // The shift rounds down, and so rounds what is owed up.
    equity += size * contract.lotValue + (-owed >> 32n);
  }
  return equity;
}

/** What a long lot has paid since the sum was `earlier`, in 2^-32 scaled base units. */
export const fundingSince = ({ fundingSum }: Row<"marks">, earlier: bigint): bigint => BigInt.asIntN(128, fundingSum - earlier);

export const balanceOf = (ledger: Ledger, key: { readonly account: AccountId; readonly asset: number }): bigint =>
  ledger.query("account", key).record?.available ?? 0n;

/** A handler that threw, or a market that halted (X47). Both are survived, and both show a bug. */
export function findFailure(ledger: Ledger, { moduleFailures = [] }: ExecutionResult): string | undefined {
  const [failure] = moduleFailures.filter(({ module }) => module === "margin");
  const [halt] = marketsOf(ledger)?.halts() ?? [];
  return (failure && `margin.${failure.handler} failed: ${failure.message}`) ?? (halt && `a market halted: ${JSON.stringify(halt)}`);
}
