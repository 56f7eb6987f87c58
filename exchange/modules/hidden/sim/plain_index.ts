/** HO13, HO31: the price at which a midpoint pool must cross, from what the oracles have stored. */

import type { Ledger } from "../../../../ledger/ledger.ts";
import { oracles } from "../../oracles/api.ts";
import { check } from "./rules.ts";
import type { PoolView, Tables } from "./views.ts";

/** Call after the block in which the pool has requested its sums. `reference` is the auction's mid before that block. */
export function checkCrossing({ modules }: Ledger, tables: Tables, { pool, reference }: { pool: PoolView; reference: number }): void {
  const terms = tables.live.get({ pool: pool.pool });
  const ofOracles = modules.active.find(({ api }) => api.id === oracles.id)?.tables;
  const key = { feed: terms?.feed ?? 0 };
  const [index, feed] = [ofOracles?.indices?.get(key), ofOracles?.terms?.get(key)];
  const { mid = 0, closesAtMs = 0 } = pool.auction ?? {};
  const coins = pool.lot * 10 ** (pool.sizeDigits - (terms?.sizeDecimals ?? 0));
  const tick = (pool.tickValue * 10 ** (pool.cashDigits - (terms?.cashDecimals ?? 0))) / coins;
  const ticks = Number(index?.price) / 10 ** Number(feed?.decimals) / tick;
  check(index?.status === "valid" && Math.abs(mid - ticks) <= 0.5001, `HO30: an auction crosses at ${mid}, and the index is ${ticks}`);
  check(Number(index.validMs) >= closesAtMs + 5_000, "HO31: an auction crosses at an index with reports from before its close");
  check(Math.abs(mid - reference) <= Math.ceil(reference / 100), "HO31: an auction crosses outside its collar");
}
