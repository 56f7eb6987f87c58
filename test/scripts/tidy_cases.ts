/** Runs the house rules on a small project in a temporary directory. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import t from "tap";
import { folderOf } from "../../scripts/tidy/project.ts";
import { tidyProject } from "../../scripts/tidy.ts";

type Files = Readonly<Record<string, string>>;

interface Case {
  readonly title: string;
  readonly files: Files;
  /** "path:line rule" of each finding, in order. */
  readonly findings: readonly string[];
}

export const HEADER = "/** What it is. */\n";

/** Findings of a project made of `files`, each source with a header and each folder with a README unless it says otherwise. */
export function findingsOf(files: Files): string[] {
  const root = mkdtempSync(join(tmpdir(), "sealstone-tidy-"));
  try {
    for (const path of Object.keys(files)) {
      const folder = folderOf(path);
      if (path.endsWith(".ts")) write(root, `${folder}/README.md`, `# ${folder}\n`);
    }
    for (const [path, text] of Object.entries(files)) write(root, path, path.endsWith(".ts") ? HEADER + text : text);
    return tidyProject(root).map(({ path, line, rule }) => `${path}:${line} ${rule}`);
  } finally {
    rmSync(root, { recursive: true });
  }
}

export function write(root: string, path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text);
}

export function check(cases: readonly Case[]): void {
  for (const { title, files, findings } of cases) {
    t.test(`tidy: ${title}`, async (t) => {
      t.same(findingsOf(files), findings);
    });
  }
}
