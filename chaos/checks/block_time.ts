/** Block time against the true time, as docs/concepts/time.md promises it (R14, FF6). `validity.ts` checks that it never goes back.
 *
 *  All bounds follow from the order of events and assume no speed, so a slow machine cannot break them. Every clock reading that dates
 *  or admits a block comes after an ancestor of that block was signed, and before the block is final. A vote comes after its
 *  block was signed. */

import { hasFastFinality } from "../scenario/finality.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { hasSigner } from "../scenario/signer_plan.ts";
import type { TraceEvent, TraceEventOf } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { type ClockOffsets, createClockOffsets, type Span } from "./clock_offsets.ts";
import { CHAIN_EVENTS, type FinalBlockSeen, type FinalChain } from "./final_chain.ts";
import { createQuorum } from "./quorum.ts";
import { holderOf, holdersOf } from "./sets.ts";
import { reporterOf } from "./violations.ts";

/** R14, FF1: copied from the specification, not imported from the product. */
const DRIFT_MS_MAX = 2_000;
const AGE_MS_MAX = 10_000;
const FAST_STEP_MS_MAX = 2_000;
/** The fastest that `clockDrift` lets a clock run. */
const CLOCK_RATE_MAX = 1.5;
/** A real process dates its trace by one reading of the wall clock at its start, and may be descheduled during that reading. */
const TRACE_ERROR_MS_MAX = 1_000;
const PROPOSALS_MAX = 16_384;

const reportViolation = reporterOf("blockTime", "safety");

export function createBlockTimeChecker(
  cluster: CheckedCluster,
  options: { readonly chain: FinalChain; readonly scenario: Scenario; readonly genesisTimeMs: number; readonly isSimulated: boolean },
): Checker {
  const { chain, scenario, genesisTimeMs, isSimulated } = options;
  const clocks = createClockOffsets(scenario, { areEndsExact: isSimulated });
  const quorum = createQuorum(cluster.weights);
  const isFast = hasFastFinality(scenario);
  const signedAtUs = new RecentMap<string, number>(PROPOSALS_MAX, cluster.window);
  const oldVotes = createOldVoteCheck(cluster, { ...options, clocks });
  /** When the newest final block with a known signing time was signed. */
  let ancestorUs = 0;

  /** The most that the clocks of a whole quorum can have been ahead. A Byzantine validator votes for any time. */
  function quorumAheadMs(span: Span): number {
    const aheadMsOf = (validator: number): number =>
      cluster.honest.has(validator) ? clocks.rangeOf(validator, span).aheadMs : Number.MAX_SAFE_INTEGER;
    let weight = 0;
    for (const validator of holdersOf(cluster).toSorted((left, right) => aheadMsOf(right) - aheadMsOf(left))) {
      weight += quorum.weightOf([validator]);
      if (quorum.isQuorum(weight)) return aheadMsOf(validator);
    }
    return 0;
  }

  function findTooLate({ header, parent }: FinalBlockSeen, span: Span): string | undefined {
    const aheadMs = header.timeMs - genesisTimeMs - span.toUs / 1_000;
    const toleratedMs = DRIFT_MS_MAX + (isSimulated ? 0 : TRACE_ERROR_MS_MAX);
    if (aheadMs <= toleratedMs) return undefined;
    const stepMs = parent === undefined ? Number.POSITIVE_INFINITY : header.timeMs - parent.timeMs;
    const keptStepMsMax = isFast ? Math.min(FAST_STEP_MS_MAX, (CLOCK_RATE_MAX * (span.toUs - span.fromUs)) / 1_000 + 1) : 0;
    const clocksMs = quorumAheadMs(span);
    if (stepMs <= Math.max(1, keptStepMsMax) || aheadMs <= toleratedMs + clocksMs) return undefined;
    return `is dated ${Math.ceil(aheadMs)} ms ahead of the true time, while no quorum's clocks were over ${Math.ceil(clocksMs)} ms ahead`;
  }

  /** After failed views, any leader may propose the least time. It succeeds only if some clock is wrong, or a validator Byzantine. */
  function mayStandIn({ header, parent }: FinalBlockSeen, toUs: number): boolean {
    if (header.view === header.parentView + 1 || (parent !== undefined && header.timeMs !== parent.timeMs + 1)) return false;
    return holdersOf(cluster).some((validator) => {
      const { aheadMs, behindMs } = clocks.rangeOf(validator, { fromUs: 0, toUs });
      return aheadMs + behindMs > 0 || !cluster.honest.has(validator);
    });
  }

  function findTooEarly(seen: FinalBlockSeen, span: Span): string | undefined {
    const { header } = seen;
    const proposer = holderOf(cluster, header.proposer);
    const earlyMs = genesisTimeMs + span.fromUs / 1_000 - header.timeMs;
    if (earlyMs <= TRACE_ERROR_MS_MAX || !cluster.honest.has(proposer)) return undefined;
    const { behindMs } = clocks.rangeOf(proposer, span);
    if (earlyMs <= TRACE_ERROR_MS_MAX + behindMs || mayStandIn(seen, span.toUs)) return undefined;
    const clock = `the clock of its proposer, validator ${proposer}, was at most ${Math.ceil(behindMs)} ms behind`;
    return `is dated ${Math.floor(earlyMs)} ms before an ancestor was signed, while ${clock}`;
  }

  function validate(seen: FinalBlockSeen, atUs: number): Violation | undefined {
    const span = { fromUs: ancestorUs, toUs: atUs };
    const error = findTooLate(seen, span) ?? findTooEarly(seen, span);
    ancestorUs = signedAtUs.get(seen.blockHash) ?? ancestorUs;
    if (error === undefined) return undefined;
    return reportViolation(atUs, [holderOf(cluster, seen.header.proposer)], `The final block of height ${seen.height} ${error}.`);
  }

  return {
    invariant: "blockTime",
    interests: [...CHAIN_EVENTS, "fault", "signedVote"],
    observe(event) {
      if (event.type === "fault") clocks.observe(event);
      // The other node of a validator with a remote signer may have signed the same block earlier.
      if (event.type === "signedProposal" && cluster.honest.has(event.validator) && !hasSigner(scenario, event.validator)) {
        const blockHash = chain.hashOf(event.proposal.header);
        if (!signedAtUs.has(blockHash)) signedAtUs.set(blockHash, event.atUs);
      }
      const violations = chain.read(event).map((seen) => validate(seen, event.atUs));
      return violations.find((violation) => violation !== undefined) ?? oldVotes(event);
    },
  };
}

/** The lower bound: an honest validator gives no prepare or fast vote to a block that was too old already when it was signed. Only votes
 *  within one rotation after a timely final block are checked, since the validator may have suspended the bound later. It may also join
 *  the votes of over a third of the weight, among which any Byzantine validator may be. */
function createOldVoteCheck(
  cluster: CheckedCluster,
  options: { readonly chain: FinalChain; readonly genesisTimeMs: number; readonly isSimulated: boolean; readonly clocks: ClockOffsets },
): (event: TraceEvent) => Violation | undefined {
  const { chain, genesisTimeMs, clocks } = options;
  const errorMs = options.isSimulated ? 0 : TRACE_ERROR_MS_MAX;
  const ageWhenSignedMs = new RecentMap<string, number>(PROPOSALS_MAX, cluster.window);
  const voters = new RecentMap<string, readonly number[]>(PROPOSALS_MAX, cluster.window);
  const quorum = createQuorum(cluster.weights);
  const byzantine = holdersOf(cluster).filter((validator) => !cluster.honest.has(validator));
  const timelyViews = new Map<number, number>();
  const ageMsAt = (atUs: number, timeMs: number): number => genesisTimeMs + atUs / 1_000 - timeMs;

  function noteFinalized({ validator, atUs, blocks }: TraceEventOf<"finalized">): void {
    const { aheadMs } = clocks.rangeOf(validator, { fromUs: 0, toUs: atUs });
    const timely = blocks.findLast(({ header }) => ageMsAt(atUs, header.timeMs) + aheadMs + errorMs < DRIFT_MS_MAX);
    if (timely !== undefined) timelyViews.set(validator, timely.header.view);
  }

  function validateVote({ validator, atUs, vote }: TraceEventOf<"signedVote">): Violation | undefined {
    const { kind, view, blockHash } = vote.ballot;
    const ageMs = kind === "vote" || kind === "fastVote" ? ageWhenSignedMs.get(blockHash) : undefined;
    const timelyView = timelyViews.get(validator);
    if (ageMs === undefined || ageMs <= AGE_MS_MAX) return undefined;
    const earlier = voters.get(blockHash) ?? byzantine;
    voters.set(blockHash, [...new Set([...earlier, validator])]);
    if (3 * quorum.weightOf(earlier) > quorum.weightOf(holdersOf(cluster))) return undefined;
    if (timelyView === undefined || view > timelyView + holdersOf(cluster).length) return undefined;
    // The time that a validator has observed may trail its clock by the allowed drift, and by what that clock was behind earlier.
    const { behindMs } = clocks.rangeOf(validator, { fromUs: 0, toUs: atUs });
    if (ageMs <= AGE_MS_MAX + DRIFT_MS_MAX + behindMs + errorMs) return undefined;
    const block = `the block of view ${view}, which was ${Math.floor(ageMs)} ms old when it was signed`;
    const clock = `its clock was at most ${Math.ceil(behindMs)} ms behind`;
    return reportViolation(atUs, [validator], `Validator ${validator} voted for ${block}, while ${clock}.`);
  }

  return (event) => {
    if (event.type === "finalized") noteFinalized(event);
    if (event.type === "signedProposal") {
      const { header } = event.proposal;
      const blockHash = chain.hashOf(header);
      if (!ageWhenSignedMs.has(blockHash)) ageWhenSignedMs.set(blockHash, ageMsAt(event.atUs, header.timeMs));
    }
    return event.type === "signedVote" && !event.isResend && cluster.honest.has(event.validator) ? validateVote(event) : undefined;
  };
}
