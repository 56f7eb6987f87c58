/** `sealstone spot history`, and the options and tables that `perp history` shares with it. */

import type { HistoryQuery, PastOrderView, TradeView, TradingHistory } from "../../../../client/index.ts";
import { durationOf } from "../../../../command/duration.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { formatTable } from "../../../../command/result.ts";
import { ACCOUNT, type InputOf, integer, type Parse, SIGNER } from "../../../../command/sdk/command_input.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { parseUtcTime } from "../../../../command/utc_time.ts";
import { HISTORY_PAGE_MAX } from "../../../types/markets/history_routes.ts";
import { read } from "./options.ts";
import { timeOf } from "./text.ts";

/** A time without a zone is in UTC, as the tables print it. */
const pastTime: Parse<number> = (text, { name }) => {
  if (/^[\d.]+ ?[a-z]/i.test(text))
    return Math.max(0, Date.now() - durationOf(text, { name, plainUnit: "s", minMs: 0, maxMs: 36_500 * 86_400_000 }));
  const ms = parseUtcTime(text);
  if (ms !== undefined) return ms;
  throw usageFailure(`${name} must be a time such as 2026-12-01 or 2026-12-01T14:30Z, or a duration before now such as 24h`);
};

export const TIMES = {
  "--since <time>": { about: "such as 2026-12-01T14:30Z, or 24h for a day ago", parse: pastTime },
  "--until <time>": { about: "in the same form", parse: pastTime },
} as const;

export const HISTORY = {
  "--market <market>": "a symbol or a number; default: all",
  ...TIMES,
  "--count <entries>": { about: "how many; default: 20", parse: integer(1, HISTORY_PAGE_MAX), fallback: 20 },
  "--before <cursor>": "continue an earlier list, which ends with this cursor",
} as const;

type Input = InputOf<typeof HISTORY & typeof ACCOUNT> & { readonly subaccount?: number };

export const queryOf = ({ account: owner, subaccount, market, since: fromMs, until: toMs, count, before }: Input): HistoryQuery => ({
  owner,
  subaccount,
  market,
  fromMs,
  toMs,
  count,
  before,
});

/** `columns` has the heads and what stands below them. Those from `numbersFrom` on are aligned to the right. */
export function describeHistory<Entry>(
  columns: Readonly<Record<string, (entry: Entry) => string | number | undefined>>,
  numbersFrom: number,
): (history: TradingHistory<Entry>) => string {
  const heads = Object.keys(columns);
  const right = heads.map((_, column) => column).slice(numbersFrom);
  return ({ entries, next, knownFromMs }) => {
    const rows = entries.map((entry) => Object.values(columns).map((cellOf) => String(cellOf(entry) ?? "-")));
    return [
      rows.length === 0 ? "no entries" : formatTable([heads, ...rows], { right }),
      ...(next === undefined ? [] : [`For earlier entries, add: --before ${next}`]),
      ...(next === undefined && knownFromMs > 0 ? [`This node has no entries from before ${timeOf(knownFromMs)}.`] : []),
    ].join("\n");
  };
}

export const describeOrders = describeHistory<PastOrderView>(
  {
    ended: ({ timeMs }) => timeOf(timeMs),
    order: ({ id, origin }) => (origin === "order" ? id : origin),
    market: ({ symbol }) => symbol,
    side: ({ side }) => side,
    end: ({ why, isComplete }) => `${why ?? "filled"}${isComplete ? "" : " (may lack earlier fills)"}`,
    size: ({ size }) => size,
    limit: ({ price }) => price,
    filled: ({ filled }) => filled,
    average: ({ averagePrice }) => averagePrice,
    fee: ({ fee }) => fee,
  },
  5,
);

const INPUT = { ...ACCOUNT, ...SIGNER, "--subaccount <number>": { about: "default: all", parse: integer(0, 65_535) }, ...HISTORY } as const;

export const HISTORY_COMMANDS: CommandTable = {
  "spot history": { about: "list the past orders and fills of an account" },
  "spot history orders": read({
    about: "list the orders that have ended, the latest first",
    input: INPUT,
    examples: ["spot history orders --since 24h --from 1"],
    run: (client, input) => client.markets.orderHistory(queryOf(input)),
    text: describeOrders,
  }),
  "spot history fills": read({
    about: "list fills by time and market, the newest first",
    input: INPUT,
    examples: ["spot history fills --market ETH/USD --since 2026-12-01 --from 1"],
    run: (client, input) => client.markets.fillHistory(queryOf(input)),
    text: describeHistory<TradeView>(
      {
        time: ({ timeMs }) => timeOf(timeMs),
        order: ({ id, origin }) => (origin === "order" ? id : origin),
        market: ({ symbol }) => symbol,
        side: ({ side }) => side,
        role: ({ role }) => role,
        size: ({ size }) => size,
        price: ({ price }) => price,
        fee: ({ fee }) => fee,
      },
      5,
    ),
  }),
};
