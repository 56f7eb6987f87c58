/** Decides whether the chain is finalizing, and if not, why. It uses the statuses of all responding nodes and the testnet's knowledge of
 *  its faults. */

import type { Voting, VotingState } from "../../../types/rpc/status.ts";
import { isQuorum } from "../../../types/votes/validator_set.ts";
import { capitalized } from "../words.ts";

export interface Witness {
  readonly name: string;
  /** Undefined if the node does not respond. */
  readonly said: Said | undefined;
}

interface Said {
  readonly finalHeight: number;
  readonly whyNotFinal: string | undefined;
  readonly voting?: Pick<Voting, "validators"> | undefined;
}

export interface ResultInput {
  readonly witnesses: readonly Witness[];
  /** When any node last reported a new final height. Undefined if none has. */
  readonly lastFinalMs: number | undefined;
  readonly nowMs: number;
  /** TN60: why the testnet says that nothing becomes final. It knows its faults, so its word counts at once. */
  readonly reportedWhy: string | undefined;
  /** The validators that the testnet knows to be down, cut off or not signing. */
  readonly reportedAbsent?: readonly number[] | undefined;
  readonly weights: readonly number[];
}

export interface Verdict {
  readonly state: "final" | "stopped" | "starting" | "unknown";
  readonly word: string;
  readonly sentence: string;
}

/** An idle chain makes a block each second, and a failed leader costs a few hundred milliseconds. */
const QUIET_MS_MAX = 4_000;

export function verdictOf(input: ResultInput): Verdict {
  const { witnesses, lastFinalMs, nowMs, reportedWhy } = input;
  const answering = witnesses.filter(({ said }) => said !== undefined);
  if (answering.length === 0 && witnesses.length > 0) {
    const silence = witnesses.length === 1 ? "The node does not respond" : `None of the ${witnesses.length} nodes responds`;
    return { state: "unknown", word: "No response", sentence: sentenceCase(reportedWhy ?? `${silence}. This page keeps trying.`) };
  }
  const height = Math.max(0, ...answering.map(({ said }) => said?.finalHeight ?? 0));
  if (height === 0 || witnesses.length === 0) {
    return {
      state: "starting",
      word: "Starting",
      sentence: sentenceCase(reportedWhy ?? commonReason(answering) ?? "waiting for the first final block"),
    };
  }
  if (reportedWhy !== undefined || lastFinalMs === undefined || nowMs - lastFinalMs > QUIET_MS_MAX) {
    const why = reportedWhy ?? commonReason(answering) ?? "no node reports a reason";
    return { state: "stopped", word: "Not final", sentence: sentenceCase(why) };
  }
  return { state: "final", word: "Final", sentence: describeVoters(input) };
}

/** For the banner of a page that sends. Undefined while the chain finalizes. */
export const troubleOf = ({ state, word, sentence }: Verdict): string | undefined =>
  state === "final" ? undefined : `${word}. ${sentence}`.trim();

/** The reason that the most nodes report. */
function commonReason(witnesses: readonly Witness[]): string | undefined {
  const counts = new Map<string, number>();
  for (const { name, said } of witnesses) {
    const reason = said?.whyNotFinal?.replaceAll("this node", name);
    if (reason !== undefined) counts.set(reason, (counts.get(reason) ?? 0) + 1);
  }
  return [...counts].sort(([, left], [, right]) => right - left)[0]?.[0];
}

/** Describes which validators vote, and whether the chain tolerates another failure. */
function describeVoters({ witnesses, weights, reportedAbsent = [] }: ResultInput): string {
  const statuses = witnesses.map(({ said }) => said);
  const states = weights.map((_, validator) => votingStateOf(validator, statuses));
  const silent = states.flatMap((state, validator) => (state === "silent" || reportedAbsent.includes(validator) ? [validator] : []));
  if (silent.length === 0 && (states.length === 0 || states.includes("unknown"))) return "New blocks become final.";
  if (silent.length === 0) return weights.length === 1 ? "The only validator votes." : `All ${weights.length} validators vote.`;
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const present = weights.filter((_, index) => !silent.includes(index));
  const weight = present.reduce((sum, each) => sum + each, 0);
  const isNarrow = !isQuorum(weight - Math.max(...present), total);
  const who = `${listNames(silent)} ${silent.length === 1 ? "does" : "do"} not vote`;
  // Blocks become final, so some of the silent ones are only late.
  if (!isQuorum(weight, total)) return `${who} in time.`;
  const whose = `${who}; the others have a quorum`;
  return isNarrow ? `${whose}, but one more failure would stop the chain.` : `${whose}.`;
}

/** Z20: silent if at least half of the nodes that can tell say so, as in the alert ValidatorSilent. */
export function votingStateOf(validator: number, statuses: readonly (Pick<Said, "voting"> | undefined)[]): VotingState {
  const states = statuses.map((status) => status?.voting?.validators[validator] ?? "unknown").filter((state) => state !== "unknown");
  if (states.length === 0) return "unknown";
  return 2 * states.filter((state) => state === "silent").length >= states.length ? "silent" : "voting";
}

const listNames = (validators: readonly number[]): string => validators.map((index) => `v${index}`).join(", ");

function sentenceCase(text: string): string {
  const whole = /^v\d/.test(text) ? text : capitalized(text);
  return /[.!?]$/.test(whole) ? whole : `${whole}.`;
}
