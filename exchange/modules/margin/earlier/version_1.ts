/** A chain of version 1 has no side tables, and keeps their content in the fields that wire.ts names (X240). */

import { writeInteger } from "../../../../ledger/bank/amounts.ts";
import type { FeeLevel } from "../../../../types/markets/parameters.ts";
import { margin } from "../api.ts";
import type { Pool } from "../state/pool.ts";
import type { Account, Trigger } from "../state/records.ts";
import { wordsOf } from "../state/row.ts";
import { DEFAULT_SETTINGS, type RowEditor, type Settings, SideTables } from "../state/side_tables.ts";
import { tierFieldsOf, tierOf } from "../wire/fee_tiers.ts";
import { NO_TRIGGER_OPTIONS } from "../wire/trigger_options.ts";
import * as wire from "./wire.ts";

const ACCOUNT = wordsOf(margin.tables.accounts.value);

export class Version1Tables extends SideTables {
  override settings(): Settings {
    const pool = oldestPoolOf(this.store);
    return { ...DEFAULT_SETTINGS, ...(pool && wire.unpackProfitTerms(pool)) };
  }

  override changeSettings(changed: Partial<Settings>): void {
    const pool = oldestPoolOf(this.store) as Pool;
    this.store.editPool(pool);
    Object.assign(pool, wire.packProfitTerms({ ...this.settings(), ...changed }, pool));
  }

  override feeTiers(): readonly FeeLevel[] {
    const tiers: FeeLevel[] = [];
    for (;;) {
      const row = this.tables.listings.get(wire.tierKeyOf(tiers.length));
      if (row === undefined) return tiers;
      tiers.push(tierOf(wire.unpackTier(row)));
    }
  }

  override putFeeTier(tier: FeeLevel): void {
    const others = this.feeTiers().filter(({ fromUnits }) => fromUnits !== tier.fromUnits);
    this.#putTiers([...others, tier].sort((left, right) => left.fromUnits - right.fromUnits));
  }

  override deleteFeeTier(fromUnits: number): void {
    const others = this.feeTiers().filter((tier) => tier.fromUnits !== fromUnits);
    this.#putTiers(others);
    this.tables.listings.delete(wire.tierKeyOf(others.length));
  }

  #putTiers(tiers: readonly FeeLevel[]): void {
    for (const [index, tier] of tiers.entries()) this.tables.listings.put(wire.tierKeyOf(index), wire.packTier(tierFieldsOf(tier)));
  }

  override readAccount(account: Account): void {
    account.pendingProfit = 0;
    account.agedNotional = 0;
    wire.unpackAccount(account);
  }

  override writeAccount(account: Account, words: Uint32Array): void {
    account.write(words);
    writeInteger(words, ACCOUNT.forcedSecond, wire.packForcedSecond(account));
    writeInteger(words, ACCOUNT.topUpLimit, wire.packTopUpLimit(account));
  }

  /** The second and the pending profit share a field, so setting either erases the other. */
  override setSelectedSecond(account: Account, second: number): void {
    super.setSelectedSecond(account, second);
    account.pendingProfit = 0;
  }

  override setPendingProfit(account: Account, grains: number): void {
    super.setSelectedSecond(account, 0);
    account.pendingProfit = grains;
  }

  protected override saveAccount(account: Account): void {
    this.store.editAccount(account);
  }

  override readTrigger(account: Account, id: number): Trigger {
    const stored = super.readTrigger(account, id);
    return { ...stored, ...wire.unpackLimit(stored.limit) };
  }

  override putTrigger(account: Account, trigger: Trigger): Trigger {
    return super.putTrigger(account, { ...trigger, ...NO_TRIGGER_OPTIONS, limit: wire.packLimit(trigger) });
  }
}

/** Pools are never removed, so the oldest has the first entry. */
export function oldestPoolOf({ pools }: RowEditor): Pool | undefined {
  let oldest: Pool | undefined;
  for (const pool of pools.values()) if (oldest === undefined || pool.entry < oldest.entry) oldest = pool;
  return oldest;
}
