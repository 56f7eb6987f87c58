/** The option `--venue` of `testnet up`. */

import { resolve } from "node:path";
import { usageFailure } from "../../command/failure.ts";

export const VENUE_OPTION = {
  venue: { type: "string", value: "FILE", about: "run the venue of this venue.yaml, with mock prices and some traders" },
} as const;

export interface VenueChoice {
  /** `file` is absolute. `hasValidators`: an option overrides the number in the file. */
  readonly venue?: { readonly file: string; readonly hasValidators: boolean };
}

/** They change neither the venue's assets nor its modules, except that custody backs its fee asset. */
const COMPATIBLE = [
  "venue",
  "name",
  "port",
  "validators",
  "load",
  "runtime",
  "signatures",
  "finality",
  "revision",
  "json",
  "custody",
  "evm-port",
];

/** Throws CommandFailure "usage". */
export function venueChoiceOf(values: { readonly venue?: string | undefined; readonly validators?: string | undefined }): VenueChoice {
  if (values.venue === undefined) return {};
  const [other] = Object.entries(values).find(([name, value]) => value !== undefined && !COMPATIBLE.includes(name)) ?? [];
  if (other !== undefined) throw usageFailure(`--${other} goes without --venue, whose file describes the whole chain`);
  return { venue: { file: resolve(values.venue), hasValidators: values.validators !== undefined } };
}
