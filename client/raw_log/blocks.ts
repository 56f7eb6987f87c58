/** CL88: reads consecutive final blocks with their bodies, and verifies them. One certificate proves a whole page. */

import { bodyRootOf, hashHeader } from "../../crypto/hashes.ts";
import { BLOCK_BYTES_MAX, type Block, type BlockHeader } from "../../types/blocks/block.ts";
import { decodeBlockInPlace } from "../../types/blocks/block_parts.ts";
import { Height, type TransactionHash } from "../../types/ids.ts";
import { REPLAY_PAGE, replayRoute } from "../../types/rpc/replay.ts";
import { pause } from "../events.ts";
import { type Limits, type LogNode, type LogNodes, type Refusal, unanswered } from "./nodes.ts";
import { hashOf, partsOf } from "./pack.ts";

export interface ProvenBlock extends Pick<Block, "header" | "transactions"> {
  readonly hashes: readonly TransactionHash[];
}

/** The last block of a page may begin just below the limit, and has its entry of the operation log behind it. */
const PAGE_BYTES_MAX = 2 * REPLAY_PAGE.bytes + BLOCK_BYTES_MAX;
/** While there is no new block, the pause doubles between these bounds. */
const POLL_MS = { min: 10, max: 100 } as const;

/** Waits for new blocks without end. `limits` gives those of each page. A node that shows no block for `patienceMs` is left. */
export async function* readBlocks(
  nodes: LogNodes,
  { from, patienceMs, limits }: { readonly from: Height; readonly patienceMs: number; readonly limits: () => Limits },
): AsyncGenerator<ProvenBlock, never> {
  let next = from;
  let waitedMs = 0;
  for (;;) {
    const { blocks } = await nodes.ask((node, signal) => readPage(node, { from: next, waitMs: patienceMs, signal }), limits());
    yield* blocks;
    next = Height.plus(next, blocks.length);
    if (blocks.length > 0) waitedMs = 0;
    else if (waitedMs >= patienceMs) {
      nodes.leave();
      waitedMs = 0;
    } else {
      const pauseMs = Math.min(Math.max(POLL_MS.min, waitedMs), POLL_MS.max);
      await pause(pauseMs, limits().signal);
      waitedMs += pauseMs;
    }
  }
}

/** `waitMs` is added to the request's deadline, since a page may have megabytes. */
async function readPage(
  node: LogNode,
  { from, waitMs, signal }: { readonly from: Height; readonly waitMs: number; readonly signal: AbortSignal },
): Promise<{ readonly ok: true; readonly blocks: readonly ProvenBlock[] } | Refusal> {
  const read = (bytes: unknown) => partsOf(bytes as Uint8Array);
  const page = await node.rpc.call(replayRoute, { from }, { bytesMax: PAGE_BYTES_MAX, read, waitMs, signal });
  if (!page.ok) return unanswered(page);
  const blocks: ProvenBlock[] = [];
  let last: BlockHeader | undefined;
  // Every second part is an entry of the operation log.
  for (let index = 0; index < page.value.length; index += 2) {
    const block = decodeBlockInPlace(page.value[index] as Uint8Array);
    if (block === undefined) return { ok: false, reason: "malformedBlock" };
    const { header, transactions } = block;
    if (header.height !== from + blocks.length || (last !== undefined && header.parentHash !== hashHeader(last))) return OTHER_BLOCK;
    const hashes = transactions.map(hashOf);
    if (bodyRootOf(hashes) !== header.bodyRoot) return { ok: false, reason: "otherBody" };
    blocks.push({ header, transactions, hashes });
    last = header;
  }
  if (last === undefined) return { ok: true, blocks };
  const certified = await node.header(last.height);
  if (!certified.ok) return certified;
  return hashHeader(certified.header) === hashHeader(last) ? { ok: true, blocks } : OTHER_BLOCK;
}

const OTHER_BLOCK: Refusal = { ok: false, reason: "otherBlock" };
