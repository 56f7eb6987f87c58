/** Holdings, reserves and trading fees in the model: rules X1 to X4 and X27 in BigInt. Shares no code with `state/`. */

import { assert } from "../../../../types/assert.ts";
import type { FeeLevel } from "../../../../types/markets/parameters.ts";
import type { ModelHolding, ModelMarket, ModelMarketAsset, ModelOrder, ModelSubaccount } from "./model_records.ts";
import type { ModelRows, ModelSlots } from "./model_rows.ts";

const MILLION = 1_000_000n;
const VOLUME_MAX = 2n ** 53n - 1n;
const PERIOD_MS = 30 * 24 * 3_600 * 1_000;

type Reserving = Pick<ModelOrder, "side" | "size" | "price">;

/** The model's tables that hold money. */
export interface FundsTables {
  readonly holdings: ModelRows<ModelHolding>;
  readonly subaccounts: ModelRows<ModelSubaccount>;
  readonly holdingSlots: ModelSlots;
}

export class ModelFunds {
  readonly #tables: FundsTables;
  readonly #levels: readonly FeeLevel[];

  constructor(tables: FundsTables, levels: readonly FeeLevel[]) {
    this.#tables = tables;
    this.#levels = levels;
  }

  holding(subaccount: string, asset: number): Pick<ModelHolding, "free" | "reserved" | "period" | "volume" | "volumeBefore"> {
    return this.#tables.holdings.get(`${subaccount}/${asset}`) ?? { free: 0n, reserved: 0n, period: 0, volume: 0n, volumeBefore: 0n };
  }

  /** Returns the subaccount's holding of the asset, and creates it if needed. */
  open(subaccount: string, asset: number): ModelHolding {
    const { holdings, subaccounts, holdingSlots } = this.#tables;
    const known = holdings.get(`${subaccount}/${asset}`);
    if (known !== undefined) return known;
    const owner = subaccounts.get(subaccount);
    assert(owner !== undefined, "a holding is a subaccount's");
    const slot = holdingSlots.take();
    const opened = { ...this.holding(subaccount, asset), subaccount, asset, slot, next: owner.holding };
    subaccounts.set(subaccount, { ...owner, holding: slot });
    holdings.set(`${subaccount}/${asset}`, opened);
    return opened;
  }

  add(subaccount: string, asset: number, change: { readonly free?: bigint; readonly reserved?: bigint }): void {
    const held = this.open(subaccount, asset);
    const free = held.free + (change.free ?? 0n);
    const reserved = held.reserved + (change.reserved ?? 0n);
    this.#tables.holdings.set(`${subaccount}/${asset}`, { ...held, free, reserved });
  }

  /** The reserve that an order needs, in scaled base units of the asset that it pays with. A buy order also reserves the highest fee. */
  reserveOf({ side, size, price }: Reserving, { lot, tickValue }: ModelMarket): bigint {
    if (side === "sell") return size * lot;
    const value = size * price * tickValue;
    const highest = Math.max(...this.#levels.flatMap(({ takerPpm, makerPpm }) => [takerPpm, makerPpm]));
    return value + (value * BigInt(highest) + MILLION - 1n) / MILLION;
  }

  /** Moves money between free and reserved when an order changes. `before` is undefined for a new order, and `after` for one that ended. */
  reserve(subaccount: string, market: ModelMarket, { before, after }: { readonly before?: Reserving; readonly after?: Reserving }): void {
    const given = (before ?? after) as Reserving;
    const needed = (order: Reserving | undefined): bigint => (order === undefined ? 0n : this.reserveOf(order, market));
    const change = needed(after) - needed(before);
    this.add(subaccount, assetPaid(given.side, market), { free: -change, reserved: change });
  }

  /** The fee level by traded value. The better of the previous and the current period counts. */
  levelOf(subaccount: string, { asset, unit, timeMs }: Pick<ModelMarketAsset, "asset" | "unit"> & { readonly timeMs: number }): FeeLevel {
    const { volume, volumeBefore } = volumesAt(this.holding(subaccount, asset), periodOf(timeMs));
    const isReached = (units: number): boolean => [volume, volumeBefore].some((traded) => traded >= BigInt(units) * unit);
    return this.#levels.findLast(({ fromUnits }) => isReached(fromUnits)) as FeeLevel;
  }

  noteTraded(subaccount: string, asset: number, { value, timeMs }: { readonly value: bigint; readonly timeMs: number }): void {
    const held = this.open(subaccount, asset);
    const period = periodOf(timeMs);
    const { volume, volumeBefore } = volumesAt(held, period);
    const sum = volume + value;
    this.#tables.holdings.set(`${subaccount}/${asset}`, { ...held, period, volume: sum < VOLUME_MAX ? sum : VOLUME_MAX, volumeBefore });
  }
}

export const assetPaid = (side: ModelOrder["side"], { base, quote }: ModelMarket): number => (side === "sell" ? base : quote);

/** Fees and rebates are both rounded down. */
export function feeOf(value: bigint, ppm: number): bigint {
  const amount = (value * BigInt(Math.abs(ppm))) / MILLION;
  return ppm < 0 ? -amount : amount;
}

const periodOf = (timeMs: number): number => Math.floor(timeMs / PERIOD_MS);

function volumesAt(
  { period, volume, volumeBefore }: Pick<ModelHolding, "period" | "volume" | "volumeBefore">,
  now: number,
): Pick<ModelHolding, "volume" | "volumeBefore"> {
  if (period === now) return { volume, volumeBefore };
  return { volume: 0n, volumeBefore: period === now - 1 ? volume : 0n };
}
