/** CU133: the search's own books of a plan. They come from the steps and the contract's log, and from none of the module's rules. */

import type { Withdrawn } from "../../commands/wind_down/claims.ts";
import { type LogEntry, type LogHead, netOf } from "../../wire/log.ts";
import type { EvmAddress } from "../../wire/terms.ts";
import type { SignedWithdrawal } from "../../wire/typed_data.ts";
import { DAY_MS } from "../bucket.ts";
import { DOLLAR } from "../chain.ts";
import { sumOf } from "../contract.ts";
import { type Person, THIEVES } from "./steps.ts";
import { LIMIT, type Venue, WALLETS } from "./venue.ts";

/** What one account may lose in a plan to the fees of transactions and trades, to deposits for rows, or leave in its balance. */
export const COSTS_MAX = 3n * DOLLAR;
/** What each person has in the first state. */
export const STAKE = 4_500n * DOLLAR;

/** The module after a block. */
export interface Moment extends LogHead {
  readonly height: number;
}

/** A record as witnesses sign it, with all dollars that existed on the chain when it got that form. */
export interface SeenRecord extends SignedWithdrawal {
  readonly liabilities: bigint;
  isSigned: boolean;
}

export const dollarsOf = (units: bigint): string => `${(units / DOLLAR).toLocaleString("en")} USD`;

export class Books {
  readonly cases = new Set<string>();
  /** By the name of the invariant, its first violation. */
  readonly violations = new Map<string, string>();
  readonly moments: Moment[] = [];
  readonly withdrawals: (Withdrawn & { readonly height: number })[] = [];
  /** All that false entries can have credited since the contract last backed every dollar. */
  falseCredits = 0n;
  /** A stolen plan has changed the module's limit. */
  hasOwnLimit = false;
  /** Forged payments, also reverted ones. */
  forged = 0n;
  /** False entries may have displaced those that a repair would have to undo. */
  hasFlooded = false;
  readonly #venue: Venue;
  readonly #gains: { readonly height: number; readonly person: Person; readonly amount: bigint }[] = [];
  /** `forged` is the sum of forged payments before it. */
  readonly #deposits: { readonly person: Person; readonly amount: bigint; readonly forged: bigint }[] = [];
  #forgedSinceMs: number | undefined;
  #thievesGainMax = 0n;

  constructor(venue: Venue) {
    this.#venue = venue;
  }

  /** The contract's entries since the first state. */
  get log(): readonly LogEntry[] {
    return this.#venue.contract.log.slice(this.#venue.firstCount);
  }

  get covers(): bigint {
    return sumOf(this.log, "cover");
  }

  /** CU136: 2 L, and L for each day since the first forged payment. */
  get theftMax(): bigint {
    if (this.#forgedSinceMs === undefined) return 0n;
    return 2n * LIMIT + (BigInt(this.#venue.contract.timeMs - this.#forgedSinceMs) * LIMIT) / BigInt(DAY_MS);
  }

  /** The most that the thieves had won on the chain at any time, from honest people. */
  get thievesGainMax(): bigint {
    return this.#thievesGainMax;
  }

  require(invariant: string, holds: boolean, describe: () => string): void {
    if (!holds && !this.violations.has(invariant)) this.violations.set(invariant, describe());
  }

  /** Dollars have changed hands on the chain. The venue is nobody. */
  move(amount: bigint, { from, to }: { readonly from: Person; readonly to: Person | undefined }): void {
    const { height } = this.#venue.chain.ledger;
    this.#gains.push({ height, person: from, amount: -amount });
    if (to !== undefined) this.#gains.push({ height, person: to, amount });
    const gain = this.gainOf(THIEVES);
    if (gain > this.#thievesGainMax) this.#thievesGainMax = gain;
  }

  noteForgery(amount: bigint): void {
    this.#forgedSinceMs ??= this.#venue.contract.timeMs;
    this.forged += amount;
  }

  noteDeposit(person: Person, amount: bigint): void {
    this.#deposits.push({ person, amount, forged: this.forged });
  }

  /** CU136: the deposits that a theft may cost their senders. A stolen plan can lower the limit from which they are withheld. */
  atRiskOf(people: readonly Person[]): bigint {
    const atRisk = this.#deposits.filter(({ person, forged }) => people.includes(person) && forged > (this.hasOwnLimit ? 0n : LIMIT));
    return atRisk.reduce((sum, { amount }) => sum + amount, 0n);
  }

  /** From transfers, trades and withdrawal fees, up to that block. */
  gainOf(people: readonly Person[], height = Number.POSITIVE_INFINITY): bigint {
    return this.#gains.reduce((sum, each) => (each.height <= height && people.includes(each.person) ? sum + each.amount : sum), 0n);
  }

  /** What the contract has paid their wallets, less all that they have put into it. */
  takenBy(people: readonly Person[]): bigint {
    const wallets: readonly (EvmAddress | undefined)[] = people.map((person) => WALLETS[person]);
    const own = this.log.filter(({ address }) => wallets.includes(address));
    return sumOf(own, "payment") - sumOf(own, "deposit") - STAKE * BigInt(people.length);
  }

  /** The contract's balance after so many entries. */
  backingAt(count: number): bigint {
    return this.#venue.contract.log.slice(0, count).reduce((sum, entry) => sum + netOf(entry), 0n);
  }

  isTrue({ count, logHash }: LogHead): boolean {
    return this.#venue.contract.hashes[count] === logHash;
  }
}
