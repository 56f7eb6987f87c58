/** Turns the slots of kinds 128 and 129 in the transaction reader into calls of a handler or of the kernel's plan operation (MK1 to MK4). */

import { GAS_KIND } from "../../types/fees/work.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { payloadBytesOf } from "../../types/modules/layout.ts";
import { gatherPayload, hasReservedFlag, LONG_KINDS, LONG_PAYLOAD_BYTES_MAX, SLOT } from "../../types/modules/long_operation.ts";
import { MODULE_CODES, PLAN_CODES } from "../../types/modules/result_codes.ts";
import { KERNEL_ID, SUBMIT_PLAN, signedPlanCodec } from "../../types/modules/upgrade_plan.ts";
import { FREE_NONCE_MIN } from "../../types/sealing/key_holder.ts";
import type { PriorityClaim } from "../../types/transactions/priority.ts";
import { OPERATION_CODES } from "../../types/transactions/result_codes.ts";
import { OPERATION_BYTES, OPERATION_FLAG_LINKED } from "../../types/transactions/transaction.ts";
import type { Writable } from "../../types/writable.ts";
import { OPERATION, PAYLOAD } from "../transactions/transaction_bytes.ts";
import type { TransactionReader } from "../transactions/transaction_reader.ts";
import type { Upgrades } from "../upgrades/upgrades.ts";
import type { PendingOperation } from "./interface.ts";
import type { LayoutWords } from "./layout_words.ts";
import type { ModuleRuntime } from "./runtime.ts";

/** MK20, CS5: a transaction that is only asked about has not been hashed. */
export const UNHASHED = "0".repeat(64) as TransactionHash;

const wordOf = (slot: number): number => PAYLOAD.operations + slot * OPERATION.words;

export class LongExecutor {
  readonly runtime: ModuleRuntime;
  readonly #upgrades: Upgrades;
  readonly #reader: TransactionReader;
  readonly #slots: Uint8Array;
  readonly #payloadWords = new Uint32Array(Math.ceil(LONG_PAYLOAD_BYTES_MAX / 4));
  readonly #payload = new Uint8Array(this.#payloadWords.buffer);
  readonly #pending: Writable<PendingOperation> = { kind: 0, module: 0, operation: 0, words: this.#payloadWords, at: 0 };
  /** The payload buffer is zero from this byte on. */
  #usedBytes = 0;

  constructor(reader: TransactionReader, runtime: ModuleRuntime, upgrades: Upgrades) {
    this.runtime = runtime;
    this.#upgrades = upgrades;
    this.#reader = reader;
    this.#slots = new Uint8Array(reader.words.buffer);
  }

  /** MK3: until then, slots of the long kinds are operations of an unknown kind. */
  get hasPlan(): boolean {
    return this.#upgrades.hasPlan;
  }

  /** OG2: whether the chain is a consortium in which the sender of the transaction in the reader may not send it. */
  refusesSender(): boolean {
    return this.runtime.environment.membership.refusesLoaded(this.#reader);
  }

  /** GW3: the number of the transaction's slots, without a gas slot at its end. */
  get actingCount(): number {
    const count = this.#reader.operationCount;
    const last = 4 * wordOf(count - 1);
    if (!this.runtime.frame.work.isOn || count < 2 || this.#slots[last] !== GAS_KIND) return count;
    // MK28: a gas slot that is linked to the operation could fail and take it back.
    return ((this.#slots[last - OPERATION_BYTES + SLOT.flags] as number) & OPERATION_FLAG_LINKED) === 0 ? count - 1 : count;
  }

  /** MK2: the slot behind the run that starts at `first`. */
  endOf(first: number): number {
    let end = first + 1;
    while (end < this.#reader.operationCount && this.#slots[4 * wordOf(end)] === LONG_KINDS.continuation) end++;
    return end;
  }

  /** MK3: accepts the transaction in the reader as the chain's first plan. Changes nothing if it returns false. */
  acceptFirstPlan(transaction: TransactionHash): boolean {
    const count = this.#reader.operationCount;
    const isLinked = ((this.#slots[4 * wordOf(count - 1) + SLOT.flags] as number) & OPERATION_FLAG_LINKED) !== 0;
    return !isLinked && this.execute(0, count, transaction) === OPERATION_CODES.ok;
  }

  /** MK4: runs the slots from `first` up to `end`, and returns the result code of them all. */
  execute(first: number, end: number, transaction: TransactionHash): number {
    const slots = this.#slots;
    const at = 4 * wordOf(first);
    if (hasReservedFlag(slots, at, end - first)) return OPERATION_CODES.reservedFlag;
    this.#clearPayload((end - first) * OPERATION_BYTES);
    const length = gatherPayload(slots, at, end - first, this.#payload);
    if (length < 0) return MODULE_CODES.malformedRun;
    const id = slots[at + SLOT.module] as number;
    const number = slots[at + SLOT.operation] as number;
    if (id === KERNEL_ID) return number === SUBMIT_PLAN ? this.#submitPlan(length, end - first) : MODULE_CODES.unknownOperation;
    const instance = this.runtime.instanceOf(id);
    if (instance === undefined) return MODULE_CODES.moduleInactive;
    const operation = instance.operations[number];
    if (operation === undefined) return MODULE_CODES.unknownOperation;
    if (!this.#isPayloadOf(operation.input, length)) return MODULE_CODES.malformedArguments;
    if (operation.mustBeAlone && !this.#isAlone(end - first)) return MODULE_CODES.vetoed;
    if (operation.prepaid !== undefined && !this.#isPrepaymentFinal()) return MODULE_CODES.vetoed;
    if (operation.prepaid !== undefined && !this.runtime.isPrepaid) return OPERATION_CODES.insufficientFunds;
    const refusal = this.runtime.hasAdmit ? this.#admit(LONG_KINDS.head, id, number, transaction) : 0;
    if (refusal !== 0) return refusal;
    this.runtime.frame.slot = first;
    if (operation.prepaid === undefined) return this.runtime.runOperation(instance, operation, this.#payloadWords, transaction);
    return this.runtime.frame.work.withPrepaid(() => this.runtime.runOperation(instance, operation, this.#payloadWords, transaction));
  }

  /** MK14: asks the modules about the one-slot operation at word `at`. They see a copy, so they cannot change what is executed. */
  admitSlot(at: number, transaction: TransactionHash): number {
    const { words } = this.#reader;
    this.#clearPayload(OPERATION_BYTES);
    for (let word = 0; word < OPERATION.words; word++) this.#payloadWords[word] = words[at + word] as number;
    return this.#admit((words[at] as number) & 0xff, 0, 0, transaction);
  }

  /** MK20: the claim of the run from `first` up to `end`. Undefined unless it passes the checks of MK4 and its module gives it priority. */
  claimOf(first: number, end: number): PriorityClaim | undefined {
    const slots = this.#slots;
    const at = 4 * wordOf(first);
    const id = slots[at + SLOT.module] as number;
    const number = slots[at + SLOT.operation] as number;
    const operation = this.runtime.instanceOf(id)?.operations[number];
    if (operation?.urgent === undefined) return undefined;
    this.#clearPayload((end - first) * OPERATION_BYTES);
    if (!this.#isPayloadOf(operation.input, gatherPayload(slots, at, end - first, this.#payload))) return undefined;
    if (this.runtime.hasAdmit && this.#admit(LONG_KINDS.head, id, number, UNHASHED) !== 0) return undefined;
    return this.runtime.claimOf(operation.urgent, this.#payloadWords, UNHASHED);
  }

  /** MK41: whether the transaction in the reader is one operation that its module calls free under this nonce. */
  isFree(): boolean {
    const slots = this.#slots;
    const { operationCount, nonce } = this.#reader;
    const at = 4 * wordOf(0);
    const operation = this.runtime.instanceOf(slots[at + SLOT.module] as number)?.operations[slots[at + SLOT.operation] as number];
    if (operation?.free === undefined || operation.prepaid !== undefined) return false;
    if (this.endOf(0) !== operationCount || !this.#isAlone(operationCount)) return false;
    if (slots[4 * wordOf(operationCount - 1) + SLOT.flags] !== 0 || hasReservedFlag(slots, at, operationCount)) return false;
    this.#clearPayload(operationCount * OPERATION_BYTES);
    if (!this.#isPayloadOf(operation.input, gatherPayload(slots, at, operationCount, this.#payload))) return false;
    return (
      this.runtime.freeSequenceOf(operation.free, operation.input.layout.decode(this.#payload, 0), UNHASHED) === nonce - FREE_NONCE_MIN
    );
  }

  /** MK20: whether a hook `admit` would refuse the one-slot operation at word `at`. */
  isSlotVetoed(at: number): boolean {
    return this.runtime.hasAdmit && this.admitSlot(at, UNHASHED) !== 0;
  }

  /** MK28: a run of so many slots is all of an open transaction that stands by itself. */
  #isAlone(slotCount: number): boolean {
    return slotCount === this.actingCount && !this.#reader.isSealed && !this.runtime.isInGroup && !this.runtime.isInCall;
  }

  /** MK37, MK39: the running transaction is charged for this operation, and nothing can take that back. */
  #isPrepaymentFinal(): boolean {
    const { isInCall, isInGroup, isInDryRun } = this.runtime;
    return !isInCall && !isInGroup && !isInDryRun;
  }

  #isPayloadOf(input: LayoutWords, length: number): boolean {
    return length === payloadBytesOf(input.layout, this.#payload) && input.isCanonical(this.#payload);
  }

  /** MK2: a handler or hook that reads behind its payload sees zeros. What an earlier payload left there differs between nodes,
   *  because each has its own dry runs and restarts. */
  #clearPayload(nextBytes: number): void {
    this.#payload.fill(0, 0, this.#usedBytes);
    this.#usedBytes = nextBytes;
  }

  #admit(kind: number, module: number, operation: number, transaction: TransactionHash): number {
    const pending = this.#pending;
    pending.kind = kind;
    pending.module = module;
    pending.operation = operation;
    return this.runtime.admit(pending, transaction);
  }

  #submitPlan(length: number, slotCount: number): number {
    const decoded = signedPlanCodec.decode(this.#payload.slice(0, length));
    if (!decoded.ok) return MODULE_CODES.malformedArguments;
    if (slotCount !== this.actingCount || this.runtime.isInCall) return PLAN_CODES.planNotAlone;
    const result = this.#upgrades.submit(decoded.value);
    return result === "ok" ? OPERATION_CODES.ok : PLAN_CODES[result];
  }
}
