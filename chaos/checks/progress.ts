/** Liveness: once a core with a quorum is healed, it finalizes the scenario's number of heights within a bound of views. Once all faults
 *  are healed, the chain continues within that bound, and every running honest validator catches up by the end. */

import { takenForeverBy } from "../scenario/losses.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { TraceEventOf } from "../trace/events.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { createQuorum } from "./quorum.ts";
import { reporterOf } from "./violations.ts";

const reportViolation = reporterOf("progress", "liveness");

/** The height that a group of validators must reach, and the view from which the bound counts. */
interface Goal {
  readonly phase: "core" | "heal";
  readonly members: readonly number[];
  readonly height: number;
  readonly startView: number;
}

export function createProgressChecker(cluster: CheckedCluster, { phases, expect }: Pick<Scenario, "phases" | "expect">): Checker {
  const { honest, weights } = cluster;
  const quorum = createQuorum(weights);
  const heights = weights.map(() => 0);
  const views = weights.map(() => 0);
  const isUp = weights.map(() => false);
  const isSigning = weights.map(() => true);
  const taken = new Set<number>();
  let goal: Goal | undefined;

  const heightsOf = (members: readonly number[]): number[] => members.map((validator) => heights[validator] as number);
  const running = (): number[] => [...honest].filter((validator) => isUp[validator] && !taken.has(validator));

  function setGoal(phase: "core" | "heal", members: readonly number[]): void {
    const gain = phase === "core" ? phases.coreHeights : 1;
    const startView = Math.max(0, ...[...honest].map((validator) => views[validator] as number));
    goal = { phase, members, height: Math.max(0, ...heightsOf([...honest])) + gain, startView };
  }

  function isReached({ members, height }: Goal): boolean {
    return Math.max(0, ...heightsOf(members)) >= height;
  }

  /** On each entered view, checks that the goal was reached within the bound of views. */
  function onView({ atUs, view }: TraceEventOf<"enteredView">): Violation | undefined {
    if (goal === undefined || view <= goal.startView + phases.viewsMax) return undefined;
    const { phase, members, height, startView } = goal;
    const reached = Math.max(0, ...heightsOf(members));
    if (isReached(goal)) return undefined;
    goal = undefined;
    const who = phase === "core" ? `the core ${members.join(", ")}` : "the healed cluster";
    const detail = `In view ${view}, more than ${phases.viewsMax} views after view ${startView}, ${who} has final height ${reached} instead of ${height}.`;
    return reportViolation(atUs, members, detail);
  }

  function onPhase({ atUs, phase, core }: TraceEventOf<"phase">): Violation | undefined {
    const before = goal;
    goal = undefined;
    if (phase === "core") setGoal("core", core);
    if (phase === "heal" && (expect === "pass" || isQuorumHonest())) setGoal("heal", [...honest]);
    if (before?.phase === "core" && !isReached(before)) {
      const detail = `The core ${before.members.join(", ")} ended at final height ${Math.max(...heightsOf(before.members))} instead of ${before.height}.`;
      return reportViolation(atUs, before.members, detail);
    }
    return before?.phase === "heal" ? validateEnd(before, atUs) : undefined;
  }

  function isQuorumHonest(): boolean {
    return quorum.isQuorum(quorum.weightOf([...honest].filter((validator) => isSigning[validator])));
  }

  function validateEnd({ height }: Goal, atUs: number): Violation | undefined {
    const late = running().filter((validator) => (heights[validator] as number) < height);
    if (late.length === 0) return undefined;
    const said = late.map((validator) => `validator ${validator} at ${heights[validator]}`).join(", ");
    return reportViolation(
      atUs,
      late,
      `At the end, after all faults were healed, final height ${height} is not reached everywhere: ${said}.`,
    );
  }

  return {
    invariant: "progress",
    interests: ["phase", "enteredView", "saved", "started", "stopped", "halted", "fault"],
    observe(event) {
      switch (event.type) {
        case "phase":
          return onPhase(event);
        case "fault":
          for (const validator of takenForeverBy(event.fault, cluster)) taken.add(validator);
          return undefined;
        case "enteredView":
          if (!honest.has(event.validator)) return undefined;
          views[event.validator] = Math.max(views[event.validator] as number, event.view);
          return onView(event);
        case "saved":
          heights[event.validator] = event.durable.finality.at(-1)?.height ?? (heights[event.validator] as number);
          return undefined;
        case "started":
          heights[event.validator] = event.finalHeight;
          isUp[event.validator] = true;
          isSigning[event.validator] = event.isSigning;
          return undefined;
        case "stopped":
        case "halted":
          isUp[event.validator] = false;
          return undefined;
        default:
          return undefined;
      }
    },
    finish(atUs) {
      return goal?.phase === "heal" ? validateEnd(goal, atUs) : undefined;
    },
  };
}
