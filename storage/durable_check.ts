/** Checks the contract of `Store.save` before anything is written: final heights are consecutive and their blocks are stored; operations
 *  are consecutive and belong to final blocks; a safety record never loses a field (R9). */

import type { Durable, FinalityEntry, OperationEntry, ReplicaSnapshot } from "../engine/replica/interface.ts";
import type { Block } from "../types/blocks/block.ts";
import { type BlockHash, Height, type StateRoot, ZERO_HASH } from "../types/ids.ts";
import { KEYGEN_STATE_BYTES_MAX } from "../types/limits.ts";
import { isFinalityKind } from "../types/votes/fast_finality.ts";
import type { SafetyRecord } from "../types/votes/safety_record.ts";
import type { StopChange } from "../types/votes/signing_stop.ts";
import { invalidCall } from "./errors.ts";
import type { StoreParts } from "./recovery.ts";

/** What the store knows before the save. */
export interface DurableContext {
  /** 0 while nothing is final. */
  readonly finalHeight: Height;
  /** 0 while nothing is executed. */
  readonly operationHeight: Height;
  isPending(blockHash: BlockHash): boolean;
  /** Called only for heights in [oldest, finalHeight]. */
  finalHashAt(height: Height): BlockHash | undefined;
  record(key: Pick<SafetyRecord, "epoch" | "view">): SafetyRecord | undefined;
}

/** The context of a file store. Every read reflects the store's current state. */
export function contextOf(
  { journal: { live }, operations }: Pick<StoreParts, "journal" | "operations">,
  finalHashAt: DurableContext["finalHashAt"],
): DurableContext {
  return {
    get finalHeight() {
      return live.finalHeight;
    },
    get operationHeight() {
      return operations.lastHeight;
    },
    isPending: (blockHash) => live.pending.has(blockHash),
    finalHashAt,
    record: (key) => live.record(key),
  };
}

/** The save without what is stored already. */
export interface CheckedDurable {
  readonly records: readonly SafetyRecord[];
  readonly blocks: readonly { readonly blockHash: BlockHash; readonly block: Block }[];
  readonly finality: readonly FinalityEntry[];
  readonly operations: readonly OperationEntry[];
  /** Operations at heights that are already logged. They must equal the logged ones. */
  readonly repeatedOperations: readonly OperationEntry[];
  readonly stop: StopChange | undefined;
}

/** Throws StoreError "invalidCall" when the caller broke the contract. Blocks that are stored, or too old to become
 *  final, are left out. */
export function checkDurable(durable: Durable, context: DurableContext): CheckedDurable {
  const blocks = new Map<BlockHash, Block>();
  for (const { blockHash, block } of durable.blocks) {
    if (block.header.height > context.finalHeight && !context.isPending(blockHash)) blocks.set(blockHash, block);
  }
  checkFinality(durable.finality, { context, fresh: blocks });
  checkRecords(durable.records, context);
  const operations = durable.operations.filter(({ height }) => height > context.operationHeight);
  checkOperations(operations, { durable, context });
  return {
    records: durable.records,
    blocks: Array.from(blocks, ([blockHash, block]) => ({ blockHash, block })),
    finality: durable.finality,
    operations,
    repeatedOperations: durable.operations.filter(({ height }) => height <= context.operationHeight),
    stop: durable.stop,
  };
}

/** Throws StoreError "invalidCall" unless these are new results for the last logged operations. */
export function checkReplaced(operations: readonly OperationEntry[], context: DurableContext): void {
  for (const [index, { height, blockHash }] of operations.entries()) {
    const expected = context.operationHeight - operations.length + 1 + index;
    if (height !== expected || context.finalHashAt(height) !== blockHash)
      throw invalidCall(`The operation of height ${height} cannot replace that of height ${expected}.`);
  }
}

/** Throws StoreError "invalidCall" if the snapshot's state was never logged, or its DKG state is too large. */
export function checkSnapshot(snapshot: ReplicaSnapshot, rootAt: (height: Height) => StateRoot | undefined): void {
  const { height, root, keygen } = snapshot;
  if (height !== Height.ZERO && rootAt(height) !== root)
    throw invalidCall(`The snapshot of height ${height} has a state root that was not logged for it.`);
  if (keygen.length > KEYGEN_STATE_BYTES_MAX)
    throw invalidCall(
      `The snapshot of height ${height} carries ${keygen.length} bytes of key generation; ${KEYGEN_STATE_BYTES_MAX} are allowed.`,
    );
}

function checkFinality(
  finality: readonly FinalityEntry[],
  { context, fresh }: { readonly context: DurableContext; readonly fresh: ReadonlyMap<BlockHash, Block> },
): void {
  let previous = context.finalHeight;
  for (const { height, blockHash, certificate } of finality) {
    if (previous !== Height.ZERO && height !== Height.next(previous))
      throw invalidCall(`Final height ${height} does not follow ${previous}.`);
    if (height === Height.ZERO) throw invalidCall("Genesis is final without an entry.");
    if (!fresh.has(blockHash) && !context.isPending(blockHash)) throw invalidCall(`Block ${blockHash} is to be final and is not stored.`);
    if (!isFinalityKind(certificate.ballot.kind)) throw invalidCall(`Height ${height} comes with a certificate that is no CC.`);
    previous = height;
  }
}

function checkOperations(
  operations: readonly OperationEntry[],
  { durable, context }: { readonly durable: Durable; readonly context: DurableContext },
): void {
  const finalHeight = durable.finality.at(-1)?.height ?? context.finalHeight;
  let previous = context.operationHeight;
  for (const { height, blockHash } of operations) {
    if (previous !== Height.ZERO && height !== Height.next(previous)) {
      throw invalidCall(`Operation of height ${height} does not follow ${previous}.`);
    }
    if (height > finalHeight) throw invalidCall(`Height ${height} was executed before it was final.`);
    const entry = durable.finality.find((candidate) => candidate.height === height);
    const finalHash = entry === undefined ? context.finalHashAt(height) : entry.blockHash;
    if (finalHash !== blockHash)
      throw invalidCall(`The operation of height ${height} names block ${blockHash}, which is not the final one.`);
    previous = height;
  }
}

function checkRecords(records: readonly SafetyRecord[], context: DurableContext): void {
  for (const record of records) {
    const known = context.record(record);
    if (known === undefined) continue;
    const isKept = (before: BlockHash, after: BlockHash): boolean => before === ZERO_HASH || before === after;
    const isExtended =
      isKept(known.proposedHash, record.proposedHash) &&
      isKept(known.votedHash, record.votedHash) &&
      isKept(known.committedHash, record.committedHash) &&
      (known.votedHash === ZERO_HASH || known.isVoteFast === record.isVoteFast) &&
      (record.hasTimedOut || !known.hasTimedOut);
    if (!isExtended) throw invalidCall(`The safety record of epoch ${record.epoch}, view ${record.view} would forget what was signed.`);
  }
}
