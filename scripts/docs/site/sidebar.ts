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
  { title: "Start", pages: ["docs/index.md", "docs/quick-start.md", "docs/maturity.md"] },
  {
    title: "Run a cluster and break it",
    pages: [
      ...inFolder("build", "testnet dashboard"),
      ...inFolder("concepts", "finality"),
      ...inFolder("chaos", "faults scenarios kernel reports debugging simulator clients attacks profit harm custody"),
    ],
  },
  {
    title: "Build an application",
    pages: [
      ...inFolder("build", "cluster-alone applications modules"),
      ...inFolder("concepts", "ledger deposits encrypted-mempool trust deadlines consistency"),
      ...inFolder("build", "client transfers events verify http other-languages gateway programs writing-programs namespaces"),
    ],
  },
  {
    title: "Run a venue",
    pages: [
      ...inFolder(
        "venue",
        "launch day-by-day venue-file operators genesis custody custody-recovery custody-exit site many-pages keys markets feeds price-sources perpetuals margin losses maker program-settings fee-funds wrong-index",
      ),
      ...inFolder("build", "surveillance"),
      ...inFolder("venue", "fees rent settlement bridges"),
      ...inFolder("venue", "back-office"),
      ...inFolder("build", "reconcile outside-books"),
    ],
  },
  {
    title: "Operate a venue's validators",
    pages: [
      ...inFolder(
        "operate",
        "network closed-network install deploy node monitoring validators slashing signer standby state-sync pruning restore new-chain fast-finality shared-checks",
      ),
      ...inFolder("concepts", "builders"),
      ...inFolder("operate", "builder upgrades releases custody-version-2"),
    ],
  },
  {
    title: "Trade",
    pages: [
      ...inFolder(
        "build",
        "trading perpetuals trading-screen trading-history options lending guards rekey hyperliquid ccxt fix order-links bundles writing-builders",
      ),
    ],
  },
  {
    title: "Scaling and privacy",
    pages: [...inFolder("venue", "shards"), ...inFolder("build", "rollups blobs channels private-transfers hidden")],
  },
  {
    title: "Reference",
    pages: [
      ...inFolder("concepts", "glossary"),
      ...inFolder("reference", "commands configuration venue venue-changes genesis rpc result-codes costs metrics index-tables sdk"),
    ],
  },
  { title: "Protocol", pages: inFolder("protocol", "consensus ledger sealing network storage") },
  { title: "Design", pages: ["docs/ARCHITECTURE.md", "docs/design/decisions.md", "docs/design/proof.md", "docs/design/speed.md"] },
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
