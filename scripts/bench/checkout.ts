/** Provides the other side of a comparison: a directory as it is, or a commit as a temporary checkout with its own dependencies. It
 *  changes neither the repository nor its work tree. */

import { existsSync, mkdirSync, renameSync, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { CommandFailure, messageOf, usageFailure } from "../../command/failure.ts";
import { OWN_RUNTIME } from "../../command/runtimes.ts";
import { type ChildResult, runChild } from "./child.ts";
import { TESTNET_SCRIPT } from "./cluster.ts";
import { inDirectory } from "./harness.ts";

export interface Checkout {
  /** For people: a short hash, or the directory. */
  readonly name: string;
  readonly root: string;
  /** Absent if the files may differ from every commit. */
  readonly commit?: string;
}

export interface CheckoutContext {
  /** The repository in which a commit is looked up. */
  readonly repository: string;
  /** The command that installs the dependencies of a checkout. */
  readonly install: readonly [command: string, ...args: string[]];
  /** A directory that keeps the checkout of a commit for later runs. */
  readonly cache?: string | undefined;
  readonly say: (line: string) => void;
  readonly signal: AbortSignal;
}

/** Both sides run on this process's runtime, so no install script has to fetch one. */
export const INSTALL: CheckoutContext["install"] =
  OWN_RUNTIME === "deno" ? [process.execPath, "install", "--frozen"] : ["npm", "ci", "--ignore-scripts", "--no-audit", "--no-fund"];

const STEP_DEADLINE_MS = 600_000;
const NAME_DIGITS = 8;

/** Runs `work` with the checkout that `wanted` names. A directory with a testnet wins over a commit of the same name. A temporary
 *  checkout is removed however `work` ends. Throws CommandFailure "usage" or "environment" if there is no usable checkout. */
export async function withCheckout<Result>(
  wanted: string,
  context: CheckoutContext,
  work: (checkout: Checkout) => Promise<Result>,
): Promise<Result> {
  // Package managers run a script in the project's root, and INIT_CWD is where the user is.
  const path = resolve(process.env.INIT_CWD ?? "", wanted);
  if (existsSync(join(path, TESTNET_SCRIPT))) {
    if (!existsSync(join(path, "node_modules"))) throw usageFailure(`--against: ${path} has no node_modules; run npm ci there first`);
    return work({ name: path, root: path });
  }
  const commit = await findCommit(wanted, context);
  if (commit === undefined) {
    if (existsSync(path) && statSync(path).isDirectory()) throw usageFailure(`--against: ${path} has no ${TESTNET_SCRIPT}`);
    throw usageFailure(
      `--against: ${JSON.stringify(wanted)} is neither a directory nor a commit of ${context.repository}; a shallow clone needs git fetch --unshallow`,
    );
  }
  const { cache } = context;
  const name = commit.slice(0, NAME_DIGITS);
  const kept = cache === undefined ? undefined : { name, root: join(cache, commit), commit };
  if (kept !== undefined && existsSync(kept.root)) return work(kept);
  if (cache !== undefined) mkdirSync(cache, { recursive: true });
  return inDirectory(async (directory) => {
    const checkout = { name, root: join(directory, "checkout"), commit };
    const archive = join(directory, "checkout.tar");
    mkdirSync(checkout.root);
    await runStep(["git", "archive", "--output", archive, commit], context.repository, context);
    await runStep(["tar", "-xf", archive], checkout.root, context);
    if (!existsSync(join(checkout.root, TESTNET_SCRIPT))) throw usageFailure(`--against: commit ${checkout.name} has no ${TESTNET_SCRIPT}`);
    context.say(`installing the dependencies of ${checkout.name} in ${checkout.root}`);
    await runStep(context.install, checkout.root, context);
    if (kept !== undefined) renameSync(checkout.root, kept.root);
    return work(kept ?? checkout);
  }, cache);
}

type Command = CheckoutContext["install"];

async function findCommit(wanted: string, context: CheckoutContext): Promise<string | undefined> {
  const command: Command = ["git", "rev-parse", "--verify", "--quiet", "--end-of-options", `${wanted}^{commit}`];
  const { exitCode, output } = await attempt(command, context.repository, context);
  return exitCode === 0 ? output[0] : undefined;
}

async function runStep(command: Command, cwd: string, context: CheckoutContext): Promise<void> {
  const { exitCode, errors } = await attempt(command, cwd, context);
  if (exitCode === 0) return;
  throw new CommandFailure("environment", [`--against: ${command.join(" ")} ended with exit code ${exitCode}`, ...errors].join("\n  "));
}

async function attempt([command, ...args]: Command, cwd: string, { signal }: CheckoutContext): Promise<ChildResult> {
  try {
    return await runChild({ command, args, cwd, signal, deadlineMs: STEP_DEADLINE_MS });
  } catch (cause) {
    signal.throwIfAborted();
    throw new CommandFailure("environment", `--against needs ${command}, which did not start: ${messageOf(cause)}`, { cause });
  }
}

/** The path of one of today's files in a checkout. Releases up to 0.7.0 have the exchange's folders at the top level. */
export const pathIn = (root: string, path: string): string => (existsSync(join(root, "exchange")) ? path : path.replace(/^exchange\//, ""));
