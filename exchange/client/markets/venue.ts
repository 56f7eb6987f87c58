/** What the venue does: it creates and names assets, opens markets and sets their state (X13, SY3). */

import { type AssetInfo, findAsset } from "../../../client/catalog.ts";
import { asInput } from "../../../client/modules/assets.ts";
import { checkKeys, inputError, show } from "../../../client/modules/errors.ts";
import type { ModuleOperation, OperationOptions, Receipt } from "../../../client/modules/interface.ts";
import { registerAsset } from "../../../client/operations.ts";
import { isSymbol, SYMBOL_RULE, symbols } from "../../../types/assets/symbols.ts";
import type { Admission, MarketParameters } from "../../../types/markets/parameters.ts";
import { MARKET_STATES, type MarketState } from "../../../types/markets/terms.ts";
import { hasAuctions } from "../../../types/markets/versions.ts";
import { planListings, quoteAdmissionOf } from "../../types/markets/listing.ts";
import { type Catalog, findMarket } from "../catalog.ts";
import { admitAsset, openMarket, setMarketState } from "../market_operations.ts";
import { decimalOf, type MarketName, type MarketsContext, requireRule, SEND_KEYS, wholeNumberOf } from "./context.ts";
import { type MarketView, marketViewOf } from "./views.ts";

/** X71. Both need version 2 of the markets. A change without them ends a market's auctions, with a last one. */
export interface Auctions {
  /** Trades in one auction every so many ms; 1 is every block, and 0 never. Default: 1,000 for a contract that becomes `noTakers`. */
  readonly batchMs?: number | undefined;
  /** The block time of the first auction, in ms since 1970. Without `batchMs` it is an opening auction, and continuous trading follows. */
  readonly auctionAtMs?: number | undefined;
}

export interface NewMarket extends Auctions, OperationOptions {
  /** BASE/QUOTE, such as "ETH/USD". An asset without a symbol is named by its number, as in "2/1". */
  readonly symbol: string;
  /** The step of prices, such as "0.01". */
  readonly tick: string;
  /** The step of sizes, such as "0.001". */
  readonly lot: string;
  /** The least value of an order; by default 10 of the quote asset. The first market in a quote asset fixes it for all. */
  readonly minimum?: string | undefined;
  /** Default: "open". */
  readonly state?: MarketState | undefined;
}

export interface NewAsset extends OperationOptions {
  /** Only the registrar can give one. */
  readonly symbol?: string | undefined;
  readonly decimals: number;
  /** Its number; by default the lowest free one from 1. */
  readonly asset?: number | undefined;
}

export type Sent<T> = T & { readonly receipt: Receipt };
type Request<T> = T & OperationOptions;
type Rules = Pick<MarketParameters, "orderUnitsMin" | "feeLevels">;

const DECIMALS_MAX = 38;
export const REOPENING_BATCH_MS = 1_000;
const AUCTION_KEYS = ["batchMs", "auctionAtMs"];

export async function open(context: MarketsContext, request: NewMarket): Promise<Sent<MarketView>> {
  checkKeys(
    request,
    ["symbol", "tick", "lot", "minimum", "state", ...AUCTION_KEYS, ...SEND_KEYS],
    'open({ symbol: "ETH/USD", tick: "0.01", lot: "0.001" })',
  );
  const { symbol, tick, lot, minimum, state = "open", batchMs, auctionAtMs, ...how } = request;
  const catalog = await context.readCatalog();
  const rules = rulesOf(catalog);
  const { assets, markets } = listingOf({ symbol, tick, lot, minimum }, { catalog, rules, admitted: catalog.traded });
  const market = catalog.markets.length + 1;
  const isPlain = state === "open" && batchMs === undefined && auctionAtMs === undefined;
  const setting = isPlain ? [] : [setMarketState({ market, state: stateOf(state), ...auctionsOf(request, catalog) })];
  const receipt = await context.send(
    [...assets.map(admitAsset), ...markets.map((terms) => openMarket({ market, ...terms })), ...setting],
    how,
  );
  return { ...(await currentViewOf(context, market)), receipt };
}

/** The admissions and the market that a listing needs. Throws ClientError "badInput". */
export function listingOf(
  { symbol, tick, lot, minimum }: Pick<NewMarket, "symbol" | "tick" | "lot" | "minimum">,
  { catalog, rules, admitted }: { readonly catalog: Catalog; readonly rules: Rules; readonly admitted: readonly Admission[] },
) {
  const sizes = {
    tick: decimalOf(tick, "tick"),
    lot: decimalOf(lot, "lot"),
    minimum: minimum === undefined ? undefined : decimalOf(minimum, "minimum"),
  };
  const [baseName, quoteName, ...more] = String(symbol).split(/[/-]/);
  if (baseName === undefined || quoteName === undefined || more.length > 0)
    throw inputError(`A market is named BASE/QUOTE, such as "ETH/USD", not ${show(symbol)}.`);
  const [base, quote] = asInput(() => [findAsset(catalog, baseName), findAsset(catalog, quoteName)] as const);
  const existing = catalog.markets.findLast(
    (each) => !each.isContract && each.base.asset === base.asset && each.quote.asset === quote.asset,
  );
  if (existing !== undefined && existing.state !== "cancelsOnly")
    throw inputError(
      `${base.symbol}/${quote.symbol} is open already, as market ${existing.market}. To replace it, make it cancel-only first.`,
    );
  return asInput(() => planListings([{ base, quote, ...sizes }], rules, admitted));
}

export async function setState(
  context: MarketsContext,
  request: Request<Auctions & { readonly market: MarketName; readonly state: MarketState }>,
): Promise<Sent<MarketView>> {
  checkKeys(request, ["market", "state", ...AUCTION_KEYS, ...SEND_KEYS], 'setState({ market: "ETH/USD", state: "cancelsOnly" })');
  const { market: name, state, batchMs, auctionAtMs, ...how } = request;
  const catalog = await context.readCatalog();
  const market = asInput(() => findMarket(catalog, name));
  const receipt = await context.send([stateChangeOf({ market: name, state, batchMs, auctionAtMs }, catalog)], how);
  return { ...(await currentViewOf(context, market.market)), receipt };
}

export async function admit(
  context: MarketsContext,
  request: Request<{ readonly asset: string | number; readonly minimum: string }>,
): Promise<Sent<AssetInfo>> {
  checkKeys(request, ["asset", "minimum", ...SEND_KEYS], 'admit({ asset: "ETH", minimum: "0.005" })');
  const { asset: name, minimum, ...how } = request;
  const catalog = await context.readCatalog();
  const rules = rulesOf(catalog);
  const asset = asInput(() => findAsset(catalog, name));
  const admission = asInput(() => quoteAdmissionOf(asset, decimalOf(minimum, "minimum"), rules));
  return { ...asset, receipt: await context.send([admitAsset(admission)], how) };
}

export async function createAsset(context: MarketsContext, request: NewAsset): Promise<Sent<AssetInfo>> {
  checkKeys(request, ["symbol", "decimals", "asset", ...SEND_KEYS], 'createAsset({ symbol: "SOL", decimals: 9 })');
  const { symbol: given, decimals, asset: chosen, ...how } = request;
  wholeNumberOf(decimals, "decimals", DECIMALS_MAX + 1);
  const symbol = given === undefined ? undefined : symbolOf(given);
  const taken = new Set((await context.readCatalog()).assets.map(({ asset }) => asset));
  let asset = chosen === undefined ? 1 : wholeNumberOf(chosen, "asset", 2 ** 32);
  while (chosen === undefined && taken.has(asset)) asset++;
  const receipt = await context.send([registerAsset({ asset, decimals }), ...(symbol === undefined ? [] : [naming(asset, symbol)])], how);
  return { asset, symbol: symbol ?? `asset ${asset}`, isNamed: symbol !== undefined, decimals, issuer: context.account, receipt };
}

export async function nameAsset(
  context: MarketsContext,
  request: Request<{ readonly asset: string | number; readonly symbol: string }>,
): Promise<Sent<AssetInfo>> {
  checkKeys(request, ["asset", "symbol", ...SEND_KEYS], 'nameAsset({ asset: 2, symbol: "ETH" })');
  const { asset: name, symbol: given, ...how } = request;
  const symbol = symbolOf(given);
  const catalog = await context.readCatalog();
  const asset = asInput(() => findAsset(catalog, name));
  const receipt = await context.send([naming(asset.asset, symbol)], how);
  context.forgetCatalog();
  return { ...asset, symbol, isNamed: true, receipt };
}

const naming = (asset: number, symbol: string): ModuleOperation => ({ api: symbols, name: "nameAsset", input: { asset, symbol } });

function symbolOf(given: string): string {
  // Only a to z change their case, because toUpperCase would also turn some other letters into A to Z.
  const symbol = typeof given === "string" ? given.trim().replace(/[a-z]/g, (letter) => letter.toUpperCase()) : "";
  if (isSymbol(symbol)) return symbol;
  throw inputError(`A symbol has ${SYMBOL_RULE}, unlike ${show(given)}.`);
}

/** X71: without auctions, one small low ask would push all quoted bids of a post-only contract below it, and nobody could take it. Due
 *  stops and liquidations would then trade at those bids when it opens. */
export function stateChangeOf(change: Auctions & { readonly market: MarketName; readonly state: MarketState }, catalog: Catalog) {
  const { market, isContract } = asInput(() => findMarket(catalog, change.market));
  const state = stateOf(change.state);
  const collects = isContract && state === "noTakers" && change.auctionAtMs === undefined && hasAuctions(catalog.version ?? 1);
  const { batchMs = collects ? REOPENING_BATCH_MS : undefined, auctionAtMs } = change;
  return setMarketState({ market, state, ...auctionsOf({ batchMs, auctionAtMs }, catalog) });
}

function auctionsOf({ batchMs, auctionAtMs }: Auctions, catalog: Catalog): { readonly batchMs?: number; readonly auctionAtMs?: number } {
  if (batchMs === undefined && auctionAtMs === undefined) return {};
  requireRule(catalog, hasAuctions, "Auctions");
  return { batchMs: wholeNumberOf(batchMs ?? 0, "batchMs", 2 ** 32), auctionAtMs: wholeNumberOf(auctionAtMs ?? 0, "auctionAtMs", 2 ** 52) };
}

function stateOf(state: MarketState): MarketState {
  if (Object.hasOwn(MARKET_STATES, state)) return state;
  throw inputError(`\`state\` must be one of ${Object.keys(MARKET_STATES).join(", ")}, not ${show(state)}.`);
}

function rulesOf({ rules }: Catalog): Rules {
  if (rules === undefined) throw inputError('This chain has no markets. "markets" in a genesis template or an upgrade plan enables them.');
  return rules;
}

async function currentViewOf(context: MarketsContext, market: number): Promise<MarketView> {
  const catalog = await context.readCatalog();
  return marketViewOf(asInput(() => findMarket(catalog, market)));
}
