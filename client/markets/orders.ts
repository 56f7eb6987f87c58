/** Orders in decimals, and the deposits and withdrawals that go with them. */

import type { OrderMode } from "../../types/markets/market_operation.ts";
import { ALL_MARKETS, isCancellableId, ORDER_ID_MAX, type Side, type SubaccountId } from "../../types/markets/markets.ts";
import { HUB } from "../../types/shards/limits.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import {
  findTradedAsset,
  formatAmount,
  formatGrains,
  formatPrice,
  formatSize,
  type MarketInfo,
  parseGrains,
  type TradedAsset,
} from "../catalog.ts";
import type { BookAnswer, SubaccountAnswer } from "../market_answers.ts";
import { cancelAllOrders, cancelOrder, deposit, openSubaccount, placeOrder, setOrderLimit, withdraw } from "../market_operations.ts";
import { type OrderPreview, previewOrder } from "../market_preview.ts";
import { asInput } from "../modules/assets.ts";
import { ClientError, checkKeys, inputError, show } from "../modules/errors.ts";
import type { ModuleOperation, OperationOptions, ProvableReceipt, Receipt, TransactionOptions, WaitOptions } from "../modules/interface.ts";
import { ownOpening } from "../modules/own_opening.ts";
import { sharedRead } from "../modules/turns.ts";
import type { PreparedTransaction } from "../open.ts";
import { gatheringOf, transferOf } from "../shards/holdings.ts";
import { parsePercent } from "../units.ts";
import { cancelById, URGENT } from "./cancel.ts";
import {
  decimalOf,
  isZero,
  type MarketName,
  type MarketsContext,
  type OfSubaccount,
  orUndefined,
  requireVersion2,
  SEND_KEYS,
  wholeNumberOf,
} from "./context.ts";
import { type OrderView, orderViewOf } from "./views.ts";

export interface OrderTerms extends OfSubaccount {
  readonly market: MarketName;
  /** In the base asset, such as "0.5". */
  readonly size: string;
  /** The limit price. Left out: a market order, which takes what the book has within `slippage` and never rests. */
  readonly price?: string | undefined;
  /** How far beyond the best price a market order may trade; default: "1%". */
  readonly slippage?: string | undefined;
}

export interface OrderRequest extends OrderTerms, OperationOptions {
  /** Only with a price; default: "limit". All modes but "postOnly" are sealed by default. */
  readonly mode?: OrderMode | undefined;
  /** Below 2^52, and unlike that of any other open order of the subaccount. Default: the time in ms. */
  readonly id?: number | undefined;
  /** The block time at which the order expires, in ms since 1970. */
  readonly tillMs?: number | undefined;
  /** False fails the order if the subaccount is short. By default the same transaction deposits what is missing. On a
   *  chain with shards an earlier one may bring it to the market's shard. */
  readonly deposit?: boolean | undefined;
}

export type OrderResult = (OrderView | UnindexedOrder) & {
  /** What was moved from the account into the subaccount for this order, such as "50.02 USD". */
  readonly deposited: string | undefined;
  /** It proves that the order was accepted. The status and the fills are one node's word. */
  readonly receipt: ProvableReceipt;
};

/** The order was accepted, but no node said in time what became of it. `order` may say it later. */
type UnindexedOrder = Pick<OrderView, "market" | "symbol" | "id" | "side"> & { readonly status: "accepted" } & {
  readonly [K in Exclude<keyof OrderView, "market" | "symbol" | "id" | "side" | "status">]?: undefined;
};

export interface CancelRequest extends OfSubaccount, OperationOptions {
  /** Left out: all orders. */
  readonly id?: number | undefined;
  readonly market?: MarketName | undefined;
}

export interface Movement extends OfSubaccount, OperationOptions {
  readonly asset: string | number;
  readonly amount: string;
}

export const ORDER_MODES: readonly OrderMode[] = ["limit", "immediateOrCancel", "fillOrKill", "postOnly"];
const TERMS_KEYS = ["market", "size", "price", "slippage", "subaccount"];
const ORDER_KEYS = [...TERMS_KEYS, "mode", "id", "tillMs", "deposit", ...SEND_KEYS];
/** The results of an order whose deposit was computed before another order of the same account was executed, or before its market
 *  moved to another shard. */
const RACES = ["subaccountExists", "freeTooLow", "otherShard"];
const ATTEMPTS_MAX = 3;
const PREVIEW_DEPTH = 100;
const INDEX_POLLING = { countMax: 40, pauseMs: 50 };

type SentOperation = Operation | ModuleOperation;

type Replaced = Readonly<Record<"price" | "size", number>>;

let lastId = 0;

export async function preview(context: MarketsContext, terms: OrderTerms & { readonly side: Side }): Promise<OrderPreview> {
  checkKeys(terms, [...TERMS_KEYS, "side"], 'preview({ market: "ETH/USD", side: "buy", size: "0.5" })');
  const held = context.client.account === undefined ? undefined : await context.subaccount(await context.tradedFor(terms));
  const market = await context.market(terms.market);
  return previewIn(market, { ...terms, held, book: await bookOf(context, market, { side: terms.side, depth: PREVIEW_DEPTH }) });
}

/** X16: `replaced` is the open order with the same id, in ticks and lots. The transaction cancels it first. */
export async function placeDecimalOrder(
  context: MarketsContext,
  side: Side,
  request: OrderRequest,
  replaced?: Replaced,
): Promise<OrderResult> {
  checkKeys(request, ORDER_KEYS, `${side}({ market: "ETH/USD", size: "0.5", price: "99.50" })`);
  const { market: name, size, price, slippage, subaccount, mode: given, id: chosen, tillMs = 0, deposit: mayDeposit, ...how } = request;
  const mode = modeOf(request);
  lastId = Math.max(lastId + 1, Date.now());
  const order = { side, mode, id: wholeNumberOf(chosen ?? lastId, "id", ORDER_ID_MAX), tillMs: wholeNumberOf(tillMs, "tillMs", 2 ** 53) };
  const trading = context.tradedFor({ subaccount });
  const reading = context.readInMarket(name, async (market) => ({
    market,
    book: await sharedRead(request, `spot book ${market.market}`, () => bookOf(context, market, { side, depth: 1 })),
  }));
  const holding = () => (mayDeposit === false ? undefined : trading.then((owner) => context.subaccount(owner)));
  let [owner, { market, book }, held] = await Promise.all([trading, reading, holding()]);
  // X10: an agent never moves money.
  const isFunding = mayDeposit !== false && owner.owner === context.account;
  for (let attempt = 1; ; attempt++) {
    if (attempt > 1) [book, held] = await Promise.all([bookOf(context, market, { side, depth: 1 }), holding()]);
    const { shard } = book;
    const { ticks, lots, reserve } = previewIn(market, { side, size, price, slippage, held, book });
    const grains = Math.max(0, reserve.grains - (replaced === undefined ? 0 : reserveOf(market, { ...replaced, side })));
    const gathering = gatheringOf(owner, { held, to: shard ?? HUB, asset: reserve.asset.asset, grains });
    const missing = isFunding ? gathering.missing : 0;
    const funding = missing > 0 ? await fundingOf(context, { asset: reserve.asset, grains: missing, held, subaccount: owner.number }) : [];
    // SH24: money reaches another shard after that block's matching, so it needs a transaction before the order's.
    const earlier: SentOperation[] = mayDeposit === false || gathering.missing > missing ? [] : [...gathering.transfers];
    const isOnHub = (shard ?? HUB) === HUB;
    if (!isOnHub && missing > 0)
      earlier.push(...funding, transferOf(owner, { from: HUB, to: shard ?? HUB, asset: reserve.asset.asset, grains: missing }));
    const mayRace = isFunding || (shard !== undefined && mayDeposit !== false);
    const placing = placeOrder({ ...order, subaccount: owner.number, market: market.market, price: ticks, size: lots });
    try {
      const options = { ...how, sealed: how.sealed ?? (mode === "postOnly" ? false : undefined) };
      if (earlier.length > 0) await sendAndProveRace(context, earlier, beforehand(options));
      const old = replaced && cancelOrder({ subaccount: owner.number, market: market.market, id: order.id, openSize: replaced.size });
      const operations = [...(isOnHub ? funding : []), ...(old === undefined ? [] : [old]), placing];
      const receipt = await (mayRace ? sendAndProveRace(context, operations, options) : context.send(operations, options));
      const deposited = missing > 0 ? `${formatGrains(reserve.asset, missing)} ${reserve.asset.symbol}` : undefined;
      return { ...(await outcomeOf(context, market, { ...owner, ...order, height: receipt.height })), deposited, receipt };
    } catch (error) {
      // CL21: it is proven that the transaction did nothing, so another one cannot place the order twice.
      if (!isRace(error, "result") || !mayRace || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}

function reserveOf(market: MarketInfo, { side, price, size }: Replaced & { readonly side: Side }): number {
  return previewOrder({ ...market, orderValueMin: 0 }, { side, price: formatPrice(market, price), size: formatSize(market, size) }).reserve
    .grains;
}

/** The options of the transfers that prepare an order or a withdrawal. They may span shards, so they cannot be linked (SH2). */
const beforehand = ({ onSigned: _, fee: __, ...options }: OperationOptions): TransactionOptions => ({ ...options, atomic: false });

const isRace = (error: unknown, proven: Receipt["proven"]): boolean =>
  error instanceof ClientError && error.receipt?.proven === proven && RACES.includes(error.reason);

/** A failure after which the order would be signed again is proven also with `prove: false`. */
async function sendAndProveRace(
  context: MarketsContext,
  operations: readonly SentOperation[],
  options: TransactionOptions,
): Promise<ProvableReceipt> {
  let signed: PreparedTransaction | undefined;
  function onFollowed(transaction: PreparedTransaction): void {
    signed = transaction;
  }
  try {
    return await context.send(operations, { ...options, onFollowed });
  } catch (error) {
    if (signed === undefined || !isRace(error, "none")) throw error;
    return context.client.resume(signed, { prove: true, signal: options.signal });
  }
}

export async function cancel(context: MarketsContext, request: CancelRequest = {}): Promise<ProvableReceipt> {
  checkKeys(request, ["id", "market", "subaccount", ...SEND_KEYS], "cancel({ id })");
  const { id, market: name, subaccount: given, ...options } = request;
  const how = { ...options, urgent: true };
  const number = context.cancelNumber();
  // An `id` that is undefined by mistake must not cancel everything.
  if ("id" in request) orderIdOf(id as number);
  const naming = name === undefined ? undefined : context.market(name, URGENT).then(({ market }) => market);
  const [owner, named] = await Promise.all([context.tradedFor({ subaccount: given }, URGENT), naming]);
  if (id === undefined) return cancelAll(context, { subaccount: owner.number, market: named ?? ALL_MARKETS, number }, how);
  const send = (market: number, retried?: WaitOptions) =>
    context.send([cancelOrder({ subaccount: owner.number, market, id })], { ...how, ...retried });
  if (named !== undefined) return send(named);
  return cancelById(context, {
    send,
    find: async (read) => (await context.subaccount(owner, read))?.orders.find((order) => order.id === id)?.market,
    advice: `The subaccount has no open order ${id}. It may have been filled or cancelled.`,
  });
}

/** X236: the id of an open order may also be that of a trigger that has fired. */
export const orderIdOf = (id: number): number =>
  Number.isSafeInteger(id) && id > 0 && isCancellableId(id) ? id : wholeNumberOf(id, "id", ORDER_ID_MAX);

/** A clock that is ahead of the chain's must not keep orders open. */
async function cancelAll(
  context: MarketsContext,
  all: Parameters<typeof cancelAllOrders>[0],
  how: OperationOptions,
): Promise<ProvableReceipt> {
  try {
    return await context.send([cancelAllOrders(all)], how);
  } catch (error) {
    if (!(error instanceof ClientError) || error.reason !== "quoteNumberAhead") throw error;
    return context.send([cancelAllOrders({ ...all, number: undefined })], how);
  }
}

/** X54. The ledger counts in units, of which the minimum order has `orderUnitsMin`. The amount "0" removes the limit. */
export async function limitOrders(context: MarketsContext, request: Movement): Promise<ProvableReceipt> {
  checkKeys(request, ["amount", "asset", "subaccount", ...SEND_KEYS], 'limitOrders({ amount: "50000", asset: "USD" })');
  const { amount, asset: name, subaccount, ...how } = request;
  const catalog = await context.readCatalog();
  requireVersion2(catalog, "Limits on an order's value");
  const asset = asInput(() => findTradedAsset(catalog, name));
  if (asset.unit === 0) throw inputError(`No market is quoted in ${asset.symbol}. Give the limit in a quote asset.`);
  const grains = isZero(decimalOf(amount, "amount")) ? 0 : asInput(() => parseGrains(asset, amount));
  if (grains % asset.unit !== 0) throw inputError(`The limit must be a multiple of ${formatGrains(asset, asset.unit)} ${asset.symbol}.`);
  const own = context.own({ subaccount });
  // The limit should be there before the first order, which would open the subaccount.
  const opening = (await context.subaccount(own)) === undefined ? [openSubaccount({ subaccount: own.number })] : [];
  return context.send([...opening, setOrderLimit({ subaccount: own.number, units: grains / asset.unit })], how);
}

export async function move(context: MarketsContext, direction: "deposit" | "withdraw", request: Movement): Promise<ProvableReceipt> {
  checkKeys(request, ["asset", "amount", "subaccount", ...SEND_KEYS], `${direction}({ amount: "500", asset: "USD" })`);
  const { asset: name, amount, subaccount: given, ...how } = request;
  const own = context.own({ subaccount: given });
  const asset = await context.lookUp((catalog) => findTradedAsset(catalog, name));
  const grains = asInput(() => parseGrains(asset, decimalOf(amount, "amount")));
  const held = await context.subaccount(own);
  if (direction === "deposit") return context.send(await fundingOf(context, { asset, grains, held, subaccount: own.number }), how);
  const { transfers, missing } = gatheringOf(own, { held, to: HUB, asset: asset.asset, grains });
  if (missing > 0) throw notSent("freeTooLow", `The subaccount has only ${formatGrains(asset, grains - missing)} ${asset.symbol} free.`);
  if (transfers.length > 0) await context.send(transfers, beforehand({ sealed: false, ...how }));
  const opening = await ownOpening(context.client, { asset: asset.asset, signal: how.signal });
  return context.send([...opening, withdraw({ subaccount: own.number, asset: asset.asset, grains })], how);
}

export function modeOf({ mode, price, slippage }: Pick<OrderRequest, "mode" | "price" | "slippage">): OrderMode {
  if (mode !== undefined && !ORDER_MODES.includes(mode))
    throw inputError(`\`mode\` must be one of ${ORDER_MODES.join(", ")}, not ${show(mode)}.`);
  if (price === undefined && mode !== undefined) throw inputError("A mode needs a price. Without both, the order takes what the book has.");
  if (price !== undefined && slippage !== undefined) throw inputError("Slippage is for an order without a price. Give only one of them.");
  return price === undefined ? "immediateOrCancel" : (mode ?? "limit");
}

async function bookOf(
  { client }: MarketsContext,
  market: MarketInfo,
  { side, depth }: { readonly side: Side; readonly depth: number },
): Promise<BookAnswer> {
  if (market.series !== undefined) throw inputError(`${notPerpetual(market)}.`);
  if (market.isContract)
    throw inputError(`${market.symbol} is a perpetual. Trade it with \`sealstone perp ${side}\`, or with client.use(margin).`);
  return await client.read((rpc) => rpc.book({ market: market.market, depth }));
}

function previewIn(
  market: MarketInfo,
  given: Omit<OrderTerms, "market"> & { readonly side: Side; readonly held: SubaccountAnswer | undefined; readonly book: BookAnswer },
): OrderPreview {
  const { side, size, price, slippage, held, book } = given;
  return asInput(() =>
    previewOrder(market, {
      side,
      size: decimalOf(size, "size"),
      price: price === undefined ? undefined : decimalOf(price, "price"),
      slippagePpm: slippage === undefined ? undefined : parsePercent(slippage, "the slippage"),
      book,
      // SH1: fee levels count for each shard, and nodes report only the hub's volumes.
      holding: (book.shard ?? HUB) === HUB ? holdingIn(held, market.quote) : undefined,
    }),
  );
}

/** For a dated future or an option that was named where it cannot be traded. */
export const notPerpetual = ({ symbol, series }: MarketInfo): string =>
  `${symbol} is a ${series?.kind}; trade it with \`sealstone options\`, or with client.use(options)`;

/** The deposit, after the operation that opens the subaccount if it is new. */
async function fundingOf(
  context: MarketsContext,
  given: { readonly asset: TradedAsset; readonly grains: number; readonly held: SubaccountAnswer | undefined; readonly subaccount: number },
): Promise<readonly Operation[]> {
  const { asset, grains, held, subaccount } = given;
  const needed = BigInt(grains) * 10n ** BigInt(asset.grainDigits);
  const available = await fundsIn(context, asset, needed);
  // L7: an issuer may overdraw its account.
  if (available < needed && asset.issuer !== context.account)
    throw notSent(
      "fundsTooLow",
      `This needs a deposit of ${formatAmount(asset, needed)}, and the account has ${formatAmount(asset, available)}.`,
    );
  return [...(held === undefined ? [openSubaccount({ subaccount })] : []), deposit({ subaccount, asset: asset.asset, grains })];
}

/** CL28: a node answers from the events of the order's block. One of an earlier release waits for its index, and until then may report
 *  an earlier order with the same id. */
export async function outcomeOf(
  { client }: MarketsContext,
  market: MarketInfo,
  order: SubaccountId & { readonly id: number; readonly side: Side; readonly height: number },
): Promise<OrderView | UnindexedOrder> {
  const { id, side } = order;
  for (let count = 0; count < INDEX_POLLING.countMax; count++) {
    // The order is placed, so a read that fails must not look like an order that failed.
    const status = await client.read(async (rpc) => orUndefined(await rpc.order({ ...order, from: order.height }))).catch(() => null);
    if (status === null) break;
    if (status !== undefined && status.height >= order.height) return orderViewOf(market, id, status);
    await new Promise((resolve) => setTimeout(resolve, INDEX_POLLING.pauseMs));
  }
  return { market: market.market, symbol: market.symbol, id, side, status: "accepted" };
}

const holdingIn = (held: SubaccountAnswer | undefined, { asset }: TradedAsset) => held?.holdings.find((each) => each.asset === asset);

/** CS14: cold money counts if it is needed, since sending the deposit revives it. */
async function fundsIn({ client, account }: MarketsContext, { asset }: TradedAsset, needed: bigint): Promise<bigint> {
  const { available = 0n, lease } = await client.read((rpc) => rpc.account({ account, asset }, { nonces: 0 }));
  if (available >= needed || available < 0n || lease === undefined) return available;
  return (await client.cold({ asset })).amounts.reduce((sum, { units }) => sum + units, available);
}

/** With the name of the result code that the ledger would have returned. */
export const notSent = (reason: string, advice: string): ClientError => new ClientError(advice, { type: "notSent", reason, advice });
