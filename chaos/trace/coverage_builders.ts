/** Coverage points of builders, derived from trace events. */

import type { Count } from "./coverage_validator.ts";
import type { TraceEvent, TraceEventOf } from "./events.ts";
import { RecentMap } from "./recent_map.ts";

const PARENTS_KEPT = 2_048;

const BOX_FAILURES = 3;
const BOX_WINDOW = 256;

/** Observes every trace event. A final block counts when the first validator reports it. */
export function createBuilderCoverage(count: Count, validators: number): (event: TraceEvent) => void {
  /** Accounts that bid, by parent. */
  const bidders = new RecentMap<string, Set<string>>(PARENTS_KEPT);
  /** Validators that a bid reached, by parent. */
  const reached = new RecentMap<string, Set<number>>(PARENTS_KEPT);
  const failures = new Map<string, number[]>();
  const lives = new Map<number, number>();
  const builtAt = new Map<string, number>();
  let finalHeight = 0;
  let isBuilding = false;

  function onFinal({ header, built, bundle }: TraceEventOf<"finalized">["blocks"][number]): void {
    if (header.height <= finalHeight) return;
    finalHeight = header.height;
    if (built === undefined) {
      if (isBuilding) count("blockSelfBuilt");
      if (reached.get(header.parentHash)?.has(header.proposer) === true) count("bidIgnored");
    } else {
      isBuilding = true;
      count("blockBuilt");
      if (header.transactionCount > header.sealedCount) count("tailFromBuilder");
      if ((builtAt.get(built.builder) ?? 0) > header.executedHeight) count("builtOverUnexecuted");
      builtAt.set(built.builder, header.height);
      if (built.failed) onFailure(built.builder, header.height);
    }
    if (header.bundleCount > 0) count("bundleFinal");
    for (const { result } of bundle ?? []) {
      if (result === "unfit") count("groupUnfit");
      else count(result.isIncluded ? "groupIncluded" : "groupFailed");
    }
  }

  function onFailure(builder: string, height: number): void {
    count("bundleUnreadable");
    const recent = [...(failures.get(builder) ?? []), height].filter((each) => each > height - BOX_WINDOW);
    if (recent.length >= BOX_FAILURES) count("builderBoxed");
    failures.set(builder, recent.length >= BOX_FAILURES ? [] : recent);
  }

  return (event) => {
    switch (event.type) {
      case "bidMade": {
        const { parentHash, builder } = event.offered.bid;
        const all = bidders.get(parentHash) ?? new Set<string>();
        bidders.set(parentHash, all.add(builder));
        if (all.size === 2) count("severalBids");
        if ((lives.get(event.validator) ?? 1) > 1) {
          lives.set(event.validator, 1);
          count("builderRestarted");
        }
        return;
      }
      case "delivered":
        if (event.message.type !== "bid") return;
        reached.set(event.message.bid.parentHash, (reached.get(event.message.bid.parentHash) ?? new Set()).add(event.to));
        return;
      case "started":
        if (event.validator >= validators) lives.set(event.validator, event.life);
        return;
      case "finalized":
        for (const block of event.blocks) onFinal(block);
        return;
      case "penalized":
        if (event.reason === "invalidBid") count("badBidRefused");
        return;
      default:
        return;
    }
  };
}
