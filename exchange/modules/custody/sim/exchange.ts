/** Custody's fixture with a venue around it: a guardian, a spot market, a perpetual and a lending pool. In both markets a lot is worth a
 *  dollar at the fair price of 10,000 ticks. */

import { query, rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { plannedMarketsOf } from "../../../../crypto/planned_markets.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { encodeMarketOperation, type MarketOperation } from "../../../../types/markets/market_operation.ts";
import { DEFAULT_MARKET_FIGURES } from "../../../../types/markets/parameters.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import { encodeKeys } from "../../../types/venue/announcement.ts";
import { venue } from "../../../types/venue/venue.ts";
import { guards } from "../../guards/api.ts";
import { state as guardsState } from "../../guards/state/index.ts";
import { DEFAULT_GUARD_PARAMETERS } from "../../guards/wire/limits.ts";
import { lending } from "../../lending/api.ts";
import { state as lendingState } from "../../lending/state/index.ts";
import { formatCollateralList } from "../../lending/wire/terms.ts";
import { margin } from "../../margin/api.ts";
import { state as marginState } from "../../margin/state/index.ts";
import { formatContractList } from "../../margin/wire/contracts.ts";
import { state as marketsState } from "../../markets/state/index.ts";
import { oracles } from "../../oracles/api.ts";
import { state as oraclesState } from "../../oracles/state/index.ts";
import { encodePrices, encodeReporters } from "../../oracles/wire/feeds.ts";
import { state as venueState } from "../../venue/state/index.ts";
import { custody } from "../api.ts";
import type { Price } from "../commands/earlier/gains.ts";
import { DOLLAR, FEE_ASSET, idOf } from "./chain.ts";
import { CustodyFixture, type FixtureOptions, VENUE } from "./fixture.ts";

export const GUARDIAN = idOf("guardian");
export const COIN = 2;
/** Each is the number of its market, and of the subaccount in which a trader uses it. */
export const SPOT = 1;
export const PERPETUAL = 2;
export const FAIR_PRICE = 10_000;
export const COIN_PRICE: Price = { asset: COIN, value: 100n, per: 1n };
/** Each trader begins with coins that are worth 1,000 dollars. */
export const COINS = 10_000_000n;
const REPORTERS = [1, 2, 3, 4].map((number) => idOf(`reporter ${number}`));

export interface Trade {
  readonly market: number;
  readonly buyer: AccountId;
  readonly seller: AccountId;
  readonly size: number;
  readonly price: number;
}

export class Exchange extends CustodyFixture {
  #lastOrder = 0;

  /** Each trader deposits 3,000 dollars, and puts a third into each subaccount. */
  constructor(traders: readonly AccountId[], { hasGuards = false, ...options }: FixtureOptions & { readonly hasGuards?: boolean } = {}) {
    const base = withModules(venueOf(traders), hasGuards ? GUARDS : {});
    super(withModules(base, options));
    for (const account of [VENUE, GUARDIAN, ...REPORTERS]) this.contract.deposit(account, 100n * DOLLAR);
    for (const account of traders) this.contract.deposit(account, 3_000n * DOLLAR);
    this.catchUp();
    this.pass(0);
    for (const account of traders) {
      for (const subaccount of [SPOT, PERPETUAL]) {
        this.inMarkets(account, { type: "subaccountOpen", subaccount });
        this.fund(account, subaccount, 1_000n * DOLLAR);
      }
      this.inMarkets(account, { type: "deposit", subaccount: SPOT, asset: COIN, grains: Number(COINS) });
    }
  }

  /** Lets time pass, and has the fair price reported. */
  pass(ms: number): void {
    const { chain } = this;
    chain.timeMs += ms;
    const report = slotsOf(oracles, "report", { timeMs: chain.timeMs + 1, prices: encodePrices([{ feed: 1, price: FAIR_PRICE }]) });
    chain.execute(REPORTERS.map((reporter) => chain.sign(reporter, report)));
    chain.timeMs += 1_000 - (chain.timeMs % 1_000);
    chain.execute([]);
  }

  inMarkets(account: AccountId, given: MarketOperation): string {
    return this.chain.send(account, [encodeMarketOperation(given)]);
  }

  transfer(from: AccountId, to: AccountId, amount: bigint): string {
    return this.chain.send(from, [operation("transfer", { account: to, asset: FEE_ASSET, amount })]);
  }

  fund(account: AccountId, subaccount: number, amount: bigint): string {
    const funds = { subaccount, asset: FEE_ASSET, grains: Number(amount) };
    return subaccount === SPOT
      ? this.inMarkets(account, { type: "deposit", ...funds })
      : this.chain.send(account, slotsOf(margin, "deposit", funds));
  }

  place(
    account: AccountId,
    order: Pick<Extract<MarketOperation, { type: "place" }>, "market" | "side" | "mode" | "size" | "price">,
  ): string {
    return this.inMarkets(account, { type: "place", subaccount: order.market, tillMs: 0, id: ++this.#lastOrder, ...order });
  }

  /** No other ask rests in the book, so it is all or nothing. Returns whether it has traded. */
  trade({ buyer, seller, ...order }: Trade): boolean {
    if (this.place(seller, { ...order, side: "sell", mode: "postOnly" }) !== "ok") return false;
    this.place(buyer, { ...order, side: "buy", mode: "immediateOrCancel" });
    if (decodeMarketEvents(this.chain.last?.events?.bytes ?? new Uint8Array(0))?.some(({ type }) => type === "fill")) return true;
    this.inMarkets(seller, { type: "cancelAll", subaccount: order.market, market: order.market, sides: "sell" });
    return false;
  }

  haltMarkets(): void {
    for (const market of [SPOT, PERPETUAL]) this.chain.send(GUARDIAN, slotsOf(venue, "halt", { market }));
  }

  /** Brings all that can leave the account's subaccounts to its balances. It also redeems what it has lent, and tries to post every
   *  pending transfer. */
  gather(owner: AccountId): void {
    const { chain } = this;
    this.inMarkets(owner, { type: "cancelAll", subaccount: SPOT, market: SPOT, sides: "both" });
    const { holdings = [] } = (chain.ledger.service("markets") as MarketsReader).subaccount({ owner, number: SPOT }) ?? {};
    for (const { asset, free } of holdings)
      if (free > 0) this.inMarkets(owner, { type: "withdraw", subaccount: SPOT, asset, grains: free });
    for (const lent of rowsOf(chain.ledger, lending, "shares"))
      if (lent.owner === owner) chain.send(owner, slotsOf(lending, "redeem", lent));
    for (const { payer, nonce, index, amount } of chain.ledger.query("openPendings"))
      chain.send(owner, [operation("post", { account: payer, reference: nonce, index, amount })]);
    const grains = query(chain.ledger, margin, "health", { owner, subaccount: PERPETUAL })?.withdrawable ?? 0;
    if (grains > 0) chain.send(owner, slotsOf(margin, "withdraw", { subaccount: PERPETUAL, grains }));
  }
}

const GUARDS: FixtureOptions = { states: [guardsState], others: [plannedModuleOf(guards, DEFAULT_GUARD_PARAMETERS)] };

const withModules = (base: FixtureOptions, more: FixtureOptions): FixtureOptions => ({
  ...base,
  ...more,
  states: [...(base.states ?? []), ...(more.states ?? [])],
  others: [...(base.others ?? []), ...(more.others ?? [])],
});

function venueOf(traders: readonly AccountId[]): FixtureOptions {
  const markets = { venue: VENUE, subaccountFee: 1n, ...DEFAULT_MARKET_FIGURES };
  const contracts = formatContractList([{ feed: "COIN/USD", asset: FEE_ASSET, lot: "0.01", tick: "0.01" }]);
  const assets = [FEE_ASSET, COIN].map((asset) => ({ asset, grainDigits: 0, unit: asset === COIN ? 0 : Number(DOLLAR) }));
  return {
    states: [marketsState, venueState, oraclesState, marginState, lendingState],
    others: [
      plannedMarketsOf(markets),
      plannedModuleOf(venue, { keys: encodeKeys([VENUE]), threshold: 1, guardian: GUARDIAN, delayMs: 0 }),
      plannedModuleOf(oracles, { reporters: encodeReporters(REPORTERS), feeds: "COIN/USD:2:10%" }),
      plannedModuleOf(margin, { contracts, takerPpm: 0, makerPpm: 0, rebatePpm: 0 }),
      plannedModuleOf(lending, { collateral: formatCollateralList([{ market: SPOT, feed: "COIN/USD" }]), periodSeconds: 3_600 }),
    ],
    genesis: {
      assets: [FEE_ASSET, COIN].map((asset) => ({
        asset,
        decimals: 6,
        issuer: asset === COIN ? idOf("issuer") : moduleAccountOf(custody.id),
      })),
      balances: traders.map((account) => ({ account, asset: COIN, amount: COINS })),
      markets,
      listings: { assets, markets: [{ base: COIN, quote: FEE_ASSET, lot: 10_000, tickValue: 100 }] },
    },
  };
}
