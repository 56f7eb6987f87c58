/** Keeps the files of a failed run with its trace, and says where they are (DB5, DB8). All kept runs together have a limit (DB6), and only
 *  the owner reads them (DB7). */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join, resolve } from "node:path";
import process from "node:process";
import { messageOf } from "../../command/failure.ts";
import type { Output } from "../../command/output.ts";
import { isPrivateDirectory } from "../../command/testnet_registry.ts";
import type { Verdict } from "../verdict/verdict.ts";
import { bytesBelow, copyWithin, describeBytes, MIB, type Source } from "./copy_within.ts";
import { KEPT_VARIABLE } from "./option.ts";

export interface EndedRun {
  readonly name: string;
  readonly replayCommand: string;
  /** It is violated or inconclusive. */
  readonly isFailed: boolean;
  /** Undefined if the run came to none. */
  readonly verdict: Verdict | undefined;
  /** `--keep`. */
  readonly keep: boolean;
  /** Called only if the run is kept. */
  readonly files: () => RunFiles;
  /** Gets the directory, or undefined if nothing is kept. */
  readonly shrinkCommandOf?: ((directory: string | undefined) => string) | undefined;
}

export interface RunFiles {
  /** By file name. */
  readonly texts?: Readonly<Record<string, string>>;
  /** Directories of nodes that have ended. They are copied. */
  readonly sources?: readonly Source[];
  /** What they lack already. */
  readonly leftOut?: readonly string[];
}

export interface KeptLimits {
  readonly runBytes: number;
  readonly allBytes: number;
  readonly runs: number;
}

export type KeptOutput = Pick<Output, "say" | "event">;

export const KEPT_LIMITS: KeptLimits = { runBytes: 256 * MIB, allBytes: 1_024 * MIB, runs: 50 };

export const SCENARIO_FILE = "scenario.yaml";

const ABOUT_FILE = "run.json";
/** The time in UTC, so that names sort by age. */
const RUN_NAME = /^sealstone-\d{8}T\d{9}Z-\w{6}$/;
const LEFT_OUT_LINES_MAX = 8;

/** Prints the directory, what was left out, and the command that shrinks the run. The caller prints `replayCommand`. Never throws. */
export function keepRun(run: EndedRun, output: KeptOutput, limits = KEPT_LIMITS): void {
  let directory: string | undefined;
  try {
    if (run.keep || (run.isFailed && process.env[KEPT_VARIABLE] !== "off")) directory = write(run, output, limits);
  } catch (error) {
    output.say(`  the files of ${run.name} could not be kept: ${messageOf(error)}`);
  }
  if (run.shrinkCommandOf !== undefined) output.say(`  shrink: ${run.shrinkCommandOf(directory)}`);
}

function write({ name, replayCommand, verdict, files, shrinkCommandOf }: EndedRun, output: KeptOutput, limits: KeptLimits): string {
  const { texts = {}, sources = [], leftOut: lacking = [] } = files();
  const root = prepareRoot();
  const directory = mkdtempSync(join(root, `sealstone-${new Date().toISOString().replace(/[-:.]/g, "")}-`));
  const writeText = (file: string, text: string): void => writeFileSync(join(directory, file), text, { mode: 0o600 });
  const about = { name, replayCommand, shrinkCommand: shrinkCommandOf?.(directory) };
  // It comes first, so that a directory that stays incomplete is removed in its turn.
  writeText(ABOUT_FILE, `${JSON.stringify(about, undefined, 2)}\n`);
  for (const [file, text] of Object.entries(texts)) writeText(file, text);
  const leftOut = [...lacking, ...copyWithin(sources, directory, limits.runBytes - bytesBelow(directory))];
  writeText(ABOUT_FILE, `${JSON.stringify({ ...about, leftOut, verdict }, undefined, 2)}\n`);
  removeOldest(root, { except: directory, limits });
  const bytes = bytesBelow(directory);
  output.say(`  kept: ${directory} (${describeBytes(bytes)}: ${readdirSync(directory).sort().join(", ")})`);
  for (const what of leftOut.slice(0, LEFT_OUT_LINES_MAX)) output.say(`  left out: ${what}`);
  if (leftOut.length > LEFT_OUT_LINES_MAX) output.say(`  left out: ${leftOut.length - LEFT_OUT_LINES_MAX} more, which ${ABOUT_FILE} lists`);
  output.event({ type: "keptRun", ...about, directory, bytes, leftOut });
  return directory;
}

/** In the shared temporary directory, one that another user has created in advance is refused. */
function prepareRoot(): string {
  const chosen = process.env[KEPT_VARIABLE] ?? "";
  const isDefault = chosen === "" || chosen === "off";
  const root = isDefault ? join(tmpdir(), `sealstone-kept-${userInfo().uid}`) : resolve(chosen);
  mkdirSync(root, { recursive: true, mode: 0o700 });
  if (!isDefault || isPrivateDirectory(root)) return root;
  throw new Error(`${root} must be a directory that belongs to you alone (mode 0700); remove it, or set ${KEPT_VARIABLE}`);
}

function removeOldest(root: string, { except, limits }: { readonly except: string; readonly limits: KeptLimits }): void {
  const others = readdirSync(root, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && RUN_NAME.test(entry.name))
    .map(({ name }) => join(root, name))
    .filter((path) => path !== except && existsSync(join(path, ABOUT_FILE)));
  let bytes = bytesBelow(except);
  for (const [newer, path] of others.sort().reverse().entries()) {
    bytes += bytesBelow(path);
    if (bytes > limits.allBytes || newer + 1 >= limits.runs) rmSync(path, { recursive: true, force: true });
  }
}
