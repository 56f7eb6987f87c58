/** GW20: whether size classes 7 and 8 take 9 and 17 entries of a block's sealed lane, as they do from revision 6. Checks nothing. */

import { revisionOfEntry } from "../../crypto/planned_revision.ts";
import { CHANGES } from "../../types/revisions.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { CheckedCluster, Checker } from "./checker.ts";
import { createPlannedHeight } from "./planned_height.ts";

const FROM_REVISION = CHANGES.largeClasses.revision;

export interface LargeClasses extends Checker {
  /** For a header with this executed height (RV3). Undefined if the revision at genesis is unknown, or the raise may have been dropped. */
  readonly isInForce: (executedHeight: number) => boolean | undefined;
}

export function createLargeClasses(
  cluster: Pick<CheckedCluster, "honest" | "revision">,
  scenario: Pick<Scenario, "modules"> | undefined,
): LargeClasses {
  const { revision } = cluster;
  if (revision === undefined || revision >= FROM_REVISION) {
    const isInForce = revision === undefined ? undefined : true;
    return { invariant: "sealedLane", interests: [], observe: () => undefined, isInForce: () => isInForce };
  }
  const { fromHeight, observe } = createPlannedHeight(cluster, (entry) => revisionOfEntry(entry) === FROM_REVISION);
  // An accepted plan is dropped at its height if it skips a revision, follows another raise too soon, or has an invalid entry (RV4, UP6).
  const isSound = scenario?.modules?.upgrades.every(({ defect, modules }) => defect === undefined && modules.length === 1) === true;
  const isRaiseCertain = isSound && revision + 1 === FROM_REVISION;
  return {
    invariant: "sealedLane",
    interests: ["saved"],
    observe,
    isInForce(executedHeight) {
      if (executedHeight < (fromHeight() ?? Number.POSITIVE_INFINITY)) return false;
      return isRaiseCertain ? true : undefined;
    },
  };
}
