/** DM10 One chain of the search. It repeats given steps, and then draws further ones. An operation that fails is mostly tried again, with the
 *  change that its comparisons suggest (DM15). */

import type { WorkloadOperation } from "../../../ledger/modules/chaos_definition.ts";
import type { Layout } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";
import { createStream, type Stream } from "../../trace/streams.ts";
import { canSendOnModel } from "../counterexample.ts";
import type { DeclaredModule } from "../declared.ts";
import { type HostReadListener, withHostReads } from "../host_reads.ts";
import { type ProbeChain, searchSendersOf } from "../probe_chain.ts";
import { deadlinesOf, numbersOf } from "./draws.ts";
import type { FollowedBlock } from "./monitor.ts";
import { OperationSource } from "./source.ts";
import type { CopiedState } from "./state.ts";
import { type Steering, steer, type Trial, withLiteral } from "./steering.ts";
import { TRACE } from "./trace.ts";

/** One block, after some empty ones. */
export interface Step {
  readonly emptyBefore: number;
  /** The block is at least 1 ms later than the last one. */
  readonly timeMs: number;
  readonly operations: readonly WorkloadOperation[];
  /** The calls of the workload since the last step. They are repeated, so that it remembers the same secrets. */
  readonly asks: readonly Ask[];
}

interface Ask {
  readonly seed: number;
  readonly timeMs: number;
}

export interface ChainBlock {
  readonly block: FollowedBlock;
  /** With no empty blocks before it. */
  readonly step: Step;
  /** Of its last operation. */
  readonly trial: Trial | undefined;
}

export interface ChainPlan {
  readonly steps: readonly Step[];
  /** How many are drawn after those. */
  readonly further: number;
  readonly stream: Stream;
}

const OPERATIONS_PER_BLOCK = [0, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 1, 2, 3];
/** By chain, the chance that time jumps before a block. With few jumps, many operations fall into one phase of the application. */
const JUMP_CHANCES = [0.03, 0.1, 0.3];
const DEADLINE_CHANCE = 0.75;
const HEIGHT_CHANCE = 0.03;
const HEIGHTS_AHEAD_MAX = 32;
const GAPS_MS = [10, 10, 100, 100, 1_000, 1_000, 60_000, 3_600_000, 86_400_000, 31 * 86_400_000];
const RETRY_CHANCE = 0.7;
const RETRIES_MAX = 3;
const LITERAL_CHANCE = 0.1;

const onRead: HostReadListener = ({ call, site }) => {
  throw new Error(`it calls ${call} ${site}, so a run would not repeat. Use random and timeMs of its context`);
};

export const steeringOf = ({ state: { api }, traced }: DeclaredModule, stream: Stream): Steering => ({
  api,
  stream,
  canSend: (account) => t.account.check(account) === undefined && canSendOnModel(account),
  literals: traced?.literals ?? [],
});

/** Yields each block, until there is a finding. */
export function* runSteps(application: DeclaredModule, chain: ProbeChain, { steps, further, stream }: ChainPlan): Generator<ChainBlock> {
  const { api } = application.state;
  const { kernel } = chain.model;
  const jumpChance = stream.pick(JUMP_CHANCES);
  const source = sourceOf(application, stream);
  const steering = steeringOf(application, stream);
  const stateOf = (): CopiedState | undefined => (kernel.finding === undefined ? kernel.followed?.after : undefined);

  function execute(step: Step): ChainBlock {
    const timeMs = Math.max(step.timeMs, chain.model.timeMs + 1);
    TRACE.beginBlock();
    chain.execute({ timeMs, operations: step.operations });
    const block = kernel.followed as FollowedBlock;
    for (const { operation, input, sender } of step.operations) source?.draws.note(api.operations[operation] as Layout, input, sender);
    for (const { name, fields } of block.events) source?.draws.note(api.events[name] as Layout, fields);
    const operation = step.operations.at(-1);
    const trial = operation && { operation, timeMs, height: chain.model.height, comparisons: TRACE.operations.at(-1)?.comparisons ?? [] };
    return { block, step: { ...step, emptyBefore: 0 }, trial };
  }

  function* run(first: Step): Generator<ChainBlock> {
    for (let step: Step | undefined = first, retries = 0; step !== undefined; retries++) {
      for (let empty = 0; empty < step.emptyBefore && stateOf() !== undefined; empty++) yield execute(EMPTY);
      if (stateOf() === undefined) return;
      const ran = execute(step);
      yield ran;
      const hasFailed = ran.block.operations.at(-1)?.result !== "ok";
      const next = ran.trial && hasFailed && retries < RETRIES_MAX && stream.chance(RETRY_CHANCE) ? steer(ran.trial, steering) : undefined;
      step = next && { ...EMPTY, ...next, emptyBefore: Math.max(0, next.height - chain.model.height - 1), operations: [next.operation] };
    }
  }

  function draw(state: CopiedState): Step {
    const asks: Ask[] = [];
    const workloadStream = (): Stream =>
      createStream((asks[asks.push({ seed: stream.uint32(), timeMs: state.timeMs }) - 1] as Ask).seed, "");
    const operations = Array.from({ length: stream.pick(OPERATIONS_PER_BLOCK) }, () => {
      const next = source?.choose({ stream, state, workloadStream });
      return (next?.isDrawn && stream.chance(LITERAL_CHANCE) ? withLiteral(next, steering) : undefined) ?? next ?? [];
    }).flat();
    const timeMs = stream.chance(operations.length === 0 ? 1 : jumpChance) ? laterTimeOf(state, stream) : 0;
    return { emptyBefore: emptyBlocksOf(state, stream), timeMs, operations, asks };
  }

  for (let at = 0, state = stateOf(); state !== undefined && at < steps.length + further; at++, state = stateOf()) {
    const known = state;
    yield* run(
      withHostReads(onRead, () => {
        for (const { seed, timeMs } of steps[at]?.asks ?? []) source?.ask({ stream: createStream(seed, ""), state: { ...known, timeMs } });
        return steps[at] ?? draw(known);
      }),
    );
  }
}

const EMPTY: Step = { emptyBefore: 0, timeMs: 0, operations: [], asks: [] };

/** Swarm testing (Groce and others, 2012): each chain has few accounts and leaves some operations out, so that the rest go deeper. */
function sourceOf(application: DeclaredModule, stream: Stream): OperationSource | undefined {
  const [{ api }, { chaos }] = [application.state, application];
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
  return Math.min(stream.pick(deadlines), stream.pick(deadlines)) + stream.between(-1, 1);
}

/** Sometimes enough to reach a number of the state that may be a height. */
function emptyBlocksOf(state: CopiedState, stream: Stream): number {
  if (!stream.chance(HEIGHT_CHANCE)) return 0;
  const ahead = numbersOf(state.rows).filter((value) => value > state.height && value <= state.height + HEIGHTS_AHEAD_MAX);
  return ahead.length === 0 ? 0 : Math.max(0, stream.pick(ahead) - state.height - stream.between(0, 2));
}
