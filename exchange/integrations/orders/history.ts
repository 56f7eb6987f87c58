/** OM9: lists the orders and triggers of a subaccount that have ended. The node lists them by their end, and clients ask by their
 *  placement. A trigger that has fired is one entry, together with its order. */

import { inputError } from "../../../client/modules/errors.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import { triggerHistoryRoute } from "../../modules/margin/wire/history_routes.ts";
import { HISTORY_PAGE_MAX, orderHistoryRoute } from "../../types/markets/history_routes.ts";
import { type Found, foundOf, type Lookup } from "./lookup.ts";
import { isLive } from "./order.ts";

export interface EndedQuery {
  readonly market?: number | undefined;
  readonly hasOrders: boolean;
  readonly hasTriggers: boolean;
  /** The result has all that were placed from `sinceMs` on. Without it, it has at least the last `count`. Both count only what
   *  `isWanted` accepts. */
  readonly sinceMs?: number | undefined;
  readonly count: number;
  readonly isWanted: (found: Found) => boolean | Promise<boolean>;
}

interface Page {
  readonly found: readonly Found[];
  /** When its last entry ended. */
  readonly endMs: number | undefined;
  readonly next: string | null;
}

const PAGES_MAX = 50;

export const placedMsOf = ({ terms, outcome }: Found): number | undefined =>
  (terms.isTrigger ? undefined : outcome?.placedMs) ?? terms.sentMs;

/** In no particular order. Throws ClientError "badInput" if that takes more than 10,000 entries. */
export async function listEnded(lookup: Lookup, account: SubaccountId, query: EndedQuery): Promise<Found[]> {
  const { client, sent } = lookup;
  const filter = { id: account.owner, subaccount: account.number, market: query.market, fromMs: query.sinceMs, count: HISTORY_PAGE_MAX };

  async function readOrders(before: string | undefined): Promise<Page> {
    const { orders, next } = await client.read((rpc) => rpc.call(orderHistoryRoute, { ...filter, before }));
    const found = orders.flatMap(({ id, market, side, origin, price, height, why, averagePrice, placedMs, timeMs, ...sums }): Found[] => {
      if (origin === "trigger") return [];
      const name = { account, isTrigger: false, id };
      const known = sent.known(name);
      const isSame = known?.market === market && known.side === side && known.rejection === undefined && (known.height ?? 0) <= height;
      const terms = { ...(isSame && known), ...name, market, side, price: price ?? (isSame ? known.price : undefined) };
      const nullable = { why: why ?? undefined, averagePrice: averagePrice ?? undefined, placedMs: placedMs ?? undefined };
      return [foundOf(terms, { ...sums, ...nullable, timeMs: timeMs ?? undefined })];
    });
    return { found, endMs: orders.at(-1)?.timeMs ?? undefined, next };
  }

  async function readTriggers(before: string | undefined): Promise<Page> {
    const { triggers, next } = await client.read((rpc) => rpc.call(triggerHistoryRoute, { ...filter, before }));
    const found: Found[] = [];
    for (const end of triggers) {
      const each = await lookup.foundOfEnd(account, end);
      if (each !== undefined && !isLive(each)) found.push(each);
    }
    return { found, endMs: triggers.at(-1)?.timeMs, next };
  }

  const hasTriggers = query.hasTriggers && (await lookup.health(account)) !== undefined;
  return (await Promise.all([query.hasOrders ? readAll(readOrders, query) : [], hasTriggers ? readAll(readTriggers, query) : []])).flat();
}

async function readAll(read: (before: string | undefined) => Promise<Page>, { sinceMs, count, isWanted }: EndedQuery): Promise<Found[]> {
  const all: Found[] = [];
  let before: string | undefined;
  for (let pages = 0; pages < PAGES_MAX; pages++) {
    const { found, endMs = Number.POSITIVE_INFINITY, next } = await read(before);
    for (const each of found) if ((placedMsOf(each) ?? 0) >= (sinceMs ?? 0) && (await isWanted(each))) all.push(each);
    // What is not read yet was placed before it ended.
    const isEnough = sinceMs === undefined && all.filter((each) => (placedMsOf(each) ?? 0) > endMs).length >= count;
    if (isEnough || next === null) return all;
    before = next;
  }
  if (sinceMs === undefined && all.length > 0) return all;
  throw inputError(`reads back ${PAGES_MAX * HISTORY_PAGE_MAX} orders. Give a later time.`);
}
