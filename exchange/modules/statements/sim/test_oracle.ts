/** DM8, BR14: after each block, the events of a watched account must add up to the kernel's totals and hash to the head in the state. */

import { activeOf } from "../../../../chaos/modules/reading.ts";
import type { TestOracle } from "../../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ExecutableBlock, ExecutionResult } from "../../../../types/application.ts";
import { OPERATION_KINDS, signedTransactionCodec } from "../../../../types/transactions/transaction.ts";
import { statements } from "../api.ts";
import { type ModelTransfer, StatementsModel } from "./model.ts";

export function createTestOracle({ ledger }: { readonly ledger: Ledger }): TestOracle {
  const model = new StatementsModel();
  return {
    follow(block, result) {
      const table = activeOf(ledger, statements)?.tables.watched;
      if (table === undefined) return undefined;
      const failure = result.moduleFailures?.find(({ module }) => module === statements.name);
      if (failure !== undefined) return `statements.${failure.handler} failed: ${failure.message}`;
      const error = model.apply({ ...block, transfers: transfersOf(block, result) }, result.moduleEvents ?? []);
      if (error !== undefined) return error;
      if (table.count !== model.watched.size) return `BR18: ${model.watched.size} accounts are watched, and the table has ${table.count}`;
      for (const { account, asset, count, digest, debits, credits } of model.watched.values()) {
        const [{ record }, head] = [ledger.query("account", { account, asset }), table.get({ account, asset })];
        if (record === undefined) return `BR18: the watched account ${account} is closed`;
        if (record.debitsPosted !== debits || record.creditsPosted !== credits) return `BR14: the events of ${account} do not add up`;
        if (head?.count !== count || head.digest !== digest || head.debits !== debits || head.credits !== credits)
          return `BR19: the head of ${account} is not that of its ${count} movements`;
      }
      return undefined;
    },
  };
}

function transfersOf({ transactions }: ExecutableBlock, { receipts }: ExecutionResult): readonly ModelTransfer[] {
  return Array.from(transactions).flatMap(({ bytes, hash }, at) => {
    const decoded = signedTransactionCodec.decode(bytes);
    if (!decoded.ok) return [];
    const { sender, operations } = decoded.value.payload;
    return operations.flatMap(({ kind, account, asset, amount, reference }, index) =>
      kind === OPERATION_KINDS.transfer && receipts.at(at)?.operationCodes[index] === 0
        ? [{ transaction: hash, from: sender, to: account, asset, amount, reference }]
        : [],
    );
  });
}
