/** The faults of a testnet as shaded bands with their names, behind what a chart shows. */

import type uPlot from "uplot";
import type { Band } from "../feed/testnet.ts";
import { colour } from "../look/scheme.ts";

/** Which time a chart shows, and where. */
export interface TimeAxis {
  readonly fromMs: number;
  readonly toMs: number;
  /** On the chart's scale x. */
  readonly xOf: (timeMs: number) => number;
}

export function paintBands(plot: uPlot, bands: readonly Band[], { fromMs, toMs, xOf }: TimeAxis): void {
  const { ctx, bbox } = plot;
  const placeOf = (timeMs: number): number => plot.valToPos(xOf(Math.min(toMs, Math.max(fromMs, timeMs))), "x", true);
  const seen = bands.filter((band) => (band.toMs ?? toMs) > fromMs && band.fromMs < toMs);
  /** How far each line of names is written: a name that would cover another is left out. */
  const written = [0, 0, 0];
  ctx.save();
  ctx.font = `${11 * devicePixelRatio}px system-ui, sans-serif`;
  for (const [index, band] of seen.entries()) {
    const [left, right] = [placeOf(band.fromMs), placeOf(band.toMs ?? toMs)];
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
