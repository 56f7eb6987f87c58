/** The declaration of the hidden module (SPEC.md).
 *
 *  HO26 Version 2 only appends to version 1. So one wallet serves both, and an upgrade keeps all tables but `live`, which has more fields. */

import { defineModule } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";
import { oracles } from "../oracles/api.ts";
import { FEED_SYMBOL_LENGTH_MAX } from "../oracles/wire/feeds.ts";
import { FIRST_VERSION, hiddenV1 } from "./wire/first_version.ts";
import { POINT_BYTES } from "./wire/lists.ts";
import { CLAIMS_MAX, MIDPOINT_LEVELS, POOLS_MAX } from "./wire/terms.ts";

export { hiddenV1 };

const { pool, version, note, auction } = FIRST_VERSION.operations.order;
const hold = { target: t.u64, isWindingUp: t.bool, sinceMs: t.u64, lastRequest: t.u64 };
const claim = { pool: t.indexed(t.u32), debtor: t.indexed(t.account), creditor: t.indexed(t.account), grains: t.u128 };

const secondVersion = defineModule({
  ...FIRST_VERSION,
  version: 2,
  replaces: { live: "migrated" },
  // `close` may repay 63 claims (HO37).
  gas: { ...FIRST_VERSION.gas, deposit: 128, close: 1_024, reveal: 1_024, openMidpoint: 256, orderAtMid: 8_192 },
  needs: [...FIRST_VERSION.needs, oracles],
  tables: {
    ...FIRST_VERSION.tables,
    /** The live pools. A midpoint pool has a `feed`, and the decimals of its two assets (HO30). `target` is 0 unless a margin pool is held
     *  at an edge, and then what v would be without bands (HO34). Once `isWindingUp` it is fixed, `sinceMs` is the dispute time at which
     *  that began, and `lastRequest` the last request before it. */
    live: {
      ...FIRST_VERSION.tables.live,
      value: { market: t.u32, feed: t.u32, sizeDecimals: t.u8, cashDecimals: t.u8, ...hold },
    },
    /** HO37: scaled base units that the debtor's account has been charged, and that the creditor gets once the debtor proves that it had
     *  them. */
    claims: { key: { pool: t.u32, debtor: t.account, creditor: t.account }, value: { grains: t.u128 }, depth: 21, ordered: true },
  },
  rows: { ...FIRST_VERSION.rows, claims: { follows: "accounts", max: POOLS_MAX * CLAIMS_MAX } },
  operations: {
    ...FIRST_VERSION.operations,
    /** By the venue: a pool on a spot market whose auctions cross at the index of this feed. */
    openMidpoint: { ...FIRST_VERSION.operations.openPool, feed: t.u32 },
    /** The lots to buy, then the lots to sell. */
    orderAtMid: { pool, version, note, auction, ciphertexts: t.bytes(3 * MIDPOINT_LEVELS * POINT_BYTES), proof: t.trailingBytes(832) },
  },
  events: {
    ...FIRST_VERSION.events,
    /** HO35, HO36: a position was closed at another price than `takenOver` or `poolRetired` names. It comes before that event. */
    closedApart: { pool: t.indexed(t.u32), owner: t.indexed(t.account), price: t.u64 },
    claimed: claim,
    repaid: claim,
  },
  queries: {
    ...FIRST_VERSION.queries,
    /** What version 2 adds to `poolOf`. `feed` is the symbol of a live midpoint pool's feed. */
    detailsOf: {
      input: { pool: t.u32 },
      output: {
        feed: t.nullable(t.text(FEED_SYMBOL_LENGTH_MAX)),
        isWindingUp: t.bool,
        claims: t.list(t.object({ debtor: t.account, creditor: t.account, grains: t.u128 }), CLAIMS_MAX),
      },
    },
  },
  errors: {
    ...FIRST_VERSION.errors,
    badBand: `${FIRST_VERSION.errors.badBand} In a held pool, a taker's band must also reach 4 % beyond the market's price.`,
    needsKey: "A program or another chain cannot deposit, since only a transaction of its own can withdraw.",
  },
});

/** The module of hidden accounts, their auctions and their margin, in its own units. */
export const hidden = { ...secondVersion, includes: [hiddenV1] };

type Value<Name extends keyof typeof hidden.tables> = NonNullable<ReturnType<(typeof hidden.tables)[Name]["value"]["decode"]>>;
export type PoolRecord = Value<"pools">;
export type AccountRecord = Value<"accounts">;
export type BandRecord = Value<"bands">;
export type AuctionRecord = Value<"auctions">;
export type RequestRecord = Value<"requests">;
export type HoldRecord = Pick<Value<"live">, keyof typeof hold>;
export type HiddenInput<Name extends keyof typeof hidden.operations> = NonNullable<ReturnType<(typeof hidden.operations)[Name]["decode"]>>;
