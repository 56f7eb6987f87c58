/** Draws the faults of a testnet as shaded, labelled bands behind a chart. */

import type { Band } from "../feed/testnet.ts";
import { colour } from "../look/scheme.ts";

/** A chart's canvas and its plot area, in device pixels. */
export interface PlotArea {
  readonly ctx: CanvasRenderingContext2D;
  readonly bbox: { readonly left: number; readonly top: number; readonly width: number; readonly height: number };
}

/** The time range of a chart and its position on the canvas. */
export interface TimeAxis {
  readonly fromMs: number;
  readonly toMs: number;
  /** Maps a time to device pixels. */
  readonly xOf: (timeMs: number) => number;
}

export function paintBands({ ctx, bbox }: PlotArea, bands: readonly Band[], { fromMs, toMs, xOf }: TimeAxis): void {
  const pixelOf = (timeMs: number): number => xOf(Math.min(toMs, Math.max(fromMs, timeMs)));
  const seen = bands.filter((band) => (band.toMs ?? toMs) > fromMs && band.fromMs < toMs);
  /** The right end of each row of labels. A label that would overlap another is left out. */
  const written = [0, 0, 0];
  ctx.save();
  ctx.font = `${11 * devicePixelRatio}px system-ui, sans-serif`;
  for (const [index, band] of seen.entries()) {
    const [left, right] = [pixelOf(band.fromMs), pixelOf(band.toMs ?? toMs)];
    ctx.fillStyle = colour("fault-area");
    ctx.fillRect(left, bbox.top, Math.max(2, right - left), bbox.height);
    ctx.fillStyle = colour("fault");
    const line = (index % 3) * 14 + 12;
    const above = (line - 12) * devicePixelRatio;
    ctx.fillRect(left, bbox.top + above, devicePixelRatio, bbox.height - above);
    const gap = 6 * devicePixelRatio;
    const { width } = ctx.measureText(band.label);
    const start = left + gap + width < bbox.left + bbox.width ? left + gap : left - gap - width;
    if (start < (written[index % 3] ?? 0)) continue;
    written[index % 3] = start + width + gap;
    ctx.textAlign = "left";
    ctx.textBaseline = "alphabetic";
    ctx.fillText(band.label, start, bbox.top + line * devicePixelRatio);
  }
  ctx.restore();
}
