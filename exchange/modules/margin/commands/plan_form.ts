/** UP13: the contracts of a plan, as a list. */

import * as z from "zod";
import { strict } from "../../../../node/config/named_modules.ts";
import { assetNumber, decimal, feedSymbol, listField, type PlanForm, percent, whole } from "../../../../node/config/plan_values.ts";
import { formatPercent, InputError, parseDecimal, parseSteps, stepOfDecimals } from "../../../../types/assets/units.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import type { margin } from "../api.ts";
import * as bounds from "../wire/contracts.ts";
import { FEE_TIERS_MAX, isTierValid, parseTiers } from "../wire/fee_tiers.ts";
import { portfolioWarningOf } from "./segregation_text.ts";

const EXAMPLE = [{ feed: "ETH/USD", quote: "USD", lot: "0.01", tick: "0.1", initialMargin: "10%", capUnits: 2_000_000 }];

export const planForm: PlanForm<Values<typeof margin.parameters.fields>> = {
  fields: {
    contracts: listField({
      example: EXAMPLE,
      itemOf: (names) =>
        strict({
          feed: feedSymbol,
          quote: assetNumber(names),
          lot: decimal,
          tick: decimal,
          initialMargin: percent.default(bounds.INITIAL_PPM_DEFAULT),
          capUnits: whole.default(bounds.CAP_UNITS_DEFAULT),
          isolated: z.boolean({ error: "must be true or false" }).default(false),
        }).transform(({ quote, initialMargin, isolated, ...rest }) => ({
          ...rest,
          asset: quote,
          initialPpm: initialMargin,
          isIsolated: isolated,
        })),
      format: bounds.formatContractList,
    }),
  },
  newDefaults: { margin: "segregated" },
  warningOf: portfolioWarningOf,
  check({ contracts, takerPpm, makerPpm, rebatePpm }, names) {
    const [, symbol] = /(?:^|,)[^:,]+:(\d*[A-Za-z]\w*):/.exec(contracts) ?? [];
    if (symbol !== undefined)
      throw new InputError(
        `as one text, "contracts" takes the number of an asset, not ${symbol}; or write a list such as ${JSON.stringify(EXAMPLE)}`,
      );
    const tiers = parseTiers(contracts);
    if (tiers.length > FEE_TIERS_MAX || !tiers.every(isTierValid))
      throw new InputError(
        `give at most ${FEE_TIERS_MAX} fee tiers, each with a volume above 0, fees up to 1% and a rebate up to the taker fee`,
      );
    for (const { feed, asset, lot, tick, initialPpm, capUnits } of bounds.parseContractList(contracts)) {
      if (Math.max(asset, capUnits) >= 2 ** 32) throw new InputError(`the asset and the cap of ${feed} must be below 2^32`);
      if (parseDecimal(lot, "a lot").numerator * parseDecimal(tick, "a tick").numerator === 0n)
        throw new InputError(`the lot and the tick of ${feed} must be above 0`);
      const decimals = names.feeds?.find(({ symbol }) => symbol === feed)?.decimals;
      if (decimals !== undefined) parseSteps(tick, stepOfDecimals(decimals), `for the decimals of the feed ${feed}, the tick`);
      const least = bounds.INITIAL_PPM_MIN;
      const most = bounds.INITIAL_PPM_MAX;
      if (initialPpm < least || initialPpm > most)
        throw new InputError(`the initial margin of ${feed} must be from ${formatPercent(least)} to ${formatPercent(most)}`);
      const feePpmMax = Math.min(bounds.FEE_PPM_MAX, Math.floor(initialPpm / 4));
      if (Math.max(takerPpm, makerPpm) > feePpmMax) throw new InputError(`the fees of ${feed} must be at most ${formatPercent(feePpmMax)}`);
      if (rebatePpm > takerPpm || (makerPpm > 0 && rebatePpm > 0))
        throw new InputError("a rebate must be at most the taker fee, and needs a maker fee of 0");
    }
  },
};
