/** UP13: the parameters of the markets in percent and as amounts. */

import * as z from "zod";
import { strict } from "../../../../node/config/named_modules.ts";
import {
  account,
  converted,
  feeAmountField,
  type PlanForm,
  percent,
  type ReadableField,
  unitField,
} from "../../../../node/config/plan_values.ts";
import { parsePercent } from "../../../../types/assets/units.ts";
import { isRecord } from "../../../../types/modules/declaration_check.ts";

const maker = converted(z.string({ error: 'must be a percentage such as "0.01%"; a negative one is a rebate' }), (text) =>
  text.startsWith("-") ? 0 - parsePercent(text.slice(1), "the rebate") : parsePercent(text, "it"),
);
const tier = strict({ from: z.int().min(0).default(0), taker: percent, maker });
const EXAMPLE = [{ from: 0, taker: "0.05%", maker: "0.01%" }];

export const planForm: PlanForm = {
  fields: {
    venue: { example: "ACCOUNT", isReadable: () => true, schemaOf: () => account },
    subaccountFee: { ...feeAmountField(String), example: "0.01 USD" },
    bandPpm: unitField("bandPpm") as ReadableField,
    feeLevels: {
      alias: "fees",
      example: EXAMPLE,
      isReadable: (json) => Array.isArray(json) && json.some((each) => isRecord(each) && "taker" in each),
      schemaOf: () =>
        z
          .array(tier, { error: `must be a list such as ${JSON.stringify(EXAMPLE)}` })
          .transform((tiers) => tiers.map((each) => ({ fromUnits: each.from, takerPpm: each.taker, makerPpm: each.maker }))),
    },
  },
};
