/** HO45, HO46 as an outcome: a margin pool ends at the market's price, which for a settled contract is its final mark. This compares the
 *  events of margin with those of the pools, and calls no rule. */

import { rowsOf, sourcedEventsOf } from "../../../../chaos/modules/reading.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ExecutionResult } from "../../../../types/application.ts";
import { margin } from "../../margin/api.ts";
import { check, percent } from "./rules.ts";
import { eventsOf, type Tables } from "./views.ts";

/** A margin pool, until its wind-up begins or it retires. */
interface Watched {
  readonly market: number;
  /** What a tick of the mark adds to the value of the pool's lot. */
  readonly tickValue: number;
  /** The value of a lot at the mark, less its target. */
  funding: number;
  target: number;
  isOpen: boolean;
  /** Its contract began settling while it was open. */
  isSettling: boolean;
  finalMark?: number;
  endedAt?: number;
}

export class Endings {
  readonly #ledger: Ledger;
  readonly #pools = new Map<number, Watched>();

  constructor(ledger: Ledger) {
    this.#ledger = ledger;
  }

  /** Call after each block. */
  follow(tables: Tables, result: ExecutionResult): void {
    const changes = this.#ledger.query("changesAt", this.#ledger.height);
    if (!changes.holdsWaitForPrices || !changes.poolsEndAtFinalMark) return;
    const events = sourcedEventsOf(margin, result.moduleEvents);
    const markSettling = (isOfHook: boolean): void => {
      for (const event of events) {
        if (event.name !== "statusChanged" || event.status !== "settling" || isOfHook !== (event.transaction === undefined)) continue;
        for (const pool of this.#pools.values()) pool.isSettling ||= pool.isOpen && pool.market === event.market;
      }
    };
    // Margin's hook precedes the pools' step, and the transactions follow it.
    markSettling(true);
    this.#readEndings(result);
    this.#readLivePools(tables);
    markSettling(false);
    for (const [number, pool] of this.#pools) {
      for (const event of events) if (event.name === "contractSettled" && event.market === pool.market) pool.finalMark = event.mark;
      if (pool.endedAt === undefined || (pool.isSettling && pool.finalMark === undefined)) continue;
      const lotValue = pool.isSettling ? (pool.finalMark ?? 0) * pool.tickValue : (tables.pools.get({ pool: number })?.lotValue ?? 0);
      const due = lotValue - pool.funding;
      // The tolerance is for the funding of the last block.
      const isAtMarket = Math.abs(pool.endedAt - due) <= percent({ lotValue }, 1);
      check(isAtMarket, `${pool.isSettling ? "HO46" : "HO45"}: pool ${number} ends at ${pool.endedAt}, and the market is at ${due}`);
      this.#pools.delete(number);
    }
  }

  #readEndings(result: ExecutionResult): void {
    for (const event of eventsOf(result)) {
      if (event.name !== "poolRetired") continue;
      const pool = this.#pools.get(event.pool);
      if (pool === undefined) continue;
      // Without the key no size can be opened.
      if (event.reason === "keyReplaced") this.#pools.delete(event.pool);
      // The model checks that a wind-up ends at its target unless it is late.
      else Object.assign(pool, { isOpen: false, endedAt: event.reason === "heldAtEdge" ? pool.target : event.value });
    }
  }

  #readLivePools({ live, pools }: Tables): void {
    for (const { key, value: row } of live.list({ limit: 1_000 }).entries) {
      const record = pools.get(key);
      // Version 1 has no target, and ends at an edge.
      if (record?.kind !== "margin" || row.target === undefined) continue;
      const target = row.target > 0 ? row.target : record.value;
      const now = { target, funding: record.lotValue - target, isOpen: !row.isWindingUp };
      const known = this.#pools.get(key.pool);
      if (known !== undefined) {
        Object.assign(known, now);
        continue;
      }
      const listing = rowsOf(this.#ledger, margin, "listings").find(({ market }) => market === row.market);
      if (listing !== undefined)
        this.#pools.set(key.pool, { ...now, market: row.market, tickValue: record.lots * listing.tickValue, isSettling: false });
    }
  }
}
