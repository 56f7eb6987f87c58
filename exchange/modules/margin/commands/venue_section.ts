/** The section `perpetuals` of a venue file: the contracts, with their margin, caps and fees. */

import { parseUtcTime } from "../../../../command/utc_time.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { fittingListOf } from "../../../../node/config/genesis_list.ts";
import { formatPercent, formatSteps, formatUnits, parseCount, parseDecimal, stepOfDecimals } from "../../../../types/assets/units.ts";
import type { FeeLevel } from "../../../../types/markets/parameters.ts";
import { meantHint } from "../../../../types/near.ts";
import { decimalsFor, stepFor } from "../../../types/markets/price_steps.ts";
import * as field from "../../../venue_file/fields.ts";
import { at, refuse } from "../../../venue_file/mistakes.ts";
import type { PriceStep } from "../../../venue_file/review.ts";
import { defineSection, type SectionResult, type SectionScope } from "../../../venue_file/venue.ts";
import { quoteNamed, section as spot, unitsIn } from "../../markets/commands/venue_section.ts";
import { section as feedsSection } from "../../oracles/commands/venue_section.ts";
import { margin } from "../api.ts";
import { CAPS_MAX, LOT_VALUE_MAX } from "../limits.ts";
import * as bounds from "../wire/contracts.ts";
import { FEE_TIERS_MAX, formatTiers } from "../wire/fee_tiers.ts";
import { MARGIN_KINDS, type MarginKind } from "../wire/query_outputs.ts";
import { makerSection } from "./maker/venue_section.ts";
import { portfolioWarningOf } from "./segregation_text.ts";

export interface PerpetualsDetails {
  /** In a genesis their markets' numbers follow those of the spot markets, in this order. */
  readonly contracts: readonly bounds.ParsedContract[];
  readonly margin: MarginKind;
  /** False: `margin` is the default for a chain that gets perpetuals now, and one that has them keeps its kind. */
  readonly isMarginNamed: boolean;
  /** X425: for the switch of a running venue. */
  readonly lastDayMs: number | undefined;
  /** By feed, the prices of contracts that are to be delisted. They are not among `contracts`. */
  readonly settlements: ReadonlyMap<string, string>;
  /** The feeds of the contracts for which the file names no lot. */
  readonly defaultLots: readonly string[];
  /** Of all contracts. */
  readonly fees: Readonly<Record<"takerPpm" | "makerPpm" | "rebatePpm", number>>;
  /** X239: by ascending volume. */
  readonly tiers: readonly FeeLevel[];
}

const STEPS_END = 2 ** 48;
/** By default one lot at one tick is worth 10^-5, and a lot is at least 10^-3. */
const DEFAULT_DIGITS = { tickValue: 5, lot: 3 } as const;

const contract = field.keys({
  tick: field.decimal.optional().describe("The step of prices. By default the last decimal of the feed."),
  lot: field.decimal
    .optional()
    .describe(
      "The step of sizes. It can only grow, together with a change of the tick. By default 0.001, or more for a feed with over two decimals. An open contract keeps its own, if that fits the tick.",
    ),
  initialMargin: field
    .percent(bounds.INITIAL_PPM_MIN, bounds.INITIAL_PPM_MAX)
    .prefault(formatPercent(bounds.INITIAL_PPM_DEFAULT))
    .describe("10% allows a leverage of 10. Positions are liquidated at half of it. It must be at least the feed's jump limit."),
  openInterestCap: field.amount
    .optional()
    .describe("The most that all long positions may be worth. By default 10,000,000 in the fee asset's worth."),
  settleAt: field.decimal.optional().describe("Delists the contract at this price, which must lie within its marks before the halt."),
  asset: field.symbol.optional().describe("The asset of margin and profit. By default the one after the slash."),
  isolated: field.flag
    .prefault(false)
    .describe("An account that holds it can hold nothing else, so its losses reach no other contract's fund. For a risky underlying."),
});

const marginKind = field.scalar(MARGIN_KINDS.toReversed().join(" or "), { type: "string", enum: MARGIN_KINDS }, (given) =>
  MARGIN_KINDS.find((kind) => kind === given.toLowerCase()),
);
const day = field.scalar("a day such as 2027-06-30, or a time such as 2027-06-30T08:00Z", { type: "string" }, parseUtcTime);

const feeTier = field.keys({
  from: field.amount.describe("The 30-day volume from which the tier applies, in the fee asset."),
  taker: field.percent(0, bounds.FEE_PPM_MAX).describe("The taker fee."),
  maker: field.percent(-bounds.FEE_PPM_MAX, bounds.FEE_PPM_MAX).describe("The maker fee. A negative one is a rebate."),
});

const schema = field
  .keys({
    margin: marginKind
      .optional()
      .describe(
        "With segregated, an account holds perpetuals, or futures and options, or collateral. With portfolio it may mix them, which is experimental. By default a new chain gets segregated, and a running one keeps its kind.",
      ),
    lastDay: day
      .optional()
      .describe(
        "For a running venue that switches to segregated. From its start in UTC, old series are settled and debtors' positions closed.",
      ),
    contracts: field
      .named(field.PAIR, contract, bounds.CONTRACTS_MAX)
      .prefault({})
      .describe("The contracts, each by the name of its feed."),
    takerFee: field
      .percent(0, bounds.FEE_PPM_MAX)
      .prefault(formatPercent(bounds.DEFAULT_CONTRACT_FEES.takerPpm))
      .describe("The taker fee of all contracts."),
    makerFee: field
      .percent(-bounds.FEE_PPM_MAX, bounds.FEE_PPM_MAX)
      .prefault(formatPercent(bounds.DEFAULT_CONTRACT_FEES.makerPpm))
      .describe("The maker fee of all contracts. A negative one is a rebate."),
    feeTiers: field
      .list(feeTier, { min: 0, max: FEE_TIERS_MAX })
      .prefault([])
      .describe("Lower fees for traders with volume, by ascending volume. They hold for perpetuals, futures and options."),
  })
  .describe("Perpetual futures on the feeds.");

export const section = defineSection({
  key: "perpetuals",
  schema,
  service: makerSection,
  example: `# Perpetual futures, each on the feed of the same name. Traders know this one as BTC-PERP.
perpetuals:
  # An account holds perpetuals, or options, or collateral, so that losses stay within one product.
  margin: segregated
  takerFee: 0.045%
  makerFee: 0.01%
  # Lower fees by a trader's volume in 30 days:
  # feeTiers:
  #   - { from: 5000000 USD, taker: 0.04%, maker: 0.005% }
  contracts:
    BTC/USD:
      tick: 0.5
      lot: 0.001
      # 10% allows a leverage of 10, and positions are liquidated at half of it. Keep it above the
      # worst move of the price in two seconds.
      initialMargin: 10%
      # The most that all long positions may be worth. Keep it at twice what you expect.
      openInterestCap: 10000000 USD
      # For a risky underlying, whose losses must not reach another contract's insurance fund:
      # isolated: true
`,
  resolve(given, scope) {
    const { takerFee, makerFee } = given;
    if (-makerFee > takerFee) refuse(["makerFee"], "the taker fee must cover the rebate");
    if (given.lastDay !== undefined && given.margin !== "segregated") refuse(["lastDay"], 'needs "margin: segregated" beside it');
    const fees = { takerPpm: takerFee, makerPpm: Math.max(0, makerFee), rebatePpm: Math.max(0, -makerFee) };
    const capGrains = new Map<number, bigint>();
    const settlements = new Map(
      given.contracts.flatMap(([feed, { settleAt }]) => (settleAt === undefined ? [] : [[feed, settleAt] as const])),
    );
    const kept = given.contracts.filter(([feed]) => !settlements.has(feed));
    const contracts = kept.map(([feed, terms]) =>
      at(["contracts", feed], () => {
        const { listed, unitGrains } = contractOf(feed, terms, scope);
        if (4 * Math.max(takerFee, makerFee) > listed.initialPpm)
          refuse(["initialMargin"], "must be at least four times the taker and the maker fee");
        const grains = (capGrains.get(listed.asset) ?? 0n) + BigInt(listed.capUnits) * unitGrains;
        if (grains > CAPS_MAX) refuse(["openInterestCap"], "the caps in this asset add up to more than the markets can count; lower them");
        capGrains.set(listed.asset, grains);
        return listed;
      }),
    );
    const tiers = tiersOf(given, scope);
    const whole = [...formatTiers(tiers), bounds.formatContractList(contracts)].filter((items) => items !== "").join(",");
    const list = at(["contracts"], () =>
      fittingListOf(whole, {
        bytesMax: bounds.CONTRACT_LIST_BYTES_MAX,
        isRunning: scope.isRunning,
        adviceFor: (count) => `${count - tiers.length} of these contracts; open the others later with "sealstone perp contract open"`,
      }),
    );
    at(["contracts"], () => bounds.parseContractList(whole));
    const defaultLots = kept.flatMap(([feed, { lot }]) => (lot === undefined ? feed : []));
    const kind = given.margin ?? (scope.hasEarlierDefaults ? "portfolio" : "segregated");
    const choice = { margin: kind, isMarginNamed: given.margin !== undefined, lastDayMs: given.lastDay };
    const details: PerpetualsDetails = { contracts, ...choice, settlements, defaultLots, fees, tiers };
    const priceSteps = kept.map(([feed, { tick }], index) => ({
      ...priceStepOf(feed, tick, scope),
      initialPpm: contracts[index]?.initialPpm,
    }));
    const message = portfolioWarningOf(
      choice,
      scope.apis.map(({ name }) => name),
    );
    const warnings = message === undefined || scope.isRunning ? [] : [{ path: ["margin"], message }];
    const { parameters } = plannedModuleOf(margin, { contracts: list, ...fees, margin: kind });
    return { details, priceSteps, warnings, parameters, needs: needsOf(details) };
  },
});

function needsOf({ margin: kind, contracts }: PerpetualsDetails): SectionResult["needs"] {
  if (kind === "segregated") return { revision: 3, what: '"margin: segregated"' };
  return contracts.some(({ isIsolated }) => isIsolated) ? { revision: 3, what: '"isolated: true"' } : undefined;
}

function priceStepOf(pair: string, tick: string | undefined, scope: SectionScope): PriceStep {
  const { decimals = 0, mockPrice } = scope.detailsOf(feedsSection).feeds.find(({ symbol }) => symbol === pair) ?? {};
  const adviceFor = (price: string): string =>
    `"tick: ${stepFor(price)}"${decimalsFor(price) > decimals ? `, and "decimals: ${decimalsFor(price)}" for its feed` : ""}`;
  return {
    path: ["contracts", pair, "tick"],
    pair,
    step: tick ?? formatUnits(1, decimals),
    isDefault: tick === undefined,
    mockPrice,
    adviceFor,
  };
}

function tiersOf({ takerFee, makerFee, feeTiers }: ReturnType<typeof schema.parse>, scope: SectionScope): readonly FeeLevel[] {
  let before = { fromUnits: 0, takerPpm: takerFee, makerPpm: makerFee };
  return feeTiers.map(({ from, taker, maker }, index) =>
    at(["feeTiers", index], () => {
      const fromUnits = at(["from"], () => unitsIn(from, quoteNamed(scope.feeAsset, scope.detailsOf(spot).quotes), 32));
      if (fromUnits <= before.fromUnits) refuse(["from"], "must be above 0, and above that of the tier before");
      if (taker > before.takerPpm) refuse(["taker"], `must be at most ${formatPercent(before.takerPpm)}, since a tier only lowers fees`);
      if (maker > before.makerPpm) refuse(["maker"], `must be at most ${formatPercent(before.makerPpm)}, since a tier only lowers fees`);
      if (-maker > taker) refuse(["maker"], "the taker fee must cover the rebate");
      before = { fromUnits, takerPpm: taker, makerPpm: maker };
      return before;
    }),
  );
}

function contractOf(symbol: string, given: ReturnType<typeof contract.parse>, scope: SectionScope) {
  const { feeds } = scope.detailsOf(feedsSection);
  const symbols = feeds.map((each) => each.symbol);
  const { decimals, jumpPpm } =
    feeds.find((each) => each.symbol === symbol) ??
    refuse([], `there is no feed ${symbol}${meantHint(symbol, symbols)}; list it under "feeds.prices"`);
  if (given.initialMargin < jumpPpm) refuse(["initialMargin"], `must be at least ${formatPercent(jumpPpm)}, the jump limit of the feed`);
  const quote = at(["asset"], () =>
    quoteNamed(scope.asset(given.asset ?? symbol.slice(symbol.indexOf("/") + 1)), scope.detailsOf(spot).quotes),
  );
  const lotDigits = Math.min(DEFAULT_DIGITS.lot, DEFAULT_DIGITS.tickValue - decimals);
  const {
    tick = formatUnits(1, decimals),
    lot = lotDigits < 0 ? `${10n ** BigInt(-lotDigits)}` : formatUnits(1, lotDigits),
    openInterestCap,
  } = given;
  const ticks = at(["tick"], () =>
    parseCount(tick, stepOfDecimals(decimals), `the feed has ${decimals} decimals, and the tick`, STEPS_END),
  );
  const size = parseDecimal(lot, "the lot");
  if (size.numerator === 0n || size.numerator >= STEPS_END || size.denominator > 10n ** BigInt(bounds.SIZE_DECIMALS_MAX))
    refuse(["lot"], `must be above 0, with at most 14 significant digits and ${bounds.SIZE_DECIMALS_MAX} decimals`);
  const { grain, unit } = quote;
  const worth = BigInt(ticks) * size.numerator * grain.denominator;
  const divisor = 10n ** BigInt(decimals) * size.denominator * grain.numerator;
  if (worth % divisor !== 0n)
    refuse([], `tick times lot must be a multiple of ${formatSteps(1n, grain)} ${quote.symbol}; raise one of them`);
  if (worth / divisor >= LOT_VALUE_MAX) refuse([], "tick times lot is too large; lower one of them");
  const capUnits =
    openInterestCap === undefined ? bounds.CAP_UNITS_DEFAULT : at(["openInterestCap"], () => unitsIn(openInterestCap, quote, 32));
  const listed = {
    feed: symbol,
    asset: quote.asset,
    lot,
    tick,
    initialPpm: given.initialMargin,
    capUnits,
    ...(given.isolated && { isIsolated: true }),
  };
  return { listed, unitGrains: unit.numerator / grain.numerator };
}
