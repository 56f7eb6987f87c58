/** LG13: what has happened to an account, and which of it the trader has yet to see. It is pure. */

import { type Infer, type Schema, t } from "../../types/schema/index.ts";

export interface Notification {
  /** The same after a reload, and on every node. */
  readonly id: string;
  readonly timeMs: number;
  /** A warning or a loss has a banner until it is dismissed. */
  readonly level: "info" | "warning" | "loss";
  readonly title: string;
  readonly text: string;
}

/** Where an entry of a node's history stands in the chain. */
export type Placed = Readonly<Record<"height" | "index" | "timeMs", number>>;

/** How often histories are read from a node that does not push. */
export const HISTORY_EVERY_MS = 5_000;
export const EVENTS_READ = 10;
/** More than twice what all histories list together, so a listed notification stays read. */
const READ_IDS_MAX = 500;

/** The time tells apart chains that have run at one address. */
export const stampOf = (source: string, { height, index, timeMs }: Placed): Pick<Notification, "id" | "timeMs"> => ({
  id: `${source}-${height}-${index}-${timeMs}`,
  timeMs,
});

/** Reads a page of a module's events without the module's declaration. */
export function eventsReaderOf<Fields extends Schema<object>>(fields: Fields) {
  const page = t.object({ events: t.list(t.object({ height: t.u64, index: t.u32, timeMs: t.u64, fields }), EVENTS_READ) });
  return (json: unknown) => page.read(json)?.events as readonly (Placed & { readonly fields: Infer<Fields> })[] | undefined;
}

/** `read` has the ids that were seen, separated by spaces. Each list has the newest first, but no warning hides the banner of a loss. */
export function sortNotifications(notifications: readonly Notification[], read: string) {
  const ids = new Set(read.split(" "));
  const all = notifications.toSorted((left, right) => right.timeMs - left.timeMs);
  const unread = all.filter(({ id }) => !ids.has(id));
  const unreadOf = (level: Notification["level"]) => unread.filter((each) => each.level === level);
  return { all, unread, infos: unreadOf("info"), banners: [...unreadOf("loss"), ...unreadOf("warning")] };
}

/** Adds `seen` to `read`. Ids that are no longer `listed` are forgotten first. */
export function withRead(read: string, { seen, listed }: Readonly<Record<"seen" | "listed", readonly Notification[]>>): string {
  const before = read.split(" ");
  const kept = [...seen, ...listed.filter(({ id }) => before.includes(id))].map(({ id }) => id);
  return [...new Set([...kept, ...before])].slice(0, READ_IDS_MAX).join(" ");
}
