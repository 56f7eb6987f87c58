/** The handlers of settlement: offers (X51), dividends (X53), and what waits to be collected (X116). */

import { decoded, implement, type ModuleState } from "../../../../ledger/modules/interface.ts";
import type { IssuerListener } from "../../../../ledger/modules/issuer_access.ts";
import { LISTED_MAX, NOTICE_SECONDS_MIN, settlement } from "../api.ts";
import { SETTLEMENT_LIMITS, type SettlementLimits } from "../limits.ts";
import { type Context, type Given, totalsOf } from "./context.ts";
import { announce, bringRecordForward, capsSupply, listenerOf, mayPayDividends, runDividends } from "./dividends.ts";
import { fundsOf } from "./funds.ts";
import { addToEscrow, countHolders } from "./holders.ts";
import { accept, decline, expireOffers, firmUntilMsOf, isFirm, makeOffer, type Offer, offerOf } from "./offers.ts";

export const state = settlementWithLimits(SETTLEMENT_LIMITS);

/** Other limits give other results, and so another chain. For tests that reach them. */
export function settlementWithLimits(limits: SettlementLimits): ModuleState {
  const handlers = implement(settlement, (given: Given) => {
    const context: Context = { ...given, limits };
    const { tables, bank, block, sender, parameters } = context;
    if (parameters.noticeSeconds < NOTICE_SECONDS_MIN && !parameters.allowsShortNotice)
      throw new TypeError(
        `the parameter "noticeSeconds" must be at least ${NOTICE_SECONDS_MIN}, unless a test chain sets "allowsShortNotice"`,
      );
    const describe = (offer: Offer) => ({ ...offer, isFirm: isFirm(context, offer), firmUntilMs: firmUntilMsOf(context, offer) });
    const issuerListener: IssuerListener = { afterReplace: (asset) => bringRecordForward(context, asset) };
    return {
      // The limits of the module and of a block bound this work, and a dividend must not fail for it.
      work: { beginBlock: 2 ** 30, endBlock: 2 ** 30 },
      callbacks: {
        holdings: listenerOf(context),
        pins: { isAssetPinned: (asset: number) => mayPayDividends(context, asset) },
        hubPins: { isAssetPinned: (asset: number) => tables.dividends.has({ asset }) },
        ...(capsSupply(context) && { issuerListener }),
      },
      beginBlock() {
        runDividends(context);
        expireOffers(context);
      },
      afterBlock: () => countHolders(context),
      funds: fundsOf(context),
      operations: {
        offer: decoded(context, "offer", (input) => makeOffer(context, input)),
        accept: decoded(context, "accept", (input) => accept(context, input)),
        decline: decoded(context, "decline", (input) => decline(context, input)),
        collect: decoded(context, "collect", ({ asset }) => {
          const key = { asset, account: sender.id };
          const owed = tables.owed.get(key);
          if (owed === undefined) return "nothingOwed";
          tables.owed.delete(key);
          addToEscrow(context, { ...key, amount: -owed.amount });
          bank.pay({ to: sender.id, asset, amount: owed.amount });
          bank.pay({ to: sender.id, amount: owed.deposit });
          return "ok";
        }),
        dividend: decoded(context, "dividend", (input) => announce(context, input)),
      },
      queries: {
        status: () => ({
          timeMs: block.timeMs,
          ...parameters,
          open: tables.offers.count,
          announced: tables.dividends.count,
          ...totalsOf(context),
        }),
        openOffers: ({ from }) => ({
          offers: tables.offers
            .list({ limit: LISTED_MAX, from: { offer: from } })
            .entries.map(({ key, value }) => describe({ ...key, ...value })),
        }),
        offersOf: ({ account, from }) => ({
          offers: tables.parties
            .list({ limit: LISTED_MAX, from: { account, offer: from } })
            .entries.flatMap(({ key }) => (key.account === account ? [describe(offerOf(context, key.offer) as Offer)] : [])),
        }),
        openDividends: ({ from }) => ({
          dividends: tables.dividends
            .list({ limit: LISTED_MAX, from: { asset: from } })
            .entries.map(({ key, value: { payAsset, amount, recordMs, isPartial, end } }) => ({
              ...key,
              payAsset,
              amount,
              recordMs,
              isPartial,
              isRecorded: end > 0,
            })),
        }),
      },
    };
  });
  return { ...handlers, changesIssuers: true };
}
