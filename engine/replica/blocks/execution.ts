/** Has the ledger execute final blocks in order, and remembers recent state roots, against which header roots are validated. R7: each height exactly
 *  once, in order. SP14: a result is stored only with a checked CC. It never decides what is final. */

import type { GasCounter } from "../../../types/application.ts";
import type { ApplicationView } from "../../../types/application_view.ts";
import { assert } from "../../../types/assert.ts";
import type { Bid } from "../../../types/blocks/bid.ts";
import type { BlockHeader } from "../../../types/blocks/block.ts";
import { type BlockHash, Height, type StateRoot, type View } from "../../../types/ids.ts";
import { EXECUTION_LAG_MAX } from "../../../types/limits.ts";
import type { InclusionList } from "../../../types/sealing/inclusion_list.ts";
import type { DecryptionResult, OpenResult } from "../../../types/sealing/sealing.ts";
import { isCommon } from "../../../types/sync/common_heights.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import type { Writable } from "../../../types/writable.ts";
import type { SenderTable } from "../../mempool/sender_table.ts";
import { encodeEpochPart } from "../epochs/snapshot_part.ts";
import type { ExecutedBlock, FinalizedBlock, OperationEntry, ReplicaSnapshot } from "../interface.ts";
import type { LedgerClient } from "../ledger/client.ts";
import { LedgerJob } from "../ledger/job.ts";
import { resultOfReply } from "../ledger/result.ts";
import type { Outbox } from "../outbox.ts";
import { type AppliedBlock, confirmInertBlock, type ExecutionParts, type PreparedBlock, prepareBlock } from "./apply_block.ts";
import type { ServedBlock } from "./catch_up_state.ts";
import type { BlockTransactions } from "./contents.ts";
import { createSnapshotSchedule } from "./snapshot_schedule.ts";

/** How far back roots are remembered: enough for any header within the execution lag of any block of the tree. */
export const ROOTS_KEPT = 4 * EXECUTION_LAG_MAX;
/** E26: after a long time without CCs, a header may name one of the snapshot heights that were executed in one batch. */
export const COMMON_ROOTS_KEPT = 16;

/** EL7: with the first one, as many blocks as a peer's response has. */
export const LATER_BLOCKS_MAX = 63;

const NO_KEYGEN = new Uint8Array(0);

/** What a header that names this height is validated against. */
export interface ExecutedHeight {
  readonly height: Height;
  readonly root: StateRoot;
  readonly gasCounter: GasCounter | undefined;
}

/** The application's last height. */
export function executedHeightOf(application: ApplicationView): ExecutedHeight {
  return { height: application.height, root: application.root, gasCounter: application.query("gasCounter") };
}

export interface FinalPosition {
  readonly height: Height;
  readonly blockHash: BlockHash;
  readonly view: View;
}

/** EL7: a downloaded block that goes to the ledger in the request of an earlier one. */
export interface LaterBlock {
  readonly served: ServedBlock;
  readonly prepared: PreparedBlock;
}

export interface Execution {
  readonly parts: ExecutionParts;
  /** The last executed block. */
  readonly final: FinalPosition;
  /** The last executed block that has a checked CC. */
  readonly proven: FinalPosition;
  /** True while a snapshot waits for a checked CC. */
  readonly isSnapshotHeld: boolean;
  /** The root after `height`, while remembered. */
  rootAt(height: Height): StateRoot | undefined;
  /** FE13: counts gas with the weights after `height`, or with the present ones if that height is not remembered. */
  gasCounterAt(height: Height): GasCounter | undefined;
  /** EL3: the block after `final`, from `begin` until `finish`. The DKG and the epoch machine have taken it already. */
  readonly running: RunningBlock | undefined;
  /** EL7: the block after `final`, if its result came with an earlier one. It must begin in this step. */
  readonly executedAhead: LaterBlock | undefined;
  /** `laterOf` is called once the DKG and the epoch machine have taken `next`. */
  begin(next: ExecutableFinalBlock, laterOf: (countMax: number) => readonly LaterBlock[]): void;
  /** Call when the running block's job has its reply. */
  finish(): { readonly executed: ExecutedBlock; readonly applied: AppliedBlock };
  /** The executed block after `proven` has a checked CC: its finality, result and snapshot go to `outbox`. */
  prove(proof: { readonly blockHash: BlockHash; readonly certificate: Certificate }, outbox: Outbox): FinalizedBlock;
}

export interface RunningBlock extends ExecutableFinalBlock {
  readonly prepared: PreparedBlock;
  readonly job: LedgerJob;
}

interface Unproven {
  readonly executed: ExecutedBlock;
  readonly operation: OperationEntry;
  readonly snapshot: ReplicaSnapshot | undefined;
}

export interface ExecutableFinalBlock {
  readonly blockHash: BlockHash;
  readonly header: BlockHeader;
  readonly transactions: BlockTransactions;
  readonly bid: Bid | undefined;
  readonly lists: readonly InclusionList[];
  /** The decryption result and its proof for each sealed transaction, then for the bundle. */
  readonly opened: readonly OpenResult[];
  readonly openings: readonly DecryptionResult[];
  /** It came from catch-up, with its decryption results. */
  readonly isServed?: true;
}

/** What the replica itself derives from the chain, for snapshots. */
export function derivedPartOf({ keygen, epochs, application }: ExecutionParts, candidates: Uint8Array): Uint8Array {
  if (epochs !== undefined && application.query("candidates").epochDigest !== undefined) return encodeEpochPart(epochs, candidates);
  return keygen?.encode() ?? NO_KEYGEN;
}

export function createExecution(options: {
  readonly parts: ExecutionParts;
  readonly ledger: LedgerClient;
  readonly final: FinalPosition;
  /** Roots of recent heights, ascending, up to and including the application's own height. */
  readonly roots: readonly ExecutedHeight[];
  /** A snapshot may be taken every so many heights. */
  readonly snapshotBlocks: number;
  readonly commonHeightsApart: number;
  /** M11: each result brings it up to date. */
  readonly senders: SenderTable;
  readonly hasWaiting: (sender: string) => boolean;
}): Execution {
  const { parts, commonHeightsApart } = options;
  const schedule = createSnapshotSchedule(options);
  const { application } = parts;
  assert(application.height === options.final.height, "the application stands at the final head");
  const roots = new Map(options.roots.map((executed) => [executed.height, executed]));
  roots.set(application.height, executedHeightOf(application));
  const unproven: Unproven[] = [];
  /** The last request: the height of its first block, and what went with that. */
  let sent:
    | { readonly height: Height; readonly senders: readonly string[]; readonly later: readonly LaterBlock[]; readonly job: LedgerJob }
    | undefined;
  let laterCountMax = LATER_BLOCKS_MAX;

  function forgetRoot(height: Height): void {
    if (!isCommon(height, commonHeightsApart)) roots.delete(height);
    else roots.delete(Height.of(Math.max(0, height - COMMON_ROOTS_KEPT * commonHeightsApart)));
  }

  function begin(next: ExecutableFinalBlock, laterOf: Parameters<Execution["begin"]>[1]): void {
    const { header } = next;
    assert(execution.running === undefined, "EL3: one block is with the ledger at a time");
    assert(header.height === execution.final.height + 1, "final blocks are executed in order of height");
    assert(header.parentHash === execution.final.blockHash, "a final block extends the final head");
    const wantsSnapshot = schedule.isDueAfter(header.height, header.bodyBytes + (next.bid?.bundle.length ?? 0));
    if (execution.executedAhead !== undefined) return beginExecuted(next, execution.executedAhead);
    const prepared = prepareBlock(parts, next);
    // M11: the blocks of one request count as one, or a sender would be forgotten while its precheck is on the way.
    const senders = options.senders.prune(sent?.height ?? execution.final.height, options.hasWaiting);
    const later = options.ledger.isOnThread ? laterOf(laterCountMax) : [];
    const job = new LedgerJob(options.ledger, {
      type: "execute",
      block: prepared.executable,
      wantsSnapshot,
      senders,
      isParentProven: execution.proven.height === execution.final.height,
      later: later.map(({ served: { block }, prepared: { executable } }) => ({
        block: executable,
        executedHeight: block.header.executedHeight,
        executedRoot: block.header.executedRoot,
      })),
    });
    sent = { height: header.height, senders, later, job };
    execution.running = { ...next, prepared, job };
  }

  function beginExecuted(next: ExecutableFinalBlock, { prepared }: LaterBlock): void {
    assert(sent !== undefined, "a result follows a request");
    confirmInertBlock(parts, next, prepared);
    sent.job.advance();
    execution.running = { ...next, prepared, job: sent.job };
  }

  /** EL7: blocks that the ledger leaves out are prepared again, so the next request has only as many as it took. */
  function noteLaterResults(height: Height, { job, later, height: firstHeight }: NonNullable<typeof sent>): void {
    const taken = height - firstHeight;
    execution.executedAhead = job.hasLater ? later[taken] : undefined;
    if (job.hasLater || later.length === 0) return;
    laterCountMax = taken < later.length ? Math.max(1, taken) : Math.min(LATER_BLOCKS_MAX, 2 * laterCountMax);
  }

  function finish(): ReturnType<Execution["finish"]> {
    const next = execution.running;
    assert(next?.job.reply !== undefined, "the ledger has executed the block");
    const { blockHash, header, prepared } = next;
    assert(sent !== undefined, "a result follows a request");
    noteLaterResults(header.height, sent);
    options.senders.update(sent.senders, next.job.reply.senders ?? [], header.height);
    const { height, view } = header;
    const applied = prepared.complete(resultOfReply(next.job.reply, prepared.executable, application));
    execution.running = undefined;
    const { stateRoot, receipts, bundleReceipts, built, bundle } = applied;
    execution.final = { height, blockHash, view };
    roots.set(height, { height, root: stateRoot, gasCounter: application.query("gasCounter") });
    if (height >= ROOTS_KEPT) forgetRoot(Height.of(height - ROOTS_KEPT));
    const operation = { height, blockHash, stateRoot, receipts, bundleReceipts, openings: next.openings };
    const taken = next.job.reply.snapshot;
    const snapshot = taken && { ...taken.state, keygen: derivedPartOf(parts, taken.candidates) };
    if (snapshot !== undefined) schedule.noteTaken(snapshot.chunks.reduce((sum, { length }) => sum + length, 0));
    const executed = { blockHash, header, stateRoot, receipts, built, bundle };
    unproven.push({ executed, operation, snapshot });
    return { executed, applied };
  }

  function prove({ blockHash, certificate }: Parameters<Execution["prove"]>[0], outbox: Outbox): FinalizedBlock {
    const next = unproven.shift();
    assert(next?.executed.blockHash === blockHash, "R8: a CC proves the block that was executed");
    const { executed, operation, snapshot } = next;
    const { height, view } = executed.header;
    execution.proven = { height, blockHash, view };
    outbox.durable.finality.push({ height, blockHash, view, certificate });
    outbox.durable.operations.push(operation);
    if (snapshot !== undefined) outbox.effects.push({ type: "snapshotDue", height, snapshot });
    return { ...executed, certificate };
  }

  const execution: Writable<Execution> = {
    parts,
    executedAhead: undefined,
    final: options.final,
    proven: options.final,
    get isSnapshotHeld() {
      return unproven.some(({ snapshot }) => snapshot !== undefined);
    },
    rootAt: (height) => roots.get(height)?.root,
    gasCounterAt: (height) => (roots.get(height) ?? executedHeightOf(application)).gasCounter,
    running: undefined,
    begin,
    finish,
    prove,
  };
  return execution;
}
