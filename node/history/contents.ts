/** Decodes the transactions of an executed block on demand: their senders, the accounts that they name, and their operations.
 *
 *  The operation log has the decryption result of a sealed transaction, but not the validators' key that it was sealed to. After a key
 *  change, only the sender of an older sealed transaction can be recovered. */

import { hashTransaction } from "../../crypto/hashes.ts";
import { senderNameAt } from "../../engine/mempool/sender_names.ts";
import type { OperationEntry } from "../../engine/replica/interface.ts";
import { CONTENT_AT, contentCountOf } from "../../ledger/transactions/sealed_bytes.ts";
import { OPERATIONS_AT, PAYLOAD_AT } from "../../ledger/transactions/transaction_bytes.ts";
import type { AccountSink } from "../../storage/indexes/pending_history.ts";
import { TRANSACTION_KINDS } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { type Bid, bundleLabelOf, decodeBundle, hasBundle } from "../../types/blocks/bid.ts";
import type { Block } from "../../types/blocks/block.ts";
import { toHex } from "../../types/bytes.ts";
import { type AccountId, type ChainId, type TransactionHash, ZERO_HASH } from "../../types/ids.ts";
import { hasAccountField } from "../../types/markets/market_operation.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { isLongKind, LONG_KINDS, SLOT } from "../../types/modules/long_operation.ts";
import { mayNameAccount } from "../../types/modules/operation_text.ts";
import { labelOf, sealedEnvelopeCodec } from "../../types/sealing/envelope.ts";
import type { DecryptionResult, KeyId, SealingBackend } from "../../types/sealing/sealing.ts";
import { shownOperations } from "../../types/transactions/operation_json.ts";
import { OPERATION_CODES } from "../../types/transactions/result_codes.ts";
import { OPERATION_BYTES, OPERATION_KINDS, type Operation, operationFromSsz, operationType } from "../../types/transactions/transaction.ts";

export interface ExecutedBlock {
  readonly block: Pick<Block, "header" | "transactions" | "bid">;
  readonly operation: Pick<OperationEntry, "bundleReceipts" | "openings"> & { readonly receipts: { readonly length: number } };
}

export interface TransactionContent {
  /** The key that signed. */
  readonly sender: AccountId;
  /** AK1: the account of that key, if it has another id. */
  readonly account?: AccountId;
  /** The operations, OPERATION_BYTES each. Undefined if they cannot be decrypted, or no longer can. */
  readonly operations: Uint8Array | undefined;
}

/** Looks up a transaction by its index in `receiptAt`. Undefined if there is none, or if it has no sender, like a DKG message. */
export type BlockContents = (index: number) => TransactionContent | undefined;
export type ReadContents = (block: ExecutedBlock) => BlockContents;

export interface ContentsOptions {
  readonly chainId: ChainId;
  /** Undefined on a chain without sealed transactions. */
  readonly sealing: { readonly suite: Pick<SealingBackend, "open">; publicKey(keyId: KeyId): Uint8Array | undefined } | undefined;
}

const ACCOUNT_AT = 8;
const ACCOUNT_BYTES = 32;
const NO_ACCOUNT = ZERO_HASH as string as AccountId;

export function createContents({ chainId, sealing }: ContentsOptions): ReadContents {
  function messageOf(
    item: { readonly keyId: KeyId; readonly label: Uint8Array; readonly sealed: Uint8Array },
    opening: DecryptionResult | undefined,
  ) {
    const publicKey = sealing?.publicKey(item.keyId);
    if (sealing === undefined || publicKey === undefined || opening?.type !== "seed") return undefined;
    const opened = sealing.suite.open({ ...item, publicKey, seed: opening.seed });
    return opened.ok ? opened.message : undefined;
  }

  function sealedContent(bytes: Uint8Array, opening: DecryptionResult | undefined): TransactionContent {
    const decoded = sealedEnvelopeCodec.decode(bytes);
    assert(decoded.ok, "a final sealed transaction was parsed before it was ordered");
    const { sender, keyId, sealed } = decoded.value;
    const message = messageOf({ keyId, label: labelOf(decoded.value), sealed }, opening);
    const count = message === undefined ? undefined : contentCountOf(message);
    return { sender, operations: count === undefined ? undefined : message?.subarray(CONTENT_AT, CONTENT_AT + count * OPERATION_BYTES) };
  }

  function bundleOf(bid: Bid | undefined, opening: DecryptionResult | undefined): ReadonlyMap<TransactionHash, Uint8Array> {
    if (bid === undefined || !hasBundle(bid)) return new Map();
    const message = messageOf({ keyId: bid.keyId, label: bundleLabelOf(chainId, bid), sealed: bid.bundle }, opening);
    const groups = (message && decodeBundle(message)?.groups) ?? [];
    return new Map(groups.flat().map((bytes) => [hashTransaction(bytes), bytes]));
  }

  return ({ block, operation }) => {
    const { header, transactions, bid } = block;
    const { bundleReceipts, openings } = operation;
    let bundle: ReturnType<typeof bundleOf> | undefined;
    return (index) => {
      const bytes = transactions[index];
      if (bytes !== undefined && index < header.sealedCount) return sealedContent(bytes, openings[index]);
      if (bytes !== undefined) return openContent(bytes);
      const hash = bundleReceipts[index - transactions.length]?.hash;
      if (hash === undefined) return undefined;
      bundle ??= bundleOf(bid, openings[header.sealedCount]);
      return openContent(bundle.get(hash));
    };
  };
}

/** A key never passes to another account (AK3), so the present state serves for every block. */
export const withAccounts =
  (read: ReadContents, accountOfKey: (key: AccountId) => AccountId): ReadContents =>
  (block) => {
    const contents = read(block);
    return (index) => {
      const content = contents(index);
      if (content === undefined) return undefined;
      const account = accountOfKey(content.sender);
      return account === content.sender ? content : { ...content, account };
    };
  };

function openContent(bytes: Uint8Array | undefined): TransactionContent | undefined {
  if (bytes?.[0] !== TRANSACTION_KINDS.open) return undefined;
  return { sender: senderNameAt(bytes, PAYLOAD_AT + 32) as AccountId, operations: bytes.subarray(OPERATIONS_AT) };
}

/** The sender first, then each account that its operations name, once. `apis` decode long operations. */
export function accountsOf(content: TransactionContent, apis?: readonly ModuleApi[]): ReadonlySet<AccountId> {
  const accounts = new Set<AccountId>();
  const add = (account: AccountId): void => void accounts.add(account);
  readAccounts(content, apis, { add, addAt: (bytes, offset) => add(accountAt(bytes, offset)) });
  return accounts;
}

/** Gives `sink` the accounts of `accountsOf`, with repetitions. Those of ordinary operations are given in place. */
export function readAccounts(content: TransactionContent, apis: readonly ModuleApi[] | undefined, sink: AccountSink): void {
  const { account: sender = content.sender, operations } = content;
  if (sender !== NO_ACCOUNT) sink.add(sender);
  let mustDecode = false;
  for (let at = 0; operations !== undefined && at < operations.length; at += OPERATION_BYTES) {
    const kind = operations[at] as number;
    if (apis !== undefined && isLongKind(kind)) {
      const head = { module: operations[at + SLOT.module] as number, operation: operations[at + SLOT.operation] as number };
      mustDecode ||= kind === LONG_KINDS.head && mayNameAccount(head, apis);
    } else if (hasAccountField(kind) && isAccountAt(operations, at + ACCOUNT_AT)) sink.addAt(operations, at + ACCOUNT_AT);
  }
  for (const { fields, accounts: named } of mustDecode && operations ? shownOperations(slotsOf(operations), apis) : []) {
    if (fields.slots !== undefined) for (const account of named) if (account !== NO_ACCOUNT) sink.add(account);
  }
}

/** For each payee of a transfer, whether all its transfers have succeeded. `codes` has one for each slot, or none if nothing ran. */
export function payeesOf({ operations }: TransactionContent, codes: readonly number[]): ReadonlyMap<AccountId, boolean> {
  const payees = new Map<AccountId, boolean>();
  for (let at = 0; operations !== undefined && at < operations.length; at += OPERATION_BYTES) {
    if (operations[at] !== OPERATION_KINDS.transfer) continue;
    const payee = accountAt(operations, at + ACCOUNT_AT);
    payees.set(payee, payees.get(payee) !== false && codes[at / OPERATION_BYTES] === OPERATION_CODES.ok);
  }
  return payees;
}

function isAccountAt(bytes: Uint8Array, offset: number): boolean {
  for (let at = offset; at < offset + ACCOUNT_BYTES; at++) if (bytes[at] !== 0) return true;
  return false;
}

/** The slots of `TransactionContent.operations`, each decoded when it is asked for. */
export const slotsOf = (bytes: Uint8Array): Pick<readonly Operation[], "length" | "at"> => ({
  length: bytes.length / OPERATION_BYTES,
  at: (index) => operationFromSsz(operationType.deserialize(bytes.subarray(index * OPERATION_BYTES, (index + 1) * OPERATION_BYTES))),
});

const accountAt = (bytes: Uint8Array, at: number): AccountId => toHex<AccountId>(bytes.subarray(at, at + ACCOUNT_BYTES));
