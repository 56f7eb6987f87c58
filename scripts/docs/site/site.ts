/** Serves and builds the manual with VitePress. That is an optional peer dependency, which `npm ci` leaves out. The first use installs it
 *  into .sealstone/docs/, apart from the project's packages. */

import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, watchFile, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { CommandFailure } from "../../../command/failure.ts";
import { isInManual } from "../../../command/mirror.ts";
import { findNpm } from "../../../command/npm.ts";
import { PROJECT_ROOT } from "../../../command/paths.ts";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE } from "../../../command/run.ts";
import { manualPages } from "../blocks.ts";
import { readManifest } from "../project.ts";
import { CHAPTERS, titleOf } from "./sidebar.ts";
import { type Staged, sitePathOf, stage } from "./stage.ts";

const HOME = join(PROJECT_ROOT, ".sealstone", "docs");
const VITEPRESS = join(HOME, "node_modules", "vitepress");
/** Each has its own staged pages, so that a build does not disturb a running server. */
const [SERVED, BUILT] = [join(HOME, "served"), join(HOME, "built")];
export const SITE = join(HOME, "site");
const SETTINGS = ["config.js", "theme/index.js", "theme/theme.css"];

/** What people in this field search for. Each term must find the page that explains it. */
const SEARCH_TERMS = {
  MEV: "concepts/encrypted-mempool",
  "front-running": "concepts/encrypted-mempool",
  slashing: "concepts/slashing",
  DKG: "protocol/sealing",
  "state sync": "operate/state-sync",
  liquidation: "exchange/build/perpetuals",
};

/** Runs until it is interrupted. An edit of a page shows at once. */
export async function serveSite(node: string, port: number): Promise<void> {
  await provideVitePress(node);
  rmSync(SERVED, { recursive: true, force: true });
  const watched = new Set<string>();
  const update = (): void => {
    const { sources, deadLinks } = writeSources(SERVED);
    for (const message of deadLinks) process.stderr.write(`${message}\n`);
    for (const path of sources.filter((each) => !watched.has(each))) {
      watched.add(path);
      watchFile(join(PROJECT_ROOT, path), { interval: 1_000 }, update);
    }
  };
  update();
  await run(node, [join(VITEPRESS, "bin", "vitepress.js"), "dev", SERVED, "--host", "127.0.0.1", "--port", String(port)]);
}

/** Writes static files to SITE. Returns the dead links, and the search terms that miss their page. */
export async function buildSite(node: string): Promise<string[]> {
  await provideVitePress(node);
  rmSync(BUILT, { recursive: true, force: true });
  const { deadLinks } = writeSources(BUILT);
  await run(node, [join(VITEPRESS, "bin", "vitepress.js"), "build", BUILT, "--outDir", SITE]);
  return [...deadLinks, ...(await checkSearch())];
}

function writeSources(folder: string): Staged {
  const chapters = CHAPTERS.map(({ title, pages }) => ({ title, pages: pages.filter((path) => existsSync(join(PROJECT_ROOT, path))) }));
  const staged = stage(PROJECT_ROOT, [...manualPages().filter(isInManual), ...chapters.flatMap(({ pages }) => pages)]);
  const sidebar = chapters.map(({ title, pages }, index) => ({
    text: title,
    collapsed: index > 3,
    items: pages.map((path) => ({ text: path === "docs/index.md" ? "Overview" : titleOf(path), link: `/${sitePathOf(path)}` })),
  }));
  const settings = SETTINGS.map((name) => [`.vitepress/${name}`, readFileSync(join(PROJECT_ROOT, "docs", ".vitepress", name))] as const);
  const files = new Map<string, string | Uint8Array>([
    ...staged.files,
    ...settings,
    ["public/icon.svg", readFileSync(join(PROJECT_ROOT, "scripts", "dashboard", "public", "icon.svg"))],
    // Without these two, Vite would read the project's.
    ["tsconfig.json", "{}"],
    ["package.json", JSON.stringify({ type: "module" })],
    [".vitepress/manual.json", JSON.stringify({ sidebar, version: readManifest().version })],
  ]);
  for (const [name, content] of files) {
    const path = join(folder, name);
    // The server reloads whatever is written.
    if (existsSync(path) && readFileSync(path).equals(Buffer.from(content))) continue;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, content);
  }
  return staged;
}

async function provideVitePress(node: string): Promise<void> {
  const wanted = `vitepress@${readManifest().peerDependencies.vitepress}`;
  // It is written last, so an installation that was interrupted is repeated.
  const receipt = join(HOME, "node_modules", ".installed");
  if (existsSync(receipt) && readFileSync(receipt, "utf8") === wanted) return;
  const npm = findNpm();
  if (npm === undefined)
    throw new CommandFailure("environment", `npm is needed to install ${wanted}; the pages in docs/ read well without it`);
  process.stderr.write(`installing ${wanted} into ${HOME}\n`);
  mkdirSync(HOME, { recursive: true });
  const args = ["install", "--prefix", HOME, "--save-exact", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund", wanted];
  await (npm.endsWith(".js") ? run(node, [npm, ...args]) : run(npm, args));
  writeFileSync(receipt, wanted);
}

interface SearchIndex {
  search(query: string, options: object): readonly { readonly id: string }[];
}

/** Loads the index that browsers get, with the library that they use. */
async function checkSearch(): Promise<string[]> {
  const chunks = join(SITE, "assets", "chunks");
  const name = readdirSync(chunks).find((file) => file.startsWith("@localSearchIndexroot."));
  if (name === undefined) return ["the site has no search index"];
  const load = async (url: string): Promise<unknown> => ((await import(url)) as { readonly default: unknown }).default;
  const library = await load(pathToFileURL(join(HOME, "node_modules", "minisearch", "dist", "es", "index.js")).href);
  const json = await load(`data:text/javascript;base64,${readFileSync(join(chunks, name), "base64")}`);
  const index = (library as { loadJSON(json: unknown, options: object): SearchIndex }).loadJSON(json, {
    fields: ["title", "titles", "text"],
  });
  return Object.entries(SEARCH_TERMS).flatMap(([term, page]) => {
    const isFound = index.search(term, { combineWith: "AND" }).some(({ id }) => id.startsWith(`/${page}.html`));
    return isFound ? [] : [`a search for "${term}" does not find the page ${page}`];
  });
}

/** Passes on the signals that end this process. Throws CommandFailure if the program fails by itself. */
async function run(command: string, args: readonly string[]): Promise<void> {
  const child = spawn(command, args, { cwd: HOME, stdio: "inherit" });
  const stop = (): void => void child.kill();
  for (const signal of END_SIGNALS) process.on(signal, stop);
  const exitCode = await new Promise((resolve, reject) => child.once("exit", resolve).once("error", reject));
  for (const signal of END_SIGNALS) process.off(signal, stop);
  if (child.killed) process.exit(INTERRUPTED_EXIT_CODE);
  if (exitCode !== 0) throw new CommandFailure("environment", `${args.slice(0, 2).join(" ")} ended with exit code ${exitCode}`);
}
