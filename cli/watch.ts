/** `sealstone watch`: prints one line for each final block, without gaps, until Ctrl-C or until its output is closed. */

import process from "node:process";
import { setTimeout as pause } from "node:timers/promises";
import type { Command } from "commander";
import { integerOf } from "../command/options.ts";
import { answered, fetchJson, type NodeChoice, nodeOption, readAs, rpcOf } from "../command/sdk/node_option.ts";
import { blocksRoute } from "../types/rpc/chain.ts";
import { select } from "../types/schema/index.ts";

const blocksSchema = select(blocksRoute.response, [{ blocks: ["height", "hash", "transactionCount", "timeMs"] }]);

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
    .description("print a line for each final block")
    .option("--from <height>", "the first height (default: the newest block)")
    .option("--count <blocks>", "stop after this many blocks")
    .option("--json", "print each block as one line of JSON")
    .addOption(nodeOption())
    .action(watch);
}

async function watch(options: WatchOptions): Promise<void> {
  const { finalHeight } = answered(await rpcOf(options).status(), options);
  const range = { min: 1, max: Number.MAX_SAFE_INTEGER };
  let next = integerOf(options.from, { ...range, max: 1e15 - 1, name: "--from", fallback: Math.max(1, finalHeight) });
  let left = integerOf(options.count, { ...range, max: 1e15 - 1, name: "--count", fallback: Number.MAX_SAFE_INTEGER });
  while (left > 0) {
    const path = `blocks?from=${next}&count=${Math.min(PAGE, left)}`;
    const json = await fetchJson(options, path);
    const { blocks } = readAs(json, blocksSchema, { node: options.node, path });
    for (const [index, block] of blocks.entries()) {
      const { height, hash, transactionCount, timeMs } = block;
      const text = `${height}  ${new Date(timeMs).toISOString()}  ${transactionCount} transactions  ${hash}`;
      // --json passes on every field of the node, also those that this version does not know.
      const whole = { ...block, ...(json as { readonly blocks: readonly object[] }).blocks[index] };
      process.stdout.write(`${options.json === true ? JSON.stringify(whole) : text}\n`);
      next = height + 1;
      left--;
    }
    if (blocks.length === 0) await pause(LOOK_INTERVAL_MS);
  }
}
