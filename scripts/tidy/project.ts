/** What the tidy rules look at: every source and Markdown file of the project, read and parsed once. */

import { readdirSync, readFileSync } from "node:fs";
import { join, sep } from "node:path";
import ts from "typescript";
import { mirroredPath } from "../../command/mirror.ts";

/** One broken rule. `line` counts from 1. */
export interface Finding {
  readonly path: string;
  readonly line: number;
  readonly rule: string;
  readonly message: string;
}

export interface SourceFile {
  /** Relative to the project, with forward slashes. */
  readonly path: string;
  /** The row of the map that it belongs to: the first part of its path, a module, or one of NESTED_FOLDERS. Empty for a file in the root. */
  readonly folder: string;
  readonly text: string;
  readonly tree: ts.SourceFile;
}

export interface Comment {
  readonly text: string;
  readonly position: number;
}

export interface MarkdownFile {
  readonly path: string;
  readonly lines: readonly string[];
}

export interface Project {
  readonly root: string;
  readonly sources: readonly SourceFile[];
  readonly documents: readonly MarkdownFile[];
}

const FOLDERS_LEFT_OUT = new Set(["node_modules", "bench-results", "coverage", "dist"]);
const COMMENT = /\/\/.*|\/\*[\s\S]*?\*\//g;
/** No rule looks inside a doc comment's tags. */
const PARSING = { languageVersion: ts.ScriptTarget.Latest, jsDocParsingMode: ts.JSDocParsingMode.ParseNone };

/** Folders below the top level that have a row of their own in the map. */
const NESTED_FOLDERS = [
  "integrations/indexer",
  "engine/mempool",
  "engine/sealing",
  "engine/builder",
  "engine/replica",
  "engine/signer",
  "command/sdk",
  "client/dashboard",
];

/** The path by which the rules know a file. The exchange's folders follow the rules of those that they mirror. */
export const rulePathOf = (path: string): string =>
  mirroredPath(path)
    .replace(/^venue_file\/modules\/(\w+)_(section|changes)\.ts$/, "modules/$1/commands/venue_$2.ts")
    .replace(/^venue_file\//, "node/venue_file/");

export function folderOf(ownPath: string): string {
  const path = rulePathOf(ownPath);
  const nested = /^modules\/[^/]+(?=\/)/.exec(path)?.[0] ?? NESTED_FOLDERS.find((folder) => path.startsWith(`${folder}/`));
  return nested ?? (path.includes("/") ? (path.split("/")[0] ?? "") : "");
}

export function readProject(root: string): Project {
  const paths = listFiles(root, "");
  return {
    root,
    sources: paths.filter((path) => /\.tsx?$/.test(path)).map((path) => readSource(root, path)),
    documents: paths.filter((path) => path.endsWith(".md")).map((path) => ({ path, lines: readText(root, path).split("\n") })),
  };
}

/** Several rules walk each file, and a list is faster to go through than a tree. */
const nodeLists = new WeakMap<ts.Node, readonly ts.Node[]>();

/** Calls `visit` for every node below and including `root`, in the order of the text. */
export function walk(root: ts.Node, visit: (node: ts.Node) => void): void {
  const nodes = nodeLists.get(root) ?? listNodes(root);
  nodeLists.set(root, nodes);
  for (const node of nodes) visit(node);
}

function listNodes(root: ts.Node): ts.Node[] {
  const nodes: ts.Node[] = [];
  function descend(node: ts.Node): void {
    nodes.push(node);
    ts.forEachChild(node, descend);
  }
  descend(root);
  return nodes;
}

export function lineOf(file: SourceFile, position: number): number {
  return file.tree.getLineAndCharacterOfPosition(position).line + 1;
}

/** Where a node's own text begins, without the comments before it. */
export function lineOfNode(file: SourceFile, node: ts.Node): number {
  return lineOf(file, node.getStart(file.tree));
}

/** All comments of a file, with the position of each. It searches the text between the literals, since asking the compiler for every
 *  token takes longer than all rules together. */
export function commentsOf({ text, tree }: SourceFile): Comment[] {
  const comments: Comment[] = [];
  let start = 0;
  function searchTo(end: number): void {
    for (const match of text.slice(start, end).matchAll(COMMENT)) comments.push({ text: match[0], position: start + match.index });
  }
  walk(tree, (node) => {
    if (node.kind < ts.SyntaxKind.FirstLiteralToken || node.kind > ts.SyntaxKind.LastTemplateToken) return;
    searchTo(node.getStart(tree));
    start = node.end;
  });
  searchTo(text.length);
  return comments;
}

function listFiles(root: string, folder: string): string[] {
  const paths: string[] = [];
  for (const entry of readdirSync(join(root, folder), { withFileTypes: true })) {
    const path = folder === "" ? entry.name : `${folder}/${entry.name}`;
    if (entry.name.startsWith(".") || FOLDERS_LEFT_OUT.has(entry.name)) continue;
    if (entry.isDirectory()) paths.push(...listFiles(root, path));
    else if (entry.isFile()) paths.push(path);
  }
  return paths.sort();
}

function readSource(root: string, path: string): SourceFile {
  const text = readText(root, path);
  return {
    path,
    folder: folderOf(path),
    text,
    tree: ts.createSourceFile(path, text, PARSING, true, path.endsWith("x") ? ts.ScriptKind.TSX : ts.ScriptKind.TS),
  };
}

function readText(root: string, path: string): string {
  return readFileSync(join(root, path.split("/").join(sep)), "utf8");
}
