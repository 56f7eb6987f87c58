/** The order in which the two manuals are read. Every page of them must have a place here. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isInManual } from "../../../command/mirror.ts";
import { PROJECT_ROOT } from "../../../command/paths.ts";

export interface Chapter {
  readonly title: string;
  /** Paths in the project. */
  readonly pages: readonly string[];
}

const inFolder = (folder: string, names: string): string[] => names.split(" ").map((name) => `docs/${folder}/${name}.md`);
const ofExchange = (folder: string, names: string): string[] => inFolder(folder, names).map((path) => `exchange/${path}`);

export const CHAPTERS: readonly Chapter[] = [
  { title: "Start", pages: ["docs/index.md", "docs/quick-start.md", "docs/maturity.md", "docs/concepts/glossary.md"] },
  {
    title: "Start a testnet, and build on it",
    pages: [
      ...inFolder("build", "testnet dashboard"),
      ...inFolder("build", "choose applications sql replicate raw-bytes embedded-node"),
      ...inFolder("build", "client events verify other-languages"),
      ...inFolder("build", "bundles writing-builders"),
    ],
  },
  {
    title: "Run validators",
    pages: [
      ...inFolder("operate", "network consortium closed-network install deploy monitoring"),
      ...inFolder("operate", "validators signer standby"),
      ...inFolder("operate", "state-sync restore new-chain"),
      ...inFolder("operate", "fast-finality builder"),
      ...inFolder("operate", "releases upgrades"),
    ],
  },
  {
    title: "Chaos-test",
    pages: [
      ...inFolder("chaos", "your-application scenarios"),
      ...inFolder("build", "workloads"),
      ...inFolder("chaos", "reports debugging simulator write-an-attack attacks kernel"),
    ],
  },
  {
    title: "How it works",
    pages: [
      ...inFolder("concepts", "finality encrypted-mempool builders ledger deposits consistency time pruning slashing shared-checks trust"),
      ...inFolder("protocol", "consensus ledger sealing network storage"),
      ...inFolder("design", "decisions proof speed"),
    ],
  },
  {
    title: "Reference",
    pages: [
      ...inFolder("reference", "commands configuration genesis genesis-template runtimes"),
      ...inFolder("reference", "sdk client applications sql replicate modules transfers result-codes costs"),
      ...inFolder("reference", "http rpc transactions gateway"),
      ...inFolder("reference", "node network resources metrics deployments members consortium recovery signer plans successor-chain"),
      ...inFolder("reference", "testnet faults chaos-tests strategies chaos"),
      ...inFolder("reference", "fees rent namespaces"),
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
  {
    title: "Exchange: trade",
    pages: [
      "exchange/docs/index.md",
      ...ofExchange("concepts", "glossary"),
      ...ofExchange("build", "trading perpetuals trading-history trading-screen options lending"),
      ...ofExchange("build", "guards rekey"),
      ...ofExchange("build", "hyperliquid ccxt fix order-links other-languages builders"),
      ...ofExchange("chaos", "clients"),
    ],
  },
  {
    title: "Exchange: run a venue",
    pages: [
      ...ofExchange("venue", "launch venue-file operators keys site many-pages"),
      ...ofExchange("venue", "day-by-day back-office fee-funds"),
      ...ofExchange("build", "surveillance"),
      ...ofExchange("venue", "markets feeds price-sources perpetuals maker program-settings"),
      ...ofExchange("venue", "margin losses wrong-index"),
      ...ofExchange("concepts", "deadlines trust"),
      ...ofExchange("chaos", "profit harm"),
      ...ofExchange("venue", "custody custody-recovery custody-version-2 custody-exit"),
      ...ofExchange("chaos", "custody"),
    ],
  },
  {
    title: "Exchange: optional modules",
    pages: [
      ...ofExchange("build", "programs writing-programs"),
      ...ofExchange("venue", "settlement bridges"),
      ...ofExchange("build", "reconcile outside-books"),
      ...ofExchange("venue", "shards"),
      ...ofExchange("build", "rollups blobs channels"),
      ...ofExchange("build", "private-transfers hidden"),
    ],
  },
  {
    title: "Exchange: reference",
    pages: [
      ...ofExchange("reference", "venue venue-changes index-tables client releases"),
      ...ofExchange("reference", "markets-examples margin-examples venue-examples custody-examples"),
    ],
  },
];

/** Returns a message for each page of the manual that has no place, and for each place without a page. */
export function checkSidebar(pages: readonly string[], chapters = CHAPTERS): string[] {
  const listed = chapters.flatMap((chapter) => chapter.pages).filter(isInManual);
  return [
    ...pages.filter((path) => isInManual(path) && !listed.includes(path)).map((path) => `${path} is not in ${THIS_FILE}`),
    ...listed.filter((path) => !pages.includes(path)).map((path) => `${THIS_FILE} lists ${path}, which does not exist`),
  ];
}

const THIS_FILE = "scripts/docs/site/sidebar.ts";

/** A page's first heading. */
export const titleOf = (path: string): string =>
  (/^# (.*)/m.exec(readFileSync(join(PROJECT_ROOT, path), "utf8"))?.[1] ?? path).replaceAll("`", "");
