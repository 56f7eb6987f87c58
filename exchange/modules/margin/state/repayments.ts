/** X283: the venue repays losses from an insurance fund, up to half of it in a week, and never what open positions need. */

import { sha256 } from "../../../../crypto/hashes.ts";
import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { margin } from "../api.ts";
import { storesRepayments } from "../versions.ts";
import { decodePayments, LIST_DIGEST_BYTES, PAID_LISTS_BYTES, REPAYMENT_PERIOD_MS } from "../wire/repayments.ts";
import { addCash } from "./bookings.ts";
import type { Outcome } from "./context.ts";
import { mulDivFloor, rateCeil } from "./numbers.ts";
import { type Account, type Contract, STATUS } from "./records.ts";
import type { Store } from "./store.ts";
import { equityOf, openInterestValueOf } from "./valuation.ts";

export function repayFromFund(store: Store, contract: Contract, input: ValuesOf<typeof margin.operations.repayFromFund>): Outcome {
  const { api, markets, tables, emit } = store.context;
  if (input.asset !== contract.pool.asset) return "wrongAsset";
  const listed = decodePayments(input.payments);
  if (listed === undefined) return "badAmount";
  if (contract.status !== STATUS.live) return "contractNotActive";
  // One owner who closes an account must not make the others wait for a new announcement.
  const payable = listed.flatMap((payment) => {
    const account = store.accounts[markets.subaccountOf(payment.owner, payment.subaccount)];
    return account?.pool === contract.pool && !account.isFund ? [{ account, payment }] : [];
  });
  if (payable.length === 0) return "noMarginAccount";
  const payments = payable.filter(({ payment }) => tables.repayments.get(payment) === undefined);
  if (payments.length === 0) return "alreadyRepaid";
  const total = payments.reduce((sum, { payment }) => sum + payment.grains, 0);
  if (total > repayableOf(store, contract)) return "repaymentTooHigh";

  const fund = store.fundOf(contract);
  const digest = sha256(input.payments).subarray(0, LIST_DIGEST_BYTES);
  const paid = store.sideTables.fundState(fund).paidLists;
  for (let at = 0; at < paid.length; at += LIST_DIGEST_BYTES)
    if (digest.every((byte, index) => byte === paid[at + index])) return "alreadyRepaid";
  const paidLists = Uint8Array.of(...paid, ...digest).slice(-PAID_LISTS_BYTES);
  const { repaid, repaidUntilMs } = periodOf(store, fund);
  store.sideTables.changeFund(fund, { repaid: repaid + total, repaidUntilMs, paidLists });
  store.editContract(contract);
  contract.floor = mulDivFloor(contract.floor, equityOf(fund) - total, equityOf(fund));
  addCash(store, fund, -total);
  for (const { account, payment } of payments) {
    addCash(store, account, payment.grains);
    if (storesRepayments(api.version)) tables.repayments.put(payment, { market: contract.market });
    emit.repaid({ ...payment, market: contract.market });
  }
  return "ok";
}

/** The most that the contract's fund can repay now. */
export function repayableOf(store: Store, contract: Contract): number {
  const fund = store.fundOf(contract);
  const equity = equityOf(fund);
  const { initialPpm } = contract.listing;
  const forTraders = Math.ceil(rateCeil(openInterestValueOf(contract, contract.longs), initialPpm) / 5);
  const ownNotional = fund.positions.reduce((sum, position) => sum + Math.abs(position.size) * position.contract.notional, 0);
  const withinCap = Math.floor((equity - periodOf(store, fund).repaid) / 2);
  return Math.max(0, Math.min(withinCap, equity - forTraders - rateCeil(ownNotional, initialPpm)));
}

/** What earlier repayments count against the cap, and until when they would after another one. */
function periodOf({ context, sideTables }: Store, fund: Account): Readonly<Record<"repaid" | "repaidUntilMs", number>> {
  const { timeMs } = context.block;
  const stored = sideTables.fundState(fund);
  const repaidUntilMs = timeMs + REPAYMENT_PERIOD_MS;
  if (timeMs >= stored.repaidUntilMs) return { repaid: 0, repaidUntilMs };
  return context.changes.repaymentsRenewWeek ? { repaid: stored.repaid, repaidUntilMs } : stored;
}
