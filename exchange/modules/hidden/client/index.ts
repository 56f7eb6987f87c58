/** `createClient(…).use(hidden)`: hidden accounts, their auctions and their margin, in symbols and decimals. The methods throw
 *  ClientError. Proofs are made on the calling thread, and take up to a quarter of a second each. */

import { hasPoolDetails, lacksMidpointPools } from "../versions.ts";
import "../../../../client/codecs.ts";

import { asInput, describeUnits } from "../../../../client/modules/assets.ts";
import type { ClientExtension } from "../../../../client/modules/client.ts";
import { checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { ModuleClient, Receipt } from "../../../../client/modules/interface.ts";
import { parsePercent } from "../../../../client/units.ts";
import { doublingsOf } from "../../../../types/modules/rows.ts";
import { tableLayoutOf } from "../../../../types/modules/table_layout.ts";
import { parseSize } from "../../../client/catalog.ts";
import { decimalOf, type MarketName, wholeNumberOf } from "../../../client/markets/context.ts";
import { oracles } from "../../oracles/client/index.ts";
import { type Governed, govern } from "../../venue/client/govern.ts";
import { hidden as api, hiddenV1 } from "../api.ts";
import { COLLECT_MS, POOL_ACCOUNTS_PRICED } from "../wire/terms.ts";
import { accountViewOf, close, type HiddenAccountView, type HiddenMove, move } from "./accounts.ts";
import { type HiddenKeeper, type HiddenPosition, type HiddenRenewal, type HiddenTakeover, keep, renew, take } from "./bands.ts";
import { HiddenContext, type HiddenOptions, type PoolName, SEND_KEYS } from "./context.ts";
import { deal, type HiddenDeal, type HiddenOffer, type HiddenProposal, offer } from "./deals.ts";
import { type HiddenOrder, order, settled } from "./orders.ts";
import * as views from "./views.ts";

export interface NewHiddenPool extends HiddenOptions {
  /** A spot market gives an auction pool, and a perpetual a margin pool. */
  readonly market: MarketName;
  /** The symbol of a price feed, such as "ETH/USD": the auctions cross at its index. Left out: they have a ladder of 8 prices. */
  readonly feed?: string | undefined;
  /** A multiple of the market's lot. An order has at most 65,535 of them, or in a ladder pool 1,023 at one price. */
  readonly lot: string;
  /** Of each fill in an auction, up to "1%". Default: "0%". */
  readonly tradingFee?: string | undefined;
  /** How long an auction collects orders. Default: 10 s. */
  readonly collectMs?: number | undefined;
}

export interface HiddenPoolDetails extends views.HiddenPoolView {
  readonly members: readonly views.HiddenMemberView[];
  /** The last auctions that had orders, the newest first. */
  readonly results: readonly views.HiddenAuctionView[];
  /** The symbol of a live midpoint pool's feed. */
  readonly feed: string | undefined;
  readonly claims: readonly views.HiddenClaimView[];
}

export interface HiddenClient {
  pools(): Promise<readonly views.HiddenPoolView[]>;
  /** All that is public of a pool, as one node reports it. */
  show(pool: PoolName): Promise<HiddenPoolDetails>;
  /** The deposit that a new account in the pool locks until it is closed, as in "0.005 USD". Undefined if there is none. */
  accountDeposit(pool: PoolName): Promise<string | undefined>;
  /** The client's own account, proven, and decrypted here. Undefined if it has none in the pool. */
  account(pool: PoolName): Promise<HiddenAccountView | undefined>;
  /** Deposits or withdraws a public amount. The first deposit opens the account, and pays the venue's fee for it. */
  move(request: HiddenMove): Promise<Receipt & { readonly amount: string }>;
  /** Frees the place of an empty account. */
  close(request: { readonly pool: PoolName } & HiddenOptions): Promise<Receipt>;

  /** Joins the running auction, or the next. The account is locked until that ends, and the order cannot be cancelled. */
  order(request: HiddenOrder): Promise<Receipt & { readonly auction: number }>;
  /** Waits until the account's auction has ended. `change` is its fill, and undefined if the auction was void. */
  settled(pool: PoolName, options?: { readonly signal?: AbortSignal | undefined }): Promise<HiddenAccountView>;

  /** Proves and signs this side of a deal. It sends nothing: the counterparty passes the offer to `deal`. */
  offer(request: HiddenProposal): Promise<HiddenOffer>;
  /** Completes an offer and sends it, if it has this size, and this price or a better one. */
  deal(request: HiddenDeal): Promise<Receipt & { readonly counterparty: string }>;
  /** Proves the account solvent in a new band around the present price. */
  renew(request: HiddenRenewal): Promise<Receipt & { readonly rate: string }>;
  /** Takes over opened positions, at up to 2 % better than the mark. */
  take(request: HiddenTakeover): Promise<Receipt & { readonly positions: readonly HiddenPosition[] }>;
  /** Renews the account's band in time, until `signal` aborts or the pool is retired. */
  keep(request: HiddenKeeper): Promise<void>;

  /** For the venue: opens a pool, or announces that (X64). */
  open(request: NewHiddenPool): Promise<Governed>;
  /** For the venue: from then on the pool only pays out. Positions are closed at the pool's value. */
  retire(request: { readonly pool: PoolName } & HiddenOptions): Promise<Governed>;

  /** The module's own operations, tables, queries and events, in lots and scaled base units. */
  readonly module: ModuleClient<typeof api>;
}

/** The extension for hidden accounts: `createClient(options).use(hidden)`. */
export const hidden: ClientExtension<"hidden", HiddenClient> = {
  name: "hidden",
  extend(client, session) {
    const context = new HiddenContext(client, session);
    return {
      async pools() {
        const pools = await context.pools();
        return context.lookUp((catalog) => pools.map((stored) => views.poolViewOf(views.marketOfPool(catalog, stored), stored)));
      },
      show: async (name) => show(context, await context.numberOf(name)),
      accountDeposit: async (name) => accountDeposit(context, await context.numberOf(name)),
      account: async (name) => accountViewOf(await context.readOwn(await context.numberOf(name), { onlyShows: true })),
      move: (request) => move(context, request),
      close: (request) => close(context, request),
      order: (request) => order(context, request),
      settled: async (name, { signal } = {}) => settled(context, await context.numberOf(name), signal),
      offer: (request) => offer(context, request),
      deal: (request) => deal(context, request),
      renew: (request) => renew(context, request),
      take: (request) => take(context, request),
      keep: (request) => keep(context, request),
      open: (request) => open(context, request),
      async retire(request) {
        checkKeys(request, ["pool", ...SEND_KEYS], "retire({ pool: 1 })");
        const { pool, ...how } = request;
        return govern(client, context.module.operations.retirePool({ pool: await context.numberOf(pool) }), { ...how, sealed: false });
      },
      module: { ...context.module, live: inEitherVersion(client.use(hiddenV1).hidden.live, context.module.live) },
    };
  },
};

/** HO26: the one table whose entries differ between the versions is read with the chain's. */
function inEitherVersion<Table extends object>(first: object, latest: Table): Table {
  type Method = (...given: unknown[]) => Promise<{ readonly reason?: string }>;
  const methods = Object.entries(first as Record<string, Method>).map(([name, method]) => {
    const either: Method = async (...given) => {
      const result = await method(...given);
      return result.reason === "otherDeclaration" ? ((latest as Record<string, Method>)[name] as Method)(...given) : result;
    };
    return [name, either];
  });
  return Object.fromEntries(methods) as Table;
}

async function show(context: HiddenContext, pool: number): Promise<HiddenPoolDetails> {
  const { stored, market } = await context.read(pool);
  const results = orThrow(await context.module.resultsOf({ pool }), { what: "The auctions could not be read" }).value?.results ?? [];
  const details = hasPoolDetails(await context.version())
    ? orThrow(await context.module.detailsOf({ pool }), { what: "The pool could not be read" }).value
    : undefined;
  return {
    ...views.poolViewOf(market, stored),
    feed: details?.feed ?? undefined,
    claims: details === undefined ? [] : views.claimViewsOf(market, details),
    members: stored.members.map((member) => views.memberViewOf(market, member)),
    results: results.map((result) => views.resultViewOf(market, result)),
  };
}

/** RW2: the pool's places are an inner bound. */
async function accountDeposit(context: HiddenContext, pool: number): Promise<string | undefined> {
  const [{ stored }, { recordDeposit, prices }] = await Promise.all([context.read(pool), context.client.deposits()]);
  const ofTable = prices["hidden.accounts"]?.units;
  if (ofTable === undefined) return undefined;
  const doublings = doublingsOf({ used: stored.members.length, max: POOL_ACCOUNTS_PRICED });
  const ofPool = recordDeposit * BigInt(tableLayoutOf(api.tables.accounts).recordsPerEntry * 2 ** doublings);
  return describeUnits(ofPool > ofTable ? ofPool : ofTable, await context.client.asset());
}

async function open(context: HiddenContext, request: NewHiddenPool): Promise<Governed> {
  checkKeys(request, ["market", "feed", "lot", "tradingFee", "collectMs", ...SEND_KEYS], 'open({ market: "ETH/USD", lot: "0.1" })');
  const { market: name, feed, lot, tradingFee = "0%", collectMs = COLLECT_MS.default, ...how } = request;
  const market = await context.market(name);
  const terms = asInput(() => ({ lots: parseSize(market, decimalOf(lot, "lot")), feePpm: parsePercent(tradingFee, "the fee") }));
  const input = { market: market.market, ...terms, collectMs: wholeNumberOf(collectMs, "collectMs", 2 ** 32) };
  const { openPool, openMidpoint } = context.module.operations;
  const operation = feed === undefined ? openPool(input) : openMidpoint({ ...input, feed: await feedOf(context, feed) });
  return govern(context.client, operation, { ...how, sealed: false });
}

/** A feed's number is proven, or a node could have the venue sign for another one. */
async function feedOf(context: HiddenContext, symbol: string): Promise<number> {
  if (lacksMidpointPools(await context.version()))
    throw inputError("A midpoint pool needs version 2 of the module `hidden`. See: sealstone upgrade plan hidden");
  return (await context.client.use(oracles).oracles.feed(symbol)).feed;
}
