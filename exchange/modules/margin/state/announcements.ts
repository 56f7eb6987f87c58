/** X501: the announcements that wait until a contract has a live price and its traders could leave. This reads tables and never the store,
 *  since it counts as the venue's work, which must not depend on a cache. */

import type { Announced } from "../../../types/venue/announcement.ts";
import { oracles } from "../../oracles/api.ts";
import { announcedCallOf } from "../earlier/operations.ts";
import { GAP_MS, MARGIN_LIMITS } from "../limits.ts";
import type { MarginContext } from "./context.ts";

/** `resuming`: in a grace period, or in the breaker's auctions, which follow one. */
type Interruption = "stale" | "resuming";

export function mustWait(context: MarginContext, announced: Announced): boolean {
  const { setFeed } = oracles.operations;
  if (announced.module === oracles.id && announced.operation === setFeed.number)
    return isFeedResuming(context, setFeed.decode(announced.payload, 0)?.symbol ?? "");
  const call = announcedCallOf(announced);
  if (call?.name === "setTerms" || call?.name === "setTick" || call?.name === "settleContract" || call?.name === "repayFromFund")
    return isInterrupted(context, call.input.market);
  return false;
}

export const isInterrupted = (context: MarginContext, market: number): boolean => interruptionOf(context, market) !== undefined;

/** Other reporters are the remedy for a stale contract, so they do not wait for one. */
function isFeedResuming(context: MarginContext, symbol: string): boolean {
  const feed = context.oracles.feedOf(symbol);
  if (feed === 0) return false;
  const numbers = context.oracles.numbersOf(feed);
  const { entries } = context.tables.listings.list({ limit: MARGIN_LIMITS.contractsMax });
  return entries.some(({ key, value }) => numbers.includes(value.feed) && interruptionOf(context, key.market) === "resuming");
}

function interruptionOf({ tables, block }: MarginContext, market: number): Interruption | undefined {
  const row = tables.marks.get({ market });
  if (row === undefined || row.mark === 0 || row.status === "settling") return undefined;
  if (row.status === "stale") return "stale";
  // The venue's hook runs before margin's, so the status does not show a gap before this block yet.
  const hasGap = block.timeMs - row.validMs >= GAP_MS;
  return row.status === "grace" || hasGap || row.breakerUntilMs !== 0 ? "resuming" : undefined;
}
