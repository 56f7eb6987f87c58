/** X284: who lost what between two heights, measured against the true prices. All of it is one node's word (CL6). */

import { asInput } from "../../../../client/modules/assets.ts";
import { checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { EventMethod } from "../../../../client/modules/interface.ts";
import { moduleVersion } from "../../../../client/modules/versions.ts";
import type { Fields } from "../../../../types/modules/declaration.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { isActiveVersion } from "../../../../types/modules/version_numbers.ts";
import { PAGE_COUNT_MAX } from "../../../../types/rpc/module_routes.ts";
import { HEIGHT_MAX } from "../../../../types/rpc/values.ts";
import { findMarket, formatGrains, type MarketInfo, parsePrice, type TradedAsset } from "../../../client/catalog.ts";
import { decimalOf, wholeNumberOf } from "../../../client/markets/context.ts";
import { HISTORY_PAGE_MAX } from "../../../types/markets/history_routes.ts";
import { lending } from "../../lending/api.ts";
import { lacksSeizureEvents } from "../../lending/versions.ts";
import { margin } from "../api.ts";
import { allFillsRoute } from "../wire/history_routes.ts";
import type { MarginContext } from "./context.ts";
import type { MarginAccountId } from "./views.ts";

/** Both heights are included. */
type Heights = Readonly<Record<"fromHeight" | "toHeight", number>>;

export interface LossQuery extends Heights {
  /** The true prices by market, as in `{ "BTC-PERP": "60000" }`. Collateral is named by its spot market. All have one quote asset. */
  readonly prices: Readonly<Record<string, string>>;
}

export interface LossView extends MarginAccountId {
  /** Negative for a gain. */
  readonly loss: string;
  /** The part that the owner did not choose: liquidations, stops, takeovers, bankruptcy, deleveraging, and lost collateral. */
  readonly forced: string;
  /** The lesser of the two, and at least 0. */
  readonly claim: string;
  /** The markets in which it lost or gained. */
  readonly markets: readonly string[];
  /** It also lost collateral that is not counted, because its price was not given or the chain has version 1 of lending. */
  readonly hasUnvaluedCollateral: boolean;
}

export interface LossesView {
  readonly asset: string;
  /** The greatest loss first. Insurance funds and lending pools are left out. */
  readonly accounts: readonly LossView[];
  /** The sum of the claims. */
  readonly claims: string;
}

/** One trade, or one seizure. `loss` is undefined if it cannot be valued. */
interface Entry extends MarginAccountId {
  readonly markets: readonly number[];
  readonly loss: bigint | undefined;
  readonly isForced: boolean;
}

interface Valuation {
  readonly quote: TradedAsset;
  /** The markets in that asset. */
  readonly markets: ReadonlyMap<number, MarketInfo>;
  /** By market, the true value of a lot. */
  readonly lotValues: ReadonlyMap<number, bigint>;
}

const EXAMPLE = 'losses({ fromHeight: 900, toHeight: 950, prices: { "BTC-PERP": "60000" } })';

export async function readLosses(context: MarginContext, query: LossQuery): Promise<LossesView> {
  checkKeys(query, ["fromHeight", "toHeight", "prices"], EXAMPLE);
  if (wholeNumberOf(query.fromHeight, "fromHeight", HEIGHT_MAX) > wholeNumberOf(query.toHeight, "toHeight", HEIGHT_MAX))
    throw inputError("The first height must not be above the last.");
  const valuation = await valuationOf(context, query.prices);
  const entries = [...(await fillEntriesOf(context, query, valuation)), ...(await collateralEntriesOf(context, query, valuation))];
  const fundsOwner = moduleAccountOf(margin.id);
  const ofTraders = entries.filter(({ owner, loss }) => owner !== fundsOwner && loss !== 0n);
  const totals = [...Map.groupBy(ofTraders, nameOf).values()].map(totalOf).sort((left, right) => Number(right.loss - left.loss));
  const money = (grains: bigint): string => formatGrains(valuation.quote, grains);
  const accounts = totals.map((total) => ({
    ...total,
    loss: money(total.loss),
    forced: money(total.forced),
    claim: money(total.claim),
    markets: total.markets.map((market) => valuation.markets.get(market)?.symbol ?? `market ${market}`),
  }));
  return { asset: valuation.quote.symbol, accounts, claims: money(totals.reduce((sum, { claim }) => sum + claim, 0n)) };
}

const nameOf = ({ owner, subaccount }: MarginAccountId): string => `${owner}/${subaccount}`;
const positivePartOf = (grains: bigint): bigint => BigInt(grains > 0n) * grains;
const lossOf = (entries: readonly Entry[]): bigint => entries.reduce((sum, { loss = 0n }) => sum + loss, 0n);

function totalOf(entries: readonly Entry[]) {
  const { owner, subaccount } = entries[0] as Entry;
  const loss = lossOf(entries);
  const forced = lossOf(entries.filter(({ isForced }) => isForced));
  const chosenGain = positivePartOf(forced - loss);
  const markets = [...new Set(entries.flatMap((entry) => entry.markets))];
  const hasUnvaluedCollateral = entries.some((entry) => entry.loss === undefined);
  return { owner, subaccount, loss, forced, claim: positivePartOf(forced - chosenGain), markets, hasUnvaluedCollateral };
}

function valuationOf(context: MarginContext, prices: LossQuery["prices"]): Promise<Valuation> {
  context.forgetCatalog();
  return context.lookUp((catalog) => {
    const priced = Object.entries(prices ?? {}).map(([name, price]) => {
      const info = findMarket(catalog, name);
      return { ...info, lotValue: BigInt(asInput(() => parsePrice(info, decimalOf(price, name)))) * BigInt(info.tickValue) };
    });
    const quote = priced[0]?.quote;
    if (quote === undefined) throw inputError(`Give the true price of at least one market, as in ${EXAMPLE}.`);
    if (priced.some((each) => each.quote.asset !== quote.asset)) throw inputError("Name markets of one quote asset at a time.");
    const lotValues = new Map(priced.map(({ market, lotValue }) => [market, lotValue]));
    if (lotValues.size < priced.length) throw inputError("A market has two prices.");
    const markets = catalog.markets.filter((each) => each.quote.asset === quote.asset);
    return { quote, lotValues, markets: new Map(markets.map((each) => [each.market, each])) };
  });
}

async function fillEntriesOf({ client }: MarginContext, heights: Heights, { markets, lotValues }: Valuation): Promise<readonly Entry[]> {
  const entries: Entry[] = [];
  for (let before: string | null = `${heights.toHeight + 1}.0`; before !== null;) {
    const wanted = { before, count: HISTORY_PAGE_MAX } as { readonly before: string; readonly count: number };
    const page = await client.read((rpc) => rpc.call(allFillsRoute, wanted));
    checkCovered(heights, page);
    for (const { height, owner, subaccount, market, kind, side, size, price, fee, payment } of page.fills) {
      if (height < heights.fromHeight) return entries;
      const info = markets.get(market);
      const isForced = kind !== "trade" && kind !== "taken";
      // A wrong mark also liquidates an account's other positions. Their prices were right, but their fees and payments count.
      if (info === undefined || (!lotValues.has(market) && (kind === "trade" || kind === "trigger"))) continue;
      const traded = BigInt(price) * BigInt(info.tickValue);
      const overpaid = BigInt(side === "buy" ? size : -size) * (traded - (lotValues.get(market) ?? traded));
      entries.push({ owner, subaccount, markets: [market], isForced, loss: overpaid + BigInt(fee - payment) });
    }
    before = page.next;
  }
  return entries;
}

async function collateralEntriesOf({ client }: MarginContext, heights: Heights, valuation: Valuation): Promise<readonly Entry[]> {
  const version = await moduleVersion(client, lending);
  if (!isActiveVersion(version)) return [];
  const { events } = client.use(lending).lending;
  const sales = (await eventsBetween(events.collateralSold, heights)).filter(({ market }) => valuation.markets.has(market));
  const seizures = (await eventsBetween(events.collateralSeized, heights)).filter(({ asset }) => asset === valuation.quote.asset);
  const keyOf = (event: MarginAccountId & { readonly height: number }): string => `${nameOf(event)} ${event.height}`;
  const seized = Map.groupBy(lacksSeizureEvents(version) ? [] : await eventsBetween(events.holdingSeized, heights), keyOf);
  return [
    ...sales.map((sale) => collateralEntryOf(sale, [sale], valuation)),
    ...seizures.map((seizure) => collateralEntryOf(seizure, seized.get(keyOf(seizure)) ?? [], valuation)),
  ];
}

/** An account got `grains` for these holdings. */
function collateralEntryOf(
  { owner, subaccount, grains }: MarginAccountId & { readonly grains: number },
  holdings: readonly Readonly<Record<"market" | "lots", number>>[],
  { lotValues }: Valuation,
): Entry {
  const markets = holdings.map(({ market }) => market);
  const isValued = markets.length > 0 && markets.every((market) => lotValues.has(market));
  const value = holdings.reduce((sum, { market, lots }) => sum + BigInt(lots) * (lotValues.get(market) ?? 0n), 0n);
  return { owner, subaccount, markets, isForced: true, loss: isValued ? value - BigInt(grains) : undefined };
}

async function eventsBetween<F extends Fields>(list: EventMethod<F>, heights: Heights) {
  const found = [];
  for (let before: string | undefined = `${heights.toHeight + 1}-0`; before !== undefined;) {
    const result: Awaited<ReturnType<typeof list>> = await list({ before, count: PAGE_COUNT_MAX });
    const { value: page, height: toHeight } = orThrow(result, { what: "The sales of collateral could not be read" });
    checkCovered(heights, { fromHeight: page.fromHeight, toHeight });
    for (const { height, fields } of page.events) {
      if (height < heights.fromHeight) return found;
      found.push({ ...fields, height });
    }
    before = page.next;
  }
  return found;
}

/** A partial list would pass for a whole one. */
function checkCovered(wanted: Heights, known: Heights): void {
  if (known.fromHeight <= Math.max(1, wanted.fromHeight) && wanted.toHeight <= known.toHeight) return;
  throw inputError(
    `This node has the history of the heights ${known.fromHeight} to ${known.toHeight}. Ask for those, or ask another node.`,
  );
}
