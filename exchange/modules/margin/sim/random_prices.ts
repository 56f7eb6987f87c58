/** Random indices and block times for the comparison: calm stretches, slides, jumps, silent feeds, absurd prices and gaps. */

import type { Stream } from "../../../../chaos/trace/streams.ts";
import type { FeedPrice } from "../../oracles/wire/feeds.ts";
import type { Store } from "./model/store.ts";

/** Where each feed begins, and to which it is drawn back. */
export const FIRST_PRICES = [10_000, 2_500, 40_000, 700];

interface Path {
  readonly feed: number;
  readonly home: number;
  price: number;
  /** What the feed does for `left` more blocks. */
  phase: { readonly drift: number; readonly factor: number; readonly isSilent: boolean };
  left: number;
  turns: number;
}

const CALM = { drift: 0, factor: 1, isSilent: false };

export class RandomPrices {
  readonly #stream: Stream;
  readonly #paths: readonly Path[];

  constructor(stream: Stream) {
    this.#stream = stream;
    this.#paths = FIRST_PRICES.map((home, index) => ({ feed: index + 1, home, price: home, phase: CALM, left: 12, turns: 0 }));
  }

  /** The prices that the next block reports. */
  next(): readonly FeedPrice[] {
    return this.#paths.flatMap((path) => {
      if (--path.left <= 0) this.#turn(path);
      const { drift, factor, isSilent } = path.phase;
      path.price *= 1 + drift + (this.#stream.real() - 0.5) * 0.004;
      return isSilent ? [] : [{ feed: path.feed, price: Math.ceil(path.price * factor) }];
    });
  }

  /** X281: a far jump that has waited for a while turns out to be wrong, or its contracts would not trade for most of a run. */
  endFarJumps(rows: readonly Readonly<Record<"feed" | "reference" | "waitedSeconds", number>>[]): void {
    for (const { feed, reference, waitedSeconds } of rows) {
      const path = this.#paths[feed - 1];
      if (path !== undefined && waitedSeconds > 4) path.price = reference;
    }
  }

  #turn(path: Path): void {
    const stream = this.#stream;
    const direction = stream.chance(path.price > path.home ? 0.7 : 0.3) ? -1 : 1;
    const draw = stream.real();
    [path.phase, path.left] = [CALM, stream.between(3, 12)];
    if (draw < 0.45) path.phase = { ...CALM, drift: direction * stream.real() * 0.02 };
    else if (draw < 0.7) path.price *= 1 + direction * stream.real() * 0.05;
    else if (draw < 0.8) path.price *= 1 + direction * stream.real() * 0.3;
    else if (draw < 0.83) path.phase = { ...CALM, isSilent: true };
    // X90: two feeds pass the bound on open interest where amounts are large, and the third that on marks.
    if ([8, 24].includes(++path.turns) && path.feed <= 3) {
      path.phase = { ...CALM, factor: ((path.feed <= 2 ? 1e3 : 1e7) * path.home) / path.price };
      path.left = 6;
    }
  }

  /** The time between two blocks. It passes faster while a contract waits for a minute to end. */
  gapMs({ contracts }: Store): number {
    const stream = this.#stream;
    if (stream.chance(0.012)) return stream.pick([29_000, 30_000, 3_600_000, 9 * 3_600_000]);
    const waiting = contracts.filter(({ graceUntilMs, breakerUntilMs }) => graceUntilMs + breakerUntilMs > 0);
    if (stream.chance(waiting.length / (contracts.length + 1))) return stream.between(4, 9) * 1_000;
    return stream.pick([stream.between(1, 400), 1_000, 1_000, stream.between(400, 3_000)]);
  }
}
