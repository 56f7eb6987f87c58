/** OR10, OR23: a verifier. Each round reads the chain, replays what is new, and sends the moves that are due. It stores no move, so a new
 *  process goes on where a killed one has stopped. */

import { createBoundedMap } from "../../../../../types/collections/bounded_map.ts";
import { type Move, nextClaim, nextMoves, type OpenClaim } from "../../replica/moves.ts";
import { BATCH_ENTRIES_MAX, fuelDrawnBy, stakeOf } from "../../wire/terms.ts";
import { ChainError, type ChainView, type Clock, isTimed, isUrgent, type Report, type RollupChain, type RollupOperation } from "./chain.ts";
import type { Follower } from "./follower.ts";
import { InFlight } from "./in_flight.ts";
import { OwnClaims } from "./own_claims.ts";

export interface VerifierParts {
  readonly chain: RollupChain;
  readonly follower: Follower;
  readonly clock: Clock;
  readonly report: Report;
}

/** What a verifier does beside disputing and defending. */
export interface Duties {
  /** How many claims it keeps open, spread over the period. Each locks a bond. */
  readonly claimsMax: number;
  /** Whether it posts inbox entries that are overdue. */
  readonly forces: boolean;
}

/** `key` is the same whenever the same operation is due. */
export type DueOperation = RollupOperation & { readonly key: string };

const NO_DUTIES: Duties = { claimsMax: 0, forces: false };
/** A move has up to two slots, and a priority transaction 128. */
const MOVES_AT_ONCE = 64;
const PAUSE_MS = { inDispute: 20, min: 100, max: 1_000 } as const;
/** A move that has failed, or that a node shows as due again, costs its fee. So it waits twice as long each time. */
const REPEAT_MS = { min: 200, max: 30_000 } as const;
/** A move without a result is sent again after an eighth of the period, but not before this. */
const RESEND_MS_MIN = 1_000;
const IN_FLIGHT_MAX = 32;
const REMEMBERED_MAX = 16_384;
/** Another account was faster, or the view was old. */
const RACES = ["wrongMove", "claimNotFound", "disputeNotFound", "alreadyDisputing", "wrongBatch", "alreadyPaid", "badClaim", "badProof"];

const kindOf = (due: DueOperation) => (isTimed(due) ? "timed" : "untimed");

export class Verifier {
  readonly #parts: VerifierParts;
  readonly #inFlight: InFlight<"timed" | "untimed">;
  /** What was in flight when the last view was read, which may therefore lack its effect. */
  #unseen: readonly string[] = [];
  readonly #tries = createBoundedMap<string, { readonly count: number; readonly againMs: number }>(REMEMBERED_MAX);
  /** The claims that this account disputes, with the count of refuted claims when each was last seen open. */
  readonly #disputed = new Map<number, number>();
  readonly #own: OwnClaims;
  #lastError = "";

  constructor(parts: VerifierParts) {
    this.#parts = parts;
    this.#inFlight = new InFlight(parts.clock);
    this.#own = new OwnClaims(parts);
  }

  /** OR32: a claim of its own was refuted. */
  get hasStoppedClaiming(): boolean {
    return this.#own.isStopped;
  }

  /** Returns the view that it has acted on, and how long to pause. Throws as `Follower.advance` does. */
  async round(duties: Duties): Promise<{ readonly view: ChainView; readonly pauseMs: number }> {
    const { chain, follower } = this.#parts;
    this.#inFlight.check();
    this.#unseen = this.#inFlight.labels();
    const view = await chain.view();
    this.#own.note(view);
    // The moves that the replica can make must wait neither for the replay of new batches, nor for a node that withholds them.
    const hasMoved = follower.final !== undefined && view.disputes.length > 0 && (await this.#act(view, NO_DUTIES));
    const behind = await follower.advance(view).catch((error: unknown) => {
      if (error instanceof ChainError) return error;
      throw error;
    });
    const isBusy = hasMoved || (follower.final !== undefined && (await this.#act(view, behind === false ? duties : NO_DUTIES)));
    if (behind instanceof ChainError) throw behind;
    const isReplaying = await this.#own.review();
    const idleMs = Math.max(PAUSE_MS.min, Math.min(PAUSE_MS.max, view.periodMs / 100));
    return {
      view,
      pauseMs: behind || isBusy || isReplaying ? 0 : this.isInvolved(view, { inDispute: true }) ? PAUSE_MS.inDispute : idleMs,
    };
  }

  /** Whether the account has a bond or a stake that it must stay to defend, or may get one by a transaction in flight. */
  isInvolved({ claims, disputes }: ChainView, { inDispute } = { inDispute: false }): boolean {
    const { account } = this.#parts.chain;
    const isOwn = ({ claimant, disputes: count }: OpenClaim): boolean => claimant === account && (!inDispute || count > 0);
    return this.#pending.length > 0 || claims.some(isOwn) || disputes.some(({ challenger }) => challenger === account);
  }

  /** Sends the first of these that fit one transaction, without those that must wait. Returns false if there were none. It does not wait
   *  for a result that is slow to come. */
  async send(view: ChainView, due: readonly DueOperation[]): Promise<boolean> {
    const nowMs = this.#parts.clock.nowMs();
    // The chain would take a claim twice, so what has no deadline goes in one transaction at a time.
    const hasRoom = { timed: this.#inFlight.labels().length < IN_FLIGHT_MAX, untimed: !this.#pending.includes("untimed") };
    const ready = due.filter((each) => nowMs >= (this.#tries.get(each.key)?.againMs ?? 0) && hasRoom[kindOf(each)]);
    const isAlone = ({ operation }: DueOperation): boolean => operation === "prove" || operation === "exit";
    const [first] = ready;
    if (first === undefined) return false;
    const sent = isAlone(first)
      ? [first]
      : ready.filter((each) => !isAlone(each) && isUrgent(each) === isUrgent(first)).slice(0, MOVES_AT_ONCE);
    const againMs = nowMs + Math.max(RESEND_MS_MIN, view.periodMs / 8);
    for (const { key } of sent) this.#tries.set(key, { count: this.#tries.get(key)?.count ?? 0, againMs });
    await this.#inFlight.add(kindOf(first), this.#submit(view, sent));
    return true;
  }

  get #pending(): readonly string[] {
    return [...this.#unseen, ...this.#inFlight.labels()];
  }

  async #submit(view: ChainView, sent: readonly DueOperation[]): Promise<void> {
    const { chain, clock, report } = this.#parts;
    const results = await chain.send(sent).finally(() => {
      for (const { key } of sent) {
        const count = this.#tries.get(key)?.count ?? 0;
        const waitMs = Math.min(REPEAT_MS.min * 2 ** count, REPEAT_MS.max, view.periodMs / 16);
        this.#tries.set(key, { count: count + 1, againMs: clock.nowMs() + waitMs });
      }
    });
    for (const [at, { operation, input, key }] of sent.entries()) {
      const result = results[at] ?? "notExecuted";
      const { batches, batch, claim = batches ?? batch, entry = claim ?? 0 } = input as Readonly<Record<string, number | undefined>>;
      if (result === "ok" && operation === "dispute") this.#disputed.set(entry, view.refuted);
      if (result === "ok") report({ type: "sent", operation, number: entry });
      else if (!RACES.includes(result)) this.#complain(result, `"${key}" has failed (${result}).`);
    }
  }

  async #act(view: ChainView, { claimsMax, forces }: Duties): Promise<boolean> {
    const { chain, follower } = this.#parts;
    const player = { account: chain.account, replica: follower.replica };
    this.#noteRefuted(view);
    const moves: Move[] = nextMoves(view, player);
    const claim = this.#isClaimDue(view, claimsMax) ? nextClaim(view, player, claimsMax) : undefined;
    if (claim !== undefined && (await this.#canBond(view))) moves.push(claim);
    return this.send(view, [...moves, ...(forces && view.overdue > 0 ? await this.#forcedBatch(view) : [])]);
  }

  #isClaimDue({ claims, disputeMs, periodMs }: ChainView, claimsMax: number): boolean {
    const isRecent = ({ claimant, endsMs }: OpenClaim): boolean =>
      claimant === this.#parts.chain.account && endsMs - periodMs + periodMs / claimsMax > disputeMs;
    return claimsMax > 0 && this.#own.mayClaim && !claims.some(isRecent);
  }

  /** A claimant that cannot pay for its moves loses its bond, so one stake stays in the account, and at least one defence (OR33). */
  async #canBond({ bond }: ChainView): Promise<boolean> {
    const fee = await this.#parts.chain.defenceFee();
    let needed = bond + stakeOf(bond);
    if (needed < bond + fee) needed = bond + fee;
    if ((await this.#parts.chain.balance()) >= needed) return true;
    this.#complain("bondMissing", `No claim is made while the account has less than ${needed} smallest units of the fee asset.`);
    return false;
  }

  /** OR3: as many waiting entries as the rollup's bucket has fuel for. */
  async #forcedBatch({
    rollup,
    batches: batch,
    taken,
    fuel,
    fuelPerSecond,
    timeMs,
    blockTimeMs,
  }: ChainView): Promise<readonly DueOperation[]> {
    let left = fuel;
    const waiting = (await this.#parts.chain.inbox(taken)).slice(0, BATCH_ENTRIES_MAX);
    const { length: inbox } = waiting.filter((entry) => {
      left -= entry.fuel;
      return left >= 0;
    });
    const input = { rollup, batch, timeMs: Math.max(timeMs, blockTimeMs), inbox, calls: new Uint8Array() };
    return inbox === 0 || fuelDrawnBy(0, fuelPerSecond) > fuel ? [] : [{ operation: "batch", input, key: `batch ${batch}` }];
  }

  #noteRefuted({ claims, disputes, refuted }: ChainView): void {
    const { chain, report } = this.#parts;
    const open = new Set(claims.map(({ claim }) => claim));
    for (const [claim, before] of this.#disputed) {
      if (open.has(claim) || refuted <= before) continue;
      this.#disputed.delete(claim);
      report({ type: "refuted", claim });
    }
    for (const { claim, challenger } of disputes) if (challenger === chain.account && open.has(claim)) this.#disputed.set(claim, refuted);
  }

  #complain(reason: string, message: string): void {
    if (message !== this.#lastError) this.#parts.report({ type: "error", reason, message });
    this.#lastError = message;
  }
}
