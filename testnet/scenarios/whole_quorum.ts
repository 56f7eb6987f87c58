/** Checks that the chain makes progress while a connected quorum runs, whatever happens to the other validators. */

import { isQuorumOf } from "../../chaos/checks/quorum.ts";
import { faultOf } from "../../chaos/faults/index.ts";
import type { FaultAction } from "../../chaos/scenario/manifest.ts";
import { BLOCK_TIME_DRIFT_MS_MAX } from "../../types/limits.ts";
import type { Finding } from "../control/conclusion.ts";
import type { LiveStatus } from "../control/status.ts";
import type { RoleFault } from "../faults/in_force.ts";
import type { LinkFault } from "../faults/port.ts";

/** A link with less loss than this counts as good. */
const LOSS_MAX = 0.1;
const DELAY_MS_MAX = 250;

export interface WholeView {
  readonly states: readonly LiveStatus["validators"][number]["state"][];
  readonly weights: readonly number[];
  readonly faults: readonly LinkFault[];
  /** Validators that may run and yet be unable to vote. */
  readonly impaired?: readonly number[];
}

/** CF15: the validator that this fault may keep from voting, if any. */
export function impairedBy(action: FaultAction | RoleFault): readonly number[] {
  if (action.type === "diskFull") return action.only === undefined ? [action.validator] : [];
  if (action.type === "slowDisk") return action.syncMs[1] > DELAY_MS_MAX ? [action.validator] : [];
  // Two clocks may be off in opposite directions.
  if (action.type === "clockSkew") return 2 * Math.abs(action.offsetMs) > BLOCK_TIME_DRIFT_MS_MAX ? [action.validator] : [];
  return action.type !== "byzantine" && faultOf(action).process === "mayExit" && "validator" in action ? [action.validator] : [];
}

/** The largest set of running validators in which each has good links in both directions to a quorum, itself included, so that any of
 *  them can lead. Empty if there is none, although the chain may still progress. */
export function findWhole({ states, weights, faults, impaired = [] }: WholeView): readonly number[] {
  const isWell = (left: number, right: number): boolean => !faults.some((fault) => harms(fault, left, right) || harms(fault, right, left));
  let whole = states.flatMap((state, validator) => (state === "up" && !impaired.includes(validator) ? [validator] : []));
  for (;;) {
    const next = whole.filter((one) => {
      const observed = whole.filter((other) => other === one || isWell(one, other));
      return isQuorumOf(observed, weights);
    });
    if (next.length === whole.length) return whole;
    whole = next;
  }
}

function harms(fault: LinkFault, from: number, to: number): boolean {
  if (fault.type === "partition") return !fault.groups.some((group) => group.includes(from) && group.includes(to));
  if (!fault.from.includes(from) || !fault.to.includes(to)) return false;
  return fault.type !== "link" || fault.loss > LOSS_MAX || fault.extraDelayMs[1] > DELAY_MS_MAX;
}

export interface GoOnCheck {
  /** `heights` are the final heights by validator, null without a response. CF6: one that catches up is not stuck. */
  observe(view: WholeView & { readonly finalHeight: number; readonly heights?: readonly (number | null)[] }, nowMs: number): void;
  /** One at most. */
  readonly findings: readonly Finding[];
}

/** `stillMsMax` is the longest time that they may need for a block. The first block after a period without such a set counts as recovery,
 *  and may take `settleMsMax` (CF15). `knowsSet` says whether one of these nodes knows the validator set that the weights describe;
 *  otherwise they owe no block. */
export function createGoOnCheck(
  { stillMsMax, settleMsMax }: Readonly<Record<"stillMsMax" | "settleMsMax", number>>,
  knowsSet: (nodes: readonly number[]) => boolean = () => true,
): GoOnCheck {
  let last: { readonly sinceMs: number; readonly height: number; readonly names: string } | undefined;
  const reached = new Map<number, number>();
  let isGoing = false;
  let found: Finding | undefined;

  return {
    observe({ finalHeight, heights = [], ...view }, nowMs) {
      const connected = findWhole(view);
      const whole = knowsSet(connected) ? connected : [];
      const names = whole.join(", ");
      const isNew = last !== undefined && finalHeight > last.height;
      isGoing = whole.length > 0 && (isGoing || isNew);
      const risen = whole.filter((one) => (heights[one] ?? -1) > (reached.get(one) ?? -1));
      for (const one of risen) reached.set(one, heights[one] ?? -1);
      if (last === undefined || isNew || risen.length > 0 || names !== last.names) last = { sinceMs: nowMs, height: finalHeight, names };
      const ms = Math.round(nowMs - last.sinceMs);
      if (whole.length === 0 || ms <= (isGoing ? stillMsMax : Math.max(stillMsMax, settleMsMax))) return;
      const detail = `nothing became final above height ${finalHeight} for ${ms} ms, although ${names} run, and each of them is connected to a quorum`;
      found ??= { invariant: "progress", kind: "liveness", validators: whole, detail };
    },
    get findings() {
      return found === undefined ? [] : [found];
    },
  };
}
