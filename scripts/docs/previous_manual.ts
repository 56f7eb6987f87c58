/** Reads the manual of the previous release from the git history, so that its code blocks can run against today's code. */

import { execFileSync } from "node:child_process";
import { CommandFailure } from "../../command/failure.ts";
import { MANUAL_FOLDERS } from "../../command/mirror.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { hasCommit, PREVIOUS_RELEASE } from "../previous_release.ts";
import { actionOf, hasBlocksToRun, manualPages, type Page, parsePage, readPage } from "./blocks.ts";

/** The steps of docs/operate/releases.md, as a reader would take them on a page: a text, and what replaces it. The paths are that
 *  release's. */
const UPGRADE_STEPS: Readonly<Record<string, readonly (readonly [string, string])[]>> = {
  "docs/build/embedded-node.md": [['amount: "5 USD" }', 'amount: "5 USD", open: true }']],
  "docs/build/channels.md": [["--store provider.sqlite --from 0", "--anybody --store provider.sqlite --from 0"]],
  "docs/reference/margin-examples.md": [
    ["perpetuals:\n  contracts:", "perpetuals:\n  margin: portfolio\n  contracts:"],
    ["s/^perpetuals:/&\\n  margin: segregated", "s/margin: portfolio/margin: segregated"],
    ["perp stop ETH-PERP 2700 ", "perp stop ETH-PERP 2700 --size 0.1 "],
  ],
  "docs/reference/markets-examples.md": [["sealed: false, prove: false };", "sealed: false, prove: false, join: false };"]],
  "docs/build/perpetuals.md": [["perp stop BTC-PERP 55000 ", "perp stop BTC-PERP 55000 --size 0.2 "]],
  "docs/venue/day-by-day.md": [["account roles net --top-up ", "account roles net --top-up --capital "]],
  "docs/venue/launch.md": [["account roles op1/net --top-up ", "account roles op1/net --top-up --capital "]],
};

/** The pages at `paths`, after their upgrade steps. Without paths, those that run anything else than today's page does,
 *  since `docs run` covers the others. */
export function previousPages(paths: readonly string[]): Page[] {
  if (!hasCommit(PREVIOUS_RELEASE)) throw new CommandFailure("environment", `commit ${PREVIOUS_RELEASE} is not in this checkout's history`);
  const read = (path: string): Page => parsePage(path, upgraded(path, git("show", `${PREVIOUS_RELEASE}:${path}`)));
  if (paths.length > 0) return paths.map(read);
  const today = new Set(manualPages().map((path) => runOf(readPage(path))));
  const files = git("ls-tree", "-r", "--name-only", PREVIOUS_RELEASE, "README.md", ...MANUAL_FOLDERS).split("\n");
  const pages = files.filter((file) => file.endsWith(".md")).map(read);
  return pages.filter((page) => hasBlocksToRun(page) && !today.has(runOf(page)));
}

const upgraded = (path: string, markdown: string): string =>
  (UPGRADE_STEPS[path] ?? []).reduce((text, [before, after]) => text.replace(before, after), markdown);

const git = (...args: readonly string[]): string => execFileSync("git", args, { cwd: PROJECT_ROOT, encoding: "utf8" });

const runOf = ({ blocks }: Page): string =>
  JSON.stringify(blocks.filter((block) => actionOf(block) !== "none").map(({ text, markers }) => [text, markers]));
