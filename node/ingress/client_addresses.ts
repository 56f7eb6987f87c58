/** Tracks, for each client address, its pending work in one lane and whether its earlier work paid fees. Shares go by address, because a
 *  forger can name any sender but not any address. It refuses nothing: admission_control.ts does. Time is an argument.
 *
 *  Work that was admitted and then paid nothing starts a *suspension*, during which only addresses with credit are trusted (W12).
 *  Each other address's backlog is capped at the requester's, so heavy senders cannot starve light ones (W13).
 *
 *  *Work* is counted in small transactions. An address is trusted outside a suspension, or while its credit covers its unverified work.
 *  Otherwise it is unknown, or suspect if it has sent much invalid work itself. */

import { addressOfHost } from "../../types/collections/address_shares.ts";
import { createBoundedMap } from "../../types/collections/bounded_map.ts";

/** Unverified work counts as backlog only for addresses of the same or a worse rank, so forgers cannot keep out trusted ones (W12). */
export const RANKS = { trusted: 0, unknown: 1, suspect: 2 } as const;
export type Rank = (typeof RANKS)[keyof typeof RANKS];

/** The pending work of one address. `entering` work is admitted and not pooled yet. All of it has one `rank`, so its checks keep their
 *  order. */
export interface AddressLoad {
  entering: number;
  pooled: number;
  rank: Rank;
}

/** Invalid work extends the suspension by `factor` × work / throughput, up to `msMax` from now (W12). */
const SUSPENSION = { factor: 10, msMax: 60_000 } as const;
/** An address is suspect from this much invalid work beyond its credit, until it has sent none for `SUSPENSION.msMax` (W12). */
const SUSPECT_WORK = 64;
/** An address earns credit for work that became final, up to this much. Invalid work uses it up. */
const CREDIT_MAX = 16_384;
/** The size of each table of addresses. With more active addresses the per-address cap is skipped, which bounds a request's cost (W13). */
export const ADDRESSES_MAX = 4_096;

/** The address of a connection, which is given as "host port". */
export function addressOf(connection: string): string {
  return addressOfHost(connection.slice(0, Math.max(0, connection.lastIndexOf(" "))));
}

export class ClientAddresses {
  readonly #loads = new Map<string, AddressLoad>();
  readonly #entering: Record<Rank, number> = { 0: 0, 1: 0, 2: 0 };
  /** Credits have a table of their own, so that only addresses that pay can evict one. */
  readonly #credits = createBoundedMap<string, { work: number }>(ADDRESSES_MAX);
  readonly #debts = createBoundedMap<string, { readonly work: number; readonly untilMs: number }>(ADDRESSES_MAX);
  #suspendedUntilMs = Number.NEGATIVE_INFINITY;

  isSuspended(nowMs: number): boolean {
    return nowMs < this.#suspendedUntilMs;
  }

  /** Undefined if the address has nothing pending. */
  loadOf(address: string): Readonly<AddressLoad> | undefined {
    return this.#loads.get(address);
  }

  /** The work that is admitted and not in the pool yet, as an address of this rank sees it. */
  enteringFor(rank: Rank): number {
    const entering = this.#entering;
    return entering[0] + (rank >= RANKS.unknown ? entering[1] : 0) + (rank >= RANKS.suspect ? entering[2] : 0);
  }

  /** The rank that the address would have with `work` more. The rank never improves while any of its work is entering (W12). */
  rankOf(address: string, { work, nowMs }: { readonly work: number; readonly nowMs: number }): Rank {
    const load = this.#loads.get(address);
    const held = load?.rank ?? RANKS.trusted;
    if (!this.isSuspended(nowMs) || (this.#credits.get(address)?.work ?? 0) >= (load?.entering ?? 0) + work) return held;
    return held === RANKS.suspect || this.#debtOf(address, nowMs) >= SUSPECT_WORK ? RANKS.suspect : RANKS.unknown;
  }

  enter(address: string, work: number, rank: Rank): void {
    const load = this.#open(address);
    this.#entering[load.rank] -= load.entering;
    load.entering += work;
    load.rank = rank;
    this.#entering[rank] += load.entering;
  }

  leave(address: string, work: number): void {
    const load = this.#loads.get(address);
    if (load === undefined) return;
    const left = Math.min(work, load.entering);
    this.#entering[load.rank] -= left;
    load.entering -= left;
    if (load.entering > 0) return;
    load.rank = RANKS.trusted;
    if (load.pooled <= 0) this.#loads.delete(address);
  }

  /** `work` is negative for what leaves the pool. */
  notePooled(address: string, work: number): void {
    const load = this.#open(address);
    load.pooled += work;
    if (load.pooled <= 0 && load.entering === 0) this.#loads.delete(address);
  }

  notePaid(address: string, work: number): void {
    const credit = this.#credits.get(address);
    if (credit === undefined) this.#credits.set(address, { work: Math.min(CREDIT_MAX, work) });
    else credit.work = Math.min(CREDIT_MAX, credit.work + work);
  }

  /** Records work that was admitted and has paid nothing. `perMs` is the lane's throughput (W12). */
  noteInvalid(address: string, { work, perMs, nowMs }: { readonly work: number; readonly perMs: number; readonly nowMs: number }): void {
    const untilMs = nowMs + SUSPENSION.msMax;
    this.#suspendedUntilMs = Math.min(untilMs, Math.max(nowMs, this.#suspendedUntilMs) + (SUSPENSION.factor * work) / perMs);
    const credit = this.#credits.get(address) ?? { work: 0 };
    const covered = Math.min(work, credit.work);
    credit.work -= covered;
    if (covered < work) this.#debts.set(address, { work: this.#debtOf(address, nowMs) + work - covered, untilMs });
  }

  /** The other addresses that have more than `work` pending. Their loads stay current until they have none (W13). */
  heavierThan(work: number, { except }: { readonly except: string }): readonly Readonly<AddressLoad>[] {
    const heavier: AddressLoad[] = [];
    if (this.#loads.size > ADDRESSES_MAX) return heavier;
    for (const [address, load] of this.#loads) if (load.entering + load.pooled > work && address !== except) heavier.push(load);
    return heavier;
  }

  #debtOf(address: string, nowMs: number): number {
    const debt = this.#debts.get(address);
    return debt !== undefined && nowMs < debt.untilMs ? debt.work : 0;
  }

  #open(address: string): AddressLoad {
    const known = this.#loads.get(address);
    if (known !== undefined) return known;
    const load: AddressLoad = { entering: 0, pooled: 0, rank: RANKS.trusted };
    this.#loads.set(address, load);
    return load;
  }
}

/** The sum of max(0, load − `workMax`) over the loads. Entering work of a worse rank than `rank` is not counted (W13). */
export function excessOf(
  loads: readonly Readonly<AddressLoad>[],
  { workMax, rank }: { readonly workMax: number; readonly rank: Rank },
): number {
  let excess = 0;
  for (const load of loads) excess += Math.max(0, load.pooled + (load.rank <= rank ? load.entering : 0) - workMax);
  return excess;
}
