/** HO13: a pool in the clear. It follows the chain's events with the secrets of the notes, and says which rule an event has broken. */

import type { Values } from "../../../../types/modules/declaration.ts";
import type { HiddenInput, HoldRecord } from "../api.ts";
import { addPoints, splitCiphertext, subtractPoints } from "../crypto/commitments.ts";
import type { Band, Edges } from "../wire/terms.ts";
import { decodeNote, type Note } from "./notes.ts";
import { lotAt, runPlainAuction } from "./plain_auction.ts";
import { type Closing, isBeyond, PlainClaims } from "./plain_claims.ts";
import { check, percent } from "./rules.ts";
import type { HiddenEvent, MemberView, PoolView } from "./views.ts";

export interface PlainAccount {
  size: bigint;
  cash: bigint;
  status: MemberView["status"];
  band: Edges | undefined;
  /** The U of its size. */
  point: Uint8Array;
  order: { readonly lots: readonly number[]; readonly points: readonly Uint8Array[] } | undefined;
}

/** The ciphertexts that a request may name. */
export interface PlainSums {
  readonly amounts: readonly bigint[];
  readonly points: readonly Uint8Array[];
}

/** What the model reads beside an event. */
export interface Surroundings {
  /** After the block. Operations change neither v nor an auction's prices. */
  readonly pool: PoolView;
  /** The arguments of the event's operation, if that was open and alone. */
  readonly input: Values;
  readonly midOf: (auction: number) => number;
  /** Whether renewals and takeovers get the wider tolerance for slow proofs (HO28). */
  readonly hasSlowTakeovers: boolean;
}

type EventOf<Name> = Extract<HiddenEvent, { readonly name: Name }>;

const NO_POINT = new Uint8Array(32);

export class PlainPool {
  readonly accounts = new Map<string, PlainAccount>();
  /** By request. */
  readonly asked = new Map<number, PlainSums>();
  /** PM3: v has left an edge less than 5 s ago. */
  isInGrace = false;
  /** HO36: the wind-up has waited for `patienceMs`. */
  isLate = false;
  readonly claims = new PlainClaims();
  /** HO34: as the pool's last block has left it. */
  hold: HoldRecord | undefined;
  isFirstVersion = true;
  /** The accounts that lapsed only for the wind-up, and the prices of `closedApart`. */
  readonly #lapsedLate = new Set<string>();
  readonly #closedAt = new Map<string, number>();
  #isLive = true;
  #heldAt: number | undefined;
  #releasedMs = Number.NEGATIVE_INFINITY;

  /** Call before the events of each block. */
  followValue(pool: Pick<PoolView, "value" | "isHeld"> | undefined, disputeMs: number): void {
    if (this.#heldAt !== undefined && this.#heldAt !== pool?.value) this.#releasedMs = disputeMs;
    this.#heldAt = pool?.isHeld === true ? pool.value : undefined;
    this.isInGrace = disputeMs - this.#releasedMs < 5_000;
  }

  apply(event: HiddenEvent, around: Surroundings): void {
    switch (event.name) {
      case "deposited":
        return this.#deposit(event);
      case "withdrawn":
        return this.#withdraw(event, around);
      case "accountClosed":
        check(this.#free(event.owner).size === 0n && this.#free(event.owner).cash === 0n, "HO1: an account with money was closed");
        return void this.accounts.delete(event.owner);
      case "ordered":
        return this.#order(event, around);
      case "requested":
        return void this.asked.set(event.request, this.#sumsFor(event));
      case "auctionEnded":
        return this.#endAuction(event, around);
      case "dealt":
        return this.#deal(event, around);
      case "renewed":
        return void Object.assign(this.#account(event.owner), {
          status: "free",
          band: slowBandOf(around),
        });
      case "lapsed":
        return this.#lapse(event, around);
      case "sizeOpened":
        return this.#open(event);
      case "takenOver":
        return this.#take(event, around);
      case "poolRetired":
        return this.#retire(event, around);
      case "closedApart":
        return void this.#closedAt.set(event.owner, event.price);
      case "claimed":
        return this.claims.add(event);
      case "repaid": {
        const { cash = 0n, size = 0n } = this.accounts.get(event.debtor) ?? {};
        return this.claims.repay(event, cash + size * BigInt(around.pool.value));
      }
      default:
        return;
    }
  }

  #retire({ value, reason }: EventOf<"poolRetired">, { pool }: Surroundings): void {
    this.#isLive = false;
    const closings = [...this.accounts].flatMap(([owner, { size, band }]): Closing[] =>
      band === undefined ? [] : [{ owner, size, band, price: this.#closedAt.get(owner) ?? value, hasLapsed: !this.#lapsedLate.has(owner) }],
    );
    const isAtMarket = this.hold === undefined || value === this.hold.target;
    check(isAtMarket || reason !== "heldAtEdge" || this.isLate, "HO36: a pool is wound up at an edge, although its sizes were opened");
    this.claims.checkWindUp(closings, { value, lotValue: pool.lotValue });
    for (const { owner, price } of closings) closeAt(this.#account(owner), price);
  }

  #account(owner: string): PlainAccount {
    const account = this.accounts.get(owner);
    check(account !== undefined, `HO1: ${owner} has no account`);
    return account;
  }

  #free(owner: string): PlainAccount {
    const account = this.#account(owner);
    check(account.status === "free", `HO5, PM3: ${owner} has moved money while it was ${account.status}`);
    return account;
  }

  #requireMoving({ kind, isHeld, hasIndex }: PoolView): void {
    check(kind === "auction" || !this.#isLive || (!isHeld && hasIndex), "PM5: money has moved while v was held or had no index");
  }

  #deposit({ owner, asset, grains }: EventOf<"deposited">): void {
    const account = this.accounts.get(owner) ?? { size: 0n, cash: 0n, status: "free", band: undefined, point: NO_POINT, order: undefined };
    check(this.#isLive && account.status !== "locked", "HO5: a locked account or a retired pool has taken a deposit");
    account[asset] += BigInt(grains);
    this.accounts.set(owner, account);
  }

  #withdraw({ owner, asset, grains }: EventOf<"withdrawn">, { pool, input }: Surroundings): void {
    const account = this.#free(owner);
    this.#requireMoving(pool);
    account[asset] -= BigInt(grains);
    if (account.band !== undefined) account.band = bandOf(input as unknown as Band, pool);
  }

  #order({ owner }: EventOf<"ordered">, { pool, input }: Surroundings): void {
    const account = this.#free(owner);
    const { note, ciphertexts, auction } = input as HiddenInput<"order">;
    const lots = noteOf(note).order.lots.slice(0, pool.hasIndex ? 2 : 16);
    const { number, mid = 0, prices: ladder = [] } = pool.auction ?? {};
    const prices = number !== auction ? [] : pool.hasIndex ? [mid + Math.ceil(mid / 100)] : ladder;
    const costs = prices.map((price, level) => BigInt(lots[level] ?? 0) * lotAt(pool, { isBuy: true, price, filled: 1, level: 1 }).cash);
    const sold = lots.slice(lots.length / 2).reduce((sum, each) => sum + each, 0);
    check(
      lots.every((each) => each >= 0 && each < (pool.hasIndex ? 65_536 : 1_024)),
      "HO5: an order has lots out of range",
    );
    check(
      costs.reduce((left, cost) => left + cost, account.cash) >= 0n && BigInt(sold * pool.lot) <= account.size,
      "HO5: an order is not covered",
    );
    account.order = { lots, points: lots.map((_, level) => splitCiphertext(ciphertexts, level).point) };
    account.status = "locked";
  }

  #sumsFor({ owner }: EventOf<"requested">): PlainSums {
    const account = this.accounts.get(owner);
    if (account !== undefined) {
      check(account.status === "lapsed", "HO4: the size of an account that has not lapsed is requested");
      return { amounts: [account.size], points: [account.point] };
    }
    const orders = [...this.accounts.values()].flatMap(({ order }) => order ?? []);
    check(orders.length >= 4, `HO8: the sums of ${orders.length} orders are requested`);
    const levels = [...(orders[0]?.lots.keys() ?? [])];
    return {
      amounts: levels.map((level) => orders.reduce((sum, { lots }) => sum + BigInt(lots[level] ?? 0), 0n)),
      points: levels.map((level) => orders.map(({ points }) => points[level] as Uint8Array).reduce((sum, point) => addPoints(sum, point))),
    };
  }

  #endAuction(event: EventOf<"auctionEnded">, { pool, midOf }: Surroundings): void {
    const ordering = [...this.accounts.values()].filter(({ order }) => order !== undefined);
    const orders = ordering.map(({ order }) => order?.lots ?? []);
    check(orders.length === event.orders && (event.outcome !== "tooFewOrders" || orders.length < 4), "HO8: an auction has lost orders");
    for (const account of ordering) Object.assign(account, { status: "free", order: undefined });
    if (event.outcome !== "settled") return;
    const mid = midOf(event.auction);
    const step = Math.max(1, Math.round(mid / 2_000));
    const prices = pool.hasIndex
      ? [mid]
      : Array.from({ length: 8 }, (_, index) => Math.max(1, mid - Math.floor(3.5 * step)) + index * step);
    const { price, volume, changes } = runPlainAuction(orders, { ...pool, prices, mid });
    check(
      price === event.price && volume === event.volume,
      `HO6: ${event.volume} lots at ${event.price}, and in a plain auction ${volume} at ${price}`,
    );
    for (const asset of ["size", "cash"] as const) {
      for (const [index, account] of ordering.entries()) account[asset] += changes[index]?.[asset] ?? 0n;
      const fee = changes.reduce((sum, change) => sum - change[asset], 0n);
      check(fee === BigInt(event[`${asset}Fee`]), `HO7: the venue got ${event[`${asset}Fee`]} of ${asset}, and in a plain auction ${fee}`);
    }
  }

  #deal(event: EventOf<"dealt">, { pool, input }: Surroundings): void {
    const terms = input as HiddenInput<"deal">;
    const [first, second, { deal }] = [this.#free(event.first), this.#free(event.second), noteOf(terms.note)];
    const { point } = splitCiphertext(terms.size);
    this.#requireMoving(pool);
    const band = bandOf({ centre: terms.firstCentre, lotValue: terms.firstLotValue, rate: terms.firstRate }, pool);
    Object.assign(first, { size: first.size + deal.lots, cash: first.cash + deal.cash, point: addPoints(first.point, point), band });
    Object.assign(second, { size: second.size - deal.lots, cash: second.cash - deal.cash, point: subtractPoints(second.point, point) });
    second.band = bandOf(terms, pool);
  }

  #lapse({ owner, value }: EventOf<"lapsed">, { pool }: Surroundings): void {
    const account = this.#free(owner);
    const { low = 0, high = 0 } = account.band ?? {};
    account.status = "lapsed";
    if (this.hold?.isWindingUp === true) {
      this.#lapsedLate.add(owner);
      return this.#checkNeeded({ low, high }, this.hold.target);
    }
    check(
      account.band !== undefined && Math.min(value - low, high - value) <= percent(pool, 4),
      "PM3: a band has lapsed far from its edges",
    );
    check(!this.isInGrace, "PM3: a band has lapsed before its owner could follow the release of v");
  }

  /** HO36: a size inside its band is opened only while the opened winners have fewer lots than the debtors. */
  #checkNeeded({ low, high }: Edges, target: number): void {
    const opened = [...this.accounts.values()].flatMap(({ status, size, band }) => (status === "opened" && band ? [{ size, band }] : []));
    const owed = opened.filter((each) => isBeyond(each, target)).reduce((sum, { size }) => sum + size, 0n);
    const left = opened.filter(({ size }) => size * owed < 0n).reduce((sum, { size }) => sum + size, owed);
    check(target < low || target > high || left * owed > 0n, "HO36: a wind-up opens a size that it does not need");
  }

  #open({ owner, lots, isShort }: EventOf<"sizeOpened">): void {
    const account = this.#account(owner);
    check(account.status === "lapsed" && account.size === BigInt(isShort ? -lots : lots), "PM3: an opened size is not the account's");
    account.status = "opened";
    if (lots === 0) closeAt(account, 0);
  }

  #take({ owner, taker: id, price }: EventOf<"takenOver">, around: Surroundings): void {
    const { pool } = around;
    const [account, taker] = [this.#account(owner), this.#free(id)];
    const { low = 0, high = 0 } = account.band ?? {};
    const market = { value: this.hold?.target ?? pool.value, lotValue: pool.lotValue };
    const closing = { owner, size: account.size, band: { low, high }, price: this.#closedAt.get(owner) ?? price, hasLapsed: true };
    const loss = (account.size > 0n ? 1 : -1) * (market.value - price);
    check(account.status === "opened" && loss <= percent(pool, 2) && !isBeyond(closing, price), `PM4: a takeover at ${price}`);
    check(this.hold?.isWindingUp !== true, "HO36: a takeover during a wind-up");
    const band = slowBandOf(around);
    const isBacked = pool.hasIndex && Math.min(market.value - band.low, band.high - market.value) > percent(pool, 4);
    check(isBacked || this.isFirstVersion, "HO40: a taker has not shown that it is solvent at the market's price");
    if (isBeyond(closing, market.value)) this.claims.checkDebtor(closing, market, price);
    else check(closing.price === price, "HO35: an owner inside its band is charged more than the taker pays");
    this.claims.endStep();
    this.#closedAt.delete(owner);
    Object.assign(taker, { size: taker.size + account.size, cash: taker.cash - account.size * BigInt(price), band });
    closeAt(account, closing.price);
  }
}

function noteOf(bytes: Uint8Array): Required<Note> {
  const note = decodeNote(bytes);
  check(note !== undefined, "ZK3: drawn bytes have passed for a proof");
  return note;
}

function slowBandOf({ input, pool, hasSlowTakeovers }: Surroundings): Edges {
  const band = input as unknown as Band;
  return bandOf(band, pool, hasSlowTakeovers ? band.rate / 2 : 1);
}

function bandOf(band: Band, pool: PoolView, tolerance = 1): Edges {
  const isCentred = [band.centre - pool.value, band.lotValue - pool.lotValue].every((gap) => Math.abs(gap) <= percent(pool, tolerance));
  check(isCentred && [10, 20, 50].includes(band.rate), "PM2: a band is not around v");
  return { low: band.centre - percent(band, band.rate), high: band.centre + percent(band, band.rate) };
}

function closeAt(account: PlainAccount, price: number): void {
  Object.assign(account, { cash: account.cash + account.size * BigInt(price), size: 0n, band: undefined, point: NO_POINT, status: "free" });
}
