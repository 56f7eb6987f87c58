/** Runs the code blocks of one page in a terminal, from top to bottom, and stops at the first one that fails. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { messageOf } from "../../command/failure.ts";
import { unreachable } from "../../types/assert.ts";
import { actionOf, type Block, NUMBERS_VARY, type Page } from "./blocks.ts";
import { findMissingLine } from "./expected_output.ts";
import { type Job, PAUSE, type Script, type Terminal, waitUntil } from "./terminal.ts";

export interface PageRun {
  readonly terminal: Terminal;
  /** Replaces ports and paths in a block with those of this run. */
  readonly localize: (text: string) => string;
  /** Receives each block that ran, and what it printed. */
  readonly trace?: ((text: string) => void) | undefined;
}

interface Progress {
  /** Where the output of the last block that ran begins. */
  position: number;
  script: Script | undefined;
  readonly background: Job[];
}

/** How long output may take to arrive from a block in the background. */
const LATE_OUTPUT_MS = 30_000;
const SHOWN_CHARACTERS_MAX = 6_000;

/** Returns a description of the first failure, or undefined if the page works. */
export async function runPage(page: Page, { terminal, localize, trace }: PageRun): Promise<string | undefined> {
  if (page.errors.length > 0) return page.errors.join("\n");
  const blocks = page.blocks.map((block) => ({ ...block, text: localize(block.text) }));
  const progress: Progress = { position: terminal.position(), script: undefined, background: [] };

  async function perform(block: Block): Promise<string | undefined> {
    const action = actionOf(block) ?? "none";
    switch (action) {
      case "none":
        return undefined;
      case "file":
        return void save(join(await terminal.directory(), block.markers.file ?? ""), block.text);
      case "diff":
        return void applyDiff(await terminal.directory(), block.text);
      case "output":
        return checkOutput(block, terminal, progress);
      case "shell":
      case "script": {
        progress.position = terminal.position();
        const failure = await awaitJob(block, await start(block));
        trace?.(`${page.path}:${block.line}\n${block.text.replace(/^(?=.)/gm, "> ")}${terminal.printedSince(progress.position)}`);
        return failure;
      }
      default:
        return unreachable(action);
    }
  }

  async function start(block: Block): Promise<Job | Script> {
    const { background, fails } = block.markers;
    if (block.language === "sh") return terminal.shell(block.text, { isDetached: background !== undefined || fails !== undefined });
    if (block.markers.continue !== undefined && progress.script !== undefined) {
      progress.script.resume();
      return progress.script;
    }
    const parts = partsOfScript(block, blocks);
    const extension = parts.some(({ language }) => language === "ts") ? "mts" : "mjs";
    progress.script = await terminal.script(`.${basename(page.path)}.${block.line}.${extension}`, programOf(parts));
    return progress.script;
  }

  async function awaitJob({ markers }: Block, job: Job | Script): Promise<string | undefined> {
    if (markers.background !== undefined) {
      const text = localize(markers.background);
      const isReady = (): boolean => terminal.printedSince(progress.position).includes(text);
      progress.background.push(job);
      await waitUntil(() => isReady() || (job.exitCode ?? 0) !== 0);
      return isReady() ? undefined : `the block did not print ${JSON.stringify(text)}`;
    }
    if (!(await waitUntil(() => job.exitCode !== undefined || ("isPaused" in job && job.isPaused)))) return "the block did not end";
    const hasFailed = (job.exitCode ?? 0) !== 0;
    if (markers.fails !== undefined) return hasFailed ? undefined : "the block should fail, but succeeded";
    return hasFailed ? `the block ended with exit code ${job.exitCode}` : undefined;
  }

  for (const block of blocks) {
    const failure = await perform(block).catch(messageOf);
    if (failure === undefined) continue;
    return `${page.path}:${block.line} ${failure}\n${terminal.printedSince(progress.position).slice(-SHOWN_CHARACTERS_MAX)}`;
  }
  return undefined;
}

/** Applies a diff of one hunk, whose first line is `--- FILE`, to that file in `folder`. Throws unless it fits exactly once. */
export function applyDiff(folder: string, diff: string): void {
  const [head = "", ...lines] = diff.trimEnd().split("\n");
  const name = head.replace("--- ", "");
  const without = (mark: string): string => lines.flatMap((line) => (line.startsWith(mark) ? [] : [line.slice(1)])).join("\n");
  const parts = readFileSync(join(folder, name), "utf8").split(without("+"));
  if (parts.length !== 2) throw new Error(`the diff fits ${name} ${parts.length - 1} times instead of once`);
  writeFileSync(join(folder, name), parts.join(without("-")));
}

function save(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

async function checkOutput({ text, markers }: Block, terminal: Terminal, { position, background }: Progress): Promise<string | undefined> {
  const missing = (): string | undefined =>
    findMissingLine(text, terminal.printedSince(position), { numbersVary: markers.output === NUMBERS_VARY });
  await waitUntil(() => missing() === undefined || background.every(({ exitCode }) => exitCode !== undefined), LATE_OUTPUT_MS);
  const line = missing();
  return line === undefined ? undefined : `the output lacks this line, or has it earlier: ${line}`;
}

/** `first` and the blocks that continue it. */
function partsOfScript(first: Block, blocks: readonly Block[]): Block[] {
  const later = blocks.filter((block) => block.line > first.line && actionOf(block) === "script");
  const end = later.findIndex(({ markers }) => markers.continue === undefined);
  return [first, ...(end === -1 ? later : later.slice(0, end))];
}

/** Each part keeps the line numbers that it has in the page, so a stack trace points into the page. */
function programOf(parts: readonly Block[]): string {
  return parts.reduce((program, { line, text }, index) => {
    const before = index === 0 ? "" : program + PAUSE;
    return before + "\n".repeat(line + 1 - before.split("\n").length) + text;
  }, "");
}
