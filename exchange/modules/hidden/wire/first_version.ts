/** Version 1 of the hidden module's declaration, which is released (RV5). hidden.ts adds to it.
 *
 *  Money is scaled base units, as in the markets. Size is scaled base units of the base asset in an auction pool, and lots in a margin
 *  pool. A point is 32 bytes of ristretto255 in a `hash` field, and the identity is zero. */

import { markets } from "../../../../types/markets/declaration.ts";
import { defineModule } from "../../../../types/modules/declaration.ts";
import { DISPUTE_CLOCK } from "../../../../types/modules/dispute_time.ts";
import { t } from "../../../../types/schema/index.ts";
import { venue } from "../../../types/venue/venue.ts";
import { margin } from "../../margin/api.ts";
import { INTEGER_BYTES, POINT_BYTES, POSITION_BYTES } from "./lists.ts";
import { POOL_LIST_BYTES_MAX } from "./pool_list.ts";
import {
  AUCTION_LEVELS,
  AUCTION_PRICES,
  COLLECT_MS,
  FEE_PPM_MAX,
  LOT_GRAINS_MIN,
  NOTE_BYTES,
  POOL_ACCOUNTS_MAX,
  POOLS_LIVE_MAX,
  POOLS_MAX,
  RESULTS_KEPT,
  TAKEOVER_POSITIONS_MAX,
} from "./terms.ts";

const point = t.hash;
const points = t.bytes(AUCTION_LEVELS * POINT_BYTES);
const note = t.bytes(NOTE_BYTES);
const signed = t.integer(-Number.MAX_SAFE_INTEGER);
const asset = t.enum("size", "cash");
const kind = t.enum("auction", "margin");
const id = { pool: t.u32, owner: t.account };
const subject = { pool: t.indexed(t.u32), owner: t.indexed(t.account) };
/** `version` is the account's as its owner read it, and 0 for a new one. The note replaces the stored one. */
const owned = { pool: t.u32, version: t.u64, note };
/** A `Band`. */
const band = { centre: t.u64, lotValue: t.u64, rate: t.u8 };
const retirement = t.enum("venue", "keyReplaced", "heldAtEdge", "noValue");
const outcome = t.enum("settled", "tooFewOrders", "notOpened", "retired");

/** `lots` of the market make one lot of the pool, and `lot` and `tickValue` are those of that lot. A margin pool has no size asset.
 *  `key` is Y. `sizeHeld` and `cashHeld` are what all accounts add up to. `value` is v, and `lotValue` a lot at the mark.
 *  An auction pool with `hasIndex` is a midpoint pool (HO30). */
const poolFields = {
  kind,
  isLive: t.bool,
  market: t.u32,
  lots: t.u32,
  lot: t.u64,
  tickValue: t.u64,
  feePpm: t.u32,
  collectMs: t.u32,
  sizeAsset: t.u32,
  cashAsset: t.u32,
  sizeDigits: t.u8,
  cashDigits: t.u8,
  key: point,
  accounts: t.u32,
  sizeHeld: t.u64,
  cashHeld: t.u64,
  value: t.u64,
  lotValue: t.u64,
  hasIndex: t.bool,
  isHeld: t.bool,
};
/** `locked`: it has an order (HO5). `lapsed`: its size is being opened, and `opened`: that has happened (PM3). `change` is what the chain has
 *  done to it since the note: `filled` with `factors` (HO7), or `closed`, which added `closedAt`·size to cash and dropped size (PM4, PM5). */
const accountFields = {
  version: t.u64,
  size: point,
  cash: point,
  status: t.enum("free", "locked", "lapsed", "opened"),
  change: t.enum("none", "filled", "closed"),
  closedAt: t.u64,
  note,
};
/** HO9: from these times on the account may draw on the bucket's reserve, and pass an empty bucket. */
const budgetFields = { reserveAtMs: t.u64, exemptAtMs: t.u64 };
const auctionFields = { number: t.u64, mid: t.u32, closesAtMs: t.u64, orders: t.u32, isClosed: t.bool };
/** `price` is 0 if nothing traded, and `volume` is lots. */
const resultFields = { outcome, orders: t.u32, price: t.u32, volume: t.u32, closedAtMs: t.u64, settledAtMs: t.u64 };

const poolView = {
  pool: t.u32,
  ...poolFields,
  /** Null unless it is a live auction pool whose market has a bid and an ask. */
  auction: t.nullable(t.object({ ...auctionFields, prices: t.list(t.u32, AUCTION_PRICES), buyCosts: t.list(t.u64, AUCTION_PRICES) })),
};
/** `factors` is empty unless `change` is `filled`. `lots` is the opened size. */
const accountView = {
  owner: t.account,
  ...accountFields,
  factors: t.list(t.object({ size: signed, cash: signed }), AUCTION_LEVELS),
  band: t.nullable(t.object({ ...band, low: signed, high: signed })),
  lots: t.nullable(signed),
  ...budgetFields,
};

export const FIRST_VERSION = {
  id: 23,
  name: "hidden",
  version: 1,
  maturity: "experimental",
  alone: ["withdraw", "order", "orderAtMid", "deal", "renew", "take", "close", "share", "reveal"],
  // GW8: the gas of a proof covers its verifying.
  gas: {
    retirePool: 8_192,
    deposit: 64,
    withdraw: 4_096,
    close: 256,
    order: 8_192,
    deal: 8_192,
    renew: 4_096,
    take: 4_096,
    share: 1_024,
    reveal: 512,
  },
  hookWork: 16_384,
  needs: [markets, venue, margin],
  /** What a new account pays to the venue, in the fee asset, and the dispute time for which an auction waits for its opening and a
   *  margin pool stays at an edge. `pools` (`formatPoolList`) open by themselves. */
  parameters: { accountFee: t.u128, patienceMs: t.u32, pools: t.text(POOL_LIST_BYTES_MAX) },
  tables: {
    clock: DISPUTE_CLOCK,
    /** One entry, with key 0. `versions` is the last that any account got. The bucket lacked `usedMs` at `usedAtMs`. */
    counters: {
      key: { id: t.u8 },
      value: { pools: t.u32, versions: t.u64, requests: t.u64, opened: t.u64, usedMs: t.u32, usedAtMs: t.u64 },
      depth: 9,
    },
    /** One entry, with key 0: the sealing key and its present sharing. `sharing` counts the sharings that the module has seen, and `listed`
     *  has a bit for each pool of the parameters that was opened under this key. */
    keys: { key: { id: t.u8 }, value: { key: point, sharing: t.u32, digest: t.hash, threshold: t.u16, listed: t.u16 }, depth: 9 },
    /** The holders of that sharing, by their Ed25519 keys. */
    holders: { key: { validator: t.account }, value: { index: t.u16, shareKey: point }, depth: 9, ordered: true },
    /** `sizeDue` and `cashDue` wait for the venue's account. `fundingBase` is 2^52 more than the contract's funding sum when the pool
     *  opened. `heldSinceMs` is the dispute time from which a hold's period counts (HO45). `graceUntilMs` is dispute time too, and 0
     *  outside a grace period (PM3). */
    pools: {
      key: { pool: t.u32 },
      value: {
        ...poolFields,
        sizeDue: t.u64,
        cashDue: t.u64,
        auctions: t.u64,
        fundingBase: t.u64,
        heldSinceMs: t.u64,
        graceUntilMs: t.u64,
      },
      depth: 14,
      ordered: true,
    },
    /** The live pools. */
    live: { key: { pool: t.u32 }, value: { market: t.u32 }, depth: 9, ordered: true },
    /** `sizePoint` is the U of a margin account's size. */
    accounts: {
      key: id,
      value: { ...accountFields, sizePoint: point, factors: t.bytes(2 * AUCTION_LEVELS * INTEGER_BYTES), ...budgetFields },
      depth: 22,
      ordered: true,
    },
    /** `request` is 0 unless the account has lapsed. `lots` and `isShort` are its opened size. */
    bands: { key: id, value: { ...band, isShort: t.bool, lots: t.u32, request: t.u64 }, depth: 12, ordered: true },
    /** The running auction of a pool. */
    auctions: {
      key: { pool: t.u32 },
      value: { ...auctionFields, request: t.u64 },
      depth: 9,
    },
    /** The C and the U of each level. */
    orders: { key: id, value: { commitments: points, points }, depth: 14, ordered: true },
    /** `sums` are the opened lots of each level, and empty for a void auction. */
    results: {
      key: { pool: t.u32, number: t.u64 },
      value: { ...resultFields, mid: t.u32, sums: t.bytes(AUCTION_LEVELS * INTEGER_BYTES) },
      depth: 21,
      ordered: true,
    },
    /** HO4: the ciphertexts to open. `owner` is zero for an auction's. Once `isCombined`, `commitments` are the m·B. `sinceMs` is dispute
     *  time. */
    requests: {
      key: { request: t.u64 },
      value: { ...id, height: t.u64, sinceMs: t.u64, isCombined: t.bool, commitments: points, points },
      depth: 15,
      ordered: true,
    },
    /** `shares` is empty for a validator whose message was false. */
    shares: { key: { request: t.u64, index: t.u16 }, value: { shares: points }, depth: 20, ordered: true },
  },
  rows: {
    counters: "operator",
    keys: "operator",
    holders: "operator",
    pools: "operator",
    live: "operator",
    accounts: { deposit: true, max: POOLS_MAX * POOL_ACCOUNTS_MAX },
    bands: { follows: "accounts" },
    auctions: "operator",
    orders: { follows: "accounts" },
    results: { follows: "pools" },
    requests: { follows: "accounts" },
    shares: "operator",
  },
  operations: {
    /** By the venue. A spot market gives an auction pool, and a perpetual a margin pool, which ignores `feePpm` and `collectMs`. */
    openPool: { market: t.u32, lots: t.u32, feePpm: t.u32, collectMs: t.u32 },
    /** By the venue. From then on the pool only pays out. */
    retirePool: { pool: t.u32 },
    deposit: { ...owned, asset, grains: t.u64 },
    /** An account with a band names a new one, and any other leaves the three fields zero. */
    withdraw: { ...owned, asset, grains: t.u64, ...band, proof: t.trailingBytes(736) },
    /** Frees the place of an empty account, which it shows by the two blindings. */
    close: { pool: t.u32, version: t.u64, sizeBlinding: t.hash, cashBlinding: t.hash },
    order: { ...owned, auction: t.u64, ciphertexts: t.bytes(3 * AUCTION_LEVELS * POINT_BYTES), proof: t.trailingBytes(896) },
    /** The sender is the second party, and `signature` is the first's over `offerSigningBytes`. `size`, a ciphertext, and `cash` are added
     *  to the first account and subtracted from the sender's. */
    deal: {
      ...owned,
      ...band,
      first: t.account,
      firstVersion: t.u64,
      firstNote: note,
      firstCentre: t.u64,
      firstLotValue: t.u64,
      firstRate: t.u8,
      size: t.bytes(3 * POINT_BYTES),
      cash: point,
      expiresAtMs: t.u64,
      signature: t.bytes(64),
      proof: t.trailingBytes(1_568),
    },
    renew: { ...owned, ...band, proof: t.trailingBytes(736) },
    /** `positions` come from `encodePositions`. */
    take: { ...owned, ...band, positions: t.bytes(TAKEOVER_POSITIONS_MAX * POSITION_BYTES), proof: t.trailingBytes(736) },
    /** By a validator, free: x_i·U for each point of the request but the identity. */
    share: { request: t.u64, sharing: t.u32, proof: t.bytes(64), shares: t.trailingBytes(AUCTION_LEVELS * POINT_BYTES) },
    /** By anybody, and free for a validator: the m of each ciphertext, from `encodeIntegers`. */
    reveal: { request: t.u64, amounts: t.trailingBytes(AUCTION_LEVELS * INTEGER_BYTES) },
  },
  events: {
    poolOpened: { pool: t.indexed(t.u32), kind, market: t.u32, key: point },
    /** `value` is the v at which a margin pool was wound up. */
    poolRetired: { pool: t.indexed(t.u32), reason: retirement, value: t.u64 },
    deposited: { ...subject, asset, grains: t.u64 },
    withdrawn: { ...subject, asset, grains: t.u64 },
    accountClosed: subject,
    ordered: { ...subject, auction: t.u64 },
    /** The venue got `sizeFee` and `cashFee`, remainders included. */
    auctionEnded: { pool: t.indexed(t.u32), auction: t.u64, ...resultFields, sizeFee: t.u64, cashFee: t.u64 },
    dealt: { pool: t.indexed(t.u32), first: t.indexed(t.account), second: t.indexed(t.account) },
    renewed: subject,
    lapsed: { ...subject, value: t.u64 },
    sizeOpened: { ...subject, lots: t.u32, isShort: t.bool },
    takenOver: { ...subject, taker: t.indexed(t.account), lots: t.u32, isShort: t.bool, price: t.u64 },
    /** HO4: `owner` is zero for an auction's sums. */
    requested: { request: t.u64, ...subject, sums: t.u8 },
    /** A validator has sent false shares or false amounts. */
    falseMessage: { request: t.u64, validator: t.indexed(t.account) },
  },
  queries: {
    /** `key` is zero while the chain has no sealing key. `opened` counts the sums ever opened, and `waiting` the open requests. */
    status: {
      input: {},
      output: {
        accountFee: t.u128,
        patienceMs: t.u32,
        key: point,
        sharing: t.u32,
        pools: t.u32,
        opened: t.u64,
        waiting: t.u32,
        bucketMs: t.u32,
      },
    },
    /** Up to 100 pools from the number `from` on. They are numbered from 1. */
    poolsFrom: { input: { from: t.u32 }, output: { pools: t.list(t.object(poolView), 100) } },
    /** One pool with all its accounts, and the time of the last block. */
    poolOf: { input: { pool: t.u32 }, output: { ...poolView, timeMs: t.u64, members: t.list(t.object(accountView), POOL_ACCOUNTS_MAX) } },
    /** The last auctions that had orders, the newest first. */
    resultsOf: {
      input: { pool: t.u32 },
      output: {
        results: t.list(
          t.object({ number: t.u64, ...resultFields, prices: t.list(t.u32, AUCTION_PRICES), sums: t.list(t.u32, AUCTION_LEVELS) }),
          RESULTS_KEPT,
        ),
      },
    },
  },
  errors: {
    notVenue: "Only the venue opens and retires pools.",
    noSealingKey: "Hidden pools use the validators' sealing key. Wait until they have made one, or use a chain with sealing.",
    badMarket:
      "Name a spot market or a live perpetual on the hub; for a midpoint, spot and a known feed. A halted perpetual's pool ends by its settlement.",
    badTerms: `A pool's lot has from ${LOT_GRAINS_MIN} to 2^40 grains, and is worth as many: change its lots. The fee is at most ${FEE_PPM_MAX} millionths, and orders are collected for ${COLLECT_MS.min} to ${COLLECT_MS.max} ms.`,
    tooManyPools: `At most ${POOLS_LIVE_MAX} pools are live. Retire one first.`,
    poolNotFound: "No pool has this number. See: sealstone hidden show",
    poolRetired: "The pool only pays out. Withdraw, and use a newer pool.",
    wrongKind: "An auction pool takes size, cash and orders of its own kind. A margin pool takes cash, deals, renewals and takeovers.",
    poolFull: `A pool has at most ${POOL_ACCOUNTS_MAX} accounts, and less than 2^48 grains of each asset. Use another pool.`,
    noAccount: "Deposit into the pool first.",
    staleVersion: "The account has changed since it was read. Read it again and make a new proof.",
    badAmount: "Move at least one grain, and no more than the pool holds.",
    locked: "The account has an order, and is locked until its auction ends.",
    lapsed: "The account's band has lapsed. Until it is renewed the account can only deposit.",
    notEmpty: "Withdraw everything first, and give the blindings of both commitments.",
    busy: "The chain's time for verifying proofs is used up, or the account has just had its share. Send it again in a few seconds, or at most a minute.",
    badProof: "The proof does not hold for this account and these terms. Check that the account covers the operation.",
    auctionClosed: "That auction takes no more orders. Make the order again for the next one.",
    badBand:
      "Name a rate of 10, 20 or 50 %, and the pool's value and lot value within 1 %, or in a renewal or takeover within half the rate. Read the pool again.",
    noBand: "The account has no position. A deal or a takeover gives it a band.",
    paused: "Nobody deals or withdraws while the pool's value is held at an edge or its index is not valid. Try again later.",
    expired: "The offer has expired. Ask for a new one.",
    badSignature: "The offer is not signed by another account of the pool, or was changed. For a deposit: only a key can open an account.",
    notOpened: `Name 1 to ${TAKEOVER_POSITIONS_MAX} different opened positions of other accounts, with their lots. One may have been renewed or taken.`,
    badPrice: "Offer each owner at least the takeover price, inside its band. Read the pool again.",
    requestNotFound: "No opening with this number waits for that.",
    notHolder: "Only a holder of the present sharing of the key sends shares, once for each request.",
    wrongAmounts: "These are not the amounts of the opening.",
  },
} as const;

export const hiddenV1 = defineModule(FIRST_VERSION);
