/** X40 in the model: every margin prices every position in every scenario. */

import * as amounts from "../../../margin/sim/model/amounts.ts";
import { abs, divideUp, forwardOf, isOption, MILLION, max, min, sum } from "../../../margin/sim/model/amounts.ts";
import type { Account, Contract, Position, Prices, PricesOf } from "../../../margin/sim/model/store.ts";
import { ln, normalCdf, priceAt, sqrt } from "../../wire/black.ts";
import { volatilityAt } from "./marks.ts";
import { type Model, termsOf } from "./store.ts";

/** Halves of the move, the factor of the volatility, and by what a loss is divided. */
const SCENARIOS = [
  ...[-2n, -1n, 0n, 1n, 2n].flatMap((halves) => [0.75, 1.5].map((factor) => ({ halves, factor, divisor: 1n }))),
  ...[-6n, 6n].map((halves) => ({ halves, factor: 1.5, divisor: 3n })),
];

type Held = Pick<Position, "contract" | "size">;

/** By the marking of an option, and the move: its prices in the scenarios. */
const priced = new WeakMap<object, { readonly move: bigint; readonly prices: readonly bigint[] }>();

const perpetualOf = (contract: Contract): Contract => contract.series?.perpetual ?? contract;
const isAtRisk = ({ contract }: Held): boolean => contract.series === undefined || contract.status !== "settling";
const hasOptions = ({ positions }: Account, perpetual: Contract): boolean =>
  positions.some((each) => isOption(each.contract) && each.size !== 0n && isAtRisk(each) && perpetualOf(each.contract) === perpetual);

export const isOutsidePortfolio = (account: Account, contract: Contract): boolean =>
  !isOption(contract) && !hasOptions(account, perpetualOf(contract));

export function maintenanceOf(model: Model, account: Account, pricesOf: PricesOf): bigint {
  const alone = account.positions.filter((each) => isAtRisk(each) && isOutsidePortfolio(account, each.contract));
  const ofAlone = sum(alone, ({ contract, size }) => amounts.maintenanceOfLots(contract, size, pricesOf(contract).mark));
  return ofAlone + sum(portfoliosOf(account), (positions) => portfolioMarginOf(model, positions, pricesOf));
}

export function initialOf(model: Model, account: Account, longsOf: (contract: Contract) => bigint): bigint {
  const ofPosition = (position: Position): bigint => {
    const { contract, size } = position;
    if (isOutsidePortfolio(account, contract)) return amounts.initialMargin(contract, amounts.worstCaseLots(position), longsOf);
    return surchargeOf(contract, size, longsOf) + max(orderMarginOf(position, 1n), orderMarginOf(position, -1n));
  };
  const ofPortfolios = sum(portfoliosOf(account), (positions) => divideUp(5n * portfolioMarginOf(model, positions, (each) => each), 4n));
  return ofPortfolios + sum(account.positions.filter(isAtRisk), ofPosition);
}

/** @public Whether an order of so many lots is covered, or raises no need. */
export function covers(
  model: Model,
  account: Account,
  position: Position,
  order: { readonly direction: bigint; readonly lots: bigint },
): boolean {
  const { direction, lots } = order;
  const side = direction > 0n ? "buys" : "sells";
  const after = { ...position, [side]: position[side] + lots };
  const positions = account.positions.map((each) => (each.contract === position.contract ? { ...each, buys: 0n, sells: 0n } : each));
  const spare = amounts.equityOf(account) - amounts.initialOf({ ...account, positions });
  const available = max(spare, max(orderMarginOf(position, 1n), orderMarginOf(position, -1n)));
  const isCovered = addingOf(after, direction) <= amounts.lotsMaxOf(position.contract) && orderMarginOf(after, direction) <= available;
  if (!isCovered) model.reach("X40 order refused");
  return isCovered;
}

/** Of the positions on one underlying, in each scenario. */
export const lossesOf = (positions: readonly Held[], pricesOf: PricesOf): readonly bigint[] =>
  positions.reduce(
    (losses, { contract, size }) => {
      const prices = pricesOf(contract);
      return scenarioPricesOf(contract, prices).map(
        (price, at) => (losses[at] as bigint) + size * (prices.mark - price) * contract.tickValue,
      );
    },
    SCENARIOS.map(() => 0n),
  );

/** For each underlying with options, its positions with lots. */
export function portfoliosOf(account: Account): readonly (readonly Held[])[] {
  const held = account.positions.filter((each) => each.size !== 0n && isAtRisk(each) && !isOutsidePortfolio(account, each.contract));
  return [...Map.groupBy(held, ({ contract }) => perpetualOf(contract)).values()];
}

const countedOf = (losses: readonly bigint[]): readonly bigint[] =>
  SCENARIOS.map(({ divisor }, at) => divideUp(losses[at] as bigint, divisor));

function portfolioMarginOf(model: Model, positions: readonly Held[], pricesOf: PricesOf): bigint {
  const counted = countedOf(lossesOf(positions, pricesOf));
  const worst = counted.reduce(max, model.context.changes.marginForEveryMove ? peakOf(positions, pricesOf) : 0n);
  if (counted.indexOf(worst) >= 10) model.reach("X40 an extreme scenario is the worst");
  if (positions.some(({ contract }) => contract.terms.initialPpm > 150_000)) model.reach("X40 a move above 15 %");
  const charged = positions.filter(({ contract, size }) => !isOption(contract) || size < 0n);
  return max(
    model.context.changes.offsetsFade ? phasedInOf(positions, pricesOf) : 0n,
    max(worst, lossFloorOf(positions, pricesOf)) +
      sum(charged, (each) => max(5n * each.contract.pool.unit, addOnOf(each, pricesOf(each.contract)))),
  );
}

/** X103: a growing part of the margin of the positions that outlast all options. */
function phasedInOf(positions: readonly Held[], pricesOf: PricesOf): bigint {
  const movingOf = ({ contract }: Held): bigint => pricesOf(contract).marking?.moving ?? MILLION;
  const moving = positions
    .filter(({ contract }) => isOption(contract))
    .map(movingOf)
    .reduce(max, 0n);
  const lasting = positions.filter((each) => movingOf(each) > moving);
  const whole = sum(lasting, ({ contract, size }) => amounts.maintenanceOfLots(contract, size, pricesOf(contract).mark));
  return divideUp(whole * (MILLION - moving), MILLION);
}

/** A bound on the loss in every move, also between the scenarios (X150). */
function peakOf(positions: readonly Held[], pricesOf: PricesOf): bigint {
  if (!positions.some(({ contract, size }) => isOption(contract) && size > 0n)) return 0n;
  const ticks = (value: number): bigint => max(0n, BigInt(Math.floor(value + 0.5)));
  const halves = [-6n, -2n, -1n, 0n, 1n, 2n, 6n];
  const curves = positions.map((held) => halves.map((each) => pointOf(held, pricesOf(held.contract), each)));
  const peaks = halves.slice(1).map((_, gap) => {
    let start = 0n;
    let end = 0n;
    let early = 0n;
    let late = 0n;
    for (const [index, { contract, size }] of positions.entries()) {
      const [from, to] = (curves[index] as Point[]).slice(gap) as [Point, Point];
      const grains = size * contract.tickValue;
      const { mark } = pricesOf(contract);
      start += grains * (mark - ticks(from.value));
      end += grains * (mark - ticks(to.value));
      if (size < 0n) continue;
      early += grains * ticks(to.value - from.value - from.delta * (to.forward - from.forward));
      late += grains * ticks(to.delta * (to.forward - from.forward) - (to.value - from.value));
    }
    const isInside = end + early > start && start + late > end;
    const peak = isInside
      ? start + BigInt(Math.ceil(Number(end + early - start) * (Number(late) / Number(early + late))))
      : max(start, end);
    return gap % 5 === 0 ? divideUp(peak, 3n) : peak;
  });
  return peaks.reduce(max, 0n);
}

interface Point {
  readonly forward: number;
  readonly value: number;
  readonly delta: number;
}

function pointOf({ contract, size }: Held, prices: Prices, halves: bigint): Point {
  const forward = Number(forwardAfter(contract, prices, halves));
  const { marking } = prices;
  if (marking === undefined || !isOption(contract)) return { forward, value: forward, delta: 1 };
  const sign = termsOf(contract).kind === "call" ? 1 : -1;
  const strike = Number(termsOf(contract).strike);
  const nearest = Number(min(max(termsOf(contract).strike, forwardAfter(contract, prices, -2n)), forwardAfter(contract, prices, 2n)));
  const nearPpm = volatilityAt(marking.volatilities, { forward: nearest, strike, years: marking.years });
  const deviation =
    ((size > 0n ? Math.min(nearPpm, marking.volatilityPpm) : marking.volatilityPpm) / 1e6) *
    sqrt(marking.years - (size > 0n ? 3_600 / 31_536_000 : 0));
  const value = priceAt(sign, forward, strike, ln(forward / strike), deviation);
  if (deviation === 0) return { forward, value, delta: value > 0 ? sign : 0 };
  return { forward, value, delta: sign * normalCdf(sign * (ln(forward / strike) / deviation + deviation / 2)) };
}

const moveOf = ({ terms }: Contract, { marking }: Prices): bigint =>
  (max(150_000n, BigInt(terms.initialPpm)) * (marking?.moving ?? MILLION)) / MILLION;
const forwardAfter = (contract: Contract, prices: Prices, halves: bigint): bigint =>
  max(1n, (forwardOf(prices) * max(200_000n, 2n * MILLION + halves * moveOf(contract, prices))) / (2n * MILLION));

function lossFloorOf(positions: readonly Held[], pricesOf: PricesOf): bigint {
  const bought = positions.filter(({ contract, size }) => isOption(contract) && size > 0n);
  return sum(bought, ({ contract, size }) => {
    const prices = pricesOf(contract);
    const tickValue = size * contract.tickValue;
    return min(prices.mark * tickValue, divideUp(forwardOf(prices) * tickValue, 100n));
  });
}

function addOnOf({ contract, size }: Held, prices: Prices): bigint {
  const strike = amounts.sharersOf(contract) === undefined ? 0n : (contract.series?.strike ?? 0n);
  const value = abs(size) * max(forwardOf(prices), strike) * contract.tickValue;
  if (isOption(contract)) return size < 0n ? divideUp(value, 100n) : 0n;
  return divideUp(value * (amounts.maintenanceRateOf(contract) / 2n), MILLION);
}

/** The surcharge on initial margin as open interest nears its cap (X37, X152). */
function surchargeOf(contract: Contract, size: bigint, longsOf?: (contract: Contract) => bigint): bigint {
  if (isOption(contract) && amounts.sharersOf(contract) === undefined) return 0n;
  const value = size > 0n ? min(amounts.weightOf(contract), amounts.lotValueOf(contract)) : amounts.weightOf(contract);
  return divideUp(abs(size) * value * (amounts.initialRateOf(contract, longsOf) - BigInt(contract.terms.initialPpm)), MILLION);
}

const addingOf = (position: Position, direction: bigint): bigint =>
  max(0n, position[direction > 0n ? "buys" : "sells"] - amounts.reducibleOf(position, direction));

function orderMarginOf(position: Position, direction: bigint): bigint {
  const { contract } = position;
  const lots = addingOf(position, direction);
  if (lots === 0n) return 0n;
  const lot = { contract, size: direction };
  const least = lossFloorOf([lot], (each) => each);
  const maintenance = countedOf(lossesOf([lot], (each) => each)).reduce(max, least) + addOnOf(lot, contract);
  return lots * max(1n, divideUp(5n * maintenance, 4n) + surchargeOf(contract, direction));
}

function scenarioPricesOf(contract: Contract, prices: Prices): readonly bigint[] {
  const move = moveOf(contract, prices);
  const forwardAt = (halves: bigint): bigint => forwardAfter(contract, prices, halves);
  const { marking } = prices;
  if (marking === undefined || !isOption(contract)) return SCENARIOS.map(({ halves }) => forwardAt(halves));
  const known = priced.get(marking);
  if (known?.move === move) return known.prices;
  const { kind, strike } = termsOf(contract);
  const result = SCENARIOS.map(({ halves, factor }) => {
    const forward = Number(forwardAt(halves));
    const deviation = (marking.volatilityPpm / 1e6) * sqrt(marking.years) * factor;
    return BigInt(Math.floor(priceAt(kind === "call" ? 1 : -1, forward, Number(strike), ln(forward / Number(strike)), deviation) + 0.5));
  });
  priced.set(marking, { move, prices: result });
  return result;
}
