/** Reads of contracts, accounts and risk. Only `provePosition` is verified; the rest is one node's word (CL6). */

import { checkKeys, orThrow } from "../../../../client/modules/errors.ts";
import { fail } from "../../../../client/modules/failures.ts";
import type { ReadOptions } from "../../../../client/modules/interface.ts";
import type { Height } from "../../../../types/ids.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import { PAGE_COUNT_MAX } from "../../../../types/rpc/module_routes.ts";
import { findMarket, findTradedAsset, formatGrains, formatPrice, formatSize, type MarketInfo, tickOf } from "../../../client/catalog.ts";
import { type MarketName, wholeNumberOf } from "../../../client/markets/context.ts";
import { oracles } from "../../oracles/api.ts";
import { LISTED_ACCOUNTS_MAX } from "../wire/contracts.ts";
import type { ForPurpose, MarginContext, OfAnyAccount } from "./context.ts";
import { needsPortfolioMargin } from "./subaccounts.ts";
import * as views from "./views.ts";

export interface RiskView {
  /** The symbol of the asset in which all amounts are. */
  readonly asset: string;
  readonly contracts: readonly views.ContractView[];
  /** The accounts with positions, by their distance to liquidation. */
  readonly bands: readonly views.RiskBand[];
  /** The least healthy first. */
  readonly accounts: readonly views.AccountAtRisk[];
  /** Since the module was activated: forced fills, takeovers, accounts that passed to the funds, and positions that were deleveraged. */
  readonly totals: Readonly<Record<"liquidated" | "takenOver" | "bankrupt" | "deleveraged", number>> & { readonly fundPaid: string };
  /** All margin money, the venue's uncollected fees, and what is left of the allowance for withdrawing profits, which is 0 from
   *  revision 1 on. */
  readonly held: string;
  readonly fees: string;
  readonly allowance: string;
}

export interface BackstopView extends views.MarginAccountId {
  readonly asset: string;
  /** The value of positions that it still takes, and the lesser of that and its available margin. */
  readonly cap: string;
  readonly strength: string;
}

export interface ProvenPosition extends views.MarginAccountId, Pick<views.PositionView, "market" | "symbol" | "size"> {
  /** "none": it is proven that there is no position. */
  readonly side: "long" | "short" | "none";
  readonly entryPrice: string | undefined;
  /** It held after the block `height`. The validators certified that in a block of the time `timeMs`. */
  readonly height: Height;
  readonly timeMs: number;
}

/** What the chain did to an account without its owner. */
export type MarginNotice = { readonly height: Height; readonly index: number; readonly timeMs: number } & (
  | { readonly type: "called"; readonly equity: string; readonly maintenanceMargin: string }
  | { readonly type: "toppedUp"; readonly amount: string; readonly source: number }
  /** liquidating: an order with this limit was sent. The others closed lots at this price without an order. */
  | ({ readonly type: "liquidating" | "takeover" | "bankrupt" | "deleveraged" | "settled"; readonly side: Side } & Readonly<
      Record<"symbol" | "size" | "price", string>
    >)
);

export const READ = { what: "The margin module could not be read" } as const;
const PROOF = { what: "The position could not be proven" } as const;
const TERMS_PROOF = { what: "The terms of the contract could not be proven" } as const;
const COUNT_DEFAULT = 20;

export async function contracts(context: MarginContext, asset?: number): Promise<readonly views.ContractView[]> {
  const stored = (await context.contracts()).filter((each) => each.asset === (asset ?? each.asset));
  return context.lookUp((catalog) => stored.map((each) => views.contractViewOf(findMarket(catalog, each.market), each)));
}

export async function health(context: MarginContext, given: OfAnyAccount & ForPurpose = {}): Promise<views.HealthView | undefined> {
  checkKeys(given, ["owner", "subaccount", "for"], "health({ subaccount: 2 })");
  const id = await context.accountOf({ owner: given.owner, subaccount: await context.chosenBy(given) });
  const stored = await context.health(id);
  return (
    stored && { ...(await context.lookUp((catalog) => views.healthViewOf(catalog, id, stored))), ...(await lastDayOf(context, stored)) }
  );
}

/** X462: the last day of a switch, for an account that it concerns. */
export async function lastDayOf(
  context: MarginContext,
  { products }: views.Output<"health">,
): Promise<Pick<views.HealthView, "lastDayMs">> {
  return (needsPortfolioMargin(products) ? await context.segregation() : undefined) ?? {};
}

export async function provePosition(
  context: MarginContext,
  request: OfAnyAccount & ReadOptions & { readonly market: MarketName },
): Promise<ProvenPosition> {
  checkKeys(request, ["market", "owner", "subaccount", "minHeight", "signal"], 'provePosition({ market: "BTC-PERP" })');
  const { market: name, owner, subaccount, ...how } = request;
  const [market, id] = await Promise.all([context.market(name), context.accountOf({ owner, subaccount, market: name })]);
  const { value, height, header } = orThrow(await context.module.positions.prove({ ...id, market: market.market }, how), PROOF);
  await proveListing(context, market, { minHeight: height, signal: how.signal });
  const { long = 0, short = 0, cost = 0 } = value ?? {};
  const size = long + short;
  return {
    ...id,
    market: market.market,
    symbol: market.symbol,
    side: size === 0 ? "none" : long > 0 ? "long" : "short",
    size: formatSize(market, size),
    entryPrice: size === 0 ? undefined : views.entryPriceOf(market, { cost, size }),
    height,
    timeMs: header.timeMs,
  };
}

/** The contract's proven terms. Throws if the node lists another underlying, lot or tick for it, since a proof of lots says little then. */
export async function proveListing(context: MarginContext, market: MarketInfo, how: ReadOptions) {
  const { value: listing } = orThrow(await context.module.listings.prove({ market: market.market }, how), TERMS_PROOF);
  const feed = listing && orThrow(await context.client.use(oracles).oracles.terms.prove({ feed: listing.feed }, how), TERMS_PROOF).value;
  const { base, quote, lot, tickValue } = market;
  const tick = tickOf(market);
  const fits =
    listing !== undefined &&
    feed?.symbol.split("/")[0] === base.symbol &&
    [listing.asset, listing.lot, listing.sizeDecimals, listing.tickValue].join() === [quote.asset, lot, base.decimals, tickValue].join() &&
    tick.numerator * 10n ** BigInt(feed.decimals) === BigInt(listing.tick) * tick.denominator;
  if (fits) return listing;
  context.forgetCatalog();
  return orThrow<never>(
    fail("wrongRoot", `The certified state has no contract with the terms that the node lists for ${market.symbol}.`),
    TERMS_PROOF,
  );
}

export async function risk(
  context: MarginContext,
  request: { readonly asset?: string | number | undefined; readonly count?: number | undefined } = {},
): Promise<RiskView> {
  checkKeys(request, ["asset", "count"], "risk({ count: 20 })");
  const count = countOf(request.count);
  const quote = await context.asset(request.asset);
  const { asset } = quote;
  const readPage = async (from: number) => orThrow(await context.module.atRisk({ asset, count, from }), READ).value;
  const read = await views.readRisk({ catalog: await context.readCatalog(), asset, count }, readPage);
  if (read === undefined)
    return orThrow<never>(fail("malformedProof", "The node's list of accounts does not end. Use another node."), READ);
  const pool = orThrow(await context.module.totals({}), READ).value?.assets.find((each) => each.asset === asset);
  const { liquidated = 0, takenOver = 0, bankrupt = 0, deleveraged = 0 } = pool ?? {};
  const money = (grains = 0): string => formatGrains(quote, grains);
  return {
    asset: quote.symbol,
    contracts: await contracts(context, asset),
    ...read,
    totals: { liquidated, takenOver, bankrupt, deleveraged, fundPaid: money(pool?.fundPaid) },
    held: money(pool?.held),
    fees: money(pool?.fees),
    allowance: money(pool?.allowance),
  };
}

export async function takeovers(context: MarginContext, count: number | undefined): Promise<readonly views.AccountAtRisk[]> {
  const { accounts = [] } = orThrow(await context.module.takeovers({ count: countOf(count) }), READ).value ?? {};
  return context.lookUp((catalog) => accounts.map((each) => views.accountAtRiskOf(catalog, each)));
}

export async function backstops(context: MarginContext): Promise<readonly BackstopView[]> {
  const { backstops: stored = [] } = orThrow(await context.module.backstops({}), READ).value ?? {};
  return context.lookUp((catalog) =>
    stored.map(({ owner, subaccount, grains, strength, asset: number }) => {
      const asset = findTradedAsset(catalog, number);
      return { owner, subaccount, asset: asset.symbol, cap: formatGrains(asset, grains), strength: formatGrains(asset, strength) };
    }),
  );
}

/** Looks through the owner's latest 100 events of each kind. */
export async function notices(context: MarginContext, given: OfAnyAccount = {}): Promise<readonly MarginNotice[]> {
  checkKeys(given, ["owner", "subaccount"], "notices({ subaccount: 2 })");
  const id = await context.accountOf(given);
  const { quote } = await context.reported(id);
  const { events } = context.module;
  const filter = { where: { owner: id.owner }, count: PAGE_COUNT_MAX };
  const [called, toppedUp, liquidating, closed] = await Promise.all([
    events.called(filter),
    events.toppedUp(filter),
    events.liquidating(filter),
    events.positionClosed(filter),
  ]);
  const money = (grains: number): string => formatGrains(quote, grains);
  const named = [...orThrow(liquidating, READ).value.events, ...orThrow(closed, READ).value.events].map(({ fields }) => fields.market);
  return context.lookUpPast(named, (catalog) => {
    const trade = (fields: { readonly side: Side; readonly market: number; readonly size: number }, ticks: number) => {
      const market = findMarket(catalog, fields.market);
      return { side: fields.side, symbol: market.symbol, size: formatSize(market, fields.size), price: formatPrice(market, ticks) };
    };
    const all = [
      ...orThrow(called, READ).value.events.map((each) => {
        const { equity, maintenance } = each.fields;
        return [each, { type: "called", equity: money(equity), maintenanceMargin: money(maintenance) }] as const;
      }),
      ...orThrow(toppedUp, READ).value.events.map(
        (each) => [each, { type: "toppedUp", amount: money(each.fields.grains), source: each.fields.source }] as const,
      ),
      ...orThrow(liquidating, READ).value.events.map(
        (each) => [each, { type: "liquidating", ...trade(each.fields, each.fields.limit) }] as const,
      ),
      ...orThrow(closed, READ).value.events.map(
        (each) => [each, { type: each.fields.why, ...trade(each.fields, each.fields.price) }] as const,
      ),
    ];
    return all
      .filter(([{ fields }]) => fields.subaccount === id.subaccount)
      .map(([{ height, index, timeMs }, notice]) => ({ height, index, timeMs, ...notice }))
      .sort((a, b) => b.height - a.height || b.index - a.index);
  });
}

const countOf = (count = COUNT_DEFAULT): number => wholeNumberOf(count, "count", LISTED_ACCOUNTS_MAX + 1);
