/** The declaration of the options module (SPEC.md).
 *
 *  A series is a dated future, a call or a put. It belongs to a perpetual, whose feed, asset, lot, tick, fees and fund it shares, and which
 *  the field `perpetual` names by its market. Prices and strikes are ticks, sizes lots, money scaled base units, and rates millionths. */

import { markets } from "../../../types/markets/declaration.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";
import { venue } from "../../types/venue/venue.ts";
import { margin } from "../margin/api.ts";
import { POSITIONS_MAX } from "../margin/wire/contracts.ts";
import { oracles } from "../oracles/api.ts";
import * as bounds from "./wire/series.ts";

export const SERIES_KINDS = ["future", "call", "put"] as const;
/** Those of a perpetual. `stale` also means that too few reporters have sent the surface, or that the settlement price is overdue. */
export const EXPIRY_STATUSES = ["stale", "live", "grace", "settling"] as const;

const signed = t.integer(-Number.MAX_SAFE_INTEGER);
const kind = t.enum(...SERIES_KINDS);
const status = t.enum(...EXPIRY_STATUSES);
const volatilities = t.bytes(4 * bounds.SURFACE_POINTS.length);
const id = { owner: t.account, subaccount: t.u16 };
const expiry = { perpetual: t.u32, expiryMs: t.u64 };
const indexedExpiry = { perpetual: t.indexed(t.u32), expiryMs: t.u64 };
const listing = {
  ...expiry,
  batchMs: t.u32,
  hasFuture: t.bool,
  kinds: t.enum("both", "calls", "puts"),
  strikes: t.bytes(bounds.STRIKE_BYTES * bounds.LISTED_STRIKES_MAX),
};
const vault = t.indexed(t.u32);
const shareChange = { vault, owner: t.indexed(t.account), subaccount: t.u16, grains: t.u64, shares: t.u64 };

/** The terms of the perpetual, and its mark as `index`. */
const underlyingView = {
  perpetual: t.u32,
  symbol: t.string,
  feed: t.u32,
  feedDecimals: t.u8,
  asset: t.u32,
  lot: t.u64,
  sizeDecimals: t.u8,
  tick: t.u64,
  tickValue: t.u64,
  index: t.u32,
};

const expiryView = {
  ...underlyingView,
  expiryMs: t.u64,
  status,
  /** What the marks are computed from: the forward, which is the settlement price once it is `settling`, the volatilities, and the time.
   *  All are 0 before the first valid surface. */
  forward: t.u32,
  volatilities: t.list(t.u32, bounds.SURFACE_POINTS.length),
  markedMs: t.u64,
  /** The seconds that the mean index has so far. */
  sampled: t.u32,
  seriesCount: t.u32,
  /** The highest settlement price. Absent under portfolio margin. */
  ceiling: t.optional(t.u32),
};

/** `strike` and `volatilityPpm` are 0 unless it is an option. `mark` is 0 before the first one. `ceilingVolatilityPpm` is the volatility
 *  of a call at the expiry's `ceiling`, and both are absent under portfolio margin. */
const markView = {
  market: t.u32,
  strike: t.u32,
  mark: t.u32,
  volatilityPpm: t.u32,
  ceiling: t.optional(t.u32),
  ceilingVolatilityPpm: t.optional(t.u32),
};

const vaultView = {
  vault: t.u32,
  ...id,
  perpetual: t.u32,
  asset: t.u32,
  tenorDays: t.u16,
  shares: t.u64,
  cash: t.u64,
  equity: t.u64,
  /** The strikes of its sold puts, in scaled base units. */
  covered: t.u64,
  /** Of its sold puts; 0 if it has none, and shares can then change. */
  expiryMs: t.u64,
  restUntilMs: t.u64,
  rounds: t.u32,
};

/** The module of dated futures and options in its own units. The SDK wraps it in symbols and decimals. */
export const options = defineModule({
  id: 8,
  name: "options",
  version: 3,
  added: { 2: { events: ["accountDisplaced"] }, 3: { tables: ["ceilings"], operations: ["listWithCeiling"], errors: ["badCeiling"] } },
  maturity: "experimental",
  hookWork: 24_576,
  alone: ["report"],
  gas: { list: 1_024, report: 128, settleExpiry: 256, openVault: 64, joinVault: 48, leaveVault: 48, listWithCeiling: 1_024 },
  needs: [markets, venue, oracles, margin],
  parameters: { windowSeconds: t.u32, restSeconds: t.u32 },
  tables: {
    /** `reportedForward` and `volatilities` are the last valid surface, and `reportedIndex` the perpetual's mark at that time. `sum` adds
     *  up that mark over `sampled` seconds. */
    surfaces: {
      key: expiry,
      value: {
        status,
        forward: t.u32,
        markedMs: t.u64,
        reportedForward: t.u32,
        reportedIndex: t.u32,
        sum: t.u64,
        sampled: t.u32,
        volatilities,
      },
      depth: 9,
      ordered: true,
    },
    /** Positions in a series stand in the table `positions` of margin. */
    series: {
      key: { market: t.u32 },
      value: { ...expiry, kind, strike: t.u32, mark: t.u32, longs: t.u32, shorts: t.u32 },
      depth: 11,
      ordered: true,
    },
    reports: {
      key: { feed: t.u32, expiryMs: t.u64, reporter: t.account },
      value: { timeMs: t.u64, forward: t.u64, volatilities },
      depth: 16,
      ordered: true,
    },
    /** How many series were listed on the last day on which any was. */
    listed: { key: {}, value: { day: t.u32, count: t.u32 }, depth: 4 },
    /** X93: when a key of the venue has its whole allowance of series again. */
    allowances: { key: { lister: t.account }, value: { fullMs: t.u64 }, depth: 16 },
    /** `owner` is the manager, and `slot` that of the subaccount in the markets. */
    vaultTerms: {
      key: { vault: t.u32 },
      value: { ...id, slot: t.u32, perpetual: t.u32, tenorDays: t.u16, shares: t.u64, restUntilMs: t.u64, rounds: t.u32 },
      depth: 21,
      ordered: true,
    },
    vaultSlots: { key: { slot: t.u32 }, value: { vault: t.u32 }, depth: 21 },
    shares: { key: { owner: t.account, vault: t.u32 }, value: { shares: t.u64 }, depth: 24, ordered: true },
    /** X443: the highest settlement price of an expiry whose series are covered. One under portfolio margin has no row. */
    ceilings: { key: expiry, value: { ceiling: t.u32 }, depth: 9 },
  },
  rows: {
    surfaces: "operator",
    series: "operator",
    reports: "operator",
    allowances: "operator",
    vaultTerms: { stake: 1 },
    vaultSlots: { follows: "vaultTerms" },
    shares: { stake: 10 },
    ceilings: "operator",
  },
  operations: {
    /** Lists the future if `hasFuture`, and a call, a put or both at each strike. `batchMs` above 0: they trade in auctions. Under
     *  segregated margin, a new expiry gets twice the index as its ceiling. */
    list: listing,
    report: { timeMs: t.u64, surfaces: t.bytes(bounds.SURFACE_BYTES * bounds.REPORT_SURFACES_MAX) },
    /** Closes all series of an expiry: covered ones at their intrinsic values, and others at their last marks. */
    settleExpiry: expiry,
    /** `subaccount` becomes the vault, with a first deposit from the sender's margin account `from`. */
    openVault: { subaccount: t.u16, from: t.u16, perpetual: t.u32, tenorDays: t.u16, grains: t.u64 },
    /** The money comes from, and goes to, the sender's margin account `subaccount`. */
    joinVault: { subaccount: t.u16, vault: t.u32, grains: t.u64 },
    leaveVault: { subaccount: t.u16, vault: t.u32, shares: t.u64 },
    /** As `list`, with the expiry's ceiling. Portfolio margin has none, and takes only 0. */
    listWithCeiling: { ...listing, ceiling: t.u32 },
  },
  events: {
    seriesListed: { market: t.indexed(t.u32), ...indexedExpiry, kind, strike: t.u32 },
    /** With `settling`, `forward` is the settlement price. */
    expiryChanged: { ...indexedExpiry, status, forward: t.u32 },
    /** Margin's `positionClosed` has named each position. */
    seriesSettled: { market: t.indexed(t.u32), ...indexedExpiry, kind, strike: t.u32, mark: t.u32 },
    vaultOpened: { vault, owner: t.indexed(t.account), subaccount: t.u16, perpetual: t.u32, tenorDays: t.u16 },
    vaultJoined: shareChange,
    vaultLeft: shareChange,
    roundEnded: { vault, cash: t.u64, shares: t.u64, restUntilMs: t.u64 },
    /** X102: the account's orders have ended, and so many `positions` have passed to the funds, which it has paid `discount`. */
    accountDisplaced: { owner: t.indexed(t.account), subaccount: t.u16, positions: t.u32, discount: t.u64 },
  },
  queries: {
    /** By perpetual and time. Reporters learn here what to report. */
    expiries: { input: {}, output: { timeMs: t.u64, expiries: t.list(t.object(expiryView), bounds.EXPIRIES_MAX) } },
    /** The series by market. `perpetual` or `expiryMs` 0 means all. `bid` and `ask` are 0 where there is none. */
    chain: {
      input: expiry,
      output: {
        timeMs: t.u64,
        expiries: t.list(t.object(expiryView), bounds.EXPIRIES_MAX),
        series: t.list(
          t.object({ ...markView, ...expiry, kind, openInterest: t.u32, bid: t.u32, ask: t.u32, batchMs: t.u32, isHalted: t.bool }),
          bounds.SERIES_MAX,
        ),
      },
    },
    /** All positions of a margin account, also in perpetuals, whose `expiryMs` is 0 and whose `forward` is their mark. */
    portfolio: {
      input: id,
      output: {
        timeMs: t.u64,
        asset: t.u32,
        cash: signed,
        equity: signed,
        initial: t.u64,
        maintenance: t.u64,
        /** X440: its cash if each expiry settles at its worst price. Absent unless it holds covered series. */
        cover: t.optional(t.u64),
        /** Its number if the account is a vault, or 0. */
        vault: t.u32,
        /** `losses` has X40's loss in each scenario, and is empty without options on this underlying. Under segregated margin it is
         *  empty and `movePpm` is 0, unless the account still holds series without a ceiling. */
        underlyings: t.list(t.object({ ...underlyingView, movePpm: t.u32, losses: t.list(signed, 12) }), POSITIONS_MAX),
        positions: t.list(
          t.object({
            ...markView,
            ...expiry,
            kind: t.enum(...SERIES_KINDS, "perpetual"),
            forward: t.u32,
            markedMs: t.u64,
            size: signed,
            cost: t.u64,
            profit: signed,
            buys: t.u64,
            sells: t.u64,
          }),
          POSITIONS_MAX + bounds.SERIES_MAX,
        ),
      },
    },
    /** From this number on. If `next` is not 0, ask again from there. */
    vaults: {
      input: { from: t.u32 },
      output: { timeMs: t.u64, vaults: t.list(t.object(vaultView), bounds.LISTED_VAULTS_MAX), next: t.u32 },
    },
    /** A vault, with the shares of `owner` and what they are worth at the marks. */
    vault: { input: { vault: t.u32, owner: t.account }, output: { timeMs: t.u64, ...vaultView, held: t.u64, heldValue: t.u64 } },
  },
  errors: {
    notVenueKey: "Only one of the venue's keys lists series.",
    perpetualNotFound: "Series belong to a perpetual that is not settling. Name its market, or have the venue open one on this feed.",
    badExpiry: `Give a whole second that is further ahead than the settlement window, and at most ${bounds.TENOR_DAYS_MAX} days. Under segregated margin, an expiry without a ceiling gets no more series, and listing needs version 3.`,
    badStrikes: `Give a future or at least one strike. Strikes ascend from 1 tick to ${bounds.STRIKE_MARKS_MAX} times the index, below the expiry's ceiling, 2^29 ticks and 2^40 grains a lot.`,
    seriesExists: "All of these series are listed already.",
    noRoom: `A chain has at most ${bounds.SERIES_MAX} series in ${bounds.EXPIRIES_MAX} expiries, lists as many in a day, and bounds markets and accounts. Try again later.`,
    badSurfaces: `Give 1 to ${bounds.REPORT_SURFACES_MAX} surfaces by ascending feed and expiry, with a forward above 0 and volatilities from 1% to 1,000%.`,
    reportTime: "The report's time is more than 5 s from block time. Check your clock, and send a new one.",
    notReporter: "This account reports for none of these feeds, or none of these expiries is listed. See the list of expiries.",
    notNewer: "The chain has a report of yours that is at least as new. Send one with a later time.",
    expiryNotFound: "This perpetual has no such expiry, or it is settling already.",
    notApproved: `Announce this operation with the venue's keys. One key alone lists ${bounds.KEY_SERIES_MAX} series, then ${bounds.KEY_SERIES_DAILY} a day. The guardian alone settles an expiry without open interest.`,
    noMarginAccount: "This subaccount has no margin account in the vault's asset, or is a vault itself. Deposit margin into another one.",
    subaccountInUse: "A vault needs an open subaccount without a margin account and without orders. Open a new one.",
    badTenor: `Let the vault sell puts that expire within 1 to ${bounds.TENOR_DAYS_MAX} days.`,
    vaultNotFound: "No vault has this number. See the list of vaults.",
    vaultBusy: "The vault has sold puts. Shares change after their expiry, when it rests.",
    badAmount: `Pay in at least ${bounds.VAULT_UNITS_MIN} units, and keep as much or give back all shares. A vault that has lost nearly everything takes no more.`,
    marginTooLow: "The margin account cannot spare this much now. Ask for less, or deposit more.",
    badCeiling: `A new expiry's ceiling is above the index, at most ${bounds.STRIKE_MARKS_MAX} times that, and bounded like a strike. A listed expiry keeps its own. Under portfolio margin there is none.`,
  },
});
