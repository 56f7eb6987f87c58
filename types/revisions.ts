/** RV2: every change to a rule that validators must agree on, with the revision that brings it. Code asks `changes.someName`, never the
 *  number. A released revision gets no further names (RV6). */

import { assert } from "./assert.ts";
import { REVISION_1_CHANGES } from "./revision_1_changes.ts";
import { REVISION_5_CHANGES } from "./revision_5_changes.ts";

export interface Change {
  readonly revision: number;
  /** The change matters to a chain that runs one of these modules. "kernel" stands for every chain with a ledger. */
  readonly modules: readonly string[];
  /** What stays open on a chain without the change, as one sentence for its operators. */
  readonly without: string;
}

/** The revision that new chains start with. Declarations, fixtures and seeds of all revisions follow from it. */
export const LATEST_REVISION: number = 6;

/** Every revision that a chain can have, from 0. */
export const REVISIONS: readonly number[] = Array.from({ length: LATEST_REVISION + 1 }, (_, revision) => revision);

export const CHANGES = {
  ...REVISION_1_CHANGES,
  answeredAbsence: {
    revision: 2,
    modules: ["members"],
    without: "One faulty validator can get an honest, distant one removed from the set as absent.",
  },
  freeVoucherNumbers: {
    revision: 2,
    modules: ["bridges"],
    without: "Anybody can stop an announced route of a bridge, by registering an asset under its voucher's number.",
  },
  largestOffersEnd: {
    revision: 2,
    modules: ["settlement"],
    without: "For a few dollars, one huge offer of a worthless asset stops all dividends, and the automatic return of expired offers.",
  },
  recordsAfterHooks: {
    revision: 2,
    modules: ["settlement"],
    without: "A dividend can stay unpaid for ever if its asset gets another issuer in the block of its record.",
  },
  timersCountAsHooks: {
    revision: 2,
    modules: ["programs"],
    without: "With congestion fees, timers that were bought at the lowest price of gas can hold everybody's price at its highest.",
  },
  pricedOrders: {
    revision: 2,
    modules: ["markets"],
    without: "A few cents buy a block of quotes that takes more than 2 s.",
  },
  spotGrace: {
    revision: 2,
    modules: ["markets"],
    without: "After a halt of the chain, old spot orders trade before their owners can cancel them.",
  },
  ordersByEquity: {
    revision: 2,
    modules: ["margin"],
    without: "A margin account needs only about a dollar for each open order, which makes walls of orders cheap.",
  },
  exposedFunding: {
    revision: 2,
    modules: ["margin"],
    without: "An account can set the funding rate with orders that can trade only at the moment when the rate is read.",
  },
  gradualBasis: {
    revision: 2,
    modules: ["options"],
    without: "A forward that is late or wrong for a second can bankrupt hedged accounts, and pay others from the insurance fund.",
  },
  gradualVolatilities: {
    revision: 2,
    modules: ["options"],
    without: "A volatility that is wrong for a second lets a trader with two accounts take a quarter of the insurance fund.",
  },
  staleOptionsLiquidate: {
    revision: 2,
    modules: ["options"],
    without: "While a surface is missing, nobody can take over failing options, and the insurance fund pays for them.",
  },
  optionsCountByPremium: {
    revision: 2,
    modules: ["options"],
    without: "Worthless options can use up the offers of all backstops, and the insurance fund then pays for failing accounts.",
  },
  displacedAtLowPrice: {
    revision: 2,
    modules: ["options"],
    without: "A trader who fills the limit on portfolios can sell worthless options to the insurance fund.",
  },
  hedgesOffsetLosses: {
    revision: 2,
    modules: ["options"],
    without: "When a hedged account goes bankrupt, deleveraged traders can lose far more than its deficit, and its owner can gain that.",
  },
  offsetsFade: {
    revision: 2,
    modules: ["options"],
    without: "When its last option expires, an account with hedged futures can lose all its equity without a collateral call.",
  },
  positionsKeepMargin: {
    revision: 2,
    modules: ["lending"],
    without: "When collateral falls, lenders get the margin of the debtor's positions, and the insurance fund pays to close those.",
  },
  gradualHaircuts: {
    revision: 2,
    modules: ["lending"],
    without: "A higher haircut can pass all of a healthy debtor's collateral to the lenders, at an unchanged price.",
  },
  loweredCapKeepsValue: {
    revision: 2,
    modules: ["lending"],
    without: "Under a cap near 0, collateral falls with its index and never rises, which liquidates hedged accounts.",
  },
  volumeUpToForward: {
    revision: 2,
    modules: ["options"],
    without: "Puts that are deep in the money buy a fee tier for a fraction of its price.",
  },
  prepaidRemovals: {
    revision: 2,
    modules: ["markets"],
    without: "For a few dollars, orders that cannot trade stop every auction, destroy other traders' stops and hold off liquidations.",
  },
  farJumpsWait: {
    revision: 2,
    modules: ["margin"],
    without: "A wrong index that lasts three seconds liquidates and bankrupts accounts, however far off it is.",
  },
  boundedLiquidations: {
    revision: 2,
    modules: ["margin"],
    without: "In an auction, a liquidation can close a whole position where a fifth would restore the account's health.",
  },
  everyPositionLiquidates: {
    revision: 2,
    modules: ["margin"],
    without: "A large position without buyers keeps an account's other positions from being liquidated, until it is bankrupt.",
  },
  everyAccountLiquidates: {
    revision: 2,
    modules: ["margin"],
    without: "Thousands of tiny accounts in a contract without buyers keep all healthier accounts from being liquidated.",
  },
  coarseTicksOnlyReduce: {
    revision: 2,
    modules: ["margin"],
    without: "After a price has collapsed, one tick can exceed the margin, so two accounts can take money from the insurance fund.",
  },
  loweredCapKeepsRate: {
    revision: 2,
    modules: ["margin"],
    without: "A guardian who lowers the cap on open interest also raises everybody's initial margin, up to 100 %.",
  },
  reduceOnlyEnds: {
    revision: 2,
    modules: ["margin"],
    without: "A reduce-only order outlives its position, and can sell a later one.",
  },
  midpointBeatsBook: {
    revision: 2,
    modules: ["markets"],
    without: "An order that cannot trade can move the midpoint, so that a sealed order pays more than the book would charge.",
  },
  screenedLiquidations: {
    revision: 2,
    modules: ["margin"],
    without: "A liquidation order that cannot trade at its limit can set an auction's price for everybody else.",
  },
  uncrossedLadders: {
    revision: 2,
    modules: ["hidden"],
    without: "While a spot market is in auction, an order that never trades can move a hidden pool's prices far from the market.",
  },
  exitsNearMark: {
    revision: 2,
    modules: ["margin"],
    without: "In a thin auction, one small order can move the price of a whole stop or liquidation to its limit.",
  },
  placesForLargeStops: {
    revision: 2,
    modules: ["margin"],
    without: "Thousands of stops that close little or nothing can delay the stop of a large position by seconds.",
  },
  roomToClose: {
    revision: 2,
    modules: ["margin"],
    without: "A trader's own open orders, such as eight reduce-only ones, or its liquidation can keep it from closing a position.",
  },
  oneHeaderAfterSealed: {
    revision: 3,
    modules: ["kernel"],
    without: "Up to three empty blocks follow each block with sealed transactions, and the next order waits behind them.",
  },
  presentKeys: {
    revision: 3,
    modules: ["rekey"],
    without: "After a change of keys, the old key still signs an account's hidden offers, private payments and calls of rollups.",
  },
  quietBandStays: {
    revision: 3,
    modules: ["markets"],
    without: "Five minutes after the last trade, a spot market has no lower band, so a mistyped sale can meet a bid at any price.",
  },
  segregatedMargin: {
    revision: 3,
    modules: ["margin"],
    without: "A venue cannot segregate margin or isolate a contract, so one product can cost the insurance fund of another.",
  },
  boundedPools: {
    revision: 3,
    modules: ["lending"],
    without: "Losses on positions can take debts beyond the lenders' pool, so that customers who hold only cash cannot withdraw it.",
  },
  countedPortfolios: {
    revision: 3,
    modules: ["options"],
    without: "A restarted node can count slightly more or less work for portfolios, and then diverges in a block at its limit of work.",
  },
  poolsEndAtFinalMark: {
    revision: 3,
    modules: ["hidden"],
    without: "A hidden pool ignores the price at which the venue settles its perpetual, so a manipulator keeps its gain there.",
  },
  holdsWaitForPrices: {
    revision: 3,
    modules: ["hidden"],
    without: "While an index waits or is missing, a hidden pool can be wound up at the old price, which cuts its losers' losses.",
  },
  deadlinesOutlastHalts: {
    revision: 3,
    modules: ["markets"],
    without:
      "The first block after a long halt of the chain releases profit, runs announcements and ends pauses before anybody can object.",
  },
  announcementsWaitForPrices: {
    revision: 3,
    modules: ["margin"],
    without: "An announcement that is due in an outage settles a contract at the old price, or changes its terms before traders can leave.",
  },
  urgentFreezes: {
    revision: 3,
    modules: ["oracles", "margin"],
    without: "The guardian's freeze of profit, hold of a feed and lower cap of a contract have no priority, so a flood can delay them.",
  },
  netBankruptcy: {
    revision: 3,
    modules: ["margin"],
    without: "A bankrupt account with several positions can cost funds and winners far more than its deficit, and loses those that gain.",
  },
  repairsSpareModules: {
    revision: 3,
    modules: ["custody"],
    without: "A repair of custody's version 2 vetoes disputes and renewals, so a false deposit of 5 USD can cost a rollup its escrow.",
  },
  haltedPoolsAwaitSettlement: {
    revision: 4,
    modules: ["hidden"],
    without: "A hidden pool that the venue retires just before its perpetual is settled ends at the last index, which may be manipulated.",
  },
  bindingReservations: {
    revision: 4,
    modules: ["kernel"],
    without: "There is no reserve operation, and the payer of a pending transfer can take it back by posting one smallest unit.",
  },
  admittedAssetsPinned: {
    revision: 4,
    modules: ["settlement"],
    without: "With rent, anybody can evict the idle holders of a listed asset, who then miss its first dividend.",
  },
  dividendsInAnyAsset: {
    revision: 4,
    modules: ["settlement"],
    without: "A dividend in ETH counts as so many dollars, so it needs 100 ETH, and can leave old bids for its holders to sell into.",
  },
  zeroLimitHoldsClaims: {
    revision: 4,
    modules: ["bridges"],
    without: "No limit stops a held claim, so a forged one is paid if a halt delays the thaw beyond the end of the pause.",
  },
  everyFillCounts: {
    revision: 4,
    modules: ["guards"],
    without: "The loss limit ignores fills at the mark, so a stolen agent's key can lose nearly all equity in fees within seconds.",
  },
  takeoversWithinLossLimit: {
    revision: 4,
    modules: ["guards"],
    without: "A thief can pass the loss limit again and again, by taking positions over and closing them below the mark.",
  },
  spotCyclesCount: {
    revision: 4,
    modules: ["guards"],
    without: "A thief can lose nearly all spot funds in the spreads of a cycle of markets, such as ETH/USD, ETH/BTC and BTC/USD.",
  },
  crossingMakersCount: {
    revision: 4,
    modules: ["guards"],
    without: "A thief can move a spot reference past honest quotes by crossing makers, and then lose most funds in one uncounted fill.",
  },
  exitsWithoutSecondKey: {
    revision: 4,
    modules: ["guards"],
    without: "A thief with only the second key can hold the owner to the daily limit for ever.",
  },
  monitorsPinned: {
    revision: 4,
    modules: ["guards"],
    without: "Rent can evict an idle monitor, which must then revive its account before it can pause.",
  },
  requestedHeaders: {
    revision: 4,
    modules: ["kernel"],
    without: "An empty block follows each block with sealed transactions even if nobody wants a proof, and the next order waits behind it.",
  },
  repaymentsRenewWeek: {
    revision: 4,
    modules: ["margin"],
    without: "The venue's keys can take three quarters of an insurance fund at once, by two repayments around the end of a week.",
  },
  lastingExpulsions: {
    revision: 4,
    modules: ["members"],
    without: "An expelled validator stays, or returns after a slashing, if the votes against it expire while it waits for a successor.",
  },
  loweredCapOutlastsTick: {
    revision: 4,
    modules: ["margin"],
    without: "Signers who announce a new tick, and terms for the market that it will open, undo a cap that the guardian lowers later.",
  },
  issuerTotalsRestart: {
    revision: 4,
    modules: ["venue"],
    without: "A thief with an issuer's key can block its replacement for ever, by running the account's totals up to 2^128.",
  },
  ...REVISION_5_CHANGES,
  largeClasses: {
    revision: 6,
    modules: ["kernel"],
    without: "In a busy block, an encrypted call with more than 26 KB of input can be decrypted and then not run.",
  },
  offersToWriters: {
    revision: 6,
    modules: ["consortium"],
    without: "A hostile member can keep another from changing its owner, by claiming each new key first.",
  },
} as const satisfies Readonly<Record<string, Change>>;

export type ChangeName = keyof typeof CHANGES;

/** Whether each change is in force. */
export type Changes = { readonly [Name in ChangeName]: boolean };

const ENTRIES: readonly (readonly [string, Change])[] = Object.entries<Change>(CHANGES);

const BY_REVISION: readonly Changes[] = REVISIONS.map((revision) =>
  Object.freeze(Object.fromEntries(ENTRIES.map(([name, change]) => [name, change.revision <= revision])) as Changes),
);

/** Returns the same object for the same revision, which is 0 to `LATEST_REVISION`. */
export function changesOf(revision: number): Changes {
  const changes = BY_REVISION[revision];
  assert(changes !== undefined, "UP7: a node stops before a revision that it lacks");
  return changes;
}

/** What stays open on a chain of this revision with these modules: one sentence for each later change. */
export function openAt(revision: number, modules: readonly string[]): readonly string[] {
  const isOpen = (change: Change): boolean => change.revision > revision && change.modules.some((name) => modules.includes(name));
  return ENTRIES.flatMap(([, change]) => (isOpen(change) ? [change.without] : []));
}

/** UP17: an earlier revision keeps the defaults that its release had for founding files, so that `--revision` repeats a chain id. */
export const hasEarlierDefaults = (revision = LATEST_REVISION): boolean => revision < 5;

/** A chain without the module `revision` has revision 0. */
export const isRevised = (revision: number): boolean => revision > 0;

assert(
  ENTRIES.every(([, { revision }]) => revision >= 1 && revision <= LATEST_REVISION),
  "every change belongs to a revision from 1 to the latest",
);
