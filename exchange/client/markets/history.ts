/** Reads the history of an account, its agents, and all tickers. All of it is one node's word (CL6). */

import { checkKeys, inputError, show } from "../../../client/modules/errors.ts";
import { idOf } from "../../../client/modules/session.ts";
import { HEIGHT_MAX } from "../../../types/rpc/values.ts";
import { agentsRoute, HISTORY_PAGE_MAX, orderHistoryRoute, tickersRoute, tradeHistoryRoute } from "../../types/markets/history_routes.ts";
import { findMarket, isSettled, type MarketInfo } from "../catalog.ts";
import { type MarketName, type MarketsContext, wholeNumberOf } from "./context.ts";
import * as views from "./history_views.ts";
import { type TickerView, tickerViewOf } from "./views.ts";

export interface OfOwner {
  /** Default: the client's account, or the one that it serves as an agent. */
  readonly owner?: string | undefined;
  readonly subaccount?: number | undefined;
}

export interface HistoryQuery extends OfOwner {
  readonly market?: MarketName | undefined;
  /** In ms since 1970. Both ends are included. */
  readonly fromMs?: number | undefined;
  readonly toMs?: number | undefined;
  /** `next` of the page before. */
  readonly before?: string | undefined;
  /** From 1 to 200; default: 50. */
  readonly count?: number | undefined;
}

export interface MarketsHistoryClient {
  /** The tickers of all markets, perpetuals included, in one request. */
  tickers(): Promise<readonly TickerView[]>;
  /** The agents that have rights, expired ones included. Without `subaccount` those of all subaccounts. */
  agents(account?: OfOwner): Promise<readonly views.AgentView[]>;
  /** The orders that have ended, also those of triggers and liquidations. Without `subaccount` those of all subaccounts. */
  orderHistory(query?: HistoryQuery): Promise<views.TradingHistory<views.PastOrderView>>;
  /** The account's side of its fills in the book. Without `subaccount` those of all subaccounts. */
  fillHistory(query?: HistoryQuery): Promise<views.TradingHistory<views.TradeView>>;
}

interface Page<Row> {
  readonly rows: readonly Row[];
  readonly next: string | null;
  readonly knownFromMs: number;
  readonly toHeight: number;
}

type Filter = Omit<HistoryQuery, "owner" | "subaccount" | "market"> & { readonly market: number | undefined };

const COUNT_DEFAULT = 50;
/** A node ends a page early if few of the entries that it looks through are of the market. So many pages are joined. */
const PAGES_MAX = 16;

export function historyClientOf(context: MarketsContext): MarketsHistoryClient {
  const { client } = context;
  return {
    async tickers() {
      const { tickers, ...shared } = await client.read((rpc) => rpc.call(tickersRoute, {}));
      return context.lookUp((catalog) => {
        // A market that is newer than the cached catalog makes this throw, and the catalog is read again.
        const newest = tickers.at(-1);
        if (newest !== undefined) findMarket(catalog, newest.market);
        const listed = new Map(catalog.markets.map((each) => [each.market, each]));
        return tickers.flatMap((each) => {
          const market = listed.get(each.market);
          return market === undefined || isSettled(market) ? [] : tickerViewOf(market, { ...shared, ...each });
        });
      });
    },
    async agents(given = {}) {
      checkKeys(given, ["owner", "subaccount"], "agents({ subaccount: 1 })");
      const account = await accountOf(context, given);
      return views.agentViewsOf(await client.read((rpc) => rpc.call(agentsRoute, account)));
    },
    orderHistory: (query = {}) => orderHistory(context, query),
    async fillHistory(query = {}) {
      const account = await accountOf(context, query);
      return readHistory(context, query, views.tradeViewOf, async (filter) => {
        const { trades, ...page } = await client.read((rpc) => rpc.call(tradeHistoryRoute, { ...account, ...filter }));
        return { ...page, rows: trades };
      });
    },
  };
}

export async function orderHistory(context: MarketsContext, query: HistoryQuery): Promise<views.TradingHistory<views.PastOrderView>> {
  const account = await accountOf(context, query);
  return readHistory(context, query, views.pastOrderViewOf, async (filter) => {
    const { orders, ...page } = await context.client.read((rpc) => rpc.call(orderHistoryRoute, { ...account, ...filter }));
    return { ...page, rows: orders };
  });
}

/** Validates the query, reads pages until one is full, and converts the rows. */
export async function readHistory<Row extends { readonly market: number }, Entry>(
  context: MarketsContext,
  query: HistoryQuery,
  viewOf: (market: MarketInfo, row: Row) => Entry,
  readPage: (filter: Filter) => Promise<Page<Row>>,
): Promise<views.TradingHistory<Entry>> {
  checkKeys(query, ["owner", "subaccount", "market", "fromMs", "toMs", "before", "count"], "orderHistory({ count: 20 })");
  const { count = COUNT_DEFAULT, before } = query;
  if (!Number.isInteger(count) || count < 1 || count > HISTORY_PAGE_MAX)
    throw inputError(`\`count\` must be a whole number from 1 to ${HISTORY_PAGE_MAX}, not ${show(count)}.`);
  const filter = { ...timesOf(query), market: await pastMarketOf(context, query.market) };
  let page = await readPage({ ...filter, before, count });
  const { toHeight } = page;
  const rows = [...page.rows];
  for (let pages = 1; pages < PAGES_MAX && rows.length < count && page.next !== null; pages++) {
    page = await readPage({ ...filter, before: page.next, count: count - rows.length });
    rows.push(...page.rows);
  }
  const named = rows.map(({ market }) => market);
  const entries = await context.lookUpPast(named, (catalog) => rows.map((row) => viewOf(findMarket(catalog, row.market), row)));
  return { entries, next: page.next ?? undefined, knownFromMs: page.knownFromMs, toHeight };
}

export function timesOf(query: Pick<HistoryQuery, "fromMs" | "toMs">): Pick<HistoryQuery, "fromMs" | "toMs"> {
  const timeOf = (name: "fromMs" | "toMs") => (query[name] === undefined ? undefined : wholeNumberOf(query[name], name, HEIGHT_MAX + 1));
  return { fromMs: timeOf("fromMs"), toMs: timeOf("toMs") };
}

/** Any market of the chain, since a margin account may also hold futures and options. */
const pastMarketOf = async (context: MarketsContext, name: MarketName | undefined): Promise<number | undefined> =>
  name === undefined ? undefined : (await context.lookUpMarket(name, (catalog) => findMarket(catalog, name))).market;

/** An agent reads the subaccount that it serves, unless it names an owner. */
async function accountOf(context: MarketsContext, { owner, subaccount: given }: OfOwner) {
  const subaccount = given === undefined ? undefined : wholeNumberOf(given, "subaccount", 2 ** 16);
  if (owner !== undefined) return { id: idOf(owner, "owner"), subaccount };
  const served = await context.tradedFor({ subaccount });
  return { id: served.owner, subaccount: served.owner === context.account ? subaccount : served.number };
}
