/** Before a run with an application, its handlers get many more operations than the cluster will order, on the ledger model alone. So a handler that
 *  is not deterministic, or breaks an invariant, is exposed by the first seed, whatever its faults and load are (DM4, DM5, MK51).
 *  DB3 Their calls are then replayed in a fresh process. */

import type { Violation } from "../checks/checker.ts";
import { replayInFreshProcess } from "../replay/fresh_replay.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { createStream } from "../trace/streams.ts";
import { type Check, checkOf } from "../verdict/verdict.ts";
import type { LedgerModel } from "../workload/ledger_model.ts";
import type { Counterexample } from "./counterexample.ts";
import { choicesOf, type DeclaredHooks, type DeclaredModule, declaresChecks, findChosen } from "./declared.ts";
import type { ModuleFinding } from "./model_kernel.ts";
import { type ProbedApplication, runDrawnChain, runListedChain } from "./probe_chain.ts";

export interface ProbeResult {
  /** Undefined if every application of the scenario acts deterministically and keeps its invariants. */
  readonly violation: Violation | undefined;
  /** `determinism`, and `application` if it declares invariants or liabilities. None without an application. */
  readonly checks: readonly Check[];
}

/** What some chains of one version of an application have shown. */
export interface Examination {
  readonly finding: ModuleFinding | undefined;
  readonly calls: number;
  /** Undefined if the application declares nothing to check after a block. */
  readonly blocks: number | undefined;
  /** Why the fresh process could not replay the calls. */
  readonly incomplete?: string | undefined;
}

/** Each chain starts empty, so that operations also meet tables in which little is taken. */
const CHAINS = 4;

/** By an application's handlers, its replay of drawn chains that found nothing. One is enough for a command. */
const replayed = new WeakMap<object, Pick<Examination, "incomplete">>();

export function runProbe(scenario: Scenario, modules: readonly DeclaredHooks[]): ProbeResult {
  const examinations: Examination[] = [];
  for (const examination of examine(scenario, modules)) {
    examinations.push(examination);
    if (examination.finding !== undefined) break;
  }
  const finding = examinations.at(-1)?.finding;
  const violation: Violation | undefined = finding && { ...finding, kind: "safety", atUs: 0, validators: [] };
  return { violation, checks: examinations.length === 0 ? [] : checksOf(examinations, violation) };
}

/** Runs a counterexample, and replays its calls in a fresh process. */
export function examineCounterexample(probed: ProbedApplication, counterexample: Counterexample): Examination {
  return withFreshReplay(probed.application, [runListedChain(probed, counterexample)]);
}

function* examine({ modules: plan, protocol, seed }: Scenario, modules: readonly DeclaredHooks[]): Generator<Examination> {
  const counterexample = plan?.counterexample;
  // It comes first, so that it meets the application's variables as they are at a start.
  if (counterexample !== undefined)
    yield examineCounterexample({ application: findChosen(modules, counterexample) as DeclaredModule, protocol }, counterexample);
  for (const choice of choicesOf(plan)) {
    const application = findChosen(modules, choice);
    if (application?.handlers === undefined) continue;
    const chains: LedgerModel[] = [];
    while (chains.length < CHAINS && chains.at(-1)?.kernel.finding === undefined)
      chains.push(runDrawnChain({ application, protocol }, createStream(seed, `probe/${chains.length}`)));
    const known = replayed.get(application.handlers);
    const examination = known === undefined ? withFreshReplay(application, chains) : { ...examinationOf(application, chains), ...known };
    if (examination.finding === undefined) replayed.set(application.handlers, { incomplete: examination.incomplete });
    yield examination;
  }
}

function examinationOf(application: DeclaredModule, chains: readonly LedgerModel[]): Examination {
  return {
    finding: chains.at(-1)?.kernel.finding,
    calls: chains.reduce((sum, { kernel }) => sum + kernel.determinism.calls.length, 0),
    blocks: declaresChecks(application) ? chains.reduce((sum, { height }) => sum + height, 0) : undefined,
  };
}

/** A handler that is not deterministic outweighs a broken invariant, which it may have caused. */
function withFreshReplay(application: DeclaredModule, chains: readonly LedgerModel[]): Examination {
  const examination = examinationOf(application, chains);
  if (examination.finding?.invariant === "determinism") return examination;
  const calls = chains.flatMap(({ kernel }) => kernel.determinism.calls);
  const replay = replayInFreshProcess({ file: application.file as string, version: application.state.api.version, calls });
  if (replay.type === "same") return examination;
  if (replay.type === "failed") return { ...examination, incomplete: `the replay in a fresh process failed: ${replay.reason}` };
  const counterexample = chains
    .find(({ kernel }) => kernel.determinism.calls.some((call) => call === replay.call))
    ?.kernel.log.counterexample();
  return { ...examination, finding: { invariant: "determinism", detail: replay.detail, ...(counterexample && { counterexample }) } };
}

function checksOf(examinations: readonly Examination[], violation: Violation | undefined): readonly Check[] {
  const violationOf = (name: string) => (violation?.invariant === name ? violation : undefined);
  const determinism = checkOf({
    name: "determinism",
    count: examinations.reduce((sum, { calls }) => sum + calls, 0),
    unit: "handler calls",
    violation: violationOf("determinism"),
    incomplete: examinations.find(({ incomplete }) => incomplete !== undefined)?.incomplete,
    isRequired: true,
  });
  const blocks = examinations.flatMap((examination) => examination.blocks ?? []);
  if (blocks.length === 0 && violationOf("application") === undefined) return [determinism];
  const count = blocks.reduce((sum, each) => sum + each, 0);
  return [determinism, checkOf({ name: "application", count, unit: "blocks", violation: violationOf("application") })];
}
