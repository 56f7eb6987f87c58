/** X53 dividends: announcement, record and payout. X117 the record ends orders and offers. X118 a holding is paid for what it had at the
 *  record. X119 all other holders are paid at the record itself. */

import type { ValuesOf } from "../../../ledger/modules/interface.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import type { MarketAsset } from "../../../types/markets/markets.ts";
import { DIVIDEND_UNITS_MIN, RECORD_DAYS_MAX } from "../../../types/settlement/settlement.ts";
import type { HeldGrains, HoldingListener } from "../../markets/state/service.ts";
import type { settlement } from "../api.ts";
import { type Context, count, DAY_MS, owe, type Payment, payOrOwe, totalsOf, tryPay } from "./context.ts";
import { holdersOf, isReserved } from "./holders.ts";

type Dividend = ValuesOf<typeof settlement.tables.dividends.value>;

export function announce(context: Context, input: ValuesOf<typeof settlement.operations.dividend>) {
  const { tables, bank, block, markets, parameters } = context;
  const { asset, payAsset, amount, recordMs } = input;
  if (markets.asset(asset) === undefined) return "notAdmitted";
  if (bank.issuerOf(asset) !== context.sender.id) return "notIssuer";
  if (payAsset === asset || (markets.asset(payAsset)?.unit ?? 0) === 0) return "badPayAsset";
  if (amount < BigInt(DIVIDEND_UNITS_MIN) * unitOf(context, payAsset) * grainOf(context, payAsset)) return "dividendTooSmall";
  const aheadMs = recordMs - block.timeMs;
  if (aheadMs < Math.max(1, 1_000 * parameters.noticeSeconds) || aheadMs > RECORD_DAYS_MAX * DAY_MS) return "badRecordTime";
  if (tables.dividends.has({ asset })) return "dividendPending";
  bank.take({ asset: payAsset, amount });
  tables.dividends.put({ asset }, { payAsset, amount, recordMs, supply: 0n, left: amount, cursor: 0, end: 0 });
  tables.schedule.put({ recordMs, asset }, {});
  context.emit.dividendAnnounced(input);
  return "ok";
}

/** Each record and each turn of a payout is a step of its own (MK19), so that one cannot hold up the others. */
export function runDividends(context: Context): void {
  const { tables, block, limits, attempt } = context;
  for (const due of dueAt(context, block.timeMs)) if (tables.payouts.count < limits.payoutsMax) attempt(() => record(context, due));
  for (const { key } of tables.payouts.list({ limit: limits.turnsMax }).entries) attempt(() => payHoldings(context, key.asset));
}

export function listenerOf(context: Context): HoldingListener {
  const { tables, limits } = context;
  return {
    markedAssets: (timeMs) =>
      [...tables.payouts.list({ limit: limits.payoutsMax }).entries.map(({ key }) => key), ...dueAt(context, timeMs)].map(
        ({ asset }) => asset,
      ),
    beforeChange({ asset, slot, owner, number, grains }) {
      // Before the record `end` is 0.
      const { cursor = 0, end = 0 } = tables.dividends.get({ asset }) ?? {};
      if (slot >= cursor && slot < end && !tables.notes.has({ asset, slot })) tables.notes.put({ asset, slot }, { owner, number, grains });
    },
  };
}

/** X119: the record cannot see accounts that have gone cold, so those in such an asset must not. */
export const mayPayDividends = ({ tables, markets, bank }: Context, asset: number): boolean =>
  asset !== bank.feeAsset && (markets.asset(asset)?.unit === 0 || tables.dividends.has({ asset }) || tables.records.has({ asset }));

const dueAt = ({ tables, limits }: Context, timeMs: number) =>
  tables.schedule.list({ limit: limits.turnsMax }).entries.flatMap(({ key }) => (key.recordMs <= timeMs ? [key] : []));

function record(context: Context, due: { readonly recordMs: number; readonly asset: number }): true {
  const { tables, markets, limits } = context;
  const { asset } = due;
  const { supply, holders } = holdersOf(context, asset);
  const dividend = { ...(tables.dividends.get({ asset }) as Dividend), supply, cursor: 1, end: markets.holdingsEnd() };
  context.emit.recorded({ asset, supply });
  for (const { account, amount: held } of holders.slice(0, limits.accountsMax)) {
    const payment = { account, asset: dividend.payAsset, amount: (dividend.amount * held) / supply };
    if (payment.amount > 0n && payAccount(context, payment)) dividend.left -= notePaid(context, payment, { asset, held });
  }
  if (supply > 0n) endOrders(context, asset, dividend);
  tables.records.put({ asset }, { offer: totalsOf(context).offers });
  tables.dividends.put({ asset }, dividend);
  tables.schedule.delete(due);
  tables.payouts.put({ asset }, {});
  return true;
}

/** X117: only where the dividend on a lot is worth a tick. Values in two quote assets compare by their units. */
function endOrders(context: Context, asset: number, { payAsset, amount, supply }: Dividend): void {
  const { markets } = context;
  for (const { market, quote, lot, tickValue } of markets.spotMarketsOf(asset)) {
    const ofLot = amount * BigInt(lot) * grainOf(context, asset) * unitOf(context, quote);
    const ofTick = BigInt(tickValue) * supply * grainOf(context, payAsset) * unitOf(context, payAsset);
    if (ofLot >= ofTick) markets.endSpotOrders(market, GONE_REASONS.marketClosed);
  }
}

/** One block's turn. The notes come last, because until then they tell the pass over the holdings which ones to skip. */
function payHoldings(context: Context, asset: number): true {
  const { tables, markets, limits } = context;
  const dividend = { ...(tables.dividends.get({ asset }) as Dividend) };
  const until = Math.min(dividend.end, dividend.cursor + limits.slotsMax);
  const { found, next } = markets.holdingsOf(asset, { from: dividend.cursor, until, limit: limits.holdingsMax });
  for (const holding of found)
    if (!tables.notes.has({ asset, slot: holding.slot })) dividend.left -= payHolding(context, dividend, holding);
  dividend.cursor = next;
  const page =
    next < dividend.end ? undefined : tables.notes.list({ limit: Math.min(1_000, limits.holdingsMax), from: { asset, slot: 0 } });
  const notes = page?.entries.filter(({ key }) => key.asset === asset);
  for (const { key, value } of notes ?? []) {
    dividend.left -= payHolding(context, dividend, { ...key, ...value });
    tables.notes.delete(key);
  }
  if (notes?.length === 0) finish(context, asset, dividend);
  else tables.dividends.put({ asset }, dividend);
  return true;
}

/** Pays whole grains into the subaccount, or to its owner if it is closed or has no room. Returns what it has paid. */
function payHolding(context: Context, { payAsset, amount, supply }: Dividend, { asset, owner, number, grains }: HeldGrains): bigint {
  const { markets } = context;
  if (grains === 0 || isReserved(owner)) return 0n;
  const [held, payGrain] = [BigInt(grains) * grainOf(context, asset), grainOf(context, payAsset)];
  const payGrains = (amount * held) / supply / payGrain;
  if (payGrains === 0n) return 0n;
  const payment = { account: owner, asset: payAsset, amount: payGrains * payGrain };
  const isGiven =
    payGrains <= Number.MAX_SAFE_INTEGER && markets.giveFree(markets.subaccountOf(owner, number), payAsset, Number(payGrains));
  return isGiven || payAccount(context, payment) ? notePaid(context, payment, { asset, held }) : 0n;
}

/** False: the account is not open, and there is no room to note the debt. */
function payAccount(context: Context, payment: Payment): boolean {
  if (tryPay(context, payment)) return true;
  if (context.tables.owed.count >= context.limits.owedByDividendsMax) return false;
  owe(context, payment, 0n);
  return true;
}

function notePaid({ emit }: Context, payment: Payment, of: { readonly asset: number; readonly held: bigint }): bigint {
  emit.dividendPaid({ ...of, account: payment.account, payAsset: payment.asset, amount: payment.amount });
  return payment.amount;
}

function finish(context: Context, asset: number, { payAsset, amount, left }: Dividend): void {
  const { tables, bank, emit } = context;
  payOrOwe(context, { account: bank.issuerOf(asset), asset: payAsset, amount: left });
  tables.dividends.delete({ asset });
  tables.payouts.delete({ asset });
  count(context, "dividends");
  emit.dividendEnded({ asset, payAsset, paid: amount - left, returned: left });
}

/** The smallest units in a grain, and the grains in a unit, of an admitted asset. */
const grainOf = ({ markets }: Context, asset: number): bigint => 10n ** BigInt((markets.asset(asset) as MarketAsset).grainDigits);
const unitOf = ({ markets }: Context, asset: number): bigint => BigInt((markets.asset(asset) as MarketAsset).unit);
