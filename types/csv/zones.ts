/** Time zones as files name them: by an offset, an abbreviation or an IANA name. The machine's own zone never takes part.
 *  The rules of an IANA zone are the runtime's, so nothing that validators agree on may use them. */

/** The offset from UTC in ms that holds at a time. */
export type Zone = (timeMs: number) => number;

const [HOUR_MS, DAY_MS] = [3_600_000, 86_400_000];

export const UTC: Zone = () => 0;

/** Hours east of UTC, or an IANA name. CST and IST are absent, because each names several large zones. */
const ABBREVIATIONS: ReadonlyMap<string, string> = new Map(
  (
    "Z=0 UTC=0 GMT=0 WET=0 WEST=1 BST=1 CET=1 MEZ=1 CEST=2 MESZ=2 EET=2 SAST=2 EEST=3 MSK=3 HKT=8 SGT=8 AWST=8 JST=9 KST=9 " +
    "ACST=9:30 AEST=10 ACDT=10:30 AEDT=11 NZST=12 NZDT=13 BRT=-3 EDT=-4 EST=-5 CDT=-5 MDT=-6 MST=-7 PDT=-7 PST=-8 AKDT=-8 AKST=-9 " +
    "HST=-10 ET=America/New_York CT=America/Chicago MT=America/Denver PT=America/Los_Angeles"
  )
    .split(" ")
    .map((pair) => pair.split("=") as [string, string]),
);

/** By lower-case name, so there are no more than the runtime knows. */
const regions = new Map<string, Zone>();

/** Of "+01:00", "-5" or "GMT+0530". Undefined for other text. */
export function fixedZoneOf(text: string): Zone | undefined {
  const [, sign, hours, minutes = "0"] = /^(?:UTC|GMT)? ?([+-]?)(0?\d|1[0-4])(?::?([0-5]\d))?$/i.exec(text) ?? [];
  if (hours === undefined) return undefined;
  const offsetMs = (sign === "-" ? -60_000 : 60_000) * (60 * Number(hours) + Number(minutes));
  return offsetMs === 0 ? UTC : () => offsetMs;
}

/** Of an offset, of "PST" or of "Europe/Berlin". Undefined if the text names no zone, or several. */
export function zoneOf(text: string): Zone | undefined {
  const name = ABBREVIATIONS.get(text.toUpperCase()) ?? text;
  // "120" may be minutes.
  if (/^[+-]?\d{3}$/.test(name)) return undefined;
  return name.includes("/") ? regionOf(name.toLowerCase()) : fixedZoneOf(name);
}

function regionOf(timeZone: string): Zone | undefined {
  if (regions.has(timeZone)) return regions.get(timeZone);
  let format: Intl.DateTimeFormat;
  try {
    format = new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
  const exact: Zone = (timeMs) => fixedZoneOf(/[+-]\d\d:\d\d/.exec(format.format(timeMs))?.[0] ?? "0")?.(0) ?? 0;
  // Formatting is slow, so it is done once for each day on which the offset does not change.
  const days = new Map<number, number | undefined>();
  const zone: Zone = (timeMs) => {
    const startMs = Math.floor(timeMs / DAY_MS) * DAY_MS;
    if (days.size > 10_000) days.clear();
    if (!days.has(startMs)) days.set(startMs, exact(startMs) === exact(startMs + DAY_MS) ? exact(startMs) : undefined);
    return days.get(startMs) ?? exact(timeMs);
  };
  regions.set(timeZone, zone);
  return zone;
}

/** The times at which the zone's clocks show `localMs`: two when they are set back. A time that they skip counts as before the change. */
export function instantsOf(localMs: number, zone: Zone): readonly [number, ...number[]] {
  const [before, after] = [localMs - zone(localMs - DAY_MS - 2 * HOUR_MS), localMs - zone(localMs + DAY_MS + 2 * HOUR_MS)];
  if (before === after || after + zone(after) !== localMs) return [before];
  return before + zone(before) === localMs ? [before, after] : [after];
}

/** The first and the last ms of the zone's day that holds a time. */
export function dayAt(timeMs: number, zone: Zone): { readonly firstMs: number; readonly lastMs: number } {
  const localMs = Math.floor((timeMs + zone(timeMs)) / DAY_MS) * DAY_MS;
  return { firstMs: instantsOf(localMs, zone)[0], lastMs: instantsOf(localMs + DAY_MS, zone)[0] - 1 };
}

const SUFFIX = /^(.*?\d:\d\d(?::\d\d(?:[.,]\d+)?)?(?: ?[ap]m)?) ?((?:UTC|GMT)?[+-][\d:]{1,5}|(?![ap]m$)[a-z]{1,4}|[a-z]+\/[\w/+-]+)$/i;

/** Takes a known zone off the end of a time such as "2026-01-05 18:30 PST". */
export function splitZone(text: string): { readonly local: string; readonly zone?: Zone } {
  const [, local = text, name] = (text.length <= 80 && text.includes(":") && SUFFIX.exec(text)) || [];
  const zone = name === undefined ? undefined : zoneOf(name);
  return zone === undefined ? { local: text } : { local, zone };
}

/** What stands for a zone at the end of a column's name, as in "Time (CST)" or "created_utc". It need not be a known one. */
export function zoneTextIn(name: string): string | undefined {
  const [, text] = /[ _([]((?:UTC|GMT)(?: ?[+-][\d:]+)?|[A-Z]{1,4}|[A-Z]{4,}\/[\w/]+)[)\]]?$/i.exec(name.slice(-60)) ?? [];
  return text !== undefined && (zoneOf(text) !== undefined || /^[A-Z]{1,2}[SD]T$/.test(text.replace(/^(LA|PO)ST$/, ""))) ? text : undefined;
}
