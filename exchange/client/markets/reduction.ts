/** X238: whether an amendment reduces an order or replaces it, in spot markets and contracts alike. It is pure. */

import type { NewOrder } from "../market_operations.ts";

type Compared = Pick<NewOrder, "size"> & { readonly [Key in Exclude<keyof NewOrder, "size">]?: NewOrder[Key] | undefined };

/** Whether only the open size falls. A chain with the rule `shrinking` then lets the order keep its id and its place. */
export const isReduction = (old: Compared, next: Compared): boolean => next.size < old.size && keyOf(old) === keyOf(next);

const keyOf = ({ market, subaccount, side, price, mode = "limit", isReduceOnly = false, tillMs = 0 }: Compared): string =>
  [market, subaccount, side, price, mode, isReduceOnly, tillMs].join();
