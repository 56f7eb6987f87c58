/** EF1 The unit in which each strategy and fault of a signer counts its effects, and the `FaultEffects` of a scenario. The simulator and real
 *  processes both count by index, and name the result here. */

import { faultNamed, faultOf } from "../faults/index.ts";
import { isProcessOutage } from "../faults/traits.ts";
import { describeFault } from "../report/describe_fault.ts";
import { nameOf } from "../report/words.ts";
import { byzantineEntriesOf, faultEntriesOf } from "../scenario/entries.ts";
import type { BuilderPlan, BuilderStrategyName, ByzantineRole, Fault, Scenario, StrategyName } from "../scenario/manifest.ts";
import type { SignerFaultType } from "../scenario/signer_plan.ts";
import { isStrategyFile, strategyNameOf } from "../scenario/strategies.ts";
import type { FaultEffects } from "./verdict.ts";

/** What a driver has counted for one fault or strategy. */
export interface EffectCount {
  readonly count: number;
  /** Why the count is 0. Ignored otherwise. */
  readonly reason?: string | undefined;
  /** Replaces the table's unit, where a driver cannot count that. */
  readonly unit?: string | undefined;
}

export interface BuilderCounts {
  /** The bids that it has sent, if it runs a file. */
  readonly bids: number;
  /** EF3: those that an honest builder would not have sent, or not so late. */
  readonly dishonestBids: number;
  /** BF5: in how many ways its file has failed. */
  readonly failureKinds: number;
}

/** Each list has the indices of the manifest's list of that name. A missing item counts 0. */
export interface EffectCounts {
  readonly faults: readonly (EffectCount | undefined)[];
  /** `origins` of `unfoldFaults`, if `faults` has the indices of the unfolded scenario. All occurrences of a fault count together. */
  readonly origins?: readonly number[];
  readonly byzantine: readonly (EffectCount | undefined)[];
  readonly signerFaults?: readonly (EffectCount | undefined)[];
  readonly builders?: readonly (BuilderCounts | undefined)[];
}

/** The usual reasons for a count of 0. */
export const NO_EFFECT = {
  unreached: "its trigger was not reached within the fault phase",
  late: "it would have begun after the fault phase",
  ended: "the run ended before it began",
  down: "its validator was not running",
  unwritten: "its validator wrote nothing meanwhile",
  unlinked: "none of its connections was open",
  unmatched: "no message matched it",
  idle: "it had nothing to act on",
} as const;

const STRATEGY_UNIT = "messages forged, altered or withheld";
const STRATEGY_UNITS: Readonly<Partial<Record<StrategyName, string>>> = {
  equivocatingLeader: "conflicting proposals sent",
  amnesia: "writes forgotten or votes signed again",
  bidCensoring: "bids ignored",
  keygenCheating: "steps of the DKG falsified or skipped",
};

const SIGNER_FAULT_UNITS: Readonly<Record<SignerFaultType, string>> = {
  kill: faultNamed("kill").unit,
  freeze: faultNamed("pause").unit,
  isolate: faultNamed("partition").unit,
  partition: faultNamed("partition").unit,
  hungDisk: faultNamed("slowDisk").unit,
  wrongClock: faultNamed("clockSkew").unit,
  stuckWorkers: "messages dropped",
  stuckLedger: "replies held back",
  splitBrain: "reports dropped",
  killSigner: "kills",
  signerPowerCut: "power cuts",
  conflicts: "conflicting requests sent",
  handover: "handovers requested",
  hostile: "invented requests sent",
  lose: faultNamed("kill").unit,
};

export const HONEST_BUILDERS: readonly BuilderStrategyName[] = ["plain", "aggressive"];

export const unitOfStrategy = (strategy: ByzantineRole["strategy"]): string =>
  (isStrategyFile(strategy) ? undefined : STRATEGY_UNITS[strategy]) ?? STRATEGY_UNIT;

/** One item for each written fault, strategy, fault of a signer and builder that is Byzantine or runs a file, of one cluster of `clustersOf`. */
export function effectsOf(scenario: Scenario, counts: EffectCounts): readonly FaultEffects[] {
  const { byzantine, signers, builders = [], weights, cluster } = scenario;
  const entries = byzantineEntriesOf(byzantine);
  const rows: readonly Row[] = [
    ...faultRowsOf(scenario.faults, counts),
    ...byzantine.map(({ validator, strategy, isOptional }, index) => ({
      path: `byzantine[${entries[index]}]`,
      fault: `${nameOf(validator)} plays ${strategyNameOf(strategy)}`,
      unit: unitOfStrategy(strategy),
      isOptional,
      counted: [counts.byzantine[index]],
    })),
    ...(signers?.faults ?? []).map(({ type, validator, atMs, isOptional }, index) => ({
      path: `signers.faults[${index}]`,
      fault: `${type} of ${nameOf(validator)}, which has a signer (from ${atMs} ms on)`,
      unit: SIGNER_FAULT_UNITS[type],
      isOptional,
      counted: [counts.signerFaults?.[index]],
    })),
    ...builders.flatMap((plan, index) => {
      const effect = effectOfBuilder(plan, counts.builders?.[index] ?? { bids: 0, dishonestBids: 0, failureKinds: 0 });
      if (effect === undefined) return [];
      const fault = `builder ${weights.length + index} ${effect.does}`;
      return { path: `builders[${index}]`, fault, unit: effect.unit, isOptional: plan.isOptional, counted: [effect] };
    }),
  ];
  return rows.map((row) => effectsOfRow(cluster === undefined ? row : { ...row, path: `clusters[${cluster - 1}].${row.path}` }));
}

interface Row extends Pick<FaultEffects, "path" | "fault" | "unit"> {
  readonly isOptional: true | undefined;
  readonly counted: readonly (EffectCount | undefined)[];
  /** Each of its repeats must have an effect. */
  readonly needsEach?: boolean;
}

/** Undefined for a built-in honest builder. */
function effectOfBuilder(
  { strategy, file, fails }: BuilderPlan,
  { bids, dishonestBids, failureKinds }: BuilderCounts,
): (EffectCount & { readonly does: string; readonly unit: string }) | undefined {
  if (fails === true) return { does: "runs a file that fails", unit: "kinds of failure", count: failureKinds };
  const reason = failureKinds > 0 ? "its file failed, and it never bid" : "it never bid";
  if (file !== undefined) return { does: "runs a file", unit: "bids sent", count: bids, reason };
  return HONEST_BUILDERS.includes(strategy) ? undefined : { does: `plays ${strategy}`, unit: "dishonest bids sent", count: dishonestBids };
}

function faultRowsOf(faults: readonly Fault[], { faults: counts, origins = [...faults.keys()] }: EffectCounts): readonly Row[] {
  const entries = faultEntriesOf(faults);
  return [...Map.groupBy(origins.keys(), (index) => entries[origins[index] as number] as number)].map(([entry, indices]) => {
    const fault = faults[entry] as Fault;
    return {
      path: `faults[${entry}]`,
      fault: `${describeFault(fault)}${indices.some((index) => origins[index] !== entry) ? ", both ways" : ""}`,
      unit: faultOf(fault.action).unit,
      isOptional: fault.isOptional,
      counted: indices.map((index) => counts[index]),
      // Whether a kill, stop or pause has an effect is no matter of chance.
      needsEach: isProcessOutage(fault.action),
    };
  });
}

function effectsOfRow({ path, fault, unit, isOptional, counted, needsEach }: Row): FaultEffects {
  const count = counted.reduce((sum, each) => sum + (each?.count ?? 0), 0);
  const missed = counted.filter((each) => (each?.count ?? 0) === 0);
  const detail = `${count === 0 ? "" : `${missed.length} of ${counted.length} times, `}${missed[0]?.reason ?? NO_EFFECT.idle}`;
  const isMissed = count === 0 || (needsEach === true && missed.length > 0);
  return { path, fault, count, unit: counted[0]?.unit ?? unit, isOptional: isOptional === true, ...(isMissed && { detail }) };
}
