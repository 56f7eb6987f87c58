/** X239: the fee tiers of derivatives in decimals: an account's rates, and the venue's changes. */

import { asInput } from "../../../../client/modules/assets.ts";
import { checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { OperationOptions } from "../../../../client/modules/interface.ts";
import { formatPercent, parsePercent } from "../../../../client/units.ts";
import { ZERO_HASH } from "../../../../types/ids.ts";
import { findMarket, formatGrains, type TradedAsset } from "../../../client/catalog.ts";
import { decimalOf, SEND_KEYS } from "../../../client/markets/context.ts";
import { requireFeature } from "../../../client/markets/features.ts";
import { type Governed, govern } from "../../venue/client/govern.ts";
import { FEE_PPM_MAX } from "../wire/contracts.ts";
import { FEE_TIERS_MAX, isTierValid, parseMakerFee, type Rates, ratesAt, tierFieldsOf } from "../wire/fee_tiers.ts";
import { grainsOf, type MarginContext, type OfAnyAccount } from "./context.ts";
import { READ } from "./reads.ts";
import type { MarginAccountId, Output } from "./views.ts";

/** Percentages such as "0.04%". A negative maker fee is a rebate. */
type Fees = Readonly<Record<"takerFee" | "makerFee", string>>;

export interface FeesView {
  /** The symbol of the asset in which the volumes are. */
  readonly asset: string;
  /** What the account has traded in this period of 30 days, or in the last one if that is more. */
  readonly volume: string;
  /** By the volume from which each applies. */
  readonly tiers: readonly (Fees & { readonly volume: string })[];
  /** What the account pays now in each perpetual of that asset. */
  readonly contracts: readonly (Fees & { readonly market: number; readonly symbol: string })[];
}

interface OfVolumeAsset {
  /** Default: the one in which all contracts are quoted. */
  readonly asset?: string | number | undefined;
}

/** A tier is named by its volume, such as "5000000". In another quote asset it has the same multiple of the minimum order. */
type OfTier = OfVolumeAsset & OperationOptions & { readonly volume: string };

export interface FeesClient {
  /** The fee tiers, and an account's volume and rates. A client without an account gets the rates of a new one. */
  fees(account?: OfAnyAccount & OfVolumeAsset): Promise<FeesView>;
  /** For a key of the venue: adds a tier for all derivatives or replaces the one with this volume, or announces that. */
  setFeeTier(tier: OfTier & Fees): Promise<Governed>;
  removeFeeTier(tier: OfTier): Promise<Governed>;
}

const NOBODY = { owner: ZERO_HASH as string, subaccount: 0 } as MarginAccountId;

export async function feeTiersOf(context: MarginContext, account = NOBODY): Promise<Output<"feeTiers"> | undefined> {
  return orThrow(await context.module.feeTiers(account), READ).value;
}

export function feesClientOf(context: MarginContext): FeesClient {
  return {
    fees: (request = {}) => fees(context, request),
    async setFeeTier(request) {
      const example = 'setFeeTier({ volume: "5000000", takerFee: "0.04%", makerFee: "0.005%" })';
      checkKeys(request, ["volume", "asset", "takerFee", "makerFee", ...SEND_KEYS], example);
      const { volume: _, asset: __, takerFee, makerFee, ...how } = request;
      const takerPpm = asInput(() => parsePercent(decimalOf(takerFee, "takerFee"), "the taker fee"));
      const makerPpm = asInput(() => parseMakerFee(decimalOf(makerFee, "makerFee")));
      const { fromUnits, isListed, count } = await findTier(context, request);
      const tier = { fromUnits, takerPpm, makerPpm };
      if (!isTierValid(tier)) throw inputError(`A fee must be at most ${formatPercent(FEE_PPM_MAX)}, and a rebate at most the taker fee.`);
      if (!isListed && count >= FEE_TIERS_MAX) throw inputError(`There can be at most ${FEE_TIERS_MAX} tiers. Remove one first.`);
      return govern(context.client, await context.operation({ name: "setFeeTier", input: tierFieldsOf(tier) }), how);
    },
    async removeFeeTier(request) {
      checkKeys(request, ["volume", "asset", ...SEND_KEYS], 'removeFeeTier({ volume: "5000000" })');
      const { volume, asset: _, ...how } = request;
      const { fromUnits, isListed } = await findTier(context, request);
      if (!isListed) throw inputError(`No tier begins at ${volume}. See \`sealstone perp fees\`.`);
      return govern(context.client, await context.operation({ name: "removeFeeTier", input: { fromUnits } }), how);
    },
  };
}

async function fees(context: MarginContext, request: OfAnyAccount & OfVolumeAsset): Promise<FeesView> {
  checkKeys(request, ["owner", "subaccount", "asset"], "fees({ subaccount: 2 })");
  const account = request.owner === undefined && context.client.account === undefined ? undefined : await context.accountOf(request);
  const [stored, health, listed] = await Promise.all([
    feeTiersOf(context, account),
    account && context.health(account),
    context.contracts(),
  ]);
  const quote = await context.asset(request.asset ?? health?.asset);
  const { tiers = [], volume: traded = 0 } = stored ?? {};
  const volume = health?.asset === quote.asset ? traded : 0;
  const contracts = await context.lookUp((catalog) =>
    listed
      .filter(({ asset }) => asset === quote.asset)
      .map((each) => ({
        market: each.market,
        symbol: findMarket(catalog, each.market).symbol,
        ...feesOf(ratesAt(each, tiers, volume / quote.unit)),
      })),
  );
  const shown = tiers.map((tier) => ({ volume: volumeOf(quote, tier.fromUnits), ...feesOf(tier) }));
  return { asset: quote.symbol, volume: formatGrains(quote, volume), tiers: shown, contracts };
}

const feesOf = ({ takerPpm, makerPpm }: Rates): Fees => ({ takerFee: formatPercent(takerPpm), makerFee: formatPercent(makerPpm) });

export const volumeOf = (quote: TradedAsset, units: number): string => formatGrains(quote, BigInt(units) * BigInt(quote.unit));

async function findTier(context: MarginContext, { volume, asset }: OfTier) {
  await requireFeature(context, "feeTiers", "A fee tier on derivatives");
  const [quote, stored] = await Promise.all([context.asset(asset), feeTiersOf(context)]);
  if (quote.unit === 0) throw inputError(`No market is quoted in ${quote.symbol}. Give the volume in a quote asset.`);
  const fromUnits = grainsOf(quote, volume, "volume") / quote.unit;
  if (!Number.isInteger(fromUnits) || fromUnits >= 2 ** 32)
    throw inputError(`The volume must be a multiple of ${volumeOf(quote, 1)} ${quote.symbol}, up to ${volumeOf(quote, 2 ** 32 - 1)}.`);
  const tiers = stored?.tiers ?? [];
  return { fromUnits, isListed: tiers.some((each) => each.fromUnits === fromUnits), count: tiers.length };
}
