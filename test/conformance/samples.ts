/** The values behind the golden vectors, written out or computed from their position; never random. Changing one changes the
 *  vectors, which is a change of the protocol's published encoding unless a type was extended on purpose. */

import {
  HOLDINGS_DEPTH,
  type MarketEventProof,
  ORDERS_DEPTH,
  type OrderProof,
  SUBACCOUNTS_DEPTH,
  type SubaccountProof,
} from "../../exchange/types/markets/market_proof.ts";
import type { ChunkName } from "../../types/application.ts";
import { NO_BID } from "../../types/blocks/bid.ts";
import type { Block, BlockHeader, Proposal } from "../../types/blocks/block.ts";
import { toHex } from "../../types/bytes.ts";
import { columnOf } from "../../types/collections/hash_column.ts";
import { FIRST_RULES_PARAMETERS, type Genesis } from "../../types/genesis.ts";
import {
  type AccountId,
  type BidHash,
  type BlockHash,
  type BodyRoot,
  type ChainId,
  Epoch,
  Height,
  type ListsRoot,
  type StateRoot,
  TimestampMs,
  type TransactionHash,
  ValidatorIndex,
  type ValidatorSetHash,
  View,
} from "../../types/ids.ts";
import { DEFAULT_MARKET_FIGURES, type MarketParameters } from "../../types/markets/parameters.ts";
import { CONTAINER_DEPTH, EVENTS_DEPTH, HISTORY_DEPTH, RECEIPTS_DEPTH } from "../../types/markets/root_limits.ts";
import type { Message } from "../../types/message.ts";
import { FIRST_RULES } from "../../types/protocol_rules.ts";
import type { KeyId } from "../../types/sealing/sealing.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import type { ReceiptProof } from "../../types/transactions/receipt_proof.ts";
import {
  OPERATION_FLAG_LINKED,
  OPERATION_KINDS,
  type SignedTransaction,
  type TransactionPayload,
} from "../../types/transactions/transaction.ts";
import type { Evidence } from "../../types/votes/evidence.ts";
import type { HeldSignatures } from "../../types/votes/held_signatures.ts";
import { emptySafetyRecord, type SafetyRecord } from "../../types/votes/safety_record.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";
import { Signers, type Validator, type ValidatorSet } from "../../types/votes/validator_set.ts";
import { type Certificate, type SignedVote, timeoutPayload, type VotePayload } from "../../types/votes/vote.ts";

/** `length` bytes counting up from `first`: every position differs from its neighbours, so a swapped field shows. */
export const counting = (length: number, first: number): Uint8Array => Uint8Array.from({ length }, (_, index) => (first + index) & 255);
const hash = <T extends string>(first: number): T => toHex<T>(counting(32, first));

export const CHAIN_ID = hash<ChainId>(0x10);

export const header: BlockHeader = {
  epoch: Epoch.of(1),
  height: Height.of(0x0102_0304),
  view: View.of(0x0102_0304_0506),
  proposer: ValidatorIndex.of(3),
  parentHash: hash<BlockHash>(0x20),
  parentView: View.of(0x0102_0304_0505),
  timeMs: TimestampMs.of(1_700_000_000_123),
  bodyRoot: hash<BodyRoot>(0x30),
  transactionCount: 2,
  bodyBytes: 5,
  executedHeight: Height.of(0x0102_0302),
  executedRoot: hash<StateRoot>(0x40),
  sealedCount: 1,
  listsRoot: hash<ListsRoot>(0x50),
  keyId: hash<KeyId>(0x60),
  bidHash: NO_BID,
  bundleCount: 0,
  rules: FIRST_RULES,
};

/** The header with the largest numbers that the encoding carries. */
export const largestHeader: BlockHeader = {
  ...header,
  epoch: Epoch.of(Number.MAX_SAFE_INTEGER),
  height: Height.of(Number.MAX_SAFE_INTEGER),
  view: View.of(Number.MAX_SAFE_INTEGER),
  proposer: ValidatorIndex.of(127),
  parentView: View.of(Number.MAX_SAFE_INTEGER - 1),
  timeMs: TimestampMs.of(Number.MAX_SAFE_INTEGER),
  transactionCount: 16_384,
  bodyBytes: 8 * 1024 * 1024,
  executedHeight: Height.of(Number.MAX_SAFE_INTEGER - 1),
  bidHash: hash<BidHash>(0x61),
  bundleCount: 1,
};

export const votePayload: VotePayload = {
  kind: "vote",
  epoch: Epoch.of(1),
  view: View.of(77),
  height: Height.of(55),
  blockHash: hash<BlockHash>(0x50),
};
export const commitPayload: VotePayload = { ...votePayload, kind: "commit" };
export const timeout: VotePayload = timeoutPayload(Epoch.of(1), View.of(78));

const signersOf = (...indices: number[]): Uint8Array => Signers.of(indices.map(ValidatorIndex.of));
const certificateOf = (ballot: VotePayload): Certificate => ({ ballot, signers: signersOf(0, 1, 3, 127), signature: counting(96, 0x60) });

export const signedVotes: readonly SignedVote[] = [votePayload, commitPayload, timeout].map((ballot, index) => ({
  ballot,
  validator: ValidatorIndex.of(index + 1),
  signature: counting(96, 0x70 + index),
}));
export const certificates: readonly Certificate[] = [votePayload, commitPayload, timeout].map(certificateOf);

const transactions = [Uint8Array.of(1, 2, 3), Uint8Array.of(4, 5)];

export const block: Block = {
  header,
  parentCertificate: certificateOf(votePayload),
  timeoutCertificates: [certificateOf(timeout)],
  transactions,
  lists: [],
  bid: undefined,
  signature: counting(64, 0x80),
};

/** The first block after genesis: nothing justifies it, and it is empty. */
export const firstBlock: Block = {
  header: {
    ...header,
    height: Height.of(1),
    view: View.of(1),
    parentView: View.ZERO,
    executedHeight: Height.ZERO,
    transactionCount: 0,
    bodyBytes: 0,
    sealedCount: 0,
  },
  parentCertificate: undefined,
  timeoutCertificates: [],
  transactions: [],
  lists: [],
  bid: undefined,
  signature: counting(64, 0x81),
};

const { transactions: _, ...unproposed } = block;
export const proposal: Proposal = {
  ...unproposed,
  transactionHashes: columnOf([hash<TransactionHash>(0x90), hash<TransactionHash>(0xa0)]),
};

const validatorOf = (first: number, weight: number): Validator => ({
  blsPublicKey: counting(48, first),
  blsPossession: counting(96, first + 1),
  sealingPublicKey: counting(32, first + 2),
  ed25519PublicKey: hash<string>(first + 2),
  weight,
});

export const validatorSet: ValidatorSet = { epoch: Epoch.of(1), validators: [validatorOf(0x11, 1), validatorOf(0x51, 2 ** 32 - 1)] };

export const genesis: Genesis = {
  name: "golden ~ chain",
  application: "ledger",
  timeMs: TimestampMs.of(1_700_000_000_000),
  epoch: Epoch.ZERO,
  parameters: {
    deltaMsMin: 5,
    deltaMsMax: 2_000,
    heartbeatMs: 1_000,
    feeAsset: 1,
    feePerTransaction: 2,
    feePerOperation: 3,
    sealingSuite: 1,
    keygenWindowMs: 2_000,
    builderBondMin: 2n ** 127n + 5n,
    ...FIRST_RULES_PARAMETERS,
  },
  validators: validatorSet.validators,
  assets: [{ asset: 1, decimals: 6, issuer: hash<AccountId>(0xb0) }],
  balances: [{ account: hash<AccountId>(0xc0), asset: 1, amount: 2n ** 128n - 1n }],
};

/** Begins with rules that format 3 does not know. */
export const laterGenesis: Genesis = {
  ...genesis,
  parameters: { ...genesis.parameters, rules: 2, accountDeposit: 7n, assetDeposit: 2n ** 64n, feeBurnPercent: 25 },
};

export const marketParameters: MarketParameters = {
  venue: hash<AccountId>(0xd8),
  subaccountFee: 2n ** 70n,
  ...DEFAULT_MARKET_FIGURES,
};

export const origin = { chainId: CHAIN_ID, height: header.executedHeight, stateRoot: header.executedRoot };
export const marketsGenesis: Genesis = { ...laterGenesis, markets: marketParameters };

const siblings = (count: number, first: number): readonly Uint8Array[] =>
  Array.from({ length: count }, (_, index) => counting(32, first + index));

export const marketEventProof: MarketEventProof = {
  height: Height.of(70_000),
  index: 2,
  event: counting(64, 1),
  eventCount: 3,
  eventSiblings: siblings(EVENTS_DEPTH, 10),
  receiptsRoot: counting(32, 40),
  historyCount: 70_001,
  historySiblings: siblings(HISTORY_DEPTH, 50),
  stateSiblings: siblings(CONTAINER_DEPTH, 100),
};

export const subaccountProof: SubaccountProof = {
  subaccount: { slot: 5, record: counting(128, 3), siblings: siblings(SUBACCOUNTS_DEPTH, 20) },
  holdings: [{ slot: 9, record: counting(128, 7), siblings: siblings(HOLDINGS_DEPTH, 60) }],
  subaccountCount: 6,
  holdingCount: 10,
  subaccountsSiblings: siblings(2 * CONTAINER_DEPTH, 110),
  holdingsSiblings: siblings(2 * CONTAINER_DEPTH, 120),
};

export const receiptProof: ReceiptProof = {
  height: Height.of(70_000),
  index: 2,
  code: 300,
  operationCodes: counting(3, 50),
  receiptCount: 3,
  eventsRoot: counting(32, 40),
  receiptSiblings: siblings(RECEIPTS_DEPTH, 10),
  historyCount: 70_001,
  historySiblings: siblings(HISTORY_DEPTH, 50),
  stateSiblings: siblings(CONTAINER_DEPTH, 100),
};

export const orderProof: OrderProof = {
  subaccount: subaccountProof.subaccount,
  subaccountCount: 6,
  subaccountsSiblings: subaccountProof.subaccountsSiblings,
  order: { slot: 9, record: counting(128, 7), siblings: siblings(ORDERS_DEPTH, 60) },
  orderCount: 10,
  ordersSiblings: siblings(2 * CONTAINER_DEPTH, 120),
};

export const safetyRecords: readonly SafetyRecord[] = [
  emptySafetyRecord(Epoch.ZERO, View.of(1)),
  {
    epoch: Epoch.of(1),
    view: View.of(77),
    proposedHash: hash<BlockHash>(0xd0),
    votedHash: hash<BlockHash>(0x50),
    votedHeight: Height.of(55),
    committedHash: hash<BlockHash>(0x51),
    committedHeight: Height.of(56),
    hasTimedOut: true,
    admittedBy: certificateOf(timeout),
  },
];

export const evidence: readonly Evidence[] = [
  { type: "doubleVote", first: signedVotes[0] as SignedVote, second: { ...(signedVotes[0] as SignedVote), signature: counting(96, 0x7f) } },
  {
    type: "doubleProposal",
    first: { header, signature: counting(64, 0x80) },
    second: { header: { ...header, bodyBytes: 6 }, signature: counting(64, 0x82) },
  },
];

const operation = { flags: 0, index: 0, asset: 1, account: hash<AccountId>(0xe0), amount: 0n, reference: 0 };
const { openAccount, registerAsset, transfer, pend, post } = OPERATION_KINDS;

export const payload: TransactionPayload = {
  chainId: CHAIN_ID,
  sender: hash<AccountId>(0xf0),
  nonce: 42,
  expiryHeight: Height.of(1_000),
  feeMax: 2n ** 64n - 1n,
  operations: [
    { ...operation, kind: openAccount },
    { ...operation, kind: registerAsset, asset: 2 ** 32 - 1, amount: 6n },
    { ...operation, kind: transfer, flags: OPERATION_FLAG_LINKED, amount: 2n ** 128n - 1n },
    { ...operation, kind: pend, amount: 10n, reference: 60_000 },
    { ...operation, kind: post, index: 65_535, amount: 10n, reference: Number.MAX_SAFE_INTEGER },
    { ...operation, kind: OPERATION_KINDS.void, index: 3, reference: 41 },
    { ...operation, kind: OPERATION_KINDS.builderRegister, asset: 0x7f000001, index: 8_080, amount: 9n },
  ],
};
export const signedTransaction: SignedTransaction = { payload, signature: counting(64, 0x05) };

export const transactionBatch: readonly Uint8Array[] = [...transactions, new Uint8Array(0)];

export const syncRequests: readonly SyncRequest[] = [
  { type: "status" },
  { type: "block", hash: hash<BlockHash>(0x50) },
  { type: "timeoutCertificates", fromView: View.of(5), toView: View.of(260) },
  { type: "transactions", hashes: proposal.transactionHashes.slice() },
  { type: "headers", fromHeight: Height.of(9), last: undefined },
  { type: "headers", fromHeight: Height.of(9), last: hash<BlockHash>(0x50) },
  { type: "blocks", fromHeight: Height.of(9), hashes: [hash<BlockHash>(0x50), hash<BlockHash>(0x51)], openingsFrom: 0 },
  { type: "blocks", fromHeight: Height.of(9), hashes: [hash<BlockHash>(0x50)], openingsFrom: 300 },
  { type: "snapshot", fromHeight: Height.of(4_096) },
  { type: "parts", names: [hash<ChunkName>(0x52), hash<ChunkName>(0x53)] },
  { type: "keygen", name: hash<ChunkName>(0x54) },
];

export const syncResponses: readonly SyncResponse[] = [
  {
    type: "status",
    status: {
      epoch: Epoch.of(1),
      view: View.of(78),
      finalHeight: Height.of(55),
      finalHash: hash<BlockHash>(0x50),
      oldestHeight: Height.of(2),
    },
  },
  { type: "block", block },
  { type: "block", block: undefined },
  { type: "timeoutCertificates", certificates: [certificateOf(timeout)] },
  { type: "transactions", transactions },
  { type: "headers", headers: [firstBlock.header, header], certificate: certificateOf(commitPayload) },
  { type: "headers", headers: [header], certificate: undefined },
  { type: "blocks", blocks: [firstBlock, block], openings: [[], [{ type: "seed", seed: counting(32, 0x90) }]] },
  { type: "blocks", blocks: [], openings: [[{ type: "seed", seed: counting(32, 0x91) }]] },
  { type: "blocks", blocks: [], openings: [] },
  {
    type: "snapshot",
    headers: [firstBlock.header, header],
    certificate: certificateOf(commitPayload),
    manifest: [counting(32, 0x92), counting(40, 0x93)],
  },
  { type: "snapshot", headers: [], certificate: undefined, manifest: [] },
  { type: "parts", parts: [counting(128, 0x94)] },
  { type: "keygen", pieces: [counting(50, 0x95)] },
];

export const heldSignatures: HeldSignatures = {
  votes: signedVotes,
  proposals: [{ view: View.of(77), blockHash: hash<BlockHash>(0x50), signature: counting(64, 0x80) }],
  certificates,
};

export const messages: readonly Message[] = [
  { type: "proposal", proposal },
  { type: "vote", vote: signedVotes[0] as SignedVote },
  { type: "certificate", certificate: certificateOf(commitPayload) },
  { type: "transactions", transactions: transactionBatch },
];

export const domain: SigningDomain = { chainId: CHAIN_ID, epoch: Epoch.of(1), validatorSetHash: hash<ValidatorSetHash>(0x12) };

export const listings = {
  assets: [
    { asset: 1, grainDigits: 0, unit: 1_000_000 },
    { asset: 2, grainDigits: 12, unit: 0 },
  ],
  markets: [{ base: 2, quote: 1, lot: 1_000, tickValue: 10 }],
};
