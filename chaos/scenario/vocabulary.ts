/** Faults as users write them, with the same names and fields in scenario files, on the command line and in code. fault_schema.ts reads
 *  them, and fault_actions.ts turns them into the actions that drivers perform. */

import type { MessageKind, StrategyName } from "./manifest.ts";

/** Milliseconds, or text with a unit: "150ms", "2s", "1m". */
export type Duration = number | string;

/** One duration, or a range from which each is drawn: "100ms..300ms" or [100, 300]. */
export type DurationRange = Duration | readonly [Duration, Duration];

/** A probability from 0 to 1, or a percentage: "30%". */
export type Chance = number | `${number}%`;

/** A validator's index, a list of indices, or all validators. */
export type Validators = number | readonly number[] | "all";

/** The links from each of `from` to each of `to`. With `bothWays`, also those in the other direction. */
export interface Links {
  readonly from: Validators;
  readonly to: Validators;
  readonly bothWays?: boolean;
}

export interface Messages extends Links {
  /** Affects only these kinds of messages. Defaults to all. */
  readonly kinds?: MessageKind | readonly MessageKind[];
}

/** A fault of a running testnet. Scenario files also have `lateStart`, `clockDrift`, `wrongResult`, `powerCut`, `deadName` and
 *  `message`. */
export type FaultInput =
  /** Only validators that share a group reach each other. */
  | { readonly type: "partition"; readonly groups: readonly (readonly number[])[] }
  /** cut: messages are lost. stall: they wait. reset: the TCP connections break. halfOpen: `from` loses them, and `to` does not notice.
   *  freeze: they stay open, and nothing flows. */
  | ({ readonly type: "cut" | "stall" | "reset" | "halfOpen" | "freeze" } & Links)
  | ({ readonly type: "delay"; readonly by: DurationRange } & Messages)
  | ({ readonly type: "drop" | "duplicate"; readonly chance: Chance } & Messages)
  /** Some messages take up to `by` longer, so that later ones overtake them. */
  | ({ readonly type: "reorder"; readonly chance: Chance; readonly by: Duration } & Messages)
  /** `bytesPerSecond` is a number, or text such as "100kB". */
  | ({ readonly type: "bandwidth"; readonly bytesPerSecond: number | string } & Links)
  /** SIGKILL. With `unsynced: "torn"`, half of a last write is on disk. */
  | { readonly type: "kill"; readonly validator: number; readonly unsynced?: "kept" | "lost" | "torn" }
  /** stop: a clean shutdown. restart: a clean shutdown and a start. pause: SIGSTOP. */
  | { readonly type: "stop" | "restart" | "pause"; readonly validator: number }
  /** Writes fail: all, or `only` those of the index. */
  | { readonly type: "diskFull"; readonly validator: number; readonly only?: "index" }
  /** Empties or corrupts the store of a validator that is not running. */
  | { readonly type: "wipe" | "bitFlip" | "truncate"; readonly validator: number }
  /** Takes the last `saves` writes from the store of a validator that is not running. Without `saves`, restores its backup. */
  | { readonly type: "rollback"; readonly validator: number; readonly saves?: number; readonly hidesCounter?: boolean }
  /** Each durable write takes this long. */
  | { readonly type: "slowDisk"; readonly validator: number; readonly by: DurationRange }
  /** The clock is ahead, or behind if `by` is negative. */
  | { readonly type: "clockSkew"; readonly validator: number; readonly by: Duration }
  /** Replaces the validator's strategies. `chance` is the probability that it misbehaves in a view. */
  | {
      readonly type: "byzantine";
      readonly validator: number;
      readonly strategy: StrategyName | "honest" | readonly StrategyName[];
      readonly chance?: Chance;
      readonly views?: readonly number[];
    };
