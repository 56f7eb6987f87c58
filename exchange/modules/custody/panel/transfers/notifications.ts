/** LG13: arrived deposits and withdrawals, from the node's events. It is pure. */

import type { AssetInfo } from "../../../../../client/catalog.ts";
import { eventsReaderOf, type Notification, stampOf } from "../../../../../client/dashboard/notifications.ts";
import { t } from "../../../../../types/schema/index.ts";
import { moneyOf } from "./context.ts";

const WORDS = {
  credited: { level: "info", title: "Deposit arrived", outcome: "was credited to your main account" },
  paid: { level: "info", title: "Withdrawal arrived", outcome: "has reached its recipient" },
  refunded: { level: "warning", title: "Withdrawal refunded", outcome: "was not paid out, and returns to your main account" },
} as const;
export type Name = keyof typeof WORDS;

export const readEvents = eventsReaderOf(t.object({ amount: t.u128 }));
export type Events = NonNullable<ReturnType<typeof readEvents>>;

export function transferNotificationsOf(asset: AssetInfo, { credited, paid, refunded }: Readonly<Record<Name, Events>>): Notification[] {
  const describe = (name: Name, events: Events) =>
    events.map((event) => {
      const { outcome, ...words } = WORDS[name];
      return { ...stampOf(name, event), ...words, text: `${moneyOf(asset, event.fields.amount)} ${outcome}.` };
    });
  // A refund is credited like a deposit, in the next event.
  const deposits = credited.filter(({ height, index }) => !refunded.some((each) => each.height === height && each.index === index - 1));
  return [...describe("credited", deposits), ...describe("paid", paid), ...describe("refunded", refunded)];
}
