/** The maker's settings. The section `maker` of a venue file and the program's own file have the same keys. */

import type * as z from "zod";
import { formatDuration } from "../../../../../command/duration.ts";
import { formatPercent, parseCount, type Step } from "../../../../../types/assets/units.ts";
import * as field from "../../../../venue_file/fields.ts";
import { at, refuse } from "../../../../venue_file/mistakes.ts";
import { MARGIN_SUBACCOUNT } from "../../client/terms.ts";
import { MARKETS_MAX, type MakerTerms, type QuoteTerms } from "./strategy.ts";

const PPM = 1_000_000;

const quoteShape = {
  spread: field.percent(1, 10_000).optional().describe("The distance of the best bid and ask from the index. By default 0.05%."),
  skew: field.percent(0, 50_000).optional().describe("How far all quotes move against a position at its limit. By default the spread."),
  layers: field.whole(1, 8).optional().describe("The quotes on each side. The nth is n² spreads from the index. By default 3."),
  size: field.amount.optional().describe("The most that one quote is worth. By default what the limits leave."),
  positionMax: field.amount.optional().describe("The most that quotes may build up in one market. By default what the loss limit leaves."),
  stressMove: field
    .percent(50_000, PPM)
    .optional()
    .describe("The loss limit holds if the price moves so far against a position that nobody takes. By default 100%."),
};

export const MAKER_SHAPE = {
  capital: field.money.describe("What the maker deposits as margin. It quotes the perpetuals in this asset."),
  lossLimit: field.amount.optional().describe("How much of the capital it may lose. By default half."),
  backstop: field.percent(0, PPM).prefault("30%").describe("The share of the loss limit that is kept for taking over failing accounts."),
  ...quoteShape,
  markets: field
    .named(field.PAIR, field.keys(quoteShape), MARKETS_MAX)
    .prefault({})
    .describe(
      "The perpetuals by their feeds, each with the keys that differ there. By default all, also those that are listed later. An isolated one is quoted only if it stands here alone.",
    ),
  slippage: field.percent(0, 50_000).prefault("0.5%").describe("How far from the index it closes a position that is above its limit."),
  priceAgeMax: field.duration("ms", 2_000, 60_000).prefault("5s").describe("It stops quoting if its node's last block is older."),
  cancelAfter: field.duration("ms", 3_000, 60_000).prefault("10s").describe("The chain ends its orders if it is silent for so long."),
  subaccount: field.whole(0, 65_535).prefault(MARGIN_SUBACCOUNT).describe("Its margin account, which nothing else may use."),
};

const schema = field.keys(MAKER_SHAPE);

/** Its section of a venue file. */
export const MAKER_SECTION = {
  key: "maker",
  schema: field
    .keys({ account: field.accountName.prefault("market-maker").describe("The name of its account and of its folder."), ...MAKER_SHAPE })
    .describe("The venue's own market maker and backstop for perpetuals, `sealstone maker`."),
};

export type MakerSettings = z.output<typeof schema>;
type QuoteSettings = MakerSettings["markets"][number][1];

/** The asset of the capital. `grain` is its least step in the markets. */
export interface CapitalAsset {
  readonly symbol: string;
  readonly grain: Step;
}

/** For settings that a program makes. */
export const makerSettingsOf = (given: Readonly<Record<string, unknown>>): MakerSettings => schema.parse(given);

/** Throws KeyError. */
export function termsOf(settings: MakerSettings, asset: CapitalAsset): MakerTerms {
  const grainsOf = (key: string, amount: field.Amount): number =>
    at([key], () => parseCount(field.decimalIn(amount, asset), asset.grain, "the amount", 2 ** 50));
  function quoteTermsOf({ spread = 500, skew = spread, layers = 3, size, positionMax, stressMove = PPM }: QuoteSettings): QuoteTerms {
    return {
      spread: spread / PPM,
      skew: skew / PPM,
      layers,
      size: size === undefined ? Number.POSITIVE_INFINITY : grainsOf("size", size),
      positionMax: positionMax === undefined ? Number.POSITIVE_INFINITY : grainsOf("positionMax", positionMax),
      stressMove: stressMove / PPM,
    };
  }
  const capital = grainsOf("capital", settings.capital);
  const lossLimit = settings.lossLimit === undefined ? capital / 2 : grainsOf("lossLimit", settings.lossLimit);
  if (lossLimit > capital) refuse(["lossLimit"], "must be at most the capital");
  if (settings.cancelAfter <= settings.priceAgeMax) refuse(["cancelAfter"], "must be longer than priceAgeMax");
  return {
    capital,
    lossLimit,
    backstopShare: settings.backstop / PPM,
    defaults: quoteTermsOf(settings),
    markets: new Map(settings.markets.map(([feed, own]) => [feed, at(["markets", feed], () => quoteTermsOf({ ...settings, ...own }))])),
    slippage: settings.slippage / PPM,
    priceAgeMsMax: settings.priceAgeMax,
    cancelAfterMs: settings.cancelAfter,
    subaccount: settings.subaccount,
  };
}

/** VF32: these settings as a file of their own, which deployments of release 0.5.0 have. */
export function makerFileText(settings: MakerSettings): string {
  const money = (amount: field.Amount | undefined) => amount && `${amount.decimal} ${settings.capital.symbol}`;
  const percent = (ppm: number | undefined) => (ppm === undefined ? undefined : formatPercent(ppm));
  const pairsOf = (values: object) => Object.entries(values).flatMap(([key, value]) => (value === undefined ? [] : `${key}: ${value}`));
  const quoting = ({ spread, skew, layers, size, positionMax, stressMove }: QuoteSettings) => ({
    spread: percent(spread),
    skew: percent(skew),
    layers,
    size: money(size),
    positionMax: money(positionMax),
    stressMove: percent(stressMove),
  });
  const general = pairsOf({
    capital: money(settings.capital),
    lossLimit: money(settings.lossLimit),
    backstop: percent(settings.backstop),
    ...quoting(settings),
    slippage: percent(settings.slippage),
    priceAgeMax: formatDuration(settings.priceAgeMax),
    cancelAfter: formatDuration(settings.cancelAfter),
    subaccount: settings.subaccount,
  });
  const markets = settings.markets.map(([feed, own]) => `  ${feed}: { ${pairsOf(quoting(own)).join(", ")} }`);
  return [...general, ...(markets.length === 0 ? [] : ["markets:", ...markets]), ""].join("\n");
}
