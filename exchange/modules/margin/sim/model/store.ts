/** The state of the margin model: plain objects with BigInt fields, and a journal that takes changes back. The model is written from
 *  SPEC.md and EXACTLY.md. It keeps no index and no watch list, and scans everybody. */

import type { ModuleContext, ValuesOf } from "../../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import type { MarketsService } from "../../../markets/state/service.ts";
import type { OracleService } from "../../../oracles/state/service.ts";
import type { VenueService } from "../../../venue/state/service.ts";
import type { margin } from "../../api.ts";
import type { MarginLimits } from "../../limits.ts";
import type { ContractState } from "../../wire/contract_state.ts";
import type { Branch } from "./branches.ts";

export type KernelContext = ModuleContext<typeof margin> & {
  readonly markets: MarketsService;
  readonly venue: VenueService;
  readonly oracles: OracleService;
};

type Events = typeof margin.events;
type Wide<Fields> = { readonly [Name in keyof Fields]: Fields[Name] extends number ? number | bigint : Fields[Name] };
/** Its events take BigInts in place of numbers. */
export type Context = Omit<KernelContext, "emit"> & {
  readonly emit: { readonly [Name in keyof Events]: (event: Wide<ValuesOf<Events[Name]>>) => void };
};

type Arguments<Name extends keyof typeof margin.operations> = ValuesOf<(typeof margin.operations)[Name]>;
/** The arguments of an operation, with its money in BigInt. */
export type Input<Name extends keyof typeof margin.operations> = {
  readonly [Field in keyof Arguments<Name>]: Field extends "grains" ? bigint : Arguments<Name>[Field];
};
export type Result = "ok" | keyof typeof margin.errors;
export type Terms = Omit<Input<"setTerms">, "market">;

/** What every function of the model works on. */
export interface Model {
  readonly store: Store;
  readonly context: Context;
  readonly limits: MarginLimits;
  /** Counts that a branch of a rule was taken. */
  reach(branch: Branch): void;
}

export interface Pool {
  readonly asset: number;
  readonly unit: bigint;
  /** In the asset's smallest units. */
  readonly grain: bigint;
  readonly held: bigint;
  readonly fees: bigint;
  readonly allowance: bigint;
  readonly allowanceMs: bigint;
  readonly liquidated: bigint;
  readonly takenOver: bigint;
  readonly bankrupt: bigint;
  readonly fundPaid: bigint;
  readonly deleveraged: bigint;
}

export interface Prices {
  readonly mark: bigint;
  readonly fundingSum: bigint;
  /** X33: what the mark of a series was computed from. `moving` is the share of X103, in millionths. */
  readonly marking?:
    | {
        readonly forward: bigint;
        readonly volatilities: readonly number[];
        readonly volatilityPpm: number;
        readonly years: number;
        readonly moving: bigint;
      }
    | undefined;
}

/** The marks and funding sums at which an account is valued. */
export type PricesOf = (contract: Contract) => Prices;

export interface CoveredFill {
  readonly series: Contract;
  /** The open interest after it. */
  readonly longs: bigint;
  /** Its lots if it only reduces the position, else 0. */
  readonly closed: bigint;
  /** Against the mark, with the fee. */
  readonly loss: bigint;
}

/** X93: what the model of the module that lists series decides. `direction` is 1 for a buyer and −1 for a seller. */
export interface SeriesRules {
  maintenanceOf(account: Account, pricesOf: PricesOf): bigint;
  initialOf(account: Account, longsOf: (contract: Contract) => bigint): bigint;
  /** X440: of an account with covered series. */
  coverOf(account: Account): bigint;
  /** X440, X448: whether a fill may leave the account like this. */
  coverStands(after: Account, fill: CoveredFill): boolean;
  /** X40: whether a position keeps the margin of X36. */
  isAlone(account: Account, contract: Contract): boolean;
  findPortfolioError(account: Account): "noRoom" | "marginTooLow" | undefined;
  /** 0, or a code of the markets. */
  refusalOf(account: Account, series: Contract, order: { readonly direction: bigint; readonly price: bigint }): number;
  /** Whether margin, or a vault's cash, covers so many more open lots. `position` lacks the lots that they replace. */
  covers(account: Account, position: Position, order: { readonly direction: bigint; readonly lots: bigint }): boolean;
  vaultStands(account: Account, series: Contract, fill: { readonly size: bigint; readonly price: bigint }): boolean;
  capLotsOf(series: Contract): bigint;
  /** X94: the new prices of the series that go with these perpetuals. */
  planMoves(perpetuals: ReadonlyMap<Contract, Prices>): { readonly moves: ReadonlyMap<Contract, Prices>; commit(): void };
  endSecond(): void;
}

export interface Series {
  readonly perpetual: Contract;
  readonly expiryMs: number;
  readonly kind: "future" | "call" | "put";
  readonly strike: bigint;
  /** The highest settlement price of a covered series. */
  readonly ceiling?: bigint | undefined;
  readonly rules: SeriesRules;
}

export interface Contract extends Prices {
  /** Undefined for a perpetual. */
  readonly series?: Series;
  /** X152: of a perpetual, itself and its series while they have one open interest. */
  readonly sharers?: () => readonly Contract[] | undefined;
  readonly market: number;
  readonly listing: Omit<Input<"openContract">, keyof Terms>;
  readonly terms: Terms;
  /** X423: of a perpetual. */
  readonly isIsolated?: boolean | undefined;
  /** Of a perpetual, once something has set a field. */
  readonly state?: ContractState;
  /** X275: the marks that bound a settlement price. */
  readonly tradedMarks?: readonly { readonly hour: number; readonly mark: bigint }[];
  readonly tickValue: bigint;
  readonly pool: Pool;
  readonly fund: Account;
  readonly status: "stale" | "live" | "grace" | "settling";
  readonly fundingPpm: bigint;
  readonly dust: bigint;
  readonly longs: bigint;
  readonly floor: bigint;
  readonly forcedLots: bigint;
  readonly validMs: number;
  readonly graceUntilMs: number;
  readonly breakerUntilMs: number;
}

export interface Position {
  readonly contract: Contract;
  readonly size: bigint;
  readonly cost: bigint;
  readonly buys: bigint;
  readonly sells: bigint;
  readonly reducers: number;
  readonly fundingSum: bigint;
  /** Negative if it has received more. */
  readonly fundingPaid: bigint;
}

export type Trigger = Omit<Input<"placeTriggerOrder">, "subaccount"> & {
  readonly sequence: number;
  readonly firedSecond: number;
  readonly pendingSize: number;
  readonly siblingSequence: number;
  /** X241: its row still has an encoding of version 1. */
  readonly isUnmigrated?: boolean;
};

export interface Account {
  readonly id: { readonly owner: AccountId; readonly subaccount: number };
  readonly slot: number;
  readonly pool: Pool;
  readonly mode: "cross" | "isolated" | "fund";
  readonly cash: bigint;
  readonly paidIn: bigint;
  readonly topUpLimit: bigint;
  readonly topUpSource: number;
  readonly selectedSecond: number;
  readonly pendingProfit: bigint;
  readonly agedNotional: bigint;
  /** X283: what a fund has repaid in its last week of repayments. */
  readonly repayments?: { readonly repaid: bigint; readonly repaidUntilMs: number };
  readonly paidLists?: readonly (readonly number[])[];
  /** X241: its row still has an encoding of version 1. */
  readonly isUnmigrated?: boolean;
  readonly isCalled: boolean;
  readonly isVault?: boolean;
  /** What it still offers to take as a backstop. */
  readonly offer: bigint;
  /** X424: the contract that it last gave up during an offer, if that is isolated. It counts only while that offer stands. */
  readonly offeredIn?: Contract | undefined;
  /** By market. */
  readonly positions: readonly Position[];
  /** By id. */
  readonly triggers: readonly Trigger[];
}

export class Store {
  readonly pools: readonly Pool[] = [];
  /** The perpetuals and the series, each by market. */
  readonly contracts: readonly Contract[] = [];
  readonly series: readonly Contract[] = [];
  readonly rules: SeriesRules | undefined = undefined;
  /** By slot, with the funds. */
  readonly accounts: readonly Account[] = [];
  /** In the order of their numbers. */
  readonly funds: readonly { readonly feed: number; readonly account: Account }[] = [];
  /** X239: by ascending volume. */
  readonly tiers: readonly Input<"setFeeTier">[] = [];
  /** X283: the payments that funds have made. */
  readonly repayments: readonly (Account["id"] & { readonly grains: bigint; readonly market: number })[] = [];
  /** Each is undefined until something sets it. */
  readonly waitSeconds: number | undefined = undefined;
  readonly frozenUntilMs: number | undefined = undefined;
  /** X420: undefined under portfolio margin. */
  readonly segregation: { readonly lastDayMs: bigint } | undefined = undefined;
  readonly version: number = 0;
  readonly second: number = 0;
  readonly sequence: number = 0;
  readonly isWaiting: boolean = false;
  /** X270: by account, the rest of the slices that it has begun in the market that is matching. */
  readonly begunLots = new Map<Account, bigint>();
  /** X55 holds, and not X160. */
  hasAllowance = true;
  /** Random operations draw more from revision 2 on. */
  hasRevision2 = false;
  /** The undo log of the ledger that runs the model. */
  log: Context["undo"] | undefined;
  #journal: { readonly row: object; readonly before: object }[] = [];

  /** The only way to change a row, or the store itself. */
  set<Row extends object>(row: Row, changes: Partial<Row>): void {
    const before: Partial<Row> = {};
    for (const name in changes) before[name] = row[name];
    this.log?.saveAction(this, 0, this.#journal.push({ row, before }) - 1);
    Object.assign(row, changes);
  }

  undo(_action: number, index: number): void {
    const { row, before } = this.#journal[index] as { readonly row: object; readonly before: object };
    Object.assign(row, before);
  }

  /** Call it where nothing earlier can be taken back. */
  clearJournal(): void {
    this.#journal = [];
  }

  accountAt(slot: number): Account | undefined {
    return this.accounts.find((account) => account.slot === slot);
  }

  contractOf(market: number): Contract | undefined {
    return this.contracts.find((contract) => contract.market === market);
  }

  /** A perpetual or a series. */
  clearedOf(market: number): Contract | undefined {
    return this.contractOf(market) ?? this.series.find((series) => series.market === market);
  }

  get traders(): readonly Account[] {
    return this.accounts.filter(({ mode }) => mode !== "fund");
  }

  get positionCount(): number {
    return this.accounts.reduce((count, { positions }) => count + positions.length, 0);
  }
}
