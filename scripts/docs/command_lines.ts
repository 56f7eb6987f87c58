/** Checks the `sealstone` commands and flags that a page shows against the help texts, without running them. */

import type { Page } from "./blocks.ts";
import type { HelpText } from "./help_texts.ts";

/** `sealstone` in the position of a command, up to the end of that command. */
const COMMAND = /(?:\bnpx +|bin\/|(?:^|[|;&(]) *(?:\w+=\S+ +)*)sealstone +([^\n|;&)#>]*)/gm;
const SUBCOMMAND = /^[a-z][a-z-]*$/;

/** Returns `path:line message` for each unknown command, subcommand or flag. */
export function checkCommandLines({ path, blocks }: Page, helpTexts: readonly HelpText[]): string[] {
  return blocks.flatMap(({ language, text, line, markers }) => {
    // A block that must fail may show a mistake on purpose.
    if (language !== "sh" || markers.fails !== undefined) return [];
    const joined = text.replaceAll("\\\n", " ").replace(/(?<=\s)#.*/g, "");
    const errors = [...joined.matchAll(COMMAND)].flatMap(([, rest = ""]) => {
      const words = rest.replace(/"[^"]*"|'[^']*'|\$\(.*/g, "VALUE").trim();
      return findError(words.split(/\s+/), helpTexts) ?? [];
    });
    return errors.map((error) => `${path}:${line} ${error}`);
  });
}

/** `npx` up to the `&` that ends its command, over continued lines and redirections such as `2>&1`. */
const NPX_IN_BACKGROUND = /\bnpx (?:\\\n|>&|&>|[^\n;&`])*(?<!>)&(?![&>])/g;

/** Returns `path:line message` for each job that a reader could not stop: `kill` ends npx, and the program runs on. Running the page does
 *  not show that, since its project has a stand-in for npx. */
export function checkBackgroundJobs({ path, text }: { readonly path: string; readonly text: string }): string[] {
  const shown = text.replace(/<!--.*-->/g, "");
  return Array.from(shown.matchAll(NPX_IN_BACKGROUND), ({ index }) => {
    const line = shown.slice(0, index).split("\n").length;
    return `${path}:${line} kill does not stop what npx has started: start node_modules/.bin/sealstone in the background`;
  });
}

const UPGRADE_GUIDE = "docs/operate/releases.md";
/** The guide and its tables. */
const UPGRADE_PAGES = [
  UPGRADE_GUIDE,
  ...["release-changes", "earlier-rules", "formats"].map((name) => `docs/reference/${name}.md`),
  "exchange/docs/reference/releases.md",
];

/** Returns `path:line message` for each release that a page names by its number. Only the upgrade guide may do that. The name
 *  of a packed file counts too, since the next release would outdate it. */
export function checkEarlierReleases({ path, text }: { readonly path: string; readonly text: string }): string[] {
  const named = UPGRADE_PAGES.includes(path) ? [] : [...text.matchAll(/\b(releases?\s|sealstone-(client-)?)\d+\.\d+/gi)];
  return named.map(({ index }) => `${path}:${text.slice(0, index).split("\n").length} names a release: move that to ${UPGRADE_GUIDE}`);
}

function findError(words: readonly string[], helpTexts: readonly HelpText[]): string | undefined {
  const [first = ""] = words;
  const own = helpTexts.findLast((help) => help.words.every((word, index) => word === words[index]));
  if (own === undefined || first === "help") return undefined;
  if (own.words.length === 0 && !first.startsWith("-")) return `sealstone has no command "${first}"`;
  // A module's flags come from its declaration on the chain, so only running the block can check them.
  if (first === "module" && words.length > 2 && words[1] !== "list") return undefined;
  const name = ["sealstone", ...own.words].join(" ");
  const next = words[own.words.length] ?? "";
  const below = helpTexts.filter((help) => own.words.length > 0 && own.words.every((word, index) => word === help.words[index]));
  // A subcommand without a help text of its own is described in that of its parent or of a sibling.
  const isSubcommand = below.length > 1 && SUBCOMMAND.test(next);
  const texts = isSubcommand ? below.filter(({ text }) => mentions(text, next)) : [own];
  if (texts.length === 0) return `${name} has no subcommand "${next}"`;
  const flags = words.flatMap((word) => /^(--[a-z][a-z-]*|-[a-zA-Z])(=|$)/.exec(word)?.[1] ?? []);
  const unknown = flags.find((flag) => flag !== "--help" && !texts.some(({ text }) => mentions(text, flag)));
  return unknown === undefined ? undefined : `${name}${isSubcommand ? ` ${next}` : ""} has no option ${unknown}`;
}

const mentions = (text: string, word: string): boolean => new RegExp(`(?<![\\w-])${word}(?![\\w-])`).test(text);
