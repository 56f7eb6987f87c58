/** `sealstone feed list`: the indices, and the reporters of one feed. */

import type { Command } from "commander";
import { formatDuration } from "../../../../command/duration.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { formatTable, type JsonChoice, printResult } from "../../../../command/result.ts";
import { clientOf, orFail, type TrustChoice, withTrustOptions } from "../../../../command/sdk/client.ts";
import { formatUnits } from "../../../../types/assets/units.ts";
import { warnOf } from "../../../command/sdk/coarse_tick.ts";
import { coarsenessOf, decimalsFor } from "../../../types/markets/price_steps.ts";
import { type FeedView, type IndexView, oracles } from "../client/index.ts";

type Options = TrustChoice & JsonChoice & { readonly prove?: true };

export function addFeeds(parent: Command): void {
  withTrustOptions(parent.command("list"))
    .description("list the price feeds with their indices, or show the reporters of one")
    .argument("[feed]", "a symbol such as BTC/USD")
    .option("--prove", "verify the feed's index against the validators' signatures")
    .action((symbol: string | undefined, options: Options) => orFail(show(symbol, options)));
}

async function show(symbol: string | undefined, options: Options): Promise<void> {
  const client = clientOf(options).use(oracles).oracles;
  const print = (value: unknown, text: string): void => printResult(value, { json: options.json, text, pipe: "text" });
  if (symbol === undefined) {
    if (options.prove === true) throw usageFailure("--prove needs a feed, as in: sealstone feed list BTC/USD --prove");
    const feeds = await client.list();
    feeds.forEach(warnOfCoarseStep);
    return print({ feeds }, feeds.length === 0 ? "The chain has no feeds. The venue opens one with: sealstone feed set" : tableOf(feeds));
  }
  const index = await client.index(symbol, { prove: false });
  if (options.prove === true) {
    // The certified state is a few blocks old, so the proof waits until it has the index that the node shows without `--prove`.
    const proven = await client.index(symbol, { minHeight: index.height });
    return print(proven, `${headlineOf(proven)}, proven at block ${proven.height}`);
  }
  const feed = (await client.list()).find((each) => each.symbol === index.symbol);
  const rows = (feed?.reporters ?? []).map(({ reporter, price, timeMs }) => [reporter, price ?? "-", ageOf(timeMs, feed ?? index)]);
  print(feed, `${headlineOf(feed ?? index)}\n${formatTable([["reporter", "price", "age"], ...rows], { right: [1, 2] })}`);
}

function warnOfCoarseStep({ symbol, decimals, price }: IndexView): void {
  const coarseness = coarsenessOf({ step: formatUnits(1, decimals), price });
  warnOf(price && coarseness && `a step of ${coarseness}; consider "sealstone feed decimals ${symbol} ${decimalsFor(price)}"`);
}

function tableOf(feeds: readonly FeedView[]): string {
  const rows = feeds.map((each) => [
    each.symbol,
    each.price ?? "-",
    statusOf(each),
    ageOf(each.validMs, each),
    `${each.counted} of ${each.reporters.length}`,
    each.jumpLimit,
  ]);
  return formatTable([["feed", "index", "status", "age", "reporters", "jump limit"], ...rows], { right: [1, 3, 4, 5] });
}

const headlineOf = (index: IndexView): string => `${index.symbol} ${index.price ?? "has no index yet"} (${statusOf(index)})`;

function statusOf({ status, median, farJumpSecondsLeft, heldSecondsLeft }: IndexView & Partial<FeedView>): string {
  const text = status === "jumping" ? `jumping to ${median}` : status;
  if (heldSecondsLeft !== undefined) return `${text}, held for ${formatDuration(1_000 * heldSecondsLeft)}`;
  return farJumpSecondsLeft === undefined ? text : `${text}, far jump waits ${formatDuration(1_000 * farJumpSecondsLeft)}`;
}

const ageOf = (atMs: number | undefined, { timeMs }: IndexView): string =>
  atMs === undefined ? "-" : `${(Math.max(0, timeMs - atMs) / 1_000).toFixed(1)} s`;
