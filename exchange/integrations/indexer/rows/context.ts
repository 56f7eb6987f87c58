/** What the files of this folder share while they turn one block into rows. */

import type { LedgerReader } from "../../../../node/modules/service.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import type { Batch } from "../database/batch.ts";
import type { Balances } from "./balances.ts";
import type { Terms } from "./terms.ts";

export interface RowContext {
  /** After the block. */
  readonly ledger: LedgerReader;
  readonly terms: Terms;
  readonly balances: Balances;
  readonly batch: Batch;
  /** The subaccount that the block's events mean by a slot. */
  readonly holderAt: (slot: number) => SubaccountId;
  /** By asset, in scaled base units: the venue's uncollected fees from contracts, as the rows so far give them. */
  readonly uncollected: Map<number, number>;
}
