/** The checks that run beside a scenario's faults: those on the validators' status, and the audit of their trace. */

import { setTimeout as pause } from "node:timers/promises";
import type { Recovery } from "../../chaos/report/summary/recovery.ts";
import type { Output } from "../../command/output.ts";
import type { Finding } from "../control/conclusion.ts";
import type { LiveTestnet } from "../control/live_testnet.ts";
import type { LiveStatus } from "../control/status.ts";
import type { Attached } from "./attach.ts";
import type { Clients } from "./clients.ts";
import { createPacedClock } from "./paced_clock.ts";
import { createPartitionCheck } from "./partition_check.ts";
import type { ProcessPlan } from "./plan.ts";
import { createGoOnCheck, impairedBy } from "./whole_quorum.ts";

const LOOK_INTERVAL_MS = 100;
/** With slices of 60 ms, an audit that is behind leaves the clients two fifths of the thread. */
const AUDIT_PAUSE_MS = 40;

export const seenNow = (finding: Finding): Finding => ({ ...finding, timeMs: Date.now() });

export const findMisread = ({ violation: detail }: Pick<Clients, "violation">): readonly Finding[] =>
  detail === undefined ? [] : [{ invariant: "outcomes", kind: "safety", validators: [], detail }];

interface Watcher {
  /** The violations that were seen while faults were active. */
  end(): Promise<readonly Finding[]>;
}

interface WatchContext extends Pick<Attached, "audit" | "present" | "clients"> {
  readonly plan: ProcessPlan;
  readonly output: Output;
  readonly signal: AbortSignal;
  readonly recovery: Recovery;
  /** CF15: validators that have forgotten what they signed, and so sign no more. */
  readonly storesLost: ReadonlySet<number>;
  readonly onBroken: () => void;
  /** Called when a process has ended by itself. */
  readonly onEnded: (description: string) => void;
  /** CF18: called as soon as a violation is seen. */
  readonly onFinding: (finding: Finding) => void;
}

export function watch(testnet: LiveTestnet, context: WatchContext): Watcher {
  const { plan, audit, present, clients, recovery, output, signal } = context;
  const cut = createPartitionCheck(plan.graceMs);
  const goOn = createGoOnCheck(plan, present.isKnownAmong);
  const paced = createPacedClock(LOOK_INTERVAL_MS);
  let isOver = false;
  let isStalled = false;
  const found: Finding[] = [];
  const ended = new Set<string>();

  async function look(): Promise<void> {
    const status = (await testnet.perform({ type: "status" })) as LiveStatus & { readonly ended: readonly string[] };
    const { finalHeight, canDecide, why, validators } = status;
    recovery.observe(finalHeight, performance.now());
    clients.recorded?.faults.observe(finalHeight);
    const nowMs = paced(performance.now());
    cut.observe(status, nowMs, clients.storedHeight);
    goOn.observe(
      {
        states: validators.map(({ state }) => state),
        weights: present.weights,
        faults: testnet.faults.map(({ action }) => action),
        impaired: [...context.storesLost, ...testnet.inForce.flatMap(({ action }) => impairedBy(action))],
        finalHeight,
        heights: validators.map((row) => row.finalHeight),
      },
      nowMs,
    );
    const isNew = ({ invariant }: Finding): boolean => !found.some((known) => known.invariant === invariant);
    for (const finding of [...cut.findings, ...goOn.findings, ...findMisread(clients)].filter(isNew).map(seenNow)) {
      found.push(finding);
      if (plan.scenario.expect === "break") continue;
      audit.keepNewest();
      context.onFinding(finding);
    }
    // It is a violation only if the process is still gone at the end.
    for (const text of status.ended.filter((each) => !ended.has(each))) {
      if (ended.size === 0) audit.keepNewest();
      ended.add(text);
      context.onEnded(text);
    }
    if (testnet.isBroken()) context.onBroken();
    if (!canDecide && !isStalled) {
      output.say(`nothing can become final: ${why}`);
      output.event({ type: "stalled", why });
    }
    isStalled = !canDecide;
  }

  async function repeat(step: () => unknown, pauseMs: number): Promise<void> {
    while (!isOver && !signal.aborted) {
      await step();
      await pause(pauseMs);
    }
  }

  // CF16: the audit must not wait for a status, which is slowest when the validators record the most.
  const looking = Promise.all([repeat(look, LOOK_INTERVAL_MS), repeat(() => audit.catchUp(), AUDIT_PAUSE_MS)]);
  return {
    async end() {
      isOver = true;
      await looking;
      return found;
    },
  };
}
