/** `npm run docs`: serves, builds, generates, checks and runs the manual. Each command loads only what it needs. */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import process from "node:process";
import { CommandFailure, EXIT_CODES, usageFailure } from "../command/failure.ts";
import { choiceOf, helpOf, integerOf, readOptionsAndWords } from "../command/options.ts";
import { pinPrebuild } from "../command/prebuild.ts";
import { runCommand } from "../command/run.ts";
import { findRuntime, PROJECT_ROOT } from "../command/runtimes.ts";
import { unreachable } from "../types/assert.ts";
import { manualPages, type Page, readPage } from "./docs/blocks.ts";
import { previousPages } from "./docs/previous_manual.ts";
import { findStale, writeReference } from "./docs/reference/stored.ts";
import { readShard } from "./gate/options.ts";
import { providePrebuild } from "./package/prebuild.ts";

const COMMANDS = ["serve", "build", "generate", "check", "run"] as const;

const OPTIONS = {
  port: { type: "string", value: "N", about: "serve: the port on 127.0.0.1, or the next free one (5173)" },
  verbose: { type: "boolean", about: "run: print each block with its output" },
  previous: { type: "boolean", about: "run: take the pages of the previous release; by default those whose blocks have changed since" },
  shard: { type: "string", value: "I/N", about: "run: only every Nth page, from the Ith on" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

const USAGE = helpOf(OPTIONS, {
  usage: "npm run docs -- [command] [options]",
  about: `Commands:
  serve          serve the manual with search; the default. The first start installs VitePress
  build          build it as a static site, and check its links and its search
  generate       rewrite both manuals' references from the code
  check          find stale references, code blocks that nothing runs, unknown flags, and pages missing from the sidebar
  run [PAGE ...] run the code blocks of these pages, or of all`,
  examples: ["npm run docs", "npm run docs -- run docs/quick-start.md --verbose"],
});

const FINDINGS_EXIT_CODE = 1;

const print = (line: string): void => void process.stdout.write(`${line}\n`);

async function main(args: readonly string[]): Promise<number> {
  const { values, words } = readOptionsAndWords(args, OPTIONS);
  if (values.help === true) {
    print(USAGE);
    return EXIT_CODES.ok;
  }
  const command = choiceOf(words[0], { name: "the command", allowed: COMMANDS, fallback: "serve" });
  if (command !== "run" && words.length > 1) throw usageFailure(`${command} takes no arguments; see --help`);
  switch (command) {
    case "serve": {
      const port = integerOf(values.port, { name: "--port", min: 1, max: 65_535, fallback: 5173 });
      await (await import("./docs/site/site.ts")).serveSite(requireNode(), port);
      return EXIT_CODES.ok;
    }
    case "build":
      return build();
    case "generate":
      return generate();
    case "check":
      return report(await (await import("./docs/check.ts")).checkManual());
    case "run": {
      const { index, count } = readShard(values.shard ?? "1/1");
      const pages = values.previous === true ? previousPages(words.slice(1)) : pagesAt(words.slice(1));
      return run(
        pages.filter((_, at) => at % count === index - 1),
        { isVerbose: values.verbose === true },
      );
    }
    default:
      return unreachable(command);
  }
}

async function build(): Promise<number> {
  const { buildSite, SITE } = await import("./docs/site/site.ts");
  const findings = await buildSite(requireNode());
  print(`the site is in ${SITE}`);
  return report(findings);
}

async function generate(): Promise<number> {
  const { collectHelpTexts } = await import("./docs/help_texts.ts");
  const { generateReference } = await import("./docs/reference/index.ts");
  const reference = await generateReference(await collectHelpTexts());
  const stale = findStale(reference);
  writeReference(reference);
  print(stale.length === 0 ? "the reference is up to date" : `rewrote ${stale.join(", ")}`);
  return EXIT_CODES.ok;
}

function pagesAt(paths: readonly string[]): Page[] {
  const missing = paths.find((path) => !existsSync(resolve(PROJECT_ROOT, path)));
  if (missing !== undefined) throw usageFailure(`there is no page ${missing}`);
  return (paths.length === 0 ? manualPages() : paths).map(readPage);
}

async function run(pages: readonly Page[], { isVerbose }: { readonly isVerbose: boolean }): Promise<number> {
  for (const { path } of pages.filter((page) => page.installsPackage)) print(`left to npm run package -- --check: ${path}`);
  await providePrebuild();
  pinPrebuild();
  const { runManual } = await import("./docs/run_manual.ts");
  const linked = pages.filter((page) => !page.installsPackage);
  return (await runManual(linked, { node: requireNode(), print, isVerbose })) === 0 ? EXIT_CODES.ok : FINDINGS_EXIT_CODE;
}

function report(findings: readonly string[]): number {
  for (const finding of findings) print(finding);
  return findings.length === 0 ? EXIT_CODES.ok : FINDINGS_EXIT_CODE;
}

function requireNode(): string {
  const node = findRuntime("node");
  if (node === undefined) throw new CommandFailure("environment", "this needs Node 26 or later, which npm ci installs");
  return node.executable;
}

await runCommand({ name: "docs", run: main });
