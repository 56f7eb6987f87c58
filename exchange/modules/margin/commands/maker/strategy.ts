/** What the maker sends, given what the chain shows. Pure: no clock, network or memory, so a restart changes nothing (MM5).
 *  Money is in scaled base units, prices are in ticks, sizes in lots, and shares are fractions of 1. */

import type { ModuleOperation } from "../../../../../client/modules/interface.ts";
import type { Operation } from "../../../../../types/transactions/transaction.ts";
import { cancelAfter, cancelAllOrders, placeOrder, quoteLayer } from "../../../../client/market_operations.ts";
import { margin } from "../../api.ts";
import type { Output, StoredContract } from "../../client/views.ts";
import { SHARE_UNITS_MIN } from "../../limits.ts";

export type QuoteTerms = Readonly<Record<"spread" | "skew" | "layers" | "size" | "positionMax" | "stressMove", number>>;

export interface MakerTerms {
  readonly capital: number;
  readonly lossLimit: number;
  readonly backstopShare: number;
  readonly defaults: QuoteTerms;
  /** By feed. Empty: all perpetuals that are not isolated. */
  readonly markets: ReadonlyMap<string, QuoteTerms>;
  readonly slippage: number;
  readonly priceAgeMsMax: number;
  readonly cancelAfterMs: number;
  readonly subaccount: number;
}

export interface Observation extends Output<"contracts"> {
  readonly account: Output<"health">;
  /** Of its open orders at least the reduce-only ones, which `account` leaves out. */
  readonly orders: readonly { readonly market: number }[];
  /** The maker's own clock. `timeMs` is that of its node's last block. */
  readonly nowMs: number;
  /** The asset's dollar unit, and the least value of an order. */
  readonly unit: number;
  readonly orderValueMin: number;
  /** Whether the chain has the dead man's switch by time. */
  readonly hasTimer: boolean;
  /** False once only the reserve is left of its money for fees. */
  readonly hasFeeFunds: boolean;
}

export type MarketState = "quoting" | "reducing" | "stale" | "halted" | "feeReserve" | "noBudget" | "unlisted";
export type Operations = readonly (Operation | ModuleOperation)[];

export interface MarketDecision {
  readonly feed: string;
  readonly state: MarketState;
  /** Its value, negative if short. */
  readonly position: number;
  /** They go first and alone, since only then do they have priority. */
  readonly cancels: Operations;
  readonly operations: Operations;
}

export interface Decision extends Pick<MarketDecision, "cancels" | "operations"> {
  readonly markets: readonly MarketDecision[];
}

type Side = "buy" | "sell";

interface Market {
  readonly contract: StoredContract;
  readonly terms: QuoteTerms;
  readonly isQuoted: boolean;
  readonly lotValue: number;
  /** Its position, and the lots of its open orders. */
  readonly held: Readonly<Record<"size" | "buys" | "sells", number>>;
}

interface LimitedMarket extends Market {
  /** What quotes may build up. */
  readonly lotsMax: number;
  /** The same if no other market were above its part. */
  readonly evenLotsMax: number;
}

/** An account has at most 64 positions, and a backstop needs free ones. */
export const MARKETS_MAX = 48;
/** The share of the loss limit that is left for fees, funding and slippage. */
const COSTS_SHARE = 0.1;
/** It pays slippage only above this multiple of a limit. At 1, a trader could fill it to the limit and buy back cheaply after any tick. */
const FORCED_MULTIPLE = 1.25;

export function decide(terms: MakerTerms, seen: Observation): Decision {
  const { subaccount, capital, lossLimit } = terms;
  // MM2: profits do not raise the budget.
  const budget = Math.max(0, (1 - COSTS_SHARE) * lossLimit - Math.max(0, capital - seen.account.equity));
  const limited = withLimits(marketsOf(terms, seen), { budget, share: 1 - terms.backstopShare });
  const markets = limited.map((market) => decideMarket(market, terms, seen));
  const orders = markets.flatMap(({ operations }) => operations);
  const timer = orders.length > 0 && seen.hasTimer ? [cancelAfter({ subaccount, timeMs: seen.timeMs + terms.cancelAfterMs })] : [];
  const cancels = markets.flatMap((market) => market.cancels);
  const mayOffer = terms.backstopShare > 0 && seen.hasFeeFunds && coversOwnProduct(limited, cancels, seen);
  const offer = mayOffer ? offerOf(limited, budget, seen) : 0;
  const isOfferDue = offer !== seen.account.backstop && !isLate(terms, seen);
  // The offer goes first, since quotes that meet a stale index end the old ones and may leave the account empty (X424).
  return { markets, cancels, operations: [...(isOfferDue ? [offerOperation(terms, offer)] : []), ...timer, ...orders] };
}

/** Ends all orders and the offer, and refuses quotes that were decided up to this block time and are still on their way (MM4). */
export const withdrawalOf = (terms: MakerTerms, timeMs: number): Operations => [
  cancelAllOrders({ subaccount: terms.subaccount, number: 1_000 * timeMs + 1 }),
  offerOperation(terms, 0),
];

const offerOperation = ({ subaccount }: MakerTerms, grains: number) => ({
  api: margin,
  name: "setBackstop",
  input: { subaccount, grains },
});
const isLate = ({ priceAgeMsMax }: MakerTerms, { nowMs, timeMs }: Observation): boolean => nowMs - timeMs > priceAgeMsMax;
const sumOf = <Item>(items: readonly Item[], pick: (item: Item) => number): number => items.reduce((sum, item) => sum + pick(item), 0);
/** What so many lots lose in the stress move. */
const riskOf = ({ lotValue, terms }: Market, lots: number): number => lots * lotValue * terms.stressMove;

/** X465: an isolated contract shares no account, so it is quoted only by a maker that names no other. */
export function isWanted(markets: MakerTerms["markets"], { symbol, isIsolated }: StoredContract): boolean {
  return isIsolated ? markets.size === 1 && markets.has(symbol) : markets.size === 0 || markets.has(symbol);
}

/** All perpetuals in the account's asset, since a backstop gets positions in any of them. */
function marketsOf({ markets, defaults }: MakerTerms, { contracts, account }: Observation): readonly Market[] {
  const own = contracts.filter(({ asset }) => asset === account.asset);
  const wanted = own.filter((contract) => contract.status !== "settling" && isWanted(markets, contract));
  const quoted = new Set(wanted.slice(0, MARKETS_MAX));
  return own.map((contract) => ({
    contract,
    terms: markets.get(contract.symbol) ?? defaults,
    isQuoted: quoted.has(contract),
    lotValue: Math.max(1, contract.mark) * contract.tickValue,
    held: account.positions.find(({ market }) => market === contract.market) ?? { size: 0, buys: 0, sells: 0 },
  }));
}

/** MM2: the quoted markets get equal parts of their share of the budget, or less if positions above their parts use the rest and more. */
function withLimits(markets: readonly Market[], { budget, share }: Readonly<Record<"budget" | "share", number>>): readonly LimitedMarket[] {
  const heldRiskOf = (market: Market): number => riskOf(market, Math.abs(market.held.size));
  const risks = markets.filter(({ isQuoted }) => isQuoted).map(heldRiskOf);
  let left = budget - sumOf(markets, (market) => (market.isQuoted ? 0 : heldRiskOf(market)));
  const evenPart = (share * budget) / Math.max(1, risks.length);
  let part = evenPart;
  for (const [at, risk] of risks.sort((a, b) => b - a).entries()) {
    part = Math.max(0, Math.min(part, left / (risks.length - at)));
    left -= Math.max(part, risk);
  }
  return markets.map((market) => ({ ...market, lotsMax: lotsWithin(market, part), evenLotsMax: lotsWithin(market, evenPart) }));
}

function lotsWithin({ isQuoted, terms, lotValue }: Market, risk: number): number {
  const value = isQuoted ? Math.min(terms.positionMax, risk / terms.stressMove) : 0;
  return Math.min(2 ** 30, Math.floor(value / lotValue));
}

function decideMarket(market: LimitedMarket, terms: MakerTerms, seen: Observation): MarketDecision {
  const { contract, held, evenLotsMax } = market;
  const where = { subaccount: terms.subaccount, market: contract.market };
  const isQuoting = held.buys + held.sells > 0;
  const cancels = isQuoting || seen.orders.some((order) => order.market === contract.market) ? [cancelAllOrders(where)] : [];
  const idle = { feed: contract.symbol, position: held.size * market.lotValue, cancels, operations: [] };
  if (!market.isQuoted && held.size === 0) return { ...idle, state: "unlisted" };
  if ((contract.isHalted && !contract.isPostOnly) || contract.status === "settling") return { ...idle, state: "halted" };
  if (contract.status !== "live" || isLate(terms, seen)) return { ...idle, state: "stale" };
  // MM4: an order that is delayed on its way still ends in time.
  const tillMs = seen.timeMs + terms.cancelAfterMs;
  if (Math.abs(held.size) > Math.ceil(FORCED_MULTIPLE * evenLotsMax)) {
    const side = held.size > 0 ? "sell" : "buy";
    const price = contract.mark - Math.sign(held.size) * Math.floor(contract.mark * terms.slippage);
    const size = Math.abs(held.size) - evenLotsMax;
    const mode = contract.isPostOnly ? "postOnly" : "limit";
    const order = placeOrder({ ...where, id: contract.market, side, mode, price, size, isReduceOnly: true, tillMs });
    // Its node may not show the last round's order yet.
    return { ...idle, state: "reducing", cancels: [], operations: [cancelAllOrders(where), order] };
  }
  if (!seen.hasFeeFunds) return { ...idle, state: "feeReserve" };
  const taker = takerOf(market, seen);
  const quotesOf = (side: Side) => ladderOf(market, { side, lots: lotsOf(market, side) - (taker?.side === side ? taker.size : 0) }, seen);
  const bids = quotesOf("buy");
  const asks = quotesOf("sell");
  if (bids.length + asks.length === 0 && taker === undefined) return { ...idle, state: "noBudget" };
  const operations = Array.from({ length: market.terms.layers }, (_, layer) =>
    quoteLayer({ ...where, layer, bid: bids[layer], ask: asks[layer], tillMs, number: 1_000 * seen.timeMs }),
  );
  if (taker !== undefined) operations.push(placeOrder({ ...where, ...taker, id: contract.market, mode: "immediateOrCancel", tillMs }));
  // Quotes replace each other, but not what is left of a reduce-only order.
  return { ...idle, state: "quoting", cancels: [], operations: isQuoting ? operations : [...cancels, ...operations] };
}

/** MM1: the order that takes what stands in the way of one side's quotes. The chain would reprice them behind it, however small it is. */
function takerOf(market: LimitedMarket, { orderValueMin }: Observation): { side: Side; price: number; size: number } | undefined {
  const { bestBeyondMark: best, mark, takerPpm, tickValue, isTickTooCoarse } = market.contract;
  if (best === undefined || isTickTooCoarse) return undefined;
  const side = best < mark ? "buy" : "sell";
  const sign = signOf(side);
  const price = priceOf(market, side, 0) - sign * Math.ceil((mark * takerPpm) / 1_000_000);
  if (sign * (price - best) < 0) return undefined;
  const lots = lotsOf(market, side);
  const lotsMin = Math.ceil(Math.max(1, orderValueMin) / (Math.min(price, best) * tickValue));
  const size = Math.floor(Math.min(Math.max(lots / 2, lotsMin), lots, market.terms.size / market.lotValue));
  return size < lotsMin ? undefined : { side, price, size };
}

const signOf = (side: Side): number => (side === "buy" ? 1 : -1);

/** What all new orders of a side may have together. */
const lotsOf = ({ held, lotsMax }: LimitedMarket, side: Side): number =>
  replacementOf({ free: lotsMax - signOf(side) * held.size, standing: side === "buy" ? held.buys : held.sells });

function priceOf({ contract, terms, held, lotsMax }: LimitedMarket, side: Side, layer: number): number {
  const sign = signOf(side);
  const shift = (-terms.skew * held.size) / Math.max(1, lotsMax, Math.abs(held.size));
  // A quote beyond the mark would pay whoever trades back and forth.
  const distance = Math.max(0, terms.spread * (layer + 1) ** 2 - sign * shift);
  const exact = contract.mark - sign * contract.mark * distance;
  return side === "buy" ? Math.floor(exact) : Math.ceil(exact);
}

/** MM1: the quotes of one side, the best first. There are fewer where the lots would not reach the least order in each. */
function ladderOf(market: LimitedMarket, { side, lots }: { readonly side: Side; readonly lots: number }, { orderValueMin }: Observation) {
  const { contract, terms, lotValue } = market;
  const prices = Array.from({ length: terms.layers }, (_, layer) => priceOf(market, side, layer));
  for (; prices.length > 0; prices.pop()) {
    const size = Math.floor(Math.min(lots / prices.length, terms.size / lotValue));
    if (size * Math.min(...prices) * contract.tickValue >= Math.max(1, orderValueMin)) return prices.map((price) => ({ price, size }));
  }
  return [];
}

/** MM2: what stands may be taken just before its replacement arrives, so both together must fit. */
const replacementOf = ({ free, standing }: Readonly<Record<"free" | "standing", number>>): number =>
  Math.max(0, Math.floor(Math.min(free / 2, free - standing)));

/** X424: a new offer of an account that holds nothing covers the shared contracts, so an isolated one waits for quotes that stay. */
function coversOwnProduct(markets: readonly LimitedMarket[], cancels: Operations, { account }: Observation): boolean {
  if (account.backstop > 0 || !markets.some(({ isQuoted, contract }) => isQuoted && contract.isIsolated)) return true;
  return account.positions.some(({ size }) => size !== 0 || cancels.length === 0);
}

/** MM3: the offer gets the part of the budget that positions and quotes cannot use. */
function offerOf(markets: readonly LimitedMarket[], budget: number, { account, unit }: Observation): number {
  if (markets.length === 0) return 0;
  const worstLotsOf = ({ lotsMax, held }: LimitedMarket): number => Math.max(lotsMax, held.size + held.buys, held.sells - held.size);
  const unused = budget - sumOf(markets, (market) => riskOf(market, worstLotsOf(market)));
  const free = unused / Math.max(...markets.map(({ terms }) => terms.stressMove));
  const standing = account.backstop;
  // Each change costs a fee.
  if (Math.abs(standing - free / 2) < free / 20) return standing;
  const offer = Math.min(2 ** 50, replacementOf({ free, standing }));
  return Math.min(offer, account.equity - account.initial) < SHARE_UNITS_MIN * unit ? 0 : offer;
}
