/** Executes one final block. Key generation messages go to the DKG and everything else to the application. The sealed lane runs in the
 *  order drawn by LN8, and receipts are returned in block order. Live finality, catch-up and replay after a restart all use this path.
 *  B7: a built block pays its proposer, whatever its bundle contains. */

import type {
  Application,
  BidderChange,
  EpochUpdate,
  ExecutableBlock,
  ExecutionResult,
  GroupResult,
  ParsedTransaction,
  Receipts,
  TransactionReceipt,
} from "../../../types/application.ts";
import type { ApplicationView } from "../../../types/application_view.ts";
import { assert } from "../../../types/assert.ts";
import type { VerifyEd25519 } from "../../../types/backends.ts";
import { type Bid, hasBundle } from "../../../types/blocks/bid.ts";
import { type BlockHeader, decryptionCountOf } from "../../../types/blocks/block.ts";
import type { BuiltBlock } from "../../../types/blocks/builder.ts";
import { bytesEqual } from "../../../types/bytes.ts";
import { hashesOf } from "../../../types/collections/hash_column.ts";
import type { StateRoot } from "../../../types/ids.ts";
import type { SignedReadinessProof } from "../../../types/members/member_request.ts";
import { needsWholeKey, ordersLaneByLists } from "../../../types/protocol_rules.ts";
import { entryOf } from "../../../types/sealing/envelope.ts";
import type { InclusionList } from "../../../types/sealing/inclusion_list.ts";
import type { DecryptionResult, OpenResult } from "../../../types/sealing/sealing.ts";
import { type Outcome, outcomesOf, ReceiptColumn } from "../../../types/transactions/receipt_column.ts";
import type { ValidatorSet } from "../../../types/votes/validator_set.ts";
import type { Keygen, KeygenBlock, KeygenResult } from "../../sealing/keygen/interface.ts";
import { orderOfExecution } from "../../sealing/lane_draw.ts";
import { type OpenedBundle, readBundle } from "../builders/bundle.ts";
import { isBeforeMembers } from "../epochs/before_members.ts";
import { memberBindingOf } from "../epochs/choose_set.ts";
import type { EpochBlock, EpochMachine } from "../epochs/epoch_machine.ts";
import type { BundleGroup } from "../interface.ts";
import { listQuorumOf } from "../sealing/sealing.ts";
import type { ParseTransaction } from "./bodies.ts";
import { type BlockTransactions, objectsOf } from "./contents.ts";
import { Reordered } from "./execution_order.ts";

export interface ApplicableBlock {
  readonly header: BlockHeader;
  readonly transactions: BlockTransactions;
  readonly bid: Bid | undefined;
  readonly lists: readonly InclusionList[];
  /** The decryption result of each sealed transaction, then of the bundle. */
  readonly opened: readonly OpenResult[];
  /** The proof of each result, in the same order. */
  readonly openings: readonly DecryptionResult[];
}

/** The dependencies of block execution. */
export interface ExecutionParts {
  readonly application: ApplicationView;
  readonly keygen: Keygen | undefined;
  /** On a chain whose validator set can change. */
  readonly epochs?: EpochMachine | undefined;
  readonly parse: ParseTransaction;
  readonly verifyEd25519: VerifyEd25519;
  /** The validator set of the first epoch. */
  readonly validators: ValidatorSet;
}

export interface AppliedBlock {
  readonly stateRoot: StateRoot;
  readonly receipts: Receipts;
  /** Receipts of the bundle's included transactions, in execution order. */
  readonly bundleReceipts: readonly TransactionReceipt[];
  /** The bundle's included transactions. */
  readonly bundleTransactions: readonly ParsedTransaction[];
  readonly built: BuiltBlock | undefined;
  readonly bundle: readonly BundleGroup[] | undefined;
  readonly isHeaderRequested: boolean;
  readonly changes: readonly BidderChange[];
}

/** Receipt codes of key generation messages. */
const KEYGEN_CODES = { counted: 0, ignored: 1 } as const;
const NO_DIGEST = new Uint8Array(0);

/** True for protocol messages, which the application never sees. */
export const isMessage = ({ keygen, readinessProof }: ParsedTransaction): boolean => keygen !== undefined || readinessProof !== undefined;

/** A block that the DKG and the epoch machine have taken, and that the application is to execute. */
export interface PreparedBlock {
  readonly executable: ExecutableBlock;
  complete(result: ExecutionResult): AppliedBlock;
}

/** For tools that have the application on their own thread. */
export function applyBlock(parts: ExecutionParts & { readonly application: Application }, block: ApplicableBlock): AppliedBlock {
  const prepared = prepareBlock(parts, block);
  return prepared.complete(parts.application.execute(prepared.executable));
}

export function prepareBlock(parts: ExecutionParts, block: ApplicableBlock): PreparedBlock {
  return prepareAfterKeygen(parts, block, parts.keygen?.apply(keygenBlockOf(block)) ?? []);
}

/** EL7: prepares a block without protocol messages ahead of its turn. Undefined if the DKG or the epoch machine would change with it. */
export function prepareInertBlock(parts: ExecutionParts, block: ApplicableBlock): PreparedBlock | undefined {
  const { application, keygen, epochs } = parts;
  const { header } = block;
  // KG8: the first block under rules 2 suspends a key that is not whole.
  if (keygen !== undefined && (keygen.live === undefined || (!keygen.live.isWhole && needsWholeKey(header.rules)))) return undefined;
  const hasEpochs = epochs !== undefined && !isBeforeMembers(application, header.height);
  if (hasEpochs && !epochs.isUnchangedBy(epochBlockOf(application, header, []))) return undefined;
  return prepareAfterKeygen(parts, block, []);
}

/** EL7: the turn of an inert block has come. The DKG and the epoch machine take it now, so a wrong forecast stops the node. */
export function confirmInertBlock(parts: ExecutionParts, block: ApplicableBlock, { executable }: PreparedBlock): void {
  parts.keygen?.apply(keygenBlockOf(block));
  const digest = applyToEpochs(parts, block.header, [])?.update.digest;
  assert(bytesEqual(digest ?? NO_DIGEST, executable.epoch?.digest ?? NO_DIGEST), "EL7: an inert block leaves the epoch machine as it was");
  assert(parts.keygen?.live?.key === executable.keySharing?.key, "EL7: an inert block leaves the sealing key as it was");
}

function prepareAfterKeygen(parts: ExecutionParts, block: ApplicableBlock, keygenResults: readonly KeygenResult[]): PreparedBlock {
  const { application } = parts;
  const { header, transactions, opened } = block;
  const { height, timeMs, rules } = header;
  assert(opened.length === decryptionCountOf(header), "a block is executed when its sealed lane and its bundle are opened");
  const protocolMessages = objectsOf(transactions).filter(isMessage);
  // A closing block activates the next set, but the block itself still belongs to the old one.
  const validators = parts.epochs?.validators.set ?? parts.validators;
  const answers = protocolMessages.flatMap(({ readinessProof }) => readinessProof ?? []);
  const turned = applyToEpochs(parts, header, answers);
  const bundle = bundleOf(parts, block);
  const groups = bundle?.groups.flatMap((group) => (group.transactions === undefined ? [] : [group.transactions]));
  const built = builtOf({ application, validators }, block, bundle);
  const order = laneOrderOf(validators, block);
  const positions = order.length + protocolMessages.length === 0 ? undefined : executedPositionsOf(transactions, order);
  const executable: ExecutableBlock = {
    height,
    timeMs,
    rules,
    transactions: positions === undefined ? transactions : new Reordered(transactions, positions),
    opened: order.map((position) => opened[position] as OpenResult),
    built,
    bundle: groups,
    ...(turned === undefined ? {} : { epoch: turned.update }),
    ...keySharingOf(parts),
  };
  const complete = (result: ExecutionResult): AppliedBlock => {
    const verdicts = { keygen: [...keygenResults], epochs: [...(turned?.verdicts ?? [])] };
    const reported = bundle === undefined ? undefined : reportGroups(bundle, result.bundle ?? []);
    return {
      stateRoot: result.stateRoot,
      receipts: positions === undefined ? result.receipts : inBlockOrder(transactions, { positions, executed: result.receipts, verdicts }),
      bundleReceipts:
        reported === undefined ? [] : reported.flatMap(({ result: of }) => (of !== "unfit" && of.isIncluded ? of.receipts : [])),
      bundleTransactions: groups?.flatMap((group, index) => (result.bundle?.[index]?.isIncluded === true ? group : [])) ?? [],
      built: built && { ...built, value: result.paid ?? built.value },
      bundle: reported,
      changes: result.bidders ?? [],
      isHeaderRequested: result.isHeaderRequested === true,
    };
  };
  return { executable, complete };
}

export function keygenBlockOf({ header, transactions }: Pick<ApplicableBlock, "header" | "transactions">): KeygenBlock {
  const { height, timeMs, rules } = header;
  return { height, timeMs, rules, messages: objectsOf(transactions).flatMap(({ keygen }) => keygen ?? []) };
}

/** MK40: after a closing block the holders are the next set. */
export function keySharingOf({
  keygen,
  epochs,
  validators,
}: Pick<ExecutionParts, "keygen" | "epochs" | "validators">): Pick<ExecutableBlock, "keySharing"> {
  const key = keygen?.live?.key;
  if (key === undefined) return {};
  const holders = (epochs?.validators.set ?? validators).validators.map(({ ed25519PublicKey }) => ed25519PublicKey);
  return { keySharing: { key, holders } };
}

/** E1: applies the block to the epoch machine, just before the application executes it. */
export function applyToEpochs(
  { epochs, application }: Pick<ExecutionParts, "epochs" | "application">,
  header: BlockHeader,
  answers: readonly SignedReadinessProof[],
): { readonly verdicts: readonly string[]; readonly update: EpochUpdate } | undefined {
  if (epochs === undefined || isBeforeMembers(application, header.height)) return undefined;
  const before = epochs.validators;
  const { view, parentView, proposer } = header;
  const { verdicts, seated } = epochs.apply(epochBlockOf(application, header, answers));
  return {
    verdicts: verdicts.map((isCounted) => (isCounted ? "counted" : "ignored")),
    update: {
      digest: epochs.digest,
      seats: { view, parentView, proposer, before, after: epochs.validators, next: epochs.next },
      ...(seated === undefined ? {} : { seated }),
    },
  };
}

function epochBlockOf(application: ApplicationView, header: BlockHeader, answers: readonly SignedReadinessProof[]): EpochBlock {
  const changes = application.query("changesAt", application.height);
  const { answeredAbsence: isAnswerAwaited, lastingExpulsions: isExpulsionLasting, recordedVotes: areVotesRecorded } = changes;
  const { all: members, activation } = application.query("candidates");
  const canExpelToThree = activation?.canExpelToThree === true;
  return { header, answers, members, isAnswerAwaited, isExpulsionLasting, areVotesRecorded, canExpelToThree };
}

/** Positions of the sealed lane in execution order; under rules 1 that is block order. */
function laneOrderOf({ validators }: ValidatorSet, { header, transactions, lists, openings }: ApplicableBlock): readonly number[] {
  const { rules, sealedCount } = header;
  const lane = transactions.slice(0, sealedCount).map(({ hash, sealed }) => {
    assert(sealed !== undefined, "a sealed lane holds sealed transactions");
    return entryOf(hash, sealed);
  });
  if (!ordersLaneByLists(rules) || lane.length === 0) return lane.map((_, position) => position);
  const threshold = validators.length - listQuorumOf(validators.length) + 1;
  return orderOfExecution({ lane, lists, openings: openings.slice(0, sealedCount), threshold });
}

/** The positions of what the application executes, in that order: the lane, then the rest without protocol messages. */
function executedPositionsOf(transactions: BlockTransactions, laneOrder: readonly number[]): readonly number[] {
  const positions = [...laneOrder];
  const span = { bytes: new Uint8Array(0), start: 0, end: 0 };
  for (let position = laneOrder.length; position < transactions.length; position++) {
    if (transactions.locate?.(position, span) === true || !isMessage(transactions.at(position) as ParsedTransaction))
      positions.push(position);
  }
  return positions;
}

function bundleOf(parts: ExecutionParts, { header, bid, opened }: ApplicableBlock): OpenedBundle | undefined {
  if (!hasBundle(bid)) return undefined;
  return readBundle(opened[header.sealedCount] as OpenResult, { ...parts, height: header.height, rules: header.rules });
}

function builtOf(
  { application, validators }: Pick<ExecutionParts, "application" | "validators">,
  { header, bid }: ApplicableBlock,
  bundle: OpenedBundle | undefined,
): BuiltBlock | undefined {
  if (bid === undefined) return undefined;
  const proposer = validators.validators[header.proposer];
  assert(proposer !== undefined, "a final block's proposer is in the set");
  const { builder, value, share } = bid;
  // L19: the member's owner account is paid, since validator keys get rotated and lost.
  const { member } = memberBindingOf(proposer);
  const payee = application.query("candidates").all.find(({ id }) => id === member)?.owner ?? member;
  return { builder, value, share, proposer: payee, failed: bundle?.hasFailed === true };
}

/** Merges the results of the executed groups with those of the groups that could not run. */
function reportGroups({ groups }: OpenedBundle, results: readonly GroupResult[]): readonly BundleGroup[] {
  let next = 0;
  return groups.map(({ hashes, transactions }) => ({
    hashes,
    result: transactions === undefined ? "unfit" : (results[next++] as GroupResult),
  }));
}

/** Puts the application's receipts at their positions, and the validation results for protocol messages at the others. */
function inBlockOrder(
  transactions: BlockTransactions,
  {
    positions,
    executed,
    verdicts,
  }: {
    readonly positions: readonly number[];
    readonly executed: Receipts;
    readonly verdicts: { readonly keygen: string[]; readonly epochs: string[] };
  },
): Receipts {
  const outcomes = new Array<Outcome | undefined>(transactions.length).fill(undefined);
  for (const [turn, outcome] of outcomesOf(executed).entries()) outcomes[positions[turn] as number] = outcome;
  const ofMessage = (position: number): Outcome => {
    const message = transactions.at(position) as ParsedTransaction;
    assert(isMessage(message), "the application gives a receipt for each transaction");
    const verdict = (message.keygen === undefined ? verdicts.epochs : verdicts.keygen).shift();
    return { code: verdict === "counted" ? KEYGEN_CODES.counted : KEYGEN_CODES.ignored, operationCodes: [] };
  };
  return new ReceiptColumn(
    hashesOf(transactions),
    outcomes.map((outcome, position) => outcome ?? ofMessage(position)),
  );
}
