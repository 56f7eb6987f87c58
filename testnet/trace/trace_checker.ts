/** Runs the simulator's checkers on a real cluster, over the validators' trace events and the testnet's faults. A Byzantine validator's own
 *  trace events prove nothing, so its signatures count as honest validators received them. */

import { createChangingSetCheckers, createConsensusCheckers, createSealingCheckers } from "../../chaos/checks/all.ts";
import type { Offence } from "../../chaos/checks/attribution.ts";
import type { CheckedCluster, Checker, Invariant, Violation } from "../../chaos/checks/checker.ts";
import { createDispatcher } from "../../chaos/checks/dispatcher.ts";
import { createParticipationChecker, type ParticipationChecker } from "../../chaos/checks/participation.ts";
import { checksOf } from "../../chaos/checks/results.ts";
import { createSets, holderOf } from "../../chaos/checks/sets.ts";
import { createStallChecker } from "../../chaos/checks/stall.ts";
import { createStateSyncChecker } from "../../chaos/checks/state_synced.ts";
import { createSubjectCounter } from "../../chaos/checks/subjects.ts";
import { createCheckWindow, WINDOW_HEIGHTS } from "../../chaos/checks/window.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import type { TraceEvent, TraceEventType } from "../../chaos/trace/events.ts";
import type { Check } from "../../chaos/verdict/verdict.ts";
import { blockLimitsOf } from "../../node/limits.ts";
import { createRecentSet } from "../../types/collections/recent_set.ts";
import { voteSigningBytes } from "../../types/votes/signing.ts";
import type { SignedVote } from "../../types/votes/vote.ts";

export interface TraceChecker {
  /** Trace events must arrive in order of their time, which counts from 1970. */
  observe(event: TraceEvent): void;
  /** The run is over. The final checks of the `unjudged` invariants report nothing. */
  finish(atUs: number, unjudged?: readonly Invariant[]): void;
  /** CF5: this validator's outage was too short for the state sync that the scenario expects. */
  excuseStateSync(validator: number): void;
  /** `cutShort` says why `finish` was not called. */
  checks(cutShort: string | undefined): readonly Check[];
  readonly participation: Pick<ParticipationChecker, "isAwaiting" | "exempt" | "noteDown">;
  /** The first violation of each checker. */
  readonly violations: readonly Violation[];
  /** The trace event that revealed a violation. */
  eventOf(violation: Violation): TraceEvent | undefined;
  /** Equivocations that signatures prove. */
  readonly offences: readonly Offence[];
}

/** A validator's clock may be this far ahead of ours. */
const CLOCK_MS = 50;
/** The testnet checks these by asking the validators and watching their processes. */
const POLLED: readonly Invariant[] = ["progress", "noCrash"];
const VOTES_REMEMBERED = 65_536;

export function createTraceChecker(options: {
  readonly cluster: CheckedCluster;
  readonly scenario: Scenario;
  readonly genesisTimeMs: number;
  /** Creates the checkers for the scenario's clients. */
  readonly auditor: (cluster: CheckedCluster) => readonly Checker[];
  /** CF17: defaults to WINDOW_HEIGHTS. */
  readonly windowHeights?: number;
  /** Called for the first violation of each checker. */
  readonly onViolation?: (violation: Violation) => void;
}): TraceChecker {
  const { genesisTimeMs } = options;
  const window = createCheckWindow(options.windowHeights ?? WINDOW_HEIGHTS);
  const cluster = { ...options.cluster, window };
  const { blockTransactionsMax } = blockLimitsOf(options.scenario.application);
  const protocol = { ...options.scenario.protocol, blockTransactionsMax };
  const scenario = { ...options.scenario, protocol };
  const checked = { cluster, scenario, genesisTimeMs: genesisTimeMs + CLOCK_MS, hasRealProcesses: true };
  const hasOneSet = scenario.members === undefined;
  const consensus = hasOneSet ? createConsensusCheckers(checked) : createChangingSetCheckers({ ...checked, more: () => [] });
  const violations: Violation[] = [];
  const events = new Map<Violation, TraceEvent>();
  let current: TraceEvent | undefined;
  const fired = new Set<Checker>();
  const sealed = { chain: consensus.chain, isUndisturbed: scenario.faults.length === 0 };
  const participation = createParticipationChecker(cluster, scenario, { awaitsSuspended: true });
  const excused = new Set<number>();
  const counter = createSubjectCounter((node) => cluster.honest.has(node));
  const checkers = [
    ...consensus.checkers,
    ...(scenario.expect === "stall" ? [createStallChecker(consensus.cluster, scenario)] : []),
    ...(scenario.sealing === undefined || !hasOneSet ? [] : createSealingCheckers(consensus.cluster, sealed)),
    ...(scenario.expectStateSync === undefined ? [] : [createStateSyncChecker(scenario.expectStateSync, excused)]),
    ...options.auditor(cluster),
    ...(scenario.expect === "break" ? [] : [participation]),
  ];
  function report(checker: Checker, violation: Violation): void {
    if (fired.has(checker)) return;
    fired.add(checker);
    violations.push(violation);
    if (current !== undefined) events.set(violation, current);
    options.onViolation?.(violation);
  }
  const dispatch = createDispatcher(checkers, { validators: cluster.weights.length, report });
  const sets = createSets(cluster, scenario);
  const newSignerOf = createVotesOfOthers((epoch) => (hasOneSet ? cluster : sets.epochs[epoch]));

  return {
    observe(given) {
      const event = { ...given, atUs: given.atUs - genesisTimeMs * 1_000 };
      if (!isBelieved(event, cluster)) return;
      current = event;
      window.observe(event);
      sets.read(event);
      counter.observe(event);
      if (event.type === "delivered" && event.message.type === "vote") {
        const { vote } = event.message;
        const validator = newSignerOf(vote);
        if (validator !== undefined) dispatch({ type: "signedVote", atUs: event.atUs, validator, vote, isResend: true });
      }
      dispatch(event);
    },
    finish(atUs, unjudged = []) {
      current = undefined;
      for (const checker of checkers) {
        const violation = checker.finish?.(atUs - genesisTimeMs * 1_000);
        if (violation !== undefined && !unjudged.some((each) => each === violation.invariant)) report(checker, violation);
      }
    },
    checks: (cutShort) => checksOf({ scenario, checkers, counter, violations, cutShort, polled: POLLED }),
    excuseStateSync: (validator) => void excused.add(validator),
    participation,
    violations,
    eventOf: (violation) => events.get(violation),
    get offences() {
      return consensus.offences;
    },
  };
}

/** Trace events that come from clients, builders or the testnet. */
const TOLD_BY_OTHERS: readonly TraceEventType[] = ["started", "stopped", "submitted", "answered", "bidMade"];

function isBelieved(event: TraceEvent, { honest }: CheckedCluster): boolean {
  if (event.type === "delivered") return honest.has(event.to);
  return !("validator" in event) || honest.has(event.validator) || TOLD_BY_OTHERS.includes(event.type);
}

/** Returns the Byzantine node that signed a vote, the first time that an honest validator gets this vote payload with a good signature;
 *  otherwise undefined. `clusterOf`: undefined for an epoch that has not begun. */
function createVotesOfOthers(clusterOf: (epoch: number) => CheckedCluster | undefined): (vote: SignedVote) => number | undefined {
  const seen = createRecentSet<string>(VOTES_REMEMBERED);
  return ({ ballot, validator, signature }) => {
    const cluster = clusterOf(ballot.epoch);
    if (cluster === undefined) return undefined;
    const node = holderOf(cluster, validator);
    const publicKey = cluster.blsPublicKeys[node];
    const name = `${node} ${ballot.epoch} ${ballot.kind} ${ballot.view} ${ballot.blockHash}`;
    if (cluster.honest.has(node) || publicKey === undefined || seen.has(name)) return undefined;
    if (!cluster.bls.verify(publicKey, voteSigningBytes(cluster.domain, ballot), signature)) return undefined;
    seen.add(name);
    return node;
  };
}
