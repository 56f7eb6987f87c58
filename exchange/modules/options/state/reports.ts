/** X33, X94: the surfaces that reporters send, and their median. */

import type { Priority } from "../../../../ledger/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { REPORT_AGE_MS_MAX } from "../../oracles/wire/feeds.ts";
import { decodeSurfaces, decodeWords, encodeWords, SURFACE_POINTS, type Surface } from "../wire/series.ts";
import type { Input, Outcome, Parts } from "./context.ts";

const LOWEST_ID = "0".repeat(64) as AccountId;

type FeedExpiry = Pick<Surface, "feed" | "expiryMs">;

export function report(parts: Parts, { timeMs, surfaces: bytes }: Input<"report">): Outcome {
  const { tables, block, sender } = parts.context;
  const surfaces = decodeSurfaces(bytes);
  if (surfaces === undefined) return "badSurfaces";
  if (Math.abs(timeMs - block.timeMs) > REPORT_AGE_MS_MAX) return "reportTime";
  const newer = newSurfacesOf(parts, surfaces, timeMs);
  if (typeof newer === "string") return newer;
  for (const { feed, expiryMs, forward, volatilities } of newer) {
    tables.reports.put({ feed, expiryMs, reporter: sender.id }, { timeMs, forward, volatilities: encodeWords(volatilities) });
  }
  return "ok";
}

/** MK20: a report has priority if it would be stored. The last block may be long ago, so a time after it is no reason to refuse. */
export function priorityOfReport(parts: Parts, { timeMs, surfaces: bytes }: Input<"report">): Priority | undefined {
  const { block, sender } = parts.context;
  const surfaces = decodeSurfaces(bytes);
  if (surfaces === undefined || block.timeMs - timeMs > REPORT_AGE_MS_MAX) return undefined;
  const newer = newSurfacesOf(parts, surfaces, timeMs);
  const first = typeof newer === "string" ? undefined : newer[0];
  return first && { key: `${sender.id} ${first.feed} ${first.expiryMs / 1_000}`, rank: timeMs };
}

/** The lower median of each number. Undefined unless more than two thirds of the feed's reporters have a report that counts. */
export function medianSurface({ context }: Parts, { feed, expiryMs }: FeedExpiry): Surface | undefined {
  const reporters = context.oracles.reportersOf(feed);
  const counting = reporters
    .flatMap((reporter) => context.tables.reports.get({ feed, expiryMs, reporter }) ?? [])
    .filter(({ timeMs }) => context.block.timeMs - timeMs <= REPORT_AGE_MS_MAX);
  if (3 * counting.length <= 2 * reporters.length) return undefined;
  const rows = counting.map(({ volatilities }) => decodeWords(volatilities));
  const volatilities = SURFACE_POINTS.map((_, point) => medianOf(rows.map((row) => row[point] as number)));
  return { feed, expiryMs, forward: medianOf(counting.map(({ forward }) => forward)), volatilities };
}

/** Deletes the reports of an expiry, unless the feed has it in another asset too. */
export function deleteReports(parts: Parts, { feed, expiryMs }: FeedExpiry): void {
  const { reports } = parts.context.tables;
  if (isListed(parts, { feed, expiryMs })) return;
  for (;;) {
    const [first] = reports.list({ limit: 1, from: { feed, expiryMs, reporter: LOWEST_ID } }).entries;
    if (first?.key.feed !== feed || first.key.expiryMs !== expiryMs) return;
    reports.delete(first.key);
  }
}

/** The surfaces of the sender's report that would be stored, or why there are none. It only reads. */
function newSurfacesOf(parts: Parts, surfaces: readonly Surface[], timeMs: number): readonly Surface[] | "notReporter" | "notNewer" {
  const { tables, oracles, sender } = parts.context;
  const own = surfaces
    .filter(({ feed }) => oracles.isReporter(feed, sender.words))
    // X276: reporter and perpetual may know the feed by different numbers.
    .flatMap(({ feed: from, ...surface }) =>
      oracles.numbersOf(from).map((to) => ({ ...surface, feed: to, forward: oracles.convert(surface.forward, { from, to }) })),
    )
    .filter((surface) => isListed(parts, surface));
  const newer = own.filter(({ feed, expiryMs }) => timeMs > (tables.reports.get({ feed, expiryMs, reporter: sender.id })?.timeMs ?? 0));
  if (newer.length > 0) return newer;
  return own.length > 0 ? "notNewer" : "notReporter";
}

function isListed({ context, store }: Parts, { feed, expiryMs }: FeedExpiry): boolean {
  return store.contracts.some(
    ({ market, listing }) => listing.feed === feed && context.tables.surfaces.has({ perpetual: market, expiryMs }),
  );
}

const medianOf = (numbers: number[]): number => numbers.sort((left, right) => left - right)[(numbers.length - 1) >> 1] as number;
