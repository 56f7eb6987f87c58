/** Calm runs: without faults, and with message delays far below Δ, no view times out once the first block is final (R5; an earlier view's
 *  timer must not cause a timeout, failure 8). With sealing, this holds once all validators have a key, because a DKG message sent before
 *  its receivers started stays in its sender's mempool until it is resent. */

import { leastDeltaMsOf } from "../../consensus/distance.ts";
import type { Fault, Scenario, WorkloadKind } from "../scenario/manifest.ts";
import { isGivingUp } from "../trace/vote_kinds.ts";
import type { CheckedCluster, Checker } from "./checker.ts";
import { longestDelayMs } from "./stall.ts";
import { reporterOf } from "./violations.ts";

const reportViolation = reporterOf("progress", "liveness");

/** Δ must be this many times the latency of a message plus a write, on top of the grace period for late transactions. */
const MARGIN = 2;
const BODY_GRACE_MS = 10;
/** Faults of a builder or its links must not cost any view. */
function touchesBuildersAlone({ action }: Fault, validators: number): boolean {
  const areBuilders = (nodes: readonly number[]): boolean => nodes.every((node) => node >= validators);
  if ("validator" in action) return action.validator >= validators;
  return "from" in action && (areBuilders(action.from) || areBuilders(action.to));
}

const CONTRARY: readonly WorkloadKind[] = ["invalid", "duplicate", "replay"];

export function createCalmChecker(
  { honest }: Pick<CheckedCluster, "honest">,
  scenario: Partial<Pick<Scenario, "sealing" | "topology">>,
): Checker {
  const { topology } = scenario;
  // SIM11: close validators begin without the distant ones, which get as long to catch up as they took to connect.
  const connectedUs = topology?.type === "regions" ? 2 * (topology.connectRoundTrips ?? 0) * 2_000 * longestDelayMs(topology) : 0;
  let isUnderWay = false;
  const keyless = new Set(scenario.sealing === undefined ? [] : honest);
  return {
    invariant: "progress",
    interests: ["finalized", "keyLive", "signedVote"],
    observe(event) {
      if (event.type === "keyLive") keyless.delete(event.validator);
      if (event.type === "finalized" && keyless.size === 0 && event.atUs >= connectedUs) isUnderWay = true;
      if (event.type !== "signedVote" || !isUnderWay || !isGivingUp(event.vote.ballot.kind) || !honest.has(event.validator))
        return undefined;
      const detail = `Validator ${event.validator} gave view ${event.vote.ballot.view} up, although nothing is wrong and all messages come in time.`;
      return reportViolation(event.atUs, [event.validator], detail);
    },
  };
}

/** A scenario is calm if only builders have faults, no validator is Byzantine, Δ is well above a message plus a write, and clients send
 *  no conflicting transactions. Of two transactions with one nonce, the loser stays in some mempools, whose validators then wait for a
 *  proposal that nobody else has a reason to make. */
export function isCalm({ faults, byzantine, topology, protocol, workload, weights }: Scenario): boolean {
  const { clients, mix } = workload;
  const isOrderly = clients === 0 || CONTRARY.every((kind) => mix[kind] === 0);
  const hopMs = longestDelayMs(topology) + protocol.syncMs[1] + (protocol.ledgerMs?.[1] ?? 0);
  return (
    isOrderly &&
    faults.every((fault) => touchesBuildersAlone(fault, weights.length)) &&
    byzantine.length === 0 &&
    leastDeltaMsOf(protocol) >= MARGIN * hopMs + BODY_GRACE_MS
  );
}
