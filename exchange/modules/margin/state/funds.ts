/** MK50: the module holds each pool's total, which MC1 ties to the accounts. That includes options' vaults and lenders' money. */

import { type Funds, rowsOf } from "../../../../ledger/modules/funds.ts";
import type { MarginContext } from "./context.ts";

export const fundsOf = ({ tables, markets }: MarginContext): Funds => ({
  liabilities: () =>
    rowsOf(tables.pools).map(({ asset, held }) => ({
      asset,
      amount: BigInt(held) * 10n ** BigInt(markets.asset(asset)?.grainDigits ?? 0),
    })),
});
