/** What the logged-in trader has, as one node reports it, and what follows from that. */

import type { AccountId } from "../../../../../types/ids.ts";
import type { Catalog, TradedAsset } from "../../../../client/catalog.ts";
import type { Held } from "../../../markets/panel/responses.ts";
import type { Output } from "../../client/views.ts";
import type { Pocket } from "../tasks.ts";

export type Health = Output<"health">;
export type Position = Health["positions"][number];
export type OpenOrder = Held["orders"][number];

export interface Own {
  readonly owner: AccountId;
  /** Of the margin account. */
  readonly subaccount: number;
  /** Undefined if there is no margin account. */
  readonly health: Health | undefined;
  /** X239. Undefined until it has been read. */
  readonly fees: Output<"feeTiers"> | undefined;
  /** Without those that have only orders. */
  readonly positions: readonly Position[];
  /** Of both subaccounts. */
  readonly orders: readonly OpenOrder[];
  /** Of the spot subaccount. */
  readonly holdings: Held["holdings"];
  /** The main account's balances by asset, in base units. */
  readonly main: ReadonlyMap<number, bigint>;
  /** The node has stopped responding, so all of this may be old. */
  readonly isStale?: boolean;
}

export const POCKET_NAMES: Readonly<Record<Pocket, string>> = { main: "Main account", spot: "Spot", margin: "Perpetuals" };

/** Transaction fees, a new subaccount and the agents' fee money are paid from the main account, so suggested amounts leave this many
 *  units of the fee asset there. */
const FEE_RESERVE_UNITS = 2;

export const holdingOf = (own: Own | undefined, { asset }: TradedAsset) => own?.holdings.find((each) => each.asset === asset);

export const positionOf = (own: Own | undefined, market: number): Position | undefined =>
  own?.positions.find((each) => each.market === market);

export const mainGrainsOf = ({ main }: Own, { asset, grainDigits }: TradedAsset): number =>
  Number((main.get(asset) ?? 0n) / 10n ** BigInt(grainDigits));

/** The scaled base units that can leave a pocket now. */
export function movableOf(own: Own, pocket: Pocket, asset: TradedAsset, { feeAsset }: Pick<Catalog, "feeAsset">): number {
  if (pocket === "spot") return holdingOf(own, asset)?.free ?? 0;
  if (pocket === "margin") return own.health?.asset === asset.asset ? own.health.withdrawable : 0;
  const reserve = asset.asset === feeAsset ? FEE_RESERVE_UNITS * asset.unit : 0;
  return Math.max(0, Math.min(2 ** 52 - 1, mainGrainsOf(own, asset) - reserve));
}

/** X160: the profit that still waits. `releases` may be older than `health`, so they are cut to the equity that cannot leave yet. */
export function waitingOf({ equity, paidIn, withdrawable }: Health, releases: Output<"withdrawals">["releases"]): typeof releases {
  let left = equity - Math.max(paidIn, withdrawable);
  return releases.flatMap((release) => {
    const grains = Math.min(left, release.grains);
    left -= grains;
    return grains > 0 ? [{ ...release, grains }] : [];
  });
}

/** Profit as a share of the initial margin at the entry price. */
export const returnOf = ({ profit, cost }: Position, initialPpm: number): number => profit / ((cost * initialPpm) / 1e6);
