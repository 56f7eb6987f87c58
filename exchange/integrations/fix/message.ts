/** FIX 4.4 messages as the gateway sees them, and the framing of a byte stream into messages. It needs no dictionary. */

/** By their names in the FIX dictionary. Values stay text, so that no price passes through a float. */
export type Fields = Readonly<Record<string, string | undefined>>;

export interface Message {
  /** MsgType (35). */
  readonly type: string;
  readonly fields: Fields;
}

/** Why a message gets a session-level Reject. */
export interface Violation {
  readonly reason: keyof typeof SESSION_REJECT_REASONS;
  readonly tag?: number | undefined;
  readonly text: string;
}

/** SessionRejectReason (373). */
export const SESSION_REJECT_REASONS = {
  missingTag: "1",
  foreignTag: "2",
  emptyValue: "4",
  wrongValue: "5",
  wrongFormat: "6",
  compId: "9",
  sendingTime: "10",
  unknownType: "11",
  repeatedTag: "13",
  other: "99",
} as const;

export const SOH = "\x01";
export const BODY_BYTES_MAX = 4_096;

const BEGIN = `8=FIX.4.4${SOH}9=`;
const LENGTH_DIGITS_MAX = 9;
const TRAILER_BYTES = "10=000|".length;

/** incomplete: more bytes are needed. garbled: the first `length` bytes are no message. */
export type Frame = { readonly type: "incomplete" | "tooLong" } | { readonly type: "message" | "garbled"; readonly length: number };

/** FX8: what stands at the start of `text`, which has one character for each byte. */
export function nextFrame(text: string): Frame {
  if (!text.startsWith(BEGIN)) return BEGIN.startsWith(text) ? { type: "incomplete" } : garbled(text);
  const [digits = ""] = /^\d*/.exec(text.slice(BEGIN.length, BEGIN.length + LENGTH_DIGITS_MAX)) ?? [];
  const body = BEGIN.length + digits.length + 1;
  if (text.length < body) return { type: "incomplete" };
  if (digits === "" || text[body - 1] !== SOH) return garbled(text);
  if (Number(digits) > BODY_BYTES_MAX) return { type: "tooLong" };
  const end = body + Number(digits);
  const length = end + TRAILER_BYTES;
  if (text.length < length) return { type: "incomplete" };
  const isWhole = text.startsWith("35=", body) && text.slice(end - 1, length) === SOH + trailerOf(text.slice(0, end));
  return isWhole ? { type: "message", length } : garbled(text);
}

/** Puts BeginString, BodyLength and CheckSum around a body that begins with MsgType. */
export function frameOf(body: string): string {
  const head = `${BEGIN}${body.length}${SOH}${body}`;
  return head + trailerOf(head);
}

/** A UTCTimestamp with milliseconds. */
export const formatTime = (timeMs: number): string => new Date(timeMs).toISOString().replaceAll("-", "").replace("T", "-").slice(0, -1);

/** NaN unless `text` is a UTCTimestamp. Many engines send microseconds, which FIX 4.4 does not have; they are cut off. A leap
 *  second counts as the second before it. */
export function parseTime(text: string | undefined): number {
  const [, year, month, day, time, ms = "000"] = /^(\d{4})(\d\d)(\d\d)-(\d\d:\d\d:\d\d)(?:\.(\d{3})\d{0,9})?$/.exec(text ?? "") ?? [];
  const timeMs = year === undefined ? Number.NaN : Date.parse(`${year}-${month}-${day}T${time?.replace("23:59:60", "23:59:59")}.${ms}Z`);
  // Date.parse takes 30 February for a day in March.
  return new Date(timeMs).getUTCDate() === Number(day) ? timeMs : Number.NaN;
}

/** Skips to where the next message may begin. */
function garbled(text: string): Frame {
  let at = text.indexOf("8", 1);
  while (at > 0 && !BEGIN.startsWith(text.slice(at, at + BEGIN.length))) at = text.indexOf("8", at + 1);
  return { type: "garbled", length: at > 0 ? at : text.length };
}

function trailerOf(head: string): string {
  let sum = 0;
  for (let at = 0; at < head.length; at++) sum += head.charCodeAt(at);
  return `10=${String(sum % 256).padStart(3, "0")}${SOH}`;
}
