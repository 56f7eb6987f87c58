/** Runs one node from its start to its end, for the `validator` command and for `sealstone/node`. It restarts the node after state sync
 *  and after a full disk. The calling thread must run nothing else, because every unhandled error in it ends the node. */

import process from "node:process";
import { EXIT_CODES, exitCodeOf, messageOf } from "../../command/failure.ts";
import { fullDiskOf } from "../../storage/files/full_disk.ts";
import type { NodeConfig } from "../config/config.ts";
import { passphraseOfText, readPassphrase } from "../config/passphrase.ts";
import { withReadFailure } from "../driver/store_errors.ts";
import type { ReplaceableParts } from "../machine/machine.ts";
import type { ListedEntry } from "../modules/entry.ts";
import { type RunningNode, startNode } from "../node.ts";
import type { NodeExit } from "../shutdown.ts";
import { requireFreeSpace, waitForFreeSpace } from "./free_space.ts";
import type { Logger } from "./logger.ts";

export interface RunOptions {
  readonly modules: readonly ListedEntry[];
  /** Used instead of `passphraseFile`. */
  readonly passphrase?: string | undefined;
  /** Read instead of the environment variable that the configuration names. */
  readonly passphraseFile: string | undefined;
  readonly acceptMissingCounter: boolean;
  readonly resumeSigning: boolean;
  readonly parts: ReplaceableParts;
}

export interface NodeOwner {
  readonly log: Logger;
  /** Resolves when the node is to stop. A request during a start takes effect after it. */
  readonly asked: Promise<{ readonly signal?: string }>;
  /** Called after the start, and after each restart. */
  readonly onReady: (node: RunningNode, start: { readonly isFirst: boolean }) => void;
}

/** TH7: a builder's halves part only on request. */
const mayPart = ({ builder, threads }: NodeConfig): boolean => builder === undefined || threads !== undefined;

/** Resolves when the node has ended, and rejects if a start fails. After an unhandled error it resolves at once, without stopping the
 *  node's parts. */
export async function runNode(config: NodeConfig, options: RunOptions, owner: NodeOwner): Promise<Pick<NodeExit, "exitCode" | "reason">> {
  const { log, asked, onReady } = owner;
  const crashed = watchForCrash(log);
  const passphrase =
    options.passphrase === undefined
      ? await readPassphrase(config.passphraseEnv, options.passphraseFile)
      : passphraseOfText(options.passphrase, 'the option "passphrase"');
  const { acceptMissingCounter, resumeSigning, parts, modules } = options;
  const vouched = { acceptMissingCounter, resumeSigning };
  const start = (port: number, vouchedFor: typeof vouched): Promise<RunningNode> =>
    startNode({ ...config, rpc: { ...config.rpc, port } }, { modules, passphrase, log, mayPart, ...vouchedFor, ...parts });
  await requireFreeSpace(config.dataDirectory);
  let node = await start(config.rpc.port, vouched);
  for (let isFirst = true; ; isFirst = false) {
    onReady(node, { isFirst });
    const end = await Promise.race([asked, node.ended, crashed]);
    if (!("exitCode" in end)) {
      log.info(end, "shutting down");
      await node.stop();
      log.info("stopped");
      return { exitCode: EXIT_CODES.ok, reason: "stopped" };
    }
    // The node keeps its RPC port across an internal restart.
    const port = Number(new URL(node.rpcUrl).port);
    // The operator's confirmations apply to the first start. R17: only a resumption that is under way goes on.
    const remaining = { acceptMissingCounter: false, resumeSigning: node.isResuming() };
    const startAgain = (): Promise<RunningNode> => start(port, remaining);
    if (end.startsAgain) {
      node = await startAgain();
      continue;
    }
    const again = await startWithFreeSpace(end, { config, log, port, start: startAgain, until: Promise.race([asked, crashed]) });
    if (again === undefined) {
      const exit = { exitCode: end.exitCode, reason: end.reason };
      log.fatal(exit, "ended");
      return exit;
    }
    node = again;
  }
}

/** Restarts a node that a full disk stopped, as soon as there is free space. Undefined if it stopped for another reason, or is asked to
 *  stop meanwhile. */
async function startWithFreeSpace(
  end: NodeExit,
  given: {
    readonly config: NodeConfig;
    readonly log: Logger;
    readonly port: number;
    readonly start: () => Promise<RunningNode>;
    readonly until: Promise<unknown>;
  },
): Promise<RunningNode | undefined> {
  const { config, log, port, start } = given;
  const shutdown = new AbortController();
  void given.until.then(() => shutdown.abort());
  for (let path = end.waitsForSpaceOf; path !== undefined && !shutdown.signal.aborted;) {
    await waitForFreeSpace({ path, dataDirectory: config.dataDirectory, rpc: { ...config.rpc, port }, log, signal: shutdown.signal });
    if (shutdown.signal.aborted) return undefined;
    log.info("the disk has free space again: starting from the store");
    try {
      return await start();
    } catch (error) {
      const full = fullDiskOf(error);
      if (full?.isWorthWaiting !== true) throw error;
      path = full.path ?? path;
    }
  }
  return undefined;
}

/** An unhandled error is a bug. The state of the thread is then unknown, so it does no further work. */
function watchForCrash(log: Logger): Promise<NodeExit> {
  return new Promise((resolve) => {
    const onCrash = (thrown: unknown): void => {
      const error = withReadFailure(thrown);
      log.fatal({ err: error }, error === thrown ? "crashed" : "halted");
      resolve({ exitCode: exitCodeOf(error), reason: messageOf(error), waitsForSpaceOf: undefined, startsAgain: false });
    };
    process.once("uncaughtException", onCrash);
    process.once("unhandledRejection", onCrash);
  });
}
