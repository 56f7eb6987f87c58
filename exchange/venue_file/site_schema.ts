/** The section `site` of a venue file, whose values are also the options of `sealstone site`. */

import type * as z from "zod";
import { InputError } from "../../types/assets/units.ts";
import * as field from "./fields.ts";

export const SITE_NODES_MAX = 16;

/** Browsers treat these as secure without HTTPS. */
export const isLocal = ({ hostname }: URL): boolean => /^(.+\.)?localhost$|^127\.0\.0\.1$/.test(hostname);

/** A host is written into the Content-Security-Policy, whose grammar has no IPv6 addresses. */
function publicUrlOf(given: string): URL | undefined {
  const url = URL.parse(/^[a-z]+:\/\//i.test(given) ? given : `https://${given}`);
  if (given.includes("@")) throw new InputError("must have no user and password, since the site is public");
  if (url === null || !/^https?:$/.test(url.protocol) || !/^[a-z\d-]+(\.[a-z\d-]+)*$/.test(url.hostname)) return undefined;
  if (url.protocol === "http:" && !isLocal(url)) throw new InputError("must begin with https://, unless its host is localhost");
  return url;
}

const origin = field.scalar("an address such as https://trade.example", { type: "string" }, (given) => {
  const url = publicUrlOf(given);
  if (url === undefined || url.href === `${url.origin}/`) return url?.origin;
  throw new InputError("must have no path, since every page of an origin can use the site's keys");
});

const node = field.scalar("an address such as https://rpc.example", { type: "string" }, (given) => {
  const url = publicUrlOf(given);
  return url && `${url.origin}${url.pathname.replace(/(\/v1)?\/*$/, "")}`;
});

const name = field.scalar("a name of 1 to 40 characters", { type: ["string", "number"] }, (given) =>
  /^\P{Cc}{1,40}$/u.test(given) ? given : undefined,
);

const colour = field.scalar('a colour such as "#0b7a75", in quotes', { type: ["string", "number"] }, (given) => {
  const [, digits] = /^#?([\da-f]{3}|[\da-f]{6})$/.exec(given.toLowerCase()) ?? [];
  return digits && `#${digits.length === 3 ? digits.replace(/./g, "$&$&") : digits}`;
});

export const siteSchema = field.keys({
  url: origin.optional().describe("Where the site is served. Customers' accounts are derived from it, so it can never change."),
  nodes: field
    .list(node, { min: 1, max: SITE_NODES_MAX })
    .optional()
    .describe("The public addresses of the nodes that the site uses, in the order in which it tries them."),
  name: name.optional().describe("The name that customers see. By default the chain's."),
  colour: colour.optional().describe("The colour of links and buttons. It is darkened or lightened until it is readable."),
  darkColour: colour.optional().describe("The same in the dark scheme. By default `colour`."),
});

export type SiteSettings = z.output<typeof siteSchema>;
