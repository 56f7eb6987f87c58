/** Builders' share: under steady load, an honest builder that has time to bid builds nearly every block. A slow disk of its own does not
 *  make its bids late (T6), and a leader that gets transactions later than the builder still finds a bid to use (B11). */

import { DEFAULT_BUILDER } from "../scenario/defaults.ts";
import type { Fault, Scenario } from "../scenario/manifest.ts";
import { isCalm } from "./calm.ts";
import type { Checker } from "./checker.ts";
import { reporterOf } from "./violations.ts";

const reportViolation = reporterOf("bids", "liveness");

const BUILT_PERCENT_MIN = 90;
/** Fewer proposals say nothing about a share. */
const PROPOSALS_MIN = 20;
/** With this load and views this long, every view brings transactions that are worth a bid. */
const PER_SECOND_MIN = 150;
const VIEW_MS_MIN = 35;

/** Counts the proposals from the first bid to the end of the phase of faults. */
export function createBuiltShareChecker(): Checker {
  let state: "before" | "counting" | "over" = "before";
  let [proposals, built] = [0, 0];
  return {
    invariant: "bids",
    interests: ["bidMade", "signedProposal", "phase"],
    observesBuilders: true,
    observe(event) {
      if (event.type === "bidMade" && state === "before") state = "counting";
      if (event.type === "signedProposal" && state === "counting") {
        proposals++;
        if (event.proposal.bid !== undefined) built++;
      }
      if (event.type !== "phase" || event.phase === "faults" || state === "over") return undefined;
      state = "over";
      if (proposals < PROPOSALS_MIN || 100 * built >= BUILT_PERCENT_MIN * proposals) return undefined;
      return reportViolation(
        event.atUs,
        [],
        `Builders built ${built} of ${proposals} proposals, although they had time and transactions for all.`,
      );
    },
  };
}

/** True if builders can be expected to build every block: all is honest and calm, the load is steady, and a bid and its transactions
 *  reach the leader before the proposal is due. */
export function hasTimeForBids(scenario: Scenario): boolean {
  const { builders = [], topology, protocol, workload, weights, faults } = scenario;
  if (builders.length === 0 || topology.type !== "uniform" || scenario.members !== undefined) return false;
  const [hopMsMin, hopMsMax] = topology.delayMs;
  const viewMs = 2 * hopMsMin + protocol.proposeDelayMs;
  const lateMs = faults.reduce((sum, fault) => sum + lateMsOf(fault, weights.length), 0);
  const isLoaded = workload.clients > 0 && workload.perSecond >= PER_SECOND_MIN && viewMs >= VIEW_MS_MIN;
  const isReady = ({ strategy, bond, buildMs, bundlesPerSecond, file, fails }: (typeof builders)[number]): boolean =>
    (file ?? fails) === undefined &&
    (strategy === "plain" || strategy === "aggressive") &&
    bond >= DEFAULT_BUILDER.bond &&
    // After a block of the proposer's own no open transaction is left, so only a bundle makes the first bid worthwhile.
    bundlesPerSecond * viewMs >= 1_000 &&
    2 * hopMsMax + buildMs[1] + lateMs <= viewMs;
  return isLoaded && weights.length >= 4 && builders.every(isReady) && isCalm({ ...scenario, faults: [] });
}

/** How much later the fault lets a leader hold a bid's transactions. Infinite for a fault that may cost builders their blocks. */
function lateMsOf({ action }: Fault, validators: number): number {
  if (action.type === "slowDisk" && action.validator >= validators && action.syncMs[1] <= VIEW_MS_MIN) return 0;
  if (action.type !== "link" || action.loss > 0 || action.reorder > 0) return Number.POSITIVE_INFINITY;
  const isToLeaders = action.to.every((node) => node < validators) && action.kinds.join() === "transactions";
  return isToLeaders ? action.extraDelayMs[1] : Number.POSITIVE_INFINITY;
}
