/** Serves executed blocks to indexers. */

import { setImmediate as nextTurn } from "node:timers/promises";
import { encodeReplayBlock } from "../../../storage/logs/replay_codec.ts";
import { concatBytes } from "../../../types/bytes.ts";
import { Height } from "../../../types/ids.ts";
import { REPLAY_PAGE, replayRoute } from "../../../types/rpc/replay.ts";
import { ask } from "../../threads/ask.ts";
import type { NodeCore } from "../core.ts";
import { busy, failureResponse, pruned } from "../http/errors.ts";
import type { ServedRoute } from "../http/serve.ts";
import { serveStored } from "../http/serve_stored.ts";

/** Blocks that are read before the event loop gets its turn. */
const SLICE = 16;
const REQUESTS_MAX = 32;

/** It reads one page at a time, so that any number of clients delays the execution of blocks by one slice in each turn. */
export function serveReplay(core: NodeCore): ServedRoute {
  let requests = 0;
  let previous: Promise<unknown> = Promise.resolve();
  return serveStored(core, replayRoute, ({ from }) => {
    if (requests >= REQUESTS_MAX) return failureResponse(busy(`${requests} requests for blocks are under way already`));
    requests++;
    const page = previous.then(() => readPage(core, from)).finally(() => requests--);
    previous = Promise.allSettled([page]).then(() => nextTurn());
    return page;
  });
}

async function readPage(core: NodeCore, from: Height): Promise<Response> {
  if (from < core.oldestHeight) return failureResponse(pruned(from, core));
  const parts: Uint8Array[] = [];
  for (let bytes = 0; bytes < REPLAY_PAGE.bytes && parts.length < REPLAY_PAGE.blocks;) {
    const stored = await ask(core, "blockAt", Height.plus(from, parts.length));
    // After state sync, a node has some blocks that it never executed.
    if (
      stored !== undefined &&
      stored.operation === undefined &&
      parts.length === 0 &&
      from + REPLAY_PAGE.blocks < core.replica.executedHeight
    )
      return failureResponse({ ...pruned(from, core), message: `this node began from a snapshot above height ${from}` });
    if (stored?.operation === undefined) break;
    const part = encodeReplayBlock({ block: stored.block, operation: stored.operation });
    parts.push(part);
    bytes += part.length;
    if (parts.length % SLICE === 0) await nextTurn();
  }
  return new Response(concatBytes(parts) as Uint8Array<ArrayBuffer>, { headers: { "content-type": replayRoute.contentType } });
}
