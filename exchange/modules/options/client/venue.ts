/** What the venue and its reporters do with series: listing, settling early, and reporting forwards and volatilities. */

import { asInput } from "../../../../client/modules/assets.ts";
import { checkKeys, inputError, show } from "../../../../client/modules/errors.ts";
import type { OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import { type Decimal, InputError, parseCount, stepOfDecimals } from "../../../../client/units.ts";
import { parsePrice, seriesOf } from "../../../client/catalog.ts";
import { decimalOf, type MarketName, SEND_KEYS, wholeNumberOf } from "../../../client/markets/context.ts";
import { expiryNameOf } from "../../../types/markets/series_symbols.ts";
import { flagOf } from "../../margin/client/context.ts";
import type { OraclesClient } from "../../oracles/client/index.ts";
import { PRICE_LIMIT } from "../../oracles/wire/feeds.ts";
import { type Governed, govern } from "../../venue/client/govern.ts";
import { fitSurface } from "../wire/fit.ts";
import * as bounds from "../wire/series.ts";
import { yearsUntil } from "../wire/surface.ts";
import { type Expiry, expiryMsOf, type OptionsContext } from "./context.ts";

export interface OfExpiry {
  /** "BTC", or the symbol or number of a perpetual. */
  readonly underlying: MarketName;
  readonly expiry: Expiry;
}

export interface NewSeries extends OfExpiry, OperationOptions {
  /** Up to 64 decimals, each a multiple of the perpetual's tick. */
  readonly strikes?: readonly string[] | undefined;
  /** What is listed at each strike; default: "both". */
  readonly kinds?: "both" | "calls" | "puts" | undefined;
  /** Lists the dated future too. */
  readonly future?: boolean | undefined;
  /** Under segregated margin: the highest settlement price of a new expiry, above all its strikes. Default: twice the index. */
  readonly ceiling?: string | undefined;
  /** They trade in an auction every so many ms. A vault sells only such puts, from 2,000 on. Default: continuous trading. */
  readonly auctionMs?: number | undefined;
  /** Announces the listing (X64), which then needs no allowance of the key (X93). Default: list at once. */
  readonly announce?: boolean | undefined;
}

export type Listed = Receipt & Pick<Governed, "announcement"> & { readonly symbols: readonly string[] };

export interface SurfaceReport {
  /** The symbol of the price feed, such as "BTC/USD". */
  readonly feed: string;
  readonly expiry: Expiry;
  readonly forward: Decimal;
  /** Percentages by strike, as in `{ "60000": "61.25%" }`, to which a surface is fitted. Or a list with one for each of `SURFACE_POINTS`,
   *  which count standard deviations from the forward. */
  readonly volatilities: Readonly<Record<string, string>> | readonly string[];
}

/** More would make a transaction too long to have priority (FE7). */
const PRIORITY_REPORTS_MAX = 2;
const KINDS = { both: ["call", "put"], calls: ["call"], puts: ["put"] } as const;

export async function list(context: OptionsContext, request: NewSeries): Promise<Listed> {
  const keys = ["underlying", "expiry", "strikes", "kinds", "future", "ceiling", "auctionMs", "announce", ...SEND_KEYS];
  checkKeys(request, keys, 'list({ underlying: "BTC", expiry: "25DEC26", strikes: ["60000", "65000"] })');
  const { underlying, expiry, strikes: given = [], kinds = "both", future, ceiling, auctionMs = 0, announce, ...how } = request;
  if (!Object.hasOwn(KINDS, kinds)) throw inputError(`\`kinds\` must be "both", "calls" or "puts", not ${show(kinds)}.`);
  if (!Array.isArray(given) || given.length > bounds.LISTED_STRIKES_MAX)
    throw inputError(`Give a list of at most ${bounds.LISTED_STRIKES_MAX} strikes, and list the others afterwards.`);
  const hasFuture = flagOf(future, "future") ?? false;
  if (given.length === 0 && !hasFuture) throw inputError("Give strikes, or ask for the future.");
  const batchMs = wholeNumberOf(auctionMs, "auctionMs", 2 ** 32);
  const perpetual = await context.perpetual(underlying);
  const strikeOf = (text: string): number => renamed("the strike", () => parsePrice(perpetual, decimalOf(text, "strikes")));
  const strikes = [...new Set(given.map(strikeOf))].sort((a, b) => a - b);
  const terms = { perpetual: perpetual.market, expiryMs: expiryMsOf(expiry) };
  const input = { ...terms, batchMs, hasFuture, kinds, strikes: bounds.encodeStrikes(strikes) };
  const { operations } = context.options;
  const named = ceiling === undefined ? undefined : renamed("the ceiling", () => parsePrice(perpetual, decimalOf(ceiling, "ceiling")));
  // An announcement would fail only after its delay.
  if (named !== undefined && (await context.segregation()) === undefined)
    throw inputError("Only a venue with segregated margin gives its expiries a ceiling.");
  if (named !== undefined && strikes.some((strike) => strike >= named)) throw inputError("All strikes must be below the ceiling.");
  const listing = named === undefined ? operations.list(input) : operations.listWithCeiling({ ...input, ceiling: named });
  const all = [
    ...(hasFuture ? [{ kind: "future", strike: 0 } as const] : []),
    ...strikes.flatMap((strike) => KINDS[kinds].map((kind) => ({ kind, strike }))),
  ];
  const symbols = all.map((each) => seriesOf(perpetual, { ...terms, ...each, market: 0 }).symbol);
  if (!flagOf(announce, "announce")) return { ...(await context.send([listing], how)), announcement: undefined, symbols };
  const { receipt, announcement } = await govern(context.client, listing, how);
  return { ...receipt, announcement, symbols };
}

function renamed(name: string, parse: () => number): number {
  return asInput(() => {
    try {
      return parse();
    } catch (error) {
      throw error instanceof InputError ? new InputError(error.message.replace("the price", name)) : error;
    }
  });
}

export async function settleExpiry(context: OptionsContext, request: OfExpiry & OperationOptions): Promise<Governed> {
  checkKeys(request, ["underlying", "expiry", ...SEND_KEYS], 'settleExpiry({ underlying: "BTC", expiry: "25DEC26" })');
  const { underlying, expiry, ...how } = request;
  const { market: perpetual, symbol } = await context.perpetual(underlying);
  const expiryMs = expiryMsOf(expiry);
  // An announcement would fail only after its delay.
  if (!(await context.expiries()).some((each) => each.perpetual === perpetual && each.expiryMs === expiryMs))
    throw inputError(`${symbol} has no expiry ${expiryNameOf(expiryMs)}.`);
  return govern(context.client, context.options.operations.settleExpiry({ perpetual, expiryMs }), how);
}

/** `feedOf` proves a feed's number and decimals, so that no node can make a reporter sign another forward. */
export async function report(
  { context, feedOf }: { readonly context: OptionsContext; readonly feedOf: OraclesClient["feed"] },
  reports: readonly SurfaceReport[],
  { timeMs, ...how }: OperationOptions & { readonly timeMs?: number | undefined } = {},
): Promise<Receipt> {
  if (!Array.isArray(reports) || reports.length === 0) throw inputError("Give a list of { feed, expiry, forward, volatilities }.");
  const surfaces = await Promise.all(reports.map(async (each: SurfaceReport) => surfaceOf(each, await feedOf(each?.feed))));
  surfaces.sort((a, b) => a.feed - b.feed || a.expiryMs - b.expiryMs);
  const twice = surfaces.find((each, at) => each.feed === surfaces[at + 1]?.feed && each.expiryMs === surfaces[at + 1]?.expiryMs);
  if (twice !== undefined) throw inputError(`The expiry ${expiryNameOf(twice.expiryMs)} of one feed is given twice.`);
  const atMs = timeMs ?? Date.now();
  const reportOf = (part: readonly bounds.Surface[]) =>
    context.options.operations.report({ timeMs: atMs, surfaces: bounds.encodeSurfaces(part) });
  const sent = partsOf(partsOf(surfaces, bounds.REPORT_SURFACES_MAX).map(reportOf), PRIORITY_REPORTS_MAX).map((operations) =>
    context.client.send(operations, { urgent: true, ...how }),
  );
  return (await Promise.all(sent)).at(-1) as Receipt;
}

function partsOf<Item>(items: readonly Item[], size: number): Item[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, at) => items.slice(at * size, (at + 1) * size));
}

function surfaceOf(given: SurfaceReport, { feed, decimals }: Awaited<ReturnType<OraclesClient["feed"]>>): bounds.Surface {
  checkKeys(given, ["feed", "expiry", "forward", "volatilities"], "report([{ feed, expiry, forward, volatilities }])");
  const forward = asInput(() => parseCount(given.forward, stepOfDecimals(decimals), "the forward", PRICE_LIMIT));
  const expiryMs = expiryMsOf(given.expiry);
  return { feed, expiryMs, forward, volatilities: volatilitiesOf(given.volatilities, { forward: forward / 10 ** decimals, expiryMs }) };
}

function volatilitiesOf(
  given: SurfaceReport["volatilities"],
  { forward, expiryMs }: Readonly<Record<"forward" | "expiryMs", number>>,
): number[] {
  const { length } = bounds.SURFACE_POINTS;
  if (Array.isArray(given) && given.length === length) return given.map(volatilityPpmOf);
  const byStrike = typeof given === "object" && !Array.isArray(given) ? Object.entries<string>({ ...given } as Record<string, string>) : [];
  if (byStrike.length === 0 || !byStrike.every(([strike]) => /^\d+(\.\d+)?$/.test(strike) && Number(strike) > 0))
    throw inputError(`Give the volatilities by strike, as in { "60000": "61.25%" }, or as a list of ${length}.`);
  const years = yearsUntil(expiryMs, Date.now());
  if (years === 0) throw inputError(`The expiry ${expiryNameOf(expiryMs)} has passed.`);
  return fitSurface(
    byStrike.map(([strike, text]) => ({ forward, strike: Number(strike), volatility: volatilityPpmOf(text) / 1e6 })),
    years,
  );
}

function volatilityPpmOf(text: string): number {
  const [, digits] = /^\s*(\d+(?:\.\d{1,4})?)\s*%\s*$/.exec(String(text)) ?? [];
  const ppm = Math.round(1e4 * Number(digits));
  if (ppm >= bounds.VOLATILITY_PPM_MIN && ppm <= bounds.VOLATILITY_PPM_MAX) return ppm;
  throw inputError(`A volatility is a percentage from "1%" to "1000%" with up to four decimals, not ${show(text)}.`);
}
