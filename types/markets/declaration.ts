/** The declaration of the markets module: order books with subaccounts (exchange/modules/markets/SPEC.md). */

import { defineModule } from "../modules/declaration.ts";
import { MARKET_CODES } from "./codes.ts";
import { MARKET_OPERATION_KINDS } from "./market_operation.ts";

export const markets = defineModule({
  id: 1,
  name: "markets",
  version: 1,
  maturity: "stable",
  gas: { subaccountClose: 32 },
  legacy: {
    versionLatest: 2,
    serviceVersion: 2,
    field: "markets",
    keepsHistory: true,
    operationKinds: Object.values(MARKET_OPERATION_KINDS),
    operationNames: MARKET_OPERATION_KINDS,
    transactionKinds: [],
    codes: MARKET_CODES,
  },
});

/** The id of the module that guards the venue's powers. The ledger asks it for the guardian, on behalf of a module that issues assets. */
export const VENUE_MODULE_ID = 5;
