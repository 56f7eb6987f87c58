/** CU141: who gets the money that has neither an address nor a key. The owner gets only what is the venue's own. */

import { formatTable } from "../../../../../command/result.ts";
import type { Holder } from "../../../../../ledger/modules/interface.ts";
import { formatUnits } from "../../../../../types/assets/units.ts";
import { MARKETS_ACCOUNT } from "../../../../../types/markets/parameters.ts";
import { STORAGE_DEPOSIT_ACCOUNT } from "../../../../../types/transactions/transaction.ts";
import { custody } from "../../api.ts";
import { EvmError } from "../../client/evm_error.ts";
import type { ClaimLeaf } from "../../crypto/claim_tree.ts";
import { isReserved } from "../../wire/books.ts";
import type { EvmAddress } from "../../wire/terms.ts";
import { Amounts, sumOf } from "./amounts.ts";
import { MARGIN_ACCOUNT } from "./holdings.ts";
import { type ReadLedger, rowsIn } from "./tables.ts";

export interface KeylessRecipients {
  readonly asset: number;
  readonly owner: EvmAddress;
  /** Gets the customers' money. It has no default. */
  readonly trustee?: EvmAddress | undefined;
}

/** After `holdingsOf` has paid the traders, these hold only insurance funds, fees, and the deposits for accounts. */
const VENUE_ACCOUNTS = [MARKETS_ACCOUNT, MARGIN_ACCOUNT, STORAGE_DEPOSIT_ACCOUNT];
const ROWS_SHOWN = 20;

/** `entrusted` is the sum of the trustee's leaves. Throws EvmError if there is customers' money and no trustee. */
export function keylessClaimsOf(ledger: ReadLedger, keyless: Amounts, { asset, owner, trustee }: KeylessRecipients) {
  const rest = new Amounts(keyless);
  const leaves: ClaimLeaf[] = VENUE_ACCOUNTS.map((account) => ({
    account,
    to: owner,
    amount: rest.take(account, rest.get(account) ?? 0n),
  }));
  for (const { account, amount } of surplusesOf(ledger, asset)) leaves.push({ account, to: owner, amount: rest.take(account, amount) });
  for (const { account, amount } of rest.holders) {
    if (trustee === undefined) throw trusteeNeeded(ledger, rest.holders);
    leaves.push({ account, to: trustee, amount });
  }
  return { leaves, entrusted: sumOf(rest.holders) };
}

/** MK50: what modules hold beyond their liabilities. A module that does not state them may owe everything. */
function surplusesOf(ledger: ReadLedger, asset: number): readonly Holder[] {
  const { balances, owed } = ledger.query("owners", asset);
  return balances.flatMap(({ account, amount }) => {
    const liabilities = owed.has(account) ? (owed.get(account) ?? amount) : 0n;
    return isReserved(account) && amount > liabilities ? { account, amount: amount - liabilities } : [];
  });
}

function trusteeNeeded(ledger: ReadLedger, holders: readonly Holder[]): EvmError {
  const shown = (units: bigint): string => formatUnits(units, rowsIn(ledger, custody, "terms")[0]?.decimals ?? 0);
  const names = new Map(ledger.modules.active.map(({ api, account }) => [account, `module ${api.name}`]));
  const largest = holders.toSorted((left, right) => Number(right.amount - left.amount)).slice(0, ROWS_SHOWN);
  const lines = [
    `No address and no known key can claim ${shown(sumOf(holders))} of customers' money, so nothing was drafted.`,
    formatTable([["Held by", "Amount"], ...largest.map(({ account, amount }) => [names.get(account) ?? account, shown(amount)])]),
    ...(holders.length > ROWS_SHOWN ? [`These are the largest of ${holders.length}.`] : []),
    "If the chain can still run, let the holders withdraw it or set an exit address.",
    "Otherwise name who will pass it on, with --trustee. To check a proposal, give the trustee that its owner has published.",
  ];
  return new EvmError("badInput", lines.join("\n"));
}
