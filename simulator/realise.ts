/** Turns a run's random outcomes into explicit data, so that the shrinker can remove them one by one: each message that a link fault
 *  affected, the views in which a Byzantine validator acted, and the time at which a triggered fault fired. */

import type { ByzantineAct } from "./cluster/byzantine_nodes.ts";
import { type RunOptions, runScenario } from "./run.ts";
import type { ByzantineRole, Fault, Scenario } from "./scenario/manifest.ts";
import type { TraceEvent } from "./trace/events.ts";

/** Limit on the messages recorded per run. Above it, link faults stay probabilistic. */
const MESSAGES_MAX = 20_000;

/** Returns the scenario with its probabilities replaced by their outcomes. */
export function realise(scenario: Scenario, options: Pick<RunOptions, "modules" | "signatures">): Scenario {
  const record = createRecord();
  runScenario(scenario, { ...options, observers: [record.observe], onActs: record.onActs });
  const isShaped = scenario.faults.some(({ action }) => action.type === "link" || action.type === "bandwidth");
  const isRealised = isShaped && record.messages.length <= MESSAGES_MAX;
  const faults = scenario.faults.flatMap((fault, index): Fault[] => {
    const { type } = fault.action;
    if ((type === "link" || type === "bandwidth") && isRealised) return [];
    const atUs = record.struckAtUs.get(index);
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
  readonly struckAtUs: ReadonlyMap<number, number>;
  /** Views by validator and strategy. */
  readonly acts: ReadonlyMap<string, ReadonlySet<number>>;
}

function createRecord(): Recording {
  const messages: Fault[] = [];
  const struckAtUs = new Map<number, number>();
  const acts = new Map<string, Set<number>>();

  function onSent(event: Extract<TraceEvent, { type: "sent" }>): void {
    if (event.isShaped !== true || messages.length > MESSAGES_MAX) return;
    const { from, to, kind, view, nth, delaysUs } = event;
    const delaysMs = delaysUs.map((delay) => delay / 1_000);
    messages.push({ when: { on: "time", atMs: 0 }, action: { type: "message", message: { from, to, kind, view, nth }, delaysMs } });
  }

  return {
    messages,
    struckAtUs,
    acts,
    observe(event) {
      if (event.type === "sent") return onSent(event);
      if (event.type === "fault") {
        if (event.edge === "begin") struckAtUs.set(event.index, event.atUs);
      }
    },
    onActs({ validator, strategy, view }) {
      const key = `${validator} ${strategy}`;
      const views = acts.get(key) ?? new Set();
      acts.set(key, views.add(view));
    },
  };
}
