/** Runs `sealstone index` and `index check`. */

import process from "node:process";
import { createLightClient } from "../../../client/light_client.ts";
import { withAdvice } from "../../../client/modules/failures.ts";
import type { Rpc } from "../../../client/rpc.ts";
import { CommandFailure, escapeControls, usageFailure } from "../../../command/failure.ts";
import { formatTable, type JsonChoice, printResult } from "../../../command/result.ts";
import { succeeded, type TrustChoice } from "../../../command/sdk/client.ts";
import { checkpointOf, rpcOf } from "../../../command/sdk/node_option.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { MODULES } from "../../../modules/index.ts";
import { readConfig } from "../../../node/config/config.ts";
import { type ApplicationChain, chainOf } from "../../../node/machine/application.ts";
import { useNativeBytes } from "../../../node/machine/native_bytes.ts";
import { withApplication } from "../../../node/modules/application_file.ts";
import { loadNodeParts } from "../../../node/modules/host.ts";
import { createVerifiers } from "../../../node/modules/proofs/verifiers.ts";
import { type AddMetrics, type Listening, serveProgramMetrics } from "../../../node/rpc/metrics/program_server.ts";
import { type Height, parseHash } from "../../../types/ids.ts";
import { check } from "./check.ts";
import { type DatabaseChoice, withDatabase } from "./database/open.ts";
import { type FollowOptions, follow, type Patience, patiently } from "./follow.ts";
import { responseOf } from "./source.ts";

interface Choice extends DatabaseChoice, TrustChoice, JsonChoice {
  readonly application?: string | undefined;
  readonly config?: string | undefined;
}

const PROGRESS_EVERY_MS = 60_000;

export async function runIndexer(choice: Choice & { readonly once?: boolean; readonly metrics?: Listening }): Promise<void> {
  const { once = false, metrics } = choice;
  const ending = new AbortController();
  const stop = (): void => ending.abort();
  const { onProgress, onWait, addMetrics, print } = createStatus(choice);
  const server = metrics && (await serveProgramMetrics(addMetrics, metrics));
  // An interrupted --once must not end like one that has caught up, and a kill loses nothing.
  if (!once) process.once("SIGINT", stop).once("SIGTERM", stop);
  try {
    await withChain(choice, { access: "write", signal: ending.signal, onWait: once ? undefined : onWait }, async (options) => {
      const untilHeight = once ? responseOf(await options.rpc.status()).executedHeight : undefined;
      await follow({ ...options, untilHeight, onProgress });
    });
  } catch (error) {
    if (!ending.signal.aborted || error !== ending.signal.reason) throw error;
  } finally {
    process.off("SIGINT", stop).off("SIGTERM", stop);
    server?.close();
  }
  print();
}

export async function runCheck(choice: Choice): Promise<void> {
  const result = await withChain(choice, { access: "read", signal: new AbortController().signal }, (options) => {
    const light = createLightClient({ rpc: options.rpc, chainId: options.chain.chainId, checkpoint: checkpointOf(choice) });
    async function proveHeader(height: Height) {
      const proven = await light.block(height);
      return succeeded(proven.ok ? proven : withAdvice(proven)).header;
    }
    return check({ ...options, proveHeader });
  });
  const { height, certifiedBy, balances, positions, differences, differenceCount } = result;
  const rows = [["table", "key", "index", "chain"], ...differences.map(({ table, key, index, chain }) => [table, key, index, chain])];
  const scope = `Height ${height}, proven by the certificate of block ${certifiedBy}: ${balances} balances and ${positions} positions.`;
  const text = `${scope}\n${differenceCount === 0 ? "The index equals the chain." : formatTable(rows, { right: [2, 3] })}`;
  printResult(result, { json: choice.json, text, pipe: "text" });
  if (differenceCount === 0) return;
  throw new CommandFailure(
    "safety",
    `the index differs from the chain (${differenceCount} in all). Restore a backup, or index into an empty database`,
  );
}

function withChain<Result>(
  choice: Choice,
  { access, ...patience }: Patience & { readonly access: "read" | "write" },
  work: (options: FollowOptions) => Promise<Result>,
): Promise<Result> {
  useNativeBytes();
  const rpc = rpcOf(choice);
  return withDatabase(choice, access, async (database) => {
    const chain = await readChain(choice, rpc, patience);
    const proofVerifiers = createVerifiers(await loadNodeParts(chain.modules));
    try {
      return await work({ ...patience, rpc, database, chain: { ...chain, proofVerifiers } });
    } finally {
      await proofVerifiers.stop();
    }
  });
}

async function readChain({ application, config, chain, node }: Choice, rpc: Rpc, patience: Patience): Promise<ApplicationChain> {
  const modules = await withApplication(MODULES, application);
  const { genesis } = await patiently(patience, async () => responseOf(await rpc.genesis({ signal: patience.signal }), node));
  const chainId = chainIdOf(genesis);
  if (chain !== undefined && parseHash(chain.toLowerCase()) !== chainId)
    throw usageFailure(`the node runs chain ${chainId}, not that of --chain`);
  if (config !== undefined) return chainOf(genesis, await readConfig(config), modules);
  if (genesis.origin !== undefined)
    throw usageFailure("this chain began with the state of another. Name a node's configuration with --config");
  return { genesis, chainId, modules, switches: {}, stateFile: "" };
}

/** Prints the cursor once a minute and after a wait, and each new reason to wait. */
function createStatus({ json }: JsonChoice) {
  let cursor: Parameters<NonNullable<FollowOptions["onProgress"]>>[0] | undefined;
  let printedMs = Number.NEGATIVE_INFINITY;
  const reasons = new Set<string>();
  function print(): void {
    if (cursor === undefined) return;
    printedMs = performance.now();
    const text = cursor.height < 0 ? "The index begins at genesis." : `The index is at height ${cursor.height}, ${cursor.time}.`;
    printResult(cursor, { json, text, pipe: "text" });
  }
  const addMetrics: AddMetrics = ({ gauge }) => {
    gauge("indexer_height", "The last height in the index.", () => cursor?.height);
    gauge("indexer_block_timestamp_seconds", "The time of that block, or 0.", () => (cursor?.time ? Date.parse(cursor.time) / 1_000 : 0));
  };
  return {
    print,
    addMetrics,
    onProgress({ height, time }: NonNullable<typeof cursor>): void {
      cursor = { height, time };
      if (reasons.size > 0 || performance.now() - printedMs >= PROGRESS_EVERY_MS) print();
      reasons.clear();
    },
    onWait(reason: string): void {
      if (reasons.has(reason)) return;
      if (reasons.size > 1) reasons.clear();
      reasons.add(reason);
      process.stderr.write(escapeControls(`Waiting. ${reason}\n`));
    },
  };
}
