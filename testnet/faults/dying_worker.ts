/** SH25: lets a node's first shard worker die in the block in which a market moves. A file in the node's directory asks for it, once. */

import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Machine } from "../../node/machine/machine.ts";

export const dyingWorkerFileOf = (directory: string): string => join(directory, "dying_worker");

export function withDyingWorker(machine: Machine, directory: string): Machine {
  const { local } = machine.ledger;
  if (local?.shardWorkers === undefined) return machine;
  const { shardWorkers } = local;
  const { application, ledger } = local.application;
  const { execute } = application;
  const file = dyingWorkerFileOf(directory);
  application.execute = (block) => {
    const status = ledger?.modules.active.find(({ api }) => api.name === "shards")?.query("status", {});
    const move = status?.ok === true ? status.output : undefined;
    if (move !== undefined && move.market !== 0 && block.timeMs >= Number(move.atMs) && existsSync(file)) {
      rmSync(file);
      // A server throws at a request that it cannot read, and that ends its thread.
      shardWorkers.open(1)?.post(new Uint8Array(0));
    }
    return execute(block);
  };
  return machine;
}
