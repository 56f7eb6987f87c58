/** The prices of congestion fees. FE2 they follow each block's use. FE3 the lowest of the last blocks are kept. FE15 a plan keeps the
 *  price multiples, and the earlier floors count for a while. */

import { PRICING_CALLBACKS, type PricingCallbacks } from "../../../ledger/fees/tariff.ts";
import { implement } from "../../../ledger/modules/interface.ts";
import { FEE_DIMENSIONS, type FeeDimension, LOWEST_BLOCKS, nextExcess, perDimension, priceAt, stepOf } from "../../../types/fees/prices.ts";
import { parseWeightList, WEIGHT_MAX } from "../../../types/fees/weight_list.ts";
import { isActiveVersion } from "../../../types/modules/version_numbers.ts";
import { fees } from "../api.ts";

const NO_EARLIER_FLOOR = 2 ** 32 - 1;
const FIRST_ROW = { floor: NO_EARLIER_FLOOR, target: 0, excess: 0, earlierFloor: NO_EARLIER_FLOOR, steps: Uint8Array.of(0) };

export const state = implement(fees, ({ tables, parameters, block }) => {
  const weights = parseWeightList(parameters.weights);
  if (weights === undefined)
    throw new TypeError(`the parameter "weights" must read like "markets.place=4,oracles.report=8", with gas from 1 to ${WEIGHT_MAX}`);
  const rowOf = (dimension: FeeDimension) => tables.dimensions.get({ dimension }) ?? FIRST_ROW;
  const clockOf = () => tables.clock.get({}) ?? { timeMs: 0, graceBlocks: 0, wasFixed: false };

  const pricing: PricingCallbacks = {
    weights,
    record({ paid, hookGas }) {
      const clock = clockOf();
      const elapsedMs = Math.max(0, block.timeMs - clock.timeMs);
      tables.clock.put({}, { ...clock, timeMs: block.timeMs, graceBlocks: Math.max(0, clock.graceBlocks - 1) });
      for (const dimension of FEE_DIMENSIONS) {
        const target = parameters[`${dimension}Target`];
        if (target === 0) continue;
        const row = rowOf(dimension);
        // FE14: at most half of what drains, so that unpaid use alone raises no price.
        const unpaid = dimension === "gas" ? Math.min(hookGas, Math.floor((target * elapsedMs) / 2)) : 0;
        const excess = nextExcess({ excess: row.excess, use: paid[dimension] + unpaid, target, elapsedMs });
        const steps = new Uint8Array(Math.min(row.steps.length + 1, LOWEST_BLOCKS));
        steps.set(row.steps.subarray(row.steps.length + 1 - steps.length));
        steps[steps.length - 1] = stepOf({ excess, target });
        tables.dimensions.put({ dimension }, { ...row, excess, steps });
      }
    },
    tariff(fixed) {
      const rows = perDimension(rowOf);
      const { graceBlocks, wasFixed } = clockOf();
      const earlierOf = (each: FeeDimension): number => Math.min(rows[each].earlierFloor, wasFixed ? fixed[each] : NO_EARLIER_FLOOR);
      return {
        floors: perDimension((each) => rows[each].floor),
        targets: perDimension((each) => rows[each].target),
        excess: perDimension((each) => rows[each].excess),
        prices: perDimension((each) => priceAt({ floor: rows[each].floor, step: stepOf(rows[each]) })),
        lowest: perDimension((each) => priceAt({ floor: rows[each].floor, step: lowestOf(rows[each].steps) })),
        earlierFloors: graceBlocks === 0 ? undefined : perDimension(earlierOf),
      };
    },
  };

  return {
    activate({ fromVersion }) {
      const clock = clockOf();
      const isInGrace = clock.graceBlocks > 0;
      for (const dimension of FEE_DIMENSIONS) {
        const [floor, target] = [parameters[`${dimension}Floor`], parameters[`${dimension}Target`]];
        if (target > 0 && floor === 0)
          throw new TypeError(`${dimension}Target needs a ${dimension}Floor above 0, or its price cannot rise`);
        const row = rowOf(dimension);
        const excess = row.target === 0 ? 0 : Number((BigInt(row.excess) * BigInt(target)) / BigInt(row.target));
        const earlierFloor = isInGrace ? Math.min(row.floor, row.earlierFloor) : row.floor;
        const steps = target === 0 ? FIRST_ROW.steps : Uint8Array.of(...row.steps.subarray(0, -1), stepOf({ excess, target }));
        tables.dimensions.put({ dimension }, { floor, target, excess, earlierFloor, steps });
      }
      const wasFixed = !isActiveVersion(fromVersion) || (isInGrace && clock.wasFixed);
      const timeMs = isActiveVersion(fromVersion) ? clock.timeMs : block.timeMs;
      tables.clock.put({}, { timeMs, graceBlocks: block.height === 0 ? 0 : LOWEST_BLOCKS, wasFixed });
    },
    callbacks: { [PRICING_CALLBACKS]: pricing },
  };
});

function lowestOf(steps: Uint8Array): number {
  let lowest = steps[0] as number;
  for (const step of steps) if (step < lowest) lowest = step;
  return lowest;
}
