/** The page of commands: each help text, with its lists of options as tables. */

import { HELP_GROUPS } from "../../../command/help_groups.ts";
import type { HelpText } from "../help_texts.ts";
import { code, fenced, pageOf, prose, type Row, requireDescriptions, sentence, sharedRowsOf, table, tableWithShared } from "./markdown.ts";

const INTRODUCTION = `The package has one program. Run it as \`npx sealstone COMMAND\`. Every command prints the text below with
  \`--help\`. Some commands print text on a terminal, and JSON or whole numbers into a pipe. They have \`--text\`, which gives a pipe
  the text too.`;

/** The heading of the first column, for lists that need no other label. */
const COLUMNS: Readonly<Record<string, string>> = { "Options:": "Option", "Arguments:": "Argument", "Exit codes:": "Exit code" };

/** A break that the author made, as opposed to one that wraps a long line. */
const LINE_BREAK = /(?<=^.{0,79})\n(?=[A-Z])/m;

const SHARED = `Many commands have these options. Each command names those that it takes, and explains an option itself if it has another
  meaning there.`;

/** An option is explained once if so many commands describe it in the same words. */
const SHARED_COUNT_MIN = 4;

export function commandsPage(helpTexts: readonly HelpText[]): string {
  const options = helpTexts.flatMap(({ text }) => paragraphsOf(text).filter((paragraph) => paragraph.startsWith("Options:\n")));
  const rows = options.flatMap((paragraph) => cellsOf(rowsOf(paragraph.replace(/^.*\n/, "")) ?? []));
  const shared = sharedRowsOf(rows, SHARED_COUNT_MIN);
  const groups = Map.groupBy(helpTexts, ({ group }) => group);
  const sections = [...new Set([...Object.values(HELP_GROUPS), ...groups.keys()])].flatMap((group) => {
    const commands = group === "" ? [] : (groups.get(group) ?? []);
    return commands.length === 0 ? [] : [`## ${group.replace(/:$/, "")}`, ...commands.flatMap((each) => commandSection(each, shared))];
  });
  return pageOf("Commands", "the help texts", [
    prose(INTRODUCTION),
    "## Shared options",
    prose(SHARED),
    table(["Option", "Description"], shared),
    ...sections,
  ]);
}

const paragraphsOf = (text: string): string[] => text.split(/\n\n+/);

function commandSection({ words, text }: HelpText, shared: readonly Row[]): string[] {
  const name = `sealstone ${words.join(" ")}`;
  return [`### ${name}`, ...paragraphsOf(text).flatMap((paragraph) => convert(paragraph, name, shared))];
}

function convert(paragraph: string, command: string, shared: readonly Row[]): string[] {
  const [head = "", ...lines] = paragraph.split("\n");
  if (head.startsWith("Usage: ")) return [fenced(paragraph.replace(/^.{7}/gm, ""))];
  if (![head, ...lines].some((line) => line.startsWith(" ")))
    return paragraph.split(LINE_BREAK).map((part) => prose(withFlagsAsCode(part)));
  if (head.startsWith(" ")) return [fenced(outdented(paragraph))];
  const body = lines.join("\n");
  const rows = head.startsWith("Example") ? undefined : rowsOf(body);
  const label = prose(withFlagsAsCode(head));
  if (rows === undefined) return lines.every((line) => line.startsWith(" ")) ? [label, fenced(outdented(body))] : [fenced(paragraph)];
  requireDescriptions(`options of ${command}`, rows);
  const cells = cellsOf(rows);
  const column = COLUMNS[head] ?? columnOf(rows[0]?.[0] ?? "");
  const tables = tableWithShared([column, "Description"], cells, { link: "[Shared](#shared-options)", rows: shared });
  return [head in COLUMNS || head === "Commands:" ? "" : label, ...tables];
}

const columnOf = (term: string): string => (term.startsWith("-") ? "Option" : /^[a-z-]+=/.test(term) ? "Key" : "Command");

/** Help wraps a description at different words in different commands, so its line breaks go before rows are compared. */
const cellsOf = (rows: readonly (readonly [term: string, about: string])[]): Row[] =>
  rows
    .filter(([term]) => !/^(-h, --help|help \[command\])$/.test(term))
    .map(([term, about]) => [code(term), withFlagsAsCode(about.replace(/\s*\n\s*/g, " "))]);

/** Reads `  term   description` with indented continuation lines. Undefined if the text is no such list. */
function rowsOf(body: string): [term: string, about: string][] | undefined {
  const rows = body.split(/\n(?= {2}\S)/).map((entry) => /^ {2}(\S+(?: \S+)*)(?:\s{2,}([\s\S]*))?$/.exec(entry));
  const isList = rows.every((row) => row !== null && (row[2] !== undefined || row[1]?.startsWith("-")));
  return isList ? rows.map((row) => [row?.[1] ?? "", row?.[2] ?? ""]) : undefined;
}

const outdented = (text: string): string => text.replace(/^ {2}/gm, "");

const withFlagsAsCode = (text: string): string =>
  sentence(text.replace(/`[^`]*`|(?<![\w-])--[a-z][a-z-]*/g, (part) => (part.startsWith("`") ? part : code(part))));
