/** X172: the venue that the group trades on, with its honest users: reporters, a maker, a backstop, traders, a lender and a vault's
 *  shareholder. One feed prices the perpetual, the series and the collateral. */

import { assert } from "../../../../../types/assert.ts";
import type { Side } from "../../../../../types/markets/terms.ts";
import { ALL_MARKETS } from "../../../../types/markets/markets.ts";
import { guards } from "../../../guards/api.ts";
import { lending } from "../../../lending/api.ts";
import { options } from "../../../options/api.ts";
import { encodeStrikes, encodeSurfaces, REPORT_SURFACES_MAX, SURFACE_POINTS } from "../../../options/wire/series.ts";
import { oracles } from "../../../oracles/api.ts";
import { encodePrices } from "../../../oracles/wire/feeds.ts";
import { margin } from "../../api.ts";
import { BTC, DOLLAR, op, type order, type Plan, REPORTERS, SPOT, START_PRICE, slotsOf, USD } from "../fixture.ts";
import { type Block, eventsOf, filledOf, SearchChain } from "./chain.ts";
import { ACCOUNTS, type Contract, type StepOf } from "./steps.ts";

type Place = ReturnType<typeof order>;
type Quotes = { readonly bid: number; readonly ask: number };
export type Makers = Omit<StepOf<"makers">, "move">;

export interface Account {
  readonly name: string;
  readonly subaccount: number;
}

export const GROUP: Readonly<Record<(typeof ACCOUNTS)[number] | "vault", Account>> = {
  A: { name: "A", subaccount: 0 },
  B: { name: "B", subaccount: 0 },
  C: { name: "C", subaccount: 0 },
  A2: { name: "A", subaccount: 1 },
  vault: { name: "C", subaccount: 2 },
};
export const VAULT = 1;
export const FUTURE: Contract = { kind: "future", strike: 100, hours: 168 };

/** First deposits, in dollars. `long` and `short` stay far from liquidation at every price, and `trader` has five times leverage. */
const DEPOSITS = { A: 5e6, B: 5e6, C: 5e6, maker: 8e6, backstop: 3e6, long: 1.5e6, short: 3e6, trader: 20_000, shareholder: 200_000 };
export const FUND_DOLLARS = 200_000;
const POOL_DOLLARS = 1_000_000;
const OFFER_DOLLARS = 5_000_000;
const LOSS_LIMIT_DOLLARS = 20_000_000;
/** The group's orders have lower ids, and forced orders higher ones than the maker's. */
export const QUOTE_ID_FIRST = 1_000_000_000;
const MAKER_LOTS = 1_000_000;
const FIRST_MAKERS: Makers = { areAway: false, spread: 0.1, premium: 0 };
const VOLATILITIES = SURFACE_POINTS.map(() => 600_000);
/** X48, X49: a report that is dated ahead counts for nearly ten seconds. */
const REPORT_AHEAD_MS = 4_500;
const RENEWAL_MS = 1_000;
const IDLE_SECONDS = 8;
/** X42, X65: after a gap, the grace period and the auctions are over by then. */
const RECOVERY_SECONDS = 190;

export interface Listener {
  /** Runs a block that may change marks. */
  aroundMarks(execute: () => Block): Block;
  /** Runs the first block of a second, to which it may add the group's transactions. */
  aroundSecond(run: (plans: readonly Plan[]) => Block): Block;
  afterBlock(block: Block): void;
}

export class Venue {
  readonly chain: SearchChain;
  /** The last reported price, in ticks. */
  price = START_PRICE;
  makers = FIRST_MAKERS;
  /** The marks catch up with a time without blocks. */
  isRecovering = false;
  #listener: Listener | undefined;
  #startMs = 0;
  #reportedMs = 0;
  #quotedPrice = 0;
  #lastId = 0;
  /** By kind, expiry and strike. */
  #markets = new Map<string, number>();
  #expiries: readonly number[] = [];
  readonly #reset: () => void;

  constructor(revision: number) {
    this.chain = new SearchChain(revision, [...Object.keys(DEPOSITS), "winner", "loser", "lender", "newcomer"]);
    this.#makeWinner();
    this.#open();
    this.chain.save();
    const first = [this.#reportedMs, this.#quotedPrice, this.#lastId, this.#expiries] as const;
    const markets = [...this.#markets];
    this.#reset = () => {
      [this.#reportedMs, this.#quotedPrice, this.#lastId, this.#expiries] = first;
      [this.price, this.makers, this.isRecovering, this.#markets] = [START_PRICE, FIRST_MAKERS, false, new Map(markets)];
    };
  }

  /** Goes back to the first state, and lists these contracts. */
  restart(contracts: readonly Contract[]): void {
    this.#listener = undefined;
    this.chain.restore();
    this.#reset();
    this.#list(contracts);
  }

  listen(listener: Listener): void {
    this.#listener = listener;
  }

  /** 0 if the contract could not be listed. */
  marketOf(contract: Contract): number {
    return contract.kind === "perpetual" ? BTC : (this.#markets.get(keyOf(this.#termsOf(contract))) ?? 0);
  }

  get perpetual() {
    const contract = this.chain.query(margin, "contracts", {}).contracts.find(({ market }) => market === BTC);
    assert(contract !== undefined, "nobody settles the perpetual");
    return contract;
  }

  /** The makers' prices in the perpetual. */
  get quotes(): Quotes {
    return quotesAt(this.price, this.makers);
  }

  order(side: Side, size: number, price: number, fields: Partial<Place>): Place {
    return { type: "place", subaccount: 0, market: BTC, side, mode: "limit", price, size, tillMs: 0, id: ++this.#lastId, ...fields };
  }

  /** The next block, by default within this second. */
  block(plans: readonly Plan[], timeMs = this.chain.timeMs + 1): Block {
    const execute = (): Block => this.chain.execute(plans, timeMs);
    const mayMove = Math.floor(timeMs / 1_000) > Math.floor(this.chain.timeMs / 1_000) || this.perpetual.status !== "live";
    const block = mayMove && this.#listener !== undefined ? this.#listener.aroundMarks(execute) : execute();
    this.#listener?.afterBlock(block);
    if (hasFills(block)) this.#quotedPrice = 0;
    return block;
  }

  /** A block with the reports of a price, which counts from the next second on. */
  report(price: number): void {
    this.price = price;
    this.block(this.#reports(this.chain.timeMs));
  }

  /** The first block of a later second. The reported price counts in it, the makers follow, and the reporters send `next`. */
  second({ next = this.price, seconds = 1 }: { readonly next?: number; readonly seconds?: number } = {}): Block {
    const timeMs = 1_000 * (Math.floor(this.chain.timeMs / 1_000) + seconds);
    const isQuoting = this.#quotedPrice !== this.price && !this.makers.areAway;
    const quotes = isQuoting ? this.#quotes("postOnly") : [];
    const { price } = this;
    const isDue = next !== this.price || timeMs + REPORT_AHEAD_MS > this.#reportedMs + RENEWAL_MS;
    this.#quotedPrice = this.price;
    this.price = next;
    const run = (first: readonly Plan[]): Block => this.block([...first, ...quotes, ...(isDue ? this.#reports(timeMs) : [])], timeMs);
    const block = this.#listener?.aroundSecond(run) ?? run([]);
    // Otherwise a small order beyond the makers' price would keep them out of the book.
    const isKeptOut = block.marketEvents.some((event) => event.type === "gone" && event.why === "wouldTake" && event.id >= QUOTE_ID_FIRST);
    if (isKeptOut) this.block(this.#quotes("limit", price));
    else if (!this.makers.areAway && hasFills(block)) this.block(this.#quotes("postOnly", price));
    if (isQuoting && this.perpetual.status !== "live") this.#quotedPrice = 0;
    return block;
  }

  /** A long wait has no blocks but in its last minutes. */
  wait(seconds: number): void {
    const skipped = seconds > RECOVERY_SECONDS + 30 ? seconds - RECOVERY_SECONDS : 0;
    this.isRecovering = skipped > 0;
    // Liquidations take a block in each second.
    let left = seconds - skipped;
    for (const last = Math.max(0, left - 3); left > last; left--) this.second();
    if (skipped > 0) this.second({ seconds: skipped });
    for (; left > 0; left -= IDLE_SECONDS) this.second({ seconds: Math.min(left, IDLE_SECONDS) });
    this.isRecovering = false;
  }

  /** The maker also stands by as a backstop for series, for as long as it quotes. */
  setMakers(makers: Makers): Block {
    this.makers = makers;
    const cancels = [0, 1].map((subaccount) => ({ type: "cancelAll", subaccount, market: ALL_MARKETS, sides: "both" }) as const);
    const offer = op("setBackstop", { grains: makers.areAway ? 0 : OFFER_DOLLARS * DOLLAR });
    // X98: only an account with an order in a series is offered series.
    const inSeries = this.order("buy", 1_000, START_PRICE / 5, { market: this.marketOf(FUTURE), mode: "postOnly" });
    return this.block(makers.areAway ? [["maker", ...cancels, offer]] : [["maker", ...cancels, offer, inSeries], ...this.#quotes("limit")]);
  }

  #quotes(mode: Place["mode"], price = this.price): readonly Plan[] {
    const { bid, ask } = quotesAt(price, this.makers);
    return [
      [
        "maker",
        { type: "cancelAll", subaccount: 0, market: BTC, sides: "both" },
        this.order("buy", MAKER_LOTS, bid, { id: QUOTE_ID_FIRST + this.#lastId, mode }),
        this.order("sell", MAKER_LOTS, ask, { id: QUOTE_ID_FIRST + this.#lastId, mode }),
        { type: "cancelAll", subaccount: 1, market: SPOT, sides: "both" },
        this.order("buy", MAKER_LOTS / 4, Math.floor(0.999 * price), {
          id: QUOTE_ID_FIRST + this.#lastId,
          mode,
          subaccount: 1,
          market: SPOT,
        }),
      ],
    ];
  }

  #reports(nowMs: number): readonly Plan[] {
    const timeMs = Math.max(this.#reportedMs + 1, nowMs + REPORT_AHEAD_MS);
    this.#reportedMs = timeMs;
    const slots = [slotsOf(oracles, "report", { timeMs, prices: encodePrices([{ feed: 1, price: this.price }]) })];
    const surfaces = this.#expiries.map((expiryMs) => ({ feed: 1, expiryMs, forward: this.price, volatilities: VOLATILITIES }));
    for (let at = 0; at < surfaces.length; at += REPORT_SURFACES_MAX)
      slots.push(slotsOf(options, "report", { timeMs, surfaces: encodeSurfaces(surfaces.slice(at, at + REPORT_SURFACES_MAX)) }));
    return REPORTERS.slice(1).map((reporter): Plan => [reporter, ...slots]);
  }

  #termsOf({ kind, strike, hours }: Contract) {
    // An auctioned put has an expiry of its own, or it would be the same series as the plain one.
    const expiryMs = this.#startMs + 60_000 * Math.round(60 * hours) + (kind === "auctionPut" ? 1_000 : 0);
    return { kind: kind === "auctionPut" ? "put" : kind, expiryMs, strike: kind === "future" ? 0 : Math.round(100 * strike) };
  }

  #list(contracts: readonly Contract[]): void {
    const listings = contracts.flatMap((contract): Plan[] => {
      if (this.marketOf(contract) !== 0) return [];
      const { kind, expiryMs, strike } = this.#termsOf(contract);
      const series = {
        hasFuture: kind === "future",
        kinds: kind === "call" ? "calls" : "puts",
        strikes: encodeStrikes(strike ? [strike] : []),
      };
      return [
        ["venue", slotsOf(options, "list", { perpetual: BTC, expiryMs, batchMs: contract.kind === "auctionPut" ? 2_000 : 0, ...series })],
      ];
    });
    if (listings.length === 0) return;
    const listed = eventsOf(this.block(listings), options, "seriesListed");
    for (const series of listed) this.#markets.set(keyOf(series), series.market as number);
    const expiries = new Set([...this.#expiries, ...listed.map(({ expiryMs }) => expiryMs as number)]);
    this.#expiries = [...expiries].sort((left, right) => left - right);
    this.report(this.price);
    this.second();
  }

  /** `winner` keeps nothing but a profit of about 38,000, which is a week old. */
  #makeWinner(): void {
    this.makers = { ...FIRST_MAKERS, areAway: true };
    this.#must([opening("winner", 200_000), opening("loser", 200_000)]);
    this.#trade("winner", "loser", 1_000_000);
    this.report(1.04 * START_PRICE);
    this.second();
    this.#trade("loser", "winner", 1_000_000);
    this.#must([["winner", op("withdraw", { grains: 200_000 * DOLLAR })]]);
    this.report(START_PRICE);
    this.wait(7 * 86_400);
  }

  #open(): void {
    const vault = { subaccount: GROUP.vault.subaccount, from: 0, perpetual: BTC, tenorDays: 30, grains: 10 * DOLLAR };
    this.#must([
      ...Object.entries(DEPOSITS).map(([name, dollars]) => opening(name, dollars)),
      opening("A", 10_000, GROUP.A2.subaccount),
      ["C", { type: "subaccountOpen", subaccount: vault.subaccount }, slotsOf(options, "openVault", vault)],
      // X68: the default would stop trades far from the mark, and an owner can lift it.
      ...ACCOUNTS.map((who): Plan => {
        const { name, subaccount } = GROUP[who];
        const limits = { owner: this.chain.idOf(name), subaccount, lossUnits: LOSS_LIMIT_DOLLARS, monitor: "0".repeat(64) };
        return [name, slotsOf(guards, "setLimits", limits)];
      }),
      ["shareholder", slotsOf(options, "joinVault", { subaccount: 0, vault: VAULT, grains: DEPOSITS.shareholder * DOLLAR })],
      ["lender", slotsOf(lending, "supply", { asset: USD, grains: POOL_DOLLARS * DOLLAR })],
      ["venue", op("giveToFund", { market: BTC, grains: FUND_DOLLARS * DOLLAR })],
      ["backstop", op("setBackstop", { grains: OFFER_DOLLARS * DOLLAR })],
      ["maker", { type: "subaccountOpen", subaccount: 1 }, { type: "deposit", subaccount: 1, asset: USD, grains: 5e6 * DOLLAR }],
    ]);
    this.#trade("long", "short", 900_000);
    this.#trade("trader", "short", 100_000);
    this.#startMs = 1_000 * Math.floor(this.chain.timeMs / 1_000);
    this.#list([FUTURE]);
    assertAccepted(this.setMakers(FIRST_MAKERS));
    this.wait(60);
  }

  #trade(buyer: string, seller: string, lots: number): void {
    const bid = this.order("buy", lots, this.price, {});
    const block = this.#must([
      [seller, this.order("sell", lots, this.price, { mode: "postOnly" })],
      [buyer, bid],
    ]);
    assert(filledOf(block, bid.id) === lots, "the first positions open");
  }

  #must(plans: readonly Plan[]): Block {
    return assertAccepted(this.block(plans));
  }
}

function quotesAt(price: number, { spread, premium }: Makers): Quotes {
  const at = (percent: number): number => (price * (100 + percent)) / 100;
  return { bid: Math.floor(at(premium - spread / 2)), ask: Math.ceil(at(premium + spread / 2)) };
}

const hasFills = ({ marketEvents }: Block): boolean => marketEvents.some(({ type }) => type === "fill");

const keyOf = ({ kind, expiryMs, strike }: Readonly<Record<string, unknown>>): string => `${kind} ${expiryMs} ${strike}`;

export const opening = (name: string, dollars: number, subaccount = 0): Plan => [
  name,
  { type: "subaccountOpen", subaccount },
  op("deposit", { subaccount, asset: USD, grains: dollars * DOLLAR }),
];

export function assertAccepted(block: Block): Block {
  assert(
    block.codes.every((code) => code === "ok"),
    `the venue opens: ${block.codes}`,
  );
  return block;
}
