/** Times as people write and read them. */

const TIME = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d{1,3})?)?)(Z|[+-]\d\d:\d\d)?)?$/i;

/** The ms since 1970 of a text such as 2026-12-01 or 2026-12-01T14:30Z, or undefined. Without a zone it is in UTC. */
export function parseUtcTime(text: string): number | undefined {
  const [, day = "", time = "00:00", zone = "Z"] = TIME.exec(text) ?? [];
  const ms = Date.parse(`${day}T${time}${zone.toUpperCase()}`);
  // `Date.parse` takes 30 February for a day of March.
  return ms >= 0 && new Date(Date.parse(day)).toISOString().startsWith(day) ? ms : undefined;
}
