/** UP13: the pools of a plan, as a list. */

import { strict } from "../../../../node/config/named_modules.ts";
import { duration, feedNumber, listField, marketNumber, type PlanForm, percent, whole } from "../../../../node/config/plan_values.ts";
import { InputError } from "../../../../types/assets/units.ts";
import { formatPoolList, parsePoolList } from "../wire/pool_list.ts";
import { COLLECT_MS } from "../wire/terms.ts";

export const planForm: PlanForm<{ readonly patienceMs: number; readonly pools: string }> = {
  fields: {
    pools: listField({
      example: [{ market: "ETH/USD", lots: 10, fee: "0.05%", collect: "10s" }],
      itemOf: (names) =>
        strict({
          market: marketNumber(names),
          lots: whole.min(1),
          fee: percent.default(0),
          collect: duration(1).default(COLLECT_MS.default),
          feed: feedNumber(names).optional(),
        }).transform(({ fee, collect, feed, ...rest }) => ({
          ...rest,
          feePpm: fee,
          collectMs: collect,
          ...(feed !== undefined && { feed }),
        })),
      format: formatPoolList,
    }),
  },
  check({ patienceMs, pools }) {
    if (patienceMs === 0) throw new InputError("patienceMs must be above 0");
    parsePoolList(pools);
  },
};
