/** The trades of a market and of the bot's own subaccounts, as CCXT's trade structure. */

import type { Side, SubaccountId } from "../../../types/markets/terms.ts";
import { formatGrains, formatPrice, formatSize } from "../../client/catalog.ts";
import type { Fill } from "../../client/market_answers.ts";
import { readMarkets } from "../../client/terms.ts";
import { originOfOrderId } from "../../types/markets/history_routes.ts";
import { readFills } from "../orders/trigger_events.ts";
import { type Connection, countOf } from "./connection.ts";
import { Refusal } from "./errors.ts";
import { type Params, type Structure, timeOf } from "./library.ts";
import { idTextOf } from "./order_request.ts";
import { pageOf, pageOfStructures } from "./pages.ts";

interface OwnFill {
  readonly fill: Fill;
  readonly side: Side;
  readonly account: SubaccountId;
}

const OWN_TRADES = 100;

/** A trade between two takers, or in an auction, has no taking side. CCXT requires one, so it is shown as a purchase. */
export async function fetchTrades(connection: Connection, symbol: string, since?: number, limit?: number): Promise<Structure[]> {
  const market = await connection.market(symbol);
  const fills = await readMarkets(connection.client, (rpc) => rpc.latestFills(market));
  const ofTaker = ({ taker }: Fill) => (taker === "both" ? { side: "buy" } : { side: taker, takerOrMaker: "taker" });
  const trades = await Promise.all(fills.map((fill) => tradeOf(connection, fill, ofTaker(fill))));
  return pageOfStructures(trades, since, limit);
}

/** The first `limit` trades from `since` on, or else the last ones (CL40). */
export async function fetchMyTrades(connection: Connection, symbol?: string, since?: number, limit?: number, params: Params = {}) {
  const [sinceMs, untilMs] = [countOf(since, "since"), countOf(params.until, "until")];
  const count = countOf(limit, "limit") ?? (sinceMs === undefined ? OWN_TRADES : Number.POSITIVE_INFINITY);
  const market = await connection.filter(symbol);
  const accounts = await connection.accounts(market, params);
  const isWanted = ({ timeMs }: Fill): boolean => timeMs >= (sinceMs ?? 0) && timeMs <= (untilMs ?? timeMs);
  const own: OwnFill[] = [];
  const { fills, isComplete } = await readFills(connection.client, accounts[0] as SubaccountId, async (page) => {
    // Trades in options must not count, or a page of them would come back empty and end the bot's loop.
    for (const fill of page.filter(isWanted)) if (await connection.isOffered(fill.market, market)) own.push(...sidesOf(fill, accounts));
    if (sinceMs === undefined && untilMs === undefined) return own.length >= count;
    return (page.at(-1)?.timeMs ?? 0) < (sinceMs ?? own[count - 1]?.fill.timeMs ?? 0);
  });
  const chosen = pageOf(own.toReversed(), ({ fill }) => fill.timeMs, { sinceMs, untilMs, count });
  // An empty page would say that there are no earlier trades.
  if (!isComplete && (sinceMs !== undefined || (untilMs !== undefined && chosen.length === 0)))
    throw new Refusal("BadRequest", `reads back ${fills.length} trades. Give a later \`${sinceMs === undefined ? "until" : "since"}\`.`);
  return Promise.all(chosen.map((each) => ownTradeOf(connection, each)));
}

function sidesOf(fill: Fill, accounts: readonly SubaccountId[]): OwnFill[] {
  return (["buy", "sell"] as const).flatMap((side) => {
    const { owner, subaccount } = side === "buy" ? fill.buyer : fill.seller;
    return accounts.filter((each) => each.owner === owner && each.number === subaccount).map((account) => ({ fill, side, account }));
  });
}

async function ownTradeOf(connection: Connection, { fill, side, account }: OwnFill): Promise<Structure> {
  const market = await connection.marketAt(fill.market);
  const { id, fee } = side === "buy" ? fill.buyer : fill.seller;
  const triggerId = originOfOrderId(id) === "trigger" ? await connection.lookup.triggerIdOf(account, id, fill.timeMs) : undefined;
  const fields = {
    // In an auction both sides of a trade may be the bot's.
    id: `${fill.height}.${fill.index}-${side}`,
    order: idTextOf({ isTrigger: triggerId !== undefined, id: triggerId ?? id }),
    side,
    takerOrMaker: fill.taker === side || fill.taker === "both" ? "taker" : "maker",
    fee: { currency: market.quote.symbol, cost: formatGrains(market.quote, fee) },
  };
  return tradeOf(connection, fill, fields);
}

async function tradeOf(connection: Connection, fill: Fill, fields: Structure): Promise<Structure> {
  const { exchange } = connection;
  const market = await connection.marketAt(fill.market);
  return exchange.safeTrade({
    id: `${fill.height}.${fill.index}`,
    symbol: connection.symbolOf(market),
    ...timeOf(exchange, fill.timeMs),
    order: undefined,
    type: undefined,
    takerOrMaker: undefined,
    price: formatPrice(market, fill.price),
    amount: formatSize(market, fill.size),
    info: fill,
    ...fields,
  });
}
