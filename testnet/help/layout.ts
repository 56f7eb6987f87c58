/** Lays out the testnet's help, which puts commands before options. */

import { HELP_COLUMNS_MAX, type OptionTable, wrapText } from "../../command/options.ts";

export type Row = readonly [term: string, about: string];

/** A longer term stands on a line of its own. */
const TERM_COLUMNS_MAX = 24;

export const paragraph = (text: string): string => wrapText(text, HELP_COLUMNS_MAX);

/** A heading, and below it terms with their descriptions. */
export function section(heading: string, rows: readonly Row[]): string {
  const indent = 4 + Math.max(0, ...rows.map(([term]) => term.length).filter((length) => length <= TERM_COLUMNS_MAX));
  const newLine = `\n${" ".repeat(indent)}`;
  const lines = rows.map(([term, about]) => {
    const start = term.length > TERM_COLUMNS_MAX ? `  ${term}${newLine}` : `  ${term}`.padEnd(indent);
    return start + wrapText(about, HELP_COLUMNS_MAX - indent).replaceAll("\n", newLine);
  });
  return [heading, ...lines].join("\n");
}

/** The options with these names, in this order. Hidden ones are left out. */
export function optionsSection(table: OptionTable, names: readonly string[] = Object.keys(table)): string {
  const rows = names.flatMap((name): Row[] => {
    const { short, value, about } = table[name] ?? {};
    return about === undefined
      ? []
      : [[`${short === undefined ? "" : `-${short}, `}--${name}${value === undefined ? "" : ` <${value}>`}`, about]];
  });
  return section("Options:", rows);
}

/** Each line is what follows `sealstone testnet`. */
export const examplesSection = (lines: readonly string[]): string =>
  ["Examples:", ...lines.map((line) => `  sealstone testnet ${line}`)].join("\n");
