/** X106: sends a reporter's forwards and volatilities, for the expiries that the chain lists. */

import { ClientError } from "../../../../client/modules/errors.ts";
import { formatPercent } from "../../../../client/units.ts";
import { formatUnits } from "../../../../types/assets/units.ts";
import { expiryNameOf } from "../../../types/markets/series_symbols.ts";
import type { OptionsClient } from "../../options/client/index.ts";
import type { SurfaceReport } from "../../options/client/venue.ts";
import type { SurfaceReading } from "../node/reporter/option_board.ts";
import { PRICE_LIMIT, REPORT_AGE_MS_MAX } from "../wire/feeds.ts";
import { failureTextOf, type Problems, type ReportCounts, type Reporting } from "./reporting.ts";

/** `decimals` has those of each feed whose options the reporter reads. */
export function sendSurfaces(
  { options, decimals }: { readonly options: Pick<OptionsClient, "report" | "module">; readonly decimals: ReadonlyMap<string, number> },
  counts: ReportCounts,
): NonNullable<Reporting["publishSurfaces"]> {
  return async (readings, problems) => {
    const [timeMs, signal] = [Date.now(), AbortSignal.timeout(REPORT_AGE_MS_MAX)];
    const listed = await options.module.expiries({}, { signal });
    if (!listed.ok) return problems.note("surfaces", `the expiries cannot be read (${listed.reason}): ${listed.advice}`);
    const wanted = (listed.value?.expiries ?? []).filter(
      (each) => decimals.has(each.symbol) && each.status !== "settling" && each.expiryMs > timeMs,
    );
    // Perpetuals in two assets may share a feed and an expiry.
    const distinct = new Map(wanted.map((each) => [`${each.symbol} ${expiryNameOf(each.expiryMs)}`, each]));
    const reports = [...distinct].flatMap(([name, { symbol, expiryMs }]) => {
      const reading = readings.find((each) => each.symbol === symbol && each.expiryMs === expiryMs);
      return reportOf(reading, { subject: `expiry ${name}`, digits: decimals.get(symbol) ?? 0, problems });
    });
    if (reports.length === 0) return;
    try {
      await options.report(reports, { timeMs, prove: false, signal });
      counts.accepted++;
      problems.clear("surfaces");
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      counts.failed++;
      problems.note("surfaces", failureTextOf(error));
    }
  };
}

function reportOf(
  reading: SurfaceReading | undefined,
  { subject, digits, problems }: { readonly subject: string; readonly digits: number; readonly problems: Problems },
): SurfaceReport[] {
  const units = Math.round((reading?.forward ?? 0) * 10 ** digits);
  if (reading === undefined || units < 1 || units >= PRICE_LIMIT) {
    problems.note(
      subject,
      `not reported: ${reading === undefined ? "too few sources have its options" : "its forward does not fit the feed"}`,
    );
    return [];
  }
  problems.clear(subject);
  const { symbol: feed, expiryMs: expiry, volatilities } = reading;
  return [{ feed, expiry, forward: formatUnits(units, digits), volatilities: volatilities.map(formatPercent) }];
}
