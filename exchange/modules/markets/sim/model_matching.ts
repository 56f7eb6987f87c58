/** A market's step of version 1 in the model (X22 to X26), and the parts of it that version 2 keeps. Shares no code with `state/`. */

import type { Side } from "../../../../types/markets/terms.ts";
import type { GoneReason } from "../../../types/markets/market_event.ts";
import { PRICE_HIGHEST } from "./model_prices.ts";
import type { ModelOrder } from "./model_records.ts";
import { allows, type ModelStep, otherSide } from "./model_step.ts";

const MILLION = 1_000_000n;

export function matchInVersion1(step: ModelStep): void {
  const { makers, takers } = step.arrivals();
  for (const order of makers) enter(order, step);
  if (step.market.state !== "open") {
    for (const order of takers) step.end(order, "marketClosed");
    return;
  }
  const ask = step.first("sell");
  const bid = step.first("buy");
  if (ask !== undefined && bid !== undefined && ask.price - bid.price >= 2n) {
    const price = (ask.price + bid.price) / 2n;
    const willing = takers.filter((order) => mayMeet(order) && allows(order, price));
    pairAtMidpoint(willing, step, { price, needsCapacity: true });
  }
  for (const given of takers) {
    const taker = step.current(given);
    if (taker !== undefined) take(taker, step);
  }
}

/** Whether an order may trade at the midpoint (X24). */
export const mayMeet = ({ isSealed, mode }: ModelOrder): boolean => isSealed && mode !== "fillOrKill";

/** X17: where an order that would trade with `met` rests instead. Undefined if it ends. */
export function slidPrice({ side, mode }: ModelOrder, met: ModelOrder): bigint | undefined {
  const beside = met.price + (side === "sell" ? 1n : -1n);
  return mode === "quote" && beside > 0n && beside <= PRICE_HIGHEST ? beside : undefined;
}

export function pairAtMidpoint(
  willing: readonly ModelOrder[],
  step: ModelStep,
  { price, needsCapacity }: { readonly price: bigint; readonly needsCapacity: boolean },
): void {
  const next = (side: Side): ModelOrder | undefined => willing.map((order) => step.current(order)).find((order) => order?.side === side);
  for (;;) {
    const buyer = next("buy");
    const seller = next("sell");
    if (buyer === undefined || seller === undefined) return;
    if (buyer.owner === seller.owner) {
      step.end(buyer.turn < seller.turn ? buyer : seller, "sameOwner");
      continue;
    }
    if (needsCapacity && step.capacity === 0) return;
    if (needsCapacity) step.useCapacity();
    step.trade({ buyer, seller, price, taker: "middle" });
  }
}

/** X23: why a resting order is cancelled when this taker meets it. Undefined if they trade. */
export const whyCancelled = (met: ModelOrder, taker: ModelOrder, step: ModelStep): GoneReason | undefined =>
  step.whyIneligible(met) ?? (met.owner === taker.owner ? "sameOwner" : undefined);

export function tradeWithBook(taker: ModelOrder, met: ModelOrder, step: ModelStep): void {
  const [buyer, seller] = taker.side === "buy" ? [taker, met] : [met, taker];
  step.trade({ buyer, seller, price: met.price, taker: taker.side });
}

/** X14, X26: why a fillOrKill order gets nothing up to the price `bound`, or undefined if it is filled in at most `tradesMax` trades. */
export function whyNotAll(
  taker: ModelOrder,
  step: ModelStep,
  { bound, tradesMax }: { readonly bound: bigint; readonly tradesMax: number },
): "unfilled" | "room" | undefined {
  const { fillOrKillOrdersMax, fillOrKillOrdersMin } = step.model.limits;
  const isHurried = step.blockCapacity.failedScansLeft <= 0;
  const count = isHurried ? fillOrKillOrdersMin : fillOrKillOrdersMax;
  const isMet = ({ price }: ModelOrder): boolean => allows(taker, price) && allows({ side: taker.side, price: bound }, price);
  const met = step.queue(otherSide(taker.side)).filter(isMet).slice(0, count);
  let missing = taker.size;
  let trades = 0;
  let scans = 0;
  while (missing > 0n && scans < met.length) {
    const order = met[scans++] as ModelOrder;
    if (whyCancelled(order, taker, step) !== undefined) continue;
    missing -= order.size;
    trades += 1;
  }
  if (missing <= 0n && trades <= tradesMax && scans - trades <= step.ownCancels + step.blockCapacity.cancels) return undefined;
  step.blockCapacity.failedScansLeft -= scans;
  return missing <= 0n || (isHurried && scans === count) ? "room" : "unfilled";
}

function enter(order: ModelOrder, step: ModelStep): void {
  if (step.market.state === "cancelsOnly") return step.end(order, "marketClosed");
  const met = step.metBy(order);
  const price = met === undefined ? order.price : slidPrice(order, met);
  if (price === undefined) step.end(order, "wouldTake");
  else step.rest(order, price);
}

/** Matches a taker against the book, within its band and the trade budget (X22, X23, X25, X26). */
function take(given: ModelOrder, step: ModelStep): void {
  const { side, mode } = given;
  const bound = boundFrom(side, step.first(otherSide(side))?.price ?? 0n, BigInt(step.model.parameters.bandPpm));
  const whyNot = mode === "fillOrKill" ? whyNotAll(given, step, { bound, tradesMax: step.capacity }) : undefined;
  if (whyNot !== undefined) return step.end(given, whyNot);
  for (let taker = step.current(given); taker !== undefined; taker = step.current(given)) {
    const met = step.metBy(taker);
    if (met === undefined) return mode === "limit" ? step.rest(taker) : step.end(taker, "unfilled");
    if (!allows({ side, price: bound }, met.price)) return step.end(taker, "band");
    const why = whyCancelled(met, taker, step);
    if (why !== undefined) {
      if (!step.cancel(met, why)) return step.end(taker, "room");
    } else if (step.capacity === 0) return step.end(taker, "room");
    else {
      step.useCapacity();
      tradeWithBook(taker, met, step);
    }
  }
}

/** The worst price at which a taker may trade, given its first price. */
function boundFrom(side: Side, first: bigint, bandPpm: bigint): bigint {
  if (side === "buy") return (first * (MILLION + bandPpm)) / MILLION;
  return (first * (MILLION - bandPpm) + MILLION - 1n) / MILLION;
}
