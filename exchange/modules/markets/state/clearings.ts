/** Connects contract markets with the modules that clear them (X84), and keeps their subaccounts apart from spot markets (X85). */

import type { Callee, DeclaredModules } from "../../../../ledger/modules/callbacks.ts";
import type { RecordStore } from "../../../../ledger/tables/record_store.ts";
import { assert } from "../../../../types/assert.ts";
import { MARKET_CODES as CODES } from "../../../../types/markets/codes.ts";
import { OPERATION_CODES } from "../../../../types/transactions/result_codes.ts";
import { MARKET, SUBACCOUNT } from "./market_layout.ts";
import type { BestPrice, Clearing } from "./service.ts";

const NAME = "clearing";

export class Clearings {
  /** Undefined until the markets are started. */
  declared: DeclaredModules | undefined;
  readonly #markets: RecordStore;
  readonly #subaccounts: RecordStore;
  /** By module id. A plan replaces all callees. */
  readonly #framed: ({ readonly callee: Callee<Clearing>; readonly clearing: Clearing } | undefined)[] = [];

  constructor({ markets, subaccounts }: { readonly markets: RecordStore; readonly subaccounts: RecordStore }) {
    this.#markets = markets;
    this.#subaccounts = subaccounts;
  }

  /** Undefined for a spot market. Each call of the result is a callback (MK18), and throws CallbackFailure if it fails. */
  of(market: number): Clearing | undefined {
    const id = this.#markets.get(market, MARKET.clearing);
    if (id === 0) return undefined;
    const callee = this.#calleeOf(id);
    if (this.#framed[id]?.callee !== callee) this.#framed[id] = { callee, clearing: framed(callee) };
    return this.#framed[id]?.clearing;
  }

  /** Undefined unless the number, which may be any, is that of a contract market. */
  calleeIn(market: number): Callee<Clearing> | undefined {
    const id = market <= this.#markets.count ? this.#markets.get(market, MARKET.clearing) : 0;
    return id === 0 ? undefined : this.#calleeOf(id);
  }

  /** X85: the code that keeps a subaccount from placing orders in a market, or `ok`. */
  mayOrder(subaccount: number, market: number): number {
    if (this.#subaccounts.get(subaccount, SUBACCOUNT.claimedBy) !== this.#markets.get(market, MARKET.clearing)) return CODES.noRight;
    return this.#markets.get(market, MARKET.isClosed) === 0 ? OPERATION_CODES.ok : CODES.marketClosed;
  }

  /** X84: a clearing that fails here is rolled back, and the block goes on. */
  beforeTrading(best: BestPrice): void {
    for (const callee of this.declared?.calleesOf<Clearing>(NAME) ?? []) callee.runAsHook((clearing) => clearing.beforeTrading(best));
  }

  #calleeOf(id: number): Callee<Clearing> {
    const callee = this.declared?.calleeOf<Clearing>(NAME, id);
    assert(callee !== undefined, "X84: a module that has opened a contract market keeps its clearing");
    return callee;
  }
}

function framed(callee: Callee<Clearing>): Clearing {
  const own = callee.callbacks;
  return {
    accept: (subaccount, market, flags, price, size, replaced) =>
      callee.run(() => own.accept(subaccount, market, flags, price, size, replaced)),
    reserve: (subaccount, market, flags, size, isNew) => callee.run(() => own.reserve(subaccount, market, flags, size, isNew)),
    release: (subaccount, market, flags, size, isLast) => callee.run(() => own.release(subaccount, market, flags, size, isLast)),
    mayFill: (trade) => callee.run(() => own.mayFill(trade)),
    fill: (trade) => callee.run(() => own.fill(trade)),
    covered: (subaccount, market, flags, price, size) => callee.run(() => own.covered(subaccount, market, flags, price, size)),
    weightOf: (subaccount) => callee.run(() => own.weightOf?.(subaccount) ?? 1),
    countsVolume: () => callee.run(() => own.countsVolume?.() ?? false),
    reference: (market) => callee.run(() => own.reference(market)),
    bandPpm: (market) => callee.run(() => own.bandPpm(market)),
    isPerpetual: (market) => callee.run(() => own.isPerpetual?.(market) === true),
    isNearCap: (market, lots) => callee.run(() => own.isNearCap?.(market, lots) === true),
    isTrading: (market) => callee.run(() => own.isTrading(market)),
    beforeTrading: (best) => callee.run(() => own.beforeTrading(best)),
    forcedOrders: (market, send) => callee.run(() => own.forcedOrders(market, send)),
    triggeredOrders: (market, send) => callee.run(() => own.triggeredOrders(market, send)),
    check: (market) => callee.run(() => own.check(market)),
  };
}
