/** The output of the options and vault commands. */

import type {
  ChainView,
  CoverPreview,
  ExpiryView,
  Greeks,
  PortfolioView,
  SeriesView,
  VaultHolding,
  VaultView,
} from "../../../../client/index.ts";
import { formatTable } from "../../../../command/result.ts";
import { table, timeOf } from "../../margin/commands/text.ts";
import { GREEK_NAMES, greekText } from "../client/views.ts";

type Row = Parameters<typeof table>[1][number];

const NO_SERIES = "No such future or option is listed. The venue lists them with: sealstone options list BTC DATE STRIKE…";

const greekCells = (greeks: Greeks | undefined) => GREEK_NAMES.map((name) => greeks && greekText(greeks[name]));

/** A table with a last column for the ceilings, unless no row has one. */
function withCeilings(heads: readonly string[], rows: readonly Row[], of: readonly Pick<SeriesView, "ceiling">[], left: number): string {
  if (of.every(({ ceiling }) => ceiling === undefined)) return table(heads, rows, left);
  return table(
    [...heads, "ceiling"],
    rows.map((row, at) => [...row, of[at]?.ceiling]),
    left,
  );
}

export const seriesIn = ({ future, strikes }: ChainView): readonly SeriesView[] =>
  [future, ...strikes.flatMap(({ call, put }) => [call, put])].filter((each) => each !== undefined);

export function describeExpiries(expiries: readonly ExpiryView[]): string {
  const rows = expiries.map(({ perpetual, expiry, expiryMs, status, forward, volatility, seriesCount }) => {
    return [perpetual, expiry, timeOf(expiryMs), status, forward, volatility, seriesCount];
  });
  return rows.length === 0
    ? NO_SERIES
    : withCeilings(["perpetual", "expiry", "at", "status", "forward", "volatility", "series"], rows, expiries, 4);
}

export function describeSeries(series: readonly SeriesView[]): string {
  const rows = series.map((each) => [
    each.symbol,
    each.bid,
    each.mark,
    each.ask,
    each.volatility,
    ...greekCells(each.greeks),
    each.openInterest,
  ]);
  return rows.length === 0
    ? NO_SERIES
    : withCeilings(["series", "bid", "mark", "ask", "volatility", ...GREEK_NAMES, "open"], rows, series, 1);
}

export const describeChains = (chains: readonly ChainView[]): string => chains.map(describeChain).join("\n\n") || NO_SERIES;

function describeChain({ perpetual, expiry, status, forward = "-", ceiling, quote, future, strikes }: ChainView): string {
  const side = (each: SeriesView | undefined) => [each?.bid, each?.mark, each?.ask, each?.greeks?.delta.toFixed(2)];
  const rows = strikes.map(({ strike, call, put }) => [...side(call), strike, (call ?? put)?.volatility, ...side(put)]);
  const heads = ["call bid", "mark", "ask", "delta", "strike", "volatility", "put bid", "mark", "ask", "delta"];
  return [
    `${perpetual} ${expiry} (${status}): forward ${forward} ${quote}${ceiling === undefined ? "" : `, ceiling ${ceiling} ${quote}`}`,
    ...(future === undefined ? [] : [`future ${future.symbol}: bid ${future.bid ?? "-"}, ask ${future.ask ?? "-"}`]),
    ...(rows.length === 0 ? [] : [table(heads, rows, 0)]),
  ].join("\n");
}

export function describePortfolio(portfolio: PortfolioView): string {
  const { asset, subaccount, vault, greeks, positions, cover } = portfolio;
  const margins = [
    ["initial margin", `${portfolio.initialMargin} ${asset}`],
    ["maintenance margin", `${portfolio.maintenanceMargin} ${asset}`],
  ];
  const facts = [
    ["equity", `${portfolio.equity} ${asset}`],
    ...(cover === undefined ? margins : [["cash at the worst settlement", `${cover} ${asset}`]]),
    ["available", `${portfolio.available} ${asset}`],
  ];
  const head = `Subaccount ${subaccount}${vault === undefined ? "" : `, vault ${vault}`}\n${formatTable(facts)}`;
  if (positions.length === 0) return `${head}\n\nno positions`;
  const sums = greeks.map((each) => [each.perpetual, ...greekCells(each), each.worstLoss]);
  const rows = positions.map((each) => [
    each.symbol,
    each.side,
    each.size,
    each.entryPrice,
    each.mark,
    each.profit,
    greekText(each.greeks.delta),
  ]);
  return [
    head,
    table(["underlying", ...GREEK_NAMES, "worst loss"], sums, 1),
    withCeilings(["contract", "side", "size", "entry", "mark", "profit", "delta"], rows, positions, 2),
  ].join("\n\n");
}

export function describeCover({
  symbol,
  size,
  price,
  ceiling,
  asset,
  subaccount,
  coverNeeded,
  available,
  isCovered,
}: CoverPreview): string {
  const facts = [
    ["order", `${size} ${symbol} at ${price} ${asset}`],
    ["ceiling", `${ceiling} ${asset}`],
    ["cover needed", `${coverNeeded} ${asset}, and the fee`],
    ["available", `${available} ${asset} in subaccount ${subaccount}`],
  ];
  return (
    formatTable(facts) + (isCovered ? "" : "\n\nThis is not covered. Deposit more, trade less, or buy a hedge of the same expiry first.")
  );
}

export function describeVaults(vaults: readonly VaultView[]): string {
  const rows = vaults.map(({ vault, perpetual, status, untilMs, tenorDays, equity, asset, sharePrice, rounds }) => {
    return [
      vault,
      perpetual,
      untilMs === undefined ? status : `${status} until ${timeOf(untilMs)}`,
      tenorDays,
      `${equity} ${asset}`,
      sharePrice,
      rounds,
    ];
  });
  return rows.length === 0
    ? "no vaults"
    : table(["vault", "underlying", "status", "tenor in days", "equity", "share price", "rounds"], rows, 3);
}

export function describeHolding(holding: VaultHolding): string {
  const { manager, subaccount, cash, covered, held, heldValue, asset } = holding;
  const facts = [
    ["manager", `${manager}, subaccount ${subaccount}`],
    ["cash", `${cash} ${asset}, of which ${covered} cover puts`],
    ["shares held", `${held}, worth ${heldValue} ${asset}`],
  ];
  return `${describeVaults([holding])}\n\n${formatTable(facts)}`;
}
