/** X56, X124, X125: wash trading and front-running, in constant time for each fill. */

import { EVENT_TAKERS } from "../../../types/markets/market_event.ts";
import type { PendingFill } from "../../markets/state/service.ts";
import { ORDER_FLAGS } from "../../markets/state/service.ts";
import { DAY_MS } from "../wire/limits.ts";
import { addToTotal, type GuardsContext, idAt, type Step } from "./context.ts";
import { bounded } from "./numbers.ts";
import type { Tally } from "./tally.ts";

/** Net trade is below 2% of the lead. */
const LEAD_OF_NET = 50;
const FRONT_RUNS_MAX = 3;
const SENT = ORDER_FLAGS.forced | ORDER_FLAGS.triggered;

/** Counts a fill, and returns whether it is one between two subaccounts that were found to wash trade before it. */
export function countWash(step: Step, buyer: Tally, seller: Tally, fill: PendingFill): boolean {
  const { context } = step;
  if (buyer === seller) return false;
  const value = bounded(fill.price * fill.size * fill.tickValue);
  countPeer(buyer, seller.slot, value);
  countPeer(seller, buyer.slot, -value);
  if (buyer.washPeer === seller.slot && seller.washPeer === buyer.slot && buyer.washTillMs > context.block.timeMs) return true;
  if (buyer.peer !== seller.slot || seller.peer !== buyer.slot) return false;
  const { washUnits } = context.parameters;
  const lead = Math.min(buyer.lead, seller.lead);
  const net = Math.max(Math.abs(buyer.bought), Math.abs(seller.bought));
  if (washUnits > 0 && lead >= washUnits * fill.unit && LEAD_OF_NET * net < lead) notePair(step, buyer, seller, lead);
  return false;
}

/** The majority vote of Boyer and Moore, by value. `bought` is negative for a sale. */
function countPeer(tally: Tally, other: number, bought: number): void {
  const value = Math.abs(bought);
  if (tally.peer === other) {
    tally.lead = bounded(tally.lead + value);
    tally.bought = bounded(tally.bought + bought);
  } else if (tally.lead >= value) tally.lead -= value;
  else {
    tally.peer = other;
    tally.lead = value - tally.lead;
    tally.bought = bought;
  }
}

function notePair({ context, framed }: Step, buyer: Tally, seller: Tally, value: number): void {
  const tillMs = context.block.timeMs + DAY_MS;
  buyer.washPeer = seller.slot;
  seller.washPeer = buyer.slot;
  buyer.washTillMs = seller.washTillMs = tillMs;
  framed(() => {
    const { owner: peer, subaccount: peerSubaccount } = idAt(context, seller.slot);
    context.emit.washTraded({ ...idAt(context, buyer.slot), peer, peerSubaccount, asset: buyer.asset, value, tillMs });
    addToTotal(context, "washPairs");
  });
}

/** The takers of one market's step. */
export class Takers {
  #fills = 0;
  /** For buyers and then sellers: the last open taker and the number of its last fill, and that number for the last other one. */
  readonly #open = [0, 1].map(() => ({ slot: 0, at: 0, otherAt: 0 }));

  clear(): void {
    this.#fills = 0;
    for (const last of this.#open) last.slot = last.at = last.otherAt = 0;
  }

  count(buyer: Tally, seller: Tally, fill: PendingFill): void {
    const isSell = fill.taker === EVENT_TAKERS.sell;
    if ((!isSell && fill.taker !== EVENT_TAKERS.buy) || ((isSell ? fill.seller : fill.buyer).flags & SENT) !== 0) return;
    const taker = isSell ? seller : buyer;
    const lots = isSell ? -fill.size : fill.size;
    const at = ++this.#fills;
    if (taker.taken === 0) {
      taker.taken = lots;
      taker.takenPrice = fill.price;
      taker.takenAt = at;
    } else if (taker.taken > 0 !== isSell) taker.taken += lots;
    else this.#reverse(taker, fill);
    const last = this.#open[isSell ? 1 : 0];
    if (!fill.isOpenTaker || last === undefined) return;
    if (last.slot !== taker.slot) last.otherAt = last.at;
    last.slot = taker.slot;
    last.at = at;
  }

  #reverse(taker: Tally, { price, size, tickValue }: PendingFill): void {
    const sign = Math.sign(taker.taken);
    const lots = Math.min(size, Math.abs(taker.taken));
    const { slot = 0, at = 0, otherAt = 0 } = this.#open[sign > 0 ? 0 : 1] ?? {};
    taker.taken -= sign * lots;
    if ((slot === taker.slot ? otherAt : at) <= taker.takenAt) return;
    taker.reversalGain = bounded(taker.reversalGain + bounded(sign * (price - taker.takenPrice) * lots * tickValue));
  }
}

/** Call at the end of a step, before the tally is stored. */
export function countFrontRun(context: GuardsContext, tally: Tally, { market, unit }: Pick<PendingFill, "market" | "unit">): void {
  const { markets, parameters, block, emit } = context;
  if (tally.reversalGain <= 0 || tally.reversalGain < markets.parameters.orderUnitsMin * unit) return;
  const count = ++tally.frontRuns;
  if (count >= FRONT_RUNS_MAX && parameters.sealedSeconds > 0)
    markets.guarding.setSealedOnly(tally.slot, block.timeMs + 1_000 * parameters.sealedSeconds);
  const sealedTillMs = count < FRONT_RUNS_MAX ? 0 : markets.guarding.sealedTillMsOf(tally.slot);
  emit.frontRan({ ...idAt(context, tally.slot), market, gain: tally.reversalGain, count, sealedTillMs });
  addToTotal(context, "frontRuns");
}
