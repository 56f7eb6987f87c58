/** BR7, BR10: has the claims of an end paid when they are due. */

import { ClientError, orThrow } from "../../../../../client/modules/errors.ts";
import { READ } from "../end.ts";
import { type Direction, pauseAfterFees, RELAYING } from "./events.ts";
import { keepForkFees } from "./fee_reserve.ts";

const CLAIMS_AT_ONCE = 64;
/** A claim whose payee has no account would only cost fees. It is looked at again after this time. */
const BLOCKED_MS = 60_000;

/** Each call takes the next page of claims, so that those which cannot be paid hold back no others. It pays none from the number
 *  `nextClaim` on, since the caller has not checked their packets. */
export function createClaimPayer(direction: Direction): (nowMs: number, nextClaim: number) => Promise<void> {
  const [{ bridge, client, raw }, { signal, report }] = [direction.target, direction];
  let from = 0;
  let blocked = { claims: new Set<number>(), untilMs: 0 };
  /** BR50: transactions in a row that have paid no claim. */
  let misses = { count: 0, untilMs: 0 };
  return async (nowMs, nextClaim) => {
    if (nowMs < misses.untilMs) return;
    if (nowMs >= blocked.untilMs) blocked = { claims: new Set(), untilMs: nowMs + BLOCKED_MS };
    const claims = orThrow(await raw.claimsOf({ bridge, from }, { signal }), READ).value?.claims ?? [];
    const due = claims.filter(({ claim, isDue }) => isDue && claim < nextClaim && !blocked.claims.has(claim)).slice(0, CLAIMS_AT_ONCE);
    const last = (due.length === CLAIMS_AT_ONCE ? due : claims).at(-1);
    from = last === undefined || (from === 0 && due.length === 0 && claims.length < CLAIMS_AT_ONCE) ? 0 : last.claim + 1;
    const payable: number[] = [];
    for (const { claim, to: account, asset } of due) {
      const { available } = await client.read((rpc) => rpc.account({ account, asset }, { nonces: 0, signal }), { signal });
      if (available !== undefined) payable.push(claim);
      blocked.claims.add(claim);
    }
    if (payable.length === 0) return;
    await keepForkFees(direction, "claim", { count: payable.length });
    const operations = payable.map((claim) => raw.operations.claim({ bridge, claim }));
    misses = { count: misses.count + 1, untilMs: nowMs + pauseAfterFees(misses.count) };
    // Another relayer may have paid some of them.
    const { height, results } = await client
      .send(operations, { ...RELAYING, prove: true, atomic: false, signal })
      .catch((error: unknown) => {
        if (error instanceof ClientError && error.receipt !== undefined) return error.receipt;
        for (const claim of payable) blocked.claims.delete(claim);
        throw error;
      });
    const paid = results.filter((result) => result === "ok").length;
    if (paid === 0) return;
    misses = { count: 0, untilMs: 0 };
    report({ type: "claimed", height, claims: paid });
  };
}
