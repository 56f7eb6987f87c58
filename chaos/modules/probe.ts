/** Before a run with an application, its handlers get many more operations than the cluster will order, on the ledger model alone: drawn
 *  ones, and then those of the search (DM10). So a handler that is not deterministic, throws or breaks an invariant is exposed whatever
 *  the seed's faults and load are (DM4 to DM6, MK51). So is a faulty migration (DM14). DB3 The calls of one seed are replayed in a fresh
 *  process. */

import type { Violation } from "../checks/checker.ts";
import { replayInFreshProcess } from "../replay/fresh_replay.ts";
import { DEFAULT_SEED } from "../scenario/defaults.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { firstRevisionOf } from "../scenario/revision.ts";
import { createStream } from "../trace/streams.ts";
import { type Check, checkOf } from "../verdict/verdict.ts";
import type { LedgerModel } from "../workload/ledger_model.ts";
import type { Corpus } from "./application/corpus.ts";
import { runMigrations } from "./application/migration.ts";
import { isReplacedIn, lastVersionsOf } from "./application/replaced.ts";
import { type Continuation, searchApplication } from "./application/search.ts";
import type { Counterexample } from "./counterexample.ts";
import { choicesOf, type DeclaredHooks, type DeclaredModule, declaresChecks, findChosen } from "./declared.ts";
import { originOf } from "./determinism.ts";
import { type ModuleFinding, reportedOf } from "./model_kernel.ts";
import { type ProbeTerms, runDrawnChain, runListedChain } from "./probe_chain.ts";
import type { Tally, TallySummary } from "./tally.ts";
import { Hang, WATCHDOG } from "./watchdog.ts";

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
  /** What the search has reached. */
  readonly tally?: TallySummary | undefined;
}

interface Examined extends Examination {
  /** Those whose calls were recorded. */
  readonly chains: readonly LedgerModel[];
  /** What a continued search has kept. */
  readonly corpus?: Corpus | undefined;
}

/** What is examined for each seed. */
interface Subject {
  readonly application: DeclaredModule;
  /** For the caches. */
  readonly key: object;
  run(terms: ProbeTerms): Examined;
}

/** Each chain starts empty, so that operations also meet tables in which little is taken. */
const CHAINS = 4;

/** The chains that the search has kept are run again with their calls recorded, the last ones first, until so many are. */
const KEPT_CALLS = 800;

/** By an application's handlers, and then by revision. The fresh process is slow, so it replays only the default seed, whichever seeds have run before. */
const ofDefaultSeed = new WeakMap<object, Examination[]>();
/** The same for the last other seed, which a shrinker runs again and again. */
const ofLastSeed = new WeakMap<object, ProbeTerms & { readonly examination: Examination }>();

/** Throws WorkloadError or Stall. */
export function runProbe(scenario: Scenario, modules: readonly DeclaredHooks[], tally?: Tally): ProbeResult {
  const examinations: Examination[] = [];
  for (const examination of examine(scenario, modules)) {
    examinations.push(examination);
    if (examination.finding !== undefined) break;
    if (examination.tally !== undefined) tally?.add(examination.tally);
  }
  const violation = violationOf(examinations.at(-1)?.finding);
  return { violation, checks: examinations.length === 0 ? [] : checksOf(examinations, violation) };
}

/** DM16: searches on from a corpus, after `runProbe` has found nothing. Throws WorkloadError or Stall. */
export function continueProbe(
  scenario: Scenario,
  modules: readonly DeclaredHooks[],
  { tally, ...from }: Continuation & { readonly tally: Tally },
): { readonly violation: Violation | undefined; readonly corpus: Corpus } {
  const application = searchedIn(scenario, modules).at(-1);
  if (application === undefined) return { violation: undefined, corpus: from.corpus };
  const terms = { seed: scenario.seed, revision: firstRevisionOf(scenario, modules) };
  const { corpus = from.corpus, ...examined } = watched(() => runSearch(application, [], terms, from));
  if (examined.finding !== undefined) return { violation: violationOf(withFreshReplay(application, examined).finding), corpus };
  if (examined.tally !== undefined) tally.add(examined.tally);
  return { violation: undefined, corpus };
}

const violationOf = (finding: ModuleFinding | undefined): Violation | undefined =>
  finding && { ...reportedOf(finding), kind: "safety", atUs: 0, validators: [] };

const searchedIn = (scenario: Scenario, modules: readonly DeclaredHooks[]): readonly DeclaredModule[] =>
  choicesOf(scenario.modules)
    .flatMap((choice) => findChosen(modules, choice) ?? [])
    .filter((application) => application.handlers !== undefined && !isReplacedIn(scenario, application, modules));

/** Runs a counterexample, and replays its calls in a fresh process. */
export function examineCounterexample(application: DeclaredModule, counterexample: Counterexample): Examination {
  return withFreshReplay(
    application,
    watched(() => examinedOf(application, [runListedChain(application, counterexample)])),
  );
}

function* examine(scenario: Scenario, modules: readonly DeclaredHooks[]): Generator<Examination> {
  const { modules: plan, seed } = scenario;
  const revision = firstRevisionOf(scenario, modules);
  const counterexample = plan?.counterexample;
  // It comes first, so that it meets the application's variables as they are at a start.
  if (counterexample !== undefined) yield examineCounterexample(findChosen(modules, counterexample) as DeclaredModule, counterexample);
  for (const application of searchedIn(scenario, modules))
    yield examineSeed(
      { application, key: application.handlers as object, run: (terms) => runChains(application, terms) },
      { seed, revision },
    );
  for (const name of new Set(choicesOf(plan).map((choice) => choice.name))) {
    const versions = lastVersionsOf(modules, name);
    const key = versions?.next.handlers?.copy;
    if (versions === undefined || key === undefined) continue;
    const run = (terms: ProbeTerms): Examined => {
      const { chains, ...own } = runMigrations(versions, terms);
      return { ...examinedOf(versions.next, chains), ...own };
    };
    yield examineSeed({ application: versions.next, key, run }, { seed, revision });
  }
}

/** DM13: the chains of a hang are lost with it, so it has no counterexample. */
function watched(run: () => Examined): Examined {
  try {
    return WATCHDOG.repeating(run);
  } catch (error) {
    if (!(error instanceof Hang)) throw error;
    return { chains: [], finding: { invariant: "application", detail: error.message }, calls: 0, blocks: undefined };
  }
}

function examineSeed(subject: Subject, terms: ProbeTerms): Examination {
  const { application, key } = subject;
  const run = (): Examined => watched(() => subject.run(terms));
  const { seed, revision } = terms;
  if (seed === DEFAULT_SEED) {
    const byRevision = ofDefaultSeed.get(key) ?? [];
    ofDefaultSeed.set(key, byRevision);
    byRevision[revision] ??= withFreshReplay(application, run());
    return byRevision[revision];
  }
  const last = ofLastSeed.get(key);
  if (last?.seed === seed && last.revision === revision) return last.examination;
  const { chains, ...own } = run();
  const { finding, incomplete } =
    own.finding === undefined ? examineSeed(subject, { seed: DEFAULT_SEED, revision }) : withFreshReplay(application, { ...own, chains });
  const examination = { ...own, finding, incomplete };
  ofLastSeed.set(key, { ...terms, examination });
  return examination;
}

function runChains(application: DeclaredModule, terms: ProbeTerms): Examined {
  const chains: LedgerModel[] = [];
  while (chains.length < CHAINS && isClean(chains))
    chains.push(runDrawnChain(application, createStream(terms.seed, `probe/${chains.length}`), terms.revision));
  return isClean(chains) ? runSearch(application, chains, terms) : examinedOf(application, chains);
}

const isClean = (chains: readonly LedgerModel[]): boolean => chains.at(-1)?.kernel.finding === undefined;

function runSearch(application: DeclaredModule, earlier: readonly LedgerModel[], terms: ProbeTerms, from?: Continuation): Examined {
  const chains = [...earlier];
  const { finding, kept, blocks, tally, corpus } = searchApplication(application, terms, from);
  const callsMax = callsOf(chains) + KEPT_CALLS;
  for (const each of finding?.counterexample === undefined ? kept.toReversed() : [finding.counterexample])
    if (isClean(chains) && callsOf(chains) < callsMax) chains.push(runListedChain(application, each));
  const examined = examinedOf(application, chains);
  return {
    ...examined,
    finding: examined.finding ?? finding,
    blocks: examined.blocks && examined.blocks + blocks,
    tally,
    corpus: from && corpus,
  };
}

const callsOf = (chains: readonly LedgerModel[]): number => chains.reduce((sum, { kernel }) => sum + kernel.determinism.calls.length, 0);

function examinedOf(application: DeclaredModule, chains: readonly LedgerModel[]): Examined {
  return {
    chains,
    finding: chains.at(-1)?.kernel.finding,
    calls: callsOf(chains),
    blocks: declaresChecks(application) ? chains.reduce((sum, { height }) => sum + height, 0) : undefined,
  };
}

/** A handler that is not deterministic outweighs a broken invariant, which it may have caused. */
function withFreshReplay(application: DeclaredModule, { chains, ...examination }: Examined): Examination {
  if (examination.finding?.invariant === "determinism" || chains.length === 0) return examination;
  const calls = chains.flatMap(({ kernel }) => kernel.determinism.calls);
  const replay = replayInFreshProcess({ file: application.file as string, version: application.state.api.version, calls });
  if (replay.type === "same") return examination;
  if (replay.type === "failed") return { ...examination, incomplete: `the replay in a fresh process failed: ${replay.reason}` };
  const counterexample = chains
    .find(({ kernel }) => kernel.determinism.calls.some((call) => call === replay.call))
    ?.kernel.log.counterexample();
  const origin = originOf(replay.call);
  return {
    ...examination,
    finding: { invariant: "determinism", detail: replay.detail, origin, ...(counterexample && { counterexample }) },
  };
}

function checksOf(examinations: readonly Examination[], violation: Violation | undefined): readonly Check[] {
  const violating = (name: string) => (violation?.invariant === name ? violation : undefined);
  const determinism = checkOf({
    name: "determinism",
    count: examinations.reduce((sum, { calls }) => sum + calls, 0),
    unit: "handler calls",
    violation: violating("determinism"),
    incomplete: examinations.find(({ incomplete }) => incomplete !== undefined)?.incomplete,
    isRequired: true,
  });
  const blocks = examinations.flatMap((examination) => examination.blocks ?? []);
  if (blocks.length === 0 && violating("application") === undefined) return [determinism];
  const count = blocks.reduce((sum, each) => sum + each, 0);
  return [determinism, checkOf({ name: "application", count, unit: "blocks", violation: violating("application") })];
}
