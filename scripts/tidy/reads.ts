/** A whole file is read through `storage/files/read_within.ts`, which has a limit of size, unless the project itself wrote the file. */

import ts from "typescript";
import { type Finding, lineOfNode, type Project, rulePathOf, type SourceFile, walk } from "./project.ts";

const UNBOUNDED = /(^|\.)readFile(Sync)?$|^Deno\.readTextFile(Sync)?$/;
/** Paths inside the package, and those of the kernel. */
const OWN_PATH = /import\.meta|\b(PROJECT|PACKAGE)_ROOT\b|^["`]\/(proc|sys)\//;

const EXEMPT: readonly RegExp[] = [
  // Tests, benchmarks, examples and the contributors' tools.
  /(^|\/)(test|bench|examples)\//,
  /^scripts\/(docs|gate|package|tidy|vectors)\/|^scripts\/coverage\.ts$|^simulator\/mutants\//,
  // These read what the same run wrote.
  /^chaos\/replay\/fresh_process\.ts$|^testnet\/(builders|disk|faults|kernel|trace)\/|^testnet\/scenarios\/injector\.ts$/,
  // These read installed packages and the built pages.
  /^(cli\/(chaos\/list|site\/serve)|modules\/custody\/commands\/evm\/compile|command\/peers|node\/dashboard\/files)\.ts$/,
  // A running testnet writes its address into a folder of its own.
  /^command\/testnet_registry\.ts$/,
];

export function checkReads({ sources }: Pick<Project, "sources">): Finding[] {
  return sources.filter(({ path }) => !EXEMPT.some((pattern) => pattern.test(rulePathOf(path)))).flatMap(unboundedReadsOf);
}

function unboundedReadsOf(file: SourceFile): Finding[] {
  const findings: Finding[] = [];
  const message = "a file may be huge or endless; read it with node/config/text_file.ts or storage/files/read_within.ts";
  walk(file.tree, (node) => {
    if (!ts.isCallExpression(node)) return;
    const { expression: callee } = node;
    if (!(ts.isIdentifier(callee) || ts.isPropertyAccessExpression(callee)) || !UNBOUNDED.test(callee.getText(file.tree))) return;
    if (OWN_PATH.test(node.arguments[0]?.getText(file.tree) ?? "")) return;
    findings.push({ path: file.path, line: lineOfNode(file, node), rule: "unbounded-read", message });
  });
  return findings;
}
