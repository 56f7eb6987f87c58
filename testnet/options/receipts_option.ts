/** The options `--receipts` and `--no-receipts`, which `testnet` and `testnet up` share. X59: the state root may cover results. */

import { CommandFailure } from "../../command/failure.ts";
import type { OptionValues } from "../../command/options.ts";
import { type REVISION_OPTION, revisionChoiceOf } from "../../command/revision_option.ts";
import { isApplicationFile } from "../../node/modules/application_option.ts";
import { isRevised } from "../../types/revisions.ts";
import type { PlannedNetwork } from "../modules/module_testnet.ts";

export const RECEIPTS_OPTIONS = {
  receipts: { type: "boolean", about: "the validators certify the results of transactions, as they do on every new ledger chain" },
  "no-receipts": { type: "boolean", about: "the validators certify only order and balances, as on a chain of revision 0 without markets" },
} as const;

/** Throws CommandFailure "usage". */
export function receiptsOf(
  values: OptionValues<typeof RECEIPTS_OPTIONS & typeof REVISION_OPTION> & Readonly<Partial<Record<"module" | "application", string>>>,
  { application, kept }: PlannedNetwork,
): boolean {
  if (values["no-receipts"] === true && (values.module !== undefined || isApplicationFile(values.application ?? "")))
    throw new CommandFailure(
      "usage",
      "--no-receipts goes without --module and --application FILE: a chain with modules always certifies results",
    );
  if (values["no-receipts"] === true && application === "ledger" && isRevised(revisionChoiceOf(values).revision ?? 0))
    throw new CommandFailure("usage", "--no-receipts needs --revision 0: a ledger of a later revision always certifies results");
  if (values.receipts !== true) return values["no-receipts"] !== true && (kept?.hasReceipts ?? application === "ledger");
  if (application === "ledger") return true;
  throw new CommandFailure("usage", "--receipts needs --application ledger: the null application has no results");
}
