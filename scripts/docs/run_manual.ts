/** Runs the code blocks of several pages, two pages at a time. Pages that only need a running testnet take turns on one. */

import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import process from "node:process";
import { END_SIGNALS, INTERRUPTED_EXIT_CODE } from "../../command/run.ts";
import { GATE_ENVIRONMENT } from "../gate/environment.ts";
import { runBounded } from "../gate/processes.ts";
import { hasBlocksToRun, type Page, parsePage } from "./blocks.ts";
import { linkCommand, linkPackage } from "./project.ts";
import { runPage } from "./run_page.ts";
import { createSandbox, portReplacer, type Sandbox } from "./sandbox.ts";
import type { Terminal } from "./terminal.ts";

export interface ManualRun {
  /** The executable on which every command runs. */
  readonly node: string;
  /** The packed package. With it, pages start in an empty folder and install it themselves, with the real npm. */
  readonly packed?: string | undefined;
  readonly print: (line: string) => void;
  /** Also prints each block that ran, with its output. */
  readonly isVerbose?: boolean | undefined;
}

/** One validator, since its traders keep every validator busy for as long as these pages take. */
const SHARED_TESTNET = parsePage(
  "the shared testnet",
  "```sh\nnpx sealstone testnet up --validators 1 --workload markets:count=1 --builders 1\n```\n",
);
const NPM_SETTINGS = { npm_config_audit: "false", npm_config_fund: "false", npm_config_prefer_offline: "true" };
const PAGES_AT_A_TIME = 2;
/** Below a longer temporary directory, as on macOS, the path of a testnet's socket would be too long. */
const TEMPORARY_PATH_MAX = 24;

/** Returns the number of pages that failed. */
export async function runManual(pages: readonly Page[], { node, packed, print, isVerbose }: ManualRun): Promise<number> {
  const folder = realpathSync(mkdtempSync(join(tmpdir().length <= TEMPORARY_PATH_MAX ? tmpdir() : "/tmp", "manual-")));
  const tools = packed === undefined ? linkPackage(folder, node) : dirname(node);
  // In an installed project npx finds the command. `yes=false` keeps it from fetching a package of that name instead.
  const variables = {
    ...GATE_ENVIRONMENT,
    ...NPM_SETTINGS,
    npm_config_yes: "false",
    PATH: `${tools}${delimiter}${process.env.PATH ?? ""}`,
  };
  const terminals = new Set<Terminal>();
  let isInterrupted = false;
  let failed = 0;

  async function run(page: Page, sandbox: Sandbox): Promise<void> {
    const startedMs = performance.now();
    const replacePorts = await portReplacer(page.ports, sandbox);
    const localize = (text: string): string => replacePorts(text).replace(/\S*sealstone-\S*\.tgz/g, (shown) => packed ?? shown);
    if (isInterrupted) return;
    const terminal = sandbox.open();
    terminals.add(terminal);
    if (packed === undefined) await linkCommand(folder, page, terminal);
    const failure = await runPage(page, { terminal, localize, trace: isVerbose === true ? print : undefined }).finally(terminal.close);
    terminals.delete(terminal);
    if (isInterrupted) return;
    const seconds = ((performance.now() - startedMs) / 1_000).toFixed(1).padStart(6);
    print(`${failure === undefined ? "ok    " : "not ok"} ${seconds} s  ${page.path}`);
    if (failure === undefined) return;
    failed++;
    print(failure.trimEnd().replace(/^/gm, "         "));
  }

  async function runGroup(group: readonly Page[]): Promise<void> {
    if (isInterrupted) return;
    const sandbox = await createSandbox(folder, variables);
    try {
      for (const page of group) await run(page, sandbox);
    } finally {
      await sandbox.close();
    }
  }

  /** The running pages then fail, and their testnets are stopped as usual. */
  function interrupt(): void {
    isInterrupted = true;
    for (const terminal of terminals) void terminal.close();
  }

  for (const signal of END_SIGNALS) process.on(signal, interrupt);
  try {
    const jobs = groupsOf(pages).map((group) => () => runGroup(group));
    await runBounded(jobs, PAGES_AT_A_TIME);
  } finally {
    for (const signal of END_SIGNALS) process.off(signal, interrupt);
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
  if (isInterrupted) process.exit(INTERRUPTED_EXIT_CODE);
  return failed;
}

/** The pages of one group share a sandbox. */
function groupsOf(pages: readonly Page[]): (readonly Page[])[] {
  const runnable = pages.filter(hasBlocksToRun);
  const sharing = runnable.filter((page) => page.usesSharedTestnet);
  const alone = runnable.filter((page) => !page.usesSharedTestnet).map((page) => [page]);
  return sharing.length === 0 ? alone : [[SHARED_TESTNET, ...sharing], ...alone];
}
