/** Listing, early settlement (X93) and reports (X33) in the model. */

import { GONE_REASONS } from "../../../../types/markets/market_event.ts";
import type { Contract, Series, SeriesRules } from "../../../margin/sim/model/store.ts";
import { decodeSurfaces, decodeWords } from "../../wire/series.ts";
import { isListed, pricesOf, update } from "./marks.ts";
import { type Expiry, type Input, type Model, type Report, type Result, seriesOf, termsOf } from "./store.ts";

export function list(model: Model, input: Input<"list"> & { readonly ceiling?: number }): Result {
  const { margin, own, context, limits } = model;
  const { store } = margin;
  const { expiryMs, batchMs } = input;
  const { timeMs } = context.block;
  if (!context.venue.isKey() && !context.venue.isApproved()) return "notVenueKey";
  const perpetual = store.contractOf(input.perpetual);
  if (perpetual === undefined || perpetual.status === "settling") return "perpetualNotFound";
  const known = own.expiries.find((each) => each.perpetual === perpetual && each.expiryMs === expiryMs);
  const isInTime = expiryMs > timeMs + 1_000 * context.parameters.windowSeconds && expiryMs <= timeMs + 731 * 86_400_000;
  if (expiryMs % 1_000 !== 0 || !isInTime || known?.status === "settling") return "badExpiry";
  const isSegregated = store.segregation !== undefined;
  if (isSegregated && (known === undefined ? context.api.version < 3 : known.ceiling === undefined)) return "badExpiry";
  const ceiling = isSegregated ? (known?.ceiling ?? BigInt(input.ceiling ?? 2n * perpetual.mark)) : undefined;
  if (input.ceiling !== undefined && BigInt(input.ceiling) !== (ceiling ?? 0n)) return "badCeiling";
  if (known === undefined && ceiling !== undefined && !isCeiling(perpetual, ceiling)) return "badCeiling";
  const wanted = requestedSeriesOf(perpetual, input);
  if (wanted.length === 0 || wanted.some(({ strike }) => ceiling !== undefined && strike >= ceiling)) return "badStrikes";
  const listed = seriesOf(model, { perpetual, expiryMs }).map(termsOf);
  const added = wanted.filter(({ kind, strike }) => !listed.some((each) => each.kind === kind && each.strike === strike));
  if (added.length === 0) return "seriesExists";
  const day = Math.floor(timeMs / 86_400_000);
  const days = [...own.days.filter((each) => each === day), ...added.map(() => day)];
  if (days.length > limits.dailySeriesMax || store.series.length + added.length > limits.seriesMax) return "noRoom";
  const expiries = known === undefined ? [...own.expiries, { ...UNMARKED, perpetual, expiryMs, ceiling }] : [...own.expiries];
  if (expiries.length > limits.expiriesMax) return "noRoom";
  if (!context.venue.isApproved()) {
    const usedMs = Math.max(0, (own.allowances.get(context.sender.id) ?? 0) - timeMs) + 2_700_000 * (added.length + (known ? 0 : 8));
    if (usedMs > 8 * 86_400_000) return "notApproved";
    store.set(own, { allowances: new Map(own.allowances).set(context.sender.id, timeMs + usedMs) });
  }
  expiries.sort((left, right) => left.perpetual.market - right.perpetual.market || left.expiryMs - right.expiryMs);
  store.set(own, { days, expiries });
  for (const { kind, strike } of added) {
    const { markets } = margin.context;
    const market = markets.openContract({
      quote: perpetual.pool.asset,
      lot: perpetual.listing.lot,
      tickValue: Number(perpetual.tickValue),
    });
    if (market < 0 || market > limits.marketNumberMax) return "noRoom";
    const series = contractOf(market, { perpetual, expiryMs, kind, strike, ceiling, rules: store.rules as SeriesRules });
    store.set(store, { series: [...store.series, series] });
    if (batchMs > 0) markets.setAuction(market, batchMs);
    context.emit.seriesListed({ market, perpetual: perpetual.market, expiryMs, kind, strike: Number(strike) });
  }
  return "ok";
}

export function settleExpiry(model: Model, { perpetual, expiryMs }: Input<"settleExpiry">): Result {
  const { venue } = model.context;
  const expiry = model.own.expiries.find((each) => each.perpetual.market === perpetual && each.expiryMs === expiryMs);
  if (expiry === undefined || expiry.status === "settling") return "expiryNotFound";
  const series = seriesOf(model, expiry);
  if (!venue.isApproved() && (!venue.isGuardian() || series.some(({ longs }) => longs > 0n))) return "notApproved";
  for (const { market } of series) model.margin.context.markets.endMarketOrders(market, GONE_REASONS.marketClosed);
  if (expiry.ceiling !== undefined && expiry.forward > 0n) {
    if (series.some(({ longs }) => longs > 0n)) model.reach("X445 settled early with open interest");
    for (const each of series) model.margin.store.set(each, pricesOf(model, each, { ...expiry, status: "settling" }));
  }
  update(model, expiry, { status: "settling" });
  return "ok";
}

export function report(model: Model, { timeMs, surfaces: bytes }: Input<"report">): Result {
  const { own, context } = model;
  const reporter = context.sender.id;
  const surfaces = decodeSurfaces(bytes);
  if (surfaces === undefined) return "badSurfaces";
  if (Math.abs(timeMs - context.block.timeMs) > 5_000) return "reportTime";
  const under = (feed: number, surface: (typeof surfaces)[number]) => ({
    ...surface,
    feed,
    forward: context.oracles.convert(surface.forward, { from: surface.feed, to: feed }),
  });
  const reports = surfaces
    .flatMap((surface) => context.oracles.numbersOf(surface.feed).map((feed) => under(feed, surface)))
    .filter((surface) => context.oracles.reportersOf(surface.feed).includes(reporter) && isListed(model, surface))
    .map((surface) => ({ ...surface, reporter, timeMs }));
  if (reports.length === 0) return "notReporter";
  const isSame = (left: Report, right: Report): boolean =>
    left.feed === right.feed && left.expiryMs === right.expiryMs && left.reporter === right.reporter;
  const newer = reports.filter((each) => !own.reports.some((old) => isSame(old, each) && old.timeMs >= timeMs));
  model.margin.store.set(own, { reports: [...own.reports.filter((old) => !newer.some((each) => isSame(old, each))), ...newer] });
  return newer.length > 0 ? "ok" : "notNewer";
}

const UNMARKED: Omit<Expiry, "perpetual" | "expiryMs" | "ceiling"> = {
  status: "stale",
  forward: 0n,
  markedMs: 0,
  reportedForward: 0n,
  reportedIndex: 0n,
  volatilities: [],
  sum: 0n,
  sampled: 0,
};

const isCeiling = ({ mark, tickValue }: Contract, ceiling: bigint): boolean =>
  ceiling > mark && ceiling <= 10n * mark && ceiling < 2n ** 29n && ceiling * tickValue < 2n ** 40n;

/** Empty if a strike is wrong. */
function requestedSeriesOf({ tickValue, mark }: Contract, input: Input<"list">): readonly Pick<Series, "kind" | "strike">[] {
  const strikes = decodeWords(input.strikes).map(BigInt);
  const isWrong = (strike: bigint, at: number): boolean =>
    strike <= (strikes[at - 1] ?? 0n) || (mark > 0n && strike > 10n * mark) || strike >= 2n ** 29n || strike * tickValue >= 2n ** 40n;
  if (input.strikes.length % 4 !== 0 || strikes.some(isWrong)) return [];
  const kinds = (["call", "put"] as const).filter((kind) => input.kinds === "both" || input.kinds === `${kind}s`);
  const future = input.hasFuture ? [{ kind: "future", strike: 0n } as const] : [];
  return [...future, ...strikes.flatMap((strike) => kinds.map((kind) => ({ kind, strike })))];
}

function contractOf(market: number, series: Series): Contract {
  const { perpetual } = series;
  const amounts = { mark: 0n, fundingSum: 0n, fundingPpm: 0n, dust: 0n, longs: 0n, forcedLots: 0n };
  return {
    ...perpetual,
    ...amounts,
    market,
    series,
    status: "stale",
    get terms() {
      return perpetual.terms;
    },
    get floor() {
      return perpetual.floor;
    },
  };
}
