/** Δ grows gradually: however long a view lasts, the next view's Δ is at most nine times larger. Its sample raises Δ 4.125-fold at
 *  most (LT1), and the back-off doubles that (LT2). Otherwise one long wait for an absent validator would make every later silent leader
 *  cost seconds. */

import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { reporterOf } from "./violations.ts";

const GROWTH_MAX = 9;

const reportViolation = reporterOf("progress", "liveness");

/** The views that a validator entered in one turn. All are reported with the Δ of the last one. */
interface Turn {
  readonly atUs: number;
  /** Δ before the turn; undefined if the turn includes a start. */
  readonly fromMs: number | undefined;
  toMs: number;
  views: number;
  view: number;
}

export function createDeltaStepsChecker({ honest }: Pick<CheckedCluster, "honest">): Checker {
  const turns = new Map<number, Turn>();

  function validate(validator: number, { fromMs, toMs, views, view }: Turn, atUs: number): Violation | undefined {
    if (fromMs === undefined || toMs <= fromMs * GROWTH_MAX ** views) return undefined;
    const detail = `Validator ${validator} has raised Δ from ${fromMs} ms to ${toMs} ms on entering view ${view}; one view raises it ${GROWTH_MAX}-fold at most.`;
    return reportViolation(atUs, [validator], detail);
  }

  return {
    invariant: "progress",
    interests: ["enteredView"],
    observe(event) {
      if (event.type !== "enteredView" || event.deltaMs === undefined || !honest.has(event.validator)) return undefined;
      const { validator, atUs, view, deltaMs: toMs } = event;
      const last = turns.get(validator);
      // The process may have ended in the middle of its last turn.
      if (last === undefined || event.by === "start") {
        turns.set(validator, { atUs, fromMs: undefined, toMs, views: 0, view });
        return undefined;
      }
      if (last.atUs === atUs) {
        Object.assign(last, { toMs, views: last.views + 1, view });
        return undefined;
      }
      turns.set(validator, { atUs, fromMs: last.toMs, toMs, views: 1, view });
      return validate(validator, last, atUs);
    },
  };
}
