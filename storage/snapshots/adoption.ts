/** E30: restarts a store's history from a state and blocks that state sync has loaded. They are appended in new segments. One atomically
 *  created journal file then makes them the beginning of the history. After a crash before that, the next opening drops the new data;
 *  after it, the old data. The record of what this key has signed stays in the journal. */

import { type Block, blockCodec } from "../../types/blocks/block.ts";
import { Height } from "../../types/ids.ts";
import { invalidCall } from "../errors.ts";
import type { AdoptedHistory, StoredSnapshots } from "../interface.ts";
import type { Beginning, StoredFinality } from "../logs/live_state.ts";
import type { StoreParts } from "../recovery.ts";

export function beginAnew(parts: StoreParts, history: AdoptedHistory, snapshots: Pick<StoredSnapshots, "part">): void {
  const { journal, blocks, finality, operations, evidence } = parts;
  const { snapshot, certificate } = history;
  const { height, root } = snapshot;
  const first = Height.of(height - history.blocks.length + 1);
  const beginning: Beginning = {
    height: first,
    origin: { height, root },
    blocks: blocks.beginAnew(),
    operations: operations.beginAnew(),
    finality: finality.beginAnew(first),
  };
  let last: StoredFinality | undefined;
  for (const [index, blockHash] of history.blocks.entries()) {
    const block = blockOf(snapshots.part(blockHash));
    if (block?.header.height !== first + index) throw invalidCall(`Block ${blockHash} is to begin the history and is not there.`);
    const { height, view } = block.header;
    const entry = { height, blockHash, view, certificate };
    parts.raiseFormatFor({ blocks: [{ blockHash, block }], finality: [entry] });
    last = { entry, block: blocks.append(blockHash, block) };
    finality.append([last]);
  }
  if (last === undefined) throw invalidCall("A history begins with its last block at least.");
  // Blocks above the new head that we voted for are kept, and appended after the loaded ones.
  const voted = [...journal.live.pending.values()].filter((block) => block.height > height);
  const { locations } = blocks.save(voted.map(({ blockHash, location }) => ({ blockHash, block: blocks.read(blockHash, location) })));
  const moved = voted.map((block, index) => ({ ...block, location: locations[index] ?? block.location }));
  for (const log of [blocks, finality, operations]) log.sync();
  journal.live.apply({ records: [], finality: [last], blocks: moved, beginning });
  const ends = { blocks: blocks.end, finality: finality.end, operations: operations.end, evidence: evidence.end };
  journal.rotate({ ...ends, operationHeight: Height.ZERO });
}

function blockOf(bytes: Uint8Array | undefined): Block | undefined {
  const decoded = bytes === undefined ? undefined : blockCodec.decode(bytes);
  return decoded?.ok === true ? decoded.value : undefined;
}
