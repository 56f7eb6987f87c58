/** CF20 Runs recorded clients beside a scenario's faults, ends them after the heal, and checks their history. */

import { setTimeout as wait } from "node:timers/promises";
import { type Anomaly, checkHistory } from "../../../chaos/history/checker.ts";
import { formatHistory } from "../../../chaos/history/edn.ts";
import type { History } from "../../../chaos/history/history.ts";
import { createRecorder, HISTORY_LIMITS, type RecorderOptions } from "../../../chaos/history/recorder.ts";
import { createStream } from "../../../chaos/trace/streams.ts";
import { type Check, checkOf, type FaultEffects } from "../../../chaos/verdict/verdict.ts";
import { CommandFailure, escapeControls, messageOf } from "../../../node/command/failure.ts";
import { pause } from "../../../node/command/pause.ts";
import { type AfterHeal, createAfterHeal } from "./after_heal.ts";
import type { ClientContext, ClientSuite, FundedAccount, ScenarioCluster } from "./suite.ts";

export interface RecordedClients {
  /** Rejects if the suite's `setUp` does, or takes too long. */
  setUp(): Promise<void>;
  start(): void;
  /** Call it after the heal. Resolves when the clients have returned or were given up, with the effects of their own faults. */
  end(): Promise<readonly FaultEffects[]>;
  /** Call it after `end`, once nothing else needs the thread: a search can hold it for seconds. */
  check(): Promise<CheckedHistory>;
}

export interface CheckedHistory {
  readonly checks: readonly Check[];
  readonly anomalies: readonly Anomaly[];
  readonly calls: History;
  /** In Jepsen's format. */
  readonly text: string;
}

export interface RecordedOptions {
  readonly cluster: ScenarioCluster;
  readonly seed: number;
  readonly isHealed: () => boolean;
  /** How long `end` waits for the clients, beside the deadline of one call. */
  readonly settleMsMax: number;
  readonly limits?: RecorderOptions["limits"];
}

const CALLS_AFTER_HEAL = 4;
const SET_UP_MS_MAX = 300_000;
/** The time that clients get to clean up once their signal has aborted. */
const CLEAN_UP_MS = 2_000;

export function createRecordedClients(suite: ClientSuite, options: RecordedOptions): RecordedClients {
  const { seed, isHealed, limits = HISTORY_LIMITS } = options;
  const ending = new AbortController();
  let startMs = 0;
  const recorder = createRecorder({
    signal: AbortSignal.any([options.cluster.signal, ending.signal]),
    deadlineMs: suite.callDeadlineMs,
    nowMs: () => performance.now() - startMs,
    isHealed,
    limits,
  });
  const cluster = { ...options.cluster, signal: recorder.signal };
  const { signal } = cluster;
  const problems: Problems = { thrown: [], late: [], isFull: false };
  const afterHeal = createAfterHeal();
  const running = new Map<number, Promise<unknown>>();

  async function runClient(index: number): Promise<void> {
    const pauses = createStream(seed, `pauses of client ${index}`);
    let callsLeft = CALLS_AFTER_HEAL;
    const call: ClientContext["call"] = async (name, input, act) => {
      // Even a pause of 0 lets timers run, so a loop of calls that end at once cannot stop the faults.
      await pause(pauses.between(0, suite.pauseMsMax), signal);
      if (isHealed()) callsLeft--;
      const ended = await recorder.record({ client: index, name, input }, act);
      afterHeal.note(ended);
      return ended;
    };
    // Four calls can fail within a moment while a validator still catches up.
    const isRunning = (): boolean => (callsLeft > 0 || afterHeal.missing !== undefined) && !signal.aborted;
    const own = { index, account: cluster.accounts[index] as FundedAccount, random: createStream(seed, `client ${index}`) };
    try {
      await suite.clients[index]?.({ ...cluster, ...own, isHealed, isRunning, call });
    } catch (error) {
      if (!signal.aborted) problems.thrown.push(`Client ${index} threw: ${escapeControls(messageOf(error))}`);
    }
  }

  return {
    async setUp() {
      const isDone = await isDoneWithin((async () => suite.setUp?.(cluster))(), SET_UP_MS_MAX, signal);
      if (!isDone && !signal.aborted) throw new CommandFailure("environment", `setUp did not end within ${SET_UP_MS_MAX / 1_000} s`);
    },
    start() {
      startMs = performance.now();
      for (const index of suite.clients.keys())
        running.set(
          index,
          runClient(index).then(() => running.delete(index)),
        );
    },
    async end() {
      const all = Promise.all(running.values());
      await isDoneWithin(all, options.settleMsMax + suite.callDeadlineMs, signal);
      problems.isFull = recorder.isFull;
      problems.late = [...running.keys()];
      // The abort ends the open calls as unknown, which would replace the clients' own errors.
      problems.missing = afterHeal.missing;
      ending.abort();
      await isDoneWithin(all, CLEAN_UP_MS, options.cluster.signal);
      return suite.countFaults?.() ?? [];
    },
    async check() {
      const calls = recorder.read();
      // The text comes first, since a checker could change the calls.
      const text = formatHistory(calls, suite.clients.length, suite.fieldsOf);
      const own = checkCalls(calls, problems);
      const { checks, anomalies } = await checkHistory(calls, suite.checkers);
      return { checks: [own, ...checks], anomalies, calls, text };
    },
  };
}

interface Problems {
  readonly thrown: string[];
  /** The clients that had not returned at the end. */
  late: readonly number[];
  missing?: AfterHeal["missing"];
  isFull: boolean;
}

/** The checkers say nothing about a kind of call that was never ok, or about calls that were never made. */
function checkCalls(calls: History, { thrown: [thrown], late, missing, isFull }: Problems): Check {
  const never = [...Map.groupBy(calls, ({ name }) => name)].find(([, all]) => all.every(({ outcome }) => outcome !== "ok"));
  const gaps = [
    isFull && "the history reached its limit and ended the clients; make fewer calls, or record smaller values",
    never !== undefined && `"${never[0]}" was never ok; its last error: ${escapeControls(never[1].at(-1)?.error ?? "")}`,
    missing !== undefined && `${missing.subject} had no result after the heal; its last error: ${escapeControls(missing.error)}`,
    late.length > 0 && `client ${late[0]} did not return after the heal; end its loop once isRunning() is false`,
    !calls.some(({ isAfterHeal }) => isAfterHeal) && "no call was made after the heal; let the clients loop while isRunning() is true",
  ];
  return checkOf({
    name: "clientCalls",
    count: calls.length,
    unit: "calls",
    isRequired: true,
    incomplete: gaps.find((gap) => gap !== false),
    violation: thrown === undefined ? undefined : { kind: "crash", detail: thrown },
  });
}

/** False if the time is up or the signal aborts first. It leaves no timer behind. */
async function isDoneWithin(work: Promise<unknown>, ms: number, signal: AbortSignal): Promise<boolean> {
  const done = new AbortController();
  const late = wait(ms, false, { signal: AbortSignal.any([signal, done.signal]) }).catch(() => false);
  return Promise.race([work.then(() => true), late]).finally(() => done.abort());
}
