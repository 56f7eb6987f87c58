/** FX11: trading days, which begin at the reset time. */

import { usageFailure } from "../../../command/failure.ts";

/** The number of the trading day that a time lies in. Later days have higher numbers. */
export type DayOf = (timeMs: number) => number;

const DAY_MS = 86_400_000;

/** Reads `--reset-time`: "00:00" in UTC, "17:00 America/New_York", or "never". Throws CommandFailure "usage". */
export function readResetTime(text: string): DayOf {
  if (text.trim() === "never") return () => 0;
  const [, hours, minutes, seconds = 0, zone = "UTC"] = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?(?: +(\S+))?$/.exec(text.trim()) ?? [];
  const offsetMsAt = hours === undefined ? undefined : offsetsIn(zone);
  if (offsetMsAt === undefined)
    throw usageFailure(
      `--reset-time must be a time such as 00:00 (UTC) or "17:00 America/New_York", or never, not ${JSON.stringify(text)}`,
    );
  const resetMs = msOf(hours, minutes, seconds);
  return (timeMs) => Math.floor((timeMs + offsetMsAt(timeMs) - resetMs) / DAY_MS);
}

/** How far the zone's clocks are ahead of UTC at a time. Undefined for an unknown zone. */
function offsetsIn(timeZone: string): ((timeMs: number) => number) | undefined {
  let format: Intl.DateTimeFormat;
  try {
    format = new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  } catch {
    return undefined;
  }
  return (timeMs) => {
    const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d\d):(\d\d)/.exec(format.format(timeMs)) ?? [];
    return (sign === "-" ? -1 : 1) * msOf(hours, minutes, 0);
  };
}

const msOf = (...parts: readonly unknown[]): number => 1_000 * parts.reduce<number>((sum, part) => 60 * sum + Number(part), 0);
