/** PM2 The bands of margin accounts, PM3 their lapse, and the end of a position (PM4, PM5). */

import { fromHex, toHex } from "../../../../types/bytes.ts";
import type { BandRecord, PoolRecord } from "../api.ts";
import { combinePoints } from "../crypto/commitments.ts";
import { BAND_RATES, type Band, PERCENT, percentOf } from "../wire/terms.ts";
import { type AccountKey, changeAccount, entryOf, type HiddenContext, NO_POINT, WORK } from "./context.ts";
import { dropRequest, requestOpening } from "./openings.ts";

/** Nobody deals or withdraws while the lot value is held at a band's edge, or the index is not valid (PM5). */
export const isPaused = ({ kind, isLive, isHeld, hasIndex }: PoolRecord): boolean => kind === "margin" && isLive && (isHeld || !hasIndex);

/** `percent` is how far the band's centre and lot value may be from the pool's. */
export function isBandValid({ value, lotValue }: PoolRecord, band: Band, percent: number = PERCENT.centre): boolean {
  const tolerance = percentOf(lotValue, percent);
  const isRate = BAND_RATES.some((rate) => rate === band.rate);
  const isAround = Math.abs(band.centre - value) <= Math.min(tolerance, percentOf(band.lotValue, band.rate));
  return isRate && isAround && Math.abs(band.lotValue - lotValue) <= tolerance;
}

/** HO28: the tolerance of a renewal or a takeover, which must arrive while the price moves. */
export const slowToleranceOf = ({ changes }: HiddenContext, { rate }: Band): number => (changes.slowTakeovers ? rate / 2 : PERCENT.centre);

/** Also ends a lapse. */
export function setBand(context: HiddenContext, key: AccountKey, { centre, lotValue, rate }: Band): void {
  dropBand(context, key);
  context.tables.bands.put(key, { centre, lotValue, rate, isShort: false, lots: 0, request: 0 });
}

/** The account keeps its version, so a renewal that is under way stays valid. */
export function lapse(
  context: HiddenContext,
  key: AccountKey,
  { band, value }: { readonly band: BandRecord; readonly value: number },
): void {
  const { tables } = context;
  const account = entryOf(tables.accounts, key);
  tables.accounts.put(key, { ...account, status: "lapsed" });
  context.emit.lapsed({ ...key, value });
  const request = requestOpening(context, key, { commitments: fromHex(account.size), points: fromHex(account.sizePoint) });
  tables.bands.put(key, { ...band, request });
  context.work.chargeAfter(WORK.lapse);
}

export function noteOpenedSize(context: HiddenContext, key: AccountKey, lots: number): void {
  const { tables } = context;
  const size = { lots: Math.abs(lots), isShort: lots < 0 };
  context.emit.sizeOpened({ ...key, ...size });
  if (lots === 0) return closePosition(context, key, 0);
  tables.bands.put(key, { ...entryOf(tables.bands, key), ...size });
  tables.accounts.put(key, { ...entryOf(tables.accounts, key), status: "opened" });
}

/** Cash gains price·size without being opened, and the account loses its size and its band. */
export function closePosition(context: HiddenContext, key: AccountKey, price: number): void {
  const account = entryOf(context.tables.accounts, key);
  const cash = combinePoints([
    { point: fromHex(account.cash), factor: 1n },
    { point: fromHex(account.size), factor: BigInt(price) },
  ]);
  dropBand(context, key);
  const closed = { cash: toHex(cash), size: NO_POINT, sizePoint: NO_POINT, status: "free", change: "closed", closedAt: price } as const;
  changeAccount(context, key, { ...account, ...closed });
  context.work.chargeAfter(WORK.closing);
}

function dropBand(context: HiddenContext, key: AccountKey): void {
  dropRequest(context, context.tables.bands.get(key)?.request ?? 0);
  context.tables.bands.delete(key);
}
