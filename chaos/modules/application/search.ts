/** DM10 Searches for deep states of an application on the ledger model, as a coverage-guided fuzzer does: it keeps the shortest sequence
 *  to each point that was reached, and varies and extends those to the rarest points. A sequence is a list of seeds, one for each step,
 *  and not of operations. So a varied sequence still names the rows that exist in it, and a workload remembers the same secrets when
 *  its beginning runs again. */

import type { Layout } from "../../../types/modules/declaration.ts";
import { createStream, type Stream } from "../../trace/streams.ts";
import type { Counterexample } from "../counterexample.ts";
import type { DeclaredModule } from "../declared.ts";
import { withHostReads } from "../host_reads.ts";
import type { ModuleFinding } from "../model_kernel.ts";
import { ProbeChain, type ProbeTerms, SENDERS, searchSendersOf, unwatched } from "../probe_chain.ts";
import { addSearched, createTally, type TallySummary } from "../tally.ts";
import { WATCHDOG } from "../watchdog.ts";
import { followPoints } from "./coverage.ts";
import { deadlinesOf, numbersOf } from "./draws.ts";
import type { FollowedBlock } from "./monitor.ts";
import { OperationSource } from "./source.ts";
import type { CopiedState } from "./state.ts";

export interface SearchResult {
  readonly finding: ModuleFinding | undefined;
  /** The chains that reached something new, in the order in which they ran. */
  readonly kept: readonly Counterexample[];
  readonly blocks: number;
  readonly tally: TallySummary;
}

/** The first seed chooses the accounts, the mix of operations and the pace of time. */
type Sequence = readonly number[];

interface Point {
  readonly sequence: Sequence;
  /** How many chains have reached it. */
  readonly chains: number;
}

/** Counted in blocks and not in time, so that a seed repeats. */
const BLOCKS_MAX = 6_000;
/** The search ends earlier after so many blocks without anything new. */
const QUIET_BLOCKS_MAX = 2_000;
const COMPARED_POINTS = 6;
const FRESH_CHANCE = 0.25;
const FRESH_STEPS = 24;
const FURTHER_STEPS = 12;
const STEPS_MAX = 96;
const OPERATIONS_PER_BLOCK = [0, 1, 1, 1, 1, 1, 1, 1, 2, 3];
/** By chain, the chance that time jumps before a block. With few jumps, many operations fall into one phase of the application. */
const JUMP_CHANCES = [0.06, 0.15, 0.35];
const DEADLINE_CHANCE = 0.75;
const HEIGHT_CHANCE = 0.03;
const HEIGHTS_AHEAD_MAX = 32;
const GAPS_MS = [10, 10, 100, 100, 1_000, 1_000, 60_000, 3_600_000, 86_400_000, 31 * 86_400_000];

/** The application must have started on the model without a finding. Throws WorkloadError, Hang or Stall. */
export const searchApplication = (application: DeclaredModule, terms: ProbeTerms): SearchResult =>
  WATCHDOG.watchSteps(searchBlocks(application, terms));

/** Yields after each block. */
function* searchBlocks(application: DeclaredModule, { seed, revision }: ProbeTerms): Generator<void, SearchResult> {
  const stream = createStream(seed, "search");
  const tally = createTally();
  const corpus = new Map<string, Point>();
  const kept: Counterexample[] = [];
  let [blocks, newAt] = [0, 0];
  let finding: ModuleFinding | undefined;
  while (finding === undefined && blocks < BLOCKS_MAX && blocks - newAt < QUIET_BLOCKS_MAX) {
    const sequence =
      corpus.size === 0 || stream.chance(FRESH_CHANCE) ? seedsOf(stream, 1 + FRESH_STEPS) : vary([...corpus.values()], stream);
    const chain = new ProbeChain(unwatched(application), { accounts: SENDERS, revision });
    const pointsOf = followPoints();
    const reached = new Map<string, number>();
    for (const [step, block] of runSteps(application, chain, sequence)) {
      blocks++;
      addSearched(tally, { api: application.state.api, chaos: application.chaos }, block);
      for (const point of pointsOf(block)) if (!reached.has(point)) reached.set(point, step);
      yield;
    }
    finding = chain.model.kernel.finding;
    if (chain.model.height === 0) break;
    const { size } = corpus;
    for (const [point, step] of reached) corpus.set(point, merged(corpus.get(point), sequence.slice(0, step + 2)));
    const counterexample = corpus.size > size ? chain.model.kernel.log.counterexample() : undefined;
    if (counterexample !== undefined) kept.push(counterexample);
    if (corpus.size > size) newAt = blocks;
  }
  return { finding, kept, blocks, tally: tally.summary() };
}

export const seedsOf = (stream: Stream, length: number): Sequence => Array.from({ length }, () => stream.uint32());

const merged = (known: Point | undefined, sequence: Sequence): Point => ({
  sequence: known === undefined || sequence.length < known.sequence.length ? sequence : known.sequence,
  chains: (known?.chains ?? 0) + 1,
});

/** Takes the rarest of some points. */
function vary(corpus: readonly Point[], stream: Stream): Sequence {
  const some = Array.from({ length: COMPARED_POINTS }, () => stream.pick(corpus));
  const chosen = some.reduce((rarest, point) => (point.chains < rarest.chains ? point : rarest)).sequence;
  const at = stream.between(1, chosen.length - 1);
  const variants = [
    () => chosen,
    () => chosen,
    () => chosen,
    () => [...chosen, ...chosen.slice(at)],
    () => chosen.toSpliced(at, 1),
    () => chosen.with(at, stream.uint32()),
    () => chosen.toSpliced(at, 0, stream.uint32()),
    () => [...chosen.slice(0, at), ...stream.pick(corpus).sequence.slice(1)],
  ];
  return [
    ...stream
      .pick(variants)()
      .slice(0, STEPS_MAX - FURTHER_STEPS),
    ...seedsOf(stream, FURTHER_STEPS),
  ];
}

/** Yields each block with the number of its step, until there is a finding. */
export function* runSteps(
  application: DeclaredModule,
  chain: ProbeChain,
  [first = 0, ...steps]: Sequence,
): Generator<[number, FollowedBlock]> {
  const { api } = application.state;
  const { kernel } = chain.model;
  const ofChain = createStream(first, "");
  const jumpChance = ofChain.pick(JUMP_CHANCES);
  const source = sourceOf(application, ofChain);
  const onRead: Parameters<typeof withHostReads>[0] = ({ call, site }) => {
    throw new Error(`it calls ${call} ${site}, so a run would not repeat. Use random and timeMs of its context`);
  };
  for (const [step, seed] of steps.entries()) {
    const stream = createStream(seed, "");
    for (let empty = emptyBlocksOf(kernel.followed?.after, stream); empty >= 0; empty--) {
      const state = kernel.followed?.after;
      if (state === undefined || kernel.finding !== undefined) return;
      const length = empty > 0 ? 0 : stream.pick(OPERATIONS_PER_BLOCK);
      const timeMs = empty === 0 && stream.chance(jumpChance) ? laterTimeOf(state, stream) : state.timeMs + 1;
      const operations = withHostReads(onRead, () => Array.from({ length }, () => source?.next({ stream, state }) ?? []).flat());
      chain.execute({ timeMs, operations });
      const block = kernel.followed as FollowedBlock;
      for (const { name, fields } of block.events) source?.draws.note(api.events[name] as Layout, fields);
      yield [step, block];
    }
  }
}

/** Swarm testing (Groce and others, 2012): each chain has few accounts and leaves some operations out, so that the rest go deeper. */
function sourceOf(application: DeclaredModule, stream: Stream): OperationSource | undefined {
  const {
    state: { api },
    chaos,
  } = application;
  const all = Object.values(api.operations);
  if (all.length === 0) return undefined;
  const layouts = all.flatMap((layout) => Array.from({ length: stream.pick([0, 1, 1, 1, 3]) }, () => layout));
  const options = { ...searchSendersOf(application, stream), workloadChance: stream.pick([0.3, 0.6, 0.9]) };
  return new OperationSource({ api, chaos }, { ...options, layouts: layouts.length > 0 ? layouts : all });
}

/** Just before, at or just after a deadline in the state, or else some time later. */
function laterTimeOf(state: CopiedState, stream: Stream): number {
  const deadlines = stream.chance(DEADLINE_CHANCE) ? deadlinesOf(state) : [];
  if (deadlines.length === 0) return state.timeMs + stream.pick(GAPS_MS);
  return Math.max(state.timeMs + 1, Math.min(stream.pick(deadlines), stream.pick(deadlines)) + stream.between(-1, 1));
}

/** Sometimes enough to reach a number of the state that may be a height. */
function emptyBlocksOf(state: CopiedState | undefined, stream: Stream): number {
  if (state === undefined || !stream.chance(HEIGHT_CHANCE)) return 0;
  const ahead = numbersOf(state.rows).filter((value) => value > state.height && value <= state.height + HEIGHTS_AHEAD_MAX);
  return ahead.length === 0 ? 0 : Math.max(0, stream.pick(ahead) - state.height - stream.between(0, 2));
}
