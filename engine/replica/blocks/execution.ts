/** Executes final blocks in order and remembers recent state roots, against which header roots are validated. R7: each height exactly
 *  once, in order. It never decides what is final. */

import { assert } from "../../../types/assert.ts";
import type { Bid } from "../../../types/blocks/bid.ts";
import type { BlockHeader } from "../../../types/blocks/block.ts";
import { type BlockHash, Height, type StateRoot, type View } from "../../../types/ids.ts";
import { EXECUTION_LAG_MAX } from "../../../types/limits.ts";
import type { InclusionList } from "../../../types/sealing/inclusion_list.ts";
import type { Opening, OpenResult } from "../../../types/sealing/sealing.ts";
import { isCommon } from "../../../types/sync/common_heights.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import type { Writable } from "../../../types/writable.ts";
import { encodeEpochPart } from "../epochs/snapshot_part.ts";
import type { FinalizedBlock } from "../interface.ts";
import type { Outbox } from "../outbox.ts";
import { type AppliedBlock, applyBlock, type ExecutionParts } from "./apply_block.ts";
import type { BlockTransactions } from "./contents.ts";
import { createSnapshotSchedule } from "./snapshot_schedule.ts";

/** How far back roots are remembered: enough for any header within the execution lag of any block of the tree. */
export const ROOTS_KEPT = 4 * EXECUTION_LAG_MAX;
/** E26: after a long time without CCs, a header may name one of the snapshot heights that were executed in one batch. */
export const COMMON_ROOTS_KEPT = 16;

const NO_KEYGEN = new Uint8Array(0);

export interface ExecutedHeight {
  readonly height: Height;
  readonly root: StateRoot;
}

export interface FinalPosition {
  readonly height: Height;
  readonly blockHash: BlockHash;
  readonly view: View;
}

export interface Execution {
  readonly final: FinalPosition;
  /** The root after `height`, while remembered. */
  rootAt(height: Height): StateRoot | undefined;
  /** Executes the block after `final`; its finality, result and effect go to `outbox`. */
  execute(next: ExecutableFinalBlock, outbox: Outbox): { readonly finalized: FinalizedBlock; readonly applied: AppliedBlock };
}

export interface ExecutableFinalBlock {
  readonly blockHash: BlockHash;
  readonly header: BlockHeader;
  readonly transactions: BlockTransactions;
  readonly bid: Bid | undefined;
  readonly lists: readonly InclusionList[];
  readonly certificate: Certificate;
  /** E6: the certificate is of this tail block. */
  readonly tail?: BlockHeader | undefined;
  /** The decryption result and its proof for each sealed transaction, then for the bundle. */
  readonly opened: readonly OpenResult[];
  readonly openings: readonly Opening[];
}

/** What the replica itself derives from the chain, for snapshots. */
function derivedPartOf({ keygen, epochs, application }: ExecutionParts): Uint8Array {
  const candidates = application.query("candidates");
  if (epochs !== undefined && candidates.epochDigest !== undefined) return encodeEpochPart(epochs, candidates);
  return keygen?.encode() ?? NO_KEYGEN;
}

export function createExecution(options: {
  readonly parts: ExecutionParts;
  readonly final: FinalPosition;
  /** Roots of recent heights, ascending, up to and including the application's own height. */
  readonly roots: readonly ExecutedHeight[];
  /** A snapshot may be taken every so many heights. */
  readonly snapshotBlocks: number;
  readonly commonHeightsApart: number;
}): Execution {
  const { parts, commonHeightsApart } = options;
  const schedule = createSnapshotSchedule(options);
  const { application } = parts;
  assert(application.height === options.final.height, "the application stands at the final head");
  const roots = new Map<Height, StateRoot>(options.roots.map(({ height, root }) => [height, root]));
  roots.set(application.height, application.root);

  function forgetRoot(height: Height): void {
    if (!isCommon(height, commonHeightsApart)) roots.delete(height);
    else roots.delete(Height.of(Math.max(0, height - COMMON_ROOTS_KEPT * commonHeightsApart)));
  }

  function execute(next: ExecutableFinalBlock, outbox: Outbox): ReturnType<Execution["execute"]> {
    const { blockHash, header, certificate } = next;
    assert(header.height === execution.final.height + 1, "final blocks are executed in order of height");
    assert(header.parentHash === execution.final.blockHash, "a final block extends the final head");
    const { height, view } = header;
    const applied = applyBlock(parts, next);
    const { stateRoot, receipts, bundleReceipts, built, bundle } = applied;
    execution.final = { height, blockHash, view };
    roots.set(height, stateRoot);
    forgetRoot(Height.of(Math.max(0, height - ROOTS_KEPT)));
    outbox.durable.finality.push({ height, blockHash, view, certificate });
    outbox.durable.operations.push({ height, blockHash, stateRoot, receipts, bundleReceipts, openings: next.openings });
    if (schedule.isDueAfter(height, header.bodyBytes + (next.bid?.bundle.length ?? 0))) {
      const snapshot = { ...application.snapshot(), keygen: derivedPartOf(parts) };
      schedule.noteTaken(snapshot.chunks.reduce((sum, { length }) => sum + length, 0));
      outbox.effects.push({ type: "snapshotDue", height, snapshot });
    }
    return { finalized: { blockHash, header, certificate, stateRoot, receipts, built, bundle }, applied };
  }

  const execution: Writable<Execution> = {
    final: options.final,
    rootAt: (height) => roots.get(height),
    execute,
  };
  return execution;
}
