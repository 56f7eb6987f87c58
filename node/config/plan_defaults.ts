/** The values that a module's parameters have unless the operators choose others. */

import { toHex } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";

/** What defaults for prices and deposits are derived from. */
export interface PlanTerms {
  readonly feePerTransaction: number;
  readonly feePerOperation: number;
  /** 10^exponent whole units of the fee asset, in smallest units and at least 1. Undefined if genesis does not list that asset. */
  readonly amountOf: (exponent: number) => bigint | undefined;
}

export type PlanDefaults = (terms: PlanTerms) => Readonly<Record<string, unknown>>;

interface ChainTerms {
  readonly parameters: Pick<Genesis["parameters"], "feeAsset" | "feePerTransaction" | "feePerOperation">;
  readonly assets: readonly { readonly asset: number; readonly decimals: number }[];
}

export function planTermsOf({ assets, parameters }: ChainTerms): PlanTerms {
  const decimals = assets.find(({ asset }) => asset === parameters.feeAsset)?.decimals;
  const { feePerTransaction, feePerOperation } = parameters;
  const amountOf = (exponent: number) => (decimals === undefined ? undefined : 10n ** BigInt(Math.max(0, decimals + exponent)));
  return { feePerTransaction, feePerOperation, amountOf };
}

/** As JSON of a plan file. Accounts have no default. */
export function defaultParametersOf(
  { planDefaults }: { readonly planDefaults?: PlanDefaults | undefined },
  terms: PlanTerms,
): Record<string, unknown> {
  const jsonOf = (value: unknown): unknown => (typeof value === "bigint" ? `${value}` : value instanceof Uint8Array ? toHex(value) : value);
  const entries = Object.entries(planDefaults?.(terms) ?? {}).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries.map(([field, value]) => [field, jsonOf(value)]));
}
