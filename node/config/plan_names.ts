/** What the symbols in a plan's parameters stand for: a chain knows its assets, markets and feeds by number. */

import * as z from "zod";
import { parseSymbolList, symbols } from "../../types/assets/symbols.ts";
import { InputError } from "../../types/assets/units.ts";
import type { Genesis } from "../../types/genesis.ts";
import { meantHint } from "../../types/near.ts";

const number = z.int().min(0).max(0xffff_ffff);
const symbol = z.string().max(64);
const decimals = z.int().min(0).max(38);

export const planNamesSchema = z.strictObject({
  feeAsset: number.optional(),
  assets: z.array(z.strictObject({ asset: number, symbol, decimals: decimals.optional() })).default([]),
  /** Spot markets as "ETH/USD", contracts as "ETH-PERP". */
  markets: z.array(z.strictObject({ market: number, symbol })).default([]),
  /** All feeds of the chain, so that a new one gets the next number. Left out where they are not known. */
  feeds: z.array(z.strictObject({ feed: number, symbol, decimals })).optional(),
});

export type PlanNames = z.output<typeof planNamesSchema>;

export const NO_NAMES: PlanNames = { assets: [], markets: [] };

/** The names that a chain begins with. A symbol never passes to another asset (SY2), so they stay true. */
export function namesOfGenesis({
  parameters,
  assets,
  plan,
  listings,
}: Pick<Genesis, "parameters" | "assets" | "plan" | "listings">): PlanNames {
  const planned = plan?.modules.find(({ id }) => id === symbols.id);
  const listed = parseSymbolList((planned && symbols.parameters.decode(planned.parameters, 0)?.assets) ?? "") ?? [];
  const symbolOf = (asset: number): string => listed.find((each) => each.asset === asset)?.symbol ?? `${asset}`;
  return {
    feeAsset: parameters.feeAsset,
    assets: listed.map((each) => ({ ...each, decimals: assets.find(({ asset }) => asset === each.asset)?.decimals })),
    markets: (listings?.markets ?? []).map(({ base, quote }, at) => ({ market: at + 1, symbol: `${symbolOf(base)}/${symbolOf(quote)}` })),
  };
}

/** The one entry with this symbol, in any case. Throws InputError. */
export function findNamed<T extends { readonly symbol: string }>(list: readonly T[], text: string, kind: "asset" | "market" | "feed"): T {
  const wanted = text.trim().toUpperCase();
  const [found, second] = list.filter((each) => each.symbol.toUpperCase() === wanted);
  if (second !== undefined) throw new InputError(`several ${kind}s are called ${wanted}; write the number of one`);
  if (found !== undefined) return found;
  const known = list.map((each) => each.symbol);
  const advice = known.length === 0 ? "write its number, or pass --node" : `known are ${known.slice(0, 12).join(", ")}`;
  throw new InputError(`no ${kind} ${JSON.stringify(text.slice(0, 64))} is known${meantHint(wanted, known)}; ${advice}`);
}

/** The first symbol to which `own` gives another meaning than the chain. It may name what the chain does not have yet. */
export function findNameConflict(own: PlanNames, chain: PlanNames): string | undefined {
  if (own.feeAsset !== undefined && own.feeAsset !== chain.feeAsset) return "the fee asset";
  type Entry = { readonly symbol: string } & Readonly<Record<string, unknown>>;
  const lists: readonly (readonly [string, readonly Entry[], readonly Entry[]])[] = [
    ["asset", own.assets, chain.assets],
    ["market", own.markets, chain.markets],
    ["feed", own.feeds ?? [], chain.feeds ?? []],
  ];
  for (const [kind, entries, present] of lists) {
    for (const entry of entries) {
      const other = present.find((each) => each.symbol === entry.symbol.toUpperCase());
      const isSame =
        other === undefined
          ? !present.some((each) => each[kind] === entry[kind])
          : other[kind] === entry[kind] && (entry.decimals ?? other.decimals) === other.decimals;
      if (!isSame) return `the ${kind} ${JSON.stringify(entry.symbol)}`;
    }
  }
  return undefined;
}
