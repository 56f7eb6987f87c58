/** The URL of a PostgreSQL server, whose password must stay out of every message. */

import process from "node:process";

/** A raw "/", "?" or "#" in a password would make its rest the name of a host or a database, which errors repeat. */
export const isPostgresUrl = (url: string): boolean => /^postgres(ql)?:\/\/[^/?#]*([/?][^@#]*)?$/.test(url);

export function withoutPasswords(message: string, url = ""): string {
  const written = [/^[^/]*\/\/[^:/]*:(.*)@/.exec(url)?.[1], /[?&]password=([^&]*)/.exec(url)?.[1]];
  const decoded = written.map((each) => new URLSearchParams(`p=${each?.replaceAll("+", "%2B").replaceAll("&", "%26") ?? ""}`).get("p"));
  const { PGPASSWORD } = process.env;
  return [...written, ...decoded, PGPASSWORD].reduce<string>((text, secret) => (secret ? text.replaceAll(secret, "***") : text), message);
}
