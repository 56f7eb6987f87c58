/** X313: a liquidation ends within one slice of restored health, and tries every position that has a market. */

import { rowsOf } from "../../../../../chaos/modules/reading.ts";
import type { FillEvent } from "../../../../types/markets/market_event.ts";
import { margin } from "../../api.ts";
import { isLiquidation, isSent, totalSize } from "./book.ts";
import { type Health, isActive, type OutcomeCheck, type Perpetual, type Setting } from "./observed.ts";

const SLICES = 5;
const SLICE_UNITS_MIN = 1_000;
/** Rounding, and the least maintenance margin of two positions. */
const TOLERANCE_UNITS = 11;

/** Lots of one position, and amounts in dollars. A `share` above 1 means that more was closed than needed. */
type Surplus = Readonly<Record<"sold" | "held" | "freed" | "surplus" | "share", number>>;

/** The last slice began below maintenance margin, so the account cannot end further above it than one slice frees. Undefined unless all
 *  its fills of the block are liquidations in perpetuals. */
export function surplusOf(
  { slot, health }: { readonly slot: number; readonly health: Health },
  allFills: readonly FillEvent[],
  perpetualOf: (market: number) => Pick<Perpetual, "contract" | "unit"> | undefined,
): Surplus | undefined {
  const fills = allFills.flatMap((fill) =>
    [fill.buyer, fill.seller].filter(({ subaccount }) => subaccount === slot).map((party) => ({ ...fill, party })),
  );
  let most: Surplus | undefined;
  for (const { market, price, size, party, seller } of fills) {
    const perpetual = perpetualOf(market);
    if (perpetual === undefined || !isLiquidation(party)) return undefined;
    const { unit, contract } = perpetual;
    const { mark, tickValue, maintenancePpm } = contract;
    const sold = totalSize(fills.filter((fill) => fill.market === market));
    const held = Math.abs(health.positions.find((each) => each.market === market)?.size ?? 0) + sold;
    const lots = Math.ceil(Math.max(held / SLICES, (SLICE_UNITS_MIN * unit) / (mark * tickValue)));
    const ticks = (mark * maintenancePpm) / 1e6 + (party === seller ? 1 : -1) * (price - mark);
    const freed = (lots * (ticks * tickValue - party.fee / size)) / unit;
    const surplus = (health.equity - health.maintenance) / unit;
    if (most === undefined || freed > most.freed)
      most = { sold, held, freed, surplus, share: surplus / (Math.max(0, freed) + TOLERANCE_UNITS) };
  }
  return most;
}

export function liquidationSizes({ reach }: Setting): OutcomeCheck {
  return function* (observed) {
    const { fills, perpetuals } = observed;
    // A sale of collateral raises equity too.
    if (fills.some(({ market, seller }) => !perpetuals.has(market) && isSent(seller))) return;
    const parties = fills.flatMap(({ buyer, seller }) => [buyer, seller]).filter(isLiquidation);
    for (const slot of new Set(parties.map(({ subaccount }) => subaccount))) {
      const health = observed.plainHealthOf(slot);
      const found = health && surplusOf({ slot, health }, fills, (market) => perpetuals.get(market));
      if (found === undefined) continue;
      reach("X313 liquidation fills");
      const { sold, held, surplus, freed, share } = found;
      if (share > 1) yield `subaccount ${slot} loses ${sold} of ${held} lots, and has ${surplus} to spare where a slice frees ${freed}`;
    }
  };
}

/** It looks at the accounts only in the first block of each second. */
export function dueLiquidations({ limits, reach }: Setting): OutcomeCheck {
  /** By account and market, the seconds without an order. */
  let waits = new Map<string, { readonly seconds: number; readonly accounts: number }>();
  let lastSecond = 0;
  return function* (observed) {
    const tried = observed.marginEvents.flatMap((event) =>
      event.name === "liquidating" ? `${observed.slotOf(event)} ${event.market}` : [],
    );
    for (const key of tried) waits.delete(key);
    if (observed.second === lastSecond) return;
    lastSecond = observed.second;
    const holders = rowsOf(observed.ledger, margin, "positions").filter(({ long, short }) => long + short > 0);
    const slots = new Set(holders.map((holder) => observed.slotOf(holder)));
    const earlier = waits;
    waits = new Map();
    for (const slot of slots) {
      const health = observed.plainHealthOf(slot);
      if (health === undefined || health.equity >= health.maintenance) continue;
      for (const { market, size, mark } of health.positions) {
        const key = `${slot} ${market}`;
        const step = observed.steps.find(({ contract }) => contract.market === market);
        const best = step?.before.book.best(size > 0 ? "buy" : "sell");
        if (size === 0 || step === undefined || best === undefined || !isActive(step.contract) || tried.includes(key)) continue;
        if (Math.sign(size) * (mark - best.price) > (mark * step.contract.maintenancePpm) / 2e6) continue;
        reach("X313 position waits");
        const { seconds, accounts } = earlier.get(key) ?? { seconds: 0, accounts: slots.size };
        waits.set(key, { seconds: seconds + 1, accounts });
        // Only an account's second turn reaches its other positions.
        if (seconds > 2 * Math.ceil(accounts / Math.ceil(limits.forcedMax / 2)))
          yield `subaccount ${slot} is below its margin, and gets no order in market ${market} for ${seconds + 1} seconds`;
      }
    }
  };
}
