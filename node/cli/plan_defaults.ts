/** The values that a module's parameters have unless the operators choose others. */

import { toHex } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { ModuleCommands, PlanTerms } from "./commands.ts";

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
export function defaultParametersOf({ planDefaults }: Pick<ModuleCommands, "planDefaults">, terms: PlanTerms): Record<string, unknown> {
  const jsonOf = (value: unknown): unknown => (typeof value === "bigint" ? `${value}` : value instanceof Uint8Array ? toHex(value) : value);
  const entries = Object.entries(planDefaults?.(terms) ?? {}).filter(([, value]) => value !== undefined);
  return Object.fromEntries(entries.map(([field, value]) => [field, jsonOf(value)]));
}
