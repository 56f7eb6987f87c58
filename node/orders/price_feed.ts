/** OL4: sends the height and the fees to the links that want them, so that a client need not ask before it signs. */

import type { Height } from "../../types/ids.ts";
import type { LinkRequest } from "./interface.ts";
import type { Link } from "./link.ts";
import { writePrices } from "./records.ts";

export interface PriceFeed {
  /** All links of a node have the same `feeQuote`. */
  add(link: Link, feeQuote: NonNullable<LinkRequest["feeQuote"]>): void;
  remove(link: Link): void;
}

export function createPriceFeed(heightOf: () => Height, intervalMs: number): PriceFeed {
  /** What each link last got of the fields on which an offer depends. */
  const links = new Map<Link, string | undefined>();
  let timer: ReturnType<typeof setInterval> | undefined;

  function send(feeQuote: NonNullable<LinkRequest["feeQuote"]>): void {
    const quote = feeQuote();
    const terms = quote && JSON.stringify({ ...quote, height: 0, use: 0, excess: 0, lowest: 0 });
    let json: Uint8Array | undefined;
    for (const [link, sent] of links) {
      if (link.hasBacklog) continue;
      const isChanged = quote !== undefined && terms !== sent;
      if (isChanged) json ??= new TextEncoder().encode(JSON.stringify(quote));
      links.set(link, terms);
      writePrices(link, heightOf(), isChanged ? json : undefined);
    }
  }

  return {
    add(link, feeQuote) {
      links.set(link, undefined);
      timer ??= setInterval(() => send(feeQuote), intervalMs);
    },
    remove(link) {
      links.delete(link);
      if (links.size > 0) return;
      clearInterval(timer);
      timer = undefined;
    },
  };
}
