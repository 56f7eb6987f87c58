/** The SVG shapes of the chart, as text. Colours are classes of page.css, so that they follow the reader's light or dark scheme. */

import { escapeMarkup } from "../escape.ts";

export const PICTURE_WIDTH = 1_200;
/** The left edge of the plot, which leaves space for labels. */
export const PLOT_LEFT = 118;
export const PLOT_RIGHT = PICTURE_WIDTH - 12;

export interface Box {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** `title` is the tooltip. */
export function box({ x, y, width, height }: Box, className: string, title?: string): string {
  const place = `x="${short(x)}" y="${short(y)}" width="${short(Math.max(width, 0))}" height="${short(height)}" class="${className}"`;
  return title === undefined ? `<rect ${place}/>` : `<rect ${place}><title>${escapeMarkup(title)}</title></rect>`;
}

export function words(text: string, { x, y }: Pick<Box, "x" | "y">, className = "words"): string {
  return `<text x="${short(x)}" y="${short(y)}" class="${className}">${escapeMarkup(text)}</text>`;
}

/** A line through all points, in order. */
export function path(points: readonly Pick<Box, "x" | "y">[], className: string): string {
  if (points.length === 0) return "";
  return `<path d="M${points.map(({ x, y }) => `${short(x)} ${short(y)}`).join("L")}" class="${className}"/>`;
}

export type TimeScale = (atMs: number) => number;

/** Maps time to an x coordinate. */
export function timeScale(endMs: number): TimeScale {
  const width = PLOT_RIGHT - PLOT_LEFT;
  return (atMs) => PLOT_LEFT + (width * Math.min(Math.max(atMs, 0), endMs)) / Math.max(endMs, 1);
}

/** A round step size that gives at most `count` steps up to `end`. */
export function roundStep(end: number, count: number): number {
  for (let power = 1; ; power *= 10) for (const factor of [1, 2, 5]) if (power * factor * count >= end) return power * factor;
}

/** A generous estimate of the width of small text. */
export const widthOf = (text: string): number => text.length * 6.9;

const short = (value: number): string => String(Math.round(value * 10) / 10);
