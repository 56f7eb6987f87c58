/** CU27: the steps that burn false money in insurance funds and in accounts without a key. They never touch what such an account owes. */

import type { AccountId } from "../../../../../types/ids.ts";
import { moduleAccountOf } from "../../../../../types/modules/table_layout.ts";
import { STORAGE_DEPOSIT_ACCOUNT } from "../../../../../types/transactions/transaction.ts";
import type { MarketsReader } from "../../../../types/markets/markets.ts";
import { margin } from "../../../margin/api.ts";
import { isReserved, positivePartOf, smallerOf } from "../../wire/books.ts";
import type { ListedStep } from "../../wire/repair_list.ts";
import { queryIn, type ReadLedger, rowsIn } from "../wind_down/tables.ts";
import { BLANK_STEP } from "./collection.ts";
import { type Comparison, overviewOf } from "./gains.ts";

const MARGIN_ACCOUNT = moduleAccountOf(margin.id);

/** Together they burn at most `wanted`. No fund and no account loses more than it has gained. */
export function burnsOf({ before, now }: Comparison, gains: ReadonlyMap<AccountId, bigint>, wanted: bigint): readonly ListedStep[] {
  const { asset } = overviewOf(now);
  const steps: ListedStep[] = [];
  const rests = new Map(gains);
  let left = wanted;
  function add(step: Pick<ListedStep, "action" | "account" | "fund">, available: bigint, scale = 1n): void {
    const rest = rests.get(step.account) ?? 0n;
    const amount = (smallerOf(smallerOf(left, rest), available) / scale) * scale;
    if (amount <= 0n) return;
    steps.push({ ...BLANK_STEP, ...step, amount });
    rests.set(step.account, rest - amount);
    left -= amount;
  }
  for (const [account, surplus] of surplusesOf(now, asset, gains)) add({ action: "burn", account, fund: 0 }, surplus);
  const scale =
    10n **
    BigInt(
      marketsOf(now)
        ?.assets()
        .find((each) => each.asset === asset)?.grainDigits ?? 0,
    );
  for (const { subaccount: fund } of rowsIn(now, margin, "funds").filter((each) => each.asset === asset))
    add({ action: "burnFund", account: MARGIN_ACCOUNT, fund }, (equityOf(now, fund) - equityOf(before, fund)) * scale, scale);
  return steps;
}

const marketsOf = (ledger: ReadLedger) => ledger.service("markets") as MarketsReader | undefined;

const equityOf = (ledger: ReadLedger, subaccount: number): bigint =>
  positivePartOf(BigInt(queryIn(ledger, margin, "health", { owner: MARGIN_ACCOUNT, subaccount })?.equity ?? 0));

/** MK51: what the accounts without a key hold beyond their liabilities. That does not fall between a draft and its steps. */
function surplusesOf(ledger: ReadLedger, asset: number, gains: ReadonlyMap<AccountId, bigint>): readonly (readonly [AccountId, bigint])[] {
  const { balances, owed, subaccountDeposit } = ledger.query("owners", asset);
  const markets = marketsOf(ledger);
  let subaccounts = 0;
  while (markets?.subaccountAt(subaccounts + 1) !== undefined) subaccounts++;
  return balances.flatMap(({ account, amount }) => {
    const liabilities = owed.has(account) ? owed.get(account) : 0n;
    if (!isReserved(account) || liabilities === undefined) return [];
    // The deposit account's earlier balance stays too, since it has the deposits of cold accounts.
    const held = account === STORAGE_DEPOSIT_ACCOUNT ? (gains.get(account) ?? 0n) - BigInt(subaccounts) * subaccountDeposit : amount;
    return [[account, held - liabilities] as const];
  });
}
