/** MK20: a cancel is urgent if its sender may send it and it would end an open order now. Reads only. */

import { readInteger } from "../../../ledger/bank/amounts.ts";
import type { TransactionReader } from "../../../ledger/transactions/transaction_reader.ts";
import { AGENT_RIGHTS, CANCEL_SIDES, MARKET_OPERATION_KINDS as KINDS } from "../../../types/markets/market_operation.ts";
import { ORDER_ID_MAX } from "../../../types/markets/markets.ts";
import { OPERATION_CODES } from "../../../types/transactions/result_codes.ts";
import type { Urgency } from "../../../types/transactions/urgency.ts";
import { FIELD, ORDER } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import { MarketParty } from "./party.ts";

export const URGENT_KINDS: readonly number[] = [KINDS.cancel, KINDS.cancelAll];

export class UrgentCancels {
  readonly #state: MarketsState;
  readonly #reader: TransactionReader;
  readonly #words: Uint32Array;
  readonly #party: MarketParty;

  /** `reader` holds the transaction that is asked about. */
  constructor(state: MarketsState, reader: TransactionReader) {
    const { words } = reader;
    this.#reader = reader;
    this.#state = state;
    this.#words = words;
    this.#party = new MarketParty(state, words);
  }

  /** For the operation at word `at`, whose unused fields are zero. */
  of(kind: number, at: number, nowMs: number): Urgency | undefined {
    const market = this.#words[at + FIELD.subject] as number;
    const party = this.#party;
    party.forget();
    const code = party.authorize((this.#words[at] as number) >>> 16, { right: AGENT_RIGHTS.cancel, market, nowMs });
    if (code !== OPERATION_CODES.ok) return undefined;
    return kind === KINDS.cancel ? this.#ofCancel(at, market) : this.#ofCancelAll(at, market);
  }

  #ofCancel(at: number, market: number): Urgency | undefined {
    const { orders } = this.#state;
    const { subaccount } = this.#party;
    const id = readInteger(this.#words, at + FIELD.last);
    const slot = id < ORDER_ID_MAX ? orders.find(subaccount, id) : 0;
    if (slot === 0 || orders.records.get(slot, ORDER.market) !== market) return undefined;
    const openSize = this.#words[at + FIELD.size] as number;
    return openSize === 0 || openSize === orders.records.get(slot, ORDER.size) ? { key: `${subaccount}/${id}` } : undefined;
  }

  #ofCancelAll(at: number, market: number): Urgency | undefined {
    const { orders, marks } = this.#state;
    const { subaccount } = this.#party;
    const sides = this.#words[at + FIELD.options] as number;
    if (sides > CANCEL_SIDES.both) return undefined;
    // Anybody can ask without a signature, so a whole transaction costs at most one pass over a subaccount's orders.
    let looksLeft = this.#state.limits.subaccountOrdersMax / this.#reader.operationCount;
    for (let slot = orders.lists.firstOf(subaccount); slot !== 0 && looksLeft-- > 0; slot = orders.lists.next(slot)) {
      if (marks.isMeant(slot, { market, sides })) return { key: `${subaccount}/${market}/${sides}` };
    }
    return undefined;
  }
}
