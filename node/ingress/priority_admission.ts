/** W7: lets our clients' priority transactions past admission control and past the queue of signature checks. The bounds are the replica's
 *  (FE7); this counts what is on its way there. A signature is checked before its transaction takes any room, so a forger takes none. */

import type { ParsedTransaction, SignatureCheck } from "../../types/application.ts";
import type { PriorityCapacity } from "../../types/transactions/priority.ts";
import type { PriorityChecks } from "./priority_checks.ts";

/** A priority transaction with a valid signature. It takes room until `leave`. */
export interface PriorityPass {
  leave(): void;
}

/** The priority transactions of one RPC request. */
export interface PriorityRequest {
  /** Undefined: the transaction is ordinary. `isRefused`: admission control has refused it. */
  enter(
    candidate: { readonly transaction: ParsedTransaction; readonly signature: SignatureCheck | undefined },
    load: { readonly isRefused: boolean },
  ): PriorityPass | "forged" | undefined;
}

export class PriorityAdmission {
  readonly checks: PriorityChecks;
  /** Transactions since the start that admission control had refused. */
  pastLimitCount = 0;
  readonly #roomFor: (transaction: ParsedTransaction) => PriorityCapacity | undefined;
  /** By group, by group and sender, and by sender and nonce. */
  readonly #entering = new Map<string, number>();

  constructor(checks: PriorityChecks, roomFor: (transaction: ParsedTransaction) => PriorityCapacity | undefined) {
    this.checks = checks;
    this.#roomFor = roomFor;
  }

  request(): PriorityRequest {
    // A check costs about as much as a request, so one wasted check for each request gives a forger nothing.
    let hasWasted = false;
    return {
      enter: ({ transaction, signature }, { isRefused }) => {
        if (hasWasted || signature === undefined || !(isRefused || this.checks.isBacklogged)) return undefined;
        const before = this.checks.hookSignatureCount;
        const room = this.#roomFor(transaction);
        // What a hook has checked is wasted too, unless the transaction passes.
        hasWasted = this.checks.hookSignatureCount > before;
        if (room === undefined) return undefined;
        const names = [room.group, `${room.group}/${transaction.sender}`, `${transaction.sender} ${transaction.nonce}`] as const;
        if (this.#countOf(names[0]) >= room.ofGroup || this.#countOf(names[1]) >= room.ofSender) return undefined;
        // M2: of those with one nonce only one pays, so only one gets a check here.
        if (this.#countOf(names[2]) > 0) return undefined;
        hasWasted = !this.checks.isValid(signature);
        if (hasWasted) return "forged";
        if (isRefused) this.pastLimitCount++;
        this.#add(names, 1);
        return { leave: () => this.#add(names, -1) };
      },
    };
  }

  #countOf(name: string): number {
    return this.#entering.get(name) ?? 0;
  }

  #add(names: readonly string[], change: 1 | -1): void {
    for (const name of names) {
      const count = this.#countOf(name) + change;
      if (count === 0) this.#entering.delete(name);
      else this.#entering.set(name, count);
    }
  }
}
