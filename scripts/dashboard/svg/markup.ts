/** Builds SVG elements as text. */

export type Attributes = Readonly<Record<string, string | number | undefined>>;

/** These have the same metrics, so the picture looks the same on every system. */
export const SANS_FONTS = "Arial, Helvetica, 'Liberation Sans', sans-serif";

export const rounded = (value: number): number => Math.round(10 * value) / 10;

export const escaped = (text: string): string => text.replace(/[&<>"]/g, (character) => `&#${character.charCodeAt(0)};`);

/** `content` is markup. Attributes that are undefined are left out. */
export function tag(name: string, attributes: Attributes, content = ""): string {
  const written = Object.entries(attributes).map(([key, value]) =>
    value === undefined ? "" : ` ${key}="${typeof value === "number" ? rounded(value) : escaped(value)}"`,
  );
  return `<${name}${written.join("")}${content === "" ? "/>" : `>${content}</${name}>`}`;
}

/** A computed CSS colour as SVG paint. `color-mix` computes to a notation that not every viewer reads. */
export function paintOf(colour: string): string {
  if (colour === "rgba(0, 0, 0, 0)") return "none";
  const channels = /^color\(srgb ([\d. ]+)\)$/.exec(colour)?.[1]?.split(" ");
  return channels === undefined ? colour : `rgb(${channels.map((channel) => Math.round(255 * Number(channel))).join()})`;
}
