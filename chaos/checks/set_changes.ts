/** Validator set changes: a validator becomes active only on request, and an honest validator leaves the set only where the scenario says
 *  so. So no crash gets an honest validator slashed. E13 to E15, E22, E24. */

import type { MemberChange, Scenario } from "../scenario/manifest.ts";
import type { CheckedCluster, Checker } from "./checker.ts";
import { createSets, holdersOf } from "./sets.ts";
import { reporterOf } from "./violations.ts";

const reportViolation = reporterOf("validity", "safety");

export function createSetChangesChecker(cluster: CheckedCluster, scenario: Pick<Scenario, "members">): Checker {
  const sets = createSets(cluster, scenario);
  const changes = scenario.members?.changes ?? [];
  let checkedEpochs = 1;

  function findError(before: readonly number[], after: readonly number[], asked: readonly MemberChange[]): string | undefined {
    const mayCome = asked.flatMap((change) => (change.type === "rotate" ? [change.to] : change.type === "join" ? [change.validator] : []));
    const stranger = after.find((validator) => !before.includes(validator) && !mayCome.includes(validator));
    if (stranger !== undefined) return `includes validator ${stranger}, which nobody has requested`;
    // A validator that rotated its keys is still liable for its former ones.
    const mayGo = asked.flatMap((change) => {
      if (change.type !== "rotate") return change.type === "join" ? [] : [change.validator];
      return [...(after.includes(change.to) ? [change.validator] : []), ...(cluster.honest.has(change.validator) ? [] : [change.to])];
    });
    const lost = before.find((validator) => !after.includes(validator) && cluster.honest.has(validator) && !mayGo.includes(validator));
    return lost === undefined ? undefined : `removes validator ${lost}, which is honest and was not meant to leave`;
  }

  return {
    invariant: "validity",
    interests: ["saved"],
    observe(event) {
      sets.read(event);
      for (; checkedEpochs < sets.epochs.length; checkedEpochs++) {
        const [before = [], after = []] = sets.epochs.slice(checkedEpochs - 1).map(holdersOf);
        const asked = changes.filter(({ atMs }) => atMs * 1_000 <= event.atUs);
        const error = findError(before, after, asked);
        if (error !== undefined) return reportViolation(event.atUs, [], `The set of epoch ${checkedEpochs} ${error}.`);
      }
      return undefined;
    },
  };
}
