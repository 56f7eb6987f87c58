/** Moves what version 1 has stored into the side tables (X241). The settings and the tiers move in the plan's block, and accounts and
 *  triggers in steps. Until then their rows are read in the old encoding, so no rule notices the migration. */

import type { Account, Trigger } from "../state/records.ts";
import { type RowEditor, SideTables } from "../state/side_tables.ts";
import { SlotSet } from "../state/slot_set.ts";
import { oldestPoolOf, Version1Tables } from "./version_1.ts";
import { unpackAccount, unpackLimit } from "./wire.ts";

/** The block's work for one row that moves, with its share of the state root. */
const MOVED_ROW_WORK = 16;

export class MigratingTables extends SideTables {
  readonly #old = new Version1Tables(this.store);
  /** The accounts whose rows have an old encoding. Both sets follow from reading the rows, so the migration stores no cursor. */
  readonly #accounts: SlotSet;
  /** The accounts with such a trigger. It may have ended since, which a node that has restarted would not see. */
  readonly #triggerOwners: SlotSet;

  /** `running` served the same store before a plan, which may fall into the migration. */
  constructor(store: RowEditor, running: SideTables | undefined) {
    super(store);
    this.#accounts = running instanceof MigratingTables ? running.#accounts : new SlotSet();
    this.#triggerOwners = running instanceof MigratingTables ? running.#triggerOwners : new SlotSet();
  }

  /** Runs in the block of the plan. */
  begin(): void {
    for (const account of this.store.accounts) {
      if (account === undefined) continue;
      this.#accounts.set(account.slot, account.pendingProfit + account.agedNotional > 0);
      this.#triggerOwners.set(
        account.slot,
        account.triggers.some(({ rests }) => rests),
      );
    }
    for (const tier of this.#old.feeTiers()) {
      this.putFeeTier(tier);
      this.#old.deleteFeeTier(tier.fromUnits);
    }
    const pool = oldestPoolOf(this.store);
    if (pool === undefined || !this.store.context.changes.profitWaits) return;
    this.changeSettings(this.#old.settings());
    this.store.editPool(pool);
    pool.allowance = 0;
    pool.allowanceMs = 0;
  }

  /** Runs at the start of every block. */
  step(): void {
    const { accounts, limits, context } = this.store;
    const slots = this.#accounts.slots(limits.migratedMax);
    for (const slot of slots) this.saveAccount(accounts[slot] as Account);
    let moved = slots.length;
    while (moved < limits.migratedMax && this.#triggerOwners.size > 0) {
      for (const slot of this.#triggerOwners.slots(limits.migratedMax)) if (moved < limits.migratedMax) moved += this.#moveTriggers(slot);
    }
    if (moved > 0) context.work.block.count(MOVED_ROW_WORK * moved);
  }

  /** Returns how many it has moved. */
  #moveTriggers(slot: number): number {
    this.#triggerOwners.set(slot, false);
    const account = this.store.accounts[slot];
    if (account === undefined) return 0;
    const old = account.triggers.filter(({ id, limit }) => super.readTrigger(account, id).limit !== limit);
    for (const trigger of old) {
      this.store.editTriggers(account);
      this.putTrigger(account, trigger);
    }
    return old.length;
  }

  override readAccount(account: Account): void {
    super.readAccount(account);
    this.#accounts.set(account.slot, unpackAccount(account));
  }

  override writeAccount(account: Account, words: Uint32Array): void {
    if (this.#accounts.has(account.slot)) this.#old.writeAccount(account, words);
    else account.write(words);
  }

  override setSelectedSecond(account: Account, second: number): void {
    if (this.#accounts.has(account.slot)) this.saveAccount(account);
    super.setSelectedSecond(account, second);
  }

  protected override saveAccount(account: Account): void {
    this.#accounts.set(account.slot, false);
    super.saveAccount(account);
  }

  override readTrigger(account: Account, id: number): Trigger {
    const stored = super.readTrigger(account, id);
    const unpacked = unpackLimit(stored.limit);
    if (!unpacked.rests) return stored;
    this.#triggerOwners.set(account.slot, true);
    return { ...stored, ...unpacked };
  }
}
