/** LG13: follows the events that take an account's collateral. */

import { HISTORY_EVERY_MS, type Notification } from "../../../../client/dashboard/notifications.ts";
import { loadJson, usePolled } from "../../../../client/dashboard/use_polled.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { VenueJson } from "../../../client/venue_site.ts";
import { MARGIN_SUBACCOUNT } from "../../margin/client/terms.ts";
import { collateralNotificationsOf, eventsPathOf, readSales, readSeizures } from "./notifications.ts";

export function useCollateralNotifications({ modules, catalog }: VenueJson, node: string, owner: AccountId): readonly Notification[] {
  function useEvents<Event>(path: string, read: (json: unknown) => readonly Event[] | undefined): readonly Event[] {
    return usePolled(modules.includes("lending") ? path : undefined, loadJson(node + path, read), HISTORY_EVERY_MS).value ?? [];
  }
  return collateralNotificationsOf(catalog, MARGIN_SUBACCOUNT, {
    sales: useEvents(eventsPathOf("collateralSold", owner), readSales),
    seizures: useEvents(eventsPathOf("collateralSeized", owner), readSeizures),
  });
}
