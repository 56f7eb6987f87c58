/** Reads the code blocks of a Markdown page, with the markers that say how each one is run. README.md in this folder lists the markers. */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join, resolve, sep } from "node:path";
import { MANUAL_FOLDERS } from "../../command/mirror.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";

const BLOCK_MARKERS = ["file", "continue", "background", "fails", "output", "skip", "tested-by"] as const;
type MarkerName = (typeof BLOCK_MARKERS)[number];

export interface Block {
  /** The line of the opening fence, counted from 1. */
  readonly line: number;
  readonly language: string;
  readonly text: string;
  /** The text after each marker's colon, or "" if it has none. */
  readonly markers: Readonly<Partial<Record<MarkerName, string>>>;
}

/** A `tested-by` marker beside prose. */
export interface ProseMarker {
  readonly line: number;
  readonly test: string;
  /** A part of the title of a test in that file. */
  readonly title: string;
}

export interface Page {
  readonly path: string;
  /** In the order of the page. A `setup` marker appears as an `sh` block. */
  readonly blocks: readonly Block[];
  readonly proseMarkers: readonly ProseMarker[];
  readonly usesSharedTestnet: boolean;
  /** The page installs the packed package itself, so the package check runs it. */
  readonly installsPackage: boolean;
  readonly ports: readonly number[];
  /** Wrong markers, and blocks that nothing covers, as `path:line message`. */
  readonly errors: readonly string[];
}

export type Action = "shell" | "script" | "diff" | "file" | "output" | "none";

const ACTIONS: Readonly<Record<string, Action>> = { sh: "shell", js: "script", ts: "script", diff: "diff", text: "none", mermaid: "none" };
const MARKERS_WITH_TEXT: readonly MarkerName[] = ["file", "background", "skip", "tested-by"];
export const NUMBERS_VARY = "numbers vary";

/** A marker, or a fenced block. Both may be indented, as in a list. `tested-by` may also follow text, as in a table. */
const PART =
  /(?:^ *|(?<!`)(?=<!--\s*tested-by))<!--\s*(?<name>[a-z-]+)(?::\s*(?<value>.*?))?\s*-->|^(?<indent> *)(?<fence>`{3,}|~{3,})(?<language>\S*)[^\n]*\n(?<text>.*?)^ *\k<fence> *$/gms;

const TEST_AND_TITLE = /^(?<test>\S+)\s+"(?<title>.+)"$/;

/** README.md and every page of both manuals, relative to the project. */
export function manualPages(): string[] {
  const pages = MANUAL_FOLDERS.flatMap((folder) =>
    readdirSync(join(PROJECT_ROOT, folder), { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".md") && !file.startsWith("."))
      .map((file) => `${folder}/${file.split(sep).join("/")}`),
  );
  return ["README.md", ...pages.sort()];
}

/** `path` is relative to the project. */
export const readPage = (path: string): Page => parsePage(path, readFileSync(resolve(PROJECT_ROOT, path), "utf8"));

/** For tests that a `tested-by` marker names. */
export const blocksOf = (path: string): readonly Block[] => readPage(path).blocks;

export function parsePage(path: string, markdown: string): Page {
  const source = markdown.replace(/^\uFEFF/, "").replaceAll("\r\n", "\n");
  const page = { path, blocks: [] as Block[], usesSharedTestnet: false, installsPackage: false, ports: [] as number[] };
  const proseMarkers: ProseMarker[] = [];
  const errors: string[] = [];
  let markers: Partial<Record<MarkerName, string>> = {};
  for (const match of source.matchAll(PART)) {
    const { name, value = "", indent = "", language = "", text = "" } = match.groups ?? {};
    const line = source.slice(0, match.index).split("\n").length;
    const report = (message: string): void => void errors.push(`${path}:${line} ${message}`);
    const blockMarker = BLOCK_MARKERS.find((each) => each === name);
    const { test, title } = (name === "tested-by" && TEST_AND_TITLE.exec(value)?.groups) || {};
    if (test !== undefined && title !== undefined) proseMarkers.push({ line, test, title });
    else if (name === undefined) {
      const block = { line, language, text: text.replace(new RegExp(`^${indent}`, "gm"), ""), markers };
      const error = findError(block, page.blocks);
      if (error !== undefined) report(error);
      page.blocks.push(block);
      markers = {};
    } else if (blockMarker !== undefined) {
      if (/^\s*(<!--|```|~~~)/.test(source.slice(match.index + match[0].length))) markers[blockMarker] = value;
      else report(`"${name}" must stand directly before a code block${name === "tested-by" ? ', or name a test as FILE "TITLE"' : ""}`);
    } else if (name === "setup" && value !== "") page.blocks.push({ line, language: "sh", text: `${value}\n`, markers: {} });
    else if (name === "testnet" && value === "shared") page.usesSharedTestnet = true;
    else if (name === "package" && value === "installed") page.installsPackage = true;
    else if (name === "ports" && /^\d{4,5}( \d{4,5})*$/.test(value)) page.ports.push(...value.split(" ").map(Number));
    else report(`${match[0].trim()} is not a marker; scripts/docs/README.md lists them`);
  }
  return { ...page, proseMarkers, errors };
}

/** What the runner does with a block. Undefined if nothing covers it. */
export function actionOf({ language, markers }: Block): Action | undefined {
  if (markers.skip !== undefined || markers["tested-by"] !== undefined) return "none";
  if (markers.file !== undefined) return "file";
  if (markers.output !== undefined) return "output";
  return Object.hasOwn(ACTIONS, language) ? ACTIONS[language] : undefined;
}

/** A page with a wrong marker counts, so that running it reports the marker. */
export const hasBlocksToRun = ({ blocks, errors }: Page): boolean =>
  errors.length > 0 || blocks.some((block) => actionOf(block) !== "none");

/** The test that a `tested-by` marker names must exist. For a block, it or a file that it imports must name the page. */
export function checkTestsOf({ path, blocks, proseMarkers }: Page, root = PROJECT_ROOT): string[] {
  const read = (file: string): string => (existsSync(join(root, file)) ? readFileSync(join(root, file), "utf8") : "");
  const titlesIn = (file: string): readonly string[] => read(file).match(/(?:\b(?:t|tap)\.|^\s*)test\(\s*["'`].*/gm) ?? [];
  const gone = proseMarkers.filter(({ test, title }) => !titlesIn(test).some((each) => each.includes(title)));
  const unread = blocks.flatMap(({ line, markers: { "tested-by": test } }) => {
    if (test === undefined) return [];
    const imported = [...read(test).matchAll(/from "(\.[^"]+)"/g)].map(([, specifier = ""]) => join(dirname(test), specifier));
    const quoted = new RegExp(`${basename(path).replaceAll(".", "\\.")}["\`]`);
    return [test, ...imported].some((file) => quoted.test(read(file))) ? [] : [`${path}:${line} ${test} does not read this page`];
  });
  return [...unread, ...gone.map(({ line, test, title }) => `${path}:${line} ${test} has no test "${title}"`)];
}

function findError(block: Block, before: readonly Block[]): string | undefined {
  const { language, markers } = block;
  const action = actionOf(block);
  const earlier = before.map(actionOf);
  const empty = MARKERS_WITH_TEXT.find((name) => markers[name] === "");
  if (empty !== undefined) return `"${empty}" needs a text after a colon`;
  if (action === undefined) return `nothing runs this ${language || "unlabelled"} block: mark it with file, output, skip or tested-by`;
  if (action === "output" && markers.output !== "" && markers.output !== NUMBERS_VARY) return `"output" takes only "${NUMBERS_VARY}"`;
  if (action === "output" && !earlier.includes("shell") && !earlier.includes("script")) return "no block has run before this output";
  if (action === "script" && markers.continue !== undefined && !earlier.includes("script")) return "there is no script to continue";
  if (action === "diff" && !block.text.startsWith("--- ")) return "a diff starts with --- FILE";
  if (language === "text" && action === "none" && markers.skip === undefined && /^(\$ )?npx sealstone /m.test(block.text))
    return "commands belong in an sh block";
  return undefined;
}
