/** LG13: follows the events of an account's deposits and withdrawals. */

import { findAsset } from "../../../../../client/catalog.ts";
import { EVENTS_READ, HISTORY_EVERY_MS, type Notification } from "../../../../../client/dashboard/notifications.ts";
import { loadJson, usePolled } from "../../../../../client/dashboard/use_polled.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import type { VenueJson } from "../../../../client/venue_site.ts";
import { type Events, type Name, readEvents, transferNotificationsOf } from "./notifications.ts";

export function useTransferNotifications({ custody, catalog }: VenueJson, node: string, account: AccountId): readonly Notification[] {
  function useEvents(name: Name): Events {
    const path = custody && `/v1/modules/custody/events/${name}?where.account=${account}&count=${EVENTS_READ}`;
    return usePolled(path, loadJson(node + path, readEvents), HISTORY_EVERY_MS).value ?? [];
  }
  const events = { credited: useEvents("credited"), paid: useEvents("paid"), refunded: useEvents("refunded") };
  return custody === undefined ? [] : transferNotificationsOf(findAsset(catalog, custody.asset), events);
}
