/** X463: what a switch to segregated margin needs and does, for the SDK and for the comparison of a venue file. It is pure. */

import { isActiveVersion } from "../../../../types/modules/version_numbers.ts";
import { changesOf, LATEST_REVISION } from "../../../../types/revisions.ts";
import type { ModulesResponse } from "../../../../types/rpc/module_routes.ts";
import { hasSegregation, optionsAllowSegregation } from "../versions.ts";
import { TRANSITION_DAYS_MAX } from "../wire/contracts.ts";

/** By its name, since margin does not depend on that module. */
export const optionsVersionIn = ({ modules }: Pick<ModulesResponse, "modules">): number =>
  modules.find(({ name }) => name === "options")?.version ?? 0;

/** A version of 0 means that the module is not active. */
export function findMissingUpgrade(chain: Readonly<Record<"revision" | "marginVersion" | "optionsVersion", number>>): string | undefined {
  const missing = [
    ...(changesOf(Math.min(chain.revision, LATEST_REVISION)).segregatedMargin ? [] : ["revision 3"]),
    ...(hasSegregation(chain.marginVersion) ? [] : ["version 3 of margin"]),
    // An earlier version could list no further series.
    ...(!isActiveVersion(chain.optionsVersion) || optionsAllowSegregation(chain.optionsVersion) ? [] : ["version 3 of options"]),
  ];
  return missing.length === 0 ? undefined : missing.join(" and ");
}

/** `switchMs` is the earliest time at which the announcement runs. */
export function findLastDayError(lastDayMs: number, switchMs: number): string | undefined {
  if (lastDayMs > switchMs && lastDayMs <= switchMs + TRANSITION_DAYS_MAX * 86_400_000) return undefined;
  return `must lie within ${TRANSITION_DAYS_MAX} days after the announcement can run, at ${new Date(switchMs).toISOString().slice(0, 16)}Z`;
}
