/** The declaration of the venue module: keys with a threshold, a guardian, and announcements that wait (exchange/modules/venue/SPEC.md). It stands
 *  here because the SDK uses it too. */

import { markets, VENUE_MODULE_ID } from "../../../types/markets/declaration.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { type InferShape, t } from "../../../types/schema/index.ts";

export const VENUE_KEYS_MAX = 9;
export const VENUE_DELAY_MS_DEFAULT = 48 * 3_600_000;
/** X86: each key has so many announcements of its own, so a stolen key takes none from the others. */
export const KEY_ANNOUNCEMENTS_MAX = 64;
/** An announcement that has not reached the threshold ends after so long. */
export const APPROVAL_WINDOW_MS = 7 * 24 * 3_600_000;
export const BLOCK_ENACTMENTS_MAX = 16;
export const SPOT_FEE_TIERS_MAX = 16;
export const ANNOUNCED_BYTES_MAX = 1_024;
/** Stands for all announcements in `strike`. Their numbers start at 1. */
export const ALL_ANNOUNCEMENTS = 0;

/** `keys` holds the account ids, 32 bytes each. */
const signers = { keys: t.bytes(32 * VENUE_KEYS_MAX), threshold: t.u8, guardian: t.account };
/** An operation of a declared module with its payload. For the markets, `operation` is the kind and `payload` the 64 bytes of the slot. */
const announced = { module: t.u8, operation: t.u8, payload: t.bytes(ANNOUNCED_BYTES_MAX) };
/** `announcer` is the position of a key, and `approvals` has a bit for each position. At `dueMs` it runs if `isApproved`, or else ends. */
const waiting = { dueMs: t.u64, isApproved: t.bool, announcer: t.u8, approvals: t.u16, ...announced };
/** As `encodeFeeLevels` writes them. */
const tiers = t.bytes(16 * SPOT_FEE_TIERS_MAX);
const announcement = t.indexed(t.u32);

/** The module that guards the venue's powers. `venue` of the SDK wraps it in symbols and decimals. */
export const venue = defineModule({
  id: VENUE_MODULE_ID,
  name: "venue",
  version: 2,
  added: {
    2: {
      tables: ["formerFeeAccounts", "entrusted"],
      operations: ["setFeeAccount", "setIssuer", "setSpotFees", "setSpotTick", "entrustAsset"],
      events: ["feeAccountSet", "issuerSet", "spotFeesSet", "spotTickSet", "assetEntrusted"],
      errors: ["badFeeAccount", "issuerFixed", "badIssuer", "badFees", "badTick", "marketInUse", "notEntrusted", "cannotEntrust"],
    },
  },
  maturity: "beta",
  alone: ["halt", "strike"],
  gas: {
    announce: 256,
    approve: 32,
    strike: 2_048,
    halt: 16,
    reopen: 64,
    setSigners: 2_048,
    setFeeAccount: 32,
    setIssuer: 32,
    setSpotFees: 128,
    setSpotTick: 256,
    entrustAsset: 32,
  },
  needs: [markets],
  parameters: { ...signers, delayMs: t.u32 },
  tables: {
    /** `announced` is the number of the last announcement. */
    signers: { key: {}, value: { ...signers, announced: t.u32 }, depth: 4 },
    announcements: {
      key: { announcement: t.u32 },
      value: waiting,
      depth: 13,
      ordered: true,
    },
    /** X64: of a halted market, the first announcement that may end this halt. Without an entry, none may. */
    halts: { key: { market: t.u32 }, value: { since: t.u32 }, depth: 17 },
    /** The accounts that have received the fees before (X330). */
    formerFeeAccounts: { key: { account: t.account }, value: { untilMs: t.u64 }, depth: 17 },
    /** The venue may replace this issuer (X331). Only assets that the venue has admitted or handed over get a row. */
    entrusted: { key: { asset: t.u32 }, value: { issuer: t.account }, depth: 17 },
  },
  rows: { announcements: "operator", halts: "operator", formerFeeAccounts: "operator", entrusted: "operator" },
  operations: {
    announce: announced,
    approve: { announcement: t.u32 },
    strike: { announcement: t.u32 },
    halt: { market: t.u32 },
    reopen: { announcement: t.u32 },
    setSigners: signers,
    setFeeAccount: { account: t.account },
    setIssuer: { asset: t.u32, issuer: t.account },
    setSpotFees: { tiers },
    /** `lot` and `tickValue` are scaled base units, as in `marketOpen`. */
    setSpotTick: { market: t.u32, lot: t.u64, tickValue: t.u64 },
    entrustAsset: { asset: t.u32 },
  },
  events: {
    announced: { announcement, by: t.indexed(t.account), module: t.u8, operation: t.u8 },
    /** `dueMs` is 0 below the threshold. */
    approved: { announcement, by: t.indexed(t.account), dueMs: t.u64 },
    /** `code` is the result of the operation, which is local to its module from 128 on. */
    enacted: { announcement, module: t.u8, operation: t.u8, code: t.u8 },
    dropped: { announcement, why: t.enum("struck", "withdrawn", "expired", "signersChanged", "overtaken") },
    halted: { market: t.indexed(t.u32) },
    signersSet: signers,
    feeAccountSet: { account: t.account },
    issuerSet: { asset: t.indexed(t.u32), issuer: t.account },
    spotFeesSet: { tiers },
    spotTickSet: { market: t.indexed(t.u32), successor: t.u32 },
    assetEntrusted: { asset: t.indexed(t.u32) },
  },
  queries: {
    status: {
      input: {},
      output: {
        timeMs: t.u64,
        delayMs: t.u32,
        ...signers,
        announced: t.u32,
        announcements: t.list(t.object({ announcement: t.u32, ...waiting }), VENUE_KEYS_MAX * KEY_ANNOUNCEMENTS_MAX),
      },
    },
    canTakeFees: { input: { account: t.account }, output: { isSo: t.bool } },
    isEntrusted: { input: { asset: t.u32 }, output: { isSo: t.bool } },
    isMarketInUse: { input: { market: t.u32 }, output: { isSo: t.bool } },
  },
  errors: {
    notKey: "Only the venue's keys may do this. Let one of them sign.",
    notGuardian: "Only the guardian may do this. A key can withdraw its own announcement until it reaches the threshold.",
    notApproved: "Announce this operation with the venue's keys. It runs by itself after the delay.",
    notAnnounceable: "Announce an operation of an active module with its declared arguments, or one of the venue's operations on markets.",
    tooManyAnnouncements: `A key has at most ${KEY_ANNOUNCEMENTS_MAX} announcements. Wait until one is due, or let the guardian strike some out.`,
    announcementNotFound: "No announcement with this number is waiting. It has run, expired or been struck out.",
    approvedAlready: "This key has approved it, or it has reached the threshold. Nothing to do.",
    belowThreshold: "Collect the approvals of more keys first.",
    notReopening: "The guardian can only bring forward an announcement that sets the state of a market. All others wait.",
    marketNotFound: "No such market. See the list of markets.",
    badSigners: `Name 1 to ${VENUE_KEYS_MAX} different keys, a threshold from 1 to their number, and a guardian that is not zero.`,
    badFeeAccount: "The fee account needs a subaccount 0 that is no margin account. Let it run `sealstone spot deposit` with any amount.",
    issuerFixed: "A module issues this asset against what it holds, so its issuer never changes.",
    badIssuer: "Name another account than the present issuer. It must be open in this asset, and be no module's.",
    badFees: "The tiers must begin at 0 and ascend to a volume that the markets can count. The lowest taker fee must cover every rebate.",
    badTick: "Give another tick or lot, of 1 to 2^52 - 1 scaled base units, that fits the price. There must be room for one more market.",
    marketInUse: "Collateral, a hidden pool, a dividend or another shard relies on this market. Its tick stays while that lasts.",
    notEntrusted: "The genesis does not name this asset's issuer. It must first agree with `sealstone venue entrust`.",
    cannotEntrust: "Only the issuer can entrust an asset, and only one that the markets have admitted.",
  },
});

export type VenueState = InferShape<typeof venue.queries.status.output>;
