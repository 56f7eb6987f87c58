/** The part of the manual's checks that is quick: it starts no testnet and installs nothing. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT_ROOT } from "../../command/runtimes.ts";
import { MODULES } from "../../modules/index.ts";
import { checkTestsOf, manualPages, readPage } from "./blocks.ts";
import { checkBackgroundJobs, checkCommandLines, checkEarlierReleases } from "./command_lines.ts";
import { checkHelpTexts, collectHelpTexts } from "./help_texts.ts";
import { checkIndexes } from "./indexes.ts";
import { checkMaturity } from "./maturity.ts";
import { generateReference } from "./reference/index.ts";
import { findStale } from "./reference/stored.ts";
import { checkSidebar } from "./site/sidebar.ts";

/** Returns a message for each stale reference page, oversized help, uncovered block, unknown flag, named release,
 *  job that `kill` would miss, page that the sidebar or its index lacks, and stale level. */
export async function checkManual(): Promise<string[]> {
  const helpTexts = await collectHelpTexts();
  const paths = manualPages();
  const texts = new Map(paths.map((path) => [path, readFileSync(join(PROJECT_ROOT, path), "utf8")]));
  return [
    ...findStale(await generateReference(helpTexts)).map((path) => `${path} is stale: run npm run docs -- generate`),
    ...paths.map(readPage).flatMap((page) => [...page.errors, ...checkTestsOf(page), ...checkCommandLines(page, helpTexts)]),
    ...checkTestsOf(readPage("SECURITY.md")),
    ...checkHelpTexts(helpTexts),
    ...[...texts].flatMap(([path, text]) => checkEarlierReleases({ path, text })),
    ...[...texts].flatMap(([path, text]) => checkBackgroundJobs({ path, text })),
    ...checkSidebar(paths),
    ...checkIndexes(texts),
    ...checkMaturity(
      MODULES.map(({ api }) => api),
      texts,
    ),
  ];
}
