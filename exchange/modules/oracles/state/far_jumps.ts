/** A move far beyond the margin rates on a feed (X280) waits five minutes before it becomes the index (X281), and longer if the guardian
 *  holds the feed (X282). Pure arithmetic. */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { oracles } from "../api.ts";
import { FAR_JUMP } from "../wire/feeds.ts";
import { type Index, isBeyond, secondOf } from "./median.ts";

export type FarJump = ValuesOf<typeof oracles.tables.farJumps.value>;

interface FeedSecond {
  readonly last: Index;
  /** What the index would be without this rule. */
  readonly proposed: Index;
  readonly jumpPpm: number;
  /** The lowest initial rate or haircut on the feed. Undefined if nothing is valued at it. */
  readonly ratePpm: number | undefined;
  readonly timeMs: number;
  /** X500: the guardian's hold ends by this. */
  readonly deadlineTimeMs: number;
}

const NOT_WAITING = { farMedian: 0, waitedSeconds: 0 };

export const firstFarJumpOf = (price: number): FarJump => ({ reference: price, nextReference: price, heldUntilMs: 0, ...NOT_WAITING });

/** Returns the feed's index and its row for this second, in which it has a median. */
export function applyFarJumpRule(row: FarJump, second: FeedSecond): { readonly index: Index; readonly row: FarJump } {
  const { last, proposed, ratePpm, timeMs } = second;
  const { median } = proposed;
  const restarted = { ...firstFarJumpOf(median), heldUntilMs: row.heldUntilMs };
  if (last.price === 0) return { index: proposed, row: restarted };

  const isApart = (from: number, rates: number): boolean =>
    isBeyond({ price: Math.max(median, from), from: Math.min(median, from), ppm: rates * Math.max(FAR_JUMP.ratePpmMin, ratePpm ?? 0) });
  const isFarStep = isApart(last.price, FAR_JUMP.stepRates) && isApart(row.reference, FAR_JUMP.stepRates);
  const isFar = isFarStep || isApart(row.reference, FAR_JUMP.totalRates);
  const wasWaiting = row.waitedSeconds > 0;
  const isHeld = second.deadlineTimeMs < row.heldUntilMs;
  const mustWait = isFar || (wasWaiting && !hasReturned(row, second));
  if (ratePpm === undefined || !mustWait) {
    const isNewPeriod = proposed.status === "valid" && periodOf(timeMs) !== periodOf(last.validMs);
    const references = isNewPeriod && !isHeld ? { reference: row.nextReference, nextReference: median } : {};
    return { index: proposed, row: { ...row, ...references, ...NOT_WAITING } };
  }

  const waitedSeconds = wasWaiting && !isApart(row.farMedian, FAR_JUMP.stepRates) ? row.waitedSeconds + 1 : 1;
  if (waitedSeconds > FAR_JUMP.waitSeconds && !isHeld && proposed.status === "valid") return { index: proposed, row: restarted };
  const jumpSecond = proposed.jumpSecond || last.jumpSecond || secondOf(timeMs);
  return {
    index: { ...proposed, status: "jumping", price: last.price, validMs: last.validMs, jumpSecond },
    row: { ...row, farMedian: median, waitedSeconds },
  };
}

const periodOf = (timeMs: number): number => Math.floor(secondOf(timeMs) / FAR_JUMP.referenceSeconds);

/** Whether the median lies between the last index and the reference, or within the jump limit of one of them. */
function hasReturned({ reference }: FarJump, { last, proposed: { median }, jumpPpm }: FeedSecond): boolean {
  const nearest = Math.min(Math.max(median, Math.min(last.price, reference)), Math.max(last.price, reference));
  return !isBeyond({ price: median, from: nearest, ppm: jumpPpm });
}
