/** The part of a genesis template that is written in symbols and decimals: `assets[].symbol`, balances such as "1000 USD", fees in
 *  percent, and the markets to open. It becomes the whole numbers, the plan and the listings of a genesis. */

import * as z from "zod";
import { withLatestMarkets } from "../../crypto/planned_markets.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { type NamedAsset, planListings } from "../../exchange/types/markets/listing.ts";
import { venue } from "../../exchange/types/venue/venue.ts";
import { venueKeysSchema } from "../../exchange/venue_file/venue_keys.ts";
import {
  type AssetSymbol,
  formatSymbolList,
  isSymbol,
  SYMBOL_LIST_BYTES_MAX,
  SYMBOL_RULE,
  skeletonOf,
  symbols,
} from "../../types/assets/symbols.ts";
import { InputError, parsePercent, parseUnits } from "../../types/assets/units.ts";
import { FEE_LEVELS_MAX, GENESIS_BALANCES_MAX, type Genesis, type GenesisAsset, type GenesisBalance } from "../../types/genesis.ts";
import type { AccountId } from "../../types/ids.ts";
import { DEFAULT_MARKET_FIGURES, type FeeLevel, LISTED_MARKETS_MAX, type MarketParameters } from "../../types/markets/parameters.ts";
import { baseVersionOf } from "../../types/modules/base_version.ts";
import type { UpgradePlan } from "../../types/modules/upgrade_plan.ts";
import { atVersion } from "../../types/modules/versions.ts";
import { meantHint } from "../../types/near.ts";
import { assetFields, balanceFields, definedOf, hex, integer, marketsFields, strict } from "./genesis_file.ts";
import { fittingListOf } from "./genesis_list.ts";

const symbolError = `must be ${SYMBOL_RULE}`;
const decimal = z.union([z.string(), z.number()], { error: 'must be a decimal such as "0.01"' });
const percentError = 'must be a percentage such as "0.05%"';
const percent = z.string({ error: percentError }).regex(/^-?[\d.]+ ?%$/, { error: percentError });
const amountError = 'must be a decimal and a symbol, such as "1000.5 USD"';

export const templateAsset = strict({
  ...assetFields,
  symbol: z
    .string({ error: symbolError })
    .refine(isSymbol, { error: symbolError })
    .optional()
    .describe(`Such as "USD": ${SYMBOL_RULE}. Any symbol activates the module \`symbols\`.`),
});

const namedBalance = strict({
  account: balanceFields.account,
  amount: z
    .string({ error: amountError })
    .regex(/^\S+ +\S+$/, { error: amountError })
    .describe('A decimal and a symbol, such as "1000.5 USD".'),
});
const numberedBalance = strict(balanceFields);

/** A union would report only that no alternative fits, so the key `asset` chooses one. */
export const templateBalances = z
  .array(
    z
      .unknown()
      .meta({
        description: 'Either `{ account, amount: "1000.5 USD" }`, or `{ account, asset, amount }` with the amount in smallest units.',
      })
      .transform((item, context) => {
        const { asset, amount } = Object(item) as Readonly<Record<string, unknown>>;
        const result = (asset === undefined && /[A-Za-z]/.test(String(amount ?? "")) ? namedBalance : numberedBalance).safeParse(item);
        for (const { path, message } of result.error?.issues ?? []) context.addIssue({ code: "custom", path, message });
        return result.data ?? z.NEVER;
      }),
  )
  .max(GENESIS_BALANCES_MAX);

export const templateMarkets = strict({
  ...strict(marketsFields).partial().shape,
  venue: marketsFields.venue,
  version: integer(1, 2).optional().describe("The version of the rules. By default the latest."),
  signers: venueKeysSchema.optional().describe("Puts the venue's powers under several keys and a delay. It activates the module `venue`."),
  fees: z
    .array(
      strict({
        from: integer(0, Number.MAX_SAFE_INTEGER).default(0).describe("The 30-day volume from which this tier applies, in units."),
        taker: percent.describe('The taker fee, such as "0.05%".'),
        maker: percent.describe("The maker fee. A negative one is a rebate."),
      }),
      { error: 'must be a list such as [{ "taker": "0.05%", "maker": "0.01%" }]' },
    )
    .min(1)
    .max(FEE_LEVELS_MAX)
    .optional()
    .describe("The fee tiers in percent, in place of `feeLevels`."),
  list: z
    .array(
      strict({
        symbol: z.string({ error: 'must be two symbols such as "ETH/USD"' }).describe('BASE/QUOTE, such as "ETH/USD".'),
        tick: decimal.describe("The step of prices, in the quote asset."),
        lot: decimal.describe("The step of sizes, in the base asset."),
        minimum: decimal
          .optional()
          .describe("The least value of an order, in the quote asset; 10 by default. Markets with one quote asset share it."),
      }),
    )
    .max(LISTED_MARKETS_MAX)
    .optional()
    .describe("The markets that are open from the start. They are numbered from 1 in this order."),
});

export const templateRegistrar = hex(32)
  .optional()
  .describe("The account that may give assets symbols. By default the venue, or else the issuer of the fee asset.");

interface VenueTemplate {
  readonly parameters: { readonly feeAsset: number };
  readonly assets: readonly z.output<typeof templateAsset>[];
  readonly balances: z.output<typeof templateBalances>;
  readonly markets?: z.output<typeof templateMarkets> | undefined;
  readonly registrar?: string | undefined;
  readonly plan?: UpgradePlan | undefined;
  readonly modules?: readonly unknown[] | undefined;
}

type Resolved = Pick<Genesis, "assets" | "balances" | "markets" | "listings" | "plan">;
/** Runs one conversion. Its InputError is reported at this path of the file, and the result is then undefined. */
type At = <T>(path: readonly (string | number)[], convert: () => T) => T | undefined;

/** About ten times the default cost of an account. */
const DEFAULT_MARKETS = { subaccountFee: 10_000n, ...DEFAULT_MARKET_FIGURES };

/** Gives the versions that repeat an earlier chain id. `readTemplate` raises them for a new chain (UP17). */
export function resolveVenue(template: VenueTemplate, context: z.RefinementCtx): Resolved {
  const at: At = (path, convert) => {
    try {
      return convert();
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      context.addIssue({ code: "custom", path: [...path], message: error.message });
      return undefined;
    }
  };
  const assets = template.assets.map(({ asset, decimals, issuer }): GenesisAsset => ({ asset, decimals, issuer: issuer as AccountId }));
  const named = template.assets.flatMap(({ asset, decimals, symbol }) => (symbol === undefined ? [] : { asset, decimals, symbol }));
  const balances = template.balances.flatMap((balance, index) => at(["balances", index, "amount"], () => balanceOf(balance, named)) ?? []);
  const markets = template.markets && marketsOf(template.markets, named, at);
  const feeIssuer = assets.find(({ asset }) => asset === template.parameters.feeAsset)?.issuer;
  const registrar = (template.registrar ?? template.markets?.venue ?? feeIssuer) as AccountId | undefined;
  // Without the fee asset there is no default registrar, and the ledger refuses the genesis with a hint of its own.
  const hasSymbols = registrar !== undefined && (named.length > 0 || template.registrar !== undefined);
  const plan = hasSymbols ? at(["assets"], () => withSymbols(template.plan, { registrar, assets: named })) : template.plan;
  const resolved = { assets, balances, ...markets, ...(plan === undefined ? {} : { plan }) };
  const chosen = { ...(template.modules?.length ? { version: 2 } : {}), ...template.markets };
  return at(["markets", "version"], () => withMarketsPlan(resolved, chosen)) ?? resolved;
}

/** UP11: a genesis that needs a plan or listings anyway, which release 0.2.0 cannot read, begins with version 2 of the markets. */
function withMarketsPlan(genesis: Resolved, { version, signers }: Partial<z.output<typeof templateMarkets>>): Resolved {
  if (version === 1 && signers !== undefined) throw new InputError('"signers" needs version 2');
  const isReleasedFormat = genesis.plan === undefined && genesis.listings === undefined && signers === undefined;
  if (version === 1 || (version === undefined && isReleasedFormat)) return genesis;
  const latest = withLatestMarkets(genesis, version ?? 2);
  if (signers === undefined || latest.plan === undefined) return latest;
  if (latest.plan.modules.some(({ id }) => id === venue.id))
    throw new InputError(`"plan" names module ${venue.id} already; drop "signers"`);
  const modules = [...latest.plan.modules, plannedModuleOf(atVersion(venue, baseVersionOf(venue)), signers)].sort(
    (left, right) => left.id - right.id,
  );
  return { ...latest, plan: { ...latest.plan, modules } };
}

/** The genesis plan that also activates the symbols module with these symbols (SY3). Throws InputError. */
export function withSymbols(
  plan: UpgradePlan | undefined,
  { registrar, assets }: { readonly registrar: AccountId; readonly assets: readonly AssetSymbol[] },
): UpgradePlan {
  if (plan?.modules.some(({ id }) => id === symbols.id))
    throw new InputError(`"plan" names module ${symbols.id} already; give symbols here or there`);
  const modules = [...(plan?.modules ?? []), plannedModuleOf(symbols, { registrar, assets: symbolListOf(assets) })];
  return { name: plan?.name ?? symbols.name, sequence: 0, height: 0, modules: modules.sort((left, right) => left.id - right.id) };
}

/** The parameter `assets` of the symbols module. Throws InputError. */
export function symbolListOf(assets: readonly AssetSymbol[], { isRunning } = { isRunning: false }): string {
  for (const [skeleton, alike] of Map.groupBy(assets, ({ symbol }) => skeletonOf(symbol))) {
    const [first, second] = alike.map(({ symbol }) => symbol);
    if (second !== undefined)
      throw new InputError(first === second ? `two assets are called ${first}` : `${first} and ${second} both look like ${skeleton}`);
  }
  return fittingListOf(formatSymbolList(assets), {
    bytesMax: SYMBOL_LIST_BYTES_MAX,
    isRunning,
    adviceFor: (count) => `${count} of these symbols; give the others later with "sealstone asset name"`,
  });
}

function balanceOf(balance: VenueTemplate["balances"][number], named: readonly NamedAsset[]): GenesisBalance {
  const account = balance.account as AccountId;
  if ("asset" in balance) return { ...balance, account };
  const [decimal = "", symbol = ""] = balance.amount.split(/ +/);
  const { asset, decimals } = assetNamed(symbol, named);
  const amount = parseUnits(decimal, decimals);
  if (amount >= 2n ** 128n) throw new InputError("must be below 2^128 smallest units");
  return { account, asset, amount };
}

function marketsOf(
  { fees, list = [], version: _version, signers: _signers, ...chosen }: z.output<typeof templateMarkets>,
  named: readonly NamedAsset[],
  at: At,
): Pick<Genesis, "markets" | "listings"> {
  const feeLevels = at(["markets", "fees"], () => {
    if (fees !== undefined && chosen.feeLevels !== undefined) throw new InputError('give "fees" or "feeLevels", not both');
    return fees?.map(({ from, taker, maker }): FeeLevel => ({ fromUnits: from, takerPpm: ppmOf(taker), makerPpm: ppmOf(maker) }));
  });
  const markets: MarketParameters = {
    ...DEFAULT_MARKETS,
    ...definedOf({ ...chosen, feeLevels: feeLevels ?? chosen.feeLevels }),
    venue: chosen.venue as AccountId,
  };
  const seen = new Set<string>();
  const requests = list.flatMap(({ symbol, ...sizes }, index) => {
    const pair = at(["markets", "list", index, "symbol"], () => {
      const [base, quote, ...more] = symbol.toUpperCase().split(/[/-]/);
      if (base === undefined || quote === undefined || more.length > 0) throw new InputError('must be two symbols such as "ETH/USD"');
      if (seen.has(`${base}/${quote}`)) throw new InputError(`${base}/${quote} is listed twice`);
      seen.add(`${base}/${quote}`);
      return { base: assetNamed(base, named), quote: assetNamed(quote, named) };
    });
    return pair === undefined ? [] : { ...pair, ...sizes };
  });
  // The ledger refuses an `orderUnitsMin` of 0 with a hint of its own.
  if (requests.length === 0 || markets.orderUnitsMin === 0) return { markets };
  return { markets, listings: at(["markets", "list"], () => planListings(requests, markets)) };
}

function assetNamed(text: string, named: readonly NamedAsset[]): NamedAsset {
  const found = named.find(({ symbol }) => symbol === text.toUpperCase());
  if (found !== undefined) return found;
  const known = named.map(({ symbol }) => symbol);
  throw new InputError(`no asset in "assets" has the symbol ${JSON.stringify(text)}${meantHint(text.toUpperCase(), known)}`);
}

const ppmOf = (text: string): number =>
  text.startsWith("-") ? 0 - parsePercent(text.slice(1), "the rebate") : parsePercent(text, "the fee");
