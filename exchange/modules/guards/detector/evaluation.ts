/** X129: measures the detector beside the plain rules. Both learn their thresholds on the first half of a recording. False alarms are
 *  counted on the second half as it is, and recall on synthetic cases that are put into it one at a time. */

import { InputError } from "../../../../types/assets/units.ts";
import { Detector, TRAINING_ROWS_MIN, type Training } from "./detector.ts";
import { type AccountWindow, windowsOf } from "./features.ts";
import { type FlowMessage, MINUTE_MS } from "./flow.ts";
import { MEASURES, ruleMeasuresOf } from "./plain_rules.ts";
import { seededRandom } from "./random.ts";
import { CASE_KINDS, CASE_MS, type CaseKind, syntheticCase } from "./synthetic_cases.ts";

export interface Figures {
  /** Accounts and minutes of real flow with an alarm. */
  readonly falseAlarms: number;
  readonly falseAlarmsPerMillion: number;
  /** The part of the synthetic cases with an alarm on their account. */
  readonly recall: Readonly<Record<CaseKind | "all", number>>;
}

export interface Evaluation {
  readonly trainingMessages: number;
  readonly testMessages: number;
  readonly syntheticCases: number;
  /** With the threshold from training. */
  readonly detector: Figures;
  /** With the default limits. */
  readonly rules: Figures;
  readonly falseAlarmsByRule: Readonly<Record<string, number>>;
  /** With each limit at the highest value in training, as the detector's threshold is. */
  readonly fittedRules: Figures;
  /** With the fitted limits scaled until they raise no more false alarms than the detector. This uses the test data. */
  readonly rulesAtEqualAlarms: Figures;
  /** With the threshold moved until it raises no more false alarms than `rules`. This uses the test data. */
  readonly detectorAtEqualAlarms: Figures;
}

/** The scores of the real test rows, and the highest score of each case. */
interface Scores {
  readonly real: readonly number[];
  readonly cases: readonly { readonly kind: CaseKind; readonly score: number }[];
}

const MINUTES_MIN = 10;
const CASE_ACCOUNT = "synthetic";

/** `messages` are in order of time. Throws InputError if they are too few. */
export function evaluate(messages: readonly FlowMessage[], terms: Training & { readonly casesPerKind: number }): Evaluation {
  const [firstMs, lastMs] = [messages[0]?.timeMs ?? 0, messages.at(-1)?.timeMs ?? 0];
  const splitMs = Math.round((firstMs + lastMs) / 2 / MINUTE_MS) * MINUTE_MS;
  const isTraining = ({ startMs }: AccountWindow): boolean => startMs < splitMs;
  const [windows, measures] = [windowsOf(messages, MINUTE_MS), ruleMeasuresOf(messages)];
  const hasTrades = messages.some(({ type, timeMs }) => type === "fill" && timeMs < splitMs);
  if (lastMs - firstMs < MINUTES_MIN * MINUTE_MS || windows.filter(isTraining).length < TRAINING_ROWS_MIN || !hasTrades)
    throw new InputError(`it needs ${MINUTES_MIN} minutes of messages, with orders and trades in the first half`);
  const detector = new Detector(windows.filter(isTraining), terms);
  const cases = injectedCases(messages, { ...terms, fromMs: splitMs });
  const scoresOf = (of: "windows" | "measures", score: (values: readonly number[]) => number): Scores => ({
    real: { windows, measures }[of].flatMap((row) => (isTraining(row) ? [] : score(row.values))),
    cases: cases.map((each) => ({ kind: each.kind, score: Math.max(0, ...each[of].map(({ values }) => score(values))) })),
  });
  const highest = (at: number): number => measures.reduce((most, row) => Math.max(most, isTraining(row) ? (row.values[at] ?? 0) : 0), 0);
  // A measure that never rose in training keeps the chain's limit.
  const limits = (measures[0]?.values ?? []).map((_, at) => highest(at) || 1);
  const learned = scoresOf("windows", (values) => detector.score(values));
  const plain = scoresOf("measures", (values) => Math.max(...values));
  const fitted = scoresOf("measures", (values) => Math.max(...values.map((value, at) => value / (limits[at] ?? 1))));
  const testMessages = messages.filter(({ timeMs }) => timeMs >= splitMs).length;
  const at = (scores: Scores, threshold: number): Figures => figuresOf(scores, { threshold, testMessages });
  const atAlarmsOf = (scores: Scores, other: Figures): Figures => at(scores, scores.real.toSorted((a, b) => b - a)[other.falseAlarms] ?? 0);
  const fixed = { detector: at(learned, detector.threshold), rules: at(plain, 1 - Number.EPSILON), fittedRules: at(fitted, 1) };
  return {
    trainingMessages: messages.length - testMessages,
    testMessages,
    syntheticCases: cases.length,
    ...fixed,
    falseAlarmsByRule: Object.fromEntries(
      Object.entries(MEASURES).map(([name, index]) => [
        name,
        measures.filter((row) => !isTraining(row) && (row.values[index] ?? 0) >= 1).length,
      ]),
    ),
    rulesAtEqualAlarms: atAlarmsOf(fitted, fixed.detector),
    detectorAtEqualAlarms: atAlarmsOf(learned, fixed.rules),
  };
}

/** Whether the detector, with the threshold that it would run with, finds more than the rules at equal false alarms. */
export const isDetectorBetter = ({ detector, rulesAtEqualAlarms }: Evaluation): boolean =>
  detector.recall.all > rulesAtEqualAlarms.recall.all;

function figuresOf({ real, cases }: Scores, { threshold, testMessages }: Record<"threshold" | "testMessages", number>): Figures {
  const falseAlarms = real.filter((score) => score > threshold).length;
  const recall = [...CASE_KINDS, "all"].map((name) => {
    const own = cases.filter(({ kind }) => name === "all" || kind === name);
    return [name, Math.round((1_000 * own.filter(({ score }) => score > threshold).length) / own.length) / 1_000];
  });
  return { falseAlarms, falseAlarmsPerMillion: Math.round((1e6 * falseAlarms) / testMessages), recall: Object.fromEntries(recall) };
}

/** Each case runs among the real messages of its time and of the two minutes before, so that no case moves another's reference. */
function injectedCases(messages: readonly FlowMessage[], given: Record<"casesPerKind" | "seed" | "fromMs", number>) {
  const random = seededRandom(given.seed + 1);
  const fills = messages.filter((message) => message.type === "fill");
  const realTrade = () => {
    const { size, taker, buyer, seller } = fills[Math.floor(random() * fills.length)] as (typeof fills)[number];
    return { size, maker: taker === "buy" ? seller : buyer };
  };
  const spanMs = (messages.at(-1)?.timeMs ?? 0) - CASE_MS - given.fromMs;
  const isOwn = ({ account }: AccountWindow): boolean => account === CASE_ACCOUNT;
  return CASE_KINDS.flatMap((kind) =>
    Array.from({ length: given.casesPerKind }, () => {
      const startMs = given.fromMs + random() * spanMs;
      const price = fills.findLast(({ timeMs }) => timeMs <= startMs)?.price ?? 0;
      const around = messages.filter(({ timeMs }) => timeMs > startMs - 2 * MINUTE_MS && timeMs < startMs + CASE_MS);
      const injected = syntheticCase(kind, { random, account: CASE_ACCOUNT, startMs, price, realTrade });
      const flow = [...around, ...injected].sort((a, b) => a.timeMs - b.timeMs);
      return { kind, windows: windowsOf(flow, MINUTE_MS).filter(isOwn), measures: ruleMeasuresOf(flow).filter(isOwn) };
    }),
  );
}
