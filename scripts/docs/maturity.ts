/** MK62: the levels of maturity in the manual's pages and in its table of parts. A module's level is in its declaration, and that of any
 *  other part stands here. */

import { posix } from "node:path";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { MATURITY_LEVELS, type Maturity } from "../../types/modules/maturity.ts";

/** The page is a path below docs/, without its ending. */
type ModulePart = readonly [title: string, page: string];
type OtherPart = readonly [...ModulePart, level: Maturity];

const MODULE_PARTS: Readonly<Record<string, ModulePart>> = {
  markets: ["spot markets", "build/trading"],
  members: ["validator changes", "operate/validators"],
  fastFinality: ["fast finality", "operate/fast-finality"],
  builders: ["builders", "concepts/builders"],
  revision: ["revisions", "operate/upgrades"],
  symbols: ["symbols", "venue/markets"],
  venue: ["venue keys", "venue/keys"],
  oracles: ["price feeds", "venue/feeds"],
  margin: ["perpetuals", "build/perpetuals"],
  options: ["options", "build/options"],
  lending: ["lending", "build/lending"],
  rekey: ["key changes", "build/rekey"],
  consortium: ["consortia", "operate/consortium"],
  guards: ["guards", "build/guards"],
  fees: ["congestion fees", "venue/fees"],
  rent: ["rent", "venue/rent"],
  settlement: ["settlement", "venue/settlement"],
  statements: ["reconciliation", "build/reconcile"],
  bridges: ["bridges", "venue/bridges"],
  custody: ["custody", "venue/custody"],
  namespaces: ["namespaces", "build/namespaces"],
  programs: ["programs", "build/programs"],
  rollups: ["optimistic rollups", "build/rollups"],
  blobs: ["blobs", "build/blobs"],
  shards: ["shards", "venue/shards"],
  channels: ["state channels", "build/channels"],
  validity: ["private transfers", "build/private-transfers"],
  hidden: ["hidden pools", "build/hidden"],
};

/** The modules that a page is about, by its name in any section: `perpetuals` gives margin, and `custody-recovery` gives custody. */
export function modulesOfPage(name: string): string[] {
  const parts = Object.entries(MODULE_PARTS);
  return parts.filter(([module, [, page]]) => name.startsWith(module) || name === posix.basename(page)).map(([module]) => module);
}

const OTHER_PARTS: readonly OtherPart[] = [
  ["consensus with standard finality", "concepts/finality", "stable"],
  ["the ledger", "concepts/ledger", "stable"],
  ["the testnet", "build/testnet", "stable"],
  ["chaos scenarios", "chaos/scenarios", "stable"],
  ["the simulator", "chaos/simulator", "stable"],
  ["the encrypted mempool", "concepts/encrypted-mempool", "beta"],
  ["shared signature checks", "operate/shared-checks", "beta"],
  ["state sync", "operate/state-sync", "beta"],
  ["pruning", "operate/pruning", "beta"],
  ["the remote signer", "operate/signer", "beta"],
  ["the standby", "operate/standby", "beta"],
  ["closed networks", "operate/closed-network", "beta"],
  ["the SDK", "build/client", "stable"],
  ["applications", "build/applications", "beta"],
  ["a node inside your program", "build/embedded-node", "beta"],
  ["your own state machine", "build/cluster-alone", "beta"],
  ["the dashboard", "build/dashboard", "beta"],
  ["the customers' site", "venue/site", "beta"],
  ["the gateway", "build/gateway", "experimental"],
  ["CCXT", "build/ccxt", "beta"],
  ["FIX", "build/fix", "beta"],
  ["Hyperliquid's API", "build/hyperliquid", "beta"],
  ["order links", "build/order-links", "stable"],
  ["the venue file and its commands", "venue/venue-file", "beta"],
  ["the back office", "venue/back-office", "beta"],
  ["the detector", "build/surveillance", "beta"],
];

const WARNING = "Do not put money behind it.";

const TABLE_PAGE = "docs/maturity.md";
const LINE_START = "[Maturity](../maturity.md): ";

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
  const pathOf = (page: string): string => posix.join("docs", `${page}.md`);
  const parts: readonly Part[] = [
    ...OTHER_PARTS.map(([title, page, level]) => ({ title, path: pathOf(page), level })),
    ...Object.entries(MODULE_PARTS).flatMap(([module, [title, page]]) => {
      const level = modules.findLast(({ name }) => name === module)?.maturity;
      return level === undefined ? [] : [{ title, path: pathOf(page), level, module }];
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

function lineOf({ level, module }: Part): string {
  const warning = level === "experimental" ? ` ${WARNING}` : "";
  return `${LINE_START}**${level}**${module === undefined ? "" : ` (\`${module}\`)`}.${warning}`;
}
