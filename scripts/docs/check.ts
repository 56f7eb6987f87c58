/** The part of the manual's checks that is quick: it starts no testnet and installs nothing. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { MODULES } from "../../modules/index.ts";
import { PROJECT_ROOT } from "../../node/command/runtimes.ts";
import { checkTestsOf, manualPages, readPage } from "./blocks.ts";
import { checkCommandLines } from "./command_lines.ts";
import { collectHelpTexts } from "./help_texts.ts";
import { checkMaturity } from "./maturity.ts";
import { generateReference } from "./reference/index.ts";
import { findStale } from "./reference/stored.ts";
import { checkSidebar } from "./site/sidebar.ts";

/** Returns a message for each stale reference page, uncovered block, unknown flag, page that the sidebar lacks, and stale level. */
export async function checkManual(): Promise<string[]> {
  const helpTexts = await collectHelpTexts();
  const paths = manualPages();
  return [
    ...findStale(await generateReference(helpTexts)).map((path) => `${path} is stale: run npm run docs -- generate`),
    ...paths.map(readPage).flatMap((page) => [...page.errors, ...checkTestsOf(page), ...checkCommandLines(page, helpTexts)]),
    ...checkSidebar(paths),
    ...checkMaturity(
      MODULES.map(({ api }) => api),
      new Map(paths.map((path) => [path, readFileSync(join(PROJECT_ROOT, path), "utf8")])),
    ),
  ];
}
