/** UP13: the collateral of a plan, as a list. */

import { strict } from "../../../../node/config/named_modules.ts";
import { feedSymbol, listField, marketNumber, type PlanForm, percent, requireRange, whole } from "../../../../node/config/plan_values.ts";
import { formatPercent, InputError } from "../../../../types/assets/units.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import type { lending } from "../api.ts";
import * as bounds from "../wire/terms.ts";

export const planForm: PlanForm<Values<typeof lending.parameters.fields>> = {
  fields: {
    collateral: listField({
      example: [{ feed: "ETH/USD", market: "ETH/USD", haircut: "20%", capUnits: 1_000_000 }],
      itemOf: (names) =>
        strict({
          feed: feedSymbol,
          market: marketNumber(names),
          haircut: percent.default(bounds.HAIRCUT_PPM_DEFAULT),
          capUnits: whole.default(bounds.CAP_UNITS_DEFAULT),
        }).transform(({ haircut, ...rest }) => ({ ...rest, haircutPpm: haircut })),
      format: bounds.formatCollateralList,
    }),
  },
  check({ collateral, periodSeconds }) {
    requireRange(periodSeconds, { name: "periodSeconds", min: 1, max: bounds.PERIOD_SECONDS_MAX });
    const least = bounds.HAIRCUT_PPM_MIN;
    const most = bounds.HAIRCUT_PPM_MAX;
    for (const { feed, haircutPpm } of bounds.parseCollateralList(collateral)) {
      if (haircutPpm < least || haircutPpm > most)
        throw new InputError(`the haircut of ${feed} must be from ${formatPercent(least)} to ${formatPercent(most)}`);
    }
  },
};
