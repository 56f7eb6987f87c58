/** Says when a tick or a feed's step is too coarse for a price (VF20). It only advises people, so it may use floats. */

import { formatUnits } from "../../../types/assets/units.ts";

const STEPS_MIN = 1_000;

/** Such as "0.01 is 8.3% of the price, 0.12". Undefined if the step is at most 0.1% of it, or if there is no price. */
export function coarsenessOf({ step, price }: { readonly step: string; readonly price: string | undefined }): string | undefined {
  const steps = Number(price) / Number(step);
  return steps > 0 && steps < STEPS_MIN - 1e-6 ? `${step} is ${Number((100 / steps).toPrecision(2))}% of the price, ${price}` : undefined;
}

/** The decimals that give the price five digits, so that it can fall tenfold before its step is coarse. */
export const decimalsFor = (price: string | number): number => Math.max(0, 4 - Math.floor(Math.log10(Number(price))));

export const stepFor = (price: string): string => formatUnits(1, decimalsFor(price));

export function coarseTickWarningOf(tick: string, price: string | undefined): string | undefined {
  const coarseness = coarsenessOf({ step: tick, price });
  return price && coarseness && `a tick of ${coarseness}; ${stepFor(price)} would fit`;
}
