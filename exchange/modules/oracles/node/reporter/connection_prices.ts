/** X180: the prices that one connection has sent. Its heartbeats renew them for a limited time; those of another connection never do. */

import { hasPath, type Path } from "./json_path.ts";
import { mentions, type Observed, type Quote, quoteIn, type Selector } from "./quote.ts";

export interface Renewal {
  /** By the symbol of the feed. */
  readonly selectors: ReadonlyMap<string, Selector>;
  /** A message with this path renews all prices that have no heartbeat of their own. */
  readonly heartbeat: Path | undefined;
  readonly heartbeatMsMax: number;
}

export interface ConnectionPrices {
  /** The prices that the message gives or renews. */
  read(message: unknown, nowMs: number): readonly Observed[];
  /** The feeds for which the connection has no price. */
  missing(): readonly string[];
}

export function createConnectionPrices({ selectors, heartbeat, heartbeatMsMax }: Renewal): ConnectionPrices {
  const last = new Map<string, Quote>();
  return {
    read(message, nowMs) {
      const quoted = new Map<string, Observed>();
      for (const [symbol, selector] of selectors) {
        if (!mentions(message, selector)) continue;
        const quote = quoteIn(message, selector, nowMs);
        // After an empty or crossed book, the previous price no longer holds.
        if (quote === undefined) last.delete(symbol);
        else {
          last.set(symbol, quote);
          quoted.set(symbol, { symbol, ...quote });
        }
      }
      // Some exchanges send heartbeats only while no pair of the connection has an update.
      const isAlive = heartbeat !== undefined && (quoted.size > 0 || hasPath(message, heartbeat));
      const renewed = [...last].flatMap(([symbol, { price, atMs: quotedMs }]) => {
        const own = selectors.get(symbol)?.heartbeat;
        const isRenewed = !quoted.has(symbol) && (own === undefined ? isAlive : hasPath(message, own));
        return isRenewed && nowMs - quotedMs <= heartbeatMsMax ? { symbol, price, atMs: nowMs, quotedMs } : [];
      });
      return [...quoted.values(), ...renewed];
    },
    missing: () => [...selectors.keys()].filter((symbol) => !last.has(symbol)),
  };
}
