/** The views of the index. A later version may only add columns at their end, so that views which users build on them stay valid. */

import type { Dialect } from "./database.ts";

export interface View {
  readonly about: string;
  readonly select: (dialect: Pick<Dialect, "sum" | "day">) => string;
}

export const VIEWS: Readonly<Record<string, View>> = {
  trades: {
    about: "One row for each trade in a book, with both sides.",
    select: () => `SELECT b.time, b.height, b.seq, b.market, b.price, b.size, b.value, b.asset,
  CASE b.role WHEN 'taker' THEN 'buyer' WHEN 'maker' THEN 'seller' ELSE 'both' END AS taker,
  b.account AS buyer, b.subaccount AS buyer_subaccount, b.fee AS buyer_fee,
  s.account AS seller, s.subaccount AS seller_subaccount, s.fee AS seller_fee
FROM fills b JOIN fills s ON s.time = b.time AND s.height = b.height AND s.seq = b.seq + 1
WHERE b.side = 'buy' AND b.role IS NOT NULL`,
  },
  daily_revenue: {
    about: "The table `fees` by day in UTC, without transaction fees.",
    select: ({ sum, day }) => `SELECT ${day("time")} AS day, source, market, asset,
  CAST(sum(trades) AS bigint) AS trades, ${sum("volume")} AS volume, ${sum("paid")} AS paid,
  ${sum("to_fund")} AS to_fund, ${sum("revenue")} AS revenue
FROM fees WHERE source <> 'transaction' GROUP BY 1, 2, 3, 4`,
  },
  daily_statements: {
    about: "The table `balance_changes` by day in UTC. Select one account.",
    select: ({ sum, day }) => `SELECT ${day("time")} AS day, account, book, subaccount, asset,
  ${sum("transferred")} AS transferred, ${sum("traded")} AS traded, ${sum("fees")} AS fees,
  ${sum("funding")} AS funding, ${sum("other")} AS other
FROM balance_changes GROUP BY 1, 2, 3, 4, 5`,
  },
  liquidation_reasons: {
    about: "The table `liquidations`, with the rule behind each step.",
    select: () => `SELECT time, height, seq, account, subaccount, step, market, side, size, price, mark,
  equity, maintenance, asset, CASE step
    WHEN 'call' THEN 'equity was below 1.25 times the maintenance margin'
    WHEN 'order' THEN 'equity was below the maintenance margin'
    WHEN 'takeover' THEN 'equity was too low to wait for the book'
    WHEN 'bankrupt' THEN 'equity was below 0 at the new marks'
    ELSE 'the insurance fund could not carry the opposite position' END AS reason
FROM liquidations`,
  },
};
