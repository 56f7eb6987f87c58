/** Runs the simulator's checkers on what the validators of a chaos run sign, store and report, while it runs and at its end. */

import type { Offence } from "../../chaos/checks/attribution.ts";
import type { CheckedCluster, Invariant, Violation } from "../../chaos/checks/checker.ts";
import { decisiveOf, isNeverExpected } from "../../chaos/checks/expectation.ts";
import type { SimulatedModule } from "../../chaos/module_sim.ts";
import type { Tally } from "../../chaos/modules/tally.ts";
import { Hang, Stall, WATCHDOG } from "../../chaos/modules/watchdog.ts";
import { describeTraceEvent } from "../../chaos/report/describe_event.ts";
import type { Scenario } from "../../chaos/scenario/manifest.ts";
import type { TraceEvent, TraceEventType } from "../../chaos/trace/events.ts";
import { type Check, checkOf } from "../../chaos/verdict/verdict.ts";
import { createAuditor } from "../../chaos/workload/auditor.ts";
import { followsKeygen } from "../../chaos/workload/auditor_options.ts";
import type { SealedTruths } from "../../chaos/workload/sealed_truths.ts";
import { createCustody } from "../../engine/sealing/keygen/custody.ts";
import type { Keygen } from "../../engine/sealing/keygen/interface.ts";
import { createKeygen } from "../../engine/sealing/keygen/keygen.ts";
import { loadSealingBackend } from "../../node/machine/sealing_backend.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { Finding } from "../control/conclusion.ts";
import { checkedClusterOf } from "../trace/checked_cluster.ts";
import { nowUs } from "../trace/now.ts";
import { createTraceChecker, type TraceChecker } from "../trace/trace_checker.ts";
import { createCheckedWriter, markViolation, TRACE_FILES_LIMITS } from "../trace/trace_files.ts";
import { createTraceReader } from "../trace/trace_reader.ts";
import { eventToText } from "../trace/trace_text.ts";
import type { MemberNodes } from "./member_nodes.ts";
import type { PlannedFault } from "./plan.ts";

export interface Audit {
  /** Call before a fault begins, once it is injected, and before it ends. A fault of links counts only from then on, which is late on a
   *  slow machine. */
  reportFault(fault: Pick<PlannedFault, "index" | "fault">, edge: "begin" | "injected" | "end"): void;
  /** Records a trace event of the clients. */
  tell(traceEvent: TraceEvent): void;
  /** Call when all faults have ended. */
  reportHeal(): void;
  /** DB8: keeps the trace of this moment, for a violation that was seen in another way. */
  keepNewest(): void;
  /** Checks a slice of the backlog, and continues on the next call. It returns quickly, so that faults stay on schedule. */
  catchUp(): void;
  /** VD5: checks a slice of the trace events so far. True while a validator may still owe a vote or a block. */
  isAwaitingParticipation(): boolean;
  /** These validators owe neither: `taken` by a fault that lasts forever, and `down` because their process does not run. */
  exempt(validators: Readonly<Record<"taken" | "down", readonly number[]>>): void;
  readonly excuseStateSync: TraceChecker["excuseStateSync"];
  /** Checks all remaining trace events up to this time. The final checks of the `unjudged` invariants report nothing. */
  conclude(untilUs: number, unjudged?: readonly Invariant[]): AuditVerdict;
  close(): void;
}

export interface AuditVerdict {
  /** The number of trace events that the validators recorded. */
  readonly facts: number;
  /** Final blocks that builders built. */
  readonly builtBlocks: number;
  /** False if the validators recorded more than could be checked. The verdict then covers only the time before. */
  readonly isWhole: boolean;
  readonly findings: readonly Finding[];
  readonly checks: readonly Check[];
  /** The validators whose own signatures prove equivocation. */
  readonly guilty: readonly Offence[];
}

/** A trace event is written right after it gets its timestamp. Only a pause between the two delays it longer than this, which is rare. */
export const WRITTEN_US = 1_000_000;

/** A partly checked run is inconclusive. */
const NOT_ALL_CHECKED =
  "validators recorded more than could be read in time, so the verdict covers only the time before. Use a smaller load or a shorter run";

/** The checkers block the testnet's thread for at most this long at a time. */
const SLICE_MS = 60;
/** The same while the backlog is small. */
const STEADY_SLICE_MS = 15;
/** After the heal there is no schedule to keep. */
const HEALED_SLICE_MS = 500;

/** A link is cut only once both ends were notified. Until then it may still deliver messages. */
const ALL_TOLD_US = 1_000_000;

/** The trace events of the clients and of the faults, which no node records. */
const TOLD: readonly TraceEventType[] = ["submitted", "answered", "fault", "phase"];

export interface AuditOptions {
  readonly genesis: Genesis;
  readonly scenario: Scenario;
  readonly modules: readonly SimulatedModule[];
  readonly tally?: Tally | undefined;
  /** They hold the trace events of the validators, then of the builders. */
  readonly directories: readonly string[];
  /** DB8: gets the trace events of the clients and of the faults. */
  readonly toldDirectory?: string;
  /** The plaintext of what clients sealed. */
  readonly truths: SealedTruths;
  /** Needed where the validator set changes. */
  readonly members?: Pick<MemberNodes, "keys"> | undefined;
  /** CF16: called before the audit retires a file of the trace. */
  readonly beforeRetiring?: () => void;
  /** Gets each trace event, in order. */
  readonly onEvent?: (event: TraceEvent) => void;
  /** CF18: called as soon as a trace event shows a violation that fails the run. */
  readonly onFinding?: (finding: Finding) => void;
}

export async function createAudit(options: AuditOptions): Promise<Audit> {
  const { genesis, scenario, directories, toldDirectory } = options;
  const mark = (where: "read" | "newest"): void => {
    for (const directory of [...directories, ...(toldDirectory === undefined ? [] : [toldDirectory])]) markViolation(directory, where);
  };
  const checker = await checkerOf(options, (violation) => {
    if (scenario.expect === "break" && !isNeverExpected(violation)) return;
    mark("read");
    if (checker.eventOf(violation) !== undefined) options.onFinding?.(findingOf(violation, checker, genesis));
  });
  const reader = createTraceReader(directories, { removesFiles: true, beforeRetiring: options.beforeRetiring });
  const told = toldDirectory === undefined ? undefined : createCheckedWriter(toldDirectory, TRACE_FILES_LIMITS);
  // The checkers would slow a measured run, and must not read beyond an expected break.
  const keepsUp = scenario.expectSpeed === undefined && scenario.expect !== "break";
  const begunAtUs = new Map<number, number>();
  const built = { count: 0, height: 0 };
  let events = 0;
  let isCatchingUp = false;
  let firstAskedUs: number | undefined;
  /** DM13: the checkers cannot go on after it. */
  let interruption: Hang | Stall | undefined;
  const isWhole = (): boolean => reader.isWhole && interruption === undefined;

  /** Returns false if the deadline came first. */
  function readUntil(untilUs: number, deadlineMs = Number.POSITIVE_INFINITY): boolean {
    try {
      return !isWhole() || WATCHDOG.watchSteps(readEvents(untilUs, deadlineMs));
    } catch (error) {
      if (!(error instanceof Hang || error instanceof Stall)) throw error;
      interruption = error;
      for (const finding of findHang(interruption)) options.onFinding?.(finding);
      return true;
    }
  }

  function* readEvents(untilUs: number, deadlineMs: number): Generator<void, boolean> {
    for (const traceEvent of reader.read(untilUs)) {
      if (TOLD.includes(traceEvent.type)) told?.write(eventToText(traceEvent));
      checker.observe(traceEvent);
      options.onEvent?.(traceEvent);
      for (const block of traceEvent.type === "finalized" ? traceEvent.blocks : []) {
        if (block.built !== undefined && block.header.height > built.height) built.count++;
        built.height = Math.max(built.height, block.header.height);
      }
      events++;
      if (performance.now() > deadlineMs) return false;
      yield;
    }
    return true;
  }

  return {
    reportFault({ index, fault }, edge) {
      const isOfLinks = !("validator" in fault.action);
      if (edge === (isOfLinks ? "begin" : "injected")) return;
      const atUs = edge === "end" ? Math.max(nowUs(), begunAtUs.get(index) ?? 0) : nowUs() + (isOfLinks ? ALL_TOLD_US : 0);
      begunAtUs.set(index, atUs);
      reader.add({ type: "fault", atUs, index, fault, edge: edge === "end" ? "end" : "begin" });
    },
    tell: reader.add,
    reportHeal: () => reader.add({ type: "phase", atUs: nowUs(), phase: "heal", core: [] }),
    keepNewest: () => mark("newest"),
    catchUp() {
      isCatchingUp ||= reader.isBehind;
      if (!isCatchingUp && !keepsUp) return;
      const isRead = readUntil(nowUs() - WRITTEN_US, performance.now() + (isCatchingUp ? SLICE_MS : STEADY_SLICE_MS));
      isCatchingUp &&= !isRead;
    },
    isAwaitingParticipation() {
      const deadlineMs = performance.now() + HEALED_SLICE_MS;
      firstAskedUs ??= nowUs();
      // On a slow machine the checkers never reach the present while the clients send, and they need not.
      const isRead = readUntil(firstAskedUs - WRITTEN_US, deadlineMs);
      if (isRead) readUntil(nowUs() - WRITTEN_US, deadlineMs);
      return isWhole() && (!isRead || checker.participation.isAwaiting());
    },
    exempt({ taken, down }) {
      checker.participation.exempt(taken);
      checker.participation.noteDown(down);
    },
    excuseStateSync: checker.excuseStateSync,
    conclude(untilUs, unjudged) {
      // Reading is slow after a long run. Whatever is in flight now gets no response in that time, and a fast chain records more trace
      // events than are read.
      const endUs = Math.min(nowUs(), untilUs);
      readUntil(endUs);
      if (isWhole()) checker.finish(endUs, unjudged);
      const checks = checksOf(checker, events, isWhole() ? undefined : whyIncomplete(interruption));
      const findings = [...findHang(interruption), ...findingsOf(checker, options)];
      return { facts: events, builtBlocks: built.count, isWhole: isWhole(), findings, checks, guilty: checker.offences };
    },
    close: () => told?.close(),
  };
}

const findHang = (interruption: Hang | Stall | undefined): readonly Finding[] =>
  interruption instanceof Hang ? [{ invariant: "application", kind: "safety", validators: [], detail: interruption.message }] : [];

const whyIncomplete = (interruption: Hang | Stall | undefined): string =>
  interruption instanceof Hang ? "the checkers ended at a call that did not return" : (interruption?.message ?? NOT_ALL_CHECKED);

function checksOf(checker: TraceChecker, events: number, incomplete: string | undefined): readonly Check[] {
  const allJudged = checkOf({ name: "allJudged", count: events, unit: "trace events", incomplete, isRequired: true });
  return [...checker.checks(incomplete && "only a part of the trace was read"), allJudged];
}

async function checkerOf(options: AuditOptions, onViolation: (violation: Violation) => void): Promise<TraceChecker> {
  const { genesis, scenario, modules, truths, tally } = options;
  const cluster = await checkedClusterOf(genesis, scenario, options.members?.keys);
  const keygen = followsKeygen(scenario, modules) ? await observerKeygenOf(genesis, cluster) : undefined;
  const audited = { scenario, genesis, chainId: cluster.chainId, modules, truths, keygen, tally, answersAreLate: true };
  const auditor = (own: CheckedCluster) => createAuditor({ ...audited, cluster: own });
  return createTraceChecker({ cluster, scenario, genesisTimeMs: genesis.timeMs, auditor, onViolation });
}

function findingsOf(checker: TraceChecker, { scenario: { expect }, genesis }: AuditOptions): readonly Finding[] {
  const decisive = decisiveOf(checker.violations, { expect, atUs: 0 });
  const violations = expect !== "break" ? checker.violations : decisive === undefined ? [] : [decisive];
  const guilt = checker.offences.length === 0 ? "" : ` ${describeGuilty(checker.offences)}`;
  return violations.map((violation) => ({ ...findingOf(violation, checker, genesis), detail: `${violation.detail}${guilt}` }));
}

function findingOf(violation: Violation, checker: TraceChecker, genesis: Genesis): Finding {
  const { invariant, kind, validators, detail, atUs, counterexample } = violation;
  const event = checker.eventOf(violation);
  const seen = event && { timeMs: genesis.timeMs + Math.round(atUs / 1_000), event: describeTraceEvent(event) };
  return { invariant, kind, validators, detail, ...(counterexample && { counterexample }), ...seen };
}

/** E27: where the set changes, the state root covers the key generation, so the auditor follows it as a full node does. */
async function observerKeygenOf(genesis: Genesis, { domain, verifyEd25519: verify }: CheckedCluster): Promise<Keygen> {
  const suite = await loadSealingBackend();
  const { validators, parameters } = genesis;
  return createCustody({ suite, verify, domain, validators, windowMs: parameters.keygenWindowMs, own: undefined, createKeygen });
}

export function describeGuilty(guilty: readonly Offence[]): string {
  const names = guilty.map(({ validator, view, what }) => `validator ${validator} (in view ${view}: ${what})`);
  return `Equivocation, proven by their own signatures: ${names.join("; ")}.`;
}
