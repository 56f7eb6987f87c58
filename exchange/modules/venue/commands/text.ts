/** The venue's keys and announcements for people. */

import { printable } from "../../../../command/sdk/client.ts";
import type { AnnouncementView, EnactedView, VenueView } from "../client/views.ts";

export function statusText(status: VenueView, enacted: readonly EnactedView[]): string {
  const { keys, threshold, guardian, delayMs, announcements } = status;
  return [
    `An operation needs ${threshold} of these ${keys.length} keys, and then waits ${spanText(delayMs)}:`,
    ...keys.map((key) => `  ${key}`),
    `Guardian: ${guardian}`,
    "",
    ...(announcements.length === 0 ? ["Nothing is announced."] : announcements.map((each) => announcementText(each, status))),
    ...(enacted.length === 0 ? [] : ["", "Last results:"]),
    ...enacted.map(({ announcement, operation, result, height }) => `${announcement}. ${operation} in block ${height}: ${result}`),
  ].join("\n");
}

export function announcementText(each: AnnouncementView, { threshold, timeMs }: VenueView): string {
  const when = `in ${spanText(Math.max(0, each.dueMs - timeMs))}, at ${new Date(Math.min(each.dueMs, DATE_MS_MAX)).toISOString()}`;
  const progress = each.isApproved ? `runs ${when}` : `has ${each.approvedBy.length} of ${threshold} approvals, and expires ${when}`;
  const terms = Object.entries(each.terms).map(([name, text]) => `  ${name}: ${printable(text).replace(/(?<=[\da-f]{64}) /g, "\n    ")}`);
  return [`${each.announcement}. ${each.operation} ${progress}`, ...terms].join("\n");
}

export const announcedText = (announcements: readonly AnnouncementView[], status: VenueView): string =>
  announcements.length === 0
    ? "it has run; `sealstone venue show` has its result"
    : ["waiting now", ...announcements.map((each) => announcementText(each, status))].join("\n");

const DATE_MS_MAX = 8.64e15;

function spanText(ms: number): string {
  const [unitMs, name] = ms >= 7_200_000 ? [3_600_000, "hours"] : ms >= 120_000 ? [60_000, "minutes"] : [1_000, "s"];
  return `${Math.round(ms / unitMs)} ${name}`;
}
