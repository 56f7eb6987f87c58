/** Counts from one validator's events what a testnet's options provoke: traders that were shut out, auctions, and halted markets. */

import { createBoundedMap } from "../../../../../types/collections/bounded_map.ts";
import type { TransactionHash } from "../../../../../types/ids.ts";
import { MARKET_CODES } from "../../../../../types/markets/codes.ts";
import type { ChainEvent } from "../../../../client/events.ts";
import type { MarketsSummary } from "./tally.ts";

export interface Incidents {
  /** A transaction of a maker or a taker. */
  noteSent(hash: TransactionHash): void;
  noteEvent(event: ChainEvent): void;
  summary(): Pick<MarketsSummary, "shutOut" | "auctions" | "halted">;
}

const UNDER_WAY_MAX = 16_384;

/** `traders` are the accounts that must not be shut out. With `hasAuctions` every trade is one of an auction. */
export function createIncidents({
  traders,
  markets,
  hasAuctions,
}: {
  readonly traders: readonly string[];
  /** The workload's markets are those from 1 to this number. Later ones belong to other modules. */
  readonly markets: number;
  readonly hasAuctions: boolean;
}): Incidents {
  const honest: ReadonlySet<string | undefined> = new Set(traders);
  const underWay = createBoundedMap<TransactionHash, true>(UNDER_WAY_MAX);
  const lastTradeHeights = new Map<number, number>();
  const halted = new Set<number>();
  let shutOut = 0;
  let auctions = 0;
  return {
    noteSent: (hash) => underWay.set(hash, true),
    noteEvent(event) {
      if (event.type === "gone" && event.why === "room" && honest.has(event.owner)) shutOut += 1;
      if (event.type === "receipt" && underWay.peek(event.hash) === true) {
        underWay.delete(event.hash);
        shutOut += event.operationCodes.filter((code) => code === MARKET_CODES.noRoom).length;
      }
      if (event.type === "fill" && hasAuctions && lastTradeHeights.get(event.market) !== event.height) {
        lastTradeHeights.set(event.market, event.height);
        auctions += 1;
      }
      // A user may make a market cancel-only, which is no halt (X47).
      if (event.type === "market" && event.market <= markets && event.isHalted === true) halted.add(event.market);
    },
    summary: () => ({ shutOut, auctions, halted: halted.size }),
  };
}
