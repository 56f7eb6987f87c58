/** Orders in decimals, and the deposits and withdrawals that go with them. */

import { asInput } from "../../../client/modules/assets.ts";
import { ClientError, checkKeys, inputError, show } from "../../../client/modules/errors.ts";
import type {
  ModuleOperation,
  OperationOptions,
  ProvableReceipt,
  TransactionOptions,
  WaitOptions,
} from "../../../client/modules/interface.ts";
import { ownOpening } from "../../../client/modules/own_opening.ts";
import { callOf, shareWithTurn } from "../../../client/modules/turns.ts";
import { willSeal } from "../../../client/modules/will_seal.ts";
import type { PreparedTransaction } from "../../../client/open.ts";
import { parsePercent } from "../../../client/units.ts";
import { TRANSACTION_KINDS } from "../../../types/application.ts";
import type { OrderMode } from "../../../types/markets/market_operation.ts";
import { HUB } from "../../../types/markets/root_limits.ts";
import type { Side, SubaccountId } from "../../../types/markets/terms.ts";
import { hasOrderLimits } from "../../../types/markets/versions.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { ALL_MARKETS, isCancellableId, ORDER_ID_MAX } from "../../types/markets/markets.ts";
import { findTradedAsset, formatGrains, formatPrice, formatSize, type MarketInfo, parseGrains, type TradedAsset } from "../catalog.ts";
import { cancelAllOrders, cancelOrder, openSubaccount, placeOrder, setOrderLimit, withdraw } from "../market_operations.ts";
import { type OrderPreview, type ProvenPrice, previewOrder } from "../market_preview.ts";
import type { BestPrices, Pretrade } from "../pretrade.ts";
import { gatheringOf } from "../shards/holdings.ts";
import { readMarkets } from "../terms.ts";
import { cancelById, URGENT } from "./cancel.ts";
import {
  decimalOf,
  isZero,
  type MarketName,
  type MarketsContext,
  type OfSubaccount,
  requireRule,
  SEND_KEYS,
  wholeNumberOf,
} from "./context.ts";
import { depositOf, type Funding, notSent, planFunding, requireFunds, unitsOf } from "./funding.ts";
import { followOutcome, outcomeOf, type UnindexedOrder } from "./outcome.ts";
import { PendingOrders } from "./pending_orders.ts";
import { marksFor, provenPrice } from "./proven_marks.ts";
import { requireShard } from "./proven_shard.ts";
import { awaitTransfers } from "./retry.ts";
import type { OrderView } from "./views.ts";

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
  /** False fails the order if the subaccount is short. By default the same transaction deposits what is missing. Money from
   *  another shard needs an earlier transaction, which shows its asset and amount. An encrypted order sends that only with true. */
  readonly deposit?: boolean | undefined;
}

export type OrderResult = (OrderView | UnindexedOrder) & {
  /** What was moved from the account into the subaccount for this order, such as "50.02 USD". */
  readonly deposited: string | undefined;
  /** It proves that the order was accepted. The status and the fills are one node's word. */
  readonly receipt: ProvableReceipt;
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
const IS_PUBLIC = "The order was encrypted and is public now, so it was not sent again. Others may trade ahead of another one like it.";
const NEEDS_TRANSFER =
  "The market's shard lacks the money, and a transfer would give the encrypted order away. Transfer ahead with `shards transfer`, or send the order unencrypted.";
const PREVIEW_DEPTH = 100;

type SentOperation = Operation | ModuleOperation;

type Replaced = Readonly<Record<"price" | "size", number>>;

let lastId = 0;
const pendingOrders = /* @__PURE__ */ new WeakMap<MarketsContext, PendingOrders>();

export async function preview(context: MarketsContext, terms: OrderTerms & { readonly side: Side }): Promise<OrderPreview> {
  checkKeys(terms, [...TERMS_KEYS, "side"], 'preview({ market: "ETH/USD", side: "buy", size: "0.5" })');
  const held = context.client.account === undefined ? undefined : await context.subaccount(await context.tradedFor(terms));
  const market = await context.market(terms.market);
  requireSpot(market, terms.side);
  const book = await readMarkets(context.client, (rpc) => rpc.book({ market: market.market, depth: PREVIEW_DEPTH }));
  return previewIn(market, { ...terms, held, book, proven: await provenPrice(context.client, market, terms) });
}

/** X16: `replaced` is the open order with the same id, in ticks and lots. The transaction cancels it first. */
export async function placeDecimalOrder(
  context: MarketsContext,
  side: Side,
  request: OrderRequest,
  replaced?: Replaced,
): Promise<OrderResult> {
  checkKeys(request, ORDER_KEYS, `${side}({ market: "ETH/USD", size: "0.5", price: "99.50" })`);
  const { market: _, size, price, slippage, subaccount, mode: given, id: chosen, tillMs = 0, deposit, ...how } = request;
  const mode = modeOf(request);
  lastId = Math.max(lastId + 1, Date.now());
  const order = { side, mode, id: wholeNumberOf(chosen ?? lastId, "id", ORDER_ID_MAX), tillMs: wholeNumberOf(tillMs, "tillMs", 2 ** 53) };
  const options = { ...how, sealed: how.sealed ?? (mode === "postOnly" ? false : undefined) };
  for (let attempt = 1; ; attempt++) {
    const { market, owner, terms, funding, mayRace, end } = await planOrder(context, { side, request, replaced, isFirst: attempt === 1 });
    const { hold, earlier, before, spareSlots, available, promised } = funding;
    const { asset } = terms.reserve;
    const own = { subaccount: owner.number, market: market.market, id: order.id };
    const old = replaced === undefined ? [] : [cancelOrder({ ...own, openSize: replaced.size })];
    const operations = [...before, ...old, placeOrder({ ...order, ...own, price: terms.ticks, size: terms.lots })];
    const outcome = followOutcome(context, market, { ...owner, ...order });
    let isSealed = false;
    try {
      // CL47: reading one balance would show the side of an encrypted order.
      const isChecked = hold.deposited > 0 && (available !== undefined || options.sealed === false);
      const isCold = isChecked && (await requireFunds(context, asset, { needed: unitsOf(asset, hold.deposited), available, promised }));
      if (earlier.length > 0) await transferFirst(context, { market: market.market, shard: hold.shard, earlier, deposit }, options);
      const receipt = await sendAndProveRace(context, operations, {
        ...options,
        ...(options.sealed === false ? {} : { spareSlots, debits: isCold ? [asset.asset] : undefined }),
        ...outcome.options,
        onFollowed({ bytes }) {
          isSealed = bytes[0] !== TRANSACTION_KINDS.open;
        },
        isRepeated: () => mayRace && !isSealed,
      });
      end({ height: receipt.height, isInDoubt: false });
      const deposited = hold.deposited > 0 ? `${formatGrains(asset, hold.deposited)} ${asset.symbol}` : undefined;
      return { ...(await outcome.after(receipt)), deposited, receipt };
    } catch (error) {
      const height = error instanceof ClientError ? error.mayHappenUntil : "never";
      end(height === "never" ? undefined : { height, isInDoubt: true });
      if (isSealed && isRace(error)) throw asPublic(error);
      // CL21: it is proven that the transaction did nothing, so another one cannot place the order twice.
      if (!isRace(error) || error.receipt?.proven !== "result" || !mayRace || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}

interface Planning {
  readonly side: Side;
  readonly request: OrderRequest;
  readonly replaced: Replaced | undefined;
  /** It may share the read of its turn (OL14). */
  readonly isFirst: boolean;
}

interface PlannedOrder {
  readonly market: MarketInfo;
  readonly owner: SubaccountId;
  readonly terms: OrderPreview;
  readonly funding: Funding;
  /** Its funding rests on a state that another order or a move of its market can outdate. */
  readonly mayRace: boolean;
  /** Ends the order's hold on its money. */
  readonly end: ReturnType<PendingOrders["add"]>;
}

/** Reads, and notes the money that the order will take. */
async function planOrder(context: MarketsContext, planning: Planning): Promise<PlannedOrder> {
  const { side, request, replaced, isFirst } = planning;
  const { size, price, slippage, sealed = request.mode !== "postOnly", deposit: mayDeposit = true } = request;
  const pending = pendingOrders.get(context) ?? new PendingOrders();
  pendingOrders.set(context, pending);
  const how = { isOpen: !sealed, needsMoney: mayDeposit, share: isFirst ? shareWithTurn(request) : undefined };
  const marks = price === undefined ? await marksFor(context.client, request) : undefined;
  const planned = await pending.withState(
    () => context.readForOrder(request, how),
    (state, unseenIn): PlannedOrder | { readonly opening: Promise<void> } => {
      const { market, owner, book, subaccount: held } = state;
      requireSpot(market, side);
      const terms = previewIn(market, { side, size, price, slippage, held, book, proven: marks?.prices.get(market.market) });
      const grains = Math.max(0, terms.reserve.grains - (replaced === undefined ? 0 : reserveOf(market, { ...replaced, side })));
      const means = mayDeposit === false ? "none" : owner.owner === context.account ? "deposit" : "transfers";
      const { opening, ...unseen } = unseenIn(owner.number);
      if (held === undefined && opening !== undefined) return { opening };
      const funding = planFunding({ owner, asset: terms.reserve.asset, grains, shard: book.shard ?? HUB, means }, state, unseen);
      const mayRace = means === "deposit" || (means === "transfers" && state.hasShards);
      return { market, owner, terms, funding, mayRace, end: pending.add(funding.hold) };
    },
  );
  if (!("opening" in planned)) return planned;
  // Only one order can open the subaccount, and its turn must not wait for this one.
  void callOf(request)?.ready();
  await planned.opening;
  return planOrder(context, { ...planning, isFirst: false });
}

function reserveOf(market: MarketInfo, { side, price, size }: Replaced & { readonly side: Side }): number {
  return previewOrder({ ...market, orderValueMin: 0 }, { side, price: formatPrice(market, price), size: formatSize(market, size) }).reserve
    .grains;
}

/** CL47: a transfer shows the order's asset and amount. A node can cause one by hiding money, so an encrypted order sends one only if
 *  its caller asks. It then follows only one that is proven to have run, for the proven shard of its market. */
async function transferFirst(
  context: MarketsContext,
  { earlier, deposit, ...place }: Pick<Funding, "earlier"> & Pick<OrderRequest, "deposit"> & Readonly<Record<"market" | "shard", number>>,
  options: OperationOptions,
): Promise<void> {
  const { client } = context;
  if (deposit !== true && (await willSeal(client, options))) throw notSent("freeTooLow", NEEDS_TRANSFER);
  if (options.sealed === false || !client.provesTerms)
    return awaitTransfers(sendAndProveRace(context, earlier, { ...beforehand(options), isRepeated: () => true }));
  await requireShard(client, place);
  try {
    await awaitTransfers(context.send(earlier, { ...beforehand(options), prove: true }));
  } catch (error) {
    throw isRace(error)
      ? notSent(error.reason, `${error.message} The encrypted order was not sent, since the transfer has shown its asset.`)
      : error;
  }
}

/** The options of the transfers that prepare an order or a withdrawal. They may span shards, so they cannot be linked (SH2). */
const beforehand = ({ onSigned: _, fee: __, ...options }: OperationOptions): TransactionOptions => ({ ...options, atomic: false });

const isRace = (error: unknown): error is ClientError =>
  error instanceof ClientError && error.type === "executed" && RACES.includes(error.reason);

const asPublic = ({ message, type, reason, advice, receipt }: ClientError): ClientError =>
  new ClientError(`${message} ${IS_PUBLIC}`, {
    type,
    reason,
    advice: `${advice} ${IS_PUBLIC}`,
    mayBePublic: true,
    ...(receipt && { receipt }),
  });

/** A failure after which the order would be signed again is proven also with `prove: false`. */
async function sendAndProveRace(
  context: MarketsContext,
  operations: readonly SentOperation[],
  { isRepeated, ...options }: TransactionOptions & { isRepeated(): boolean },
): Promise<ProvableReceipt> {
  let signed: PreparedTransaction | undefined;
  function onFollowed(transaction: PreparedTransaction): void {
    signed = transaction;
    options.onFollowed?.(transaction);
  }
  try {
    return await context.send(operations, { ...options, onFollowed });
  } catch (error) {
    if (signed === undefined || !isRace(error) || error.receipt?.proven !== "none" || !isRepeated()) throw error;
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
  const [owner, named] = await Promise.all([context.tradedFor({ subaccount: given, market: name }, URGENT), naming]);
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
  requireRule(catalog, hasOrderLimits, "Limits on an order's value");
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
  if (direction === "deposit") {
    await requireFunds(context, asset, { needed: unitsOf(asset, grains) });
    return context.send(depositOf({ subaccount: own.number, asset, grains, isNew: held === undefined }), how);
  }
  const { transfers, missing } = gatheringOf(own, { held, to: HUB, asset: asset.asset, grains });
  if (missing > 0) throw notSent("freeTooLow", `The subaccount has only ${formatGrains(asset, grains - missing)} ${asset.symbol} free.`);
  if (transfers.length > 0) await awaitTransfers(context.send(transfers, beforehand({ sealed: false, ...how })));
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

function requireSpot(market: MarketInfo, side: Side): void {
  if (market.series !== undefined) throw inputError(`${notPerpetual(market)}.`);
  if (market.isContract)
    throw inputError(`${market.symbol} is a perpetual. Trade it with \`sealstone perp ${side}\`, or with client.use(margin).`);
}

function previewIn(
  market: MarketInfo,
  given: Omit<OrderTerms, "market"> & {
    readonly side: Side;
    readonly held: Pretrade["subaccount"];
    readonly book: BestPrices;
    readonly proven: ProvenPrice | undefined;
  },
): OrderPreview {
  const { side, size, price, slippage, held, book, proven } = given;
  return asInput(() =>
    previewOrder(market, {
      side,
      size: decimalOf(size, "size"),
      price: price === undefined ? undefined : decimalOf(price, "price"),
      slippagePpm: slippage === undefined ? undefined : parsePercent(slippage, "the slippage"),
      book,
      proven,
      // SH1: fee levels count for each shard, and nodes report only the hub's volumes.
      holding: (book.shard ?? HUB) === HUB ? holdingIn(held, market.quote) : undefined,
    }),
  );
}

/** For a dated future or an option that was named where it cannot be traded. */
export const notPerpetual = ({ symbol, series }: MarketInfo): string =>
  `${symbol} is a ${series?.kind}; trade it with \`sealstone options\`, or with client.use(options)`;

const holdingIn = (held: Pretrade["subaccount"], { asset }: TradedAsset) => held?.holdings.find((each) => each.asset === asset);

export { followOutcome, notSent, outcomeOf };
