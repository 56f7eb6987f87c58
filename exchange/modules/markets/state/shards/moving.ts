/** SH4, SH5: how money and a market leave one shard and enter another. The hub and the other shards run the same code. A market moves after
 *  the matching of its block, so the book is up to date and all its orders rest. */

import { copyWords, readInteger } from "../../../../../ledger/bank/amounts.ts";
import { RECORD_WORDS } from "../../../../../ledger/tables/record_layout.ts";
import { recordOffset } from "../../../../../ledger/tables/record_table.ts";
import { ORDER_OPTIONS } from "../../../../../types/markets/market_operation.ts";
import { GONE_REASONS } from "../../../../types/markets/market_event.ts";
import { deadlineOf, isSwitchDue } from "../dead_mans_switch.ts";
import { EventLog } from "../event_log.ts";
import { FEE_PERIOD_MS } from "../fee_schedule.ts";
import type { MarketBlock } from "../market_block.ts";
import { HOLDING, MARKET, MARKET_ASSET, ORDER, STATUS, SUBACCOUNT } from "../market_layout.ts";
import type { MarketsState } from "../markets_state.ts";
import { type AssetTerms, bytesOf, type Handover, type Volumes, wordsOf } from "./messages.ts";

/** One shard's markets, and how its slots of subaccounts relate to the hub's. */
export interface Side {
  readonly state: MarketsState;
  readonly block: MarketBlock;
  slotOf(onHub: number): number;
  hubSlotOf(slot: number): number;
}

/** Adds to a subaccount's free funds and to the shard's total (MC1). Negative scaled base units subtract. Returns the slot of the
 *  holding. */
export function addFree(
  { assets, holdings }: MarketsState,
  subaccount: number,
  { asset, grains }: { readonly asset: number; readonly grains: number },
): number {
  const slot = assets.find(Uint32Array.of(asset));
  const holding = holdings.open(subaccount, asset);
  assets.setInteger(slot, MARKET_ASSET.held, assets.getInteger(slot, MARKET_ASSET.held) + grains);
  holdings.change(holding, grains, 0);
  return holding;
}

export function assetTermsOf({ assets }: MarketsState, asset: number): AssetTerms {
  const slot = assets.find(Uint32Array.of(asset));
  return { asset, grainDigits: assets.get(slot, MARKET_ASSET.grainDigits), unit: assets.getInteger(slot, MARKET_ASSET.unit) };
}

/** A shard learns of an asset when it first needs it. */
export function learnAssets({ assets }: MarketsState, terms: readonly AssetTerms[]): void {
  for (const { asset, grainDigits, unit } of terms) {
    if (assets.find(Uint32Array.of(asset)) !== 0) continue;
    const slot = assets.add(Uint32Array.of(asset));
    assets.set(slot, MARKET_ASSET.grainDigits, grainDigits);
    assets.setInteger(slot, MARKET_ASSET.unit, unit);
  }
}

export function hasFunds({ holdings }: MarketsState, subaccount: number): boolean {
  for (let slot = holdings.firstOf(subaccount); slot !== 0; slot = holdings.next(slot))
    if (holdings.free(slot) + holdings.reserved(slot) > 0) return true;
  return false;
}

/** Takes a market's orders and their funds out of the source. The caller marks the market as being elsewhere. `events` are of the orders
 *  that end here: because they were due to, or because `mustStay` holds for their subaccount (SH15). */
export function releaseMarket(
  side: Side,
  market: number,
  mustStay?: (subaccount: number) => boolean,
): Handover & { readonly events: Uint8Array } {
  const { state } = side;
  const { orders, markets, book, holdings } = state;
  const { records } = orders;
  const base = markets.get(market, MARKET.base);
  const quote = markets.get(market, MARKET.quote);
  const log = new EventLog(records.table);
  const resting = restingOrdersOf(state, market);
  const words = new Uint32Array(resting.length * RECORD_WORDS);
  const owners = new Map<number, Volumes>();
  let count = 0;
  let baseGrains = 0;
  let quoteGrains = 0;
  for (const order of resting) {
    book.remove(order, records.get(order, ORDER.size));
    const reason =
      whyDue(side, order) ?? (mustStay?.(records.get(order, ORDER.subaccount)) === true ? GONE_REASONS.marketClosed : undefined);
    if (reason !== undefined) {
      log.gone(order, reason);
      orders.end(order, reason);
      continue;
    }
    const subaccount = records.get(order, ORDER.subaccount);
    const grains = orders.reserveOf(order);
    const isSell = (records.get(order, ORDER.flags) & ORDER_OPTIONS.sell) !== 0;
    const at = count++ * RECORD_WORDS;
    copyWords(words, at, records.table.words(order), recordOffset(order), RECORD_WORDS);
    words[at + ORDER.subaccount] = side.hubSlotOf(subaccount);
    if (!owners.has(subaccount)) {
      const holding = records.get(order, ORDER.quote);
      owners.set(subaccount, {
        subaccount: side.hubSlotOf(subaccount),
        period: holdings.records.get(holding, HOLDING.period),
        volume: holdings.records.getInteger(holding, HOLDING.volume),
        volumeBefore: holdings.records.getInteger(holding, HOLDING.volumeBefore),
      });
    }
    orders.end(order, 0);
    addFree(state, subaccount, { asset: isSell ? base : quote, grains: -grains });
    if (isSell) baseGrains += grains;
    else quoteGrains += grains;
  }
  return {
    market,
    record: Array.from({ length: MARKET.away }, (_, word) => markets.get(market, word)),
    assets: [base, quote].map((asset) => assetTermsOf(state, asset)),
    owners: [...owners.values()],
    orders: bytesOf(words.subarray(0, count * RECORD_WORDS)),
    baseGrains,
    quoteGrains,
    events: log.take(),
  };
}

/** Puts a market into the target, which knows its owners. `ended` counts the orders that cannot rest there (X11, X15). */
export function adoptMarket(side: Side, handover: Handover): { readonly events: Uint8Array; readonly ended: number } {
  const { state, block } = side;
  const { orders, markets, holdings, limits } = state;
  const { market } = handover;
  const log = new EventLog(orders.records.table);
  learnAssets(state, handover.assets);
  while (markets.count < market) markets.set(markets.add(new Uint32Array(0)), MARKET.away, 1);
  markets.prepare(market).set([...handover.record, 0], recordOffset(market));
  const baseAsset = markets.get(market, MARKET.base);
  const quoteAsset = markets.get(market, MARKET.quote);
  holdings.open(state.venueSubaccount, quoteAsset);
  for (const volumes of handover.owners) {
    const subaccount = side.slotOf(volumes.subaccount);
    flushDeferred(state, subaccount, log);
    keepBetterVolumes(side, holdings.open(subaccount, quoteAsset), volumes);
  }
  const words = wordsOf(handover.orders);
  let ended = 0;
  for (let at = 0; at < words.length; at += RECORD_WORDS) {
    const subaccount = side.slotOf(words[at + ORDER.subaccount] as number);
    const flags = words[at + ORDER.flags] as number;
    const price = words[at + ORDER.price] as number;
    const size = words[at + ORDER.size] as number;
    const id = readInteger(words, at + ORDER.id);
    const tillMs = readInteger(words, at + ORDER.tillMs);
    const asset = (flags & ORDER_OPTIONS.sell) !== 0 ? baseAsset : quoteAsset;
    const feeCap = words[at + ORDER.feeCap] as number;
    addFree(state, subaccount, { asset, grains: orders.reserveFor(market, flags, price, size, feeCap) });
    if (orders.find(subaccount, id) !== 0 || orders.lists.countOf(subaccount) >= limits.subaccountOrdersMax) {
      words[at + ORDER.subaccount] = subaccount;
      log.goneRecord(words, at, GONE_REASONS.room);
      ended++;
      continue;
    }
    const base = holdings.open(subaccount, baseAsset);
    const quote = holdings.find(subaccount, quoteAsset);
    const order = orders.add({ subaccount, id, market, base, quote, flags, price, size, tillMs, status: STATUS.open }, feeCap);
    orders.records.setInteger(order, ORDER.sequenceNumber, readInteger(words, at + ORDER.sequenceNumber));
    block.addToBook(order);
  }
  return { events: log.take(), ended };
}

/** In order of priority. */
function restingOrdersOf({ book, orders }: MarketsState, market: number): readonly number[] {
  const slots: number[] = [];
  for (const isSell of [false, true]) for (let slot = book.last(market, isSell); slot !== 0; slot = book.ahead(slot)) slots.push(slot);
  const sequenceNumberOf = (slot: number): number => orders.records.getInteger(slot, ORDER.sequenceNumber);
  return slots.sort((left, right) => sequenceNumberOf(left) - sequenceNumberOf(right));
}

/** X18, X76: an order that only waits for its turn to end. The target would not know that. */
function whyDue({ state, block }: Side, order: number): number | undefined {
  if (state.massCancels.isCancelDeferred(order)) return GONE_REASONS.cancelled;
  const deadline = deadlineOf(state.subaccounts, state.orders.records.get(order, ORDER.subaccount));
  return isSwitchDue(deadline, block.context) ? GONE_REASONS.silence : undefined;
}

/** X76: a mark on the target means the orders that were there, and not those that arrive. */
function flushDeferred({ subaccounts, orders, massCancels, book }: MarketsState, subaccount: number, log: EventLog): void {
  if (subaccounts.get(subaccount, SUBACCOUNT.deferredSides) === 0) return;
  const cancelled: number[] = [];
  for (let slot = orders.lists.firstOf(subaccount); slot !== 0; slot = orders.lists.next(slot))
    if (massCancels.isCancelDeferred(slot)) cancelled.push(slot);
  for (const order of Uint32Array.from(cancelled).sort()) {
    book.remove(order, orders.records.get(order, ORDER.size));
    log.gone(order, GONE_REASONS.cancelled);
    orders.end(order, GONE_REASONS.cancelled);
  }
  for (const word of [SUBACCOUNT.deferredMarket, SUBACCOUNT.deferredSides]) subaccounts.set(subaccount, word, 0);
}

/** X27: in each of the two periods that count, the holding keeps the larger volume. A sum would count a volume again with each move. */
function keepBetterVolumes({ state, block }: Side, holding: number, arriving: Volumes): void {
  const { records } = state.holdings;
  const now = Math.floor(block.context.timeMs / FEE_PERIOD_MS);
  const present = ({ period, volume, volumeBefore }: Omit<Volumes, "subaccount">): readonly [number, number] =>
    period === now ? [volume, volumeBefore] : [0, period === now - 1 ? volume : 0];
  const own = present({
    period: records.get(holding, HOLDING.period),
    volume: records.getInteger(holding, HOLDING.volume),
    volumeBefore: records.getInteger(holding, HOLDING.volumeBefore),
  });
  const other = present(arriving);
  if (other[0] <= own[0] && other[1] <= own[1]) return;
  records.set(holding, HOLDING.period, now);
  records.setInteger(holding, HOLDING.volume, Math.max(own[0], other[0]));
  records.setInteger(holding, HOLDING.volumeBefore, Math.max(own[1], other[1]));
}
