/** `index check`: rebuilds the state at the cursor, compares the tables with it, and proves that state by a certificate (IX6). */

import type { LightClient } from "../../../client/light_client.ts";
import { CommandFailure } from "../../../command/failure.ts";
import { pause } from "../../../command/pause.ts";
import { type Comparison, compare } from "./compare.ts";
import { readProgress, requireChain } from "./database/schema.ts";
import { readSnapshot } from "./database/snapshots.ts";
import { type FollowOptions, replayTo } from "./follow.ts";
import { openReplay, type Replay } from "./replay.ts";
import { fetchBlocks, POLL_MS } from "./source.ts";

export interface CheckOptions extends Pick<FollowOptions, "rpc" | "chain" | "database" | "signal"> {
  /** A final block's header, verified against the validators' certificate. Throws CommandFailure. */
  readonly proveHeader: (...height: Parameters<LightClient["block"]>) => Promise<{ executedHeight: number; executedRoot: string }>;
}

/** An idle chain makes a block each second. */
const CERTIFICATE_WAIT_MS = 60_000;

export async function check(options: CheckOptions): Promise<Comparison & { readonly height: number; readonly certifiedBy: number }> {
  const { chain, database } = options;
  const { replay, ...compared } = await database.transaction("read", async () => {
    const progress = await readProgress(database);
    requireChain(progress, chain.chainId);
    if (progress.height < 0) throw new CommandFailure("liveness", "the index is still empty. Let `sealstone index` run first");
    const opened = await openReplay(chain, await readSnapshot(database));
    await replayTo(opened, progress.height, options);
    return { replay: opened, height: progress.height, ...(await compare(database, opened.ledger)) };
  });
  return { ...compared, certifiedBy: await proveState(replay, options) };
}

/** Headers name only some state roots, so it executes on until one names this state or a later one. Returns that header's height. */
async function proveState(replay: Replay, { rpc, signal, proveHeader }: CheckOptions): Promise<number> {
  const { ledger } = replay;
  const { height } = ledger;
  const roots = new Map<number, string>([[height, ledger.root]]);
  for (const untilMs = performance.now() + CERTIFICATE_WAIT_MS; performance.now() < untilMs; await pause(POLL_MS, signal)) {
    for (const next of await fetchBlocks(rpc, ledger.height + 1, signal)) {
      const { header } = next.block;
      if (header.executedHeight >= height) {
        const { executedHeight, executedRoot } = await proveHeader(header.height);
        if (roots.get(executedHeight) === executedRoot) return header.height;
        const advice = "The node has served another history: index into an empty database, from a node that you trust";
        throw new CommandFailure("safety", `the validators have certified another state at height ${executedHeight}. ${advice}`);
      }
      roots.set(header.height, (await replay.execute(next)).stateRoot);
    }
  }
  throw new CommandFailure("liveness", `no block certifies the state at height ${height} yet. See \`sealstone why\``);
}
