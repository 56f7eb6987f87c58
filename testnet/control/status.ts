/** How a live testnet stands: is it final, who is behind, which faults are active, and why nothing is final. Made of one look at all
 *  validators and of what the testnet did to them. */

import { isQuorumOf } from "../../simulator/checks/quorum.ts";
import type { GuestRow } from "../guests/guests.ts";
import type { ClusterSample } from "../monitor.ts";

/** absent: it was never started yet. ended: by itself. refused: its store is damaged or an old copy, and it does not start. byzantine: up, and told to misbehave. */
export type ValidatorState = "up" | "byzantine" | "paused" | "stopped" | "killed" | "ended" | "refused" | "starting" | "absent";

export interface ValidatorRow {
  readonly validator: number;
  readonly state: ValidatorState;
  /** Null while it does not answer. */
  readonly finalHeight: number | null;
  /** Final blocks that others have and it has not. */
  readonly behind: number | null;
  readonly view: number | null;
  readonly waitsFor: string | null;
  readonly memoryBytes: number | null;
  readonly rpc: string | null;
}

export interface LiveStatus {
  readonly name: string;
  /** Did something become final a moment ago, and do all agree on it? */
  readonly isFinal: boolean;
  readonly finalHeight: number;
  /** False: whatever validators do, the faults and the processes that do not run leave no quorum. */
  readonly canDecide: boolean;
  /** Since the last new final block was seen. */
  readonly quietMs: number;
  /** Why nothing becomes final; null when something does. */
  readonly why: string | null;
  readonly faults: readonly { readonly fault: string; readonly forMs: number }[];
  readonly loadPerSecond: number;
  readonly transactionsFinal: number;
  /** Half of the transactions that became final lately took less, from acceptance on; null where there were none. */
  readonly finalityMs: number | null;
  readonly validators: readonly ValidatorRow[];
  /** Processes that joined; none: left out. */
  readonly guests?: readonly GuestRow[];
}

/** An idle chain has a block each second, and a lost leader costs a few hundred milliseconds. */
export const QUIET_MS_MAX = 4_000;

export interface StatusView {
  readonly name: string;
  readonly sample: ClusterSample;
  readonly states: readonly ValidatorState[];
  /** By validator. */
  readonly weights: readonly number[];
  readonly rpcs: ReadonlyMap<number, string>;
  /** Does the second hear the first, as far as faults go? */
  readonly isOpen: (from: number, to: number) => boolean;
  readonly lastFinalMs: number;
  readonly nowMs: number;
  readonly faults: readonly { readonly label: string; readonly sinceMs: number }[];
  readonly loadPerSecond: number;
  readonly transactionsFinal: number;
  readonly finalityMs: number | undefined;
  /** What validators disagree about. */
  readonly conflicts: readonly string[];
}

export function statusOf(view: StatusView): LiveStatus {
  const { sample, states, nowMs } = view;
  const { finalHeight } = sample;
  const validators = states.map((state, validator): ValidatorRow => {
    const status = sample.statuses.get(validator);
    return {
      validator,
      state,
      finalHeight: status?.finalHeight ?? null,
      behind: status === undefined ? null : finalHeight - status.finalHeight,
      view: status?.view ?? null,
      // The verdict takes one of these sentences, and there nobody knows who said it.
      waitsFor:
        status?.whyNotFinal?.replaceAll("this node", `v${validator}`) ?? (state === "up" ? (sample.silent.get(validator) ?? null) : null),
      memoryBytes: status?.memoryBytes ?? null,
      rpc: view.rpcs.get(validator) ?? null,
    };
  });
  const quietMs = Math.max(0, Math.round(nowMs - view.lastFinalMs));
  const noQuorum = noQuorumMessage(view);
  const why = conflictMessage(view) ?? noQuorum ?? (quietMs > QUIET_MS_MAX ? waitingMessage(validators) : undefined);
  return {
    name: view.name,
    isFinal: why === undefined,
    finalHeight,
    canDecide: canDecide(view),
    quietMs,
    why: why ?? null,
    faults: view.faults.map(({ label, sinceMs }) => ({ fault: label, forMs: Math.round(nowMs - sinceMs) })),
    loadPerSecond: view.loadPerSecond,
    transactionsFinal: view.transactionsFinal,
    finalityMs: view.finalityMs === undefined ? null : Math.round(view.finalityMs),
    validators,
  };
}

function conflictMessage({ conflicts }: StatusView): string | undefined {
  return conflicts.length === 0 ? undefined : `validators disagree about what is final: ${conflicts.join("; ")}`;
}

/** Nobody can gather the votes of a quorum: certain, whatever the validators are waiting for. */
function noQuorumMessage({ states, weights, isOpen }: StatusView): string | undefined {
  // A node outside the present validator set weighs 0.
  const up = states.flatMap((state, validator) =>
    (state === "up" || state === "byzantine") && weights[validator] !== 0 ? [validator] : [],
  );
  const heardBy = up.map((to) => up.filter((from) => from === to || isOpen(from, to)));
  if (heardBy.some((observed) => isQuorumOf(observed, weights))) return undefined;
  const needed = quorumWords(weights);
  if (!isQuorumOf(up, weights))
    return `${needed}, and ${up.length === 0 ? "none is" : `only ${nameAll(up)} ${up.length === 1 ? "is" : "are"}`} up`;
  const groups = [...new Set(heardBy.map(nameAll))].map((names) => `{${names}}`);
  const most = Math.max(0, ...heardBy.map((observed) => observed.length));
  return `${needed}, but the faults leave nobody who hears more than ${most}: ${groups.join(" ")}`;
}

function quorumWords(weights: readonly number[]): string {
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const quorum = Math.floor((2 * total) / 3) + 1;
  if (weights.every((weight) => weight === 1)) return `a quorum is ${quorum} of ${weights.length} validators`;
  return `a quorum weighs ${quorum} of ${total} (validators weigh ${weights.join(", ")})`;
}

/** Is there a quorum whose messages can reach one validator, directly or through others? One that just starts may take part already. */
function canDecide({ states, weights, isOpen }: StatusView): boolean {
  const running = states.flatMap((state, validator) => (["up", "byzantine", "starting"].includes(state) ? [validator] : []));
  return running.some((to) => {
    const observed = new Set([to]);
    for (const hearer of observed) for (const from of running) if (isOpen(from, hearer)) observed.add(from);
    return isQuorumOf([...observed], weights);
  });
}

/** What most of them say; the table has the rest. */
function waitingMessage(rows: readonly ValidatorRow[]): string {
  const counts = new Map<string, number>();
  for (const { waitsFor } of rows) if (waitsFor !== null) counts.set(waitsFor, (counts.get(waitsFor) ?? 0) + 1);
  const [first] = [...counts].sort(([, left], [, right]) => right - left);
  return first === undefined ? "no validator says what it waits for" : first[0];
}

const nameAll = (validators: readonly number[]): string => validators.join(", ");

/** Validators are asked one after the other: a single block of difference says nothing. */
const BEHIND_MIN = 2;

/** For people: the verdict first. */
export function describeStatus(status: LiveStatus): string {
  const {
    name,
    isFinal,
    finalHeight,
    quietMs,
    why,
    faults,
    loadPerSecond,
    transactionsFinal,
    finalityMs,
    validators,
    guests = [],
  } = status;
  const verdict = isFinal
    ? `${name} is final: height ${finalHeight}, last block ${seconds(quietMs)} ago`
    : `${name}: NOTHING BECOMES FINAL, still at height ${finalHeight} after ${seconds(quietMs)}`;
  const load = loadPerSecond === 0 ? "none" : `${loadPerSecond} transactions/s`;
  const rows = validators.map(({ validator, state, finalHeight: height, behind, view, waitsFor }) => [
    String(validator),
    state,
    height === null ? "–" : String(height),
    behind === null ? "–" : behind < BEHIND_MIN ? "" : `${behind} behind`,
    view === null ? "–" : String(view),
    isFinal && behind !== null && behind < BEHIND_MIN ? "" : (waitsFor ?? ""),
  ]);
  return [
    verdict,
    ...(why === null ? [] : [`  why     ${why}`]),
    ...(faults.length === 0 ? ["  faults  none"] : faults.map(({ fault, forMs }) => `  fault   ${fault}, for ${seconds(forMs)}`)),
    `  load    ${load}, ${transactionsFinal} final so far${finalityMs === null ? "" : `, lately after ${finalityMs} ms`}`,
    "",
    ...tableOf([["validator", "state", "height", "", "view", "waits for"], ...rows]),
    ...guests.map(({ guest, state, finalHeight: height, rpc }) => `  ${guest} ${state}, height ${height ?? "–"}, ${rpc ?? "no RPC"}`),
  ].join("\n");
}

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

function tableOf(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return rows.map((row) => `  ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  ")}`.trimEnd());
}
