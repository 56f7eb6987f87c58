/** Exempts validators under a permanent fault from having to catch up at the end. */

import { lastingHonest } from "../../../chaos/scenario/check.ts";
import type { ScenarioPart } from "./part.ts";

export const lossesPart: ScenarioPart = {
  obstacles: () => [],
  chaos(scenario) {
    const lasting = lastingHonest(scenario);
    return { exempt: scenario.weights.map((_, validator) => validator).filter((validator) => !lasting.includes(validator)) };
  },
};
