/** The builders in a node: `GET /v1/accounts/:id` shows an account's registration. It comes without a proof. */

import type { NodeModule } from "../../node/modules/interface.ts";
import type { LedgerReader, ModuleService } from "../../node/modules/service.ts";

export const node: NodeModule<ModuleService & { readonly ledger: LedgerReader }> = {
  start: ({ ledger }) => ({ ledger }),
  account: {
    read({ service }, account) {
      const record = service?.ledger.query("bidder", account);
      if (record === undefined) return { builder: null };
      const { bond, feeRecipient, endpoint = null, unbondingHeight = null, boxedUntil = null } = record;
      return { builder: { bond, feeRecipient, endpoint, unbondingHeight, boxedUntil } };
    },
  },
};
