/** Dispatches the operations on markets to their executors (X7). It first checks what all kinds share: unused fields must be zero. */

import type { OperationHandler } from "../../../../ledger/modules/hooks.ts";
import type { KernelState } from "../../../../ledger/modules/kernel_state.ts";
import type { TransactionReader } from "../../../../ledger/transactions/transaction_reader.ts";
import type { ChainParameters } from "../../../../types/genesis.ts";
import { MARKET_CODES } from "../../../../types/markets/codes.ts";
import { CANCEL_TIME_OPTION, MARKET_OPERATION_KINDS as KINDS, ORDER_OPTIONS } from "../../../../types/markets/market_operation.ts";
import { HUB } from "../../../../types/markets/root_limits.ts";
import { OPERATION_CODES } from "../../../../types/transactions/result_codes.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { NEW_ORDER_WORK, SPOT_TRADE_WORK } from "../limits.ts";
import { AccountExecutor } from "./account_executor.ts";
import type { MarketBlockContext } from "./market_block.ts";
import { FIELD, MARKET, MARKET_ASSET } from "./market_layout.ts";
import type { MarketsState, OtherShards } from "./markets_state.ts";
import { OrderExecutor } from "./order_executor.ts";
import { MarketParty } from "./party.ts";
import { PRIORITY_KINDS, PriorityCancels } from "./priority_cancels.ts";
import { hasReservedBits } from "./reserved_fields.ts";
import { admitRouted, type RoutingParts } from "./routed_orders.ts";
import { VenueExecutor } from "./venue_executor.ts";

const { subject, options, last } = FIELD;

/** The operations with which anybody can add holdings. */
const ADDING_KINDS: readonly number[] = [KINDS.place, KINDS.quote, KINDS.deposit];

export class MarketExecutor implements OperationHandler {
  readonly urgent: OperationHandler["urgent"];
  readonly #state: MarketsState;
  readonly #parameters: ChainParameters;
  readonly #words: Uint32Array;
  readonly #party: MarketParty;
  readonly #accounts: AccountExecutor;
  readonly #orders: OrderExecutor;
  readonly #venue: VenueExecutor;
  readonly #routing: RoutingParts;
  #nowMs = 0;
  readonly #quote = (at: number): number => this.#orders.quote(at);
  readonly #place = (at: number): number => this.#orders.place(at);

  constructor(options: {
    readonly ledger: KernelState;
    readonly state: MarketsState;
    readonly reader: TransactionReader;
    readonly parameters: ChainParameters;
  }) {
    const { ledger, state, reader, parameters } = options;
    this.#state = state;
    this.#parameters = parameters;
    this.#words = reader.words;
    const cancels = new PriorityCancels(state, reader);
    this.urgent = {
      kinds: PRIORITY_KINDS,
      of: (kind, at) => (hasReservedBits(reader.words, at, kind, state) ? undefined : cancels.of(kind, at, ledger.meta.timeMs)),
    };
    this.#party = new MarketParty(state, reader.words);
    this.#accounts = new AccountExecutor({ ledger, state, reader, party: this.#party, parameters });
    this.#orders = new OrderExecutor({ state, undo: ledger.undo, reader, party: this.#party });
    this.#routing = { state, party: this.#party, orders: this.#orders, words: reader.words };
    this.#venue = new VenueExecutor({ ledger, state, words: reader.words });
  }

  /** Call before anything of a block or a dry run is executed. */
  setContext(context: MarketBlockContext): void {
    this.#nowMs = context.timeMs;
    this.#accounts.beginBlock(context);
    this.#orders.beginBlock(context);
  }

  /** Drops cached lookups. Call when a transaction begins and after a rollback. */
  forget(): void {
    this.#party.forget();
    this.#orders.forget();
  }

  spendingOf(view: DataView, at: number): bigint {
    const { feeAsset } = this.#parameters;
    const { assets } = this.#state;
    const kind = view.getUint8(at);
    if (kind === KINDS.subaccountOpen) return this.#accounts.openingCostMax;
    if (kind !== KINDS.deposit || view.getUint32(at + 4 * subject, true) !== feeAsset) return 0n;
    const slot = assets.find(Uint32Array.of(feeAsset));
    return slot === 0 ? 0n : 10n ** BigInt(assets.get(slot, MARKET_ASSET.grainDigits)) * view.getBigUint64(at + 4 * last, true);
  }

  /** Executes the operation at word `at` of the reader. The kernel has checked its kind and its flags. */
  execute(kind: number, at: number): number {
    if (hasReservedBits(this.#words, at, kind, this.#state)) return OPERATION_CODES.reservedField;
    return this.#state.hasHoldingFees && ADDING_KINDS.includes(kind) ? this.#executeWithFee(kind, at) : this.#dispatch(kind, at);
  }

  /** Charges the sender of `envelope` for each holding beyond the `used` ones (X134). */
  payForHoldings(used: number, envelope: Uint32Array): number {
    return this.#accounts.payForHoldings(used, envelope);
  }

  #executeWithFee(kind: number, at: number): number {
    const { undo, holdings } = this.#state;
    const used = holdings.records.count;
    undo.open();
    const code = this.#dispatch(kind, at) || this.payForHoldings(used, this.#words);
    // X76: a refusal keeps what it has flushed, or the subaccount would get the penalty for a rollback.
    if (code === OPERATION_CODES.ok || holdings.records.count === used) undo.close();
    else {
      undo.rollBack();
      this.forget();
    }
    return code;
  }

  #dispatch(kind: number, at: number): number {
    const { others } = this.#state;
    if (kind === KINDS.place || kind === KINDS.quote) this.#state.budget.count(this.#laterWorkOf(kind, at));
    // The governor runs the venue's operations from a reader of its own.
    return others === undefined || kind >= KINDS.assetAdmit ? this.#executeHere(kind, at) : this.#route(others, kind, at);
  }

  /** What an order causes in matching without needing capacity: its entry and its removal (X253), and a taker's first trade (X140). */
  #laterWorkOf(kind: number, at: number): number {
    const words = this.#words;
    const orderWork = this.#state.changes.pricedOrders ? NEW_ORDER_WORK : 0;
    if (kind === KINDS.quote) return 2 * orderWork;
    const isTaker = ((words[at + FIELD.options] as number) & ORDER_OPTIONS.postOnly) === 0;
    return orderWork + (isTaker ? SPOT_TRADE_WORK + this.#state.listenerWorkIn(words[at + subject] as number) : 0);
  }

  /** Executes the operation on the hub, or checks the sender's rights and forwards it to its market's shard (SH2). */
  #route(others: OtherShards, kind: number, at: number): number {
    const shard = others.shardOf(at);
    const code = shard === HUB ? this.#executeHere(kind, at) : admitRouted(this.#routing, at, this.#nowMs);
    if (code !== OPERATION_CODES.ok) return code;
    if (shard !== HUB) {
      const isOrder = kind === KINDS.place || kind === KINDS.quote;
      if (isOrder && others.needsHubHoldings(shard) && !this.#openOnHub(this.#words[at + subject] as number)) return MARKET_CODES.noRoom;
      others.forward(shard, this.#party.subaccount, at);
    } else if (kind === KINDS.cancelAll && this.#words[at + subject] === ALL_MARKETS) others.cancelEverywhere(this.#party.subaccount, at);
    return code;
  }

  /** X134: opens the holdings that an order may open on its shard. False if the hub has no capacity for them. */
  #openOnHub(market: number): boolean {
    const { holdings, markets, limits } = this.#state;
    const { subaccount } = this.#party;
    const missing = [MARKET.base, MARKET.quote]
      .map((word) => markets.get(market, word))
      .filter((asset) => holdings.find(subaccount, asset) === 0);
    if (holdings.records.count + missing.length > limits.holdingsMax) return false;
    for (const asset of missing) holdings.open(subaccount, asset);
    return true;
  }

  #executeHere(kind: number, at: number): number {
    const clearing =
      kind === KINDS.quote || kind === KINDS.place ? this.#state.clearings.calleeIn(this.#words[at + subject] as number) : undefined;
    // X84: the clearing may still fail after the checks, for example when its table is full.
    if (clearing !== undefined) return clearing.operate(kind === KINDS.quote ? this.#quote : this.#place, at);
    if (kind === KINDS.quote) return this.#orders.quote(at);
    if (kind === KINDS.place) return this.#orders.place(at);
    if (kind === KINDS.cancel) return this.#orders.cancel(at);
    if (kind === KINDS.cancelAll) return this.#orders.cancelAll(at);
    if (kind === KINDS.cancelAfter && this.#words[at + options] === 0) return this.#orders.cancelAfter(at);
    if (kind === KINDS.cancelAfter && this.#words[at + options] === CANCEL_TIME_OPTION && this.#state.changes.cancelAfterTime)
      return this.#orders.cancelAfterTime(at);
    this.forget();
    if (kind === KINDS.cancelAfter) return this.#accounts.limitOrders(at);
    if (kind === KINDS.deposit) return this.#accounts.deposit(at);
    if (kind === KINDS.withdraw) return this.#accounts.withdraw(at);
    if (kind === KINDS.subaccountOpen) return this.#accounts.open(at);
    if (kind === KINDS.subaccountClose) return this.#accounts.close(at);
    if (kind === KINDS.agentSet) return this.#accounts.setAgent(at);
    if (kind === KINDS.agentServe) return this.#accounts.serve(at);
    if (kind === KINDS.assetAdmit) return this.#venue.admitAsset(at);
    return kind === KINDS.marketSet ? this.#venue.setMarket(at, this.#nowMs) : this.#venue.openMarket(at);
  }
}
