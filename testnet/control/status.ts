/** The status of a live testnet: whether it finalizes, who is behind, which faults are active, and why finality has stopped. It combines
 *  one poll of all validators with the testnet's own actions. */

import { isQuorumOf } from "../../chaos/checks/quorum.ts";
import type { ValidatorState } from "../../chaos/report/validator_state.ts";
import { STANDING_WORDS, standingOf } from "../../client/group_standing.ts";
import { toHex } from "../../types/bytes.ts";
import { type Equivocation, earliestEquivocations } from "../../types/rpc/equivocation.ts";
import type { GuestRow } from "../guests/guests.ts";
import type { ClusterSample } from "../monitor/monitor.ts";
import type { ValidatorStatus } from "../monitor/rpc_shapes.ts";
import { describeSignerRow, type SignerRow } from "../signers/rows.ts";
import { type Group, quorumsOf, reachingOf } from "./quorum.ts";

export interface ValidatorRow {
  readonly validator: number;
  readonly state: ValidatorState;
  /** False if it runs and signs nothing, as after a wipe. Null while the validator does not respond. */
  readonly isSigning: boolean | null;
  /** Null while the validator does not respond. */
  readonly finalHeight: number | null;
  /** How many final blocks it lags behind the others. */
  readonly behind: number | null;
  readonly view: number | null;
  readonly waitsFor: string | null;
  readonly memoryBytes: number | null;
  readonly rpc: string | null;
}

export interface LiveStatus {
  /** With `--regions`: the validators take these in turn. */
  readonly regions?: readonly string[];
  readonly name: string;
  /** Whether a block was finalized recently and all validators agree. */
  readonly isFinal: boolean;
  readonly finalHeight: number;
  /** False if the faults and the stopped processes make a quorum impossible. */
  readonly canDecide: boolean;
  /** The time since the last new final block was seen. */
  readonly quietMs: number;
  /** Why finality has stopped, or null if it has not. */
  readonly why: string | null;
  /** The validators that reach each other. At most one group has a quorum. */
  readonly groups: readonly Group[];
  /** One message for each validator that is proven to have equivocated. Absent if there is none. */
  readonly equivocations?: readonly string[];
  readonly faults: readonly { readonly fault: string; readonly forMs: number }[];
  readonly loadPerSecond: number;
  /** Describes what modules send beside that load, such as traders. Absent if they send nothing. */
  readonly traffic?: readonly string[];
  readonly transactionsFinal: number;
  /** The median time from acceptance to finality of recent transactions. Null if there were none. */
  readonly finalityMs: number | null;
  readonly validators: readonly ValidatorRow[];
  /** The validators with a remote signer. Absent if there are none. */
  readonly signers?: readonly SignerRow[];
  /** Processes that were added later. Absent if there are none. */
  readonly guests?: readonly GuestRow[];
}

/** An idle chain makes a block each second, and a failed leader costs a few hundred milliseconds. */
export const QUIET_MS_MAX = 4_000;

export interface StatusView {
  readonly name: string;
  readonly sample: ClusterSample;
  readonly states: readonly ValidatorState[];
  /** By validator. */
  readonly weights: readonly number[];
  readonly rpcs: ReadonlyMap<number, string>;
  /** Whether the faults let messages pass from `from` to `to`. */
  readonly isOpen: (from: number, to: number) => boolean;
  readonly lastFinalMs: number;
  readonly nowMs: number;
  readonly faults: readonly { readonly label: string; readonly sinceMs: number }[];
  readonly loadPerSecond: number;
  readonly traffic?: readonly string[] | undefined;
  readonly transactionsFinal: number;
  readonly finalityMs: number | undefined;
  /** The validators' disagreements. */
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
      isSigning: status === undefined ? null : isSigning(status),
      finalHeight: status?.finalHeight ?? null,
      behind: status === undefined ? null : finalHeight - status.finalHeight,
      view: status?.view ?? null,
      // The verdict quotes one of these messages without its source, so the message must name the validator.
      waitsFor:
        status?.whyNotFinal?.replaceAll("this node", `v${validator}`) ?? (state === "up" ? (sample.silent.get(validator) ?? null) : null),
      memoryBytes: status?.memoryBytes ?? null,
      rpc: view.rpcs.get(validator) ?? null,
    };
  });
  const quietMs = Math.max(0, Math.round(nowMs - view.lastFinalMs));
  const { groups, why: noQuorum } = quorumsOf({ ...view, notSigning: notSigningOf(validators) });
  const equivocations = earliestEquivocations(states.map((_, validator) => sample.statuses.get(validator)?.equivocations));
  const why = conflictMessage(view) ?? noQuorum ?? (quietMs > QUIET_MS_MAX ? waitingMessage(validators) : undefined);
  return {
    name: view.name,
    isFinal: why === undefined,
    finalHeight,
    canDecide: canDecide(view),
    quietMs,
    why: why ?? null,
    groups,
    ...(equivocations.length > 0 && { equivocations: equivocations.map(describeEquivocation) }),
    faults: view.faults.map(({ label, sinceMs }) => ({ fault: label, forMs: Math.round(nowMs - sinceMs) })),
    loadPerSecond: view.loadPerSecond,
    ...(view.traffic === undefined || view.traffic.length === 0 ? {} : { traffic: view.traffic }),
    transactionsFinal: view.transactionsFinal,
    finalityMs: view.finalityMs === undefined ? null : Math.round(view.finalityMs),
    validators,
  };
}

export const notSigningOf = (rows: readonly ValidatorRow[]): number[] =>
  rows.flatMap((row) => (row.isSigning === false ? row.validator : []));

function conflictMessage({ conflicts }: StatusView): string | undefined {
  return conflicts.length === 0 ? undefined : `validators disagree about what is final: ${conflicts.join("; ")}`;
}

function describeEquivocation({ validator, view, first, second }: Equivocation): string {
  const shortHex = (hex: string): string => `${hex.slice(0, 8)}…`;
  const signed = [first, second].map(
    ({ kind, blockHash, signature }) => `${kind} for ${shortHex(blockHash)} (signature ${shortHex(toHex(signature))})`,
  );
  return `v${validator} equivocated in view ${view}: it signed a ${signed.join(" and a ")}`;
}

/** A stop lasts until an operator ends it. A node with a remote signer signs only while it holds the lease. */
const isSigning = ({ hasStoppedSigning, hasDiverged, signer }: ValidatorStatus): boolean =>
  hasStoppedSigning !== true && !hasDiverged && (signer?.role ?? "active") === "active";

/** The bound for the check that nothing becomes final without a quorum, which must never accuse a chain wrongly. So it asks only whether
 *  the messages of a quorum can reach one validator in any way, and a starting validator counts, since it may already take part. */
function canDecide({ states, weights, isOpen }: StatusView): boolean {
  const running = states.flatMap((state, validator) => (["up", "byzantine", "starting"].includes(state) ? [validator] : []));
  return running.some((to) => isQuorumOf(reachingOf(to, running, isOpen), weights));
}

/** The most common reason. The table shows the others. */
function waitingMessage(rows: readonly ValidatorRow[]): string {
  const counts = new Map<string, number>();
  for (const { waitsFor } of rows) if (waitsFor !== null) counts.set(waitsFor, (counts.get(waitsFor) ?? 0) + 1);
  const [first] = [...counts].sort(([, left], [, right]) => right - left);
  return first === undefined ? "no validator says what it waits for" : first[0];
}

/** Validators are polled one after another, so a difference of one block is not lag. */
const BEHIND_MIN = 2;

/** Formats the status as text, with the verdict first. */
export function describeStatus(status: LiveStatus): string {
  const {
    name,
    isFinal,
    finalHeight,
    quietMs,
    why,
    groups,
    equivocations = [],
    faults,
    loadPerSecond,
    transactionsFinal,
    finalityMs,
    validators,
    traffic = [],
    signers = [],
    guests = [],
  } = status;
  const verdict = isFinal
    ? `${name} is final: height ${finalHeight}, last block ${seconds(quietMs)} ago`
    : `${name}: NOTHING BECOMES FINAL, still at height ${finalHeight} after ${seconds(quietMs)}`;
  const load = [...(loadPerSecond === 0 ? [] : [`${loadPerSecond} transactions/s`]), ...traffic].join(", ") || "none";
  const rows = validators.map(({ validator, state, isSigning: signs, finalHeight: height, behind, view, waitsFor }) => [
    String(validator),
    signs === false ? `${state}, not signing` : state,
    `${height ?? "–"}${behind === null || behind < BEHIND_MIN ? "" : ` (${behind} behind)`}`,
    view === null ? "–" : String(view),
    isFinal && behind !== null && behind < BEHIND_MIN ? "" : (waitsFor ?? ""),
  ]);
  return [
    verdict,
    ...(why === null ? [] : [`  why     ${why}`]),
    ...(faults.length === 0 ? ["  faults  none"] : faults.map(({ fault, forMs }) => `  fault   ${fault}, for ${seconds(forMs)}`)),
    ...(groups.length > 1 ? [`  groups  ${groups.map((group) => describeGroup(group, status)).join("; ")}`] : []),
    ...equivocations.map((message) => `  proven  ${message}`),
    `  load    ${load}, ${transactionsFinal} final so far${finalityMs === null ? "" : `, lately after ${finalityMs} ms`}`,
    "",
    ...tableOf([["validator", "state", "height", "view", "waits for"], ...rows]),
    ...signers.map((row) => `  ${describeSignerRow(row)}`),
    ...guests.map(({ guest, state, finalHeight: height, rpc }) => `  ${guest} ${state}, height ${height ?? "–"}, ${rpc ?? "no RPC"}`),
  ].join("\n");
}

const describeGroup = (group: Group, status: LiveStatus): string =>
  `{${group.validators.join(", ")}}: ${STANDING_WORDS[standingOf(group, status)]}`;

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

function tableOf(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)));
  return rows.map((row) => `  ${row.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join("  ")}`.trimEnd());
}
