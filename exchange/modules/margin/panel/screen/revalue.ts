/** Values a margin account at the newest marks, by X30, X35 and X36. A node then need not send each account anew when a mark moves. */

import type { Catalog } from "../../../../client/catalog.ts";
import { initialMarginOf, isPlain, liquidationMarkOf, maintenanceMarginOf } from "../../client/preview.ts";
import type { StoredContract } from "../../client/views.ts";
import type { Health } from "./own.ts";

/** Funding stays as it was read. An account with collateral, futures or options is returned as it is. */
export function revalue(health: Health, { markets }: Pick<Catalog, "markets">, contracts: readonly StoredContract[] | undefined): Health {
  const held = health.positions.flatMap((position) => {
    const market = markets.find((each) => each.market === position.market);
    const contract = contracts?.find((each) => each.market === position.market);
    if (market === undefined || contract === undefined) return [];
    const state = { market, contract, health };
    const { size, buys, sells, mark } = position;
    return {
      state,
      position,
      gain: size * (contract.mark - mark) * market.tickValue,
      value: Math.abs(size) * contract.mark * market.tickValue,
      initial: Number(initialMarginOf(state, Math.max(size + buys, sells - size))),
      maintenance: Number(maintenanceMarginOf(state, size, contract.mark)),
    };
  });
  const hasMoved = held.some(({ state, position }) => state.contract.mark !== position.mark);
  if (!hasMoved || held.length < health.positions.length || !isPlain(health)) return health;
  const sumOf = (name: "gain" | "value" | "initial" | "maintenance"): number => held.reduce((sum, each) => sum + each[name], 0);
  const now = {
    equity: health.equity + sumOf("gain"),
    value: sumOf("value"),
    initial: sumOf("initial"),
    maintenance: sumOf("maintenance"),
  };
  const positions = held.map(({ state, position, gain, maintenance }) => {
    const account = { size: position.size, equity: BigInt(now.equity), others: BigInt(now.maintenance - maintenance) };
    return { ...position, mark: state.contract.mark, profit: position.profit + gain, liquidationPrice: liquidationMarkOf(state, account) };
  });
  return { ...health, ...now, positions, withdrawable: withdrawableAt(health, now) };
}

type Totals = Pick<Health, "equity" | "value" | "initial">;

const spareOf = ({ equity, value, initial }: Totals): number => Math.max(0, equity - Math.max(initial, Math.ceil(value / 10)));

/** If something else than margin or `paidIn` has limited it, such as the reserve of triggers, it only follows losses. */
function withdrawableAt(health: Health, now: Totals): number {
  const { withdrawable, paidIn, equity } = health;
  const hasOtherLimit = withdrawable < Math.min(spareOf(health), paidIn);
  const most = hasOtherLimit ? Math.max(0, withdrawable + Math.min(0, now.equity - equity)) : Math.max(paidIn, withdrawable);
  return Math.min(spareOf(now), most);
}
