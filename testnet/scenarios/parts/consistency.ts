/** Where the consistency workload cannot run (CF11). */

import { choicesOf } from "../../../chaos/modules/declared.ts";
import { obstacleIf, type ScenarioPart } from "./part.ts";

export const consistencyPart: ScenarioPart = {
  obstacles({ workload, application, expect, modules, cluster = 0 }) {
    if (workload.consistency === undefined) return [];
    const hasRent = choicesOf(modules).some(({ name }) => name === "rent");
    return [
      ...obstacleIf(application !== "ledger", "needs the ledger"),
      ...obstacleIf(expect === "break", "promises nothing once agreement breaks"),
      ...obstacleIf(hasRent, "rent would evict the accounts of its register"),
      ...obstacleIf(cluster > 0, "runs only in the first cluster"),
    ].map((why) => `workload.consistency: ${why}`);
  },
};
