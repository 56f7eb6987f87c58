/** UP13: floors as amounts, and weights as an object. */

import * as z from "zod";
import { converted, type PlanForm, type ReadableField, smallFeeAmount } from "../../../node/config/plan_values.ts";
import { InputError } from "../../../types/assets/units.ts";
import { FEE_DIMENSIONS } from "../../../types/fees/prices.ts";
import { HOOK_STEP, parseWeightList, resolveWeight, WEIGHT_MAX } from "../../../types/fees/weight_list.ts";
import type { Values } from "../../../types/modules/declaration.ts";
import { meantHint } from "../../../types/near.ts";
import type { fees } from "../api.ts";

const EXAMPLE = { "markets.place": 4, "oracles.report": 8 };
const RULE = `operations as MODULE.OPERATION, each once and with gas from 1 to ${WEIGHT_MAX}, as in ${JSON.stringify(EXAMPLE)}`;

const weights: ReadableField = {
  example: EXAMPLE,
  isReadable: (json) => typeof json !== "string",
  schemaOf: ({ apis }) =>
    converted(z.record(z.string(), z.int({ error: "must be a whole number" }), { error: `must name ${RULE}` }), (given) => {
      const items = Object.entries(given).map(([key, gas]) => {
        const [weight, second] = parseWeightList(`${key}=${gas}`) ?? [];
        if (weight === undefined || second !== undefined) throw new InputError(`${JSON.stringify(key)}: name ${RULE}`);
        // The chain ignores a weight that names nothing.
        const api = apis.findLast(({ name }) => name === weight.owner);
        if (weight.name === HOOK_STEP ? api !== undefined : resolveWeight(weight, apis.toReversed()) !== undefined) return `${key}=${gas}`;
        const known = apis.flatMap(({ name, operations }) => [HOOK_STEP, ...Object.keys(operations)].map((each) => `${name}.${each}`));
        throw new InputError(`there is no operation ${JSON.stringify(key)}${meantHint(key, new Set(known))}`);
      });
      return items.join(",");
    }),
};

export const planForm: PlanForm<Values<typeof fees.parameters.fields>> = {
  fields: { ...Object.fromEntries(FEE_DIMENSIONS.map((dimension) => [`${dimension}Floor`, smallFeeAmount])), weights },
  examples: { transactionTarget: 500, gasTarget: 5_000 },
  check(values) {
    if (parseWeightList(values.weights) === undefined) throw new InputError(`"weights" must name ${RULE}`);
    const free = FEE_DIMENSIONS.find((dimension) => values[`${dimension}Target`] > 0 && values[`${dimension}Floor`] === 0);
    if (free !== undefined) throw new InputError(`${free}Target needs a ${free}Floor above 0, or its price cannot rise`);
  },
};
