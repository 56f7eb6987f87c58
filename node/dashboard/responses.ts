/** Serves the dashboard's files over HTTP, with headers that isolate the page: it runs only its own scripts, connects only to its own
 *  origin, and cannot be framed. */

import { messageOf } from "../../command/failure.ts";
import { loadPage } from "./files.ts";

/** Lists the nodes that the page shows. Served as `site.json`. */
export interface Site {
  /** For each validator, the path before `/v1`, relative to the page. "." is the node that serves the page. */
  readonly nodes: readonly string[];
  /** live: the testnet accepts fault injection from anyone with its token. run: it ends by itself, with a validation result. */
  readonly testnet: "live" | "run" | null;
  /** The Byzantine strategies of the testnet, by the names that commands use. */
  readonly strategies?: readonly string[];
  /** The page may post to `/v1/faucet`. */
  readonly faucet?: boolean;
  /** Tells a testnet from an earlier one with the same chain id. */
  readonly startedMs?: number;
  /** The addresses of all clusters of a testnet that has several, and the index of this one. */
  readonly clusters?: readonly string[];
  readonly cluster?: number;
}

export interface PageResponse {
  readonly status: 200 | 304 | 404 | 503;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Uint8Array<ArrayBuffer> | string;
}

const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join("; ");

export const GUARDS = {
  "content-security-policy": POLICY,
  "cross-origin-opener-policy": "same-origin",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
} as const;

const LASTING = "public, max-age=31536000, immutable";

export async function answerPage(
  path: string,
  asked: { readonly acceptEncoding: string | undefined; readonly ifNoneMatch: string | undefined; readonly site: Site },
): Promise<PageResponse> {
  const name = path === "/" ? "index.html" : path.slice(1);
  if (name === "site.json") return textResponse(200, "application/json", JSON.stringify(asked.site));
  try {
    const file = (await loadPage()).get(name);
    if (file === undefined) return textResponse(404, "text/plain", "the dashboard has no such file");
    const { type, tag, isLasting, bytes, gzip } = file;
    const headers = {
      ...GUARDS,
      "content-type": type,
      etag: tag,
      "cache-control": isLasting ? LASTING : "no-cache",
      vary: "accept-encoding",
    };
    if (asked.ifNoneMatch === tag) return { status: 304, headers, body: "" };
    if (!/\bgzip\b/.test(asked.acceptEncoding ?? "")) return { status: 200, headers, body: bytes };
    return { status: 200, headers: { ...headers, "content-encoding": "gzip" }, body: gzip };
  } catch (error) {
    return textResponse(503, "text/plain", messageOf(error));
  }
}

function textResponse(status: PageResponse["status"], type: string, body: string): PageResponse {
  return { status, headers: { ...GUARDS, "content-type": `${type}; charset=utf-8`, "cache-control": "no-store" }, body };
}
