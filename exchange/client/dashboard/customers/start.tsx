/** Starts the customers' site from its `venue.json` (LG6). */

import { render } from "preact";
import { setWorkerFactory } from "../../../../client/dashboard/proof/prove.ts";
import { VENUE_JSON, type VenueJson, withLiveState } from "../../venue_site.ts";
import { pinCatalog } from "../use_catalog.ts";
import { connect } from "./connection.ts";
import { type OwnerUpkeep, openSession } from "./customer_session.ts";
import { Shell, type ShellProps } from "./shell.tsx";
import { findWallets } from "./wallets.ts";

interface SiteOptions extends Pick<ShellProps, "pages" | "Inbox"> {
  readonly upkeep: OwnerUpkeep;
  readonly createWorker: () => Worker;
}

const RETRY_MS = 3_000;

export async function startSite(options: SiteOptions): Promise<void> {
  const root = document.querySelector("#page");
  if (root === null) return;
  // A host may not send `frame-ancestors`, and a page that frames this one could steer the customer's clicks.
  if (window.top !== window) return root.replaceChildren("This site does not run inside another one.");
  if (!isSecureContext) return root.replaceChildren("This site needs HTTPS.");
  const venue = await fetch(VENUE_JSON, { cache: "no-cache" })
    .then((response) => (response.ok ? (response.json() as Promise<VenueJson>) : undefined))
    .catch(() => undefined);
  if (venue === undefined) {
    root.replaceChildren(`The site's ${VENUE_JSON} cannot be loaded. The page keeps trying.`);
    return void setTimeout(() => void startSite(options), RETRY_MS);
  }
  const { chainId, checkpoint, nodes } = venue;
  setWorkerFactory(options.createWorker, { chainId, checkpoint, nodes });
  pinCatalog((live) => withLiveState(venue.catalog, live));
  findWallets();
  const connection = connect(nodes);
  const session = await openSession(venue, connection, options.upkeep);
  root.replaceChildren();
  render(<Shell venue={venue} pages={options.pages} Inbox={options.Inbox} session={session} connection={connection} />, root);
}
