/** The order in which the manual is read. Every page under docs/ must have a place here. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT_ROOT } from "../../../command/paths.ts";

export interface Chapter {
  readonly title: string;
  /** Paths in the project. */
  readonly pages: readonly string[];
}

const inFolder = (folder: string, names: string): string[] => names.split(" ").map((name) => `docs/${folder}/${name}.md`);

export const CHAPTERS: readonly Chapter[] = [
  { title: "Start", pages: ["docs/index.md", "docs/quick-start.md", "docs/maturity.md", "docs/concepts/glossary.md"] },
  {
    title: "Run a testnet and break it",
    pages: [
      ...inFolder("build", "testnet dashboard"),
      ...inFolder("chaos", "your-application faults scenarios write-an-attack kernel reports debugging"),
      ...inFolder("chaos", "simulator clients attacks"),
    ],
  },
  {
    title: "Run validators",
    pages: [
      ...inFolder("operate", "network consortium closed-network install deploy node monitoring"),
      ...inFolder("operate", "validators signer standby slashing"),
      ...inFolder("operate", "state-sync pruning restore new-chain"),
      ...inFolder("operate", "fast-finality shared-checks builder"),
      ...inFolder("operate", "releases upgrades"),
    ],
  },
  {
    title: "How it works",
    pages: [
      ...inFolder("concepts", "finality encrypted-mempool builders ledger deposits consistency time trust"),
      ...inFolder("protocol", "consensus ledger sealing network storage"),
      ...inFolder("design", "decisions proof speed"),
    ],
  },
  {
    title: "Build on it",
    pages: [
      ...inFolder("build", "cluster-alone applications sql workloads embedded-node modules"),
      ...inFolder("build", "client transfers events verify http other-languages gateway"),
      ...inFolder("build", "bundles writing-builders"),
    ],
  },
  {
    title: "Trade",
    pages: [
      ...inFolder("build", "trading perpetuals trading-history trading-screen options lending"),
      ...inFolder("build", "guards rekey"),
      ...inFolder("build", "hyperliquid ccxt fix order-links"),
    ],
  },
  {
    title: "Run a venue",
    pages: [
      ...inFolder("venue", "launch venue-file operators genesis keys site many-pages"),
      ...inFolder("venue", "day-by-day back-office fees fee-funds"),
      ...inFolder("build", "surveillance"),
      ...inFolder("venue", "markets feeds price-sources perpetuals maker program-settings"),
      ...inFolder("venue", "margin losses wrong-index"),
      ...inFolder("concepts", "deadlines"),
      ...inFolder("chaos", "profit harm"),
      ...inFolder("venue", "custody custody-recovery"),
      ...inFolder("operate", "custody-version-2"),
      ...inFolder("venue", "custody-exit"),
      ...inFolder("chaos", "custody"),
    ],
  },
  {
    title: "Optional modules",
    pages: [
      ...inFolder("build", "programs writing-programs namespaces"),
      ...inFolder("venue", "settlement bridges"),
      ...inFolder("build", "reconcile outside-books"),
      ...inFolder("venue", "rent shards"),
      ...inFolder("build", "rollups blobs channels"),
      ...inFolder("build", "private-transfers hidden"),
    ],
  },
  {
    title: "Reference",
    pages: [
      ...inFolder("reference", "commands configuration genesis rpc sdk result-codes costs metrics runtimes strategies"),
      ...inFolder("reference", "resources deployments signer plans successor-chain"),
      ...inFolder("reference", "venue venue-changes index-tables transactions"),
      ...inFolder("reference", "markets-examples margin-examples venue-examples custody-examples"),
      ...inFolder("reference", "release-changes earlier-rules formats"),
    ],
  },
  {
    title: "Contribute",
    pages: [
      "CONTRIBUTING.md",
      "docs/ARCHITECTURE.md",
      ...inFolder("contributing", "modules faults rules conventions"),
      "SECURITY.md",
      "CHANGELOG.md",
    ],
  },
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
