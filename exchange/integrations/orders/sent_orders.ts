/** OM9: sends orders for a program without a store, and remembers them. The chain does not report an order's type or client id, and knows
 *  nothing of an order that is still on its way. */

import type { Client } from "../../../client/modules/client.ts";
import type { ClientError } from "../../../client/modules/errors.ts";
import { EXPIRES_AFTER_MAX } from "../../../client/modules/relay.ts";
import type { SubaccountId } from "../../../types/markets/terms.ts";
import { notSent } from "../../client/markets/orders.ts";
import { PendingEntries } from "../../modules/margin/client/pending_entries.ts";
import { outcomeOf, settledOutcomeOf } from "./outcome.ts";
import type { Operations, Terms } from "./terms.ts";

export interface OrderName {
  readonly account: SubaccountId;
  /** Triggers have ids of their own. */
  readonly isTrigger: boolean;
  readonly id: number;
}

type Optional<T> = { readonly [Key in keyof T]?: T[Key] | undefined };

/** What is optional may be unknown for an order that another program placed. */
export interface KnownOrder extends OrderName, Pick<Terms, "market" | "side">, Optional<Omit<Terms, "market" | "side" | "subaccount">> {
  readonly firedId?: number | undefined;
  readonly type?: "limit" | "market" | undefined;
  readonly slippagePpm?: number | undefined;
  readonly clientId?: string | undefined;
  readonly sentMs?: number | undefined;
  /** The block that accepted it. The node's index has older orders with the same id. */
  readonly height?: number | undefined;
  /** Why the chain refused it after it was reported as pending. */
  readonly rejection?: string | undefined;
  /** CL23: a node's report that it has ended without a trade needs a proof, and none has come yet. */
  readonly isEndUnproven?: boolean | undefined;
}

export interface Sending {
  readonly order: KnownOrder;
  readonly operations: Operations;
  /** It amends an order with the same id, which stays if the transaction fails. */
  readonly isSameId: boolean;
  readonly sealed: false | undefined;
  /** OM16: calls with the same one share a ciphertext. */
  readonly group?: object | undefined;
  readonly prove: boolean | undefined;
  /** CL17: no node's word makes the order fail. */
  readonly provesFailure: boolean;
}

interface Pending extends Pick<Sending, "order" | "isSameId" | "provesFailure"> {
  /** Its `retry` submits the same bytes again. */
  error: ClientError;
}

/** A call that has not returned. */
interface Call {
  order: KnownOrder;
  /** It has not reached `send` yet. */
  isHeld: boolean;
  readonly ended: Promise<void>;
  end(): void;
}

export const KNOWN_MAX = 10_000;
export const PENDING_MAX = 256;

/** Operations name a subaccount by its number. */
export const withSubaccount = <Order extends KnownOrder>(order: Order) => ({ ...order, subaccount: order.account.number });

const keyOf = ({ account, isTrigger, id }: OrderName): string => `${account.owner} ${account.number} ${isTrigger} ${id}`;

export class SentOrders {
  readonly entries = new PendingEntries();
  readonly #known = new Map<string, KnownOrder>();
  readonly #pending = new Map<string, Pending>();
  readonly #sending = new Map<string, Call>();

  known(name: OrderName): KnownOrder | undefined {
    return this.#known.get(keyOf(name));
  }

  /** Forgets the order that was seen least recently. */
  remember(order: KnownOrder): void {
    this.#known.delete(keyOf(order));
    this.#known.set(keyOf(order), order);
    if (this.#known.size > KNOWN_MAX) this.#known.delete(this.#known.keys().next().value as string);
  }

  /** OM16: the order is on its way while `waitAndSend` waits, so that no cancel overlooks it. Throws ClientError like `send`. */
  async hold<Result>(order: KnownOrder, waitAndSend: () => Promise<Result>): Promise<Result> {
    const call = this.#begin(order);
    try {
      return await waitAndSend();
    } finally {
      call.end();
    }
  }

  /** OM1: throws ClientError only if the order can never take effect. */
  async send(sender: Pick<Client, "send">, sending: Sending): Promise<"pending" | "open"> {
    const { order, operations, isSameId, sealed, group, prove, provesFailure } = sending;
    const key = keyOf(order);
    const held = this.#sending.get(key);
    const call = held?.isHeld === true ? held : this.#begin(order);
    Object.assign(call, { order, isHeld: false });
    try {
      if (this.#pending.size >= PENDING_MAX)
        throw notSent("tooManyPending", `has ${PENDING_MAX} orders without a result, and sends no more.`);
      const outcome = await (provesFailure ? settledOutcomeOf : outcomeOf)(sender.send(operations, { sealed, join: { group }, prove }));
      if (outcome.type === "failed") throw outcome.error;
      if (outcome.type === "executed") this.remember({ ...order, height: outcome.height });
      else this.#pending.set(key, { order, isSameId, provesFailure, error: outcome.error });
      return outcome.type === "executed" ? "open" : "pending";
    } finally {
      call.end();
    }
  }

  #begin(order: KnownOrder): Call {
    const key = keyOf(order);
    if (this.#pending.has(key) || this.#sending.has(key)) throw notSent("orderOnItsWay", "has an order with this id on its way.");
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    const end = (): void => {
      if (this.#sending.get(key) === call) this.#sending.delete(key);
      resolve();
    };
    const call: Call = { order, isHeld: true, ended, end };
    this.#sending.set(key, call);
    return call;
  }

  /** Follows the pending orders of a subaccount that `isWanted` accepts for up to `waitMs`, and returns those that still have no result. */
  async settle(account: SubaccountId, isWanted: (order: KnownOrder) => boolean, waitMs: number): Promise<readonly KnownOrder[]> {
    const isOwn = ({ account: { owner, number } }: KnownOrder): boolean => owner === account.owner && number === account.number;
    const wanted = [...this.#pending.values(), ...this.#sending.values()].filter(({ order }) => isOwn(order) && isWanted(order));
    await Promise.all(wanted.map((each) => ("error" in each ? this.#follow(each, waitMs) : waitAtMost(each.ended, waitMs))));
    return wanted.flatMap(({ order }) => (this.#pending.has(keyOf(order)) || this.#sending.has(keyOf(order)) ? order : []));
  }

  async #follow(pending: Pending, waitMs: number): Promise<void> {
    const { order, error, isSameId, provesFailure } = pending;
    const signal = AbortSignal.timeout(waitMs);
    // Like every read, a success is the node's word. Waiting for a proof that never comes would hide an order that trades.
    const reported = error.isRejected ? undefined : await outcomeOf(error.retry({ prove: false, signal }));
    const needsProof = reported === undefined || (reported.type === "failed" && provesFailure);
    const outcome = needsProof ? await outcomeOf(error.retry({ prove: true, signal })) : reported;
    if (outcome.type === "undecided") {
      // A node may have taken its rejection back.
      pending.error = outcome.error;
      return;
    }
    if (outcome.type === "lost") {
      if (!isSameId) this.remember({ ...order, height: Math.max(0, outcome.height - EXPIRES_AFTER_MAX) });
    } else if (outcome.type === "executed") this.remember({ ...order, height: outcome.height });
    else if (!isSameId && !["orderExists", "triggerExists"].includes(outcome.error.reason))
      this.remember({ ...order, rejection: outcome.error.message });
    this.#pending.delete(keyOf(order));
  }
}

async function waitAtMost(ended: Promise<void>, waitMs: number): Promise<void> {
  const late = Promise.withResolvers<void>();
  const timer = setTimeout(late.resolve, waitMs);
  await Promise.race([ended, late.promise]);
  clearTimeout(timer);
}
