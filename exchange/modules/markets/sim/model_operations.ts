/** Market operations in the model (X9 to X19). Each returns all conditions that fail. If there are none, it has been executed. Shares
 *  only result codes with `state/`. */

import type { ModelRow } from "../../../../chaos/modules/model_deposits.ts";
import { MARKET_CODES as CODES } from "../../../../types/markets/codes.ts";
import { MARKETS_ACCOUNT } from "../../../../types/markets/parameters.ts";
import { MARKET_STATES, type MarketState } from "../../../../types/markets/terms.ts";
import { OPERATION_CODES as OP } from "../../../../types/transactions/result_codes.ts";
import { FEE_ACCOUNT, type Operation, STORAGE_DEPOSIT_ACCOUNT } from "../../../../types/transactions/transaction.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import type { MarketsModel } from "./model.ts";
import { type ModelFields, readFields } from "./model_fields.ts";
import { ModelOrderOperations } from "./model_orders.ts";
import { isInAuction, NO_MINUTES } from "./model_prices.ts";
import type { Acting, MarketsLedger } from "./model_validation.ts";

const FUNDS_END = 2n ** 52n;
const NUMBERS_END = 2n ** 53n;
const ZERO = "0".repeat(64);

const STATES = Object.keys(MARKET_STATES) as readonly MarketState[];
const RIGHTS = ["none", "cancel", "trade"] as const;

export class ModelMarketOperations extends ModelOrderOperations {
  readonly #ledger: MarketsLedger;

  constructor(model: MarketsModel, ledger: MarketsLedger) {
    super(model);
    this.#ledger = ledger;
  }

  /** Returns undefined if the operation is not a market operation. */
  run(operation: Operation, acting: Acting): readonly number[] | undefined {
    const fields = readFields(operation, this.model.version, this.model.changes.reductionsKeepPriority);
    if (fields === undefined) return undefined;
    this.acting = acting;
    this.failing = [];
    this.isDecided = false;
    this.failIf(operation.flags > 1, OP.reservedFlag);
    this.failIf(fields.usesReserved, OP.reservedField);
    this.#perform(fields);
    return this.failing;
  }

  #perform(fields: ModelFields): void {
    const { name } = fields;
    if (name === "subaccountOpen") return this.#openSubaccount(fields);
    if (name === "subaccountClose") return this.#closeSubaccount(fields);
    if (name === "deposit" || name === "withdraw") return this.#moveFunds(fields);
    if (name === "agentSet") return this.#setAgent(fields);
    if (name === "agentServe") return this.#serve(fields);
    if (name === "place") return this.place(fields);
    if (name === "cancel") return this.cancel(fields);
    if (name === "cancelAll") return this.cancelAll(fields);
    if (name === "cancelAfter" && fields.value("options") === 2n && this.model.changes.cancelAfterTime) return this.cancelAfterTime(fields);
    if (name === "cancelAfter") return fields.value("options") === 0n ? this.cancelAfter(fields) : this.#setOrderLimit(fields);
    if (name === "quote") return this.quote(fields);
    if (name === "assetAdmit") return this.#admitAsset(fields);
    if (name === "marketSet") return this.#setMarket(fields);
    return this.#openMarket(fields);
  }

  /** The owner limits the notional of each order (X54). */
  #setOrderLimit(fields: ModelFields): void {
    this.failIf(fields.value("options") > 1n, CODES.optionUnknown);
    const subaccount = this.own(fields);
    if (this.isFine && subaccount !== undefined) this.model.changeSubaccount(subaccount.name, { orderUnitsMax: fields.value("units") });
  }

  #openSubaccount(fields: ModelFields): void {
    const { sender: owner } = this.acting;
    const number = Number(fields.value("subaccount"));
    const name = `${owner}/${number}`;
    const { feeAsset, accountDeposit } = this.#ledger;
    const deposits = this.#ledger.deposits();
    // RW4: the deposit of the row replaces `accountDeposit`.
    const cost = accountDeposit === 0n ? this.model.parameters.subaccountFee : deposits.isOn ? 0n : accountDeposit;
    const way = { payer: owner, payee: accountDeposit > 0n ? STORAGE_DEPOSIT_ACCOUNT : FEE_ACCOUNT, asset: feeAsset };
    this.failIf(this.model.subaccounts.get(name) !== undefined, CODES.subaccountExists);
    this.failIf(this.#ledger.canPay(owner, feeAsset, cost) !== true, CODES.fundsTooLow);
    this.failIf(this.#ledger.overflows(way, cost), CODES.balanceOverflow);
    this.failIf(this.model.subaccounts.all().length >= this.model.limits.subaccountsMax, CODES.noRoom);
    if (!this.isFine) return;
    const fullness = { used: this.model.subaccounts.all().length, max: this.model.limits.subaccountsMax };
    this.#ledger.attempt(() => {
      this.#ledger.move(way, cost);
      this.model.openSubaccount(owner, number);
      const code = deposits.lock(rowOf(this.model.subaccountOf(name).slot), owner, [fullness]);
      this.failIf(code === OP.insufficientFunds, CODES.fundsTooLow);
      this.failIf(code === OP.debitsOverflow || code === OP.creditsOverflow, CODES.balanceOverflow);
      this.failIf(code !== OP.ok, CODES.noRoom);
      return code === OP.ok;
    });
  }

  #closeSubaccount(fields: ModelFields): void {
    const subaccount = this.own(fields);
    if (subaccount === undefined) return;
    this.flush(subaccount);
    const { name, owner, number, slot } = subaccount;
    const model = this.model;
    const holdings = model.holdings.all().filter((each) => each.subaccount === name);
    const hasFunds = holdings.some(({ free, reserved }) => free + reserved > 0n);
    const hasAgents = model.agents.all().some((agent) => agent.subaccount === name && agent.rights !== "none");
    const isVenues = name === `${model.parameters.venue}/0`;
    this.failIf(hasFunds || hasAgents || isVenues || model.ordersOf(name).length > 0, CODES.subaccountNotEmpty);
    if (!this.isFine) return;
    for (const holding of holdings) {
      model.holdings.set(`${name}/${holding.asset}`, undefined);
      model.slots.holdings.leave(holding.slot);
    }
    for (const { market, slot: own } of model.quoteNumbers.all().filter((each) => each.subaccount === name)) {
      model.quoteNumbers.set(`${name}/${market}`, undefined);
      model.slots.holdings.leave(own);
    }
    model.subaccounts.set(name, undefined);
    model.slots.subaccounts.leave(slot);
    model.closed.set(String(slot), { owner, number });
    const { feeAsset, accountDeposit } = this.#ledger;
    if (this.#ledger.deposits().release(rowOf(slot))) return;
    if (accountDeposit > 0n) this.#ledger.move({ payer: STORAGE_DEPOSIT_ACCOUNT, payee: owner, asset: feeAsset }, accountDeposit);
  }

  #moveFunds(fields: ModelFields): void {
    const { sender } = this.acting;
    const number = Number(fields.value("asset"));
    const grains = fields.value("grains");
    const subaccount = this.own(fields);
    const asset = this.model.assets.get(String(number));
    this.failIf(grains === 0n, CODES.sizeZero);
    this.failIf(asset === undefined, CODES.assetNotAdmitted);
    const amount = grains * 10n ** BigInt(asset?.digits ?? 0);
    const canPay = this.#ledger.canPay(sender, number, amount);
    if (fields.name === "withdraw") this.flush(subaccount);
    this.failIf(canPay === undefined, CODES.accountNotOpen);
    if (asset === undefined || canPay === undefined || subaccount === undefined) return;
    const isDeposit = fields.name === "deposit";
    const way = isDeposit
      ? { payer: sender, payee: MARKETS_ACCOUNT, asset: number }
      : { payer: MARKETS_ACCOUNT, payee: sender, asset: number };
    if (isDeposit) {
      this.failIf(!canPay, CODES.fundsTooLow);
      this.failIf(asset.held + grains >= FUNDS_END, CODES.marketsHoldTooMuch);
      const hasHolding = this.model.holdings.get(`${subaccount.name}/${number}`) !== undefined;
      this.failIf(!hasHolding && this.model.slots.holdings.taken >= this.model.limits.holdingsMax, CODES.noRoom);
    } else this.failIf(this.model.money.holding(subaccount.name, number).free < grains, CODES.freeTooLow);
    this.failIf(this.#ledger.overflows(way, amount), CODES.balanceOverflow);
    if (!this.isFine) return;
    const change = isDeposit ? grains : -grains;
    this.#ledger.move(way, amount);
    this.model.assets.set(String(number), { ...asset, held: asset.held + change });
    this.model.money.add(subaccount.name, number, { free: change });
  }

  #setAgent(fields: ModelFields): void {
    const { agents } = this.model;
    const market = Number(fields.value("market"));
    const till = Number(fields.value("till"));
    const rights = RIGHTS[Number(fields.value("rights"))];
    this.failIf(rights === undefined, CODES.optionUnknown);
    this.failIf(rights !== "none" && till !== 0 && till <= this.model.timeMs, CODES.endPassed);
    this.failIf(market !== ALL_MARKETS && this.model.markets.get(String(market)) === undefined, CODES.marketNotFound);
    const subaccount = this.own(fields);
    const agent = agents.get(fields.id("key"));
    this.failIf(subaccount !== undefined && agent?.subaccount !== subaccount.name, CODES.notServing);
    const others = agents
      .all()
      .filter(({ key, subaccount: served, rights: its }) => key !== agent?.key && served === subaccount?.name && its !== "none");
    this.failIf(rights !== "none" && others.length >= this.model.limits.subaccountAgentsMax, CODES.tooManyAgents);
    if (!this.isFine || agent === undefined || rights === undefined) return;
    agents.set(agent.key, { ...agent, rights, market, till });
  }

  #serve(fields: ModelFields): void {
    const { sender: key } = this.acting;
    const owner = fields.id("owner");
    const subaccount = `${owner}/${fields.value("subaccount")}`;
    const isLeaving = owner === ZERO || owner === key;
    this.failIf(!isLeaving && this.model.subaccounts.get(subaccount) === undefined, CODES.subaccountNotFound);
    if (!this.isFine) return;
    const { agents, slots } = this.model;
    const known = agents.get(key);
    agents.set(key, undefined);
    if (known !== undefined) slots.agents.leave(known.slot);
    if (isLeaving) return;
    const slot = slots.agents.take();
    const number = Number(fields.value("subaccount"));
    agents.set(key, { key, slot, subaccount, owner, number, rights: "none", market: 0, till: 0 });
  }

  #validateVenue(): void {
    this.failIf(this.acting.sender !== this.model.parameters.venue, CODES.notVenue);
  }

  #admitAsset(fields: ModelFields): void {
    const number = fields.value("asset");
    const digits = fields.value("digits");
    const unit = fields.value("unit");
    const { assets, parameters } = this.model;
    const highest = BigInt(parameters.feeLevels.at(-1)?.fromUnits ?? 0);
    this.failIf(digits > 38n || unit * (highest > 1n ? highest : 1n) >= FUNDS_END, CODES.termsOutOfRange);
    this.#validateVenue();
    this.failIf(!this.#ledger.hasAsset(Number(number)), CODES.assetNotRegistered);
    this.failIf(assets.get(String(number)) !== undefined, CODES.assetAdmitted);
    this.failIf(assets.all().length >= this.model.limits.assetsMax, CODES.noRoom);
    if (!this.isFine) return;
    this.#ledger.open(MARKETS_ACCOUNT, Number(number));
    assets.set(String(number), { asset: Number(number), slot: assets.all().length + 1, digits: Number(digits), unit, held: 0n });
  }

  #setMarket(fields: ModelFields): void {
    const state = STATES[Number(fields.value("state"))];
    this.failIf(state === undefined, CODES.optionUnknown);
    this.failIf(fields.value("auctionAt") >= NUMBERS_END, CODES.integerTooLarge);
    this.#validateVenue();
    const market = this.marketIn(fields);
    if (!this.isFine || market === undefined || state === undefined) return;
    const batchMs = Number(fields.value("batch"));
    const atMs = Number(fields.value("auctionAt"));
    const hasAuction = batchMs !== 0 || atMs !== 0 || isInAuction(market);
    this.model.changeMarket(market, { state, ...(hasAuction && { batchMs, auctionAtMs: atMs || this.model.timeMs + batchMs }) });
  }

  #openMarket(fields: ModelFields): void {
    const { assets, markets } = this.model;
    const lot = fields.value("lot");
    const tickValue = fields.value("tickValue");
    const [number, base, quote] = [fields.value("market"), fields.value("base"), fields.value("quote")].map(Number) as [
      number,
      number,
      number,
    ];
    const isInRange = [lot, tickValue].every((each) => each > 0n && each < FUNDS_END);
    this.failIf(
      [lot, tickValue].some((each) => each >= NUMBERS_END),
      CODES.integerTooLarge,
    );
    this.failIf(!isInRange, CODES.termsOutOfRange);
    this.failIf(base === quote, CODES.sameAsset);
    this.#validateVenue();
    this.failIf(assets.get(String(base)) === undefined || assets.get(String(quote)) === undefined, CODES.assetNotAdmitted);
    this.failIf(assets.get(String(quote))?.unit === 0n, CODES.assetWithoutUnit);
    this.failIf(number !== markets.all().length + 1, CODES.marketNumberWrong);
    this.failIf(markets.all().length >= this.model.limits.marketsMax, CODES.noRoom);
    if (!this.isFine) return;
    this.model.money.open(`${this.model.parameters.venue}/0`, quote);
    markets.set(String(number), {
      market: number,
      base,
      quote,
      lot,
      tickValue,
      state: "open",
      batchMs: 0,
      auctionAtMs: 0,
      minutes: NO_MINUTES,
    });
  }
}

const rowOf = (slot: number): ModelRow => ({ module: 1, table: 2, position: slot - 1, records: 1 });
