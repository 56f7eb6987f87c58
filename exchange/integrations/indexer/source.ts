/** Reads blocks from a node, and sorts its failures into those that may pass and those that need the operator. */

import { type Answer, nodeLacks } from "../../../client/http.ts";
import type { Rpc } from "../../../client/rpc.ts";
import { CommandFailure } from "../../../command/failure.ts";
import { nameOf } from "../../../command/sdk/node_option.ts";
import { decodeReplayBlocks, type ReplayBlock } from "../../../storage/logs/replay_codec.ts";
import { BLOCK_BYTES_MAX } from "../../../types/blocks/block.ts";
import { Height } from "../../../types/ids.ts";
import { NOT_SERVED } from "../../../types/rpc/missing.ts";
import { replayRoute } from "../../../types/rpc/replay.ts";
import { Unavailable } from "./database/database.ts";

/** How long to wait when the node has no further block. */
export const POLL_MS = 250;
/** A page, one more block, and its decryption results. */
const RESPONSE_BYTES_MAX = 16 * BLOCK_BYTES_MAX;

/** Some consecutive blocks from this height on. Empty if the node has not executed it yet. */
export async function fetchBlocks(rpc: Rpc, from: number, signal?: AbortSignal): Promise<readonly ReplayBlock[]> {
  function read(body: unknown): readonly ReplayBlock[] | undefined {
    const blocks = body instanceof Uint8Array ? decodeReplayBlocks(body) : undefined;
    return blocks?.every(({ block }, at) => block.header.height === from + at) ? blocks : undefined;
  }
  const answer = await rpc.call(replayRoute, { from: Height.of(from) }, { read, bytesMax: RESPONSE_BYTES_MAX, signal });
  const refusal = !answer.ok && answer.failure.type === "refused" ? answer.failure : undefined;
  // IX8: state sync leaves such a gap too, which is why deployments set `preferBlockSync`.
  if (refusal?.code === "pruned") {
    const archives = refusal.history?.archives?.join(", ") || 'a full node with "history": "all"';
    const advice = `The index is unchanged. Catch up from an archive with --node: ${archives}`;
    throw new CommandFailure("usage", `the index needs the blocks from height ${from} on, but ${refusal.message}. ${advice}`);
  }
  if (nodeLacks(answer) || refusal?.code === NOT_SERVED)
    throw new CommandFailure("usage", `the node does not serve ${replayRoute.path}. Name a node of this release, and no gateway`);
  return responseOf(answer);
}

export function responseOf<Value>(answer: Answer<Value>, node = "the node"): Value {
  if (answer.ok) return answer.value;
  const { failure } = answer;
  throw new Unavailable(`${nameOf(node)}: ${"message" in failure ? failure.message : "no response in time"}`);
}
