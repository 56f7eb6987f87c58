/** House rules that neither the compiler nor the linter sees: import direction, purity, file and function size, names, headers,
 *  rule numbers, links, overridden limits, unbounded reads, failures taken for absence, versions compared with numbers.
 *  `npm run tidy [FOLDER]` prints one line per finding, `path:line rule message`, and fails on any. */

import { runCommand } from "../command/run.ts";
import { checkAbsence } from "./tidy/absence.ts";
import { checkDocuments } from "./tidy/documents.ts";
import { checkFiles } from "./tidy/files.ts";
import { checkImports } from "./tidy/imports.ts";
import { checkOverrides } from "./tidy/overrides.ts";
import { type Finding, readProject } from "./tidy/project.ts";
import { checkPurity } from "./tidy/purity.ts";
import { checkReads } from "./tidy/reads.ts";
import { checkVersions } from "./tidy/versions.ts";

/** All findings of the project in `root`, sorted by path and line. */
export function tidyProject(root: string): Finding[] {
  const project = readProject(root);
  const checks = [checkImports, checkPurity, checkFiles, checkDocuments, checkOverrides, checkReads, checkAbsence, checkVersions];
  const findings = checks.flatMap((check) => check(project));
  return findings.sort((a, b) => (a.path === b.path ? a.line - b.line : a.path < b.path ? -1 : 1));
}

function main([root = process.cwd()]: readonly string[]): number {
  const findings = tidyProject(root);
  for (const { path, line, rule, message } of findings) process.stdout.write(`${path}:${line} ${rule} ${message}\n`);
  process.stdout.write(findings.length === 0 ? "tidy\n" : `${findings.length} findings\n`);
  return findings.length === 0 ? 0 : 1;
}

if (import.meta.main) await runCommand({ name: "tidy", run: main });
