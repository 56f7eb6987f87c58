/** Orders, triggers and takeovers in decimals. An agent may send all of them. */

import { asInput } from "../../../../client/modules/assets.ts";
import { checkKeys, inputError } from "../../../../client/modules/errors.ts";
import type { ProvableReceipt, ReadOptions, Receipt, TransactionOptions, WaitOptions } from "../../../../client/modules/interface.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { shareWithTurn } from "../../../../client/modules/turns.ts";
import { parsePercent } from "../../../../client/units.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import { findMarket, formatSize, parseSize } from "../../../client/catalog.ts";
import { placeOrder } from "../../../client/market_operations.ts";
import { previewOrder } from "../../../client/market_preview.ts";
import { cancelById, onFailure, URGENT } from "../../../client/markets/cancel.ts";
import { decimalOf, type MarketName, wholeNumberOf } from "../../../client/markets/context.ts";
import { requireFeature } from "../../../client/markets/features.ts";
import { followOutcome, modeOf, notSent, type OrderRequest, type OrderResult, type outcomeOf } from "../../../client/markets/orders.ts";
import { provenPrice } from "../../../client/markets/proven_marks.ts";
import { ORDER_ID_MAX } from "../../../types/markets/markets.ts";
import { hasTriggerOptions } from "../versions.ts";
import { WHOLE_SHARE_PPM } from "../wire/contracts.ts";
import { keysOf, type MarginRequest } from "./accounts.ts";
import { flagOf, type MarginContext, type OfMarginAccount, subaccountOf } from "./context.ts";
import { FOR_AMENDING } from "./earlier_chains.ts";
import { placedOfTrigger, type StoredTrigger, storedTriggerOf } from "./order_terms.ts";
import { cancelTriggerOf, planChange, planPlacement } from "./planner.ts";
import { noTriggerMessage, provenLots, provenTrigger } from "./proven_terms.ts";
import { isolatedIn } from "./subaccounts.ts";
import { amendedTriggerOf, BRACKET_ID_FIRST, type TriggerAmendment, type TriggerTerms, termsFor, triggerOf } from "./terms.ts";
import { type MarginAccountId, type TriggerView, triggerViewOf } from "./views.ts";
import { awaitEntries, dropWaiting } from "./waiting_triggers.ts";

export interface MarginOrder extends Omit<OrderRequest, "deposit" | "subaccount">, OfMarginAccount {
  /** The order is cut to the position, so it never opens or reverses one. It needs no margin and has no least value. */
  readonly reduceOnly?: boolean | undefined;
}

export type MarginOrderResult = Awaited<ReturnType<typeof outcomeOf>> & Pick<OrderResult, "receipt">;

/** `size` defaults to the whole position. */
export type Closing = Omit<MarginOrder, "size" | "reduceOnly"> & { readonly size?: string | undefined };

/** `id` is below 2^32, and by default above those of the account's other triggers, brackets aside. */
export type TriggerRequest = MarginRequest<TriggerTerms & { readonly market: MarketName; readonly id?: number | undefined }>;

export type TriggerChangeRequest = MarginRequest<TriggerAmendment & { readonly id: number }>;

export type Takeover = MarginRequest<{
  /** The account to take from, such as an entry of `takeovers()`. */
  readonly target: { readonly owner: string; readonly subaccount: number };
  /** Of its positions and equity; default: "100%". */
  readonly share?: string | undefined;
}>;

export const ORDER_KEYS = keysOf("market", "size", "price", "slippage", "mode", "id", "tillMs");

type Operations = Parameters<MarginContext["send"]>[0];
/** Returns the operations of the transaction that has this order. */
type Join = (placing: ReturnType<typeof placeOrder>, order: Readonly<Record<"id" | "ticks" | "lots", number>>) => Operations;

let lastOrderId = 0;
let lastTriggerId = 0;

/** `codes` says what the markets' codes mean for this order. */
export async function place(
  context: MarginContext,
  side: Side,
  request: MarginOrder,
  codes?: TransactionOptions["codes"],
  join: Join = (placing) => [placing],
): Promise<MarginOrderResult> {
  checkKeys(request, [...ORDER_KEYS, "reduceOnly"], `${side}({ market: "BTC-PERP", size: "0.5" })`);
  const { market: name, size, price, slippage, subaccount, mode: _, id: chosen, tillMs = 0, reduceOnly, ...how } = request;
  const mode = modeOf(request);
  if (mode === "fillOrKill") throw inputError("`mode` cannot be fillOrKill for a perpetual, a future or an option. Use immediateOrCancel.");
  lastOrderId = Math.max(lastOrderId + 1, Date.now());
  const id = wholeNumberOf(chosen ?? lastOrderId, "id", ORDER_ID_MAX);
  const order = { side, mode, id, tillMs: wholeNumberOf(tillMs, "tillMs", 2 ** 53), isReduceOnly: flagOf(reduceOnly, "reduceOnly") };
  const sealed = how.sealed ?? (mode === "postOnly" ? false : undefined);
  const reading = { isOpen: sealed === false, share: shareWithTurn(request) };
  const { market, book, owner } = await context.readForOrder({ market: name, subaccount }, reading);
  const account = { owner: owner.owner, subaccount: owner.number };
  const { quote, lots: position } = await context.position(account, market.market);
  if (quote.asset !== market.quote.asset)
    throw inputError(
      `${market.symbol} needs margin in ${market.quote.symbol}, and subaccount ${account.subaccount} holds ${quote.symbol}.`,
    );
  // The chain would answer "freeTooLow".
  if (reduceOnly === true && (side === "buy" ? position >= 0 : position <= 0))
    throw inputError(`A reduce-only order to ${side} needs a ${side === "buy" ? "short" : "long"} position in ${market.symbol}.`);
  const asked = {
    side,
    size: decimalOf(size, "size"),
    price: price === undefined ? undefined : decimalOf(price, "price"),
    slippagePpm: slippage === undefined ? undefined : asInput(() => parsePercent(slippage, "the slippage")),
    book,
    proven: await provenPrice(context.client, market, request),
  };
  const { ticks, lots } = asInput(() => previewOrder(termsFor(market, request), asked));
  const placing = placeOrder({ ...order, subaccount: account.subaccount, market: market.market, price: ticks, size: lots });
  const { options, after } = followOutcome(context, market, { ...owner, id, side });
  const receipt = await context.send(join(placing, { id, ticks, lots }), { ...how, ...(codes && { codes }), sealed, ...options });
  return { ...(await after(receipt)), receipt };
}

export async function close(context: MarginContext, request: Closing): Promise<MarginOrderResult> {
  checkKeys(request, ORDER_KEYS, 'close({ market: "BTC-PERP" })');
  await context.prepareLookUp(request);
  const [market, account] = await Promise.all([context.market(request.market), context.accountOf(request)]);
  const { lots } = await context.position(account, market.market);
  if (lots === 0) throw inputError(`Subaccount ${account.subaccount} has no position in ${market.symbol}.`);
  const size = request.size ?? formatSize(market, Math.abs(lots));
  return place(context, lots > 0 ? "sell" : "buy", { ...request, size, reduceOnly: true });
}

export async function trigger(context: MarginContext, request: TriggerRequest): Promise<TriggerView & { readonly receipt: Receipt }> {
  const keys = keysOf(
    "market",
    "kind",
    "triggerPrice",
    "side",
    "size",
    "limit",
    "reduceOnly",
    "rests",
    "persists",
    "followsPosition",
    "id",
  );
  checkKeys(request, keys, 'trigger({ market: "BTC-PERP", kind: "stop", triggerPrice: "95000" })');
  const {
    market: name,
    kind,
    triggerPrice,
    side,
    size,
    limit,
    reduceOnly,
    rests,
    persists,
    followsPosition,
    id: chosen,
    subaccount,
    ...how
  } = request;
  const terms = {
    kind,
    side,
    triggerPrice: decimalOf(triggerPrice, "triggerPrice"),
    size: size === undefined ? undefined : decimalOf(size, "size"),
    limit: limit === undefined ? undefined : decimalOf(limit, "limit"),
    reduceOnly: flagOf(reduceOnly, "reduceOnly"),
    rests: flagOf(rests, "rests"),
    persists: flagOf(persists, "persists"),
    followsPosition: flagOf(followsPosition, "followsPosition"),
  };
  const version = await context.version();
  checkOptions(terms, version);
  if (rests === true) await requireFeature(context, "restingTriggers", "A trigger whose remainder rests");
  const [{ market, stored }, account] = await Promise.all([context.contract(name), context.accountOf({ subaccount, market: name })]);
  const { positions, triggers } = await context.reported(account);
  const position = positions.find((each) => each.market === market.market)?.size ?? 0;
  if (followsPosition === true && size !== undefined && position !== 0)
    throw inputError("A trigger that follows its position takes no size.");
  // A trigger for the whole position also covers what is added later. The planner drops the option where the chain lacks it (X263).
  const chosenTerms = { ...terms, followsPosition: followsPosition ?? (size === undefined && reduceOnly !== false) };
  const askedWith = (lots: number) => asInput(() => triggerOf(market, chosenTerms, { position: lots, mark: stored.mark }));
  checkTrigger(askedWith(position), position);
  if (chosen === undefined)
    lastTriggerId = Math.max(lastTriggerId, ...triggers.map(({ id }) => id).filter((id) => id < BRACKET_ID_FIRST)) + 1;
  const id = wholeNumberOf(chosen ?? lastTriggerId, "id", 2 ** 32);
  // OM16: it would give away an encrypted order that is on its way.
  await awaitEntries(context, { subaccount: account.subaccount, id }, how.signal);
  const isProven = context.client.provesTerms && (side === undefined || size === undefined);
  const asked = askedWith(isProven ? await provenLots(context, account, market.market) : position);
  const { operations, after } = planPlacement(
    { ...placedOfTrigger({ ...asked, id }, account.subaccount), persists },
    { marginVersion: version },
  );
  return { ...triggerViewOf(market, storedTriggerOf(after)), receipt: await context.send(operations, how) };
}

export async function amendTrigger(context: MarginContext, request: TriggerChangeRequest): ReturnType<typeof trigger> {
  checkKeys(request, keysOf("id", "triggerPrice", "limit", "size"), 'amendTrigger({ id, triggerPrice: "94000" })');
  const { id, triggerPrice, limit, size, subaccount: given, ...how } = request;
  wholeNumberOf(id, "id", 2 ** 32);
  const named = Object.entries({ triggerPrice, limit, size }).flatMap(([name, text]) => (text === undefined ? [] : decimalOf(text, name)));
  if (named.length === 0) throw inputError("Give a new trigger price, limit or size.");
  const { owner, subaccount } = await context.accountOf({ subaccount: given });
  // The orders are read first, so that a fill in between counts as cover.
  const { orders = [] } = (await context.subaccount({ owner, number: subaccount })) ?? {};
  const health = await context.reported({ owner, subaccount });
  const listed = health.triggers.find((each) => each.id === id);
  if (listed === undefined) throw notSent("orderNotFound", noTriggerMessage(id));
  const old = await provenTrigger(context, { owner, subaccount }, listed);
  const [{ market, stored }, marginVersion] = await Promise.all([context.contract(old.market), context.version(FOR_AMENDING)]);
  const next = asInput(() => amendedTriggerOf(market, old, request, stored.mark));
  checkTrigger(next, 0);
  const change = { old: placedOfTrigger(old, subaccount), next: placedOfTrigger(next, subaccount), keepsSize: size === undefined };
  const { operations, after } = planChange({ ...health, orders }, change, { marginVersion, shrinking: false }, {});
  if (next.size > old.size) await awaitEntries(context, { subaccount, id }, how.signal);
  return { ...triggerViewOf(market, storedTriggerOf(after)), receipt: await context.send(operations, how) };
}

function checkOptions({ reduceOnly, rests, persists, followsPosition }: TriggerTerms, version: number): void {
  if (persists !== true && followsPosition !== true) return;
  const what = persists === true ? "persists" : "follows its position";
  if (reduceOnly === false) throw inputError(`A trigger that ${what} must be reduce-only.`);
  if (persists === true && rests === true) throw inputError("A trigger either persists or rests in the book. Choose one.");
  if (!hasTriggerOptions(version)) throw inputError(`A trigger that ${what} needs version 2 of margin, and this chain has version 1.`);
}

/** The chain would accept these, and the trader would rely on a trigger that does not trade. */
function checkTrigger({ side, kind, isReduceOnly, triggerPrice, limit, rests }: Omit<StoredTrigger, "id">, position: number): void {
  const sign = side === "buy" ? 1 : -1;
  if (isReduceOnly && sign * position > 0)
    throw inputError(`A reduce-only trigger that ${side}s cannot reduce a ${side === "buy" ? "long" : "short"} position.`);
  if (kind === "stop" && rests !== true && sign * limit < sign * triggerPrice)
    throw inputError(`The limit of a stop that ${side}s must not be ${side === "buy" ? "below" : "above"} its trigger price.`);
}

/** CL44: it is sent also if no node lists the trigger. */
export async function cancelTrigger(context: MarginContext, request: MarginRequest<{ readonly id: number }>): Promise<Receipt> {
  checkKeys(request, keysOf("id"), "cancelTrigger({ id })");
  const { id, subaccount: given, ...how } = request;
  wholeNumberOf(id, "id", 2 ** 32);
  const { owner, number: subaccount } = await context.tradedFor({ subaccount: given }, URGENT);
  dropWaiting(context, { subaccount, id });
  const find = async (read: ReadOptions) =>
    (await context.health({ owner, subaccount }, read))?.triggers.find((each) => each.id === id)?.market;
  function send(market: number, waiting?: WaitOptions): Promise<ProvableReceipt> {
    const sent = context.send([cancelTriggerOf({ subaccount, market, id })], { ...how, ...waiting, urgent: true });
    return onFailure(sent, async (_, retried, error) => {
      // X274: a new tick may have moved it to a later market.
      const moved = error.reason === "triggerNotFound" ? await find({}) : undefined;
      if (moved === undefined || moved <= market) throw error;
      return send(moved, retried ?? waiting);
    });
  }
  return cancelById(context, { find, send, advice: noTriggerMessage(id) });
}

/** FE7: it is sent alone and open, because only then is it urgent. */
export async function takeOver(context: MarginContext, request: Takeover): Promise<Receipt> {
  checkKeys(request, keysOf("target", "share"), "takeOver({ target: { owner, subaccount } })");
  const { target, share = "100%", subaccount: given, ...how } = request;
  const from = { owner: idOf(target?.owner, "target.owner"), target: subaccountOf(target.subaccount, "target.subaccount") };
  const sharePpm = /^\s*100(\.0*)?\s*%\s*$/.test(share) ? WHOLE_SHARE_PPM : asInput(() => parsePercent(share, "a share that is not all"));
  const market = given === undefined ? await isolatedMarketOf(context, { owner: from.owner, subaccount: from.target }) : undefined;
  const { subaccount } = await context.accountOf({ subaccount: given, market });
  return context.send([context.module.operations.takeOver({ subaccount, ...from, sharePpm })], { ...how, urgent: true });
}

/** X424: what an account holds of an isolated contract goes to the taker's subaccount for that contract. */
async function isolatedMarketOf(context: MarginContext, target: MarginAccountId): Promise<number | undefined> {
  const { markets } = await context.currentCatalog();
  return isolatedIn(markets).length === 0 ? undefined : (await context.health(target))?.positions[0]?.market;
}

export async function takeFromFund(
  context: MarginContext,
  request: MarginRequest<{ readonly market: MarketName; readonly size: string }>,
): Promise<Receipt> {
  checkKeys(request, keysOf("market", "size"), 'takeFromFund({ market: "BTC-PERP", size: "0.5" })');
  const { market: name, size, subaccount: given, ...how } = request;
  // A fund also holds the futures and options of accounts that have passed to it.
  const named = context.lookUpMarket(name, ({ markets }) =>
    findMarket({ markets: markets.filter(({ isContract }) => isContract) }, name, "perpetual"),
  );
  const [market, { subaccount }] = await Promise.all([named, context.accountOf({ subaccount: given, market: name })]);
  const lots = asInput(() => parseSize(market, decimalOf(size, "size")));
  return context.send([context.module.operations.takeFromFund({ subaccount, market: market.market, size: lots })], how);
}
