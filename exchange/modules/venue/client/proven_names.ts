/** CL60: what gives an announcement's numbers their meaning, from proofs. A key approves what it is shown. */

import type { Client } from "../../../../client/modules/client.ts";
import { orThrow } from "../../../../client/modules/errors.ts";
import { proveLatestEntry } from "../../../../client/modules/latest_proof.ts";
import type { Admission } from "../../../../types/markets/parameters.ts";
import { type VenueState, venue } from "../../../types/venue/venue.ts";
import { announcedAdmissionsOf } from "../wire/description.ts";
import { READING } from "./views.ts";

/** The admissions among the announcements that a node lists. They give a new market's lot and tick their scale. */
export async function provenAdmissionsOf(client: Client, { announcements }: VenueState): Promise<readonly Admission[]> {
  if (!client.provesTerms) return announcedAdmissionsOf(announcements);
  const proving = announcements
    .filter((each) => announcedAdmissionsOf([each]).length > 0)
    .map(async ({ announcement }) => orThrow(await proveLatestEntry(client.use(venue).venue.announcements, { announcement }), READING));
  return announcedAdmissionsOf((await Promise.all(proving)).flatMap(({ value }) => value ?? []));
}
