/** Vote targets: an honest validator votes and commit-votes only for blocks that it has stored. It does not vote for a block more than 2
 *  s ahead of its clock, unless the parent allows no earlier timestamp. Its own blocks take their timestamp from its clock. R2, R4, R14.
 *  For a faulty clock an upper bound is used (clock_bounds.ts). */

import type { BlockHeader } from "../../types/blocks/block.ts";
import { namesBlock } from "../../types/votes/skip.ts";
import type { TraceEvent, TraceEventOf, TraceEventType } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { VOTE_NAMES } from "../trace/vote_kinds.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { createClockBounds } from "./clock_bounds.ts";
import { CHAIN_EVENTS, type FinalChain } from "./final_chain.ts";
import { brief, reporterOf } from "./violations.ts";
import { wipedBy } from "./wiped.ts";

/** R14: copied from the specification, not imported from the product. */
const DRIFT_MS_MAX = 2_000;
/** How much faster than the true time a validator's clock may run. */
const CLOCK_SLACK = 0.99;
const BLOCKS_MAX = 16_384;
const EVENTS: readonly TraceEventType[] = [...CHAIN_EVENTS, "signedVote", "stopped", "fault"];

const reportViolation = reporterOf("validity", "safety");

export function createVoteSubjectsChecker(
  { honest, weights, window }: Pick<CheckedCluster, "honest" | "weights" | "window">,
  options: { readonly chain: FinalChain; readonly genesisTimeMs: number },
): Checker {
  const { chain, genesisTimeMs } = options;
  const clocks = createClockBounds(weights.length);
  const stored = weights.map((): RecentMap<string, true> => new RecentMap(BLOCKS_MAX, window));
  const proposedAtUs = new RecentMap<string, number>(BLOCKS_MAX, window);

  function onVote({ atUs, validator, vote }: TraceEventOf<"signedVote">): Violation | undefined {
    const { kind, view, blockHash } = vote.ballot;
    const what = `Validator ${validator} signed a ${VOTE_NAMES[kind]} for block ${brief(blockHash)} of view ${view}`;
    if (stored[validator]?.get(blockHash) === undefined) return reportViolation(atUs, [validator], `${what} that it has not stored.`);
    const header = kind === "commit" ? undefined : chain.header(blockHash);
    if (header === undefined) return undefined;
    const aheadMs = aheadOfClock(header, validator, atUs);
    if (aheadMs <= DRIFT_MS_MAX || isLeastTime(header) || (kind === "keep" && mayHaveWaited(header, atUs))) return undefined;
    return reportViolation(atUs, [validator], `${what}, whose time is ${Math.ceil(aheadMs)} ms ahead of its clock.`);
  }

  /** FF6: a keep ignores the clock once the block was held for as long as its time is after its parent's. */
  function mayHaveWaited(header: BlockHeader, atUs: number): boolean {
    const stepMs = header.timeMs - (chain.header(header.parentHash)?.timeMs ?? header.timeMs);
    return (atUs - (proposedAtUs.get(chain.hashOf(header)) ?? 0)) / 1_000 >= stepMs * CLOCK_SLACK - 1;
  }

  const aheadOfClock = ({ timeMs }: BlockHeader, validator: number, atUs: number): number =>
    timeMs - genesisTimeMs - clocks.latestMs(validator, atUs);

  /** Is the block's timestamp 1 ms after its parent's? A child of genesis is not exempt, because the chain has not begun before genesis
   *  time. */
  function isLeastTime({ timeMs, parentHash }: BlockHeader): boolean {
    const parent = chain.header(parentHash);
    return parent !== undefined && timeMs === parent.timeMs + 1;
  }

  function onProposal({ atUs, validator, proposal: { header } }: TraceEventOf<"signedProposal">): Violation | undefined {
    // A leader repeats its proposal until the view ends, and its clock may have been corrected since it dated the block.
    if (proposedAtUs.has(chain.hashOf(header))) return undefined;
    proposedAtUs.set(chain.hashOf(header), atUs);
    const aheadMs = aheadOfClock(header, validator, atUs);
    if (aheadMs <= 0 || header.height === 1 || chain.header(header.parentHash) === undefined || isLeastTime(header)) return undefined;
    const what = `Validator ${validator} proposed a block for view ${header.view}`;
    return reportViolation(atUs, [validator], `${what} that is dated ${Math.ceil(aheadMs)} ms ahead of its own clock.`);
  }

  function onSaved({ validator, durable }: TraceEventOf<"saved">): void {
    for (const { blockHash } of durable.blocks) stored[validator]?.set(blockHash, true);
  }

  return {
    invariant: "validity",
    interests: EVENTS,
    observe(event: TraceEvent) {
      chain.read(event);
      clocks.observe(event);
      const wiped = wipedBy(event);
      if (wiped !== undefined) stored[wiped]?.clear();
      if (event.type === "saved") onSaved(event);
      if (event.type === "signedProposal") return honest.has(event.validator) ? onProposal(event) : undefined;
      if (event.type !== "signedVote" || event.isResend || !namesBlock(event.vote.ballot)) return undefined;
      return honest.has(event.validator) ? onVote(event) : undefined;
    },
  };
}
