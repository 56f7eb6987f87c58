/** Rebuilds the result of a block from the ledger's reply, which leaves out what the engine knows. */

import type { ExecutableBlock, ExecutionResult } from "../../../types/application.ts";
import type { ApplicationView } from "../../../types/application_view.ts";
import { builderOfRecord } from "../../../types/blocks/builder.ts";
import { type Outcome, ReceiptColumn } from "../../../types/transactions/receipt_column.ts";
import type { ExecutedReply } from "./messages.ts";

export function resultOfReply(reply: ExecutedReply, { transactions }: ExecutableBlock, application: ApplicationView): ExecutionResult {
  const { stateRoot, outcomes, bundle, paid, isHeaderRequested } = reply;
  const bondMin = application.query("bidderBondMin");
  const bidders = reply.biddersBefore.map(([account, record]) => ({ account, before: record && builderOfRecord(record, bondMin) }));
  const receipts =
    transactions.hashes === undefined
      ? transactions.map(({ hash }, position) => ({ hash, ...(outcomes[position] as Outcome) }))
      : new ReceiptColumn(transactions.hashes, outcomes);
  return { stateRoot, receipts, bundle, paid, isHeaderRequested, bidders };
}
