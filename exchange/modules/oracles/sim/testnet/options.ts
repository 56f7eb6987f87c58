/** The options of `testnet` and `testnet up` that ask for price feeds with automatic reporters. */

import { resolve } from "node:path";
import { durationOf } from "../../../../../command/duration.ts";
import { messageOf, systemCodeOf, usageFailure } from "../../../../../command/failure.ts";
import { integerOf, type OptionValues } from "../../../../../command/options.ts";
import { decodePriceFile } from "../../../../../node/config/price_file.ts";
import { tableBytesMax } from "../../../../../node/config/text_file.ts";
import { readWithinSync } from "../../../../../storage/files/read_within.ts";
import type { ModuleNeeds, PlannedNetwork } from "../../../../../testnet/modules/module_testnet.ts";
import { testnetSymbolOf } from "../../../../../testnet/network/dev_chain.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { LARGE_FILE_BYTES_MAX } from "../../../../../types/file_limits.ts";
import { REPORTERS_MAX, REPORTERS_MIN } from "../../wire/feeds.ts";
import { type Replay, replayedFeeds, TESTNET_FEEDS_MAX } from "./price_paths.ts";

export interface FeedSettings {
  readonly feeds: number;
  /** A random walk also has the feed of this asset, for the lenders. */
  readonly collateral?: string | undefined;
  /** The first reporters lie. */
  readonly lying: number;
  /** Undefined: a random walk. */
  readonly replay?: (Replay & { readonly file: string }) | undefined;
  /** The prices stand still until so many later modules have started their workload. */
  readonly holds: number;
}

export const LENDERS_MAX = 64;
const LYING_MAX = Math.floor((REPORTERS_MAX - 1) / 3);

export const FEED_OPTIONS = {
  feeds: { type: "string", value: "N", default: "1", about: `price feeds, up to ${TESTNET_FEEDS_MAX}; perpetuals bring one each` },
  lying: { type: "string", value: "N", default: "0", about: `reporters that send wrong prices, out of 3N + 1; up to ${LYING_MAX}` },
  prices: { type: "string", value: "FILE", default: "a random walk", about: "replay the prices of this CSV file, which may be .gz" },
  "prices-columns": {
    type: "string",
    value: "A,B",
    default: '"price" or "close", or else all',
    about: "the columns of that file, one for each feed",
  },
  "prices-skip": { type: "string", value: "TIME", default: "0s", about: "start this far into the file, such as 45m" },
  "prices-speed": { type: "string", value: "N", default: "about one row", about: "seconds of the file for each second of the run" },
} as const;

type Values = OptionValues<typeof FEED_OPTIONS> &
  Partial<Readonly<Record<"perps" | "options" | "lenders" | "markets", string> & { "no-receipts": boolean }>>;

/** Options belong to a perpetual, and the guards' bots trade one, so their flags bring one. */
export function perpsOf({
  perps,
  options,
  runaway,
  wash,
}: Partial<Record<"perps" | "options" | "runaway" | "wash", string | undefined>>): number {
  const isNeeded = [options, runaway, wash].some((count = "0") => Number(count) !== 0);
  return integerOf(perps, { name: "--perps", min: 0, max: TESTNET_FEEDS_MAX, fallback: isNeeded ? 1 : 0 });
}

export const lendersOf = ({ lenders }: Pick<Values, "lenders">): number =>
  integerOf(lenders, { name: "--lenders", min: 0, max: LENDERS_MAX, fallback: 0 });

/** The markets' workload has its own prices for the assets before this one. Without it, this is BTC, like the first feed. */
export const collateralAssetOf = ({ markets }: Pick<Values, "markets">): number => FEE_ASSET + Math.max(2, 1 + (Number(markets) || 0));

/** Returns undefined without feeds. Reads the price file, so that its mistakes show before any validator starts. Throws CommandFailure. */
export function planFeeds(values: Values, { application }: PlannedNetwork): ModuleNeeds<FeedSettings> | undefined {
  const perps = perpsOf(values);
  const hasLenders = lendersOf(values) > 0;
  const feeds = integerOf(values.feeds, { name: "--feeds", min: 0, max: TESTNET_FEEDS_MAX, fallback: Math.max(perps, Number(hasLenders)) });
  const lying = integerOf(values.lying, { name: "--lying", min: 0, max: LYING_MAX, fallback: 0 });
  const ofPrices = (["prices-columns", "prices-skip", "prices-speed"] as const).find((name) => values[name] !== undefined);
  const flag = perps === 0 ? (hasLenders ? "--lenders" : "--feeds") : values.perps === undefined ? "--options" : "--perps";
  const mistakes: readonly (readonly [isMade: boolean, message: string])[] = [
    [feeds < perps, "--feeds must be at least --perps: each perpetual follows a feed"],
    [feeds === 0 && hasLenders, "--lenders needs --feeds 1 or more: the collateral follows a feed"],
    [feeds === 0 && lying > 0, "--lying needs --feeds or --perps"],
    [feeds === 0 && values.prices !== undefined, "--prices needs --perps or --feeds, as in: --perps 1 --prices FILE"],
    [ofPrices !== undefined && values.prices === undefined, `--${ofPrices} needs --prices FILE`],
    [feeds > 0 && application === "null", `${flag} needs --application ledger: the null application has no modules`],
    [feeds > 0 && values["no-receipts"] === true, `--no-receipts goes without ${flag}: a chain with modules always certifies results`],
  ];
  const [, mistake] = mistakes.find(([isMade]) => isMade) ?? [];
  if (mistake !== undefined) throw usageFailure(mistake);
  if (feeds === 0) return undefined;
  const reporters = Math.max(REPORTERS_MIN, 3 * lying + 1);
  const collateral = hasLenders ? { collateral: testnetSymbolOf(collateralAssetOf(values)) } : {};
  return {
    settings: { feeds, ...collateral, lying, replay: replayOf(values, feeds), holds: Number(perps > 0) + Number(hasLenders) },
    accounts: reporters,
    extraAssets: 0,
    activates: true,
    offOption: `${flag} 0`,
    traffic: `${reporters} reporters on ${feeds} feed${feeds === 1 ? "" : "s"}`,
  };
}

function replayOf(values: Values, feeds: number): FeedSettings["replay"] {
  const { prices, "prices-columns": columns, "prices-skip": skip = "0", "prices-speed": speed } = values;
  if (prices === undefined) return undefined;
  const replay = {
    file: resolve(prices),
    columns: columns?.split(","),
    skipMs: durationOf(skip, { name: "--prices-skip", plainUnit: "s", minMs: 0, maxMs: 36_500 * 86_400_000 }),
    speed: speed === undefined ? undefined : integerOf(speed, { name: "--prices-speed", min: 1, max: 1e9, fallback: 1 }),
  };
  replayedFeeds(decodePriceFile(bytesOf(prices), prices), replay, feeds);
  return replay;
}

function bytesOf(path: string): Uint8Array {
  try {
    return readWithinSync(path, tableBytesMax(LARGE_FILE_BYTES_MAX));
  } catch (error) {
    throw usageFailure(
      `the price file ${path} ${systemCodeOf(error) === "ENOENT" ? "does not exist" : `cannot be read (${messageOf(error)})`}`,
    );
  }
}
