/** UA6, UA7: searches for the attack that slows a chain most, by hill climbing with random restarts, and then simplifies it. It reads no
 *  clock: the same seed gives the same sequence of attacks. */

import { scenarioMistakes } from "../../chaos/scenario/check.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import type { RunResult } from "../run.ts";
import { sampleAttack, simplerAttacks, varyAttack } from "./attacks.ts";

export interface Attempt {
  readonly scenario: Scenario;
  readonly result: RunResult;
  /** That of the comparison; infinite if another invariant was violated. */
  readonly severity: number;
}

export interface SearchOptions {
  readonly seed: number;
  /** UA10: further chains, among which each new attack draws its own. */
  readonly otherChains?: readonly Scenario[];
  run(scenario: Scenario): RunResult;
  /** The share of the budget that is used after so many runs; 1 or more ends the search. */
  spentShare(runs: number): number;
  /** Called for each attack that is worse than all before. */
  onWorse?(attempt: Attempt, runs: number): void;
}

export interface SearchResult {
  readonly worst: Attempt;
  readonly runs: number;
}

/** The rest of the budget is for simplifying. */
const CLIMBING_SHARE = 0.8;
/** Until this share of the budget is used, all attacks are drawn anew. */
const DRAWING_SHARE = 0.2;
const RESTART_CHANCE = 0.25;
/** How often the worst attack is the one that is varied, besides its equal chance with the others. */
const WORST_CHANCE = 0.5;
const KEPT_MAX = 4;
const PART_DISCOUNT = 0.99;
/** A simpler attack must keep this share of the severity. */
const SEVERITY_KEPT = 0.95;
/** So many invalid or repeated attacks in a row mean that there are no others. */
const SKIPPED_MAX = 1_000;

/** `start` has `expectSpeed`. Its own attack, if it has one, is tried first. */
export function searchAttacks(start: Scenario, options: SearchOptions): SearchResult {
  const stream = createStream(options.seed, "search");
  const chains = [start, ...(options.otherChains ?? [])];
  const chainStream = createStream(options.seed, "search/chains");
  const known = new Map<string, Attempt>();
  const spent = (): number => options.spentShare(known.size);

  function attempt(scenario: Scenario): Attempt {
    const key = JSON.stringify(scenario);
    const found = known.get(key) ?? attemptOf(scenario, options.run(scenario));
    known.set(key, found);
    return found;
  }

  let worst = attempt(start);
  let kept = [worst];
  for (let skipped = 0; spent() < CLIMBING_SHARE && Number.isFinite(worst.severity) && skipped < SKIPPED_MAX; skipped++) {
    const parent = kept[stream.chance(WORST_CHANCE) ? 0 : stream.below(kept.length)] ?? worst;
    const isDrawn = spent() < DRAWING_SHARE || stream.chance(RESTART_CHANCE);
    const scenario = isDrawn ? sampleAttack(chainStream.pick(chains), stream) : varyAttack(parent.scenario, stream);
    if (known.has(JSON.stringify(scenario)) || scenarioMistakes(scenario).length > 0) continue;
    skipped = 0;
    const next = attempt(scenario);
    // A variation competes only with its parent, so that one family of attacks does not displace all others.
    if (isDrawn) kept = [...kept, next];
    else if (scoreOf(next) >= scoreOf(parent)) kept = kept.with(kept.indexOf(parent), next);
    kept = kept.toSorted((left, right) => scoreOf(right) - scoreOf(left)).slice(0, KEPT_MAX);
    if (next.severity <= worst.severity) continue;
    worst = next;
    options.onWorse?.(worst, known.size);
  }
  return { worst: simplify(worst, { attempt, isOver: () => spent() >= 1 }), runs: known.size };
}

const attemptOf = (scenario: Scenario, result: RunResult): Attempt => ({
  scenario,
  result,
  severity: result.speed?.severity ?? Number.POSITIVE_INFINITY,
});

/** Parts that add nothing would pile up by chance, and take the variations that the others need. */
const scoreOf = ({ scenario, severity }: Attempt): number =>
  severity * PART_DISCOUNT ** scenario.byzantine.reduce((parts, { schedule }) => parts + (schedule?.length ?? 1), 0);

function simplify(worst: Attempt, { attempt, isOver }: { attempt(scenario: Scenario): Attempt; isOver(): boolean }): Attempt {
  const isAsBad = ({ severity, result }: Attempt): boolean =>
    severity >= SEVERITY_KEPT * worst.severity && result.violation?.invariant === worst.result.violation?.invariant;
  for (let simplest = worst; ;) {
    const key = JSON.stringify(simplest.scenario);
    const simpler = simplerAttacks(simplest.scenario).find((each) => JSON.stringify(each) !== key && !isOver() && isAsBad(attempt(each)));
    if (simpler === undefined) return simplest;
    simplest = attempt(simpler);
  }
}
