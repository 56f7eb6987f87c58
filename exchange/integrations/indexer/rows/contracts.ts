/** Margin's transfers, the venue's uncollected fees, and the figures of each perpetual. */

import type { LoggedMovement } from "../../../../ledger/bank/movement_log.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { margin } from "../../../modules/margin/api.ts";
import { decimalOf } from "../decimals.ts";
import { unexplainedOf } from "./balances.ts";
import type { RowContext } from "./context.ts";
import { activeOf, type MarginEvent, queryMargin } from "./modules.ts";
import { MARGIN_ACCOUNT } from "./trading.ts";

const PPM_DIGITS = 6;

/** The asset of the first of these subaccounts that still has a margin account after the block. */
export function marginAssetOf({ ledger }: RowContext, owner: AccountId, ...subaccounts: readonly number[]): number | undefined {
  const accounts = activeOf(ledger, margin)?.tables.accounts;
  return subaccounts.map((subaccount) => accounts?.get({ owner, subaccount })).find(Boolean)?.asset as number | undefined;
}

export function noteMarginTransfer(context: RowContext, event: MarginEvent): void {
  const { terms, balances } = context;
  function add(owner: AccountId, number: number | undefined, id: number | undefined, grains: number): void {
    if (id === undefined || number === undefined) return;
    const asset = terms.traded(id);
    balances.change("margin", { owner, number }, asset).transferred += BigInt(grains) * asset.grain;
  }
  if (event.name === "deposited") add(event.owner, event.subaccount, event.asset, event.grains);
  else if (event.name === "withdrawn") add(event.owner, event.subaccount, event.asset, -event.grains);
  else if (event.name === "toppedUp")
    add(event.owner, event.subaccount, marginAssetOf(context, event.owner, event.subaccount), event.grains);
  else if (event.name === "moved") {
    const asset = marginAssetOf(context, event.owner, event.to, event.subaccount);
    add(event.owner, event.subaccount, asset, -event.grains);
    add(event.owner, event.to, asset, event.grains);
  } else if (event.name === "fundGiven" || event.name === "repaid") {
    const { fund, quote } = terms.market(event.market);
    add(MARGIN_ACCOUNT, fund, quote.id, event.name === "repaid" ? -event.grains : event.grains);
    if (event.name === "repaid") add(event.owner, event.subaccount, quote.id, event.grains);
  }
}

/** The event names no subaccount, so this looks for the fund that has lost that amount. Call it once the block's balances are read. */
export function noteFundWithdrawal({ terms, balances }: RowContext, event: Extract<MarginEvent, { name: "fundWithdrawn" }>): void {
  const amount = BigInt(event.grains) * terms.traded(event.asset).grain;
  const funds = [...balances.changes].filter(({ book, holder }) => book === "margin" && holder.owner === MARGIN_ACCOUNT);
  const fund = funds.find((change) => change.asset.id === event.asset && unexplainedOf(change) === -amount);
  if (fund !== undefined) fund.transferred -= amount;
}

/** The recipient comes from the payment itself, because the same block may change the fee account. */
export function noteCollection(
  { terms, batch, uncollected }: RowContext,
  { asset, grains, transaction }: Extract<MarginEvent, { name: "feesCollected" }>,
  movements: readonly LoggedMovement[],
): void {
  const { symbol, grain, format } = terms.traded(asset);
  const amount = BigInt(grains) * grain;
  const payments = movements.filter((each) => each.payer === MARGIN_ACCOUNT && each.asset === asset && each.amount === amount);
  const payment = payments.find((each) => each.transaction === transaction) ?? payments[0];
  uncollected.set(asset, (uncollected.get(asset) ?? 0) - grains);
  batch.append("collections", {
    account: payment?.payee ?? MARGIN_ACCOUNT,
    amount: format(grains),
    asset: symbol,
    asset_id: asset,
    transaction_hash: transaction,
  });
}

/** Books what has changed the uncollected fees beside trades and collections, such as a lending pool's loss (X114). */
export function noteAdjustments({ ledger, terms, batch, uncollected }: RowContext): void {
  for (const { asset, fees } of queryMargin(ledger, "totals")?.assets ?? []) {
    const rest = fees - (uncollected.get(asset) ?? 0);
    if (rest === 0) continue;
    const { symbol, format } = terms.traded(asset);
    batch.addFees({ source: "adjustment", asset: symbol, asset_id: asset, revenue: format(rest) });
    uncollected.set(asset, fees);
  }
}

export function noteContractStats({ ledger, terms, batch }: RowContext): void {
  for (const { market, mark, openInterest, fundingPpm, fund } of queryMargin(ledger, "contracts")?.contracts ?? []) {
    const { symbol, quote, tickValue, price, size } = terms.market(market);
    batch.append("contract_stats", {
      market: symbol,
      market_id: market,
      mark: price(mark),
      open_interest: size(openInterest),
      open_value: quote.format(openInterest * mark * tickValue),
      funding_rate: decimalOf(fundingPpm, PPM_DIGITS),
      fund: quote.format(fund.equity),
      asset: quote.symbol,
    });
  }
}
