/** X105: the names of expiries and series, as in "BTC-25DEC26-60000-C". It loads no declaration. */

export interface SeriesTerms {
  /** The market of its perpetual. */
  readonly perpetual: number;
  readonly kind: "future" | "call" | "put";
  /** In ticks; 0 for a future. */
  readonly strike: number;
  readonly expiryMs: number;
  /** The highest settlement price, in ticks. Only a covered series has one. */
  readonly ceiling?: number | undefined;
}

/** An expiry that is given without a time of day is at 08:00 UTC, as on the large option venues. */
export const EXPIRY_TIME_OF_DAY_MS = 8 * 3_600_000;
export const EXPIRY_RULE = 'a date such as "25DEC26" or "2026-12-25", which means 08:00 UTC, or a time such as "2026-12-25T16:00:00Z"';

const MONTHS = ["JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"];
const DAY_MS = 86_400_000;
const NAME = /^(\d\d?)([A-Z]{3})(\d\d)(?:T(\d\d)(\d\d)(\d\d))?$/;
const ISO = /^(\d{4})-(\d\d)-(\d\d)(?:[T ]([01]\d|2[0-3]):([0-5]\d)(?::([0-5]\d)(?:\.000)?)?(?:Z|([+-])([01]\d):([0-5]\d)))?$/;

const twoDigits = (value: number): string => `${value}`.padStart(2, "0");

/** "25DEC26", or "25DEC26T160000" if it is not at 08:00 UTC. */
export function expiryNameOf(expiryMs: number): string {
  const days = Math.floor(expiryMs / DAY_MS);
  const ms = expiryMs % DAY_MS;
  let month = Math.floor(days / 31);
  while (firstDayOf(month + 1) <= days) month++;
  const time = [ms / 3_600_000, (ms / 60_000) % 60, (ms / 1_000) % 60].map((part) => twoDigits(Math.floor(part))).join("");
  const date = `${days - firstDayOf(month) + 1}${MONTHS[month % 12]}${twoDigits((70 + Math.floor(month / 12)) % 100)}`;
  return ms === EXPIRY_TIME_OF_DAY_MS ? date : `${date}T${time}`;
}

/** `perpetual` is the symbol of its perpetual, whose number it keeps if that has one. `strike` is a decimal. */
export function seriesSymbolOf(perpetual: string, { kind, expiryMs }: Pick<SeriesTerms, "kind" | "expiryMs">, strike: string): string {
  const option = kind === "future" ? "" : `-${strike}-${kind === "call" ? "C" : "P"}`;
  return perpetual.replace(/-PERP|$/, `-${expiryNameOf(expiryMs)}${option}`);
}

/** Undefined unless the text follows EXPIRY_RULE, or is the name of an expiry. A time needs its zone. */
export function parseExpiry(given: string): number | undefined {
  const text = given.trim().toUpperCase().replace(NAME, isoOfName);
  const [, year, monthOfYear, day, hours, minutes = 0, seconds = 0, sign, zoneHours = 0, zoneMinutes = 0] = ISO.exec(text) ?? [];
  const month = 12 * (Number(year) - 1970) + Number(monthOfYear) - 1;
  const days = firstDayOf(month) + Number(day) - 1;
  if (!(Number(monthOfYear) >= 1 && Number(monthOfYear) <= 12 && Number(day) >= 1 && days < firstDayOf(month + 1))) return undefined;
  if (hours === undefined) return days * DAY_MS + EXPIRY_TIME_OF_DAY_MS;
  const zone = (sign === "-" ? -1 : 1) * (60 * Number(zoneHours) + Number(zoneMinutes));
  return days * DAY_MS + 60_000 * (60 * Number(hours) + Number(minutes) - zone) + 1_000 * Number(seconds);
}

function isoOfName(_: string, ...[day = "", month = "", year, hours, minutes, seconds]: (string | undefined)[]): string {
  const date = `20${year}-${twoDigits(MONTHS.indexOf(month) + 1)}-${day.padStart(2, "0")}`;
  return hours === undefined ? date : `${date}T${hours}:${minutes}:${seconds}Z`;
}

/** Both count from January 1970. The year is taken to begin in March, so that a leap day is its last (Hinnant's `days_from_civil`). */
function firstDayOf(month: number): number {
  const fromMarch = month + 12 * 1970 - 2;
  const year = Math.floor(fromMarch / 12);
  const leapDays = Math.floor(year / 4) - Math.floor(year / 100) + Math.floor(year / 400);
  return 365 * year + leapDays + Math.floor((153 * (fromMarch % 12) + 2) / 5) - 719_468;
}
