/** Removes a feed that nothing uses (X334). Its numbers keep their terms and lose their indices, so no number is used twice. */

import type { ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { oracles } from "../api.ts";
import { numbersOf } from "./feed_numbers.ts";
import { lowestBoundOf, reportsOf } from "./feed_store.ts";
import type { FeedUser } from "./service.ts";

type Context = ModuleContext<typeof oracles>;

/** On a chain that has removed no feed, it reads no row. */
export const isRemoved = ({ terms, indices }: Context["tables"], feed: number): boolean =>
  indices.count < terms.count && !indices.has({ feed });

export const isInUse = (context: Context, feed: number, users: readonly FeedUser[]): boolean =>
  lowestBoundOf(context, feed) !== undefined || users.some((uses) => numbersOf(context.tables, feed).some(uses));

export function removeFeed(context: Context, symbol: string, users: readonly FeedUser[]) {
  const { tables, emit } = context;
  const feed = tables.numbers.get({ symbol })?.feed;
  if (feed === undefined) return "feedNotFound";
  if (isInUse(context, feed, users)) return "feedInUse";
  for (const { reporter } of reportsOf(context, feed)) tables.reports.delete({ feed, reporter });
  for (const number of numbersOf(tables, feed)) {
    tables.indices.delete({ feed: number });
    tables.farJumps.delete({ feed: number });
  }
  tables.numbers.delete({ symbol });
  emit.feedRemoved({ feed });
  return "ok";
}
