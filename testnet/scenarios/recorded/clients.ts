/** CF20 Runs recorded clients beside a scenario's faults, ends them after the heal, and checks their history. */

import { setTimeout as wait } from "node:timers/promises";
import { stripVTControlCharacters } from "node:util";
import { findAssertion } from "../../../chaos/history/assertion.ts";
import { type Anomaly, checkHistory } from "../../../chaos/history/checker.ts";
import { formatHistory } from "../../../chaos/history/edn.ts";
import { describeValue, type History } from "../../../chaos/history/history.ts";
import { createRecorder, HISTORY_LIMITS, type RecorderOptions } from "../../../chaos/history/recorder.ts";
import { createStream } from "../../../chaos/trace/streams.ts";
import { type Check, checkOf, type FaultEffects, type Observation } from "../../../chaos/verdict/verdict.ts";
import { CommandFailure, escapeControls, messageOf } from "../../../command/failure.ts";
import { pause } from "../../../command/pause.ts";
import type { ServingValidator } from "../../processes/cluster.ts";
import { type AfterHeal, createAfterHeal } from "./after_heal.ts";
import { createDuringFaults, type DuringFaults } from "./during_faults.ts";
import { observeResponses } from "./responders.ts";
import type { ClientContext, ClientSuite, FundedAccount, ScenarioCluster } from "./suite.ts";

export interface RecordedClients {
  /** Rejects if the suite's `setUp` does, or takes too long. */
  setUp(): Promise<void>;
  start(): void;
  /** Must be told of the faults and of the final height. */
  readonly faults: Pick<DuringFaults, "begin" | "end" | "observe">;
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
  /** Lets each call name the validators that have responded to it. */
  readonly serving?: () => readonly ServingValidator[];
  readonly seed: number;
  readonly isHealed: () => boolean;
  /** How long `end` waits for the clients, beside the deadline of one call. */
  readonly settleMsMax: number;
  readonly limits?: RecorderOptions["limits"];
}

const CALLS_AFTER_HEAL = 4;
/** Fewer oks may be missing by chance, as those of a rare call, or of a compare-and-swap that seldom wins. */
const EXPECTED_OKS_MIN = 6;
const SET_UP_MS_MAX = 300_000;
/** The time that clients get to clean up once their signal has aborted. */
const CLEAN_UP_MS = 2_000;
const ASSERTION_LENGTH_MAX = 2_000;

export function createRecordedClients(suite: ClientSuite, options: RecordedOptions): RecordedClients {
  const { seed, isHealed, limits = HISTORY_LIMITS } = options;
  const ending = new AbortController();
  let startMs = 0;
  const nowMs = (): number => performance.now() - startMs;
  const problems: Problems = { late: [], isFull: false };
  const faults = createDuringFaults(nowMs, isHealed);
  const recorder = createRecorder({
    signal: AbortSignal.any([options.cluster.signal, ending.signal]),
    deadlineMs: suite.callDeadlineMs,
    nowMs,
    isHealed,
    onAssertion({ client, name, input }, assertion) {
      problems.violation ??= failedAssertion(`Client ${client} failed an assertion in ${name}(${describeValue(input)})`, assertion);
    },
    observe: (act, onResponse) =>
      observeResponses(act, (url) => {
        const validator = options.serving?.().find(({ rpc }) => url.startsWith(`${rpc}/`))?.validator;
        if (validator !== undefined) onResponse(validator);
      }),
    limits,
  });
  const cluster = { ...options.cluster, signal: recorder.signal };
  const { signal } = cluster;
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
      const assertion = findAssertion(error);
      if (assertion !== undefined) problems.violation ??= failedAssertion(`Client ${index} failed an assertion`, assertion);
      else if (!signal.aborted)
        problems.violation ??= { kind: "crash", detail: `Client ${index} threw: ${escapeControls(messageOf(error))}` };
    }
  }

  return {
    faults,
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
    check: () => checkAll(recorder.read(), suite, { problems, faults }),
  };
}

async function checkAll(
  calls: History,
  suite: ClientSuite,
  seen: { readonly problems: Problems; readonly faults: DuringFaults },
): Promise<CheckedHistory> {
  // The text comes first, since a checker could change the calls.
  const text = formatHistory(calls, suite.clients.length, suite.fieldsOf);
  const own = [checkCalls(calls, seen.problems), ...checkDuringFaults(calls, seen.faults)];
  const { checks, anomalies } = await checkHistory(calls, suite.checkers);
  return { checks: [...own, ...checks], anomalies, calls, text };
}

interface Problems {
  /** The first failed assertion, or throw of a client. */
  violation?: Observation["violation"];
  /** The clients that had not returned at the end. */
  late: readonly number[];
  missing?: AfterHeal["missing"];
  isFull: boolean;
}

/** The checkers say nothing about a kind of call that was never ok, or about calls that were never made. */
function checkCalls(calls: History, { violation, late, missing, isFull }: Problems): Check {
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
    violation,
  });
}

/** It does not apply if the chain stood still during the faults, since no call need then succeed. */
function checkDuringFaults(calls: History, faults: DuringFaults): readonly Check[] {
  const met = calls.filter(faults.met);
  const count = met.filter(({ outcome }) => outcome === "ok").length;
  if (count === 0 && !faults.hasFinalized) return [];
  const failed = count === 0 ? met : findFailedKind(calls, faults);
  const last = failed?.at(-1);
  const subject = count === 0 ? "call" : `call of "${last?.name}"`;
  const why =
    last === undefined ? "no call was made then" : `no ${subject} was ok then; the last error: ${escapeControls(last.error ?? "")}`;
  const incomplete = failed !== undefined && faults.hasFinalized ? `blocks became final during the faults, but ${why}` : undefined;
  return [checkOf({ name: "callsDuringFaults", count, unit: "calls that were ok during a fault", incomplete, isRequired: true })];
}

/** The calls during faults of a kind that was never ok then, although its share of oks at other times promised several. */
function findFailedKind(calls: History, faults: DuringFaults): History | undefined {
  const countOk = (some: History): number => some.filter(({ outcome }) => outcome === "ok").length;
  for (const kind of Map.groupBy(calls, ({ name }) => name).values()) {
    const met = kind.filter(faults.met);
    const expected = (met.length * countOk(kind)) / Math.max(1, kind.length - met.length);
    if (countOk(met) === 0 && expected >= EXPECTED_OKS_MIN) return met;
  }
  return undefined;
}

function failedAssertion(lead: string, assertion: object): Observation["violation"] {
  const message = stripVTControlCharacters(messageOf(assertion)).trim().slice(0, ASSERTION_LENGTH_MAX);
  return { kind: "safety", detail: `${lead}: ${escapeControls(message).replaceAll(/\n+/g, "\n    ")}` };
}

/** False if the time is up or the signal aborts first. It leaves no timer behind. */
async function isDoneWithin(work: Promise<unknown>, ms: number, signal: AbortSignal): Promise<boolean> {
  const done = new AbortController();
  const late = wait(ms, false, { signal: AbortSignal.any([signal, done.signal]) }).catch(() => false);
  return Promise.race([work.then(() => true), late]).finally(() => done.abort());
}
