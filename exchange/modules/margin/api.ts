/** The declaration of the margin module: perpetuals (SPEC.md).
 *  Prices are ticks, sizes lots, money scaled base units, and rates millionths. Fields have no sign, so a signed amount is a pair of which
 *  at least one is 0. Queries return signed numbers. */

import { markets } from "../../../types/markets/declaration.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";
import { TRIGGER_CHANGES, TRIGGER_ENDS } from "../../types/markets/trigger_change.ts";
import { venue } from "../../types/venue/venue.ts";
import { oracles } from "../oracles/api.ts";
import { contractState } from "./wire/contract_state.ts";
import * as bounds from "./wire/contracts.ts";
import { errors } from "./wire/errors.ts";
import { FEE_TIERS_MAX, TIER_BYTES } from "./wire/fee_tiers.ts";
import {
  accountsOutput,
  contractsOutput,
  fees,
  feeTiersOutput,
  healthOutput,
  listing,
  marginKind,
  mode,
  profitTerms,
  riskView,
  side,
  status,
  terms,
  trigger,
  triggerOptions,
  triggerProgress,
  withdrawalsOutput,
} from "./wire/query_outputs.ts";
import { PAID_LISTS_BYTES, PAYMENT_BYTES, PAYMENTS_MAX } from "./wire/repayments.ts";

export { ACCOUNT_MODES, CONTRACT_STATUSES } from "./wire/query_outputs.ts";

export const CLOSE_REASONS = ["takeover", "bankrupt", "deleveraged", "settled"] as const;

const id = { owner: t.account, subaccount: t.u16 };
const subject = { owner: t.indexed(t.account), subaccount: t.u16 };
const market = t.indexed(t.u32);

/** Counts of liquidation fills, takeovers and bankruptcies, the deficits of the bankrupt accounts, and deleveraged positions. */
const totals = { liquidated: t.u64, takenOver: t.u64, bankrupt: t.u64, fundPaid: t.u64, deleveraged: t.u64 };

/** The module of perpetuals in its own units. The SDK wraps it in symbols and decimals. */
export const margin = defineModule({
  id: 7,
  name: "margin",
  version: 5,
  added: {
    2: {
      tables: ["settings", "pendingProfits", "fundStates", "triggerOptions", "contractStates"],
      operations: [
        "setProfitWait",
        "freezeProfits",
        "setFeeTier",
        "removeFeeTier",
        "placeTriggerOrder",
        "moveExits",
        "repayFromFund",
        "setTick",
        "settleAt",
        "withdrawFund",
      ],
      events: [
        "profitWaitSet",
        "profitsFrozen",
        "feeTierSet",
        "feeTierRemoved",
        "triggerOptionsSet",
        "repaid",
        "tickSet",
        "triggerRetried",
        "fundWithdrawn",
      ],
      errors: ["revisionTooLow", "repaymentTooHigh", "badTick", "badPrice", "alreadyRepaid"],
    },
    3: {
      parameters: ["margin"],
      operations: ["amendTrigger", "cancelTriggers", "segregateMargin", "openIsolatedContract"],
      events: ["triggerUpdated", "marginSegregated", "contractIsolated"],
      errors: ["openSizeDiffers", "otherProduct", "badLastDay", "alreadySegregated"],
    },
    4: { tables: ["offerProducts"] },
    5: { tables: ["repayments"] },
  },
  maturity: "beta",
  hasCache: true,
  alone: ["takeOver", "lowerCap", "freezeProfits"],
  hookWork: 98_304,
  gas: {
    deposit: 16,
    withdraw: 32,
    move: 32,
    setMode: 8,
    closeAccount: 32,
    setTopUp: 16,
    placeTrigger: 64,
    cancelTrigger: 64,
    takeOver: 512,
    takeFromFund: 64,
    setBackstop: 64,
    giveToFund: 16,
    openContract: 256,
    setTerms: 256,
    lowerCap: 1_024,
    settleContract: 128,
    collectFees: 16,
    setProfitWait: 16,
    freezeProfits: 1_024,
    setFeeTier: 32,
    removeFeeTier: 32,
    placeTriggerOrder: 64,
    moveExits: 32,
    repayFromFund: 512,
    setTick: 512,
    settleAt: 128,
    withdrawFund: 64,
    amendTrigger: 64,
    cancelTriggers: 64,
    segregateMargin: 16,
    openIsolatedContract: 256,
  },
  needs: [markets, venue, oracles],
  /** What the plan itself lists: contracts (`formatContractList`) and fee tiers (`formatTiers`), and the fees of those contracts.
   *  `margin` is the kind that a new venue begins with (X420). */
  parameters: { contracts: t.text(bounds.CONTRACT_LIST_BYTES_MAX), ...fees, margin: marginKind },
  tables: {
    /** `slot` is that of the subaccount in the markets. `forcedSecond` is the last second in which it was selected for liquidation (X43). */
    accounts: {
      key: id,
      value: {
        slot: t.u32,
        asset: t.u32,
        cash: t.u64,
        debt: t.u64,
        paidIn: t.u64,
        topUpLimit: t.u64,
        forcedSecond: t.u64,
        topUpSource: t.u16,
        mode,
        isCalled: t.bool,
      },
      depth: 21,
      ordered: true,
    },
    /** `buys` and `sells` are open lots without those of the `reducers`, the reduce-only orders. `fundingSum` is the contract's at the last
     *  change of the size. */
    positions: {
      key: { ...id, market: t.u32 },
      value: {
        long: t.u32,
        short: t.u32,
        cost: t.u64,
        buys: t.u64,
        sells: t.u64,
        reducers: t.u32,
        fundingSum: t.u128,
        fundingPaid: t.u64,
        fundingReceived: t.u64,
      },
      depth: 22,
      ordered: true,
    },
    triggers: { key: { ...id, id: t.u32 }, value: { ...trigger, sequence: t.u64 }, depth: 19, ordered: true },
    /** `fund` is the number of a subaccount of the module's own account. */
    listings: { key: { market: t.u32 }, value: { ...listing, tickValue: t.u64, ...terms, fund: t.u16 }, depth: 9, ordered: true },
    /** `fundingSum` and `dust` count in 2^-32 scaled base units. `fundingSum` and `fundingPpm` are in two's complement. */
    marks: {
      key: { market: t.u32 },
      value: {
        status,
        mark: t.u32,
        fundingSum: t.u128,
        fundingPpm: t.u32,
        dust: t.u32,
        longs: t.u32,
        shorts: t.u32,
        floor: t.u64,
        forcedLots: t.u64,
        validMs: t.u64,
        graceUntilMs: t.u64,
        breakerUntilMs: t.u64,
      },
      depth: 9,
      ordered: true,
    },
    funds: { key: { feed: t.u32, asset: t.u32 }, value: { subaccount: t.u16 }, depth: 16 },
    /** `held` is all money of the module in this asset, and `fees` the venue's part of it. Only revision 0 has an allowance (X55). */
    pools: {
      key: { asset: t.u32 },
      value: { held: t.u64, fees: t.u64, allowance: t.u64, allowanceMs: t.u64, ...totals },
      depth: 11,
      ordered: true,
    },
    /** `grains` is the value of positions that the backstop still offers to take. */
    offers: { key: id, value: { grains: t.u64 }, depth: 9, ordered: true },
    /** `sequence` is the last number that a trigger got. */
    clock: { key: {}, value: { second: t.u64, sequence: t.u64, isWaiting: t.bool }, depth: 4 },
    /** What holds for the whole chain: how long profit waits, until when it is frozen (X161), and the fee tiers as `encodeTiers`
     *  writes them (X239). Without the row, the defaults hold. */
    settings: { key: {}, value: { ...profitTerms, tiers: t.bytes(TIER_BYTES * FEE_TIERS_MAX) }, depth: 4 },
    /** The profit that an account's next checkpoint releases (X160). An account without any has no row. */
    pendingProfits: { key: id, value: { grains: t.u64 }, depth: 21 },
    /** The notional that an insurance fund has had on offer long enough for its whole discount (X154), and what it has repaid in the
     *  week that ends at `repaidUntilMs` with the digests of its last lists (X283). A fund without either has no row. */
    fundStates: {
      key: { subaccount: t.u16 },
      value: { agedNotional: t.u64, repaid: t.u64, repaidUntilMs: t.u64, paidLists: t.bytes(PAID_LISTS_BYTES) },
      depth: 16,
    },
    /** A trigger has a row here unless all its options are off. */
    triggerOptions: { key: { ...id, id: t.u32 }, value: { ...triggerOptions, ...triggerProgress }, depth: 19, ordered: true },
    /** What a contract has beside its listing and its mark. Without a row, all fields are 0. */
    contractStates: { key: { market: t.u32 }, value: contractState, depth: 9, ordered: true },
    /** The isolated product that an account last held during its offer, by the slot of its fund (X424). Other offers have no row. */
    offerProducts: { key: id, value: { fundSlot: t.u32, isSeries: t.bool }, depth: 9, ordered: true },
    /** Each payment that a fund has made, and the contract that it was made for (X283). */
    repayments: { key: { ...id, grains: t.u64 }, value: { market: t.u32 }, depth: 18, ordered: true },
  },
  rows: {
    accounts: { deposit: true, max: 2 ** 20 },
    // Half of the positions may have only orders, which need no margin once equity has been traded away.
    positions: { stake: 2.5 },
    triggers: { stake: 5 },
    listings: "operator",
    marks: "operator",
    funds: "operator",
    pools: "operator",
    offers: { stake: 1_000 },
    pendingProfits: { follows: "accounts" },
    fundStates: "operator",
    triggerOptions: { follows: "triggers" },
    contractStates: "operator",
    offerProducts: { follows: "offers" },
    repayments: "operator",
  },
  operations: {
    deposit: { subaccount: t.u16, asset: t.u32, grains: t.u64 },
    withdraw: { subaccount: t.u16, grains: t.u64 },
    move: { subaccount: t.u16, to: t.u16, grains: t.u64 },
    setMode: { subaccount: t.u16, mode: t.enum("cross", "isolated") },
    closeAccount: { subaccount: t.u16 },
    setTopUp: { subaccount: t.u16, source: t.u16, grains: t.u64 },
    placeTrigger: { subaccount: t.u16, id: t.u32, ...trigger },
    cancelTrigger: { subaccount: t.u16, market: t.u32, id: t.u32 },
    /** `subaccount` takes from the subaccount `target` of `owner`. */
    takeOver: { subaccount: t.u16, target: t.u16, owner: t.account, sharePpm: t.u32 },
    takeFromFund: { subaccount: t.u16, market: t.u32, size: t.u32 },
    setBackstop: { subaccount: t.u16, grains: t.u64 },
    giveToFund: { market: t.u32, grains: t.u64 },
    openContract: { ...listing, ...terms },
    setTerms: { market: t.u32, ...terms },
    lowerCap: { market: t.u32, capUnits: t.u32 },
    settleContract: { market: t.u32 },
    collectFees: { asset: t.u32 },
    setProfitWait: { seconds: t.u32 },
    /** 0 seconds end a freeze. */
    freezeProfits: { seconds: t.u32 },
    /** Adds a tier, or replaces the one with this volume. */
    setFeeTier: { fromUnits: t.u32, ...fees },
    removeFeeTier: { fromUnits: t.u32 },
    /** `placeTrigger` with options. */
    placeTriggerOrder: { subaccount: t.u16, id: t.u32, ...trigger, ...triggerOptions },
    /** Gives the exits of the order `entryId`, if it has any, to the order that replaces it in the same transaction. */
    moveExits: { subaccount: t.u16, market: t.u32, entryId: t.u64, newEntryId: t.u64 },
    repayFromFund: { market: t.u32, asset: t.u32, payments: t.bytes(PAYMENT_BYTES * PAYMENTS_MAX) },
    /** Moves the contract to a new market, with a tick of `tick` · 10^-`priceDecimals` and the same or a larger lot. */
    setTick: { market: t.u32, tick: t.u64, lot: t.u64, priceDecimals: t.u8, sizeDecimals: t.u8 },
    /** `settleContract` at `price` · 10^-`priceDecimals`. */
    settleAt: { market: t.u32, price: t.u64, priceDecimals: t.u8 },
    withdrawFund: { feed: t.u32, asset: t.u32 },
    /** X340: gives a trigger these terms if `openSize` lots are open. An `openSize` of 0 accepts any size, and a `size` of 0 keeps it.
     *  An exit covers at least `coveredMin` of its lots at once. */
    amendTrigger: {
      subaccount: t.u16,
      market: t.u32,
      id: t.u32,
      openSize: t.u32,
      size: t.u32,
      coveredMin: t.u32,
      triggerPrice: t.u32,
      limit: t.u32,
      rests: t.bool,
      persists: t.bool,
      followsPosition: t.bool,
    },
    /** X342: cancels the triggers with ids from `fromId` to `toId`. `market` may be ALL_MARKETS. */
    cancelTriggers: { subaccount: t.u16, market: t.u32, fromId: t.u32, toId: t.u32 },
    /** X425: switches a running venue to segregated margin. What still needs portfolio margin is ended from `lastDayMs` on. */
    segregateMargin: { lastDayMs: t.u64 },
    /** X423: `openContract` for a contract that shares no account with another. */
    openIsolatedContract: { ...listing, ...terms },
  },
  events: {
    contractOpened: { market, ...listing, tickValue: t.u64, ...terms },
    termsSet: { market, ...terms },
    statusChanged: { market, status, mark: t.u32 },
    breakerTripped: { market, untilMs: t.u64 },
    contractSettled: { market, mark: t.u32 },
    deposited: { ...subject, asset: t.u32, grains: t.u64 },
    withdrawn: { ...subject, asset: t.u32, grains: t.u64 },
    moved: { ...subject, to: t.u16, grains: t.u64 },
    toppedUp: { ...subject, source: t.u16, grains: t.u64 },
    called: { ...subject, equity: t.u64, maintenance: t.u64 },
    /** The markets' events show the order under the id SENT_ORDER_ID_FIRST + `market`, so that those of one auction add up (X65). */
    liquidating: { ...subject, side, market, size: t.u32, limit: t.u32 },
    /** Lots that left a position without an order. `side` is that of the closing trade. `grains` is the equity that went to the fund
     *  (`bankrupt`), or what the fund paid (`deleveraged`). */
    positionClosed: { ...subject, side, why: t.enum(...CLOSE_REASONS), market, size: t.u32, price: t.u32, grains: t.u64 },
    /** The other side of a takeover, or of a sale by the fund. */
    positionTaken: { ...subject, side, market, size: t.u32, price: t.u32 },
    takenOver: { ...subject, takerSubaccount: t.u16, taker: t.indexed(t.account), value: t.u64, equity: t.u64 },
    triggerPlaced: { ...subject, id: t.u32, ...trigger, sequence: t.u64 },
    /** The markets' events show the order of one that has fired under the id SENT_ORDER_ID_FIRST + 2^32 + `sequence`. */
    triggerEnded: { ...subject, why: t.enum(...TRIGGER_ENDS), id: t.u32, market, sequence: t.u64 },
    backstopSet: { ...subject, grains: t.u64 },
    fundGiven: { market, from: t.indexed(t.account), grains: t.u64 },
    feesCollected: { asset: t.u32, grains: t.u64 },
    /** A new waiting time moves all checkpoints, so it also freezes profit for a while (X161). */
    profitWaitSet: profitTerms,
    profitsFrozen: { seconds: t.u32, untilMs: t.u64 },
    feeTierSet: { fromUnits: t.u32, ...fees },
    feeTierRemoved: { fromUnits: t.u32 },
    /** Follows the `triggerPlaced` of a trigger that has options. */
    triggerOptionsSet: { ...subject, id: t.u32, sequence: t.u64, ...triggerOptions },
    repaid: { ...subject, market, grains: t.u64 },
    /** `lot` and `sizeDecimals` are those of the old market, for readers of its history. */
    tickSet: { market, successor: t.indexed(t.u32), lot: t.u64, sizeDecimals: t.u8 },
    /** A persistent trigger has sent a further order, and paid this fee to the fund (X262). */
    triggerRetried: { ...subject, market, id: t.u32, grains: t.u64 },
    fundWithdrawn: { feed: t.u32, asset: t.u32, to: t.indexed(t.account), grains: t.u64 },
    /** X341: the whole trigger after any change. It precedes the markets' event `marketIndex` of its block. */
    triggerUpdated: {
      ...subject,
      change: t.enum(...TRIGGER_CHANGES),
      why: t.enum("none", ...TRIGGER_ENDS),
      id: t.u32,
      ...trigger,
      ...triggerOptions,
      sequence: t.u64,
      pendingSize: t.u32,
      marketIndex: t.u32,
      hasFired: t.bool,
    },
    marginSegregated: { lastDayMs: t.u64 },
    /** Follows the `contractOpened` of an isolated contract. */
    contractIsolated: { market },
  },
  queries: {
    contracts: { input: {}, output: contractsOutput },
    health: { input: id, output: healthOutput },
    /** X132: the most work that a busy block charges for one of the account's orders, once it has 16 more positions. */
    orderWork: { input: id, output: { work: t.u32 } },
    /** X461: an owner's margin accounts from the subaccount `from` on. If `next` is not 0, ask again from there. */
    ownerAccounts: { input: { owner: t.account, from: t.u16 }, output: accountsOutput },
    /** X160: what can leave an account now, and when its profit follows unless it is lost or frozen before. */
    withdrawals: { input: id, output: withdrawalsOutput },
    /** X283: the most that a contract's fund can repay now. */
    repayable: { input: { market: t.u32 }, output: { grains: t.u64 } },
    profitTerms: { input: {}, output: profitTerms },
    /** X425: the kind of margin, and how many accounts and series still need portfolio margin after a switch. */
    segregation: { input: {}, output: { margin: marginKind, lastDayMs: t.u64, mixedAccounts: t.u32, portfolioSeries: t.u32 } },
    /** X239: the tiers by ascending volume, and the volume of this account, which is 0 if it is no margin account. */
    feeTiers: { input: id, output: feeTiersOutput },
    /** The accounts with positions in an asset, the lowest h first. Start with `from` 0; if `next` is not 0, ask again from there. */
    atRisk: {
      input: { asset: t.u32, count: t.u16, from: t.u32 },
      output: {
        accounts: t.list(riskView, bounds.LISTED_ACCOUNTS_MAX),
        /** One for each of DISTANCE_BANDS_PPM, and one for the rest. */
        bands: t.list(t.object({ accounts: t.u32, value: t.u64 }), bounds.DISTANCE_BANDS_PPM.length + 1),
        next: t.u32,
      },
    },
    /** The accounts that are open to takeover, the lowest h first. */
    takeovers: { input: { count: t.u16 }, output: { total: t.u32, accounts: t.list(riskView, bounds.LISTED_ACCOUNTS_MAX) } },
    /** The strongest first. */
    backstops: {
      input: {},
      output: { backstops: t.list(t.object({ ...id, asset: t.u32, grains: t.u64, strength: t.u64 }), bounds.BACKSTOPS_MAX) },
    },
    totals: {
      input: {},
      output: {
        accounts: t.u32,
        assets: t.list(t.object({ asset: t.u32, held: t.u64, fees: t.u64, allowance: t.u64, ...totals }), 1_024),
      },
    },
  },
  errors,
});
