/** A source that replays columns of a price file, from the moment it starts. */

import { pause } from "../../../../../command/pause.ts";
import { type PricePoint, pointAt } from "../../../../../node/config/price_table.ts";
import type { Source } from "./source.ts";

export interface CsvOptions {
  /** By the symbol of the feed. */
  readonly series: ReadonlyMap<string, readonly PricePoint[]>;
  /** Seconds of the file for each second of the clock. */
  readonly speed: number;
  /** Begins again a second after the last row. */
  readonly repeats: boolean;
}

const TICK_MS = 100;

export function csvSource({ series, speed, repeats }: CsvOptions): Source {
  const lastMs = Math.max(...[...series.values()].map((points) => points.at(-1)?.atMs ?? 0));
  const roundMs = lastMs / speed + 1_000;
  return async ({ signal, onPrice, onFailure }) => {
    const startMs = performance.now();
    const givenMs = new Map<string, number>();
    while (!signal.aborted) {
      const nowMs = performance.now();
      const fromMs = startMs + (repeats ? Math.floor((nowMs - startMs) / roundMs) * roundMs : 0);
      const fileMs = (nowMs - fromMs) * speed;
      for (const [symbol, points] of series) {
        const point = pointAt(points, fileMs);
        // A price is as old as its row, so a gap in the file is a silence of the source.
        const atMs = fromMs + (point?.atMs ?? 0) / speed;
        if (point === undefined || givenMs.get(symbol) === atMs) continue;
        givenMs.set(symbol, atMs);
        onPrice({ symbol, price: point.price, atMs });
      }
      if (!repeats && fileMs >= lastMs) return onFailure({ reason: "has reached the end of its file" });
      await pause(TICK_MS, signal);
    }
  };
}
