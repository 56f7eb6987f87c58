/** CL88: turns the verified blocks into payloads, and resumes after a cursor. */

import { type ChainId, Height } from "../../types/ids.ts";
import { HEIGHT_MAX } from "../../types/rpc/values.ts";
import { checkKeys, inputError, show } from "../modules/errors.ts";
import { readBlocks } from "./blocks.ts";
import { type RawLog, type RawLogEntry, RawLogError, type RawLogFollowOptions } from "./interface.ts";
import type { Limits, LogNodes, LogSettings } from "./nodes.ts";
import { decodePack } from "./pack.ts";
import { createPackFilter, type PackCounts } from "./repeats.ts";

interface Start {
  /** Undefined without a cursor. */
  readonly chain: string | undefined;
  readonly height: Height;
  /** So many payloads of that block were handled before. */
  readonly handled: number;
}

const CURSOR = /^([0-9a-f]{16}):([1-9]\d{0,14}):(\d{1,9})$/;
const chainOf = (chainId: ChainId): string => chainId.slice(0, 16);

export function createFollow(nodes: LogNodes, { deadlineMs, requestDeadlineMs }: LogSettings): RawLog["follow"] {
  async function* follow(start: Start, signal: AbortSignal | undefined): AsyncGenerator<RawLogEntry, void> {
    const limits = (): Limits => ({ untilMs: performance.now() + deadlineMs, signal });
    const isAborted = (): boolean => signal?.aborted === true;
    try {
      const chain = chainOf((await nodes.ask((node) => Promise.resolve(node), limits())).chainId);
      if ((start.chain ?? chain) !== chain) throw inputError("`after` is a cursor of another chain.");
      let counts: PackCounts | undefined;
      for await (const block of readBlocks(nodes, { from: start.height, patienceMs: requestDeadlineMs, limits })) {
        const { height, timeMs } = block.header;
        counts ??= createPackFilter(block.header, (below) => nodes.ask((node) => node.block(below), limits()));
        const prefix = `${chain}:${height}:`;
        const handled = height === start.height ? start.handled : 0;
        let count = 0;
        for (const [index, hash] of block.hashes.entries()) {
          const bytes = block.transactions[index] as Uint8Array;
          const pack = decodePack(bytes);
          if (pack !== undefined && !(await counts(pack, { hash, timeMs }))) continue;
          for (const payload of pack?.payloads ?? [bytes]) {
            if (isAborted()) return;
            // A view would keep the whole page in memory.
            if (++count > handled) yield { data: payload.slice(), height, timeMs, cursor: prefix + count };
          }
        }
      }
    } catch (error) {
      if (!(isAborted() && error instanceof RawLogError)) throw error;
    }
  }

  return (options = {}) => follow(startOf(options), options.signal);
}

function startOf(options: RawLogFollowOptions): Start {
  checkKeys(options, ["after", "fromHeight", "signal"], "follow({ after: entry.cursor })");
  const { after, fromHeight = 1 } = options;
  if (!Number.isInteger(fromHeight) || fromHeight < 1 || fromHeight > HEIGHT_MAX)
    throw inputError(`\`fromHeight\` must be a height from 1 on, not ${show(fromHeight)}.`);
  if (after === undefined) return { chain: undefined, height: Height.of(fromHeight), handled: 0 };
  const [, chain, height, handled] = CURSOR.exec(after) ?? [];
  if (chain === undefined) throw inputError(`\`after\` must be the \`cursor\` of an entry, not ${show(after)}.`);
  return { chain, height: Height.of(Number(height)), handled: Number(handled) };
}
