/** Validity from version 2 on. ZK19: it keeps the tables of version 1, so an upgrade moves nothing. */

import { decoded, implement } from "../../../../ledger/modules/interface.ts";
import { validity } from "../api.ts";
import { claimBalance } from "./accounts.ts";
import { admit } from "./admissions.ts";
import type { Context } from "./context.ts";
import { handlersOf } from "./handlers.ts";

export const state = implement(validity, (context: Context) => {
  const shared = handlersOf(context);
  return {
    ...shared,
    operations: {
      ...shared.operations,
      claimBalance: decoded(context, "claimBalance", (input) => claimBalance(context, input)),
      admit: decoded(context, "admit", (input) => admit(context, input)),
    },
    verify: { ...shared.verify, claimBalance: () => true },
  };
});
