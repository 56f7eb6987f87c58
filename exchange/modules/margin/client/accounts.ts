/** The money and the settings of a margin account. Only its owner can change them, never an agent (X10). */

import { checkKeys, inputError, show } from "../../../../client/modules/errors.ts";
import type { OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import { ownOpening } from "../../../../client/modules/own_opening.ts";
import { formatGrains } from "../../../client/catalog.ts";
import { openSubaccount } from "../../../client/market_operations.ts";
import { SEND_KEYS } from "../../../client/markets/context.ts";
import { notSent } from "../../../client/markets/orders.ts";
import {
  type ForPurpose,
  grainsOf,
  grainsOrZeroOf,
  type MarginContext,
  type OfMarginAccount,
  type PurposeName,
  subaccountOf,
} from "./context.ts";
import { requireAsset } from "./proven_asset.ts";
import type { MarginAccountId } from "./views.ts";

export type MarginRequest<Fields = unknown> = Fields & OfMarginAccount & OperationOptions;
export type MarginMode = "cross" | "isolated";

export interface MarginDeposit extends OfMarginAccount, ForPurpose, OperationOptions {
  readonly amount: string;
  /** Default: that of the account, or the one in which all contracts are quoted. */
  readonly asset?: string | number | undefined;
  /** Sets the mode too. A new account is "cross" by default. */
  readonly mode?: MarginMode | undefined;
}

export type MarginWithdrawal = MarginRequest<ForPurpose & { readonly amount: string }>;

/** `to` is the number of a subaccount, or what the margin is for. `for` names the source. */
export type MarginMove = MarginWithdrawal & { readonly to: number | PurposeName; readonly mode?: MarginMode | undefined };

/** `amount` has its symbol, as in "500 USD". */
export type Moved = Receipt & { readonly amount: string };

export const keysOf = (...own: readonly string[]): readonly string[] => [...own, "subaccount", ...SEND_KEYS];

export function ownAccount(context: MarginContext, subaccount: number | undefined): MarginAccountId {
  const { owner, number } = context.own({ subaccount });
  return { owner, subaccount: number };
}

export async function deposit(context: MarginContext, request: MarginDeposit): Promise<Moved> {
  checkKeys(request, keysOf("amount", "asset", "mode", "for"), 'deposit({ amount: "1000" })');
  const { amount, asset: name, mode, subaccount: given, for: purpose, ...how } = request;
  const id = ownAccount(context, await context.chosenBy({ subaccount: given, for: purpose }));
  const { operations } = context.module;
  const setting = mode === undefined ? [] : [operations.setMode({ subaccount: id.subaccount, mode: modeOf(mode) })];
  const own = name === undefined ? (await context.health(id))?.asset : undefined;
  if (own !== undefined) await requireAsset(context.client, id, own);
  const asset = await context.asset(name ?? own);
  const grains = grainsOf(asset, amount, "amount");
  const moving = operations.deposit({ subaccount: id.subaccount, asset: asset.asset, grains });
  const receipt = await context.send([...(await openingOf(context, id)), moving, ...setting], { ...how, debits: [asset.asset] });
  return { ...receipt, amount: `${formatGrains(asset, grains)} ${asset.symbol}` };
}

export async function withdraw(context: MarginContext, request: MarginWithdrawal): Promise<Moved> {
  checkKeys(request, keysOf("amount", "for"), 'withdraw({ amount: "500" })');
  const { amount, subaccount: given, for: purpose, ...how } = request;
  const id = ownAccount(context, await context.chosenBy({ subaccount: given, for: purpose }));
  const { quote, withdrawable, equity } = await context.funded(id);
  const money = (grains: number): string => `${formatGrains(quote, grains)} ${quote.symbol}`;
  const grains = amount === "all" ? withdrawable : grainsOf(quote, amount, "amount");
  if (grains === 0 || grains > withdrawable) {
    const why = " Positions and orders keep their margin, a stale index stops withdrawals, and profit has to wait.";
    const most = `Of an equity of ${money(equity)}, ${money(withdrawable)} can be withdrawn now.`;
    throw notSent("freeTooLow", withdrawable < equity ? most + why : most);
  }
  const opening = await ownOpening(context.client, { asset: quote.asset, signal: how.signal });
  const receipt = await context.send([...opening, context.module.operations.withdraw({ subaccount: id.subaccount, grains })], how);
  return { ...receipt, amount: money(grains) };
}

export async function move(context: MarginContext, request: MarginMove): Promise<Moved> {
  checkKeys(request, keysOf("amount", "to", "mode", "for"), 'move({ amount: "500", to: 2 })');
  const { amount, to: target, mode, subaccount: given, for: purpose, ...how } = request;
  const id = ownAccount(context, await context.chosenBy({ subaccount: given, for: purpose }));
  // "2" could be meant as a subaccount or as a market.
  const isNamed = typeof target === "string" && !/^\s*\d+\s*$/.test(target);
  const to = isNamed ? await context.subaccountFor(target) : (target as number);
  if (isNamed && to === id.subaccount) throw inputError(`Subaccount ${to} serves as margin for ${target} already, so nothing has to move.`);
  const other = ownAccount(context, subaccountOf(to, "to"));
  const { operations } = context.module;
  const setting = mode === undefined ? [] : [operations.setMode({ subaccount: to, mode: modeOf(mode) })];
  const { quote } = await context.funded(id);
  const grains = grainsOf(quote, amount, "amount");
  const moving = operations.move({ subaccount: id.subaccount, to, grains });
  const receipt = await context.send([...(await openingOf(context, other)), moving, ...setting], how);
  return { ...receipt, amount: `${formatGrains(quote, grains)} ${quote.symbol}` };
}

export async function setMode(context: MarginContext, request: MarginRequest<{ readonly mode: MarginMode }>): Promise<Receipt> {
  checkKeys(request, keysOf("mode"), 'setMode({ mode: "isolated" })');
  const { mode, subaccount: given, ...how } = request;
  const { subaccount } = ownAccount(context, given);
  return context.send([context.module.operations.setMode({ subaccount, mode: modeOf(mode) })], how);
}

export async function setTopUp(
  context: MarginContext,
  request: MarginRequest<{ readonly limit: string; readonly source?: number | undefined }>,
): Promise<Receipt> {
  checkKeys(request, keysOf("limit", "source"), 'setTopUp({ limit: "5000" })');
  const { limit, source = 0, subaccount: given, ...how } = request;
  const id = ownAccount(context, given);
  const grains = grainsOrZeroOf((await context.funded(id)).quote, limit, "limit");
  const from = ownAccount(context, subaccountOf(source, "source"));
  if (grains > 0 && (await openingOf(context, from)).length > 0)
    throw inputError(`The source, subaccount ${source}, is not open. Deposit into it first, as in \`sealstone spot deposit 5000 USD\`.`);
  return context.send([context.module.operations.setTopUp({ subaccount: id.subaccount, source, grains })], how);
}

export async function setBackstop(context: MarginContext, request: MarginRequest<{ readonly cap: string }>): Promise<Receipt> {
  checkKeys(request, keysOf("cap"), 'setBackstop({ cap: "50000" })');
  const { cap, subaccount: given, ...how } = request;
  const id = ownAccount(context, given);
  const { quote, equity, initial } = await context.funded(id);
  const grains = grainsOrZeroOf(quote, cap, "cap");
  const least = BACKSTOP_UNITS_MIN * quote.unit;
  if (grains > 0 && Math.min(grains, equity - initial) < least)
    throw inputError(`The cap and the available margin of a backstop must both be at least ${formatGrains(quote, least)} ${quote.symbol}.`);
  return context.send([context.module.operations.setBackstop({ subaccount: id.subaccount, grains })], how);
}

export async function closeAccount(context: MarginContext, request: MarginRequest = {}): Promise<Receipt> {
  checkKeys(request, keysOf(), "closeAccount({ subaccount: 2 })");
  const { subaccount: given, ...how } = request;
  return context.send([context.module.operations.closeAccount({ subaccount: ownAccount(context, given).subaccount })], how);
}

/** The least strength of a new offer (X44). */
const BACKSTOP_UNITS_MIN = 1_000;

/** A subaccount costs money, so it is opened in the transaction that funds it. */
export async function openingOf(context: MarginContext, { owner, subaccount }: MarginAccountId) {
  return (await context.subaccount({ owner, number: subaccount })) === undefined ? [openSubaccount({ subaccount })] : [];
}

function modeOf(mode: MarginMode): MarginMode {
  if (mode === "cross" || mode === "isolated") return mode;
  throw inputError(`\`mode\` must be "cross" or "isolated", not ${show(mode)}.`);
}
