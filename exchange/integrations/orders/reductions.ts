/** OM10: why a reduce-only order has ended. The chain gives the reason `money` both when margin is lacking and when nothing is left to
 *  reduce (X70), so the account's fills decide. It is pure. */

import type { MarketChange } from "../../client/market_answers.ts";
import type { FillsPage } from "./venue.ts";

export type Gone = Extract<MarketChange, { readonly type: "gone" }>;

/** filled: the order has closed the position itself. positionClosed: something else has, or there never was one. */
export type ReductionEnd = "filled" | "positionClosed";

/** The page is that of the order's subaccount and market. Undefined if there was still something to reduce, or if it does not tell. */
export function reductionEndOf(gone: Gone, { fills, next, knownFromMs }: FillsPage): ReductionEnd | undefined {
  // A position passes without the book before the block's matching.
  const last = fills.find(({ height, event }) => height < gone.height || (height === gone.height && (event ?? -1) < gone.index));
  if (last === undefined) return next === null && knownFromMs === 0 ? "positionClosed" : undefined;
  const position = last.startPosition + (last.side === "buy" ? last.size : -last.size);
  if (gone.side === "buy" ? position < 0 : position > 0) return undefined;
  return last.id === gone.id ? "filled" : "positionClosed";
}
