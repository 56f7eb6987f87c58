/** Refuses a default step that endangers a perpetual's margin, and warns of other doubtful values (VF20). */

import { coarsenessOf } from "../types/markets/price_steps.ts";
import { refuse } from "./mistakes.ts";

/** A tick, or the step of a feed. */
export interface PriceStep {
  /** Of its key, below the section. */
  readonly path: readonly string[];
  readonly pair: string;
  readonly step: string;
  readonly isDefault: boolean;
  readonly mockPrice: string | undefined;
  /** For a contract's tick: its initial margin. */
  readonly initialPpm?: number | undefined;
  /** A feed's step, at which the contract on its pair is marked. */
  readonly isOfIndex?: true;
  /** What to write for this price, such as "decimals: 5" in quotes. */
  adviceFor(price: string): string;
}

export interface Warning {
  readonly path: readonly string[];
  readonly message: string;
}

export interface Reviewed {
  readonly priceSteps?: readonly PriceStep[];
  readonly warnings?: readonly Warning[];
}

type Section = Reviewed & { readonly key: string | undefined };

/** What a chain that runs already knows. */
export interface Listings {
  /** Nothing that is listed is refused, so that the file of a running venue stays readable. */
  isListed(section: string, pair: string): boolean;
  priceOf(pair: string): string | undefined;
}

/** The chain lets positions only shrink at a tick above a tenth of the maintenance margin, which is half of the initial one. */
const STEPS_IN_MARGIN_MIN = 20;

/** For a reader that lists nothing. */
export const ALL_LISTED: Listings = { isListed: () => true, priceOf: () => undefined };

/** Returns the warnings with their whole paths. Throws KeyError. */
export function review(sections: readonly Section[], listings: Listings | undefined): readonly Warning[] {
  const steps = sections.flatMap(({ priceSteps = [] }) => priceSteps);
  return sections.flatMap((section) => reviewSection(section, steps, listings));
}

function reviewSection({ key = "", priceSteps = [], warnings = [] }: Section, all: readonly PriceStep[], listings: Listings | undefined) {
  const ofSteps = priceSteps.flatMap(({ path, pair, step, isDefault, mockPrice, adviceFor, initialPpm, isOfIndex }): Warning[] => {
    const price =
      listings?.priceOf(pair) ?? mockPrice ?? all.find((other) => other.pair === pair && other.mockPrice !== undefined)?.mockPrice;
    const isNewDefault = isDefault && listings?.isListed(key, pair) !== true;
    if (price === undefined)
      return isNewDefault
        ? [{ path, message: `the default step of ${step} is not checked against a price; write this key or "mockPrice"` }]
        : [];
    const coarseness = coarsenessOf({ step, price });
    if (coarseness === undefined) return [];
    const marginPpm = isOfIndex ? all.find((other) => other.pair === pair && other.initialPpm !== undefined)?.initialPpm : initialPpm;
    const endangersMargin = marginPpm !== undefined && Math.round((1e6 * STEPS_IN_MARGIN_MIN * Number(step)) / Number(price)) > marginPpm;
    if (isNewDefault && endangersMargin) refuse([key, ...path], `the default step of ${coarseness}; write ${adviceFor(price)}`);
    return [{ path, message: `a step of ${coarseness}; consider ${adviceFor(price)}` }];
  });
  return [...ofSteps, ...warnings].map(({ path, message }) => ({ path: [key, ...path], message }));
}
