/** Writes the site: the built scripts as they are, and the files that name the venue. */

import { cpSync, existsSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { objectOf } from "../../../client/json.ts";
import { CommandFailure, messageOf, usageFailure } from "../../../command/failure.ts";
import { readTextFileSync } from "../../../node/config/text_file.ts";
import { builtSite } from "../../../node/dashboard/files.ts";
import { VENUE_JSON, type VenueJson } from "../../client/venue_site.ts";

/** The comment in the built page that the policy replaces. It comes before every script. */
const POLICY_MARK = /<!--.*?-->/;

/** LG6: the page runs only its own scripts, and talks only to its own origin and the venue's nodes. Wallets' icons are data URIs. */
function policyOf({ nodes }: VenueJson): string {
  const origins = new Set(nodes.map((node) => new URL(node).origin).flatMap((origin) => [origin, origin.replace(/^http/, "ws")]));
  const own = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'";
  return `${own}; connect-src 'self' ${[...origins].join(" ")}`;
}

/** What a host should send with every file. A policy in the page can neither forbid frames nor bind the worker. */
export const headersOf = (venue: VenueJson): Readonly<Record<string, string>> => ({
  "Content-Security-Policy": `${policyOf(venue)}; frame-ancestors 'none'`,
  // A page that has opened the site could otherwise replace it by a copy, after the customer has checked the address.
  "Cross-Origin-Opener-Policy": "same-origin-allow-popups",
  // Wallets compare only the host name, so a page that a hostile network serves over HTTP would get the login's signature.
  "Strict-Transport-Security": "max-age=63072000; includeSubDomains",
  "Referrer-Policy": "no-referrer",
  "X-Content-Type-Options": "nosniff",
  "Cache-Control": "no-cache",
});

/** The directory may be served meanwhile. Scripts of earlier releases stay, since open pages may still load them. Throws CommandFailure. */
export async function writeSite(directory: string, venue: VenueJson): Promise<void> {
  try {
    checkDirectory(directory, venue);
    const built = await builtSite();
    const texts = textsOf(venue, readTextFileSync(join(built, "index.html"), "the page"));
    cpSync(join(built, "assets"), join(directory, "assets"), { recursive: true, force: false });
    for (const [name, text] of Object.entries(texts)) {
      writeFileSync(join(directory, `.${name}.new`), text);
      renameSync(join(directory, `.${name}.new`), join(directory, name));
    }
  } catch (cause) {
    if (cause instanceof CommandFailure) throw cause;
    throw new CommandFailure("environment", `${directory} cannot be written: ${messageOf(cause)}`, { cause });
  }
}

function checkDirectory(directory: string, { origin }: VenueJson): void {
  const names = existsSync(directory) ? readdirSync(directory).filter((name) => !name.startsWith(".")) : [];
  if (names.length === 0) return;
  if (!names.includes(VENUE_JSON)) throw usageFailure(`${directory} has other files, which would be published; name a new directory`);
  const before = objectOf(JSON.parse(readTextFileSync(join(directory, VENUE_JSON), "the file")))?.origin;
  if (before === origin) return;
  const why = "under another address every customer gets another, empty account";
  throw usageFailure(`${directory} is the site of ${String(before)}, and ${why}; keep that --url, or name a new directory`);
}

const escaped = (text: string): string => text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);

/** `page` is the built index.html. It is written last, so that all that it names exists. */
export function textsOf(venue: VenueJson, page: string): Readonly<Record<string, string>> {
  const { name, colours } = venue;
  const variablesOf = (colour: string): string => `:root { --accent: ${colour}; --accent-area: ${colour}26; }`;
  const [first] = new Intl.Segmenter().segment(name);
  const letter = `<text x="16" y="23" text-anchor="middle" font-family="sans-serif" font-size="20" font-weight="700" fill="#fff">`;
  const links = '<link rel="stylesheet" href="theme.css" />\n<link rel="icon" href="icon.svg" type="image/svg+xml" />\n</head>';
  const headers = Object.entries(headersOf(venue)).map(([header, value]) => `  ${header}: ${value}\n`);
  return {
    [VENUE_JSON]: `${JSON.stringify(venue, undefined, 2)}\n`,
    "theme.css": `${variablesOf(colours.light)}\n@media (prefers-color-scheme: dark) { ${variablesOf(colours.dark)} }\n`,
    "icon.svg":
      `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="8" fill="${colours.light}"/>` +
      `${letter}${escaped(first?.segment.toUpperCase() ?? "")}</text></svg>\n`,
    _headers: `/*\n${headers.join("")}`,
    "index.html": page
      .replace(POLICY_MARK, () => `<meta http-equiv="Content-Security-Policy" content="${policyOf(venue)}" />`)
      .replace("</head>", links)
      .replace(/<title>.*<\/title>/, () => `<title>${escaped(name)}</title>`),
  };
}
