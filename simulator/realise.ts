/** Turns a run's random outcomes into explicit data, so that the shrinker can remove them one by one: each message that a link fault
 *  affected, the views in which a Byzantine validator acted, and the time at which a triggered fault fired. */

import { isShaping } from "../chaos/network/network.ts";
import type { ByzantineRole, Fault, Scenario } from "../chaos/scenario/manifest.ts";
import { unfoldFaults } from "../chaos/scenario/unfold.ts";
import type { TraceEvent, TraceEventOf } from "../chaos/trace/events.ts";
import type { ByzantineAct } from "./cluster/byzantine_nodes.ts";
import { type RunOptions, runScenario } from "./run.ts";

/** Limit on the messages recorded per run. Above it, link faults stay probabilistic. */
const MESSAGES_MAX = 20_000;

/** Returns the scenario with its probabilities, roles and repeats replaced by their outcomes. */
export function realise(given: Scenario, options: Pick<RunOptions, "modules" | "signatures">): Scenario {
  const { scenario } = unfoldFaults(given);
  const record = createRecord();
  runScenario(given, { ...options, observers: [record.observe], onActs: record.onActs });
  const isShaped = scenario.faults.some(({ action }) => isShaping(action));
  const isRealised = isShaped && record.messages.length <= MESSAGES_MAX;
  const faults = scenario.faults.flatMap((planned, index): Fault[] => {
    const struck = record.struck.get(index);
    const { targets, ...rest } = planned;
    const fault = targets === undefined || struck === undefined ? planned : { ...rest, action: struck.fault.action };
    if (isShaping(fault.action) && isRealised) return [];
    const atUs = struck?.atUs;
    // A crash during a write keeps its trigger, because no timestamp identifies that point.
    return [
      fault.when.on === "time" || fault.when.on === "save" || atUs === undefined
        ? fault
        : { ...fault, when: { on: "time", atMs: atUs / 1_000 } },
    ];
  });
  const byzantine = scenario.byzantine.map((byzantineValidator): ByzantineRole => {
    const views = record.acts.get(`${byzantineValidator.validator} ${byzantineValidator.strategy}`);
    return { ...byzantineValidator, views: byzantineValidator.views ?? [...(views ?? [])].sort((left, right) => left - right) };
  });
  return { ...scenario, faults: isRealised ? [...faults, ...record.messages] : faults, byzantine };
}

interface Recording {
  readonly observe: (event: TraceEvent) => void;
  readonly onActs: (act: ByzantineAct) => void;
  readonly messages: readonly Fault[];
  readonly struck: ReadonlyMap<number, TraceEventOf<"fault">>;
  /** Views by validator and strategy. */
  readonly acts: ReadonlyMap<string, ReadonlySet<number>>;
}

function createRecord(): Recording {
  const messages: Fault[] = [];
  const struck = new Map<number, TraceEventOf<"fault">>();
  const acts = new Map<string, Set<number>>();

  function onSent(event: Extract<TraceEvent, { type: "sent" }>): void {
    if (event.isShaped !== true || messages.length > MESSAGES_MAX) return;
    const { from, to, kind, view, nth, delaysUs } = event;
    const delaysMs = delaysUs.map((delay) => delay / 1_000);
    messages.push({ when: { on: "time", atMs: 0 }, action: { type: "message", message: { from, to, kind, view, nth }, delaysMs } });
  }

  return {
    messages,
    struck,
    acts,
    observe(event) {
      if (event.type === "sent") return onSent(event);
      if (event.type === "fault") {
        if (event.edge === "begin") struck.set(event.index, event);
      }
    },
    onActs({ validator, strategy, view }) {
      const key = `${validator} ${strategy}`;
      const views = acts.get(key) ?? new Set();
      acts.set(key, views.add(view));
    },
  };
}
