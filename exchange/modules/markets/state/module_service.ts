/** X83: the service that one declared module gets from the markets. A bad argument is a TypeError, which fails the caller (MK8). All writes
 *  are under the undo log, and none touches the book, so the caller's rollback covers them. */

import { copyWords } from "../../../../ledger/bank/amounts.ts";
import type { DeclaredModules } from "../../../../ledger/modules/callbacks.ts";
import { ID_WORDS, idWords } from "../../../../ledger/tables/record_layout.ts";
import { PAYLOAD } from "../../../../ledger/transactions/transaction_bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { MARKET_CODES as CODES } from "../../../../types/markets/codes.ts";
import { CANCEL_SIDES } from "../../../../types/markets/market_operation.ts";
import { MARKET_STATES, type Market, type MarketAsset, type SubaccountId } from "../../../../types/markets/terms.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { OPERATION_CODES } from "../../../../types/transactions/result_codes.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import { GRAINS_MAX } from "../limits.ts";
import { interruptExposure } from "./exposure.ts";
import { FEE_PERIOD_MS } from "./fee_schedule.ts";
import { endSale, openSaleSize, sendSale } from "./forced_sale.ts";
import { createGoverning } from "./governing.ts";
import { deadlineTimeAt, graceUntilMsOf, stopEndOf } from "./grace.ts";
import { createGuarding } from "./guarded.ts";
import { holdingsOf } from "./holders.ts";
import { LISTENER } from "./listener.ts";
import { createMarginTerms } from "./margin_terms.ts";
import { MARKET, MARKET_ASSET, STATUS, SUBACCOUNT } from "./market_layout.ts";
import { isInAuction, setAuction, setMarketState } from "./market_mode.ts";
import { endMarketOrders } from "./market_orders.ts";
import type { MarketsState } from "./markets_state.ts";
import { moveModuleFunds } from "./module_funds.ts";
import { MarketParty } from "./party.ts";
import { presentParametersOf } from "./present_terms.ts";
import { endReduceOnly } from "./reduce_only.ts";
import { restingOrdersOf } from "./resting_orders.ts";
import type { FillListener, Governing, Guarding, MarketsService, RestingOrder, ShardsService } from "./service.ts";
import { grainsOf, reasonOf, type ServiceParts } from "./service_arguments.ts";
import { addMarket, hasMarketCapacity } from "./venue_executor.ts";

export class ModuleService implements MarketsService {
  readonly venueSubaccount: number;
  readonly guarding: Guarding;
  readonly shards: ShardsService;
  readonly marginTerms: MarketsService["marginTerms"];
  readonly deadlineTimeMs = (timeMs = this.#parts.declared.block.timeMs): number => deadlineTimeAt(this.#state, timeMs);
  readonly resumesAtMs = (): number => graceUntilMsOf(this.#state);
  readonly stopEndOf = (untilMs: number): number => stopEndOf(this.#state, { untilMs, timeMs: this.#parts.declared.block.timeMs });
  readonly #id: number;
  readonly #parts: ServiceParts;
  readonly #state: MarketsState;
  readonly #frame: DeclaredModules["frame"];
  readonly #key = new Uint32Array(SUBACCOUNT.keyWords);
  /** The start of a transaction, for the sender that `authorize` is asked about. */
  readonly #envelope = new Uint32Array(PAYLOAD.operations);
  readonly #party: MarketParty;

  constructor(id: number, parts: ServiceParts) {
    this.venueSubaccount = parts.state.venueSubaccount;
    this.shards = parts.shards;
    this.#id = id;
    this.#parts = parts;
    this.#state = parts.state;
    this.#frame = parts.declared.frame;
    this.#party = new MarketParty(parts.state, this.#envelope);
    const beforeWrite = (): void => this.#beforeWrite(1);
    this.marginTerms = createMarginTerms(parts.state, beforeWrite, (market) => this.#own(market));
    this.guarding = createGuarding(parts.state, {
      checked: (subaccount) => this.#guarded(subaccount),
      beforeWrite,
      beforeChange: (work) => this.#beforeChange(work),
    });
  }

  get parameters(): MarketsService["parameters"] {
    return presentParametersOf(this.#state);
  }

  asset(asset: number): MarketAsset | undefined {
    this.#frame.spend(1);
    const { assets } = this.#state;
    const slot = assets.find(Uint32Array.of(asset));
    if (slot === 0) return undefined;
    const unit = assets.getInteger(slot, MARKET_ASSET.unit);
    return { asset, grainDigits: assets.get(slot, MARKET_ASSET.grainDigits), unit, held: assets.getInteger(slot, MARKET_ASSET.held) };
  }

  market(market: number): Market | undefined {
    this.#frame.spend(1);
    return this.#parts.reader.market(market);
  }

  openContract({ quote, lot, tickValue }: { readonly quote: number; readonly lot: number; readonly tickValue: number }): number {
    this.#beforeChange(2);
    if (![lot, tickValue].every((grains) => Number.isInteger(grains) && grains > 0 && grains < GRAINS_MAX)) return -CODES.termsOutOfRange;
    const unit = this.asset(quote)?.unit;
    if (unit === undefined) return -CODES.assetNotAdmitted;
    if (unit === 0) return -CODES.assetWithoutUnit;
    if (!hasMarketCapacity(this.#state)) return -CODES.noRoom;
    const market = addMarket(this.#state, { base: quote, quote, lot, tickValue });
    this.#state.markets.set(market, MARKET.clearing, this.#id);
    return market;
  }

  closeContract(market: number): void {
    this.endMarketOrders(market, GONE_REASONS.marketClosed);
    setMarketState(this.#state, market, MARKET_STATES.cancelsOnly);
    this.#state.markets.set(market, MARKET.isClosed, 1);
  }

  stateOf(market: number): number {
    return this.#state.markets.get(this.#read(market), MARKET.state);
  }

  setState(market: number, state: number): void {
    this.#beforeChange(1);
    if (!Object.values<number>(MARKET_STATES).includes(state)) throw new TypeError(`${state} is not the state of a market`);
    setMarketState(this.#state, this.#isGovernor() ? this.#read(market) : this.#own(market), state);
  }

  isInAuction(market: number): boolean {
    return isInAuction(this.#state, this.#read(market));
  }

  batchMsOf(market: number): number {
    return this.isInAuction(market) ? this.#state.markets.get(market, MARKET.batchMs) : 0;
  }

  auctionAtMsOf(market: number): number {
    return this.#state.markets.getInteger(this.#read(market), MARKET.auctionAtMs);
  }

  setAuction(market: number, batchMs: number): void {
    this.#beforeChange(1);
    if (batchMs >>> 0 !== batchMs) throw new TypeError("batchMs: expected a whole number below 2^32");
    setAuction(this.#state, this.#own(market), { batchMs, atMs: 0, nowMs: this.#parts.declared.block.timeMs });
  }

  best(market: number, isSell: boolean): number {
    return this.#state.book.best(this.#read(market), isSell);
  }

  worse(market: number, isSell: boolean, price: number): number {
    return this.#state.book.worse(this.#read(market), isSell, price);
  }

  sizeAt(market: number, isSell: boolean, price: number): number {
    return this.#state.book.totalAt(this.#read(market), isSell, price).size;
  }

  restingOrders(market: number, isSell: boolean): Iterable<RestingOrder> {
    return restingOrdersOf(this.#state, this.#parts.declared, { market: this.#own(market), isSell });
  }

  findSubaccount(owner: Uint32Array, at: number, number: number): number {
    this.#frame.spend(1);
    copyWords(this.#key, SUBACCOUNT.owner, owner, at, ID_WORDS);
    this.#key[SUBACCOUNT.number] = number;
    return this.#state.subaccounts.find(this.#key);
  }

  subaccountOf(owner: AccountId, number: number): number {
    return this.findSubaccount(idWords(owner), 0, number);
  }

  subaccountAt(subaccount: number): SubaccountId | undefined {
    this.#frame.spend(1);
    return this.#isOpen(subaccount) ? this.#parts.reader.subaccountAt(subaccount) : undefined;
  }

  openOwnSubaccount(number: number): number {
    this.#beforeWrite(1);
    if (number !== (number & 0xffff)) throw new TypeError("the number of a subaccount is below 65,536");
    const { subaccounts, limits } = this.#state;
    const found = this.subaccountOf(moduleAccountOf(this.#id), number);
    if (found !== 0 || subaccounts.count >= limits.subaccountsMax) return found;
    const slot = subaccounts.add(this.#key);
    this.#state.noteOpening(slot, this.#parts.declared.block.height);
    subaccounts.set(slot, SUBACCOUNT.claimedBy, this.#id);
    return slot;
  }

  authorize(sender: Uint32Array, number: number, market: number, right: number): number {
    this.#frame.spend(2);
    copyWords(this.#envelope, PAYLOAD.sender, sender, 0, ID_WORDS);
    this.#party.forget();
    const code = this.#party.authorize(number, { right, market, nowMs: this.#parts.declared.block.timeMs });
    return code === OPERATION_CODES.ok ? this.#party.subaccount : -code;
  }

  claim(subaccount: number): boolean {
    return !this.#state.isVenues(subaccount) && this.#changeClaim(subaccount, { from: 0, to: this.#id });
  }

  unclaim(subaccount: number): boolean {
    return this.#changeClaim(subaccount, { from: this.#id, to: 0 });
  }

  get isMatching(): boolean {
    return this.#state.isMatching;
  }

  get eventCount(): number {
    return this.#state.log.begunCount;
  }

  openOrderCount(subaccount: number): number {
    this.#frame.spend(1);
    return this.#state.orders.lists.countOf(subaccount);
  }

  openLotsOf(subaccount: number, market: number, id: number): number {
    return this.#state.orders.openLotsOf(subaccount, this.#read(market), id);
  }

  orderUnitsMaxOf(subaccount: number): number {
    this.#frame.spend(1);
    return this.#isOpen(subaccount) ? this.#state.subaccounts.getInteger(subaccount, SUBACCOUNT.orderUnitsMax) : 0;
  }

  settleCancels(subaccount: number): boolean {
    if (!this.#isOpen(subaccount) || this.#state.subaccounts.get(subaccount, SUBACCOUNT.deferredSides) === 0) return true;
    this.#beforeChange(1);
    return this.#state.massCancels.flush(subaccount);
  }

  takeFreeWork(work: number): boolean {
    this.#state.freeOrderWork -= work;
    return this.#state.freeOrderWork >= 0;
  }

  endOrders(subaccount: number, market: number, reason: number, { sparesClosing } = { sparesClosing: false }): void {
    const { orders, subaccounts } = this.#state;
    this.#beforeChange(1 + orders.lists.countOf(subaccount));
    if (!this.#isOpen(subaccount) || subaccounts.get(subaccount, SUBACCOUNT.claimedBy) !== this.#id)
      throw new TypeError(`the module has not claimed a subaccount in slot ${subaccount}`);
    this.#state.massCancels.endOrDefer(subaccount, { market, sides: CANCEL_SIDES.both, sparesClosing }, reasonOf(reason));
  }

  endReduceOnly(subaccount: number, market: number, isSell: boolean): void {
    this.#beforeChange(1);
    endReduceOnly(this.#state, subaccount, this.#own(market), isSell);
  }

  interruptExposure(subaccount: number): void {
    this.#beforeWrite(1);
    if (this.#isOpen(subaccount)) interruptExposure(this.#state, subaccount, this.#parts.declared.block.timeMs);
  }

  cancelOrder(subaccount: number, market: number, id: number): void {
    this.#beforeChange(1);
    const order = this.#state.orders.findIn(subaccount, this.#own(market), id);
    if (order !== 0) this.#state.orders.end(order, GONE_REASONS.cancelled);
  }

  endMarketOrders(market: number, reason: number): void {
    this.#endAll(this.#own(market), reason);
  }

  endSpotOrders(market: number, reason: number): void {
    if (this.#state.isContract(this.#read(market))) throw new TypeError(`market ${market} is no spot market`);
    this.#endAll(market, reason);
  }

  spotMarketsOf(base: number): readonly Market[] {
    const all = Array.from({ length: this.#state.markets.count }, (_, at) => this.market(at + 1) as Market);
    return all.filter((market) => market.base === base && market.quote !== base);
  }

  sendSale(sale: Parameters<MarketsService["sendSale"]>[0]): boolean {
    this.#beforeChange(4);
    const isOwn = this.subaccountAt(sale.subaccount)?.owner === moduleAccountOf(this.#id);
    if (!isOwn || this.#state.isContract(this.#read(sale.market))) throw new TypeError("a sale is of own money, in a spot market");
    return sendSale(this.#state, sale, this.#parts.declared.block.timeMs);
  }

  openSaleSize(subaccount: number, market: number): number {
    this.#frame.spend(1);
    return openSaleSize(this.#state, subaccount, market);
  }

  endSale(subaccount: number, market: number): void {
    this.#beforeChange(1);
    if (!this.#state.isContract(this.#read(market))) endSale(this.#state, subaccount, market);
  }

  holdingsEnd(): number {
    this.#frame.spend(1);
    return this.#state.holdings.records.table.count;
  }

  holdingsOf(...[asset, range]: Parameters<MarketsService["holdingsOf"]>): ReturnType<MarketsService["holdingsOf"]> {
    const page = holdingsOf(this.#state, asset, range);
    this.#frame.spend(1 + page.found.length + ((page.next - range.from) >> 6));
    return page;
  }

  #endAll(market: number, reason: number): void {
    this.#beforeChange(0);
    endMarketOrders(this.#state, { market, reason: reasonOf(reason) }, (count) => this.#beforeChange(1 + count));
  }

  volumeOf(subaccount: number, asset: number): number {
    this.#frame.spend(1);
    return this.#state.holdings.volumeOf(subaccount, asset, Math.floor(this.#parts.declared.block.timeMs / FEE_PERIOD_MS));
  }

  free(subaccount: number, asset: number): number {
    this.#frame.spend(1);
    const holding = this.#isOpen(subaccount) ? this.#state.holdings.find(subaccount, asset) : 0;
    return holding === 0 ? 0 : this.#state.holdings.free(holding);
  }

  takeFree(subaccount: number, asset: number, grains: number): boolean {
    return this.free(subaccount, asset) >= grainsOf(grains) && this.#addFree(subaccount, asset, -grains);
  }

  giveFree(subaccount: number, asset: number, grains: number): boolean {
    const { holdings, limits } = this.#state;
    const hasCapacity = holdings.records.count < limits.holdingsMax || holdings.find(subaccount, asset) !== 0;
    return hasCapacity && this.#isOpen(subaccount) && this.#addFree(subaccount, asset, grainsOf(grains));
  }

  countOutflow(subaccount: number, asset: number, grains: number, { isForced } = { isForced: false }): void {
    const listener = this.#parts.declared.calleeOf<FillListener>(LISTENER);
    if (listener?.callbacks.beforeOutflow(subaccount, asset, grainsOf(grains), isForced) === false)
      this.#frame.abort(CODES.withdrawalLimit);
  }

  pausedTillMsOf(subaccount: number): number {
    return this.#isOpen(subaccount) ? this.#state.subaccounts.getInteger(subaccount, SUBACCOUNT.pausedTillMs) : 0;
  }

  #guarded(subaccount: number): number {
    if (this.#parts.declared.calleeOf(LISTENER, this.#id) === undefined) throw new TypeError("only the listener restricts a subaccount");
    if (!this.#isOpen(subaccount)) throw new TypeError(`there is no subaccount in slot ${subaccount}`);
    return subaccount;
  }

  executeAsVenue(words: Uint32Array): number {
    this.#beforeGoverning();
    return this.#parts.executeAsVenue(words);
  }

  governing(): Governing {
    return createGoverning(this.#state, this, () => this.#beforeGoverning());
  }

  #beforeGoverning(): void {
    this.#beforeChange(4);
    if (!this.#isGovernor()) throw new TypeError("only the governor acts for the venue");
  }

  /** A deposit from the module's account, or for negative scaled base units a withdrawal to it (X4). */
  #addFree(subaccount: number, asset: number, grains: number): boolean {
    this.#beforeWrite(4);
    return grains === 0 || moveModuleFunds(this.#parts.ledger, this.#state, { module: this.#id, subaccount, asset, grains });
  }

  #changeClaim(subaccount: number, { from, to }: { readonly from: number; readonly to: number }): boolean {
    this.#beforeWrite(1);
    const { subaccounts, orders } = this.#state;
    if (!this.#isOpen(subaccount) || subaccounts.get(subaccount, SUBACCOUNT.claimedBy) !== from) return false;
    if (to !== 0 && this.#state.others?.hasFundsOf(subaccount) === true) return false;
    if (!this.settleCancels(subaccount) || orders.lists.countOf(subaccount) !== 0) return false;
    subaccounts.set(subaccount, SUBACCOUNT.claimedBy, to);
    return true;
  }

  #beforeWrite(work: number): void {
    this.#frame.spendToWrite(work);
    this.#parts.forget();
  }

  /** The markets collect a block's changes of orders and markets once, before they trade. */
  #beforeChange(work: number): void {
    this.#beforeWrite(work);
    if (this.#state.isMatching)
      throw new TypeError("orders and markets cannot be changed once the markets of the block have begun to trade");
  }

  #isOpen(subaccount: number): boolean {
    const { subaccounts } = this.#state;
    return subaccount > 0 && subaccount < subaccounts.table.count && subaccounts.get(subaccount, SUBACCOUNT.status) === STATUS.open;
  }

  #isGovernor(): boolean {
    return this.#parts.declared.calleeOf("governor", this.#id) !== undefined;
  }

  #read(market: number): number {
    this.#frame.spend(1);
    if (!Number.isInteger(market) || market < 1 || market > this.#state.markets.count) throw new TypeError(`there is no market ${market}`);
    return market;
  }

  #own(market: number): number {
    if (this.#state.markets.get(this.#read(market), MARKET.clearing) !== this.#id)
      throw new TypeError(`the module does not clear market ${market}`);
    return market;
  }
}
