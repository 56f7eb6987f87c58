/** The output of the market commands in ticks, lots and scaled base units (`--raw`), and their messages for failures. */

import { MAY_BE_PUBLIC } from "../../../../client/exposure.ts";
import type { BookAnswer, Fill, ListedMarket, MarketList, OrderStatus, SubaccountAnswer, TradeResult } from "../../../../client/index.ts";
import { CommandFailure } from "../../../../command/failure.ts";
import { describeFailure } from "../../../../command/sdk/node_option.ts";
import { MARKET_CODE_DESCRIPTIONS } from "../../../../types/markets/codes.ts";
import { type CodeDescription, OPERATION_CODE_DESCRIPTIONS } from "../../../../types/transactions/result_codes.ts";
import { ORDER_ID_MAX } from "../../../types/markets/markets.ts";

/** Explains the minimum order value. */
export function leastOrderIn({ market, quote, tickValue, orderValueMin }: ListedMarket): string {
  return `In market ${market}, price · size · ${tickValue} must reach ${orderValueMin} grains of asset ${quote}; when you sell, the price counts up to the best one in the book.`;
}

export const NO_SUBACCOUNT = "You have no such subaccount. The first `sealstone spot deposit`, `buy` or `sell` opens it.";

/** What a code means, and what to do. Nodes of later releases may have others. */
export function adviceOn(codeName: string): string {
  if (codeName === "subaccountNotFound") return NO_SUBACCOUNT;
  const known: Readonly<Record<string, CodeDescription>> = { ...OPERATION_CODE_DESCRIPTIONS, ...MARKET_CODE_DESCRIPTIONS };
  const description = known[codeName];
  return description === undefined
    ? `${codeName} is a code that this release does not know.`
    : `${description.meaning} ${description.advice}`;
}

const WHY_UNSENT: Readonly<Record<string, string>> = {
  generating: "the validators are still generating their sealing key; try again in a moment",
  emptyBook: "the other side of the book is empty; give a --price to place a resting order",
  unprovenPrice: "the node has not proven the market's price; give a --price, or use another node",
};

/** The failure for a transaction without a result. */
export function failureOfTrade(result: Exclude<TradeResult, { type: "executed" }>, node: string): CommandFailure {
  const last = "mayHappenUntil" in result ? result.mayHappenUntil : undefined;
  const warning = "mayBePublic" in result ? ` ${MAY_BE_PUBLIC}` : "";
  const doubt = (typeof last === "number" ? ` (it may still be executed, up to height ${last})` : "") + warning;
  if (result.type === "failed" || (result.type === "notSent" && result.reason === "unanswered")) {
    const { failure } = result;
    const code = failure.type === "refused" && !failure.canRetry ? "usage" : "liveness";
    return new CommandFailure(code, `${result.type === "notSent" ? "not sent: " : ""}${describeFailure(failure, node)}${doubt}`);
  }
  if (result.type === "notSent") return new CommandFailure("liveness", `not sent: ${WHY_UNSENT[result.reason] ?? result.reason}`);
  if (result.type === "dropped") return new CommandFailure("liveness", `${result.refusal.code}: ${result.refusal.advice}${doubt}`);
  const until = typeof result.mayHappenUntil === "number" ? `, up to height ${result.mayHappenUntil}` : "";
  return new CommandFailure(
    "liveness",
    `not executed in time; it may still be${until}: see ${node}/v1/transactions/${result.transaction.hash}`,
  );
}

export function describeOutcome(id: number, { status, why, filledSize, averagePrice }: OrderStatus): string {
  const price = averagePrice === undefined ? "" : ` at ${Number(averagePrice.toFixed(2))}`;
  return `order ${id} is ${status}${why === undefined ? "" : ` (${why})`}, ${filledSize} filled${price}`;
}

export function describeSubaccount({ holdings, orders }: Pick<SubaccountAnswer, "holdings" | "orders">): string {
  const money = holdings.map(({ asset, free, reserved }) => [asset, free, reserved].map(String));
  const open = orders.map(({ id, market, side, size, price }) => [id < ORDER_ID_MAX ? id : "quote", market, side, size, price].map(String));
  const listed = open.length === 0 ? "no open orders" : table([["id", "market", "side", "size", "price"], ...open]);
  return `${table([["asset", "free", "reserved"], ...money])}\n\n${listed}`;
}

export function describeMarkets({ markets, assets }: MarketList): string {
  const rows = markets.map(({ market, base, quote, lot, tickValue, state, bid, ask, orderValueMin }) =>
    [market, `${base}/${quote}`, bid ?? "–", ask ?? "–", lot, tickValue, orderValueMin, state].map(String),
  );
  const grains = assets.map(({ asset, grainDigits }) => `  asset ${asset}: a grain is 10^${grainDigits} of its smallest units`);
  return [table([["market", "assets", "bid", "ask", "lot", "tick value", "least order", "state"], ...rows]), ...grains].join("\n");
}

export function describeBook({ bids, asks }: BookAnswer): string {
  const rows = [
    ...asks.toReversed().map(({ price, size }) => ["", String(price), String(size)]),
    ...bids.map(({ price, size }) => [String(size), String(price), ""]),
  ];
  return table([["bids", "price", "asks"], ...rows]);
}

export function describeFill({ height, index, timeMs, market, price, size, buyer }: Fill, owner: string): string {
  const side = buyer.owner === owner ? "bought" : "sold";
  return `${height}.${index}  ${new Date(timeMs).toISOString()}  market ${market}: ${side} ${size} at ${price}`;
}

function table(rows: readonly (readonly string[])[]): string {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => (row[column] ?? "").length)));
  return rows.map((row) => row.map((cell, column) => cell.padStart(widths[column] ?? 0)).join("  ")).join("\n");
}
