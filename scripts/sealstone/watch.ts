/** `sealstone watch`: one line for each block as it becomes final, without a gap, until Ctrl-C or a reader that has enough. */

import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import type { Command } from "commander";
import * as z from "zod";
import { answered, fetchJson, type NodeChoice, nodeOption, rpcOf } from "../../node/cli/node_option.ts";
import { integerOf } from "../../node/command/options.ts";

const blocksSchema = z.object({
  blocks: z.array(z.looseObject({ height: z.int(), hash: z.string(), transactionCount: z.int(), timeMs: z.number() })),
});

const LOOK_INTERVAL_MS = 200;
const PAGE = 100;

interface WatchOptions extends NodeChoice {
  readonly from?: string;
  readonly count?: string;
  readonly json?: true;
}

export function addWatch(program: Command): void {
  program
    .command("watch")
    .description("follow the chain: a line for each final block")
    .option("--from <height>", "begin there; at the newest block when left out")
    .option("--count <blocks>", "end after so many")
    .option("--json", "each block as one line of JSON")
    .addOption(nodeOption())
    .action(watch);
}

async function watch(options: WatchOptions): Promise<void> {
  const { finalHeight } = answered(await rpcOf(options).status(), options);
  const range = { min: 1, max: Number.MAX_SAFE_INTEGER };
  let next = integerOf(options.from, { ...range, max: 1e15 - 1, name: "--from", fallback: Math.max(1, finalHeight) });
  let left = integerOf(options.count, { ...range, max: 1e15 - 1, name: "--count", fallback: Number.MAX_SAFE_INTEGER });
  while (left > 0) {
    const { blocks } = blocksSchema.parse(await fetchJson(options, `blocks?from=${next}&count=${Math.min(PAGE, left)}`));
    for (const block of blocks) {
      const { height, hash, transactionCount, timeMs } = block;
      const text = `${height}  ${new Date(timeMs).toISOString()}  ${transactionCount} transactions  ${hash}`;
      process.stdout.write(`${options.json === true ? JSON.stringify(block) : text}\n`);
      next = height + 1;
      left--;
    }
    if (blocks.length === 0) await pause(LOOK_INTERVAL_MS);
  }
}
