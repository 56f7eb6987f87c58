/** A chain of a million heights and a million accounts, made in minutes where validators would need a day. Every block is hash-chained, executed by the
 *  ledger, and saved and indexed by the store, as a node does it. Left out is what nobody checks of a final block: the proposer's signature and the QC in it
 *  are real in the last blocks only, and zeros before. A real CC of a quorum makes each 512 heights final. There are no sealed transactions.
 *
 *  Blocks are empty up to `heights`. The next ones open the accounts, and all later ones hold ten transfers. */

import { setImmediate } from "node:timers/promises";
import { signOpen, transfer } from "../../client/index.ts";
import { signEd25519 } from "../../crypto/ed25519_sodium.ts";
import { bodyRootOf, genesisBlockHash, hashHeader, hashTransaction, sha256 } from "../../crypto/hashes.ts";
import { parseBody } from "../../engine/replica/blocks/recovery.ts";
import type { OperationEntry } from "../../engine/replica/interface.ts";
import { MODULES } from "../../modules/index.ts";
import { readConfig } from "../../node/config/config.ts";
import { type NodeIdentity, readIdentity } from "../../node/config/identity.ts";
import { accountsOf, createContents } from "../../node/history/contents.ts";
import { HEIGHT_DISTANCES } from "../../node/limits.ts";
import { buildMachine, type Machine } from "../../node/machine/machine.ts";
import { useNativeBytes } from "../../node/machine/native_bytes.ts";
import { PRODUCTION_PARTS } from "../../node/node.ts";
import { createLogger } from "../../node/operator/logger.ts";
import { type Cleanup, runCleanups } from "../../node/shutdown.ts";
import { openFileStore } from "../../storage/file_store.ts";
import { HistoryRanges } from "../../storage/indexes/history_ranges.ts";
import { HISTORY_LIMITS } from "../../storage/limits.ts";
import type { FundedAccount } from "../../testnet/load/transactions.ts";
import { deriveAccounts } from "../../testnet/network/network_files.ts";
import { FEE_ASSET, TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import type { Application } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { type Block, type BlockHeader, PLAIN_BLOCK } from "../../types/blocks/block.ts";
import { toHex } from "../../types/bytes.ts";
import { type AccountId, type BlockHash, type ChainId, Epoch, Height, TimestampMs, ValidatorIndex, View } from "../../types/ids.ts";
import { COMMON_HEIGHTS_APART, SIGNERS_BYTES, TRANSACTION_OPERATIONS_MAX } from "../../types/limits.ts";
import { isCommon } from "../../types/sync/common_heights.ts";
import { OPERATION_KINDS, type Operation } from "../../types/transactions/transaction.ts";
import { emptySafetyRecord } from "../../types/votes/safety_record.ts";
import { proposalSigningBytes, voteSigningBytes } from "../../types/votes/signing.ts";
import type { Certificate, VotePayload } from "../../types/votes/vote.ts";
import { EMPTY } from "./storage_bench.ts";

export interface ChainSize {
  readonly heights: number;
  readonly accounts: number;
}

export const VALIDATORS = 4;
export const BLOCK_MS = 50;
/** Accounts that are funded in genesis. */
export const SENDERS: readonly FundedAccount[] = deriveAccounts(new Uint8Array(32), 64);

const HEIGHTS_PER_SAVE = 512;
const SIGNED_BLOCKS = 64;
const BLOCK_TRANSFERS = 10;
/** A prime above the records of a page: each transfer changes another page. */
const PAYEE_STRIDE = 521;
const NO_KEYGEN = new Uint8Array(0);
const { log } = createLogger({ level: "error", name: "long chain" });

const accountAt = (index: number): AccountId => toHex<AccountId>(sha256(new Uint8Array(Uint32Array.of(index).buffer)));
const openingBlocksOf = ({ accounts }: ChainSize): number => Math.ceil(accounts / TRANSACTION_OPERATIONS_MAX);

/** The number of transactions up to `height`. */
export function transactionCountAt(size: ChainSize, height: number): number {
  const opening = Math.min(Math.max(0, height - size.heights), openingBlocksOf(size));
  return opening + BLOCK_TRANSFERS * Math.max(0, height - size.heights - opening);
}

/** Chooses the last height so that a regular snapshot has all accounts and the next is nearly due. A new node then has almost the most
 *  blocks to replay. */
export function endOf(size: ChainSize): number {
  return Math.ceil((size.heights + openingBlocksOf(size)) / COMMON_HEIGHTS_APART) * COMMON_HEIGHTS_APART + 3_500;
}

/** The chain's transaction of this number, also beyond its end. */
export function transactionAt(
  size: ChainSize,
  number: number,
  { chainId, height }: { readonly chainId: ChainId; readonly height: number },
) {
  const { account: id, seed, firstNonce } = SENDERS[number % SENDERS.length] as FundedAccount;
  const payment = transfer({ to: accountAt((number * PAYEE_STRIDE) % size.accounts), asset: FEE_ASSET, amount: 1n });
  const first = number * TRANSACTION_OPERATIONS_MAX;
  const opened = Array.from(
    { length: Math.min(TRANSACTION_OPERATIONS_MAX, size.accounts - first) },
    (_, index): Operation => ({ ...payment, kind: OPERATION_KINDS.openAccount, account: accountAt(first + index), amount: 0n }),
  );
  const made = signOpen({
    account: { id, sign: (message: Uint8Array) => signEd25519(seed, message) },
    chainId,
    feeMax: 10n ** 7n,
    nonce: firstNonce + Math.floor(number / SENDERS.length),
    expiryHeight: Height.of(height + 500),
    operations: opened.length > 0 ? opened : [payment],
  });
  assert(made.ok, "the transaction can be signed");
  return made.transaction.bytes;
}

function applicationOf({ ledger: { local } }: Machine): Application {
  assert(local !== undefined, "the ledger is on this thread");
  return local.application.application;
}

/** Extends the first validator's store to `height`. `configFiles` are those of all validators. */
export async function growChain(configFiles: readonly string[], size: ChainSize, height: number): Promise<void> {
  useNativeBytes();
  const configs = await Promise.all(configFiles.map((file) => readConfig(file)));
  const signers = await Promise.all(configs.map((config) => readIdentity(config, TESTNET_PASSPHRASE, log)));
  const [config] = configs;
  assert(config !== undefined, "there is a validator");
  const cleanups: Cleanup[] = [];
  try {
    const options = {
      ...PRODUCTION_PARTS,
      modules: MODULES,
      passphrase: TESTNET_PASSPHRASE,
      log,
      acceptMissingCounter: false,
      resumeSigning: false,
    };
    // A save has hundreds of heights, and a node syncs its logs every hundred or so.
    const openStore: typeof options.openStore = (store) => openFileStore({ ...store, limits: { framesPerLazySync: 1 } });
    const machine = await buildMachine({ ...config, threads: 0 }, { ...options, openStore }, cleanups);
    const { store } = machine;
    const blockHashAt = (at: Height) => store.finality(at)?.blockHash;
    const directory = config.dataDirectory;
    const history = HistoryRanges.open({ name: "history", directory, blockHashAt, oldestHeight: Height.ZERO, limits: HISTORY_LIMITS });
    cleanups.push({ name: "history", run: () => history.close() });
    const maker = { machine, signers, size, signedFrom: height - SIGNED_BLOCKS };
    while (store.finalHeight < height) {
      const next = Math.min(height, (Math.floor(store.finalHeight / HEIGHTS_PER_SAVE) + 1) * HEIGHTS_PER_SAVE);
      noteHistory(machine, history, await saveUpTo(maker, next));
      const isLastOwn = next % HEIGHT_DISTANCES.snapshotBlocks === 0 && height - next < HEIGHT_DISTANCES.snapshotBlocks;
      if (isLastOwn || isCommon(store.finalHeight, COMMON_HEIGHTS_APART))
        await store.saveSnapshot({ ...applicationOf(machine).snapshot(), keygen: NO_KEYGEN });
      // The index is written between saves.
      await setImmediate();
    }
    // The next leader builds on the QC of the last block.
    const admittedBy = certify(maker, payloadOf("vote", height, store.finality(store.finalHeight)?.blockHash as BlockHash));
    await store.save({ ...EMPTY, records: [{ ...emptySafetyRecord(Epoch.ZERO, View.of(height + 1)), admittedBy }] });
  } finally {
    await runCleanups(cleanups, log);
  }
}

interface Maker {
  readonly machine: Machine;
  readonly signers: readonly NodeIdentity[];
  readonly size: ChainSize;
  readonly signedFrom: number;
}

interface Executed {
  readonly block: Block;
  readonly operation: OperationEntry;
}

async function saveUpTo(maker: Maker, last: number): Promise<readonly Executed[]> {
  const { store, identity } = maker.machine;
  const made: Executed[] = [];
  let parentHash = store.finality(store.finalHeight)?.blockHash ?? genesisBlockHash(identity.chainId);
  for (let height = Height.next(store.finalHeight); height <= last; height = Height.next(height)) {
    const executed = executeNext(maker, height, parentHash);
    made.push(executed);
    parentHash = executed.operation.blockHash;
  }
  const certificate = certify(maker, payloadOf("commit", last, parentHash));
  await store.save({
    ...EMPTY,
    blocks: made.map(({ block, operation: { blockHash } }) => ({ blockHash, block })),
    finality: made.map(({ operation: { height, blockHash } }) => ({ height, blockHash, view: View.of(height), certificate })),
    operations: made.map(({ operation }) => operation),
  });
  return made;
}

const UNSIGNED = { signers: new Uint8Array(SIGNERS_BYTES), signature: new Uint8Array(96) };

function executeNext(maker: Maker, height: Height, parentHash: BlockHash): Executed {
  const { machine, signers, size } = maker;
  const application = applicationOf(machine);
  const { chainId, genesis } = machine.identity;
  const first = transactionCountAt(size, height - 1);
  const length = transactionCountAt(size, height) - first;
  const transactions = Array.from({ length }, (_, index) => transactionAt(size, first + index, { chainId, height }));
  const [view, timeMs, { rules }] = [View.of(height), TimestampMs.of(genesis.timeMs + height * BLOCK_MS), genesis.parameters];
  const header: BlockHeader = {
    ...PLAIN_BLOCK,
    epoch: Epoch.ZERO,
    height,
    view,
    proposer: ValidatorIndex.of(height % signers.length),
    parentHash,
    parentView: View.of(height - 1),
    timeMs,
    bodyRoot: bodyRootOf(transactions.map(hashTransaction)),
    transactionCount: length,
    bodyBytes: transactions.reduce((sum, bytes) => sum + bytes.length, 0),
    executedHeight: application.height,
    executedRoot: application.root,
    rules,
  };
  const blockHash = hashHeader(header);
  const [isSigned, ballot] = [height > maker.signedFrom, payloadOf("vote", height - 1, parentHash)];
  const { ed25519Seed } = keysOf(signers[header.proposer]);
  const block: Block = {
    header,
    parentCertificate: height === 1 ? undefined : isSigned ? certify(maker, ballot) : { ballot, ...UNSIGNED },
    timeoutCertificates: [],
    transactions,
    lists: [],
    signature: isSigned ? signEd25519(ed25519Seed, proposalSigningBytes(machine.domain, view, blockHash)) : new Uint8Array(64),
  };
  const parsed = parseBody(application.parse, block);
  assert(parsed !== undefined, "what was made can be parsed");
  const { stateRoot, receipts } = application.execute({ height, timeMs, rules, transactions: parsed, opened: [] });
  const hasSucceeded = receipts.every(({ code, operationCodes }) => code === 0 && operationCodes.every((each) => each === 0));
  assert(hasSucceeded, "every operation of the chain succeeds");
  return { block, operation: { height, blockHash, stateRoot, receipts, bundleReceipts: [], openings: [] } };
}

function payloadOf(kind: VotePayload["kind"], height: number, blockHash: BlockHash): VotePayload {
  return { kind, epoch: Epoch.ZERO, view: View.of(height), height: Height.of(height), blockHash };
}

/** Makes a certificate signed by all but the last validator. */
function keysOf(signer: NodeIdentity | undefined): NonNullable<NodeIdentity["keys"]> {
  assert(signer?.keys !== undefined, "the chain's validators have local keys");
  return signer.keys;
}

function certify({ machine, signers }: Maker, ballot: VotePayload): Certificate {
  const { bls } = machine.identity;
  const message = voteSigningBytes(machine.domain, ballot);
  const signature = bls.aggregate(signers.slice(0, -1).map((signer) => bls.sign(keysOf(signer).blsSecretKey, message)));
  assert(signature !== undefined, "own signatures add up");
  return { ballot, signers: new Uint8Array(SIGNERS_BYTES).fill(2 ** (signers.length - 1) - 1, 0, 1), signature };
}

/** Updates the history index, as a node does after execution. After an interruption, the heights that the index lost are read from the
 *  store. */
function noteHistory({ store, identity }: Machine, history: HistoryRanges, made: readonly Executed[]): void {
  const contents = createContents({ chainId: identity.chainId, sealing: undefined });
  const firstMade = store.finalHeight - made.length + 1;
  for (let height = Height.next(history.height); height <= store.finalHeight; height = Height.next(height)) {
    const { block, operation } = made[height - firstMade] ?? { block: store.blockAt(height), operation: store.operation(height) };
    assert(block !== undefined && operation !== undefined, "a final block is in the store");
    for (const index of block.transactions.keys()) {
      const content = contents({ block, operation })(index);
      if (content !== undefined) history.note({ height, index }, accountsOf(content));
    }
    history.finish(height, operation.blockHash);
    while (history.isWorkDue) history.work();
  }
}
