/** MK11: checks the options of a table's `list`, for the kernel and its model. */

import { tryFromHex } from "../../types/bytes.ts";
import type { TableApi, Values } from "../../types/modules/declaration.ts";
import { encodedKeyOf, findPrefixError, firstKeyOf, prefixTestOf } from "../../types/modules/key_prefix.ts";
import type { Changes } from "../../types/revisions.ts";
import type { PageRequest } from "./context.ts";

const OPTIONS: readonly string[] = ["limit", "from", "prefix", "cursor"] satisfies (keyof PageRequest)[];

/** The request as the revision reads it. One with a prefix starts at a key that has the prefix. Throws a TypeError. */
export function pageRequestOf(
  table: TableApi,
  request: PageRequest,
  { checkedPages }: Pick<Changes, "checkedPages">,
): PageRequest & { readonly prefix?: Values | undefined } {
  const { limit, from, cursor } = request;
  if (!checkedPages) return { limit, from, cursor };
  const unknown = Object.keys(request).find((option) => !OPTIONS.includes(option));
  if (unknown !== undefined) throw new TypeError(`list has no option "${unknown}". The options are ${OPTIONS.join(", ")}`);
  if (request.prefix === undefined) return { limit, from, cursor };
  const error = findPrefixError(table, request.prefix) ?? (from && table.key.check(from));
  if (error !== undefined) throw new TypeError(error);
  const prefix = request.prefix as Values;
  const start = from ?? firstKeyOf(table, prefix);
  const first = typeof cursor === "string" ? tryFromHex(cursor) : encodedKeyOf(table, start);
  if (first === undefined || !prefixTestOf(table, prefix)(first))
    throw new TypeError("from and cursor must be of a key that has the prefix");
  return { limit, from: start, prefix, cursor };
}
