/** X67: vaults that sell covered puts, for their shareholders and their manager. */

import { asInput } from "../../../../client/modules/assets.ts";
import { checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import { fail } from "../../../../client/modules/failures.ts";
import type { OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import { proveLatestEntry } from "../../../../client/modules/latest_proof.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { MARKET_CODES } from "../../../../types/markets/codes.ts";
import { findTradedAsset, formatGrains, formatPrice, formatSize, type MarketInfo, parsePrice, parseSize } from "../../../client/catalog.ts";
import { decimalOf, type MarketName, SEND_KEYS, wholeNumberOf } from "../../../client/markets/context.ts";
import { readMarkets } from "../../../client/terms.ts";
import { keysOf, type MarginRequest, type Moved, openingOf, ownAccount } from "../../margin/client/accounts.ts";
import { grainsOf, subaccountOf } from "../../margin/client/context.ts";
import { type MarginOrderResult, place } from "../../margin/client/orders.ts";
import { requireAsset } from "../../margin/client/proven_asset.ts";
import { TENOR_DAYS_MAX, VAULT_BATCH_MS_MIN } from "../wire/series.ts";
import { type OptionsContext, READ } from "./context.ts";
import { type Output, type StoredVault, type VaultView, vaultViewOf } from "./views.ts";

export type NewVault = MarginRequest<{
  readonly underlying: MarketName;
  /** The first deposit, from the margin account `subaccount`. */
  readonly amount: string;
  /** It may sell puts that expire within so many days; default: 7. */
  readonly tenorDays?: number | undefined;
  /** The subaccount that becomes the vault; default: the first from 100 on that is not open. */
  readonly vaultSubaccount?: number | undefined;
}>;

export interface PutSale extends OperationOptions {
  readonly vault: number;
  readonly market: MarketName;
  /** Default: all that the vault's cash covers. */
  readonly size?: string | undefined;
  /** The limit, at least the intrinsic value plus nine tenths of the time value; default: the mark. */
  readonly price?: string | undefined;
}

export interface VaultHolding extends VaultView {
  /** The shares of the owner that was asked for, and their value at the marks. */
  readonly held: string;
  readonly heldValue: string;
}

const NOBODY = "00".repeat(32);
const FIRST_SUBACCOUNT = 100;
/** A node's list of vaults ends within so many pages, and a free subaccount is looked for among so many. */
const SEARCH_MAX = 100;
/** `sellPuts` waits so long at most for the time in which a vault may order. */
const WAIT_MS_MAX = 10_000;
/** For the order to reach its block. */
const TRAVEL_MS = 500;
const DAY_MS = 86_400_000;

export async function vaults(context: OptionsContext): Promise<readonly VaultView[]> {
  const all: VaultView[] = [];
  for (let from = 0, pages = 0; pages < SEARCH_MAX; pages++) {
    const { vaults: page = [], next = 0, timeMs = 0 } = orThrow(await context.options.vaults({ from }), READ).value ?? {};
    all.push(...(await context.lookUp((catalog) => page.map((each) => vaultViewOf(catalog, each, timeMs)))));
    if (next === 0) return all;
    from = next;
  }
  throw inputError(`The node lists more than ${all.length} vaults. Read them in pages, with \`module.vaults\`.`);
}

async function read(context: OptionsContext, vault: number, owner = context.client.account ?? NOBODY) {
  const input = { vault: wholeNumberOf(vault, "vault", 2 ** 32), owner: idOf(owner, "owner") };
  const stored = orThrow(await context.options.vault(input), READ).value;
  if (stored === undefined) throw inputError(`There is no vault ${vault}. See \`sealstone options vault list\`.`);
  return { stored, asset: await context.lookUp((catalog) => findTradedAsset(catalog, stored.asset)) };
}

/** CL60: the asset scales an amount, and the chain applies a vault's rules only to the orders of its true subaccount. */
async function readProven(context: OptionsContext, vault: number): ReturnType<typeof read> {
  const found = await read(context, vault);
  if (!context.client.provesTerms) return found;
  const { owner, subaccount, asset } = found.stored;
  const { value } = orThrow(await proveLatestEntry(context.options.vaultTerms, { vault }), READ);
  if (value?.owner !== owner || value.subaccount !== subaccount)
    orThrow(fail("unprovenTerms", `The node reports false terms for vault ${vault}. Use another node.`), READ);
  await requireAsset(context.client, { owner, subaccount }, asset);
  return found;
}

export async function vault(context: OptionsContext, number: number, owner: string | undefined): Promise<VaultHolding> {
  const { stored, asset } = await read(context, number, owner);
  const view = await context.lookUp((catalog) => vaultViewOf(catalog, stored, stored.timeMs));
  return { ...view, held: formatGrains(asset, stored.held), heldValue: formatGrains(asset, stored.heldValue) };
}

export async function openVault(context: OptionsContext, request: NewVault): Promise<Moved & { readonly vault: number | undefined }> {
  checkKeys(request, keysOf("underlying", "amount", "tenorDays", "vaultSubaccount"), 'openVault({ underlying: "BTC", amount: "5000" })');
  const { underlying, amount, tenorDays = 7, vaultSubaccount, subaccount, ...how } = request;
  wholeNumberOf(tenorDays, "tenorDays", TENOR_DAYS_MAX + 1);
  const from = ownAccount(context, subaccount);
  const [{ market: perpetual, quote }] = await Promise.all([context.perpetual(underlying), context.reported(from)]);
  const grains = grainsOf(quote, amount, "amount");
  const id = ownAccount(context, subaccountOf(vaultSubaccount ?? (await freeSubaccountOf(context)), "vaultSubaccount"));
  const opening = context.options.operations.openVault({ subaccount: id.subaccount, from: from.subaccount, perpetual, tenorDays, grains });
  const receipt = await context.send([...(await openingOf(context, id)), opening], how);
  // The vault is open, so a read that fails must not look like an opening that failed.
  const opened = await context.options.portfolio(id, { minHeight: receipt.height });
  return { ...receipt, amount: `${formatGrains(quote, grains)} ${quote.symbol}`, vault: opened.ok ? opened.value?.vault : undefined };
}

async function freeSubaccountOf(context: OptionsContext): Promise<number> {
  for (let number = FIRST_SUBACCOUNT; number < FIRST_SUBACCOUNT + SEARCH_MAX; number++)
    if ((await context.subaccount({ owner: context.account, number })) === undefined) return number;
  throw inputError("Name the subaccount that becomes the vault.");
}

export async function joinVault(context: OptionsContext, request: MarginRequest<{ vault: number; amount: string }>): Promise<Moved> {
  checkKeys(request, keysOf("vault", "amount"), 'joinVault({ vault: 1, amount: "500" })');
  const { vault: number, amount, subaccount, ...how } = request;
  const id = ownAccount(context, subaccount);
  const [{ asset }] = await Promise.all([readProven(context, number), context.reported(id)]);
  const grains = grainsOf(asset, amount, "amount");
  const receipt = await context.send([context.options.operations.joinVault({ subaccount: id.subaccount, vault: number, grains })], how);
  return { ...receipt, amount: `${formatGrains(asset, grains)} ${asset.symbol}` };
}

export async function leaveVault(
  context: OptionsContext,
  request: MarginRequest<{ vault: number; shares?: string | undefined }>,
): Promise<Receipt & { readonly shares: string }> {
  checkKeys(request, keysOf("vault", "shares"), "leaveVault({ vault: 1 })");
  const { vault: number, shares: given = "all", subaccount, ...how } = request;
  const id = ownAccount(context, subaccount);
  const { stored, asset } = await readProven(context, number);
  const shares = given === "all" ? stored.held : grainsOf(asset, given, "shares");
  if (shares === 0 || shares > stored.held) throw inputError(`You hold ${formatGrains(asset, stored.held)} shares of vault ${number}.`);
  const receipt = await context.send([context.options.operations.leaveVault({ subaccount: id.subaccount, vault: number, shares })], how);
  return { ...receipt, shares: formatGrains(asset, shares) };
}

/** The markets have one code for every order that a vault may not place, so the reasons are looked for here first. */
export async function sellPuts(context: OptionsContext, request: PutSale): Promise<MarginOrderResult> {
  checkKeys(request, ["vault", "market", "size", "price", ...SEND_KEYS], 'sellPuts({ vault: 1, market: "BTC-25DEC26-55000-P" })');
  const { vault: number, market: name, size, price, ...how } = request;
  const [{ stored }, market] = await Promise.all([readProven(context, number), context.market(name)]);
  const { subaccount } = stored;
  const own = await context.accountOf({ subaccount });
  if (own.owner !== stored.owner || own.subaccount !== subaccount)
    throw inputError(`Only the manager of vault ${number}, or an agent of its subaccount ${subaccount}, sells for it.`);
  checkPut(market, stored);
  await untilOrdersOpen(context, market);
  const portfolio = await context.portfolio(own);
  const { series = [], expiries = [] } =
    orThrow(await context.options.chain({ perpetual: stored.perpetual, expiryMs: market.series?.expiryMs ?? 0 }), READ).value ?? {};
  const { mark = 0, strike = 1 } = series.find((each) => each.market === market.market) ?? {};
  const ticks = price === undefined ? mark : asInput(() => parsePrice(market, decimalOf(price, "price")));
  if (mark === 0) throw inputError(`${market.symbol} has no mark above 0.`);
  const least = Math.ceil((9 * mark + Math.max(0, strike - (expiries[0]?.forward ?? 0))) / 10);
  if (ticks < least)
    throw inputError(
      `A vault sells at the intrinsic value plus nine tenths of the time value or more, which is ${formatPrice(market, least)}.`,
    );
  const lots = lotsToSell({ market, strike, size, cash: stored.cash, portfolio });
  const order = { market: market.market, subaccount, size: lots, price: formatPrice(market, ticks) };
  return place(context, "sell", { ...order, sealed: false, ...how }, SALE_CODES);
}

const SALE_CODES = {
  marketClosed: {
    code: MARKET_CODES.marketClosed,
    meaning: "The order came in the second half before an auction, or the mark has moved, or the series has no valid mark.",
    advice: "Send it again.",
  },
};

function checkPut({ series, symbol }: MarketInfo, stored: StoredVault & { readonly timeMs: number }): void {
  const { vault: number, timeMs, expiryMs, restUntilMs, tenorDays } = stored;
  if (series?.kind !== "put" || series.perpetual !== stored.perpetual)
    throw inputError(`Vault ${number} sells only puts on its own underlying, and ${symbol} is none.`);
  if (restUntilMs > timeMs) throw inputError(`Vault ${number} rests until ${new Date(restUntilMs).toISOString()}.`);
  if (series.expiryMs > timeMs + tenorDays * DAY_MS) throw inputError(`Vault ${number} sells puts that expire within ${tenorDays} days.`);
  if (expiryMs !== 0 && expiryMs !== series.expiryMs) throw inputError(`Vault ${number} has sold puts of another expiry.`);
}

/** X67: a vault orders only while half of the time between two auctions is left. */
async function untilOrdersOpen({ client }: OptionsContext, market: MarketInfo): Promise<void> {
  const { conditions, timeMs } = await readMarkets(client, (rpc) => rpc.ticker(market));
  const { batchMs = 0, atMs = 0 } = conditions?.auction ?? {};
  if (batchMs < VAULT_BATCH_MS_MIN)
    throw inputError(`A vault sells only in auctions that are at least ${VAULT_BATCH_MS_MIN} ms apart, and ${market.symbol} has none.`);
  const leftMs = atMs - timeMs;
  if (leftMs >= batchMs / 2 + TRAVEL_MS) return;
  if (leftMs > WAIT_MS_MAX) throw inputError(`The next auction is too near. Order after ${new Date(atMs).toISOString()}.`);
  await new Promise((resolve) => setTimeout(resolve, Math.max(0, leftMs)));
}

function lotsToSell(given: {
  readonly market: MarketInfo;
  readonly strike: number;
  readonly size: string | undefined;
  readonly cash: number;
  readonly portfolio: Output<"portfolio"> | undefined;
}): string {
  const { market, strike, size, cash, portfolio } = given;
  const promised = (portfolio?.positions ?? []).reduce((sum, each) => sum + (each.sells - each.size) * each.strike * market.tickValue, 0);
  const most = Math.max(0, Math.floor((cash - promised) / (strike * market.tickValue)));
  const lots = size === undefined ? most : asInput(() => parseSize(market, decimalOf(size, "size")));
  if (lots > 0 && lots <= most) return formatSize(market, lots);
  throw inputError(`Beside its puts and orders, the vault's cash covers ${formatSize(market, most)} of ${market.symbol}.`);
}
