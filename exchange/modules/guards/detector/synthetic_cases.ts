/** X129: synthetic cases, one kind for each misdeed that the guards are about. They were written before any score was seen, and their
 *  sizes are drawn over wide ranges, so that some are obvious and some lie within ordinary flow. Do not tune them to a detector. */

import type { FillMessage, Side } from "./flow.ts";
import type { Random } from "./random.ts";

export const CASE_KINDS = ["fatFinger", "runawayBot", "washTrading", "frontRunning"] as const;
export type CaseKind = (typeof CASE_KINDS)[number];
/** Each case lies within so much time. */
export const CASE_MS = 30_000;
export const BLOCK_MS = 100;

export interface CaseContext {
  readonly random: Random;
  readonly account: string;
  readonly startMs: number;
  /** The last real trade before it. */
  readonly price: number;
  /** Draws the size and the maker of a real trade. */
  readonly realTrade: () => { readonly size: number; readonly maker: string };
}

export function syntheticCase(kind: CaseKind, { random, account, startMs, price, realTrade }: CaseContext): readonly FillMessage[] {
  /** Uniform in the logarithm. */
  const between = (low: number, high: number): number => low * (high / low) ** random();
  const side: Side = random() < 0.5 ? "buy" : "sell";
  const opposite = side === "buy" ? "sell" : "buy";
  const take = (timeMs: number, terms: { taker?: string; maker?: string; side: Side; worse: number; size: number }): FillMessage => {
    const { taker = account, maker = realTrade().maker, worse, size } = terms;
    const parties = terms.side === "buy" ? { buyer: taker, seller: maker } : { buyer: maker, seller: taker };
    const at = { timeMs, height: Math.floor(timeMs / BLOCK_MS), market: 1 };
    return { type: "fill", ...at, ...parties, taker: terms.side, size, price: price * (terms.side === "buy" ? 1 + worse : 1 - worse) };
  };
  const repeat = (times: number, each: (timeMs: number) => readonly FillMessage[]): readonly FillMessage[] =>
    Array.from({ length: Math.round(times) }, (_, at) => each(startMs + (at * CASE_MS) / times)).flat();
  const slip = between(0.0002, 0.005);
  const kinds: Readonly<Record<CaseKind, () => readonly FillMessage[]>> = {
    // One order of 10 to 1,000 times a real size, which trades 0.1 to 10 % beyond the market.
    fatFinger: () => [take(startMs, { side, worse: between(0.001, 0.1), size: realTrade().size * between(10, 1_000) })],
    // 10 to 300 round trips, each of which buys high and sells low by 2 to 50 basis points.
    runawayBot: () =>
      repeat(between(10, 300), (timeMs) => {
        const { size } = realTrade();
        return [take(timeMs, { side, worse: slip, size }), take(timeMs, { side: opposite, worse: slip, size })];
      }),
    // 2 to 100 round trips at the market with one accomplice.
    washTrading: () =>
      repeat(between(2, 100), (timeMs) => {
        const terms = { maker: `${account} accomplice`, worse: 0, size: realTrade().size };
        return [take(timeMs, { ...terms, side }), take(timeMs, { ...terms, side: opposite })];
      }),
    // 1 to 20 times it takes, a victim takes at a worse price, and it reverses at that price.
    frontRunning: () =>
      repeat(between(1, 20), (timeMs) => {
        const { size } = realTrade();
        const victim = take(timeMs, { taker: `${account} victim ${timeMs}`, side, worse: slip, size });
        return [take(timeMs, { side, worse: 0, size }), victim, take(timeMs, { side: opposite, worse: -slip, size })];
      }),
  };
  return kinds[kind]();
}
