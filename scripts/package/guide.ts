/** Follows the ten-minute guide of docs/build/applications.md with the packed package. It runs the guide's own commands and applies its own
 *  diffs, so the page cannot drift from what works. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";
import { PROJECT_ROOT } from "../../node/command/paths.ts";
import { assert } from "../../types/assert.ts";

export interface GuideBlock {
  readonly language: string;
  readonly text: string;
}

export interface GuideOptions {
  /** The path of the packed package. */
  readonly packed: string;
  /** A program, or a script for Node. */
  readonly npm: string;
  /** The executable on which every command runs. */
  readonly node: string;
  readonly environmentOf: (folder: string) => NodeJS.ProcessEnv;
}

const DEADLINE_MS = 240_000;

/** The code blocks of the guide, in order. */
export function guideBlocks(): GuideBlock[] {
  const page = readFileSync(join(PROJECT_ROOT, "docs", "build", "applications.md"), "utf8");
  const guide = page.split(/^## /m).find((section) => section.startsWith("In ten minutes"));
  assert(guide !== undefined, "the page has the guide");
  return [...guide.matchAll(/^```(\w+)\n(.*?)^```$/gms)].map(([, language = "", text = ""]) => ({ language, text }));
}

/** Applies a diff of one hunk, whose first line is `--- FILE`, to that file in `folder`. */
export function applyDiff(folder: string, diff: string): void {
  const [head = "", ...lines] = diff.trimEnd().split("\n");
  const file = join(folder, head.replace("--- ", ""));
  const without = (mark: string): string => lines.flatMap((line) => (line.startsWith(mark) ? [] : [line.slice(1)])).join("\n");
  const parts = readFileSync(file, "utf8").split(without("+"));
  assert(parts.length === 2, `the guide's diff fits ${file} exactly once`);
  writeFileSync(file, parts.join(without("-")));
}

/** Throws at the first command that fails. */
export function followGuide({ packed, npm, node, environmentOf }: GuideOptions): void {
  const folder = mkdtempSync(join(tmpdir(), "sealstone-guide-"));
  const given = environmentOf(folder);
  const settings = { npm_config_audit: "false", npm_config_fund: "false", npm_config_prefer_offline: "true" };
  const env = { ...given, ...settings, PATH: `${dirname(node)}${delimiter}${given.PATH ?? ""}` };
  const run = (line: string): void => {
    const [program, ...words] = line.split(" ").map((word) => (word.endsWith(".tgz") ? packed : word));
    assert(program === "npm" || program === "npx", "each command of the guide is one of npm");
    // `--no` keeps npm from fetching a package of that name if ours is not installed.
    const args = program === "npx" ? ["exec", "--no", "--", ...words] : words;
    process.stderr.write(`$ ${line}\n`);
    const [command, all] = npm.endsWith(".js") ? [node, [npm, ...args]] : [npm, args];
    execFileSync(command, all, { cwd: folder, stdio: ["ignore", 2, 2], timeout: DEADLINE_MS, env });
  };
  try {
    for (const { language, text } of guideBlocks()) {
      if (language === "diff") applyDiff(folder, text);
      if (language === "sh") text.trimEnd().split("\n").forEach(run);
    }
  } finally {
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}
