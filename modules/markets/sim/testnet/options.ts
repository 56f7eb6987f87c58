/** What command lines say about markets and receipts: the same for a run and for a testnet that stays up. */

import { CommandFailure } from "../../../../node/command/failure.ts";
import { integerOf, type OptionValues } from "../../../../node/command/options.ts";
import type { KeptNetwork } from "../../../../testnet/directory.ts";

export interface MarketOptions {
  /** Markets on which automatic makers and takers trade; 0: none. */
  readonly markets: number;
  /** X59: the state has a root over results, which markets always have. */
  readonly receipts: boolean;
  /** Two-sided quotes of all makers in a second; 0: at their own pace. */
  readonly quotes: number;
  readonly makers: number;
  readonly takers: number;
}

export const NO_MARKETS: MarketOptions = { markets: 0, receipts: false, quotes: 0, makers: 0, takers: 0 };

const MARKETS_MAX = 16;
const QUOTES_MAX = 200_000;
const TRADERS_MAX = 200;

export const MARKET_OPTIONS = {
  markets: {
    type: "string",
    value: "N",
    about: `markets with automatic traders, up to ${MARKETS_MAX}; 0 for none (0). There is no other load then unless --load asks for it`,
  },
  makers: { type: "string", value: "N", about: "traders that quote on both sides of every market (4); needs --markets" },
  quotes: {
    type: "string",
    value: "N",
    about: "two-sided quotes per second of all makers (16 for each maker and market); needs --markets",
  },
  takers: { type: "string", value: "N", about: "traders that send a sealed order each second (20); needs --markets" },
  receipts: { type: "boolean", about: "the validators certify the results of transactions, as they do on every new ledger chain" },
  "no-receipts": { type: "boolean", about: "they certify only order and balances, as on a chain whose genesis has no markets" },
} as const;

/** `kept`: the network that the testnet goes on with. Throws CommandFailure "usage". */
export function marketOptionsOf(
  values: OptionValues<typeof MARKET_OPTIONS>,
  { application, kept }: { readonly application: "ledger" | "null"; readonly kept: KeptNetwork | undefined },
): MarketOptions {
  const markets = integerOf(values.markets, { name: "--markets", min: 0, max: MARKETS_MAX, fallback: kept?.markets ?? 0 });
  const tradersOf = (name: "makers" | "takers", fallback: number): number =>
    integerOf(values[name], { name: `--${name}`, min: 0, max: TRADERS_MAX, fallback: markets === 0 ? 0 : fallback });
  // A kept network has only so many accounts that own what is traded.
  const funded = kept?.traders ?? Number.POSITIVE_INFINITY;
  const makers = tradersOf("makers", Math.min(4, Math.ceil(funded / 2)));
  const takers = tradersOf("takers", Math.min(20, Math.max(0, funded - makers)));
  const quotes = integerOf(values.quotes, { name: "--quotes", min: 1, max: QUOTES_MAX, fallback: 0 });
  const [isAsked, isDeclined] = [values.receipts === true, values["no-receipts"] === true];
  const mistakes: readonly (readonly [isMade: boolean, message: string])[] = [
    [markets === 0 && makers + takers > 0, "--makers and --takers need --markets: there is nothing to trade on without"],
    [quotes > 0 && makers === 0, "--quotes needs --markets and at least one maker"],
    [application === "null" && markets > 0, "--markets needs --application ledger: the null application has no money"],
    [application === "null" && isAsked, "--receipts needs --application ledger: the null application has no results"],
    [isDeclined && markets > 0, "--no-receipts goes without --markets: a chain with markets always certifies results"],
  ];
  const [, mistake] = mistakes.find(([isMade]) => isMade) ?? [];
  if (mistake !== undefined) throw new CommandFailure("usage", mistake);
  const receipts = isAsked || (!isDeclined && (kept?.hasReceipts ?? application === "ledger"));
  return { markets, receipts, quotes, makers, takers };
}

/** What genesis needs to know; undefined: it has no `markets`. */
export const genesisMarketsOf = ({ markets, receipts, makers, takers }: MarketOptions) =>
  markets === 0 && !receipts ? undefined : { count: markets, traders: makers + takers };
