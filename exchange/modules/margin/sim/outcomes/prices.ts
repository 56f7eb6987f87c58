/** X314: orders move no mark and no band, and they move funding and the midpoint only as far as they offer to trade. */

import { rowsOf } from "../../../../../chaos/modules/reading.ts";
import type { Side } from "../../../../../types/markets/terms.ts";
import { oracles } from "../../../oracles/api.ts";
import { type Book, describeOrder, keyOf, signOf } from "./book.ts";
import type { OutcomeCheck, Perpetual, Setting } from "./observed.ts";

/** X32: the rate without a premium, how far any other rate lies within its premium, and the size whose price counts. */
export const BASE_PPM = 100;
export const CLAMP_PPM = 500;
export const IMPACT_DOLLARS = 10_000;
const RESTED_MS = 1_000;

export function marksAndBands({ reach }: Setting): OutcomeCheck {
  return function* ({ steps, ledger }) {
    for (const { contract, conditions, before } of steps) {
      const { market, mark, tick, status, initialPpm } = contract;
      if (mark === 0 || status === "settling") continue;
      const { reference, low, high } = conditions;
      const width = Math.max(1, Math.floor((mark * initialPpm) / 1e6));
      if (reference !== mark || low !== Math.max(1, mark - width) || high !== mark + width)
        yield `market ${market} has the band ${low} to ${high} around ${reference} at a mark of ${mark}`;
      if (mark === before.contract.mark) continue;
      reach("X314 new mark");
      const index = rowsOf(ledger, oracles, "indices").find(({ feed }) => feed === contract.feed)?.price ?? 0;
      if (2 * Math.abs(mark * tick - index) > tick) yield `market ${market} has a mark of ${mark} ticks of ${tick} at an index of ${index}`;
    }
  };
}

export function fundingRates({ reach }: Setting): OutcomeCheck {
  /** The books of the last second, each with the time of the block that replaced it. */
  let past: { readonly market: number; readonly book: Book; readonly untilMs: number }[] = [];
  return function* ({ steps, timeMs }) {
    past = past.filter(({ untilMs }) => untilMs > timeMs - RESTED_MS);
    for (const step of steps) {
      const { market, fundingPpm, fundingSum } = step.contract;
      past.push({ market, book: step.before.book, untilMs: timeMs });
      if (fundingSum === step.before.contract.fundingSum || fundingPpm === BASE_PPM || fundingPpm === 0) continue;
      reach("X314 premium");
      const side = fundingPpm > BASE_PPM ? "buy" : "sell";
      const premium = signOf(side) * fundingPpm + CLAMP_PPM;
      const offered = Math.min(...past.filter((each) => each.market === market).map(({ book }) => offeredPpm({ ...step, book }, side)));
      if (premium > offered) yield `market ${market} pays a premium of ${premium} ppm, and a book of the last second offered ${offered}`;
    }
  };
}

/** What a taker of the impact size would earn against the mark from one side, rounded up. */
function offeredPpm({ book, unit, contract: { mark, tickValue } }: Perpetual, side: Side): number {
  const lots = Math.ceil((IMPACT_DOLLARS * unit) / (mark * tickValue));
  let missing = lots;
  let ticks = 0;
  for (const { price, size } of book.side(side)) {
    const taken = Math.min(size, missing);
    ticks += taken * Math.max(0, signOf(side) * (price - mark));
    missing -= taken;
  }
  return Math.ceil((1e6 * ticks) / (lots * mark));
}

/** Whatever has set the midpoint, nobody trades there whom the book alone would have filled at a better mean price. */
export function midpoints({ reach }: Setting): OutcomeCheck {
  return function* ({ steps }) {
    const seen = new Set<string>();
    for (const { before, events } of steps) {
      for (const { event, book } of before.book.replay(events)) {
        if (event.type !== "fill" || event.taker !== "both" || book.find(event.buyer) !== undefined) continue;
        reach("X314 midpoint");
        for (const party of [event.buyer, event.seller].filter((each) => !seen.has(keyOf(each)))) {
          seen.add(keyOf(party));
          const side = party === event.buyer ? "sell" : "buy";
          let missing = event.size + party.left;
          let saved = 0;
          for (const { price, size } of book.side(side)) {
            const lots = Math.min(size, missing);
            saved += lots * signOf(side) * (price - event.price);
            missing -= lots;
          }
          if (missing === 0 && saved > 0)
            yield `${describeOrder(party)} trades at a midpoint of ${event.price}, although the book would save it ${saved} ticks`;
        }
      }
    }
  };
}
