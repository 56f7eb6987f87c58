/** Small pages for the tests of the manual's tooling. */

import { type Page, parsePage } from "../../../scripts/docs/blocks.ts";

export const block = (language: string, text: string, ...markers: readonly string[]): string =>
  `${markers.map((marker) => `<!-- ${marker} -->\n`).join("")}\`\`\`${language}\n${text}\n\`\`\`\n`;

export const pageOf = (...parts: readonly string[]): Page => parsePage("docs/a.md", parts.join("\n"));
