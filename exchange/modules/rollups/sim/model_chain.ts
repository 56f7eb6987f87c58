/** OR14: the model of one rollup on the chain. It is given each event, keeps its own inbox, claims, clocks and money, and names the rule
 *  that an event breaks. */

import { Buffer } from "node:buffer";
import type { Values } from "../../../../types/modules/declaration.ts";
import type { rollups } from "../api.ts";
import type { ModelRollup } from "./model.ts";

export type EventName = keyof typeof rollups.events;
export type EventOf<Name extends EventName> = Values<(typeof rollups.events)[Name]["fields"]>;

/** `nowMs` is the model's own dispute time. */
export interface Moment {
  readonly nowMs: number;
  readonly timeMs: number;
  readonly attachment: Uint8Array | undefined;
}

interface Claim extends EventOf<"claimed"> {
  readonly madeMs: number;
  readonly from: { readonly steps: number; readonly root: string };
  /** An honest challenger has disputed it, and has not run out of time. */
  isContested: boolean;
}

interface Dispute {
  low: number;
  high: number;
  /** The claimant's, by step. */
  readonly roots: Map<number, string>;
  mover: "claimant" | "challenger";
  sinceMs: number;
  readonly usedMs: Record<"claimant" | "challenger", number>;
}

/** Honest accounts follow OR10. If they are punctual, the run lets their moves arrive in time. */
export interface Honest {
  readonly accounts: ReadonlySet<string>;
  readonly arePunctual: boolean;
}

const nameOf = ({ claim, challenger }: EventOf<"disputed">): string => `${claim} ${challenger}`;

export class ModelChain {
  /** By asset: deposits less exits. */
  readonly escrows = new Map<number, bigint>();
  final = { steps: 0, root: "0".repeat(64) };
  /** What the losers of disputes have burnt. */
  burnt = 0n;
  readonly #terms: EventOf<"created">;
  readonly #rollup: ModelRollup | undefined;
  readonly #honest: Honest;
  readonly #inbox: (EventOf<"queued"> & { readonly sentMs: number })[] = [];
  readonly #ends = [0];
  readonly #drawn: { readonly atMs: number; readonly fuel: number }[] = [];
  readonly #claims = new Map<number, Claim>();
  readonly #disputes = new Map<string, Dispute>();
  readonly #paid = new Set<number>();
  #taken = 0;
  #timeMs = 0;

  /** `rollup` is undefined for another program than the model's. */
  constructor(terms: EventOf<"created">, rollup: ModelRollup | undefined, honest: Honest) {
    this.#terms = terms;
    this.#rollup = rollup;
    this.#honest = honest;
  }

  get staked(): bigint {
    return BigInt(this.#claims.size) * this.#terms.bond + BigInt(this.#disputes.size) * (this.#terms.bond >> 4n);
  }

  queued(event: EventOf<"queued">, { nowMs }: Moment): string | undefined {
    this.#inbox.push({ ...event, sentMs: nowMs });
    if (event.amount > 0n) this.escrows.set(event.asset, (this.escrows.get(event.asset) ?? 0n) + event.amount);
    return event.entry === this.#inbox.length - 1 ? undefined : "OR3: the inbox has a gap";
  }

  batched(event: EventOf<"batched">, { nowMs, timeMs, attachment }: Moment): string | undefined {
    const { forceMs, fuelPerSecond } = this.#terms;
    const isOverdue = (): boolean => this.#inbox.slice(this.#taken).some(({ sentMs }) => nowMs - sentMs >= forceMs);
    const calls = Array.from({ length: event.calls }, (_, at) => Buffer.from(attachment?.subarray(256 * at, 256 * at + 256) ?? []));
    const inbox = this.#inbox.slice(this.#taken, this.#taken + event.inbox);
    if (event.isForced && (calls.length > 0 || !isOverdue())) return "OR3: another account has posted for the sequencer";
    this.#taken += event.inbox;
    if (calls.length > 0 && isOverdue()) return "OR3: a batch has calls before an overdue inbox entry";
    if (event.timeMs < Math.max(this.#timeMs, timeMs - forceMs) || event.timeMs > timeMs) return "OR2: a batch has a wrong time";
    if (event.isForced && event.timeMs !== timeMs) return "OR3: a forced batch has another time than its block";
    this.#timeMs = event.timeMs;
    const fuels = [...inbox.map(({ fuel }) => fuel), ...calls.map((call) => call.readUInt32LE(40))];
    const declared = fuels.reduce((sum, fuel) => sum + fuel, 0);
    this.#drawn.unshift({ atMs: nowMs, fuel: Math.max(declared, fuelPerSecond / 40) });
    let fuel = 0;
    for (const drawn of this.#drawn) {
      fuel += drawn.fuel;
      if (fuel > fuelPerSecond * (10 + (nowMs - drawn.atMs) / 1_000)) return "OR2: batches have more fuel than the rate allows";
    }
    if (event.batch !== this.#ends.length - 1 || event.firstStep !== this.#ends.at(-1)) return "OR2: a batch does not follow the last one";
    this.#ends.push(event.firstStep + fuels.length);
    for (const entry of [...inbox, ...calls]) this.#rollup?.step(entry, event.timeMs);
    return undefined;
  }

  claimed(event: EventOf<"claimed">, { nowMs }: Moment): string | undefined {
    this.#claims.set(event.claim, { ...event, madeMs: nowMs, from: this.final, isContested: false });
    if (this.#honest.accounts.has(event.claimant) && this.#isTrue(event) === false)
      return "OR14: an honest claimant's root is not the model's";
    return event.steps === this.#ends[event.batches] && event.steps > this.final.steps ? undefined : "OR6: a claim has a wrong end";
  }

  confirmed(event: EventOf<"confirmed">, { nowMs }: Moment): string | undefined {
    const claim = this.#claims.get(event.claim);
    const isDisputed = [...this.#disputes.keys()].some((name) => name.startsWith(`${event.claim} `));
    if (claim === undefined || isDisputed || nowMs - claim.madeMs < this.#terms.periodMs) return "OR6: a claim is confirmed too early";
    this.#claims.delete(event.claim);
    if (claim.steps > this.final.steps) this.final = { steps: claim.steps, root: claim.root };
    const isWatched = claim.isContested || this.#honest.arePunctual;
    return isWatched && this.#isTrue(claim) === false ? "OR14: a confirmed root is not the model's" : undefined;
  }

  disputed(event: EventOf<"disputed">, { nowMs }: Moment): string | undefined {
    const claim = this.#claims.get(event.claim);
    if (claim === undefined || nowMs - claim.madeMs >= this.#terms.periodMs) return "OR7: a dispute opens after the period";
    if (this.#disputes.has(nameOf(event))) return "OR7: a dispute opens twice";
    const roots = new Map([claim.from, claim].map(({ steps, root }) => [steps, root]));
    const clocks = { mover: "claimant", sinceMs: nowMs, usedMs: { claimant: 0, challenger: 0 } } as const;
    this.#disputes.set(nameOf(event), { low: claim.from.steps, high: claim.steps, roots, ...clocks });
    claim.isContested ||= this.#honest.accounts.has(event.challenger);
    return undefined;
  }

  bisected(event: EventOf<"bisected">, { nowMs }: Moment): string | undefined {
    const dispute = this.#disputes.get(nameOf(event));
    if (dispute?.mover !== "claimant" || !this.#move(dispute, nowMs)) return "OR7: the claimant moves out of turn or time";
    dispute.roots.set(event.step, event.root);
    return event.step === (dispute.low + dispute.high) >> 1 && event.step > dispute.low ? undefined : "OR7: a root is not at the midpoint";
  }

  chosen(event: EventOf<"chosen">, { nowMs }: Moment): string | undefined {
    const dispute = this.#disputes.get(nameOf(event));
    if (dispute?.mover !== "challenger" || !this.#move(dispute, nowMs)) return "OR7: the challenger moves out of turn or time";
    dispute[event.low === dispute.low ? "high" : "low"] = (dispute.low + dispute.high) >> 1;
    return event.low === dispute.low && event.high === dispute.high ? undefined : "OR7: what is left is not a half";
  }

  resolved(event: EventOf<"resolved">, { nowMs }: Moment): string | undefined {
    const [claim, dispute] = [this.#claims.get(event.claim), this.#disputes.get(nameOf(event))];
    this.#disputes.delete(nameOf(event));
    if (dispute === undefined || (claim === undefined) !== (event.outcome === "refunded")) return "OR8: a wrong stake is refunded";
    if (claim === undefined) return undefined;
    const isDefended = event.outcome === "defended";
    const lost = this.#terms.bond >> (isDefended ? 4n : 0n);
    this.burnt += lost - (lost >> 1n);
    if (!isDefended) this.#claims.delete(event.claim);
    if (event.reward !== lost >> 1n) return "OR8: the reward is not half of the loser's stake";
    const { mover } = dispute;
    if (this.#move(dispute, nowMs) === event.isTimeout) return "OR7: a dispute ends against its clock";
    const isLoserHonest = this.#honest.accounts.has(isDefended ? event.challenger : claim.claimant) && this.#isTrue(claim.from) === true;
    if (isLoserHonest && (this.#honest.arePunctual || !event.isTimeout)) return "OR14: an honest party has lost a dispute";
    if (event.isTimeout) {
      if (isLoserHonest) claim.isContested = false;
      return isDefended === (mover === "challenger") ? undefined : "OR7: the side whose clock has run out wins";
    }
    if (mover !== "claimant" || dispute.high - dispute.low !== 1) return "OR8: a dispute ends before one step is left";
    const [isLowTrue, isHighTrue] = [dispute.low, dispute.high].map((steps) => this.#isTrue({ steps, root: dispute.roots.get(steps) }));
    return isDefended && isLowTrue === true && isHighTrue === false ? "OR8: a false step is accepted" : undefined;
  }

  exited(event: EventOf<"exited">): string | undefined {
    if (this.#paid.has(event.entry)) return `OR9: the outbox entry ${event.entry} is paid twice`;
    this.#paid.add(event.entry);
    const held = (this.escrows.get(event.asset) ?? 0n) - event.amount;
    this.escrows.set(event.asset, held);
    if (held < 0n) return "OR1: a rollup pays more than its escrow";
    const exit = this.#rollup?.exitAt(this.final.steps, event.entry);
    const isSame = exit?.to === event.to && exit.asset === event.asset && exit.amount === event.amount;
    return isSame || this.#isTrue(this.final) !== true ? undefined : "OR9: an exit is not in the model's outbox";
  }

  /** Undefined for another program. */
  #isTrue({ steps, root }: { readonly steps: number; readonly root: string | undefined }): boolean | undefined {
    return this.#rollup && this.#rollup.rootAt(steps) === root;
  }

  /** Passes the turn, and returns whether the mover had time left. */
  #move(dispute: Dispute, nowMs: number): boolean {
    const { mover, usedMs } = dispute;
    usedMs[mover] += nowMs - dispute.sinceMs;
    dispute.sinceMs = nowMs;
    dispute.mover = mover === "claimant" ? "challenger" : "claimant";
    return usedMs[mover] < this.#terms.periodMs;
  }
}
