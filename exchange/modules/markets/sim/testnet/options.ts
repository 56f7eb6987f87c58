/** The options of `testnet` and `testnet up` that ask for markets with automatic traders. */

import { CommandFailure } from "../../../../../command/failure.ts";
import { integerOf, type OptionValues } from "../../../../../command/options.ts";
import type { ModuleNeeds, PlannedNetwork } from "../../../../../testnet/modules/module_testnet.ts";

export interface MarketSettings {
  /** Markets on which automatic makers and takers trade. */
  readonly markets: number;
  /** Two-sided quotes per second of all makers. With 0 they quote at their own pace. */
  readonly quotes: number;
  readonly makers: number;
  readonly takers: number;
  /** One more trader tries to shut the others out with orders of one lot. */
  readonly hasDust?: true;
  /** The markets trade in auctions this far apart (X71). */
  readonly auctionMs?: number;
  /** The last market is meant to halt. */
  readonly hasPlantedBug?: boolean;
}

const MARKETS_MAX = 16;
const QUOTES_MAX = 200_000;
const TRADERS_MAX = 200;
const AUCTION_MS_MAX = 60_000;

export const MARKET_OPTIONS = {
  markets: { type: "string", key: "count", value: "N", default: "2", about: `spot markets, up to ${MARKETS_MAX}` },
  makers: { type: "string", value: "N", default: "4", about: "traders that quote on both sides of every market" },
  quotes: { type: "string", value: "N", default: "16 for each maker and market", about: "two-sided quotes per second of all makers" },
  takers: { type: "string", value: "N", default: "20", about: "traders that send a sealed order each second" },
  dust: { type: "boolean", about: "one more trader tries to crowd the others out with 27,000 orders of one lot at a time" },
  "auction-ms": { type: "string", value: "MS", about: `trade in batch auctions at this interval, up to ${AUCTION_MS_MAX}` },
  flaw: { type: "boolean", key: "bug", about: "plant a bug in all validators that halts the last market at its first trade" },
} as const;

/** A resumed network goes on with the markets that it has. */
export const keptMarketsOf = (kept: PlannedNetwork["kept"]): number => (kept?.hasMarkets === true ? kept.extraAssets : 0);

/** Returns undefined without markets. Throws CommandFailure "usage". */
export function planMarkets(
  values: OptionValues<typeof MARKET_OPTIONS> & { readonly "no-receipts"?: boolean; readonly keep?: boolean },
  { application, kept }: PlannedNetwork,
): ModuleNeeds<MarketSettings> | undefined {
  const keptMarkets = keptMarketsOf(kept);
  const markets = integerOf(values.markets, { name: "--markets", min: 0, max: MARKETS_MAX, fallback: keptMarkets });
  const tradersOf = (name: "makers" | "takers", fallback: number): number =>
    integerOf(values[name], { name: `--${name}`, min: 0, max: TRADERS_MAX, fallback: markets === 0 ? 0 : fallback });
  // In a resumed network, genesis has fixed how many accounts own the traded assets.
  const funded = kept?.extraAssetOwners ?? Number.POSITIVE_INFINITY;
  const dusters = values.dust === true ? 1 : 0;
  const makers = tradersOf("makers", Math.min(4, Math.ceil(funded / 2)));
  const takers = tradersOf("takers", Math.min(20, Math.max(0, funded - makers - dusters)));
  const auctionMs = integerOf(values["auction-ms"], { name: "--auction-ms", min: 1, max: AUCTION_MS_MAX, fallback: 0 });
  const hasPlantedBug = values.flaw === true;
  const quotes = integerOf(values.quotes, { name: "--quotes", min: 1, max: QUOTES_MAX, fallback: 0 });
  const mistakes: readonly (readonly [isMade: boolean, message: string])[] = [
    [markets === 0 && makers + takers > 0, "--makers and --takers need --markets: there is nothing to trade on without"],
    [quotes > 0 && makers === 0, "--quotes needs --markets and at least one maker"],
    [markets === 0 && dusters > 0, "--dust needs --markets"],
    [markets === 0 && auctionMs > 0, "--auction-ms needs --markets"],
    [markets === 0 && hasPlantedBug, "--flaw needs --markets"],
    [
      hasPlantedBug && (values.keep === true || kept !== undefined),
      "--flaw goes without a kept network: only validators with the bug can execute its blocks",
    ],
    [application === "null" && markets > 0, "--markets needs --application ledger: the null application has no money"],
    [values["no-receipts"] === true && markets > 0, "--no-receipts goes without --markets: a chain with markets always certifies results"],
  ];
  const [, mistake] = mistakes.find(([isMade]) => isMade) ?? [];
  if (mistake !== undefined) throw new CommandFailure("usage", mistake);
  if (markets === 0) return undefined;
  const needs = {
    settings: {
      markets,
      quotes,
      makers,
      takers,
      ...(dusters > 0 && ({ hasDust: true } as const)),
      ...(auctionMs > 0 && { auctionMs }),
      ...(hasPlantedBug && { hasPlantedBug }),
    },
    ...(hasPlantedBug && { plantedBug: markets }),
    accounts: makers + takers + dusters,
    extraAssets: markets,
    offOption: "--markets 0",
    traffic:
      makers + takers === 0 ? undefined : `${plural(makers, "maker")} and ${plural(takers, "taker")} on ${plural(markets, "market")}`,
  };
  if (kept === undefined || markets <= keptMarkets) return needs;
  return { ...needs, contradiction: `--markets ${markets} (it has ${keptMarkets === 0 ? "none" : keptMarkets})` };
}

const plural = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? "" : "s"}`;
