/** The RPC route that reports prices and advice. */

import { defineRoute, type ResponseOf } from "../rpc/route.ts";
import { height } from "../rpc/values.ts";
import { t } from "../schema/index.ts";
import type { GasSchedule } from "./gas.ts";
import { fixedPrices, perDimension } from "./prices.ts";
import { MOVEMENT_WORK, WORK_BASE, WORK_PER_GAS } from "./work.ts";

/** FE10: how far the advice looks ahead. An open transaction pays only what is due, and a sealed one all that it offers. */
export const ADVICE_AHEAD_MS = { open: 4_000, sealed: 500 } as const;
/** Released SDKs refuse a longer list. */
const WEIGHTS_MAX = 256;

const whole = t.integer();
const byDimension = t.object({ transaction: whole, gas: whole, sealed: whole, blob: whole }).named("FeeDimensions");
const weight = t.object({ kind: t.u8, module: t.u8, operation: t.u8, gas: t.integer(1, 65_535) });

export const feesRoute = defineRoute({
  method: "GET",
  path: "/v1/fees",
  summary: "The prices of the next block and the advised offer, in the smallest unit of the fee asset",
  parameters: {},
  advice: "for example /v1/fees",
  response: t
    .object({
      height,
      isDynamic: t.bool.describe("false: each slot has 1 gas, and all prices are the fixed fees of genesis"),
      floors: byDimension.describe("the lowest prices, which urgent transactions need offer"),
      targets: byDimension.describe("use per second above which a price rises; 0: it stays at its floor"),
      prices: byDimension.describe("what the next block charges, and an offer must cover"),
      lowest: byDimension.describe("the lowest prices of the last 128 blocks, below which execution refuses an offer"),
      excess: byDimension.describe("use above the target that has not drained yet, in thousandths"),
      use: byDimension.describe("paid use per second, over the last seconds"),
      advised: byDimension.describe("the prices to offer in an open transaction, which pays only what is due"),
      advisedSealed: byDimension.describe("the prices to offer in a sealed transaction, which pays its whole fee"),
      weights: t.list(weight, WEIGHTS_MAX).describe("operations with more gas than slots; `kind` 128 is one of a declared module"),
      furtherWeights: t.optional(t.list(weight, 65_536)).describe("the rest of `weights`, if there are more than 256"),
      isFixed: t.optional(t.bool).describe("true: gas has the fixed prices of genesis, since the module `fees` is not active"),
      work: t
        .optional(t.object({ perGas: whole, base: whole, perMovement: whole }))
        .describe(
          "from revision 1 on: a transaction may do perGas · gas + base work, and each side of a recorded movement takes perMovement",
        ),
    })
    .named("Fees"),
  errors: { notFound: "the chain's application is no ledger" },
});

export type FeeQuote = ResponseOf<typeof feesRoute>;

/** GW1: the fields of a quote on a chain with priced work. */
export function gasFieldsOf({ weights, recordsMovements }: GasSchedule) {
  return {
    isDynamic: true,
    weights: weights.slice(0, WEIGHTS_MAX),
    ...(weights.length > WEIGHTS_MAX ? { furtherWeights: weights.slice(WEIGHTS_MAX) } : {}),
    work: { perGas: WORK_PER_GAS, base: WORK_BASE, perMovement: recordsMovements ? MOVEMENT_WORK : 0 },
  };
}

/** L2 as a quote. */
export function fixedQuoteOf(parameters: Parameters<typeof fixedPrices>[0], height: FeeQuote["height"]): FeeQuote {
  const [fixed, zeros] = [fixedPrices(parameters), perDimension(() => 0)];
  const prices = { floors: fixed, prices: fixed, lowest: fixed, advised: fixed, advisedSealed: fixed };
  return { height, isDynamic: false, ...prices, targets: zeros, excess: zeros, use: zeros, weights: [] };
}
