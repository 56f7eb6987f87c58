/** VD5 After the last heal, every honest validator that runs and is in the set votes again, and leads a final block when its turn comes.
 *  A validator that only follows the chain has equal heights and roots, but the cluster has lost its fault tolerance. */

import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEvent, TraceEventOf } from "../trace/events.ts";
import { isVote } from "../trace/vote_kinds.ts";
import { victimsOf } from "./all.ts";
import type { CheckedCluster, Checker, Observed, Violation } from "./checker.ts";
import { createSets, holderOf, holdersOf, type Sets } from "./sets.ts";
import { reporterOf } from "./violations.ts";

const reportViolation = reporterOf("participation", "liveness");

/** A leader that missed its views is suspended for at most 64 rotations, so this leaves it three turns. */
export const ROTATIONS_MAX = 3 * 66;
/** How long a seed waits for a vote. */
const VOTE_ROTATIONS_MAX = 10;
/** LT3: a leader that has used up its time budget under a fault loses its turns until the period ends. */
const BUDGET_ROTATIONS = 16;
/** Any leader can lose one view, to a slow machine or a Byzantine validator. */
const MISSES_MAX = 1;
/** A validator that lacks more final blocks than this is catching up, and can neither vote nor lead. */
const BEHIND_MAX = 8;

interface Position {
  readonly epoch: number;
  readonly view: number;
}

interface Duty {
  isRunning: boolean;
  hasVoted: boolean;
  hasProposed: boolean;
  hasLed: boolean;
  /** The view of the first block of the newest epoch that it finalized after the heal. Until then it is catching up. */
  levelAtView: number | undefined;
  finalHeight: number;
  /** The last final view at which it was catching up. */
  behindAtView: number;
  /** The views that it was to lead with a fresh time budget, and in which a later block became final. */
  misses: number;
  /** The view that it was to lead last, until a block of that view or a later one is final. */
  turn: number | undefined;
}

export interface ParticipationChecker extends Checker {
  /** True while a validator still owes a vote or a block, and has time left for it. */
  isAwaiting(): boolean;
  /** A fault that lasts forever may keep these validators from taking part. The run does not wait for them, and names those that do not. */
  exempt(validators: Iterable<number>): void;
  /** For processes, which cannot record their own end. */
  noteDown(validators: Iterable<number>): void;
}

export interface ParticipationOptions {
  /** The run also waits for the turn of a leader that is still suspended. That would make seeds a third slower. */
  readonly awaitsSuspended?: boolean | undefined;
}

export function createParticipationChecker(
  cluster: CheckedCluster,
  scenario: Scenario,
  options: ParticipationOptions,
): ParticipationChecker {
  const participation = new Participation(cluster, scenario, options);
  return {
    invariant: "participation",
    interests: [
      "phase",
      "started",
      "stopped",
      "halted",
      "saved",
      "enteredView",
      "finalized",
      "delivered vote",
      "delivered proposal",
      "epochBegan",
    ],
    observe: (event) => void participation.take(event),
    finish: (atUs) => participation.findViolation(atUs),
    observed: () => participation.observed(),
    exempt: (validators) => participation.exempt(validators),
    noteDown: (validators) => participation.noteDown(validators),
    isAwaiting: () => participation.isAwaiting(),
  };
}

class Participation {
  readonly #honest: Set<number>;
  readonly #exempt = new Set<number>();
  readonly #awaitsSuspended: boolean;
  readonly #sets: Sets;
  readonly #duties: readonly Duty[];
  /** By node. */
  readonly #epochs = new Map<number, number>();
  #newest: Position = { epoch: 0, view: 0 };
  #healed: Position | undefined;
  #finalView = 0;

  constructor(cluster: CheckedCluster, scenario: Scenario, { awaitsSuspended = false }: ParticipationOptions) {
    this.#awaitsSuspended = awaitsSuspended;
    // One that finds its own forgotten signatures stops signing, as it must.
    const victims = victimsOf(scenario);
    this.#honest = new Set([...cluster.honest].filter((validator) => !victims.has(validator)));
    this.#sets = createSets(cluster, scenario);
    this.#duties = cluster.weights.map(() => ({
      isRunning: false,
      hasVoted: false,
      hasProposed: false,
      hasLed: false,
      levelAtView: undefined,
      finalHeight: 0,
      behindAtView: 0,
      misses: 0,
      turn: undefined,
    }));
  }

  take(event: TraceEvent): void {
    const epochs = this.#sets.epochs.length;
    this.#sets.read(event);
    // A newcomer owed nothing before, so the time counts anew in each epoch.
    if (this.#sets.epochs.length > epochs)
      for (const duty of this.#duties) Object.assign(duty, { levelAtView: undefined, turn: undefined });
    if (event.type === "phase" && event.phase === "heal") this.#healed = this.#newest;
    if (event.type === "delivered") this.#onDelivered(event);
    if (!("validator" in event) || !this.#honest.has(event.validator)) return;
    const duty = this.#duties[event.validator] as Duty;
    if (event.type === "started") duty.isRunning = event.isSigning;
    else if (event.type === "stopped" || event.type === "halted") duty.isRunning = false;
    else if (event.type === "epochBegan") this.#epochs.set(event.validator, event.domain.epoch);
    else if (event.type === "enteredView") this.#onView(event);
    else if (event.type === "finalized") this.#onFinalized(event, duty);
  }

  exempt(validators: Iterable<number>): void {
    for (const validator of validators) this.#exempt.add(validator);
  }

  noteDown(validators: Iterable<number>): void {
    for (const validator of validators) this.#honest.delete(validator);
  }

  isAwaiting(): boolean {
    return this.#owing().some(({ duty: { levelAtView, hasVoted } }) => {
      const rotations = this.#awaitsSuspended ? ROTATIONS_MAX : hasVoted ? 1 : VOTE_ROTATIONS_MAX;
      return levelAtView === undefined || this.#finalView <= levelAtView + rotations * this.#holders.length;
    });
  }

  /** A validator that has not caught up is left to `progress`. */
  findViolation(atUs: number): Violation | undefined {
    for (const { validator, duty } of this.#owing()) {
      const { levelAtView, behindAtView, misses } = duty;
      const views = this.#finalView - Math.max(levelAtView ?? this.#finalView, behindAtView);
      if (!this.#hasVoted(validator) && views > this.#holders.length)
        return reportViolation(
          atUs,
          [validator],
          `Validator ${validator} follows the chain, but no vote of it arrived in ${views} views after the heal.`,
        );
      if (!duty.hasProposed && !duty.hasLed && misses > MISSES_MAX)
        return reportViolation(
          atUs,
          [validator],
          `Validator ${validator} was the leader of ${misses} views after the heal, and no proposal of it arrived.`,
        );
    }
    return undefined;
  }

  observed(): Observed {
    const missing = this.#missing();
    const count = this.#obliged().length - missing.length;
    if (missing.length === 0) return { count };
    const who = `validator ${missing.join(", ")}`;
    return this.#owing().length === 0
      ? { count, incomplete: `${who} did not vote and lead a final block, under a fault that lasts forever` }
      : { count, incomplete: `the run ended before ${who} had voted and led a final block`, isRequired: this.#awaitsSuspended };
  }

  get #holders(): readonly number[] {
    return holdersOf(this.#sets.epochs.at(-1) as CheckedCluster);
  }

  #obliged(): readonly number[] {
    return this.#holders.filter((validator) => this.#honest.has(validator) && this.#duties[validator]?.isRunning === true);
  }

  #missing(): readonly number[] {
    return this.#obliged().filter((validator) => this.#duties[validator]?.hasLed !== true || !this.#hasVoted(validator));
  }

  #owing(): readonly { readonly validator: number; readonly duty: Duty }[] {
    return this.#missing()
      .filter((validator) => !this.#exempt.has(validator))
      .map((validator) => ({ validator, duty: this.#duties[validator] as Duty }));
  }

  /** A validator that runs alone has nobody to send its votes to. */
  #hasVoted(validator: number): boolean {
    return this.#duties[validator]?.hasVoted === true || this.#obliged().length === 1;
  }

  #isAfterHeal(position: Position): boolean {
    return this.#healed !== undefined && isLater(position, this.#healed);
  }

  #dutyOf(epoch: number, index: number): Duty | undefined {
    const cluster = this.#sets.epochs[epoch];
    return cluster && this.#duties[holderOf(cluster, index)];
  }

  /** A vote counts once another validator has it from its signer: one that is signed and never sent is of no use. */
  #onDelivered({ message, from, to }: TraceEventOf<"delivered">): void {
    if (message.type === "proposal" && this.#isAfterHeal(message.proposal.header)) {
      const duty = this.#dutyOf(message.proposal.header.epoch, message.proposal.header.proposer);
      if (duty !== undefined && duty !== this.#duties[to]) duty.hasProposed = true;
    }
    if (message.type !== "vote" || from === to) return;
    const { ballot, validator } = message.vote;
    if (!isVote(ballot.kind) || !this.#isAfterHeal(ballot)) return;
    const duty = this.#dutyOf(ballot.epoch, validator);
    if (duty !== undefined && duty === this.#duties[from]) duty.hasVoted = true;
  }

  #onView({ validator, view, leader }: TraceEventOf<"enteredView">): void {
    const position = { epoch: this.#epochs.get(validator) ?? 0, view };
    if (!isLater(position, this.#newest)) return;
    this.#newest = position;
    const duty = this.#dutyOf(position.epoch, leader);
    const hasBudget = view > (this.#healed?.view ?? view) + BUDGET_ROTATIONS * this.#holders.length;
    if (duty?.hasVoted === true && hasBudget) duty.turn = view;
  }

  #onFinalized({ blocks }: TraceEventOf<"finalized">, own: Duty): void {
    for (const { header } of blocks) {
      own.finalHeight = header.height;
      if (!this.#isAfterHeal(header)) continue;
      if (header.epoch === this.#sets.epochs.length - 1) own.levelAtView ??= header.view;
      const proposer = this.#dutyOf(header.epoch, header.proposer);
      if (proposer !== undefined) proposer.hasLed = true;
      if (header.view <= this.#finalView) continue;
      this.#finalView = header.view;
      for (const duty of this.#duties) {
        const isBehind = duty.finalHeight + BEHIND_MAX < header.height;
        if (isBehind) duty.behindAtView = header.view;
        if (duty.turn === undefined || duty.turn > header.view) continue;
        duty.turn = undefined;
        if (!duty.hasLed && !isBehind) duty.misses++;
      }
    }
  }
}

const isLater = (left: Position, right: Position): boolean =>
  left.epoch > right.epoch || (left.epoch === right.epoch && left.view > right.view);
