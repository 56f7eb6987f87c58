/** Reads and writes what stands beside the rows of accounts and triggers, and the settings and fee tiers of the chain. Each change
 *  reaches its table at once. */

import { readInteger, writeInteger } from "../../../../ledger/bank/amounts.ts";
import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { FeeLevel } from "../../../../types/markets/parameters.ts";
import type { margin } from "../api.ts";
import type { MarginLimits } from "../limits.ts";
import { PROFIT_WAIT_SECONDS } from "../wire/contracts.ts";
import { decodeTiers, encodeTiers } from "../wire/fee_tiers.ts";
import { hasOptions, NO_TRIGGER_OPTIONS, NO_TRIGGER_PROGRESS } from "../wire/trigger_options.ts";
import type { MarginContext } from "./context.ts";
import type { Keys } from "./keys.ts";
import type { Pool } from "./pool.ts";
import type { Account, Trigger } from "./records.ts";

type SettingsRow = ValuesOf<typeof margin.tables.settings.value>;
export type Settings = Omit<SettingsRow, "tiers">;
type FundState = ValuesOf<typeof margin.tables.fundStates.value>;
type TriggerRow = ValuesOf<typeof margin.tables.triggers.value>;

export const DEFAULT_SETTINGS: Settings = { waitSeconds: PROFIT_WAIT_SECONDS.default, frozenUntilMs: 0 };

/** The part of the `Store` that is needed here. */
export interface RowEditor {
  readonly context: MarginContext;
  readonly limits: MarginLimits;
  readonly keys: Keys;
  readonly accounts: readonly (Account | undefined)[];
  readonly pools: ReadonlyMap<number, Pool>;
  editAccount(account: Account): void;
  editTriggers(account: Account): void;
  editPool(pool: Pool): void;
}

const PLAIN_TRIGGER = { ...NO_TRIGGER_OPTIONS, ...NO_TRIGGER_PROGRESS };
const amount = new Uint32Array(2);

export class SideTables {
  protected readonly store: RowEditor;
  protected readonly tables: MarginContext["tables"];

  constructor(store: RowEditor) {
    this.store = store;
    this.tables = store.context.tables;
  }

  settings(): Settings {
    const { tiers: _, ...settings } = this.#settingsRow();
    return settings;
  }

  changeSettings(changed: Partial<Settings>): void {
    this.tables.settings.put({}, { ...this.#settingsRow(), ...changed });
  }

  /** The tiers by ascending volume. */
  feeTiers(): readonly FeeLevel[] {
    return decodeTiers(this.#settingsRow().tiers);
  }

  putFeeTier(tier: FeeLevel): void {
    this.#putTiers([...this.feeTiers().filter(({ fromUnits }) => fromUnits !== tier.fromUnits), tier]);
  }

  deleteFeeTier(fromUnits: number): void {
    this.#putTiers(this.feeTiers().filter((tier) => tier.fromUnits !== fromUnits));
  }

  #putTiers(tiers: readonly FeeLevel[]): void {
    this.tables.settings.put({}, { ...this.#settingsRow(), tiers: encodeTiers(tiers) });
  }

  #settingsRow(): SettingsRow {
    return this.tables.settings.get({}) ?? { ...DEFAULT_SETTINGS, tiers: new Uint8Array(0) };
  }

  /** Completes an account whose own row has just been read. */
  readAccount(account: Account): void {
    const { pendingProfits, fundStates } = this.tables;
    const { keys } = this.store;
    if (account.isFund) account.agedNotional = fundStates.get(keys.of(account))?.agedNotional ?? 0;
    const entry = pendingProfits.count === 0 ? 0 : pendingProfits.find(keys.below(account, 0), 0);
    if (entry !== 0) pendingProfits.readValue(entry, amount, 0);
    account.pendingProfit = entry === 0 ? 0 : readInteger(amount, 0);
  }

  /** Encodes the account's own row. */
  writeAccount(account: Account, words: Uint32Array): void {
    account.write(words);
  }

  setSelectedSecond(account: Account, second: number): void {
    this.store.editAccount(account);
    account.selectedSecond = second;
  }

  setPendingProfit(account: Account, grains: number): void {
    if (grains === account.pendingProfit) return;
    account.pendingProfit = grains;
    this.saveAccount(account);
  }

  setAgedNotional(fund: Account, grains: number): void {
    if (grains === fund.agedNotional) return;
    fund.agedNotional = grains;
    this.saveAccount(fund);
  }

  fundState(fund: Account): FundState {
    return (
      this.tables.fundStates.get(this.store.keys.of(fund)) ?? { agedNotional: 0, repaid: 0, repaidUntilMs: 0, paidLists: new Uint8Array(0) }
    );
  }

  changeFund(fund: Account, changed: Partial<FundState>): void {
    const row = { ...this.fundState(fund), ...changed };
    if (row.agedNotional + row.repaid === 0) this.tables.fundStates.delete(this.store.keys.of(fund));
    else this.tables.fundStates.put(this.store.keys.of(fund), row);
  }

  /** Writes an account's pending profit, or a fund's aged notional. */
  protected saveAccount(account: Account): void {
    const { pendingProfits } = this.tables;
    const { keys } = this.store;
    this.store.editAccount(account);
    if (account.isFund) {
      this.changeFund(account, { agedNotional: account.agedNotional });
    } else if (account.pendingProfit === 0) {
      const entry = pendingProfits.find(keys.below(account, 0), 0);
      if (entry !== 0) pendingProfits.remove(entry);
    } else {
      writeInteger(amount, 0, account.pendingProfit);
      pendingProfits.writeValue(pendingProfits.insert(keys.below(account, 0), 0), amount, 0);
    }
  }

  readTrigger(account: Account, id: number): Trigger {
    const { triggers, triggerOptions } = this.tables;
    const key = { ...this.store.keys.of(account), id };
    return { ...(triggers.get(key) as TriggerRow), ...(triggerOptions.get(key) ?? PLAIN_TRIGGER), id, slot: account.slot };
  }

  /** Returns the trigger as it is stored, which is also what its events show. */
  putTrigger(account: Account, trigger: Trigger): Trigger {
    const key = { ...this.store.keys.of(account), id: trigger.id };
    this.tables.triggers.put(key, trigger);
    if (hasOptions(trigger)) this.tables.triggerOptions.put(key, trigger);
    return trigger;
  }

  deleteTrigger(account: Account, { id }: Trigger): void {
    const { triggers, triggerOptions } = this.tables;
    const key = this.store.keys.below(account, id);
    triggers.remove(triggers.find(key, 0));
    const entry = triggerOptions.find(key, 0);
    if (entry !== 0) triggerOptions.remove(entry);
  }
}
