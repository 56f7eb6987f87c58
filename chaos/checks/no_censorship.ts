/** Censorship resistance, while the lane has capacity: a transaction that every honest validator except the leader named in all its
 *  inclusion lists for a view must be in the sealed lane of that view's final block, unless an ancestor ordered it or it has expired.
 *  Lists are taken from what validators send, not from the leader's block. */

import type { BlockHeader } from "../../types/blocks/block.ts";
import { ZERO_HASH } from "../../types/ids.ts";
import type { InclusionList } from "../../types/sealing/inclusion_list.ts";
import { RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { CHAIN_EVENTS, type FinalChain } from "./final_chain.ts";
import { EXPIRY_HEIGHTS_MAX, orderedBelow } from "./lane_again.ts";
import type { LargeClasses } from "./large_classes.ts";
import { SEALED_BLOCK_EVENTS, type SealedBlock, type SealedBlocks } from "./sealed_blocks.ts";
import { holderOf, holdersOf } from "./sets.ts";
import { brief, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("noCensorship", "safety");
const UNOPENED_MAX = 16;
const VIEWS_MAX = 4_096;
/** A lane with fewer transactions is below every limit on count and bytes. */
const SMALL_LANE_MAX = 64;
/** GW20: the same, if the lists name a ciphertext of size class 7 or 8. Class 8 fills a lane by bytes, and from revision 6 by entries. */
const LARGE_LANE_MAX = { before: 63, fromRevision6: 30 };

/** The ids that all lists of one validator and view name, with their expiry heights. */
type Named = Map<string, number>;

export function createNoCensorshipChecker(
  cluster: Pick<CheckedCluster, "honest" | "weights" | "membership">,
  { blocks, chain, largeClasses }: { readonly blocks: SealedBlocks; readonly chain: FinalChain; readonly largeClasses: LargeClasses },
): Checker {
  const { honest } = cluster;
  const views = new RecentMap<number, Map<number, Named>>(VIEWS_MAX, blocks.window);
  const seen = new WeakSet<InclusionList>();

  function note(from: number, list: InclusionList): void {
    if (seen.has(list) || holderOf(cluster, list.validator) !== from) return;
    seen.add(list);
    const byValidator = views.get(list.view) ?? new Map<number, Named>();
    views.set(list.view, byValidator);
    const before = byValidator.get(from);
    const named: Named = new Map();
    for (const { id, expiryHeight } of list.entries) if (before === undefined || before.has(id)) named.set(id, expiryHeight);
    byValidator.set(from, named);
  }

  function validate(header: BlockHeader, block: SealedBlock, atUs: number): Violation | undefined {
    if (header.keyId === (ZERO_HASH as string) || header.height - header.executedHeight > UNOPENED_MAX) return undefined;
    const byValidator = views.get(header.view);
    const hasLarge = block.lists.some(({ entries }) => entries.some(({ sizeClass }) => sizeClass >= 7));
    const largeMax = LARGE_LANE_MAX[largeClasses.isInForce(header.executedHeight) === false ? "before" : "fromRevision6"];
    const laneMax = hasLarge ? largeMax : SMALL_LANE_MAX;
    if (byValidator === undefined || block.lane.length >= laneMax) return undefined;
    const others = holdersOf(cluster).filter((validator) => honest.has(validator) && validator !== holderOf(cluster, header.proposer));
    const [first, ...rest] = others.map((validator) => byValidator.get(validator));
    if (first === undefined || rest.some((named) => named === undefined)) return undefined;
    const ordered = orderedBelow(blocks.chainOf(header.parentHash, EXPIRY_HEIGHTS_MAX));
    for (const [id, expiryHeight] of first) {
      if (expiryHeight < header.height || rest.some((named) => named?.has(id) !== true)) continue;
      if (block.lane.includes(id) || ordered.has(id)) continue;
      const detail = `The final block ${brief(block.blockHash)} of view ${header.view}, proposed by validator ${header.proposer}, leaves out sealed transaction ${brief(id)}, which all other honest validators had named for that view.`;
      return reportViolation(atUs, [header.proposer], detail);
    }
    return undefined;
  }

  return {
    invariant: "noCensorship",
    interests: [...new Set([...SEALED_BLOCK_EVENTS, ...CHAIN_EVENTS, "sent list" as const])],
    observe(event) {
      blocks.read(event);
      if (event.type === "sent") {
        if (event.message.type === "list" && honest.has(event.from)) note(event.from, event.message.list);
        return undefined;
      }
      for (const { header, blockHash } of chain.read(event)) {
        const block = blocks.of(blockHash);
        const violation = block === undefined ? undefined : validate(header, block, event.atUs);
        if (violation !== undefined) return violation;
      }
      return undefined;
    },
  };
}
