/** Turns a venue's colour into one for each scheme. It is the colour of links and of buttons' backgrounds, so it must contrast with the
 *  page as text does (WCAG 2, level AA). */

import type { VenueJson } from "../../client/venue_site.ts";

/** `paper` is the background of the scheme that contrasts least, and `towards` the value of each channel that contrasts most. */
const SCHEMES = {
  light: { usual: "#0b7a75", paper: "#f5f5f1", towards: 0 },
  dark: { usual: "#3ec7bd", paper: "#161c25", towards: 255 },
} as const;
const CONTRAST_MIN = 4.5;
const STEPS = 50;

/** The colours are "#rrggbb". */
export function coloursOf(given: Partial<Record<"colour" | "darkColour", string | undefined>>): VenueJson["colours"] {
  return { light: readable(given.colour, SCHEMES.light), dark: readable(given.darkColour ?? given.colour, SCHEMES.dark) };
}

function readable(given: string | undefined, { usual, paper, towards }: (typeof SCHEMES)[keyof typeof SCHEMES]): string {
  const mixtures = Array.from({ length: STEPS + 1 }, (_, step) =>
    channelsOf(given ?? usual).map((channel) => Math.round(channel + ((towards - channel) * step) / STEPS)),
  );
  const found = mixtures.find((each) => contrastOf(luminanceOf(each), luminanceOf(channelsOf(paper))) >= CONTRAST_MIN) ?? [];
  return `#${found.map((channel) => channel.toString(16).padStart(2, "0")).join("")}`;
}

const channelsOf = (colour: string): number[] => [1, 3, 5].map((at) => Number.parseInt(colour.slice(at, at + 2), 16));

function luminanceOf(channels: readonly number[]): number {
  const [red = 0, green = 0, blue = 0] = channels.map((each) => (each <= 10 ? each / 255 / 12.92 : ((each / 255 + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

const contrastOf = (...pair: readonly [number, number]): number => (Math.max(...pair) + 0.05) / (Math.min(...pair) + 0.05);
