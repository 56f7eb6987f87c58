/** X170: one seeded hill climb over plans, and the shrinking of a violation. It reads no clock, so a seed gives the same plans on every
 *  machine, and seeds can run in any order. */

import { createStream, type Stream } from "../../chaos/trace/streams.ts";
import type { Evaluation, Moves, SearchTarget } from "./target.ts";

export interface Attempt<Step> extends Evaluation {
  readonly plan: readonly Step[];
}

export interface ClimbOptions {
  readonly goal: string;
  readonly seed: number;
  /** Without those for shrinking. */
  readonly runsMax: number;
  observe?(evaluation: Evaluation): void;
}

export interface Climb<Step> {
  /** Shrunk, if it is a violation. */
  readonly best: Attempt<Step>;
  readonly runs: number;
}

/** A climb ends after so many plans without progress, or so many after its first violation. */
const PATIENCE = 48;
const RUNS_AFTER_VIOLATION = 16;
/** A smaller rise of the score is kept, and is no progress. */
const PROGRESS_MIN = 0.01;
const STEPS_MAX = 10;
/** A shrunk plan keeps this share of the score. */
const SCORE_KEPT = 0.5;

export async function climb<Step>(target: SearchTarget<Step>, { goal, seed, runsMax, observe }: ClimbOptions): Promise<Climb<Step>> {
  const stream = createStream(seed, `profit ${goal}`);
  const moves = target.movesOf(goal, stream);
  const known = new Map<string, Attempt<Step>>();

  async function attempt(plan: readonly Step[]): Promise<Attempt<Step>> {
    const key = JSON.stringify(plan);
    if (!known.has(key)) {
      const evaluation = await target.evaluate(goal, plan);
      observe?.(evaluation);
      known.set(key, { ...evaluation, plan });
    }
    return known.get(key) as Attempt<Step>;
  }

  let best = await attempt(moves.samplePlan());
  let [progress, end] = [best.score, moves.firstPlans + PATIENCE];
  for (let run = 1; run < Math.min(end, runsMax); run++) {
    if (best.isViolation) end = Math.min(end, run + RUNS_AFTER_VIOLATION);
    const next = await attempt(
      run < moves.firstPlans ? moves.samplePlan() : mutate(stream.chance(0.5) ? best.plan : acceptedOf(best), moves, stream),
    );
    // An equal score is accepted, because many faults need several steps of which none pays alone.
    if (next.isViolation === best.isViolation ? next.score < best.score : best.isViolation) continue;
    if (!best.isViolation && (next.isViolation || next.score > progress + PROGRESS_MIN * Math.abs(progress)))
      [progress, end] = [next.score, Math.max(run, moves.firstPlans) + PATIENCE];
    best = next;
  }
  return { best: best.isViolation ? await shrink(best, target, attempt) : best, runs: known.size };
}

/** Refused steps would pile up, and take the variations that the others need. */
const acceptedOf = <Step>({ plan, results }: Attempt<Step>): readonly Step[] => plan.filter((_, at) => results[at]?.isAccepted !== false);

function mutate<Step>(plan: readonly Step[], moves: Moves<Step>, stream: Stream): readonly Step[] {
  const [roll, at] = [stream.real(), stream.below(plan.length)];
  let next: readonly Step[];
  if (plan.length === 0 || (roll < 0.22 && plan.length < STEPS_MAX))
    next = plan.toSpliced(stream.below(plan.length + 1), 0, moves.sampleStep(plan));
  else if (roll < 0.32) next = plan.toSpliced(at, 1);
  else if (roll < 0.38) next = plan.toSpliced(at, 1).toSpliced(stream.below(plan.length), 0, plan[at] as Step);
  else next = moves.vary(plan, at);
  return stream.chance(0.3) ? mutate(next, moves, stream) : next;
}

/** Removes and simplifies steps, for as long as the plan stays a violation. */
async function shrink<Step>(
  found: Attempt<Step>,
  target: SearchTarget<Step>,
  attempt: (plan: readonly Step[]) => Promise<Attempt<Step>>,
): Promise<Attempt<Step>> {
  const isAsBad = ({ isViolation, score }: Evaluation): boolean => isViolation && score >= SCORE_KEPT * found.score;
  let { plan } = found;
  for (let before: readonly Step[] | undefined; before !== plan;) {
    before = plan;
    for (let at = plan.length - 1; at >= 0; at--) {
      const shorter = plan.toSpliced(at, 1);
      if (isAsBad(await attempt(shorter))) plan = shorter;
    }
    for (let at = 0; at < plan.length; at++) {
      for (const step of target.simpler(plan[at] as Step)) {
        const plainer = plan.with(at, step);
        if (!isAsBad(await attempt(plainer))) continue;
        plan = plainer;
        break;
      }
    }
  }
  return attempt(plan);
}
