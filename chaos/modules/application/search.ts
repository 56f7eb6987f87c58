/** DM10 Searches for deep states of an application on the ledger model, as a coverage-guided fuzzer does: it keeps the shortest chain to
 *  each point that was reached, and varies and extends those to the rarest points. */

import { applicationState } from "../../../ledger/modules/application.ts";
import { createStream, type Stream } from "../../trace/streams.ts";
import type { Counterexample } from "../counterexample.ts";
import type { DeclaredModule } from "../declared.ts";
import type { ModuleFinding } from "../model_kernel.ts";
import { ProbeChain, type ProbeTerms, runListedChain, SENDERS, unwatched } from "../probe_chain.ts";
import { addSearched, createTally, type TallySummary } from "../tally.ts";
import { WATCHDOG } from "../watchdog.ts";
import { Corpus, type Entry } from "./corpus.ts";
import { followPoints } from "./coverage.ts";
import { type Steering, steer, steerEarlier, withOtherNumber } from "./steering.ts";
import { type ChainBlock, type ChainPlan, runSteps, type Step, steeringOf } from "./steps.ts";

export interface SearchResult {
  readonly finding: ModuleFinding | undefined;
  /** The chains that reached something new, in the order in which they ran. */
  readonly kept: readonly Counterexample[];
  readonly blocks: number;
  readonly tally: TallySummary;
  /** For the next search. */
  readonly corpus: Corpus;
}

/** A search that goes on from an earlier one. */
export interface Continuation {
  /** It stays as it is, since a search that has stalled begins anew (DM13), and must then take the same course. */
  readonly corpus: Corpus;
  /** Counted in blocks and not in time, so that a seed repeats. */
  readonly blocksMax: number;
}

const BLOCKS_MAX = 6_000;
/** The search ends earlier after so many blocks without anything new, or a third of its blocks. A small application soon has no more. */
const QUIET_BLOCKS_PER_FIND = 8;
const QUIET_BLOCKS_MIN = 2_000;
const FRESH_CHANCE = 0.1;
const FRESH_STEPS = 24;
const FURTHER_STEPS = 10;
const STEPS_MAX = 64;

/** The application must have started on the model without a finding. Throws WorkloadError, Hang or Stall. */
export function searchApplication(application: DeclaredModule, terms: ProbeTerms, from?: Continuation): SearchResult {
  const result = WATCHDOG.watchSteps(searchBlocks(application, terms, from));
  const counterexample = result.finding?.counterexample;
  if (counterexample === undefined || application.traced === undefined) return result;
  // DM15: the traced copy has other columns in its stacks, and its own instance of each imported file.
  const { finding } = WATCHDOG.watch(() => runListedChain(unwatched(application), counterexample)).kernel;
  return finding === undefined ? searchApplication({ ...application, traced: undefined }, terms, from) : { ...result, finding };
}

/** Yields after each block. */
function* searchBlocks(application: DeclaredModule, terms: ProbeTerms, from: Continuation | undefined): Generator<void, SearchResult> {
  const corpus = from?.corpus.copy() ?? new Corpus();
  const blocksMax = from?.blocksMax ?? BLOCKS_MAX;
  const { state, chaos, traced } = application;
  const running = traced === undefined ? unwatched(application) : { ...application, model: applicationState(state.api, traced.handlers) };
  const stream = createStream(terms.seed, from === undefined ? "search" : "search/continued");
  const steering = steeringOf(application, stream);
  const tally = createTally();
  const kept: Counterexample[] = [];
  let [blocks, newAt] = [0, 0];
  let finding: ModuleFinding | undefined;
  const quietBlocksMax = (): number => Math.min(blocksMax / 3, Math.max(QUIET_BLOCKS_MIN, QUIET_BLOCKS_PER_FIND * corpus.finds));
  while (finding === undefined && blocks < blocksMax && blocks - newAt < quietBlocksMax()) {
    const chain = new ProbeChain(running, { accounts: SENDERS, revision: terms.revision });
    const { finds } = corpus;
    const record = createRecorder(application, corpus);
    for (const ran of runSteps(application, chain, planOf(corpus, steering))) {
      blocks++;
      addSearched(tally, { api: state.api, chaos }, ran.block);
      record(ran);
      yield;
    }
    finding = chain.model.kernel.finding;
    if (chain.model.height === 0) break;
    if (corpus.finds > finds) newAt = blocks;
    const counterexample = corpus.finds > finds ? chain.model.kernel.log.counterexample() : undefined;
    if (counterexample !== undefined) kept.push(counterexample);
  }
  return { finding, kept, blocks, tally: tally.summary(), corpus };
}

/** Call the result for each block of one chain. A block that changes nothing is kept as an empty one, which is cheap to repeat or drop. */
function createRecorder({ state: { api } }: DeclaredModule, corpus: Corpus): (ran: ChainBlock) => void {
  const steps: Step[] = [];
  let idle: Pick<Step, "emptyBefore" | "asks"> = { emptyBefore: 0, asks: [] };
  let reach: Parameters<Corpus["add"]>[3];
  const addPoints = followPoints(api, (kind, name, distance = 0) => corpus.add(kind, name, distance, reach));
  corpus.beginChain();
  return ({ block, step: given, trial }) => {
    const step = { ...given, emptyBefore: idle.emptyBefore, asks: [...idle.asks, ...given.asks] };
    const blocks = block.after.height;
    let entry: Entry | undefined;
    reach = { blocks, entry: () => (entry ??= { steps: [...steps, step], blocks, trial, picks: 0 }) };
    const hasChanged = addPoints(block);
    const operations = step.operations.filter((_, at) => block.operations[at]?.result === "ok");
    const isIdle = operations.length === 0 && !(hasChanged && step.timeMs > 0);
    if (!isIdle) steps.push({ ...step, operations });
    idle = isIdle ? { emptyBefore: step.emptyBefore + 1, asks: step.asks } : { emptyBefore: 0, asks: [] };
  };
}

function planOf(corpus: Corpus, steering: Steering): ChainPlan {
  const { stream } = steering;
  const entry = stream.chance(FRESH_CHANCE) ? undefined : corpus.pick(stream);
  if (entry === undefined) return { steps: [], further: FRESH_STEPS, stream };
  // Few applications count heights, so the first try is without the empty blocks.
  const steps = entry.picks === 1 ? entry.steps.map((step) => ({ ...step, emptyBefore: 0 })) : vary(entry, corpus, steering);
  return { steps: steps.slice(0, STEPS_MAX), further: FURTHER_STEPS, stream };
}

function vary(entry: Entry, corpus: Corpus, steering: Steering): readonly Step[] {
  const { stream } = steering;
  const { steps } = entry;
  const at = stream.below(steps.length);
  const step = steps[at] as Step;
  const variants = [
    () => steps,
    () => steps,
    () => steps.map((each) => (stream.chance(0.7) ? { ...each, emptyBefore: 0 } : each)),
    () => steps.toSpliced(at, 1),
    () => [...steps, ...steps.slice(at)],
    () => steps.toSpliced(at, 0, { ...stream.pick(corpus.pick(stream)?.steps ?? steps), timeMs: 0 }),
    () => steps.toSpliced(at, 1).toSpliced(stream.below(steps.length), 0, { ...step, timeMs: 0 }),
    () => steps.with(at, { ...step, operations: step.operations.map((each) => withOtherNumber(each, steering)) }),
    () => withLastSteered(entry, steering),
    () => withEarlierSteered(entry, steering),
  ];
  return stream.pick(variants)();
}

function withLastSteered({ steps, trial }: Entry, steering: Steering): readonly Step[] {
  const next = trial && steer(trial, steering);
  if (trial === undefined || next === undefined) return steps;
  const last = steps.at(-1) as Step;
  const emptyBefore = last.emptyBefore + next.height - trial.height;
  return steps.with(-1, { ...last, emptyBefore, timeMs: next.timeMs, operations: last.operations.with(-1, next.operation) });
}

function withEarlierSteered({ steps, trial }: Entry, steering: Steering): readonly Step[] {
  const comparison = pickLate(trial?.comparisons ?? [], steering.stream);
  if (comparison === undefined) return steps;
  const changes = steps.slice(0, -1).flatMap((step, at) =>
    step.operations.flatMap((operation, position) =>
      steerEarlier(operation, comparison, steering).map((changed) => ({
        at,
        step: { ...step, operations: step.operations.with(position, changed) },
      })),
    ),
  );
  const change = changes.length === 0 ? undefined : steering.stream.pick(changes);
  return change === undefined ? steps : steps.with(change.at, change.step);
}

const pickLate = <Item>(items: readonly Item[], stream: Stream): Item | undefined =>
  stream.chance(0.5) ? items.at(-1) : stream.pick(items);
