/** The faults and Byzantine validators of a scenario, as plain data. manifest.ts exports them too. */

import type { MessageKind } from "./message_kinds.ts";
import type { ScheduleRule } from "./schedule.ts";
import type { StrategyName } from "./strategies.ts";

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

/** SC16. `others`: the validators that the fault does not name in any other way. */
export type Role = "leader" | "random" | "minority" | "others";
export type Target = number | Role;

/** The fields of an action that name a role, as the file has them. */
export interface Targets {
  readonly validator?: Role;
  readonly from?: readonly Target[];
  readonly to?: readonly Target[];
  readonly groups?: readonly (readonly Target[])[];
}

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

export type FaultAction =
  /** Validators in different groups cannot reach each other, and one in no group is isolated. A validator may be in several groups: a
   *  bridge is [[0,1,2],[2,3,4]], and a ring of majorities has each validator's neighbourhood as one group. */
  | { readonly type: "partition"; readonly groups: readonly (readonly number[])[] }
  /** One-way: messages from `from` to `to` are lost. */
  | { readonly type: "cut"; readonly from: readonly number[]; readonly to: readonly number[] }
  | {
      readonly type: "link";
      readonly from: readonly number[];
      readonly to: readonly number[];
      /** Empty: all kinds. */
      readonly kinds: readonly MessageKind[];
      readonly loss: number;
      readonly duplicate: number;
      /** Chance that a message takes up to `reorderMs` longer, so that later ones overtake it. */
      readonly reorder: number;
      readonly reorderMs: number;
      readonly extraDelayMs: readonly [number, number];
    }
  | { readonly type: "bandwidth"; readonly from: readonly number[]; readonly to: readonly number[]; readonly bytesPerSecond: number }
  /** Messages wait on the link until the stall is over. */
  | { readonly type: "stall"; readonly from: readonly number[]; readonly to: readonly number[] }
  /** What is in flight either way is lost; the link comes up again at once. */
  | { readonly type: "reset"; readonly from: readonly number[]; readonly to: readonly number[] }
  /** `from` has lost its connections to `to`, which has not noticed; what `to` sends is lost until it does. */
  | { readonly type: "halfOpen"; readonly from: readonly number[]; readonly to: readonly number[] }
  /** The connections stay, and nothing flows from `from` to `to`. */
  | { readonly type: "freeze"; readonly from: readonly number[]; readonly to: readonly number[] }
  /** Scripts one message: its copies arrive after these delays, and with no delays it is lost. The shrinker uses this. */
  | { readonly type: "message"; readonly message: MessageName; readonly delaysMs: readonly number[] }
  /** kill -9, and a restart after `forMs`. `unsynced`: what happens to writes that were not synced yet. With `isPowerCut` a real
   *  validator loses them too. */
  | { readonly type: "crash"; readonly validator: number; readonly unsynced: "kept" | "lost" | "torn"; readonly isPowerCut?: true }
  /** Queries for the name by which its peers list the validator get no response. */
  | { readonly type: "deadName"; readonly validator: number }
  | { readonly type: "pause"; readonly validator: number }
  /** Orderly stop and start again, as a rolling upgrade does. */
  | { readonly type: "upgrade"; readonly validator: number }
  | { readonly type: "lateStart"; readonly validator: number }
  /** The store is gone: the operator starts it again without its key, as an observer. */
  | { readonly type: "wipe"; readonly validator: number }
  /** With `only`, the other files of a real validator can still be written. A simulated one has no index, and ignores it. */
  | { readonly type: "diskFull"; readonly validator: number; readonly only?: "index" }
  | { readonly type: "slowDisk"; readonly validator: number; readonly syncMs: readonly [number, number] }
  /** Corruption that the next start must detect. The validator refuses to start and stays down. */
  | { readonly type: "bitFlip"; readonly validator: number }
  | { readonly type: "truncate"; readonly validator: number }
  /** Restores an old copy of the store. With `hidesCounter` the counter is rolled back too, so the start cannot detect it, and the
   *  validator may equivocate until it sees its own signature on something that it has no record of. */
  | { readonly type: "rollback"; readonly validator: number; readonly saves: number; readonly hidesCounter?: boolean }
  /** The running process executes the block of this height wrongly. When the fault ends, it restarts and replaces its results. */
  | { readonly type: "wrongResult"; readonly validator: number; readonly height: number }
  | { readonly type: "clockSkew"; readonly validator: number; readonly offsetMs: number }
  | { readonly type: "clockDrift"; readonly validator: number; readonly partsPerMillion: number };

export type FaultType = FaultAction["type"];

/** The `nth` (from 0) message of this kind and view (0 where none) from one validator to another in a run. */
export interface MessageName {
  readonly from: number;
  readonly to: number;
  readonly kind: MessageKind;
  readonly view: number;
  readonly nth: number;
}

export interface ByzantineRole {
  readonly validator: number;
  readonly strategy: StrategyName;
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
