/** DA12: version 1 has no table `space`, and keeps its entry under the key 1 of `counters`. No other file of the product knows this. */

import type { ModuleContext, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { blobs } from "../api.ts";

type Context = Pick<ModuleContext<typeof blobs>, "api" | "tables">;
type Space = ValuesOf<typeof blobs.tables.space.value>;

const KEY = { id: 1 };

export const readSpace = (context: Context): Space | undefined =>
  context.api.version === 1 ? readCounter(context) : context.tables.space.get({});

export function writeSpace({ api, tables }: Context, space: Space): void {
  if (api.version === 1) tables.counters.put(KEY, { announced: space.keptKib, certified: space.firstBlob });
  else tables.space.put({}, space);
}

export function migrateSpace(context: Context): void {
  const space = readCounter(context);
  if (space === undefined) return;
  context.tables.counters.delete(KEY);
  context.tables.space.put({}, space);
}

function readCounter({ tables }: Context): Space | undefined {
  const counter = tables.counters.get(KEY);
  return counter && { keptKib: counter.announced, firstBlob: counter.certified };
}
