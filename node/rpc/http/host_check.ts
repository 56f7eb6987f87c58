/** Z12: refuses DNS rebinding. A web page can point its own name at 127.0.0.1, and then reads a local server as if it were its own. Such a
 *  request still has the page's name in `Host`. Every HTTP server of the project asks here. */

import type { IncomingMessage } from "node:http";
import { isIPv4, isIPv6 } from "node:net";
import process from "node:process";
import { isLoopback } from "../../../command/hosts.ts";

export const HOST_NAMES_VARIABLE = "SEALSTONE_HOST_NAMES";

/** nginx sends the name of its upstream block, which is this in the manual. A browser would add the port. */
const UPSTREAM_OF_NGINX = "sealstone";
const HOST_HEADER = /^(?:\[([^\]]+)\]|([^:]+))(?::\d{1,5})?$/;

/** Says why a request must get 403, or returns undefined if it may be served. On loopback, `Host` must be an IP address, `localhost`,
 *  `ownName` or one of the names in the environment variable SEALSTONE_HOST_NAMES. If that lists any, this holds on every address. */
export function whyForeignHost({ headers: { host }, socket }: IncomingMessage, ownName?: string): string | undefined {
  // A browser always sends the header.
  if (host === undefined || host === UPSTREAM_OF_NGINX) return undefined;
  const [, bracketed = "", name = ""] = HOST_HEADER.exec(host.toLowerCase()) ?? [];
  if (isIPv4(name) || isIPv6(bracketed) || name === "localhost" || name === ownName?.toLowerCase()) return undefined;
  const listed: readonly string[] = process.env[HOST_NAMES_VARIABLE]?.toLowerCase().match(/[^\s,]+/g) ?? [];
  // A socket that is closed has no address any more.
  const { localAddress = "127.0.0.1" } = socket;
  const isServed = listed.length === 0 ? !isLoopback(localAddress.replace(/^::ffff:/, "")) : listed.includes(name);
  return isServed
    ? undefined
    : `this server does not answer to that host name; use its IP address, or list the name in ${HOST_NAMES_VARIABLE}`;
}
