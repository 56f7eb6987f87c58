/** The RPC routes for the history of margin accounts and perpetuals. Prices are in ticks, sizes in lots, and money is in scaled base
 *  units. */

import { defineRoute } from "../../../../types/rpc/route.ts";
import { count, height, pageSize, wholeMs } from "../../../../types/rpc/values.ts";
import { type Infer, t } from "../../../../types/schema/index.ts";
import {
  fillRole,
  HISTORY_PAGE_MAX,
  historyFields,
  historyParameters,
  ownerParameter,
  signedCount,
  subaccountParameter,
} from "../../../types/markets/history_routes.ts";
import { marketParameter } from "../../../types/markets/routes.ts";
import { chosenTriggerOptions } from "./query_outputs.ts";

export const HOUR_MS = 3_600_000;
export const HOURS_MAX = 1_000;

/** trade, trigger and liquidation are fills in the book, of an own order, a fired trigger or a forced order. takeover: another account took
 *  the position. taken: this account took it, from another or from a fund. fund: an insurance fund's side of a change without the book.
 *  Stored rows hold the position in this list, so only append to it. */
export const FILL_KINDS = ["trade", "trigger", "liquidation", "takeover", "taken", "bankrupt", "deleveraged", "settled", "fund"] as const;
export type FillKind = (typeof FILL_KINDS)[number];

export const TRIGGER_ENDS = ["fired", "cancelled", "positionClosed", "settled", "displaced"] as const;

const parameters = { id: ownerParameter, subaccount: subaccountParameter, ...historyParameters };
const side = t.literal("buy", "sell");
const ticks = count.describe("in ticks");
const errors = {
  notFound: "the chain has no perpetuals, or the node keeps no history of them",
  busy: "the history has not reached the node's state",
};

/** Also the event `marginFill` of the stream. */
export const marginFill = t.object({
  height,
  index: count.describe("among the changes of positions in its block"),
  timeMs: wholeMs,
  owner: t.account,
  subaccount: count,
  market: count,
  kind: t.literal(...FILL_KINDS),
  side,
  price: ticks,
  size: count.describe("in lots"),
  startPosition: signedCount.describe("lots before it; negative: short"),
  profit: signedCount.describe("realised against the average entry price, without fees and funding, in grains"),
  fee: signedCount.describe("in grains; negative: a rebate"),
  payment: signedCount.describe("equity that came with a position that passed without the book, in grains; negative: it left"),
  id: t.nullable(count).describe("of the order; null: there was none"),
  role: t.nullable(fillRole),
  event: t.nullable(count).describe("the index of the fill among the markets' events of its height"),
});
export type MarginFill = Infer<typeof marginFill>;

export const marginFillsRoute = defineRoute({
  method: "GET",
  path: "/v1/margin/accounts/:id/:subaccount/fills",
  summary: "Every change of a margin account's positions, with realised profit, the newest first",
  parameters,
  advice: "for example /v1/margin/accounts/<key>/1/fills?count=20",
  response: t.object({ ...historyFields, fills: t.list(marginFill, HISTORY_PAGE_MAX) }).named("MarginFills"),
  errors,
});

export const allFillsRoute = defineRoute({
  method: "GET",
  path: "/v1/margin/fills",
  summary: "Every change of any margin account's positions, the newest first",
  parameters: { before: historyParameters.before, count: historyParameters.count },
  advice: "for example /v1/margin/fills?before=1200.0&count=20",
  response: t
    .object({
      ...historyFields,
      fromHeight: height.describe("this node has everything from this height on"),
      fills: t.list(marginFill, HISTORY_PAGE_MAX),
    })
    .named("AllMarginFills"),
  errors,
});

const ratePpb = signedCount.describe("what longs paid in this hour, in billionths of their value; negative: shorts paid");

const payment = t.object({
  startMs: wholeMs.describe("the start of the hour"),
  market: count,
  paid: signedCount.describe("in grains; negative: it received"),
  size: signedCount.describe("the last position that it held in this hour, in lots; negative: short"),
  ratePpb,
});
export type FundingPayment = Infer<typeof payment>;

export const fundingPaymentsRoute = defineRoute({
  method: "GET",
  path: "/v1/margin/accounts/:id/:subaccount/funding",
  summary: "The funding of a margin account by hour and position, the newest first. The present hour still grows",
  parameters,
  advice: "for example /v1/margin/accounts/<key>/1/funding?count=24",
  response: t
    .object({ ...historyFields, timeMs: wholeMs.describe("of the block at `toHeight`"), payments: t.list(payment, HISTORY_PAGE_MAX) })
    .named("FundingPayments"),
  errors,
});

const endedTrigger = t.object({
  height,
  index: count.describe("among the triggers that ended in its block"),
  timeMs: wholeMs,
  id: count,
  market: count,
  why: t.literal(...TRIGGER_ENDS),
  orderId: t.nullable(count).describe("of the orders that it sent; null: it did not fire, and was not persistent"),
  terms: t
    .nullable(
      t.object({
        placedMs: wholeMs,
        kind: t.literal("stop", "takeProfit"),
        side,
        isReduceOnly: t.bool,
        triggerPrice: ticks,
        limit: ticks,
        ...chosenTriggerOptions,
        size: count,
      }),
    )
    .describe("null: this node did not see its placement"),
});
export type EndedTrigger = Infer<typeof endedTrigger>;

export const triggerHistoryRoute = defineRoute({
  method: "GET",
  path: "/v1/margin/accounts/:id/:subaccount/triggers",
  summary: "The triggers of a margin account that have fired or ended, the newest first",
  parameters,
  advice: "for example /v1/margin/accounts/<key>/1/triggers?count=20",
  response: t.object({ ...historyFields, triggers: t.list(endedTrigger, HISTORY_PAGE_MAX) }).named("TriggerHistory"),
  errors,
});

const hour = t.object({
  startMs: wholeMs,
  open: ticks,
  high: ticks,
  low: ticks,
  close: ticks,
  ratePpb,
  openInterest: count.describe("lots of all longs at its end"),
  isComplete: t.bool.describe("false: it is the present hour, or this node has missed a part of it"),
});
export type ContractHour = Infer<typeof hour>;

export const contractHoursRoute = defineRoute({
  method: "GET",
  path: "/v1/margin/contracts/:market/hours",
  summary:
    "The marks, the funding rate and the open interest of a perpetual by hour, the newest last. An hour that this node has missed has no entry",
  parameters: { market: marketParameter, fromMs: historyParameters.fromMs, toMs: historyParameters.toMs, count: pageSize(HOURS_MAX, 100) },
  advice: "for example /v1/margin/contracts/2/hours?count=24; with fromMs the first hours from then on, otherwise the last",
  response: t.object({ market: count, hours: t.list(hour, HOURS_MAX) }).named("ContractHours"),
  errors,
});
