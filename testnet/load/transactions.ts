/** Produces the load generator's transactions cheaply: it patches one template per sender and writes batches in place, in the encoding
 *  of `transactionBatchCodec`. Tests decode the output with the validators' codecs. */

import { createEd25519Signer } from "../../crypto/ed25519_sodium.ts";
import { assert } from "../../types/assert.ts";
import { fromHex } from "../../types/bytes.ts";
import { type AccountId, type ChainId, Height } from "../../types/ids.ts";
import { BLOCK_TRANSACTIONS_MAX, FRAME_BYTES_MAX } from "../../types/limits.ts";
import {
  OPERATION_BYTES,
  OPERATION_KINDS,
  signedTransactionCodec,
  type TransactionPayload,
  transactionPayloadCodec,
} from "../../types/transactions/transaction.ts";
import { transactionBatchCodec } from "../../types/transactions/transaction_list.ts";
import { TAGS, transactionSigningBytes } from "../../types/votes/signing.ts";
import { FEE_ASSET, SENDER_UNFINISHED_MAX, TESTNET_PARAMETERS } from "../network/parameters.ts";

export interface TransactionSource {
  /** Size of the longest encoded transaction in bytes. */
  readonly transactionBytes: number;
  /** Where they differ in length: the mean of those made so far. */
  meanBytes?(): number;
  readonly operationsPerTransaction: number;
  /** How many may be unfinished at once without a sender leaving its nonce window. */
  readonly unfinishedMax: number;
  /** An encoded batch of `count` new transactions by senders of `lane`. A lane's senders use one validator at a time.
   *  SP18: `spare` is an earlier batch of this source that nobody reads any more. The source may overwrite and return it. */
  batch(lane: number, count: number, spare?: Uint8Array): Uint8Array;
}

/** The ledger's nonce windows begin at 0. */
export const FIRST_NONCE = 0;

/** The largest batch of transactions of this size that a validator takes in one request. */
export function batchCountMax(transactionBytes: number): number {
  const byBytes = Math.floor((FRAME_BYTES_MAX - 2) / (transactionBytes + 4));
  return Math.max(1, Math.min(byBytes, BLOCK_TRANSACTIONS_MAX));
}

const SIGNING_PAYLOAD_START = TAGS.transaction.length + 1;
const SIGNING_NONCE = SIGNING_PAYLOAD_START + 64;
const SIGNING_OPERATIONS = SIGNING_PAYLOAD_START + 92;
const OPERATION_ACCOUNT = 8;
const SIGNED_SIGNATURE = 1 + 4;
const SIGNED_PAYLOAD = 1 + 68;

interface Sender {
  readonly index: number;
  readonly sign: (message: Uint8Array) => Uint8Array;
  /** Tag, version and payload, as signed; nonce and payees are patched in place. */
  readonly signing: Uint8Array;
  nonce: number;
}

/** Signed transfers among the prefunded accounts: sender k sends one smallest unit per operation to the accounts after it. */
export function createTransferSource(options: {
  readonly chainId: ChainId;
  readonly accounts: readonly FundedAccount[];
  readonly lanes: number;
  readonly operationsPerTransaction: number;
  /** Defaults to the testnet's fixed fee. */
  readonly offer?: number | undefined;
  /** Gets all transfers in place of the other senders. */
  readonly sink?: AccountId | undefined;
}): TransactionSource {
  const { accounts, lanes, operationsPerTransaction, sink } = options;
  assert(accounts.length >= lanes, "each lane has a sender");
  const accountBytes = accounts.map(({ account }) => fromHex(account));
  const senders = accounts.map((account, index): Sender => {
    const payload = templateOf(options, account);
    return {
      index,
      sign: createEd25519Signer(account.seed),
      signing: transactionSigningBytes(transactionPayloadCodec.encode(payload)),
      nonce: account.firstNonce,
    };
  });
  const turns = Array.from({ length: lanes }, () => 0);
  let payee = 0;

  /** Lane l's senders are l, l + lanes, l + 2·lanes, …, each in turn. */
  function nextSender(lane: number): Sender {
    const turn = turns[lane] ?? 0;
    const perLane = Math.floor((accounts.length - lane - 1) / lanes) + 1;
    turns[lane] = (turn + 1) % perLane;
    const sender = senders[lane + lanes * turn];
    assert(sender !== undefined, "a lane's turn names a sender");
    return sender;
  }

  function patchPayees(sender: Sender): void {
    for (let operation = 0; operation < operationsPerTransaction; operation++) {
      payee = (payee + 1) % accounts.length;
      if (payee === sender.index) payee = (payee + 1) % accounts.length;
      sender.signing.set(accountBytes[payee] as Uint8Array, SIGNING_OPERATIONS + operation * OPERATION_BYTES + OPERATION_ACCOUNT);
    }
  }

  const signedTemplate = signedTransactionCodec.encode({
    payload: templateOf(options, accounts[0] as FundedAccount),
    signature: new Uint8Array(64),
  });

  function write(lane: number, bytes: Uint8Array, offset: number): void {
    const sender = nextSender(lane);
    writeUint64(sender.signing, SIGNING_NONCE, sender.nonce++);
    if (sink === undefined) patchPayees(sender);
    bytes.set(sender.sign(sender.signing), offset + SIGNED_SIGNATURE);
    bytes.set(sender.signing.subarray(SIGNING_PAYLOAD_START), offset + SIGNED_PAYLOAD);
  }

  return createBatchSource({
    template: signedTemplate,
    operationsPerTransaction,
    unfinishedMax: accounts.length * SENDER_UNFINISHED_MAX,
    write,
  });
}

/** Opaque payloads that differ by run and number; the rest of the bytes is the same in all. */
export function createPayloadSource(options: { readonly runSeed: Uint8Array; readonly payloadBytes: number }): TransactionSource {
  assert(options.runSeed.length === 16, "a run seed is 16 bytes");
  assert(options.payloadBytes >= 32, "a payload holds the run seed and a number");
  const template = new Uint8Array(options.payloadBytes).fill(0x5a);
  template.set(options.runSeed);
  let number = 0;
  return createBatchSource({
    template,
    operationsPerTransaction: 1,
    unfinishedMax: Number.MAX_SAFE_INTEGER,
    write: (_lane, bytes, offset) => writeUint64(bytes, offset + options.runSeed.length, number++),
  });
}

/** SSZ list of equally long byte lists: version, then one offset per element, then the elements. */
function createBatchSource(
  parts: Omit<TransactionSource, "batch" | "transactionBytes"> & {
    readonly template: Uint8Array;
    /** Writes every byte in which transactions differ from the template, for the transaction that begins at `offset`. */
    readonly write: (lane: number, bytes: Uint8Array, offset: number) => void;
  },
): TransactionSource {
  const { template, operationsPerTransaction, unfinishedMax, write } = parts;
  const transactionBytes = template.length;
  const lengthOf = (count: number): number => 1 + count * (4 + transactionBytes);

  function templatesOf(count: number): Uint8Array {
    const bytes = new Uint8Array(lengthOf(count));
    const view = new DataView(bytes.buffer);
    bytes[0] = 1;
    for (let index = 0; index < count; index++) {
      const offset = 4 * count + index * transactionBytes;
      view.setUint32(1 + 4 * index, offset, true);
      bytes.set(template, 1 + offset);
    }
    return bytes;
  }

  return {
    transactionBytes,
    operationsPerTransaction,
    unfinishedMax,
    batch(lane, count, spare) {
      assert(count > 0 && count <= batchCountMax(transactionBytes), "a batch fits one request");
      const bytes = spare?.length === lengthOf(count) ? spare : templatesOf(count);
      for (let offset = 1 + 4 * count; offset < bytes.length; offset += transactionBytes) write(lane, bytes, offset);
      return bytes;
    },
  };
}

/** For transactions of different lengths, each made by itself. */
export function createListSource(
  parts: Omit<TransactionSource, "batch"> & { readonly next: (lane: number) => Uint8Array },
): TransactionSource {
  const { next, ...source } = parts;
  const made = { count: 0, bytes: 0 };
  return {
    ...source,
    meanBytes: () => made.bytes / Math.max(1, made.count),
    batch(lane, count) {
      const transactions = Array.from({ length: count }, () => next(lane));
      made.count += count;
      for (const { length } of transactions) made.bytes += length;
      return transactionBatchCodec.encode(transactions);
    },
  };
}

function templateOf(options: Parameters<typeof createTransferSource>[0], sender: FundedAccount): TransactionPayload {
  const { chainId, operationsPerTransaction: operations, offer, sink } = options;
  const fee = offer ?? TESTNET_PARAMETERS.feePerTransaction + TESTNET_PARAMETERS.feePerOperation * operations;
  return {
    chainId,
    sender: sender.account,
    nonce: 0,
    expiryHeight: Height.of(Number.MAX_SAFE_INTEGER),
    feeMax: BigInt(fee),
    operations: Array.from({ length: operations }, () => ({
      kind: OPERATION_KINDS.transfer,
      flags: 0,
      index: 0,
      asset: FEE_ASSET,
      account: sink ?? sender.account,
      amount: 1n,
      reference: 0,
    })),
  };
}

function writeUint64(bytes: Uint8Array, offset: number, value: number): void {
  for (let index = 0, rest = value; index < 8; index++, rest = Math.floor(rest / 256)) bytes[offset + index] = rest % 256;
}

export interface FundedAccount {
  readonly account: AccountId;
  readonly seed: Uint8Array;
  /** No transaction of the account has used this nonce or a later one. */
  readonly firstNonce: number;
}
