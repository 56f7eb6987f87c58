/** OM10: why a reduce-only order has ended. The chain gives the reason `money` both when margin is lacking and when nothing is left to
 *  reduce (X70), so the account's fills decide. It is pure. */

import type { MarketChange } from "../../client/market_answers.ts";
import type { MarginFill } from "../../modules/margin/wire/history_routes.ts";

export type Gone = Extract<MarketChange, { readonly type: "gone" }>;

/** filled: the order has closed the position itself. positionClosed: something else has. */
export type ReductionEnd = "filled" | "positionClosed";

/** `fills` are those of the order's subaccount and market, the newest first. Undefined if there was still something to reduce, or if they
 *  do not tell. */
export function reductionEndOf(gone: Gone, fills: readonly MarginFill[]): ReductionEnd | undefined {
  // A position passes without the book before the block's matching.
  const last = fills.find(({ height, event }) => height < gone.height || (height === gone.height && (event ?? -1) < gone.index));
  if (last === undefined) return undefined;
  const position = last.startPosition + (last.side === "buy" ? last.size : -last.size);
  if (gone.side === "buy" ? position < 0 : position > 0) return undefined;
  return last.id === gone.id ? "filled" : "positionClosed";
}
