/** The section `fees` of a venue file: the targets above which fees rise. Their floors are the fees under `chain` (FE1). */

import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { fees } from "../../../modules/fees/api.ts";
import { parametersFrom } from "../../../modules/fees/parameters.ts";
import { HOOK_STEP, parseWeightList, resolveWeight, WEIGHT_MAX } from "../../../types/fees/weight_list.ts";
import * as field from "../fields.ts";
import { at, refuse } from "../mistakes.ts";
import { defineSection } from "../venue.ts";

const perSecond = field.whole(0, 2 ** 32 - 1);
const OPERATION = {
  expected: "a module and an operation, such as markets.place",
  isValid: (key: string) => /^[A-Za-z][\w-]*\.\w+$/.test(key),
};
const WEIGHTS_MAX = 64;
/** An order in a contract takes about three times the work of one in a spot market. */
const WEIGHTS_WITH_CONTRACTS = [["markets.place", 3]] as const;

const schema = field
  .keys({
    transactionsPerSecond: perSecond
      .prefault(500)
      .describe("Above this, the fee of a transaction rises. Best half of what the validators can do; 0 fixes the fee."),
    gasPerSecond: perSecond.prefault(10_000).describe("The same for gas."),
    sealedPerSecond: perSecond.prefault(0).describe("The same for the fee of sealing."),
    sealedFee: field.amount.prefault(0).describe("The least additional fee of a sealed transaction."),
    weights: field
      .named(OPERATION, field.whole(1, WEIGHT_MAX), WEIGHTS_MAX)
      .optional()
      .describe("Raises the gas of operations. By default markets.place has 3 on a venue with perpetuals."),
  })
  .describe("Transaction fees that follow congestion.");

export const section = defineSection({
  key: "fees",
  schema,
  example: `# Transaction fees rise while the chain is used above these targets, so a flood prices itself out.
# Set them to half of what your validators can do. Delete this section for fixed fees.
fees:
  transactionsPerSecond: 500
  gasPerSecond: 30000
  # The gas of orders, by their work. A quote changes two.
  weights: { markets.place: 3, markets.quote: 5 }
`,
  resolve(given, { parameters, feeAsset, apis }) {
    const weights = given.weights ?? (apis.some(({ name }) => name === "margin") ? WEIGHTS_WITH_CONTRACTS : []);
    for (const [operation, gas] of weights) {
      const [weight] = parseWeightList(`${operation}=${gas}`) ?? [];
      const isHook = weight?.name === HOOK_STEP && apis.some(({ name }) => name === weight.owner);
      if (weight === undefined || !(isHook || resolveWeight(weight, apis) !== undefined))
        refuse(["weights", operation], "no module of this venue has that operation");
    }
    const details = {
      ...parametersFrom(parameters),
      transactionTarget: given.transactionsPerSecond,
      gasTarget: given.gasPerSecond,
      sealedTarget: given.sealedPerSecond,
      sealedFloor: Number(at(["sealedFee"], () => field.unitsOf(given.sealedFee, feeAsset, 32))),
      weights: weights.map(([operation, gas]) => `${operation}=${gas}`).join(","),
    };
    for (const [key, floor, fee] of [
      ["transactionsPerSecond", details.transactionFloor, "chain.transactionFee"],
      ["gasPerSecond", details.gasFloor, "chain.gasFee"],
      ["sealedPerSecond", details.sealedFloor, "fees.sealedFee"],
    ] as const)
      if (given[key] > 0 && floor === 0) refuse([key], `a fee of 0 cannot rise; set this to 0, or "${fee}" above 0`);
    if (fees.parameters.fields.weights.check(details.weights) !== undefined)
      refuse(["weights"], "has more entries than a genesis has space for");
    return { details, parameters: plannedModuleOf(fees, details).parameters };
  },
});
