/** LG3: a page on any name below the site's can use its passkeys. This finds the two cases that the command can see. */

import { randomUUID } from "node:crypto";
import { systemCodeOf } from "../../../command/failure.ts";
import type { VenueJson } from "../../client/venue_site.ts";
import { isLocal } from "../../venue_file/site_schema.ts";

export interface SubdomainRisk {
  /** False if the name service gave no answer. */
  readonly isCertain: boolean;
  readonly text: string;
}

/** `lookup` is that of `node:dns/promises`. */
export async function findSubdomainRisk(
  { origin, nodes }: Pick<VenueJson, "origin" | "nodes">,
  lookup: (name: string) => Promise<unknown>,
): Promise<SubdomainRisk | undefined> {
  const site = new URL(origin);
  const { hostname } = site;
  if (isLocal(site)) return undefined;
  const found = (cause: string): SubdomainRisk => ({
    isCertain: true,
    text: `${cause}, and a page there can take every account that has a passkey. The site offers no new passkeys until you change that.`,
  });
  const below = nodes.map((node) => new URL(node).hostname).find((name) => name.endsWith(`.${hostname}`));
  if (below !== undefined) return found(`The node ${below} has a name below the site's`);
  try {
    // The last dot keeps the resolver from trying the machine's search domains.
    await lookup(`${randomUUID()}.${hostname}.`);
    return found(`Every name below ${hostname} resolves`);
  } catch (error) {
    if (systemCodeOf(error) === "ENOTFOUND") return undefined;
    return { isCertain: false, text: `The name service does not answer. Make sure yourself that no name below ${hostname} resolves.` };
  }
}
