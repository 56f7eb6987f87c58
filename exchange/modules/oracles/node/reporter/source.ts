/** What all sources of a reporter share. X89: a source that fails is asked again after a growing pause, and what it reports about a
 *  failure is our own text, never its address or response. */

import { gunzipSync } from "node:zlib";
import { systemCodeOf } from "../../../../../command/failure.ts";
import { pause } from "../../../../../command/pause.ts";
import { withHttpZone } from "../../../../../types/rpc/http_date.ts";
import type { OptionQuote } from "./option_board.ts";
import type { Observed } from "./quote.ts";

export const RESPONSE_BYTES_MAX = 1024 * 1024;
export const TOO_LARGE = "sent more than 1 MiB at once";
const RETRY_AFTER_MS_MAX = 600_000;
/** X185: exchanges answer 418 to an address that they have banned, for up to three days. */
const BAN = { status: 418, msMax: 3 * 86_400_000 } as const;

export interface SourceTimes {
  /** For a response, or for the handshake of a WebSocket. */
  readonly deadlineMs: number;
  /** A WebSocket without a price for so long is opened again. */
  readonly silenceMs: number;
  readonly backoffMsMin: number;
  readonly backoffMsMax: number;
}

export const SOURCE_TIMES: SourceTimes = { deadlineMs: 3_000, silenceMs: 30_000, backoffMsMin: 500, backoffMsMax: 30_000 };

export interface SourceContext {
  readonly signal: AbortSignal;
  readonly times: SourceTimes;
  onPrice(observed: Observed): void;
  /** Only a source that the configuration names under "options" calls it. */
  onOptions(observed: { readonly quotes: readonly OptionQuote[]; readonly atMs: number }): void;
  /** The source has announced maintenance, so nothing that it has sent counts any more (X180). */
  onMaintenance(): void;
  /** `retryMs` is undefined if the source goes on without a pause, or has ended. */
  onFailure(failure: { readonly reason: string; readonly retryMs?: number | undefined }): void;
}

/** Runs until the signal aborts, or until it has no more prices. It never rejects because of what the other side does. */
export type Source = (context: SourceContext) => Promise<void>;

export interface Failed {
  readonly reason: string;
  /** The least pause that the response asked for. */
  readonly retryAfterMs?: number;
  /** The attempt worked for so long before it failed that earlier failures are forgotten. */
  readonly hasWorked?: boolean;
}

/** Repeats an attempt, which returns undefined if it succeeded. Successful attempts begin `everyMs` apart. */
export async function repeatWithBackoff(
  { signal, times, onFailure }: SourceContext,
  { everyMs, attempt }: { readonly everyMs: number; readonly attempt: () => Promise<Failed | undefined> },
): Promise<void> {
  for (let failures = 0; !signal.aborted;) {
    const dueMs = performance.now() + everyMs;
    const failed = await attempt();
    if (signal.aborted) return;
    failures = failed === undefined ? 0 : failed.hasWorked === true ? 1 : failures + 1;
    const backoffMs = Math.min(times.backoffMsMax, Math.max(everyMs, times.backoffMsMin) * 2 ** (failures - 1));
    const retryMs = failed === undefined ? dueMs - performance.now() : Math.max(backoffMs, failed.retryAfterMs ?? 0);
    if (failed !== undefined) onFailure({ reason: failed.reason, retryMs });
    await pause(retryMs, signal);
  }
}

const STATUS_HINTS: Readonly<Record<number, string>> = {
  401: "a key is missing or wrong",
  [BAN.status]: "banned for too many requests",
  429: "too many requests",
  451: "it does not serve this country",
};

/** RFC 9110: `Retry-After` has seconds, or a date. */
export function refusalOf(status: number, retryAfter: string | null | undefined): Failed {
  const header = retryAfter ?? "";
  const ms = /^\d+(\.\d+)?$/.test(header) ? 1_000 * Number(header) : Date.parse(withHttpZone(header)) - Date.now();
  const hint = status >= 300 && status < 400 ? "redirects are not followed" : STATUS_HINTS[status];
  return {
    reason: `responded with HTTP ${status}${hint === undefined ? "" : ` (${hint})`}`,
    retryAfterMs: Number.isNaN(ms) ? 0 : Math.min(ms, status === BAN.status ? BAN.msMax : RETRY_AFTER_MS_MAX),
  };
}

/** A runtime's message may repeat the address, so only the code is kept. */
export function networkReasonOf(error: unknown): string {
  const code = systemCodeOf(error) ?? (error instanceof Error ? systemCodeOf(error.cause) : undefined);
  return `the connection failed${code !== undefined && /^[A-Z_0-9]{1,40}$/.test(code) ? ` (${code})` : ""}`;
}

/** X184: the text of a response or message. The limit on its size also holds after gzip is unpacked. */
export function decodeBody(bytes: Uint8Array): string | Failed {
  try {
    return new TextDecoder().decode(
      bytes[0] === 0x1f && bytes[1] === 0x8b ? gunzipSync(bytes, { maxOutputLength: RESPONSE_BYTES_MAX }) : bytes,
    );
  } catch (error) {
    return { reason: error instanceof RangeError ? TOO_LARGE : "sent damaged gzip" };
  }
}

/** Undefined if the text is no JSON. The parser's message is dropped, because it quotes the text. */
export function jsonOf(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
