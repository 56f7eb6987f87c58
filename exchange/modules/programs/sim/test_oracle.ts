/** VM13: after each block, checks the invariants of programs, and compares results, events, tables and balances with the model's. */

import { isDeepStrictEqual } from "node:util";
import { activeOf, rowsIn } from "../../../../chaos/modules/reading.ts";
import type { TestOracle, TestOracleContext } from "../../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ActiveModule } from "../../../../ledger/modules/interface.ts";
import type { ExecutionResult } from "../../../../types/application.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { FEE_ACCOUNT } from "../../../../types/transactions/transaction.ts";
import { programs } from "../api.ts";
import { programsModel } from "./model.ts";

const entriesOf = ({ tables }: ActiveModule, table: keyof typeof programs.tables) => rowsIn(tables[table]);

export function createTestOracle({ ledger, openLedger }: Pick<TestOracleContext, "ledger" | "openLedger">): TestOracle {
  const twin = openLedger(programsModel);
  return {
    follow(block, result) {
      const predicted = twin.execute(block);
      const failure = [result, predicted]
        .flatMap(({ moduleFailures = [] }) => moduleFailures)
        .find(({ module }) => module === programs.name);
      if (failure !== undefined) return `programs.${failure.handler} failed: ${failure.message}`;
      const violation = findViolation(ledger, result, block.timeMs);
      if (violation !== undefined) return violation;
      const [actual, expected] = [factsOf(ledger, result), factsOf(twin, predicted)];
      const differing = Object.keys(actual).find((name) => !isDeepStrictEqual(actual[name], expected[name]));
      return differing && `VM13: the ${differing} of programs differ from the model's`;
    },
  };
}

/** Roots are not compared, since the model may give an entry another slot. */
function factsOf(ledger: Ledger, { receipts, moduleEvents = [] }: ExecutionResult): Readonly<Record<string, unknown>> {
  const active = activeOf(ledger, programs);
  if (active === undefined) return {};
  const tables = (["codes", "instances", "cells", "timers", "buckets"] as const).map((name) => [name, entriesOf(active, name)] as const);
  const accounts = [FEE_ACCOUNT, active.account, ...entriesOf(active, "instances").map(({ program }) => program as AccountId)];
  return {
    results: Array.from(receipts, ({ code, operationCodes }) => [code, ...operationCodes]),
    events: moduleEvents
      .filter(({ module }) => module === programs.id)
      .map(({ event, transaction, payload }) => [event, transaction, ...payload]),
    ...Object.fromEntries(tables),
    balances: accounts.map((account) => ledger.query("feeBalance", account)),
  };
}

function findViolation(ledger: Ledger, { moduleEvents = [] }: ExecutionResult, timeMs: number): string | undefined {
  const active = activeOf(ledger, programs);
  if (active === undefined) return undefined;
  const deposits = (["uploads", "codes", "instances", "cells"] as const).flatMap((name) => entriesOf(active, name));
  const locked = deposits.reduce((sum, { deposit }) => sum + (deposit as bigint), 0n);
  const held = ledger.query("feeBalance", active.account);
  if (held !== locked) return `VM12: the module holds ${held} for deposits of ${locked}`;
  const named = entriesOf(active, "instances").flatMap(({ program, timerMs }) => (timerMs === 0 ? [] : `${program} ${timerMs}`));
  const pending = entriesOf(active, "timers").map(({ program, atMs }) => `${program} ${atMs}`);
  if (!isDeepStrictEqual(named.sort(), pending.sort())) return "VM9: the pending timers are not those that the programs name";
  const { timerRan } = programs.events;
  const ran = moduleEvents.filter(({ module, event }) => module === programs.id && event === timerRan.number);
  return ran.some(({ payload }) => (timerRan.decode(payload, 0)?.dueMs ?? 0) > timeMs) ? "VM9: a timer has run early" : undefined;
}
