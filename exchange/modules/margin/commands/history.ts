/** `sealstone perp history` lists the past of a margin account, and of a perpetual. */

import { ACCOUNT, integer } from "../../../../command/sdk/command_input.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { describeHistory, describeOrders, HISTORY, queryOf, TIMES } from "../../markets/commands/history.ts";
import { FILL_WORDS, type FundingPaymentView, type MarginFillView, type PastTriggerView } from "../client/history_views.ts";
import { TRIGGER_WORDS } from "../client/views.ts";
import { HOURS_MAX } from "../wire/history_routes.ts";
import { MARKET, OWN, read } from "./options.ts";
import { table, timeOf } from "./text.ts";

const INPUT = { ...ACCOUNT, ...OWN, ...HISTORY } as const;

export const HISTORY_COMMANDS: CommandTable = {
  "perp history": { about: "list past orders, fills, triggers and funding" },
  "perp history orders": read({
    about: "list the orders that have ended, the latest first",
    input: INPUT,
    examples: ["perp history orders --since 24h --from 1"],
    run: (client, input) => client.orderHistory(queryOf(input)),
    text: describeOrders,
  }),
  "perp history fills": read({
    about: "list every change of the positions with its realised profit, the newest first",
    input: INPUT,
    examples: ["perp history fills --market BTC-PERP --from 1"],
    run: (client, input) => client.fillHistory(queryOf(input)),
    text: describeHistory<MarginFillView>(
      {
        time: ({ timeMs }) => timeOf(timeMs),
        contract: ({ symbol }) => symbol,
        kind: ({ kind }) => FILL_WORDS[kind],
        side: ({ side }) => side,
        size: ({ size }) => size,
        price: ({ price }) => price,
        "held before": ({ startPosition }) => startPosition,
        profit: ({ profit }) => profit,
        fee: ({ fee }) => fee,
        payment: ({ payment }) => payment,
      },
      4,
    ),
  }),
  "perp history triggers": read({
    about: "list the stop and take-profit orders that have fired or ended",
    input: INPUT,
    examples: ["perp history triggers --from 1"],
    run: (client, input) => client.triggerHistory(queryOf(input)),
    text: describeHistory<PastTriggerView>(
      {
        ended: ({ timeMs }) => timeOf(timeMs),
        contract: ({ symbol }) => symbol,
        kind: ({ terms }) => terms && TRIGGER_WORDS[terms.kind],
        side: ({ terms }) => terms?.side,
        end: ({ why }) => (why === "positionClosed" ? "position closed" : why),
        id: ({ id }) => id,
        size: ({ terms }) => terms?.size,
        price: ({ terms }) => terms?.triggerPrice,
      },
      5,
    ),
  }),
  "perp history funding": read({
    about: "list the funding that each position has paid, by hour",
    input: INPUT,
    examples: ["perp history funding --since 7d --from 1"],
    run: (client, input) => client.fundingHistory(queryOf(input)),
    text: describeHistory<FundingPaymentView>(
      {
        hour: ({ startMs }) => timeOf(startMs),
        contract: ({ symbol }) => symbol,
        position: ({ size }) => size,
        rate: ({ rate }) => rate,
        paid: ({ paid }) => paid,
      },
      2,
    ),
  }),
  "perp history rates": read({
    about: "list the funding rate, the marks and the open interest of a perpetual, by hour",
    input: { ...MARKET, ...TIMES, "--count <hours>": { about: "how many; default: 24", parse: integer(1, HOURS_MAX), fallback: 24 } },
    examples: ["perp history rates BTC-PERP --count 48"],
    run: (client, { market, since: fromMs, until: toMs, count }) => client.hours(market, { fromMs, toMs, count }),
    text(hours) {
      const rows = hours.map(({ startMs, isComplete, rate, open, high, low, close, openInterest }) => {
        return [`${timeOf(startMs)}${isComplete ? "" : " (partial)"}`, rate, open, high, low, close, openInterest];
      });
      return rows.length === 0 ? "no entries" : table(["hour", "funding/1h", "open", "high", "low", "close", "open interest"], rows, 1);
    },
  }),
};
