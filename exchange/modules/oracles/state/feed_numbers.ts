/** A feed's number keeps its decimals for ever, so a symbol has one number for each change of them (X276). On a chain without such a
 *  change, nothing here reads a table. */

import type { ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { oracles } from "../api.ts";
import { shiftPrice } from "../wire/feeds.ts";

type Tables = ModuleContext<typeof oracles>["tables"];

/** The present number of this feed's symbol, under which its reports are stored. */
export const latestOf = ({ renumberings }: Tables, feed: number): number =>
  renumberings.count === 0 ? feed : (renumberings.get({ feed })?.latest ?? feed);

/** All numbers of this feed's symbol, the oldest first. */
export function numbersOf(tables: Tables, feed: number): readonly number[] {
  const { renumberings } = tables;
  if (renumberings.count === 0) return [feed];
  const numbers: number[] = [];
  for (let each = latestOf(tables, feed); each !== 0; each = renumberings.get({ feed: each })?.previous ?? 0) numbers.unshift(each);
  return numbers;
}

export function convertPrice({ terms }: Tables, price: number, { from, to }: Readonly<Record<"from" | "to", number>>): number {
  return from === to ? price : shiftPrice(price, (terms.get({ feed: to })?.decimals ?? 0) - (terms.get({ feed: from })?.decimals ?? 0));
}
