/** The declaration of the builders module: the registry and bonds of those who bid for blocks (SPEC.md). */

import { defineModule } from "../../types/modules/declaration.ts";
import { t } from "../../types/schema/index.ts";
import { OPERATION_KINDS } from "../../types/transactions/transaction.ts";
import { BUILDER_CODES } from "./codes.ts";

const { builderRegister, builderUnbond, builderWithdraw } = OPERATION_KINDS;

export const builders = defineModule({
  id: 3,
  name: "builders",
  version: 1,
  maturity: "beta",
  // A registration may search the whole table for a free record.
  gas: { builderRegister: 8 },
  parameters: { bondMin: t.u128 },
  legacy: {
    field: "builders",
    operationKinds: [builderRegister, builderUnbond, builderWithdraw],
    operationNames: { builderRegister, builderUnbond, builderWithdraw },
    transactionKinds: [],
    codes: BUILDER_CODES,
  },
});

/** The most builders that a chain holds. */
export const BUILDERS_MAX = 4_096;
