/** Transfers in the ledger model, and how pending ones are stored, posted, voided and expired. Shares only result codes with `ledger/`. */

import { MODULE_CODES } from "../../types/modules/result_codes.ts";
import { OPERATION_CODES as OP } from "../../types/transactions/result_codes.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { ModelDeposits, ModelRow } from "../modules/model_deposits.ts";
import {
  type Actions,
  isFunded,
  type ModelAccount,
  type ModelLimits,
  type ModelPending,
  type ModelState,
  type Parties,
} from "./ledger_model_records.ts";

const RANGE = 2n ** 128n;
const PENDING = 1;
const POSTED = 2;
const VOIDED = 3;
const EXPIRED = 4;

/** What pending transfers use of the ledger model. */
export interface PendingsContext {
  readonly state: ModelState;
  readonly limits: ModelLimits;
  timeMs(): number;
  account(id: string, asset: number): ModelAccount | undefined;
  move(parties: Parties, amount: bigint, column: "posted" | "pending"): void;
  hasAsset(asset: number): boolean;
  attempt(act: () => boolean): void;
  deposits(): ModelDeposits;
  onUndo(undo: () => void): void;
}

export class ModelPendings {
  readonly #ledger: PendingsContext;
  /** Position of a pending transfer by payer, nonce and operation. */
  readonly #pendingAt = new Map<string, number>();
  /** Positions of unresolved transfers that have an expiry. */
  readonly #expiring = new Set<number>();

  constructor(ledger: PendingsContext) {
    this.#ledger = ledger;
  }

  /** Expires the transfers that are due, earliest first, up to the limit for one block. */
  expire({ isPriced }: { readonly isPriced: boolean }): void {
    const { pendings } = this.#ledger.state;
    const due = [...this.#expiring]
      .filter((at) => this.#isDue(pendings[at] as ModelPending))
      .sort((left, right) => (pendings[left]?.expiresAt ?? 0) - (pendings[right]?.expiresAt ?? 0) || left - right);
    // Where work is priced, at most 1,024 pending transfers expire in a block (GW9).
    const countMax = Math.min(this.#ledger.limits.expiriesPerBlockMax, isPriced ? 1_024 : due.length);
    for (const at of due.slice(0, countMax)) this.#resolve(at, EXPIRED, 0n);
  }

  /** Returns all conditions that fail. If there are none, the operation has been executed. */
  transferOrPend(payload: Actions, index: number, failing: number[]): number[] {
    const { kind, account, asset, amount, reference } = payload.operations[index] as Operation;
    const payer = this.#ledger.account(payload.sender, asset);
    const payee = this.#ledger.account(account, asset);
    if (amount === 0n) failing.push(OP.amountZero);
    if (!this.#ledger.hasAsset(asset)) failing.push(OP.assetNotFound);
    if (account === payload.sender) failing.push(OP.sameAccount);
    if (payer === undefined) failing.push(OP.payerNotFound);
    if (payee === undefined) failing.push(OP.payeeNotFound);
    if (kind !== 3 && BigInt(reference) + BigInt(this.#ledger.timeMs()) > BigInt(Number.MAX_SAFE_INTEGER))
      failing.push(OP.timeToLiveTooLong);
    if (payer !== undefined && !isFunded(payer, amount)) failing.push(OP.insufficientFunds);
    if (payer !== undefined && payer.debitsPosted + payer.debitsPending + amount >= RANGE) failing.push(OP.debitsOverflow);
    if (payee !== undefined && payee.creditsPosted + payee.creditsPending + amount >= RANGE) failing.push(OP.creditsOverflow);
    const { pendings, resolved } = this.#ledger.state;
    if (kind !== 3 && pendings.length >= this.#ledger.limits.pendingsMax && resolved.length === 0) failing.push(OP.pendingTableFull);
    if (failing.length > 0 || payer === undefined || payee === undefined) return failing;
    if (kind === 3) {
      this.#ledger.move({ payer, payee }, amount, "posted");
      return failing;
    }
    const expiresAt = reference === 0 ? 0 : this.#ledger.timeMs() + reference;
    const parties = { payer: payload.sender, payee: account, payerSlot: payer.slot, payeeSlot: payee.slot, asset };
    const fresh = { ...parties, nonce: payload.nonce, index, amount, posted: 0n, expiresAt, isBinding: kind === 13, queued: 0 };
    this.#ledger.attempt(() => {
      this.#ledger.move({ payer, payee }, amount, "pending");
      failing.push(...this.#add(fresh));
      return failing.length === 0;
    });
    return failing;
  }

  /** Returns the code with which its deposit fails, if it does. The caller then undoes it. */
  #add(fresh: Omit<ModelPending, "state" | "leaf">): number[] {
    const pending: ModelPending = { ...fresh, state: PENDING, leaf: undefined };
    const { pendings, resolved } = this.#ledger.state;
    const fullness = { used: pendings.length - resolved.length, max: this.#ledger.limits.pendingsMax };
    const isReusing = resolved.length > this.#ledger.limits.resolvedPendingsMin || pendings.length >= this.#ledger.limits.pendingsMax;
    const at = isReusing ? (resolved.shift() as number) - 1 : pendings.length;
    const former = pendings[at];
    if (former !== undefined) this.#pendingAt.delete(nameOf(former));
    pendings[at] = pending;
    this.#pendingAt.set(nameOf(pending), at);
    if (pending.expiresAt !== 0) this.#expiring.add(at);
    this.#ledger.onUndo(() => {
      this.#pendingAt.delete(nameOf(pending));
      this.#expiring.delete(at);
      if (former === undefined) {
        pendings.pop();
        return;
      }
      pendings[at] = former;
      this.#pendingAt.set(nameOf(former), at);
      resolved.unshift(at + 1);
    });
    const code = this.#ledger.deposits().lock(rowOf(at), fresh.payer, [fullness]);
    return code === OP.ok ? [] : [code === MODULE_CODES.tableFull ? OP.pendingTableFull : code];
  }

  /** Returns all conditions that fail. If there are none, the operation has been executed. */
  postOrVoid(sender: string, { kind, account, reference, index, amount }: Operation, failing: number[]): number[] {
    if (kind === 5 && amount === 0n) failing.push(OP.amountZero);
    const at = this.#pendingAt.get(nameOf({ payer: account, nonce: reference, index }));
    const pending = at === undefined ? undefined : this.#ledger.state.pendings[at];
    if (at === undefined || pending === undefined) return [...failing, OP.pendingNotFound];
    // After resolution the payee may have closed its account. The current owner of its slot then counts as the payee.
    const isPayee = this.#ledger.state.accounts[pending.payeeSlot - 1]?.id === sender;
    if (sender !== pending.payer && !isPayee) failing.push(OP.notPayerOrPayee);
    const releases = kind === 6 || (pending.isBinding && amount < pending.amount);
    if (releases && sender === pending.payer && !isPayee) failing.push(OP.onlyPayeeVoids);
    if (pending.state === POSTED) failing.push(OP.pendingPosted);
    if (pending.state === VOIDED) failing.push(OP.pendingVoided);
    if (pending.state === EXPIRED || this.#isDue(pending)) failing.push(OP.pendingExpired);
    if (kind === 5 && amount > pending.amount) failing.push(OP.exceedsPending);
    if (failing.length === 0) this.#resolve(at, kind === 5 ? POSTED : VOIDED, amount);
    return failing;
  }

  #isDue({ state, expiresAt }: ModelPending): boolean {
    return state === PENDING && expiresAt !== 0 && expiresAt <= this.#ledger.timeMs();
  }

  #resolve(at: number, state: number, posted: bigint): void {
    const { pendings, resolved } = this.#ledger.state;
    const pending = pendings[at] as ModelPending;
    const payer = this.#ledger.account(pending.payer, pending.asset) as ModelAccount;
    const payee = this.#ledger.account(pending.payee, pending.asset) as ModelAccount;
    this.#ledger.move({ payer, payee }, -pending.amount, "pending");
    if (posted > 0n) this.#ledger.move({ payer, payee }, posted, "posted");
    const last = resolved.at(-1) === undefined ? undefined : pendings[(resolved.at(-1) as number) - 1];
    Object.assign(pending, { state, posted, leaf: undefined });
    if (last !== undefined) Object.assign(last, { queued: at + 1, leaf: undefined });
    resolved.push(at + 1);
    this.#expiring.delete(at);
    this.#ledger.onUndo(() => {
      resolved.pop();
      Object.assign(pending, { state: PENDING, posted: 0n, leaf: undefined });
      if (last !== undefined) Object.assign(last, { queued: 0, leaf: undefined });
      if (pending.expiresAt !== 0) this.#expiring.add(at);
    });
    this.#ledger.deposits().release(rowOf(at));
  }
}

const rowOf = (position: number): ModelRow => ({ module: 0, table: 2, position, records: 1 });

function nameOf({ payer, nonce, index }: { readonly payer: string; readonly nonce: number; readonly index: number }): string {
  return `${payer}/${nonce}/${index}`;
}
