/** VD6 Stall: in a scenario that expects it, the chain is seen to stand still, and nothing new is finalized while all its faults
 *  last. Blocks in flight when the last fault began may still finalize, within a grace period derived from the scenario. */

import { faultOf } from "../faults/index.ts";
import type { FaultAction, Scenario, Topology } from "../scenario/manifest.ts";
import type { TraceEventOf } from "../trace/events.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { isQuorumOf } from "./quorum.ts";
import { separates } from "./reach.ts";
import { createSets } from "./sets.ts";
import { milliseconds, reporterOf } from "./violations.ts";

const reportViolation = reporterOf("noProgressWhenCut", "safety");
const reportNoStall = reporterOf("expectedStall", "liveness");

export function createStallChecker(cluster: CheckedCluster, scenario: Scenario): Checker {
  const sets = createSets(cluster, scenario);
  /** By the index of the fault. */
  const inForce = new Map<number, FaultAction>();
  const graceUs = stallGraceMs(scenario) * 1_000;
  // Where no fault takes a validator or a link away, lost messages cause the stall.
  const hasLasting = scenario.faults.some(({ action }) => isLasting(action));
  const isCause = (action: FaultAction): boolean => !hasLasting || isLasting(action);
  const expected = scenario.faults.filter(({ action }) => isCause(action)).length;
  // An idle chain makes a block in each heartbeat, so a shorter pause shows nothing.
  const stallUsMin = graceUs + scenario.protocol.heartbeatMs * 1_000;
  const stalls = createStallMeter();
  let begun = 0;
  let begunAtUs = 0;
  let isOver = false;
  let finalHeight = 0;
  /** The highest view with a vote from before the grace period ended. A slow machine may complete its certificate at any later time. */
  let inFlightView = 0;
  let votedView = 0;
  /** The quorum that was left when the chain last went on under a fault. */
  let quorumLeft: readonly number[] | undefined;

  function onSaved(event: TraceEventOf<"saved">): Violation | undefined {
    const { atUs, validator, durable } = event;
    sets.read(event);
    const last = cluster.honest.has(validator) ? durable.finality.at(-1) : undefined;
    if (last === undefined || last.height <= finalHeight) return undefined;
    const before = finalHeight;
    finalHeight = last.height;
    const isNew = atUs > begunAtUs + graceUs && last.certificate.ballot.view > inFlightView;
    stalls.noteFinal(atUs, { isNew });
    if (!isNew || (isOver && inForce.size === 0)) return undefined;
    quorumLeft = findQuorumLeft([...inForce.values()], (sets.epochs.at(-1) ?? cluster).weights);
    if (begun < expected || isOver) return undefined;
    const what = `Validator ${validator} made height ${finalHeight} final, above ${before}, ${milliseconds(atUs - begunAtUs)} after the last fault began`;
    return quorumLeft === undefined
      ? reportViolation(atUs, [validator], `${what}, although no quorum is left.`)
      : reportNoStall(atUs, quorumLeft, `The scenario expects a stall, but ${describeQuorum(quorumLeft)}. ${what}.`);
  }

  function onFault({ index, fault: { action }, edge, atUs }: TraceEventOf<"fault">): void {
    stalls.noteFault(edge, atUs);
    if (edge === "begin") inForce.set(index, action);
    else inForce.delete(index);
    // Only all faults together remove the quorum, so one that ends before the heal phase may restore it.
    if (edge === "end") isOver = true;
    else [begun, begunAtUs, inFlightView] = [begun + 1, atUs, votedView];
  }

  return {
    invariant: "expectedStall",
    interests: ["fault", "phase", "saved", "signedVote"],
    observe(event) {
      switch (event.type) {
        case "fault":
          if (isCause(event.fault.action)) onFault(event);
          return undefined;
        case "signedVote":
          if (cluster.honest.has(event.validator)) votedView = Math.max(votedView, event.vote.ballot.view);
          if (event.atUs <= begunAtUs + graceUs) inFlightView = votedView;
          return undefined;
        case "phase":
          if (event.phase === "faults") return undefined;
          isOver = true;
          inForce.clear();
          stalls.end(event.atUs);
          return undefined;
        case "saved":
          return onSaved(event);
        default:
          return undefined;
      }
    },
    finish(atUs) {
      if (stalls.longestUs >= stallUsMin || !stalls.hasGoneOn) return undefined;
      const left = quorumLeft === undefined ? "" : `: ${describeQuorum(quorumLeft)}`;
      const detail = `The scenario expects a stall, but blocks became final under its faults${left}. The longest pause was ${milliseconds(stalls.longestUs)}, and a stall lasts at least ${milliseconds(stallUsMin)}.`;
      return reportNoStall(atUs, quorumLeft ?? [], detail);
    },
    observed() {
      const why = stalls.hasGoneOn ? "the chain never stood still for" : "no fault lasted";
      const incomplete = `${why} long enough to show a stall, which takes ${milliseconds(stallUsMin)}`;
      return { count: Math.floor(stalls.longestUs / 1_000), ...(stalls.longestUs < stallUsMin && { incomplete, isRequired: true }) };
    },
  };
}

/** The validators that run, and whose messages can reach one of them directly or through others, if they weigh a quorum. */
function findQuorumLeft(actions: readonly FaultAction[], weights: readonly number[]): readonly number[] | undefined {
  const down = actions.flatMap((action) => ("validator" in action && SILENCING.includes(action.type) ? action.validator : []));
  const running = [...weights.keys()].filter((node) => !down.includes(node));
  const isOpen = (from: number, to: number): boolean =>
    !actions.some((action) => (action.type === "partition" || action.type === "cut") && separates(action, from, to));
  for (const first of running) {
    const group = new Set([first]);
    for (const to of group) for (const from of running) if (isOpen(from, to)) group.add(from);
    if (isQuorumOf(group, weights)) return running.filter((node) => group.has(node) && weights[node] !== 0);
  }
  return undefined;
}

const describeQuorum = (validators: readonly number[]): string =>
  `the faults leave validators ${validators.join(", ")} connected, which are a quorum`;

/** Faults under which a validator certainly signs nothing. */
const SILENCING: readonly FaultAction["type"][] = ["crash", "pause", "lateStart", "wipe"];

interface StallMeter {
  noteFault(edge: "begin" | "end", atUs: number): void;
  /** `isNew`: the block was not in flight when the last fault began. */
  noteFinal(atUs: number, how: { readonly isNew: boolean }): void;
  /** Nothing after the heal counts. */
  end(atUs: number): void;
  /** The longest time without a new final block while a fault was active. */
  readonly longestUs: number;
  /** A new block became final under a fault. */
  readonly hasGoneOn: boolean;
}

function createStallMeter(): StallMeter {
  let active = 0;
  let sinceUs = 0;
  let isOver = false;
  const measure = (atUs: number): void => {
    if (active > 0 && !isOver) meter.longestUs = Math.max(meter.longestUs, atUs - sinceUs);
  };
  const meter = {
    longestUs: 0,
    hasGoneOn: false,
    noteFault(edge: "begin" | "end", atUs: number) {
      measure(atUs);
      if (active === 0) sinceUs = atUs;

      active += edge === "begin" ? 1 : -1;
    },
    noteFinal(atUs: number, { isNew }: { readonly isNew: boolean }) {
      measure(atUs);
      sinceUs = atUs;
      meter.hasGoneOn ||= active > 0 && !isOver && isNew;
    },
    end(atUs: number) {
      measure(atUs);
      isOver = true;
    },
  };
  return meter;
}

const isLasting = (action: FaultAction): boolean => faultOf(action).canEndQuorum === true;

/** Long enough for messages in flight: a few message delays, a repeated request and a slow disk. */
export function stallGraceMs({ topology, protocol }: Pick<Scenario, "topology" | "protocol">): number {
  return 1_000 + 4 * protocol.resendMs + 8 * (longestDelayMs(topology) + protocol.syncMs[1]);
}

/** The longest one-way delay of the topology, without faults. */
export function longestDelayMs(topology: Topology): number {
  if (topology.type === "uniform") return topology.delayMs[1];
  const longest = Math.max(0, ...topology.matrix.roundTripMs.flat());
  return (longest / 2) * (1 + topology.jitter);
}
