/** The RPC routes for the history of an account, for its agents, and for the tickers of all markets. Prices are in ticks, sizes in lots,
 *  and money is in scaled base units. */

import { defineRoute, parameter } from "../../../types/rpc/route.ts";
import {
  accountParameter,
  count,
  eventPositionParameter,
  HEIGHT_MAX,
  height,
  LIST_MAX,
  pageSize,
  wholeMs,
} from "../../../types/rpc/values.ts";
import { t } from "../../../types/schema/index.ts";
import { ORDER_ID_MAX, SENT_ORDER_ID_FIRST } from "./markets.ts";
import { agentRoute, marketParameter, orderRoute, tickerRoute } from "./routes.ts";

export const HISTORY_PAGE_MAX = 200;
/** A subaccount has at most 16 agents with rights. */
export const AGENTS_LISTED_MAX = 1_024;

/** X70: the order of a fired trigger has this id plus the trigger's `sequence`. The sent orders below it are forced. */
export const TRIGGERED_ORDER_ID_FIRST = SENT_ORDER_ID_FIRST + 2 ** 32;

export const ORDER_ORIGINS = ["order", "quote", "trigger", "liquidation"] as const;
export type OrderOrigin = (typeof ORDER_ORIGINS)[number];

export function originOfOrderId(id: number): OrderOrigin {
  if (id < SENT_ORDER_ID_FIRST) return id < ORDER_ID_MAX ? "order" : "quote";
  return id < TRIGGERED_ORDER_ID_FIRST ? "liquidation" : "trigger";
}

const SUBACCOUNT = "an account is 64 lower-case hex digits, a subaccount a number from 0 to 65535";
const time = (name: string, meaning: string) =>
  parameter(t.integer(0, HEIGHT_MAX).describe(`${meaning}, in ms since 1970`), { isOptional: true, error: `${name} must be a time in ms` });

export const ownerParameter = accountParameter(SUBACCOUNT);
export const subaccountParameter = parameter(t.u16.describe("the number of the subaccount"), { error: SUBACCOUNT });

/** What all histories take. They list the newest entry first. */
export const historyParameters = {
  market: parameter(marketParameter, { isOptional: true }),
  fromMs: time("fromMs", "only entries from this time on"),
  toMs: time("toMs", "only entries up to this time"),
  before: parameter(eventPositionParameter, { isOptional: true }),
  count: pageSize(HISTORY_PAGE_MAX, 50),
};

const knownFromMs = wholeMs.describe("this node has everything from this time on, in ms since 1970; 0: from the start");

/** What all histories respond with, beside their entries. */
export const historyFields = {
  toHeight: height.describe("the last height that is indexed"),
  knownFromMs,
  next: t
    .nullable(t.string)
    .describe("`before` of the next page; null: this is the last one. A page before the last may be short or empty"),
};

export const signedCount = t.integer(-Number.MAX_SAFE_INTEGER);
export const fillRole = t.literal("maker", "taker", "both").describe("both: sealed orders crossed, or an auction");

const ofAccount = { id: ownerParameter, subaccount: parameter(subaccountParameter, { isOptional: true }) };
const origin = t.literal(...ORDER_ORIGINS).describe("the chain sends the orders of triggers and liquidations");
const NO_HISTORY = { notFound: "the chain has no markets, or the node keeps no history of them" };
const { toHeight: _, ...outcome } = orderRoute.response.shape;

const endedOrder = t.object({
  subaccount: count,
  ...outcome,
  origin,
  price: t.nullable(count).describe("its limit, in ticks; null: it was filled on arrival, and no event has its limit"),
  isComplete: t.bool.describe("false: it may have fills before `knownFromMs`, which the sums lack"),
});

export const orderHistoryRoute = defineRoute({
  method: "GET",
  path: "/v1/accounts/:id/orders",
  summary: "The orders of an account that have ended, the latest end first. Quotes are left out",
  parameters: { ...ofAccount, ...historyParameters },
  advice: "for example /v1/accounts/<key>/orders?subaccount=0&count=20",
  response: t.object({ ...historyFields, orders: t.list(endedOrder, HISTORY_PAGE_MAX + 1) }).named("OrderHistory"),
  errors: NO_HISTORY,
});

const trade = t.object({
  height,
  index: count.describe("among the events of its height"),
  timeMs: wholeMs,
  subaccount: count,
  market: count,
  id: count.describe("of the order"),
  origin,
  side: t.literal("buy", "sell"),
  role: fillRole,
  price: count.describe("in ticks"),
  size: count.describe("in lots"),
  fee: signedCount.describe("in grains of the quote asset; negative: a rebate"),
  left: count.describe("lots of the order that are open afterwards"),
});

export const tradeHistoryRoute = defineRoute({
  method: "GET",
  path: "/v1/accounts/:id/trades",
  summary: "An account's own side of its fills, by time, the newest first. A fill between its own subaccounts gives two entries",
  parameters: { ...ofAccount, ...historyParameters },
  advice: "for example /v1/accounts/<key>/trades?subaccount=0&fromMs=1798000000000",
  response: t.object({ ...historyFields, trades: t.list(trade, HISTORY_PAGE_MAX + 1) }).named("TradeHistory"),
  errors: NO_HISTORY,
});

const { rights, market, tillMs } = agentRoute.response.shape;

export const agentsRoute = defineRoute({
  method: "GET",
  path: "/v1/accounts/:id/agents",
  summary: "Up to 1,024 agents that have rights in an account's subaccounts, expired ones included",
  parameters: ofAccount,
  advice: "for example /v1/accounts/<key>/agents?subaccount=1",
  response: t
    .object({
      height,
      timeMs: wholeMs.describe("the time of the block at `height`, in ms since 1970"),
      agents: t.list(t.object({ key: t.account, subaccount: count, rights, market, tillMs }), AGENTS_LISTED_MAX),
    })
    .named("Agents"),
  errors: { notFound: "the chain has no markets" },
});

const { height: __, timeMs, knownFromMs: tradesFromMs, ...ticker } = tickerRoute.response.shape;

export const tickersRoute = defineRoute({
  method: "GET",
  path: "/v1/tickers",
  summary: "The last price, the best prices and the 24-hour figures of every market",
  response: t.object({ height, timeMs, knownFromMs: tradesFromMs, tickers: t.list(t.object(ticker), LIST_MAX) }).named("Tickers"),
  errors: NO_HISTORY,
});
