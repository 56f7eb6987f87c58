/** Adaptive timeouts. Each validator measures how long each leader's views take, and derives from that:
 *  - Δ, the unit of all timeouts. It is the largest estimate that more than a third of the weight reaches, so faulty leaders alone cannot
 *    raise it (LT1).
 *  - A back-off, which doubles Δ while the views of more than a third of the weight fail in a row (LT2).
 *  - A time budget per leader, charged with the time beyond the usual delay. A leader that has used it up is timed out at once (LT3).
 *  - The deadlines of each view, which are longer for a distant leader (LT4).
 *
 *  All of this decides only when we time out, so validators need not agree on it, and it is not stored.
 *
 *  A *rotation* is n consecutive views, for n validators. A view succeeds with a quorum or commit certificate (QC, CC). It has failed if it
 *  ends with a certificate of timeouts (TC) or of keep votes (KC). */

import { assert } from "../types/assert.ts";
import { ValidatorIndex, type View } from "../types/ids.ts";
import { backedOffDeltaMs, type DelayEstimate, deltaMsOf, measureDelay, NO_ESTIMATE } from "./delay_estimate.ts";
import type { DelayBounds } from "./distance.ts";
import type { LeaderStatus } from "./interface.ts";

/** Budgets are renewed after this many rotations. The view number decides, so all validators renew them together (LT3). */
export const BUDGET_ROUNDS = 16;
/** Each rotation adds at least max(median estimate, 2 · deltaMsMin) / 3 to a budget (LT3). */
const ALLOWANCE_DELTAS = 1 / 3;
/** Each rotation also adds at least this many round trips to a budget (LT6). */
const ALLOWANCE_ROUND_TRIPS = 4 / 3;
/** A view that ends in a KC uses at least this part of the budget, however short it was (LT3). */
const KEPT_VIEW_COST = 1 / 4;
/** Fractions of the total weight, written as divisors: weight > total / THIRD means more than a third. */
const THIRD = 3;
const HALF = 2;
const TWO_THIRDS = 3 / 2;
/** A view normally waits 2Δ for its proposal, and 3Δ for its QC. */
const PROPOSAL_DELTAS = 2;
const VIEW_DELTAS = 3;
/** A leader's view takes one round trip, and another if it has to fetch what its predecessor has withheld (LT4). */
const VIEW_ROUND_TRIPS = 2;

/** The deadlines and the budget of one view, fixed on entry. Waits count from when its proposal is due. */
export interface Turn {
  readonly view: View;
  readonly leader: ValidatorIndex;
  readonly deltaMs: number;
  /** max(Δ without back-off, the leader's estimate). It caps this view's sample (LT1). */
  readonly measuredMs: number;
  readonly proposalWaitMs: number;
  readonly quorumWaitMs: number;
  /** The most time that the leader is charged for. A longer view has waited for a quorum, not for its leader. */
  readonly chargedMsMax: number;
  /** The leader has used up its budget: we time out on entry. */
  readonly isSkipped: boolean;
  /** The usual delay of a view. Only time beyond it is charged to the budget (LT3). */
  readonly usualMs: number;
  readonly budgetMs: number;
}

export interface TurnEnd {
  readonly by: "QC" | "CC" | "TC" | "KC";
  /** When the proposal was due or seen, whichever was first. */
  readonly sinceMs: number;
  readonly nowMs: number;
  readonly hasProposal: boolean;
}

interface Leader {
  readonly weight: number;
  estimate: DelayEstimate;
  /** What the leader's views have cost in this budget period: in ms, and as the sum of cost / budget over those views. */
  spentMs: number;
  spentPart: number;
  /** For the status: the leader used up its budget in the previous period, or did so earlier and its last view failed. A pause can outlast
   *  a period. */
  wasSlow: boolean;
  hasLastViewFailed: boolean;
  /** The leader's latest view that we waited for, if it failed and its proposal has not arrived since. */
  missed: { readonly turn: Turn; readonly sinceMs: number; readonly endMs: number } | undefined;
  /** The time from the end of `missed` until the leader forwarded that view's certificate. Undefined until it does. */
  roundTripMs: number | undefined;
}

export class LeaderTimes {
  readonly #bounds: DelayBounds;
  readonly #leaders: readonly Leader[];
  readonly #totalWeight: number;
  readonly #budgetRounds: number;
  /** The leaders of the views that have failed since the last QC. */
  readonly #failedLeaders = new Set<Leader>();
  #doublings = 0;
  #period = 0;
  #budgetMs = Number.POSITIVE_INFINITY;

  constructor(weights: readonly number[], bounds: DelayBounds) {
    this.#bounds = bounds;
    this.#leaders = weights.map((weight) => ({
      weight,
      estimate: NO_ESTIMATE,
      spentMs: 0,
      spentPart: 0,
      wasSlow: false,
      hasLastViewFailed: false,
      missed: undefined,
      roundTripMs: undefined,
    }));
    this.#totalWeight = sum(weights);
    // Turns ignore weight, so light validators can hold more than a third of them. Together they get the budget of a third.
    this.#budgetRounds = BUDGET_ROUNDS * Math.min(1, weights.length / (3 * faultyCountMax(weights)));
  }

  /** Computes the deadlines and the budget of a view that we enter. */
  begin(view: View, leader: ValidatorIndex): Turn {
    this.#renewBudgets(view);
    const bounds = this.#bounds;
    const baseDeltaMs = this.#estimateMs(THIRD, bounds);
    const deltaMs = backedOffDeltaMs(baseDeltaMs, this.#doublings, bounds);
    const usualMs = this.#usualMs();
    const { roundTripMs: plannedMs = 0 } = bounds;
    const allowanceMs = this.#allowanceMs();
    const budgetMs = this.#budgetRounds * Math.max(usualMs, allowanceMs, ALLOWANCE_ROUND_TRIPS * plannedMs);
    this.#budgetMs = budgetMs;
    const record = this.#leaders[leader] as Leader;
    const { estimate, missed, roundTripMs = 0 } = record;
    const spent = this.#spentBy(record);
    const estimateMs = estimate.meanMs === undefined ? 0 : deltaMsOf(estimate, bounds);
    // A leader that missed its last view may be down, so its estimate earns it no longer wait until it shows that it is up.
    const ownMs = Math.max(missed === undefined ? estimateMs : 0, VIEW_ROUND_TRIPS * roundTripMs);
    const leftMs = Math.floor(usualMs + (1 - spent) * budgetMs);
    // The round trip's share of a budget pays for more slow views, not for longer ones, so it is left out here (LT6).
    const baseBudgetMs = this.#budgetRounds * Math.max(usualMs - plannedMs, allowanceMs);
    const ownWaitMsMax = Math.min(leftMs, Math.max(VIEW_DELTAS * deltaMs, Math.floor(usualMs + baseBudgetMs)));
    const isSkipped = spent >= 1 && this.#doublings === 0;
    // Outside a back-off, no wait exceeds the remaining budget (LT3).
    const waitMsMax = isSkipped || this.#doublings > 0 ? Number.POSITIVE_INFINITY : leftMs;
    const waitMs = (deltas: number): number => Math.min(waitMsMax, Math.max(deltas * deltaMs, Math.min(deltas * ownMs, ownWaitMsMax)));
    return {
      view,
      leader,
      deltaMs,
      measuredMs: Math.max(baseDeltaMs, deltaMsOf(estimate, bounds)),
      proposalWaitMs: waitMs(PROPOSAL_DELTAS),
      quorumWaitMs: waitMs(VIEW_DELTAS),
      // Validators that received the leader's last proposal wait longer than we do, and the TC may need their timeouts (LT4).
      chargedMsMax: Math.max(waitMs(VIEW_DELTAS), Math.min(VIEW_DELTAS * estimateMs, ownWaitMsMax)) + deltaMs,
      isSkipped,
      usualMs,
      budgetMs,
    };
  }

  /** Charges the view to its leader's budget, and updates the leader's estimate and the back-off. */
  end(turn: Turn, { by, sinceMs, nowMs, hasProposal }: TurnEnd): void {
    const leader = this.#leaders[turn.leader] as Leader;
    const tookMs = nowMs - sinceMs;
    const isFailed = by === "TC" || by === "KC";
    const extraMs = Math.max(0, Math.min(tookMs, turn.chargedMsMax) - turn.usualMs);
    // A view that fails under a wait shortened by the budget costs the whole budget. Other validators may have had less of it left, and
    // timed out just before us.
    const isOutOfBudget = isFailed && turn.quorumWaitMs < VIEW_DELTAS * turn.deltaMs;
    const chargedMs = by === "KC" ? Math.max(extraMs, KEPT_VIEW_COST * turn.budgetMs) : extraMs;
    const costMs = isOutOfBudget ? turn.budgetMs : chargedMs;
    leader.hasLastViewFailed = isFailed;
    leader.spentMs += costMs;
    leader.spentPart += costMs / turn.budgetMs;
    if (!turn.isSkipped) {
      leader.missed = isFailed && !hasProposal ? { turn, sinceMs, endMs: nowMs } : undefined;
      // A view with a proposal takes at least a round trip, so it corrects a measurement that included an outage.
      leader.roundTripMs = leader.missed === undefined ? Math.min(leader.roundTripMs ?? 0, tookMs) : undefined;
    }
    if (hasProposal) this.#measure(turn, { tookMs, isFailed });
    if (isFailed) this.#failedLeaders.add(leader);
    else this.#failedLeaders.clear();
    const isNetworkSlow = this.#isOver(THIRD, sum([...this.#failedLeaders].map(({ weight }) => weight)));
    this.#doublings = isNetworkSlow ? this.#doublings + 1 : 0;
  }

  /** A proposal that arrives after its view has failed shows how long that leader needs (LT4). */
  noteLateProposal({ view, proposer }: { readonly view: View; readonly proposer: ValidatorIndex }, nowMs: number): void {
    const leader = this.#leaders[proposer];
    if (leader?.missed?.turn.view !== view) return;
    const { turn, sinceMs } = leader.missed;
    leader.missed = undefined;
    this.#measure(turn, { tookMs: nowMs - sinceMs, isFailed: true });
  }

  /** A leader whose view fails while it fetches never proposes. But it forwards the certificate that ended the view, which shows that it is
   *  up, and how far away (LT4). */
  noteForwarded({ view, sender }: { readonly view: View; readonly sender: ValidatorIndex }, nowMs: number): void {
    const leader = this.#leaders[sender];
    if (leader?.missed?.turn.view === view) leader.roundTripMs ??= nowMs - leader.missed.endMs;
  }

  meanMsOf(leader: ValidatorIndex): number | undefined {
    return this.#leaders[leader]?.estimate.meanMs;
  }

  get status(): readonly LeaderStatus[] {
    return this.#leaders.map((leader, index) => ({
      validator: ValidatorIndex.of(index),
      delayMs: leader.estimate.meanMs,
      isSlow: this.#spentBy(leader) >= 1 || leader.wasSlow,
    }));
  }

  #measure(turn: Turn, { tookMs, isFailed }: { readonly tookMs: number; readonly isFailed: boolean }): void {
    const leader = this.#leaders[turn.leader] as Leader;
    const { meanMs } = leader.estimate;
    // A failed view shows only that the leader needs at least this long.
    if (isFailed && tookMs <= (meanMs ?? turn.deltaMs)) return;
    // A late QC shows that the timeout was too short, but not by how much: it may have waited for a validator that was down.
    // A first turn also includes the start of processes and links.
    const sampleMsMax = meanMs === undefined ? Math.max(turn.deltaMs, deltaMsOf(NO_ESTIMATE, this.#bounds)) : turn.quorumWaitMs;
    // A failed view lasts as long as we wait. If its sample included the back-off, the next view would apply the doublings twice.
    const stepMsMax = VIEW_DELTAS * (isFailed ? turn.measuredMs : Math.max(turn.measuredMs, turn.deltaMs));
    leader.estimate = measureDelay(leader.estimate, Math.min(tookMs, sampleMsMax, stepMsMax), this.#bounds);
  }

  #estimateMs(part: number, bounds: DelayBounds): number {
    return this.#reachedBy(part, (estimate) => deltaMsOf(estimate, bounds));
  }

  /** The least that a rotation adds to a budget, whatever the round trip (LT3). */
  #allowanceMs(): number {
    const { deltaMsMin, deltaMsMax } = this.#bounds;
    const bounds = { deltaMsMin, deltaMsMax };
    // The median is used because Δ is easier to raise: a faulty leader's estimate and one delayed view of an honest leader suffice.
    const medianMs = Math.max(2 * deltaMsMin, backedOffDeltaMs(this.#estimateMs(HALF, bounds), this.#doublings, bounds));
    return ALLOWANCE_DELTAS * medianMs;
  }

  /** The usual delay: max(mean that 2/3 of the weight reach, mean that 1/3 reach − round trip). Faulty leaders can add a round trip to
   *  their successors' views, and that must not raise their own budgets (LT6). */
  #usualMs(): number {
    const meanMsOf = (estimate: DelayEstimate): number => estimate.meanMs ?? deltaMsOf(estimate, this.#bounds);
    return Math.max(this.#reachedBy(TWO_THIRDS, meanMsOf), this.#reachedBy(THIRD, meanMsOf) - (this.#bounds.roundTripMs ?? 0));
  }

  /** The used fraction of a budget, by whichever measure favours the leader, so that a change of the network's speed costs it nothing. */
  #spentBy({ spentMs, spentPart }: Leader): number {
    return Math.min(spentPart, spentMs / this.#budgetMs);
  }

  #renewBudgets(view: View): void {
    const period = Math.floor(view / (BUDGET_ROUNDS * this.#leaders.length));
    if (period === this.#period) return;
    this.#period = period;
    for (const leader of this.#leaders) {
      leader.wasSlow = this.#spentBy(leader) >= 1 || (leader.wasSlow && leader.hasLastViewFailed);
      leader.spentMs = 0;
      leader.spentPart = 0;
    }
  }

  /** The largest value that leaders with weight > total / `part` reach or exceed. It lies between the values of two honest leaders. */
  #reachedBy(part: number, msOf: (estimate: DelayEstimate) => number): number {
    const descending = this.#leaders
      .map(({ weight, estimate }) => ({ weight, ms: msOf(estimate) }))
      .sort((left, right) => right.ms - left.ms);
    let weight = 0;
    const reached = descending.find((leader) => {
      weight += leader.weight;
      return this.#isOver(part, weight);
    });
    assert(reached !== undefined, "all validators together have more than any part of the weight");
    return reached.ms;
  }

  #isOver(part: number, weight: number): boolean {
    return part * weight > this.#totalWeight;
  }
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** The most validators that together have less than a third of the weight. */
function faultyCountMax(weights: readonly number[]): number {
  const totalWeight = sum(weights);
  let weight = 0;
  return weights
    .toSorted((left, right) => left - right)
    .findIndex((each) => {
      weight += each;
      return 3 * weight >= totalWeight;
    });
}
