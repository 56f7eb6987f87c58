/** The faults and Byzantine validators of a scenario, as plain data. manifest.ts exports them too. */

import type { FaultAction } from "../faults/index.ts";
import type { Targets } from "../faults/roles.ts";
import type { ScheduleRule } from "./schedule.ts";
import type { StrategyFile, StrategyName } from "./strategies.ts";

export type SaveContent = "proposal" | "vote" | "commit" | "timeout" | "admission" | "finality" | "block" | "shares" | "boundary";

/** When a fault begins. Each fires once; the `nth` (from 1) occurrence counts. `save`: just before or after a durable write
 *  that holds such content, so `{ on: "save", content: "vote", edge: "after" }` lies between record and send. */
export type Trigger =
  | { readonly on: "time"; readonly atMs: number }
  | { readonly on: "height"; readonly height: number; readonly validator?: number }
  | { readonly on: "view"; readonly view: number; readonly validator?: number }
  /** A block is proposed that would close its epoch (E4). */
  | { readonly on: "closing"; readonly nth: number }
  | { readonly on: "leader"; readonly validator: number; readonly nth: number }
  | {
      readonly on: "save";
      readonly validator: number;
      readonly content: SaveContent;
      readonly edge: "before" | "after";
      readonly nth: number;
    };

/** A driver passes faults through `unfoldFaults`, which resolves `targets` and `repeat`. */
export interface Fault {
  readonly when: Trigger;
  readonly action: FaultAction;
  /** The fault's duration. If omitted, it lasts until the heal phase (for its validator or link), or ends at once if it is instantaneous. */
  readonly forMs?: number;
  /** SC16: these replace the action's fields of the same names, in which validator 0 stands in for each role. */
  readonly targets?: Targets;
  /** SC17: without `times`, as often as it can begin within the fault phase. */
  readonly repeat?: { readonly everyMs: number; readonly times?: number };
  /** SC18: it is never healed. It has no `forMs`. */
  readonly isPermanent?: true;
  /** SC15: the run is conclusive even if the fault has no effect. */
  readonly isOptional?: true;
  /** The second direction of an earlier fault with `bothWays` (entries.ts). */
  readonly isReverse?: true;
}

export interface ByzantineRole {
  readonly validator: number;
  readonly strategy: StrategyName | StrategyFile;
  /** Chance that it acts in a view. */
  readonly chance: number;
  /** The views in which it acts, instead of `chance`. The shrinker uses this. */
  readonly views?: readonly number[];
  /** The rules of the strategy `scheduled`. */
  readonly schedule?: readonly ScheduleRule[];
  /** SC15: the run is conclusive even if the strategy has no effect. */
  readonly isOptional?: true;
  /** The file lists this strategy in the same entry as the one before it (entries.ts). */
  readonly sharesEntry?: true;
}
