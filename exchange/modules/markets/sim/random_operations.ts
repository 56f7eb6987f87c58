/** Draws random market operations from one stream. Most succeed on the model's state, and the rest fail in every possible way. */

import type { Stream } from "../../../../chaos/trace/streams.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { encodeMarketOperation, type MarketOperation, type OrderMode } from "../../../../types/markets/market_operation.ts";
import { type AgentRights, MARKET_STATES, type MarketState, type Side } from "../../../../types/markets/terms.ts";
import type { Changes } from "../../../../types/revisions.ts";
import { OPERATION_FLAG_LINKED, type Operation } from "../../../../types/transactions/transaction.ts";
import { ALL_MARKETS, ORDER_ID_MAX, QUOTE_LAYERS } from "../../../types/markets/markets.ts";

/** What traders see before they act: the model's state, or their memory of what they sent. */
export interface MarketsView {
  readonly version: number;
  /** Left out: the traders use nothing of revision 1. */
  readonly changes?: Pick<Changes, "cancelAfterTime" | "reductionsKeepPriority">;
  readonly height: number;
  readonly timeMs: number;
  readonly parameters: { readonly venue: AccountId };
  readonly markets: { all(): readonly unknown[] };
  readonly agents: { get(key: string): ViewedAgent | undefined; all(): readonly ViewedAgent[] };
  readonly orders: { all(): readonly ViewedOrder[] };
}

/** An agent, its subaccount and its rights. */
export interface ViewedAgent {
  readonly key: string;
  readonly owner: string;
  readonly number: number;
  readonly rights: AgentRights;
}

export interface ViewedOrder {
  readonly owner: string;
  /** Owner/number. */
  readonly subaccount: string;
  readonly market: number;
  readonly id: number;
  readonly size: bigint;
  readonly mode: OrderMode | "quote";
}

export interface RandomTraders {
  readonly model: MarketsView;
  readonly stream: Stream;
  /** The traders, without the venue. */
  readonly people: readonly AccountId[];
  readonly assets: readonly number[];
}

export const NOBODY = "0".repeat(64) as AccountId;
const SUBACCOUNTS = 2;
/** Prices and sizes are drawn around these values. */
const PRICE = 1_000;
const SIZE = 40;
/** X54: in the first two markets, a sale that sweeps the book is worth more than this at the bid, and less at its cut limit. */
const SWEEP_UNITS = [3_800, 7_600];
const IDS = 24;
const MARKETS_MAX = 4;
const UNKNOWN_ASSET = 99;
/** An asset that the venue can admit besides the traded ones, if the ledger has it. */
const ANOTHER_ASSET = 4;
const MODES: readonly OrderMode[] = ["limit", "limit", "immediateOrCancel", "fillOrKill", "postOnly", "postOnly"];
const STATES = Object.keys(MARKET_STATES) as MarketState[];

type Maker = (traders: RandomTraders, sender: AccountId) => MarketOperation;

/** Generators of operations, with their weights. */
const MAKERS: readonly (readonly [weight: number, make: Maker])[] = [
  [40, place],
  [22, quote],
  [10, cancel],
  [2, cancelAll],
  [0.6, orderLimitSet],
  [1, cancelAfter],
  [3, moveFunds],
  [1, agentSet],
  [0.6, agentServe],
  [0.5, ({ stream }) => ({ type: stream.chance(0.7) ? "subaccountOpen" : "subaccountClose", subaccount: stream.below(SUBACCOUNTS + 1) })],
];
const WEIGHT = MAKERS.reduce((sum, [weight]) => sum + weight, 0);

function randomOperation(traders: RandomTraders, sender: AccountId): Operation {
  const { stream } = traders;
  const operation = encodeMarketOperation(chosen(traders, sender));
  return stream.chance(0.01) ? spoilt(operation, stream) : operation;
}

function chosen(traders: RandomTraders, sender: AccountId): MarketOperation {
  const { stream, model } = traders;
  if (stream.chance(sender === model.parameters.venue ? 0.7 : 0.003)) return asVenue(traders);
  // An agent can trade only for its owner, so nobody stays an agent for long.
  const served = model.agents.get(sender);
  if (served !== undefined && stream.chance(served.rights === "none" ? 0.1 : 0.03))
    return { type: "agentServe", subaccount: 0, owner: NOBODY };
  const isAwaited = model.agents.all().some(({ owner, rights }) => owner === sender && rights === "none");
  if (isAwaited && stream.chance(0.2)) return agentSet(traders, sender);
  let rest = stream.real() * WEIGHT;
  for (const [weight, make] of MAKERS) {
    rest -= weight;
    if (rest < 0) return make(traders, sender);
  }
  return place(traders, sender);
}

/** Draws one or a few operations, some of them linked. */
export function randomOperations(traders: RandomTraders, sender: AccountId): Operation[] {
  const { stream } = traders;
  if (stream.chance(0.02)) return repeatedCancels(traders, sender);
  const count = stream.chance(0.5) ? 1 : stream.between(2, 5);
  const isLinked = stream.chance(0.4);
  return Array.from({ length: count }, (_, index) => {
    const operation = randomOperation(traders, sender);
    const isOpen = index === count - 1 && !stream.chance(0.01);
    return isLinked && !isOpen ? { ...operation, flags: operation.flags | OPERATION_FLAG_LINKED } : operation;
  });
}

/** X76: each finds the mark of the one before. */
function repeatedCancels(traders: RandomTraders, sender: AccountId): Operation[] {
  const scope = inMarket(traders, sender);
  const sides = traders.stream.shuffled(["buy", "sell"] as const);
  return sides.map((side) => encodeMarketOperation({ type: "cancelAll", ...scope, sides: side }));
}

/** One of many takers that meet in the middle of a market (X80). Some are small enough for the book's better prices. */
export function randomTaker(
  traders: RandomTraders,
  { sender, market }: { readonly sender: AccountId; readonly market: number },
): Operation {
  const { stream } = traders;
  const side = stream.pick(["buy", "sell"] as const);
  const price = PRICE + (side === "buy" ? 1 : -1) * stream.between(0, 9);
  const size = stream.chance(0.4) ? stream.between(1, 3) : someSize(stream);
  // X26: enough of these use up the block's looks in vain.
  const mode = stream.chance(0.25) ? "fillOrKill" : "immediateOrCancel";
  const terms = {
    side,
    mode,
    price,
    size: mode === "fillOrKill" ? 3 * (size % SIZE) + SIZE : size,
    tillMs: 0,
    id: IDS + stream.below(IDS),
  } as const;
  return encodeMarketOperation({ type: "place", subaccount: someSubaccount(traders, sender), market, ...terms });
}

/** Picks a subaccount that the sender trades for. */
function someSubaccount({ stream, model }: RandomTraders, sender: AccountId): number {
  const served = model.agents.get(sender);
  return stream.chance(0.02) ? SUBACCOUNTS + 3 : (served?.number ?? stream.below(SUBACCOUNTS));
}

function inMarket(traders: RandomTraders, sender: AccountId): { readonly subaccount: number; readonly market: number } {
  const { stream, model } = traders;
  const count = model.markets.all().length;
  const market = stream.chance(0.02) ? stream.pick([0, count + 1, ALL_MARKETS]) : 1 + stream.below(Math.max(1, count));
  return { subaccount: someSubaccount(traders, sender), market };
}

/** Prices are mostly near the middle, so that orders match, and sometimes outside the band. */
function somePrice(stream: Stream): number {
  if (stream.chance(0.01)) return stream.pick([0, 1, 2 ** 30 - 1, 2 ** 30]);
  return PRICE + (stream.chance(0.08) ? stream.between(-400, 400) : stream.between(-6, 6));
}

/** Resting orders mostly leave a spread around the middle, and some lie beyond the band. */
function limitOf(stream: Stream, { side, mode }: { readonly side: Side; readonly mode: OrderMode }): number {
  const isAside = mode === "postOnly" && stream.chance(0.9);
  if (!isAside) return somePrice(stream);
  return PRICE + (side === "buy" ? -1 : 1) * (stream.chance(0.15) ? stream.between(90, 450) : stream.between(2, 9));
}

/** Round sizes let orders fill each other exactly, which the price of an auction depends on (X71). */
function someSize(stream: Stream): number {
  if (stream.chance(0.01)) return stream.pick([0, 2 ** 32 - 1]);
  return stream.chance(0.6) ? SIZE / stream.pick([1, 2, 2, 4]) : stream.between(1, SIZE);
}

/** A few sweep the book, or are larger than any order may be. */
function termsOf(
  stream: Stream,
  kind: { readonly side: Side; readonly mode: OrderMode },
): { readonly price: number; readonly size: number } {
  const roll = stream.real();
  if (roll < 0.03) return { price: PRICE + (kind.side === "buy" ? 400 : -400), size: kind.mode === "postOnly" ? 1 : 10 * SIZE };
  if (roll < 0.034) return { price: 2 ** 30 - 1, size: 2 ** 32 - 1 };
  return { price: limitOf(stream, kind), size: someSize(stream) };
}

const someEnd = ({ stream, model }: RandomTraders): number => (stream.chance(0.7) ? 0 : model.timeMs + stream.between(-2, 80));

function place(traders: RandomTraders, sender: AccountId): MarketOperation {
  const { stream } = traders;
  const kind = { side: stream.pick(["buy", "sell"] as const), mode: stream.pick(MODES) };
  return {
    type: "place",
    ...inMarket(traders, sender),
    ...kind,
    ...termsOf(stream, kind),
    tillMs: someEnd(traders),
    id: stream.chance(0.005) ? ORDER_ID_MAX : stream.below(IDS),
  };
}

function quote(traders: RandomTraders, sender: AccountId): MarketOperation {
  const { stream } = traders;
  const middle = stream.chance(0.1) ? somePrice(stream) : PRICE + stream.between(-1, 1);
  const sizeOfSide = (): number => (stream.chance(0.2) ? stream.below(2) : someSize(stream));
  const bidSize = sizeOfSide();
  const askSize = sizeOfSide();
  const width = stream.between(stream.chance(0.05) ? 0 : 2, 8);
  return {
    type: "quote",
    ...inMarket(traders, sender),
    layer: stream.chance(0.01) ? QUOTE_LAYERS : stream.below(3),
    tillMs: someEnd(traders),
    bid: bidSize === 0 ? 0 : Math.max(0, middle - width),
    bidSize,
    ask: askSize === 0 ? 0 : middle + width,
    askSize,
    number: someNumber(traders),
  };
}

/** Mostly rises with the time. A few are at the bound of version 2, which keeps others out for seconds (X75). */
function someNumber({ stream, model }: RandomTraders): number {
  const roll = stream.real();
  if (roll < 0.002) return (model.timeMs + 10_000 + stream.below(30)) * 1_000;
  if (roll < 0.01 && model.version > 1) return Number.MAX_SAFE_INTEGER;
  return Math.max(0, model.timeMs * 1_000 + stream.between(-1, 1));
}

/** Whether to use what only version 2 has. Version 1 must refuse it. */
const usesVersion2 = ({ stream, model }: RandomTraders, chance: number): boolean => stream.chance(model.version > 1 ? chance : chance / 10);

function orderLimitSet({ stream }: RandomTraders): MarketOperation {
  return {
    type: "orderLimitSet",
    subaccount: stream.below(SUBACCOUNTS + 1),
    units: stream.pick([0, 0, stream.between(100, 500), ...SWEEP_UNITS]),
  };
}

/** Mostly cancels an order that exists. */
function cancel(traders: RandomTraders, sender: AccountId): MarketOperation {
  const { stream, model } = traders;
  const own = model.orders.all().filter(({ owner, mode }) => owner === sender && mode !== "quote");
  const order = own.length === 0 ? undefined : stream.pick(own);
  if (order === undefined || stream.chance(0.1))
    return { type: "cancel", ...inMarket(traders, sender), id: stream.below(IDS), openSize: 0 };
  const subaccount = Number(order.subaccount.split("/")[1]);
  const openSize = stream.chance(0.3) ? Number(order.size) + (stream.chance(0.2) ? 1 : 0) : 0;
  const reduces = model.changes?.reductionsKeepPriority === true && stream.chance(0.5);
  const keptSize = reduces ? stream.between(1, Math.min(Number(order.size), 2 * SIZE)) : 0;
  return { type: "cancel", subaccount, market: order.market, id: order.id, openSize, keptSize };
}

function cancelAll(traders: RandomTraders, sender: AccountId): MarketOperation {
  const { stream } = traders;
  const scope = { ...inMarket(traders, sender), ...(stream.chance(0.3) && { market: ALL_MARKETS }) };
  const number = usesVersion2(traders, 0.4) ? someNumber(traders) : 0;
  return { type: "cancelAll", ...scope, sides: stream.pick(["buy", "sell", "both"]), number };
}

function cancelAfter(traders: RandomTraders, sender: AccountId): MarketOperation {
  const { stream, model } = traders;
  if (model.changes?.cancelAfterTime === true && stream.chance(0.5)) {
    const timeMs = stream.chance(0.3) ? stream.pick([0, 0, 2 ** 52 - 1, 2 ** 52]) : Math.max(0, model.timeMs + stream.between(-5, 300));
    return { type: "cancelAfterTime", subaccount: someSubaccount(traders, sender), timeMs };
  }
  const height = stream.chance(0.4) ? 0 : Math.max(0, model.height + stream.between(0, 20));
  return { type: "cancelAfter", subaccount: someSubaccount(traders, sender), height };
}

/** Some owners get more agents than others. */
function agentServe({ stream, people }: RandomTraders): MarketOperation {
  const [popular = NOBODY] = people;
  const isPopular = stream.chance(0.5);
  return {
    type: "agentServe",
    subaccount: isPopular ? 0 : stream.below(SUBACCOUNTS),
    owner: isPopular ? popular : stream.pick([NOBODY, ...people]),
  };
}

function moveFunds(traders: RandomTraders): MarketOperation {
  const { stream, assets } = traders;
  const subaccount = stream.below(SUBACCOUNTS + (stream.chance(0.02) ? 3 : 0));
  const grains = stream.chance(0.1) ? stream.pick([0, 2 ** 52, 2 ** 53 - 1]) : stream.between(1, 2_000_000);
  const asset = stream.chance(0.05) ? stream.pick([ANOTHER_ASSET, UNKNOWN_ASSET]) : stream.pick(assets);
  return { type: stream.chance(0.6) ? "deposit" : "withdraw", subaccount, asset, grains };
}

/** Mostly names one of the sender's agents. */
function agentSet(traders: RandomTraders, sender: AccountId): MarketOperation {
  const { stream, people, model } = traders;
  const market = stream.chance(0.5) ? ALL_MARKETS : inMarket(traders, sender).market;
  const rights = stream.pick(["none", "cancel", "trade", "trade", "trade"] as const);
  const serving = model.agents.all().filter(({ owner }) => owner === sender);
  const agent = serving.length === 0 || stream.chance(0.1) ? undefined : stream.pick(serving);
  const key = (agent?.key as AccountId | undefined) ?? stream.pick(people);
  return {
    type: "agentSet",
    subaccount: agent?.number ?? 0,
    market,
    key,
    rights,
    tillMs: stream.chance(0.7) ? 0 : model.timeMs + stream.between(30, 200),
  };
}

/** Markets are open most of the time, and in auction for a third of it. */
function asVenue(traders: RandomTraders): MarketOperation {
  const { stream, model, assets } = traders;
  const count = model.markets.all().length;
  const roll = stream.real();
  if (roll < 0.08)
    return {
      type: "assetAdmit",
      asset: stream.pick([...assets, ANOTHER_ASSET, UNKNOWN_ASSET]),
      grainDigits: stream.below(41),
      unit: stream.below(3) * 10,
    };
  if (roll < 0.18 && count < MARKETS_MAX) {
    const [base, quoted] = stream.chance(0.1)
      ? [assets[0], assets[0]]
      : stream.shuffled([...assets, ...(stream.chance(0.1) ? [UNKNOWN_ASSET] : [])]);
    const terms = { lot: stream.between(stream.chance(0.3) ? 0 : 1, 9), tickValue: 1 };
    return { type: "marketOpen", market: count + (stream.chance(0.9) ? 1 : 2), base: base as number, quote: quoted as number, ...terms };
  }
  const state = stream.chance(0.75) ? "open" : stream.pick(STATES);
  const market = stream.chance(0.02) ? count + 1 : 1 + stream.below(Math.max(1, count));
  if (!usesVersion2(traders, 0.4)) return { type: "marketSet", market, state };
  const auctionAtMs = stream.chance(0.5) ? 0 : Math.max(0, model.timeMs + stream.between(-10, 100));
  return { type: "marketSet", market, state, batchMs: stream.pick([0, 1, 25, 60]), auctionAtMs };
}

/** Sets a field that the operation's kind may not use. */
function spoilt(operation: Operation, stream: Stream): Operation {
  const changes: readonly Partial<Operation>[] = [
    { flags: stream.pick([2, 128]) },
    { index: stream.below(2 ** 16) },
    { asset: stream.uint32() },
    { amount: BigInt(stream.uint32()) << BigInt(stream.below(96)) },
    { reference: stream.uint32() * 2 ** 20 },
    { account: (stream.uint32().toString(16).padStart(8, "0") + operation.account.slice(8)) as AccountId },
    { kind: stream.between(30, 50) },
  ];
  return { ...operation, ...stream.pick(changes) };
}
