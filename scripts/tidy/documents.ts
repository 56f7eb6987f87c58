/** Rules about documents: every folder of code opens with a README, every relative link leads to a file of the project and to a heading
 *  there, prose ends at 100 columns, and the rules of each SPEC.md have ids that are unique in the project and named in code and in titles of tests. */

import { existsSync, readFileSync, statSync } from "node:fs";
import { join, posix } from "node:path";
import ts from "typescript";
import { isPromisedLink, isShipped } from "../package/links.ts";
import { type Finding, folderOf, type MarkdownFile, type Project, rulePathOf, type SourceFile, walk } from "./project.ts";

const SPECIFICATION = "SPEC.md";
/** It may only say how today's rules differed, and then defines none. */
const EARLIER_SPECIFICATION = "/earlier/SPEC.md";
const PROSE_COLUMNS_MAX = 100;

const LINK = /!?\[[^\]]*\]\(\s*<?([^)\s>]+)>?[^)]*\)/g;
const HAS_SCHEME = /^[a-z][a-z0-9+.-]*:/i;

export function checkDocuments(project: Project): Finding[] {
  return [
    ...checkReadmes(project),
    ...project.documents.flatMap((file) => [...checkLinks(project, file), ...checkColumns(file)]),
    ...checkRules(project),
  ];
}

function checkReadmes(project: Project): Finding[] {
  const folders = new Set(project.sources.map((file) => file.folder).filter((folder) => folder !== ""));
  const missing = [...folders].filter((folder) => !project.documents.some(({ path }) => rulePathOf(path) === `${folder}/README.md`));
  return missing.map((folder) => ({ path: `${folder}/README.md`, line: 1, rule: "readme", message: `folder ${folder} has no README.md` }));
}

function checkLinks(project: Project, file: MarkdownFile): Finding[] {
  let isFenced = false;
  return file.lines.flatMap((text, index): Finding[] => {
    if (text.trimStart().startsWith("```")) isFenced = !isFenced;
    if (isFenced) return [];
    const targets = [...text.replace(/`[^`]*`/g, "").matchAll(LINK)].map((match) => match[1] ?? "");
    return targets.flatMap((target): Finding[] => {
      const reason = brokenLink(project, file.path, target);
      return reason === undefined ? [] : [{ path: file.path, line: index + 1, rule: "link", message: `${target} ${reason}` }];
    });
  });
}

function brokenLink(project: Project, from: string, target: string): string | undefined {
  if (HAS_SCHEME.test(target)) return undefined;
  const [path = "", anchor] = decodeURIComponent(target).split("#");
  if (path.startsWith("/")) return "is absolute: links are relative";
  const resolved = path === "" ? from : posix.join(posix.dirname(from), path);
  if (resolved.startsWith("..")) return "leads out of the project";
  if (!existsSync(join(project.root, resolved))) return "leads nowhere";
  if (isOutsideOfPackage(project, { from, to: resolved }))
    return "leads to a file that the package lacks: name it without a link, or add it to `files`";
  const document = project.documents.find((each) => each.path === resolved);
  return document === undefined || anchor === undefined || hasAnchor(document, anchor) ? undefined : "names no heading there";
}

/** A folder counts as shipped if a source in it would be. */
function isOutsideOfPackage({ root }: Project, { from, to }: { readonly from: string; readonly to: string }): boolean {
  const manifest = join(root, "package.json");
  const { files } = (existsSync(manifest) ? JSON.parse(readFileSync(manifest, "utf8")) : {}) as { readonly files?: readonly string[] };
  if (files === undefined || !isShipped(from, files) || !isPromisedLink({ from, to })) return false;
  return !(statSync(join(root, to)).isDirectory() ? ["index.ts", "index.md"].map((name) => posix.join(to, name)) : [to]).some((path) =>
    isShipped(path, files),
  );
}

/** GitHub's names of headings: lower case, without punctuation, hyphens for spaces. */
function hasAnchor({ lines }: MarkdownFile, anchor: string): boolean {
  const anchorOf = (heading: string): string =>
    heading
      .replace(/^#+\s+/, "")
      .replace(LINK, (link) => link.replace(/^\[|\].*$/g, ""))
      .toLowerCase()
      .replace(/[^\p{L}\p{N}\s_-]/gu, "")
      .trim()
      .replace(/\s/g, "-");
  return anchor === "top" || lines.some((text) => text.startsWith("#") && anchorOf(text) === anchor);
}

/** Prose has to be broken where it can be: tables, code, headings and markers cannot, nor can a link or a code span. */
function checkColumns(file: MarkdownFile): Finding[] {
  let isFenced = false;
  return file.lines.flatMap((text, index): Finding[] => {
    const isFence = text.trimStart().startsWith("```");
    if (isFence) isFenced = !isFenced;
    if (isFence || isFenced || /^\s*([|#]|<!--.*-->$)/.test(text) || [...text].length <= PROSE_COLUMNS_MAX) return [];
    const unbroken = text
      .replace(/^\s*([-*]|\d+\.)?\s*/, "")
      .replace(LINK, "link")
      .replace(/`[^`]*`/g, "code");
    if (!unbroken.includes(" ")) return [];
    return [{ path: file.path, line: index + 1, rule: "prose-columns", message: `prose ends at ${PROSE_COLUMNS_MAX} columns` }];
  });
}

interface SpecificationRule {
  /** Letters and a number: R1, SL6. */
  readonly id: string;
  readonly path: string;
  readonly line: number;
  /** Folders that the rule's own text places it in with "(in `folder/`)"; none: the specification's. */
  readonly folders: readonly string[];
}

function checkRules(project: Project): Finding[] {
  const titles = project.sources.filter(isTestFile).flatMap(testTitles);
  const code = Map.groupBy(
    project.sources.filter((file) => !isTestFile(file)),
    ({ folder }) => folder,
  );
  const named = {
    inTitles: idsIn(titles),
    inCode: new Map([...code].map(([folder, files]) => [folder, idsIn(files.map(({ text }) => text))])),
  };
  const first = new Map<string, SpecificationRule>();
  const isSpecification = ({ path }: MarkdownFile): boolean => posix.basename(path) === SPECIFICATION;
  const findings = project.documents.filter(isSpecification).flatMap((document): Finding[] => {
    const rules = readRules(document);
    if (rules.length === 0 && !document.path.endsWith(EARLIER_SPECIFICATION))
      return [{ path: document.path, line: 1, rule: "rule-id", message: "no rule (**R1 …**) found" }];
    return rules.flatMap((rule) => {
      const other = first.get(rule.id);
      if (other !== undefined) return [findingAt(rule, `${rule.id} is taken: ${other.path}:${other.line}`)];
      first.set(rule.id, rule);
      return checkRule(rule, named);
    });
  });
  const elsewhere = project.documents.filter((document) => !isSpecification(document)).flatMap(readRules);
  const taken = elsewhere.flatMap((rule) => {
    const other = first.get(rule.id);
    return other === undefined ? [] : [findingAt(rule, `${rule.id} is taken: ${other.path}:${other.line}`)];
  });
  return [...findings, ...taken];
}

function findingAt({ path, line }: SpecificationRule, message: string): Finding {
  return { path, line, rule: "rule-id", message };
}

const isTestFile = ({ path }: SourceFile): boolean => path.endsWith(".test.ts");
const idsIn = (texts: readonly string[]): ReadonlySet<string> => new Set(texts.flatMap((text) => text.match(/\b[A-Z]+\d+\b/g) ?? []));

/** The ids that titles of tests name, and those that the code of each folder names. */
interface NamedIds {
  readonly inTitles: ReadonlySet<string>;
  readonly inCode: ReadonlyMap<string, ReadonlySet<string>>;
}

function checkRule(rule: SpecificationRule, { inTitles, inCode }: NamedIds): Finding[] {
  const folders = rule.folders.length > 0 ? rule.folders : [folderOf(rule.path)];
  const silent = folders.filter((folder) => inCode.get(folder)?.has(rule.id) !== true);
  const findings = silent.map((folder) => findingAt(rule, `${rule.id} is named by no code in ${folder}`));
  if (!inTitles.has(rule.id)) findings.push(findingAt(rule, `${rule.id} is named in no title of a test`));
  return findings;
}

/** A rule begins where a heading, a list item, a table cell or a paragraph opens with its id, in bold or as a heading. */
function readRules({ path, lines }: MarkdownFile): SpecificationRule[] {
  const opening = /^\s*(?:#{2,6}\s+\**|(?:[-*|]\s+)?\*\*)([A-Z]+\d+)\b/;
  const starts = lines.flatMap((text, index) => {
    const id = opening.exec(text)?.[1];
    return id === undefined ? [] : [{ id, index }];
  });
  return starts.map(({ id, index }, nth) => {
    const text = lines.slice(index, starts[nth + 1]?.index).join(" ");
    const folders = [...text.matchAll(/\(in\s+`([a-z0-9_]+\/[^`]*)`\)/g)].map((match) => folderOf(match[1] ?? ""));
    return { id, path, line: index + 1, folders };
  });
}

/** Titles of tests: first arguments of calls to `test`, as far as they are literal, and literals elsewhere in a test file that
 *  read like one ("R5: …"), as in tables of cases. */
function testTitles(file: SourceFile): string[] {
  const titles: string[] = [];
  walk(file.tree, (node) => {
    if (ts.isStringLiteralLike(node) && /^[A-Z]+\d+\b.*: /.test(node.text)) titles.push(node.text);
    if (!ts.isCallExpression(node)) return;
    const callee = ts.isPropertyAccessExpression(node.expression) ? node.expression.name.text : node.expression.getText();
    const [title] = node.arguments;
    if (callee !== "test" || title === undefined) return;
    if (ts.isStringLiteralLike(title)) titles.push(title.text);
    else if (ts.isTemplateExpression(title))
      titles.push([title.head.text, ...title.templateSpans.map((span) => span.literal.text)].join(" "));
  });
  return titles;
}
