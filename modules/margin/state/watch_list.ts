/** X41: the accounts for which something is due, without a scan of all. It is not state. After `refresh` its sets are exactly those that a
 *  full scan at the contracts' `watched` prices would find, in no particular order.
 *
 *  An account is valued when it has changed, or when a position's price has left its bound. The bound is the distance, in grains a lot, by
 *  which price and funding together may move before the account can enter or leave a set. Bounds are rounded, but only ever too small, so
 *  rounding costs a valuation and never changes a result. */

import { PPM, WORD } from "./numbers.ts";
import { type Account, type Contract, MODE, type Position, type Price } from "./records.ts";
import { keepOf, worthOf } from "./valuation.ts";

/** A bound: the lot's value and the funding sum when it was set, the distance, and the entries of contract and subaccount. */
const BOUND = { value: 0, funding: 1, distance: 2, contract: 3, slot: 4, size: 5 } as const;
const ZONE = { negative: 1, unsafe: 2, call: 4, topUp: 8 } as const;
const IS_DIRTY = 16;
const CONTRACT_ENTRIES = 512;
/** More than rounding can add to the equity and margin of one position. */
const ROUNDING_GRAINS = 4;

interface Watched {
  readonly accounts: readonly (Account | undefined)[];
  readonly contracts: readonly Contract[];
}

export class WatchList {
  /** Slots of the accounts with equity below 0, and below maintenance margin. */
  readonly negative = new Set<number>();
  readonly unsafe = new Set<number>();
  /** X52: those whose call begins or ends, and those below h = 1.25 with a limit for top-ups. */
  readonly calls = new Set<number>();
  readonly topUps = new Set<number>();
  /** How many accounts it has valued. */
  valuations = 0;
  readonly #store: Watched;
  readonly #dirty: number[] = [];
  #isPriceNoted = false;
  /** By slot: ZONE and IS_DIRTY; and equity and maintenance margin when it was last valued. */
  #flags = new Uint8Array(1_024);
  #figures = new Float64Array(2 * 1_024);
  /** By the entry of the position. A bound may outlive its position, and then costs one valuation. */
  #bounds = new Float64Array(BOUND.size * 1_024);
  #boundsEnd = 0;
  /** By the entry of the contract: what the bounds were last compared with. */
  readonly #values = new Float64Array(CONTRACT_ENTRIES);
  readonly #fundings = new Float64Array(CONTRACT_ENTRIES);
  readonly #seen: ({ readonly price: Price; readonly ppm: number } | undefined)[] = [];

  constructor(store: Watched) {
    this.#store = store;
  }

  /** After `refresh`, of an account in `negative`, `unsafe` or `topUps`. Those are valued at every change of a price. */
  equityAt(slot: number): number {
    return this.#figures[2 * slot] as number;
  }

  maintenanceAt(slot: number): number {
    return this.#figures[2 * slot + 1] as number;
  }

  noteAccount(slot: number): void {
    if (slot >= this.#flags.length) {
      this.#flags = grown(this.#flags, new Uint8Array(2 * slot));
      this.#figures = grown(this.#figures, new Float64Array(4 * slot));
    }
    const flags = this.#flags[slot] as number;
    if ((flags & IS_DIRTY) !== 0) return;
    this.#flags[slot] = flags | IS_DIRTY;
    this.#dirty.push(slot);
  }

  /** Call when a contract's `watched` price or its rate may have changed. */
  notePrices(): void {
    this.#isPriceNoted = true;
  }

  refresh(): void {
    if (this.#isPriceNoted) this.#compareBounds();
    const dirty = this.#dirty;
    for (let index = 0; index < dirty.length; index++) this.#value(dirty[index] as number);
    this.valuations += dirty.length;
    dirty.length = 0;
  }

  #compareBounds(): void {
    this.#isPriceNoted = false;
    const values = this.#values;
    const fundings = this.#fundings;
    let hasMoved = false;
    for (const { entry, watched: price, maintenancePpm: ppm } of this.#store.contracts) {
      const seen = this.#seen[entry];
      hasMoved ||= seen?.ppm !== ppm || !isSamePrice(seen.price, price);
      // Another rate voids all bounds of the contract.
      values[entry] = seen?.ppm === ppm ? price.lotValue : Number.POSITIVE_INFINITY;
      fundings[entry] = fundingOf(price);
      this.#seen[entry] = { price, ppm };
    }
    if (!hasMoved) return;
    const bounds = this.#bounds;
    for (let at = 0, end = this.#boundsEnd; at < end; at += BOUND.size) {
      const contract = bounds[at + BOUND.contract] as number;
      const valueMove = Math.abs((values[contract] as number) - (bounds[at + BOUND.value] as number));
      const fundingMove = Math.abs((fundings[contract] as number) - (bounds[at + BOUND.funding] as number));
      if (valueMove + fundingMove <= (bounds[at + BOUND.distance] as number)) continue;
      bounds[at + BOUND.distance] = Number.POSITIVE_INFINITY;
      this.noteAccount(bounds[at + BOUND.slot] as number);
    }
  }

  #value(slot: number): void {
    const account = this.#store.accounts[slot];
    if (account === undefined || account.mode === MODE.fund) return this.#setZones(slot, 0);
    const { positions, isCalled } = account;
    let equity = account.cash;
    let maintenance = 0;
    // What a move of all prices by their whole value could change in equity − 1.5 · maintenance margin.
    let exposure = 0;
    for (let index = 0; index < positions.length; index++) {
      const position = positions[index] as Position;
      const { contract, size } = position;
      const { watched } = contract;
      equity += worthOf(position, watched);
      maintenance += keepOf(contract, size, watched.lotValue);
      exposure += Math.abs(size) * watched.lotValue * (1 + (1.5 * contract.maintenancePpm) / PPM);
    }
    this.#figures[2 * slot] = equity;
    this.#figures[2 * slot + 1] = maintenance;
    const isLow = 4 * equity < 5 * maintenance;
    let zones = (isCalled ? 2 * equity >= 3 * maintenance : isLow) ? ZONE.call : 0;
    if (equity < 0) zones |= ZONE.negative;
    if (equity < maintenance) zones |= ZONE.unsafe;
    if (isLow && account.topUpLimit > 0) zones |= ZONE.topUp;
    this.#setZones(slot, zones);
    const spare = (zones & ~ZONE.call) !== 0 ? 0 : spareOf(account, equity, maintenance);
    const share = (0.999 * (spare - ROUNDING_GRAINS * positions.length)) / exposure;
    for (let index = 0; index < positions.length; index++) this.#setBound(positions[index] as Position, share);
  }

  #setBound({ entry, size, contract, account }: Position, share: number): void {
    if (size === 0) return;
    const at = BOUND.size * entry;
    if (at >= this.#boundsEnd) this.#extendBounds(at + BOUND.size);
    const bounds = this.#bounds;
    const { lotValue } = contract.watched;
    const funding = fundingOf(contract.watched);
    bounds[at + BOUND.value] = lotValue;
    bounds[at + BOUND.funding] = funding;
    // The last term covers what a double loses of the funding sum.
    bounds[at + BOUND.distance] = share * lotValue - Math.abs(funding) * 2 ** -50;
    bounds[at + BOUND.contract] = contract.entry;
    bounds[at + BOUND.slot] = account.slot;
  }

  #extendBounds(end: number): void {
    if (end > this.#bounds.length) this.#bounds = grown(this.#bounds, new Float64Array(2 * end));
    this.#boundsEnd = end;
  }

  #setZones(slot: number, zones: number): void {
    const changed = ((this.#flags[slot] as number) & ~IS_DIRTY) ^ zones;
    this.#flags[slot] = zones;
    if ((changed & ZONE.negative) !== 0) toggle(this.negative, slot);
    if ((changed & ZONE.unsafe) !== 0) toggle(this.unsafe, slot);
    if ((changed & ZONE.call) !== 0) toggle(this.calls, slot);
    if ((changed & ZONE.topUp) !== 0) toggle(this.topUps, slot);
  }
}

/** The distance of equity from the nearest level of h that matters to an account with h ≥ 1. */
function spareOf({ isCalled, topUpLimit }: Account, equity: number, maintenance: number): number {
  const toCall = isCalled && topUpLimit === 0 ? Number.POSITIVE_INFINITY : Math.abs(equity - 1.25 * maintenance);
  const toRelease = isCalled ? Math.abs(equity - 1.5 * maintenance) : Number.POSITIVE_INFINITY;
  return Math.min(equity - maintenance, toCall, toRelease);
}

const fundingOf = ({ whole, fraction }: Price): number => whole + fraction / WORD;

const isSamePrice = (left: Price, right: Price): boolean =>
  left.lotValue === right.lotValue && left.whole === right.whole && left.fraction === right.fraction;

function toggle(slots: Set<number>, slot: number): void {
  if (!slots.delete(slot)) slots.add(slot);
}

function grown<T extends Uint8Array | Float64Array>(items: T, larger: T): T {
  larger.set(items);
  return larger;
}
