/** Executes the operations of one transaction, in order (L5 codes, L6 linked chains, L7 funds, L8 pending transfers). Each operation
 *  checks everything before it changes anything; only linked chains need the undo log. Works on words, without BigInt. */

import { assert } from "../../types/assert.ts";
import { GAS_KIND, PART_KIND } from "../../types/fees/work.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../../types/limits.ts";
import { LONG_KINDS } from "../../types/modules/long_operation.ts";
import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import type { ProtocolRules } from "../../types/protocol_rules.ts";
import type { Outcome } from "../../types/transactions/receipt_column.ts";
import { OPERATION_CODES as CODES, TRANSACTION_CODES } from "../../types/transactions/result_codes.ts";
import { OPERATION_FLAG_LINKED, OPERATION_KINDS } from "../../types/transactions/transaction.ts";
import { compareAmounts, copyWords, isAmountZero, readInteger } from "../bank/amounts.ts";
import { PENDINGS_TABLE } from "../bank/row_deposits.ts";
import type { StorageExecutor } from "../bank/storage_executor.ts";
import type { FeeMeter } from "../fees/fee_meter.ts";
import type { LedgerState } from "../ledger_state.ts";
import type { Dispatch } from "../modules/dispatch.ts";
import type { BlockContext } from "../modules/hooks.ts";
import type { LongExecutor } from "../modules/long_executor.ts";
import { ACCOUNT, ID_WORDS, PENDING, PENDING_STATES } from "../tables/record_layout.ts";
import { recordOffset } from "../tables/record_table.ts";
import { gasSlotCode, partSlotCode } from "../work/gas_slot.ts";
import { NO_PART, Parts } from "../work/parts.ts";
import type { WorkMeter } from "../work/work_meter.ts";
import { releasePending } from "./release_pending.ts";
import type { Router } from "./routing.ts";
import { isKernelOperation, OPERATION, PAYLOAD } from "./transaction_bytes.ts";
import type { TransactionReader } from "./transaction_reader.ts";

/** Transactions whose operations all succeeded share one outcome per length. */
const ALL_OK = new Array<Outcome | undefined>(TRANSACTION_OPERATIONS_MAX + 1).fill(undefined);

/** The highest of the kernel's own kinds that blocks of these rules know. */
const KINDS_MAX: Readonly<Record<ProtocolRules, number>> = { 1: OPERATION_KINDS.void, 2: OPERATION_KINDS.closeAsset };

/** Both long kinds differ from the head in the lowest bit at most. V8 folds a constant of this file, but not an imported one. */
const LONG_HEAD = LONG_KINDS.head;
const LONG_MASK = 0xfe;

export class OperationExecutor {
  readonly #state: LedgerState;
  readonly #reader: TransactionReader;
  readonly #words: Uint32Array;
  readonly #storage: StorageExecutor;
  readonly #dispatch: Dispatch;
  readonly #handlers: Dispatch["operations"];
  readonly #long: LongExecutor;
  readonly #meter: FeeMeter;
  readonly #runtime: LongExecutor["runtime"];
  readonly #work: WorkMeter;
  readonly #parts: Parts;
  readonly #accountKey = new Uint32Array(ACCOUNT.keyWords);
  readonly #pendingKey = new Uint32Array(PENDING.keyWords);
  #nowMs = 0;
  #rules: ProtocolRules = 1;
  /** Slot of the sender's account in `#payerAsset`, remembered across operations; −1 asks again. */
  #payerAsset = -1;
  #payer = 0;
  /** The position and the code of the operation that made the last linked chain fail. */
  #failedAt = 0;
  #failure = 0;

  constructor(
    state: LedgerState,
    dispatch: Dispatch,
    storage: StorageExecutor,
    { long, meter }: { readonly long: LongExecutor; readonly meter: FeeMeter },
  ) {
    this.#meter = meter;
    this.#state = state;
    this.#reader = dispatch.reader;
    this.#words = dispatch.reader.words;
    this.#storage = storage;
    this.#dispatch = dispatch;
    this.#handlers = dispatch.operations;
    this.#long = long;
    this.#runtime = long.runtime;
    this.#work = long.runtime.frame.work;
    this.#parts = new Parts(dispatch.reader, meter, this.#work);
  }

  /** Runs the operations of the transaction in the reader; one code for each slot. */
  run(context: BlockContext): Outcome {
    const { tenancy } = this.#runtime;
    const { journal, log } = this.#state.accounts;
    const nextPart = this.#state.changes.joinedCalls ? this.#parts.beginFirst() : NO_PART;
    if (tenancy === undefined && journal === undefined && log === undefined) return this.runAll(context, nextPart);
    if (log !== undefined) log.running = this.#reader;
    if (journal !== undefined) journal.running = this.#reader;
    tenancy?.begin();
    const outcome = this.runAll(context, nextPart);
    tenancy?.end(this.#reader);
    if (journal !== undefined) journal.running = undefined;
    if (log !== undefined) log.running = undefined;
    return outcome;
  }

  /** `run` without the renewal of rent. `secondPart` is the slot at which the first allowance ends (GW19). A call has only one. */
  runAll({ timeMs, rules }: BlockContext, secondPart = NO_PART): Outcome {
    this.#nowMs = timeMs;
    this.#rules = rules;
    this.#payerAsset = -1;
    this.#dispatch.forget();
    const count = this.#reader.operationCount;
    if (this.#isLong(0) && !this.#long.hasPlan && this.#long.acceptFirstPlan(this.#reader.hash)) return allOk(count);
    const { router } = this.#dispatch.routing;
    let codes: number[] | undefined;
    for (let index = 0, nextPart = secondPart; index < count;) {
      if (index === nextPart) nextPart = this.#parts.begin(index);
      const next = this.#endOf(index);
      const isLinked = this.#isLinked(next - 1);
      const end = isLinked ? this.#chainEnd(next) : next;
      const refusal = router === undefined ? CODES.ok : this.#route(router, index, end);
      const failure = refusal || (isLinked ? this.#runChain(index, end) : this.#execute(index, end));
      if (failure !== CODES.ok) {
        codes ??= new Array<number>(count).fill(CODES.ok);
        if (isLinked) this.#reportChain(codes, index, end);
        else codes.fill(failure, index, end);
      }
      index = end;
    }
    return codes === undefined ? allOk(count) : { code: TRANSACTION_CODES.operationsFailed, operationCodes: codes };
  }

  /** MK35: finds the shard of an operation or a linked chain, and counts its gas there. Returns the router's refusal, or `ok`. */
  #route(router: Router, start: number, end: number): number {
    const { position } = this.#dispatch.routing;
    const mayLeave = !this.#runtime.isInCall && !this.#runtime.isInGroup;
    const shard = router.shardOf(this.#at(start));
    for (let index = start; index < end; index = this.#endOf(index)) {
      if ((index === start || router.shardOf(this.#at(index)) === shard) && (shard === 0 || mayLeave)) continue;
      this.#failedAt = index;
      this.#failure = router.refusal;
      return router.refusal;
    }
    for (let index = start, next = start; index < end; index = next) {
      next = this.#endOf(index);
      router.countGas(shard, this.#at(index), this.#meter.countOnShard(shard, index, next));
    }
    router.enter(position, start, end);
    return CODES.ok;
  }

  /** L6: all or none. Returns the code of the operation that failed, which `#reportChain` spreads over the chain. */
  #runChain(start: number, end: number): number {
    const { undo } = this.#state;
    undo.open();
    for (let index = start, next = start; index < end; index = next) {
      next = this.#endOf(index);
      const code = next === end && this.#isLinked(end - 1) ? CODES.linkedChainOpen : this.#execute(index, next);
      if (code === CODES.ok) continue;
      undo.rollBack();
      this.#payerAsset = -1;
      this.#dispatch.forget();
      this.#failedAt = index;
      this.#failure = code;
      return code;
    }
    undo.close();
    return CODES.ok;
  }

  #reportChain(codes: number[], start: number, end: number): void {
    codes.fill(CODES.linkedOperationFailed, start, end);
    codes.fill(this.#failure, this.#failedAt, this.#endOf(this.#failedAt));
  }

  /** The slot behind the chain whose first operation ends at `firstEnd`. */
  #chainEnd(firstEnd: number): number {
    let end = firstEnd;
    while (end < this.#reader.operationCount && this.#isLinked(end - 1)) end = this.#endOf(end);
    return end;
  }

  /** The slot behind the operation that starts at `index` (MK2, MK3). */
  #endOf(index: number): number {
    return this.#isLong(index) && this.#long.hasPlan ? this.#long.endOf(index) : index + 1;
  }

  #isLong(index: number): boolean {
    return ((this.#words[this.#at(index)] as number) & LONG_MASK) === LONG_HEAD;
  }

  #at(index: number): number {
    return PAYLOAD.operations + index * OPERATION.words;
  }

  #isLinked(index: number): boolean {
    return (((this.#words[this.#at(index)] as number) >>> 8) & OPERATION_FLAG_LINKED) !== 0;
  }

  /** Runs the operation in the slots from `operation` up to `end`. */
  #execute(operation: number, end: number): number {
    const at = this.#at(operation);
    const head = this.#words[at] as number;
    const kind = head & 0xff;
    const hasReservedFlag = ((head >>> 8) & 0xff & ~OPERATION_FLAG_LINKED) !== 0;
    if (this.#work.isExceeded && !this.#needsNoWork(kind)) return MODULE_CODES.workExceeded;
    if (kind === OPERATION_KINDS.transfer) return hasReservedFlag ? CODES.reservedFlag : this.#admit(at) || this.#transfer(at);
    if (this.#isLong(operation) && this.#long.hasPlan) {
      // CS4: a revival may open an account of the sender.
      this.#payerAsset = -1;
      return this.#long.execute(operation, end, this.#reader.hash);
    }
    const handler = this.#handlers[kind];
    if (handler === undefined && kind === GAS_KIND && this.#work.isOn)
      return hasReservedFlag ? CODES.reservedFlag : gasSlotCode(this.#words, at);
    if (this.#isPartSlot(kind)) return hasReservedFlag ? CODES.reservedFlag : partSlotCode(this.#words, at);
    if (handler === undefined && !this.#hasKind(kind)) return CODES.unknownKind;
    if (hasReservedFlag) return CODES.reservedFlag;
    const refusal = this.#admit(at);
    if (refusal !== CODES.ok) return refusal;
    if (handler !== undefined) return handler.execute(kind, at);
    if (kind === OPERATION_KINDS.pend || kind === OPERATION_KINDS.reserve) return this.#pend(at, operation);
    if (kind === OPERATION_KINDS.post) return this.#post(at);
    if (kind === OPERATION_KINDS.void) return this.#void(at);
    // The remaining kinds may open or close an account of the sender, so the cached slot is dropped.
    this.#payerAsset = -1;
    if (kind === OPERATION_KINDS.openAccount) return this.#storage.openAccount(at, this.#runtime.tenancy);
    if (kind === OPERATION_KINDS.registerAsset) return this.#storage.registerAsset(at);
    if (kind === OPERATION_KINDS.closeAsset) return this.#storage.closeAsset(at);
    return this.#storage.closeAccount(at, operation === this.#long.actingCount - 1);
  }

  #hasKind(kind: number): boolean {
    if (kind === OPERATION_KINDS.reserve) return this.#state.changes.bindingReservations;
    return isKernelOperation(kind) && kind <= KINDS_MAX[this.#rules];
  }

  #isPartSlot(kind: number): boolean {
    return kind === PART_KIND && this.#state.changes.joinedCalls;
  }

  /** GW2: cancels run even after the allowance is spent. */
  #needsNoWork(kind: number): boolean {
    return kind === GAS_KIND || this.#isPartSlot(kind) || this.#handlers[kind]?.urgent?.kinds.includes(kind) === true;
  }

  /** MK14: runs the modules' `admit` hooks on the operation at word `at`. */
  #admit(at: number): number {
    return this.#runtime.hasAdmit ? this.#long.admitSlot(at, this.#reader.hash) : 0;
  }

  #transfer(at: number): number {
    const { accounts } = this.#state;
    if (this.#reader.hasIndex(at) || (this.#reader.hasReference(at) && accounts.journal === undefined)) return CODES.reservedField;
    const payee = this.#findPayee(at);
    const code = this.#validateParties(at, payee);
    if (code !== CODES.ok) return code;
    const fundsCode = this.#validateFunds(at, payee);
    if (fundsCode !== CODES.ok) return fundsCode;
    accounts.journal?.label("transfer", this.#reader, readInteger(this.#words, at + OPERATION.reference));
    const isExact = accounts.move(this.#payer, payee, this.#words, at + OPERATION.amount);
    assert(isExact, "L7: a transfer in range does not carry");
    return CODES.ok;
  }

  #pend(at: number, operation: number): number {
    if (this.#reader.hasIndex(at)) return CODES.reservedField;
    const payee = this.#findPayee(at);
    const code = this.#validateParties(at, payee);
    if (code !== CODES.ok) return code;
    const lifeMsMax = this.#state.changes.rowDeposits ? this.#runtime.tenancy?.pendingLifeMsMax : undefined;
    const timeToLiveMs = readInteger(this.#words, at + OPERATION.reference) || (lifeMsMax ?? 0);
    if (lifeMsMax !== undefined && timeToLiveMs > lifeMsMax) return CODES.timeToLiveTooLong;
    if (timeToLiveMs > Number.MAX_SAFE_INTEGER - this.#nowMs) return CODES.timeToLiveTooLong;
    const fundsCode = this.#validateFunds(at, payee);
    if (fundsCode !== CODES.ok) return fundsCode;
    const { pendings, deposits, undo, pendingDeposit: price } = this.#state;
    if (pendings.isFull) return CODES.pendingTableFull;
    if (price > 0n) undo.open();
    const slot = this.#addPending(at, { operation, payee, timeToLiveMs });
    if (price === 0n) return CODES.ok;
    // RW4: the deposit comes out of what the transfer leaves.
    const unpaid = deposits.lock(PENDINGS_TABLE, slot - 1, { words: this.#words, at: PAYLOAD.sender, price });
    if (unpaid === CODES.ok) undo.close();
    else undo.rollBack();
    return unpaid === MODULE_CODES.tableFull ? CODES.pendingTableFull : unpaid;
  }

  #addPending(at: number, { operation, payee, timeToLiveMs }: Readonly<Record<"operation" | "payee" | "timeToLiveMs", number>>): number {
    const { accounts, pendings } = this.#state;
    const isExact = accounts.reserve(this.#payer, payee, this.#words, at + OPERATION.amount);
    assert(isExact, "L7: a pending transfer in range does not carry");
    const key = this.#pendingKey;
    copyWords(key, PENDING.payer, this.#words, PAYLOAD.sender, ID_WORDS);
    copyWords(key, PENDING.nonce, this.#words, PAYLOAD.nonce, 2);
    key[PENDING.index] = operation;
    const expiresAtMs = timeToLiveMs === 0 ? 0 : this.#nowMs + timeToLiveMs;
    const amountAt = at + OPERATION.amount;
    const isBinding = ((this.#words[at] as number) & 0xff) === OPERATION_KINDS.reserve;
    return pendings.add({ key, payerSlot: this.#payer, payeeSlot: payee, amount: this.#words, amountAt, expiresAtMs, isBinding });
  }

  #post(at: number): number {
    const words = this.#words;
    if (words[at + OPERATION.asset] !== 0) return CODES.reservedField;
    if (isAmountZero(words, at + OPERATION.amount)) return CODES.amountZero;
    const { accounts, pendings } = this.#state;
    const slot = this.#findPending(at);
    if (slot === 0) return CODES.pendingNotFound;
    if (!this.#reader.isSender(words, at + OPERATION.account) && !this.#isPayeeOf(slot)) return CODES.notPayerOrPayee;
    const record = pendings.table.words(slot);
    const pending = recordOffset(slot) + PENDING.amount;
    // Posting a part releases the rest, so in a reservation it is the payee's right, like voiding.
    const isPart = compareAmounts(words, at + OPERATION.amount, record, pending) < 0;
    if (isPart && pendings.field(slot, PENDING.isBinding) === 1 && !this.#isPayeeOf(slot)) return CODES.onlyPayeeVoids;
    const resolved = this.#validateResolved(slot);
    if (resolved !== CODES.ok) return resolved;
    if (compareAmounts(words, at + OPERATION.amount, record, pending) > 0) return CODES.exceedsPending;
    const payer = pendings.field(slot, PENDING.payerSlot);
    const payee = pendings.field(slot, PENDING.payeeSlot);
    if (this.#state.payees.isOnlyKeyIn(payee)) return CODES.payeeNotFound;
    const isReleased = accounts.release(payer, payee, record, pending);
    assert(isReleased, "L8: what is pending was reserved on both sides");
    accounts.journal?.label("posted", this.#reader, 0);
    const isMoved = accounts.move(payer, payee, words, at + OPERATION.amount);
    assert(isMoved, "L7: what was reserved is in range");
    pendings.resolve(slot, PENDING_STATES.posted, { amount: words, at: at + OPERATION.amount });
    this.#state.deposits.release(PENDINGS_TABLE, slot - 1);
    return CODES.ok;
  }

  #void(at: number): number {
    const words = this.#words;
    if (words[at + OPERATION.asset] !== 0 || !isAmountZero(words, at + OPERATION.amount)) return CODES.reservedField;
    const slot = this.#findPending(at);
    if (slot === 0) return CODES.pendingNotFound;
    if (!this.#isPayeeOf(slot)) return this.#reader.isSender(words, at + OPERATION.account) ? CODES.onlyPayeeVoids : CODES.notPayerOrPayee;
    const resolved = this.#validateResolved(slot);
    if (resolved !== CODES.ok) return resolved;
    releasePending(this.#state, slot, PENDING_STATES.voided);
    return CODES.ok;
  }

  #validateResolved(slot: number): number {
    const { pendings } = this.#state;
    const state = pendings.field(slot, PENDING.state);
    if (state === PENDING_STATES.posted) return CODES.pendingPosted;
    if (state === PENDING_STATES.voided) return CODES.pendingVoided;
    if (state === PENDING_STATES.expired) return CODES.pendingExpired;
    const expiresAtMs = pendings.expiresAtMs(slot);
    return expiresAtMs !== 0 && expiresAtMs <= this.#nowMs ? CODES.pendingExpired : CODES.ok;
  }

  /** Validates the amount and the parties of a transfer or pend, in the order of the codes. Leaves the payer's slot in `#payer`. */
  #validateParties(at: number, payee: number): number {
    const words = this.#words;
    if (isAmountZero(words, at + OPERATION.amount)) return CODES.amountZero;
    const asset = words[at + OPERATION.asset] as number;
    if (this.#payerAsset !== asset) {
      this.#payer = this.#state.accounts.find(this.#keyOf(PAYLOAD.sender, asset));
      this.#payerAsset = asset;
    }
    if (payee !== 0 && this.#payer !== 0 && payee !== this.#payer) return CODES.ok;
    if (!this.#state.assets.has(asset)) return CODES.assetNotFound;
    if (this.#reader.isSender(words, at + OPERATION.account)) return CODES.sameAccount;
    return this.#payer === 0 ? CODES.payerNotFound : CODES.payeeNotFound;
  }

  #validateFunds(at: number, payee: number): number {
    const { accounts } = this.#state;
    const amount = at + OPERATION.amount;
    if (!accounts.hasFunds(this.#payer, this.#words, amount)) return CODES.insufficientFunds;
    if (!accounts.canDebit(this.#payer, this.#words, amount)) return CODES.debitsOverflow;
    return accounts.canCredit(payee, this.#words, amount) ? CODES.ok : CODES.creditsOverflow;
  }

  #findPayee(at: number): number {
    return this.#state.payees.find(this.#keyOf(at + OPERATION.account, this.#words[at + OPERATION.asset] as number), this.#words);
  }

  #findPending(at: number): number {
    const key = this.#pendingKey;
    copyWords(key, PENDING.payer, this.#words, at + OPERATION.account, ID_WORDS);
    copyWords(key, PENDING.nonce, this.#words, at + OPERATION.reference, 2);
    key[PENDING.index] = (this.#words[at] as number) >>> 16;
    return this.#state.pendings.find(key);
  }

  #isPayeeOf(slot: number): boolean {
    const { accounts, payees, pendings } = this.#state;
    const payee = pendings.field(slot, PENDING.payeeSlot);
    return payee < accounts.table.count && this.#reader.isSender(payees.ownerIn(payee), 0);
  }

  #keyOf(accountAt: number, asset: number): Uint32Array {
    copyWords(this.#accountKey, ACCOUNT.id, this.#words, accountAt, ID_WORDS);
    this.#accountKey[ACCOUNT.asset] = asset;
    return this.#accountKey;
  }
}

export function allOk(count: number): Outcome {
  ALL_OK[count] ??= { code: TRANSACTION_CODES.ok, operationCodes: Object.freeze(new Array<number>(count).fill(CODES.ok)) };
  return ALL_OK[count];
}
