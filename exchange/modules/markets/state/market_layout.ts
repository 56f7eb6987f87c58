/** The layout of the markets' 128-byte records, in 32-bit little-endian words, as in ledger/tables/record_layout.ts. A field of two words
 *  is an integer below 2^53. X5: a free record is zero except for `nextFree`. A free subaccount also keeps its owner and number until its
 *  slot is reused. */

import { POOLED, RECORD_STATUS } from "../../../../ledger/tables/record_layout.ts";

/** Key: number of the asset. `unit` 0: no prices are quoted in it. `held`: scaled base units in all holdings of this shard. `away`: on the
 *  hub, those of all other shards (SH10). */
export const MARKET_ASSET = { asset: 0, grainDigits: 1, unit: 2, held: 8, away: 10, ...POOLED, keyWords: 1 } as const;

/** The slot is the market's number: there is no other key. The words from 9 on are zero in version 1. */
export const MARKET = {
  base: 0,
  quote: 1,
  lot: 2,
  tickValue: 4,
  /** X132: one of GONE_REASONS while the market drains. */
  endingReason: 6,
  state: 8,
  /** X84: the id of the module that clears a contract market, and 1 once it has closed the market for good. */
  clearing: 9,
  isClosed: 10,
  /** X47: 1 from a failed check until the state is set again. */
  isHalted: 11,
  /** X71: the time between auctions, and the time of the next one. The market trades continuously while `auctionAtMs` is 0. */
  batchMs: 12,
  auctionAtMs: 14,
  /** X54: the last minute with trades, their mean price, and the two sums of 128 bits that give it. */
  minute: 16,
  mean: 17,
  weights: 18,
  weighted: 22,
  /** X54: the minute with trades before that one, and its mean price. */
  minuteBefore: 26,
  meanBefore: 27,
  /** SH2: not 0 while the market trades on another shard. On the hub it is that shard's number. */
  away: 28,
  /** X423: 1 for an isolated contract. */
  isIsolated: 29,
  ...POOLED,
  keyWords: 0,
} as const;

/** The words of a market whose change has an event. SH2: the hub keeps a copy of them for a market on another shard. */
export const MIRRORED_WORDS: readonly number[] = [
  MARKET.state,
  MARKET.isHalted,
  MARKET.batchMs,
  MARKET.auctionAtMs,
  MARKET.auctionAtMs + 1,
];

/** Key: owner and number. `holding` is the slot of its first holding. `agents` counts the agents that have rights, as
 *  agent_grants.ts reads it. */
export const SUBACCOUNT = {
  owner: 0,
  number: 8,
  holding: 9,
  agents: 10,
  /** X85: the id of the module that has claimed it. */
  claimedBy: 11,
  /** A height or a time, as dead_mans_switch.ts reads it. */
  cancelAfter: 12,
  /** In version 2, the minimum number of a quote in any market (X75). The words behind it are zero in version 1. */
  quoteNumber: 14,
  /** X78: the first height whose events mean this subaccount by its slot. */
  fromHeight: 16,
  /** X54: the greatest notional of one order, in units; 0: no limit. */
  orderUnitsMax: 18,
  /** X76: the market and the sides of a `cancelAll` whose orders have not ended yet, and the end of a penalty. */
  deferredMarket: 20,
  deferredSides: 21,
  penaltyTillMs: 22,
  /** The slot of its first QUOTE_NUMBER record. */
  quoteNumbers: 24,
  /** X120: the second until which its takers must be sealed, and the end of its pause. Only a listener sets them. */
  sealedTillSecond: 25,
  pausedTillMs: 26,
  /** SH8: on the hub, the shards that know it and those on which it has funds, by bit. On another shard, its slot on the hub, and the
   *  number of that shard. */
  shards: 28,
  hubSlot: 28,
  shard: 29,
  ...POOLED,
  keyWords: 9,
} as const;

/** X75: a record in the table of holdings. Key: 2^31 + slot of the subaccount, and market. `next` is the subaccount's next
 *  such record. The words of a holding's balances stay zero. X256: only the record of market 0 has `exposedFromMs`. */
export const QUOTE_NUMBER = { subaccount: 0, market: 1, next: 2, number: 4, exposedFromMs: 6 } as const;

/** A tier of the spot fees (X332), in the hub's table of holdings. Key: FEE_TIERS_KEY, and its position. Balances stay zero. */
export const FEE_TIER = { fromUnits: 4, takerPpm: 6, makerPpm: 7 } as const;
/** No subaccount has slot 0, so no QUOTE_NUMBER has this key. */
export const FEE_TIERS_KEY = 2 ** 31;

/** Key: slot of the subaccount, and asset. `next` is the subaccount's next holding. `period` is the 30-day period that `volume` was
 *  traded in. */
export const HOLDING = {
  subaccount: 0,
  asset: 1,
  next: 2,
  period: 3,
  volume: 4,
  volumeBefore: 6,
  free: 8,
  reserved: 10,
  ...POOLED,
  keyWords: 2,
} as const;

/** Key: slot of the subaccount, and id. `size` is the number of open lots. `base` and `quote` are the slots of the two holdings. `reason`
 *  says why the order ended. */
export const ORDER = {
  subaccount: 0,
  id: 1,
  market: 3,
  base: 4,
  quote: 5,
  /** X120: as in `FillSide`. Both are zero on a chain without a listener. */
  reference: 6,
  bookReference: 7,
  flags: 8,
  price: 9,
  size: 10,
  reason: 11,
  tillMs: 12,
  sequenceNumber: 14,
  /** X162: in a contract market, the time at which it got its sequence number. */
  restedMs: 16,
  /** X156: what the orders that it has replaced offered, from the start of the second of `restedMs` on. */
  inheritedPrice: 18,
  inheritedSize: 19,
  /** In a spot market, 1 + the highest fee when it was accepted, or 0 while the fees of the parameters held (X332). */
  feeCap: 20,
  ...POOLED,
  keyWords: 3,
} as const;

/** Key: id of the agent. `market` is one market or ALL_MARKETS. */
export const AGENT = { key: 0, owner: 8, number: 16, rights: 17, market: 18, keyChanges: 19, tillMs: 20, ...POOLED, keyWords: 8 } as const;

export const STATUS = {
  /** An `open` order rests in the book. */
  ...RECORD_STATUS,
  /** Orders that this block accepted and that have not been matched yet. A new maker can only rest; a new taker may also
   *  trade. Neither status remains after a block. */
  newMaker: 3,
  newTaker: 4,
} as const;

/** An order's flags hold the options as signed (X14), and this bit if the order belongs to a quote. */
export const ORDER_FLAG_QUOTE = 256;
/** X77: the band has clamped the limit of an order that never rests. */
export const ORDER_FLAG_CLAMPED = 512;
/** X250: an auction has given the order a tighter limit, which happens only once. */
export const ORDER_FLAG_TIGHTENED = 1_024;

/** The meta record. `parameters` is the hash of the parameters, and `sequenceNumber` is the next one to be given out. The other words are the heads of
 *  the free lists. Assets and markets are never freed. */
export const MARKETS_META = {
  parameters: 0,
  /** X500: deadline time stands at `haltedMs` until the block time `graceUntilMs`. Both are 0 until a halt of the chain. */
  haltedMs: 12,
  graceUntilMs: 14,
  sequenceNumber: 16,
  freeAsset: 18,
  freeMarket: 19,
  freeSubaccount: 20,
  freeHolding: 21,
  freeOrder: 22,
  freeAgent: 23,
  /** SH1: on the hub, the number of shards beside it. */
  otherShards: 24,
  /** The slot that takes the fees (X330), and the number of FEE_TIER records. Both are 0 until the venue sets them. */
  feeSubaccount: 25,
  feeTiers: 26,
  /** X420: 1 under segregated margin, and the last day of a switch to it (X425). */
  isSegregated: 27,
  lastDayMs: 28,
} as const;

/** Words of an operation beyond those that all kinds share (ledger/transactions/transaction_bytes.ts), as types/markets/market_operation.ts lays them out in bytes. */
export const FIELD = {
  subject: 1,
  options: 2,
  account: 2,
  base: 2,
  quote: 3,
  price: 3,
  keptSize: 3,
  batchMs: 3,
  size: 4,
  lot: 4,
  tillMs: 6,
  auctionAtMs: 6,
  tickValue: 6,
  ask: 8,
  askSize: 9,
  rights: 10,
  last: 14,
  words: 16,
} as const;
