/** The declaration of the lending module (SPEC.md).
 *
 *  An asset that serves as collateral is named by its spot `market`, and counts in that market's lots. A pool is named by its quote
 *  `asset`. Money is scaled base units of that asset, and rates are millionths. */

import { markets } from "../../../types/markets/declaration.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";
import { venue } from "../../types/venue/venue.ts";
import { margin } from "../margin/api.ts";
import { oracles } from "../oracles/api.ts";
import { COLLATERAL_LIST_BYTES_MAX, COLLATERALS_MAX, HOLDINGS_MAX, REDEMPTIONS_MAX } from "./wire/terms.ts";

const signed = t.integer(-Number.MAX_SAFE_INTEGER);
const id = { owner: t.account, subaccount: t.u16 };
const subject = { owner: t.indexed(t.account), subaccount: t.u16 };
const lender = { owner: t.indexed(t.account), asset: t.u32 };
const terms = { feed: t.u32, haircutPpm: t.u32, capUnits: t.u32 };
/** `indexValue` is a lot at the index, and `lotValue` what it counts for. `lots` are all that are posted or seized. */
const priced = { lots: t.u32, indexValue: t.u64, lotValue: t.u64, isLive: t.bool };
/** Since the pool opened: interest, what forced sales brought, and what the lenders paid for seized collateral. */
const totals = { interest: t.u64, sold: t.u64, seized: t.u64 };
const holdingViews = (max: number) => t.list(t.object({ market: t.u32, lots: t.u32, value: t.u64, isLive: t.bool }), max);

/** The module of collateral and lenders' pools in its own units. The SDK wraps it in symbols and decimals. */
export const lending = defineModule({
  id: 9,
  name: "lending",
  version: 2,
  added: { 2: { events: ["poolBelowZero", "holdingSeized"] } },
  maturity: "experimental",
  hookWork: 16_384,
  gas: { post: 128, release: 128, supply: 48, redeem: 48, setCollateral: 256, lowerCap: 1_024 },
  needs: [markets, venue, oracles, margin],
  /** The collateral that the plan itself lists (`formatCollateralList`), and the time between charges of interest. */
  parameters: { collateral: t.text(COLLATERAL_LIST_BYTES_MAX), periodSeconds: t.u32 },
  tables: {
    /** `seller` is the slot of the module's subaccount that sells it. `movedSecond` and `soldSecond` are those of the last new price and
     *  the last sale. `staleSeconds` counts the seconds with a block since it was last live. */
    listings: {
      key: { market: t.u32 },
      value: {
        ...terms,
        ...priced,
        seller: t.u32,
        movedSecond: t.u64,
        soldSecond: t.u64,
        validMs: t.u64,
        graceUntilMs: t.u64,
        staleSeconds: t.u32,
      },
      depth: 9,
      ordered: true,
    },
    /** `slot` is that of a margin account's subaccount. `paidIn` is what posting these lots added to the account's `paidIn` (X108). */
    holdings: { key: { slot: t.u32, market: t.u32 }, value: { lots: t.u32, paidIn: t.u64 }, depth: 17, ordered: true },
    /** The accounts with collateral, other than the pools' own. */
    holders: { key: { slot: t.u32 }, value: { asset: t.u32 }, depth: 14, ordered: true },
    /** `slot` is that of the margin account that has the pool's money. `leaving` are the shares that wait to be redeemed. */
    reserves: {
      key: { asset: t.u32 },
      value: { slot: t.u32, shares: t.u128, leaving: t.u128, sequence: t.u64, chargedMs: t.u64, ...totals },
      depth: 9,
      ordered: true,
    },
    shares: { key: { owner: t.account, asset: t.u32 }, value: { shares: t.u128 }, depth: 19, ordered: true },
    /** The redemptions that wait, by lender and in the order in which they are paid. */
    redemptions: {
      key: { owner: t.account, asset: t.u32, sequence: t.u64 },
      value: { shares: t.u128, dueMs: t.u64 },
      depth: 17,
      ordered: true,
    },
    queue: { key: { asset: t.u32, sequence: t.u64 }, value: { owner: t.account }, depth: 17, ordered: true },
  },
  rows: {
    listings: "operator",
    holdings: { follows: "holders" },
    holders: { stake: 500 },
    reserves: "operator",
    shares: { stake: 10 },
    redemptions: { stake: 10 },
    queue: { follows: "redemptions" },
  },
  operations: {
    post: { subaccount: t.u16, market: t.u32, lots: t.u32 },
    release: { subaccount: t.u16, market: t.u32, lots: t.u32 },
    supply: { asset: t.u32, grains: t.u64 },
    redeem: { asset: t.u32, shares: t.u128 },
    setCollateral: { market: t.u32, ...terms },
    lowerCap: { market: t.u32, capUnits: t.u32 },
  },
  events: {
    collateralSet: { market: t.indexed(t.u32), ...terms },
    posted: { ...subject, market: t.u32, lots: t.u32 },
    released: { ...subject, market: t.u32, lots: t.u32 },
    /** The markets' events show the order of all these sales under the id SENT_ORDER_ID_FIRST + `market`. */
    collateralSold: { ...subject, market: t.u32, lots: t.u32, grains: t.u64 },
    /** All of an account's collateral has passed to the lenders, who paid `grains`. */
    collateralSeized: { ...subject, asset: t.u32, grains: t.u64 },
    supplied: { ...lender, grains: t.u64, shares: t.u128 },
    redemptionQueued: { ...lender, shares: t.u128, dueMs: t.u64 },
    redeemed: { ...lender, grains: t.u64, shares: t.u128 },
    interestCharged: { asset: t.indexed(t.u32), debts: t.u64, ratePpm: t.u32, grains: t.u64 },
    /** X114: the venue's fees have paid `grains` for a loss beyond the pool, which may be 0. */
    shortfallCovered: { asset: t.u32, grains: t.u64 },
    /** X165: the pool's equity is −`deficit` after the fees have paid. It is repeated in every period. */
    poolBelowZero: { asset: t.indexed(t.u32), deficit: t.u64 },
    /** One for each asset, before `collateralSeized`. */
    holdingSeized: { ...subject, market: t.u32, lots: t.u32 },
  },
  queries: {
    pools: {
      input: {},
      output: {
        accounts: t.u32,
        pools: t.list(
          t.object({
            asset: t.u32,
            /** The lenders' money, lent or not; and that with the collateral that they have seized. */
            cash: signed,
            value: signed,
            debts: t.u64,
            /** What can still be borrowed. */
            credit: t.u64,
            /** At most 1,000,000. */
            utilisationPpm: t.u32,
            /** What debtors pay in a year. */
            ratePpm: t.u32,
            shares: t.u128,
            leaving: t.u128,
            ...totals,
            holdings: holdingViews(COLLATERALS_MAX),
          }),
          COLLATERALS_MAX,
        ),
      },
    },
    collateral: {
      input: {},
      output: { assets: t.list(t.object({ market: t.u32, symbol: t.string, ...terms, ...priced }), COLLATERALS_MAX) },
    },
    account: {
      input: id,
      output: { asset: t.u32, debt: t.u64, equity: signed, maintenance: t.u64, holdings: holdingViews(HOLDINGS_MAX) },
    },
    lender: {
      input: { owner: t.account, asset: t.u32 },
      output: {
        shares: t.u128,
        value: t.u64,
        redemptions: t.list(t.object({ shares: t.u128, value: t.u64, dueMs: t.u64 }), REDEMPTIONS_MAX),
      },
    },
  },
  errors: {
    subaccountNotFound: "Open this subaccount in the markets first.",
    subaccountInUse:
      "This subaccount has spot orders, is a vault, belongs to the venue, or holds a product that cannot share an account with " +
      "collateral. Use another subaccount, and move the cash that you borrow.",
    wrongAsset: "This collateral is sold for another asset than the one that the margin account holds. Use another subaccount.",
    collateralNotFound: "The asset of this spot market is no collateral. See the list of collateral.",
    poolNotFound: "This asset has no pool. A pool opens with the first collateral that is sold for it.",
    badAmount: "Give an amount above 0 that you have. A lender supplies or redeems at least 10 units, or redeems all.",
    collateralTooSmall:
      "An account's collateral must count for at least 1,000 units. Post more, or release all of it, the smallest holding first.",
    tooManyAssets: `An account has at most ${HOLDINGS_MAX} kinds of collateral. Release one.`,
    capReached: "The chain holds as much of this collateral as its cap allows. Post less, or another asset.",
    indexNotValid: "This collateral, or a contract of the account, has no valid index or is in its grace period. Try again later.",
    marginTooLow: "Equity would not cover the margin of the positions and the debt. Release less, or deposit money first.",
    allowanceUsedUp: "Money that was withdrawn against this collateral has not been paid in again. Deposit it, or try later.",
    poolInsolvent: "The pool has lost all its money. It takes new money once the venue's fees have covered the loss.",
    tooManyRedemptions: `You have ${REDEMPTIONS_MAX} redemptions waiting in this pool. Wait until one is paid.`,
    noRoom: "The chain has no room for another one of these. Try again later.",
    notApproved: "Announce this operation with the venue's keys. It runs by itself after the delay.",
    notGuardian: "Only the venue's guardian may do this at once. The venue can announce `setCollateral`.",
    feedNotFound: "No feed has this number or symbol. See the list of feeds.",
    badListing: "Name a spot market whose assets have no other such listing. The feed of a listing never changes.",
    badTerms:
      "Use a haircut from 10% to 90% and at least the feed's jump limit. The caps of one pool may add up to 2^49 grains, and " +
      "`lowerCap` only lowers.",
  },
});
