/** The declaration of the guards module (SPEC.md).
 *  Money is in scaled base units, or in the units of a quote asset (X1). An account of 32 zero bytes is nobody. */

import { markets } from "../../../types/markets/declaration.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";
import { margin } from "../margin/api.ts";
import { DAILY_LIMIT_BYTES, DAILY_LIMITS_MAX, LISTED_MAX, REASON_BYTES_MAX } from "./wire/limits.ts";

const id = { owner: t.account, subaccount: t.u16 };
const subject = { owner: t.indexed(t.account), subaccount: t.u16 };
const owner = t.indexed(t.account);
const slot = { slot: t.u32 };

/** `lossUnits` 0 is the default limit. The `monitor` may pause the subaccount. */
const limits = { lossUnits: t.u32, monitor: t.account };
/** By `encodeDailyLimits`. */
const amounts = t.bytes(DAILY_LIMIT_BYTES * DAILY_LIMITS_MAX);
/** Without a second key there is no protection. */
const terms = { secondKey: t.account, safeAccount: t.account, daily: amounts };
/** `loss` is what the own count (X130) would have been, and `limit` its limit, in `asset`. The three are 0 unless `why` is "loss". */
const pause = {
  why: t.enum("loss", "owner", "monitor", "secondKey"),
  asset: t.u32,
  loss: t.u64,
  limit: t.u64,
  reason: t.text(REASON_BYTES_MAX),
};
const totals = { paused: t.u64, resumed: t.u64, washPairs: t.u64, frontRuns: t.u64, rescues: t.u64 };
const termsView = {
  secondKey: t.account,
  safeAccount: t.account,
  daily: t.list(t.object({ asset: t.u32, grains: t.u64, left: t.u64 }), DAILY_LIMITS_MAX),
};

/** The guards in their own units. The SDK wraps them in symbols and decimals. */
export const guards = defineModule({
  id: 11,
  name: "guards",
  version: 2,
  added: { 2: { tables: ["markouts", "costs", "cycles"] } },
  maturity: "beta",
  hookWork: 16_384,
  alone: ["pause", "strikeChange"],
  gas: { setLimits: 32, pause: 32, resume: 128, protect: 48, strikeChange: 16, lift: 32, rescue: 64 },
  needs: [markets, margin],
  /** `washUnits` 0 and `sealedSeconds` 0 turn their measures off. */
  parameters: { pauseSeconds: t.u32, lossUnitsMin: t.u32, changeSeconds: t.u32, washUnits: t.u32, sealedSeconds: t.u32 },
  tables: {
    /** By the slot of a subaccount in the markets, and a quote asset. X121: the net count is `lost` − `gained`, and all counts are those of
     *  `countMs`. X56: the fields from `day` on. `bought` − `sold` is the net trade with `peer`. */
    tallies: {
      key: { ...slot, asset: t.u32 },
      value: {
        lost: t.u64,
        gained: t.u64,
        gross: t.u64,
        trips: t.u64,
        own: t.u64,
        countMs: t.u64,
        day: t.u32,
        peer: t.u32,
        lead: t.u64,
        bought: t.u64,
        sold: t.u64,
        washTillMs: t.u64,
        washPeer: t.u32,
        frontRuns: t.u32,
      },
      depth: 26,
      ordered: true,
    },
    /** X127, by slot and spot market: the lots bought and not sold again, their cost, and what selling has lost. Then the same for sales. */
    trips: {
      key: { ...slot, market: t.u32 },
      value: { longLots: t.u64, longValue: t.u64, longLoss: t.u64, shortLots: t.u64, shortValue: t.u64, shortLoss: t.u64, countMs: t.u64 },
      depth: 26,
      ordered: true,
    },
    limits: { key: slot, value: limits },
    monitors: { key: { monitor: t.account, ...slot }, value: {}, ordered: true },
    pauses: { key: { tillMs: t.u64, ...slot }, value: pause, ordered: true },
    /** Paused subaccounts whose orders have not ended yet. */
    ending: { key: slot, value: {}, ordered: true },
    /** `left` is what could be withdrawn at `leftMs`. */
    protections: { key: { owner: t.account }, value: { ...terms, left: amounts, leftMs: t.u64 } },
    /** It takes the place of the owner's protection from `atMs` on. */
    changes: { key: { owner: t.account }, value: { ...terms, atMs: t.u64 } },
    counters: { key: {}, value: totals, depth: 4 },
    /** X540: the net lots that a subaccount has traded in a contract in one second, and the mark at which they were counted. */
    markouts: { key: { second: t.u64, ...slot, market: t.u32, mark: t.u32 }, value: { bought: t.u64, sold: t.u64 }, ordered: true },
    /** X546: an amount of `asset` that came in through `market`, and its cost in `origin`, the quote asset that first paid for it. */
    costs: {
      key: { ...slot, asset: t.u32, origin: t.u32, market: t.u32 },
      value: { grains: t.u64, cost: t.u64, countMs: t.u64 },
      depth: 26,
      ordered: true,
    },
    /** X546: the loss that has been realised in a quote asset, and the cost of what came back to it through another market. */
    cycles: { key: { ...slot, asset: t.u32 }, value: { loss: t.u64, cycled: t.u64, countMs: t.u64 }, depth: 26, ordered: true },
  },
  rows: {
    // A row takes one side of a fill, and so half of the fees of the least order.
    tallies: { stake: 0.002, max: 2 ** 25 },
    trips: { stake: 0.002, max: 2 ** 25 },
    limits: { deposit: true, max: 2 ** 22 },
    monitors: { follows: "limits" },
    pauses: { follows: "markets.subaccounts" },
    ending: { follows: "markets.subaccounts" },
    protections: { deposit: true, max: 2 ** 22 },
    changes: { follows: "protections" },
    markouts: { stake: 0.002, max: 2 ** 23 },
    costs: { stake: 0.002, max: 2 ** 25 },
    cycles: { stake: 0.002, max: 2 ** 25 },
  },
  operations: {
    setLimits: { ...id, ...limits },
    pause: { ...id, reason: t.text(REASON_BYTES_MAX) },
    resume: id,
    protect: terms,
    strikeChange: { owner: t.account },
    /** Sets what is left of a daily limit. */
    lift: { owner: t.account, asset: t.u32, grains: t.u64 },
    /** Withdraws to the safe account, from free money or from margin. */
    rescue: { ...id, asset: t.u32, grains: t.u64 },
  },
  events: {
    limitsSet: { ...subject, lossUnits: t.u32, monitor: t.indexed(t.account) },
    paused: { ...subject, ...pause, tillMs: t.u64 },
    resumed: subject,
    protectionSet: { owner, ...terms, atMs: t.u64 },
    changeStruck: { owner },
    lifted: { owner, asset: t.u32, grains: t.u64 },
    rescued: { ...subject, asset: t.u32, grains: t.u64, to: t.account },
    washTraded: { ...subject, peerSubaccount: t.u16, peer: t.indexed(t.account), asset: t.u32, value: t.u64, tillMs: t.u64 },
    /** `sealedTillMs` is 0 before the third one of a day. */
    frontRan: { ...subject, market: t.u32, gain: t.u64, count: t.u32, sealedTillMs: t.u64 },
  },
  queries: {
    /** Not found if the subaccount is not open. Each list has one entry or none, but for `counts`. */
    status: {
      input: id,
      output: {
        timeMs: t.u64,
        ...limits,
        orderUnits: t.u64,
        pause: t.list(t.object({ ...pause, tillMs: t.u64 }), 1),
        sealedTillMs: t.u64,
        counts: t.list(t.object({ asset: t.u32, loss: t.u64, limit: t.u64, washTillMs: t.u64, frontRuns: t.u32 }), LISTED_MAX),
      },
    },
    protection: {
      input: { owner: t.account },
      output: { terms: t.list(t.object(termsView), 1), change: t.list(t.object({ ...termsView, atMs: t.u64 }), 1) },
    },
    /** The subaccounts that have named a monitor. Start with `from` 0; if `next` is not 0, ask again from there. */
    monitored: { input: { monitor: t.account, from: t.u32 }, output: { subaccounts: t.list(t.object(id), LISTED_MAX), next: t.u32 } },
    /** The pauses that end first, and totals since the activation. */
    overview: {
      input: {},
      output: {
        timeMs: t.u64,
        ...totals,
        pausedNow: t.u32,
        protectedOwners: t.u32,
        pauses: t.list(t.object({ ...id, ...pause, tillMs: t.u64 }), LISTED_MAX),
      },
    },
  },
  errors: {
    subaccountNotFound: "This owner has no such subaccount. Check the owner and the number.",
    notOwner: "Only the subaccount's owner may do this, and no agent. Sign with the owner's key.",
    notSecondKey: "Only the owner's second key may do this. Sign with that key, and name the owner.",
    mayNotPause: "Only the owner, its second key, and the monitor that it has named may pause a subaccount.",
    notPaused: "The subaccount is not paused. Nothing to do.",
    stillEnding: "The pause has only just begun, and its orders have not ended yet. Send this again.",
    badKeys: "Name a second key and a safe account, both other than the owner's account.",
    badLimits: `Give at most ${DAILY_LIMITS_MAX} daily limits, each below 2^52 grains and for another asset that the markets have admitted.`,
    notProtected: "This owner has no second key. Nothing to do.",
    noChange: "No change of this owner's terms is waiting. Nothing to do.",
    assetNotLimited: "The owner's terms have no daily limit in this asset. Withdraw it to the safe account instead.",
    cannotRescue: "The subaccount cannot spare this much. Pause it to end its orders, close its positions, or ask for less.",
    noRoom: "The chain has no room for another one of these. Try again later.",
  },
});
