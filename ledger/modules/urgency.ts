/** MK20: asks the modules whether an open transaction is urgent. It changes nothing, and no block depends on its result. */

import { TRANSACTION_KINDS } from "../../types/application.ts";
import { LONG_KINDS, SLOT } from "../../types/modules/long_operation.ts";
import { createPlainFields } from "../../types/transactions/plain.ts";
import { OPERATION_BYTES } from "../../types/transactions/transaction.ts";
import { URGENT_SLOTS_MAX, type UrgentClaim } from "../../types/transactions/urgency.ts";
import { OPERATION, OPERATIONS_AT, PAYLOAD, readOpen } from "../transactions/transaction_bytes.ts";
import type { TransactionExecutor } from "../transactions/transaction_executor.ts";
import type { BlockInfo } from "./context.ts";
import type { Dispatch } from "./dispatch.ts";
import type { LongExecutor } from "./long_executor.ts";

export class UrgencyReader {
  readonly #dispatch: Dispatch;
  readonly #long: LongExecutor;
  readonly #transactions: TransactionExecutor;
  readonly #lastBlock: BlockInfo;
  readonly #fields = createPlainFields();

  constructor(dispatch: Dispatch, long: LongExecutor, transactions: TransactionExecutor, lastBlock: BlockInfo) {
    this.#lastBlock = lastBlock;
    this.#dispatch = dispatch;
    this.#long = long;
    this.#transactions = transactions;
  }

  /** One claim for each operation. Undefined: the bytes, which may be anything, are not an urgent transaction in the present state. */
  claimsOf(bytes: Uint8Array, start: number, end: number): readonly UrgentClaim[] | undefined {
    if (!this.#hasUrgentKinds(bytes, start, end) || !readOpen(bytes, start, end, this.#fields)) return undefined;
    if (!this.#transactions.checkOpen(bytes, start, end, 0n).ok) return undefined;
    const { reader } = this.#dispatch;
    reader.loadUnhashed(bytes, start, end);
    this.#long.runtime.setBlock(this.#lastBlock);
    const claims: UrgentClaim[] = [];
    for (let first = 0, next = 0; first < reader.operationCount; first = next) {
      const at = PAYLOAD.operations + first * OPERATION.words;
      const kind = (reader.words[at] as number) & 0xff;
      next = kind === LONG_KINDS.head ? this.#long.endOf(first) : first + 1;
      const claim = kind === LONG_KINDS.head ? this.#long.claimOf(first, next) : this.#claimOfSlot(kind, at);
      // The second of two operations with one key would find nothing left to do.
      if (claim === undefined || claims.some(({ key }) => key === claim.key)) return undefined;
      claims.push(claim);
    }
    return claims;
  }

  /** Reads no state. An ordinary transaction leaves at its first slot. */
  #hasUrgentKinds(bytes: Uint8Array, start: number, end: number): boolean {
    for (let at = start + OPERATIONS_AT; at < end; at += OPERATION_BYTES) {
      const kind = bytes[at + SLOT.kind] as number;
      if (kind === LONG_KINDS.head) {
        const instance = this.#long.runtime.instanceOf(bytes[at + SLOT.module] ?? 0);
        if (instance?.operations[bytes[at + SLOT.operation] ?? 0]?.urgent === undefined) return false;
      } else if (kind !== LONG_KINDS.continuation && this.#dispatch.operations[kind]?.urgent?.kinds.includes(kind) !== true) return false;
      // Linked operations can each have an effect alone and none together.
      if (bytes[at + SLOT.flags] !== 0) return false;
    }
    return bytes[start] === TRANSACTION_KINDS.open && end - start <= OPERATIONS_AT + URGENT_SLOTS_MAX * OPERATION_BYTES;
  }

  #claimOfSlot(kind: number, at: number): UrgentClaim | undefined {
    const urgency = this.#dispatch.operations[kind]?.urgent?.of(kind, at);
    if (urgency === undefined || this.#long.isSlotVetoed(at)) return undefined;
    return { group: `kind ${kind}`, key: `kind ${kind}/${urgency.key}`, rank: urgency.rank ?? 0 };
  }
}
