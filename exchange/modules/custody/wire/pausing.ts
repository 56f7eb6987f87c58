/** When a watcher pauses the contract: for a request (CU83), or for a deficit (CU111). */

/** What a watcher knows about a pending request. */
export interface Suspect {
  readonly request: { readonly payableAtMs: number };
  /** When this process first saw it. */
  readonly sinceMs: number;
  readonly verdict: "unknown" | "genuine" | "forged";
}

/** A state from before the request may lack a true record. A quarter of the delay allows for the clocks of the two chains. */
export const provableFromMsOf = ({ payableAtMs }: Suspect["request"], payDelayMs: number): number =>
  payableAtMs - payDelayMs + payDelayMs / 4;

/** The request that a pause names now, of those given oldest first. The newest is the last that can be paid, so it stays pending. */
export function pauseReasonOf<Watched extends Suspect>(
  watched: readonly Watched[],
  { nowMs, payDelayMs, graceMs }: Readonly<Record<"nowMs" | "payDelayMs" | "graceMs", number>>,
): Watched | undefined {
  const isOverdue = ({ request, sinceMs }: Suspect): boolean => nowMs >= request.payableAtMs - payDelayMs / 2 && nowMs >= sinceMs + graceMs;
  return watched.findLast((each) => each.verdict === "forged" || (each.verdict === "unknown" && isOverdue(each)));
}

export interface Shortfall {
  /** The module's, in smallest units. */
  readonly deficit: bigint;
  readonly isUnderRepair: boolean;
  /** The contract's. */
  readonly pendingCount: number;
}

/** A repair shows a deficit until the true entries are back, and makes no record meanwhile. */
export const isDeficitToPause = ({ deficit, isUnderRepair, pendingCount }: Shortfall): boolean =>
  deficit > 0n && (!isUnderRepair || pendingCount > 0);
