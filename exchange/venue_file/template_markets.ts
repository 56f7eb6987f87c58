/** The key `markets` of a genesis template: fees in percent, the markets to open by their symbols, and the venue's keys. It becomes the
 *  whole numbers, the listings and the plan of a genesis. */

import * as z from "zod";
import { withLatestMarkets } from "../../crypto/planned_markets.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { definedOf, integer, marketsFields, strict } from "../../node/config/genesis_file.ts";
import { templateSchemaOf } from "../../node/config/genesis_template.ts";
import { type At, assetNamed, type MarketsKey, type Resolved } from "../../node/config/template_symbols.ts";
import { InputError, parsePercent } from "../../types/assets/units.ts";
import { FEE_LEVELS_MAX, type Genesis } from "../../types/genesis.ts";
import type { AccountId } from "../../types/ids.ts";
import { DEFAULT_MARKET_FIGURES, type FeeLevel, LISTED_MARKETS_MAX, type MarketParameters } from "../../types/markets/parameters.ts";
import { baseVersionOf } from "../../types/modules/base_version.ts";
import { isFirstVersion } from "../../types/modules/version_numbers.ts";
import { atVersion } from "../../types/modules/versions.ts";
import { type NamedAsset, planListings } from "../types/markets/listing.ts";
import { venue } from "../types/venue/venue.ts";
import { venueKeysSchema } from "./venue_keys.ts";

const decimal = z.union([z.string(), z.number()], { error: 'must be a decimal such as "0.01"' });
const percentError = 'must be a percentage such as "0.05%"';
const percent = z.string({ error: percentError }).regex(/^-?[\d.]+ ?%$/, { error: percentError });

const templateMarkets = strict({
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

/** About ten times the default cost of an account. */
const DEFAULT_MARKETS = { subaccountFee: 10_000n, ...DEFAULT_MARKET_FIGURES };

export const marketsKey: MarketsKey<z.output<typeof templateMarkets>> = {
  schema: templateMarkets,
  resolve(genesis, { section, named, hasModules, at }) {
    const resolved = { ...genesis, ...marketsOf(section, named, at) };
    const chosen = { ...(hasModules ? { version: 2 } : {}), ...section };
    return at(["markets", "version"], () => withMarketsPlan(resolved, chosen)) ?? resolved;
  },
};

/** A whole template that may have markets. */
export const venueTemplateSchema = templateSchemaOf(marketsKey);

/** UP11: a genesis that needs a plan or listings anyway, which release 0.2.0 cannot read, begins with version 2 of the markets. */
function withMarketsPlan(genesis: Resolved, { version, signers }: Partial<z.output<typeof templateMarkets>>): Resolved {
  if (isFirstVersion(version) && signers !== undefined) throw new InputError('"signers" needs version 2');
  const isReleasedFormat = genesis.plan === undefined && genesis.listings === undefined && signers === undefined;
  if (isFirstVersion(version) || (version === undefined && isReleasedFormat)) return genesis;
  const latest = withLatestMarkets(genesis, version ?? 2);
  if (signers === undefined || latest.plan === undefined) return latest;
  if (latest.plan.modules.some(({ id }) => id === venue.id))
    throw new InputError(`"plan" names module ${venue.id} already; drop "signers"`);
  const modules = [...latest.plan.modules, plannedModuleOf(atVersion(venue, baseVersionOf(venue)), signers)].sort(
    (left, right) => left.id - right.id,
  );
  return { ...latest, plan: { ...latest.plan, modules } };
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

const ppmOf = (text: string): number =>
  text.startsWith("-") ? 0 - parsePercent(text.slice(1), "the rebate") : parsePercent(text, "the fee");
