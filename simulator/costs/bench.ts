/** A ledger for experiments, which follows a simulated chain. A trial runs transactions in an undo scope, like a dry run (L22), but may
 *  prepay gas. It can also execute blocks of its own, and is restored afterwards. Nothing is signed: nodes check that before the ledger. */

import { restoreFrom } from "../../chaos/combined/twins.ts";
import { operation } from "../../chaos/workload/sending.ts";
import { encodeTransaction } from "../../chaos/workload/transaction_bytes.ts";
import type { BlockExecutor } from "../../ledger/block_executor.ts";
import { createLedger, type Ledger, type LedgerOptions } from "../../ledger/ledger.ts";
import type { LedgerState } from "../../ledger/ledger_state.ts";
import type { ExecutableBlock, ParsedTransaction } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { type AccountId, Height, TimestampMs } from "../../types/ids.ts";
import { decodeLongOperation } from "../../types/modules/long_operation.ts";
import { localErrorOf } from "../../types/modules/result_codes.ts";
import type { Outcome } from "../../types/transactions/receipt_column.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { usOf } from "./clock.ts";

export type Slots = readonly Operation[];

export interface Sending {
  readonly sender: AccountId;
  readonly slots: Slots;
}

export interface Trial {
  readonly outcome: Outcome;
  readonly us: number;
  /** As the ledger counts it (GW4). */
  readonly work: number;
}

/** A transfer of nothing to nobody. */
export const FAILING = operation("transfer");

const FEE_MAX = 2n ** 40n;
const NEVER = Height.of(2 ** 40);
const SIGNATURE = new Uint8Array(64);
const NONCES_TRIED_MAX = 4_096;
/** The hook `prepaid` computes gas from this many bytes of an operation (MK37). */
const PREPAID_HEAD_BYTES = 50;

export class Bench {
  readonly ledger: Ledger;
  readonly options: LedgerOptions;
  #parts: { readonly state: LedgerState; readonly executor: BlockExecutor } | undefined;
  /** The chain's next block. Trials and own blocks take their time, keys and validators from it. */
  #next: ExecutableBlock;
  #isChanged = false;
  /** By sender, a nonce of the chain near which free ones lie. */
  readonly #nonces = new Map<string, number>();

  constructor(options: LedgerOptions, next: ExecutableBlock) {
    this.options = options;
    this.#next = next;
    const audit: LedgerOptions["audit"] = (state, executor) => {
      this.#parts = { state, executor };
      return () => undefined;
    };
    this.ledger = createLedger({ ...options, audit });
  }

  /** Brings the bench into the state of `original`, which is about to execute `next`. */
  align(original: Ledger, next: ExecutableBlock): void {
    this.#next = next;
    if (this.#isChanged || this.ledger.root !== original.root) {
      assert(restoreFrom(original, this.ledger), "a snapshot restores");
      this.#nonces.clear();
    }
    this.#isChanged = false;
    for (const { sender, nonce } of next.transactions.slice())
      if (this.#isNonceFree(sender as AccountId, nonce)) this.#nonces.set(sender, nonce);
  }

  /** Executes the chain's block, unless `align` has to restore the bench anyway. */
  follow(): void {
    if (!this.#isChanged) this.ledger.execute(this.#next);
  }

  /** Runs the modules' hooks at the start of the chain's next block, for trials that depend on them. Only `align` takes that back. */
  beginBlock(): void {
    const { runtime } = this.#opened.executor;
    this.#isChanged = true;
    runtime.beginBlock(this.#next);
    runtime.keySharing = this.#next.keySharing;
    runtime.runHooks("beginBlock");
    runtime.keySharing = undefined;
  }

  /** Takes back all that `body` sends. Scopes nest. */
  scope<Result>(body: () => Result): Result {
    const { undo } = this.#opened.state;
    undo.open();
    const result = body();
    undo.rollBack();
    return result;
  }

  /** Outside a scope it changes the state until the next `align`. */
  run(transaction: ParsedTransaction): Trial {
    const { state, executor } = this.#opened;
    this.#isChanged ||= !state.undo.isOpen;
    executor.transactions.begin(this.#blockOf([], 0));
    let outcome: Outcome | undefined;
    const us = usOf(() => {
      outcome = executor.runtime.proofs.unverified(() => executor.transactions.outcomeOf(transaction));
    });
    return { outcome: outcome as Outcome, us, work: executor.runtime.frame.work.spent };
  }

  /** Runs a transaction and takes it back. */
  attempt(transaction: ParsedTransaction): Trial {
    return this.scope(() => this.run(transaction));
  }

  /** "ok", or the name of the first operation's error. */
  send(sending: Sending): string {
    return this.resultOf(sending.slots, this.run(this.transactionOf(sending)).outcome);
  }

  /** Executes a block of the bench's own, and returns its time. A sender may have one transaction in it. */
  execute(transactions: readonly ParsedTransaction[], afterMs = 1): number {
    const block = this.#blockOf(transactions, afterMs);
    this.#isChanged = true;
    return usOf(() => this.ledger.execute(block));
  }

  transactionOf({ sender, slots }: Sending): ParsedTransaction {
    const first = this.#nonces.get(sender) ?? 0;
    let nonce = first;
    while (!this.#isNonceFree(sender, nonce) && nonce < first + NONCES_TRIED_MAX) nonce++;
    if (!this.#opened.state.undo.isOpen) this.#nonces.set(sender, nonce);
    const payload = { chainId: this.ledger.chainId, sender, nonce, expiryHeight: NEVER, feeMax: FEE_MAX, operations: slots };
    const parsed = this.ledger.parse(encodeTransaction(payload, () => SIGNATURE));
    assert(parsed.ok, "the ledger parses a transaction that was built here");
    return parsed.transaction;
  }

  /** What the transaction pays now, without prepaid gas. */
  priceOf(transaction: ParsedTransaction): { readonly gas: number; readonly fee: number } {
    const { dispatch, terms } = this.#opened.executor;
    dispatch.reader.load(transaction, dispatch.transactions[transaction.bytes[0] ?? 0]?.envelopeOf?.(transaction));
    const gas = terms.meter.gasOfLoaded();
    return { gas, fee: terms.meter.feeOf(gas, "ordered") };
  }

  /** MK37: of one operation. */
  prepaidOf(slots: Slots): { readonly gas: number; readonly fee: number } {
    const { runtime, terms } = this.#opened.executor;
    const long = decodeLongOperation(slots);
    const hook = long && runtime.instanceOf(long.module)?.operations[long.operation]?.prepaid;
    const head = new Uint8Array(PREPAID_HEAD_BYTES);
    head.set(long?.payload.subarray(0, head.length) ?? []);
    const declared = hook && runtime.frame.call(hook, head, undefined);
    const gas = typeof declared === "number" ? declared : 0;
    return { gas, fee: gas * terms.meter.gasPrice };
  }

  /** The result of the operation at slot `at`. */
  resultOf(slots: Slots, { code, operationCodes }: Outcome, at = 0): string {
    const own = operationCodes[at];
    if (own === undefined || own === 0) return this.ledger.describeCode(own ?? code);
    const apis = this.#opened.executor.runtime.instances.map(({ stored }) => stored.api);
    return localErrorOf(own, (slots[at]?.index ?? 0) & 0xff, apis)?.name ?? this.ledger.describeCode(own);
  }

  balanceOf(account: AccountId, asset: number): bigint {
    return this.ledger.query("account", { account, asset }).record?.available ?? 0n;
  }

  #isNonceFree(key: AccountId, nonce: number): boolean {
    return this.ledger.query("isNonceFree", this.ledger.query("accountOfKey", key), nonce);
  }

  get #opened(): { readonly state: LedgerState; readonly executor: BlockExecutor } {
    assert(this.#parts !== undefined, "a ledger starts its audit when it opens");
    return this.#parts;
  }

  #blockOf(transactions: readonly ParsedTransaction[], afterMs: number): ExecutableBlock {
    const { rules, timeMs, keySharing, epoch } = this.#next;
    return {
      height: Height.next(this.ledger.height),
      timeMs: TimestampMs.of(Math.max(timeMs, this.ledger.query("timeMs") + afterMs)),
      rules,
      transactions,
      opened: [],
      keySharing,
      epoch: epoch && { digest: epoch.digest, seats: { ...epoch.seats, after: epoch.seats.before } },
    };
  }
}
