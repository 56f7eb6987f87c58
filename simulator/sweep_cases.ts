/** The runs of `simulate`, by number: the seeds of a family, or each written scenario with each seed. Every thread derives a run from its
 *  number and from plain data (SIM12). */

import { strategyFilesOf } from "../chaos/byzantine/strategy_files.ts";
import { type LoadedChoice, seedWithChosen, withChosen } from "../chaos/modules/choice.ts";
import { createTally } from "../chaos/modules/tally.ts";
import { describeTraceEvent } from "../chaos/report/describe_event.ts";
import { seedWithDistance } from "../chaos/scenario/distance.ts";
import { expandEpochSeed, expandSeed } from "../chaos/scenario/expand.ts";
import { expandLeaseSeed } from "../chaos/scenario/expand_leases.ts";
import { expandLossSeed, isLossSeed } from "../chaos/scenario/expand_loss.ts";
import { seedWithSigners } from "../chaos/scenario/expand_signers.ts";
import { expandTakeoverSeed, isTakeoverSeed } from "../chaos/scenario/expand_takeover.ts";
import { seedWithFastFinality, withFastFinality } from "../chaos/scenario/finality.ts";
import { seedWithLedgerDelay } from "../chaos/scenario/ledger_delay.ts";
import type { Scenario } from "../chaos/scenario/manifest.ts";
import { seedWithRevision } from "../chaos/scenario/revision.ts";
import { strategyNameOf } from "../chaos/scenario/strategies.ts";
import { seedWithVersions } from "../chaos/scenario/versions.ts";
import { expandCombinedSeed } from "./combined/seeds.ts";
import { SEED_MAX, type SimulateOptions } from "./options.ts";
import { type RunOptions, type RunResult, ScenarioError } from "./run.ts";
import { seedAt, seedCountOf } from "./seed_ranges.ts";
import { expandAttackSeed } from "./speed/attacks.ts";
import { runOrCrash, type SweepCase, type SweepRun } from "./sweep.ts";

export interface CasePlan extends SimulateOptions {
  /** The scenarios of `--scenario`, as they were read. */
  readonly written: readonly Scenario[];
  /** SIM15: the function `simulate` got the scenario as an object, so no command can repeat the run. */
  readonly isOfObject?: boolean;
}

export type LoadedPlan = CasePlan & LoadedChoice;

/** A refusal is a result, so that it is reported in its turn. */
export type CaseResult = SweepRun | { readonly refusal: string };

/** The runs of each written scenario, or of the family. */
export function casesPerSweep({ written, namesSeeds, seedRanges, last, lastsMs }: CasePlan): number {
  if (written.length > 0 && !namesSeeds) return 1;
  return seedCountOf(seedRanges) + (lastsMs === undefined ? 0 : SEED_MAX - last);
}

export function caseAt(plan: LoadedPlan, index: number): SweepCase {
  const [position, offset] = [Math.floor(index / casesPerSweep(plan)), index % casesPerSweep(plan)];
  const [written, file] = [plan.written[position], plan.scenarios[position]];
  const named = seedAt(plan.seedRanges, offset);
  if (written === undefined || file === undefined) {
    const scenario = scenarioOfSeed(plan, named);
    return { name: scenario.name, seed: named, scenario };
  }
  const seed = plan.namesSeeds ? named : written.seed;
  const scenario = withFinality(withChosen({ ...written, seed }, plan), plan);
  return { name: plan.namesSeeds ? `${file}, seed ${seed}` : file, seed, scenario, file };
}

export const runOptionsOf = (plan: LoadedPlan): LoadedPlan & RunOptions => ({ ...plan, awaitsSuspended: plan.written.length > 0 });

/** The written scenarios that have passed `requireRepeatable` in this thread. */
const repeated = new WeakSet<Scenario>();

export function runCase(plan: LoadedPlan, index: number): CaseResult {
  const { scenario } = caseAt(plan, index);
  const written = plan.written[Math.floor(index / casesPerSweep(plan))];
  const tally = createTally();
  try {
    const { violatingEvent, violations: _, ...result } = runOrCrash(scenario, { ...runOptionsOf(plan), tally });
    if (written !== undefined && !repeated.has(written)) {
      requireRepeatable(scenario, plan, result);
      repeated.add(written);
    }
    return { ...result, operations: tally.summary(), violatingEventText: violatingEvent && describeTraceEvent(violatingEvent) };
  } catch (error) {
    if (error instanceof ScenarioError) return { refusal: error.message };
    throw error;
  }
}

/** EF5: what a strategy keeps in a global or a package outlasts the run. Later seeds would then test something else, and none would
 *  replay. Throws ScenarioError. */
function requireRepeatable(scenario: Scenario, plan: LoadedPlan, first: Pick<RunResult, "traceHash" | "violation">): void {
  const names = strategyFilesOf([scenario]).map(strategyNameOf);
  // A faulty application may be what does not repeat.
  if (names.length === 0 || first.violation?.invariant === "application") return;
  if (runOrCrash(scenario, runOptionsOf(plan)).traceHash === first.traceHash) return;
  throw new ScenarioError(
    `seed ${scenario.seed} ran differently the second time, so no failure would replay. If ${names.join(" or ")} keeps state ` +
      "outside its memory, move that into defineStrategy({ memory: () => ({ … }) }), and use memory of the hook's context",
  );
}

function scenarioOfSeed(plan: LoadedPlan, seed: number): Scenario {
  const signed = (scenario: Scenario): Scenario => (plan.signers ? seedWithSigners(scenario) : scenario);
  if (plan.leases) return expandLeaseSeed(seed);
  if (plan.attacks) return withChosen(expandAttackSeed(seed, plan.finality), plan);
  if (plan.combined) return signed(withFinality(withChosen(expandCombinedSeed(seed, plan), plan), plan));
  if (plan.signers && !plan.epochs && (isTakeoverSeed(seed) || isLossSeed(seed)))
    return withFinality(withChosen(isLossSeed(seed) ? expandLossSeed(seed) : expandTakeoverSeed(seed), plan), plan);
  const drawn = seedWithChosen(seedWithLedgerDelay(seedWithDistance(plan.epochs ? expandEpochSeed(seed) : expandSeed(seed))), plan);
  const scenario = plan.finality === "fast" ? seedWithFastFinality(drawn) : drawn;
  return signed(seedWithVersions(seedWithRevision(scenario, plan.modules), plan.modules));
}

const withFinality = (scenario: Scenario, { finality }: CasePlan): Scenario =>
  finality === "fast" ? withFastFinality(scenario) : scenario;
