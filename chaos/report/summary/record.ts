/** The data that the report shows for one run, on either driver. Times are milliseconds since the first final block. */

import type { Anomaly } from "../../history/checker.ts";
import type { Scenario } from "../../scenario/manifest.ts";
import type { Verdict } from "../../verdict/verdict.ts";
import type { ValidatorState } from "../validator_state.ts";

export interface RunRecord {
  readonly name: string;
  /** What the scenario proves. */
  readonly purpose: string;
  /** The driver's display name, such as "real processes". */
  readonly driver: string;
  readonly replayCommand: string;
  /** The expected outcome. By default all invariants must hold. */
  readonly expect?: Scenario["expect"] | undefined;
  /** Describes the validators whose own signatures prove equivocation. Absent if there are none. */
  readonly guilty?: string | undefined;
  readonly validators: number;
  /** The samples, in order. */
  readonly looks: readonly Look[];
  readonly faults: readonly RecordedFault[];
  /** When all faults had ended. Undefined if the run ended earlier. */
  readonly healedMs: number | undefined;
  /** The longest recovery. Undefined if there was none. */
  readonly recoveryMs: number | undefined;
  readonly endMs: number;
  readonly verdict: Verdict;
  /** In the order in which they were seen. */
  readonly violations: readonly RecordedViolation[];
  /** The calls of clients that violate a check. */
  readonly anomalies?: readonly Anomaly[];
}

export interface Look {
  readonly atMs: number;
  /** The highest final height of any validator so far. */
  readonly finalHeight: number;
  /** The median time to finality of recent transactions. Undefined if there were none. */
  readonly finalityMs: number | undefined;
  readonly validators: readonly {
    readonly state: ValidatorState;
    /** Undefined while the validator does not respond. */
    readonly finalHeight: number | undefined;
    readonly memoryBytes?: number | undefined;
  }[];
}

export interface RecordedFault {
  /** A few words, for the picture. */
  readonly label: string;
  /** A full description. */
  readonly text: string;
  /** The validators that it affects. */
  readonly validators: readonly number[];
  readonly fromMs: number;
  readonly toMs: number;
  /** The milliseconds from its end to the next new final block. never: none came. covered: another fault was active before one came.
   *  active: the run ended first. */
  readonly recovery: number | "never" | "covered" | "active";
}

export interface RecordedViolation {
  readonly invariant: string;
  readonly kind: "safety" | "liveness" | "crash";
  readonly validators: readonly number[];
  readonly detail: string;
  /** Undefined if it was found at the end. */
  readonly atMs?: number | undefined;
  /** A description of the event that revealed it. */
  readonly event?: string | undefined;
}

/** Both drivers fill it in while they run. */
export interface Recorded {
  readonly looks: readonly Look[];
  readonly faults: readonly RecordedFault[];
  readonly healedMs: number | undefined;
  /** The longest recovery. Undefined if there was none. */
  readonly recoveryMs: number | undefined;
  readonly endMs: number;
  readonly guilty?: string | undefined;
}
