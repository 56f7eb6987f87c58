/** The declaration of the settlement module: delivery versus payment, and dividends (SPEC.md). Amounts are smallest units. */

import { markets } from "../../../types/markets/declaration.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";

export const OFFER_DAYS_MAX = 30;
export const RECORD_DAYS_MAX = 366;
export const NOTICE_SECONDS_MIN = 86_400;
/** The least dividend, in units (about dollars) of the asset in which it is paid. */
export const DIVIDEND_UNITS_MIN = 100;
/** The most entries in the response to a query. */
export const LISTED_MAX = 256;

/** The maker gives one leg and wants the other. */
const legs = { giveAsset: t.u32, giveAmount: t.u128, wantAsset: t.u32, wantAmount: t.u128 };
const offer = { ...legs, maker: t.account, taker: t.account, expiryMs: t.u64, deposit: t.u128 };
const listedOffer = t.object({ offer: t.u64, ...offer, isFirm: t.bool, firmUntilMs: t.u64 });
/** `isPartial`: the issuer knows that some holders cannot be paid (X119). */
const dividend = { payAsset: t.u32, amount: t.u128, recordMs: t.u64, isPartial: t.bool };
const parameters = { offerDeposit: t.u128, noticeSeconds: t.u32, allowsShortNotice: t.bool };
const totals = { offers: t.u64, swapped: t.u64, dividends: t.u64 };
const parties = { offer: t.indexed(t.u64), maker: t.indexed(t.account), taker: t.indexed(t.account) };
const asset = t.indexed(t.u32);
const part = { asset, account: t.indexed(t.account), payAsset: t.u32, amount: t.u128, held: t.u128 };

/** The module of offers and dividends in its own units. `settlement` of the SDK wraps it in symbols and decimals. */
export const settlement = defineModule({
  id: 10,
  name: "settlement",
  version: 2,
  added: { 2: { events: ["recordMoved"], errors: ["cannotCapSupply"] } },
  maturity: "beta",
  hookWork: 16_384,
  // The client finds an offer's number by its transaction.
  alone: ["offer"],
  gas: { offer: 48, accept: 64, decline: 48, collect: 32, dividend: 128 },
  needs: [markets],
  /** What an open offer locks in the fee asset, and how far ahead a record time must be. Less than a day is for test chains. */
  parameters,
  tables: {
    offers: { key: { offer: t.u64 }, value: offer, depth: 20, ordered: true },
    expiries: { key: { expiryMs: t.u64, offer: t.u64 }, value: {}, depth: 20, ordered: true },
    parties: { key: { account: t.account, offer: t.u64 }, value: {}, depth: 20, ordered: true },
    /** X116: what could not be paid, because its owner had no account in the asset. An offer's deposit waits with it. */
    owed: { key: { asset: t.u32, account: t.account }, value: { amount: t.u128, deposit: t.u128 }, depth: 22, ordered: true },
    /** X119: the sum of an owner's locked legs and debts. */
    escrow: { key: { asset: t.u32, account: t.account }, value: { amount: t.u128 }, depth: 23, ordered: true },
    /** From the announcement to the end of the payout. `supply` is 0 until the record. The payout is at the holding in slot `cursor`.
     *  `omitted` is the part of the supply that is neither in a subaccount nor in a claim that has been paid. */
    dividends: {
      key: { asset: t.u32 },
      value: { ...dividend, supply: t.u128, omitted: t.u128, left: t.u128, cursor: t.u32, end: t.u32 },
      depth: 11,
      ordered: true,
    },
    schedule: { key: { recordMs: t.u64, asset: t.u32 }, value: {}, depth: 11, ordered: true },
    /** X119: the count of holders has reached the id `next`. */
    payouts: { key: { asset: t.u32 }, value: { next: t.account, isCounted: t.bool }, depth: 9, ordered: true },
    /** X118: what a holding had at the record, if it has changed before its turn in the payout. */
    notes: { key: { asset: t.u32, slot: t.u32 }, value: { owner: t.account, number: t.u16, grains: t.u64 }, depth: 28, ordered: true },
    /** X119: what an owner had outside subaccounts at the record, until it is paid. Until the count reaches the owner, it is that less what
     *  the owner has now in its account and in escrow, modulo 2^128. */
    claims: { key: { asset: t.u32, account: t.account }, value: { held: t.u128 }, depth: 28, ordered: true },
    /** X117: the last offer that was made before an asset's latest record. */
    records: { key: { asset: t.u32 }, value: { offer: t.u64 }, depth: 11, ordered: true },
    totals: { key: {}, value: totals, depth: 4 },
  },
  rows: {
    offers: { stake: 1 },
    expiries: { follows: "offers" },
    parties: { follows: "offers" },
    owed: { stake: 1 },
    escrow: { follows: "offers" },
    dividends: "operator",
    schedule: { follows: "dividends" },
    payouts: { follows: "dividends" },
    notes: { follows: "markets.subaccounts" },
    claims: { follows: "ledger.accounts" },
    records: { follows: "dividends" },
  },
  operations: {
    offer: { ...legs, taker: t.account, expiryMs: t.u64 },
    accept: { offer: t.u64, ...legs },
    decline: { offer: t.u64 },
    collect: { asset: t.u32 },
    dividend: { asset: t.u32, ...dividend },
  },
  events: {
    offered: { ...parties, ...legs, expiryMs: t.u64 },
    swapped: { ...parties, ...legs },
    offerEnded: { ...parties, reason: t.enum("expired", "declined", "lapsed") },
    dividendAnnounced: { asset, ...dividend },
    recorded: { asset, supply: t.u128 },
    dividendPaid: part,
    dividendMissed: part,
    dividendEnded: { asset, payAsset: t.u32, paid: t.u128, returned: t.u128, omitted: t.u128 },
    owing: { account: t.indexed(t.account), asset: t.u32, amount: t.u128 },
    /** X550: the asset has a new issuer, and its record comes earlier. */
    recordMoved: { asset, recordMs: t.u64 },
  },
  queries: {
    status: { input: {}, output: { timeMs: t.u64, ...parameters, open: t.u32, announced: t.u32, ...totals } },
    /** The open offers from the number `from` on: all, or those in which `account` is a party. */
    openOffers: { input: { from: t.u64 }, output: { offers: t.list(listedOffer, LISTED_MAX) } },
    offersOf: {
      input: { account: t.account, from: t.u64 },
      output: { offers: t.list(listedOffer, LISTED_MAX) },
    },
    /** By asset, from the number `from` on. */
    openDividends: {
      input: { from: t.u32 },
      output: { dividends: t.list(t.object({ asset: t.u32, ...dividend, isRecorded: t.bool }), LISTED_MAX) },
    },
  },
  errors: {
    badLegs: "Give and want amounts above 0 of two different assets.",
    badTaker: "Name another account as the counterparty.",
    badExpiry: `Choose an expiry after the block's time, and at most ${OFFER_DAYS_MAX} days ahead.`,
    tooManyOffers: "The chain has no room for another offer. Try again when some have ended.",
    offerNotFound: "No open offer has this number. It was accepted or declined, or has expired.",
    notTaker: "This offer was made to another account.",
    offerLapsed: "The offer has expired, or a dividend on one of its assets was recorded after it was made. Ask for a new one.",
    termsDiffer: "The offer with this number has other terms. Read it again.",
    offerFirm: "An offer is firm until its expiry. Only its counterparty can decline it.",
    nothingOwed: "Nothing in this asset waits for this account.",
    notAdmitted: "Dividends are for assets that the venue has admitted to the markets.",
    notIssuer: "Only the issuer of an asset pays dividends on it.",
    badPayAsset: "Pay in another asset, and in one in which the markets quote prices.",
    dividendTooSmall: `Pay at least ${DIVIDEND_UNITS_MIN} units, about as many dollars, or one lot of an asset with a spot market.`,
    badRecordTime: `Choose a record time that keeps the chain's notice (see: sealstone settlement dividend list), at most ${RECORD_DAYS_MAX} days ahead.`,
    dividendPending: "The asset has a dividend that is not paid out yet. Announce the next one after that.",
    holdersOmitted:
      "Some of this asset lies where it gets no dividend: in a cold account, on a shard or in another module. To pay the others, add --partial.",
    cannotCapSupply:
      "Nothing may be issued until the record. So the fee asset pays no dividend, and your pending transfers of the asset must end first.",
  },
});
