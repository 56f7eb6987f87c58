/** From what storage holds back to a running machine: replays final blocks through the application, then lays out what
 *  consensus needs. R9: everything that was ever signed comes back from the records; nothing is guessed. */

import type { RecoveredConsensus } from "../../../consensus/interface.ts";
import { SCHEDULE_WINDOW_BLOCKS } from "../../../consensus/leader_schedule.ts";
import { genesisBlockHash, hashHeader, hashTransaction } from "../../../crypto/hashes.ts";
import type { ParsedTransaction } from "../../../types/application.ts";
import type { ApplicationView } from "../../../types/application_view.ts";
import { assert } from "../../../types/assert.ts";
import type { VerifyEd25519 } from "../../../types/backends.ts";
import { type Block, type BlockHeader, decryptionCountOf, type Proposal } from "../../../types/blocks/block.ts";
import { columnOf, hashesOf } from "../../../types/collections/hash_column.ts";
import { createRecentHashes, type RecentHashes } from "../../../types/collections/hash_list.ts";
import { type BlockHash, type ChainId, Height, type StateRoot, type TimestampMs, type TransactionHash, View } from "../../../types/ids.ts";
import type { Pieces } from "../../../types/pieces.ts";
import type { ProtocolRules } from "../../../types/protocol_rules.ts";
import type { DecryptionResult, OpenResult, SealingBackend } from "../../../types/sealing/sealing.ts";
import type { SafetyRecord } from "../../../types/votes/safety_record.ts";
import type { SigningStop } from "../../../types/votes/signing_stop.ts";
import type { ValidatorSet } from "../../../types/votes/validator_set.ts";
import { RECENT_BLOCKS_MAX } from "../../sealing/decryption/interface.ts";
import { resultOf } from "../../sealing/decryption/validate.ts";
import type { Keygen, StateSource } from "../../sealing/keygen/interface.ts";
import { withPauses } from "../../sealing/keygen/pauses.ts";
import { BUILDER_HISTORY_HEIGHTS, type ExecutedHistoryBlock } from "../builders/builder_history.ts";
import { isAnyTooEarly } from "../epochs/before_members.ts";
import type { EpochMachine } from "../epochs/epoch_machine.ts";
import { restoreEpochMachine } from "../epochs/snapshot_part.ts";
import type { FinalityEntry, OperationEntry, ReplicaSnapshot } from "../interface.ts";
import type { LedgerReply, LedgerRequest } from "../ledger/messages.ts";
import { resultOfReply } from "../ledger/result.ts";
import { itemsOf, type OpenableBlock } from "../sealing/decryption_flow.ts";
import { LANE_MEMORY_BLOCKS, type LaneBlock } from "../sealing/lanes.ts";
import { keygenBlockOf, prepareBlock } from "./apply_block.ts";
import type { ParseTransaction } from "./bodies.ts";
import { COMMON_ROOTS_KEPT, type ExecutedHeight, executedHeightOf, ROOTS_KEPT } from "./execution.ts";
import { createParser } from "./parse.ts";

/** Hashes of lately final transactions kept against late copies: at least so many, at most twice. */
export const RECENTLY_FINAL_MAX = 65_536;

/** Read access to a store, as recovery needs it. */
export interface RecoverySource {
  readonly records: readonly SafetyRecord[];
  readonly finalHead: FinalityEntry | undefined;
  readonly pendingBlocks: readonly { readonly blockHash: BlockHash; readonly block: Block }[];
  readonly snapshot: ReplicaSnapshot | undefined;
  readonly stop?: SigningStop | undefined;
  blockAt(height: Height): Block | undefined;
  operation(height: Height): OperationEntry | undefined;
}

export interface RecoveredReplica {
  readonly consensus: RecoveredConsensus;
  readonly roots: readonly ExecutedHeight[];
  readonly pendingBlocks: readonly { readonly blockHash: BlockHash; readonly block: Block }[];
  /** Final blocks that lanes depend on, ascending. */
  readonly recentLanes: readonly LaneBlock[];
  /** Decryption results of the last executed lanes, ascending, which peers may still request. */
  readonly recentOpenings: readonly Pick<OperationEntry, "blockHash" | "openings">[];
  /** The last blocks that the replay executed, ascending; none when the snapshot is of the head. */
  readonly recentlyExecuted: readonly ExecutedHistoryBlock[];
  /** The last transactions that the replay executed. The replica takes it over. */
  readonly recentlyFinal: RecentHashes<TransactionHash>;
}

export type RecoveryFailure =
  | { readonly reason: "snapshotRefused"; readonly height: Height }
  | { readonly reason: "blockMissing"; readonly height: Height }
  | { readonly reason: "transactionUnreadable"; readonly height: Height }
  /** A block with a sealed lane whose decryption results the operation log lacks, or that do not fit. */
  | { readonly reason: "openingsMissing"; readonly height: Height }
  | { readonly reason: "rootDiffers"; readonly height: Height; readonly ours: StateRoot; readonly recorded: StateRoot };

export type RecoveryResult =
  | {
      readonly ok: true;
      readonly recovered: RecoveredReplica;
      readonly replayedBlocks: number;
      /** Replayed heights that the operation log lacks, ascending: to be saved before the machine starts. Those with a sealed lane never
       *  are among them, since without their decryption results they could not have been executed. */
      readonly derived: readonly OperationEntry[];
      /** Recorded results that executing again contradicts, as they are now: to be replaced before the machine starts. Ascending, up to the last that
       *  was recorded. None of their state roots was ever certified. */
      readonly replaced: readonly OperationEntry[];
    }
  | { readonly ok: false; readonly failure: RecoveryFailure };

export interface RecoveryOptions {
  readonly source: RecoverySource;
  readonly application: ApplicationView;
  /** Fresh as well; undefined on a chain without sealed transactions. */
  readonly sealing: { readonly suite: SealingBackend; readonly keygen: Keygen } | undefined;
  /** At genesis, like the application; left out if its validator set can never change. */
  readonly epochs?: EpochMachine | undefined;
  readonly verifyEd25519: VerifyEd25519;
  readonly validators: ValidatorSet;
  readonly chainId: ChainId;
  readonly genesisTimeMs: TimestampMs;
  readonly genesisRules: ProtocolRules;
  readonly commonHeightsApart: number;
  /** For tests whose stores keep fewer blocks than E33 says. */
  readonly recalledBlocks?: number | undefined;
}

/** Yields each request to the ledger, and goes on with its reply once `application` shows the state after it. `pause` takes no
 *  reply: the driver lets other work run first (KG10). */
type Steps<Result> = Generator<LedgerRequest | "pause", Result, LedgerReply>;

/** Brings the ledger (fresh, at genesis) to the final head and returns what `createReplica` starts from. */
export function recoverReplica(options: RecoveryOptions, respond: (request: LedgerRequest) => LedgerReply): RecoveryResult {
  const steps = recoverySteps(options);
  let step = steps.next();
  while (step.done !== true) step = step.value === "pause" ? steps.next() : steps.next(respond(step.value));
  return step.value;
}

/** The same for a ledger that replies later. */
export function* recoverySteps(options: RecoveryOptions): Steps<RecoveryResult> {
  const { source, application } = options;
  assert(application.height === 0, "recovery starts from an application at genesis");
  const roots: ExecutedHeight[] = [executedHeightOf(application)];
  if (source.snapshot !== undefined && !(yield* restore(options, source.snapshot))) {
    return { ok: false, failure: { reason: "snapshotRefused", height: source.snapshot.height } };
  }
  const restoredHeight = application.height;
  const finalHeight = source.finalHead?.height ?? Height.ZERO;
  rememberRoots(options, executedHeightOf(application), roots);
  const replayed: Replayed = {
    certifiedHeight: certifiedHeightOf(source),
    derived: [],
    replaced: [],
    history: [],
    recentlyFinal: createRecentHashes(RECENTLY_FINAL_MAX),
  };
  while (application.height < finalHeight) {
    const failure = yield* replayNext(options, replayed);
    if (failure !== undefined) return { ok: false, failure };
    roots.push(executedHeightOf(application));
  }
  return {
    ok: true,
    recovered: layOut(options, roots, replayed),
    replayedBlocks: finalHeight - restoredHeight,
    derived: replayed.derived,
    replaced: replayed.replaced,
  };
}

/** The height up to which state roots are certified, as the final head names it. Recorded roots above it are only this node's own
 *  results. */
export function certifiedHeightOf({ finalHead, blockAt }: Pick<RecoverySource, "finalHead" | "blockAt">): Height {
  return (finalHead && blockAt(finalHead.height)?.header.executedHeight) ?? Height.ZERO;
}

function* restore(options: RecoveryOptions, snapshot: ReplicaSnapshot): Steps<boolean> {
  const reply = yield { type: "restore", snapshot };
  return reply.type === "restored" && reply.isRestored && (yield* withPauses(restoreMachines(options, snapshot, "trusted")));
}

/** Restores the DKG and the epoch machine, after the application's `restore` and `restoreCandidates`. */
export function* restoreMachines(
  { application, sealing, epochs }: Pick<RecoveryOptions, "application" | "sealing" | "epochs">,
  snapshot: ReplicaSnapshot,
  source: StateSource,
): Pieces<boolean> {
  const candidates = application.query("candidates");
  if (epochs !== undefined && candidates.epochDigest !== undefined) return yield* restoreEpochMachine(snapshot, epochs, source);
  return sealing === undefined || (yield* sealing.keygen.restoreInPieces(snapshot.keygen, source));
}

/** Roots below the snapshot's height come from the operation log, as far back as headers may still name them. After state sync the log
 *  lacks these, and the snapshot's own height too. */
function rememberRoots(
  { source, commonHeightsApart: apart }: Pick<RecoveryOptions, "source" | "commonHeightsApart">,
  restored: ExecutedHeight,
  roots: ExecutedHeight[],
): void {
  const remember = (height: number): void => {
    const entry = source.operation(Height.of(height));
    if (entry !== undefined) roots.push({ ...restored, height: entry.height, root: entry.stateRoot });
  };
  const first = Math.max(1, restored.height - ROOTS_KEPT);
  for (let count = COMMON_ROOTS_KEPT; count > 0; count--) {
    const common = (Math.ceil(first / apart) - count) * apart;
    if (common > 0) remember(common);
  }
  for (let height = first; height < restored.height; height++) remember(height);
  if (restored.height > 0) roots.push(restored);
}

interface Replayed {
  readonly certifiedHeight: Height;
  readonly replaced: OperationEntry[];
  readonly derived: OperationEntry[];
  readonly history: ExecutedHistoryBlock[];
  readonly recentlyFinal: RecentHashes<TransactionHash>;
}

function* replayNext(options: RecoveryOptions, replayed: Replayed): Steps<RecoveryFailure | undefined> {
  const { source, application, sealing } = options;
  const height = Height.next(application.height);
  const block = source.blockAt(height);
  if (block === undefined) return { reason: "blockMissing", height };
  const parse = createParser({ application, keygen: sealing?.keygen });
  const transactions = parseBody(parse, block);
  if (transactions === undefined || isAnyTooEarly(application, transactions, block.header))
    return { reason: "transactionUnreadable", height };
  const operation = source.operation(height);
  const { header, bid, lists } = block;
  const openings = operation?.openings ?? [];
  const opened = openStored(options, { header, bid, transactions }, openings);
  if (opened === undefined) return { reason: "openingsMissing", height };
  const { verifyEd25519, validators, epochs } = options;
  const parts = { application, keygen: sealing?.keygen, epochs, parse, verifyEd25519, validators };
  if (sealing !== undefined) yield* withPauses(sealing.keygen.prepare(keygenBlockOf({ header, transactions })));
  const prepared = prepareBlock(parts, { header, bid, lists, transactions, opened, openings });
  const reply = yield { type: "replay", block: prepared.executable };
  assert(reply.type === "executed", "a replayed block does not wait");
  const { stateRoot, receipts, bundleReceipts, changes } = prepared.complete(resultOfReply(reply, prepared.executable, application));
  const blockHash = hashHeader(header);
  const recorded = operation?.stateRoot ?? stateRoot;
  const isOther = recorded !== stateRoot;
  if (isOther && height <= replayed.certifiedHeight) return { reason: "rootDiffers", height, ours: stateRoot, recorded };
  const entry = { height, blockHash, stateRoot, receipts, bundleReceipts, openings };
  if (operation === undefined) replayed.derived.push(entry);
  else if (isOther || replayed.replaced.length > 0) replayed.replaced.push(entry);
  for (const ordered of [receipts, bundleReceipts]) replayed.recentlyFinal.addAll(hashesOf(ordered));
  replayed.history.push({ blockHash, header, bid, changes });
  if (replayed.history.length > BUILDER_HISTORY_HEIGHTS) replayed.history.shift();
  return undefined;
}

/** Decrypts a stored block's sealed items. The decryption results were validated before they were stored. */
export function openStored(
  { sealing, chainId }: Pick<RecoveryOptions, "sealing" | "chainId">,
  block: OpenableBlock,
  openings: readonly DecryptionResult[],
): readonly OpenResult[] | undefined {
  const count = decryptionCountOf(block.header);
  if (openings.length !== count) return undefined;
  if (count === 0) return [];
  const key = sealing?.keygen.live?.key;
  if (sealing === undefined || key === undefined) return undefined;
  const { suite } = sealing;
  return itemsOf(block, chainId).map((item, position) => resultOf({ suite, key, item, opening: openings[position] as DecryptionResult }));
}

/** Parses a stored or served body; undefined when a transaction does not parse. Signatures were checked before it was final. */
export function parseBody(parse: ParseTransaction, block: Block): readonly ParsedTransaction[] | undefined {
  const transactions: ParsedTransaction[] = [];
  for (const bytes of block.transactions) {
    const parsed = parse(bytes);
    if (!parsed.ok) return undefined;
    transactions.push(parsed.transaction);
  }
  return transactions;
}

/** A stored block as the proposal it came from. */
export function proposalOf(block: Block): Proposal {
  const { header, parentCertificate, timeoutCertificates, lists, bid, signature } = block;
  return {
    header,
    parentCertificate,
    timeoutCertificates,
    transactionHashes: columnOf(block.transactions.map(hashTransaction)),
    lists,
    bid,
    signature,
  };
}

/** The first of the last `count` final heights. */
function firstRecalled({ source, recalledBlocks }: RecoveryOptions, count: number): number {
  return Math.max(1, (source.finalHead?.height ?? 0) - Math.min(count, recalledBlocks ?? count) + 1);
}

function recentLanesOf(options: RecoveryOptions, finalHeight: number): readonly LaneBlock[] {
  const { source } = options;
  const lanes: LaneBlock[] = [];
  for (let height = firstRecalled(options, LANE_MEMORY_BLOCKS); height <= finalHeight; height++) {
    const block = source.blockAt(Height.of(height));
    assert(block !== undefined, "a final block is in the store");
    lanes.push(laneBlockOf(hashHeader(block.header), block));
  }
  return lanes;
}

function recentDecryptionsOf(source: RecoverySource, finalHeight: number): RecoveredReplica["recentOpenings"] {
  const recent: OperationEntry[] = [];
  for (let height = Math.max(1, finalHeight - RECENT_BLOCKS_MAX + 1); height <= finalHeight; height++) {
    const operation = source.operation(Height.of(height));
    if (operation !== undefined && operation.openings.length > 0) recent.push(operation);
  }
  return recent;
}

/** What the lanes remember of a stored block. */
export function laneBlockOf(blockHash: BlockHash, { header, lists, transactions }: Block): LaneBlock {
  return { blockHash, header, lists, ids: transactions.slice(0, header.sealedCount).map(hashTransaction) };
}

function layOut(
  options: RecoveryOptions,
  roots: readonly ExecutedHeight[],
  { history: recentlyExecuted, recentlyFinal }: Replayed,
): RecoveredReplica {
  const { source } = options;
  const recentFinalHeaders: BlockHeader[] = [];
  const finalHeight = source.finalHead?.height ?? 0;
  for (let height = firstRecalled(options, SCHEDULE_WINDOW_BLOCKS); height <= finalHeight; height++) {
    const block = source.blockAt(Height.of(height));
    assert(block !== undefined, "a final block is in the store");
    recentFinalHeaders.push(block.header);
  }
  const head = recentFinalHeaders.at(-1);
  const genesisRoot = roots[0]?.root;
  // RS15: an export cannot parse the transactions of a signer's blocks, which a hostile node may have made up.
  const parse = createParser({ application: options.application, keygen: options.sealing?.keygen });
  const pendingBlocks = source.pendingBlocks.filter(({ block }) => parseBody(parse, block) !== undefined);
  assert(genesisRoot !== undefined, "the genesis root is known");
  return {
    consensus: {
      records: source.records,
      finalHead:
        head === undefined
          ? {
              blockHash: genesisBlockHash(options.chainId),
              height: Height.ZERO,
              view: View.ZERO,
              timeMs: options.genesisTimeMs,
              executedHeight: Height.ZERO,
              executedRoot: genesisRoot,
              rules: options.genesisRules,
            }
          : { ...head, blockHash: hashHeader(head) },
      finalCertificate: source.finalHead?.certificate,
      proposals: pendingBlocks.map(({ block }) => proposalOf(block)),
      recentFinalHeaders,
      stop: source.stop,
    },
    roots,
    pendingBlocks,
    recentLanes: options.sealing === undefined ? [] : recentLanesOf(options, finalHeight),
    recentOpenings: recentDecryptionsOf(source, finalHeight),
    recentlyExecuted,
    recentlyFinal,
  };
}
