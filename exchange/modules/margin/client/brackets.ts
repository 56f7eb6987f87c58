/** X235: orders with a size in the quote asset or a leverage, brackets, and what cancelling and amending do to a bracket. */

import { asInput } from "../../../../client/modules/assets.ts";
import { ClientError, checkKeys, inputError } from "../../../../client/modules/errors.ts";
import type { OperationOptions, ProvableReceipt } from "../../../../client/modules/interface.ts";
import { parsePercent } from "../../../../client/units.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import { type MarketInfo, parseSize } from "../../../client/catalog.ts";
import { type Amendment, amendedOf } from "../../../client/markets/amend.ts";
import { decimalOf, type MarketName } from "../../../client/markets/context.ts";
import { type CancelRequest, cancel, outcomeOf } from "../../../client/markets/orders.ts";
import { readMarkets } from "../../../client/terms.ts";
import { flagOf, type MarginContext, type OfAnyAccount } from "./context.ts";
import { FOR_AMENDING, FOR_PLACING, isUnlinkedExitOf, mayBeUnlinkedExit, unusedExitsOf } from "./earlier_chains.ts";
import { exitsOf } from "./exits.ts";
import { feeTiersOf } from "./fees.ts";
import { type Entry, placedOfOrder, placedOfTrigger, type StoredTrigger, storedTriggerOf } from "./order_terms.ts";
import { type MarginOrder, type MarginOrderResult, ORDER_KEYS, place } from "./orders.ts";
import { cancelTriggerOf, EMPTY_ACCOUNT, type Operations, planChange, planPlacement } from "./planner.ts";
import type { MarginState, PositionPreview, PositionTerms, Sizing } from "./preview.ts";
import { provenPreview } from "./proven_size.ts";
import { provenTrigger } from "./proven_terms.ts";
import { type BracketTerms, bracketOf, checkStopLoss, MARGIN_SUBACCOUNT } from "./terms.ts";
import { type MarginAccountId, type TriggerView, triggerViewOf } from "./views.ts";

export interface PerpetualOrder extends Omit<MarginOrder, "size">, Sizing, BracketTerms {}

/** `triggers` is present if the order has a bracket. It is empty if that has ended, because nothing was filled. */
export type PerpetualOrderResult = MarginOrderResult & { readonly triggers?: readonly TriggerView[] };

export interface PreviewRequest extends OfAnyAccount, Sizing, Pick<MarginOrder, "price" | "slippage" | "reduceOnly"> {
  readonly market: MarketName;
  readonly side: Side;
}

const PREVIEW_DEPTH = 100;

export async function preview(context: MarginContext, request: PreviewRequest): Promise<PositionPreview> {
  const keys = ["market", "side", "size", "value", "leverage", "price", "slippage", "reduceOnly", "owner", "subaccount"];
  checkKeys(request, keys, 'preview({ market: "BTC-PERP", side: "buy", value: "500" })');
  const isAnonymous = request.owner === undefined && context.client.account === undefined;
  const account = isAnonymous ? undefined : await context.accountOf(request);
  const state = await stateOf(context, request.market, { account, readBook: readDepth });
  return provenPreview(context, state, { account, terms: asInput(() => termsOf(request)) });
}

export async function placePerpetual(context: MarginContext, side: Side, request: PerpetualOrder): Promise<PerpetualOrderResult> {
  const keys = [...ORDER_KEYS, "reduceOnly", "value", "leverage", "takeProfit", "stopLoss"];
  checkKeys(request, keys, `${side}({ market: "BTC-PERP", size: "0.5" })`);
  const { value, leverage, takeProfit, stopLoss, ...order } = request;
  const hasBracket = takeProfit !== undefined || stopLoss !== undefined;
  const isSized = value !== undefined || leverage !== undefined || String(order.size).includes("%");
  if (!hasBracket && !isSized) return place(context, side, { ...order, size: order.size as string });
  await context.prepareLookUp(request);
  const account = await context.accountOf(request);
  // It says what to do if the subaccount holds no margin.
  const [state] = await Promise.all([
    stateOf(context, request.market, { account, readBook: bookReaderFor(request) }),
    context.reported(account),
  ]);
  const { market } = state;
  const { size, sizeMax, isCovered } = await provenPreview(context, state, {
    account,
    terms: asInput(() => termsOf({ ...request, side })),
  });
  if (leverage !== undefined && !isCovered && order.reduceOnly !== true)
    throw inputError(`At a leverage of ${leverage}, the largest order to ${side} is ${sizeMax} ${market.base.symbol}, not ${size}.`);
  if (!hasBracket) return place(context, side, { ...order, size });
  checkEntry(state, { side, reduceOnly: order.reduceOnly });
  const prices = { takeProfit: optionalDecimalOf(takeProfit, "takeProfit"), stopLoss: optionalDecimalOf(stopLoss, "stopLoss") };
  const rules = { marginVersion: await context.version() };
  let triggers: readonly StoredTrigger[] = [];
  const result = await place(context, side, { ...order, size }, undefined, (placing, { id, lots, ticks }) => {
    const entry = { id, side, lots, ticks: order.price === undefined ? undefined : ticks };
    const exits = asInput(() => bracketOf(market, entry, prices, state.contract.mark));
    const plans = exits.map((each) => planPlacement(placedOfTrigger(each, account.subaccount), rules));
    triggers = plans.map(({ after }) => storedTriggerOf(after));
    return [placing, ...plans.flatMap(({ operations }) => operations)];
  });
  const isUnfilled = result.status === "gone" && result.averagePrice === undefined;
  const isCancelled = isUnfilled && (await endBracket(context, { account, triggers }, request));
  return { ...result, triggers: isCancelled ? [] : triggers.map((each) => triggerViewOf(market, each)) };
}

/** The cancel does not wait for the reads that look for brackets. */
export async function cancelWithBrackets(context: MarginContext, request: CancelRequest = {}): Promise<ProvableReceipt> {
  const finding = Promise.allSettled([findEntries(context, request)]);
  const receipt = await cancel(context, request);
  const [found] = await finding;
  if (found.status === "rejected") await requireNoUnlinkedExits(context, request, { receipt, cause: found.reason });
  if (found.status === "rejected" || found.value === undefined) return receipt;
  const { account, entries } = found.value;
  const { triggers: open } = await context.reported(account);
  async function unusedOf(entry: Entry): Promise<readonly StoredTrigger[]> {
    const market = await context.market(entry.market);
    // Only the end of the entry counts. An index that lags would hide a fill, and the position would lose its stop.
    const end = await outcomeOf(context, market, {
      id: entry.id,
      side: entry.side,
      owner: account.owner,
      number: account.subaccount,
      height: receipt.height,
    });
    return end.status === "gone" ? unusedExitsOf({ ...entry, size: parseSize(market, end.remaining) }, open) : [];
  }
  const triggers = (await Promise.all(entries.map(unusedOf))).flat();
  if (triggers.length > 0) await cancelTriggers(context, { account, triggers }, request);
  return receipt;
}

export async function amendPerpetual(context: MarginContext, request: Amendment): Promise<PerpetualOrderResult> {
  const { market, owner, old: resting, order, keptSize, how } = await amendedOf(context, request);
  const account = { owner: owner.owner, subaccount: owner.number };
  const old = placedOfOrder(resting, owner.number);
  const exits = exitsOf(old, (await context.reported(account)).triggers);
  // An exit that is resized is signed with all its terms.
  const bracket = request.size === undefined ? exits : await Promise.all(exits.map((each) => provenTrigger(context, account, each)));
  // Neither rule is read unless it matters.
  const purpose = request.size === undefined ? FOR_PLACING : FOR_AMENDING;
  const rules = { shrinking: keptSize !== undefined, marginVersion: bracket.length > 0 ? await context.version(purpose) : 1 };
  let triggers = bracket;
  function operationsFor(changed: { readonly price?: number; readonly size: number }): Operations {
    const plan = planChange({ ...EMPTY_ACCOUNT, triggers: bracket }, { old, next: { ...old, ...changed } }, rules, { resizesExits: true });
    triggers = plan.exits;
    return plan.operations;
  }
  const replace = () =>
    place(context, old.side, { ...order, reduceOnly: old.isReduceOnly }, undefined, (_, { lots, ticks }) => {
      for (const each of bracket) asInput(() => checkStopLoss(market, each, ticks));
      return operationsFor({ price: ticks, size: lots });
    });
  async function shrink(size: number): Promise<MarginOrderResult> {
    const receipt = await context.send(operationsFor({ size }), how);
    return { ...(await outcomeOf(context, market, { ...owner, id: old.id, side: old.side, height: receipt.height })), receipt };
  }
  const result = await (keptSize === undefined ? replace() : shrink(keptSize));
  if (bracket.length === 0) return result;
  if (result.status === "gone") {
    const unused = unusedExitsOf({ ...old, size: parseSize(market, result.remaining) }, triggers);
    await endBracket(context, { account, triggers: unused }, request);
    // The order was amended, so a read that fails must not look like a failed amendment.
    triggers = exitsOf(old, (await context.health(account).catch(() => undefined))?.triggers ?? triggers);
  }
  return { ...result, triggers: triggers.map((each) => triggerViewOf(market, each)) };
}

type ReadBook = (context: MarginContext, market: number) => Promise<MarginState["book"]>;

const readDepth: ReadBook = ({ client }, market) => readMarkets(client, (rpc) => rpc.book({ market, depth: PREVIEW_DEPTH }));

/** CL47: no request names the market of an encrypted order. Only the largest order depends on the depth, so that reads every book. */
function bookReaderFor({ sealed, mode, size, leverage }: PerpetualOrder): ReadBook {
  if (!(sealed ?? mode !== "postOnly")) return readDepth;
  if (leverage === undefined && !String(size).includes("%")) return (context, market) => context.bestPrices(market);
  return async (context, market) => {
    const all = (await context.contracts()).map((each) => each.market);
    return (await Promise.all(all.map((each) => readDepth(context, each))))[all.indexOf(market)];
  };
}

async function stateOf(
  context: MarginContext,
  name: MarketName,
  { account, readBook }: { readonly account: MarginAccountId | undefined; readonly readBook: ReadBook },
): Promise<MarginState> {
  const { market, stored: contract } = await context.contract(name);
  const [book, health, fees] = await Promise.all([
    readBook(context, market.market),
    account && context.healthForOrder(account),
    account && feesForOrder(context, account),
  ]);
  return { market, contract, health, book, fees };
}

/** CL47: no request names an isolated contract's subaccount, so its orders are sized as if it had no volume. */
async function feesForOrder(context: MarginContext, account: MarginAccountId): ReturnType<typeof feeTiersOf> {
  if (account.subaccount === MARGIN_SUBACCOUNT || !(await context.showsMarket(account.subaccount))) return feeTiersOf(context, account);
  const fees = await feeTiersOf(context, { ...account, subaccount: MARGIN_SUBACCOUNT });
  return fees && { ...fees, volume: 0 };
}

const optionalDecimalOf = (value: string | undefined, name: string): string | undefined =>
  value === undefined ? undefined : decimalOf(value, name);

const termsOf = ({ side, size, value, leverage, price, slippage, reduceOnly }: PreviewRequest): PositionTerms => ({
  side,
  size: optionalDecimalOf(size, "size"),
  value: optionalDecimalOf(value, "value"),
  leverage: optionalDecimalOf(leverage, "leverage"),
  price: optionalDecimalOf(price, "price"),
  slippagePpm: slippage === undefined ? undefined : parsePercent(slippage, "the slippage"),
  reduceOnly: flagOf(reduceOnly, "reduceOnly"),
});

/** X70: a position that passes through 0 ends its reduce-only triggers, so it would lose the new ones too. */
function checkEntry({ market, health }: MarginState, { side, reduceOnly }: Pick<PositionTerms, "side" | "reduceOnly">): void {
  if (reduceOnly === true) throw inputError("A reduce-only order opens no position, so it takes no take-profit or stop-loss.");
  const held = health?.positions.find((each) => each.market === market.market)?.size ?? 0;
  if (side === "buy" ? held < 0 : held > 0) throw inputError(oppositeMessage(market, held));
}

const oppositeMessage = ({ symbol }: MarketInfo, held: number): string =>
  `Close the ${held > 0 ? "long" : "short"} position in ${symbol} first. Closing it would also end the take-profit and the stop-loss.`;

/** The open orders that this request cancels, and whose bracket the chain does not know. Undefined if there is none. */
async function findEntries(context: MarginContext, { id, market: name, subaccount }: CancelRequest) {
  const account = await context.accountOf({ subaccount, market: name });
  const { triggers = [] } = (await context.health(account)) ?? {};
  if (!triggers.some(mayBeUnlinkedExit)) return undefined;
  const market = name === undefined ? undefined : (await context.market(name)).market;
  const { orders = [] } = (await context.subaccount({ owner: account.owner, number: account.subaccount })) ?? {};
  const cancelled = orders.filter((each) => each.id === (id ?? each.id) && each.market === (market ?? each.market));
  const entries = cancelled.filter((each) => triggers.some((trigger) => isUnlinkedExitOf(each, trigger)));
  return entries.length === 0 ? undefined : { account, entries };
}

/** CL51: the cancelled orders could not be read, and are gone now. So only an account without such exits is known to have none left over. */
async function requireNoUnlinkedExits(
  context: MarginContext,
  { subaccount, market }: CancelRequest,
  details: { readonly receipt: ProvableReceipt; readonly cause: unknown },
): Promise<void> {
  const [health] = await Promise.allSettled([context.accountOf({ subaccount, market }).then((account) => context.health(account))]);
  if (health.status === "fulfilled" && !health.value?.triggers.some(mayBeUnlinkedExit)) return;
  const advice = "List the triggers, and cancel each stop-loss and take-profit that protects nothing.";
  const message = `The cancel was executed, but no node said whether a bracket is left over. ${advice}`;
  throw new ClientError(message, { type: "read", reason: "unanswered", advice, ...details });
}

function cancelTriggers(
  context: MarginContext,
  { account: { subaccount }, triggers }: { readonly account: MarginAccountId; readonly triggers: readonly StoredTrigger[] },
  { prove, signal, feeCap }: OperationOptions,
): Promise<ProvableReceipt> {
  const operations = triggers.map(({ market, id }) => cancelTriggerOf({ subaccount, market, id }));
  return context.send(operations, { prove, signal, feeCap });
}

/** Whether the bracket of an unfilled entry has ended. The chain ends the exits that it knows (X264). The order is placed, so a failure
 *  here must not look like an order that failed. */
const endBracket = async (...[context, bracket, options]: Parameters<typeof cancelTriggers>): Promise<boolean> =>
  bracket.triggers.every(({ isExit }) => isExit) ||
  cancelTriggers(context, bracket, options).then(
    () => true,
    (error: unknown) => (error instanceof ClientError ? false : Promise.reject(error)),
  );
