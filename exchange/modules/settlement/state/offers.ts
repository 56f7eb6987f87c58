/** X51 delivery versus payment between ledger accounts. X116 the maker cannot make an acceptance fail. X117 no offer outlives a record. */

import type { ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { settlement } from "../api.ts";
import { OFFER_DAYS_MAX } from "../api.ts";
import { type Context, count, DAY_MS, type Payment } from "./context.ts";
import { addToEscrow } from "./holders.ts";
import { owe, payOrOwe, tryPay } from "./payments.ts";

type Operations = typeof settlement.operations;
export type Offer = ValuesOf<typeof settlement.tables.offers.value> & { readonly offer: number };

export function makeOffer(context: Context, input: ValuesOf<Operations["offer"]>) {
  const { tables, bank, block, sender, parameters, limits } = context;
  const { giveAsset, giveAmount, wantAsset, wantAmount, taker, expiryMs } = input;
  if (giveAmount === 0n || wantAmount === 0n || giveAsset === wantAsset) return "badLegs";
  if (taker === sender.id) return "badTaker";
  if (expiryMs <= block.timeMs || expiryMs > block.timeMs + OFFER_DAYS_MAX * DAY_MS) return "badExpiry";
  if (tables.offers.count >= limits.offersMax || tables.owed.count >= limits.owedMax) return "tooManyOffers";
  // With the module's account in it, the wanted asset cannot be closed and its number given to another (L24).
  bank.open({ asset: wantAsset });
  bank.take({ asset: giveAsset, amount: giveAmount });
  bank.take({ amount: parameters.offerDeposit });
  const [offer, maker] = [count(context, "offers"), sender.id];
  tables.offers.put({ offer }, { ...input, maker, deposit: parameters.offerDeposit });
  addToEscrow(context, { account: maker, asset: giveAsset, amount: giveAmount });
  tables.expiries.put({ expiryMs, offer }, {});
  for (const account of [maker, taker]) tables.parties.put({ account, offer }, {});
  context.emit.offered({ offer, maker, ...input });
  return "ok";
}

export function accept(context: Context, input: ValuesOf<Operations["accept"]>) {
  const { bank, sender } = context;
  const found = offerOf(context, input.offer);
  if (found === undefined) return "offerNotFound";
  const { maker, taker, giveAsset, giveAmount, wantAsset, wantAmount } = found;
  if (taker !== sender.id) return "notTaker";
  if (!isFirm(context, found)) return "offerLapsed";
  if (giveAsset !== input.giveAsset || giveAmount !== input.giveAmount) return "termsDiffer";
  if (wantAsset !== input.wantAsset || wantAmount !== input.wantAmount) return "termsDiffer";
  bank.take({ asset: wantAsset, amount: wantAmount });
  bank.pay({ to: taker, asset: giveAsset, amount: giveAmount });
  close(context, found, { account: maker, asset: wantAsset, amount: wantAmount });
  count(context, "swapped");
  context.emit.swapped({ ...input, maker, taker });
  return "ok";
}

export function decline(context: Context, { offer }: ValuesOf<Operations["decline"]>) {
  const found = offerOf(context, offer);
  if (found === undefined) return "offerNotFound";
  const isTaker = context.sender.id === found.taker;
  if (!isTaker && isFirm(context, found)) return "offerFirm";
  giveBack(context, found, isTaker ? "declined" : "lapsed");
  return "ok";
}

export function expireOffers(context: Context): void {
  const { tables, block, limits, work } = context;
  // GW9: an offer that waits for its turn is no longer firm.
  for (let left = limits.expiriesMax; left > 0 && work.canStep; left--) {
    const [first] = tables.expiries.list({ limit: 1 }).entries;
    if (first === undefined || first.key.expiryMs > block.timeMs) return;
    giveBack(context, offerOf(context, first.key.offer) as Offer, "expired");
  }
}

export function offerOf({ tables }: Context, offer: number): Offer | undefined {
  const value = tables.offers.get({ offer });
  return value && { offer, ...value };
}

export function isFirm({ tables, block }: Context, { offer, expiryMs, giveAsset, wantAsset }: Offer): boolean {
  return expiryMs > block.timeMs && [giveAsset, wantAsset].every((asset) => offer > (tables.records.get({ asset })?.offer ?? 0));
}

/** X117: a record that is announced comes before the expiry, if it is earlier. */
export function firmUntilMsOf({ tables }: Context, { expiryMs, giveAsset, wantAsset }: Offer): number {
  const announced = [giveAsset, wantAsset].map((asset) => tables.dividends.get({ asset }));
  return Math.min(expiryMs, ...announced.map((dividend) => (dividend?.end === 0 ? dividend.recordMs : expiryMs)));
}

function giveBack(context: Context, found: Offer, reason: "expired" | "declined" | "lapsed"): void {
  const { offer, maker, taker } = found;
  close(context, found, { account: maker, asset: found.giveAsset, amount: found.giveAmount });
  context.emit.offerEnded({ offer, maker, taker, reason });
}

/** The deposit stays locked for as long as the offer leaves an entry in any table. */
function close(context: Context, { offer, maker, taker, giveAsset, giveAmount, expiryMs, deposit }: Offer, toMaker: Payment): void {
  const { tables, bank, changes } = context;
  const unlocked = { account: maker, asset: giveAsset, amount: -giveAmount };
  // X116: the leg leaves the escrow before it can enter again as a debt, since twice its amount may not fit.
  if (changes.largestOffersEnd) addToEscrow(context, unlocked);
  if (tryPay(context, toMaker)) payOrOwe(context, { account: maker, asset: bank.feeAsset, amount: deposit });
  else owe(context, toMaker, deposit);
  if (!changes.largestOffersEnd) addToEscrow(context, unlocked);
  tables.offers.delete({ offer });
  tables.expiries.delete({ expiryMs, offer });
  for (const account of [maker, taker]) tables.parties.delete({ account, offer });
}
