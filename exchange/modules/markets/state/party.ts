/** Resolves the subaccount that an operation acts on (X9, X10): one of the sender's own, or the one that the sender serves as an agent,
 *  within its rights. The result is cached within a transaction, whose operations usually share a subaccount. */

import { copyWords } from "../../../../ledger/bank/amounts.ts";
import { ID_WORDS } from "../../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import { PAYLOAD } from "../../../../ledger/transactions/transaction_bytes.ts";
import { MARKET_CODES as CODES } from "../../../../types/markets/codes.ts";
import { OPERATION_CODES } from "../../../../types/transactions/result_codes.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { AGENT, SUBACCOUNT } from "./market_layout.ts";
import type { MarketsState } from "./markets_state.ts";

const UNKNOWN = -1;

export class MarketParty {
  readonly #state: MarketsState;
  readonly #words: Uint32Array;
  readonly #key = new Uint32Array(SUBACCOUNT.keyWords);
  /** The slot of the sender's agent record; 0 if it is no agent. */
  #agent = UNKNOWN;
  #rights = 0;
  #number = UNKNOWN;
  #found = 0;

  /** `words` holds the transaction that is being executed. */
  constructor(state: MarketsState, words: Uint32Array) {
    this.#state = state;
    this.#words = words;
  }

  /** The slot of the subaccount that the last `authorize` resolved. */
  get subaccount(): number {
    return this.#found;
  }

  /** Call when another transaction begins, and when subaccounts or agents may have changed. */
  forget(): void {
    this.#agent = UNKNOWN;
    this.#number = UNKNOWN;
  }

  /** The slot of the sender's own subaccount with this number; 0 if there is none. Leaves its key for `addOwn`. */
  findOwn(number: number): number {
    return this.#find(this.#words, PAYLOAD.sender, number);
  }

  /** Opens the subaccount that `findOwn` did not find. */
  addOwn(): number {
    return this.#state.subaccounts.add(this.#key);
  }

  /** Checks that the sender has `right` (one of AGENT_RIGHTS) in this subaccount and market. The right to trade includes the right to
   *  cancel. */
  authorize(number: number, { right, market, nowMs }: { readonly right: number; readonly market: number; readonly nowMs: number }): number {
    const { agents } = this.#state;
    if (this.#agent === UNKNOWN) {
      this.#agent = agents.find(this.#senderId());
      this.#rights = this.#agent === 0 ? 0 : this.#state.agentGrants.rightsOf(this.#agent);
    }
    if (this.#number !== number) {
      const agent = agents.table.words(this.#agent);
      this.#found = this.#agent === 0 ? this.findOwn(number) : this.#find(agent, recordOffset(this.#agent) + AGENT.owner, number);
      this.#number = number;
    }
    if (this.#found === 0) return CODES.subaccountNotFound;
    if (this.#agent === 0) return OPERATION_CODES.ok;
    return this.#hasRight(right, { number, market, nowMs }) ? OPERATION_CODES.ok : CODES.noRight;
  }

  #hasRight(
    right: number,
    { number, market, nowMs }: { readonly number: number; readonly market: number; readonly nowMs: number },
  ): boolean {
    const { agents } = this.#state;
    const slot = this.#agent;
    if (agents.get(slot, AGENT.number) !== number || this.#rights < right) return false;
    const allowed = agents.get(slot, AGENT.market);
    const tillMs = agents.getInteger(slot, AGENT.tillMs);
    return (allowed === ALL_MARKETS || allowed === market) && (tillMs === 0 || tillMs > nowMs);
  }

  #find(words: Uint32Array, at: number, number: number): number {
    copyWords(this.#key, SUBACCOUNT.owner, words, at, ID_WORDS);
    this.#key[SUBACCOUNT.number] = number;
    return this.#state.subaccounts.find(this.#key);
  }

  #senderId(): Uint32Array {
    copyWords(this.#key, 0, this.#words, PAYLOAD.sender, ID_WORDS);
    return this.#key;
  }
}
