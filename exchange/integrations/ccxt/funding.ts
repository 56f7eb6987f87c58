/** The history of funding rates and payments. Funding is paid every second, and the node sums it by hour. An entry has the time at which
 *  its hour ended. The present hour is left out, since a bot would count an entry that still grows twice. */

import type { SubaccountId } from "../../../types/markets/terms.ts";
import { formatGrains } from "../../client/catalog.ts";
import {
  contractHoursRoute,
  type FundingPayment,
  fundingPaymentsRoute,
  HOUR_MS,
  HOURS_MAX,
} from "../../modules/margin/wire/history_routes.ts";
import { HISTORY_PAGE_MAX } from "../../types/markets/history_routes.ts";
import { type Connection, countOf } from "./connection.ts";
import { Refusal } from "./errors.ts";
import { type Exchange, type Params, type Structure, timeOf } from "./library.ts";
import { contractIn, perpetualIn } from "./market_data.ts";
import { pageOf } from "./pages.ts";

const ENTRIES = 100;
const PAGES_MAX = 500;

export async function fetchFundingRateHistory(
  connection: Connection,
  symbol?: string,
  since?: number,
  limit?: number,
  params: Params = {},
) {
  const { exchange, client } = connection;
  const { sinceMs, untilMs, isWanted, ...times } = periodOf(since, params);
  const count = Math.min(countOf(limit, "limit") ?? ENTRIES, HOURS_MAX - 2);
  const { market } = await contractIn(connection, symbol);
  // The first and the last hour that the node returns may lie outside.
  const { hours } = await client.read((rpc) => rpc.call(contractHoursRoute, { market: market.market, ...times, count: count + 2 }));
  const complete = hours.filter((hour) => hour.isComplete && isWanted(hour));
  return pageOf(complete, endMsOf, { sinceMs, untilMs, count }).map((info) => ({
    symbol: connection.symbolOf(market),
    fundingRate: rateOfHour(exchange, info),
    ...timeOf(exchange, endMsOf(info)),
    info,
  }));
}

/** `amount` is what the account has received, and negative if it has paid. */
export async function fetchFundingHistory(connection: Connection, symbol?: string, since?: number, limit?: number, params: Params = {}) {
  const { exchange, client } = connection;
  const { sinceMs, untilMs, isWanted, ...times } = periodOf(since, params);
  const count = countOf(limit, "limit") ?? (sinceMs === undefined ? ENTRIES : Number.POSITIVE_INFINITY);
  const only = symbol === undefined ? undefined : await perpetualIn(connection, symbol);
  const isSingle = only !== undefined && connection.listing.numbersOf(only).length === 1;
  const accounts = only === undefined ? await connection.swapAccounts(params) : [await connection.account(only, params)];

  /** The newest first. */
  async function paymentsOf({ owner, number }: SubaccountId): Promise<FundingPayment[]> {
    const query = { id: owner, subaccount: number, market: isSingle ? only.market : undefined, ...times, count: HISTORY_PAGE_MAX };
    const all: FundingPayment[] = [];
    for (let [before, pages]: [string | undefined, number] = [undefined, 1]; ; pages++) {
      const { payments, next, timeMs } = await client.read((rpc) => rpc.call(fundingPaymentsRoute, { ...query, before }));
      for (const each of payments)
        if (endMsOf(each) <= timeMs && isWanted(each) && (await connection.isOffered(each.market, only))) all.push(each);
      if (next === null || (sinceMs === undefined && (all.at(-1)?.startMs ?? 0) < (all[count - 1]?.startMs ?? 0))) return all;
      if (pages === PAGES_MAX)
        throw new Refusal("BadRequest", `reads back ${PAGES_MAX * HISTORY_PAGE_MAX} payments. Give a later \`since\`.`);
      before = next;
    }
  }

  async function entryOf(info: FundingPayment): Promise<Structure> {
    const market = await connection.marketAt(info.market);
    return {
      id: `${info.startMs}.${info.market}`,
      symbol: connection.symbolOf(market),
      code: market.quote.symbol,
      amount: exchange.parseNumber(formatGrains(market.quote, 0 - info.paid)),
      rate: rateOfHour(exchange, info),
      ...timeOf(exchange, endMsOf(info)),
      info,
    };
  }
  const paid = (await Promise.all(accounts.map(paymentsOf))).flatMap((each) => each.toReversed());
  paid.sort((left, right) => left.startMs - right.startMs);
  return Promise.all(pageOf(paid, endMsOf, { sinceMs, untilMs, count }).map(entryOf));
}

const endMsOf = ({ startMs }: Pick<FundingPayment, "startMs">): number => startMs + HOUR_MS;

const rateOfHour = (exchange: Exchange, { ratePpb }: Pick<FundingPayment, "ratePpb">) => exchange.parseNumber((ratePpb / 1e9).toFixed(9));

/** The bot's times are those of the hours' ends, and the node's those of their starts. */
function periodOf(since: unknown, params: Params) {
  const [sinceMs, untilMs] = [countOf(since, "since"), countOf(params.until, "until")];
  const [fromMs, toMs] = [sinceMs, untilMs].map((ms) => (ms === undefined ? undefined : Math.max(0, ms - HOUR_MS)));
  const isWanted = (hour: Pick<FundingPayment, "startMs">): boolean =>
    endMsOf(hour) >= (sinceMs ?? 0) && endMsOf(hour) <= (untilMs ?? Number.POSITIVE_INFINITY);
  return { sinceMs, untilMs, fromMs, toMs, isWanted };
}
