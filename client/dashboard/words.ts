/** Formats numbers, times and names for display. */

const NUMBER = new Intl.NumberFormat("en");
const CLOCK = new Intl.DateTimeFormat("en-GB", { hour: "2-digit", minute: "2-digit", second: "2-digit" });
/** It names the zone, since the commands print UTC, and an hour comes twice when daylight saving ends. */
const DATE = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "long" });

export const numberText = (value: number | bigint): string => NUMBER.format(value);

export function msText(ms: number | undefined | null): string {
  if (ms === undefined || ms === null) return "–";
  if (ms === 0) return "0 ms";
  if (ms < 9.95) return `${ms.toFixed(1)} ms`;
  return ms < 999.5 ? `${Math.round(ms)} ms` : `${(ms / 1_000).toFixed(1).replace(".0", "")} s`;
}

/** Formats a duration. */
export function spanText(ms: number): string {
  const seconds = ms / 1_000;
  if (seconds < 10) return `${Math.max(0, seconds).toFixed(1)} s`;
  if (seconds < 120) return `${Math.round(seconds)} s`;
  if (seconds < 7_200) return `${Math.round(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.round(seconds / 3_600)} h` : `${Math.round(seconds / 86_400)} days`;
}

export function bytesText(bytes: number): string {
  if (bytes < 1_000) return `${bytes} B`;
  if (bytes < 1e6) return `${Math.round(bytes / 1e3)} kB`;
  return bytes < 1e9 ? `${Math.round(bytes / 1e6)} MB` : `${(bytes / 1e9).toFixed(1)} GB`;
}

export const clockText = (timeMs: number): string => `${CLOCK.format(timeMs)}.${String(Math.floor(timeMs) % 1_000).padStart(3, "0")}`;
export const dateText = (timeMs: number): string => DATE.format(timeMs);

/** For a history: the clock alone if the time is of the reader's present day. */
export const momentText = (timeMs: number, nowMs = Date.now()): string =>
  new Date(timeMs).toDateString() === new Date(nowMs).toDateString() ? clockText(timeMs) : dateText(timeMs);

/** An amount in the asset's own unit. */
export function amountText(amount: bigint, decimals: number): string {
  const [sign, digits] = amount < 0n ? ["−", (-amount).toString()] : ["", amount.toString()];
  const padded = digits.padStart(decimals + 1, "0");
  const whole = numberText(BigInt(padded.slice(0, padded.length - decimals)));
  return decimals === 0 ? `${sign}${whole}` : `${sign}${whole}.${padded.slice(-decimals)}`;
}

/** Adds thousands separators to a decimal number. */
export const grouped = (decimal: string): string => decimal.replace(/\d+/, (whole) => numberText(BigInt(whole)));

export const capitalized = (text: string): string => `${text.slice(0, 1).toUpperCase()}${text.slice(1)}`;

/** "nonceTooOld" becomes "nonce too old". */
export const spelledOut = (name: string): string => name.slice(0, 64).replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);

/** Shortens a hash for display. */
export const shortHash = (hash: string): string => (hash.length <= 16 ? hash : `${hash.slice(0, 8)}…${hash.slice(-6)}`);

export const countOf = (count: number, one: string, many = `${one}s`): string => `${numberText(count)} ${count === 1 ? one : many}`;

/** How the explorer describes an operation. */
export interface Wording {
  /** What was requested: "Payment of 5.00 USD". */
  readonly request: string;
  /** What happened if it succeeded: "Paid 5.00 USD". */
  readonly done: string;
  /** The other account, and how it takes part: "to", "from". */
  readonly party?: { readonly role: string; readonly account: string } | undefined;
}
