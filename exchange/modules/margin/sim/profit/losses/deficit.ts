/** X482: a bankruptcy in perpetuals moves no more than its deficit. It compares what each account and fund has after a block with what
 *  its earlier positions and its trades would have left it. */

import { DOLLAR } from "../../fixture.ts";
import { figure } from "../steps.ts";
import {
  type Change,
  type Event,
  type Holder,
  type Holdings,
  hasOnlyPerpetuals,
  labelOf,
  type Observer,
  type Perpetual,
  worthOf,
} from "./observer.ts";
import type { Verdict } from "./verdict.ts";

/** An account, or the fund of a market. */
type Party = Holder | number;

const ROUNDING_GRAINS = DOLLAR / 100;
/** X401: the least share of a position that passes to a fund. */
const SHARE_GRAINS_MIN = 100 * DOLLAR;

/** `truePrices` are in ticks, by market. */
export function checkDeficit(
  change: Change,
  { observer, verdict, truePrices }: { observer: Observer; verdict: Verdict; truePrices: ReadonlyMap<number, number> },
): void {
  const { before, after, events } = change;
  const closed = events.filter(({ name }) => name === "positionClosed");
  const failed = new Set(closed.flatMap((event) => (event.why === "bankrupt" ? (observer.holderOf(event) ?? []) : [])));
  const heldBy = (holder: Holder): Holdings => before.accounts.get(holder) as Holdings;
  if (failed.size === 0 || change.hasUsers || ![...failed].map(heldBy).every(hasOnlyPerpetuals)) return;
  const now = (market: number): Perpetual => after.perpetuals.get(market) as Perpetual;
  const moveOf = (market: number): number => now(market).value - (before.perpetuals.get(market) as Perpetual).value;
  // A lot on a waiting feed is worth its true price to whoever gets it.
  const lagOf = (market: number): number =>
    now(market).isLive ? 0 : ((truePrices.get(market) as number) - now(market).mark) * now(market).tickValue;
  const trueValueOf = (market: number): number => now(market).value + lagOf(market);
  const traded = tradingGainsOf(change, observer, (market, price) => (now(market).mark - price) * now(market).tickValue + lagOf(market));
  const leastShareLossOf = (market: number): number => {
    const { mark, tickValue } = before.perpetuals.get(market) as Perpetual;
    return Math.ceil(SHARE_GRAINS_MIN / (mark * tickValue)) * Math.abs(moveOf(market));
  };
  const excesses = new Map<string, number>();
  let deficits = 0;
  let rounding = ROUNDING_GRAINS;
  for (const [holder, { base, perpetuals }] of after.accounts) {
    const old = heldBy(holder);
    if (!hasOnlyPerpetuals(old)) continue;
    const deficit = failed.has(holder) ? Math.max(0, -old.base - worthOf(old.perpetuals, (market) => now(market).value)) : 0;
    const gain = base + worthOf(perpetuals, trueValueOf) - old.base - worthOf(old.perpetuals, trueValueOf);
    excesses.set(labelOf(holder), gain - (traded.get(holder) ?? 0) - deficit);
    deficits += deficit;
    if (failed.has(holder)) rounding += Math.max(0, ...[...old.perpetuals.keys()].map(leastShareLossOf));
  }
  for (const [market, { fund, name }] of after.perpetuals) {
    const old = (before.perpetuals.get(market) as Perpetual).fund;
    const gain = fund.equity - old.equity - old.size * moveOf(market) + (fund.size - old.size) * lagOf(market);
    // Deleveraging also passes on the loss of what the fund has held before.
    const isRelieved = closed.some((event) => event.why === "deleveraged" && event.market === market);
    const relief = isRelieved ? Math.max(0, -old.size * moveOf(market)) : 0;
    excesses.set(`the fund of ${name}`, gain - (traded.get(market) ?? 0) - relief);
  }
  const markets = [...failed].map((holder) => [...heldBy(holder).perpetuals.keys()]);
  const hasWaited = markets.flat().some((market) => lagOf(market) !== 0);
  verdict.cases.add("bankruptcy in perpetuals");
  if (markets.some(({ length }) => length > 1)) verdict.cases.add("bankruptcy in two perpetuals");
  if (hasWaited) verdict.cases.add("bankruptcy beside a waiting feed");
  if (closed.some(({ why }) => why === "deleveraged")) verdict.cases.add("bankruptcy with deleveraging");
  const gainers = [...excesses].filter(([, grains]) => grains > ROUNDING_GRAINS);
  const excess = gainers.reduce((sum, [, grains]) => sum + grains, 0);
  if (excess <= rounding) return;
  const subject = `the bankruptcy of ${[...failed].map(labelOf).join(" and ")}${hasWaited ? ", beside a waiting feed," : ""}`;
  const amounts = `${figure(excess / DOLLAR)} beyond a deficit of ${figure(deficits / DOLLAR)}`;
  verdict.violate("deficit", excess / DOLLAR, `${subject} moves ${amounts}, to ${gainers.map(([name]) => name).join(" and ")}`);
}

/** What the fills, takeovers and sales of a block have brought each party. A fund may get all fees of its market. `gainOf` gives what a
 *  lot brings that is bought at a price. */
function tradingGainsOf(
  { after, block, events }: Change,
  observer: Observer,
  gainOf: (market: number, price: number) => number,
): ReadonlyMap<Party, number> {
  const gains = new Map<Party, number>();
  const add = (party: Party, grains: number): void => void gains.set(party, (gains.get(party) ?? 0) + grains);
  for (const fill of block.marketEvents) {
    if (fill.type !== "fill" || !after.perpetuals.has(fill.market)) continue;
    const gain = fill.size * gainOf(fill.market, fill.price);
    add(observer.holderAt(fill.buyer.subaccount) ?? fill.market, gain - fill.buyer.fee);
    add(observer.holderAt(fill.seller.subaccount) ?? fill.market, -gain - fill.seller.fee);
    add(fill.market, fill.buyer.fee + fill.seller.fee);
  }
  const holderOf = (event: Event | Record<string, unknown>): Holder => observer.holderOf(event as Event) as Holder;
  for (const event of events) {
    const market = event.market as number;
    if (event.name === "takenOver") {
      add(holderOf(event), -(event.equity as number));
      add(holderOf({ owner: event.taker, subaccount: event.takerSubaccount }), event.equity as number);
    }
    if ((event.name !== "positionTaken" && event.why !== "takeover") || !after.perpetuals.has(market)) continue;
    // The two sides of a takeover cancel for the fund, and what remains is its own sale.
    const gain = (event.side === "buy" ? 1 : -1) * (event.size as number) * gainOf(market, event.price as number);
    add(holderOf(event), gain);
    add(market, -gain);
  }
  return gains;
}
