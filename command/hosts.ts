/** The names and addresses of machines, as a user gives them. */

import { isIPv4, isIPv6 } from "node:net";

const HOST_NAME = /^(?=.{1,253}$)[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*$/i;

/** A name of digits and dots is a mistyped IPv4 address, and a node refuses an IPv6 address with a zone. */
export const isHost = (host: string): boolean =>
  isIPv4(host) || (isIPv6(host) ? !host.includes("%") : HOST_NAME.test(host) && /[^\d.]/.test(host));

export const isLoopback = (host: string): boolean => (isIPv4(host) && host.startsWith("127.")) || host === "::1";
