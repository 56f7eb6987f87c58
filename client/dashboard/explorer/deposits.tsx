/** What an account has locked in rows, and what a new row of each table locks now. */

import { depositsRoute } from "../../../types/rpc/deposits.ts";
import type { Units } from "../units.ts";
import { countOf, numberText } from "../words.ts";
import { Facts, type TraceEvent } from "./facts.tsx";
import { useResponse } from "./use_response.ts";

const EVERY_MS = 5_000;

const depositsOf = (json: unknown) => depositsRoute.response.read(json);

export function Deposits({ node, account, units }: { readonly node: string; readonly account: string; readonly units: Units }) {
  const shown = useResponse(`${node}/v1/deposits?account=${encodeURIComponent(account)}`, depositsOf, EVERY_MS);
  if (!shown?.locked || shown.tables.length === 0) return null;
  const amount = (value: bigint): string => units.amountText(units.feeAsset, value);
  const prices = shown.tables.map(
    ({ table, deposit, rows, rowsMax }): TraceEvent => [
      `New row in ${table}`,
      `${amount(deposit)}, at ${numberText(rows)} of ${numberText(rowsMax)} rows`,
    ],
  );
  return (
    <section class="panel">
      <h2>Deposits</h2>
      <p class="soft">Beside the fee, a new row locks a deposit, which comes back when the row is removed. Unverified.</p>
      <Facts facts={[["Locked", `${amount(shown.locked.amount)} for ${countOf(shown.locked.rows, "row")}`], ...prices]} />
    </section>
  );
}
