/** Version 1 in the model (X240), and the migration from it (X241). The model spells the encodings out again, so that it checks those
 *  of the module. */

import type { Values } from "../../../../../types/modules/declaration.ts";
import { NO_TRIGGER_OPTIONS } from "../../wire/trigger_options.ts";
import type { Account, Model, Store, Trigger } from "./store.ts";

type Call = readonly [name: string, input: Values];
type Numbers = Readonly<Record<"market" | "limit" | "initialPpm" | "capUnits" | "takerPpm" | "makerPpm" | "rebatePpm", number>>;

const NO_CONTRACT = { feed: 0, asset: 0, lot: 0, sizeDecimals: 0, tick: 0, tickValue: 0, fund: 0, initialPpm: 0 };

/** The operation of today that has the same result. */
export function translated({ store, context: { changes } }: Model, [name, input]: Call): Call {
  const { market, limit, initialPpm, capUnits, takerPpm, makerPpm, rebatePpm } = input as Numbers;
  if (name === "placeTrigger" && limit >= 2 ** 31)
    return ["placeTriggerOrder", { ...input, ...NO_TRIGGER_OPTIONS, limit: limit - 2 ** 31, rests: true }];
  const isProfit = market === 2 ** 31 && changes.profitWaits && store.pools.length > 0;
  if (isProfit && name === "lowerCap") return ["freezeProfits", { seconds: capUnits }];
  if (isProfit && name === "setTerms") return ["setProfitWait", { seconds: capUnits }];
  if (name !== "setTerms" || market !== 2 ** 31 + 1 || !changes.derivativeFeeTiers) return [name, input];
  if (initialPpm === 0) return ["setFeeTier", { fromUnits: capUnits, takerPpm, makerPpm, rebatePpm }];
  const areFeesValid = Math.max(takerPpm, makerPpm) <= 10_000 && rebatePpm <= takerPpm && makerPpm * rebatePpm === 0;
  // No tier has the volume 0, so its removal is refused.
  return ["removeFeeTier", { fromUnits: initialPpm === 1 && areFeesValid ? capUnits : 0 }];
}

/** Sets one of the fields that version 1 keeps in another one. */
export function setField<Name extends "selectedSecond" | "pendingProfit" | "agedNotional">(
  { store, reach }: Model,
  account: Account,
  name: Name,
  value: Account[Name],
): void {
  if (name === "selectedSecond" && account.pendingProfit > 0n && store.version > 1) reach("X160 selection keeps profit");
  if (account.isUnmigrated && account[name] !== value) store.set(account, { isUnmigrated: false });
  if (store.version === 1 && name !== "agedNotional") store.set(account, { selectedSecond: 0, pendingProfit: 0n });
  store.set(account, { [name]: value });
}

export function beginMigration({ store, context }: Model): void {
  const fromVersion = store.version;
  store.set(store, { version: context.api.version });
  if (fromVersion > 1) return;
  for (const account of store.accounts) {
    store.set(account, { isUnmigrated: account.pendingProfit + account.agedNotional > 0n });
    for (const trigger of account.triggers) store.set(trigger, { isUnmigrated: trigger.rests });
  }
  const [oldest] = store.pools;
  if (oldest === undefined || !context.changes.profitWaits) return;
  store.set(store, { frozenUntilMs: store.frozenUntilMs ?? Number(oldest.allowanceMs) });
  store.set(oldest, { allowance: 0n, allowanceMs: 0n });
}

export function continueMigration({ store, limits, reach }: Model): void {
  const groups: (readonly (Account | Trigger)[])[] = [
    ...store.accounts.map((each) => [each]),
    ...store.accounts.map((each) => each.triggers),
  ];
  let moved = 0;
  for (const group of groups) {
    const rows = group.filter(({ isUnmigrated }) => isUnmigrated);
    if (rows.length > 0 && moved >= limits.migratedMax) return void reach("X241 rows wait");
    for (const row of rows) {
      reach("rests" in row ? "X241 trigger moves" : "X241 account moves");
      store.set(row, { isUnmigrated: false });
    }
    moved += rows.length;
  }
}

export const isPacked = ({ version }: Store, row: Account | Trigger): boolean => version === 1 || row.isUnmigrated === true;

export const packedAccountOf = ({ pendingProfit, selectedSecond, topUpLimit, agedNotional }: Account): Values => ({
  forcedSecond: pendingProfit > 0n ? 2n ** 52n + pendingProfit : selectedSecond,
  topUpLimit: topUpLimit + agedNotional,
});

export const packedTriggerOf = ({ limit, rests }: Pick<Trigger, "limit" | "rests">) => ({ limit: limit + (rests ? 2 ** 31 : 0) });

/** Turns today's rows of the tiers and the settings into those of version 1. */
export function packTables(store: Store, rows: Record<"listings" | "pools" | "settings", Values[]>): void {
  const { waitSeconds, frozenUntilMs } = store;
  const tiers = store.tiers.map((tier, index) => ({ ...NO_CONTRACT, ...tier, market: 2 ** 31 + 1 + index, capUnits: tier.fromUnits }));
  rows.listings.push(...tiers);
  rows.settings = [];
  if (waitSeconds !== undefined) rows.pools[0] = { ...rows.pools[0], allowance: 2 ** 52 + waitSeconds };
  if (frozenUntilMs !== undefined) rows.pools[0] = { ...rows.pools[0], allowanceMs: frozenUntilMs };
}
