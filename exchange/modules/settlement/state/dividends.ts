/** X53 dividends: announcement, record and payout. X117 the record ends orders and offers. X118 a holding is paid for what it had at the
 *  record. X119 all other holders get a claim, and are paid once all are counted. X550 nothing is issued before the record. */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { MarketAsset } from "../../../../types/markets/terms.ts";
import { GONE_REASONS } from "../../../types/markets/market_event.ts";
import type { HeldGrains, HoldingListener } from "../../markets/state/service.ts";
import type { settlement } from "../api.ts";
import { DIVIDEND_UNITS_MIN, RECORD_DAYS_MAX } from "../api.ts";
import { canCapSupply } from "../versions.ts";
import { type Context, count, DAY_MS, totalsOf } from "./context.ts";
import { beginCount, isReserved, NOBODY, omitsHolders } from "./holders.ts";
import { owe, payOrOwe, tryPay } from "./payments.ts";

export type Dividend = ValuesOf<typeof settlement.tables.dividends.value>;
type Payout = { -readonly [K in keyof Dividend]: Dividend[K] };

export function announce(context: Context, input: ValuesOf<typeof settlement.operations.dividend>) {
  const { tables, bank, block, markets } = context;
  const { asset, payAsset, amount, recordMs, isPartial } = input;
  if (markets.asset(asset) === undefined) return "notAdmitted";
  if (bank.issuerOf(asset) !== context.sender.id) return "notIssuer";
  if (payAsset === asset || (markets.asset(payAsset)?.unit ?? 0) === 0) return "badPayAsset";
  if (!isLargeEnough(context, input)) return "dividendTooSmall";
  const aheadMs = recordMs - block.timeMs;
  if (aheadMs < noticeMsOf(context) || aheadMs > RECORD_DAYS_MAX * DAY_MS) return "badRecordTime";
  if (tables.dividends.has({ asset })) return "dividendPending";
  if (!isPartial && omitsHolders(context, asset)) return "holdersOmitted";
  if (capsSupply(context) && !context.issuers.canCap(asset)) return "cannotCapSupply";
  // SH13: the record could not end the orders there.
  markets.shards.requireOnHub(({ base }) => base === asset);
  bank.take({ asset: payAsset, amount });
  tables.dividends.put({ asset }, { payAsset, amount, recordMs, isPartial, supply: 0n, omitted: 0n, left: amount, cursor: 0, end: 0 });
  tables.schedule.put({ recordMs, asset }, {});
  if (capsSupply(context)) context.issuers.setCapped(asset, { isCapped: true });
  context.emit.dividendAnnounced(input);
  return "ok";
}

/** X550: the announcement may be a thief's, and its cap must not stop the new issuer for longer than the notice. */
export function bringRecordForward(context: Context, asset: number): void {
  const { tables, block } = context;
  const dividend = tables.dividends.get({ asset });
  const recordMs = block.timeMs + noticeMsOf(context);
  if (dividend === undefined || dividend.recordMs <= recordMs) return;
  tables.schedule.delete({ recordMs: dividend.recordMs, asset });
  tables.schedule.put({ recordMs, asset }, {});
  tables.dividends.put({ asset }, { ...dividend, recordMs });
  context.emit.recordMoved({ asset, recordMs });
}

const noticeMsOf = ({ parameters }: Context): number => Math.max(1, 1_000 * parameters.noticeSeconds);

export const capsSupply = ({ changes, api }: Context): boolean => changes.dividendsPerShare && canCapSupply(api.version);

/** X53: the unit of an asset that was listed as a base is one whole, whatever that is worth. So a lot of it is enough. */
function isLargeEnough(context: Context, { payAsset, amount }: Pick<Dividend, "payAsset" | "amount">): boolean {
  const grains = amount / grainOf(context, payAsset);
  if (grains >= BigInt(DIVIDEND_UNITS_MIN) * unitOf(context, payAsset)) return true;
  return context.changes.dividendsInAnyAsset && context.markets.spotMarketsOf(payAsset).some(({ lot }) => grains >= lot);
}

/** Each record and each turn of a payout is a step of its own (MK19), so that one cannot hold up the others. */
export function runDividends(context: Context): void {
  const { tables, block, limits, attempt } = context;
  for (const due of dueAt(context, block.timeMs)) if (tables.payouts.count < limits.payoutsMax) attempt(() => record(context, due));
  for (const { key } of tables.payouts.list({ limit: limits.turnsMax }).entries) attempt(() => payTurn(context, key.asset));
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
export function mayPayDividends({ tables, markets, bank, changes }: Context, asset: number): boolean {
  if (asset === bank.feeAsset) return false;
  if (changes.admittedAssetsPinned) return markets.asset(asset) !== undefined;
  return markets.asset(asset)?.unit === 0 || tables.dividends.has({ asset }) || tables.records.has({ asset });
}

const dueAt = ({ tables, limits }: Context, timeMs: number) =>
  tables.schedule.list({ limit: limits.turnsMax }).entries.flatMap(({ key }) => (key.recordMs <= timeMs ? [key] : []));

function record(context: Context, due: { readonly recordMs: number; readonly asset: number }): true {
  const { tables, markets } = context;
  const { asset } = due;
  const supply = context.bank.supplyOf(asset);
  const omitted = supply - BigInt((markets.asset(asset) as MarketAsset).held) * grainOf(context, asset);
  const dividend = { ...(tables.dividends.get({ asset }) as Dividend), supply, omitted, cursor: 1, end: markets.holdingsEnd() };
  if (capsSupply(context)) context.issuers.setCapped(asset, { isCapped: false });
  context.emit.recorded({ asset, supply });
  if (supply > 0n) endOrders(context, asset, dividend);
  tables.records.put({ asset }, { offer: totalsOf(context).offers });
  tables.dividends.put({ asset }, dividend);
  tables.schedule.delete(due);
  beginCount(context, asset);
  return true;
}

/** X117: orders stay only where the dividend on a lot is known to be worth less than a tick. */
function endOrders(context: Context, asset: number, { payAsset, amount, supply }: Dividend): void {
  const { markets } = context;
  for (const { market, quote, lot, tickValue } of markets.spotMarketsOf(asset)) {
    const ofLot = amount * BigInt(lot) * grainOf(context, asset) * unitOf(context, quote);
    const ofTick = BigInt(tickValue) * supply * grainOf(context, payAsset) * unitOf(context, payAsset);
    const isInOtherAsset = quote !== payAsset && context.changes.dividendsInAnyAsset;
    if (ofLot >= ofTick || isInOtherAsset) markets.endSpotOrders(market, GONE_REASONS.marketClosed);
  }
}

/** One block's turn. The notes follow the holdings, because until then they tell the pass which ones to skip. */
function payTurn(context: Context, asset: number): true {
  const dividend = { ...(context.tables.dividends.get({ asset }) as Dividend) };
  const isOver = [passHoldings, payNotes, payClaims].every((step) => step(context, asset, dividend));
  if (isOver) finish(context, asset, dividend);
  else context.tables.dividends.put({ asset }, dividend);
  return true;
}

/** Like the next two, it updates `dividend`, and returns whether it has nothing left to pay. */
function passHoldings(context: Context, asset: number, dividend: Payout): boolean {
  const { tables, markets, limits } = context;
  const until = Math.min(dividend.end, dividend.cursor + limits.slotsMax);
  const { found, next } = markets.holdingsOf(asset, { from: dividend.cursor, until, limit: limits.holdingsMax });
  for (const holding of found)
    if (!tables.notes.has({ asset, slot: holding.slot })) dividend.left -= payHolding(context, dividend, holding);
  dividend.cursor = next;
  return next >= dividend.end;
}

function payNotes(context: Context, asset: number, dividend: Payout): boolean {
  const { tables, limits } = context;
  const notes = tables.notes.list({ limit: limits.holdingsMax, from: { asset, slot: 0 } }).entries.filter(({ key }) => key.asset === asset);
  for (const { key, value } of notes) {
    dividend.left -= payHolding(context, dividend, { ...key, ...value });
    tables.notes.delete(key);
  }
  return notes.length < limits.holdingsMax;
}

function payClaims(context: Context, asset: number, dividend: Payout): boolean {
  const { tables, limits } = context;
  if (tables.payouts.get({ asset })?.isCounted !== true) return false;
  const { entries } = tables.claims.list({ limit: limits.holdingsMax, from: { asset, account: NOBODY } });
  const claims = entries.filter(({ key }) => key.asset === asset);
  for (const { key, value } of claims) {
    const amount = (dividend.amount * value.held) / dividend.supply;
    dividend.omitted -= value.held;
    if (amount > 0n) dividend.left -= payAccount(context, { ...key, ...value, payAsset: dividend.payAsset, amount });
    tables.claims.delete(key);
  }
  return claims.length < limits.holdingsMax;
}

/** Pays whole scaled base units into the subaccount, or to its owner if it is closed or has no room. Returns what it has paid. */
function payHolding(context: Context, { payAsset, amount, supply }: Dividend, { asset, owner, number, grains }: HeldGrains): bigint {
  const { markets } = context;
  if (grains === 0 || isReserved(owner)) return 0n;
  const [held, payGrain] = [BigInt(grains) * grainOf(context, asset), grainOf(context, payAsset)];
  const payGrains = (amount * held) / supply / payGrain;
  if (payGrains === 0n) return 0n;
  const part = { asset, account: owner, payAsset, amount: payGrains * payGrain, held };
  const isGiven =
    payGrains <= Number.MAX_SAFE_INTEGER && markets.giveFree(markets.subaccountOf(owner, number), payAsset, Number(payGrains));
  if (!isGiven) return payAccount(context, part);
  context.emit.dividendPaid(part);
  return part.amount;
}

/** Returns what it has paid or noted as owed: nothing if the account is not open, and there is no room for the debt. */
function payAccount(context: Context, part: ValuesOf<typeof settlement.events.dividendPaid>): bigint {
  const { tables, limits, emit } = context;
  const payment = { account: part.account, asset: part.payAsset, amount: part.amount };
  if (!tryPay(context, payment)) {
    if (tables.owed.count >= limits.owedByDividendsMax && !tables.owed.has({ asset: payment.asset, account: payment.account })) {
      emit.dividendMissed(part);
      return 0n;
    }
    owe(context, payment, 0n);
  }
  emit.dividendPaid(part);
  return part.amount;
}

function finish(context: Context, asset: number, { payAsset, amount, left, omitted }: Dividend): void {
  const { tables, bank, emit } = context;
  payOrOwe(context, { account: bank.issuerOf(asset), asset: payAsset, amount: left });
  tables.dividends.delete({ asset });
  tables.payouts.delete({ asset });
  count(context, "dividends");
  emit.dividendEnded({ asset, payAsset, paid: amount - left, returned: left, omitted });
}

/** The smallest units in a scaled base unit, and the scaled base units in a unit, of an admitted asset. */
export const grainOf = ({ markets }: Context, asset: number): bigint => 10n ** BigInt((markets.asset(asset) as MarketAsset).grainDigits);
const unitOf = ({ markets }: Context, asset: number): bigint => BigInt((markets.asset(asset) as MarketAsset).unit);
