/** The rows of liquidations. The state shows an account only after the block, when it may be healthy again, so the block's trades are
 *  taken back from its figures. */

import type { SubaccountId } from "../../../../types/markets/terms.ts";
import { POSITION_UNITS_MIN } from "../../../modules/margin/limits.ts";
import { rateCeil } from "../../../modules/margin/state/numbers.ts";
import type { Booking } from "../../../modules/margin/wire/journal.ts";
import type { RowContext } from "./context.ts";
import { marginAssetOf } from "./contracts.ts";
import { type MarginEvent, type MarginOutput, queryMargin } from "./modules.ts";
import { MARGIN_ACCOUNT } from "./trading.ts";

interface Valuation {
  readonly perpetuals: ReadonlyMap<number, MarginOutput<"contracts">["contracts"][number]>;
  /** Of the account's asset. */
  readonly unit: number;
}

const NO_TRADE = { market: null, side: null, size: null, price: null, mark: null };

export function noteLiquidations(context: RowContext, events: readonly MarginEvent[], bookings: readonly Booking[]): void {
  const { ledger, terms, batch, holderAt } = context;
  const steps = events
    .filter((event) => event.name === "called" || event.name === "liquidating" || event.name === "positionClosed")
    .filter((event) => event.owner !== MARGIN_ACCOUNT && !(event.name === "positionClosed" && event.why === "settled"));
  if (steps.length === 0) return;
  const perpetuals = new Map(queryMargin(ledger, "contracts")?.contracts.map((each) => [each.market, each]));
  const booked = Map.groupBy(bookings, ({ slot }) => keyOf(holderAt(slot)));
  for (const event of steps) {
    const { owner, subaccount } = event;
    if (event.name === "called") {
      const asset = marginAssetOf(context, owner, subaccount);
      if (asset === undefined) continue;
      const { symbol, format } = terms.traded(asset);
      const figures = { equity: format(event.equity), maintenance: format(event.maintenance), asset: symbol };
      batch.append("liquidations", { account: owner, subaccount, step: "call", ...NO_TRADE, ...figures });
      continue;
    }
    const { symbol, quote, price, size } = terms.market(event.market);
    const health = queryMargin(ledger, "health", { owner, subaccount });
    const { equity, maintenance } = health
      ? figuresBefore(health, booked.get(keyOf({ owner, number: subaccount })) ?? [], { perpetuals, unit: quote.unit })
      : {};
    const mark = perpetuals.get(event.market)?.mark;
    batch.append("liquidations", {
      account: owner,
      subaccount,
      step: event.name === "liquidating" ? "order" : event.why,
      market: symbol,
      side: event.side,
      size: size(event.size),
      price: price(event.name === "liquidating" ? event.limit : event.price),
      mark: mark === undefined ? null : price(mark),
      equity: equity === undefined ? null : quote.format(equity),
      maintenance: maintenance === undefined ? null : quote.format(maintenance),
      asset: quote.symbol,
    });
  }
}

const keyOf = ({ owner, number }: SubaccountId): string => `${owner} ${number}`;

/** Leaves out a figure that cannot be known. */
function figuresBefore(
  health: MarginOutput<"health">,
  bookings: readonly Booking[],
  valuation: Valuation,
): { equity?: number; maintenance?: number } {
  if (bookings.length === 0) return health;
  const sizes = new Map(health.positions.map(({ market, size }) => [market, size]));
  const isSumOfPositions = maintenanceOf(sizes, valuation) === health.maintenance;
  let { equity } = health;
  for (const { market, lots, price, fee, payment, startPosition } of bookings.toReversed()) {
    const contract = valuation.perpetuals.get(market);
    if (contract === undefined) return {};
    equity -= lots * (contract.mark - price) * contract.tickValue - fee + payment;
    sizes.set(market, startPosition);
  }
  return isSumOfPositions ? { equity, maintenance: maintenanceOf(sizes, valuation) } : { equity };
}

function maintenanceOf(sizes: ReadonlyMap<number, number>, valuation: Valuation): number {
  return [...sizes].reduce((sum, [market, lots]) => {
    const { mark = 0, tickValue = 0, maintenancePpm = 0 } = valuation.perpetuals.get(market) ?? {};
    const margin = rateCeil(Math.abs(lots) * mark * tickValue, maintenancePpm);
    return lots === 0 ? sum : sum + Math.max((POSITION_UNITS_MIN / 2) * valuation.unit, margin);
  }, 0);
}
