/** The funds and nonce windows of the senders with pooled transactions, as the ledger last reported them. Each block's result updates them
 *  all, so the pools can check a sender without asking the ledger (M11).
 *
 *  Nonces may be used out of order. A sender's window is a bitmap of the used nonces from `nonceBase` on. A nonce up to one further window
 *  ahead is allowed, and moves the window when it is executed. */

import type { Refusal } from "../../types/application.ts";
import type { Height } from "../../types/ids.ts";
import { type Amount, NONCE_WORDS, type SenderStates } from "../../types/transactions/prechecks.ts";
import { refusalOf } from "../../types/transactions/result_codes.ts";
import { withRoom } from "./columns.ts";

const NONCE_WINDOW = 32 * NONCE_WORDS;
/** An idle sender stays for this many blocks after its last precheck, since its transaction may still be in the signature check. */
export const IDLE_BLOCKS = 4;
const UNREAD = -1;
const FIELDS = { funds: 0, nonceBase: 1, readAt: 2, precheckedAt: 3, length: 4 } as const;

export class SenderTable {
  readonly #slots = new Map<string, number>();
  readonly #freeSlots: number[] = [];
  #values = new Float64Array(0);
  #usedNonces = new Int32Array(0);
  /** By slot: funds above MAX_SAFE_INTEGER, or the reason why the sender can send nothing. */
  readonly #others: (bigint | Refusal | undefined)[] = [];

  get size(): number {
    return this.#slots.size;
  }

  /** The height at which the sender was last read; −1 if it never was. */
  heightOf(sender: string): number {
    const slot = this.#slots.get(sender);
    return slot === undefined ? UNREAD : this.#get(slot, FIELDS.readAt);
  }

  /** Keeps the sender in the table. Returns false if its state is not of this height, so that the ledger must be asked for it. */
  keep(sender: string, height: Height): boolean {
    const slot = this.#open(sender, height);
    this.#values[FIELDS.length * slot + FIELDS.precheckedAt] = height;
    return this.#get(slot, FIELDS.readAt) === height;
  }

  /** Forgets idle senders, and returns the others. */
  prune(height: Height, hasWaiting: (sender: string) => boolean): readonly string[] {
    const kept: string[] = [];
    this.#slots.forEach((slot, sender) => {
      if (this.#get(slot, FIELDS.precheckedAt) + IDLE_BLOCKS > height || hasWaiting(sender)) kept.push(sender);
      else this.#forget(sender, slot);
    });
    return kept;
  }

  /** Stores the states that the ledger read at `height`. `states` is a flat list: see `SenderStates`. */
  update(senders: readonly string[], states: SenderStates, height: Height): void {
    let next = 0;
    for (const sender of senders) {
      const slot = this.#open(sender, height);
      const at = FIELDS.length * slot;
      const funds = states[next++];
      // Anybody can make up senders, so those without an account take no slot.
      if (typeof funds === "object" && this.#get(slot, FIELDS.readAt) === UNREAD) this.#forget(sender, slot);
      this.#values[at + FIELDS.readAt] = height;
      this.#others[slot] = typeof funds === "number" ? undefined : funds;
      if (typeof funds === "object") continue;
      this.#values[at + FIELDS.funds] = Number(funds);
      this.#values[at + FIELDS.nonceBase] = states[next++] as number;
      for (let word = 0; word < NONCE_WORDS; word++) this.#usedNonces[NONCE_WORDS * slot + word] = states[next++] as number;
    }
  }

  /** Why the sender cannot use this nonce and pay this amount; undefined if it can, and "unread" if its state is unknown (L3, L4). */
  refusalOf(sender: string, nonce: number, amount: Amount): Refusal | "unread" | undefined {
    const slot = this.#slots.get(sender);
    if (slot === undefined || this.#get(slot, FIELDS.readAt) === UNREAD) return "unread";
    const other = this.#others[slot];
    if (typeof other === "object") return other;
    const base = this.#get(slot, FIELDS.nonceBase);
    if (nonce < base) return refusalOf("nonceTooOld");
    if (nonce >= base + 2 * NONCE_WINDOW) return refusalOf("nonceTooFar");
    const word = this.#usedNonces[NONCE_WORDS * slot + ((nonce & (NONCE_WINDOW - 1)) >>> 5)] as number;
    if (nonce < base + NONCE_WINDOW && (word & (1 << (nonce & 31))) !== 0) return refusalOf("nonceReplayed");
    return amount <= (other ?? this.#get(slot, FIELDS.funds)) ? undefined : refusalOf("insufficientForFee");
  }

  #get(slot: number, field: number): number {
    return this.#values[FIELDS.length * slot + field] as number;
  }

  #open(sender: string, height: Height): number {
    const known = this.#slots.get(sender);
    if (known !== undefined) return known;
    const slot = this.#freeSlots.pop() ?? this.#slots.size;
    this.#slots.set(sender, slot);
    this.#values = withRoom(this.#values, FIELDS.length * (slot + 1));
    this.#usedNonces = withRoom(this.#usedNonces, NONCE_WORDS * (slot + 1));
    this.#values[FIELDS.length * slot + FIELDS.readAt] = UNREAD;
    this.#values[FIELDS.length * slot + FIELDS.precheckedAt] = height;
    this.#others[slot] = undefined;
    return slot;
  }

  #forget(sender: string, slot: number): void {
    this.#slots.delete(sender);
    this.#freeSlots.push(slot);
  }
}
