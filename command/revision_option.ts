/** RV1: the option `--revision`, which all commands that create a chain share. */

import { LATEST_REVISION } from "../types/revisions.ts";
import { integerOf, type OptionValues } from "./options.ts";

export interface RevisionChoice {
  /** Left out: the default of the command. */
  readonly revision?: number | undefined;
}

export const REVISION_OPTION = {
  revision: {
    type: "string",
    value: "N",
    about: `the revision of the rules that the chain begins with (default: ${LATEST_REVISION}, the latest)`,
  },
} as const;

/** Throws CommandFailure "usage". */
export function revisionChoiceOf({ revision }: OptionValues<typeof REVISION_OPTION>): RevisionChoice {
  if (revision === undefined) return {};
  return { revision: integerOf(revision, { name: "--revision", min: 0, max: LATEST_REVISION, fallback: LATEST_REVISION }) };
}
