/** `npm run docs`: runs the code blocks of the manual. */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import process from "node:process";
import { CommandFailure, EXIT_CODES, usageFailure } from "../node/command/failure.ts";
import { choiceOf, helpOf, readOptionsAndWords } from "../node/command/options.ts";
import { runCommand } from "../node/command/run.ts";
import { findRuntime, PROJECT_ROOT } from "../node/command/runtimes.ts";
import { manualPages, readPage } from "./docs/blocks.ts";
import { runManual } from "./docs/run_manual.ts";
import { providePrebuild } from "./package/prebuild.ts";

const OPTIONS = {
  verbose: { type: "boolean", about: "run: print each block with its output" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

const USAGE = helpOf(OPTIONS, {
  usage: "npm run docs -- run [PAGE ...] [options]",
  about: "Runs the code blocks of the manual, or of the given pages.",
  examples: ["npm run docs -- run docs/quick-start.md --verbose"],
});

const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function main(args: readonly string[]): Promise<number> {
  const { values, words } = readOptionsAndWords(args, OPTIONS);
  if (values.help === true) {
    print(USAGE);
    return EXIT_CODES.ok;
  }
  choiceOf(words[0], { name: "the command", allowed: ["run"], fallback: "run" });
  return run(words.slice(1), { isVerbose: values.verbose === true });
}

async function run(paths: readonly string[], { isVerbose }: { readonly isVerbose: boolean }): Promise<number> {
  const missing = paths.find((path) => !existsSync(resolve(PROJECT_ROOT, path)));
  if (missing !== undefined) throw usageFailure(`there is no page ${missing}`);
  const pages = (paths.length === 0 ? manualPages() : paths).map(readPage);
  for (const { path } of pages.filter((page) => page.installsPackage)) print(`left to npm run package -- --check: ${path}`);
  await providePrebuild();
  const failed = await runManual(
    pages.filter((page) => !page.installsPackage),
    { node: requireNode(), print, isVerbose },
  );
  return failed === 0 ? EXIT_CODES.ok : 1;
}

function requireNode(): string {
  const node = findRuntime("node");
  if (node === undefined) throw new CommandFailure("environment", "this needs Node 24 or later, which npm ci installs");
  return node.executable;
}

await runCommand({ name: "docs", run: main });
