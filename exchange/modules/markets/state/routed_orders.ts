/** SH2: what the hub checks of an order or cancel for a market of another shard: the sender's rights (X10, X85) and the quote number (X75).
 *  The shard checks the rest. */

import { readInteger } from "../../../../ledger/bank/amounts.ts";
import { MARKET_CODES as CODES } from "../../../../types/markets/codes.ts";
import { AGENT_RIGHTS, MARKET_OPERATION_KINDS as KINDS } from "../../../../types/markets/market_operation.ts";
import { OPERATION_CODES } from "../../../../types/transactions/result_codes.ts";
import { FIELD } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import type { OrderExecutor } from "./order_executor.ts";
import type { MarketParty } from "./party.ts";
import { quoteNumberMax } from "./quote_numbers.ts";

const { ok } = OPERATION_CODES;

export interface RoutingParts {
  readonly state: MarketsState;
  readonly party: MarketParty;
  readonly orders: OrderExecutor;
  readonly words: Uint32Array;
}

/** Leaves the subaccount in `party`. */
export function admitRouted({ state, party, orders, words }: RoutingParts, at: number, nowMs: number): number {
  const kind = (words[at] as number) & 0xff;
  const market = words[at + FIELD.subject] as number;
  const isCancel = kind === KINDS.cancel || kind === KINDS.cancelAll;
  const denied = party.authorize((words[at] as number) >>> 16, {
    right: isCancel ? AGENT_RIGHTS.cancel : AGENT_RIGHTS.trade,
    market,
    nowMs,
  });
  if (denied !== ok || kind === KINDS.cancel) return denied;
  const number = readInteger(words, at + FIELD.last);
  if (isCancel) {
    orders.refuseQuotesBelow(Math.min(number, quoteNumberMax(nowMs)), market);
    return ok;
  }
  const { subaccount } = party;
  const barred = state.mayOrder(subaccount, market);
  if (barred !== ok || kind === KINDS.place) return barred;
  const { quoteNumbers, holdings, limits } = state;
  if (number > quoteNumberMax(nowMs)) return CODES.quoteNumberAhead;
  const record = quoteNumbers.find(subaccount, market);
  const minimum = quoteNumbers.minimum(subaccount, record);
  if (number <= minimum) return number === minimum ? ok : CODES.quoteTooOld;
  if (record === 0 && holdings.records.count >= limits.holdingsMax) return CODES.noRoom;
  quoteNumbers.set(record === 0 ? quoteNumbers.add(subaccount) : record, number);
  return ok;
}
