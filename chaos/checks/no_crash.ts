/** No crash: no input, fault or restart makes an honest validator's machine throw, and none refuses to start unless its disk was
 *  damaged on purpose. */

import type { MissingModulesError } from "../../types/modules/missing_modules.ts";
import { faultOf } from "../faults/index.ts";
import type { CheckedCluster, Checker } from "./checker.ts";
import { reporterOf } from "./violations.ts";

const reportViolation = reporterOf("noCrash", "crash");

/** `lacking`: validators that lack a version of a module, and must stop when they need it (UP7). */
export function createNoCrashChecker({ honest }: Pick<CheckedCluster, "honest">, lacking: readonly number[] = []): Checker {
  const damaged = new Set<number>();
  return {
    invariant: "noCrash",
    interests: ["fault", "halted", "refusedStart"],
    observe(event) {
      switch (event.type) {
        case "fault": {
          const { action } = event.fault;
          if ("validator" in action && faultOf(action).store === "damaged") damaged.add(action.validator);
          return undefined;
        }
        case "halted":
          if (!honest.has(event.validator)) return undefined;
          if (lacking.includes(event.validator) && event.errorName === ("MissingModulesError" satisfies MissingModulesError["name"]))
            return undefined;
          return reportViolation(event.atUs, [event.validator], `Validator ${event.validator} halted: ${event.error}`);
        case "refusedStart":
          if (!honest.has(event.validator) || damaged.has(event.validator)) return undefined;
          return reportViolation(
            event.atUs,
            [event.validator],
            `Validator ${event.validator} refuses to start although nobody damaged its disk: ${event.reason}`,
          );
        default:
          return undefined;
      }
    },
  };
}
