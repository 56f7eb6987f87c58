/** Opens the feeds of a testnet, runs their reporters, and reads from the chain's events how often the indices were valid. */

import type { Client } from "../../../../../client/modules/client.ts";
import type { ModuleClient } from "../../../../../client/modules/interface.ts";
import { CommandFailure } from "../../../../../command/failure.ts";
import { readPriceFile } from "../../../../../node/config/price_file.ts";
import type { ModuleContext, ModuleReport, ModuleRun } from "../../../../../testnet/modules/module_testnet.ts";
import { createSenders, eventsSince, quantileOf, readValue, type Senders } from "../../../../../testnet/modules/senders.ts";
import { operatorOf } from "../../../../../testnet/network/network_files.ts";
import { oracles } from "../../api.ts";
import { untilPhase } from "../../commands/reporting.ts";
import { encodePrices, encodeReporters, JUMP_PPM_DEFAULT, PRICE_LIMIT } from "../../wire/feeds.ts";
import type { FeedSettings } from "./options.ts";
import { type PricePath, replayedFeeds, walkingFeeds } from "./price_paths.ts";

export interface OraclesSummary {
  /** The share of all feeds and seconds with a valid index. A second without a block has none. */
  readonly validShare: number;
  /** The share in which a jump waited for its confirmation (X87). Where reports are late, two moves can add up to one. */
  readonly jumpingShare: number;
  /** From the report that gave a valid index to the block that computed it. */
  readonly ageP99Ms: number | null;
  /** Reports that were more than 5 % off, counted in each second. */
  readonly outliers: number;
}

export interface RunningFeed extends Omit<PricePath, "at"> {
  readonly feed: number;
  /** The true price now. It changes at each full second. */
  price(): number;
}

export interface FeedsRun extends ModuleRun {
  readonly feeds: readonly RunningFeed[];
  /** The clients of the reporters, of which the first `lying` lie. */
  readonly reporters: readonly Client[];
  readonly lying: number;
  /** Lets the prices move, once all modules that hold them have called it. */
  release(): void;
}

/** Only a measured run with perpetuals needs frequent jumps. On a testnet that stays up, they would keep users from trading.
 *  Light traffic is too slow to follow them. */
const CALM_SECONDS = { liquidating: 3, other: 120 } as const;
const FIRST_INDEX_MS_MAX = 30_000;
const POLL_MS = 200;

const secondNow = (): number => Math.floor(Date.now() / 1_000);

export async function startFeeds(settings: FeedSettings, context: ModuleContext): Promise<FeedsRun> {
  const senders = createSenders(context);
  const venue = senders.clientOf(operatorOf(context.files)).use(oracles);
  const paths = await pathsOf(settings, context);
  const reporters = encodeReporters(context.accounts.map(({ account }) => account));
  const changes = paths.map(({ symbol, decimals }) =>
    venue.oracles.operations.setFeed({ symbol, decimals, jumpPpm: JUMP_PPM_DEFAULT, reporters }),
  );
  await senders.require(venue, changes);
  const readFeeds = async () =>
    (readValue(await venue.oracles.feeds({}))?.feeds ?? []).filter(({ symbol }) => paths.some((each) => each.symbol === symbol));
  const opened = await readFeeds();
  let firstSecond = Infinity;
  const feeds = paths.map(({ at, ...path }) => ({
    ...path,
    feed: opened.find(({ symbol }) => symbol === path.symbol)?.feed ?? 0,
    price: () => at(Math.max(0, secondNow() - firstSecond)),
  }));
  const clients = context.accounts.map((account) => senders.clientOf(account));
  senders.own(runReporters(senders, clients, { feeds, lying: settings.lying }));
  try {
    for (const untilMs = context.nowMs() + FIRST_INDEX_MS_MAX; (await readFeeds()).some(({ status }) => status !== "valid");) {
      if (context.nowMs() > untilMs) throw new CommandFailure("liveness", `no valid index within ${FIRST_INDEX_MS_MAX / 1_000} s`);
      await context.pause(POLL_MS);
    }
  } catch (error) {
    await senders.stop();
    throw error;
  }
  context.say(
    `${context.accounts.length} reporters, of which ${settings.lying} lie, report ${feeds.map(({ symbol }) => symbol).join(", ")}`,
  );
  const measured = { from: secondNow(), until: Infinity };
  let { holds } = settings;
  const release = (): void => {
    if (--holds > 0) return;
    firstSecond = secondNow();
    measured.from = firstSecond;
  };
  if (holds === 0) release();
  return {
    feeds,
    reporters: clients,
    lying: settings.lying,
    release,
    openTransactions: () => senders.executed,
    stop() {
      measured.until = Math.min(measured.until, Math.max(measured.from + 1, secondNow()));
      return senders.stop();
    },
    conclude: () => summarize(venue.oracles.events, { feeds, measured }),
  };
}

/** `measured` is in seconds, without `until`. */
async function summarize(
  events: ModuleClient<typeof oracles>["events"],
  { feeds, measured }: { readonly feeds: readonly RunningFeed[]; readonly measured: Readonly<Record<"from" | "until", number>> },
): Promise<ModuleReport> {
  const isMeasured = ({ timeMs }: { readonly timeMs: number }): boolean => timeMs < 1_000 * measured.until;
  const indexed = (await eventsSince(events.indexed, 1_000 * measured.from)).filter(isMeasured);
  const outliers = (await eventsSince(events.outlier, 1_000 * measured.from)).filter(isMeasured).length;
  const [valid = [], jumping = []] = ["valid", "jumping"].map((status) =>
    indexed.filter(({ fields }) => fields.status === status && feeds.some(({ feed }) => feed === fields.feed)),
  );
  const shareOf = (count: number): number => Math.floor((1e4 * count) / (feeds.length * (measured.until - measured.from))) / 1e4;
  const [validShare, jumpingShare] = [shareOf(valid.length), shareOf(jumping.length)];
  const ageP99Ms = quantileOf(
    valid.map(({ timeMs, fields }) => timeMs - fields.reportedMs),
    0.99,
  );
  const summary: OraclesSummary = { validShare, jumpingShare, ageP99Ms, outliers };
  return {
    summary,
    text: `indices valid ${(100 * validShare).toFixed(1)} % of the time and jumping ${(100 * jumpingShare).toFixed(1)} %, p99 of their age ${ageP99Ms ?? "-"} ms, ${outliers} outliers`,
  };
}

async function pathsOf(
  { feeds, collateral, replay, holds }: FeedSettings,
  { isMeasured, isLight }: ModuleContext,
): Promise<readonly PricePath[]> {
  if (replay !== undefined) return replayedFeeds(await readPriceFile(replay.file), replay, feeds);
  const isLiquidating = isMeasured && holds > 0 && isLight !== true;
  return walkingFeeds({
    feeds,
    collateral,
    calmSeconds: isLiquidating ? CALM_SECONDS.liquidating : CALM_SECONDS.other,
    random: Math.random,
  });
}

/** The liars agree on a side, which changes every ten seconds. */
export async function runReporters(
  senders: Senders,
  reporters: readonly Client[],
  { feeds, lying }: { readonly feeds: readonly RunningFeed[]; readonly lying: number },
): Promise<void> {
  const clients = reporters.map((client) => client.use(oracles));
  const signal = AbortSignal.any([senders.signal]);
  for (; !signal.aborted; await untilPhase(signal)) {
    for (const [index, client] of clients.entries()) {
      const factor = index >= lying ? 1 : Math.floor(secondNow() / 10) % 2 === 0 ? 0.5 : 1.5;
      const unitsOf = ({ price, decimals }: RunningFeed): number => Math.round(price() * factor * 10 ** decimals);
      const prices = encodePrices(feeds.map((each) => ({ feed: each.feed, price: Math.max(1, Math.min(PRICE_LIMIT - 1, unitsOf(each))) })));
      senders.own(senders.send(client, [client.oracles.operations.report({ timeMs: Date.now(), prices })]));
    }
  }
}
