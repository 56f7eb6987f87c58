/** What an account is worth and what it needs (X30, X36, X37), as SPEC.md defines it. Nothing here writes. */

import { MARKET_STATES } from "../../../../../types/markets/terms.ts";
import type { Account, Contract, Model, Position, Prices, PricesOf, SeriesRules } from "./store.ts";

export const MILLION = 1_000_000n;
export const SUM_SCALE = 2n ** 32n;
const LOTS_MAX = 2n ** 32n - 1n;

export const abs = (value: bigint): bigint => (value < 0n ? -value : value);
const lesser = (left: bigint, right: bigint): bigint => (left < right ? left : right);
export const min = (...values: readonly bigint[]): bigint => values.reduce(lesser);
export const max = (left: bigint, right: bigint): bigint => (left > right ? left : right);
export const divideUp = (value: bigint, by: bigint): bigint => (value > 0n ? (value + by - 1n) / by : value / by);
export const descending = (left: bigint, right: bigint): number => Number(right - left);

export function sum<Item>(items: readonly Item[], amountOf: (item: Item) => bigint): bigint {
  let total = 0n;
  for (const item of items) total += amountOf(item);
  return total;
}

const PRESENT: PricesOf = (contract) => contract;

export const lotValueOf = (contract: Contract): bigint => contract.mark * contract.tickValue;
export const maintenanceRateOf = ({ terms }: Contract): bigint => BigInt(terms.initialPpm) / 2n;
export const isOption = ({ series }: Contract): boolean => series !== undefined && series.kind !== "future";
export const forwardOf = ({ mark, marking }: Prices): bigint => marking?.forward ?? mark;
/** X96: what one lot counts for in caps, shares and offers. */
export const lotNotionalOf = (contract: Contract): bigint =>
  (contract.series?.ceiling ?? max(forwardOf(contract), contract.series?.strike ?? 0n)) * contract.tickValue;
/** Defined while the account has lots or orders in a series. */
export const rulesOf = ({ positions }: Account): SeriesRules | undefined =>
  positions.find(({ contract }) => contract.series !== undefined)?.contract.series?.rules;
export const isCovered = ({ mode, positions }: Account): boolean =>
  mode !== "fund" && positions.some(({ contract }) => contract.series?.ceiling !== undefined);
export const discountOf = (contract: Contract): bigint =>
  isOption(contract) ? min(contract.mark / 4n, forwardOf(contract) / 400n) : (contract.mark * maintenanceRateOf(contract)) / (2n * MILLION);
/** X54: the band of an option is the initial rate of its forward. */
export const bandPpmOf = (contract: Contract): bigint =>
  contract.mark === 0n ? BigInt(contract.terms.initialPpm) : (BigInt(contract.terms.initialPpm) * forwardOf(contract)) / contract.mark;
export const capLotsOf = (contract: Contract): bigint =>
  contract.series?.rules.capLotsOf(contract) ??
  min(LOTS_MAX, max(0n, contract.longs * lotValueOf(contract) + roomOf(contract)) / lotValueOf(contract));
/** X90: the most lots that the orders of a position may lead to. */
export const lotsMaxOf = (contract: Contract): bigint => min(LOTS_MAX, 2n ** 50n / lotNotionalOf(contract));

type LongsOf = (contract: Contract) => bigint;
const OPEN: LongsOf = ({ longs }) => longs;

/** The contracts that have one open interest with this one (X152). */
export const sharersOf = (contract: Contract): readonly Contract[] | undefined =>
  contract.series?.ceiling === undefined ? (contract.series?.perpetual ?? contract).sharers?.() : undefined;
export const weightOf = (contract: Contract): bigint =>
  isOption(contract)
    ? max(divideUp(lotNotionalOf(contract), 8n), min(contract.mark, forwardOf(contract)) * contract.tickValue)
    : lotValueOf(contract);
export const openInterestValueOf = (contract: Contract, longsOf = OPEN): bigint =>
  sum(sharersOf(contract) ?? [contract], (each) => longsOf(each) * weightOf(each));
/** What the open interest leaves of the cap. */
export const roomOf = (contract: Contract): bigint => BigInt(contract.terms.capUnits) * contract.pool.unit - openInterestValueOf(contract);

/** The initial rate rises from half of the cap on open interest (X37). */
export function initialRateOf(contract: Contract, longsOf = OPEN): bigint {
  const base = BigInt(contract.terms.initialPpm);
  const cap = BigInt((contract.series?.perpetual ?? contract).state?.rateCapUnits || contract.terms.capUnits);
  const open = divideUp(openInterestValueOf(contract, longsOf), contract.pool.unit);
  if (2n * open <= cap) return base;
  return open >= cap ? MILLION : base + divideUp((MILLION - base) * (2n * open - cap), cap);
}

export function initialMargin(contract: Contract, lots: bigint, longsOf = OPEN): bigint {
  if (lots === 0n) return 0n;
  return max(10n * contract.pool.unit, divideUp(abs(lots) * lotValueOf(contract) * initialRateOf(contract, longsOf), MILLION));
}

export function maintenanceOfLots(contract: Contract, lots: bigint, mark = contract.mark): bigint {
  if (lots === 0n) return 0n;
  return max(5n * contract.pool.unit, divideUp(abs(lots) * mark * contract.tickValue * maintenanceRateOf(contract), MILLION));
}

export const owedOf = ({ size, fundingSum }: Position, prices: Prices): bigint =>
  divideUp(size * (prices.fundingSum - fundingSum), SUM_SCALE);

export function positionValueOf(position: Position, prices: Prices = position.contract): bigint {
  return position.size * prices.mark * position.contract.tickValue - owedOf(position, prices);
}

export function equityOf(account: Account, pricesOf = PRESENT): bigint {
  const marked = account.cash + sum(account.positions, (position) => positionValueOf(position, pricesOf(position.contract)));
  return isCovered(account) ? max(marked, (rulesOf(account) as SeriesRules).coverOf(account)) : marked;
}

export function maintenanceOf(account: Account, pricesOf = PRESENT): bigint {
  const ofPortfolio = rulesOf(account)?.maintenanceOf(account, pricesOf);
  return ofPortfolio ?? sum(account.positions, ({ contract, size }) => maintenanceOfLots(contract, size, pricesOf(contract).mark));
}

export const worstCaseLots = ({ size, buys, sells }: Position): bigint => max(size + buys, sells - size);

export function initialOf(account: Account, longsOf = OPEN): bigint {
  const ofPortfolio = rulesOf(account)?.initialOf(account, longsOf);
  return ofPortfolio ?? sum(account.positions, (position) => initialMargin(position.contract, worstCaseLots(position), longsOf));
}

export const withoutOrders = (account: Account): Account => ({
  ...account,
  positions: account.positions.map((position) => ({ ...position, buys: 0n, sells: 0n })),
});

export const freeMarginOf = (account: Account): bigint => max(0n, equityOf(account) - initialOf(account));
export const notionalOf = (positions: readonly Position[]): bigint =>
  sum(positions, ({ contract, size }) => abs(size) * lotNotionalOf(contract));
/** X153: the notional, but that of a bought option is at most ten premiums. */
export const countedOf = ({ context }: Model, positions: readonly Pick<Position, "contract" | "size">[]): bigint =>
  sum(positions, ({ contract, size }) =>
    context.changes.optionsCountByPremium && isOption(contract) && size > 0n
      ? size * min(lotNotionalOf(contract), 10n * lotValueOf(contract))
      : abs(size) * lotNotionalOf(contract),
  );
export const grossValueOf = ({ positions }: Account): bigint => sum(positions, ({ contract, size }) => abs(size) * lotValueOf(contract));
export const isBelowMaintenance = (account: Account): boolean => equityOf(account) < maintenanceOf(account);
export const aboveFloorOf = (contract: Contract): bigint => max(0n, equityOf(contract.fund) - contract.floor);

/** X35: what may leave the account by its margin alone. It is negative if the account is short of that. */
export function spareOf(account: Account): bigint {
  if (isCovered(account)) return equityOf(account) - initialOf(account);
  const kept = max(divideUp(grossValueOf(account), 10n), 10n * account.pool.unit * BigInt(account.triggers.length));
  const ofOptions = sum(account.positions, (position) => (isOption(position.contract) ? positionValueOf(position) : 0n));
  const reserve = rulesOf(account) === undefined ? 0n : max(ofOptions, 1_000n * account.pool.unit);
  return equityOf(account) - max(initialOf(account), max(kept, reserve));
}

export const findPosition = ({ positions }: Account, contract: Contract): Position | undefined =>
  positions.find((position) => position.contract === contract);

/** The account's position, or an empty one that it does not hold. */
export const positionOf = (account: Account, contract: Contract): Position =>
  findPosition(account, contract) ?? { contract, size: 0n, cost: 0n, buys: 0n, sells: 0n, reducers: 0, fundingSum: 0n, fundingPaid: 0n };

/** The account as it would be with so many more lots, bought at the mark. Only margins may be computed from the result. */
export function withLots(account: Account, contract: Contract, lots: bigint): Account {
  const position = positionOf(account, contract);
  return { ...account, positions: [...account.positions.filter((each) => each !== position), { ...position, size: position.size + lots }] };
}

/** `direction` is 1 for a buyer and −1 for a seller. */
export const reducibleOf = ({ size }: Position, direction: bigint): bigint => max(0n, -direction * size);

const needsSurface = ({ context }: Model, { series }: Contract): boolean =>
  series !== undefined && series.kind !== "future" && context.block.timeMs < series.expiryMs;

export const canFundTrade = (model: Model, contract: Contract): boolean =>
  isActive(model, contract) && (contract.status === "live" || !needsSurface(model, contract));

export function isActive(model: Model, contract: Contract): boolean {
  const { context } = model;
  const { status, market, series, mark } = contract;
  // A stale series stays active while its mark follows the index (X158).
  const isAllowed = context.changes.staleOptionsLiquidate || (context.changes.staleSeriesLiquidate && !needsSurface(model, contract));
  const followsIndex = isAllowed && series?.perpetual.status === "live" && mark !== 0n;
  return (status === "live" || (status === "stale" && followsIndex)) && context.markets.stateOf(market) === MARKET_STATES.open;
}

export const activePositionsOf = (model: Model, { positions }: Account): readonly Position[] =>
  positions.filter(({ contract, size }) => size !== 0n && isActive(model, contract));

/** X30: whether the account itself may have so many more positions. */
export const mayHold = ({ limits }: Model, { mode, positions }: Account, more: number): boolean =>
  positions.length + more <= (mode === "isolated" ? 1 : limits.accountPositionsMax);

/** Whether orders may add to positions: the contract is live (X50), and a tick is at most a tenth of the maintenance rate (X272). */
export function mayGrow({ context }: Model, contract: Contract): boolean {
  const { mark } = contract.series?.perpetual ?? contract;
  return contract.status === "live" && !(context.changes.coarseTicksOnlyReduce && 10n * MILLION > mark * maintenanceRateOf(contract));
}

/** The lots of one liquidation order for a position of this size (X43). */
export const forcedLotsOf = (contract: Contract, size: bigint): bigint =>
  min(abs(size), max(divideUp(abs(size), 5n), divideUp(1_000n * contract.pool.unit, lotNotionalOf(contract))));

/** Cuts an outflow to what leaves 5 units of equity for each of more than two open orders (X255). */
export const besideOrders = (account: Account, grains: bigint, orders: number): bigint =>
  orders > 2 ? max(0n, min(grains, equityOf(account) - 5n * BigInt(orders) * account.pool.unit)) : grains;
