/** PM12, HO38 Which opened positions a wallet takes over, and at what prices. */

import type { Holdings } from "../crypto/prove.ts";
import { changeOf, type TakenPosition } from "../wire/lists.ts";
import {
  BAND_RATES,
  type Band,
  edgesOf,
  isNearEdge,
  PERCENT,
  TAKEOVER_POSITIONS_MAX,
  takeoverPriceOf,
  type Valuation,
} from "../wire/terms.ts";
import type { OpenedPosition } from "./proven.ts";
import { equityAt, leastEquity, withChange } from "./wallet.ts";

export interface TakeoverTerms {
  /** With the market's value of a lot, which is the pool's unless that is held at an edge. */
  readonly valuation: Valuation;
  readonly opened: readonly OpenedPosition[];
  /** The taker's account, and its band after the takeover. */
  readonly held: Holdings;
  readonly band: Band;
  /** The most scaled base units that it pays beyond the market's value. */
  readonly advanceMax: bigint;
}

/** PM12: a taker gives up this share of a lot's value, so that its price still holds after a move in the owner's favour. */
const SLACK = { losing: 0.0025, gaining: 0.01 } as const;

export function offeredPriceOf(position: Omit<OpenedPosition, "owner">, { value, lotValue }: Valuation): number {
  const { band, lots } = position;
  const slack = isGaining(position, value) ? SLACK.gaining : SLACK.losing;
  return takeoverPriceOf(lots, band, { value: value + Math.sign(lots) * Math.floor(slack * lotValue), lotValue });
}

export const offerFor = (position: OpenedPosition, valuation: Valuation): TakenPosition => ({
  owner: position.owner,
  lots: position.lots,
  price: offeredPriceOf(position, valuation),
});

/** HO40: this band, or unless `isRateNamed` the next wider one, that has the market's value well inside, also after a move of 1 %. */
export function takerBandOf(band: Band, valuation: Valuation, { isRateNamed }: { readonly isRateNamed: boolean }): Band | undefined {
  return BAND_RATES.filter((rate) => (isRateNamed ? rate === band.rate : rate >= band.rate))
    .map((rate) => ({ ...band, rate }))
    .find((each) => !isNearEdge(edgesOf(each), valuation, PERCENT.lapse + PERCENT.centre));
}

/** What these positions cost beyond the market's value. */
export const advanceOf = (positions: readonly TakenPosition[], { value }: Valuation): bigint =>
  positions.reduce((sum, { lots, price }) => sum + BigInt(Math.abs(lots)) * BigInt(Math.max(0, Math.sign(lots) * (price - value))), 0n);

/** Losing positions go first and alone: the price of a gaining one is soon outdated, and would fail the whole operation. */
export function worthTaking(terms: TakeoverTerms): TakenPosition[] {
  const { opened, valuation } = terms;
  const losing = opened.filter((position) => !isGaining(position, valuation.value));
  const taken = coveredOf(losing, terms);
  return taken.length > 0 ? taken : coveredOf(opened, terms);
}

function coveredOf(positions: readonly OpenedPosition[], { valuation, held, band, advanceMax }: TakeoverTerms): TakenPosition[] {
  const taken: TakenPosition[] = [];
  for (const position of positions.map((each) => offerFor(each, valuation))) {
    const all = [...taken, position];
    const after = withChange(held, changeOf(all));
    const isCovered = leastEquity(after, edgesOf(band)) >= 0n && equityAt(after, valuation.value) >= 0n;
    const isWorth = position.price !== valuation.value && advanceOf(all, valuation) <= advanceMax;
    if (isCovered && isWorth && all.length <= TAKEOVER_POSITIONS_MAX) taken.push(position);
  }
  return taken;
}

const isGaining = ({ band, lots }: Omit<OpenedPosition, "owner">, value: number): boolean => lots * (value - band.centre) > 0;
