/** MK20: a cancel has priority if its sender may send it and it would end an open order now. Reads only. */

import { readInteger } from "../../../../ledger/bank/amounts.ts";
import type { TransactionReader } from "../../../../ledger/transactions/transaction_reader.ts";
import { AGENT_RIGHTS, CANCEL_SIDES, MARKET_OPERATION_KINDS as KINDS } from "../../../../types/markets/market_operation.ts";
import type { Priority } from "../../../../types/transactions/priority.ts";
import { OPERATION_CODES } from "../../../../types/transactions/result_codes.ts";
import { FIELD, ORDER } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";
import { MarketParty } from "./party.ts";

export const PRIORITY_KINDS: readonly number[] = [KINDS.cancel, KINDS.cancelAll];
/** SH11: each question to another shard may wait for a thread, so a longer transaction asks none. */
const ROUTED_OPERATIONS_MAX = 16;

export class PriorityCancels {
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
  of(kind: number, at: number, nowMs: number): Priority | undefined {
    const market = this.#words[at + FIELD.subject] as number;
    const party = this.#party;
    party.forget();
    const code = party.authorize((this.#words[at] as number) >>> 16, { right: AGENT_RIGHTS.cancel, market, nowMs });
    if (code !== OPERATION_CODES.ok) return undefined;
    const { subaccount } = party;
    const { operationCount } = this.#reader;
    // Anybody can ask without a signature, so a whole transaction costs at most one pass over a subaccount's orders.
    const scansMax = this.#state.limits.subaccountOrdersMax / operationCount;
    const others = operationCount <= ROUTED_OPERATIONS_MAX ? this.#state.others : undefined;
    if (!endsOrder(this.#state, { words: this.#words, at, subaccount, scansMax }) && others?.wouldCancel(subaccount, at, scansMax) !== true)
      return undefined;
    const named = kind === KINDS.cancel ? readInteger(this.#words, at + FIELD.last) : `${market}/${this.#words[at + FIELD.options]}`;
    return { key: `${subaccount}/${named}` };
  }
}

/** Whether the `cancel` or `cancelAll` at word `at` would end an order of this state. The latter scans `scansMax` orders at most. */
export function endsOrder(
  state: MarketsState,
  {
    words,
    at,
    subaccount,
    scansMax,
  }: { readonly words: Uint32Array; readonly at: number; readonly subaccount: number; readonly scansMax: number },
): boolean {
  const { orders, massCancels } = state;
  const market = words[at + FIELD.subject] as number;
  if (((words[at] as number) & 0xff) === KINDS.cancel) {
    const id = readInteger(words, at + FIELD.last);
    // X238: one order can be reduced again and again, so that has no priority.
    const slot = state.mayCancelId(id) && words[at + FIELD.keptSize] === 0 ? orders.find(subaccount, id) : 0;
    if (slot === 0 || orders.records.get(slot, ORDER.market) !== market) return false;
    const openSize = words[at + FIELD.size] as number;
    return openSize === 0 || openSize === orders.records.get(slot, ORDER.size);
  }
  const sides = words[at + FIELD.options] as number;
  if (sides > CANCEL_SIDES.both) return false;
  let scansLeft = scansMax;
  for (let slot = orders.lists.firstOf(subaccount); slot !== 0 && scansLeft-- > 0; slot = orders.lists.next(slot)) {
    if (massCancels.isInScope(slot, { market, sides })) return true;
  }
  return false;
}
