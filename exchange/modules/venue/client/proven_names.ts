/** CL60: what gives an announcement's numbers their meaning, from proofs. A key approves what it is shown. */

import type { Client } from "../../../../client/modules/client.ts";
import { orThrow } from "../../../../client/modules/errors.ts";
import { proveLatestEntry } from "../../../../client/modules/latest_proof.ts";
import type { Admission } from "../../../../types/markets/parameters.ts";
import type { Announced } from "../../../types/venue/announcement.ts";
import { type VenueState, venue } from "../../../types/venue/venue.ts";
import { margin } from "../../margin/api.ts";
import { oracles } from "../../oracles/api.ts";
import { announcedAdmissionsOf, type ChainNames } from "../wire/description.ts";
import { READING } from "./views.ts";

/** The admissions among the announcements that a node lists. They give a new market's lot and tick their scale. */
export async function provenAdmissionsOf(client: Client, { announcements }: VenueState): Promise<readonly Admission[]> {
  if (!client.provesTerms) return announcedAdmissionsOf(announcements);
  const proving = announcements
    .filter((each) => announcedAdmissionsOf([each]).length > 0)
    .map(async ({ announcement }) => orThrow(await proveLatestEntry(client.use(venue).venue.announcements, { announcement }), READING));
  return announcedAdmissionsOf((await Promise.all(proving)).flatMap(({ value }) => value ?? []));
}

/** The symbol and the decimals of the feed that an operation of margin names. */
export async function provenFeedOf(client: Client, { module, operation, payload }: Announced): Promise<ChainNames["feed"]> {
  const layout = module === margin.id ? Object.values(margin.operations).find(({ number }) => number === operation) : undefined;
  const input = layout?.bytes === payload.length ? layout.decode(payload, 0) : undefined;
  if (input === undefined || !("feed" in input)) return () => undefined;
  const { value } = orThrow(await proveLatestEntry(client.use(oracles).oracles.terms, { feed: Number(input.feed) }), READING);
  return (feed) => (feed === input.feed ? value : undefined);
}
