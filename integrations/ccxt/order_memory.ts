/** CL23: what one instance remembers of its orders. The chain does not report an order's type, nor the price of one that has ended, and
 *  knows nothing of an order that is still on its way. */

import { ClientError } from "../../client/modules/errors.ts";
import type { Receipt, WaitOptions } from "../../client/modules/interface.ts";
import type { OrderMode } from "../../types/markets/market_operation.ts";
import type { Side, SubaccountId } from "../../types/markets/markets.ts";
import { isUndecided, Refusal } from "./errors.ts";

export interface OrderName {
  readonly account: SubaccountId;
  /** Triggers have ids of their own. */
  readonly isTrigger: boolean;
  readonly id: number;
}

/** In ticks and lots. What is optional is unknown for an order that another program placed. */
export interface Terms extends OrderName {
  readonly market: number;
  readonly side: Side;
  readonly price?: number | undefined;
  readonly size?: number | undefined;
  readonly type?: "limit" | "market" | undefined;
  readonly mode?: OrderMode | undefined;
  readonly isReduceOnly?: boolean | undefined;
  readonly slippagePpm?: number | undefined;
  readonly trigger?: { readonly kind: "stop" | "takeProfit"; readonly price: number } | undefined;
  readonly clientOrderId?: string | undefined;
  readonly sentMs?: number | undefined;
  /** The block that accepted it. The node's index has older orders with the same id. */
  readonly height?: number | undefined;
  /** Why the chain refused it after it was reported as pending. */
  readonly rejection?: string | undefined;
}

interface Pending {
  readonly terms: Terms;
  /** Submits the same bytes again. */
  readonly retry: (options: WaitOptions) => Promise<Receipt>;
  /** It replaces an order with the same id, which stays if the transaction fails. */
  readonly isSameId: boolean;
}

export const KNOWN_MAX = 10_000;
export const PENDING_MAX = 256;

const keyOf = ({ account, isTrigger, id }: OrderName): string => `${account.owner} ${account.number} ${isTrigger} ${id}`;

export class OrderMemory {
  readonly #known = new Map<string, Terms>();
  readonly #pending = new Map<string, Pending>();
  readonly #sending = new Set<string>();

  known(name: OrderName): Terms | undefined {
    return this.#known.get(keyOf(name));
  }

  /** Forgets the order that was seen least recently. */
  remember(terms: Terms): void {
    this.#known.delete(keyOf(terms));
    this.#known.set(keyOf(terms), terms);
    if (this.#known.size > KNOWN_MAX) this.#known.delete(this.#known.keys().next().value as string);
  }

  /** Takes the id until the returned function is called. Throws unless the order could be kept as pending. */
  reserve(name: OrderName): () => void {
    const key = keyOf(name);
    if (this.#pending.has(key) || this.#sending.has(key))
      throw new Refusal("DuplicateOrderId", "has an order with this id on its way. Use `fetchOrder`.");
    if (this.#pending.size >= PENDING_MAX)
      throw new Refusal("ExchangeNotAvailable", `has ${PENDING_MAX} orders without a result, and sends no more. Use \`fetchOpenOrders\`.`);
    this.#sending.add(key);
    return () => void this.#sending.delete(key);
  }

  addPending(pending: Pending): void {
    this.#pending.set(keyOf(pending.terms), pending);
  }

  /** Follows the pending orders of a subaccount that `isWanted` accepts for up to `waitMs`, and returns those that still have no result. */
  async settle(account: SubaccountId, isWanted: (terms: Terms) => boolean, waitMs: number): Promise<readonly Terms[]> {
    const isOwn = ({ account: { owner, number } }: Terms): boolean => owner === account.owner && number === account.number;
    const wanted = [...this.#pending.values()].filter(({ terms }) => isOwn(terms) && isWanted(terms));
    await Promise.all(wanted.map((pending) => this.#follow(pending, waitMs)));
    return wanted.flatMap(({ terms }) => (this.#pending.has(keyOf(terms)) ? terms : []));
  }

  async #follow({ terms, retry, isSameId }: Pending, waitMs: number): Promise<void> {
    try {
      this.remember({ ...terms, height: (await retry({ signal: AbortSignal.timeout(waitMs) })).height });
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      if (isUndecided(error)) return;
      const isIdTaken = isSameId || error.reason === "orderExists" || error.reason === "triggerExists";
      if (!isIdTaken) this.remember({ ...terms, rejection: error.message });
    }
    this.#pending.delete(keyOf(terms));
  }
}
