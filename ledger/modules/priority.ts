/** MK20: asks the modules whether an open transaction has priority. It changes nothing, and no block depends on its result. */

import { LONG_KINDS } from "../../types/modules/long_operation.ts";
import { createPlainFields } from "../../types/transactions/plain.ts";
import type { PriorityClaim } from "../../types/transactions/priority.ts";
import { OPERATION, OPERATIONS_AT, PAYLOAD, readOpen } from "../transactions/transaction_bytes.ts";
import type { TransactionExecutor } from "../transactions/transaction_executor.ts";
import type { BlockInfo } from "./context.ts";
import type { Dispatch } from "./dispatch.ts";
import type { LongExecutor } from "./long_executor.ts";
import { hasPriorityKinds } from "./priority_kinds.ts";

export class PriorityReader {
  readonly #dispatch: Dispatch;
  readonly #long: LongExecutor;
  readonly #transactions: TransactionExecutor;
  readonly #lastBlock: BlockInfo;
  readonly #parts: Parameters<typeof hasPriorityKinds>[3];
  readonly #fields = createPlainFields();

  constructor(dispatch: Dispatch, long: LongExecutor, transactions: TransactionExecutor, lastBlock: BlockInfo) {
    this.#lastBlock = lastBlock;
    this.#dispatch = dispatch;
    this.#long = long;
    this.#parts = { runtime: long.runtime, dispatch };
    this.#transactions = transactions;
  }

  get signatureCount(): number {
    return this.#long.runtime.frame.signatureCount;
  }

  /** One claim for each operation. Undefined: the bytes, which may be anything, are not a priority transaction in the present state. */
  claimsOf(bytes: Uint8Array, start: number, end: number): readonly PriorityClaim[] | undefined {
    if (!hasPriorityKinds(bytes, start + OPERATIONS_AT, end, this.#parts) || !readOpen(bytes, start, end, this.#fields)) return undefined;
    if (!this.#transactions.checkOpen(bytes, start, end, 0n, "ordered").ok) return undefined;
    const { reader } = this.#dispatch;
    reader.loadUnhashed(bytes, start, end);
    this.#long.runtime.setBlock(this.#lastBlock);
    const claims: PriorityClaim[] = [];
    const { signatureCount } = this;
    for (let first = 0, next = 0; first < reader.operationCount; first = next) {
      // The transaction's own signature may be false, so nobody pays for those that a hook checks.
      if (this.signatureCount > signatureCount) return undefined;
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

  #claimOfSlot(kind: number, at: number): PriorityClaim | undefined {
    const priority = this.#dispatch.operations[kind]?.urgent?.of(kind, at);
    if (priority === undefined || this.#long.isSlotVetoed(at)) return undefined;
    return { group: `kind ${kind}`, key: `kind ${kind}/${priority.key}`, rank: priority.rank ?? 0 };
  }
}
