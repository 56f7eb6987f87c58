/** MK62: the levels of maturity in the manual's pages and in its table of parts. A module's level is in its declaration, and that of any
 *  other part stands here. */

import { posix } from "node:path";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { MATURITY_LEVELS, type Maturity } from "../../types/modules/maturity.ts";

/** The page is a path in the project. */
type ModulePart = readonly [title: string, page: string];
type OtherPart = readonly [...ModulePart, level: Maturity];

const MODULE_PARTS: Readonly<Record<string, ModulePart>> = {
  markets: ["spot markets", "exchange/docs/build/trading.md"],
  members: ["validator changes", "docs/operate/validators.md"],
  fastFinality: ["fast finality", "docs/operate/fast-finality.md"],
  builders: ["builders", "docs/concepts/builders.md"],
  revision: ["revisions", "docs/operate/upgrades.md"],
  symbols: ["symbols", "exchange/docs/venue/markets.md"],
  venue: ["venue keys", "exchange/docs/venue/keys.md"],
  oracles: ["price feeds", "exchange/docs/venue/feeds.md"],
  margin: ["perpetuals", "exchange/docs/build/perpetuals.md"],
  options: ["options", "exchange/docs/build/options.md"],
  lending: ["lending", "exchange/docs/build/lending.md"],
  rekey: ["key changes", "exchange/docs/build/rekey.md"],
  consortium: ["consortia", "docs/operate/consortium.md"],
  guards: ["guards", "exchange/docs/build/guards.md"],
  fees: ["congestion fees", "docs/reference/fees.md"],
  rent: ["rent", "docs/reference/rent.md"],
  settlement: ["settlement", "exchange/docs/venue/settlement.md"],
  statements: ["reconciliation", "exchange/docs/build/reconcile.md"],
  bridges: ["bridges", "exchange/docs/venue/bridges.md"],
  custody: ["custody", "exchange/docs/venue/custody.md"],
  namespaces: ["namespaces", "docs/reference/namespaces.md"],
  programs: ["programs", "exchange/docs/build/programs.md"],
  rollups: ["optimistic rollups", "exchange/docs/build/rollups.md"],
  blobs: ["blobs", "exchange/docs/build/blobs.md"],
  shards: ["shards", "exchange/docs/venue/shards.md"],
  channels: ["state channels", "exchange/docs/build/channels.md"],
  validity: ["private transfers", "exchange/docs/build/private-transfers.md"],
  hidden: ["hidden pools", "exchange/docs/build/hidden.md"],
};

/** The modules that a page is about, by its name in any section: `perpetuals` gives margin, and `custody-recovery` gives custody. */
export function modulesOfPage(name: string): string[] {
  const parts = Object.entries(MODULE_PARTS);
  return parts.filter(([module, [, page]]) => name.startsWith(module) || name === posix.basename(page, ".md")).map(([module]) => module);
}

const OTHER_PARTS: readonly OtherPart[] = [
  ["consensus with standard finality", "docs/concepts/finality.md", "stable"],
  ["the ledger", "docs/concepts/ledger.md", "stable"],
  ["the testnet", "docs/build/testnet.md", "stable"],
  ["chaos scenarios", "docs/chaos/scenarios.md", "stable"],
  ["the simulator", "docs/chaos/simulator.md", "stable"],
  ["the encrypted mempool", "docs/concepts/encrypted-mempool.md", "beta"],
  ["shared signature checks", "docs/concepts/shared-checks.md", "beta"],
  ["state sync", "docs/operate/state-sync.md", "beta"],
  ["pruning", "docs/concepts/pruning.md", "beta"],
  ["the remote signer", "docs/operate/signer.md", "beta"],
  ["the standby", "docs/operate/standby.md", "beta"],
  ["closed networks", "docs/operate/closed-network.md", "beta"],
  ["the SDK", "docs/build/client.md", "stable"],
  ["applications", "docs/build/applications.md", "beta"],
  ["SQL in applications", "docs/reference/sql.md", "beta"],
  ["a node inside your program", "docs/build/embedded-node.md", "beta"],
  ["your own state machine", "docs/build/replicate.md", "beta"],
  ["raw bytes", "docs/build/raw-bytes.md", "beta"],
  ["the dashboard", "docs/build/dashboard.md", "beta"],
  ["the customers' site", "exchange/docs/venue/site.md", "beta"],
  ["the gateway", "docs/reference/gateway.md", "experimental"],
  ["CCXT", "exchange/docs/build/ccxt.md", "beta"],
  ["FIX", "exchange/docs/build/fix.md", "beta"],
  ["Hyperliquid's API", "exchange/docs/build/hyperliquid.md", "beta"],
  ["order links", "exchange/docs/build/order-links.md", "stable"],
  ["the venue file and its commands", "exchange/docs/venue/venue-file.md", "beta"],
  ["the back office", "exchange/docs/venue/back-office.md", "beta"],
  ["the detector", "exchange/docs/build/surveillance.md", "beta"],
];

const WARNING = "Do not put money behind it.";

const TABLE_PAGE = "docs/maturity.md";
const LINE_START = "[Maturity](";

interface Part {
  readonly title: string;
  readonly path: string;
  readonly level: Maturity;
  readonly module?: string;
}

type Declared = Pick<ModuleApi, "name" | "version" | "maturity">;

/** `modules` has every version, the latest last. `pages` has the text of README.md and of each page, by its path. Returns a message for
 *  each module without a level or page, and for each line that is missing or stale. */
export function checkMaturity(modules: readonly Declared[], pages: ReadonlyMap<string, string>): string[] {
  const expected = maturityLinesOf(modules);
  const undeclared = modules.flatMap(({ name, version, maturity }) => [
    ...(maturity === undefined ? [`version ${version} of ${name} has no level: give its declaration a maturity`] : []),
    ...(Object.hasOwn(MODULE_PARTS, name) ? [] : [`${name} has no page: name one in scripts/docs/maturity.ts`]),
  ]);
  const stale = [...new Set([...expected.keys(), ...pages.keys()])].flatMap((path) => {
    const isOfMaturity = (line: string): boolean =>
      path === TABLE_PAGE ? MATURITY_LEVELS.some((level) => line.startsWith(`| **${level}** |`)) : line.startsWith(LINE_START);
    const [found, lines] = [(pages.get(path) ?? "").split(/\r?\n/).filter(isOfMaturity).join("\n"), expected.get(path)?.join("\n") ?? ""];
    return found === lines ? [] : [`${path} must say ${lines === "" ? "nothing on maturity" : `this on maturity:\n${lines}`}`];
  });
  return [...undeclared, ...stale];
}

/** By path: the table's row for each level, and the line below each page's title. */
function maturityLinesOf(modules: readonly Declared[]): ReadonlyMap<string, readonly string[]> {
  const parts: readonly Part[] = [
    ...OTHER_PARTS.map(([title, path, level]) => ({ title, path, level })),
    ...Object.entries(MODULE_PARTS).flatMap(([module, [title, path]]) => {
      const level = modules.findLast(({ name }) => name === module)?.maturity;
      return level === undefined ? [] : [{ title, path, level, module }];
    }),
  ];
  const rows = MATURITY_LEVELS.map((level) => {
    const links = parts.filter((part) => part.level === level).map(linkOf);
    return `| **${level}** | ${links.join(", ")} |`;
  });
  const lines = [...Map.groupBy(parts, ({ path }) => path)].map(([path, ofPage]) => [path, ofPage.map(lineOf)] as const);
  return new Map([[TABLE_PAGE, rows], ...lines]);
}

function linkOf({ title, path }: Part): string {
  return `[${title}](${posix.relative("docs", path)})`;
}

function lineOf({ path, level, module }: Part): string {
  const warning = level === "experimental" ? ` ${WARNING}` : "";
  const link = `${LINE_START}${posix.relative(posix.dirname(path), TABLE_PAGE)})`;
  return `${link}: **${level}**${module === undefined ? "" : ` (\`${module}\`)`}.${warning}`;
}
