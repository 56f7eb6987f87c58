/** Listing and governing contracts in decimals (X29). An announcement waits for days, so its terms are validated before it is sent. */

import { asInput } from "../../../../client/modules/assets.ts";
import { checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import { digitsOf, formatPercent, InputError, parseCount, parseDecimal, parsePercent, stepOfDecimals } from "../../../../client/units.ts";
import { findTradedAsset, formatGrains, type TradedAsset } from "../../../client/catalog.ts";
import { decimalOf, type MarketName, SEND_KEYS } from "../../../client/markets/context.ts";
import { grainOf } from "../../../types/markets/listing.ts";
import { type FeedView, oracles } from "../../oracles/client/index.ts";
import { type Governed, govern, governChange } from "../../venue/client/govern.ts";
import { readState, viewOf } from "../../venue/client/views.ts";
import {
  CAP_UNITS_DEFAULT,
  DEFAULT_CONTRACT_FEES,
  FEE_PPM_MAX,
  INITIAL_PPM_DEFAULT,
  INITIAL_PPM_MAX,
  INITIAL_PPM_MIN,
  SIZE_DECIMALS_MAX,
} from "../wire/contracts.ts";
import { parseMakerFee } from "../wire/fee_tiers.ts";
import { flagOf, grainsOf, grainsOrZeroOf, type MarginContext } from "./context.ts";
import { settlementOf, tickChangeOf } from "./delisting.ts";
import { type FundWithdrawal, withdrawFund } from "./fund_withdrawal.ts";
import { proveListing, READ } from "./reads.ts";
import { requireUpgrades } from "./segregation.ts";
import type { StoredContract } from "./views.ts";

/** What the venue can change later. Rates are percentages such as "10%". */
export interface ContractTerms {
  /** From 1% to 50%, and at least the feed's jump limit; default: "10%". Maintenance margin is half of it. */
  readonly initialRate?: string | undefined;
  /** On the value of open interest, in the quote asset. Default: ten million dollars' worth. */
  readonly cap?: string | undefined;
  /** At most 1%, and a quarter of the initial rate; default: "0.045%". */
  readonly takerFee?: string | undefined;
  /** A negative one, such as "-0.002%", is a rebate of at most the taker's fee. Default: "0.01%". */
  readonly makerFee?: string | undefined;
}

export interface NewContract extends ContractTerms, OperationOptions {
  /** The symbol of a price feed, such as "BTC/USD". */
  readonly feed: string;
  /** The asset of margin and settlement. Default: the one that the feed's symbol ends with. */
  readonly asset?: string | number | undefined;
  /** The step of prices, such as "0.5", and of sizes, such as "0.001". */
  readonly tick: string;
  readonly lot: string;
  /** An account that holds it can hold nothing else, so its losses reach no other contract's fund. It never changes. */
  readonly isolated?: boolean | undefined;
}

type OfContract<Fields = unknown> = Fields & { readonly market: MarketName } & OperationOptions;

export interface ContractsClient {
  /** For a key of the venue: lists a perpetual. Like the next three it is announced, unless this key alone may act at once. */
  openContract(contract: NewContract): Promise<Governed>;
  /** Terms that are left out stay as they are now, by proof. It refuses to leave out one that a waiting announcement changes. */
  setTerms(change: OfContract<ContractTerms>): Promise<Governed>;
  /** Closes all positions of a halted contract at `price` or else its last mark, and then its market. The price must lie within the
   *  contract's `settlementRange`. */
  settleContract(contract: OfContract<{ readonly price?: string | undefined }>): Promise<Governed>;
  /** Moves positions and triggers to a new market number with this tick, and ends the orders. `lot` can grow to a multiple. */
  setTick(change: OfContract<{ readonly tick: string; readonly lot?: string | undefined }>): Promise<Governed>;
  /** Pays the whole insurance fund of a settled contract to the venue's fee account, or announces that. */
  withdrawFund(fund: FundWithdrawal): Promise<Governed & { readonly amount: string }>;
  /** For the guardian: lowers the cap on open interest at once. */
  lowerCap(change: OfContract<{ readonly cap: string }>): Promise<Receipt>;
  /** For anybody: pays into a contract's insurance fund. Only the venue can take it out, after a delisting. */
  giveToFund(gift: OfContract<{ readonly amount: string }>): Promise<Receipt>;
  /** For anybody: pays the venue's part of the trading fees to the venue's account. */
  collectFees(options?: { readonly asset?: string | number | undefined } & OperationOptions): Promise<Receipt>;
}

type StoredTerms = Pick<StoredContract, "initialPpm" | "capUnits" | "takerPpm" | "makerPpm" | "rebatePpm">;

const TERMS_KEYS = ["initialRate", "cap", "takerFee", "makerFee", ...SEND_KEYS];
const DEFAULT_TERMS: StoredTerms = { initialPpm: INITIAL_PPM_DEFAULT, capUnits: CAP_UNITS_DEFAULT, ...DEFAULT_CONTRACT_FEES };
/** A valid mark is below this (X90). */
const MARK_END = 2 ** 29;
const LOT_VALUE_END = 2n ** 40n;
const CAPS_MAX = 2 ** 50;

export function contractsClientOf(context: MarginContext): ContractsClient {
  const { operations } = context.module;
  return {
    openContract: (request) => openContract(context, request),
    async setTerms(request) {
      checkKeys(request, ["market", ...TERMS_KEYS], 'setTerms({ market: "BTC-PERP", cap: "20000000" })');
      const { market: name, initialRate, cap, takerFee, makerFee, ...how } = request;
      const change = { initialRate, cap, takerFee, makerFee };
      if (Object.values(change).every((each) => each === undefined)) throw inputError("Give the initial rate, the cap or a fee.");
      const { market, stored } = await context.contract(name);
      const { value: { contracts = [] } = {}, height: minHeight } = orThrow(await context.module.contracts({}), READ);
      const others = contracts.filter((each) => each.market !== market.market);
      // The terms that stay are signed too, so the node must not choose them.
      const [before, feed] = await Promise.all([proveListing(context, market, { minHeight }), feedOf(context, stored.symbol)]);
      const terms = asInput(() => termsOf(change, { before, quote: market.quote, feed, others }));
      const omitted = {
        initialPpm: initialRate === undefined && "the initial rate",
        capUnits: cap === undefined && "the cap",
        takerPpm: takerFee === undefined && "the taker fee",
        makerPpm: makerFee === undefined && "the maker fee",
        rebatePpm: makerFee === undefined && "the maker fee",
      };
      return governChange(context.client, operations.setTerms({ market: market.market, ...terms }), { subject: "market", omitted }, how);
    },
    async settleContract(request) {
      checkKeys(request, ["market", "price", ...SEND_KEYS], 'settleContract({ market: "BTC-PERP" })');
      const { market: name, price, ...how } = request;
      const contract = await context.contract(name);
      if (price === undefined) return govern(context.client, operations.settleContract({ market: contract.market.market }), how);
      return govern(context.client, operations.settleAt(asInput(() => settlementOf(contract, decimalOf(price, "price")))), how);
    },
    setTick: (request) => setTick(context, request),
    withdrawFund: (request) => withdrawFund(context, request),
    async lowerCap(request) {
      checkKeys(request, ["market", "cap", ...SEND_KEYS], 'lowerCap({ market: "BTC-PERP", cap: "1000000" })');
      const { market: name, cap, ...how } = request;
      const { market, stored } = await context.contract(name);
      const capUnits = capOf(market.quote, cap);
      if (capUnits >= stored.capUnits)
        throw inputError(`The cap must be below the present one, ${formatGrains(market.quote, stored.capUnits * market.quote.unit)}.`);
      return context.send([operations.lowerCap({ market: market.market, capUnits })], { urgent: true, ...how });
    },
    async giveToFund(request) {
      checkKeys(request, ["market", "amount", ...SEND_KEYS], 'giveToFund({ market: "BTC-PERP", amount: "200000" })');
      const { market: name, amount, ...how } = request;
      const { market, quote } = await context.market(name);
      return context.send([operations.giveToFund({ market, grains: grainsOf(quote, amount, "amount") })], {
        ...how,
        debits: [quote.asset],
      });
    },
    async collectFees(request = {}) {
      checkKeys(request, ["asset", ...SEND_KEYS], 'collectFees({ asset: "USD" })');
      const { asset: name, ...how } = request;
      return context.send([operations.collectFees({ asset: (await context.asset(name)).asset })], how);
    },
  };
}

async function openContract(context: MarginContext, request: NewContract): Promise<Governed> {
  checkKeys(
    request,
    ["feed", "asset", "tick", "lot", "isolated", ...TERMS_KEYS],
    'openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001" })',
  );
  const { feed: symbol, asset, tick, lot, isolated, initialRate, cap, takerFee, makerFee, ...how } = request;
  if (flagOf(isolated, "isolated") === true) await requireUpgrades(context, "An isolated contract");
  const steps = { tick: decimalOf(tick, "tick"), lot: decimalOf(lot, "lot") };
  const others = await context.contracts();
  const feed = await feedOf(context, symbol);
  const quote = await context.lookUp((catalog) => findTradedAsset(catalog, asset ?? feed.symbol.split("/")[1] ?? ""));
  if (others.some((each) => each.symbol === feed.symbol && each.asset === quote.asset))
    throw inputError(`${feed.symbol} has a perpetual in ${quote.symbol} already. To replace it, settle it first.`);
  const fields = asInput(() => ({
    ...listingOf(steps, { quote, feed }),
    ...termsOf({ initialRate, cap, takerFee, makerFee }, { before: DEFAULT_TERMS, quote, feed, others }),
  }));
  return govern(context.client, context.module.operations[isolated === true ? "openIsolatedContract" : "openContract"](fields), how);
}

async function setTick(context: MarginContext, request: Parameters<ContractsClient["setTick"]>[0]): Promise<Governed> {
  checkKeys(request, ["market", "tick", "lot", ...SEND_KEYS], 'setTick({ market: "BTC-PERP", tick: "0.1" })');
  const { market: name, tick, lot, ...how } = request;
  const { markets } = await context.readCatalog();
  const { market, stored } = await context.contract(name);
  if (markets.some(({ series }) => series?.perpetual === market.market))
    throw inputError(`${market.symbol} has futures or options, which share its tick. Let them expire, or settle them first.`);
  const input = asInput(() =>
    tickChangeOf({ market, stored }, { tick: decimalOf(tick, "tick"), lot: decimalOf(lot ?? market.lotSize, "lot") }),
  );
  if (!(await willHaveDecimals(context, stored.symbol, input.priceDecimals)))
    throw inputError(
      `The feed is too coarse for this tick. Run \`sealstone feed decimals ${stored.symbol} ${input.priceDecimals}\` first.`,
    );
  const governed = await govern(context.client, context.module.operations.setTick(input), how);
  context.forgetCatalog();
  return governed;
}

/** An announced change counts, so that decimals and tick need only one delay together. */
async function willHaveDecimals(context: MarginContext, symbol: string, decimals: number): Promise<boolean> {
  if ((await feedOf(context, symbol)).decimals >= decimals) return true;
  const { announcements } = await viewOf(context.client, await readState(context.client));
  return announcements.some(
    ({ operation, terms }) => operation === "oracles.setDecimals" && terms.symbol === symbol && Number(terms.decimals) >= decimals,
  );
}

async function feedOf({ client }: MarginContext, symbol: string): Promise<FeedView> {
  const feeds = client.use(oracles).oracles;
  // The list comes first, since it ends the caching of a number that was replaced.
  const all = await feeds.list();
  const proven = await feeds.feed(symbol);
  const listed = all.find((each) => each.symbol === proven.symbol);
  if (listed === undefined) throw inputError(`The node does not list the feed ${proven.symbol}. Use another node.`);
  return { ...listed, ...proven };
}

/** Throws InputError. */
export function listingOf(
  given: Readonly<Record<"tick" | "lot", string>>,
  { quote, feed }: { readonly quote: TradedAsset; readonly feed: Pick<FeedView, "feed" | "decimals" | "price"> },
) {
  if (quote.unit === 0) throw new InputError(`${quote.symbol} was admitted without a unit, so no contract can be quoted in it`);
  const sizeDecimals = Math.min(SIZE_DECIMALS_MAX, digitsOf(parseDecimal(given.lot, "the lot")));
  const lot = parseCount(given.lot, stepOfDecimals(sizeDecimals), "the lot", 2 ** 52);
  const tick = parseCount(given.tick, stepOfDecimals(feed.decimals), "the tick", 2 ** 48);
  const grain = grainOf(quote);
  const dividend = BigInt(tick) * BigInt(lot) * grain.denominator;
  const divisor = 10n ** BigInt(feed.decimals + sizeDecimals) * grain.numerator;
  if (dividend % divisor !== 0n)
    throw new InputError(`tick times lot must be a multiple of ${formatGrains(quote, 1)} ${quote.symbol}; choose a larger tick or lot`);
  const mark =
    feed.price === undefined ? 1 : Math.round(parseCount(feed.price, stepOfDecimals(feed.decimals), "the index", 2 ** 48) / tick);
  if (mark < 1 || mark >= MARK_END) throw new InputError(`the tick must divide the index, ${feed.price}, into 1 to 2^29 steps`);
  if ((BigInt(mark) * dividend) / divisor >= LOT_VALUE_END)
    throw new InputError(`the lot must be worth less than ${formatGrains(quote, LOT_VALUE_END)} ${quote.symbol}`);
  return { feed: feed.feed, asset: quote.asset, lot, sizeDecimals, tick };
}

interface Limits {
  readonly before: StoredTerms;
  readonly quote: TradedAsset;
  readonly feed: Pick<FeedView, "jumpLimit">;
  /** The other contracts of the chain. */
  readonly others: readonly Pick<StoredContract, "asset" | "capUnits">[];
}

/** Throws InputError. */
export function termsOf({ initialRate, cap, takerFee, makerFee }: ContractTerms, { before, quote, feed, others }: Limits): StoredTerms {
  const initialPpm = initialRate === undefined ? before.initialPpm : parsePercent(initialRate, "the initial rate");
  const least = Math.max(INITIAL_PPM_MIN, parsePercent(feed.jumpLimit, "the jump limit"));
  if (initialPpm < least || initialPpm > INITIAL_PPM_MAX)
    throw new InputError(
      `the initial rate must be from ${formatPercent(least)} to ${formatPercent(INITIAL_PPM_MAX)}, since the feed's jump limit is ${feed.jumpLimit}`,
    );
  const takerPpm = takerFee === undefined ? before.takerPpm : parsePercent(takerFee, "the taker fee");
  const ppm = makerFee === undefined ? before.makerPpm - before.rebatePpm : parseMakerFee(makerFee);
  const makerPpm = Math.max(0, ppm);
  const rebatePpm = Math.max(0, -ppm);
  const feeMax = Math.min(FEE_PPM_MAX, Math.floor(initialPpm / 4));
  if (Math.max(takerPpm, makerPpm) > feeMax)
    throw new InputError(`the ${takerPpm > feeMax ? "taker" : "maker"} fee must be at most ${formatPercent(feeMax)} at this initial rate`);
  if (rebatePpm > takerPpm) throw new InputError(`the maker's rebate must be at most the taker fee, ${formatPercent(takerPpm)}`);
  const capUnits = cap === undefined ? before.capUnits : capOf(quote, cap);
  const left = others.reduce((units, each) => units - (each.asset === quote.asset ? each.capUnits : 0), Math.floor(CAPS_MAX / quote.unit));
  const most = Math.min(left, 2 ** 32 - 1);
  if (capUnits > most) throw new InputError(`the cap must be at most ${formatGrains(quote, most * quote.unit)} ${quote.symbol}`);
  return { initialPpm, capUnits, takerPpm, makerPpm, rebatePpm };
}

export function capOf(quote: TradedAsset, cap: string): number {
  const grains = grainsOrZeroOf(quote, cap, "cap");
  if (grains % quote.unit === 0) return grains / quote.unit;
  throw inputError(`The cap must be a multiple of ${formatGrains(quote, quote.unit)} ${quote.symbol}.`);
}
