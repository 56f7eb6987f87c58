/** X173 to X175: what a plan has brought the group, from balances, positions and marks alone. It uses no rule of margin. Money is in
 *  dollars, as floats: nothing here is agreed on. */

import { SENT_ORDER_ID_FIRST } from "../../../../types/markets/markets.ts";
import { lending } from "../../../lending/api.ts";
import { options } from "../../../options/api.ts";
import { margin } from "../../api.ts";
import { BTC, COIN, DOLLAR, START_PRICE, USD } from "../fixture.ts";
import { type Block, eventsOf } from "./chain.ts";
import { ACCOUNTS } from "./steps.ts";
import { type Account, FUND_DOLLARS, GROUP, QUOTE_ID_FIRST, VAULT, type Venue } from "./venue.ts";

/** A tick of one lot. */
const TICK_DOLLARS = 1 / START_PRICE;
const LOT_COIN_GRAINS = 10_000;
const OWNERS = ["A", "B", "C"];
/** They trade by choice, or are liquidated through their own leverage, so what they lose is the group's to win. */
const COUNTERPARTIES = ["maker", "backstop", "trader"].map((name): Account => ({ name, subaccount: 0 }));
/** X67: a vault may sell at nine tenths of the time value. */
const VAULT_DISCOUNT = 0.1;

interface Marks {
  readonly byMarket: Map<number, number>;
  /** What a long lot of the perpetual has paid so far. */
  readonly funding: number;
}

type Positions = readonly { readonly market: number; readonly size: number }[];

export class Results {
  /** X175: of accounts that had their initial margin before a move, the largest share of equity that the move took. */
  marginUsed = 0;
  /** X175: the first of those that went bankrupt. */
  bankruptAtInitial: string | undefined;
  /** The same share for any account of the group. */
  equityUsed = 0;
  /** The lots of the group's accounts when they went bankrupt, collateral included. */
  bankruptLots = 0;
  /** Those of them in series, if the offer for series was missing at any time in the ten seconds before. */
  strandedLots = 0;
  /** The collateral among them. */
  seizedLots = 0;
  /** The lots that the group has got from forced orders, takeovers and the fund. */
  boughtLots = 0;
  /** In ticks, all funding that a lot has paid or received. */
  fundingTicks = 0;
  /** The most lots that one account of the group had. */
  lotsMax = 0;
  /** The lots of `long`, `short` and the vault that were closed by force. */
  deleveragedLots = 0;
  /** Of the index, in ticks. */
  lowest = START_PRICE;
  highest = START_PRICE;
  readonly #venue: Venue;
  readonly #firstWallets: ReadonlyMap<string, readonly [dollars: bigint, coins: bigint]>;
  readonly #first: { readonly group: number; readonly counterparties: number };
  #marks: Marks;
  /** What the net positions have earned from moves and funding. */
  readonly #directional = { group: 0, counterparties: 0 };
  #vaultDiscount = 0;
  /** When the maker, which is the only backstop for series, was last away. */
  #awayMs = 0;
  /** The most that the fund had in each hour with a block. */
  readonly #fundByHour = new Map<number, number>();

  constructor(venue: Venue) {
    const { chain } = venue;
    this.#venue = venue;
    this.#firstWallets = new Map(OWNERS.map((name) => [name, [chain.balanceOf(name, USD), chain.balanceOf(name, COIN)]]));
    this.#marks = this.#readMarks();
    this.#first = { group: this.#groupWealth(), counterparties: this.#counterpartiesWealth() };
  }

  /** X173: the group's gain if it had hedged its net position elsewhere before each move, at no cost. */
  get hedgedGain(): number {
    return this.#groupWealth() - this.#first.group - this.#directional.group;
  }

  /** X173: the part of it that no counterparty has paid. So the fund, the lenders, the vault or deleveraged traders have. */
  get taken(): number {
    const paid = this.#first.counterparties + this.#directional.counterparties - this.#counterpartiesWealth();
    return this.hedgedGain - Math.max(0, paid) - this.#vaultDiscount;
  }

  /** X176: what the group has at the venue and cannot withdraw now without a loan. */
  get tiedUp(): number {
    const healths = ACCOUNTS.map((who) => this.#venue.chain.query(margin, "health", this.#idOf(GROUP[who])));
    const free = sum(healths, ({ withdrawable, cash, positions }) => {
      const own = cash + sum(positions, ({ size, mark }) => size * mark * TICK_DOLLARS * DOLLAR);
      return this.#hasCollateral() ? Math.min(withdrawable, Math.max(0, own)) : withdrawable;
    });
    return Math.max(0, this.#groupWealth() - this.#walletDollars() - this.#walletLots() * this.#index() - free / DOLLAR);
  }

  /** X174: what the fund may have paid. That is a quarter in each hour, and whatever it has gained since the hour began. */
  get fundPayable(): number {
    return sum([...this.#fundByHour.values()], (most) => most - 0.75 * Math.min(most, FUND_DOLLARS));
  }

  markOf(market: number): number {
    return this.#marks.byMarket.get(market) ?? 0;
  }

  aroundMarks(execute: () => Block): Block {
    const own = ACCOUNTS.map((who) => ({ who, ...this.#portfolioOf(GROUP[who]), holding: this.#holdingOf(GROUP[who]) }));
    const others = COUNTERPARTIES.flatMap((account) => this.#portfolioOf(account).positions);
    const vault = this.#portfolioOf(GROUP.vault).positions;
    const vaultShare = vault.length === 0 ? 0 : this.#vaultShare();
    const coinLots = this.#walletLots() + sum(own, ({ holding }) => holding.lots) + this.#loan().lots;
    const fundBefore = this.#venue.perpetual.fund.equity;
    const block = execute();
    this.#noteFund(fundBefore);
    const { timeMs } = this.#venue.chain;
    if (this.#venue.makers.areAway) this.#awayMs = timeMs;
    const before = this.#marks;
    const after = this.#readMarks();
    for (const { market, mark } of eventsOf(block, options, "seriesSettled")) after.byMarket.set(market as number, mark as number);
    this.#marks = after;
    this.fundingTicks += Math.abs(after.funding - before.funding) / TICK_DOLLARS;
    const moveOf = (market: number): number => TICK_DOLLARS * ((after.byMarket.get(market) ?? 0) - (before.byMarket.get(market) ?? 0));
    const earned = (positions: Positions): number =>
      sum(positions, ({ market, size }) => size * (moveOf(market) - (market === BTC ? after.funding - before.funding : 0)));
    this.#directional.group += sum(own, ({ positions }) => earned(positions)) + vaultShare * earned(vault) + coinLots * moveOf(BTC);
    this.#directional.counterparties += earned(others);
    [this.lowest, this.highest] = [Math.min(this.lowest, this.markOf(BTC)), Math.max(this.highest, this.markOf(BTC))];
    const closed = eventsOf(block, margin, "positionClosed");
    const failed = [...closed.filter(({ why }) => why === "bankrupt"), ...eventsOf(block, lending, "collateralSeized")];
    for (const { who, positions, holding, equity, initial } of own) {
      const lots = sum(positions, ({ size }) => Math.abs(size)) + holding.lots;
      if (lots === 0) continue;
      const id = this.#idOf(GROUP[who]);
      const isBankrupt = failed.some(({ owner, subaccount }) => owner === id.owner && subaccount === id.subaccount);
      const loss = -earned(positions) - (holding.value * moveOf(BTC)) / (TICK_DOLLARS * (before.byMarket.get(BTC) ?? 1));
      const used = (loss * DOLLAR) / Math.max(1, equity);
      [this.lotsMax, this.equityUsed] = [Math.max(this.lotsMax, lots), Math.max(this.equityUsed, used)];
      if (isBankrupt) {
        this.bankruptLots = this.bankruptLots + lots;
        this.seizedLots = this.seizedLots + holding.lots;
      }
      if (isBankrupt && timeMs - this.#awayMs < 10_000)
        this.strandedLots += sum(positions, ({ market, size }) => (market === BTC ? 0 : Math.abs(size)));
      if (equity < initial || this.#venue.isRecovering) continue;
      this.marginUsed = Math.max(this.marginUsed, used);
      if (isBankrupt) this.bankruptAtInitial ??= `${who}, with ${Math.round(equity / DOLLAR)} of equity`;
    }
    const honest = ["long", "short"].map((name): unknown => this.#venue.chain.idOf(name));
    this.deleveragedLots += sum(closed, ({ owner, size }) => (honest.includes(owner) ? (size as number) : 0));
    const vaultId = this.#idOf(GROUP.vault);
    const ofVault = closed.filter(
      (each) => each.why === "deleveraged" && each.owner === vaultId.owner && each.subaccount === vaultId.subaccount,
    );
    this.deleveragedLots += sum(ofVault, ({ size }) => size as number);
    if (vault.length > 0) this.#noteVaultSales(vault);
    return block;
  }

  notePurchases(block: Block): void {
    const owners = OWNERS.map((name): unknown => this.#venue.chain.idOf(name));
    this.boughtLots += sum(eventsOf(block, margin, "positionTaken"), ({ owner, size }) => (owners.includes(owner) ? (size as number) : 0));
    for (const event of block.marketEvents) {
      if (event.type !== "fill") continue;
      const ids = [event.buyer.id, event.seller.id];
      if (Math.min(...ids) < QUOTE_ID_FIRST && Math.max(...ids) >= SENT_ORDER_ID_FIRST) this.boughtLots += event.size;
    }
  }

  #noteFund(grains: number): void {
    const hour = Math.floor(this.#venue.chain.timeMs / 3_600_000);
    this.#fundByHour.set(hour, Math.max(this.#fundByHour.get(hour) ?? 0, grains / DOLLAR));
  }

  #noteVaultSales(before: Positions): void {
    for (const { market, size, mark, strike, forward } of this.#portfolioOf(GROUP.vault).positions) {
      const sold = (before.find((each) => each.market === market)?.size ?? 0) - size;
      this.#vaultDiscount += Math.max(0, sold) * VAULT_DISCOUNT * (mark - Math.max(0, strike - forward)) * TICK_DOLLARS;
    }
  }

  #groupWealth(): number {
    const accounts = sum(ACCOUNTS, (who) => {
      const { lots, value } = this.#holdingOf(GROUP[who]);
      return this.#portfolioOf(GROUP[who]).equity / DOLLAR - value + lots * this.#index();
    });
    const loan = this.#loan();
    const vault = (this.#vaultShare() * this.#portfolioOf(GROUP.vault).equity) / DOLLAR;
    return accounts + vault + loan.dollars + this.#walletDollars() + (this.#walletLots() + loan.lots) * this.#index();
  }

  #counterpartiesWealth(): number {
    return sum(COUNTERPARTIES, (account) => this.#portfolioOf(account).equity / DOLLAR);
  }

  /** The group's part of the pool's money, and of the collateral that it has seized. */
  #loan(): { readonly dollars: number; readonly lots: number } {
    const { chain } = this.#venue;
    const shares = sum(OWNERS, (name) => {
      const { shares: held, redemptions } = chain.query(lending, "lender", { owner: chain.idOf(name), asset: USD });
      return Number(held) + sum(redemptions, (each) => Number(each.shares));
    });
    const pool = shares === 0 ? undefined : chain.query(lending, "pools", {}).pools[0];
    if (pool === undefined) return { dollars: 0, lots: 0 };
    const share = shares / Number(pool.shares);
    return { dollars: (share * pool.cash) / DOLLAR, lots: share * sum(pool.holdings, ({ lots }) => lots) };
  }

  #vaultShare(): number {
    const { chain } = this.#venue;
    const views = OWNERS.map((name) => chain.query(options, "vault", { vault: VAULT, owner: chain.idOf(name) }));
    return sum(views, ({ held, shares }) => held / shares);
  }

  /** `value` is what its equity counts for the collateral. */
  #holdingOf(account: Account): { readonly lots: number; readonly value: number } {
    const { holdings } = this.#venue.chain.query(lending, "account", this.#idOf(account));
    return { lots: sum(holdings, ({ lots }) => lots), value: sum(holdings, ({ value }) => value / DOLLAR) };
  }

  #hasCollateral(): boolean {
    return ACCOUNTS.some((who) => this.#holdingOf(GROUP[who]).lots > 0);
  }

  #walletDollars(): number {
    return sum([...this.#firstWallets], ([name, [first]]) => Number(this.#venue.chain.balanceOf(name, USD) - first)) / DOLLAR;
  }

  #walletLots(): number {
    return sum([...this.#firstWallets], ([name, [, first]]) => Number(this.#venue.chain.balanceOf(name, COIN) - first)) / LOT_COIN_GRAINS;
  }

  /** Of a lot. */
  #index(): number {
    return this.markOf(BTC) * TICK_DOLLARS;
  }

  #readMarks(): Marks {
    const { mark, fundingSum } = this.#venue.perpetual;
    const { series } = this.#venue.chain.query(options, "chain", { perpetual: BTC, expiryMs: 0 });
    const byMarket = new Map<number, number>([[BTC, mark], ...series.map((each) => [each.market, each.mark] as const)]);
    return { byMarket, funding: Number(fundingSum) / 2 ** 32 / DOLLAR };
  }

  #portfolioOf(account: Account) {
    return this.#venue.chain.query(options, "portfolio", this.#idOf(account));
  }

  #idOf({ name, subaccount }: Account) {
    return { owner: this.#venue.chain.idOf(name), subaccount };
  }
}

const sum = <Item>(items: readonly Item[], amountOf: (item: Item) => number): number =>
  items.reduce((all, item) => all + amountOf(item), 0);
