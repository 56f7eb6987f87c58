/** The state of the options model, beside that of margin's model, whose journal takes its changes back. The model is written from SPEC.md
 *  and EXACTLY.md, and shares only black.ts and the encodings with the module. */

import type { ModuleContext, ValuesOf } from "../../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { max, min } from "../../../margin/sim/model/amounts.ts";
import { SERIES_BRANCHES } from "../../../margin/sim/model/branches.ts";
import type { Account, Contract, KernelContext, Model as MarginModel, Series } from "../../../margin/sim/model/store.ts";
import type { options } from "../../api.ts";
import type { OptionsLimits } from "../../limits.ts";
import type { Surface } from "../../wire/series.ts";

/** The branches of the rules that the model counts, so that a comparison can show that it has reached them all. */
export const BRANCHES = [
  ...SERIES_BRANCHES,
  "X40 a move above 15 %",
  "X40 an extreme scenario is the worst",
  "X40 order refused",
  "X67 cover refuses an order",
  "X67 fill refused",
  "X67 resting",
  "X67 round ends",
  "X67 too late in the batch",
  "X94 forward follows the index",
  "X94 forward out of bounds",
  "X95 sampled after the expiry",
  "X95 sampled in the window",
  "X95 settling goes on",
  "X95 settling without a mark",
  "X96 no place",
  "X96 too little to begin",
  "X102 account displaced",
  "X441 no cover for another position",
  "X442 order refused",
  "X444 forward above the ceiling",
  "X445 settled early with open interest",
  "X446 settled on the last day",
] as const;

export type Context = ModuleContext<typeof options> &
  Pick<KernelContext, "markets" | "venue" | "oracles"> & { readonly margin: MarginModel };
export type Input<Name extends keyof typeof options.operations> = ValuesOf<(typeof options.operations)[Name]>;
export type Result = "ok" | keyof typeof options.errors;

export interface Model {
  readonly context: Context;
  readonly margin: MarginModel;
  readonly own: OwnStore;
  readonly limits: OptionsLimits;
  reach(branch: (typeof BRANCHES)[number]): void;
}

export interface Expiry {
  readonly perpetual: Contract;
  readonly expiryMs: number;
  readonly ceiling: bigint | undefined;
  readonly status: Contract["status"];
  readonly forward: bigint;
  readonly markedMs: number;
  readonly reportedForward: bigint;
  readonly reportedIndex: bigint;
  readonly volatilities: readonly number[];
  readonly sum: bigint;
  readonly sampled: number;
}

export interface Report extends Surface {
  readonly reporter: AccountId;
  readonly timeMs: number;
}

export interface Vault {
  readonly vault: number;
  readonly account: Account;
  readonly perpetual: number;
  readonly tenorDays: number;
  readonly shares: bigint;
  readonly holders: ReadonlyMap<AccountId, bigint>;
  readonly restUntilMs: number;
  readonly rounds: number;
}

export class OwnStore {
  /** By perpetual and time. */
  readonly expiries: readonly Expiry[] = [];
  readonly reports: readonly Report[] = [];
  readonly vaults: readonly Vault[] = [];
  /** The day of each listing of a series. */
  readonly days: readonly number[] = [];
  /** By key of the venue, when its allowance is whole again. */
  readonly allowances: ReadonlyMap<string, number> = new Map();
}

export const termsOf = ({ series }: Contract): Series => series as Series;

export const hasCeiling = ({ series }: Contract): boolean => series?.ceiling !== undefined;

export const isPortfolio = ({ positions }: Account): boolean => positions.some(({ contract }) => contract.series && !hasCeiling(contract));

export const seriesOf = ({ margin }: Model, { perpetual, expiryMs }: Pick<Expiry, "perpetual" | "expiryMs">): readonly Contract[] =>
  margin.store.series.filter(({ series }) => series?.perpetual === perpetual && series.expiryMs === expiryMs);

export function intrinsicOf(series: Contract, forward: bigint): bigint {
  const { kind, strike, ceiling = forward } = termsOf(series);
  return max(0n, kind === "put" ? strike - forward : min(forward, ceiling) - strike);
}
