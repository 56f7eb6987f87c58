/** DB8 The files of a simulated run: its scenario, and the beginning and the end of its trace in words. */

import type { Violation } from "../chaos/checks/checker.ts";
import { type RunFiles, SCENARIO_FILE } from "../chaos/kept/kept_runs.ts";
import { describeTraceEvent } from "../chaos/report/describe_event.ts";
import { mapClusters } from "../chaos/scenario/clusters.ts";
import type { Scenario } from "../chaos/scenario/manifest.ts";
import { writeScenario } from "../chaos/scenario/write.ts";
import type { TraceEvent } from "../chaos/trace/events.ts";
import type { RunOptions } from "./run.ts";
import { runOrCrash } from "./sweep.ts";

/** For each end. The faults lie at the beginning, and a missed deadline can be far behind them. */
const EVENTS_MAX = 25_000;
const LINE_LENGTH_MAX = 500;

/** Repeats the run, so that one that passes records nothing. A run that failed before its cluster started has no trace. */
export function simulatedFilesOf(scenario: Scenario, options: RunOptions): RunFiles {
  const first: { readonly cluster: number; readonly event: TraceEvent }[] = [];
  const last: typeof first = [];
  let count = 0;
  const observersOf = (cluster: number) => [
    (event: TraceEvent): void => {
      if (first.length < EVENTS_MAX) first.push({ cluster, event });
      else last[count++ % EVENTS_MAX] = { cluster, event };
    },
  ];
  runOrCrash(scenario, { ...options, tally: undefined, observersOf });
  const lines = [...first, ...last.slice(count % EVENTS_MAX), ...last.slice(0, count % EVENTS_MAX)].map(({ cluster, event }) => {
    const where = scenario.clusters === undefined ? "" : `C${cluster} `;
    return `${(event.atUs / 1_000).toFixed(3).padStart(11)} ms  ${where}${describeTraceEvent(event).slice(0, LINE_LENGTH_MAX)}\n`;
  });
  return {
    texts: { [SCENARIO_FILE]: writeScenario(scenario), ...(first.length > 0 && { "trace.txt": lines.join("") }) },
    leftOut: count > EVENTS_MAX ? [`${count - EVENTS_MAX} trace events after the first ${EVENTS_MAX}`] : [],
  };
}

/** The scenario, beginning with the operations that led to a violation. The simulator would order other ones than real validators did. */
export function withCounterexample(scenario: Scenario, { counterexample }: Pick<Violation, "counterexample">): Scenario {
  if (counterexample === undefined) return scenario;
  const runsIt = ({ name }: { readonly name: string }): boolean => name === counterexample.name;
  return mapClusters(scenario, (plan) =>
    plan.modules?.genesis.some(runsIt) === true ? { ...plan, modules: { ...plan.modules, counterexample } } : plan,
  );
}
