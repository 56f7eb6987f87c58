/** `createClient(…).use(lending)`: collateral and lenders' pools in symbols and decimals. The methods throw ClientError. Receipts and
 *  the value behind a redemption are proven; what is read is one node's word (CL6). */

import { asInput } from "../../../../client/modules/assets.ts";
import type { ClientExtension } from "../../../../client/modules/client.ts";
import { checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { ModuleClient, OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import { proveLatestEntry } from "../../../../client/modules/latest_proof.ts";
import { ownOpening } from "../../../../client/modules/own_opening.ts";
import { formatPercent, parsePercent } from "../../../../client/units.ts";
import { findMarket, formatGrains, formatSize, parseSize } from "../../../client/catalog.ts";
import { decimalOf, type MarketName, SEND_KEYS } from "../../../client/markets/context.ts";
import {
  deposit,
  keysOf,
  type MarginMove,
  type MarginRequest,
  type Moved,
  move,
  openingOf,
  ownAccount,
  withdraw,
} from "../../margin/client/accounts.ts";
import { grainsOf, type OfAnyAccount } from "../../margin/client/context.ts";
import { capOf } from "../../margin/client/venue.ts";
import { oracles as oraclesApi } from "../../oracles/api.ts";
import { oracles } from "../../oracles/client/index.ts";
import { type Governed, govern } from "../../venue/client/govern.ts";
import type { lending as api } from "../api.ts";
import * as bounds from "../wire/terms.ts";
import { type AssetName, LendingContext } from "./context.ts";
import { provenShares } from "./proven_shares.ts";
import * as views from "./views.ts";

/** `asset` is needed if the chain has several pools. */
export type LendingRequest = { readonly amount: string; readonly asset?: AssetName | undefined } & OperationOptions;
/** `amount` is a whole number of the spot market's lots. */
export type CollateralRequest = MarginRequest<{ readonly amount: string; readonly asset: AssetName }>;

export interface CollateralTerms extends OperationOptions {
  /** The spot market in which it is sold, such as "ETH/USD". */
  readonly market: MarketName;
  /** Default: the feed with the market's symbol. It never changes. */
  readonly feed?: string | undefined;
  /** From "10%" to "90%". */
  readonly haircut: string;
  /** On what all of it counts for, in the quote asset. */
  readonly cap: string;
}

/** `subaccount` defaults to 1 under portfolio margin, and to one for collateral alone under segregated margin. */
export interface LendingClient {
  pools(): Promise<readonly views.PoolView[]>;
  /** Moves money from the account into a pool, for shares. */
  supply(request: LendingRequest): Promise<Moved>;
  /** Queues shares to be paid out after the next whole period, at the price of that moment. `amount` may be "all". It is firm. */
  redeem(request: LendingRequest): Promise<Moved>;
  /** What an account has in a pool, and what it waits for. Default: the client's account. */
  lender(options?: { readonly owner?: string | undefined; readonly asset?: AssetName | undefined }): Promise<views.LenderView>;

  /** The assets that serve as collateral. */
  collateral(): Promise<readonly views.CollateralView[]>;
  /** Moves an asset from the account into a margin account, and opens that if it is new. */
  post(request: CollateralRequest): Promise<Moved>;
  /** Moves it back. `amount` may be "all". */
  release(request: CollateralRequest): Promise<Moved>;
  /** Takes money out of the account that holds the collateral, which owes what it lacks. It goes to your account, or with `to` into
   *  a margin account, such as "perpetuals". */
  borrow(request: MarginRequest<{ readonly amount: string; readonly to?: MarginMove["to"] | undefined }>): Promise<Moved>;
  /** Pays money from your account into the one that holds the collateral. `amount` may be "all", which is the present debt. */
  repay(request: MarginRequest<{ readonly amount: string }>): Promise<Moved>;
  /** The collateral and the debt of any margin account. Undefined if the subaccount is none. */
  loan(account?: OfAnyAccount): Promise<views.LoanView | undefined>;

  /** For the venue: lists an asset or changes its terms, or announces that (X64). */
  setCollateral(terms: CollateralTerms): Promise<Governed>;
  /** For the guardian, at once. What is posted keeps its value. */
  lowerCap(change: { readonly asset: AssetName; readonly cap: string } & OperationOptions): Promise<Receipt>;

  /** The module's own operations, tables, queries and events, in lots and scaled base units. */
  readonly module: ModuleClient<typeof api>;
}

/** The extension for collateral and lending: `createClient(options).use(lending)`. */
export const lending: ClientExtension<"lending", LendingClient> = {
  name: "lending",
  extend(client) {
    const context = new LendingContext(client);
    return {
      async pools() {
        const pools = await context.pools();
        return context.lookUp((catalog) => pools.map((pool) => views.poolViewOf(catalog, pool)));
      },
      supply: (request) => supply(context, request),
      redeem: (request) => redeem(context, request),
      async lender({ owner: given, asset: name } = {}) {
        const [{ asset }, { owner }] = await Promise.all([context.pool(name), context.accountOf({ owner: given })]);
        const stored = await context.lender({ owner, asset });
        return context.lookUp((catalog) => views.lenderViewOf(catalog, asset, stored));
      },
      collateral: async () => (await context.listed()).map(({ spot, stored }) => views.collateralViewOf(spot, stored)),
      post: (request) => moveCollateral(context, "post", request),
      release: (request) => moveCollateral(context, "release", request),
      async loan(account = {}) {
        const stored = await context.loan(await context.debtorOf(account));
        return stored && context.lookUp((catalog) => views.loanViewOf(catalog, stored));
      },
      borrow: (request) => borrow(context, request),
      repay: (request) => repay(context, request),
      setCollateral: (terms) => setCollateral(context, terms),
      async lowerCap(change) {
        checkKeys(change, ["asset", "cap", ...SEND_KEYS], 'lowerCap({ asset: "ETH", cap: "100000" })');
        const { asset, cap, ...how } = change;
        const { spot } = await context.collateral(asset);
        return context.send([context.lending.operations.lowerCap({ market: spot.market, capUnits: capOf(spot.quote, cap) })], how);
      },
      module: context.lending,
    };
  },
};

async function supply(context: LendingContext, request: LendingRequest): Promise<Moved> {
  checkKeys(request, ["amount", "asset", ...SEND_KEYS], 'supply({ amount: "1000" })');
  const { amount, asset: name, ...how } = request;
  const quote = await context.pool(name);
  const grains = grainsOf(quote, amount, "amount");
  const least = bounds.LENT_UNITS_MIN * quote.unit;
  if (grains < least) throw inputError(`Supply at least ${formatGrains(quote, least)} ${quote.symbol}.`);
  const receipt = await context.send([context.lending.operations.supply({ asset: quote.asset, grains })], {
    ...how,
    debits: [quote.asset],
  });
  return { ...receipt, amount: `${formatGrains(quote, grains)} ${quote.symbol}` };
}

async function redeem(context: LendingContext, request: LendingRequest): Promise<Moved> {
  checkKeys(request, ["amount", "asset", ...SEND_KEYS], 'redeem({ amount: "all" })');
  const { amount, asset: name, ...how } = request;
  const quote = await context.pool(name);
  const money = (grains: number): string => `${formatGrains(quote, grains)} ${quote.symbol}`;
  const lender = { owner: ownAccount(context, undefined).owner, asset: quote.asset };
  const held = await (context.client.provesTerms ? provenShares(context.client, lender) : context.lender(lender));
  const asked = amount === "all" ? held.value : grainsOf(quote, amount, "amount");
  if (held.shares === 0n || asked > held.value) throw inputError(`Your shares of this pool are worth ${money(held.value)}.`);
  // X113: a small remainder leaves too.
  const grains = held.value - asked < bounds.LENT_UNITS_MIN * quote.unit ? held.value : asked;
  const operation = context.lending.operations.redeem({ asset: quote.asset, shares: views.sharesFor(held, grains) });
  // X113: a lender whose account is not open on the day of payment only gets its shares back.
  const opening = await ownOpening(context.client, { asset: quote.asset, signal: how.signal });
  return { ...(await context.send([...opening, operation], how)), amount: money(grains) };
}

async function moveCollateral(context: LendingContext, name: "post" | "release", request: CollateralRequest): Promise<Moved> {
  checkKeys(request, keysOf("amount", "asset"), `${name}({ amount: "2", asset: "ETH" })`);
  const { amount, asset, subaccount, ...how } = request;
  const id = ownAccount(context, await context.chosenBy({ subaccount, for: "collateral" }));
  const loan = await context.loan(id);
  const { spot } = await context.collateral(asset, loan?.asset);
  const text = (lots: number): string => `${formatSize(spot, lots)} ${spot.base.symbol}`;
  const posted = loan?.holdings.find(({ market }) => market === spot.market)?.lots ?? 0;
  const lots = name === "release" && amount === "all" ? posted : asInput(() => parseSize(spot, decimalOf(amount, "amount")));
  if (name === "release" && (lots === 0 || lots > posted)) throw inputError(`Subaccount ${id.subaccount} has posted ${text(posted)}.`);
  const operation = context.lending.operations[name]({ subaccount: id.subaccount, market: spot.market, lots });
  const base = spot.base.asset;
  const opening = name === "post" ? await openingOf(context, id) : await ownOpening(context.client, { asset: base, signal: how.signal });
  return { ...(await context.send([...opening, operation], { ...how, debits: name === "post" ? [base] : [] })), amount: text(lots) };
}

async function borrow(context: LendingContext, request: Parameters<LendingClient["borrow"]>[0]): Promise<Moved> {
  checkKeys(request, keysOf("amount", "to"), 'borrow({ amount: "1000" })');
  const { to, ...rest } = request;
  const taken = { ...rest, for: "collateral" };
  return to === undefined ? await withdraw(context, taken) : await move(context, { ...taken, to });
}

async function repay(context: LendingContext, request: Parameters<LendingClient["repay"]>[0]): Promise<Moved> {
  checkKeys(request, keysOf("amount"), 'repay({ amount: "all" })');
  const id = ownAccount(context, await context.chosenBy({ subaccount: request.subaccount, for: "collateral" }));
  const loan = await context.loan(id);
  if (loan === undefined || loan.debt === 0) throw inputError(`Subaccount ${id.subaccount} has no debt.`);
  const { debt } = await context.lookUp((catalog) => views.loanViewOf(catalog, loan));
  return deposit(context, { ...request, subaccount: id.subaccount, amount: request.amount === "all" ? debt : request.amount });
}

const PROVING = { what: "The collateral's feed could not be proven" };

async function setCollateral(context: LendingContext, terms: CollateralTerms): Promise<Governed> {
  checkKeys(
    terms,
    ["market", "feed", "haircut", "cap", ...SEND_KEYS],
    'setCollateral({ market: "ETH/USD", haircut: "20%", cap: "500000" })',
  );
  const { market: name, feed: symbol, haircut, cap, ...how } = terms;
  const listed = await context.listed();
  const spot = await context.lookUp(({ markets }) => findMarket({ markets: markets.filter(({ isContract }) => !isContract) }, name));
  const known = listed.find((each) => each.spot.market === spot.market)?.stored.symbol;
  const feed = await context.client.use(oracles).oracles.feed(symbol ?? known ?? `${spot.base.symbol}/${spot.quote.symbol}`);
  if (known !== undefined && known !== feed.symbol) throw inputError(`${spot.base.symbol} follows the feed ${known}, which never changes.`);
  if (symbol === undefined && known !== undefined && context.client.provesTerms) {
    const listing = await proveLatestEntry(context.lending.listings, { market: spot.market });
    const number = orThrow(listing, PROVING).value?.feed;
    const followed = number && orThrow(await context.client.use(oraclesApi).oracles.terms.prove({ feed: number }), PROVING).value?.symbol;
    if (followed !== known) throw inputError(`The node names a false feed for ${spot.symbol}. Use another node.`);
  }
  const haircutPpm = asInput(() => parsePercent(String(haircut), "the haircut"));
  const { jumpLimit = "0%" } = (await context.client.use(oracles).oracles.list()).find((each) => each.symbol === feed.symbol) ?? {};
  const least = Math.max(bounds.HAIRCUT_PPM_MIN, parsePercent(jumpLimit, "the jump limit"));
  if (haircutPpm < least || haircutPpm > bounds.HAIRCUT_PPM_MAX)
    throw inputError(`The haircut must be from ${formatPercent(least)} to ${formatPercent(bounds.HAIRCUT_PPM_MAX)}.`);
  const capUnits = capOf(spot.quote, cap);
  const others = listed.filter((each) => each.spot.quote.asset === spot.quote.asset && each.spot.market !== spot.market);
  const left = others.reduce((units, { stored }) => units - stored.capUnits, Math.floor(bounds.CAPS_MAX / spot.quote.unit));
  const most = Math.min(left, 2 ** 32 - 1);
  if (capUnits > most)
    throw inputError(`The cap must be at most ${formatGrains(spot.quote, most * spot.quote.unit)} ${spot.quote.symbol}.`);
  return govern(
    context.client,
    context.lending.operations.setCollateral({ market: spot.market, feed: feed.feed, haircutPpm, capUnits }),
    how,
  );
}
