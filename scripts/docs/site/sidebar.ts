/** The order in which the manual is read. Every page under docs/ must have a place here. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT_ROOT } from "../../../node/command/paths.ts";

export interface Chapter {
  readonly title: string;
  /** Paths in the project. */
  readonly pages: readonly string[];
}

const inFolder = (folder: string, names: string): string[] => names.split(" ").map((name) => `docs/${folder}/${name}.md`);

export const CHAPTERS: readonly Chapter[] = [
  { title: "Start", pages: ["docs/index.md", "docs/quick-start.md"] },
  { title: "Concepts", pages: inFolder("concepts", "finality ledger deposits encrypted-mempool builders trust glossary") },
  {
    title: "Build",
    pages: inFolder(
      "build",
      "testnet client transfers events verify trading perpetuals options lending guards surveillance ccxt fix reconcile outside-books bundles namespaces blobs programs writing-programs private-transfers hidden channels rollups gateway modules applications http order-links dashboard",
    ),
  },
  {
    title: "Run a venue",
    pages: inFolder("venue", "launch venue-file markets feeds price-sources perpetuals settlement bridges shards fees genesis rent keys"),
  },
  { title: "Chaos testing", pages: inFolder("chaos", "faults scenarios reports simulator attacks profit") },
  {
    title: "Operate",
    pages: inFolder(
      "operate",
      "network install deploy node monitoring validators slashing state-sync pruning shared-checks restore builder upgrades fast-finality releases new-chain",
    ),
  },
  { title: "Reference", pages: inFolder("reference", "commands configuration venue genesis rpc result-codes costs metrics sdk") },
  { title: "Protocol", pages: inFolder("protocol", "consensus ledger sealing network storage") },
  { title: "Design", pages: ["docs/ARCHITECTURE.md", "docs/design/decisions.md", "docs/design/speed.md"] },
  { title: "Project", pages: ["CONTRIBUTING.md", "CHANGELOG.md"] },
];

/** Returns a message for each page of the manual that has no place, and for each place without a page. */
export function checkSidebar(pages: readonly string[], chapters = CHAPTERS): string[] {
  const listed = chapters.flatMap((chapter) => chapter.pages).filter((path) => path.startsWith("docs/"));
  return [
    ...pages.filter((path) => path.startsWith("docs/") && !listed.includes(path)).map((path) => `${path} is not in ${THIS_FILE}`),
    ...listed.filter((path) => !pages.includes(path)).map((path) => `${THIS_FILE} lists ${path}, which does not exist`),
  ];
}

const THIS_FILE = "scripts/docs/site/sidebar.ts";

/** A page's first heading. */
export const titleOf = (path: string): string =>
  (/^# (.*)/m.exec(readFileSync(join(PROJECT_ROOT, path), "utf8"))?.[1] ?? path).replaceAll("`", "");
