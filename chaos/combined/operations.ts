/** CM5 Names the operations of an executed block, with their senders and results: those of the kernel, of legacy modules and of declared ones. */

import type { Ledger } from "../../ledger/ledger.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction, TransactionReceipt } from "../../types/application.ts";
import type { AccountId } from "../../types/ids.ts";
import { operationRunsOf } from "../../types/modules/long_operation.ts";
import { localErrorOf } from "../../types/modules/result_codes.ts";
import { changesOf, LATEST_REVISION } from "../../types/revisions.ts";
import { decodeContent } from "../../types/sealing/envelope.ts";
import type { OpenResult } from "../../types/sealing/sealing.ts";
import { OPERATION_KINDS, type Operation } from "../../types/transactions/transaction.ts";
import type { DeclaredHooks, LegacyOperations } from "../modules/declared.ts";
import { readTransaction } from "../workload/transaction_bytes.ts";

export interface ExecutedOperation {
  /** Such as "margin.deposit", "markets.place" or "ledger.transfer". */
  readonly name: string;
  readonly sender: AccountId;
  /** As they were sent, with their flags. None for a transaction in a module's own encoding. */
  readonly slots: readonly Operation[];
  /** Holds the bytes. It may have more operations, and may be sealed. */
  readonly transaction: ParsedTransaction;
  /** "ok", or the name of the error. */
  readonly result: string;
}

const KERNEL_KINDS = ["openAccount", "registerAsset", "transfer", "pend", "reserve", "post", "void", "closeAccount", "closeAsset"] as const;
const KERNEL: LegacyOperations = {
  names: KERNEL_KINDS,
  nameOfSlot: ({ kind }) => KERNEL_KINDS.find((name) => OPERATION_KINDS[name] === kind),
};

const legacyOf = (modules: readonly DeclaredHooks[]): readonly (readonly [string, LegacyOperations])[] => [
  ["ledger", KERNEL],
  ...modules.flatMap(({ state, legacyOperations }) => (state && legacyOperations ? [[state.api.name, legacyOperations] as const] : [])),
];

/** Those of the kernel at this revision, and of these modules. */
export const operationNamesOf = (modules: readonly DeclaredHooks[], revision = LATEST_REVISION): readonly string[] => [
  ...legacyOf(modules)
    .flatMap(([module, { names }]) => names.map((name) => `${module}.${name}`))
    .filter((name) => name !== "ledger.reserve" || changesOf(revision).bindingReservations),
  ...modules.flatMap(({ state }) => Object.keys(state?.api.operations ?? {}).map((name) => `${state?.api.name}.${name}`)),
];

export interface ExecutedBlock {
  readonly ledger: Ledger;
  readonly block: ExecutableBlock;
  readonly result: ExecutionResult;
}

/** Leaves out what is malformed, what did not run, and the groups of a bundle that were rolled back. */
export function operationsOf({ ledger, block, result }: ExecutedBlock, modules: readonly DeclaredHooks[]): readonly ExecutedOperation[] {
  const [legacy, apis] = [legacyOf(modules), ledger.modules.active.map(({ api }) => api)];
  const legacyName = (ask: (operations: LegacyOperations) => string | undefined): string | undefined =>
    legacy.flatMap(([module, operations]) => (ask(operations) === undefined ? [] : [`${module}.${ask(operations)}`]))[0];

  function read(transaction: ParsedTransaction, receipt: TransactionReceipt | undefined, opened?: OpenResult): ExecutedOperation[] {
    const { operations = [] } = (opened?.ok === true ? decodeContent(opened.message) : readTransaction(transaction.bytes)?.payload) ?? {};
    const describe = (name: string | undefined, { first, count, module }: Readonly<Record<"first" | "count" | "module", number>>) => {
      const [code, slots] = [receipt?.operationCodes[first], operations.slice(first, first + count)];
      if (name === undefined || code === undefined) return [];
      const result = localErrorOf(code, module, apis)?.name ?? ledger.describeCode(code);
      return [{ name, sender: transaction.sender as AccountId, slots, transaction, result }];
    };
    const whole = legacyName((each) => each.nameOfTransaction?.(transaction.bytes));
    if (whole !== undefined) return describe(whole, { first: 0, count: 0, module: 0 });
    return operationRunsOf(operations).flatMap(({ long, ...run }) => {
      const api = apis.find(({ id }) => id === long?.module);
      const declared = Object.keys(api?.operations ?? {})[long?.operation ?? 0];
      const name = declared ? `${api?.name}.${declared}` : legacyName((each) => each.nameOfSlot?.(operations[run.first] as Operation));
      return describe(name, { ...run, module: api?.id ?? 0 });
    });
  }

  const grouped = (block.bundle ?? []).flatMap((group, index) => {
    const outcome = result.bundle?.[index];
    return outcome?.isIncluded === true ? group.flatMap((transaction, at) => read(transaction, outcome.receipts[at])) : [];
  });
  const single = block.transactions.map((transaction, at) => read(transaction, result.receipts.at(at), block.opened[at]));
  return single.toSpliced(block.opened.length, 0, grouped).flat();
}
