/** The true prices of a testnet's feeds, second by second: a random walk with jumps, or columns of a price file. */

import { formatDuration } from "../../../../../command/duration.ts";
import { usageFailure } from "../../../../../command/failure.ts";
import { type PricePoint, type PriceTable, pointAt } from "../../../../../node/config/price_table.ts";

export interface PricePath {
  readonly symbol: string;
  /** So that the first price has at least six digits. */
  readonly decimals: number;
  /** The price so many seconds after the start. Calls never go back in time. */
  at(second: number): number;
}

export interface Replay {
  /** Undefined: the table's default. With more feeds than columns, the columns are used again. */
  readonly columns?: readonly string[] | undefined;
  readonly skipMs: number;
  /** Undefined: the usual distance of two rows in a second, and never slower than real time. */
  readonly speed?: number | undefined;
}

const FIRST_PRICES = Object.entries({
  BTC: 60_000,
  ETH: 3_000,
  SOL: 150,
  AVAX: 30,
  LINK: 15,
  DOT: 5,
  ATOM: 4,
  ADA: 0.5,
  XRP: 2,
  LTC: 80,
  UNI: 8,
  ARB: 0.4,
  OP: 1.5,
  NEAR: 3,
  APT: 6,
  SUI: 2.5,
});

export const TESTNET_FEEDS_MAX = FIRST_PRICES.length;

const NOISE = 0.001;
/** Below the feeds' jump limit. Three in a row liquidate an account with a leverage of 7. */
const JUMP = { least: 0.03, most: 0.045, seconds: 3 } as const;
const PRICE = { least: 1e-9, most: 1e9 } as const;

const decimalsOf = (price: number): number => Math.max(2, 5 - Math.floor(Math.log10(price)));

/** After each `calmSeconds`, a price jumps for three seconds, back toward where it began. */
export function walkingFeeds({
  feeds,
  collateral,
  calmSeconds,
  random,
}: {
  readonly feeds: number;
  /** An asset that gets its feed also if it is not among the first. */
  readonly collateral?: string | undefined;
  readonly calmSeconds: number;
  readonly random: () => number;
}): readonly PricePath[] {
  return FIRST_PRICES.filter(([name], index) => index < feeds || name === collateral).map(([name, first]) => {
    let [price, now, direction] = [first, 0, -1];
    function at(second: number): number {
      for (; now < second; now++) {
        const phase = now % (calmSeconds + JUMP.seconds);
        if (phase === calmSeconds) direction = price > first * 0.95 ? -1 : 1;
        const jump = phase < calmSeconds ? 0 : direction * (JUMP.least + (JUMP.most - JUMP.least) * random());
        price *= 1 + jump + NOISE * (2 * random() - 1);
      }
      return price;
    }
    return { symbol: `${name}/USD`, decimals: decimalsOf(first), at };
  });
}

/** A price holds until the next row, and the last one for ever. Throws CommandFailure "usage". */
export function replayedFeeds(
  table: PriceTable,
  { columns = table.defaultColumns, skipMs, speed }: Replay,
  feeds: number,
): readonly PricePath[] {
  const chosen = columns.slice(0, feeds).map((column) => ({ column, points: table.series(column) }));
  const stepMs = speed === undefined ? Math.max(1_000, Math.min(...chosen.map(({ points }) => usualGapMs(points)))) : 1_000 * speed;
  const taken = new Set<string>();
  return Array.from({ length: feeds }, (_, index) => {
    const { column, points } = chosen[index % chosen.length] as (typeof chosen)[number];
    const lastMs = points.at(-1)?.atMs ?? 0;
    if (skipMs > lastMs) throw usageFailure(`--prices-skip is beyond the end of column "${column}", which lasts ${formatDuration(lastMs)}`);
    const at = (second: number): number => ((pointAt(points, skipMs + second * stepMs) ?? points[0]) as PricePoint).price;
    const odd = points.find(({ price }) => price < PRICE.least || price > PRICE.most);
    if (odd !== undefined) throw usageFailure(`column "${column}" of --prices has ${odd.price}; a testnet takes prices from 1e-9 to 1e9`);
    const name = [...namesOf(column), ...FIRST_PRICES.map(([each]) => each)].find((each) => !taken.has(each)) as string;
    taken.add(name);
    return { symbol: `${name}/USD`, decimals: decimalsOf(at(0)), at };
  });
}

/** "pol_binance" is POL, or POLBINANCE if that is taken. */
function namesOf(column: string): readonly string[] {
  const words = column.toUpperCase().match(/[A-Z0-9]+/g) ?? [];
  if (words[0] === undefined || /^(PRICE|CLOSE|OPEN|HIGH|LOW|LAST|MID|MARK|INDEX)$/.test(words[0])) return [];
  return [words[0].replace(/(?<=.)USDT?$/, ""), words.join("")].map((name) => name.slice(0, 12));
}

function usualGapMs(points: readonly PricePoint[]): number {
  const gaps = points.slice(1).map(({ atMs }, at) => atMs - (points[at] as PricePoint).atMs);
  return gaps.sort((a, b) => a - b)[gaps.length >> 2] ?? 1_000;
}
