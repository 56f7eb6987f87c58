/** The declaration of the markets module: order books with subaccounts (SPEC.md). Its wire types are in types/markets/. */

import { MARKET_CODES } from "../../types/markets/codes.ts";
import { MARKET_OPERATION_KINDS } from "../../types/markets/market_operation.ts";
import { defineModule } from "../../types/modules/declaration.ts";

export const markets = defineModule({
  id: 1,
  name: "markets",
  version: 1,
  legacy: {
    field: "markets",
    keepsHistory: true,
    operationKinds: Object.values(MARKET_OPERATION_KINDS),
    transactionKinds: [],
    codes: MARKET_CODES,
  },
});
