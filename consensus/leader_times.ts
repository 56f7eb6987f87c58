/** What this validator has measured of each leader, and what follows from it: Δ (LT1), its back-off (LT2), each leader's time budget
 *  (LT3) and the deadlines of its views (LT4). The views of less than a third of the weight never lift Δ above all other estimates.
 *  All of it is local and decides only when we time out, so validators need not agree on it, and it is not stored. */

import { assert } from "../types/assert.ts";
import { ValidatorIndex, type View } from "../types/ids.ts";
import { backedOffDeltaMs, type DelayEstimate, deltaMsOf, measureDelay, NO_ESTIMATE } from "./delay_estimate.ts";
import type { DelayBounds } from "./distance.ts";
import type { LeaderStatus } from "./interface.ts";

/** LT3: budgets are renewed after this many rotations. The view number decides, so all validators renew them together. */
export const BUDGET_ROUNDS = 16;
/** LT3: each rotation adds at least this part of the median estimate, or of twice `deltaMsMin`, to a budget. */
const ALLOWANCE_DELTAS = 1 / 3;
/** LT6: and at least this many round trips. */
const ALLOWANCE_ROUND_TRIPS = 4 / 3;
/** LT3: a view that ends in a KC uses at least this part of the budget, however short it was. */
const KEPT_VIEW_COST = 1 / 4;
/** Parts of the total weight, as divisors. */
const THIRD = 3;
const HALF = 2;
const TWO_THIRDS = 3 / 2;
const PROPOSAL_DELTAS = 2;
const VIEW_DELTAS = 3;
/** LT4: a leader's view takes one round trip, and another if it has to fetch what its predecessor has withheld. */
const VIEW_ROUND_TRIPS = 2;

/** The terms of one view, fixed on entry. Waits count from when its proposal is due. */
export interface Turn {
  readonly view: View;
  readonly leader: ValidatorIndex;
  readonly deltaMs: number;
  /** Δ without its back-off, or the leader's estimate if that is larger. It limits this view's sample (LT1). */
  readonly measuredMs: number;
  readonly proposalWaitMs: number;
  readonly quorumWaitMs: number;
  /** A view that takes longer has waited for a quorum, not for its leader. */
  readonly chargedMsMax: number;
  /** The leader has used up its budget: we time out on entry. */
  readonly isSkipped: boolean;
  /** The usual delay U of LT3. Only time beyond it is charged. */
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
  /** What its views have cost in this period: as a time, and as parts of the budget that applied to each. */
  spentMs: number;
  spentPart: number;
  /** It used up the budget of the period before, or an earlier one and has lost its last view: a pause can outlast a period. */
  wasSlow: boolean;
  hasLost: boolean;
  /** The latest turn that we waited for, if that was lost and no proposal has come for it. */
  missed: { readonly turn: Turn; readonly sinceMs: number; readonly endMs: number } | undefined;
  /** From the end of its last missed turn until it showed that it had left that view too. Undefined while it has not. */
  roundTripMs: number | undefined;
}

export class LeaderTimes {
  readonly #bounds: DelayBounds;
  readonly #leaders: readonly Leader[];
  readonly #totalWeight: number;
  readonly #budgetRounds: number;
  /** The leaders of the views that were lost since the last QC. */
  readonly #losers = new Set<Leader>();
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
      hasLost: false,
      missed: undefined,
      roundTripMs: undefined,
    }));
    this.#totalWeight = sum(weights);
    // Turns ignore weight, so light validators can hold more than a third of them. Together they get the budget of a third.
    this.#budgetRounds = BUDGET_ROUNDS * Math.min(1, weights.length / (3 * faultyCountMax(weights)));
  }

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
    const ownMs = Math.max(missed === undefined ? estimateMs : 0, VIEW_ROUND_TRIPS * roundTripMs);
    const leftMs = Math.floor(usualMs + (1 - spent) * budgetMs);
    // LT6: what the round trip adds to a budget pays for more views, not for longer ones.
    const baseBudgetMs = this.#budgetRounds * Math.max(usualMs - plannedMs, allowanceMs);
    const ownWaitMsMax = Math.min(leftMs, Math.max(VIEW_DELTAS * deltaMs, Math.floor(usualMs + baseBudgetMs)));
    const isSkipped = spent >= 1 && this.#doublings === 0;
    // LT3: the view that uses up a budget ends with it.
    const waitMsMax = isSkipped || this.#doublings > 0 ? Number.POSITIVE_INFINITY : leftMs;
    const waitMs = (deltas: number): number => Math.min(waitMsMax, Math.max(deltas * deltaMs, Math.min(deltas * ownMs, ownWaitMsMax)));
    return {
      view,
      leader,
      deltaMs,
      measuredMs: Math.max(baseDeltaMs, deltaMsOf(estimate, bounds)),
      proposalWaitMs: waitMs(PROPOSAL_DELTAS),
      quorumWaitMs: waitMs(VIEW_DELTAS),
      // Validators that got its last proposal give it the longer wait of LT4, and the view may need their timeouts.
      chargedMsMax: Math.max(waitMs(VIEW_DELTAS), Math.min(VIEW_DELTAS * estimateMs, ownWaitMsMax)) + deltaMs,
      isSkipped,
      usualMs,
      budgetMs,
    };
  }

  end(turn: Turn, { by, sinceMs, nowMs, hasProposal }: TurnEnd): void {
    const leader = this.#leaders[turn.leader] as Leader;
    const tookMs = nowMs - sinceMs;
    const isLost = by === "TC" || by === "KC";
    const extraMs = Math.max(0, Math.min(tookMs, turn.chargedMsMax) - turn.usualMs);
    // Others may have had less left of this budget, and timed out just before us.
    const isOutOfBudget = isLost && turn.quorumWaitMs < VIEW_DELTAS * turn.deltaMs;
    const chargedMs = by === "KC" ? Math.max(extraMs, KEPT_VIEW_COST * turn.budgetMs) : extraMs;
    const costMs = isOutOfBudget ? turn.budgetMs : chargedMs;
    leader.hasLost = isLost;
    leader.spentMs += costMs;
    leader.spentPart += costMs / turn.budgetMs;
    if (!turn.isSkipped) {
      leader.missed = isLost && !hasProposal ? { turn, sinceMs, endMs: nowMs } : undefined;
      // A view with a proposal takes at least a round trip, so it corrects a measurement that included an outage.
      leader.roundTripMs = leader.missed === undefined ? Math.min(leader.roundTripMs ?? 0, tookMs) : undefined;
    }
    if (hasProposal) this.#measure(turn, { tookMs, isLost });
    if (isLost) this.#losers.add(leader);
    else this.#losers.clear();
    const isNetworkSlow = this.#isOver(THIRD, sum([...this.#losers].map(({ weight }) => weight)));
    this.#doublings = isNetworkSlow ? this.#doublings + 1 : 0;
  }

  /** LT4: a proposal that comes after its view was lost shows how long that leader needs. */
  noteLateProposal({ view, proposer }: { readonly view: View; readonly proposer: ValidatorIndex }, nowMs: number): void {
    const leader = this.#leaders[proposer];
    if (leader?.missed?.turn.view !== view) return;
    const { turn, sinceMs } = leader.missed;
    leader.missed = undefined;
    this.#measure(turn, { tookMs: nowMs - sinceMs, isLost: true });
  }

  /** LT4: a leader that loses its view while it fetches never proposes. But it forwards the certificate that ended the view (R3), which
   *  shows that it is up, and how far away. */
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

  #measure(turn: Turn, { tookMs, isLost }: { readonly tookMs: number; readonly isLost: boolean }): void {
    const leader = this.#leaders[turn.leader] as Leader;
    const { meanMs } = leader.estimate;
    // A lost view shows only that the leader needs at least this long.
    if (isLost && tookMs <= (meanMs ?? turn.deltaMs)) return;
    // A late QC shows that the timeout was too short, but not by how much: it may have waited for a validator that was down.
    // A first turn also includes the start of processes and links.
    const sampleMsMax = meanMs === undefined ? Math.max(turn.deltaMs, deltaMsOf(NO_ESTIMATE, this.#bounds)) : turn.quorumWaitMs;
    // A lost view lasts as long as we wait. With the back-off in its sample, the next view would apply all doublings a second time.
    const stepMsMax = VIEW_DELTAS * (isLost ? turn.measuredMs : Math.max(turn.measuredMs, turn.deltaMs));
    leader.estimate = measureDelay(leader.estimate, Math.min(tookMs, sampleMsMax, stepMsMax), this.#bounds);
  }

  #estimateMs(part: number, bounds: DelayBounds): number {
    return this.#reachedBy(part, (estimate) => deltaMsOf(estimate, bounds));
  }

  /** LT3: the least that a rotation adds to a budget, whatever the round trip. */
  #allowanceMs(): number {
    const { deltaMsMin, deltaMsMax } = this.#bounds;
    const bounds = { deltaMsMin, deltaMsMax };
    // Not Δ: a faulty leader's own estimate and one delayed view of an honest leader are enough to raise that.
    const medianMs = Math.max(2 * deltaMsMin, backedOffDeltaMs(this.#estimateMs(HALF, bounds), this.#doublings, bounds));
    return ALLOWANCE_DELTAS * medianMs;
  }

  /** LT6: faulty leaders can add a round trip to the views of their successors, which must not raise their own budgets. */
  #usualMs(): number {
    const meanMsOf = (estimate: DelayEstimate): number => estimate.meanMs ?? deltaMsOf(estimate, this.#bounds);
    return Math.max(this.#reachedBy(TWO_THIRDS, meanMsOf), this.#reachedBy(THIRD, meanMsOf) - (this.#bounds.roundTripMs ?? 0));
  }

  /** The used part of a budget, by the measure that favours the leader. So it does not pay for a network that has changed its speed. */
  #spentBy({ spentMs, spentPart }: Leader): number {
    return Math.min(spentPart, spentMs / this.#budgetMs);
  }

  #renewBudgets(view: View): void {
    const period = Math.floor(view / (BUDGET_ROUNDS * this.#leaders.length));
    if (period === this.#period) return;
    this.#period = period;
    for (const leader of this.#leaders) {
      leader.wasSlow = this.#spentBy(leader) >= 1 || (leader.wasSlow && leader.hasLost);
      leader.spentMs = 0;
      leader.spentPart = 0;
    }
  }

  /** The largest value that leaders with more than this part of the weight reach. It lies between two values of honest leaders. */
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
